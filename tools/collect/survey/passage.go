package survey

import (
	"net/netip"
	"slices"

	"pvelens/tools/collect/inventory"
	"pvelens/tools/model/firewall"
	"pvelens/tools/model/services"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// Outbound sums up what the firewall does to a host's outgoing connections.
func Outbound(s *session.Session, inv *inventory.Inventory, h services.Host) services.Verdict {
	switch g := guardOf(s, inv, h); {
	case g.unread != "":
		return cleaned(services.ReachUnknown.Because(g.unread))
	case g.filter != nil:
		return cleaned(g.filter.Outbound())
	}
	return services.Allowed
}

// Passage tests a new connection against the client's outbound rules and the server's inbound
// rules. server is nil for a machine outside the profile, and address is zero if it is unknown.
func Passage(s *session.Session, inv *inventory.Inventory, client services.Host, server *services.Host, address netip.Addr, port services.Port) services.Passage {
	from := &guard{host: client}
	if client.Subject != "" {
		from = guardOf(s, inv, client)
	}
	if !address.IsValid() && server != nil {
		address = from.nearest(*server)
	}
	r := from.routeTo(address)
	out := from.agree(r.exits, port, func(t firewall.Target) services.Verdict { return from.filter.Sends(t, address) })
	in := services.Allowed
	if server != nil {
		in = Admits(s, inv, *server, address, port, r.source)
		if in.Reach == services.Blocked && r.indirect && isBehindNode(s, inv, client, r) {
			in = services.ReachUnknown.Because("the client's node routes the connection, and may translate its address")
		}
	}
	return services.Passage{Out: cleaned(out), In: cleaned(in), Client: client.Who, Source: r.source, Destination: address}
}

// Admits tests a new connection from a source address against the server's inbound rules.
func Admits(s *session.Session, inv *inventory.Inventory, server services.Host, address netip.Addr, port services.Port, source netip.Addr) services.Verdict {
	g := guardOf(s, inv, server)
	return g.agree(g.entrances(address), port, func(t firewall.Target) services.Verdict { return g.filter.Admits(t, source) })
}

// nearest returns the address at which the host probably reaches a server.
func (g *guard) nearest(server services.Host) netip.Addr {
	for _, address := range server.Addresses {
		if !slices.Contains(g.host.Addresses, address) && slices.ContainsFunc(g.devices, func(d device) bool { return g.isNear(d, address) }) {
			return address
		}
	}
	return mainAddress(server)
}

// A route is how a connection leaves a host.
type route struct {
	source netip.Addr
	// exits are the devices that it may take. There are none for a tunnel.
	exits []device
	// indirect is set if it goes through a gateway.
	indirect bool
}

// overlayNetwork is where mesh VPNs take their addresses from.
var overlayNetwork = netip.MustParsePrefix("100.64.0.0/10")

// routeTo assumes that a host uses its address on the server's network, or else its main one.
func (g *guard) routeTo(server netip.Addr) route {
	if server.Is6() {
		return route{source: netip.IPv6Unspecified(), exits: g.devices}
	}
	for _, d := range g.devices {
		if g.isNear(d, server) {
			if slices.Contains(g.host.Addresses, d.configured) {
				d.address = d.configured // not an alias
			}
			return route{source: d.address, exits: []device{d}}
		}
	}
	for _, own := range g.host.Addresses {
		if own.Is4() && g.isNear(device{address: own}, server) || overlayNetwork.Contains(own) && overlayNetwork.Contains(server) {
			return route{source: own, exits: g.entrances(own)}
		}
	}
	main := mainAddress(g.host)
	return route{source: main, exits: g.entrances(main), indirect: true}
}

// isBehindNode reports whether a guest's gateway may be its own node, as on a NAT bridge.
func isBehindNode(s *session.Session, inv *inventory.Inventory, guest services.Host, r route) bool {
	c := clusterOf(inv, guest)
	if c == nil || guest.Kind == services.Node || len(r.exits) == 0 {
		return false
	}
	node := Node(s.Isolated(), inv, inventory.Site{Cluster: c, Node: guest.Node})
	if gateway := r.exits[0].gateway; gateway.IsValid() {
		return slices.Contains(node.Addresses, gateway)
	}
	return slices.IndexFunc(node.Addresses, netip.PrefixFrom(r.source, 24).Contains) > 0 // not on its main network
}

// agree returns the verdict that holds whichever of the devices a connection takes.
func (g *guard) agree(devices []device, port services.Port, test func(firewall.Target) services.Verdict) services.Verdict {
	switch {
	case g.unread != "":
		return services.ReachUnknown.Because(g.unread)
	case g.filter == nil:
		return services.Allowed
	}
	if len(devices) == 0 {
		devices = append([]device{{}}, g.devices...) // a tunnel, which the firewall does not see, or any device
	}
	verdicts := show.Each(devices, func(d device) services.Verdict {
		if !d.filtered {
			return services.Allowed
		}
		return test(g.target(d, port))
	})
	if slices.ContainsFunc(verdicts, func(v services.Verdict) bool { return v.Reach != verdicts[0].Reach }) {
		return services.ReachUnknown.Because("the network device that the connection takes is not known")
	}
	return verdicts[0]
}

// WouldAdmit is [Admits] for a firewall that logs failed updates, whose rules may be in effect all the same.
// It is unknown for any other.
func WouldAdmit(s *session.Session, inv *inventory.Inventory, server services.Host, address netip.Addr, port services.Port, source netip.Addr) services.Verdict {
	g := guardOf(s, inv, server)
	if g.filter == nil || !g.filter.Node.CannotLoad {
		return services.Verdict{Reach: services.ReachUnknown}
	}
	loaded := *g.filter
	loaded.Node.CannotLoad = false
	return cleaned(g.agree(g.entrances(address), port, func(t firewall.Target) services.Verdict { return loaded.Admits(t, source) }))
}
