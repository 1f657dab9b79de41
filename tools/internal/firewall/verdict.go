package firewall

import (
	"cmp"
	"fmt"
	"net/netip"
	"slices"
	"strings"

	"pvelens/tools/internal/procfs"
	"pvelens/tools/internal/services"
)

// A Target is a port at one address.
type Target struct {
	Protocol procfs.Protocol
	Port     uint16
	// Interface is a guest's device, such as net0, or a node's interface. It, Address and Subnet
	// are zero if they are unknown.
	Interface string
	Address   netip.Addr
	// Subnet is the LAN. If it is unknown, all private networks are.
	Subnet netip.Prefix
}

// A Verdict says who can connect to a target. Reason is a lower-case clause. For a port that the
// LAN can reach, it is set only if other private networks cannot.
type Verdict struct {
	Reach  services.Reach
	Reason string
}

// A Node is what the built-in rules need to know about a node.
type Node struct {
	Name string
	// Network is the subnet of its address in the cluster, or zero if that is unknown.
	Network netip.Prefix
	// Peers are the addresses of the cluster's other nodes.
	Peers []netip.Addr
}

var privateNetworks, _ = parseAddresses("10.0.0.0/8,100.64.0.0/10,172.16.0.0/12,192.168.0.0/16")

func (f *file) isOn() bool { return f != nil && f.enabled != nil && *f.enabled }

// Guest evaluates a port behind a guest's network device that has firewall=1.
func (c *Config) Guest(vmid int, node Node, t Target) Verdict {
	guest, name := c.guests[vmid], fmt.Sprintf("%d.fw", vmid)
	if !c.cluster.isOn() || !guest.isOn() {
		return Verdict{Reach: services.LAN}
	}
	ch := chain{target: t, scope: scope{&c.cluster, guest, network(node.Network)}}
	if !guest.noDHCP && t.Protocol == procfs.UDP && t.Port == 68 {
		ch.add(step{accept, everyAddress, always, "the built-in rule for DHCP"})
	}
	ch.addRules(name, guest)
	return ch.verdict(guest.policy, name)
}

// Node evaluates a port of a node itself.
func (c *Config) Node(node Node, t Target) Verdict {
	host := cmp.Or(c.nodes[node.Name], &file{})
	if !c.cluster.isOn() || host.enabled != nil && !host.isOn() {
		return Verdict{Reach: services.LAN}
	}
	ch := chain{target: t, scope: scope{cluster: &c.cluster, localNetwork: network(node.Network)}}
	ch.addRules("host.fw", host)
	ch.addRules("cluster.fw", &c.cluster)
	if t.Protocol == procfs.TCP && listed("22,3128,5900:5999,8006,60000:60050", t.Port) == always {
		sources, m := ch.scope.management()
		ch.add(step{accept, sources, m, "the built-in rule for management"})
	}
	if t.Protocol == procfs.UDP && listed("5404:5405", t.Port) == always && len(node.Peers) > 0 {
		corosync := step{accept, everyAddress, perhaps, "the built-in rule for Corosync"}
		if node.Network.Contains(t.Address) { // the peers' addresses on other links are unknown
			corosync.sources, corosync.match = nil, always
			for _, peer := range node.Peers {
				corosync.sources = union(corosync.sources, network(netip.PrefixFrom(peer, peer.BitLen())))
			}
		}
		ch.add(corosync)
	}
	return ch.verdict(c.cluster.policy, "cluster.fw")
}

// A chain holds, in order, the rules that concern one target.
type chain struct {
	target Target
	scope  scope
	steps  []step
	// malformed names a file that cannot be evaluated.
	malformed string
}

type step struct {
	action  action
	sources spans
	match   match
	name    string
}

func (ch *chain) add(s step) {
	if s.match != never {
		ch.steps = append(ch.steps, s)
	}
}

func (ch *chain) addRules(fileName string, f *file) {
	if f.malformed {
		ch.malformed = fileName
	}
	for _, r := range f.rules {
		if r.group == "" {
			m, sources := ch.scope.applies(r, ch.target)
			ch.add(step{r.action, sources, m, fmt.Sprintf("the rule %q in %s", r.text, fileName)})
			continue
		}
		group := strings.ToLower(r.group)
		groupMatch := r.matchesInterface(ch.target)
		if group != r.group { // the backends differ on capitals
			groupMatch = min(groupMatch, perhaps)
		}
		groupScope := scope{cluster: ch.scope.cluster, localNetwork: ch.scope.localNetwork}
		for _, member := range ch.scope.cluster.groups[group] {
			m, sources := groupScope.applies(member, ch.target)
			name := fmt.Sprintf("the rule %q in the security group %s", member.text, group)
			ch.add(step{member.action, sources, min(m, groupMatch), name})
		}
	}
}

// run returns the sources that are admitted. Of the steps that perhaps apply, it takes either
// those that accept or those that do not. It also returns the steps that decided something.
func (ch *chain) run(sources spans, hopeful bool) (admitted spans, deciding []step) {
	for _, s := range ch.steps {
		hit := sources.within(s.sources)
		if len(hit) == 0 || s.match == perhaps && (s.action == accept) != hopeful {
			continue
		}
		if s.action == accept {
			admitted = union(admitted, hit)
		}
		sources, deciding = sources.without(hit), append(deciding, s)
	}
	return admitted, deciding
}

func (ch *chain) verdict(policy action, fileName string) Verdict {
	if ch.scope.cluster.malformed {
		ch.malformed = "cluster.fw"
	}
	if ch.malformed != "" {
		return Verdict{services.ReachUnknown, ch.malformed + " has a malformed section header"}
	}
	policy = cmp.Or(policy, drop)
	ch.add(step{policy, everyAddress, always, fmt.Sprintf("the input policy %s in %s", policy, fileName)})

	lan := network(ch.target.Subnet)
	private := union(privateNetworks, lan)
	if lan == nil {
		lan = private
	}
	least, denying := ch.run(private, false)
	most, deciding := ch.run(private, true)
	switch {
	case least.covers(private), least.covers(lan) && !least.covers(most):
		return Verdict{Reach: services.LAN}
	case least.covers(lan):
		return Verdict{services.LAN, describe(least, private)}
	case len(most) == 0:
		_, deciding = ch.run(lan, true)
		return Verdict{services.Blocked, deciding[len(deciding)-1].name + " blocks it"}
	case least.covers(most):
		return Verdict{services.Restricted, describe(least, private)}
	}
	deciding = append(deciding, denying...)
	unsure := deciding[slices.IndexFunc(deciding, func(s step) bool { return s.match == perhaps })]
	return Verdict{services.ReachUnknown, unsure.name + " cannot be evaluated"}
}

// describe names the admitted sources, or the refused ones if those are fewer.
func describe(admitted, all spans) string {
	if refused := all.without(admitted); refused.size() < admitted.size() && len(refused) <= len(admitted) {
		return "the firewall blocks " + refused.addressList()
	}
	return "the firewall admits only " + admitted.addressList()
}
