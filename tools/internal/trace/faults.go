package trace

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"pvelens/tools/internal/hop"
	"pvelens/tools/internal/locate"
	"pvelens/tools/internal/services"
	"pvelens/tools/judge"
	"pvelens/tools/show"
)

// A Fault is something on the path that is broken, or may be.
type Fault struct {
	// Target is where it is, and Relation what that is to the subject.
	Target   locate.Target
	Relation Relation
	Stage    Stage
	// Role is Cause or Symptom.
	Role Role
	// Clause names its machine, and can follow "because".
	Clause string
	// Detail holds sentences that explain it, if Rows do not.
	Detail string
	Rows   []Row
	// Problem is set if a finding describes it. Next is then the advice of its remedy.
	Problem *judge.RootCause
	Next    string
	// AboutDNS is set if it keeps the subject from resolving names.
	AboutDNS bool
	// Marginal is set if it need not stop the subject, and Outgoing if it is on the way to a dependency.
	Marginal, Outgoing bool
	// OnlySlows is set for load, which can explain a timeout but no other failure.
	OnlySlows bool
	// Began is when it first failed, and LastWorked when a scan last saw it work. Both can be zero.
	Began, LastWorked time.Time
}

// A Row is one line of evidence for a fault.
type Row struct {
	Label RowLabel
	Text  string
}

// A RowLabel says what a [Row] shows.
type RowLabel string

// The labels.
const (
	RouteRow    RowLabel = "route"
	ChangedRow  RowLabel = "changed"
	FirewallRow RowLabel = "firewall"
	NeedsRow    RowLabel = "needs"
)

func (o *observation) fault() Fault {
	origin := o.origin()
	f := Fault{
		Target: origin.culprit(), Relation: Itself, Stage: origin.stage, Role: show.Either(origin.symptom, Symptom, Cause),
		Clause: origin.located(), Rows: origin.rows, Problem: origin.cause, Next: origin.next, Began: origin.began, LastWorked: origin.lastWorked,
	}
	f.AboutDNS, f.Marginal, f.Outgoing, f.OnlySlows = o.aboutDNS, o.marginal, o.outgoing, origin.onlySlows
	if len(f.Rows) == 0 {
		f.Detail = origin.detail
	}
	if o.beyond != nil {
		f.Relation = show.Either(o.stage == Proxy, InFront, Needed)
		f.Rows = slices.Concat(o.rows, f.Rows)
		f.Rows = f.Rows[max(0, len(f.Rows)-2):]
	}
	if c := origin.cause; c != nil {
		at, _ := c.Findings[0].FirstFailure()
		f.Began = cmp.Or(f.Began, at)
		if c.Remedy != nil {
			f.Next = cmp.Or(f.Next, c.Remedy.Advice)
		}
	}
	for _, s := range f.Target.Services {
		m := f.Target.Machine
		now, earlier := locate.Find(m.Services, s.Unit), locate.Find(m.Remembered.Services, s.Unit)
		if earlier != nil && (now == nil || now.State != services.Running) {
			f.LastWorked = cmp.Or(f.LastWorked, earlier.LastSeen)
		}
	}
	return f
}

// located returns the observation as a clause that names its machine.
func (o *observation) located() string {
	m := o.target.Machine
	if o.clause != "" {
		return o.clause
	}
	if o.cause != nil {
		if rest, ok := strings.CutPrefix(o.text, o.cause.Who+": "); ok {
			return "on " + o.cause.Who + ", " + rest
		}
	}
	if strings.Contains(o.text, m.Who) || o.stage == Node && o.cause == nil {
		return o.text
	}
	where := show.Either(m.Guest == nil, "on ", "in ") + m.Who
	for _, s := range o.culprit().Services {
		for _, name := range []string{s.Unit, locate.Label(s), "container " + show.Quote(s.Name)} {
			if rest, ok := strings.CutPrefix(o.text, name+" "); ok {
				return locate.Label(s) + " " + where + " " + rest
			}
		}
	}
	return where + ", " + o.text
}

// breaks returns the first break, followed by those that would remain after its repair.
func (w *walk) breaks(first *observation) []Fault {
	if first == nil {
		return nil
	}
	found := []*observation{first}
	for _, o := range w.inOrder() {
		if o.state == Broken && !o.follows && !slices.ContainsFunc(found, o.mayFollowFrom) {
			found = append(found, o)
		}
	}
	return show.Each(found, (*observation).fault)
}

// mayFollowFrom reports whether another break could explain this one.
func (o *observation) mayFollowFrom(other *observation) bool {
	a, b := o.origin(), other.origin()
	switch {
	case a.cause != nil && b.cause != nil && SameProblem(*a.cause, *b.cause), a.located() == b.located():
		return true
	case a.target.Machine == b.target.Machine && a.obstacle != nil && b.obstacle != nil:
		return a.obstacle.Kind == b.obstacle.Kind && (a.obstacle.Kind == hop.Routing || a.obstacle.AtServer == b.obstacle.AtServer)
	case !a.symptom, a.cause != nil && a.cause.Findings[0].HasLocalReason():
		return false
	}
	return a.target.Machine == b.target.Machine || o.beyond == nil && other.stage != Proxy
}

func (w *walk) suspects() []Fault {
	return show.Each(show.Only(w.inOrder(), func(o *observation) bool { return o.state == Suspect }), (*observation).fault)
}

// fine names what was seen to be in order.
func (w *walk) fine() (names []string) {
	isFine := func(stage Stage) bool { return w.has(stage, OK) && !w.has(stage, Broken, Suspect, Unknown) }
	m := w.target.Machine
	for _, part := range []struct {
		stage Stage
		name  string
	}{{Proxy, "the proxy"}, {Node, cmp.Or(m.Node, m.Name)}, {Guest, m.Who}, {Network, "the network"}, {Firewall, "the firewall"}, {Mounts, "mounts"}} {
		isBrokenBeyond := slices.ContainsFunc(w.seen, func(o observation) bool {
			return o.state == Broken && o.origin().stage == part.stage && part.stage != Node && part.stage != Guest
		})
		if isFine(part.stage) && !isBrokenBeyond {
			names = append(names, part.name)
		}
	}
	for _, o := range w.inOrder() {
		if o.stage != Service || !w.has(Port, Broken) {
			for _, name := range o.working {
				names = show.AppendOnce(names, name)
			}
		}
	}
	return names
}
