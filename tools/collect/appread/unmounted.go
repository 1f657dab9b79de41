package appread

import (
	"slices"

	"pvelens/tools/collect/baseline"
	"pvelens/tools/collect/docker"
	"pvelens/tools/collect/guestos"
	"pvelens/tools/collect/vm"
	"pvelens/tools/model/services"
	"pvelens/tools/parse"
	"pvelens/tools/session"
)

// ReadUnmounted returns the entries of a guest's fstab that are not mounted, and the shares that scans have seen
// in it and that it is not known to have now. hasFailed is set if the guest's fstab or mounts could not be read.
func ReadUnmounted(s *session.Session, place *docker.DockerPlace, h services.Host) (unmounted []parse.SystemMount, hasFailed bool) {
	quiet := s.Isolated() // the checks report what is wrong with either source
	system, err := readSystem(quiet, place, h)
	hasFailed = err != nil && !session.IsUnrecorded(err) && !session.CauseOf(err).IsLimit() // as for a guest without an fstab
	unmounted = system.Unmounted()
	record, _ := baseline.Load(quiet).For(h)
	for _, remembered := range record.ExpectedMounts() {
		mount := parse.SystemMount{Target: remembered.Target, Type: remembered.Type}
		isMounted := slices.ContainsFunc(h.Mounts, func(m services.Mount) bool { return m.Target == mount.Target })
		if mount.IsShare() && !isMounted {
			unmounted = append(unmounted, mount)
		}
	}
	return unmounted, hasFailed
}

func readSystem(s *session.Session, place *docker.DockerPlace, h services.Host) (parse.GuestSystem, error) {
	switch {
	case h.State != services.Running, docker.FindFallbackHost(s, place.Guest) != nil, place.Reach() != nil:
	case h.Kind == services.LXC:
		return guestos.ReadSystem(s, place.Entry, place.Guest)
	case h.Has(services.MountsPart):
		return vm.ReadOverview(s, place.Entry, place.Guest).System, nil
	}
	return parse.GuestSystem{}, nil
}
