package guestaddresses

import (
	"slices"
	"strings"

	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/networks"
	"pvelens/tools/collect/survey"
	"pvelens/tools/concurrent"
	"pvelens/tools/model"
	"pvelens/tools/model/services"
	"pvelens/tools/parse"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// This file asks guests themselves for their addresses, which can start Perl.

// ReadInterfaces is [networks.ReadInterfaces], and learns the result. It takes a guest without any address for
// one that is still starting.
func (d Directory) ReadInterfaces(s *session.Session, p *inventory.Place) ([]parse.GuestInterface, error) {
	found, err := networks.ReadInterfaces(s, p)
	if p.Status == model.Running && !session.CauseOf(err).IsLimit() {
		d.Learn(p, Attempt, nil)
	}
	if err != nil {
		return found, err
	}
	entries := map[Source][]Entry{}
	for _, i := range show.Only(found, func(i parse.GuestInterface) bool { return !i.Virtual || hasMAC(p, i.MAC) }) {
		for _, prefix := range i.Addresses {
			if a := prefix.Addr(); a.IsGlobalUnicast() {
				entries[FamilyOf(a)] = append(entries[FamilyOf(a)], Entry{Address: a, MAC: i.MAC, Floating: a.Is4() && prefix.IsSingleIP()})
			}
		}
	}
	if entries[IPv4] != nil {
		d.Learn(p, IPv4, entries[IPv4])
	}
	if len(entries) > 0 {
		d.Learn(p, IPv6, entries[IPv6])
	}
	return found, nil
}

// WasAsked reports whether a guest was asked for its interfaces since it started, whether or not it answered.
func (d Directory) WasAsked(p *inventory.Place) bool {
	return d.isOfThisRun(p, d.recordOf(p)[Attempt].At)
}

// ReadFromGuest completes [Directory.ReadFromNodes] with what only a running guest can tell.
func (d Directory) ReadFromGuest(p *inventory.Place) {
	if p.Status != model.Running {
		return
	}
	if !d.IsRead(p) {
		Remember(d.s, d.inv, []services.Host{survey.Guest(d.s.Isolated(), p, nil)}, nil)
	}
	isUnread := !d.IsRead(p) && (p.Type == "qemu" || !IsStatic(p))
	if isUnread || asksForIPv6(p) || d.lacksOrder(p) || d.Listed(p).IsUnknown {
		d.readInterfacesOnce(p)
	}
}

// AskUnknownVMs completes [Directory.ReadFromNodes] for the running VMs of which no source has an address. It
// asks as many as a call may, and first those that it has not asked before.
func (d Directory) AskUnknownVMs(guests []*inventory.Place) {
	vms := show.Only(guests, func(p *inventory.Place) bool {
		if _, reason := p.Unreadable(); p.Type != "qemu" || p.Status != model.Running || reason != "" {
			return false
		}
		listed := d.Listed(p)
		hasOnlyPassedCard := len(listed.Addresses) == 0 && slices.ContainsFunc(p.Config.Current.Devices, isPassedThrough)
		return (listed.IsUnknown || hasOnlyPassedCard) && !p.Routes(d.s).AgentWasJustSilent()
	})
	vms = show.ProblemsFirst(vms, func(p *inventory.Place) bool { return !d.WasAsked(p) })
	concurrent.Parallel(vms[:min(len(vms), networks.MaxObserved)], func(_ int, p *inventory.Place) { d.readInterfacesOnce(p) })
}

// isPassedThrough reports whether a VM's device may be a network card of its node.
func isPassedThrough(device parse.PassedDevice) bool {
	return strings.HasPrefix(device.Key, "hostpci") || strings.HasPrefix(device.Key, "usb")
}

// ConfirmMain is [Directory.ReadFromNodes], and goes on to DHCP servers and to the guests themselves unless
// each one's first address is known to be its own, and to lead to it now.
func (d Directory) ConfirmMain(guests []*inventory.Place) {
	d.ReadFromNodes(guests)
	running := show.Only(guests, func(p *inventory.Place) bool { return p.Status == model.Running })
	if slices.ContainsFunc(running, func(p *inventory.Place) bool { return !d.isConfirmed(p) }) {
		d.ReadDHCP(RunningLXC(d.inv))
	}
	concurrent.Parallel(running, func(_ int, p *inventory.Place) { d.confirm(p) })
}

func (d Directory) isConfirmed(p *inventory.Place) bool {
	listed := d.Listed(p)
	return len(listed.Current) > 0 && listed.Current[0] == listed.Addresses[0]
}

func (d Directory) confirm(p *inventory.Place) {
	inside := d.recordOf(p)[IPv4]
	wasRead := inside.isLive || d.isOfThisRun(p, inside.At)
	if wasRead && d.isConfirmed(p) && !d.lacksOrder(p) {
		return
	}
	if !d.IsRead(p) || !d.Listed(p).IsUnknown || asksForIPv6(p) {
		d.readInterfacesOnce(p)
	}
	if !d.isConfirmed(p) && !d.IsRead(p) { // it may have an SSH destination in place of an agent
		d.ReadFromGuest(p)
	}
}

func (d Directory) readInterfacesOnce(p *inventory.Place) {
	if !d.recordOf(p)[Attempt].isLive {
		_, _ = d.ReadInterfaces(d.s.Isolated(), p) // the other sources remain
	}
}

// lacksOrder reports whether a guest has several addresses beyond its configuration, of which the kernel's
// routing table does not tell the main one.
func (d Directory) lacksOrder(p *inventory.Place) bool {
	observed := show.Only(d.withoutSideNetworks(p, d.claimsOf(p)), func(c claim) bool { return !c.isConfigured && c.address.Is4() })
	isUnordered := func(c claim) bool {
		return !slices.ContainsFunc(d.recordOf(p)[IPv4].Entries, func(e Entry) bool { return e.Address == c.address && e.MAC != "" })
	}
	return len(observed) > 1 && slices.ContainsFunc(observed, isUnordered)
}
