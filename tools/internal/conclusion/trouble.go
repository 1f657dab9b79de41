package conclusion

import (
	"cmp"
	"slices"

	"pvelens/tools/estate"
	"pvelens/tools/internal/evidence"
	"pvelens/tools/internal/locate"
	"pvelens/tools/internal/logtext"
	"pvelens/tools/internal/services"
	"pvelens/tools/internal/trace"
	"pvelens/tools/internal/uptime"
	"pvelens/tools/judge"
	"pvelens/tools/show"
)

// A trouble is the failure that the sentence is about. Any of its pointers can be nil.
type trouble struct {
	Facts
	outage *Outage
	fault  *trace.Fault
	// join establishes a cause that the path alone does not.
	join *evidence.Join
	// change is the failing service's own and came just before, but is not known to be the cause.
	change *evidence.Change
	// errors is the step about the subject's fresh errors.
	errors *trace.Step

	otherOutages []Outage
	otherFaults  []trace.Fault
}

func (f Facts) trouble() trouble {
	t := trouble{Facts: f, otherFaults: f.Outcome.Breaks}
	var outages []Outage
	for _, site := range f.Sites {
		outages = append(outages, Outages(site, f.Now)...)
	}
	if len(outages) > 0 {
		i := max(0, slices.IndexFunc(outages, func(o Outage) bool { return slices.ContainsFunc(f.Outcome.Breaks, o.mayFollowFrom) }))
		t.outage, t.otherOutages = &outages[i], slices.Concat(outages[:i], outages[i+1:])
	}
	fits := func(b trace.Fault) bool { return t.outage == nil || t.outage.mayFollowFrom(b) }
	if breaks := f.Outcome.Breaks; slices.ContainsFunc(breaks, fits) {
		i := slices.IndexFunc(breaks, fits)
		t.fault, t.otherFaults = &breaks[i], slices.Concat(breaks[:i], breaks[i+1:])
	}
	if steps := f.steps(trace.Broken, trace.Log); len(steps) > 0 {
		t.errors = &steps[0]
	}
	if t.isExplained() || t.evidenceIsAboutAnother() {
		return t
	}
	t.join = estate.Find(f.Evidence.Joins, func(j evidence.Join) bool {
		explainsOnlyFault := t.isUnlinked() && j.Writer.Machine == t.fault.Target.Machine && sharesService(j.Writer, t.fault.Target)
		return j.Cause != "" && t.concerns(j.Writer.Machine) && !explainsOnlyFault
	})
	if t.join != nil && t.isUnlinked() {
		t.fault, t.otherFaults = nil, f.Outcome.Breaks
	}
	if t.join == nil && (t.outage == nil || !t.outage.precedesRequest()) {
		t.change = estate.Find(f.Evidence.Changes, func(c evidence.Change) bool { return c.Tie >= evidence.OwnJustBefore && t.concerns(c.Machine) })
	}
	return t
}

func (t trouble) exists() bool {
	return t.outage != nil || t.fault != nil || t.join != nil || t.errors != nil
}

func (t trouble) isExplained() bool {
	return t.join != nil || t.fault != nil && t.fault.Role == trace.Cause && !t.isUnlinked()
}

// isUnlinked reports whether there are an outage and a fault, but nothing shows that they belong together.
func (t trouble) isUnlinked() bool {
	if t.outage == nil || t.fault == nil {
		return false
	}
	return t.mayBeHarmless() || t.outage.leavesOpen(*t.fault) || t.hasSeveralApplications() && !t.outage.passesThrough(*t.fault)
}

// mayBeHarmless reports whether the fault is in something that many services work without, such as
// DNS, and no error of another program points to it. A database that cannot write is never harmless.
func (t trouble) mayBeHarmless() bool {
	b := t.fault
	return b.Marginal && (b.AboutDNS || b.Stage != trace.Mounts) && !slices.ContainsFunc(t.Evidence.Lines, func(line evidence.Line) bool {
		isNamed := func(s services.Service) bool {
			return line.Gist.Names(s.Name) || s.Container != nil && s.Container.Service != "" && line.Gist.Names(s.Container.Service)
		}
		isOfClient := line.Relation == trace.Itself || line.Relation == trace.InFront
		return isOfClient && (b.AboutDNS && line.Gist.Mentions().Fault == logtext.Unresolved || slices.ContainsFunc(b.Target.Services, isNamed))
	})
}

// hasSeveralApplications reports whether the path covers more than what one site needs.
func (t trouble) hasSeveralApplications() bool {
	m := t.Target.Machine
	return t.isMachine() && (len(t.Sites) > 1 || m.Guest == nil || len(m.Runtimes) > 0)
}

// evidenceIsAboutAnother reports whether the logs and changes were chosen for a break that does not
// explain the outage.
func (t trouble) evidenceIsAboutAnother() bool { return t.fault == nil && len(t.otherFaults) > 0 }

// concerns reports whether something in a machine could be the reason for the trouble.
func (t trouble) concerns(m *locate.Machine) bool {
	if t.isUnlinked() {
		return m == t.Target.Machine
	}
	if t.fault == nil && m != nil && t.outage != nil && t.outage.endsAtProxy() {
		return m.Subject == t.outage.Site.Front.Host.Subject
	}
	return t.fault == nil || m == nil || m.Subject == t.fault.Target.Machine.Subject
}

// How much evidence an answer holds.
const (
	mostQuotes  = 3
	quoteBytes  = 230
	mostPerKind = 2
)

func (t trouble) answer() Answer {
	a := Answer{Kind: show.Either(t.isExplained(), Explained, Failing), Next: t.next()}
	var statesFault bool
	a.Sentence, statesFault = t.sentence()
	if b := t.fault; b != nil {
		a.add(string(b.Stage), show.If(!statesFault, t.clause()))
		a.addFault(*b)
		if b.Relation == trace.Needed && len(b.Rows) == 0 {
			a.add(string(trace.NeedsRow), t.need(*b))
		}
	}
	for _, j := range firstFew(t.Evidence.Joins, mostPerKind) {
		isStray := j.Cause == "" && len(t.Evidence.Lines) > 0 && !slices.ContainsFunc(t.Evidence.Lines, t.isSupportedBy) // its line is not shown
		a.add(j.Label, show.If(!isStray && !repeats(j.Fact, a.Sentence), j.Fact))
	}
	t.addChanges(&a)
	t.addProbes(&a)
	if !t.isExplained() {
		a.addSuspects(t.suspects())
	}
	a.Quotes = quotes(show.Only(t.Evidence.Lines, t.isSupportedBy), show.Either(t.isExplained(), mostPerKind, mostQuotes))
	for _, b := range t.otherFaults {
		a.mention(b.Problem)
		a.OtherBreaks = append(a.OtherBreaks, Break{show.Sentence(b.Clause), b.Next})
	}
	return a
}

func (a *Answer) addFault(b trace.Fault) {
	for _, row := range b.Rows {
		a.add(string(row.Label), row.Text)
	}
	a.add("detail", b.Detail)
	if b.Problem != nil {
		a.addProblem(*b.Problem)
	}
}

// addProblem adds what a finding says beyond its summary.
func (a *Answer) addProblem(c judge.RootCause) {
	a.mention(&c)
	a.add("detail", c.Detail)
	effects := c.Effects
	for _, f := range c.Findings {
		if f.Key != c.Key && f.Subject == c.Subject {
			effects = show.AppendOnce(slices.Clip(effects), cmp.Or(f.Summary, f.Message))
		}
	}
	for _, text := range firstFew(effects, mostPerKind) {
		a.add("related", text)
	}
	for _, lead := range firstFew(c.Leads, 1) {
		a.add("lead", lead)
	}
}

// need says how the subject depends on the machine of a fault.
func (t trouble) need(b trace.Fault) string {
	links := show.Only(t.Outcome.DependsOn, func(l trace.Link) bool { return l.Subject == b.Target.Machine.Subject })
	if len(links) == 1 {
		return links[0].Who + ": " + links[0].Reason
	}
	return b.Target.String() + show.If(len(links) == 0, ", through another service")
}

// addChanges shows a change without a tie only if nothing else is known.
func (t trouble) addChanges(a *Answer) {
	least := show.Either(t.isExplained(), evidence.OwnJustBefore, evidence.JustBefore)
	changes := show.Only(t.Evidence.Changes, func(c evidence.Change) bool { return c.Tie >= least })
	if t.outage != nil && t.outage.Site.FailsByName() {
		changes = show.Only(t.Evidence.Leads, func(c evidence.Change) bool { return c.Tie >= evidence.JustBefore && servesDNS(c.Machine) })
	} else if len(changes) == 0 && !t.isExplained() && t.start().Precision != evidence.Exact {
		changes = firstFew(t.Evidence.Changes, 1)
	}
	for _, c := range firstFew(changes, mostPerKind) {
		a.add(string(trace.ChangedRow), at(c.At)+show.If(c.Machine != t.Target.Machine, " in "+c.Machine.Who)+", "+c.Text())
	}
}

func servesDNS(m *locate.Machine) bool {
	const port = 53
	return slices.ContainsFunc(m.Services, func(s services.Service) bool {
		return slices.ContainsFunc(s.Ports, func(p services.Port) bool { return p.Number == port && !p.OnlyLoopback() })
	})
}

func (t trouble) addProbes(a *Answer) {
	if o := t.outage; o != nil && !o.OfCertificate {
		// The sentence has a status, and "down" is enough beside a cause.
		isNew := o.Site.Front.Result.Status == 0 && !t.isExplained() && !repeats(o.Predicate, a.Sentence)
		response := show.If(isNew, "the site "+o.Predicate)
		a.add("probe", show.Join("; ", response, o.Site.UpstreamNote(), show.If(o.Site.State() == uptime.NeverUp, "no probe has seen the site work")))
	}
	var down []string
	for _, o := range t.otherOutages {
		if o.OfCertificate {
			a.OtherBreaks = append(a.OtherBreaks, Break{show.Sentence(o.String()), o.Next})
		} else {
			down = append(down, o.Site.Label())
		}
	}
	a.add("also down", show.Few(down))
}

// isSupportedBy is false for a line that cannot add to a cause which was found without logs.
func (t trouble) isSupportedBy(line evidence.Line) bool {
	switch b := t.fault; {
	case t.join != nil:
		return true
	case t.outage != nil && t.outage.endsAtProxy() && line.Writer.Machine.Subject != t.outage.Site.Front.Host.Subject:
		return false
	case b == nil:
		return t.outage == nil || !t.outage.explainsItself()
	case !t.isExplained():
		return true
	case b.Stage == trace.Proxy, b.Stage == trace.Network, b.Stage == trace.Firewall:
		return false
	default:
		return line.Relation == trace.Itself || t.concerns(line.Writer.Machine) && (b.Target.IsMachine() || sharesService(line.Writer, b.Target))
	}
}

func sharesService(a, b locate.Target) bool {
	return slices.ContainsFunc(a.Services, func(s services.Service) bool { return locate.Find(b.Services, s.Unit) != nil })
}

func quotes(lines []evidence.Line, most int) []Quote {
	lines = slices.Clone(firstFew(lines, most))
	if !slices.ContainsFunc(lines, func(line evidence.Line) bool { return line.Severity >= logtext.Error }) {
		slices.SortStableFunc(lines, func(a, b evidence.Line) int { return a.Last.Compare(b.Last) }) // in the order of the log
	}
	return show.Each(lines, func(line evidence.Line) Quote {
		who := line.Writer.Machine.Name
		if len(line.Writer.Services) == 1 {
			who = line.Writer.Services[0].Name
		}
		if line.Relation == trace.InFront { // it often runs the same program as its upstream
			who = "proxy"
		}
		return Quote{Who: cmp.Or(show.If(who != "", show.ID(who)), "log"), Text: line.Gist.Clip(quoteBytes).String()}
	})
}

func (t trouble) next() *judge.Remedy {
	lead := estate.Find(t.Evidence.Joins, func(j evidence.Join) bool { return j.Next != "" && t.concerns(j.Writer.Machine) })
	switch {
	case t.join != nil && t.join.Next != "":
		return advice(t.join.Next)
	case t.fault != nil && (t.fault.Role == trace.Cause || hasReason(*t.fault)):
		return remedyOf(*t.fault)
	case lead != nil && !t.evidenceIsAboutAnother():
		return advice(lead.Next)
	case t.change != nil && t.fault != nil && !t.isUnlinked() && len(t.fault.Target.Services) == 1:
		return advice("Check that change or undo it, then restart " + locate.Label(t.fault.Target.Services[0]) + ".")
	case t.change != nil:
		return advice("Check that change or undo it, then restart the service.")
	case t.fault != nil:
		return remedyOf(*t.fault)
	case t.outage != nil && (t.errors == nil || t.outage.precedesRequest()):
		return advice(t.outage.Next)
	}
	return advice("Start with the first quoted error.")
}

// hasReason reports whether a symptom says what kind of fault is behind it.
func hasReason(b trace.Fault) bool { return b.Problem != nil && b.Problem.Findings[0].HasLocalReason() }
