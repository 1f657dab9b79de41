package vm

import (
	"slices"

	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/lxc"
	"pvelens/tools/collect/machines"
	"pvelens/tools/parse/procfs"
	"pvelens/tools/session"
)

// This file reads single parts of a VM's survey. The survey saves rounds through the guest agent, but starts
// a program for each process and reads the sockets of every container.

const containerSocketsCommand = "qemu-container-sockets"

// needsOnlyRuntimes reports whether a call can leave out a VM's processes when it looks for containers. A scan
// reads them anyway, and a recording must hold the survey.
func needsOnlyRuntimes(s *session.Session, p *inventory.Place) bool {
	return !s.Whole && s.Via == nil && p.Routes(s).ReadsOverSSH()
}

// readContainerSockets is [lxc.ReadContainerSockets] for the containers in a VM.
func readContainerSockets(s *session.Session, p machines.Machine, pids []procfs.PID) (map[procfs.PID]*procfs.Network, error) {
	return lxc.NetworksInBatches(s, pids, func(values []string) (procfs.Snapshot, error) {
		out, err := Run(s, p, containerSocketsCommand, slices.Concat([]string{p.Vmid()}, values))
		if err != nil {
			return procfs.Snapshot{}, err
		}
		snapshot, _, err := procfs.Parse(out.Stdout)
		return snapshot, err
	})
}
