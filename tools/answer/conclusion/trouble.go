package conclusion

import (
	"cmp"
	"slices"
	"time"

	"pvelens/tools/answer/trace"
	"pvelens/tools/diagnosis"
	"pvelens/tools/judge"
	"pvelens/tools/model"
	"pvelens/tools/model/impact"
	"pvelens/tools/model/phrase"
	"pvelens/tools/model/services"
	"pvelens/tools/model/uptime"
	"pvelens/tools/parse/logtext"
	"pvelens/tools/show"
)

// A trouble is a diagnosis with the facts that its answer shows.
type trouble struct {
	Facts
	diagnosis.Result
	// errors is the step about the subject's fresh errors, or nil.
	errors *trace.Step
}

func (f Facts) trouble() trouble {
	errors := model.Find(f.Path, func(s trace.Step) bool { return s.Stage == impact.Log && s.State == trace.Broken })
	return trouble{f, diagnosis.Explain(diagnosis.Facts{
		Subject: f.Target, Outage: f.Outcome.Outage, Faults: f.Outcome.Faults, Clues: f.Evidence.Clues,
		IsMachine: f.isMachine(), IsSite: f.siteName() != "", Answers: len(f.answering()) > 0,
		Broken: show.Each(f.steps(trace.Broken), func(s trace.Step) impact.Stage { return s.Stage }),
	}), errors}
}

func (t trouble) exists() bool {
	if t.Outage != nil || t.Fault != nil || t.Reason != nil {
		return true
	}
	return t.errors != nil && !t.worksAnyway()
}

// worksAnyway reports whether the subject's errors have ended, or its site answers and they are not serious.
func (t trouble) worksAnyway() bool {
	hasEnded := func(last time.Time) bool { return t.Now.Sub(last) > logtext.ErrorsEndAfter }
	if t.respondent() != nil {
		return hasEnded(t.lastSeriousError())
	}
	if len(t.answering()) > 0 || t.passesHealthCheck() {
		return !slices.ContainsFunc(t.Lines, func(line diagnosis.Line) bool { return !hasEnded(line.Last) })
	}
	return t.Change == nil && !t.mayStillFail()
}

// mayStillFail judges by its log a subject that no probe has asked. It meets a failed request or a bad file
// only when it is used, so silence does not disprove those.
func (t trouble) mayStillFail() bool {
	mayLast := func(g logtext.Group) bool {
		fault := g.Latest.Mentions().Fault
		return g.Rank > logtext.Consequence || fault != 0 && !fault.IsOfConnection()
	}
	for _, q := range t.Evidence.Quotes {
		if q.Relation != diagnosis.Itself || !q.IsFresh() {
			continue
		}
		if q.Down || !q.Errors.HaveEnded(t.Now) || slices.ContainsFunc(q.Groups, mayLast) {
			return true
		}
	}
	return false
}

// lastSeriousError is zero unless the subject has logged a failed request, a crash or a fault of the system.
func (t trouble) lastSeriousError() (last time.Time) {
	for _, q := range t.Evidence.Quotes {
		for _, g := range q.Groups {
			fault := g.Latest.Mentions().Fault
			isOfSystem := fault != 0 && fault != logtext.NotFound && fault != logtext.NoFile
			isSerious := g.Severity >= logtext.Error && (g.Rank > logtext.Consequence || g.Severity == logtext.Fatal || isOfSystem)
			if q.Relation == diagnosis.Itself && isSerious && g.Last.After(last) {
				last = g.Last
			}
		}
	}
	return last
}

// despiteErrors answers for a site that works although its application logs errors.
func (t trouble) despiteErrors() Answer {
	own := show.Only(t.Lines, func(line diagnosis.Line) bool { return line.Relation == diagnosis.Itself })
	a := Answer{Kind: Suspect, Quotes: quotes(own, mostPerKind)}
	a.Sentence = phrase.Capitalise(t.standing()) + "; no break found, but " + t.errors.Clause.After(t.standingSubject()).String() + "."
	if t.afterChange() != "" {
		a.Sentence += " That began " + t.afterChange() + "."
	} else if t.Change != nil {
		a.addChange(*t.Change, t.Change.Cite(t.Target.Machine))
	}
	t.addOwnChanges(&a)
	return a
}

func (t trouble) isExplained() bool { return t.Certainty == diagnosis.Established }

// How much evidence an answer holds.
const (
	mostQuotes  = 3
	quoteBytes  = 230
	mostPerKind = 2
)

func (t trouble) answer() Answer {
	a := Answer{Kind: show.Either(t.isExplained(), Explained, Failing), Next: t.Next}
	wasChanged := t.Change != nil || t.Replacement != nil
	a.HasLead = t.Certainty >= diagnosis.Located || wasChanged || t.Lead != nil || t.Error != nil
	a.Sentence, a.CauseID = show.Join(" ", phrase.Capitalise(t.sentence()), t.sequel()), t.CauseID()
	if t.isAboutSite() {
		a.OfSite = show.Join(" ", t.ofSite(), t.sequelOfAlert())
	}
	a.toldChanges = !t.replacement().IsZero() && t.Replacement.IsOnlyChange
	if t.Lead != nil {
		a.stated = t.Lead.Clause
	} else if t.statesEffect() {
		a.stated = phrase.Whole(effectOf(*t.Fault))
	}
	if t.Error != nil {
		a.DecisiveError = t.Error.Gist.Clip(quoteBytes).String()
	}
	if t.Possible != nil {
		a.addFault(*t.Possible)
	}
	if b := t.Fault; b != nil {
		if f := model.Find(t.OfSites, func(f judge.Finding) bool { return b.IsAbsence && f.Key == t.Outage.Site.URL() }); f != nil {
			a.Next = new(*f.Remedy) // it has the command that retires the site
		}
		if needsRepairFirst := t.Reason != nil || t.Change != nil && t.Change.Applying != nil; !needsRepairFirst {
			t.offerStart(&a, *b)
		}
		if !t.statesFault() {
			a.add(string(b.Stage), t.clause().String())
		}
		if slices.ContainsFunc(t.Lines, func(line diagnosis.Line) bool { return line.OfRuntime }) && !hasStartObstacle(*b) {
			a.mention(b.Problem) // its detail says that this error is not shown
		} else {
			a.addFault(*b)
		}
		if b.Relation == diagnosis.Needed && len(b.Rows) == 0 {
			a.add(string(diagnosis.NeedsRow), t.need(*b))
		}
	}
	for _, m := range firstFew(t.Matches, mostPerKind) {
		a.add(string(m.Label), m.Text)
	}
	if t.Lead != nil && t.Lead.Obstacle != nil {
		a.addFault(*t.Lead)
	}
	for _, route := range firstFew(t.Outcome.Routes, mostPerKind) {
		a.add(string(diagnosis.RouteRow), show.If(!t.isExplained(), route))
	}
	a.add("state", t.state())
	t.addChanges(&a)
	t.addProbes(&a)
	if !t.isExplained() {
		a.addSuspects(t.Suspects)
	}
	if t.needsLogs() && t.LogAdvice != "" && !t.suggestsLogs() {
		a.addAdvice(t.LogAdvice)
	}
	a.Quotes = quotes(t.Lines, show.Either(t.isExplained(), mostPerKind, mostQuotes))
	for _, b := range t.Others {
		a.mention(b.Problem)
		a.OtherBreaks = append(a.OtherBreaks, Break{show.Sentence(b.Clause.String()), b.Advice()})
	}
	t.addOtherServices(&a)
	return a
}

// needsLogs reports whether a program fails for a reason that only its log would give.
func (t trouble) needsLogs() bool {
	if t.isExplained() || len(t.Lines) > 0 {
		return false
	}
	b := t.Fault
	if b == nil {
		return t.Outage != nil && !t.Outage.PrecedesRequest()
	}
	neverRanOrFailed := func(s services.Service) bool {
		return s.Container != nil && (s.Container.StartError != "" || s.Container.ManuallyStopped || s.State == services.Paused)
	}
	if b.IsAbsence || b.HasLocalReason() || b.Target.Machine.State != services.Running {
		return false
	}
	return len(b.Target.Services) > 0 && !slices.ContainsFunc(b.Target.Services, neverRanOrFailed)
}

// suggestsLogs reports whether the break's finding already says how to allow log access.
func (t trouble) suggestsLogs() bool {
	return t.Fault != nil && t.Fault.Problem != nil && t.Fault.Problem.Findings[0].Wording().SuggestsLogs
}

// addAdvice appends a sentence to the next step.
func (a *Answer) addAdvice(sentence string) {
	next := model.ValueOr(a.Next, judge.Remedy{})
	next.Advice = show.Join(" ", next.Advice, sentence)
	a.Next = &next
}

func (a *Answer) addFault(b diagnosis.Fault) {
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
	if a.toldChanges {
		a.add("detail", c.Findings[0].Wording().OwnDetail)
	} else {
		a.add("detail", c.Detail)
	}
	effects := c.Effects
	for _, f := range c.Findings {
		if f.Key != c.Key && f.Subject == c.Subject {
			effects = show.AppendOnce(slices.Clip(effects), cmp.Or(f.Summary, f.Message))
		}
	}
	a.addFew("related", show.Only(effects, func(text string) bool { return phrase.Whole(text) != a.stated }), mostPerKind)
	for _, lead := range firstFew(c.Leads, 1) {
		a.add("lead", lead)
	}
}

// need says how the subject depends on the machine of a fault.
func (t trouble) need(b diagnosis.Fault) string {
	links := show.Only(t.Outcome.DependsOn, func(l trace.Link) bool { return l.Subject == b.Target.Machine.Subject })
	if len(links) == 1 {
		return links[0].Who + ": " + links[0].Reason
	}
	return b.Target.String() + show.If(len(links) == 0, ", through another service")
}

func (t trouble) addChanges(a *Answer) {
	least := show.Either(t.isExplained(), diagnosis.OwnJustBefore, diagnosis.JustBefore)
	changes := show.Only(t.Changes, func(c diagnosis.Change) bool { return c.Tie >= least })
	if t.Outage != nil && t.Outage.Site.FailsByName() {
		changes = show.Only(t.Evidence.Leads, func(c diagnosis.Change) bool { return c.Tie >= least && c.Machine.ServesDNS() })
	}
	isOwnTrouble := t.Fault == nil && t.Reason == nil || t.Fault != nil && t.Fault.Stage == impact.Port && t.Fault.Relation == diagnosis.Itself
	if t.Outage == nil && isOwnTrouble && len(changes) == 0 {
		t.addOwnChanges(a)
	}
	for _, c := range firstFew(changes, mostPerKind) {
		a.addChange(c, c.Cite(t.Target.Machine))
	}
	t.addAlterations(a)
}

func (t trouble) addProbes(a *Answer) {
	if o := t.Outage; o != nil && !o.OfCertificate {
		// The sentence has a status, and "down" is enough beside a cause.
		isNew := o.Site.Front.Result.Status == 0 && !t.isExplained() && t.datesOutage() && t.hasOnset()
		response := show.If(isNew, "the site "+o.Predicate)
		if front := o.Site.Front; front.HasStandingRefusal() {
			response = "the site was last asked at " + at(front.Past.AskedAt) + "; after a refusal, the next request waits so that this computer is not banned"
		}
		a.add("probe", show.Join("; ", response, show.If(o.Site.State() == uptime.NeverUp, "no probe has seen the site work")))
	}
	var down []string
	for _, site := range t.Sites {
		for _, o := range diagnosis.Outages(site, t.Now) {
			switch {
			case t.Outage != nil && site == t.Outage.Site && o.OfCertificate == t.Outage.OfCertificate:
			case o.OfCertificate:
				a.OtherBreaks = append(a.OtherBreaks, Break{show.Sentence(o.String()), o.Next})
			default:
				down = append(down, site.Label())
			}
		}
	}
	a.add("also down", show.Few(down))
}

func quotes(lines []diagnosis.Line, most int) []Quote {
	lines = slices.Clone(firstFew(lines, most))
	if !slices.ContainsFunc(lines, func(line diagnosis.Line) bool { return line.Severity >= logtext.Error }) {
		show.Sort(lines, func(a, b diagnosis.Line) int { return a.Last.Compare(b.Last) }) // in the order of the log
	}
	return show.Each(lines, func(line diagnosis.Line) Quote {
		who := line.Writer.Machine.Name
		if len(line.Writer.Services) == 1 {
			who = line.Writer.Services[0].Name
		}
		if line.Relation == diagnosis.InFront { // it often runs the same program as its upstream
			who = "proxy"
		}
		return Quote{Who: cmp.Or(show.If(who != "", show.ID(who)), "log"), Text: line.Gist.Clip(quoteBytes).String()}
	})
}
