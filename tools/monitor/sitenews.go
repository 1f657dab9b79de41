package monitor

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"pvelens/tools/collect/inventory"
	"pvelens/tools/history"
	"pvelens/tools/history/sitealert"
	"pvelens/tools/judge"
	"pvelens/tools/model"
	"pvelens/tools/model/uptime"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// changedSites gives the ledger the verdicts of the trackers. If that changes an alert, it returns them in the
// form that an [Alerter] stores, and otherwise nil.
func (m *monitor) changedSites() (record *history.Look) {
	m.readPauses()
	m.forgetResolvedCauses()
	m.withSession(m.awake, func(s *session.Session) {
		inventory.Recall(s, cmp.Or(m.inv, &inventory.Inventory{})) // which says whom the owner has ignored or accepted
		j := m.Tools.Judge(s)
		down, reports, causes := m.outages(j)
		sites := m.circumstances(j)
		news := sitealert.News{
			At:            s.Judged.Truncate(time.Second),
			Failures:      slices.Concat(down, m.unwatchedSites(j), m.certificates(j)),
			Reports:       reports,
			Circumstances: func(f judge.Finding) sitealert.Circumstances { return sites[f.Key] },
		}
		isChanged, ended := m.ledger.IsChangedBy(news), m.endedNodeAlerts()
		if !isChanged && len(ended) == 0 {
			return
		}
		record = &history.Look{SitesOnly: true, Findings: append(forStorage(j, news), causes...)}
		s.Finish(&record.Answer)
		record.Complete = m.isWatching
		record.Observe(history.Observation{
			Site: func(url string) sitealert.Circumstances { return sites[url] },
			Coverage: func(code, place string) (bool, []string) {
				return ended[uptime.FindingID{Code: code, Subject: place}], nil
			},
		})
		if !isChanged && maps.Equal(m.alerts, openAlerts(record.After(m.state))) {
			record = nil
		}
	})
	return record
}

func forStorage(j judge.Judge, news sitealert.News) []history.Finding {
	return show.Each(news.Failures, func(f judge.Finding) history.Finding {
		stored := named(j, f)
		if show.Scrub(&stored.Name); f.Code == uptime.DownCode {
			stored.Outage = &uptime.Outage{Report: new(news.Reports[f.Key])}
		}
		return stored
	})
}

func named(j judge.Judge, f judge.Finding) history.Finding {
	guest := model.ThingOf(f.Subject).Guest()
	return history.Finding{Finding: f, Name: judge.Who(f.Subject, map[string]string{guest: j.GuestLabel(guest)})}
}

// withCode returns the sanitised findings of one code about sites.
func withCode(code string, findings []judge.Finding) []judge.Finding {
	own := show.Only(findings, func(f judge.Finding) bool { return f.Code == code && f.Key != "" })
	show.Scrub(own)
	return own
}

// outages returns the findings of the sites that are down, their diagnoses by URL, and the findings that explain them.
func (m *monitor) outages(j judge.Judge) ([]judge.Finding, map[string]uptime.Report, []history.Finding) {
	var sites []*uptime.Site
	reports, causes := map[string]uptime.Report{}, map[uptime.FindingID]history.Finding{}
	returning, withRedirects := m.returningSites(), m.linkedSites()
	for _, w := range show.Only(m.sites, func(w *watched) bool { return w.IsDown() && !m.awaitsMembers(w) }) {
		r := w.explanation(w.HasAlert())
		if r == nil || slices.Contains(returning, w.URL) {
			r = &reading{site: w.undiagnosed(), report: uptime.Report{Early: true, Blame: uptime.Blame{Symptom: w.search.Symptom}}}
		}
		for _, f := range r.causes {
			causes[idOf(f.Finding)] = f
		}
		report := r.report
		report.Began = w.Trouble.Since
		show.Scrub(&report)
		site := *r.site
		site.Referrers = withRedirects[w.URL].Referrers
		sites, reports[w.URL] = append(sites, &site), report
	}
	for _, lost := range m.members.findings { // a diagnosis does not list the guests and sites
		if _, isCause := causes[idOf(lost.Finding)]; isCause {
			causes[idOf(lost.Finding)] = lost
		}
	}
	linked := withSiteFindings(j, sites, plainFindings(slices.Collect(maps.Values(causes))))
	var explaining []history.Finding
	for _, f := range linked {
		if cause, ok := causes[idOf(f)]; ok {
			cause.Finding = f
			if m.inv != nil && len(m.inv.Clusters) == 1 { // a state that was saved without SSH lacks its name
				cause.Place = cmp.Or(cause.Place, history.Place(m.inv.Clusters[0].Name, f.Subject))
			}
			explaining = append(explaining, cause)
		}
	}
	return withCode(uptime.DownCode, linked), reports, explaining
}

func (m *monitor) expectsToWork(w *watched) bool {
	return !w.IsExcused() && !m.paused.coverSite(w.diagnosed())
}

// unwatchedSites waits for a scan to end, since that may verify their addresses.
func (m *monitor) unwatchedSites(j judge.Judge) []judge.Finding {
	var sites []*uptime.Site
	for _, w := range m.sites {
		if w.Unwatched.IsConfirmed() && m.expectsToWork(w) && !m.scannedAt.Before(w.Unwatched.First) && !m.isLostWithNode(w) {
			site := w.Site.AsProbed()
			site.Unwatched, site.NameFault = w.Site.Unwatched, ""
			sites = append(sites, site)
		}
	}
	return withCode(uptime.UnwatchedCode, withSiteFindings(j, sites, nil))
}

// certificates leaves out those of which a scan has already reported the file.
func (m *monitor) certificates(j judge.Judge) []judge.Finding {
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
	return withCode(uptime.CertificateCode, withSiteFindings(j, sites, others))
}

// circumstances returns those of the sites that have an alert, by URL.
func (m *monitor) circumstances(j judge.Judge) map[string]sitealert.Circumstances {
	all, returning := map[string]sitealert.Circumstances{}, m.returningSites()
	for _, alert := range m.ledger.Open {
		f := alert.Finding
		c, w := sitealert.Circumstances{KnowsAllSites: !m.scannedAt.IsZero() && !m.isPartial}, m.byURL[f.Key]
		if w != nil {
			c = w.Circumstances(j.Now)
			c.MayBeBack = c.MayBeBack && !slices.Contains(returning, f.Key)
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
