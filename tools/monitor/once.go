package monitor

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"path/filepath"
	"slices"
	"time"

	"pvelens/tools/answer/scan"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/sitecheck"
	"pvelens/tools/collect/sitelog"
	"pvelens/tools/history"
	"pvelens/tools/history/sitealert"
	"pvelens/tools/judge"
	"pvelens/tools/model/timeline"
	"pvelens/tools/model/uptime"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// Once scans and reports. It adds to the timeline of the sites, unless a running monitor does.
func (w Watcher) Once(ctx context.Context) error {
	f, err := w.Env.Fleet(w.Profile)
	if err != nil {
		return err
	}
	// Single runs take turns under a lock of their own, so that none delays the alerts of a monitor.
	longestScan := 12*f.Profile.Deadline + time.Minute // a deep one and its retry
	endTurn, err := history.Folder(show.If(f.History != "", filepath.Join(f.History, "once"))).Lock(time.Now().Add(longestScan))
	if err != nil {
		return w.Alerts.Fail(ctx, f, unsaved("the scan history", err))
	}
	defer endTurn()
	before := history.Folder(f.History).Last()
	var readings map[string]*reading
	var known []*uptime.Site
	found, err := w.scanWithRetry(ctx, f, scanRequest{before, true, true, func(s *session.Session, result *scan.Result, out *scanned) {
		if known = out.sites; result.Plan == nil && !out.isCutOff {
			out.sites, known = w.askDevices(s, result)
		}
		readings = readingsOf(out.sites, pictureOf(out.hosts, out.began))
		w.explainNews(s, result.Findings, readings, openOutages(before))
	}})
	if err != nil {
		return w.Alerts.Fail(ctx, f, err)
	}
	unlock, err := lockHistory(f)
	if err != nil {
		return w.Alerts.Fail(ctx, f, err)
	}
	defer unlock()
	found.members.describe(found.look.Findings, known)
	found.yieldToSaved(before, history.Folder(f.History))
	maps.Copy(found.undecided, effectsOfLostNodes(found.look.Findings, before))
	paused := w.pausesOf(f, found.hosts, found.siteAt)
	look := found.asOnlyObserver(f, readings, paused)
	unrecorded := w.recordOnce(f, found, look.After(before), paused)
	if err := w.Alerts.Report(ctx, f, look); err != nil || unrecorded == nil {
		return err
	}
	return w.Alerts.Fail(ctx, f, unrecorded)
}

// askDevices probes the listed devices for a scan that has read no node, and adds their outages to it. It also
// returns all sites that earlier scans have found.
func (w Watcher) askDevices(s *session.Session, result *scan.Result) (devices, known []*uptime.Site) {
	w.withSession(s.Caller, func(probing *session.Session) { // the scan may have used up its time
		patrol := sitecheck.NewPatrol()
		known = show.Each(patrol.Recall(probing), func(seen sitealert.Sighting) *uptime.Site { return seen.Site })
		for _, seen := range patrol.Round(probing, nil) {
			if seen.Site.Front.WasAsked() {
				devices = append(devices, cmp.Or(withSilentMachine(s.Fleet, seen.Site, result.Findings, []*uptime.Site{seen.Site}), seen.Site))
			}
		}
		patrol.Save(probing)
	})
	result.Findings = withSiteFindings(w.Tools.Judge(s), devices, result.Findings)
	return devices, known
}

// explainNews asks why about the outages that are new, or whose cause has changed.
func (w Watcher) explainNews(s *session.Session, findings []judge.Finding, readings map[string]*reading, open map[string]*sitealert.Entry) {
	const longest = 40 * time.Second
	asking := s.Isolated()
	var cancel context.CancelFunc
	asking.Ctx, cancel = context.WithTimeout(s.Ctx, longest)
	defer cancel()
	isNews := func(r *reading) bool {
		alert := open[r.site.URL()]
		return alert == nil || alert.Diagnosis().Early || alert.Diagnosis().Cause != r.site.Cause
	}
	for _, alike := range groupAlike(findings, readings) {
		if inventory.Last(s) == nil && len(s.Nodes) > 0 || !slices.ContainsFunc(alike, isNews) {
			continue
		}
		for _, r := range w.explain(asking, alike) {
			readings[r.site.URL()] = r
		}
	}
}

// asOnlyObserver returns the look of a scan whose own probes decide about the sites.
func (s *scanned) asOnlyObserver(f *session.Fleet, readings map[string]*reading, paused pauses) *history.Look {
	for i, found := range s.look.Findings {
		if r := readings[found.Key]; r != nil && found.Code == uptime.DownCode {
			report := r.report
			if r.site.FailingSince.Before(s.look.At()) {
				report.Began = r.site.FailingSince
			}
			show.Scrub(&report)
			s.look.Findings[i].Outage = &uptime.Outage{Report: &report}
		}
	}
	sites := sitealert.Scanned(s.sites, s.retired, s.look.At())
	for id := range s.undecided {
		if c, isSite := sites[id.Key]; isSite {
			c.MayBeBack = false
			sites[id.Key] = c
		}
	}
	s.observed.Site = func(url string) sitealert.Circumstances {
		c, isExpected := sites[url], s.isPartial && len(paused) == 0
		if site := s.siteAt(url); site != nil {
			isExpected = site.State() != uptime.Off && !paused.coverSite(site)
		}
		c.Reminds = reminds(f) && isExpected
		return c
	}
	isPaused := func(found judge.Finding) bool {
		return uptime.IsSiteAlert(found.Code, found.Key) && s.siteAt(found.Key) != nil && paused.coverSite(s.siteAt(found.Key))
	}
	isDue := func(found judge.Finding) bool { return uptime.IsOutage(found.Code, found.Key) && !isPaused(found) }
	held := map[uptime.FindingID]bool{}
	for _, item := range judge.SiteOutages(plainFindings(s.look.Findings)) {
		isHeld := !slices.ContainsFunc(item, isDue) || paused.cover(item[0].Subject)
		for _, member := range item {
			held[idOf(member)] = isHeld
		}
	}
	announced := show.Only(s.sites, func(site *uptime.Site) bool { // an ignored outage speaks for nothing else
		return slices.ContainsFunc(s.look.Findings, func(f history.Finding) bool {
			return f.Code == uptime.DownCode && f.Key == site.URL() && f.Accepted == ""
		})
	})
	return s.holdBack(paused, func(found judge.Finding) bool {
		if isHeld, isInItem := held[idOf(found)]; isInItem {
			return isHeld || isPaused(found)
		}
		return isPaused(found) || slices.ContainsFunc(announced, func(site *uptime.Site) bool { return accompanies(found, site) })
	})
}

func reminds(f *session.Fleet) bool { return f.Profile.Probe && !f.Profile.NoReminders }

func (w Watcher) recordOnce(f *session.Fleet, found *scanned, state *history.Look, paused pauses) error {
	if !f.Profile.Probe || f.Source != "" || w.Env.At != nil {
		return nil
	}
	past, err := sitelog.Open(f.History, 0)
	if errors.Is(err, history.ErrLocked) {
		return nil
	}
	if err == nil {
		defer past.Close()
		open := openOutages(state)
		observations := show.Each(found.sites, func(site *uptime.Site) timeline.Observation {
			return observe(site, site.Row(state.At()), open[site.URL()], paused)
		})
		if found.isPartial {
			observations = withUnseen(observations, past.Sites())
		}
		err = past.Record(f.Now(), observations)
	}
	return unsaved("the past of the sites", err)
}
