package inspect

import (
	"pvelens/tools/ask"
	"pvelens/tools/internal/decode/machine"
	"pvelens/tools/parse"
)

// guestSystem reads a guest's fstab and OS release. Unlike [ask.Session.GuestSystem], it does not
// search a VM's processes first, which would take another request.
func guestSystem(s *ask.Session, guest *ask.Place) (parse.GuestSystem, error) {
	place := ask.NewDockerPlace(guest)
	if err := place.Reach(); err != nil {
		return parse.GuestSystem{}, err
	}
	if guest.Type == "lxc" {
		return s.GuestSystem(place.Entry, guest)
	}
	out, err := s.RunOn(place, "system-files")
	if err != nil {
		return parse.GuestSystem{}, err
	}
	all, _, err := parse.ReadGuestSystems(out.Stdout)
	switch {
	case err != nil:
		return parse.GuestSystem{}, ask.Unread(out.Form.ID, err)
	case all.ByInit[""].Mounts == nil:
		return parse.GuestSystem{}, ask.NotInspectable(guest.Subject(), "it is an appliance or does not run Linux")
	}
	return all.ByInit[""], nil
}

// OSRelease returns the distribution of a running guest. It starts no Perl for a container.
func OSRelease(s *ask.Session, guest *ask.Place) (parse.OSRelease, error) {
	system, err := guestSystem(s, guest)
	if system.OS.ID != "" {
		return system.OS, nil
	}
	if entry, lost := guest.In.At(guest.Node); lost == nil && (err == nil || ask.CauseOf(err).IsLimit()) {
		if linked, linkErr := s.LinkedOSRelease(entry, guest); linked.ID != "" || linkErr != nil {
			return linked, linkErr
		}
	}
	if err == nil {
		err = ask.NotInspectable(guest.Subject(), "its files name no release, as in a rolling distribution")
	}
	return parse.OSRelease{}, err
}

// DNSServers returns the resolver settings of a running guest. It starts no Perl for a container,
// unless its resolv.conf is a symlink or names no server.
func DNSServers(s *ask.Session, guest *ask.Place) (machine.DNS, error) {
	type key struct{ subject string }
	return ask.Once(s, key{guest.Subject()}, func() (machine.DNS, error) { return readDNSServers(s, guest) })
}

func readDNSServers(s *ask.Session, guest *ask.Place) (machine.DNS, error) {
	place := ask.NewDockerPlace(guest)
	if err := place.Reach(); err != nil {
		return machine.DNS{}, err
	}
	if guest.Type == "lxc" {
		all, _ := s.Isolated().ContainerResolvers(place.Entry) // the other way reports a failure
		if own := all[guest.VMID]; len(own.Servers) > 0 {
			return machine.DNS{Servers: own.Servers, Upstreams: own.ResolvedServers}, nil
		}
	}
	r := &reader{Target: Target{Guest: guest}, s: s}
	switch tables, err := r.kernelTables(); {
	case err != nil:
		return machine.DNS{}, err
	case tables.DNS == nil:
		return machine.DNS{}, r.notInspectable("its resolv.conf could not be searched")
	default:
		return *tables.DNS, nil
	}
}
