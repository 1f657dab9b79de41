package firewall

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
)

// A chain holds, in one backend's order, the rules that concern one target.
type chain struct {
	scope
	direction direction
	target    Target
	steps     []step
	// fault says why it cannot be evaluated.
	fault string
	// admitsIPv6 is set if a rule accepts some IPv6 addresses.
	admitsIPv6 bool
}

type step struct {
	action action
	peers  spans
	match  match
	name   string
}

// The ports of the built-in rules.
const (
	managementPorts       = "22,3128,5900:5999,8006"
	migrationPorts        = "60000:60050"
	dhcpClientPort        = "68"
	upnpPort              = "1900"
	iptablesCorosyncPorts = "5404:5405"
	nftablesCorosyncPorts = "5405:5412"
)

// builtInPorts has every list of ports that a built-in inbound rule names.
var builtInPorts = []string{
	managementPorts, migrationPorts, dhcpClientPort, upnpPort, iptablesCorosyncPorts, nftablesCorosyncPorts,
	macros["SMB"].tcp, macros["SMB"].udp,
}

func (f Filter) chain(b backend, d direction, t Target) *chain {
	cluster := &f.Config.cluster
	ch := &chain{scope: scope{b, cluster, f.Config.guests[f.VMID], network(f.Node.Network)}, direction: d, target: t}
	// iptables applies the blacklist to every firewall bridge. nftables has no such set.
	if b == iptables && d == inbound && len(f.Config.blacklist) > 0 && cluster.isOn() && (f.VMID != 0 || f.isOnWith(b)) {
		ch.add(step{drop, f.Config.blacklist, always, "the IP set blacklist in cluster.fw"})
	}
	switch {
	case !f.isOnWith(b):
	case f.VMID != 0:
		ch.addGuestDefaults()
		ch.addRules(f.policyFile())
	case b == nftables:
		ch.addNftablesDefaults()
		ch.addRules("host.fw", f.hostFile())
		ch.addRules("cluster.fw", cluster)
	default:
		ch.addRules("host.fw", f.hostFile())
		ch.addRules("cluster.fw", cluster)
		ch.addIptablesDefaults(f.Node)
	}
	if f.isOnWith(b) || len(ch.steps) > 0 {
		ch.checkSyntax("cluster.fw", cluster)
		if b == nftables { // it loads the rules of a node and its guests together
			ch.checkSyntax("host.fw", f.hostFile())
		}
		ch.fault = cmp.Or(ch.fault, f.Node.fault(b))
	}
	ch.add(f.policy(b, d))
	return ch
}

func (ch *chain) add(s step) {
	if s.match != never {
		ch.steps = append(ch.steps, s)
	}
}

// addBuiltIn adds a step if the target has one of the ports.
func (ch *chain) addBuiltIn(d direction, m macro, s step) {
	if ports := m.ports(ch.target.Protocol); d == ch.direction && ports != "" {
		s.match, s.name = min(s.match, ch.backend.listed(ports, ch.target.Port)), "the built-in rule for "+s.name
		ch.add(s)
	}
}

func (ch *chain) addGuestDefaults() {
	if ch.backend == nftables {
		ch.addIPFilter()
		ch.addDHCP()
	} else {
		ch.addDHCP()
		ch.addIPFilter()
	}
}

func (ch *chain) addDHCP() {
	s := step{accept, everyAddress, always, "DHCP"}
	if ch.guest.options(ch.backend).noDHCP {
		s.action, s.match = drop, when(ch.backend == nftables)
	}
	ch.addBuiltIn(inbound, macro{udp: dhcpClientPort}, s)
	ch.addBuiltIn(outbound, macro{udp: "67"}, s)
}

// hasIPFilter reports whether a guest's device may use only some addresses. With iptables, its IP set
// alone turns that on.
func (sc scope) hasIPFilter(device string) bool {
	_, hasSet := sc.entries(sc.guest, "ipfilter-"+device)
	return sc.guest.options(sc.backend).ipFilter || hasSet && sc.backend == iptables
}

func (ch *chain) addIPFilter() {
	if !ch.hasIPFilter(ch.target.Interface) {
		return
	}
	entries, hasSet := ch.entries(ch.guest, "ipfilter-"+ch.target.Interface)
	permitted := ch.members(entries)
	if !hasSet || ch.backend == iptables {
		permitted = union(permitted, host(ch.target.Configured))
	}
	foreign := ch.target.isAmong(everyAddress.without(permitted))
	if ch.direction == inbound {
		foreign = min(foreign, perhaps) // only ARP is filtered
	}
	ch.add(step{drop, everyAddress, foreign, "the IP filter of " + ch.target.Interface})
}

// addNftablesDefaults adds what precedes a node's rules. The rule that accepts the port of a
// connection tracking helper is left out, because no packet matches it.
func (ch *chain) addNftablesDefaults() {
	management, m := ch.management()
	ch.addBuiltIn(inbound, macro{tcp: managementPorts}, step{accept, management, m, "management"})
	ch.addBuiltIn(inbound, macro{udp: nftablesCorosyncPorts}, step{accept, everyAddress, always, "Corosync"})
	ch.addBuiltIn(inbound, macros["SMB"], step{reject, everyAddress, always, "SMB, which nftables applies before all others,"})
	ch.addBuiltIn(inbound, macro{udp: upnpPort}, step{drop, everyAddress, always, "UPnP, which nftables applies before all others,"})
}

// addIptablesDefaults adds what follows a node's rules.
func (ch *chain) addIptablesDefaults(node Node) {
	management, m := ch.management()
	ch.addBuiltIn(inbound, macro{tcp: managementPorts + "," + migrationPorts}, step{accept, management, m, "management"})
	local, _ := ch.addresses(ch.local()) // as certain as the management set
	ch.addBuiltIn(outbound, macro{tcp: managementPorts}, step{accept, local, m, "management"})
	if len(node.Peers) == 0 {
		return
	}
	corosync := step{accept, everyAddress, perhaps, "Corosync"}
	if node.Network.Contains(ch.target.Address) { // the peers' addresses on other links are unknown
		corosync.peers, corosync.match = nil, always
		for _, peer := range node.Peers {
			corosync.peers = union(corosync.peers, host(peer))
		}
	}
	ch.addBuiltIn(ch.direction, macro{udp: iptablesCorosyncPorts}, corosync)
}

func (ch *chain) checkSyntax(fileName string, f *file) {
	switch {
	case f.malformed:
		ch.fault = fileName + " has a malformed section header"
	case ch.backend == nftables && f.irregular.line != 0:
		ch.fault = fmt.Sprintf("nftables rejects the line %q in %s, or reads it differently from iptables", f.irregular.text, fileName)
	}
}

func (ch *chain) addRules(fileName string, f *file) {
	ch.checkSyntax(fileName, f)
	for _, r := range f.rules {
		if r.group == "" {
			ch.addRule(ch.scope, f, r, always, fileName)
			continue
		}
		group := strings.ToLower(r.group)
		if ch.backend == nftables && ch.cluster.spelling[group] != r.group {
			ch.fault = r.nameIn(fileName) + " uses an undefined name, so nftables cannot load the rules"
		}
		for _, member := range ch.cluster.groups[group] {
			limit := r.matchesInterface(ch.target)
			switch {
			case member.iface != "" && ch.backend == iptables:
				limit = never
			case member.iface != "", group != r.group && ch.backend == iptables:
				limit = min(limit, perhaps)
			}
			ch.addRule(ch.datacenter(), ch.cluster, member, limit, "the security group "+group)
		}
	}
}

func (r rule) nameIn(place string) string { return fmt.Sprintf("the rule %q in %s", r.text, place) }

func (ch *chain) addRule(sc scope, f *file, r rule, limit match, place string) {
	if ch.backend == nftables && (sc.lacks(r.source) || sc.lacks(r.dest)) {
		// Later versions skip the rule, as iptables does, but the version is not known.
		ch.fault = r.nameIn(place) + " uses an undefined name, so proxmox-firewall before 1.2.3 cannot load the rules"
	}
	limit = min(limit, when(r.direction == ch.direction), r.matchesTraffic(ch.backend, ch.target))
	if limit == never || sc.comesTooEarly(f, r.line, r.source) || sc.comesTooEarly(f, r.line, r.dest) {
		return
	}
	m, peers := sc.applies(r, ch.target)
	ch.add(step{r.action, peers, min(m, limit), r.nameIn(place)})
	ch.admitsIPv6 = ch.admitsIPv6 || r.action == accept && (sc.hasIPv6(r.source) || sc.hasIPv6(r.dest))
}

// run returns the peers that are accepted. Of the steps that perhaps apply, it takes either
// those that accept or those that do not. It also returns the steps that decided something.
func (ch *chain) run(peers spans, hopeful bool) (accepted spans, deciding []step) {
	for _, s := range ch.steps {
		hit := peers.within(s.peers)
		if len(hit) == 0 || s.match == perhaps && (s.action == accept) != hopeful {
			continue
		}
		if s.action == accept {
			accepted = union(accepted, hit)
		}
		peers, deciding = peers.without(hit), append(deciding, s)
	}
	return accepted, deciding
}

// An outcome holds the peers that are certainly accepted, and those that may be.
type outcome struct {
	least, most spans
	// doubt says why they differ, and blocker names the last step that decided something.
	doubt, blocker string
	admitsIPv6     bool
	// refusers names the steps that certainly refuse some peers.
	refusers []string
}

// outcome needs at least one peer.
func (ch *chain) outcome(peers spans) outcome {
	if ch.fault != "" {
		return outcome{most: peers, doubt: ch.fault}
	}
	least, denying := ch.run(peers, false)
	most, deciding := ch.run(peers, true)
	o := outcome{least: least, most: most, blocker: deciding[len(deciding)-1].name, admitsIPv6: ch.admitsIPv6}
	for _, s := range deciding {
		if s.action != accept {
			o.refusers = append(o.refusers, s.name)
		}
	}
	if !least.covers(most) {
		deciding = append(deciding, denying...)
		unsure := deciding[slices.IndexFunc(deciding, func(s step) bool { return s.match == perhaps })]
		o.doubt = unsure.name + " cannot be evaluated"
	}
	return o
}
