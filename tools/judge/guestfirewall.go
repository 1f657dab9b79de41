package judge

import (
	"fmt"
	"slices"

	"pvelens/tools/model"
	"pvelens/tools/model/impact"
	"pvelens/tools/parse"
	"pvelens/tools/show"
)

var firewallOptionsSource = NewSource("firewall-options", parse.ParseFirewallOptions)

func init() {
	registerRules(Rule{
		Code:      "FIREWALL_BLOCKS_GUEST",
		Severity:  Warning,
		Path:      impact.Path{At: impact.Firewall, Effect: impact.Breaks},
		Predicate: "is blocked by the firewall",
		Priority:  priorityGuest,
		Keyed:     true,
		Why:       "An enabled firewall drops whatever its options and rules do not allow.",
		Detection: "The firewall is in effect and blocks DHCP, filters by an address that it does not know, or has no " +
			"rule at all. The last is information unless an LXC guest offers a TCP service and has no VPN or tunnel.",
		Notes: "Blocked DHCP is checked for LXC guests only. The IP filter is information for an " +
			"LXC guest without an IPv4 configuration. Rules are counted, not evaluated, and a " +
			"firewall inside the guest is not seen.",
		Remedy: &Remedy{
			Advice: "Add a rule for each service under {vmid} → Firewall. Datacenter rules do not apply to guests.",
		},
	})
}

// FirewalledDevices lists the devices of a running guest on which its firewall is in effect.
func FirewalledDevices(g model.AuditGuest, firewalls map[int]parse.Firewall) []parse.GuestNIC {
	if !firewalls[0].On || !firewalls[g.Row.VMID].On {
		return nil
	}
	return show.Only(connectedDevices(g), func(nic parse.GuestNIC) bool { return nic.Firewall })
}

// FirewallFacts is what GuestFirewall needs beside the firewall's options.
type FirewallFacts struct {
	Devices []parse.GuestNIC // from FirewalledDevices
	Rules   int
	Options *parse.FirewallOptions // in place of those that iptables reads
	// Network and Listeners describe a container. Listeners are needed only if it has no rules.
	Network   parse.NetworkNamespace
	Listeners []parse.Listener
}

// GuestFirewall reports firewall settings that cut the target's guest off.
func GuestFirewall(t *Target, facts FirewallFacts) []*Finding {
	all, ok := firewallOptionsSource.Read(t)
	if !ok {
		return nil
	}
	options := model.ValueOr(facts.Options, all[t.Guest.Row.VMID])
	var findings []*Finding
	for _, nic := range facts.Devices {
		f := blockedDevice(t, nic, options, facts)
		findings = append(findings, f.keyed(nic.Key).explains(deviceCause(t.Guest.Row, nic)))
	}
	if facts.Rules == 0 && !options.AcceptsInput {
		findings = append(findings, blockedInput(t, facts).keyed("input").explains(firewallCause(t.Subject)))
	}
	return findings
}

func blockedDevice(t *Target, nic parse.GuestNIC, options parse.FirewallOptions, facts FirewallFacts) *Finding {
	if options.IPFilter && !nic.IPv4Address.IsValid() && !slices.Contains(options.FilterSets, nic.Key) {
		severity := Warning
		if t.Guest.Row.Type == "lxc" && nic.IPv4Mode == "" {
			severity = Info // it uses only IPv6
		}
		summary := fmt.Sprintf("the firewall's IP filter knows no IPv4 address for %s, and so drops its IPv4 traffic", nic.Key)
		return t.Judge.Find("FIREWALL_BLOCKS_GUEST", severity, t.Subject, summary).remedy(Remedy{
			Advice: fmt.Sprintf("Add the guest's address to an IP set named ipfilter-%s under %d → Firewall → IPSet, "+
				"or turn the IP filter off.", nic.Key, t.Guest.Row.VMID),
		})
	}
	// A rule may allow DHCP although the option does not, so the lease decides.
	hasLease := facts.Network.HasSubnet(nic.Name)
	if options.BlocksDHCP && nic.IPv4Mode == "dhcp" && facts.Network.Addresses != nil && !hasLease {
		return t.Judge.Find("FIREWALL_BLOCKS_GUEST", "", t.Subject, "the firewall does not allow DHCP on "+nic.Key).remedy(Remedy{
			Advice: fmt.Sprintf("Enable DHCP under %d → Firewall → Options.", t.Guest.Row.VMID),
		})
	}
	return nil
}

// backgroundPorts are open in many containers that serve nothing: SSH, SMTP, rpcbind and LLMNR.
var backgroundPorts = []uint16{22, 25, 111, 5355}

// hasTunnel reports whether a container can be reached through a connection that it opened itself.
func hasTunnel(facts FirewallFacts) bool {
	const cloudflaredMetricsPort = 20241
	isCloudflared := func(l parse.Listener) bool { return l.Address.Port() == cloudflaredMetricsPort }
	return inOverlay(facts.Network) ||
		slices.ContainsFunc(facts.Network.Routes, parse.MainRoute.UsesVPN) ||
		slices.ContainsFunc(facts.Listeners, isCloudflared)
}

func blockedInput(t *Target, facts FirewallFacts) *Finding {
	var ports []string
	for _, l := range facts.Listeners {
		if l.Protocol == "tcp" && !l.Address.Addr().IsLoopback() && !slices.Contains(backgroundPorts, l.Address.Port()) {
			ports = show.AppendOnce(ports, fmt.Sprint(l.Address.Port()))
		}
	}
	summary := "the firewall has no rules and drops every incoming connection"
	hasOtherWayIn := hasTunnel(facts) || len(facts.Devices) < len(connectedDevices(*t.Guest))
	if len(ports) == 0 || hasOtherWayIn {
		return t.Judge.Find("FIREWALL_BLOCKS_GUEST", Info, t.Subject, summary)
	}
	return t.Judge.Find("FIREWALL_BLOCKS_GUEST", "", t.Subject, summary+", including those to port "+show.Few(ports))
}
