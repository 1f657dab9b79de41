package firewall

import (
	"cmp"
	"fmt"
	"maps"
	"net/netip"
	"slices"
	"strings"

	"pvelens/tools/model"
	"pvelens/tools/model/services"
	"pvelens/tools/parse"
	"pvelens/tools/parse/procfs"
	"pvelens/tools/show"
)

// A Target is a machine's own end of some traffic.
type Target struct {
	Protocol procfs.Protocol
	// Port is that of the server, whichever end that is.
	Port uint16
	// Interface is a guest's device, such as net0, or a node's interface. It, Address and Subnet
	// are zero if they are unknown.
	Interface string
	Address   netip.Addr
	// Subnet is the LAN. If it is unknown, all private networks are.
	Subnet netip.Prefix
	// Configured is the address in a container's configuration, which the IP filter permits.
	Configured netip.Addr
	// IPv6 is set if the port also listens on IPv6.
	IPv6 bool
}

// A Filter is the firewall of a node, or of those devices of a guest that have firewall=1.
type Filter struct {
	Config *Config
	Node   Node
	// VMID is 0 for the node itself.
	VMID int
}

const backendsDiffer = "iptables and nftables differ here, and the backend in use could not be read"

var (
	privateNetworks, _ = parseAddresses("10.0.0.0/8,100.64.0.0/10,172.16.0.0/12,192.168.0.0/16")
	// noClients are the addresses from which no other machine connects.
	noClients, _ = parseAddresses("0.0.0.0/8,127.0.0.0/8,224.0.0.0/3")

	outboundUnread = services.ReachUnknown.Because("outbound rules were not read, because the recording is too old")
)

// isOn is for cluster.fw. Unless pve-firewall finds it enabled, that stops nftables too.
func (f *file) isOn() bool { return model.ValueOr(f.ofIptables.enabled, false) }

// isOnWith reports whether the machine's own rules and policies apply under a backend.
func (f Filter) isOnWith(b backend) bool {
	if f.VMID != 0 {
		return f.Config.cluster.isOn() && model.ValueOr(f.Config.guests[f.VMID].options(b).enabled, false)
	}
	return f.Config.cluster.isOn() && model.ValueOr(f.hostFile().options(b).enabled, true)
}

// isOn reports whether they do under any backend that may be in use.
func (f Filter) isOn() bool { return slices.ContainsFunc(f.backends(), f.isOnWith) }

// MayFilterMACs reports whether a guest may send only from the MAC addresses of its devices. The option macfilter is not read.
func (f Filter) MayFilterMACs() bool { return f.VMID != 0 && f.isOn() }

// SwitchDoubt says why it is unknown whether the machine's firewall is on, or is "".
func (f Filter) SwitchDoubt() string {
	return show.If(len(f.backends()) > 1 && f.isOnWith(iptables) != f.isOnWith(nftables), backendsDiffer)
}

// AsNftablesReads corrects what is known of a guest's firewall, if its node is set to use nftables.
func (c *Config) AsNftablesReads(node string, vmid int, own parse.Firewall) parse.Firewall {
	if !c.nodes[node].options(iptables).nftables || c.guests[vmid] == nil {
		return own
	}
	o := c.guests[vmid].ofNftables
	own.On = model.ValueOr(o.enabled, false)
	own.Options = &parse.FirewallOptions{AcceptsInput: o.policies[inbound] == accept, BlocksDHCP: o.noDHCP, IPFilter: o.ipFilter}
	for _, name := range slices.Sorted(maps.Keys(c.guests[vmid].sets)) {
		if device, isFilter := strings.CutPrefix(name, "ipfilter-"); isFilter {
			own.Options.FilterSets = append(own.Options.FilterSets, device)
		}
	}
	return own
}

func (f Filter) policyFile() (string, *file) {
	if f.VMID != 0 {
		return fmt.Sprintf("%d.fw", f.VMID), f.Config.guests[f.VMID]
	}
	return "cluster.fw", &f.Config.cluster
}

func (f Filter) policy(b backend, d direction) step {
	if !f.isOnWith(b) {
		return step{action: accept, peers: everyAddress, match: always}
	}
	name, own := f.policyFile()
	defaults := [...]action{inbound: drop, outbound: accept}
	policy := cmp.Or(own.options(b).policies[d], defaults[d])
	return step{policy, everyAddress, always, fmt.Sprintf("the %s policy %s in %s", d, policy, name)}
}

// evaluate is certain only of what every backend that may be in use agrees on.
func (f Filter) evaluate(d direction, t Target, peers spans) outcome {
	backends := f.backends()
	o := f.chain(backends[0], d, t).outcome(peers)
	for _, b := range backends[1:] {
		other := f.chain(b, d, t).outcome(peers)
		o.least, o.most = o.least.within(other.least), union(o.most, other.most)
		o.doubt = cmp.Or(o.doubt, backendsDiffer)
	}
	return o
}

// Reach says who can connect to a port. If the LAN can, there is a reason only if other private
// networks cannot.
func (f Filter) Reach(t Target) services.Verdict {
	lan := network(t.Subnet)
	private := union(privateNetworks, lan)
	if lan == nil {
		lan = private
	}
	switch o := f.evaluate(inbound, t, everyAddress); {
	case o.least.covers(private), o.least.covers(lan) && !o.least.covers(o.most):
		return services.Allowed
	case o.least.covers(lan):
		return services.LAN.Because(f.describe(t, o.least, private))
	case noClients.covers(o.most) && t.IPv6 && o.admitsIPv6:
		return services.ReachUnknown.Because("IPv4 is blocked, and the rules for IPv6 are not evaluated")
	case noClients.covers(o.most):
		return services.Blocked.Because(f.evaluate(inbound, t, lan).blocker + " blocks it")
	case o.least.covers(o.most):
		return services.Restricted.Because(f.describe(t, o.least, private))
	default:
		return services.ReachUnknown.Because(o.doubt)
	}
}

// describe names the admitted sources, or if most are admitted, the private ones that are not.
func (f Filter) describe(t Target, admitted, private spans) string {
	if admitted.size() > everyAddress.size()/2 {
		blocked := private.without(admitted)
		return show.Join(" with ", "the firewall blocks "+blocked.addressList(), show.Few(f.evaluate(inbound, t, blocked).refusers))
	}
	return "the firewall admits only " + admitted.addressList()
}

// Admits says whether one client can connect to a port. Its address is zero if it is unknown.
func (f Filter) Admits(t Target, client netip.Addr) services.Verdict {
	return f.passes(inbound, t, client)
}

// Sends says whether the machine can connect to a server. Its address is zero if it is unknown.
func (f Filter) Sends(t Target, server netip.Addr) services.Verdict {
	if f.Config.inboundOnly && f.isOn() {
		return outboundUnread
	}
	return f.passes(outbound, t, server)
}

func (f Filter) passes(d direction, t Target, peer netip.Addr) services.Verdict {
	peers := host(peer)
	if peers == nil {
		peers = privateNetworks
	}
	switch o := f.evaluate(d, t, peers); {
	case peer.Is6() && f.isOn():
		return services.ReachUnknown.Because("firewall rules for IPv6 are not evaluated")
	case o.least.covers(peers):
		return services.Allowed
	case len(o.most) == 0:
		return services.Blocked.Because(o.blocker + " blocks it")
	case o.least.covers(o.most):
		return services.ReachUnknown.Because("the IPv4 address of the other end is not known")
	default:
		return services.ReachUnknown.Because(o.doubt)
	}
}

// Outbound sums up the outgoing connections of a machine. They are blocked if each needs a rule,
// and restricted if a rule refuses some.
func (f Filter) Outbound() services.Verdict {
	switch policy := f.policy(f.backends()[0], outbound); {
	case !f.isOn():
		return services.Allowed
	case f.SwitchDoubt() != "":
		return services.ReachUnknown.Because(f.SwitchDoubt())
	case f.Config.inboundOnly:
		return outboundUnread
	case policy.action != accept:
		return services.Blocked.Because(policy.name + " blocks what no rule accepts")
	}
	_, own := f.policyFile()
	rules := own.rules
	if f.VMID == 0 {
		rules = slices.Concat(f.hostFile().rules, rules)
	}
	refuses := func(r rule) bool { return r.direction == outbound && r.action != accept }
	for _, r := range rules {
		if refuses(r) || slices.ContainsFunc(f.Config.cluster.groups[strings.ToLower(r.group)], refuses) {
			return services.Restricted.Because(fmt.Sprintf("the rule %q blocks some", r.text))
		}
	}
	return services.Allowed
}
