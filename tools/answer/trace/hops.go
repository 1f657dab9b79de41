package trace

import (
	"fmt"
	"net/netip"
	"slices"

	"pvelens/tools/collect/deps"
	"pvelens/tools/collect/hop"
	"pvelens/tools/collect/locate"
	"pvelens/tools/diagnosis"
	"pvelens/tools/model/impact"
	"pvelens/tools/model/phrase"
	"pvelens/tools/model/services"
	"pvelens/tools/model/symptom"
	"pvelens/tools/show"
)

// stateOf says how much of a connection is worth reading.
func (w *walk) stateOf(d deps.Dependency) hop.State {
	switch {
	case d.Unanswered, w.isFailing():
		return hop.MayFail
	case w.subject.Answers:
		return hop.Works
	}
	return hop.Untested
}

// isFailing reports whether a probe of the subject has failed, or the target's own service.
func (w *walk) isFailing() bool { return w.subject.Failing || w.has(impact.Service, Broken) }

// obstructed places an obstacle at one end of its hop.
func obstructed(found hop.Obstacle, client, server locate.Target) observation {
	stage, label := impact.Firewall, diagnosis.FirewallRow
	if found.Kind == hop.Routing {
		stage, label = impact.Network, diagnosis.RouteRow
	}
	o := observation{
		stage: stage, state: Broken, target: client,
		text: found.Clause, clause: phrase.Whole(found.Clause), detail: reasonIs(found.Evidence), next: found.Next, obstacle: &found,
		replaces: found.Replaces,
	}
	if found.Doubtful {
		o.state = Suspect
	}
	if found.AtServer {
		o.target = server
	}
	if found.ConfirmedByTimeout {
		o.produces = symptom.NoService | symptom.Dropped
	}
	if found.Evidence != "" {
		o.rows = append(o.rows, diagnosis.Row{Label: label, Text: found.Evidence})
	}
	if found.Change != "" {
		o.rows = append(o.rows, diagnosis.Row{Label: diagnosis.ChangedRow, Text: found.Change})
	}
	return o
}

// addInFront adds the obstacle of a hop that leads towards the target.
func (w *walk) addInFront(v hop.Verdict, client, server locate.Target) {
	w.ownRulesPass = w.ownRulesPass || v.ServerRulesPass && server.Machine == w.target.Machine
	if v.ServerRulesUndecided && w.subject.Failing {
		w.addOnce(observation{stage: impact.Firewall, state: Unknown, text: "an iptables rule inside " + server.Machine.Who + " has a condition that is not evaluated"})
	}
	if v.Obstacle == nil {
		return
	}
	v.Obstacle.Doubtful = v.Obstacle.Doubtful || w.subject.Answers
	o := obstructed(*v.Obstacle, client, server)
	o.hop = diagnosis.NetworkHop
	if client.Selector() != server.Selector() {
		o.hop = diagnosis.UpstreamHop
	} else if v.Obstacle.OnlyDrops {
		o.produces = symptom.NoReply
	}
	o.produces = o.produces.Only(symptom.NoConnection) // the request does not arrive
	switch {
	case o.target.Machine != w.target.Machine:
		w.addBeyond(impact.Proxy, o, o.state == Suspect)
	case !slices.ContainsFunc(w.seen, func(seen observation) bool { return seen.stage == o.stage && seen.stopsClients() }):
		w.withdraw(o.stage)
		w.add(o)
	}
}

// stopsClients reports whether a break is in the target itself, rather than on its way to a dependency.
func (o observation) stopsClients() bool { return o.state == Broken && o.beyond == nil && !o.outgoing }

// checkVisitor observes the first hop, to the outermost proxy or to the subject itself.
func (w *walk) checkVisitor(front *walk) {
	t := front.target
	wasReached := w.subject.Probed && !w.subject.Unreached
	isCovered := t.Machine.Guest == nil && !slices.ContainsFunc(t.Services, locate.IsContainer) // by checkFirewall
	if isCovered || t.IsMachine() || slices.ContainsFunc(front.seen, observation.stopsClients) || wasReached {
		return
	}
	var last hop.Verdict
	for _, s := range t.Services {
		for _, p := range show.Only(front.portsInUse(&s), func(p services.Port) bool { return !p.OnlyLoopback() }) {
			if last = w.world.Visit(t, p, w.subject.Unreached); last.Obstacle == nil {
				w.addInFront(last, t, t) // one open port is enough
				return
			}
		}
	}
	if last.Obstacle != nil && t.Port.Number == 0 && !w.subject.Unreached {
		last.Obstacle.Doubtful = true // it may be meant only for a tunnel
	}
	w.addInFront(last, t, t)
}

// usesOldAddress is the break in a client whose server has moved.
func usesOldAddress(client locate.Target, verb string, server *locate.Machine, old netip.Addr) observation {
	clause := client.Name().Does(verb + " an address that " + server.Who + " no longer has")
	moved := hop.Moved(server.Host, old)
	o := observation{
		stage: impact.Network, state: Broken, target: client, text: clause.String(), clause: clause,
		detail: show.Sentence(moved), rows: []diagnosis.Row{{Label: diagnosis.ChangedRow, Text: moved}},
		next: fmt.Sprintf("Replace %s with %s in its configuration or in DNS, or give %s its old address.", old, server.Addresses[0], server.Who),
	}
	if f := server.GaveUp(old); f != nil {
		o.lastWorked = f.LastSeen
	}
	return o
}

// staleAddress observes a dependency whose server has moved since the client last reached it, or
// returns nil.
func (w *walk) staleAddress(d deps.Dependency, server *locate.Machine, v hop.Verdict) *observation {
	if server == w.target.Machine || d.Internal || len(server.Former) == 0 || len(server.Addresses) == 0 {
		return nil
	}
	client := locate.Target{Machine: w.target.Machine}
	if s := locate.Find(client.Machine.Known(), d.Client.Unit); s != nil {
		client.Services = []services.Service{*s}
	}
	for _, f := range server.Former {
		isStale, isRemembered := d.Address == f.Address, !d.LastSeen.IsZero()
		answered, asked := v.Neighbours[f.Address]
		isOpen := d.Basis == deps.Connection && !isRemembered && !d.Unanswered
		mayUse := isStale || isRemembered && d.LastSeen.Before(f.MissingSince)
		// Another device may have taken the address over.
		isAnswered := !d.Unanswered && (answered || w.subject.Answers)
		if !mayUse || isOpen || isAnswered {
			continue
		}
		isCertain := d.Unanswered || asked && (!isRemembered || !v.Neighbours[v.Destination])
		verb := show.Either(isCertain, "still connects to", "may still connect to")
		o := usesOldAddress(client, show.Either(d.Basis == deps.Resolver, "sends DNS queries to", verb), server, f.Address)
		o.state = show.Either(isCertain, Broken, Suspect)
		return &o
	}
	return nil
}

// checkResolver observes a failing client that bypasses the DNS server which most guests use.
func (w *walk) checkResolver() {
	m := w.target.Machine
	own, usual, ok := w.world.Graph().UnusualResolver(m.Subject)
	if ok && w.isFailing() && m.State == services.Running {
		w.add(observation{
			stage: impact.Network, state: Suspect, aboutDNS: true, outgoing: true,
			clause: m.NameOf("").Does(fmt.Sprintf("uses the DNS server %s, while most guests use %s", own, usual.Host)),
			detail: "That server may not know local names.", next: "Check the DNS server of " + m.Who + ".",
		})
	}
}
