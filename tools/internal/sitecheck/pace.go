package sitecheck

import (
	"cmp"
	"slices"
	"sync"
	"time"

	"pvelens/tools/estate"
	"pvelens/tools/internal/probe"
	"pvelens/tools/internal/uptime"
)

// Servers ban a client for its 401, 403 and 429 responses.
const (
	mostRefusals  = 3
	refusalWindow = 10 * time.Minute
	retryAfter    = 24 * time.Hour
)

const noTurn = "its server is slow, so the request is left to the next scan"

func usuallySucceeds(r uptime.Record) bool {
	return r.Usual != 0 && !uptime.IsRefusal(r.Usual) && !uptime.IsRefusal(r.Status)
}

// A pacer sends the probes of one address. Any request may be refused, so each holds a part of the
// address's budget until it ends. Only one that usually succeeds gives it up when it evidently hangs.
type pacer struct {
	send func(probe.Request) probe.Result
	// timeout is that of one probe, and pause the time before a failure is confirmed.
	timeout, pause time.Duration

	mu       sync.Mutex
	changed  sync.Cond
	refusals int
	pending  int
}

// run sets the result of each endpoint. Those that get no turn in time get a handshake, and go first
// in the next run.
func (p *pacer) run(endpoints []*uptime.Endpoint) {
	p.changed.L = &p.mu
	risk := func(r uptime.Record) int {
		neverConnected := !r.SeenAt.IsZero() && r.AskedAt.IsZero() && !r.Worked() // it would always be the oldest
		return 2*estate.BoolInt(neverConnected) + estate.BoolInt(uptime.IsRefusal(r.Status)) + estate.BoolInt(!usuallySucceeds(r))
	}
	slices.SortStableFunc(endpoints, func(a, b *uptime.Endpoint) int {
		return cmp.Or(risk(a.Past)-risk(b.Past), a.Past.AskedAt.Compare(b.Past.AskedAt))
	})
	var running sync.WaitGroup
	begun := time.Now()
	for _, e := range endpoints {
		budget := mostRefusals
		if uptime.IsRefusal(e.Past.Status) && !e.Past.LastFailed() {
			budget = 1 // leaves room for the sites that answer
		}
		switch {
		case e.Limit != "":
		case time.Since(begun) >= p.timeout:
			e.Limit = noTurn
		case !p.reserve(budget):
			e.Limit = "its server has refused other requests, so this one waits ten minutes"
		case time.Since(begun) >= p.timeout: // while it waited
			p.count(0, -1)
			e.Limit = noTurn
		}
		e.Request.HandshakeOnly = e.Limit != ""
		running.Go(func() { e.Result, e.Past.Unconfirmed = p.confirmed(e.Request, e.Past) })
	}
	running.Wait()
}

// reserve waits until one more refusal would be within a budget. It is false if that is spent.
func (p *pacer) reserve(budget int) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	for p.refusals < budget && p.refusals+p.pending >= budget {
		p.changed.Wait()
	}
	if p.refusals >= budget {
		return false
	}
	p.pending++
	return true
}

func (p *pacer) count(refusals, pending int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.refusals, p.pending = p.refusals+refusals, p.pending+pending
	p.changed.Broadcast()
}

// attempt sends a handshake, or a request that has been reserved.
func (p *pacer) attempt(r probe.Request, past uptime.Record) probe.Result {
	if r.HandshakeOnly {
		return p.send(r)
	}
	release := sync.OnceFunc(func() { p.count(0, -1) })
	if usuallySucceeds(past) && !past.Unconfirmed {
		defer time.AfterFunc(p.timeout/16, release).Stop()
	}
	defer release()
	result := p.send(r)
	p.count(estate.BoolInt(uptime.IsRefusal(result.Status)), 0)
	return result
}

// confirmed reports the failure of an endpoint that used to work only if a second probe fails too.
// That one does not wait for the end of a first that hangs.
func (p *pacer) confirmed(r probe.Request, past uptime.Record) (result probe.Result, unconfirmed bool) {
	if !past.Worked() || !r.HandshakeOnly && (past.LastFailed() || past.Unconfirmed) {
		return p.attempt(r, past), past.Unconfirmed
	}
	var first, second probe.Result
	done := make(chan struct{})
	go func() {
		first = p.attempt(r, past)
		close(done)
	}()
	select {
	case <-done:
		if !past.Rejects(first) {
			return first, past.Unconfirmed
		}
		time.Sleep(p.pause)
	case <-time.After(p.timeout / 2):
	}
	if r.HandshakeOnly || p.reserve(mostRefusals) {
		second = p.attempt(r, past)
	}
	<-done
	if !past.Rejects(first) {
		return first, past.Unconfirmed
	}
	return second, past.Unconfirmed || uptime.IsRefusal(first.Status) && second.Outcome == probe.NotSent
}
