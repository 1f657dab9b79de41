package sitecheck

import (
	"context"
	"slices"
	"sync"
	"time"

	"pvelens/tools/internal/decode/probe"
	"pvelens/tools/internal/model/uptime"
	"pvelens/tools/show"
)

// Servers ban a client for its 401, 403 and 429 responses.
const (
	mostRefusals  = 3
	refusalWindow = 10 * time.Minute
	retryAfter    = 24 * time.Hour
	// slowAfter is more than a server normally needs for a refusal.
	slowAfter = 200 * time.Millisecond
)

const (
	noTurn      = "its server is slow, so the request is left to the next scan"
	budgetSpent = "its server has refused other requests, so this one waits ten minutes"
)

// A slowPolicy says what happens to a slow request while others wait.
type slowPolicy int

const (
	keepsTurn slowPolicy = iota
	// yieldsTurn closes it. A proxy then abandons the request, and logs no refusal.
	yieldsTurn
	// stopsCounting leaves it open until the address shows that it might refuse it.
	stopsCounting
)

// A turn is the permission for one request, which ends with ctx.
type turn struct {
	ctx    context.Context
	cancel context.CancelFunc
	begun  time.Time
	policy slowPolicy
}

func (t *turn) isSlow(policy slowPolicy) bool {
	return t.policy == policy && time.Since(t.begun) >= slowAfter
}

// A budget limits the refusals of one address. Any request may be refused, so an open one counts too.
type budget struct {
	ctx context.Context

	mu       sync.Mutex
	changed  sync.Cond
	refusals int
	open     []*turn // the oldest first
	// Slow requests keep their turns until the address has served one or evidently hangs, and again
	// after a slow refusal.
	relaxed, refusesSlowly bool
}

func newBudget(ctx context.Context, refusals int) *budget {
	b := &budget{ctx: ctx, refusals: refusals}
	b.changed.L = &b.mu
	time.AfterFunc(probeTimeout/2, func() { b.update(func() { b.relaxed = true }) })
	return b
}

func (b *budget) update(change func()) {
	b.mu.Lock()
	defer b.mu.Unlock()
	change()
	b.changed.Broadcast()
}

func (b *budget) wake() { b.update(func() {}) }

// take waits until one more refusal would be within most. Without a turn, it returns the reason.
func (b *budget) take(most int, policy slowPolicy, deadline time.Time) (*turn, string) {
	defer time.AfterFunc(time.Until(deadline), b.wake).Stop()
	b.mu.Lock()
	defer b.mu.Unlock()
	for ; b.refusals < most; b.changed.Wait() {
		if !time.Now().Before(deadline) {
			return nil, noTurn
		}
		isStrict := !b.relaxed || b.refusesSlowly
		counted := show.Only(b.open, func(t *turn) bool { return isStrict || !t.isSlow(stopsCounting) })
		if b.refusals+len(counted) < most {
			t := &turn{begun: time.Now(), policy: policy}
			t.ctx, t.cancel = context.WithCancel(b.ctx)
			b.open = append(b.open, t)
			time.AfterFunc(slowAfter, b.wake)
			return t, ""
		}
		if i := slices.IndexFunc(b.open, func(t *turn) bool { return t.isSlow(yieldsTurn) }); i >= 0 && !isStrict && policy == yieldsTurn {
			b.open[i].cancel()
		}
	}
	return nil, budgetSpent
}

// end counts a result. After a slow refusal or the last one, it closes the requests beyond the budget.
func (b *budget) end(t *turn, result probe.Result) {
	t.cancel()
	b.update(func() {
		b.open = slices.DeleteFunc(b.open, func(other *turn) bool { return other == t })
		if !uptime.IsRefusal(result.Status) {
			b.relaxed = b.relaxed || result.Status != 0
			return
		}
		b.refusals++
		b.refusesSlowly = b.refusesSlowly || result.Elapsed >= slowAfter
		for i, other := range b.open {
			if left := mostRefusals - b.refusals; left <= 0 || b.refusesSlowly && i >= left {
				other.cancel()
			}
		}
	})
}
