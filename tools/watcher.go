package tools

import (
	"context"
	"time"

	"pvelens/tools/answer/trace"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/locate"
	"pvelens/tools/history"
	"pvelens/tools/monitor"
	"pvelens/tools/session"
	"pvelens/tools/toolkit"
	"pvelens/tools/topics/watch"
	"pvelens/tools/topics/why"
)

// A Watcher scans one profile for alerts.
type Watcher struct {
	Env     *session.Env
	Profile string
	Alerts  Alerter
	// RetryDelay is the pause before a host that has just become unreachable is tried again.
	RetryDelay time.Duration
}

// An Alerter tells the owner what a [Watcher] finds. Its methods are never called concurrently.
type Alerter interface {
	// Report sends what differs from the last saved look, and saves this one. The history is locked.
	// A running monitor reports its sites and its scans separately; see [history.Look.SitesOnly].
	Report(context.Context, *session.Fleet, *history.Look) error
	// Fail announces that watching does not work, and returns the error to show.
	Fail(context.Context, *session.Fleet, error) error
	// Beat is called by a running monitor, with the history locked. fault is nil if all else is in order.
	Beat(ctx context.Context, f *session.Fleet, fault error)
}

// Once scans and reports. It adds to the timeline of the sites, unless a running monitor does.
func (w Watcher) Once(ctx context.Context) error { return w.withTools().Once(ctx) }

// Follow watches until ctx ends. It probes the sites and scans at the two intervals, and also scans when
// something changes. reopen returns a new Env after the profile has changed. While another process follows
// the profile, it waits to take over.
func (w Watcher) Follow(ctx context.Context, probeEvery, scanEvery time.Duration, reopen func() (*session.Env, error)) error {
	return w.withTools().Follow(ctx, probeEvery, scanEvery, reopen)
}

func (w Watcher) withTools() monitor.Watcher {
	return monitor.Watcher{Env: w.Env, Profile: w.Profile, Alerts: w.Alerts, RetryDelay: w.RetryDelay, Tools: monitor.Tools{
		Open: watch.OpenSession, Scan: watch.Scan, Why: why.ForAlert, Judge: toolkit.JudgeOf, Pauses: watch.PausesInForce, CheckProfile: CheckProfile,
		World: func(s *session.Session, inv *inventory.Inventory, d *locate.Directory) *trace.World {
			return &why.NewTraceSource(s, inv, d).World
		},
	}}
}
