package collect

import (
	"slices"

	"pvelens/tools/parse/procfs"
)

// This file reads single parts of a VM's survey. The survey saves rounds through the guest agent, but starts
// a program for each process and reads the sockets of every container.

const containerSocketsCommand = "qemu-container-sockets"

// needsOnlyRuntimes reports whether a call can leave out a VM's processes when it looks for containers. A scan
// reads them anyway, and a recording must hold the survey.
func needsOnlyRuntimes(s *Session, p *Place) bool {
	return !s.Whole && s.Via == nil && p.Routes(s).ReadsOverSSH()
}

// readVMContainerSockets is [ReadContainerSockets] for the containers in a VM.
func readVMContainerSockets(s *Session, p Machine, pids []procfs.PID) (map[procfs.PID]*procfs.Network, error) {
	return networksInBatches(pids, func(values []string) (procfs.Snapshot, error) {
		out, err := runInVM(s, p, containerSocketsCommand, slices.Concat([]string{p.Vmid()}, values))
		if err != nil {
			return procfs.Snapshot{}, err
		}
		snapshot, _, err := procfs.Parse(out.Stdout)
		return snapshot, err
	})
}
