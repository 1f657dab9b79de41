package trace

import (
	"cmp"
	"slices"
	"time"

	"pvelens/tools/collect/locate"
	"pvelens/tools/diagnosis"
	"pvelens/tools/model/impact"
	"pvelens/tools/model/services"
	"pvelens/tools/parse"
	"pvelens/tools/show"
)

func (o *observation) fault() diagnosis.Fault {
	origin := o.origin()
	f := diagnosis.Fault{
		Target: origin.culprit(), Relation: diagnosis.Itself, Stage: origin.stage, Role: show.Either(origin.symptom, diagnosis.Symptom, diagnosis.Cause),
		Clause: origin.located(), Brief: origin.brief, Rows: origin.rows, Problem: origin.cause, Next: origin.next, Began: origin.began, LastWorked: origin.lastWorked,
	}
	f.Guarded = origin.guarded
	f.AboutDNS, f.Marginal, f.Outgoing, f.OnlySlows = o.aboutDNS, o.marginal, o.outgoing, origin.onlySlows
	f.Follows, f.Client, f.Route, f.Obstacle, f.Accepted = o.follows, o.client, origin.route, origin.obstacle, origin.accepted
	f.Standing, f.DeadPort, f.IsTakenDown = origin.standing, o.deadPort, o.takenDown != ""
	f.Outside = cmp.Or(origin.outside, outsideOf(origin.cause))
	f.Hop, f.Produces, f.Device = show.Either(f.Outside == "", o.hop, diagnosis.TunnelHop), o.produces, origin.device
	if len(f.Rows) == 0 {
		f.Detail = origin.detail
	}
	if o.beyond != nil {
		f.Relation = show.Either(o.stage == impact.Proxy, diagnosis.InFront, diagnosis.Needed)
		f.Rows = slices.Concat(o.rows, f.Rows)
		f.Rows = f.Rows[max(0, len(f.Rows)-2):]
	}
	if c := origin.cause; c != nil {
		at, _ := c.Findings[0].FirstFailure()
		f.Began = cmp.Or(f.Began, at)
	}
	for _, s := range f.Target.Services {
		m := f.Target.Machine
		now, earlier := locate.Find(m.Services, s.Unit), locate.Find(m.Remembered.Services, s.Unit)
		if earlier != nil && (now == nil || now.State != services.Running) {
			f.LastWorked = cmp.Or(f.LastWorked, earlier.LastSeen)
		}
		isFailedDependency := f.Relation == diagnosis.Needed && f.Role == diagnosis.Symptom
		if isFailedDependency && now != nil && isUnhealthy(*now) && now.Sockets != nil {
			f.Marginal = f.Marginal || len(now.Sockets.Listening) > 0 // it may be only its health check that is broken
		}
		if now != nil && now.Container != nil && now.Container.State == parse.StateExited {
			f.Ended, _ = time.Parse(time.RFC3339, now.Container.FinishedAt) // zero if it is unknown
		}
	}
	return f
}

func (w *walk) faults(first *observation, outage *diagnosis.Outage) (f diagnosis.Faults) {
	if first != nil {
		f.Break = new(first.fault())
	}
	switch isProven := first != nil && (outage == nil || outage.IsDueTo(*f.Break, nil)); {
	case isProven && (f.Break.Stage == impact.Service || f.Break.Stage == impact.Dependency && !f.Break.Target.Overlaps(w.target)):
		f.Replacement = w.replacementOf(f.Break.Target)
	case isProven:
	case outage == nil || outage.FailingHop().Involves(diagnosis.Itself):
		f.Replacement = w.replacementOf(w.target)
	case outage.FailingHop().Involves(diagnosis.InFront) && len(w.target.Via) > 0:
		f.Replacement = w.replacementOf(w.target.Via[0].Proxy)
	}
	f.AllBreaks = show.Each(w.inState(Broken), (*observation).fault)
	f.OtherBreaks = diagnosis.Independent(f.AllBreaks, f.Break)
	f.Suspects = show.Each(w.inState(Suspect), (*observation).fault)
	return f
}

// A Part is a stage of the path, or a service at one.
type Part struct {
	Stage impact.Stage
	// Name is as short as possible.
	Name string
	// Of is set for a service or a dependency.
	Of locate.Target
}

// NameServer is the name of the part for a DNS server that listens. No lookup has been made there.
const NameServer = "DNS server"

// shortName is that of a guest without its host name.
func shortName(m *locate.Machine) string {
	if m.Guest == nil {
		return m.Who
	}
	return show.Guest(m.Guest.Type, m.VMID, "")
}

// fine returns what was seen to be in order.
func (w *walk) fine() (parts []Part) {
	m := w.target.Machine
	for _, part := range []Part{
		{Stage: impact.Proxy, Name: "proxy"}, {Stage: impact.Node, Name: cmp.Or(m.Node, m.Name)}, {Stage: impact.Guest, Name: shortName(m)},
		{Stage: impact.Network, Name: "network"}, {Stage: impact.Mounts, Name: "mounts"},
		{Stage: impact.Firewall, Name: show.Either(w.ownRulesPass, "firewall", "Proxmox firewall")},
	} {
		isOwnMachine := part.Stage == impact.Node || part.Stage == impact.Guest
		isBrokenBeyond := !isOwnMachine && slices.ContainsFunc(w.seen, func(o observation) bool {
			return o.state == Broken && o.origin().stage == part.Stage
		})
		if w.has(part.Stage, OK) && !w.has(part.Stage, Broken, Suspect, Unknown) && !isBrokenBeyond {
			parts = append(parts, part)
		}
	}
	for _, o := range w.inOrder() {
		if o.stage != impact.Service || !w.has(impact.Port, Broken) {
			parts = append(parts, show.Only(o.working, func(p Part) bool { return !w.hasFaultAsUpstream(p.Name) })...)
		}
	}
	return parts
}

func (w *walk) hasFaultAsUpstream(service string) bool {
	return slices.ContainsFunc(w.seen, func(o observation) bool {
		isNamed := func(s services.Service) bool { return show.ID(s.Name) == service }
		return o.stage == impact.Proxy && o.hop == diagnosis.UpstreamHop && o.beyond == nil && slices.ContainsFunc(o.target.Services, isNamed)
	})
}
