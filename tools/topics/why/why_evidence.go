package why

import (
	"slices"

	"pvelens/tools/answer/evidence"
	"pvelens/tools/answer/logquote"
	"pvelens/tools/answer/trace"
	"pvelens/tools/collect/locate"
	"pvelens/tools/collect/logread"
	"pvelens/tools/collect/recent"
	"pvelens/tools/concurrent"
	"pvelens/tools/diagnosis"
	"pvelens/tools/model"
	"pvelens/tools/model/impact"
	"pvelens/tools/model/normal"
	"pvelens/tools/model/services"
	"pvelens/tools/model/uptime"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// addEvidence adds the logs and changes along the path, and returns those that bear on the trouble.
func (r *DiagnosisReport) addEvidence(w *TraceSource, t locate.Target, outcome trace.Outcome, asked []*uptime.Site) evidence.Evidence {
	facts := evidence.Facts{Subject: t, Outcome: outcome, Sites: asked, Examined: w.Examined, Hosts: w.Directory.Hosts(), Holders: w.Directory.Holders}
	machines := machinesOn(outcome)
	var unread []*locate.Machine
	concurrent.Together(
		func() {
			facts.Histories = concurrent.Each(w.searchedStops(t, outcome, asked), func(stop trace.Stop) evidence.History {
				return evidence.History{Stop: stop, History: recent.Read(w.Session.Isolated(), w.Inv, stop.Target.Machine.Host, stop.Target.Services...)}
			})
		},
		func() { unread = w.readSettings(&facts, machines) },
	)
	for _, history := range facts.Histories {
		for _, err := range history.Errors {
			reportFailure(w.Session, history.Target.Machine, session.Wrapf(err, "recent changes in %s", history.Target.Machine.Who))
		}
	}
	found := r.selectEvidence(w.Session, facts)
	if !found.Untroubled {
		w.GuardClues(found.Clues)
	}
	if len(facts.Histories) > 0 {
		r.addChanges(w.Session, facts.Histories[0], found.Leads)
	}
	for _, m := range machines {
		isRead := func(h evidence.History) bool { return h.Target.Machine == m && len(h.Errors) == 0 }
		if slices.Contains(unread, m) || m.State == services.Running && !slices.ContainsFunc(facts.Histories, isRead) {
			found.Unsearched = append(found.Unsearched, m.Who)
		}
	}
	return found
}

// machinesOn returns the machines of a path, each once.
func machinesOn(outcome trace.Outcome) (machines []*locate.Machine) {
	for _, stop := range outcome.StopsAndDependencies() {
		if m := stop.Target.Machine; m != nil && !slices.Contains(machines, m) {
			machines = append(machines, m)
		}
	}
	return machines
}

// readSettings adds the changes to routes and Proxmox settings. It returns the guests whose node did not show them all.
func (w *TraceSource) readSettings(facts *evidence.Facts, machines []*locate.Machine) (unread []*locate.Machine) {
	facts.Edits, facts.Settings = map[*locate.Machine][]normal.Edit{}, map[*locate.Machine][]recent.SettingChange{}
	for _, m := range machines {
		facts.Edits[m] = w.Directory.Edits(m)
		if m.Guest == nil {
			continue
		}
		var err error
		if facts.Settings[m], err = recent.Settings(w.Session.Isolated(), m.Guest, facts.Edits[m]); err != nil {
			unread = append(unread, m)
			if _, unreached := m.Guest.In.At(m.Node); unreached == nil { // otherwise that is reported already
				w.Session.Tolerate(m.Node, session.Wrapf(err, "the times of Proxmox VE's settings"))
			}
		}
	}
	return unread
}

// doubtAlteredSteps takes back the ok of each step that something has altered.
func (r *DiagnosisReport) doubtAlteredSteps(outcome trace.Outcome, found evidence.Evidence) {
	for i, step := range r.Path {
		parts := []trace.Part{{Stage: step.Stage}}
		if step.Stage == impact.Service || step.Stage == impact.Dependency {
			parts = show.Only(outcome.Fine, func(p trace.Part) bool { return p.Stage == step.Stage })
		}
		a := model.Find(found.Alterations, func(a evidence.Alteration) bool { return slices.ContainsFunc(parts, a.Affects) })
		if a != nil && step.State == trace.OK {
			r.Path[i].State, r.Path[i].Text = trace.Suspect, step.Text+"; changed "+a.Cite(outcome.Stops[0].Target.Machine)
		}
	}
}

// searchedStops returns one stop for each machine whose changes are read: that of the break, or else
// the subject's, and then others on the path. The choice is made before any log is read.
func (w *TraceSource) searchedStops(t locate.Target, outcome trace.Outcome, asked []*uptime.Site) (stops []trace.Stop) {
	const mostMachines = 5
	isFailing := outcome.Break != nil || logquote.ProbesOf(asked).SiteFails ||
		slices.ContainsFunc(asked, func(site *uptime.Site) bool { return site.HasBadCertificate(w.Session.Judged) })
	mayLogErrors := logread.Allowed(w.Session, t.Machine) == nil
	for _, stop := range append([]trace.Stop{{Target: outcome.Broken}}, outcome.StopsAndDependencies()...) {
		m := stop.Target.Machine
		if m == nil || m.State != services.Running {
			continue
		}
		isFirst := len(stops) == 0 && (m == t.Machine || m == outcome.Broken.Machine)
		if isFirst && stop.Target.IsMachine() {
			stop.Target.Services = show.Only(m.Known(), func(s services.Service) bool { return !s.Plumbing })
		}
		// A search in a VM starts Perl.
		isWorthIt := len(stops) > 0 && len(stops) < mostMachines && len(stop.Target.Services) > 0 &&
			(isFailing || !t.Answers && !stop.IsResolver || mayLogErrors && m.Kind != services.VM)
		switch i := slices.IndexFunc(stops, func(other trace.Stop) bool { return other.Target.Machine == m }); {
		case i < 0 && (isFirst || isWorthIt):
			stops = append(stops, stop)
		case i >= 0 && m != outcome.Broken.Machine:
			stops[i].Target.Services = slices.Concat(stops[i].Target.Services, stop.Target.Services)
			stops[i].IsResolver = stops[i].IsResolver && stop.IsResolver
		}
	}
	return stops
}

// addChanges lists the best leads, and at least one that concerns the service.
func (r *DiagnosisReport) addChanges(s *session.Session, first evidence.History, leads []diagnosis.Change) {
	const mostLeads = 8
	leads = show.Only(leads, func(c diagnosis.Change) bool {
		inRecent := c.Kind == recent.Packages && c.Machine.Kind == services.Node && !c.Related && s.Judged.Sub(c.At) < recentPeriod
		return !inRecent
	})
	if i := slices.IndexFunc(leads, func(c diagnosis.Change) bool { return c.Related }); i >= mostLeads {
		leads[mostLeads-1] = leads[i]
	}
	for _, c := range leads[:min(len(leads), mostLeads)] {
		r.Leads = append(r.Leads, trace.Change{At: show.At(c.At.Unix()), Who: c.Machine.Who, What: c.Text() + show.If(!c.After.IsZero(), ", at some time after "+show.At(c.After.Unix()))})
	}
	r.MoreLeads = len(leads) - len(r.Leads)
	for _, gap := range first.Gaps(first.Target.Services) {
		r.CannotSee = append(r.CannotSee, "Recent changes: "+show.Sentence(gap))
	}
}
