package addressbook

import (
	"cmp"
	"fmt"
	"net/netip"
	"slices"
	"sync"
	"sync/atomic"

	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/lxc"
	"pvelens/tools/concurrent"
	"pvelens/tools/model"
	"pvelens/tools/parse"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// mostVantages is how many guests of one network are tried, since each can cost probes.
const mostVantages = 3

// A vantage is a running LXC guest's interface, from which its node can probe a network on which it has no address.
type vantage struct {
	prober
	link    model.Uplink
	gateway netip.Addr // its own, or else that of other guests; zero if none is known
	// isConfigured is set if the guest's configuration has the address.
	isConfigured bool
	// fault says why silence would prove nothing from here, as far as the node shows it. control says the
	// same after a probe of the gateway, which it sends once.
	fault     string
	control   func() string
	hasProbed atomic.Bool
}

// guestVantages lists the vantages of all nodes, the best first. It reads them once.
func (b *Book) guestVantages() []*vantage {
	b.findVantages.Do(func() {
		b.vantages = slices.Concat(concurrent.Each(b.nodes, b.vantagesOn)...)
		rank := func(v *vantage) int { // a guest does not hear the macvlan containers in it
			return 2*model.BoolInt(v.fault != "") + model.BoolInt(model.IsPreparedForDocker(v.guest.Config.Current))
		}
		slices.SortStableFunc(b.vantages, func(x, y *vantage) int { return rank(x) - rank(y) })
	})
	return b.vantages
}

func (b *Book) vantagesOn(n *nodeNet) (found []*vantage) {
	guests := show.Only(b.places, func(p *inventory.Place) bool {
		return p.Type == "lxc" && p.Status == model.Running && p.Node == n.Node && p.In.Name == n.Cluster
	})
	if len(guests) == 0 {
		return nil
	}
	namespaces, err := lxc.ReadNetworks(b.s.Isolated(), n.entry) // a guest that was not read is no vantage for IPv4
	if err != nil && !session.CauseOf(err).IsLimit() {
		b.s.Miss(n.Node, err)
	}
	for _, p := range guests {
		for _, nic := range p.Config.Current.NICs {
			for _, subnet := range connectedSubnets(nic, namespaces[p.VMID]) {
				found = append(found, b.newVantage(n, p, nic, subnet, namespaces[p.VMID]))
			}
		}
	}
	return found
}

// connectedSubnets returns an interface's addresses with their prefixes: for IPv4, those that it has now and
// does not send into a VPN, and for IPv6, the configured one.
func connectedSubnets(nic parse.GuestNIC, namespace parse.NetworkNamespace) (subnets []netip.Prefix) {
	for _, s := range namespace.LocalSubnets() {
		if s.Interface == nic.Name && len(namespace.TunnelRoutes(s)) == 0 {
			subnets = append(subnets, netip.PrefixFrom(s.Address, s.Prefix.Bits()))
		}
	}
	if nic.IPv6Address.IsValid() {
		subnets = append(subnets, nic.IPv6Address)
	}
	return subnets
}

func (b *Book) newVantage(n *nodeNet, p *inventory.Place, nic parse.GuestNIC, subnet netip.Prefix, namespace parse.NetworkNamespace) *vantage {
	v := &vantage{
		prober: prober{s: b.s.Isolated(), node: n, guest: p}, // a failure is not reported, because there is a fallback
		link: model.Uplink{
			Cluster: n.Cluster, Node: n.Node, Guest: p.Who(), Dev: nic.Name,
			Prefix: subnet.Masked(), Segment: model.SegmentOf(nic), Local: n.Local(nic.Bridge),
		},
	}
	v.isConfigured = slices.Contains(nic.Prefixes(), subnet)
	v.fault = cmp.Or(portFault(n.Wiring, p.VMID, nic), sizeFault(v.link.Prefix))
	own := append(show.Each(namespace.Routes, func(r parse.MainRoute) netip.Addr { return r.Gateway }), nic.IPv4Gateway, nic.IPv6Gateway)
	v.gateway = cmp.Or(mostCommon(show.Only(own, subnet.Contains)), mostCommon(b.guestGateways(subnet)))
	isRouter := v.gateway == subnet.Addr() || slices.Contains(namespace.Addresses, v.gateway)
	v.control = sync.OnceValue(func() string {
		if isRouter || !slices.ContainsFunc(b.s.Profile.PermittedNetworks, func(p netip.Prefix) bool { return p.Contains(v.gateway) }) {
			return ""
		}
		return b.gatewayFault(v)
	})
	return v
}

// portFault says why the node does not connect a guest's interface to its whole network, or returns "".
func portFault(node model.Wiring, vmid int, nic parse.GuestNIC) string {
	ports := []string{fmt.Sprintf("veth%di%d", vmid, nic.Index)}
	if firewallPort := fmt.Sprintf("fwpr%dp%d", vmid, nic.Index); node.Link(firewallPort).Name != "" {
		ports = append(ports, firewallPort)
	}
	for _, name := range ports {
		switch port := node.Link(name); {
		case nic.LinkDown, port.Master == "", port.State != "UP":
			return "its link is down"
		case port.Isolated:
			return "its port is isolated from other guests"
		}
	}
	return node.Cut(nic.Bridge)
}

// gatewayFault probes the gateway as a control: a guest that does not hear it may not hear other devices either.
func (b *Book) gatewayFault(v *vantage) string {
	isStale := func(n model.NeighbourSeen) bool { return n.Grade() == parse.GradeSeen }
	p, why := b.pingOn(&v.prober, v.link.Dev, v.gateway, awaitConfirmation)
	if p != nil && !p.Answered && slices.ContainsFunc(p.After, isStale) { // it went stale after the ping, which the kernel does not check
		p, why = b.pingOn(&v.prober, v.link.Dev, v.gateway, awaitConfirmation)
	}
	if p == nil {
		return why
	}
	isHeard := func(n model.NeighbourSeen) bool {
		return n.Grade() == parse.GradeAnswered || p.Answered && isStale(n)
	}
	return show.If(!slices.ContainsFunc(p.After, isHeard), "the gateway "+v.gateway.String()+" does not answer it")
}

// vantagesFor returns the vantages whose subnet has an address.
func (b *Book) vantagesFor(a netip.Addr) []*vantage {
	return show.Only(b.guestVantages(), func(v *vantage) bool {
		return v.link.Prefix.Contains(a) && (b.On == nil || model.Relate(*b.On, v.link.Cluster, v.link, b.Nodes) == model.Same)
	})
}

// linksOfVantages begins with those that have the right subnet for an address.
func (b *Book) linksOfVantages(a netip.Addr) []model.Uplink {
	vantages := b.vantagesFor(a)
	subnet := b.subnetWith(a, vantages)
	links := show.Each(vantages, func(v *vantage) model.Uplink { return v.link })
	return show.ProblemsFirst(links, func(u model.Uplink) bool { return u.Prefix == subnet })
}

// probeFromGuests probes an address on whose network no node is, on each bridge or VLAN that guests have in its
// subnet. If one of those cannot be asked, the ping goes through the router.
func (b *Book) probeFromGuests(v model.AddressView) model.AddressView {
	vantages := b.vantagesFor(v.Address)
	if len(vantages) == 0 {
		return b.probeRouted(v)
	}
	direct := v
	direct.Uplinks = b.linksOfVantages(v.Address)
	if slices.ContainsFunc(direct.Uplinks, func(u model.Uplink) bool { return model.Edge(u.Prefix, v.Address) != "" }) {
		return direct
	}
	for _, link := range b.guestLinksOf(v.Address) {
		if !slices.ContainsFunc(direct.Uplinks, func(u model.Uplink) bool { return model.Relate(link.Segment, link.Cluster, u, b.Nodes) == model.Same }) {
			v.NotAsked = append(v.NotAsked, "no probe on "+link.Segment.String()+", which has this subnet too, but no running LXC guest")
			return b.probeRouted(v)
		}
	}
	for _, network := range direct.ToAsk() {
		p, faults := b.probeFromFirst(show.Only(vantages, func(at *vantage) bool { return at.link.SameNetwork(network, b.Nodes) }), v.Address)
		if p == nil {
			v.NotAsked = append(v.NotAsked, faults...)
			return b.probeRouted(v)
		}
		direct.Probes = append(direct.Probes, p)
		if p.HasReply() {
			break
		}
	}
	direct.At = b.s.Now().Unix()
	return direct
}

// probeFromFirst uses the first guest that can ask its network. Otherwise it returns nil and their faults.
func (b *Book) probeFromFirst(vantages []*vantage, a netip.Addr) (_ *model.AddressProbe, faults []string) {
	for _, at := range vantages[:min(len(vantages), mostVantages)] {
		fault := at.fault
		if fault == "" {
			fault = at.control()
		}
		if fault == "" {
			var p *model.AddressProbe
			if p, fault = b.probeWith(&at.prober, at.link.Dev, a); p != nil && (p.Answered || len(p.After) > 0) {
				at.hasProbed.Store(true)
				return p, nil
			}
		}
		faults = append(faults, "no probe from "+at.link.Guest+": "+cmp.Or(fault, "it sends this address through another interface"))
	}
	return nil, faults
}
