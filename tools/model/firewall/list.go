package firewall

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"pvelens/tools/parse"
	"pvelens/tools/show"
)

// A Summary says whether a machine's rules apply, and what happens to traffic that none matches.
type Summary struct {
	Enabled bool `json:"enabled"`
	// Reason says why it is off, or why the rules in effect may differ from the listed ones.
	Reason    string `json:"reason,omitempty"`
	Backend   string `json:"backend,omitempty"`
	PolicyIn  string `json:"policy_in,omitempty"`
	PolicyOut string `json:"policy_out,omitempty"`
}

// A ListedRule is an enabled rule in the syntax of Proxmox VE.
type ListedRule struct {
	Rule string `json:"rule"`
	// From is a file, or "built-in". Group is the security group through which that file includes it.
	From  string `json:"from"`
	Group string `json:"group,omitempty"`
	Note  string `json:"note,omitempty"`
}

// A Definition is an alias or an IP set. A ! excludes a member.
type Definition struct {
	// Name is spelled as in a rule, such as dc/nas or +guest/clients.
	Name    string   `json:"name"`
	Members []string `json:"members"`
}

// ParseForListing is [Parse] for a cluster whose firewall may never have been switched on.
func ParseForListing(out []byte) (*Config, []parse.Note, error) {
	c, err := parseFiles(out)
	return c, nil, err
}

// Summary describes the machine's firewall.
func (f Filter) Summary() Summary {
	switch {
	case !f.Config.cluster.isOn():
		return Summary{Reason: "it is disabled for the datacenter"}
	case !f.isOn():
		return Summary{Reason: "it is disabled in this machine's options"}
	}
	backends := f.backends()
	summary := Summary{
		Enabled: true, Reason: f.chain(backends[0], inbound, Target{}).fault,
		PolicyIn: string(f.policy(backends[0], inbound).action), PolicyOut: string(f.policy(backends[0], outbound).action),
	}
	if len(backends) == 1 {
		summary.Backend = string(backends[0])
	}
	return summary
}

// Rules returns the machine's rules in the order in which they are tried, with the rules of each
// security group in its place. If the firewall is off, they are only the configured ones and
// a guest's blacklist. devices are those of a guest that have firewall=1.
func (f Filter) Rules(devices []string) []ListedRule {
	var rules []ListedRule
	if f.VMID == 0 {
		rules = f.rulesOf("host.fw", f.hostFile())
	}
	if name, own := f.policyFile(); own != nil {
		rules = append(rules, f.rulesOf(name, own)...)
	}
	before, after := f.builtInRules(devices)
	return slices.Concat(before, rules, after)
}

func (f Filter) listingScope() scope {
	return scope{backend: f.backends()[0], cluster: &f.Config.cluster, guest: f.Config.guests[f.VMID]}
}

func (f Filter) rulesOf(fileName string, own *file) (rules []ListedRule) {
	sc := f.listingScope()
	for _, line := range own.written[""] {
		r, _ := parseRule(line, 0)
		members := sc.cluster.written[strings.ToLower(r.group)]
		switch {
		case r.group == "":
			rules = append(rules, ListedRule{Rule: line, From: fileName, Note: sc.undefinedName(line)})
		case members == nil:
			rules = append(rules, ListedRule{Rule: line, From: fileName, Note: "the group is undefined or has no enabled IN or OUT rule"})
		default:
			for _, member := range members {
				listed := ListedRule{Rule: member, From: fileName, Group: r.group, Note: sc.datacenter().undefinedName(member)}
				if parsed, _ := parseRule(member, 0); parsed.iface != "" && sc.backend == iptables {
					listed.Note = "ignored, because a rule in a group cannot name an interface"
				} else if r.iface != "" {
					listed.Rule += " -i " + r.iface
				}
				rules = append(rules, listed)
			}
		}
	}
	return rules
}

// undefinedName returns a note if a rule uses an alias or an IP set that no file defines.
func (sc scope) undefinedName(line string) string {
	r, _ := parseRule(line, 0)
	for _, name := range []string{r.source, r.dest} {
		isBuiltIn := strings.HasSuffix(name, "management") || strings.HasSuffix(name, "local_network")
		if sc.lacks(name) && !isBuiltIn {
			return name + " is not defined in the firewall's files"
		}
	}
	return ""
}

// builtInRules returns those that decide who may connect. They surround the configured rules as in
// [Filter.chain].
func (f Filter) builtInRules(devices []string) (before, after []ListedRule) {
	builtIn := func(rule, note string) ListedRule { return ListedRule{Rule: rule, From: "built-in", Note: note} }
	const management, local = "IN ACCEPT -source +management -p tcp -dport " + managementPorts, "the set includes the local network"
	usesIptables := f.backends()[0] == iptables
	if usesIptables && len(f.Config.blacklist) > 0 && f.Config.cluster.isOn() && (f.isOn() || len(devices) > 0) {
		before = append(before, builtIn("IN DROP -source +dc/blacklist", show.If(!f.isOn(), "this one is in effect, on every device with firewall=1")))
	}
	switch {
	case !f.isOn():
	case f.VMID == 0 && usesIptables:
		after = append(after, builtIn(management+","+migrationPorts, local))
	case f.VMID == 0:
		before = append(before, builtIn(management, local), builtIn("IN SMB(REJECT)", ""), builtIn("IN DROP -p udp -dport "+upnpPort, ""))
	default:
		for _, device := range show.Only(devices, f.listingScope().hasIPFilter) {
			before = append(before, builtIn("OUT DROP -source !+guest/ipfilter-"+device+" -i "+device, "the IP filter, which can also permit the device's configured addresses"))
		}
	}
	return before, after
}

// Definitions returns the aliases and IP sets that the machine's rules can use.
func (f Filter) Definitions() []Definition {
	return append(cmp.Or(f.Config.guests[f.VMID], &file{}).definitions("guest/"), f.Config.cluster.definitions("dc/")...)
}

func (f *file) definitions(prefix string) (all []Definition) {
	for _, name := range slices.Sorted(maps.Keys(f.sets)) {
		set := Definition{Name: "+" + prefix + name, Members: []string{}}
		for _, member := range f.sets[name] {
			set.Members = append(set.Members, member.text)
		}
		all = append(all, set)
	}
	for _, name := range slices.Sorted(maps.Keys(f.aliases)) {
		all = append(all, Definition{Name: prefix + name, Members: []string{f.aliases[name]}})
	}
	return all
}

// HasGuest reports whether a guest has a file of its own.
func (c *Config) HasGuest(vmid int) bool { return c.guests[vmid] != nil }
