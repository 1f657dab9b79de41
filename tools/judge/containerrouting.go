package judge

import (
	"fmt"
	"net/netip"
	"slices"

	"pvelens/tools/model"
	"pvelens/tools/model/impact"
	"pvelens/tools/parse"
	"pvelens/tools/show"
)

func init() {
	registerRules(Rule{
		Code:      "NET_ADDRESS_NOT_APPLIED",
		Severity:  Warning,
		Path:      impact.Path{At: impact.Network, Effect: impact.Breaks},
		Predicate: "lacks its address",
		During:    impact.Teardown,
		Priority:  priorityGuest,
		Keyed:     true,
		Why:       "The guest cannot be reached at the address in its configuration.",
		Detection: "Compares a static IPv4 address with those in the guest's network namespace. Information only " +
			"if the guest has another address and Proxmox VE does not manage its network.",
		Notes: "Unmanaged and NixOS LXC guests count as managing their own network.",
		Remedy: &Remedy{
			Advice:   "Look in the guest for a failed network service, or a DHCP client or network manager that overrides the address.",
			Commands: []Command{inGuest("ip", "address")},
		},
	}, Rule{
		Code:     "NET_NO_DEFAULT_ROUTE",
		Severity: Warning,
		Path:     impact.Path{At: impact.Network, Effect: impact.MayBreak},
		During:   impact.Teardown,
		Priority: priorityGuest,
		Why:      "The guest reaches only its own subnet, so updates and clients in other networks fail.",
		Detection: "The guest has an IPv4 address, but no routing table has a default route. Information only if " +
			"other routes use its gateway, or if none is configured and it is not on the network of the node's gateway.",
		Notes: "The cause is no gateway, a /32 mask, or a gateway that was not applied.",
		Remedy: &Remedy{
			Advice:   "Check the prefix length and the gateway under {vmid} → Network, then restart the guest.",
			Commands: []Command{inGuest("ip", "route")},
		},
	}, Rule{
		Code:      "NET_GATEWAY_UNREACHABLE",
		Severity:  Warning,
		Path:      impact.Path{At: impact.Network, Effect: impact.MayBreak},
		Priority:  priorityGuest,
		Transient: true,
		Why:       "The guest reaches nothing beyond its own subnet.",
		Detection: "The gateway did not answer the guest's last ARP request, or is the guest itself. " +
			"Information only if it answers others or is a running guest on the same bridge and VLAN, because the " +
			"request may be old.",
		Remedy: &Remedy{
			Advice:   "Check the gateway, bridge and VLAN tag under {vmid} → Network, and that the switch port carries the VLAN.",
			Commands: []Command{inGuest("ip", "neigh")},
		},
	})
}

// ConnectedContainer reports whether a guest is a running container with a network device.
func ConnectedContainer(g model.AuditGuest) bool {
	return g.Row.Type == "lxc" && len(connectedDevices(g)) > 0
}

// ContainerRouting checks the addresses and the default route of the target's container.
// namespaces holds those of all containers of its node, by VMID.
func ContainerRouting(t *Target, namespaces map[int]parse.NetworkNamespace) []*Finding {
	own := namespaces[t.Guest.Row.VMID]
	devices := connectedDevices(*t.Guest)
	var findings []*Finding
	for _, nic := range devices {
		if f := unappliedAddress(t, nic, own); f != nil {
			findings = append(findings, f.keyed(nic.Key))
		}
	}
	route, ok := defaultRoute(own.Routes)
	if ok {
		return append(findings, unreachableGateway(t, route, namespaces))
	}
	if len(findings) == 0 && own.Addresses != nil && !own.HasDefaultRoute {
		findings = append(findings, missingDefaultRoute(t, devices, own))
	}
	return findings
}

func unappliedAddress(t *Target, nic parse.GuestNIC, own parse.NetworkNamespace) *Finding {
	want := nic.IPv4Address.Addr()
	if !want.IsValid() || want.IsUnspecified() || own.Addresses == nil || slices.Contains(own.Addresses, want) {
		return nil
	}
	others := show.Only(own.Addresses, netip.Addr.IsGlobalUnicast)
	if inSubnet := show.Only(others, nic.IPv4Address.Contains); len(inSubnet) > 0 {
		others = inSubnet
	}
	actual := "no IPv4 address"
	severity := Warning
	if len(others) > 0 {
		actual = show.Few(show.Texts(others))
		if osType := t.Guest.Config.Current.OSType; osType == "unmanaged" || osType == "nixos" {
			severity = Info
		}
	}
	summary := fmt.Sprintf("%s is configured with %s, but the guest has %s", nic.Key, want, actual)
	return t.Judge.Find("NET_ADDRESS_NOT_APPLIED", severity, t.Subject, summary)
}

func missingDefaultRoute(t *Target, devices []parse.GuestNIC, own parse.NetworkNamespace) *Finding {
	var unrouted *Finding
	for _, nic := range devices {
		usesGateway := slices.ContainsFunc(own.Routes, func(r parse.MainRoute) bool {
			return r.Interface == nic.Name && !r.Gateway.IsUnspecified()
		})
		static := nic.IPv4Address.IsValid()
		var reason string
		severity := Warning
		switch {
		case usesGateway:
			reason = fmt.Sprintf("and %s has a gateway only for particular networks", nic.Key)
			severity = Info
		case static && nic.IPv4Gateway.IsValid():
			reason = fmt.Sprintf("although %s is configured with gateway %s%s", nic.Key, nic.IPv4Gateway, outsideSubnet(nic, nic.IPv4Gateway))
		case static && nic.IPv4Address.IsSingleIP() && len(own.Routes) == 0:
			reason = fmt.Sprintf("and %s has no subnet either, because its address ends in /32", nic.Key)
		case static:
			reason = fmt.Sprintf("because %s has a static address without a gateway", nic.Key)
			severity = severityWithoutGateway(t, nic)
		case nic.IPv4Mode == "dhcp" && own.HasSubnet(nic.Name):
			reason = fmt.Sprintf("although %s has a DHCP lease", nic.Key)
			severity = severityWithoutGateway(t, nic)
		default:
			continue
		}
		unrouted = t.Judge.Find("NET_NO_DEFAULT_ROUTE", severity, t.Subject, "there is no default route, "+reason).givingReason()
		if severity == Warning {
			break
		}
	}
	return unrouted
}

// severityWithoutGateway tells a forgotten gateway from a network that has none.
func severityWithoutGateway(t *Target, nic parse.GuestNIC) Severity {
	network, _ := NodeNetworkSource.Try(t)
	route, ok := defaultRoute(network.Routes)
	wiring := model.Wiring{Links: LinksSource.Get(t)}
	sameSegment := ok && wiring.Segment(route.Interface).Same(model.SegmentOf(nic))
	sameSubnet := !nic.IPv4Address.IsValid() || nic.IPv4Address.Contains(route.Gateway)
	if sameSegment && sameSubnet && !nic.IPv6Gateway.IsValid() {
		return Warning
	}
	return Info
}

// outsideSubnet is a clause about a gateway that a static address does not cover, or empty.
func outsideSubnet(nic parse.GuestNIC, gateway netip.Addr) string {
	if !nic.IPv4Address.IsValid() || nic.IPv4Address.Contains(gateway) {
		return ""
	}
	return ", which is outside its subnet " + nic.IPv4Address.Masked().String()
}

// deviceNamed finds a container's network device by the name of its interface.
func deviceNamed(g model.AuditGuest, name string) (parse.GuestNIC, bool) {
	for _, nic := range connectedDevices(g) {
		if nic.Name == name {
			return nic, true
		}
	}
	return parse.GuestNIC{}, false
}

func unreachableGateway(t *Target, route parse.MainRoute, namespaces map[int]parse.NetworkNamespace) *Finding {
	guest := t.Guest.Row
	own := namespaces[guest.VMID]
	nic, ok := deviceNamed(*t.Guest, route.Interface)
	if !ok {
		return nil
	}
	if slices.Contains(own.Addresses, route.Gateway) {
		summary := fmt.Sprintf("gateway %s is the guest's own address", route.Gateway)
		return t.Judge.Find("NET_GATEWAY_UNREACHABLE", "", t.Subject, summary)
	}
	if !own.Unanswered(route.Gateway) {
		return nil
	}
	segment := model.SegmentOf(nic)
	severity := Warning
	if answersOthers(t, route.Gateway, segment, namespaces) || runsOnSegment(t.Guests, route.Gateway, segment) {
		severity = Info
	}
	summary := fmt.Sprintf("nothing on %s answers at gateway %s%s", segment, route.Gateway, outsideSubnet(nic, route.Gateway))
	f := t.Judge.Find("NET_GATEWAY_UNREACHABLE", severity, t.Subject, summary).withStoppedOwner(t.Guests, route.Gateway)
	return f.afterBlockedPath(guest, nic).causedBy(silentCause(nodeSubjectOf(guest), route.Gateway)).needsServer(route.Gateway.String())
}

// runsOnSegment reports whether a running guest is configured with an address on a segment.
func runsOnSegment(guests []model.AuditGuest, addr netip.Addr, segment model.Segment) bool {
	for _, g := range guests {
		for _, nic := range connectedDevices(g) {
			if nic.IPv4Address.Addr() == addr && model.SegmentOf(nic).Same(segment) {
				return true
			}
		}
	}
	return false
}

// answersOthers reports whether the node or a container on a segment has heard from an address.
func answersOthers(t *Target, addr netip.Addr, segment model.Segment, namespaces map[int]parse.NetworkNamespace) bool {
	wiring := model.Wiring{Links: LinksSource.Get(t)}
	for _, n := range NeighboursSource.Get(t) {
		if n.Addr == addr && n.Answered() && wiring.Segment(n.Dev).Same(segment) {
			return true
		}
	}
	onSegment := func(nic parse.GuestNIC) bool { return model.SegmentOf(nic).Same(segment) }
	return slices.ContainsFunc(t.Guests, func(g model.AuditGuest) bool {
		return namespaces[g.Row.VMID].Answered[addr] && slices.ContainsFunc(connectedDevices(g), onSegment)
	})
}
