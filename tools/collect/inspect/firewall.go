package inspect

import (
	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/survey"
	"pvelens/tools/concurrent"
	"pvelens/tools/model/facts"
	"pvelens/tools/model/firewall"
	"pvelens/tools/parse"
	"pvelens/tools/parse/machine"
	"pvelens/tools/parse/netfilter"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// GuestsWithFirewall returns the guests that have settings in the Proxmox firewall. Nothing inside them is read.
func GuestsWithFirewall(s *session.Session, inv *inventory.Inventory) (targets []Target) {
	for _, c := range inv.Clusters {
		config, err := session.Hear(s.Isolated(), c.Server, "firewall-config", firewall.ParseForListing)
		if err != nil {
			continue // reading its nodes reports that
		}
		for _, p := range inv.Places(c) {
			if config.HasGuest(p.VMID) {
				targets = append(targets, Target{Site: inventory.Site{Cluster: c, Node: p.Node}, Guest: p, Optional: true, fromOutside: true})
			}
		}
	}
	return targets
}

func (r *reader) firewall() {
	if r.Guest != nil && r.Guest.Config == nil { // which says whether its rules apply
		r.lacks("its configuration")
		return
	}
	if r.Guest == nil || r.fromOutside || r.entry == nil || r.guestIsOff() {
		r.proxmoxFirewall()
		return
	}
	var rules netfilter.Rules
	var err error
	concurrent.Together(r.proxmoxFirewall, func() { rules, err = r.guestRules() })
	r.out.Chains, r.out.EmptyChains = rules.Chains()
	r.out.ChainsRead = err == nil && !rules.IsPartial()
	switch {
	case session.CauseOf(err) == show.CauseNotInspectable:
		r.out.ChainsNote = show.Sentence("No rules were read inside the guest: " + session.AsError(err).Message)
	case err != nil:
		r.miss(err)
	case rules.HasLegacyTables:
		r.out.ChainsNote = "The guest has legacy iptables tables, which were not read. To list them, run iptables-legacy-save in it."
	case rules.HasNativeTables:
		r.out.ChainsNote = "The guest has rules that only nft can list. To see them, run nft list ruleset in it."
	case len(r.out.Chains) == 0:
		r.out.ChainsNote = "Inside the guest, iptables has no rules."
	}
}

func (r *reader) proxmoxFirewall() {
	filter := firewall.Filter{Node: firewall.Node{Name: r.Node}}
	var err error
	concurrent.Together(
		func() {
			filter.Config, err = session.Hear(r.s, r.Cluster.Server, "firewall-config", firewall.ParseForListing)
		},
		func() {
			if r.Cluster.Firewalls[0].On {
				filter.Node = survey.FirewallNode(r.s, r.inv, r.Site)
			}
		},
	)
	if err == nil && r.Cluster.Firewalls[0].On { // then cluster.fw must have been read
		_, err = session.Hear(r.s, r.Cluster.Server, "firewall-config", firewall.Parse)
	}
	if err != nil {
		r.miss(err)
		return
	}
	var nics []parse.GuestNIC
	if r.Guest != nil {
		filter.VMID, nics = r.Guest.VMID, r.Guest.Config.Current.AllNICs()
	}
	r.out.Firewall = facts.ProxmoxFirewall(filter, nics)
	if doubt := filter.SwitchDoubt(); doubt != "" {
		r.out.Proxmox = nil
		r.miss(session.Errorf(show.Unsupported, "it is unknown whether the firewall is on: %s", doubt))
	}
}

// guestRules lists a guest's iptables rules, unless that could load a kernel module.
func (r *reader) guestRules() (netfilter.Rules, error) {
	loaded, err := r.filterIsLoaded()
	if err != nil {
		return netfilter.Rules{}, err
	}
	if !loaded {
		return netfilter.Rules{}, r.notInspectable("the kernel module nf_tables is not loaded, and listing them could load it")
	}
	out, err := r.runInGuest(machine.FilterRules)
	if err != nil {
		return netfilter.Rules{}, err
	}
	if out.Exit != 0 {
		return netfilter.Rules{}, r.failure(out, "iptables-save")
	}
	rules, err := netfilter.Parse(out.Stdout)
	if err != nil {
		return rules, session.Unread(out.Form.ID, err)
	}
	rules.HasLegacyTables = netfilter.WarnsOfLegacyTables(out.Stderr)
	return rules, nil
}

func (r *reader) filterIsLoaded() (bool, error) {
	if r.Guest.Type == "lxc" { // it shares the kernel of the node's first process
		out, err := r.s.Exec(r.s.Ctx, r.entry, "lxc-filter-state", "1")
		return netfilter.ParseState(out.Stdout, out.Exit).Loaded, err
	}
	tables, err := r.kernelTables()
	return tables.FilterLoaded, err
}
