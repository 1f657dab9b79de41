package guestos

import (
	"strconv"

	"pvelens/tools/collect/inventory"
	"pvelens/tools/parse/netfilter"
	"pvelens/tools/parse/procfs"
	"pvelens/tools/session"
)

// ReadFilterRules reads the iptables rules of a running guest, which costs a Perl start for a VM. It does so
// only if their kernel module is loaded already, as it is where Docker runs.
func ReadFilterRules(s *session.Session, e *session.Entry, p *inventory.Place, init procfs.PID, runsDocker bool) (netfilter.Rules, error) {
	var state netfilter.State
	if p.Type == "lxc" && init != 0 {
		state = readFilterState(s, e, init)
	}
	if !runsDocker && !state.Loaded {
		return netfilter.Rules{}, session.NotInspectable(p.Subject(), "listing its rules could load a kernel module")
	}
	out, err := RunInGuest(s, e, p, "filter", "rules")
	if err != nil {
		return netfilter.Rules{}, err
	}
	if out.Exit != 0 {
		return netfilter.Rules{}, session.NotInspectable(p.Subject(), "iptables-save is missing or has failed")
	}
	rules, err := netfilter.Parse(out.Stdout)
	if err != nil {
		return rules, session.Unread(out.Form.ID, err)
	}
	rules.ForwardingOff = state.ForwardingOff
	rules.HasLegacyTables = netfilter.WarnsOfLegacyTables(out.Stderr)
	return rules, nil
}

type filterStateKey struct {
	entry *session.Entry
	init  procfs.PID
}

// readFilterState is the zero value if it cannot be read.
func readFilterState(s *session.Session, e *session.Entry, init procfs.PID) netfilter.State {
	state, _ := session.Once(s, filterStateKey{e, init}, func() (netfilter.State, error) {
		out, err := s.Exec(s.Ctx, e, "lxc-filter-state", strconv.Itoa(int(init)))
		return netfilter.ParseState(out.Stdout, out.Exit), err
	})
	return state
}
