package appread

import (
	"maps"
	"slices"
	"strconv"

	"pvelens/tools/collect/docker"
	"pvelens/tools/collect/vm"
	"pvelens/tools/concurrent"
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
		out, err := runFind(s, place, command, show.Each(batch, func(pid procfs.PID) string { return strconv.Itoa(int(pid)) })...)
		s.Tolerate(place.ProblemNode(), err)
		joined = append(joined, out...)
	}
	return joined
}

// runFind returns what a search has printed, also if it has failed. find exits with 1 if a process has ended meanwhile.
func runFind(s *session.Session, place *docker.DockerPlace, command string, pids ...string) ([]byte, error) {
	out, err := docker.RunOn(s, place, command, pids...)
	switch {
	case err != nil:
	case out.Exit == session.ExitTimedOut:
		err = session.Errorf(show.Timeout, "%s: %s exceeded its time limit", place.Name(), out.Form.ID)
	case out.Exit > 1:
		err = session.Wrapf(session.FailureOf(out), "%s", place.Name())
	}
	return out.Stdout, err
}

// ReadVMMounts reads the mounts of a running VM and of its containers. It is zero for any other machine.
func ReadVMMounts(s *session.Session, place *docker.DockerPlace, h services.Host) blockdevices.VMMounts {
	if h.Kind != services.VM || !h.Has(services.ProcessesPart) || docker.FindFallbackHost(s, place.Guest) != nil {
		return blockdevices.VMMounts{}
	}
	pids := containerPIDs(h, func(s services.Service) bool { return len(s.Container.Mounts) > 0 })
	out := runForProcesses(s, place, "mount-devices", append(slices.Collect(maps.Values(pids)), blockdevices.Init))
	return blockdevices.VMMounts{Layout: blockdevices.Parse(out), PIDs: pids}
}

// ReadContainerMounts returns the mount tables of a guest's running containers that have a volume or a bind mount, by their IDs.
func ReadContainerMounts(s *session.Session, place *docker.DockerPlace, h services.Host) map[string][]parse.GuestMount {
	tables := map[string][]parse.GuestMount{}
	inVM := ReadVMMounts(s, place, h)
	for id, pid := range inVM.PIDs {
		tables[id] = show.Each(inVM.Mounts[pid], func(m blockdevices.Mount) parse.GuestMount { return m.GuestMount })
	}
	if h.Kind != services.LXC || docker.FindFallbackHost(s, place.Guest) != nil || place.Reach() != nil {
		return tables
	}
	pids := containerPIDs(h, func(s services.Service) bool { return len(s.Container.Mounts) > 0 })
	ids := slices.Sorted(maps.Keys(pids))
	for i, table := range concurrent.Each(ids, func(id string) []parse.GuestMount {
		table, _ := session.Hear(s, place.Entry, "lxc-mountinfo", parse.GuestMounts, strconv.Itoa(int(pids[id])), place.Vmid()) // it may have ended
		return table
	}) {
		tables[ids[i]] = table
	}
	return tables
}
