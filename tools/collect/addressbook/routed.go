package addressbook

import (
	"cmp"
	"net/netip"
	"slices"

	"pvelens/tools/model"
	"pvelens/tools/parse"
	"pvelens/tools/show"
)

// addGuestLink notes on which bridge or VLAN a guest's subnet is.
func (b *Book) addGuestLink(h model.Holder, subnet netip.Prefix) {
	if h.Segment == nil {
		return
	}
	link := model.Uplink{Cluster: h.Cluster, Segment: *h.Segment, Prefix: subnet.Masked()}
	if b.guestsOnLink[link]++; b.guestsOnLink[link] == 1 {
		b.guestLinks = append(b.guestLinks, link)
	}
}

// guestLinksOf returns the bridges and VLANs on which guests are configured in an address's subnet.
func (b *Book) guestLinksOf(a netip.Addr) []model.Uplink {
	return show.Only(b.guestLinks, func(u model.Uplink) bool {
		return u.Prefix.Contains(a) && (b.On == nil || model.Relate(*b.On, u.Cluster, u, b.Nodes) == model.Same)
	})
}

// hasKnownSubnet reports whether a node, a guest or SDN is configured in the subnet of an address.
func (b *Book) hasKnownSubnet(a netip.Addr) bool {
	return slices.ContainsFunc(b.Networks, func(p netip.Prefix) bool { return p.Contains(a) }) || len(b.uplinks(a)) > 0
}

// planFor uses the profile's networks and the nodes' routes where the subnet is unknown, so that its
// first and last address are not taken for a host's.
func (b *Book) planFor(a netip.Addr) model.AddressPlan {
	plan := b.AddressPlan
	if b.hasKnownSubnet(a) {
		return plan
	}
	plan.Networks = slices.Concat(plan.Networks, b.s.Profile.PermittedNetworks)
	for _, n := range b.nodes {
		for _, r := range n.routes {
			if len(r.Gateways) > 0 && r.Dst.Contains(a) {
				plan.Networks = append(plan.Networks, r.Dst)
			}
		}
	}
	return plan
}

// routingNodes returns, of each cluster, one node that reaches an address through a router.
func (b *Book) routingNodes(a netip.Addr) []*nodeNet {
	if b.On != nil && len(b.guestLinksOf(a)) == 0 {
		return nil // a reply need not come from the selected bridge
	}
	leadsThere := func(r parse.Route) bool {
		return isThroughRouter(r) && r.Dst.Contains(a) || isDefaultRoute(r, a)
	}
	nodes := show.Only(b.nodes, func(n *nodeNet) bool {
		devs, _ := parse.OnLinks(n.routes, a)
		return devs == nil && slices.ContainsFunc(n.routes, leadsThere)
	})
	return slices.CompactFunc(nodes, func(x, y *nodeNet) bool { return x.Cluster == y.Cluster })
}

func isThroughRouter(r parse.Route) bool { return r.Table == "main" && !r.Down && len(r.Gateways) > 0 }

// isDefaultRoute reports whether a route is the default one for the family of an address.
func isDefaultRoute(r parse.Route, a netip.Addr) bool {
	return isThroughRouter(r) && !r.Dst.IsValid() && r.Gateways[0].Is4() == a.Is4()
}

// probeRouted pings an address on whose network no node is. Only a reply proves anything.
func (b *Book) probeRouted(v model.AddressView) model.AddressView {
	for _, n := range b.routingNodes(v.Address) {
		p, why := b.ping(&prober{s: b.s, node: n}, v.Address)
		if v.Unprobed = cmp.Or(v.Unprobed, why); p != nil {
			v.Probes = append(v.Probes, p)
			b.learnReply(p, v.Address)
		}
	}
	v.At = b.s.Now().Unix()
	return v
}
