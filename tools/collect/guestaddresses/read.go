package guestaddresses

import (
	"cmp"
	"net/netip"
	"slices"

	"pvelens/tools/collect/dhcpservers"
	"pvelens/tools/collect/docker"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/lxc"
	"pvelens/tools/concurrent"
	"pvelens/tools/model"
	"pvelens/tools/model/services"
	"pvelens/tools/parse"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// ReadFromNodes learns what can be had without Perl about containers, about the VMs whose addresses are not all
// configured, and about who may have taken the address of a guest that is not seen to have it.
func (d Directory) ReadFromNodes(guests []*inventory.Place) {
	all := guests
	guests = show.Only(all, func(p *inventory.Place) bool { return !p.Template && (!IsStatic(p) || d.isInDoubt(p)) })
	concurrent.Together(
		func() { d.readFromNodes(d.s, guests) },
		func() {
			concurrent.Parallel(show.Only(all, IsStatic), func(_ int, p *inventory.Place) { d.readNamespace(p) })
		},
	)
	type node struct {
		cluster *inventory.Cluster
		name    string
	}
	hasDoubt, isRead := map[node]bool{}, map[string]bool{}
	for _, p := range guests {
		isRead[keyOf(p)] = true
		if d.isInDoubt(p) {
			hasDoubt[node{p.In, p.Node}] = true
		}
	}
	d.readFromNodes(d.s.Isolated(), show.Only(Guests(d.inv), func(p *inventory.Place) bool {
		return hasDoubt[node{p.In, p.Node}] && !isRead[keyOf(p)] && p.Status == model.Running && !IsStatic(p)
	}))
	if slices.ContainsFunc(guests, func(p *inventory.Place) bool { return d.Listed(p).IsUnknown }) {
		d.ReadDHCP(RunningLXC(d.inv))
	}
}

// ReadForList is [Directory.ReadFromNodes] for a list of guests. It avoids the tables of sockets, which are slow to read.
func (d Directory) ReadForList(guests []*inventory.Place) {
	d.avoidsSockets = true
	d.ReadFromNodes(guests)
}

// isInDoubt reports whether a guest has an address that rests only on an earlier call, or on the configuration of
// a guest that does not run.
func (d Directory) isInDoubt(p *inventory.Place) bool {
	return slices.ContainsFunc(d.withoutSideNetworks(p, d.claimsOf(p)), func(c claim) bool { return c.standing == past })
}

func (d Directory) readFromNodes(s *session.Session, guests []*inventory.Place) {
	concurrent.Parallel(guests, func(_ int, p *inventory.Place) {
		var seen []Entry
		concurrent.Together(func() { seen = d.readNeighbours(s, p) }, func() { d.readNamespace(p) })
		d.attribute(p, Neighbour, seen)
	})
}

// RunningLXC returns the guests that can be searched without Perl.
func RunningLXC(inv *inventory.Inventory) []*docker.DockerPlace {
	return show.Each(show.Only(Guests(inv), func(p *inventory.Place) bool { return p.Type == "lxc" && p.Status == model.Running }), docker.NewDockerPlace)
}

func (d Directory) readNeighbours(s *session.Session, p *inventory.Place) (seen []Entry) {
	node, err := p.In.At(p.Node)
	if err != nil {
		return nil
	}
	table := session.Told(s, node, "neighbours", parse.Neighbours, s.Note).Value
	type key struct{ node *session.Entry }
	_, _ = session.Once(d.s, key{node}, func() (struct{}, error) { // all its guests get here
		d.noteNeighbours(d.repliesIn(Neighbours(p.In.Name, p.Node, table)))
		return struct{}{}, nil
	})
	for _, n := range table {
		if n.Addr.Is4() && n.Addr.IsGlobalUnicast() {
			seen = append(seen, Entry{Address: n.Addr, MAC: n.MAC})
		}
	}
	return seen
}

// attribute gives a guest the entries with its MAC addresses, unless this call has read its interfaces.
func (d Directory) attribute(p *inventory.Place, source Source, entries []Entry) {
	entries = show.Only(entries, func(e Entry) bool { return hasMAC(p, e.MAC) })
	d.change(func() { d.tiedToMAC[keyOf(p)] = append(d.tiedToMAC[keyOf(p)], entries...) })
	if entries != nil && !d.IsRead(p) {
		d.Learn(p, source, entries)
	}
}

// IsRead reports whether this call has read the IPv4 addresses of a guest's interfaces.
func (d Directory) IsRead(p *inventory.Place) bool { return d.recordOf(p)[IPv4].isLive }

// HasNow reports whether this call has seen an address on a guest's interfaces.
func (d Directory) HasNow(p *inventory.Place, a netip.Addr) bool {
	r := d.recordOf(p)[FamilyOf(a)]
	return r.isLive && r.has(a)
}

func (d Directory) readNamespace(p *inventory.Place) {
	if p.Type != "lxc" || p.Status != model.Running {
		return
	}
	node, err := p.In.At(p.Node)
	if err != nil || d.avoidsSockets && d.readRoutingTables(node, p) {
		return
	}
	networks, _ := lxc.ReadSockets(d.s.Isolated(), node) // the other sources remain
	if own := networks[session.NodeNamespace]; own != nil {
		d.noteNode(p.Node, own.Addresses)
	}
	if network := networks[p.VMID]; network != nil && (network.HasTables() || network.Addresses != nil) && !d.IsRead(p) {
		d.learnOwn(p, services.Host{Addresses: services.LANFirst(network.Addresses, network.Gateway), Gateway: network.Gateway})
	}
}

// readRoutingTables reports whether they have given a container's addresses.
func (d Directory) readRoutingTables(node *session.Entry, p *inventory.Place) bool {
	networks, _ := lxc.ReadNetworks(d.s.Isolated(), node) // the other sources remain
	addresses := show.Only(networks[p.VMID].Addresses, netip.Addr.IsGlobalUnicast)
	if len(addresses) == 0 {
		return false
	}
	d.noteNode(p.Node, show.Only(networks[session.NodeNamespace].Addresses, netip.Addr.IsGlobalUnicast))
	var gateway netip.Addr
	if route := model.Find(networks[p.VMID].Routes, func(r parse.MainRoute) bool { return r.IsDefault() && r.Gateway.IsGlobalUnicast() }); route != nil {
		gateway = route.Gateway
	}
	if !d.IsRead(p) {
		d.learnOwn(p, services.Host{Addresses: services.LANFirst(addresses, gateway), Gateway: gateway})
	}
	return true
}

// learnOwn takes a guest without any address for one that is still starting, unless it has had time to apply
// those that are configured.
func (d Directory) learnOwn(p *inventory.Place, h services.Host) {
	var entries []Entry
	for i, a := range show.Only(h.Addresses, netip.Addr.Is4) {
		isNearGateway := i == 0 && h.Gateway.IsGlobalUnicast() && a != h.Gateway && netip.PrefixFrom(a, 16).Contains(h.Gateway)
		entries = append(entries, Entry{Address: a, OfBridge: h.IsContainerGateway(a), NearGateway: isNearGateway})
	}
	if entries != nil || IsStatic(p) && model.ValueOr(p.UptimeS, 0) > session.StartsWithin {
		d.Learn(p, IPv4, entries)
	}
}

// Remember learns and saves the addresses of the guests among hosts, and of their containers. inv may be nil.
func Remember(s *session.Session, inv *inventory.Inventory, hosts []services.Host, runtimes []model.RuntimeAnswer) {
	if inv == nil {
		return
	}
	d := Open(s, inv)
	defer d.Save()
	byPlace := model.Index(hosts, func(h *services.Host) string { return h.Place })
	for _, h := range show.Only(hosts, func(h services.Host) bool { return h.Kind == services.Node }) {
		d.noteNode(h.Name, h.Addresses)
	}
	answers := map[string][]model.RuntimeAnswer{}
	for _, r := range runtimes {
		answers[r.Place.Subject("")] = append(answers[r.Place.Subject("")], r)
	}
	for _, p := range Guests(d.inv) {
		h := byPlace[keyOf(p)]
		if h == nil || !h.Has(services.PortsPart) {
			continue
		}
		d.learnOwn(p, *h)
		mayBeStopped := len(h.Runtimes) == 0 && d.recordOf(p)[Containers].Entries != nil
		if h.Has(services.ContainersPart) && !mayBeStopped {
			d.LearnContainers(p, answers[p.Subject()], func(gateway netip.Addr) bool { return !slices.Contains(h.Addresses, gateway) })
		}
	}
}

// LearnContainers takes the addresses of containers, except on networks whose gateway is inside the guest.
func (d Directory) LearnContainers(p *inventory.Place, runtimes []model.RuntimeAnswer, isOutside func(gateway netip.Addr) bool) {
	var entries []Entry
	for _, c := range model.Containers(runtimes...) {
		if c.UID != "" || c.Namespace != "" {
			continue // its addresses are internal to the guest
		}
		if c.Told == nil {
			return // it could not be inspected
		}
		for _, n := range c.Networks {
			for _, a := range ContainerAddresses(n) {
				if !n.Gateway.IsValid() || isOutside(n.Gateway) {
					entries = append(entries, Entry{Address: a, MAC: n.MAC, What: "container " + show.ID(c.Name)})
				}
			}
		}
	}
	hasRuntime := slices.ContainsFunc(runtimes, func(r model.RuntimeAnswer) bool { return r.Place.Status == model.PlaceOK })
	d.learn(update{guest: p, source: Containers, entries: entries, hasRuntime: hasRuntime})
}

// ContainerAddresses returns what a container has on a network, or will have when it starts.
func ContainerAddresses(n parse.ContainerNetwork) []netip.Addr {
	addresses := show.Only(append([]netip.Addr{n.IPv4.Addr(), n.IPv6.Addr()}, n.Fixed...), netip.Addr.IsValid)
	show.Sort(addresses, netip.Addr.Compare)
	return slices.Compact(addresses)
}

// ReadDHCP is [dhcpservers.Find]. It learns the guests' leases, and what each server assigns.
func (d Directory) ReadDHCP(places []*docker.DockerPlace) ([]dhcpservers.Server, []dhcpservers.Unsearched) {
	servers, unsearched := dhcpservers.Find(d.s.Isolated(), places)
	settings, isUnread := map[Source]map[*inventory.Place][]Entry{DHCP: {}, DNS: {}}, map[*inventory.Place]bool{}
	for _, u := range unsearched {
		isUnread[u.Place.Guest] = true
	}
	var leases []Entry
	for _, server := range servers {
		p, assigned := server.Place.Guest, settings[DHCP]
		if server.OnlyDNS {
			assigned = settings[DNS]
		}
		isUnread[p] = isUnread[p] || server.Unread != ""
		for _, r := range server.Ranges {
			assigned[p] = append(assigned[p], Entry{Address: r.First, Last: r.Last, What: server.Program})
		}
		for _, r := range server.Reservations {
			what := "listed in the settings of "
			if client := cmp.Or(show.ID(r.Name), r.MAC); client != "" {
				what = r.ReservationKind() + " for " + client + ", from "
			} else if r.IsDNSRecord {
				what = "DNS record, from "
			}
			assigned[p] = append(assigned[p], Entry{Address: r.Address, MAC: r.MAC, What: what + server.Program})
		}
		for _, lease := range server.Leases {
			leases = append(leases, Entry{Address: lease.Address, MAC: lease.MAC})
		}
	}
	for _, place := range places {
		p := place.Guest
		if p == nil {
			continue
		}
		d.readNamespace(p) // the search has read it
		if isUnread[p] {
			continue
		}
		// The clients of a server that has just stopped still have their leases.
		for source, assigned := range settings {
			if old := d.recordOf(p)[source]; assigned[p] != nil || old.Entries != nil && d.s.Begun.Sub(old.At) > keepRangesFor {
				d.Learn(p, source, assigned[p])
			}
		}
	}
	for _, p := range Guests(d.inv) {
		if !IsStatic(p) {
			d.attribute(p, Lease, leases)
		}
	}
	return servers, unsearched
}
