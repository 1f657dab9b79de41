package resident

import (
	"cmp"
	"encoding/json"
	"maps"
	"slices"
	"time"

	"pvelens/tools/ask"
	"pvelens/tools/estate"
	"pvelens/tools/history"
	"pvelens/tools/internal/collect/sitecheck"
	"pvelens/tools/internal/model/sitealert"
	"pvelens/tools/internal/model/uptime"
	"pvelens/tools/judge"
	"pvelens/tools/show"
)

// lookAtSites returns what the monitor knows of the sites, or nil if the profile cannot be opened.
func (m *monitor) lookAtSites() (look *history.Look) {
	m.readPauses()
	m.withSession(m.awake, func(s *ask.Session) {
		s.Recall(cmp.Or(m.inv, &ask.Inventory{})) // which says whom the owner has ignored or accepted
		j := m.Tools.Judge(s)
		look = &history.Look{SitesOnly: true, Findings: slices.Concat(m.outages(j), m.unwatchedSites(j), m.certificates(j))}
		s.Finish(&look.Answer)
		look.Complete = m.isWatching
		look.Observe(m.observeSites(j))
	})
	return look
}

func (m *monitor) changesAlerts(look *history.Look) bool {
	return !maps.Equal(siteAlertsOf(m.state), siteAlertsOf(look.After(m.state)))
}

// siteAlertsOf returns what is worth storing of each alert about a site. state may be nil.
func siteAlertsOf(state *history.Look) map[uptime.FindingID]string {
	alerts := map[uptime.FindingID]string{}
	for _, f := range cmp.Or(state, &history.Look{}).Findings {
		if uptime.IsSiteAlert(f.Code, f.Key) {
			text, _ := json.Marshal(history.Finding{ // it is plain data
				Finding: judge.Finding{Severity: f.Severity, Accepted: f.Accepted}, Outage: f.Outage, UnprovenSince: f.UnprovenSince,
			})
			alerts[uptime.FindingID{Code: f.Code, Key: f.Key}] = string(text) + show.If(f.State == history.StatePending, "pending")
		}
	}
	return alerts
}

func named(j judge.Judge, f judge.Finding) history.Finding {
	guest := estate.ThingOf(f.Subject).Guest()
	return history.Finding{Finding: f, Name: judge.Who(f.Subject, map[string]string{guest: j.GuestLabel(guest)})}
}

// withCode returns the findings of one code about sites, ready to be stored.
func withCode(j judge.Judge, code string, findings []judge.Finding) []history.Finding {
	own := show.Only(findings, func(f judge.Finding) bool { return f.Code == code && f.Key != "" })
	stored := show.Each(own, func(f judge.Finding) history.Finding { return named(j, f) })
	show.Scrub(stored)
	return stored
}

// outages returns the findings of the sites that are down, and those that explain them.
func (m *monitor) outages(j judge.Judge) []history.Finding {
	var sites []*uptime.Site
	reports, causes := map[string]uptime.Report{}, map[uptime.FindingID]history.Finding{}
	for _, w := range show.Only(m.sites, (*watched).isDown) {
		r := w.trouble.believed(m.open[w.URL] != nil)
		if r == nil {
			r = &reading{site: w.undiagnosed(), report: uptime.Report{Early: true, Blame: uptime.Blame{Symptom: w.trouble.symptom}}}
		}
		for _, f := range r.causes {
			causes[idOf(f.Finding)] = f
		}
		report := r.report
		report.Began = w.trouble.began
		show.Scrub(&report)
		sites, reports[w.URL] = append(sites, r.site), report
	}
	linked := withSiteFindings(j, sites, plainFindings(slices.Collect(maps.Values(causes))))
	findings := withCode(j, uptime.DownCode, linked)
	for i, f := range findings {
		findings[i].Outage = &uptime.Outage{Report: new(reports[f.Key])}
	}
	for _, f := range linked {
		if cause, ok := causes[idOf(f)]; ok {
			cause.Finding = f
			findings = append(findings, cause)
		}
	}
	return findings
}

func (m *monitor) expectsToWork(w *watched) bool {
	return !w.isExcused() && !m.paused.coverSite(w.diagnosed())
}

// unwatchedSites waits for a scan to end, since that may verify their addresses.
func (m *monitor) unwatchedSites(j judge.Judge) []history.Finding {
	var sites []*uptime.Site
	for _, w := range m.sites {
		if w.unwatched.IsConfirmed() && m.expectsToWork(w) && !m.scannedAt.Before(w.unwatched.First) {
			site := w.Site.AsProbed()
			site.Unwatched, site.NameFault = w.Site.Unwatched, ""
			sites = append(sites, site)
		}
	}
	return withCode(j, uptime.UnwatchedCode, withSiteFindings(j, sites, nil))
}

// certificates leaves out those of which a scan has already reported the file.
func (m *monitor) certificates(j judge.Judge) []history.Finding {
	var sites []*uptime.Site
	for _, w := range m.sites {
		isBrief := !w.badCertificate.First.IsZero() && !w.badCertificate.IsConfirmed() // as while a proxy starts
		if w.Certificate != "" && w.Certificate != uptime.Valid && !isBrief && m.expectsToWork(w) {
			sites = append(sites, w.Site)
		}
	}
	if len(sites) == 0 {
		return nil
	}
	known := cmp.Or(m.state, &history.Look{}).Findings
	if m.undelivered != nil {
		known = m.undelivered.look.Findings
	}
	others := show.Only(plainFindings(known), func(f judge.Finding) bool { return !uptime.IsSiteAlert(f.Code, f.Key) })
	return withCode(j, uptime.CertificateCode, withSiteFindings(j, sites, others))
}

// observeSites returns the signs of the sites that have an alert.
func (m *monitor) observeSites(j judge.Judge) history.Observation {
	hasAlert, signs, circumstances := map[string]bool{}, map[string][]string{}, map[string]sitealert.Circumstances{}
	for _, f := range cmp.Or(m.state, &history.Look{}).Findings {
		if !uptime.IsSiteAlert(f.Code, f.Key) {
			continue
		}
		hasAlert[f.Code] = true
		w, isIgnored := m.byURL[f.Key], j.Find(f.Code, "", f.Subject, "") == nil
		if isIgnored || slices.Contains(m.retired, f.Key) && (w == nil || w.Verdict == sitecheck.Idle) || w != nil && w.Verdict == sitecheck.Retired {
			signs[f.Code] = append(signs[f.Code], uptime.RetiredSign(f.Key))
		}
		if w != nil {
			signs[f.Code] = append(signs[f.Code], m.signsOf(w, f.Code, j.Now)...)
			circumstances[f.Key] = sitealert.Circumstances{
				WorksSince: cmp.Or(w.worksSince, j.Now),
				OnlyProxy:  w.Site.ShowsOnlyProxy() && w.isUnproven || w.Site.GetsOnlyHandshakes(),
				Reminds:    reminds(m.fleet) && m.expectsToWork(w) && (w.isDown() || w.unwatched.IsConfirmed()),
			}
		}
	}
	knowsAllSites := !m.scannedAt.IsZero() && !m.isPartial
	return history.Observation{
		Coverage: func(code, _ string) (bool, []string) { return knowsAllSites && hasAlert[code], nil },
		Near:     func(string, string, judge.Severity) bool { return false },
		Support:  func(code, _ string) history.Support { return history.Support{Present: signs[code]} },
		Site:     func(url string) sitealert.Circumstances { return circumstances[url] },
	}
}

// signsOf gives a scan a minute to look behind a proxy that answers again.
func (m *monitor) signsOf(w *watched, code string, date time.Time) []string {
	awaitsScan := w.isUnproven && w.At.Sub(w.backAt) < time.Minute
	if code != uptime.CertificateCode && (w.Verdict != sitecheck.Works || awaitsScan) {
		return []string{uptime.ListedSign(w.URL)}
	}
	return w.Site.Signs(date)
}
