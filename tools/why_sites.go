package tools

import (
	"slices"
	"time"

	"pvelens/tools/internal/conclusion"
	"pvelens/tools/internal/locate"
	"pvelens/tools/internal/routes"
	"pvelens/tools/internal/sitecheck"
	"pvelens/tools/internal/sites"
	"pvelens/tools/internal/trace"
	"pvelens/tools/internal/uptime"
	"pvelens/tools/show"
)

const mostDiagnosedSites = 4

// askSites probes the known sites that lead to a target. The text only selects among them.
func (w *traceSource) askSites(t locate.Target, text string) []*uptime.Site {
	if !w.s.Probing() {
		return nil
	}
	var meant routes.Site
	if listed, ok := sites.FindListed(w.s, text); ok {
		meant = listed.Site
	} else if len(t.Via) > 0 {
		meant = t.Via[0].Route.Site
	} else {
		w.directory.EnterProxiesOf(t.Machine)
	}
	for { // until all that a request may reach has been read
		plan := sitecheck.New(w.s, w.inv, w.directory.Hosts())
		chosen, entered := sitesOf(plan, t, meant), w.directory.Entered()
		chosen = chosen[:min(len(chosen), mostDiagnosedSites)]
		for _, site := range chosen {
			for _, e := range slices.Concat(plan.PathFrom(site.Front), site.Upstreams) {
				w.Enter(e.Host.Subject)
			}
		}
		if w.directory.Entered() == entered {
			plan.Ask(w.s, chosen, sitecheck.Diagnosis)
			return chosen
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
			return e.Host.Subject == t.Machine.Subject && int(e.Request.Address.Port()) == t.Port.Number
		}
		return e.Host.Subject == t.Machine.Subject && (t.IsMachine() || locate.Find(t.Services, e.Service.Unit) != nil)
	}
	if t.Port.Number != 0 {
		return show.Only(plan.Sites, func(s *uptime.Site) bool { return s.Front.Request.Name == "" && isTarget(s.Front) })
	}
	return show.Only(plan.Distinct(), func(s *uptime.Site) bool {
		return slices.ContainsFunc(s.Upstreams, isTarget) || len(s.Upstreams) == 0 && isTarget(s.Front)
	})
}

func wasAsked(s *uptime.Site) bool { return s.Front.WasAsked() }

func isDown(s *uptime.Site) bool { return s.State() == uptime.Down || s.State() == uptime.NeverUp }

// withProbes tells the trace what the probes of a target have shown.
func withProbes(t locate.Target, asked []*uptime.Site) locate.Target {
	t.Probed, t.Failing = slices.ContainsFunc(asked, wasAsked), slices.ContainsFunc(asked, isDown)
	t.Unreached = slices.ContainsFunc(asked, func(s *uptime.Site) bool { return s.Front.IsShielded() && (len(t.Via) > 0 || len(s.Upstreams) == 0) })
	t.Answers = t.Probed && !slices.ContainsFunc(asked, func(s *uptime.Site) bool { return s.State() != uptime.Up || s.Front.HasClientError() })
	return t
}

// addSites puts the probes at the start of the path. One that fails is the break, unless the path has one.
func (r *DiagnosisReport) addSites(asked []*uptime.Site, now time.Time) {
	var steps []trace.Step
	add := func(site *uptime.Site, state trace.State, predicate, next string) {
		step := trace.Step{Stage: trace.Site, State: state, Text: site.Label() + " " + predicate}
		if h := site.Front.Host; state == trace.Broken && r.FirstBreak == nil {
			step.First = true
			r.FirstBreak = &trace.Break{Subject: h.Subject, Who: h.Who, Stage: trace.Site, Role: trace.Symptom, What: show.Sentence(step.Text), Next: next}
		}
		steps = append(steps, step)
	}
	for _, site := range asked {
		row := site.Row(now)
		r.Sites = append(r.Sites, row)
		switch row.State {
		case uptime.Down, uptime.NeverUp: // an outage
		case uptime.Up:
			add(site, trace.OK, show.Join("; ", show.Join(" in ", site.Predicate(), row.ResponseTime()), site.UpstreamNote()), "")
		case uptime.Reachable:
			add(site, trace.Unknown, row.Note, "")
		default:
			add(site, trace.Unknown, "was not checked: "+row.Note, "")
		}
		for _, o := range conclusion.Outages(site, now) {
			response := row.Note + show.If(row.State == uptime.NeverUp, "; no probe has seen it work")
			add(site, trace.Broken, show.Either(o.OfCertificate, o.Predicate, response), o.Next)
		}
		if conclusion.CertificateOf(site, now) == uptime.Expiring {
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
