package why

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"pvelens/tools/answer/trace"
	"pvelens/tools/collect/locate"
	"pvelens/tools/collect/probes"
	"pvelens/tools/collect/routine"
	"pvelens/tools/collect/sitecheck"
	"pvelens/tools/collect/sites"
	"pvelens/tools/diagnosis"
	"pvelens/tools/judge"
	"pvelens/tools/model/impact"
	"pvelens/tools/model/uptime"
	"pvelens/tools/parse/routes"
	"pvelens/tools/show"
	"pvelens/tools/toolkit"
	"pvelens/tools/topics/watch"
)

// askSites probes the known sites that lead to a target. The text only selects among them.
// It also returns what was sent, unless the diagnosis is for an alert.
func (w *TraceSource) askSites(t locate.Target, text string) ([]*uptime.Site, uptime.Exchanges) {
	if !probes.AreOn(w.Session) {
		return nil, nil
	}
	var meant routes.Site
	if listed, ok := sites.FindListed(w.Session, text); ok {
		meant = listed.Site
	} else if len(t.Via) > 0 {
		meant = t.Via[0].Route.Site
		if request, ok := routes.ParseSite(text); ok && !t.Via[0].Route.IsNamed() {
			meant.Host = request.Host // a wildcard may have replaced the route of a watched site
		}
	} else {
		w.Directory.EnterProxiesOf(t.Machine)
	}
	choose := func(plan *sitecheck.Plan) []*uptime.Site { return sitesOf(plan, t, meant) }
	plan := w.PlanSites(choose)
	chosen := choose(plan)
	if len(chosen) > 0 {
		w.Session.Reading("the replies of " + show.Many(len(chosen), "site"))
	}
	if watch.OccasionOf(w.Session) == sitecheck.ForAlert {
		plan.Ask(w.Session, chosen, sitecheck.ForAlert)
		return chosen, nil
	}
	sent := plan.Inquire(w.Session, chosen)
	plan.RecallReferrers(chosen)
	AskRedirectTargets(w.Session, plan, chosen, w)
	return chosen, sent
}

// PlanSites reads every machine that a request for the chosen sites may reach, because that decides
// whether it may be sent.
func (w *TraceSource) PlanSites(choose func(*sitecheck.Plan) []*uptime.Site) *sitecheck.Plan {
	for {
		plan := sitecheck.New(w.Session, w.Inv, w.Directory.Hosts())
		chosen, entered := choose(plan), w.Directory.Entered()
		for _, site := range chosen {
			for _, e := range slices.Concat(plan.PathFrom(site.Front), site.Upstreams) {
				w.Enter(e.Host.Subject)
			}
		}
		if slices.ContainsFunc(chosen, (*uptime.Site).IsCutOff) { // the tunnel may have a replica anywhere
			w.Directory.ReadAllRoutes()
		}
		if w.Directory.Entered() == entered {
			return plan
		}
	}
}

func sitesOf(plan *sitecheck.Plan, t locate.Target, meant routes.Site) []*uptime.Site {
	for _, wanted := range []routes.Site{meant, meant.Root()} {
		if found := show.Only(plan.Sites, func(s *uptime.Site) bool { return s.Site == wanted }); len(found) > 0 {
			return found
		}
	}
	isTarget := func(e *uptime.Endpoint) bool {
		if t.Port.Number != 0 {
			return e.Addressee().Subject == t.Machine.Subject && int(e.Request.Address.Port()) == t.Port.Number
		}
		return e.Host.Subject == t.Machine.Subject && (t.IsMachine() || locate.Find(t.Services, e.Service.Unit) != nil)
	}
	if t.Port.Number != 0 {
		return show.Only(plan.Sites, func(s *uptime.Site) bool { return s.Front.Request.Name == "" && isTarget(s.Front) })
	}
	return show.Only(plan.Distinct(), func(s *uptime.Site) bool { return slices.ContainsFunc(s.Own(), isTarget) })
}

// explainSites diagnoses the sites as a scan does. It returns the worst outage, or nil, and the findings
// that need attention.
func (w *TraceSource) explainSites(asked []*uptime.Site, known []judge.Finding) (*trace.SiteTrace, []judge.Finding) {
	if len(asked) == 0 {
		return nil, nil
	}
	guests := slices.Collect(maps.Values(sites.Guests(w.Session, w.Inv)))
	work := routine.Find(w.Session, w.Inv, guests, w.Directory.Hosts())
	w.Explain(otherDeadEnds(asked), work.On)
	worst := w.Explain(asked, work.On)
	found := judge.Sites(&judge.Target{Judge: toolkit.JudgeOf(w.Session), Now: w.Session.Judged}, asked, judge.SiteFacts{Findings: slices.Clone(known), Excuse: work.On})
	return worst, show.Only(judge.Findings(found...), func(f judge.Finding) bool { return f.Severity != judge.Info })
}

// addSites puts the probes at the start of the path. One that fails is the break, unless the path has one.
func (r *DiagnosisReport) addSites(asked []*uptime.Site, now time.Time) {
	const mostSteps = 4 // after which a site that works gets none
	var steps []trace.Step
	add := func(site *uptime.Site, state trace.State, predicate, next string) {
		step := trace.Step{Stage: impact.Site, State: state, Text: site.Label() + " " + predicate}
		if h := site.Front.Host; state == trace.Broken && r.FirstBreak == nil {
			step.First = true
			r.FirstBreak = &trace.Break{Subject: h.Subject, Who: h.Who, Stage: impact.Site, Role: diagnosis.Symptom, What: show.Sentence(step.Text), Next: next}
		}
		steps = append(steps, step)
	}
	for _, site := range asked {
		row := site.Row(now)
		r.Sites, r.InProgress = append(r.Sites, row), cmp.Or(r.InProgress, site.Starting)
		switch row.State {
		case uptime.Down, uptime.NeverUp: // an outage
		case uptime.Up:
			if (row.Degraded || row.Slow) && !site.HasBadCertificate(now) {
				add(site, trace.Suspect, row.Note, "")
			} else if len(steps) < mostSteps {
				add(site, trace.OK, show.Join("; ", show.Join(" in ", site.Predicate(), row.ResponseTime()), site.UpstreamNote()), "")
			}
		case uptime.Reachable:
			add(site, trace.Unknown, row.Note, "")
		default:
			add(site, trace.Unknown, "was not checked: "+row.Note, "")
		}
		for _, o := range diagnosis.Outages(site, now) {
			response := show.Join("; ", o.Predicate, site.UpstreamNote(), show.If(row.State == uptime.NeverUp, "no probe has seen it work"))
			add(site, trace.Broken, show.Either(o.OfCertificate, o.Predicate, response), o.Next)
		}
		if past := site.Front.Past; row.Certificate == uptime.Expiring && (past.Fitted || past.Trusted) {
			certificate := "serves a certificate that " + row.CertificateNote
			add(site, trace.Suspect, certificate, "")
			r.PossibleCauses = append(r.PossibleCauses, site.Label()+" "+certificate+".")
		}
	}
	r.Path = append(steps, r.Path...)
}

func (r *DiagnosisReport) hasUncheckedSite() bool {
	return slices.ContainsFunc(r.Sites, func(s uptime.Row) bool { return s.State == uptime.Unknown })
}
