package lxc

import (
	"maps"
	"slices"

	"pvelens/tools/collect/batches"
	"pvelens/tools/parse"
	"pvelens/tools/session"
)

// ReadDockerRoot describes the root filesystem of one running Docker container in an LXC container,
// read from the node. It is the zero value if none runs.
func ReadDockerRoot(s *session.Session, e *session.Entry, vmid int) (parse.DockerRoot, error) {
	processes, err := session.Hear(s, e, "lxc-services", parse.DockerProcesses)
	if err != nil || processes[vmid] == "" {
		return parse.DockerRoot{}, err
	}
	batch := batchContaining(slices.Sorted(maps.Values(processes)), processes[vmid])
	roots, err := batches.HearInBatch(s, e, "lxc-docker-roots", parse.DockerRoots, batch, processes[vmid], vmid)
	for _, root := range roots {
		if root.PID == processes[vmid] {
			return root, nil
		}
	}
	return parse.DockerRoot{}, err
}
