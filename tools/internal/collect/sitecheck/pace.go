package sitecheck

import (
	"cmp"
	"context"
	"hash/crc32"
	"slices"
	"sync"
	"time"

	"pvelens/tools/internal/decode/probe"
	"pvelens/tools/internal/model/uptime"
	"pvelens/tools/show"
)

// Any request may be refused, so an address has at most three in progress, less its recent refusals. Once
// it has served one, or after two seconds, a request that takes over slowAfter no longer holds up the others:
//
//   - That of a new site behind a proxy is closed if another new site waits, and repeated after the rest.
//   - That of a site that used to succeed stays open without counting. A slow refusal, or the third,
//     closes those beyond the limit.
//   - Any other keeps its turn.

// A rank orders the endpoints of an address by how likely they are to hold up the others.
type rank int

const (
	handshakeOnly rank = iota
	working
	untried
	refusing
	neverWorked
	neverConnected
)

func rankOf(e *uptime.Endpoint) rank {
	switch r := e.Past; {
	case e.Limit != "":
		return handshakeOnly
	case uptime.IsRefusal(r.Status), uptime.IsRefusal(r.Usual):
		return refusing
	case r.Usual != 0:
		return working
	case r.Slow, r.LastFailed():
		return neverWorked
	case !r.SeenAt.IsZero() && !r.Worked():
		return neverConnected
	}
	return untried
}

func policyOf(e *uptime.Endpoint) slowPolicy {
	switch rank := rankOf(e); {
	case rank <= working && !e.Past.Unconfirmed:
		return stopsCounting
	case rank == untried && e.Forwards:
		return yieldsTurn
	}
	return keepsTurn
}

// A pacer sends the probes of one address.
type pacer struct {
	*budget
	send func(context.Context, probe.Request) probe.Result
	// pause is the time before a failure is confirmed.
	pause time.Duration
	// isRepeated is set if another run follows soon. That one confirms a refusal, and asks those without a turn.
	isRepeated bool
	// isForOwner is set if the owner has asked, who may have just repaired a refusal.
	isForOwner bool
}

// placeOf orders the endpoints of an address. An outage comes first, so that its end is seen. Those that
// got no turn last time follow whatever their rank, so that none waits for ever.
func placeOf(e *uptime.Endpoint) int {
	const ofOutage, ofWaiting = -2, -1
	switch {
	case e.Past.Usual != 0 && e.Past.LastFailed():
		return ofOutage
	case e.Past.Waiting:
		return ofWaiting
	}
	return int(rankOf(e))
}

// shareOf is the number of its address's refusals that a request may use up. One that is likely to be
// refused leaves room for the sites that answer.
func (p pacer) shareOf(r uptime.Record) int {
	switch {
	case r.IsNewlyRefused() && (p.isForOwner || r.RetryAfterS > 0 && !p.isRepeated):
	case r.IsNewlyRefused():
		return mostRefusals - 1
	case uptime.IsRefusal(r.Status):
		return 1
	}
	return mostRefusals
}

// run sets the result of each endpoint. One that has yielded its turn gets another after the rest. Those
// that get none within a timeout get a handshake, unless the run is repeated.
func (p pacer) run(endpoints []*uptime.Endpoint) {
	// Sites with similar names tend to hang together, and would take all of the first turns.
	spread := func(e *uptime.Endpoint) uint32 { return crc32.ChecksumIEEE([]byte(e.Request.Name)) }
	slices.SortStableFunc(endpoints, func(a, b *uptime.Endpoint) int {
		return cmp.Or(cmp.Compare(placeOf(a), placeOf(b)), a.Past.AskedAt.Compare(b.Past.AskedAt), cmp.Compare(spread(a), spread(b)))
	})
	var running sync.WaitGroup
	deadline, allBegun := time.Now().Add(probeTimeout), make(chan struct{})
	for _, e := range endpoints {
		most := p.shareOf(e.Past)
		var t *turn
		if e.Limit == "" {
			t, e.Limit = p.take(most, policyOf(e), deadline)
			e.Postponed = t == nil
		}
		running.Go(func() {
			for p.ask(e, t) {
				<-allBegun
				e.Past.Slow = true
				t, e.Limit = p.take(most, keepsTurn, deadline)
				e.Postponed = t == nil
			}
		})
	}
	close(allBegun)
	running.Wait()
}

// attempt sends a request, or a handshake if t is nil. wasClosed is set if the budget ended it.
func (p pacer) attempt(r probe.Request, t *turn) (result probe.Result, wasClosed bool) {
	if t == nil {
		return p.send(p.ctx, r), false
	}
	result = p.send(t.ctx, r)
	defer p.end(t, result)
	return result, result.Outcome == probe.NotSent && t.ctx.Err() != nil && p.ctx.Err() == nil
}

// ask records the failure of an endpoint that used to work only if a second probe fails too. That one
// does not wait for the end of a first that hangs.
func (p pacer) ask(e *uptime.Endpoint, t *turn) (wasClosed bool) {
	e.Request.HandshakeOnly, e.Request.Path = t == nil, show.If(t != nil, e.Request.Path)
	if e.Past.Waiting = e.Limit == noTurn; e.Past.Waiting && p.isRepeated {
		return false
	}
	past := e.Past
	if p.isRepeated && !past.FailingSince.IsZero() || e.Request.Path != "" && !past.Health.Counts() {
		e.Result, wasClosed = p.attempt(e.Request, t)
		return wasClosed
	}
	if !past.Worked() || t != nil && (past.Usual == 0 || past.LastFailed() || past.Unconfirmed) {
		if e.Result, wasClosed = p.attempt(e.Request, t); past.Usual == 0 && past.Worked() && e.Fails() && e.FailsEarly() {
			time.Sleep(p.pause)
			return p.ask(e, nil) // only its handshake used to work
		}
		return wasClosed
	}
	var first, second probe.Result
	done := make(chan struct{})
	go func() {
		first, wasClosed = p.attempt(e.Request, t)
		close(done)
	}()
	select {
	case <-done:
		if e.Result = first; !past.Rejects(first) || isMiss(e) || first.RetryAfter > confirmAfter || p.isRepeated && uptime.IsRefusal(first.Status) {
			return wasClosed
		}
		time.Sleep(p.pause)
	case <-time.After(probeTimeout / 2):
	}
	if t == nil {
		second, _ = p.attempt(e.Request, nil)
	} else if next, _ := p.take(mostRefusals, t.policy, time.Now().Add(probeTimeout)); next != nil {
		second, _ = p.attempt(e.Request, next)
	}
	<-done
	standsAlone := p.isRepeated && second.Outcome == probe.NotSent
	e.Result = show.Either(past.Rejects(first) && !standsAlone, second, first)
	e.Past.Unconfirmed = past.Unconfirmed || uptime.IsRefusal(first.Status) && !e.WasAsked()
	return wasClosed
}
