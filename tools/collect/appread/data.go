package appread

import (
	"maps"
	"slices"
	"strconv"

	"pvelens/tools/collect/batches"
	"pvelens/tools/collect/docker"
	"pvelens/tools/collect/vm"
	"pvelens/tools/model/services"
	"pvelens/tools/parse"
	"pvelens/tools/parse/blockdevices"
	"pvelens/tools/parse/procfs"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// containerPIDs has a process of each running container that is wanted, by its ID.
func containerPIDs(h services.Host, isWanted func(services.Service) bool) map[string]procfs.PID {
	pids := map[string]procfs.PID{}
	for _, s := range h.Services {
		if s.Container != nil && s.PID != 0 && isWanted(s) {
			pids[s.Container.ID] = s.PID
		}
	}
	return pids
}

// runForProcesses returns the output of a command for all batches of some processes that have answered.
func runForProcesses(s *session.Session, place *docker.DockerPlace, command string, pids []procfs.PID) (joined []byte) {
	if place.Guest != nil && place.Reach() == nil && vm.UsesBusyBox(place.Entry, place.Guest) { // whose find lacks the options
		return nil
	}
	slices.Sort(pids)
	for batch := range slices.Chunk(pids, session.MaxInits) {
		out, err := docker.RunFind(s, place, command, show.Each(batch, func(pid procfs.PID) string { return strconv.Itoa(int(pid)) })...)
		s.Tolerate(place.ProblemNode(), err)
		joined = append(joined, out.Stdout...)
	}
	return joined
}

// ReadTables reads the mounts of a running guest's containers, and of a VM itself. One command serves an LXC guest
// and its neighbours, the other guests of its node.
func ReadTables(s *session.Session, place *docker.DockerPlace, h services.Host, neighbours []services.Host) blockdevices.Tables {
	if !h.Has(services.ProcessesPart) || docker.FindFallbackHost(s, place.Guest) != nil {
		return blockdevices.Tables{}
	}
	tables := blockdevices.Tables{PIDs: containerPIDs(h, hasMounts)}
	switch {
	case h.Kind == services.VM:
		pids := append(slices.Collect(maps.Values(tables.PIDs)), blockdevices.Init)
		tables.Layout = blockdevices.Parse(runForProcesses(s, place, "mount-devices", pids))
	case h.Kind == services.LXC && len(tables.PIDs) > 0 && place.Reach() == nil:
		tables.Mounts = readFromNode(s, place, h, neighbours)
	}
	return tables
}

func hasMounts(s services.Service) bool { return len(s.Container.Mounts) > 0 }

func readFromNode(s *session.Session, place *docker.DockerPlace, h services.Host, neighbours []services.Host) map[procfs.PID][]blockdevices.Mount {
	byName := map[string]procfs.PID{}
	for _, guest := range append([]services.Host{h}, neighbours...) {
		if guest.Kind != services.LXC || !guest.Has(services.MountsPart) && guest.Subject != h.Subject {
			continue
		}
		for _, pid := range containerPIDs(guest, hasMounts) {
			byName[strconv.Itoa(int(pid))] = pid
		}
	}
	own := slices.Collect(maps.Values(containerPIDs(h, hasMounts)))
	parser := func(out []byte) (blockdevices.Layout, []parse.Note, error) { return blockdevices.Parse(out), nil, nil }
	mounts := map[procfs.PID][]blockdevices.Mount{}
	for batch := range slices.Chunk(slices.Sorted(maps.Keys(byName)), session.MaxInits) {
		for _, name := range batch {
			pid := byName[name]
			if !slices.Contains(own, pid) {
				continue
			}
			layout, err := batches.HearInBatch(s, place.Entry, "lxc-container-mounts", parser, batch, name, h.VMID) // which sends a batch once
			s.Tolerate(place.ProblemNode(), err)
			mounts[pid] = layout.Mounts[pid]
		}
	}
	return mounts
}

// ReadContainerMounts returns the mount tables of a guest's running containers that have a volume or a bind mount, by their IDs.
func ReadContainerMounts(s *session.Session, place *docker.DockerPlace, h services.Host) map[string][]parse.GuestMount {
	tables := ReadTables(s, place, h, nil)
	byID := map[string][]parse.GuestMount{}
	for id, pid := range tables.PIDs {
		byID[id] = tables.Of(pid)
	}
	return byID
}
