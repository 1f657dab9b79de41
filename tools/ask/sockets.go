package ask

import (
	"strconv"

	"pvelens/tools/internal/procfs"
	"pvelens/tools/parse"
)

// Sockets reads the network namespaces of a node and its running containers, by VMID. A container
// that could not be read is absent; see [ErrorFor].
func (s *Session) Sockets(e *Entry) (map[int]*procfs.Network, error) {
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
