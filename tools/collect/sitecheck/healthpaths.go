package sitecheck

import (
	"slices"
	"time"

	"pvelens/tools/collect/probes"
	"pvelens/tools/model/uptime"
	"pvelens/tools/parse/probe"
	"pvelens/tools/show"
)

// An endpoint with a health path gets one request, and a second for the other path if that leaves a doubt:
//
//	first request     its result                          second request
//	the health path   a miss, such as 404                 /, which decides
//	/                 works, but the health path is due   the health path, which decides unless it is a miss

// rootEvery is how often a patrol asks for / in the place of a health path.
const rootEvery = 5 * time.Minute

// healthPathOf returns the path that the profile sets for an endpoint, or else that of the application behind it.
func (p *Plan) healthPathOf(site *uptime.Site, e *uptime.Endpoint) uptime.HealthPath {
	if path, isListed := p.s.Profile.ProbePath(site.Front.Request.Address, site.Front.Request.Name); isListed {
		isMeant := site.Path == "/" && (e == site.Front || e.Request.Name != "")
		return uptime.HealthPath{Path: show.If(isMeant, path), ByOwner: true, ReplacesRoot: true}
	}
	for _, reached := range slices.Backward(p.reachedThrough(site, e)) {
		if path, replacesRoot := probes.HealthPath(reached.Service.IsOneOf); path != "" {
			return uptime.HealthPath{Path: path, ReplacesRoot: replacesRoot}
		}
	}
	return uptime.HealthPath{}
}

// firstPath is "" for /. A path that has failed is asked until it works, so that the other cannot end an outage.
func (r round) firstPath(past uptime.Record) string {
	h, now := past.Health, r.s.Now()
	var isHealthFirst bool
	switch {
	case past.IsNewlyRefused() && h.RootFailed, past.IsThrottled() && !h.Counts():
	case !h.Counts():
		isHealthFirst = h.ReplacesRoot && h.IsWorthTrying(now)
	case !h.WatchesRoot():
		isHealthFirst = true
	case past.LastFailed():
		isHealthFirst = !h.RootFailed
	case r.occasion.isPatrol():
		isHealthFirst = now.Sub(h.RootAt).Abs() < rootEvery || h.PassedAt.Before(h.RootAt)
	}
	return show.If(isHealthFirst, h.Path)
}

// needsHealthPath reports whether / has just worked, and that is not enough.
func (r round) needsHealthPath(e *uptime.Endpoint) bool {
	h := e.Past.Health
	if e.Request.Path != "" || e.Result.Outcome != probe.Answered || e.Fails() {
		return false
	}
	if h.Counts() {
		return !r.occasion.isPatrol() || e.Past.LastFailed() || !e.Past.FailingSince.IsZero()
	}
	return h.IsWorthTrying(r.s.Now()) && !uptime.IsRefusal(e.Result.Status)
}

func isMiss(e *uptime.Endpoint) bool { return e.Request.Path != "" && e.Past.Health.IsMiss(e.Result) }

// askOtherPaths sends the second requests, and leaves each endpoint with the result that decides.
func (r round) askOtherPaths(asked []*uptime.Endpoint) {
	firsts := show.Only(asked, func(e *uptime.Endpoint) bool { return isMiss(e) || r.needsHealthPath(e) })
	seconds := show.Each(firsts, func(first *uptime.Endpoint) *uptime.Endpoint {
		second := *first
		second.Request.Path, second.Result = show.If(first.Request.Path == "", first.Past.Health.Path), probe.Result{}
		if second.Past = first.Past.Expecting(second.Request.Path); second.Request.Path == "" {
			limitAfterRefusal(&second, r.s.Now())
		}
		return &second
	})
	r.pace(seconds)
	for i, first := range firsts {
		if first.Request.Path != "" {
			*first = afterMiss(*seconds[i], first.Result, r.s.Now())
		} else {
			*first = afterRoot(*first, *seconds[i], r.s.Now())
		}
	}
}

// afterMiss gives a path up only if / works, since a proxy returns 404 for every path of a container that is gone.
func afterMiss(root uptime.Endpoint, miss probe.Result, now time.Time) uptime.Endpoint {
	h := root.Past.Health
	if isOutage := root.Fails() || root.Postponed || !root.WasAsked(); !isOutage || !h.Counts() && uptime.IsRefusal(miss.Status) {
		root.Past.Health = h.Missed(miss, now)
	}
	return root
}

// afterRoot keeps the response that a visitor gets, unless the health path shows more.
func afterRoot(root, health uptime.Endpoint, now time.Time) uptime.Endpoint {
	h := root.Past.Health
	switch isServed := health.Serves(); {
	case isMiss(&health), !h.Counts() && uptime.IsRefusal(health.Result.Status):
		root.Past.Health = h.Missed(health.Result, now)
	case !health.WasAsked(), health.Request.HandshakeOnly, !h.Counts() && !isServed && !health.FailsLate():
	case isServed && root.ShowsApplication():
		passed := root.Past.With(health.Request, health.Result, now)
		root.Past.Health, root.Past.Speed, root.Past.Lapses = passed.Health, passed.Speed, health.Past.Lapses
	default:
		seen := root.Past.With(root.Request, root.Result, now)
		health.Past.Health, health.Past.Former, health.Past.UsualSince = seen.Health, seen.Former, seen.UsualSince
		health.Past.RedirectsTo = seen.RedirectsTo
		return health
	}
	return root
}

// AsWatched returns a site of a plan that was restrained, with its records and the limits of a monitor. It sends nothing.
func (p *Plan) AsWatched(site *uptime.Site) *uptime.Site {
	p.disksBusySince = p.known.DisksBusySince
	for _, e := range site.Endpoints() {
		e.Past = p.known.Endpoints[e.Key()].WithHealthPath(e.HealthPath)
		e.IsCautious = e.Skip == "" && probes.NeedsCaution(p.s, e.Request.Address.Addr())
	}
	return new(p.patternOf(site))
}
