package monitor

import (
	"slices"
	"time"

	"pvelens/tools/answer/conclusion"
	"pvelens/tools/history"
	"pvelens/tools/judge"
	"pvelens/tools/model"
	"pvelens/tools/model/impact"
	"pvelens/tools/model/services"
	"pvelens/tools/model/uptime"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// A reading is what a scan or a diagnosis has read about a site that is down or excused.
type reading struct {
	site   *uptime.Site
	report uptime.Report
	// causes are the other findings of its item.
	causes  []history.Finding
	picture picture
}

// A picture says which services were there at a time.
type picture struct {
	at time.Time
	// instances holds, by subject and unit, what tells a service from its replacement. It has only the
	// machines that were read, and no service that was stopped.
	instances map[string]map[string]string
}

func pictureOf(hosts []services.Host, at time.Time) picture {
	p := picture{at, map[string]map[string]string{}}
	for _, h := range hosts {
		isRead := h.Has(services.ProcessesPart) && (len(h.Runtimes) == 0 || h.Has(services.ContainersPart))
		if !isRead && h.State != services.Stopped && h.State != services.Paused {
			continue
		}
		p.instances[h.Subject] = map[string]string{}
		for _, s := range h.Services {
			if c := s.Container; c != nil && s.State != services.Stopped && s.State != services.Paused {
				p.instances[h.Subject][s.Unit] = c.ID
			}
		}
	}
	return p
}

// readingsOf returns the readings of the sites that are down or excused, by URL.
func readingsOf(sites []*uptime.Site, p picture) map[string]*reading {
	readings := map[string]*reading{}
	for _, site := range sites {
		if site.State() != uptime.Down && site.Excuse == "" && site.Starting == "" {
			continue
		}
		blame := uptime.Blame{Symptom: site.Symptom(), Tunnels: len(site.Explanation.Tunnels)}
		if e := site.Explanation; site.Cause != "" {
			blame.Depth, blame.Place = uptime.CauseKnown, uptime.Place{Subject: e.Subject, Unit: e.Unit}
			blame.IsAbsent = site.Stranded && site.Absence() != ""
			blame.Fault = show.If(isRootCause(e.Finding.Code), e.Finding.Code)
		}
		readings[site.URL()] = &reading{site: site, picture: p, report: uptime.Report{Cause: site.Cause, Blame: blame}}
	}
	return readings
}

// isRootCause reports whether a code, which may be "", says more than that a service or a machine is down.
func isRootCause(code string) bool {
	if code == "" || code == uptime.NoQuorumCode {
		return false
	}
	path := judge.RuleOf(code).Path
	return path.Effect != impact.Symptom && path.Scope != impact.Unit
}

// addCauses gives each reading the findings that share an item with its site.
func addCauses(readings map[string]*reading, findings []history.Finding) {
	byID := model.Index(findings, func(f *history.Finding) uptime.FindingID { return idOf(f.Finding) })
	for _, item := range judge.SiteOutages(plainFindings(findings)) {
		others := show.Only(item, func(f judge.Finding) bool { return !uptime.IsSiteAlert(f.Code, f.Key) })
		causes := show.Each(others, func(f judge.Finding) history.Finding { return *byID[idOf(f)] })
		for _, r := range readingsIn(item, readings) {
			r.causes = causes
		}
	}
}

func readingsIn(item []judge.Finding, readings map[string]*reading) []*reading {
	down := show.Only(item, func(f judge.Finding) bool { return f.Code == uptime.DownCode && readings[f.Key] != nil })
	return show.Each(down, func(f judge.Finding) *reading { return readings[f.Key] })
}

// groupAlike returns the readings of each item whose sites have one cause, to which logs and changes may add.
func groupAlike(findings []judge.Finding, readings map[string]*reading) (groups [][]*reading) {
	for _, item := range judge.SiteOutages(findings) {
		alike := readingsIn(item, readings)
		differs := func(r *reading) bool { return r.site.Cause != alike[0].site.Cause }
		if len(alike) > 0 && !alike[0].site.Explanation.IsEstablished && !slices.ContainsFunc(alike, differs) {
			groups = append(groups, alike)
		} else if len(alike) > 0 && alike[0].site.Explanation.WayOut != nil { // each server's log must confirm it
			groups = slices.AppendSeq(groups, slices.Chunk(alike, 1))
		}
	}
	return groups
}

// withSiteFindings adds the findings about some sites to those that may explain them.
func withSiteFindings(j judge.Judge, sites []*uptime.Site, others []judge.Finding) []judge.Finding {
	others = slices.Clone(others)
	own := judge.Sites(&judge.Target{Judge: j, Now: j.Now}, sites, judge.SiteFacts{Findings: others, Excuse: func(string) string { return "" }})
	return judge.Findings(slices.Concat(show.Each(others, show.Ptr), own)...)
}

// explain asks why about the first of some sites, which also reads recent changes and, if that is allowed,
// logs. It returns their readings with its answer, or as they were.
func (w Watcher) explain(s *session.Session, alike []*reading) []*reading {
	asked := alike[0].site
	answer, ok := w.Tools.Why(s.Isolated(), asked.URL())
	if !ok || s.Ctx.Err() != nil || answer.Kind != conclusion.Explained && answer.Kind != conclusion.Failing {
		return alike
	}
	next := model.ValueOr(answer.Next, judge.Remedy{})
	return show.Each(alike, func(r *reading) *reading {
		failsAtOtherPort := r.site.Front.FailsEarly() && r.site.Port != asked.Port && asked.Cause != "" // which may name its port
		if r.site.Predicate() != asked.Predicate() || failsAtOtherPort {
			return r
		}
		explained := *r
		report := &explained.report
		report.Sentence, report.CauseID, report.Explained = answer.SentenceFor(r.site.Label()), answer.CauseID, answer.HasLead
		report.Next, report.OffersRetirement = next.Advice, slices.ContainsFunc(next.Commands, retires)
		report.Blame.HasError, report.Error = answer.DecisiveError != "", show.If(s.Profile.AlertErrors, answer.DecisiveError)
		if answer.HasLead {
			report.Blame.Depth = max(report.Blame.Depth, uptime.LeadKnown)
		}
		return &explained
	})
}

func retires(c judge.Command) bool { return c.Host == "" && slices.Contains(c.Argv, "accept") }

// isOutdatedBy reports whether a container of the site's path has been started or replaced since the reading,
// or has gone.
func (r *reading) isOutdatedBy(p picture) bool {
	places := show.Each(r.site.Endpoints(), func(e *uptime.Endpoint) uptime.Place {
		return uptime.Place{Subject: e.Host.Subject, Unit: e.Service.Unit}
	})
	return p.at.After(r.picture.at) && slices.ContainsFunc(append(places, r.report.Blame.Place), func(at uptime.Place) bool {
		was, is := r.picture.instances[at.Subject], p.instances[at.Subject]
		return was != nil && is != nil && was[at.Unit] != is[at.Unit]
	})
}

// isBelievedWith reports whether the reading may be sent. An update also removes a container, so an absence
// counts only if a later picture shows it too.
func (r *reading) isBelievedWith(p picture) bool {
	const longestReplacement = 5 * time.Second
	blame := r.report.Blame
	wasReadAgain := p.instances[blame.Place.Subject] != nil || r.picture.instances[blame.Place.Subject] == nil
	return !blame.IsAbsent || wasReadAgain && p.at.Sub(r.picture.at) >= longestReplacement
}
