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
// in it and that it is not known to have now.
func ReadUnmounted(s *session.Session, place *docker.DockerPlace, h services.Host) []parse.SystemMount {
	quiet := s.Isolated() // the checks report what is wrong with either source
	unmounted := readSystem(quiet, place, h).Unmounted()
	record, _ := baseline.Load(quiet).For(h)
	for _, remembered := range record.ExpectedMounts() {
		mount := parse.SystemMount{Target: remembered.Target, Type: remembered.Type}
		isMounted := slices.ContainsFunc(h.Mounts, func(m services.Mount) bool { return m.Target == mount.Target })
		if mount.IsShare() && !isMounted {
			unmounted = append(unmounted, mount)
		}
	}
	return unmounted
}

func readSystem(s *session.Session, place *docker.DockerPlace, h services.Host) parse.GuestSystem {
	if !h.Has(services.MountsPart) || place.Reach() != nil {
		return parse.GuestSystem{}
	}
	if h.Kind == services.VM {
		return vm.ReadOverview(s, place.Entry, place.Guest).System
	}
	system, _ := guestos.ReadSystem(s, place.Entry, place.Guest) // a guest may have no fstab
	return system
}
