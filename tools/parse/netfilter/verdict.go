package netfilter

import (
	"net/netip"
	"slices"
)

// A Verdict is the zero value for a packet that passes.
type Verdict struct {
	// Blocker is the rule or policy that is certain to stop it, as iptables -S writes it.
	Blocker string
	// Undecided is set if that depends on something that is not evaluated.
	Undecided bool
	// Suspect is the rule or policy that stops an undecided packet if it is passed on to a container.
	Suspect string
	// Forwarded is set if the packet is passed on, as to a container.
	Forwarded bool
}

// mostSteps bounds the work for any rules, also for chains that form a loop.
const mostSteps = 50_000

var passiveTargets = []string{"", "LOG", "NFLOG", "MARK", "CONNMARK", "TCPMSS", "TRACE"}

// A traversal collects the rules at which a packet may end.
type traversal struct {
	Rules
	table  string
	packet Packet
	steps  int
	ends   []rule
}

// follow reports whether the packet may return from a chain.
func (t *traversal) follow(c *chain) (returns bool) {
	for _, r := range c.rules {
		if t.steps++; t.steps > mostSteps {
			return false
		}
		m := r.matches(t.packet)
		if m == never || slices.Contains(passiveTargets, r.target) {
			continue
		}
		switch next := t.chains[chainID{t.table, r.target}]; {
		case r.target == "RETURN":
			returns = true
		case next == nil:
			t.ends = append(t.ends, r)
		case r.isGoto:
			returns = t.follow(next) || returns
		case t.follow(next):
			continue
		}
		if m == always {
			return returns
		}
	}
	return true
}

// ends returns at least one rule.
func (r Rules) ends(table, name string, p Packet) []rule {
	t := traversal{Rules: r, table: table, packet: p}
	c := r.chains[chainID{table, name}]
	if c == nil {
		return []rule{{target: "ACCEPT"}}
	}
	if t.follow(c) {
		t.ends = append(t.ends, rule{target: c.policy, text: "-P " + name + " " + c.policy})
	}
	if t.steps > mostSteps {
		return []rule{{target: unknown}}
	}
	return t.ends
}

func allEndIn(ends []rule, targets ...string) bool {
	return !slices.ContainsFunc(ends, func(r rule) bool { return !slices.Contains(targets, r.target) })
}

func (r Rules) filter(name string, p Packet) Verdict {
	ends := r.ends("filter", name, p)
	if allEndIn(ends, "DROP", "REJECT") {
		return Verdict{Blocker: ends[len(ends)-1].text, Forwarded: name == "FORWARD"}
	}
	return Verdict{Undecided: r.IsPartial() || !allEndIn(ends, "ACCEPT"), Forwarded: name == "FORWARD"}
}

// Sends tests a packet of the machine's own programs.
func (r Rules) Sends(p Packet) Verdict {
	if !allEndIn(r.ends("nat", "OUTPUT", p), "ACCEPT") {
		return Verdict{Undecided: true}
	}
	return r.filter("OUTPUT", p)
}

// Forwards tests a packet that leaves one of the machine's containers.
func (r Rules) Forwards(p Packet) Verdict { return r.filter("FORWARD", p) }

// KeepsSource reports whether a packet leaves with its own source address. It is false without a
// nat table, because the rules may then be where iptables-save does not show them.
func (r Rules) KeepsSource(p Packet) bool {
	return !r.IsPartial() && r.chains[chainID{"nat", "POSTROUTING"}] != nil && allEndIn(r.ends("nat", "POSTROUTING", p), "ACCEPT")
}

// Receives tests a packet for one of the machine's addresses. interfaceTo names the interface that
// leads to a container's address, or returns "".
func (r Rules) Receives(p Packet, interfaceTo func(netip.Addr) string) Verdict {
	p.isLocal = true
	ends := r.ends("nat", "PREROUTING", p)
	if allEndIn(ends, "ACCEPT") {
		return r.filter("INPUT", p)
	}
	to, err := netip.ParseAddrPort(ends[0].destination())
	if len(ends) > 1 || err != nil || to.Addr() == p.Destination.Addr() || to.Addr().IsLoopback() {
		return Verdict{Undecided: true}
	}
	p.original, p.Destination, p.Out, p.isLocal = p.Destination, to, interfaceTo(to.Addr()), false
	return r.filter("FORWARD", p)
}
