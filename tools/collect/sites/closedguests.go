package sites

import (
	"net/netip"
	"slices"
	"strconv"
	"strings"

	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/networks"
	"pvelens/tools/concurrent"
	"pvelens/tools/model"
	"pvelens/tools/model/services"
	"pvelens/tools/parse"
	"pvelens/tools/parse/routes"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// This file finds the addresses of guests that cannot be entered, such as appliances and Windows.
// They only link routes: a probe has its address verified like any other.

// isClosed reports whether nothing shows which ports and addresses a machine has now.
func isClosed(h *services.Host) bool { return !h.Has(services.PortsPart) || len(h.Addresses) == 0 }

// A closedGuest cannot be entered, or is a VM that is off and has no configured address.
type closedGuest struct {
	*services.Host
	place *inventory.Place
}

// addOutsideAddresses gives closed guests the addresses that their nodes see them at, if an upstream
// may need that. A guest agent costs a Perl start, and is asked only about what then remains open.
func addOutsideAddresses(s *session.Session, inv *inventory.Inventory, hosts, remembered []services.Host) {
	var closed []closedGuest
	for i, h := range hosts {
		p := Guests(s, inv)[h.Subject]
		if p == nil || p.Config == nil || h.Has(services.PortsPart) {
			continue
		}
		if p.Status == model.Running || h.Kind == services.VM && len(h.Addresses) == 0 {
			closed = append(closed, closedGuest{&hosts[i], p})
		}
	}
	if len(closed) == 0 {
		return
	}
	upstreams := outsideUpstreams(s, hosts, remembered)
	isHeld := func(a netip.Addr) bool {
		return slices.ContainsFunc(hosts, func(h services.Host) bool { return h.State != services.Stopped && h.Holds(a) })
	}
	open := show.Only(show.Each(upstreams, routes.Upstream.Address), func(a netip.Addr) bool { return a.IsGlobalUnicast() && !isHeld(a) })
	closed = show.Only(closed, func(g closedGuest) bool { return len(open) > 0 || g.lacksAddressFor(upstreams) })

	for i, table := range concurrent.Each(closed, func(g closedGuest) []parse.Neighbour { return g.neighbours(s) }) {
		closed[i].add(show.Only(closed[i].addressesIn(table), func(a netip.Addr) bool { return !isHeld(a) }))
		open = slices.DeleteFunc(open, func(a netip.Addr) bool {
			return slices.ContainsFunc(table, func(n parse.Neighbour) bool { return n.Addr == a && n.Answered() })
		})
	}

	closed = show.Only(closed, func(g closedGuest) bool {
		isLinked := slices.ContainsFunc(upstreams, func(u routes.Upstream) bool { return slices.Contains(g.Addresses, u.Address()) })
		return g.Kind == services.VM && g.State == services.Running && (len(open) > 0 && !isLinked || g.lacksAddressFor(upstreams))
	})
	for i, claimed := range concurrent.Each(closed, func(g closedGuest) []netip.Addr { return g.claimedAddresses(s) }) {
		closed[i].add(show.Only(claimed, func(a netip.Addr) bool { return !isHeld(a) }))
	}
}

// outsideUpstreams returns the upstreams that may be on another machine than their proxy.
func outsideUpstreams(s *session.Session, hosts, remembered []services.Host) (upstreams []routes.Upstream) {
	all := Listed(s, nil)
	earlier := model.Index(remembered, func(h *services.Host) string { return h.Subject })
	for _, h := range hosts {
		before := model.ValueOr(earlier[h.Subject], services.Host{}).Routes
		all = slices.Concat(all, h.Routes, show.Only(before, func(r routes.Route) bool { return !slices.Contains(h.Proxies, r.Proxy) }))
	}
	for _, r := range all {
		upstreams = append(upstreams, show.Only(r.Upstreams, func(u routes.Upstream) bool { return !u.Internal })...)
	}
	return upstreams
}

// lacksAddressFor reports whether an upstream has the guest's name or VMID, and no address to go with it.
func (g closedGuest) lacksAddressFor(upstreams []routes.Upstream) bool {
	return len(g.Addresses) == 0 && slices.ContainsFunc(upstreams, func(u routes.Upstream) bool {
		label, _, _ := strings.Cut(u.Host, ".")
		return strings.EqualFold(label, g.Name) || strings.EqualFold(u.Host, g.Name) || u.Host == strconv.Itoa(g.VMID)
	})
}

func (g closedGuest) add(addresses []netip.Addr) {
	for _, a := range addresses {
		if a.IsGlobalUnicast() && !slices.Contains(g.Addresses, a) {
			g.Addresses = append(slices.Clip(g.Addresses), a)
		}
	}
}

// neighbours returns the table of the guest's node, which is empty if it cannot be read.
func (g closedGuest) neighbours(s *session.Session) []parse.Neighbour {
	e, err := g.place.In.At(g.Node)
	if err != nil {
		return nil
	}
	table, _ := session.Hear(s, e, "neighbours", parse.Neighbours)
	return table
}

// addressesIn returns the addresses that have one of the guest's MACs, those that have just answered first.
func (g closedGuest) addressesIn(table []parse.Neighbour) []netip.Addr {
	own := show.Only(table, func(n parse.Neighbour) bool {
		return n.MAC != "" && slices.ContainsFunc(g.place.Config.Current.AllNICs(), func(nic parse.GuestNIC) bool { return strings.EqualFold(nic.MAC, n.MAC) })
	})
	isOld := func(n parse.Neighbour) int { return model.BoolInt(n.Grade() != parse.GradeAnswered) }
	show.Sort(own, func(a, b parse.Neighbour) int { return isOld(a) - isOld(b) })
	return show.Each(own, func(n parse.Neighbour) netip.Addr { return n.Addr })
}

// claimedAddresses returns none if the guest agent does not answer.
func (g closedGuest) claimedAddresses(s *session.Session) []netip.Addr {
	type key struct{ subject string }
	claimed, _ := session.Once(s, key{g.Subject}, func() (claimed []netip.Addr, err error) {
		interfaces, err := networks.ReadInterfaces(s, g.place)
		for _, i := range show.Only(interfaces, func(i parse.GuestInterface) bool { return !i.Virtual }) {
			claimed = append(claimed, show.Each(i.Addresses, netip.Prefix.Addr)...)
		}
		return claimed, err
	})
	return claimed
}
