package collect

import (
	"regexp"
	"slices"

	"pvelens/allowlist"
	"pvelens/tools/parse"
)

var passiveGPUKernel = regexp.MustCompile(allowlist.PassiveGPUKernels)

// ReadSensors reads a node's mainboard and GPU sensors without waking a device.
func ReadSensors(s *Session, e *Entry) []parse.Sensor {
	var board, gpus []parse.Sensor
	Together(
		func() { board = Told(s, e, "board-sensors", parse.BoardSensors, s.Tolerate).Value },
		func() {
			proc := Tell(s, e, "node-proc", parse.ParseNodeProc).Value
			if proc != nil && passiveGPUKernel.MatchString(proc.Kernel) {
				s.NoteAwake(e, GPUs, "")
				gpus = Told(s, e, "gpu-sensors", parse.GPUSensors, s.Tolerate).Value
			}
		},
	)
	return slices.Concat(gpus, board)
}

// ReadDiskSerials reads the serial numbers of a host's disks from udev. They decide no verdict, so a
// failure leaves the result complete.
func ReadDiskSerials(s *Session, e *Entry) []parse.DiskSerial {
	return Told(s, e, "disk-serials", parse.DiskSerials, s.Note).Value
}
