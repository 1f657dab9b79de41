package inspect

import (
	"pvelens/tools/collect/docker"
	"pvelens/tools/collect/guestos"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/lxc"
	"pvelens/tools/parse"
	"pvelens/tools/parse/machine"
	"pvelens/tools/session"
)

// guestSystem reads a guest's fstab and OS release. Unlike [guestos.ReadSystem], it does not
// search a VM's processes first, which would take another request.
func guestSystem(s *session.Session, guest *inventory.Place) (parse.GuestSystem, error) {
	place := docker.NewDockerPlace(guest)
	if err := place.Reach(); err != nil {
		return parse.GuestSystem{}, err
	}
	if guest.Type == "lxc" {
		return guestos.ReadSystem(s, place.Entry, guest)
	}
	out, err := docker.RunOn(s, place, "system-files")
	if err != nil {
		return parse.GuestSystem{}, err
	}
	all, _, err := parse.ReadGuestSystems(out.Stdout)
	switch {
	case err != nil:
		return parse.GuestSystem{}, session.Unread(out.Form.ID, err)
	case all.ByInit[""].Mounts == nil:
		return parse.GuestSystem{}, session.NotInspectable(guest.Subject(), "it is an appliance or does not run Linux")
	}
	return all.ByInit[""], nil
}

// OSRelease returns the distribution of a running guest. It enters no container.
func OSRelease(s *session.Session, guest *inventory.Place) (parse.OSRelease, error) {
	system, err := guestSystem(s, guest)
	if system.OS.ID != "" {
		return system.OS, nil
	}
	if entry, lost := guest.In.At(guest.Node); lost == nil && (err == nil || session.CauseOf(err).IsLimit()) {
		if linked, linkErr := lxc.ReadLinkedOSRelease(s, entry, guest); linked.ID != "" || linkErr != nil {
			return linked, linkErr
		}
	}
	if err == nil {
		err = session.NotInspectable(guest.Subject(), "its files name no release, as in a rolling distribution")
	}
	return parse.OSRelease{}, err
}

// DNSServers returns the resolver settings of a running guest. It enters no container,
// unless its resolv.conf is a symlink or names no server.
func DNSServers(s *session.Session, guest *inventory.Place) (machine.DNS, error) {
	type key struct{ subject string }
	return session.Once(s, key{guest.Subject()}, func() (machine.DNS, error) { return readDNSServers(s, guest) })
}

func readDNSServers(s *session.Session, guest *inventory.Place) (machine.DNS, error) {
	place := docker.NewDockerPlace(guest)
	if err := place.Reach(); err != nil {
		return machine.DNS{}, err
	}
	if guest.Type == "lxc" {
		all, _ := lxc.ReadResolvers(s.Isolated(), place.Entry) // the other way reports a failure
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
