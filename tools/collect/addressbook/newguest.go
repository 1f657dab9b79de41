package addressbook

import (
	"cmp"
	"net/netip"

	"pvelens/tools/collect/pvesettings"
	"pvelens/tools/model"
	"pvelens/tools/parse"
	"pvelens/tools/show"
)

// FreeVMIDs returns up to count VMIDs that no cluster of the profile uses.
func (b *Book) FreeVMIDs(count int) []int { return pvesettings.FreeVMIDs(b.s.Isolated(), b.inv, count) }

// NewGuest returns the network settings for a guest with an address that was found free.
func (b *Book) NewGuest(vmid int, a netip.Addr) model.NewGuest {
	links := b.uplinks(a)
	gateways := show.Each(b.nodes, func(n *nodeNet) netip.Addr { return defaultGateway(n.routes, a) })
	if len(links) == 0 {
		for _, v := range b.vantagesFor(a) {
			links, gateways = append(links, v.link), append(gateways, v.gateway)
		}
	}
	subnet := links[0].Prefix.Masked()
	guest := model.NewGuest{VMID: vmid, Address: netip.PrefixFrom(a, subnet.Bits()).String()}
	if gateway := cmp.Or(mostCommon(b.guestGateways(subnet)), mostCommon(show.Only(gateways, subnet.Contains))); gateway.IsValid() {
		guest.Gateway = gateway.String()
	}
	segment := b.segmentForGuests(links[0])
	guest.Bridge, guest.VLAN = segment.Bridge, segment.VLAN
	return guest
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
