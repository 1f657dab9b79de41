package lxc

import (
	"cmp"
	"slices"
	"strconv"
	"sync"

	"pvelens/allowlist"
	"pvelens/tools/concurrent"
	"pvelens/tools/parse"
	"pvelens/tools/parse/procfs"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// ReadSockets reads the network namespaces of a node and its running containers, by VMID. A container
// that could not be read is absent; see [ErrorFor].
func ReadSockets(s *session.Session, e *session.Entry) (map[int]*procfs.Network, error) {
	return readProcesses(s, e, "sockets", networksByPID, true)
}

func networksByPID(out []byte) (map[string]*procfs.Network, []parse.Note, error) {
	snapshot, notes, err := procfs.Parse(out)
	byPID := map[string]*procfs.Network{}
	for pid, network := range snapshot.Networks {
		byPID[strconv.Itoa(int(pid))] = network
	}
	return byPID, notes, err
}

// ReadContainerSockets reads the network namespaces of processes in Docker or Podman containers, from
// their Docker host or from the node of their LXC container. A process that has ended is absent.
func ReadContainerSockets(s *session.Session, e *session.Entry, pids []procfs.PID) (map[procfs.PID]*procfs.Network, error) {
	id := show.Either(e.Role == allowlist.Docker, "host-container-sockets", "sockets")
	return NetworksInBatches(s, pids, func(values []string) (procfs.Snapshot, error) { return session.Hear(s, e, id, procfs.Parse, values...) })
}

// NetworksInBatches reads the network namespaces of processes side by side. After an error, it returns those that it has.
func NetworksInBatches(s *session.Session, pids []procfs.PID, read func(pids []string) (procfs.Snapshot, error)) (map[procfs.PID]*procfs.Network, error) {
	var mu sync.Mutex
	networks := map[procfs.PID]*procfs.Network{}
	errs := concurrent.Each(sharesOf(s, pids), func(share []procfs.PID) error {
		for batch := range slices.Chunk(share, session.MaxInits) {
			snapshot, err := read(show.Each(batch, func(pid procfs.PID) string { return strconv.Itoa(int(pid)) }))
			if err != nil {
				return err
			}
			mu.Lock()
			for _, pid := range batch { // a recording answers with all of its processes
				if network := snapshot.Networks[pid]; network != nil {
					networks[pid] = network
				}
			}
			mu.Unlock()
		}
		return nil
	})
	return networks, cmp.Or(errs...)
}
