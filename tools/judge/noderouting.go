package judge

import (
	"fmt"
	"maps"
	"net/netip"
	"slices"

	"pvelens/tools/model"
	"pvelens/tools/model/impact"
	"pvelens/tools/parse"
	"pvelens/tools/show"
)

func init() {
	registerCheck(Check{
		ID:       "node-routing",
		Title:    "Gateway, DNS servers and subnets of nodes",
		Scope:    ScopeNode,
		Requires: []Input{NodeNetworkSource, LinksSource},
		Uses:     []Input{NeighboursSource},
		HostOnly: true,
	}, checkNodeRouting, Rule{
		Code:     "NODE_NO_DEFAULT_ROUTE",
		Severity: Warning,
		Path:     impact.Path{At: impact.Network, Effect: impact.MayBreak},
		Priority: priorityNode,
		Why:      "Without a default route, the node reaches only its own subnets and gets no updates.",
		Detection: "No routing table has a default route. Information only if no gateway is configured and no " +
			"download has failed.",
		Remedy: &Remedy{
			Advice:   "Set the gateway on one interface under System → Network, and apply the configuration.",
			Commands: []Command{onNode("ip", "route")},
		},
	}, Rule{
		Code:      "NODE_GATEWAY_UNREACHABLE",
		Severity:  Warning,
		Path:      impact.Path{At: impact.Network, Effect: impact.MayBreak},
		During:    impact.Down,
		Priority:  priorityNode,
		Transient: true,
		Why:       "The node reaches nothing beyond its own subnets.",
		Detection: "The gateway of the default route did not answer the last ARP request, or is the node itself.",
		Remedy: &Remedy{
			Advice:   "Check that the router is running, and compare its address with the gateway under System → Network.",
			Commands: []Command{onNode("ip", "neigh")},
		},
	}, Rule{
		Code:      "NODE_DNS_UNREACHABLE",
		Severity:  Warning,
		Path:      impact.Path{At: impact.Network, Effect: impact.MayBreak},
		During:    impact.Down,
		Priority:  priorityNode,
		Transient: true,
		Why:       "The node cannot resolve names, nor can LXC guests that inherit its DNS servers.",
		Detection: "Every server in /etc/resolv.conf is on a local subnet and did not answer the last ARP request.",
		Notes:     "A server that is a running LXC guest of that node does not count.",
		Remedy: &Remedy{
			Advice:   "Start the DNS server, or correct its address under System → DNS. Then test a lookup.",
			Commands: []Command{onNode("getent", "hosts", "download.proxmox.com")},
		},
	}, Rule{
		Code:     "NODE_SUBNET_MISROUTED",
		Severity: Warning,
		Path:     impact.Path{At: impact.Network, Effect: impact.MayBreak},
		Priority: priorityHardware,
		Keyed:    true,
		Why:      "Linux sends all traffic for a subnet through one interface, even if that one leads nowhere.",
		Detection: "The preferred route to a subnet uses a bridge port, or an interface without a link while another " +
			"with a link has the same subnet. Information only if both have a link.",
		Remedy: &Remedy{
			Advice:   "Under System → Network, keep an address in {key} on one interface only. A bridge needs no address to serve guests.",
			Commands: []Command{onNode("ip", "-br", "address")},
		},
	})
}

func checkNodeRouting(t *Target) []*Finding {
	network := NodeNetworkSource.Get(t)
	if len(network.Routes) == 0 {
		t.NotApplicable("the node has no IPv4 routes")
		return nil
	}
	wiring := model.Wiring{Links: LinksSource.Get(t)}
	findings := misroutedSubnets(t, network, wiring)
	route, ok := defaultRoute(network.Routes)
	if ok {
		findings = append(findings, unreachableNodeGateway(t, route, wiring))
	} else {
		findings = append(findings, missingNodeRoute(t, network))
	}
	return append(findings, unreachableNodeDNS(t, route))
}

func missingNodeRoute(t *Target, network parse.NodeNetwork) *Finding {
	// Policy routing and VRFs keep the default route in another table.
	routes, ok := routesSource.Read(t)
	isIPv4Default := func(r parse.Route) bool {
		return r.Type == "unicast" && !r.Dst.IsValid() && !slices.ContainsFunc(r.Gateways, netip.Addr.Is6)
	}
	if !ok || slices.ContainsFunc(routes, isIPv4Default) {
		return nil
	}
	summary := "there is no IPv4 default route, because no gateway is configured"
	severity := Info
	if slices.ContainsFunc(downloadFailures(t), func(d parse.FailedDownload) bool {
		return t.Now.Sub(downloadTime(t, d)) <= eventFreshFor
	}) {
		severity = Warning
	}
	for _, name := range slices.Sorted(maps.Keys(network.Configured)) {
		if iface := network.Configured[name]; iface.Auto && iface.Gateway.IsValid() {
			summary = fmt.Sprintf("there is no IPv4 default route, although %s is configured with gateway %s", show.ID(name), iface.Gateway)
			severity = Warning
		}
	}
	return t.Judge.Find("NODE_NO_DEFAULT_ROUTE", severity, t.Subject, summary).givingReason().explains(routingCause(t.Subject))
}

// downloadFailures is empty for a user who may not read the log.
func downloadFailures(t *Target) []parse.FailedDownload {
	logs, _ := nodeLogsSource.Try(t)
	return logs.FailedDownloads
}

func unreachableNodeGateway(t *Target, route parse.MainRoute, wiring model.Wiring) *Finding {
	label := fmt.Sprintf("gateway %s on %s", route.Gateway, show.ID(route.Interface))
	if slices.Contains(nodeAddresses(wiring.Links), route.Gateway) {
		f := t.Judge.Find("NODE_GATEWAY_UNREACHABLE", "", t.Subject, label+" is the node's own address")
		return f.explains(routingCause(t.Subject))
	}
	if !silentNeighbour(NeighboursSource.Get(t), route.Gateway) {
		return nil
	}
	summary := label + " did not answer when last asked"
	subnets := ipv4Subnets(linkNamed(wiring.Links, route.Interface))
	inSubnet := func(p netip.Prefix) bool { return p.Contains(route.Gateway) || p.IsSingleIP() }
	if len(subnets) > 0 && !slices.ContainsFunc(subnets, inSubnet) {
		summary += ", and is outside the subnet " + subnets[0].String()
	}
	f := t.Judge.Find("NODE_GATEWAY_UNREACHABLE", "", t.Subject, summary).withStoppedOwner(t.Guests, route.Gateway)
	f = f.explains(routingCause(t.Subject)).explains(silentCause(t.Subject, route.Gateway)).needsServer(route.Gateway.String())
	return f.mayFollowFrom(bridgeCause(t.Subject, wiring.Segment(route.Interface).Bridge))
}

func unreachableNodeDNS(t *Target, route parse.MainRoute) *Finding {
	neighbours := NeighboursSource.Get(t)
	if !slices.ContainsFunc(neighbours, isUnanswered) {
		return nil
	}
	logs, _ := nodeLogsSource.Try(t)
	servers := logs.Nameservers
	mayAnswer := func(server netip.Addr) bool { return !silentNeighbour(neighbours, server) || runsAt(t.Guests, server) }
	if len(servers) == 0 || slices.ContainsFunc(servers, mayAnswer) || slices.Contains(servers, route.Gateway) {
		return nil
	}
	f := t.Judge.Find("NODE_DNS_UNREACHABLE", "", t.Subject, "no DNS server answered at "+show.Few(show.Texts(servers))+" when last asked")
	f = f.withStoppedOwner(t.Guests, servers[0]).mayFollowFrom(bridgeCause(t.Subject, route.Interface))
	return f.explains(routingCause(t.Subject)).explains(silentCause(t.Subject, servers[0])).needsServer(servers[0].String())
}

// silentNeighbour reports whether an address was asked for, and answers on no interface.
func silentNeighbour(neighbours []parse.Neighbour, addr netip.Addr) bool {
	entries := show.Only(neighbours, func(n parse.Neighbour) bool { return n.Addr == addr })
	return len(entries) > 0 && len(show.Only(entries, isUnanswered)) == len(entries)
}

func misroutedSubnets(t *Target, network parse.NodeNetwork, wiring model.Wiring) []*Finding {
	interfaces := map[netip.Prefix][]string{}
	for _, link := range wiring.Links {
		for _, subnet := range ipv4Subnets(link) {
			if !subnet.IsSingleIP() && !parse.VirtualInterface(link.Name) {
				interfaces[subnet] = append(interfaces[subnet], link.Name)
			}
		}
	}
	var findings []*Finding
	for subnet, names := range interfaces {
		i := slices.IndexFunc(network.Routes, func(r parse.MainRoute) bool {
			return r.Destination == subnet.Addr() && slices.Contains(names, r.Interface)
		})
		// A routed full mesh has one subnet on several links, and a route to each peer.
		isMesh := slices.ContainsFunc(network.Routes, func(r parse.MainRoute) bool {
			return subnet.Contains(r.Destination) && r.Destination != subnet.Addr() && slices.Contains(names, r.Interface)
		})
		if i >= 0 && !isMesh {
			f := misroutedSubnet(t, wiring, subnet, network.Routes[i].Interface, names)
			findings = append(findings, f.keyed(subnet.String()))
		}
	}
	return findings
}

func misroutedSubnet(t *Target, wiring model.Wiring, subnet netip.Prefix, preferred string, names []string) *Finding {
	routed := fmt.Sprintf("%s is routed through %s", subnet, show.ID(preferred))
	if master := linkNamed(wiring.Links, linkNamed(wiring.Links, preferred).Master); master.Kind == "bridge" {
		summary := routed + ", which is a port of " + show.ID(master.Name) + " and must not have an address"
		return t.Judge.Find("NODE_SUBNET_MISROUTED", "", t.Subject, summary).explains(bridgeCause(t.Subject, preferred))
	}
	leadsOut := func(name string) bool { return wiring.Cut(name) == "" && !wiring.Local(name) }
	others := show.Only(names, func(name string) bool { return name != preferred && leadsOut(name) })
	if len(others) == 0 {
		return nil
	}
	if leadsOut(preferred) {
		return t.Judge.Find("NODE_SUBNET_MISROUTED", Info, t.Subject, routed+", but is also on "+show.Few(show.IDs(others)))
	}
	summary := routed + ", which has no uplink, instead of " + show.Few(show.IDs(others))
	return t.Judge.Find("NODE_SUBNET_MISROUTED", "", t.Subject, summary).explains(bridgeCause(t.Subject, preferred))
}
