package nodestatus

import (
	"regexp"
	"slices"

	"pvelens/allowlist"
	"pvelens/tools/concurrent"
	"pvelens/tools/parse"
	"pvelens/tools/session"
)

var passiveGPUKernel = regexp.MustCompile(allowlist.PassiveGPUKernels)

// ReadSensors reads a node's mainboard and GPU sensors without waking a device.
func ReadSensors(s *session.Session, e *session.Entry) []parse.Sensor {
	var board, gpus []parse.Sensor
	concurrent.Together(
		func() { board = session.Told(s, e, "board-sensors", parse.BoardSensors, s.Tolerate).Value },
		func() {
			proc := session.Tell(s, e, "node-proc", parse.ParseNodeProc).Value
			if proc != nil && passiveGPUKernel.MatchString(proc.Kernel) {
				s.NoteAwake(e, session.GPUs, "")
				gpus = session.Told(s, e, "gpu-sensors", parse.GPUSensors, s.Tolerate).Value
			}
		},
	)
	return slices.Concat(gpus, board)
}

// ReadDiskSerials reads the serial numbers of a host's disks from udev. They decide no verdict, so a
// failure leaves the result complete.
func ReadDiskSerials(s *session.Session, e *session.Entry) []parse.DiskSerial {
	return session.Told(s, e, "disk-serials", parse.DiskSerials, s.Note).Value
}
