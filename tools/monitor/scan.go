package monitor

import (
	"context"
	"maps"
	"slices"
	"time"

	"pvelens/tools/answer/scan"
	"pvelens/tools/collect/probes"
	"pvelens/tools/collect/sitecheck"
	"pvelens/tools/diagnosis"
	"pvelens/tools/history"
	"pvelens/tools/history/sitealert"
	"pvelens/tools/judge"
	"pvelens/tools/model"
	"pvelens/tools/model/services"
	"pvelens/tools/model/uptime"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// deepScanInterval is under a day so that a daily timer with jitter always gets a deep scan.
const deepScanInterval = 23*time.Hour + 30*time.Minute

const sitesUnreachableCode = "SITES_UNREACHABLE"

// scanned is the result of a scan, before anything is held back.
type scanned struct {
	look     *history.Look
	observed history.Observation
	began    time.Time
	hosts    []services.Host
	sites    []*uptime.Site
	retired  []string
	members  membership
	// undecided holds the alerts that it neither opens nor ends.
	undecided map[uptime.FindingID]bool
	// isPartial is set if it could not ask the sites as usual, and isCutOff if this computer reaches none.
	isPartial, isCutOff bool
}

// A scanRequest describes a scan and its retry.
type scanRequest struct {
	before    *history.Look
	mayBeDeep bool
	// decidesSites is set if no later probe confirms an outage.
	decidesSites bool
	// use runs while the session is open.
	use func(*session.Session, *scan.Result, *scanned)
}

// scanWithRetry scans a second time if the news may pass at once, or if a routine scan lacks what a deep scan
// just found, since some checks see more in a deep scan.
func (w Watcher) scanWithRetry(ctx context.Context, f *session.Fleet, r scanRequest) (*scanned, error) {
	deep := r.before == nil || r.mayBeDeep && model.ValueOr(w.Env.At, f.Now()).Sub(r.before.DeepAt).Abs() >= deepScanInterval
	first, err := w.scan(ctx, deep, r)
	if err != nil {
		return nil, err
	}
	news := show.Only(history.News(r.before, first.look.After(r.before), judge.Warning), func(p history.Piece) bool {
		return r.decidesSites || !uptime.IsSiteAlert(p.Code, p.Key)
	})
	isFleeting := slices.ContainsFunc(news, mayPassAtOnce)
	recovery := slices.ContainsFunc(news, func(p history.Piece) bool { return p.What == history.Resolved || p.What == history.Better })
	unconfirmed := recovery && !deep && r.before.Deep
	if !isFleeting && !unconfirmed || slices.ContainsFunc(first.look.Findings, isOfLostRecords) { // which only the first can see
		return first, nil
	}
	if isFleeting {
		select {
		case <-time.After(w.RetryDelay):
		case <-ctx.Done():
			return nil, ctx.Err()
		}
		f.Connections.ResetBackoff()
	}
	return w.scan(ctx, deep || unconfirmed, r)
}

// mayPassAtOnce is for a lost connection, and for what an update does to pmxcfs or to a container.
func mayPassAtOnce(p history.Piece) bool {
	isRemoved := slices.ContainsFunc(p.Evidence, func(e judge.Evidence) bool { return e.Name == uptime.RetirableEvidence })
	return p.What == history.New && (isRemoved || p.Code == history.UnreachableCode || p.Code == sitesUnreachableCode || p.Code == "NODE_CLUSTER_FS_DOWN")
}

func (w Watcher) scan(ctx context.Context, deep bool, r scanRequest) (*scanned, error) {
	out := &scanned{began: time.Now(), undecided: map[uptime.FindingID]bool{}}
	look, observed, err := w.Tools.Scan(ctx, w.Env, w.Profile, deep, func(s *session.Session, result *scan.Result) {
		out.hosts, out.isPartial = result.Hosts, result.Plan.IsPartial() && probes.AreOn(s)
		out.isCutOff = slices.ContainsFunc(result.Findings, func(f judge.Finding) bool { return f.Code == sitesUnreachableCode })
		if result.Plan != nil {
			out.sites, out.retired = result.Plan.Distinct(), result.Plan.Retired()
			result.Findings = append(result.Findings, lostRecords(w.Tools.Judge(s), result.Plan)...)
		}
		out.members = membershipOf(s, result.Inv, out.began, func() *history.Look { return r.before })
		out.members.reached = reachedIn(result.Inv)
		r.use(s, result, out)
	})
	if err != nil {
		return nil, err
	}
	out.look, out.observed = look, observed
	return out, nil
}

const lostRecordsEvidence = "records_lost"

func lostRecords(j judge.Judge, plan *sitecheck.Plan) []judge.Finding {
	if !plan.LostRecords || len(plan.Sites) == 0 {
		return nil
	}
	const summary = "the records of what used to work were damaged, so a site that now returns 4xx, or has gone, is not reported"
	return judge.Findings(j.Find(uptime.UnwatchedCode, "", plan.Subject(), summary, judge.Evidence{Name: lostRecordsEvidence, Value: "yes"}))
}

func isOfLostRecords(f history.Finding) bool {
	return slices.ContainsFunc(f.Evidence, func(e judge.Evidence) bool { return e.Name == lostRecordsEvidence })
}

func (s *scanned) siteAt(url string) *uptime.Site {
	return model.ValueOr(model.Find(s.sites, func(site *uptime.Site) bool { return site.URL() == url }), nil)
}

func plainFindings(findings []history.Finding) []judge.Finding {
	return show.Each(findings, func(f history.Finding) judge.Finding { return f.Finding })
}

func idOf(f judge.Finding) uptime.FindingID {
	return uptime.FindingID{Code: f.Code, Subject: f.Subject, Key: f.Key}
}

func refOf(f judge.Finding) judge.FindingRef {
	return judge.FindingRef{Code: f.Code, Subject: f.Subject}
}

// holdBack returns the look without some findings, and without those that are paused or undecided. They are neither
// announced nor resolved, so a later scan decides.
func (s *scanned) holdBack(paused pauses, isHeld func(judge.Finding) bool) *history.Look {
	withheld := map[judge.FindingRef]bool{}
	for id := range s.undecided {
		withheld[judge.FindingRef{Code: id.Code, Subject: id.Subject}] = true
	}
	undecided := maps.Clone(withheld)
	s.look.Findings = slices.DeleteFunc(s.look.Findings, func(f history.Finding) bool {
		isPaused := paused.cover(f.Subject) || s.concernsOnlyPausedSites(f.Finding, paused)
		if !isHeld(f.Finding) && !isPaused && !s.undecided[idOf(f.Finding)] && !s.hasJustBegun(f.Finding) {
			return false
		}
		withheld[refOf(f.Finding)] = true
		return true
	})
	observed, coverage := s.observed, s.observed.Coverage
	observed.Coverage = func(code, subject string) (bool, []string) {
		if paused.cover(subject) || withheld[judge.FindingRef{Code: code, Subject: subject}] {
			return false, nil
		}
		if uptime.IsAboutMembers(code) && s.members.disproves(code, s.look.Place(subject)) { // even if some are not in the profile
			return true, nil
		}
		return coverage(code, subject)
	}
	support := observed.Support
	observed.Support = func(code, subject string) history.Support {
		seen := support(code, subject)
		if undecided[judge.FindingRef{Code: code, Subject: subject}] {
			seen.Present = nil
		}
		return seen
	}
	s.look.Observe(observed)
	return s.look
}

// hasJustBegun reports whether a finding is about intermittent failures that have not lasted long enough for an alert.
func (s *scanned) hasJustBegun(f judge.Finding) bool {
	return f.Code == uptime.IntermittentCode &&
		!slices.ContainsFunc(s.sites, func(site *uptime.Site) bool { return site.URL() == f.Key && site.Lapses().Lasting })
}

// concernsOnlyPausedSites reports whether a finding is about sites that are slow or degraded, and all are paused.
func (s *scanned) concernsOnlyPausedSites(f judge.Finding, paused pauses) bool {
	concerned := show.Only(s.sites, func(site *uptime.Site) bool {
		return (f.Code == uptime.SlowCode || f.Code == uptime.IntermittentCode) && f.Key == site.URL() || slices.Contains(f.Degrades, site.URL())
	})
	return f.Code != uptime.DownCode && len(concerned) > 0 && len(show.Only(concerned, paused.coverSite)) == len(concerned)
}

// openOutages returns the alerts about sites that are down, by URL. state may be nil.
func openOutages(state *history.Look) map[string]*sitealert.Entry {
	down := show.Only(state.SiteAlerts().Open, func(e sitealert.Entry) bool { return e.Finding.Code == uptime.DownCode })
	return model.Index(down, func(e *sitealert.Entry) string { return e.Finding.Key })
}

// withSilentMachine returns a site that a scan could not read with the excuse or the cause that follows if its
// machine does not answer, or nil. probed are the sites of which some may show that it is running.
func withSilentMachine(f *session.Fleet, site *uptime.Site, findings []judge.Finding, probed []*uptime.Site) *uptime.Site {
	h := site.Front.Host
	isOnNode := model.ThingOf(h.Place).Kind != "host"
	silent := model.Find(findings, func(found judge.Finding) bool {
		isOnlyNode := isOnNode && len(f.Nodes) == 1 && found.Subject == model.HostSubject(f.Nodes[0].Dest)
		return found.SaysDown() && (isOnlyNode || found.Subject == h.Subject || found.Subject == model.Subject(h.Cluster, "node", h.Node))
	})
	showsLife := func(other *uptime.Site) bool {
		e := other.Front
		return (e.Host.Place == h.Place || h.Node != "" && e.Host.Node == h.Node) && e.WasAsked() && !e.IsShielded() && !e.Closed
	}
	if silent == nil || silent.During == "" && slices.ContainsFunc(probed, showsLife) {
		return nil
	}
	site = site.AsProbed()
	if silent.Severity == judge.Info {
		site.Excuse = show.Either(silent.During != "", silent.During, "its machine is meant to be off")
		return site
	}
	return blameMachine(site, silent.Subject, show.ID(show.Either(h.Node != "", h.Node, h.Name))+" does not answer", *silent, true)
}

// blameMachine gives a site the cause that a machine is gone: that of its front, or else of its upstreams.
func blameMachine(site *uptime.Site, subject, cause string, finding judge.Finding, isFront bool) *uptime.Site {
	site.Cause = cause
	site.Explanation = uptime.Explanation{Subject: subject, Finding: idOf(finding), IsEstablished: true}
	site.Explanation.Next = model.ValueOr(finding.Remedy, judge.Remedy{}).Advice
	site.Explanation.Path = diagnosis.PathFailingAt(site, show.Either(isFront, diagnosis.NetworkHop, diagnosis.UpstreamHop), "")
	return site
}
