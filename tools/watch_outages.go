package tools

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"pvelens/tools/ask"
	"pvelens/tools/estate"
	"pvelens/tools/history"
	"pvelens/tools/internal/answer/conclusion"
	"pvelens/tools/internal/collect/glance"
	"pvelens/tools/internal/collect/routine"
	"pvelens/tools/internal/collect/sitecheck"
	"pvelens/tools/internal/model/services"
	"pvelens/tools/internal/model/timeline"
	"pvelens/tools/internal/model/tunnels"
	"pvelens/tools/internal/model/uptime"
	"pvelens/tools/judge"
	"pvelens/tools/scan"
	"pvelens/tools/show"
)

// An alertScan is a scan whose findings become alerts. Beyond the checks, it explains new outages as why
// does, adds those that only the monitor's probes have seen, and holds back what is paused or too young.
type alertScan struct {
	before *history.Look
	// patrol is nil unless a monitor runs. isConfirmed then says whether an outage has lasted long enough.
	patrol      *sitecheck.Patrol
	isConfirmed func(*uptime.Site) bool
}

// scannedSites is a scan, with what it has seen of the sites.
type scannedSites struct {
	look         *history.Look
	observations []timeline.Observation
	// isPartial is set if it could not ask the sites as usual.
	isPartial bool
	// withheld lists the sites whose outages were held back, and withheldAt is when.
	withheld   []string
	withheldAt time.Time
	// unsettled is set if routine work or a start excuses an outage, or its diagnosis got no turn. hasYoung
	// is set if one has only just begun.
	unsettled, hasYoung bool
	// running is nil unless a monitor runs.
	running *glance.Watch
}

func (a alertScan) scan(s *ask.Session, in watchIn) (*scannedSites, error) {
	run, err := runChecksForAlerts(s, in.Deep)
	if err != nil {
		return nil, err
	}
	scanned := a.amend(s, run)
	if a.patrol != nil {
		scanned.running = glance.Of(run.Hosts, s.Judged)
	}
	return scanned, nil
}

// withoutChecks reports only what the probes have seen. It reads no more than routine work needs.
func (a alertScan) withoutChecks(s *ask.Session, _ watchIn) (*scannedSites, error) {
	const longest = 5 * time.Second
	brief := s.Isolated()
	var cancel context.CancelFunc
	brief.Ctx, cancel = context.WithTimeout(s.Ctx, longest)
	defer cancel()
	inv, _ := brief.InventoryIfAny(ask.NeedConfigs | ask.NeedHA) // without it, nothing is excused
	inv = cmp.Or(inv, &ask.Inventory{})
	var guests []*ask.Place
	for _, c := range inv.Clusters {
		guests = append(guests, inv.Places(c)...)
	}
	s.Miss("", ask.Errorf(show.Timeout, "only the sites were checked"))
	result := &scan.Result{Inv: inv, Guests: inventoryGuests(inv), Work: routine.Find(brief, inv, guests, nil)}
	scanned := a.amend(s, &checkRun{Result: result, values: newMeasurements(judgeOf(s))})
	scanned.look.Shutdowns = cmp.Or(a.before, &history.Look{}).Shutdowns
	return scanned, nil
}

func (a alertScan) amend(s *ask.Session, run *checkRun) *scannedSites {
	var sites, unread []*uptime.Site
	if run.Plan != nil {
		sites = run.Plan.Distinct()
	}
	if a.patrol != nil && !slices.ContainsFunc(run.Findings, func(f judge.Finding) bool { return f.Code == "SITES_UNREACHABLE" }) {
		unread = a.patrol.Unread(run.Plan)
		run.Findings = withUnreadSites(s, run.Result, unread)
		sites = slices.Concat(unread, show.Only(sites, func(site *uptime.Site) bool { return siteAt(unread, site.URL()) == nil }))
	}
	quiet, withheldAt := a.quietFor(s, run.Result, sites), s.Now()
	run.Findings = quiet.kept
	reports, isUnfinished := a.reportsOn(s, run.Findings, sites, unread)
	if a.patrol != nil {
		a.patrol.Adopt(run.Plan, unread)
	}
	scanned := &scannedSites{
		isPartial: run.Plan.IsPartial() && s.Probing(), unsettled: isUnfinished,
		withheld: quiet.sites, withheldAt: withheldAt, hasYoung: quiet.hasYoung,
	}
	for _, site := range sites {
		// An outage that is held back has no diagnosis yet, because it may turn out to be a reboot.
		scanned.observations = append(scanned.observations, quiet.observe(site, site.Row(s.Judged), diagnosisOf(site, run.Findings, reports[site.URL()], quiet.sites)))
		scanned.unsettled = scanned.unsettled || isExcusedForNow(site, run.Work)
	}
	isConnecting := func(p tunnels.Passage) bool { return p.State == services.TunnelConnecting }
	scanned.unsettled = scanned.unsettled || slices.ContainsFunc(tunnels.All(run.Hosts), isConnecting)
	scanned.look = run.look(s, func(o *history.Observation) {
		quiet.conceal(o)
		support, signs := o.Support, judge.SiteSigns(unread, s.Judged)
		o.Support = func(code, subject string) history.Support {
			seen := support(code, subject)
			seen.Present = slices.Concat(seen.Present, signs)
			return seen
		}
	})
	for i, f := range scanned.look.Findings {
		if f.Code == uptime.DownCode {
			scanned.look.Findings[i].Outage = &uptime.Outage{Report: reports[f.Key]}
		}
	}
	return scanned
}

func siteAt(sites []*uptime.Site, url string) *uptime.Site {
	return estate.ValueOr(estate.Find(sites, func(site *uptime.Site) bool { return site.URL() == url }), nil)
}

// machinesOf returns the subjects on which a site is known to depend.
func machinesOf(site *uptime.Site) []string {
	return append(show.Each(site.Endpoints(), func(e *uptime.Endpoint) string { return e.Host.Subject }), site.Explanation.Subject)
}

func workOn(work *routine.Work, site *uptime.Site) string {
	return cmp.Or(show.Each(machinesOf(site), work.On)...)
}

// isExcusedForNow reports whether a site waits for a start, or for routine work on any machine that it needs.
func isExcusedForNow(site *uptime.Site, work *routine.Work) bool {
	return site.Watched && site.State() == uptime.Off && (site.Starting != "" || site.AwaitsWork || workOn(work, site) != "")
}

// withUnreadSites adds the outages that probes have seen of sites whose machines the scan could not read.
func withUnreadSites(s *ask.Session, result *scan.Result, unread []*uptime.Site) []judge.Finding {
	if len(unread) == 0 {
		return result.Findings
	}
	findings := slices.DeleteFunc(slices.Clone(result.Findings), func(f judge.Finding) bool {
		return f.Code == uptime.UnwatchedCode && siteAt(unread, f.Key) != nil
	})
	for _, site := range show.Only(unread, func(site *uptime.Site) bool { return site.State() == uptime.Down }) {
		h := site.Front.Host
		silent := estate.Find(findings, func(f judge.Finding) bool {
			isOnlyNode := len(s.Nodes) == 1 && f.Subject == estate.HostSubject(s.Nodes[0].Dest)
			return f.SaysDown() && (isOnlyNode || f.Subject == h.Subject || f.Subject == estate.Subject(h.Cluster, "node", h.Node))
		})
		site.Explanation = uptime.Explanation{Subject: h.Subject, Next: "The cause follows if a scan finds it."}
		switch site.Excuse = workOn(result.Work, site); {
		case silent != nil && silent.Severity == judge.Info:
			site.Excuse = cmp.Or(silent.During, "its machine is meant to be off")
		case silent != nil && site.Front.IsShielded():
			site.Cause = show.ID(cmp.Or(h.Node, h.Name)) + " does not answer"
			site.Explanation = uptime.Explanation{Subject: h.Subject, Finding: uptime.FindingID{Code: silent.Code, Subject: silent.Subject, Key: silent.Key}}
		}
	}
	outages := judge.Sites(&judge.Target{Judge: judgeOf(s), Now: s.Judged}, unread, judge.SiteFacts{Findings: findings, Excuse: result.Work.On})
	return judge.Findings(slices.Concat(show.Each(findings, show.Ptr), outages)...)
}

// reportsOn returns the diagnosis of each outage by URL. For a new one whose root cause the scan has not
// found, it asks why, which also reads recent changes and, if that is allowed, logs. A monitor leaves
// those that get no turn to its next scan.
func (a alertScan) reportsOn(s *ask.Session, findings []judge.Finding, sites, unread []*uptime.Site) (_ map[string]*uptime.Report, isUnfinished bool) {
	const mostQuestions, longest = 3, 20 * time.Second
	reports, isNew := map[string]*uptime.Report{}, map[string]bool{}
	for _, site := range show.Only(sites, func(site *uptime.Site) bool { return site.State() == uptime.Down }) {
		report := uptime.Report{Cause: site.Cause, Early: site.Cause == "" && slices.Contains(unread, site)}
		if site.FailingSince.Before(s.Begun) {
			report.Began = site.FailingSince
		}
		var earlier uptime.Report
		if open := a.openAlert(site); open != nil {
			earlier = open.Outage.Diagnosis()
			report = *report.After(earlier)
		}
		reports[site.URL()], isNew[site.URL()] = &report, (a.openAlert(site) == nil || earlier.Early) && !slices.Contains(unread, site)
	}
	asking := s.Isolated()
	var cancel context.CancelFunc
	asking.Ctx, cancel = context.WithTimeout(s.Ctx, longest)
	defer cancel()
	asked := 0
	postpone := func(down []*uptime.Site) {
		for _, site := range show.Only(down, func(site *uptime.Site) bool { return a.patrol != nil && site.Cause == "" }) {
			reports[site.URL()].Early, isUnfinished = true, true
		}
	}
	for _, item := range judge.SiteOutages(findings) {
		down := show.Only(sites, func(site *uptime.Site) bool {
			return slices.ContainsFunc(item, func(f judge.Finding) bool { return f.Code == uptime.DownCode && f.Key == site.URL() })
		})
		differs := func(site *uptime.Site) bool { return site.Cause != down[0].Cause || !isNew[site.URL()] }
		if len(down) == 0 || down[0].Explanation.IsEstablished || slices.ContainsFunc(down, differs) {
			continue
		}
		if asked++; asked > mostQuestions || asking.Ctx.Err() != nil {
			postpone(down)
			continue
		}
		answer, err := diagnoseSubject(asking.Isolated(), whyIn{Subject: ask.Text(down[0].URL())})
		if asking.Ctx.Err() != nil && asked > 1 { // the first would be as slow next time
			postpone(down)
		}
		stillDown := func(row uptime.Row) bool { return row.State == uptime.Down }
		if err != nil || asking.Ctx.Err() != nil || !slices.ContainsFunc(answer.Sites, stillDown) {
			continue // the scan's own sentence stands
		}
		if c := answer.Conclusion; c.Kind == conclusion.Explained || c.Kind == conclusion.Failing {
			next := estate.ValueOr(c.Next, judge.Remedy{})
			retires := func(c judge.Command) bool { return c.Host == "" && slices.Contains(c.Argv, "accept") }
			for _, site := range show.Only(down, func(site *uptime.Site) bool { return site.Predicate() == down[0].Predicate() }) {
				report := reports[site.URL()]
				report.Sentence, report.Explained = strings.Replace(c.Sentence, down[0].Label(), site.Label(), 1), c.HasLead
				report.Next, report.OffersRetirement = next.Advice, slices.ContainsFunc(next.Commands, retires)
			}
		}
	}
	return reports, isUnfinished
}

func (a alertScan) openAlert(site *uptime.Site) *history.Finding {
	if a.before == nil {
		return nil
	}
	return estate.Find(a.before.Findings, func(f history.Finding) bool { return f.Code == uptime.DownCode && f.Key == site.URL() })
}

// diagnosisOf returns the sentence and the next step for a site that is down. report may be nil.
func diagnosisOf(site *uptime.Site, findings []judge.Finding, report *uptime.Report, withheld []string) (o timeline.Observation) {
	if site.IsCutOff() && site.State() != uptime.Down {
		o.Sentence = show.Sentence(site.Label() + " is " + site.Tunnel.Unreachable())
	}
	if site.State() != uptime.Down || slices.Contains(withheld, site.URL()) {
		return o
	}
	o.Sentence, o.Next = show.Sentence(site.Label()+" "+show.Join(", because ", site.Predicate(), site.Cause)), site.Explanation.Next
	if f := estate.Find(findings, func(f judge.Finding) bool { return f.Code == uptime.DownCode && f.Key == site.URL() }); f != nil && f.Remedy != nil {
		o.Next = f.Remedy.Advice
	}
	if report != nil && report.Sentence != "" {
		o.Sentence, o.Next = report.Sentence, cmp.Or(report.Next, o.Next)
	}
	return o
}

// withUnseen adds the sites of the timeline that a partial scan could not ask.
func (s *scannedSites) withUnseen(seen []timeline.Observation, known []timeline.Site) []timeline.Observation {
	if !s.isPartial {
		return seen
	}
	isSeen := estate.Index(seen, func(o *timeline.Observation) string { return o.URL })
	for _, site := range show.Only(known, func(site timeline.Site) bool { return isSeen[site.URL] == nil }) {
		row := uptime.Row{URL: site.URL, State: uptime.Unknown, Service: site.Service, Subject: site.Subject, Note: "no node could be read"}
		seen = append(slices.Clip(seen), timeline.Observation{Row: row})
	}
	return seen
}
