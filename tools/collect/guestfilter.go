package collect

import (
	"strconv"

	"pvelens/tools/parse/netfilter"
	"pvelens/tools/parse/procfs"
)

// ReadFilterRules reads the iptables rules of a running guest, which costs a Perl start for a VM. It does so
// only if their kernel module is loaded already, as it is where Docker runs.
func ReadFilterRules(s *Session, e *Entry, p *Place, init procfs.PID, runsDocker bool) (netfilter.Rules, error) {
	var state netfilter.State
	if p.Type == "lxc" && init != 0 {
		state = readFilterState(s, e, init)
	}
	if !runsDocker && !state.Loaded {
		return netfilter.Rules{}, NotInspectable(p.Subject(), "listing its rules could load a kernel module")
	}
	out, err := runInGuest(s, e, p, "filter", "rules")
	if err != nil {
		return netfilter.Rules{}, err
	}
	if out.Exit != 0 {
		return netfilter.Rules{}, NotInspectable(p.Subject(), "iptables-save is missing or has failed")
	}
	rules, err := netfilter.Parse(out.Stdout)
	if err != nil {
		return rules, Unread(out.Form.ID, err)
	}
	rules.ForwardingOff = state.ForwardingOff
	rules.HasLegacyTables = netfilter.WarnsOfLegacyTables(out.Stderr)
	return rules, nil
}

type filterStateKey struct {
	entry *Entry
	init  procfs.PID
}

// readFilterState is the zero value if it cannot be read.
func readFilterState(s *Session, e *Entry, init procfs.PID) netfilter.State {
	state, _ := Once(s, filterStateKey{e, init}, func() (netfilter.State, error) {
		out, err := s.Exec(s.Ctx, e, "lxc-filter-state", strconv.Itoa(int(init)))
		return netfilter.ParseState(out.Stdout, out.Exit), err
	})
	return state
}
