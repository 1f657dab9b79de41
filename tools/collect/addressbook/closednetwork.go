package addressbook

import (
	"net/netip"
	"regexp"
	"slices"

	"pvelens/tools/collect/dhcpservers"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/concurrent"
	"pvelens/tools/model"
	"pvelens/tools/parse"
	"pvelens/tools/show"
)

// hasNoDHCPServer reports whether an address is on bridges that end inside their nodes, and this call has
// searched every machine on them without finding a DHCP server, a relay or a lease.
func (b *Book) hasNoDHCPServer(a netip.Addr) bool {
	uplinks := b.uplinks(a)
	if !b.observed || len(uplinks) == 0 || len(b.Leases(b.subnetOf(a))) > 0 {
		return false
	}
	for _, u := range uplinks {
		if !b.isSearchedInVain(u.Cluster, u.Segment.Bridge, dhcpservers.PortFor(a)) {
			return false
		}
	}
	return true
}

func (b *Book) isSearchedInVain(cluster, bridge string, port dhcpservers.Port) bool {
	for _, n := range b.nodes {
		hasBridge := n.Cluster == cluster && slices.ContainsFunc(n.Links, func(l parse.Link) bool { return l.Name == bridge })
		if hasBridge && (!hasOnlyGuests(n.Links, bridge) || b.seesStranger(n, bridge) || !port.IsClosedOnNode(b.s, n.entry)) {
			return false
		}
	}
	guests := show.Only(b.places, func(p *inventory.Place) bool {
		return p.In.Name == cluster && slices.ContainsFunc(p.Config.Current.AllNICs(), func(n parse.GuestNIC) bool { return n.Bridge == bridge })
	})
	isClosed := concurrent.Each(guests, func(p *inventory.Place) bool { return port.IsClosedIn(b.s, p) })
	return !slices.Contains(isClosed, false)
}

// guestPort matches the names that Proxmox gives the bridge ports of guests.
var guestPort = regexp.MustCompile(`^((veth|tap)\d+i|fwpr\d+p)\d+$`)

// hasOnlyGuests reports whether nothing but the node and its guests is connected to a bridge.
func hasOnlyGuests(links []parse.Link, bridge string) bool {
	isBridge := slices.ContainsFunc(links, func(l parse.Link) bool { return l.Name == bridge && l.Kind == "bridge" && l.Master == "" })
	showsPorts := slices.ContainsFunc(links, func(l parse.Link) bool { return l.Master != "" })
	leadsOn := slices.ContainsFunc(links, func(l parse.Link) bool {
		return l.Master == bridge && !guestPort.MatchString(l.Name) || l.Parent == bridge && l.Master != ""
	})
	return isBridge && showsPorts && !leadsOn
}

// seesStranger reports whether a device that is no guest or container has replied on a bridge, as happens if a
// guest joins it to another network.
func (b *Book) seesStranger(n *nodeNet, bridge string) bool {
	return slices.ContainsFunc(n.seen, func(seen model.NeighbourSeen) bool {
		isKnown := b.Owners[seen.MAC] != "" || b.containerAt(seen.Addr) != nil || b.directory.IsLeftover(seen)
		return seen.MAC != "" && !isKnown && n.Segment(seen.Dev).Bridge == bridge
	})
}
