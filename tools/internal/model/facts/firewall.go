package facts

import (
	"path"
	"slices"
	"strings"

	"pvelens/tools/internal/decode/netfilter"
	"pvelens/tools/internal/model/firewall"
	"pvelens/tools/parse"
	"pvelens/tools/show"
)

// Firewall is what filters a machine's traffic.
type Firewall struct {
	Proxmox *firewall.Summary `json:"proxmox_firewall,omitempty"`
	// Unfiltered names a guest's devices that bypass the Proxmox firewall.
	Unfiltered      []string              `json:"unfiltered_nics,omitempty"`
	Rules           []firewall.ListedRule `json:"rules,omitempty"`
	MoreRules       int                   `json:"more_rules,omitempty"`
	Definitions     []firewall.Definition `json:"ip_sets_and_aliases,omitempty"`
	MoreDefinitions int                   `json:"more_ip_sets_and_aliases,omitempty"`
	// Chains are those inside a guest. ChainsNote says why there is none.
	Chains     []netfilter.Chain `json:"iptables,omitempty"`
	MoreChains int               `json:"more_iptables,omitempty"`
	ChainsNote string            `json:"iptables_note,omitempty"`
}

// ProxmoxFirewall lists the firewall of a node, or of a guest with these devices.
func ProxmoxFirewall(filter firewall.Filter, nics []parse.GuestNIC) Firewall {
	f := Firewall{Proxmox: new(filter.Summary()), Rules: filter.Rules(), Definitions: filter.Definitions()}
	if filter.VMID == 0 || !f.Proxmox.Enabled {
		return f
	}
	for _, nic := range nics {
		if !nic.Firewall {
			f.Unfiltered = append(f.Unfiltered, nic.Key)
		}
	}
	if len(f.Unfiltered) == len(nics) {
		f.Proxmox, f.Unfiltered = &firewall.Summary{Reason: "no network device has firewall=1"}, nil
	}
	return f
}

// bareName turns +dc/admins into admins.
func bareName(reference string) string { return path.Base(strings.TrimPrefix(reference, "+")) }

func firewallNames(m Machine) (names []string) {
	for _, r := range m.Rules {
		if r.Group != "" {
			names = append(names, r.Group)
		}
	}
	for _, d := range m.Definitions {
		names = append(names, bareName(d.Name))
	}
	for _, c := range m.Chains {
		names = append(names, c.Name)
	}
	return names
}

func keepFirewall(m *Machine, name string) bool {
	found := isAmong(bareName(name), firewallNames(*m)...)
	isMeant := func(word string) bool { return found && strings.EqualFold(bareName(word), bareName(name)) }
	m.Rules = show.Only(m.Rules, func(r firewall.ListedRule) bool {
		return isMeant(r.Group) || slices.ContainsFunc(strings.Fields(r.Rule), isMeant)
	})
	m.Definitions = show.Only(m.Definitions, func(d firewall.Definition) bool { return isMeant(d.Name) })
	m.Chains = show.Only(m.Chains, func(c netfilter.Chain) bool { return isMeant(c.Name) })
	return found
}

func firewallSummary(m Machine) string {
	var proxmox string
	switch p := m.Proxmox; {
	case p == nil:
	case p.Enabled:
		proxmox = show.Join(", but ", "the Proxmox firewall is on", p.Reason) + "; " + show.Many(len(m.Rules), "rule")
	default:
		proxmox = "the Proxmox firewall is off, because " + p.Reason
	}
	inside := 0
	for _, c := range m.Chains {
		inside += len(c.Rules)
	}
	return show.Join("; ", proxmox, labelled("inside the guest,", count(inside, "iptables rule")))
}

func firewallTables(m Machine) []show.Table {
	var rules show.Table
	for _, r := range m.Rules {
		from := r.From
		if r.Group != "" {
			from = "group " + show.ID(r.Group)
		}
		rules = rules.Noted(from + "\t" + r.Rule + show.If(r.Note != "", " ("+r.Note+")"))
	}
	if p := m.Proxmox; p != nil && p.Enabled {
		rules = rules.Noted("policy\tIN "+p.PolicyIn+", OUT "+p.PolicyOut, labelled("Not filtered, for lack of firewall=1:", m.Unfiltered...))
	} else {
		rules.Title = "Rules that are not in effect"
	}
	definitions := show.Table{Title: "IP sets and aliases"}
	for _, d := range m.Definitions {
		definitions = definitions.Noted(d.Name + "\t" + strings.Join(d.Members, ", "))
	}
	tables := []show.Table{rules, definitions, show.Table{}.Noted(m.ChainsNote)}
	for _, c := range m.Chains {
		chain := show.Table{Title: "iptables " + c.Table + " " + c.Name}
		tables = append(tables, chain.Noted(c.Rules...).Noted(labelled("policy", c.Policy)))
	}
	return tables
}
