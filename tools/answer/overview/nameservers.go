package overview

import (
	"net/netip"
	"slices"

	"pvelens/tools/collect/deps"
	"pvelens/tools/collect/inspect"
	"pvelens/tools/collect/sitecheck"
	"pvelens/tools/concurrent"
	"pvelens/tools/model"
	"pvelens/tools/model/services"
	"pvelens/tools/model/topology"
	"pvelens/tools/parse"
	"pvelens/tools/parse/routes"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// needNameServers links each machine to its DNS servers. It returns those that visitors can be expected to
// use, without a client: the ones of the guests, and perhaps any other that runs.
func (b *builder) needNameServers(o *owners, graph deps.Graph, reads Reads) (ofVisitors []topology.Dependency) {
	offered := show.Only(b.items, func(item *topology.Item) bool { return listensOn(item, dnsPort) })
	serviceIn := model.Index(offered, func(item **topology.Item) topology.ID { return b.machineOf((*item).ID) })
	hasServer := offered != nil || slices.ContainsFunc(graph.Resolvers(), func(a netip.Addr) bool { return o.byAddress[a] != nil })
	resolvers := concurrent.Each(b.hosts, func(h services.Host) []netip.Addr {
		if hasServer && reads.Resolvers {
			if read := show.Only(b.readResolvers(h), netip.Addr.IsGlobalUnicast); read != nil {
				return read
			}
		}
		return graph.ResolversOf(h.Subject)
	})
	hasUnknownServer := false
	for i, h := range b.hosts {
		client := topology.ID(h.Subject)
		var own []topology.Dependency
		var outside []netip.Addr
		for _, address := range resolvers[i] {
			server, source := o.of(h, address)
			if service := serviceIn[server]; service != nil && (*service).Address == "" {
				server = (*service).ID
			}
			if server == "" {
				outside = append(outside, address)
			} else {
				own = appendNew(own, topology.Dependency{Server: server, Role: topology.DNS, Source: source, Redundant: true})
			}
		}
		// A node and a DNS server must work while the guests' server is down, so they often use another one.
		isTypical := h.Kind != services.Node && h.State != services.Stopped && serviceIn[client] == nil
		hasUnknownServer = hasUnknownServer || isTypical && slices.ContainsFunc(outside, netip.Addr.IsPrivate)
		for _, d := range own {
			d.Required = d.Source != topology.Inferred
			if isTypical {
				ofVisitors = appendNew(ofVisitors, d)
			}
			d.Client, d.Required, d.HasOutsideSpare = client, false, outside != nil
			d.Detail = show.Either(len(own)+len(outside) > 1, "one of several", "the only one")
			b.need(d)
		}
	}
	for i := range ofVisitors {
		ofVisitors[i].HasOutsideSpare = hasUnknownServer
	}
	for _, item := range offered {
		ofVisitors = append(ofVisitors, topology.Dependency{Server: item.ID, Role: topology.DNS, Source: topology.Inferred})
	}
	return ofVisitors
}

// readResolvers returns nil for an LXC guest, whose resolvers are in the graph, and after a failure.
func (b *builder) readResolvers(h services.Host) []netip.Addr {
	switch {
	case h.Kind == services.VM && (h.Has(services.PortsPart) || h.State == services.Unknown):
		dns, _ := inspect.DNSServers(b.session, b.guestOf(h))
		return slices.Concat(dns.Servers, dns.Upstreams)
	case h.Kind == services.Node:
		for _, c := range b.scan.Inv.Clusters {
			if node, err := c.At(h.Node); err == nil && b.scan.Inv.Label(c) == h.Cluster {
				logs, _ := session.Hear(b.session, node, "node-logs", parse.ParseNodeLogs)
				return logs.Nameservers
			}
		}
	}
	return nil
}

// needNames links each site to the DNS servers of its visitors. A name that is not known to be local may
// still resolve elsewhere.
func (b *builder) needNames(servers []topology.Dependency, visits map[string]sitecheck.Visit) {
	for _, item := range b.sites() {
		site, _ := routes.ParseSite(item.Link)
		if _, err := netip.ParseAddr(site.Host); err == nil {
			continue
		}
		isLocal := routes.IsLocalName(site.Host, nil) || visits[item.Link].ResolvesLocally
		for _, d := range servers {
			d.Client, d.Required, d.Detail = item.ID, d.Required && isLocal, "if visitors use it"
			b.need(d)
		}
	}
}

func listensOn(item *topology.Item, port uint16) bool {
	return slices.Contains(item.Ports, port) || slices.Contains(item.UDPPorts, port)
}
