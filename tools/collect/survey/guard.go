package survey

import (
	"net/netip"
	"slices"

	"pvelens/tools/collect/inventory"
	"pvelens/tools/concurrent"
	"pvelens/tools/model/firewall"
	"pvelens/tools/model/services"
	"pvelens/tools/parse"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// A guard is what stands between the LAN and one host.
type guard struct {
	host    services.Host
	devices []device
	links   []parse.Link // of the node; read only with the rules
	// filter is nil if no firewall applies.
	filter *firewall.Filter
	// unread says why nothing can be evaluated.
	unread string
}

func guardOf(s *session.Session, inv *inventory.Inventory, h services.Host) *guard {
	g := &guard{host: h, devices: []device{{address: mainAddress(h), filtered: true}}}
	if h.Kind == services.DockerHost {
		return g
	}
	if err := g.read(s, inv); err != nil {
		s.Tolerate(h.Node, err)
		g.unread = "the firewall could not be read: " + session.AsError(err).Message
	}
	g.addFurtherAddresses()
	return g
}

func mainAddress(h services.Host) netip.Addr {
	if i := slices.IndexFunc(h.Addresses, netip.Addr.Is4); i >= 0 {
		return h.Addresses[i]
	}
	return netip.Addr{}
}

func (g *guard) read(s *session.Session, inv *inventory.Inventory) error {
	h := g.host
	c := clusterOf(inv, h)
	if c == nil {
		return session.Errorf(show.NotFound, "the cluster of %s is unknown", h.Who)
	}
	config := c.Config(h.VMID)
	if config != nil {
		g.devices = guestDevices(config.Current, mainAddress(h))
	}
	switches := c.Firewalls
	if switches == nil {
		pools, err := session.Hear(s, c.Server, "pools", parse.Pools)
		if err != nil {
			return err
		}
		switches = pools.Firewalls
	}
	if !switches[0].On { // the datacenter's; its blacklist applies even if a guest's switch is off
		return nil
	}
	if config == nil && h.Kind != services.Node {
		place := &inventory.Place{In: c}
		place.Type, place.Node, place.VMID = string(h.Kind), h.Node, h.VMID
		config, err := inventory.ReadConfig(s, place)
		if err != nil {
			return err
		}
		g.devices = guestDevices(config.Current, mainAddress(h))
	}
	if !slices.ContainsFunc(g.devices, func(d device) bool { return d.filtered }) {
		return nil
	}
	return g.readRules(s, inv, c)
}

func clusterOf(inv *inventory.Inventory, h services.Host) *inventory.Cluster {
	if inv != nil {
		for _, c := range inv.Clusters {
			if inv.Label(c) == h.Cluster && slices.Contains(c.Nodes(), h.Node) {
				return c
			}
		}
	}
	return nil
}

func (g *guard) readRules(s *session.Session, inv *inventory.Inventory, c *inventory.Cluster) (err error) {
	type key struct{ site inventory.Site }
	site := inventory.Site{Cluster: c, Node: g.host.Node}
	filter := &firewall.Filter{VMID: g.host.VMID}
	concurrent.Together(
		func() { filter.Config, err = session.Hear(s, c.Server, "firewall-config", firewall.Parse) },
		func() {
			if e, offline := c.At(g.host.Node); offline == nil {
				g.links = session.Told(s, e, "addresses", parse.Links, s.Note).Value
			}
		},
		func() {
			filter.Node, _ = session.Once(s, key{site}, func() (firewall.Node, error) { return readBackend(s.Isolated(), inv, site), nil })
		},
	)
	if err == nil {
		filter.Node.Network, filter.Node.Peers = g.clusterNetwork(c)
		g.filter = filter
	}
	return err
}

// readBackend reads what shows whether a node's firewall works. What cannot be read stays unset.
func readBackend(s *session.Session, inv *inventory.Inventory, site inventory.Site) firewall.Node {
	node := firewall.Node{Name: site.Node}
	e, err := site.Cluster.At(site.Node)
	if err != nil {
		return node
	}
	concurrent.Together(
		func() {
			packages, _ := session.Hear(s, e, "package-states", parse.PackageStates)
			for name, state := range packages {
				if state.Installed() {
					node.Installed = append(node.Installed, name)
				}
			}
		},
		func() {
			if h := Node(s, inv, site); h.Has(services.ProcessesPart) {
				node.Running = show.Each(h.Services, func(service services.Service) string { return service.Name })
			}
		},
		func() { node.CannotLoad, _ = session.Hear(s, e, "firewall-load-errors", parse.FirewallKeepsFailing) },
	)
	return node
}

// clusterNetwork returns the subnet of the node's address in the cluster, and the other nodes' addresses.
func (g *guard) clusterNetwork(c *inventory.Cluster) (network netip.Prefix, peers []netip.Addr) {
	var own netip.Addr
	if g.host.Kind == services.Node {
		own = mainAddress(g.host) // .members has no address for a node outside a cluster
	}
	for _, member := range c.State.Members.Nodes {
		switch address, err := netip.ParseAddr(member.IP); {
		case err != nil:
		case member.Name == g.host.Node:
			own = address
		default:
			peers = append(peers, address)
		}
	}
	_, network = g.linkTo(own)
	return network, peers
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
