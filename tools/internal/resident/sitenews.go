package resident

import (
	"cmp"
	"maps"
	"slices"

	"pvelens/tools/ask"
	"pvelens/tools/estate"
	"pvelens/tools/history"
	"pvelens/tools/internal/model/sitealert"
	"pvelens/tools/internal/model/uptime"
	"pvelens/tools/judge"
	"pvelens/tools/show"
)

// siteNews words the state of the sites for an [Alerter]. It returns nil if the profile cannot be opened.
func (m *monitor) siteNews() (look *history.Look) {
	m.readPauses()
	m.withSession(m.awake, func(s *ask.Session) {
		s.Recall(cmp.Or(m.inv, &ask.Inventory{})) // which says whom the owner has ignored or accepted
		j := m.Tools.Judge(s)
		look = &history.Look{SitesOnly: true, Findings: slices.Concat(m.outages(j), m.unwatchedSites(j), m.certificates(j))}
		s.Finish(&look.Answer)
		look.Complete = m.isWatching
		sites := m.circumstances(j)
		look.Observe(history.Observation{Site: func(url string) sitealert.Circumstances { return sites[url] }})
	})
	return look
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
	for _, w := range show.Only(m.sites, (*watched).IsDown) {
		r := w.search.believed(w.HasAlert())
		if r == nil {
			r = &reading{site: w.undiagnosed(), report: uptime.Report{Early: true, Blame: uptime.Blame{Symptom: w.search.Symptom}}}
		}
		for _, f := range r.causes {
			causes[idOf(f.Finding)] = f
		}
		report := r.report
		report.Began = w.Trouble.Since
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
	return !w.IsExcused() && !m.paused.coverSite(w.diagnosed())
}

// unwatchedSites waits for a scan to end, since that may verify their addresses.
func (m *monitor) unwatchedSites(j judge.Judge) []history.Finding {
	var sites []*uptime.Site
	for _, w := range m.sites {
		if w.Unwatched.IsConfirmed() && m.expectsToWork(w) && !m.scannedAt.Before(w.Unwatched.First) {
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
		isBrief := !w.BadCertificate.First.IsZero() && !w.BadCertificate.IsConfirmed() // as while a proxy starts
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

// circumstances returns those of the sites that have an alert, by URL.
func (m *monitor) circumstances(j judge.Judge) map[string]sitealert.Circumstances {
	all := map[string]sitealert.Circumstances{}
	for _, f := range cmp.Or(m.state, &history.Look{}).Findings {
		if !uptime.IsSiteAlert(f.Code, f.Key) {
			continue
		}
		c, w := sitealert.Circumstances{KnowsAllSites: !m.scannedAt.IsZero() && !m.isPartial}, m.byURL[f.Key]
		if w != nil {
			c = w.Circumstances(j.Now)
			c.Reminds = c.Reminds && reminds(m.fleet) && m.expectsToWork(w)
		}
		if w == nil || w.Verdict == sitealert.Idle {
			c.IsRetired = slices.Contains(m.retired, f.Key)
		}
		if c.Ignored = all[f.Key].Ignored; j.Find(f.Code, "", f.Subject, "") == nil {
			c.Ignored = append(c.Ignored, f.Code)
		}
		all[f.Key] = c
	}
	return all
}
