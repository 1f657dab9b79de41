package survey

import (
	"cmp"
	"net/netip"
	"slices"
	"strings"

	"pvelens/tools/ask"
	"pvelens/tools/internal/firewall"
	"pvelens/tools/internal/services"
	"pvelens/tools/parse"
	"pvelens/tools/show"
)

// Reach sets Reach and ReachReason for each port of hosts. inv may be nil. It reads a cluster's
// rules only if its firewall is enabled, and cannot see a firewall inside a guest.
func Reach(s *ask.Session, inv *ask.Inventory, hosts []services.Host) {
	ask.Parallel(hosts, func(_ int, h services.Host) {
		var g *guard
		for _, service := range h.Services {
			for i := range service.Ports {
				port := &service.Ports[i]
				if port.OnlyLoopback() {
					port.Reach, port.ReachReason = services.Loopback, ""
					continue
				}
				if g == nil {
					g = guardOf(s, inv, h)
				}
				v := g.verdict(*port)
				port.Reach, port.ReachReason = v.Reach, show.Clean(v.Reason)
			}
		}
	})
}

// A guard is what stands between the LAN and one host.
type guard struct {
	host    services.Host
	devices []device
	links   []parse.Link // of the node; read only with the rules
	// evaluate is nil if no firewall applies.
	evaluate func(firewall.Target) firewall.Verdict
	// unread says why nothing can be evaluated.
	unread string
}

// A device is a way into a host. Its name, address and subnet are zero if they are unknown.
type device struct {
	name     string
	address  netip.Addr
	subnet   netip.Prefix
	filtered bool
}

func guardOf(s *ask.Session, inv *ask.Inventory, h services.Host) *guard {
	g := &guard{host: h, devices: []device{{address: mainAddress(h), filtered: true}}}
	if h.Kind == services.DockerHost {
		return g
	}
	if err := g.read(s, inv); err != nil {
		s.Tolerate(h.Node, err)
		g.unread = "the firewall could not be read: " + ask.AsError(err).Message
	}
	return g
}

func mainAddress(h services.Host) netip.Addr {
	if i := slices.IndexFunc(h.Addresses, netip.Addr.Is4); i >= 0 {
		return h.Addresses[i]
	}
	return netip.Addr{}
}

func (g *guard) read(s *ask.Session, inv *ask.Inventory) error {
	h := g.host
	c := clusterOf(inv, h)
	if c == nil {
		return ask.Errorf(show.NotFound, "the cluster of %s is unknown", h.Who)
	}
	config := c.Config(h.VMID)
	if config != nil {
		g.devices = guestDevices(config.Current, mainAddress(h))
	}
	switches := c.Firewalls
	if switches == nil {
		pools, err := ask.Hear(s, c.Server, "pools", parse.Pools)
		if err != nil {
			return err
		}
		switches = pools.Firewalls
	}
	if !switches[0].On || !switches[h.VMID].On { // a node's VMID is 0, like the datacenter's
		return nil
	}
	if config == nil && h.Kind != services.Node {
		place := &ask.Place{In: c}
		place.Type, place.Node, place.VMID = string(h.Kind), h.Node, h.VMID
		config, err := s.ConfigOf(place)
		if err != nil {
			return err
		}
		g.devices = guestDevices(config.Current, mainAddress(h))
	}
	if !slices.ContainsFunc(g.devices, func(d device) bool { return d.filtered }) {
		return nil
	}
	return g.readRules(s, c)
}

func clusterOf(inv *ask.Inventory, h services.Host) *ask.Cluster {
	if inv != nil {
		for _, c := range inv.Clusters {
			if inv.Label(c) == h.Cluster && slices.Contains(c.Nodes(), h.Node) {
				return c
			}
		}
	}
	return nil
}

func (g *guard) readRules(s *ask.Session, c *ask.Cluster) (err error) {
	var rules *firewall.Config
	ask.Together(
		func() { rules, err = ask.Hear(s, c.Server, "firewall-rules", firewall.Parse) },
		func() {
			if e, offline := c.At(g.host.Node); offline == nil {
				g.links = ask.Told(s, e, "addresses", parse.Links, s.Note).Value
			}
		},
	)
	if err != nil {
		return err
	}
	node := g.node(c)
	if g.host.Kind != services.Node {
		g.evaluate = func(t firewall.Target) firewall.Verdict { return rules.Guest(g.host.VMID, node, t) }
		return nil
	}
	g.devices[0].address = cmp.Or(g.devices[0].address, node.Network.Addr())
	g.evaluate = func(t firewall.Target) firewall.Verdict {
		t.Interface, _ = g.linkTo(t.Address)
		return rules.Node(node, t)
	}
	return nil
}

func (g *guard) node(c *ask.Cluster) firewall.Node {
	node := firewall.Node{Name: g.host.Node}
	var own netip.Addr
	if g.host.Kind == services.Node {
		own = mainAddress(g.host) // .members has no address for a node outside a cluster
	}
	for _, member := range c.State.Members.Nodes {
		switch address, err := netip.ParseAddr(member.IP); {
		case err != nil:
		case member.Name == node.Name:
			own = address
		default:
			node.Peers = append(node.Peers, address)
		}
	}
	_, node.Network = g.linkTo(own)
	return node
}

// linkTo returns the node's interface and address on the network of an address.
func (g *guard) linkTo(address netip.Addr) (name string, prefix netip.Prefix) {
	for _, link := range g.links {
		for _, a := range link.Addresses {
			if a.Prefix.Addr() == address || name == "" && a.Prefix.Contains(address) {
				name, prefix = link.Name, a.Prefix
			}
		}
	}
	return name, prefix
}

// guestDevices returns a guest's connected network devices.
func guestDevices(settings parse.GuestSettings, main netip.Addr) (devices []device) {
	nics := settings.AllNICs()
	if len(nics) == 0 {
		return []device{{address: main}} // passed through, and so beyond the firewall
	}
	for _, nic := range nics {
		prefix := nic.IPv4Address
		for _, cloudInit := range settings.CloudInit {
			if cloudInit.Index == nic.Index {
				prefix = cmp.Or(prefix, cloudInit.IPv4Address)
			}
		}
		if !nic.LinkDown {
			devices = append(devices, device{nic.Key, prefix.Addr(), prefix, nic.Firewall})
		}
	}
	// An address that no device is configured with came by DHCP, or was set inside the guest.
	var candidates []*device
	for i, d := range devices {
		if d.address == main || d.subnet.Contains(main) {
			devices[i].address = main
			return devices
		}
		if !d.address.IsValid() || len(devices) == 1 {
			candidates = append(candidates, &devices[i])
		}
	}
	if len(candidates) == 1 && main.IsValid() {
		candidates[0].address, candidates[0].subnet = main, netip.Prefix{}
	}
	return devices
}

// entrances returns the devices through which a socket's address is reached.
func (g *guard) entrances(bound netip.Addr) []device {
	if !bound.Is4() || bound.IsUnspecified() || bound.IsMulticast() {
		return g.devices
	}
	var known, possible []device
	for _, d := range g.devices {
		_, nodeNetwork := g.linkTo(bound)
		switch {
		case d.address == bound, d.subnet.Contains(bound), g.host.Kind == services.Node && nodeNetwork.IsValid():
			d.address = bound
			known = append(known, d)
		case !d.address.IsValid():
			d.address = bound
			possible = append(possible, d)
		}
	}
	if known != nil {
		return known
	}
	return possible
}

func (g *guard) verdict(port services.Port) firewall.Verdict {
	if g.unread != "" {
		return firewall.Verdict{Reach: services.ReachUnknown, Reason: g.unread}
	}
	if len(g.devices) == 0 {
		return firewall.Verdict{Reach: services.ReachUnknown, Reason: "its network devices are disconnected"}
	}
	addresses := show.Only(port.Addresses, func(a netip.Addr) bool { return !a.IsLoopback() })
	// IPv4 decides, if the port has it. A socket on [::] usually accepts both.
	ipv4 := show.Only(addresses, func(a netip.Addr) bool { return a.Unmap().Is4() || a.IsUnspecified() })
	switch {
	case len(ipv4) > 0:
	case len(addresses) > 0 && g.evaluate != nil:
		return firewall.Verdict{Reach: services.ReachUnknown, Reason: "firewall rules for IPv6 are not evaluated"}
	default:
		ipv4 = []netip.Addr{netip.IPv4Unspecified()}
	}
	var entrances []device
	for _, address := range ipv4 {
		for _, d := range g.entrances(address.Unmap()) {
			if !slices.Contains(entrances, d) {
				entrances = append(entrances, d)
			}
		}
	}
	if entrances == nil {
		reason := "it listens only on " + ipv4[0].String() + ", which may not be on the LAN"
		return firewall.Verdict{Reach: services.ReachUnknown, Reason: reason}
	}
	return combine(entrances, show.Each(entrances, func(d device) firewall.Verdict { return g.through(d, port) }))
}

func (g *guard) through(d device, port services.Port) firewall.Verdict {
	if g.evaluate == nil || !d.filtered {
		return firewall.Verdict{Reach: services.LAN}
	}
	_, nodeNetwork := g.linkTo(d.address)
	return g.evaluate(firewall.Target{
		Protocol: port.Protocol, Port: port.Number,
		Interface: d.name, Address: d.address, Subnet: cmp.Or(d.subnet, nodeNetwork),
	})
}

// combine joins the verdicts of several devices. If they differ, only some sources get through.
func combine(devices []device, verdicts []firewall.Verdict) firewall.Verdict {
	if !slices.ContainsFunc(verdicts, func(v firewall.Verdict) bool { return v.Reach != verdicts[0].Reach }) {
		return verdicts[0]
	}
	var parts []string
	for i, v := range verdicts {
		if v.Reach == services.ReachUnknown {
			return v
		}
		parts = append(parts, "on "+cmp.Or(devices[i].name, devices[i].address.String())+", "+cmp.Or(v.Reason, "it is open"))
	}
	return firewall.Verdict{Reach: services.Restricted, Reason: strings.Join(parts, "; ")}
}
