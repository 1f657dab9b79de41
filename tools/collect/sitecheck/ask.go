package sitecheck

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"net/netip"
	"slices"
	"time"

	"pvelens/tools/collect/overtime"
	"pvelens/tools/collect/probes"
	"pvelens/tools/collect/survey"
	"pvelens/tools/concurrent"
	"pvelens/tools/history"
	"pvelens/tools/model/services"
	"pvelens/tools/model/uptime"
	"pvelens/tools/parse/probe"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

const otherDevice = "another device answered at its address, which is left alone for an hour"

// An Occasion is the reason for asking.
type Occasion int

const (
	// Scan asks every site.
	Scan Occasion = iota
	// Diagnosis asks a few.
	Diagnosis
	// ForAlert asks a few that have just been seen to fail. A start excuses nothing.
	ForAlert
	// onPatrol asks without SSH.
	onPatrol
)

func (o Occasion) isPatrol() bool { return o == onPatrol }

// Ask probes some of the plan's sites. If no probe connects, they stay unknown, and cutOff says
// whether one used to. It notes in s if their state cannot be stored, and then sends no HTTP request.
func (p *Plan) Ask(s *session.Session, chosen []*uptime.Site, occasion Occasion) (cutOff bool) {
	return p.inRound(s, chosen, occasion, round.run)
}

// inRound calls run with the stored memory, which it locks and then saves.
func (p *Plan) inRound(s *session.Session, chosen []*uptime.Site, occasion Occasion, run func(round, []*uptime.Site) bool) (cutOff bool) {
	defer s.InheritReads(p.s) // an alert about a site that cannot be asked rests on them
	if len(chosen) == 0 && (occasion != Scan || len(p.known.Watchlist) == 0) {
		return false
	}
	p.Restrain(chosen)
	r := round{Plan: p, memory: newMemory(), occasion: occasion}
	r.probe = func(ctx context.Context, request probe.Request) probe.Result {
		return probes.Send(ctx, p.s, p.inv, request)
	}
	if s.Source != "" {
		r.memory = p.known
		return run(r, chosen)
	}
	err := errors.New("the profile has no history directory")
	dir := s.History
	if s.History != "" {
		var unlock func()
		longestRound := overtime.Round(s.Profile)
		if unlock, err = history.Folder(memoryDir(dir)).Lock(time.Now().Add(longestRound)); err == nil {
			defer unlock()
		}
		if err = cmp.Or(err, r.load(dir)); err == nil {
			r.recoverFromLoss(s)
			err = r.save(dir) // shows that refusals can be counted
		}
	}
	r.unsaved, p.wasUnsaved = err != nil, err != nil
	if cutOff = run(r, chosen); err == nil {
		err = r.saveWithSpare(dir)
	}
	for _, site := range chosen {
		if mistake := site.PathMistake(); mistake != "" {
			s.Note("", session.Errorf(show.Config, "%s", mistake).WithHint("check its entry under probe_paths in the profile"))
		}
	}
	if p.s.Ctx.Err() != nil {
		s.Miss("", session.Errorf(show.Timeout, "the deadline passed before all sites were checked").WithHint("raise deadline in the profile"))
	}
	if err != nil {
		s.Note("", session.Errorf(show.Config, "cannot save the state of the probes: %s", err).WithCause(show.CauseStateUnsaved))
	}
	return cutOff
}

// A round is one call of [Plan.Ask] or of a patrol.
type round struct {
	*Plan
	*memory
	occasion Occasion
	unsaved  bool
	probe    func(context.Context, probe.Request) probe.Result
	// others holds the latest fronts of the sites that a patrol leaves out this time.
	others []*uptime.Endpoint
}

func (r round) run(chosen []*uptime.Site) (cutOff bool) {
	r.askedAt = time.Now()
	r.expire(r.s.Now())
	r.markWatched(r.memory)
	endpoints, lookups := endpointsOf(chosen), r.ask(chosen, chosen)
	if r.reachesNothing(endpoints) {
		for _, e := range endpoints {
			cutOff = cutOff || e.Past.Worked()
			e.Result, e.Skip = probe.Result{}, cmp.Or(e.Skip, "this computer reaches none of the sites")
		}
		return cutOff
	}
	r.rememberOrigin(endpoints)
	r.remember(chosen, lookups)
	for _, site := range chosen {
		r.judgeAbsence(site)
	}
	r.noteStarts(chosen)
	if r.occasion == Scan {
		r.updateWatchlist(chosen)
		r.noteBusyDisks()
		r.noteHealthChecks()
	}
	return false
}

func endpointsOf(sites []*uptime.Site) (endpoints []*uptime.Endpoint) {
	for _, site := range sites {
		endpoints = append(endpoints, site.Endpoints()...)
	}
	return endpoints
}

// ask sets the results of the endpoints, and returns where the names of some of the sites lead.
func (r round) ask(chosen, lookedUp []*uptime.Site) (lookups map[*uptime.Site]probe.Lookup) {
	named := show.Only(lookedUp, func(site *uptime.Site) bool {
		return site.Front.Request.Name != "" && site.Front.Skip == "" && site.Tunnel == nil
	})
	own := map[*uptime.Site][]netip.Addr{} // read now, since sending rewrites the endpoints
	for _, site := range named {
		own[site] = site.Front.Host.Addresses
	}
	concurrent.Together(
		func() { r.send(endpointsOf(chosen)) },
		func() {
			lookups = concurrent.By(named, func(site *uptime.Site) probe.Lookup {
				lookUp := func() probe.Lookup { return probes.LookUp(r.s, site.Host) }
				return r.Names[site.URL()].confirmed(lookUp, own[site], r.pause())
			})
		},
	)
	return lookups
}

// remember adds the results to the memory, and gives the sites what follows from both.
func (r round) remember(chosen []*uptime.Site, lookups map[*uptime.Site]probe.Lookup) {
	doubtFailingProxies(chosen, r.others)
	for _, e := range endpointsOf(chosen) {
		if e.WasAsked() && !e.Doubted {
			e.Past = e.Past.With(e.Request, e.Result, r.s.Now())
			r.Endpoints[e.Key()] = e.Past
		}
	}
	for _, site := range chosen {
		url, own := site.URL(), site.Front.Host.Addresses
		if lookup, ok := lookups[site]; ok {
			name := r.Names[url]
			name.Failed = name.Failed || (r.occasion.isPatrol() || r.confirmsFailure(lookup)) && !name.ResolvedAt.IsZero() // a patrol's next probe is the second try
			r.Names[url], site.NameFault = name.with(lookup, own, r.s.Now())
			site.Lookup, site.Addresses = leadOf(lookup, own), lookup.Addresses
		}
		if site.Tunnel != nil {
			delete(r.Names, url)
		}
		name := r.Names[url]
		site.NameInDoubt, site.NameLedHereAt = name.Fault != "" || name.Failed, show.Either(name.Direct, name.ResolvedAt, time.Time{})
	}
}

// pause is the time before a failure is confirmed. Simulated sites need none.
func (r round) pause() time.Duration { return show.Either(r.s.Probes == "", confirmAfter, 0) }

// send asks each endpoint that may be asked, and endpoints that are alike only once.
func (r round) send(endpoints []*uptime.Endpoint) {
	asked := map[string]*uptime.Endpoint{}
	var distinct []*uptime.Endpoint
	for _, e := range endpoints {
		r.recall(e)
		if e.Skip == "" && asked[e.Key()] == nil {
			asked[e.Key()], distinct = e, append(distinct, e)
		}
	}
	r.pace(distinct)
	r.askOtherPaths(distinct)
	for _, e := range show.Only(endpoints, func(e *uptime.Endpoint) bool { return e.Skip == "" }) {
		twin := asked[e.Key()]
		e.Request, e.Result, e.Limit, e.Postponed, e.Past = twin.Request, twin.Result, twin.Limit, twin.Postponed, twin.Past
		if twin.Past.Unconfirmed || twin.Past.Waiting {
			r.Endpoints[e.Key()] = twin.Past
		}
		if e.Result.OtherDevice {
			e.Skip, r.OtherDevices[e.Request.Address.Addr()] = otherDevice, r.s.Now()
		} else if e.Result.Outcome == probe.NotSent && (e.Limit != noTurn || e.Result.Err != nil) {
			e.Skip, e.Postponed = show.CleanError(cmp.Or(e.Result.Err, errors.New("a failure could not be confirmed")).Error()), true
		}
	}
}

// pace sends the probes of each address within its budget of refusals. Every HTTP request passes through it.
func (r round) pace(endpoints []*uptime.Endpoint) {
	byAddress := map[netip.Addr][]*uptime.Endpoint{}
	for _, e := range endpoints {
		if e.Limit == "" && r.risksLockout(e, r.s.Now()) {
			e.Limit = uptime.CountsLogins
		}
		address := e.Request.Address.Addr()
		byAddress[address] = append(byAddress[address], e)
	}
	addresses := slices.Collect(maps.Keys(byAddress))
	spent := concurrent.Each(addresses, func(address netip.Addr) *budget {
		b := newBudget(r.s.Ctx, byAddress[address][0].IsCautious, len(r.Refusals[address]))
		p := pacer{budget: b, send: r.probe, now: r.s.Now(), pause: r.pause(), isRepeated: r.occasion.isPatrol()}
		p.run(byAddress[address])
		return b
	})
	for i, address := range addresses {
		for _, key := range spent[i].failedLogins {
			r.FailedLogins[key]++
		}
		for len(r.Refusals[address]) < spent[i].refusals {
			r.Refusals[address] = append(r.Refusals[address], r.s.Now())
		}
	}
}

// recall gives an endpoint its record, its path, and the limits that follow from it.
func (r round) recall(e *uptime.Endpoint) {
	past := r.Endpoints[e.Key()].WithHealthPath(e.HealthPath)
	e.Request.Path = r.firstPath(past)
	e.Past = past.Expecting(e.Request.Path)
	e.IsCautious = e.Skip == "" && probes.NeedsCaution(r.s, e.Request.Address.Addr())
	switch {
	case e.Closed && !e.Past.Worked():
		e.Skip = cmp.Or(e.Skip, whyClosed(e))
	case !r.OtherDevices[e.Request.Address.Addr()].IsZero():
		e.Skip = cmp.Or(e.Skip, otherDevice)
	case e.Skip == "" && r.isFiltered(e):
		e.Skip = "the Proxmox firewall limits who may connect, so it is tried once a day"
	case e.Limit != "":
	case r.risksLockout(e, r.s.Now()):
		e.Limit = uptime.CountsLogins
	case r.unsaved:
		e.Limit, e.Postponed = "refusals cannot be counted, so no request is sent", true
	case e.Request.Path == "", past.Health.Counts(): // a new path may need no login
		limitAfterRefusal(e, r.s.Now())
	}
}

// isFiltered reports whether an upstream was tried recently, has never answered, and admits only
// some clients. Another probe would only wait for its timeout.
func (r round) isFiltered(e *uptime.Endpoint) bool {
	if r.occasion.isPatrol() || e.Upstream.Host == "" || e.Past.Worked() || !e.Past.AskedAt.IsZero() || r.s.Now().Sub(e.Past.SeenAt).Abs() >= retryAfter {
		return false
	}
	_, port := listenerOn(e.Host, e.Service.Unit, e.Request.Address.Port())
	return port.Number != 0 && survey.ReachAt(r.s, r.inv, *e.Host, port, e.Request.Address.Addr()).Reach == services.Restricted
}

// reachesNothing reports whether open ports on several machines were tried, and no probe connected.
func (r round) reachesNothing(endpoints []*uptime.Endpoint) bool {
	connects := func(e *uptime.Endpoint) bool {
		return !slices.Contains([]probe.Outcome{probe.NotSent, probe.Unreachable, probe.Refused}, e.Result.Outcome)
	}
	if r.GuestsAreCutOff || slices.ContainsFunc(endpoints, connects) || !slices.ContainsFunc(endpoints, (*uptime.Endpoint).IsShielded) {
		return false
	}
	if r.occasion != Scan {
		endpoints = slices.Concat(endpoints, r.witness())
	}
	shielded := show.Only(endpoints, (*uptime.Endpoint).IsShielded)
	return !slices.ContainsFunc(endpoints, connects) && slices.ContainsFunc(shielded, func(e *uptime.Endpoint) bool { return e.Host != shielded[0].Host })
}

// witness connects to the web interface of a node, which a diagnosis would not otherwise ask.
func (r round) witness() []*uptime.Endpoint {
	for _, site := range r.Sites {
		if e := site.Front; e.Host.Kind == services.Node && e.Skip == "" && e.Result.Outcome == probe.NotSent {
			e.Request.HandshakeOnly = true
			e.Result = probes.Send(r.s.Ctx, r.s, r.inv, e.Request)
			return []*uptime.Endpoint{e}
		}
	}
	return nil
}
