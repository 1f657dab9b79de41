package judge

import (
	"net/netip"
	"slices"

	"pvelens/tools/model/impact"
	"pvelens/tools/parse"
	"pvelens/tools/show"
)

func init() {
	registerRules(Rule{
		Code:      "NET_DNS_UNUSABLE",
		Severity:  Warning,
		Path:      impact.Path{At: impact.Network, Effect: impact.MayBreak},
		Priority:  priorityGuest,
		Transient: true,
		Why:       "The guest cannot resolve names. Without a DNS server of its own, it copies the node's at every start.",
		Detection: "The guest has no DNS server, or each one is a loopback address without a listener, belongs to " +
			"a VPN on the node, or did not answer the last ARP request. Information only if systemd-resolved " +
			"uses other servers than the configured ones.",
		Notes: "An LXC guest without its own DNS setting copies the node's /etc/resolv.conf at " +
			"every start. That fails if the node uses a loopback address, or the DNS server " +
			"of Tailscale or NetBird. LXC guests that lost the same server are one item.\n" +
			"The guest's own resolv.conf is read in a deep scan, when the servers that " +
			"Proxmox VE would assign now are unusable, and when it runs systemd-resolved " +
			"without DHCP.",
		Remedy: &Remedy{
			Advice: "Set a working DNS server under {vmid} → DNS, then restart the guest.",
		},
	})
}

var (
	// Tailscale and NetBird take their addresses from the range for carrier-grade NAT.
	overlayRange   = netip.MustParsePrefix("100.64.0.0/10")
	tailscaleDNS   = []netip.Addr{netip.MustParseAddr("100.100.100.100"), netip.MustParseAddr("fd7a:115c:a1e0::53")}
	resolvedStub   = netip.MustParseAddr("127.0.0.53")
	defaultServers = []netip.Addr{netip.MustParseAddr("127.0.0.1")} // what the C library uses if there is none
)

// DNSInDoubt reports whether a container's DNS configuration is worth reading in a routine scan.
func DNSInDoubt(t *Target, own parse.NetworkNamespace) bool {
	if own.Addresses == nil {
		return false
	}
	usesDHCP := len(DHCPDevices(t.Guest.Row, t.Guest.Config)) > 0
	if !usesDHCP && slices.Contains(own.DNSListeners, resolvedStub) {
		return true
	}
	servers, known := assignedServers(t)
	return known && dnsFault(t, own, servers) != ""
}

// assignedServers returns the servers that Proxmox VE writes into a container when it starts.
func assignedServers(t *Target) (servers []netip.Addr, known bool) {
	for _, text := range t.Guest.Config.Current.Nameservers {
		server, err := netip.ParseAddr(text)
		if err != nil {
			return nil, false
		}
		servers = append(servers, server)
	}
	if servers != nil {
		return servers, true
	}
	logs, err := nodeLogsSource.Try(t)
	return logs.Nameservers, err == nil
}

// ContainerDNS reports a container that has no usable DNS server.
func ContainerDNS(t *Target, own parse.NetworkNamespace, resolvers parse.Resolvers) *Finding {
	route, routed := defaultRoute(own.Routes)
	if !routed || own.Addresses == nil || own.Unanswered(route.Gateway) {
		return nil // isolated on purpose, or reported already
	}
	servers := resolvers.Servers
	isSymlink := len(servers) == 0 && !resolvers.WrittenByPVE
	usesResolved := slices.Contains(own.DNSListeners, resolvedStub) &&
		(isSymlink || slices.Equal(servers, []netip.Addr{resolvedStub}))
	if usesResolved {
		return resolvedFault(t, own, resolvers).remedy(Remedy{
			Advice:   "Set DNS= in the guest's /etc/systemd/resolved.conf, then restart the service.",
			Commands: []Command{inGuest("systemctl", "restart", "systemd-resolved")},
		})
	}
	if isSymlink {
		return nil
	}
	return unusableServers(t, own, servers)
}

// resolvedFault checks the servers of systemd-resolved, which ignores those set in Proxmox VE.
func resolvedFault(t *Target, own parse.NetworkNamespace, resolvers parse.Resolvers) *Finding {
	if resolvers.ResolvedHasNone {
		return t.Judge.Find("NET_DNS_UNUSABLE", "", t.Subject, "systemd-resolved has no DNS server")
	}
	used := resolvers.ResolvedServers
	if len(used) == 0 {
		return nil
	}
	if f := unusableServers(t, own, used); f != nil {
		return f
	}
	configured := t.Guest.Config.Current.Nameservers
	isConfigured := func(server netip.Addr) bool { return slices.Contains(configured, server.String()) }
	if len(configured) == 0 || slices.ContainsFunc(used, isConfigured) {
		return nil
	}
	summary := "systemd-resolved uses " + show.Few(show.Texts(used)) + " instead of the configured DNS server " + show.ID(configured[0])
	return t.Judge.Find("NET_DNS_UNUSABLE", Info, t.Subject, summary)
}

func unusableServers(t *Target, own parse.NetworkNamespace, servers []netip.Addr) *Finding {
	fault := dnsFault(t, own, servers)
	if fault == "" {
		return nil
	}
	f := t.Judge.Find("NET_DNS_UNUSABLE", "", t.Subject, fault)
	if len(servers) == 0 {
		return f
	}
	return f.withStoppedOwner(t.Guests, servers[0]).causedBy(silentCause(nodeSubjectOf(t.Guest.Row), servers[0])).needsServer(servers[0].String())
}

// dnsFault says why none of the servers can answer the container, or is empty.
func dnsFault(t *Target, own parse.NetworkNamespace, servers []netip.Addr) string {
	if len(servers) == 0 {
		if dnsFault(t, own, defaultServers) == "" {
			return ""
		}
		return "/etc/resolv.conf names no DNS server"
	}
	if slices.ContainsFunc(servers, func(server netip.Addr) bool { return whyUnusable(t, own, server) == "" }) {
		return ""
	}
	return "DNS server " + servers[0].String() + " " + whyUnusable(t, own, servers[0])
}

func whyUnusable(t *Target, own parse.NetworkNamespace, server netip.Addr) string {
	listens := func(local netip.Addr) bool { return local == server || local.IsUnspecified() }
	switch {
	case server.IsLoopback() && !slices.ContainsFunc(own.DNSListeners, listens):
		return "is the guest itself, where nothing listens on port 53"
	case own.Unanswered(server) && !answersNode(t, server) && !runsAt(t.Guests, server):
		return "does not answer"
	case !inOverlay(own) && onlyNodeReaches(t, own, server):
		return "belongs to a VPN that the guest is not part of"
	}
	return ""
}

func answersNode(t *Target, addr netip.Addr) bool {
	neighbours, _ := NeighboursSource.Try(t)
	return slices.ContainsFunc(neighbours, func(n parse.Neighbour) bool { return n.Addr == addr && n.Answered() })
}

func inOverlay(own parse.NetworkNamespace) bool {
	return slices.ContainsFunc(own.Addresses, overlayRange.Contains)
}

// onlyNodeReaches reports whether a server is provided by a VPN client on the node, and the
// container does not route through the node.
func onlyNodeReaches(t *Target, own parse.NetworkNamespace, server netip.Addr) bool {
	if !overlayRange.Contains(server) && !slices.Contains(tailscaleDNS, server) {
		return false
	}
	links := LinksSource.Get(t)
	addresses := nodeAddresses(links)
	if slices.ContainsFunc(own.Routes, func(r parse.MainRoute) bool {
		return slices.Contains(addresses, r.Gateway) || overlayRange.Contains(r.Destination)
	}) {
		return false
	}
	tunnels := show.Only(links, func(l parse.Link) bool { return parse.VirtualInterface(l.Name) })
	for _, tunnel := range tunnels {
		for _, subnet := range ipv4Subnets(tunnel) {
			if overlayRange.Contains(subnet.Addr()) && (subnet.Contains(server) || slices.Contains(tailscaleDNS, server)) {
				return true
			}
		}
	}
	return false
}
