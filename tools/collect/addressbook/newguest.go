package addressbook

import (
	"cmp"
	"net/netip"
	"slices"

	"pvelens/tools/collect/inventory"
	"pvelens/tools/model"
	"pvelens/tools/parse"
	"pvelens/tools/show"
)

// NewGuests returns a VMID and the network settings for each address that was found free. No cluster of the profile
// uses those VMIDs.
func (b *Book) NewGuests(addresses []netip.Addr) (guests []model.NewGuest, firstGap VMIDGap) {
	taken := slices.Concat(show.Each(b.inv.Clusters, func(c *inventory.Cluster) []parse.GuestRef { return c.State.Guests })...)
	for _, a := range addresses {
		guest, gap := b.newGuest(a, taken)
		guests, firstGap = append(guests, guest), cmp.Or(firstGap, gap)
		taken = append(taken, parse.GuestRef{VMID: guest.VMID})
	}
	return guests, firstGap
}

func (b *Book) newGuest(a netip.Addr, taken []parse.GuestRef) (model.NewGuest, VMIDGap) {
	links, subnet := b.uplinks(a), b.subnetOf(a)
	gateways := show.Each(b.nodes, func(n *nodeNet) netip.Addr { return defaultGateway(n.routes, a) })
	if len(links) == 0 {
		vantages := b.vantagesFor(a)
		links, subnet = b.linksOfVantages(a), b.subnetWith(a, vantages)
		gateways = append(gateways, show.Each(vantages, func(v *vantage) netip.Addr { return v.gateway })...)
	}
	vmid, gap := b.nextVMID(links, taken)
	guest := model.NewGuest{VMID: vmid, Address: netip.PrefixFrom(a, subnet.Bits()).String()}
	if gateway := cmp.Or(mostCommon(b.guestGateways(subnet)), mostCommon(show.Only(gateways, subnet.Contains))); gateway.IsValid() {
		guest.Gateway = gateway.String()
	}
	segment := b.segmentForGuests(links[0])
	guest.Bridge, guest.VLAN = segment.Bridge, segment.VLAN
	return guest, gap
}

func defaultGateway(routes []parse.Route, a netip.Addr) netip.Addr {
	for _, r := range routes {
		if isDefaultRoute(r, a) {
			return r.Gateways[0]
		}
	}
	return netip.Addr{}
}

// segmentForGuests returns the name by which most guests join a network, or else that of its bridge. It is the
// zero value if the network is on no bridge.
func (b *Book) segmentForGuests(link model.Uplink) model.Segment {
	var used []model.Segment
	for _, p := range b.places {
		for _, segment := range show.Each(p.Config.Current.NICs, model.SegmentOf) {
			if p.In.Name == link.Cluster && model.Relate(segment, p.In.Name, link, b.Nodes) == model.Same {
				used = append(used, segment)
			}
		}
	}
	if len(used) > 0 {
		return mostCommon(used)
	}
	for _, n := range b.nodes {
		if n.Node == link.Node && n.Cluster == link.Cluster && n.Link(link.Segment.Bridge).Kind == "bridge" {
			return link.Segment
		}
	}
	return model.Segment{}
}
