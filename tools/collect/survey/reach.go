package survey

import (
	"cmp"
	"net/netip"
	"slices"
	"strings"
	"sync"

	"pvelens/tools/collect/inventory"
	"pvelens/tools/concurrent"
	"pvelens/tools/model/firewall"
	"pvelens/tools/model/services"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// Reach sets Reach and ReachReason for each port of hosts. inv may be nil. It reads a cluster's
// rules only if its firewall is enabled, and cannot see a firewall inside a guest.
func Reach(s *session.Session, inv *inventory.Inventory, hosts []services.Host) {
	concurrent.Parallel(hosts, func(n int, h services.Host) {
		guarded := sync.OnceValue(func() *guard { return guardOf(s, inv, h) })
		for _, service := range h.Services {
			for i := range service.Ports {
				port := &service.Ports[i]
				if port.OnlyLoopback() {
					port.Reach, port.ReachReason = services.Loopback, ""
					continue
				}
				v, blockedAt := guarded().verdict(*port)
				port.Reach, port.ReachReason, port.BlockedAt = v.Reach, show.Clean(v.Reason), blockedAt
			}
			if service.Container == nil {
				continue
			}
			for _, published := range service.Container.PublishedPorts() {
				if last := service.LastListed(published); last != nil && !last.OnlyLoopback() {
					last.ReachChanges = guarded().changesAfter(*last, uint16(published.HostPortEnd))
				}
			}
		}
		if slices.ContainsFunc(h.Services, func(service services.Service) bool { return len(service.LANPorts()) > 0 }) {
			hosts[n].Services = show.Each(h.Services, guarded().withLANReach)
		}
	})
}

// changesAfter follows a range from an evaluated port to its end.
func (g *guard) changesAfter(port services.Port, end uint16) (changes []services.ReachChange) {
	if g.filter == nil {
		return nil
	}
	before := port.Reach.Because(port.ReachReason)
	for _, port.Number = range g.filter.Boundaries(port.Number, end) {
		if v, _ := g.verdict(port); cleaned(v) != before {
			before = cleaned(v)
			changes = append(changes, services.ReachChange{From: port.Number, Verdict: before})
		}
	}
	return changes
}

func (g *guard) withLANReach(service services.Service) services.Service {
	var evaluated []services.Port
	for _, port := range service.LANPorts() {
		v := cleaned(g.verdictAtOwnAddress(port))
		port.Reach, port.ReachReason = v.Reach, v.Reason
		evaluated = append(evaluated, port)
	}
	service.EvaluatedLANPorts = evaluated
	return service
}

// verdictAtOwnAddress is for a port of a container on a macvlan or ipvlan network. Its frames pass through a
// device of its host, in whichever subnet the address is.
func (g *guard) verdictAtOwnAddress(port services.Port) services.Verdict {
	if g.unread == "" && len(g.devices) > 0 && g.filter == nil {
		return services.Allowed
	}
	address := port.Addresses[0]
	own := *g
	if g.entrances(address) == nil {
		own.devices = withAddress(g.devices, address)
	}
	v, _ := own.verdict(port)
	isFiltered := slices.ContainsFunc(own.entrances(address), func(d device) bool { return d.filtered })
	if v.Reach != services.Blocked && v.Reach != services.ReachUnknown && isFiltered && g.filter.MayFilterMACs() {
		return services.ReachUnknown.Because("the rules admit it, but the guest's MAC filter, which is on by default, blocks macvlan")
	}
	return v
}

// ReachAt is the reach of a port at one of its host's addresses.
func ReachAt(s *session.Session, inv *inventory.Inventory, h services.Host, port services.Port, address netip.Addr) services.Verdict {
	g := guardOf(s, inv, h)
	if g.filter != nil {
		port.Addresses = []netip.Addr{address}
	}
	v, _ := g.verdict(port)
	return cleaned(v)
}

func cleaned(v services.Verdict) services.Verdict { return v.Reach.Because(show.Clean(v.Reason)) }

// verdict also returns the addresses at which a restricted port is blocked.
func (g *guard) verdict(port services.Port) (v services.Verdict, blockedAt []netip.Addr) {
	entrances, doubt := g.entrancesOf(port)
	if doubt != "" {
		return services.ReachUnknown.Because(doubt), nil
	}
	verdicts := show.Each(entrances, func(d device) services.Verdict { return g.through(d, port) })
	if g.combine(entrances, verdicts).Reach == services.Blocked && slices.ContainsFunc(port.Addresses, netip.Addr.IsUnspecified) {
		// A rule for one of its other addresses shows that the address is on that device.
		for _, address := range g.unplaced() {
			for _, d := range withAddress(g.devices, address) {
				if there := g.through(d, port); there.Reach != services.Blocked {
					entrances, verdicts = append(entrances, d), append(verdicts, there)
				}
			}
		}
	}
	v = g.combine(entrances, verdicts)
	for i, d := range entrances {
		if v.Reach == services.Restricted && verdicts[i].Reach == services.Blocked {
			blockedAt = append(blockedAt, d.address)
		}
	}
	return v, blockedAt
}

// entrancesOf returns the ways to a port, or why they are unknown.
func (g *guard) entrancesOf(port services.Port) (entrances []device, doubt string) {
	addresses := show.Only(port.Addresses, func(a netip.Addr) bool { return !a.IsLoopback() })
	// IPv4 decides, if the port has it. A socket on [::] usually accepts both.
	ipv4 := show.Only(addresses, func(a netip.Addr) bool { return a.Unmap().Is4() || a.IsUnspecified() })
	switch {
	case g.unread != "":
		return nil, g.unread
	case len(g.devices) == 0:
		return nil, "its network devices are disconnected"
	case len(ipv4) > 0:
	case len(addresses) > 0 && g.filter != nil:
		return nil, "firewall rules for IPv6 are not evaluated"
	default:
		ipv4 = []netip.Addr{netip.IPv4Unspecified()}
	}
	for _, address := range ipv4 {
		for _, d := range g.entrances(address.Unmap()) {
			if !slices.Contains(entrances, d) {
				entrances = append(entrances, d)
			}
		}
	}
	return entrances, show.If(entrances == nil, "its address "+ipv4[0].String()+" may not be on the LAN")
}

func (g *guard) through(d device, port services.Port) services.Verdict {
	if g.filter == nil || !d.filtered {
		return services.Allowed
	}
	return g.filter.Reach(g.target(d, port))
}

func (g *guard) target(d device, port services.Port) firewall.Target {
	return firewall.Target{
		Protocol: port.Protocol, Port: port.Number, IPv6: slices.ContainsFunc(port.Addresses, netip.Addr.Is6),
		Interface: d.name, Address: d.address, Subnet: g.subnetOf(d), Configured: d.configured,
	}
}

// combine joins the verdicts of several devices. If they differ, only some sources get through.
func (g *guard) combine(devices []device, verdicts []services.Verdict) services.Verdict {
	first := verdicts[0]
	sameReach := !slices.ContainsFunc(verdicts, func(v services.Verdict) bool { return v.Reach != first.Reach })
	if sameReach && first.Reach != services.Restricted {
		return first
	}
	// A node's other networks, such as that of Corosync, take nothing away from the LAN. Nor does an alias.
	oneInterface := !slices.ContainsFunc(devices, func(d device) bool { return d.name != devices[0].name })
	if i := slices.Index(devices, g.devices[0]); i >= 0 && verdicts[i].Reach == services.LAN && (g.host.Kind == services.Node || oneInterface) {
		return verdicts[i]
	}
	var reasons []string
	places := map[string][]string{}
	for i, v := range verdicts {
		if v.Reach == services.ReachUnknown {
			return v
		}
		d, reason := devices[i], cmp.Or(v.Reason, "it is open")
		hasAlias := slices.ContainsFunc(devices, func(other device) bool { return other.name == d.name && other != d })
		reasons = show.AppendOnce(reasons, reason)
		places[reason] = append(places[reason], show.Either(d.address.IsValid() && (hasAlias || d.name == ""), d.address.String(), d.name))
	}
	if len(reasons) > 1 {
		reasons = show.Each(reasons, func(reason string) string { return "on " + show.Few(places[reason]) + ", " + reason })
	}
	return services.Restricted.Because(strings.Join(reasons, "; "))
}
