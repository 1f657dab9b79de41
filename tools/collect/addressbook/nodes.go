package addressbook

import (
	"fmt"
	"net/netip"
	"slices"
	"strings"

	"pvelens/tools/collect/guestaddresses"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/concurrent"
	"pvelens/tools/model"
	"pvelens/tools/parse"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// readSDN asks for a cluster's SDN, and for the addresses that it has given out, once a call.
func (b *Book) readSDN(c *inventory.Cluster) (config session.Heard[*parse.SDN], given session.Heard[[]parse.IPAMEntry]) {
	concurrent.Together(
		func() { config = session.Tell(b.s, c.Server, "sdn", parse.ParseSDN) },
		func() { given = session.Tell(b.s, c.Server, "sdn-ipam", parse.IPAM) },
	)
	return config, given
}

// sdn takes gateways, ranges and given-out addresses from a cluster's SDN; vnets are its
// names for VLANs.
func (b *Book) sdn(c *inventory.Cluster) (vnets []parse.Link) {
	config, given := b.readSDN(c)
	if !given.Ok || given.Lost {
		b.missRead("SDN allocations of cluster %s could not be read", c.Name)
	}
	for _, e := range given.Value {
		who := "allocated by SDN"
		if e.VMID != nil {
			who += fmt.Sprintf(" to guest %d", *e.VMID)
		}
		if e.Gateway {
			who = "SDN gateway"
		}
		b.hold(model.Holder{Detail: strings.TrimSpace(who + " " + show.ID(e.Hostname)), Source: "sdn", Address: e.Address, MAC: e.MAC})
	}
	if !config.Ok {
		b.missRead("the SDN configuration of cluster %s could not be read", c.Name)
		return nil
	}
	if config.Lost {
		b.miss("the SDN configuration of cluster %s has unparsable lines; correct them", c.Name)
	}
	for _, n := range config.Value.Subnets {
		b.reserveRole(n.Gateway, "gateway", "SDN subnet "+n.Network.String())
		b.has(n.Network)
		for _, r := range n.Ranges {
			b.Ranges = append(b.Ranges, model.NamedRange{AddressRange: r, Leased: true, Source: "sdn", Of: "SDN"})
		}
		if given.Ok && !slices.ContainsFunc(given.Value, func(e parse.IPAMEntry) bool { return e.Subnet.Masked() == n.Network.Masked() }) {
			b.unlisted = append(b.unlisted, n.Network.Masked())
		}
	}
	for _, v := range config.Value.VNets {
		zone := model.Find(config.Value.Zones, func(z parse.SDNZone) bool { return z.ID == v.Zone && z.Type == "vlan" && z.Bridge != "" })
		if zone != nil && v.Tag != nil { // only another name of a VLAN
			vnets = append(vnets, parse.Link{Name: v.ID, Kind: "vlan", Parent: zone.Bridge, VLAN: new(int(*v.Tag))})
		}
	}
	return vnets
}

// A nodeNet is what one node tells of the network.
type nodeNet struct {
	model.Wiring
	entry   *session.Entry // nil: it cannot be asked
	ip      netip.Addr     // as its cluster knows it
	routes  []parse.Route
	uplinks map[string]model.Uplink // by interface, without what depends on the address
	seen    []model.NeighbourSeen
	named   []parse.NamedAddress // in its files
	mounts  []parse.Mount
}

// read reads one node's addresses, routes, neighbours and mounts, and which addresses
// stand in its files.
func (b *Book) read(at inventory.Site) *nodeNet {
	n := &nodeNet{Wiring: model.Wiring{Node: at.Node, Cluster: at.Cluster.Name}, uplinks: map[string]model.Uplink{}}
	if m := at.Cluster.State.Members.Find(at.Node); m != nil {
		n.ip, _ = netip.ParseAddr(m.IP)
	}
	e, why := inventory.EntryOf(b.s, at.Cluster, at.Node)
	if n.entry = e; e == nil {
		b.miss("the network of node %s: %s", at.Node, why)
		return n
	}
	concurrent.Together(
		func() { n.Links = netOf(b, n, "addresses", parse.Links) },
		func() { n.routes = netOf(b, n, "routes", parse.Routes) },
		func() { n.seen = n.neighbours(netOf(b, n, "neighbours", parse.Neighbours)) },
		func() { n.named = netOf(b, n, "named-addresses", parse.NamedAddresses) },
		func() { n.mounts = inventory.ReadMounts(b.s, at.Cluster, at.Node) },
	)
	// Only where a VLAN-aware bridge has an address is it asked into which VLAN it puts
	// the node itself.
	if slices.ContainsFunc(n.Links, func(l parse.Link) bool { return l.VLANFiltering && len(l.Addresses) > 0 }) {
		n.Ports = netOf(b, n, "bridge-vlans", parse.BridgeVLANs)
	}
	if n.mounts == nil {
		b.missRead("the mounts of node %s could not be read", at.Node)
	}
	for _, r := range n.routes {
		for _, dev := range r.Devs {
			n.uplinks[dev] = model.Uplink{Node: n.Node, Cluster: n.Cluster, Dev: dev, Segment: n.Segment(dev), Local: n.Local(dev), Cut: n.Cut(dev)}
		}
	}
	return n
}

// netOf reads a part of a node's network, without which no address is proven free.
func netOf[T any](b *Book, n *nodeNet, form string, parser func([]byte) (T, []parse.Note, error)) T {
	h := session.Tell(b.s, n.entry, form, parser)
	if !h.Ok || h.Lost {
		b.missRead("the network state of node %s could not be read completely", n.Node)
	}
	return h.Value
}

// node takes the addresses that a node has, or is known to have, and those it has seen.
func (b *Book) node(n *nodeNet, vnets []parse.Link) {
	h := model.Holder{Who: "node " + n.Node, Detail: "node " + n.Node, Source: "node"}
	b.machines[h.Who] = machineName{kind: "node", name: n.Node}
	if n.entry == nil {
		if h.Address, h.State = n.ip, model.Unknown; n.ip.IsValid() {
			b.hold(h)
		}
		return
	}
	b.nodes = append(b.nodes, n)
	b.directory.LearnNode(n.Node, n.Links)
	b.directory.LearnNeighbours(n.seen)
	named := n.Wiring
	named.Links = slices.Concat(vnets, n.Links)
	b.Nodes = append(b.Nodes, named)
	for _, l := range n.Links {
		if l.MAC != "" {
			b.Owners[strings.ToLower(l.MAC)] = h.Who
		}
		h.MAC, h.Detail = l.MAC, fmt.Sprintf("node %s on %s", n.Node, show.ID(l.Name))
		for _, a := range l.Addresses {
			h.Address = a.Prefix.Addr()
			b.hold(h)
		}
	}
	for _, r := range n.routes {
		for _, a := range r.Gateways {
			b.reserveRole(a, "gateway", h.Who)
		}
	}
	for _, s := range n.seen {
		if !b.directory.IsLeftover(s) {
			b.seen[s.Addr] = append(b.seen[s.Addr], s)
		}
	}
}

func (n *nodeNet) neighbours(table []parse.Neighbour) []model.NeighbourSeen {
	return guestaddresses.Neighbours(n.Cluster, n.Node, table)
}

// sightings are those who answered lately by the nodes' tables.
func (b *Book) sightings() []model.Holder {
	var out []model.Holder
	for _, n := range b.nodes {
		for _, s := range n.seen {
			if s.Answered() && !s.MayBeProxy(b.Owners[s.MAC]) {
				out = append(out, model.Holder{
					Address: s.Addr, MAC: s.MAC, Segment: new(n.Segment(s.Dev)), Cluster: n.Cluster,
					Detail: fmt.Sprintf("%s on %s at %s", show.Join(", ", s.MAC, b.Owners[s.MAC]), s.Dev, n.Node),
				})
			}
		}
	}
	return out
}

// storages reserves the addresses of the machines that storages are on. Names are looked
// up among the nodes, in their hosts files and in their mounts.
func (b *Book) storages(nodes []*nodeNet) {
	names := map[string][]netip.Addr{}
	know := func(n *nodeNet, name string, a netip.Addr) {
		if a.IsValid() {
			key := n.Cluster + " " + strings.ToLower(name)
			names[key] = append(names[key], a)
		}
	}
	for _, n := range nodes {
		know(n, n.Node, n.ip)
		for _, x := range n.named {
			for _, name := range x.Names {
				know(n, name, x.Addr)
			}
		}
		for _, m := range n.mounts {
			a, _ := netip.ParseAddr(m.Address)
			host := strings.TrimPrefix(m.Source, "//") // //nas/share, nas:/export
			know(n, host[:max(0, strings.IndexAny(host, ":/"))], a)
		}
	}
	for _, c := range b.inv.Clusters {
		if !c.Has(inventory.NeedCluster) {
			b.missRead("storages of cluster %s could not be read", c.Name)
			continue
		}
		for _, st := range c.Cluster.Storages {
			for _, server := range st.Servers() {
				addresses := names[c.Name+" "+strings.ToLower(server)]
				if a, err := netip.ParseAddr(server); err == nil {
					addresses = []netip.Addr{a}
				}
				for _, a := range addresses {
					b.reserve("storage", a, "server of storage %s", show.ID(st.ID))
				}
				if len(addresses) == 0 && !st.Disabled {
					b.miss("the address of %s (storage %s) is not in any node's /etc/hosts or mount table; add it to /etc/hosts", show.ID(server), show.ID(st.ID))
				}
			}
		}
	}
}

// files reserves the servers of other mounts, and what else stands in a node's files
// or a guest's notes and belongs to nobody known.
func (b *Book) files() {
	written := func(a netip.Addr, where string) {
		if !slices.ContainsFunc(b.holders[a], func(h model.Holder) bool { return h.Aside == "" }) {
			b.reserve("file", a, "listed in %s", where)
		}
	}
	for _, n := range b.nodes {
		for _, m := range n.mounts {
			a, _ := netip.ParseAddr(m.Address)
			b.reserve("storage", a, "server of %s on %s", show.ID(m.Target), n.Node)
		}
		for _, x := range n.named {
			if !x.Last.IsValid() {
				written(x.Addr, show.Join(" ", x.File, "on", n.Node, strings.Join(x.Names, " ")))
				continue
			}
			r := model.NamedRange{AddressRange: parse.AddressRange{First: x.Addr, Last: x.Last}, Leased: x.Leased, Source: "file", Of: x.File + " on " + n.Node}
			known := slices.ContainsFunc(b.Ranges, func(o model.NamedRange) bool { return o.AddressRange == r.AddressRange && o.Leased == r.Leased })
			if !known && (x.Leased || strings.HasSuffix(x.File, ".fw")) { // of other files it is who may ask
				b.Ranges = append(b.Ranges, r)
			}
		}
	}
	for _, c := range b.inv.Clusters {
		for _, g := range c.Configs {
			for _, a := range g.Addresses {
				written(a, "the notes or custom settings of "+show.Guest(g.Kind, g.VMID, g.Current.Name))
			}
		}
	}
}
