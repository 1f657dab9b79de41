// Package monitor watches a profile, once or as a running monitor. Probes decide that a site is down or
// back, so that message never waits for SSH. Scans find the sites and all other problems, and a diagnosis
// of the affected path adds the cause. Package sitealert turns what they observe into messages.
//
// A monitor is one loop (loop.go) that has a tracker for each site. It starts jobs, which never wait for a job
// of another kind: probes, scans, diagnoses and deliveries.
package monitor

import (
	"context"
	"time"

	"pvelens/profiles"
	"pvelens/tools/answer/conclusion"
	"pvelens/tools/answer/scan"
	"pvelens/tools/answer/trace"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/locate"
	"pvelens/tools/history"
	"pvelens/tools/judge"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// A Watcher is that of package tools, with what it needs of that package.
type Watcher struct {
	Env        *session.Env
	Profile    string
	Alerts     Alerter
	RetryDelay time.Duration
	Tools      Tools
}

// An Alerter is that of package tools.
type Alerter interface {
	Report(context.Context, *session.Fleet, *history.Look) error
	Fail(context.Context, *session.Fleet, error) error
	Beat(ctx context.Context, f *session.Fleet, fault error)
}

// Tools are the steps that watching shares with status and why.
type Tools struct {
	Open func(ctx context.Context, env *session.Env, profile string) (*session.Session, error)
	// Scan runs all checks. use may read more, and add findings, before they become the look.
	Scan  func(ctx context.Context, env *session.Env, profile string, deep bool, use func(*session.Session, *scan.Result)) (*history.Look, history.Observation, error)
	Judge func(*session.Session) judge.Judge
	World func(*session.Session, *inventory.Inventory, *locate.Directory) *trace.World
	// Why is not ok unless the site is still down.
	Why          func(s *session.Session, url string) (answer conclusion.Answer, ok bool)
	Pauses       func(*session.Fleet) []history.Pause
	CheckProfile func(*profiles.Profile) error
}

// withSession does nothing if the profile cannot be opened, which the next scan reports.
func (w Watcher) withSession(ctx context.Context, use func(*session.Session)) {
	if s, err := w.Tools.Open(ctx, w.Env, w.Profile); err == nil {
		defer s.Close()
		use(s)
	}
}

// unsaved returns nil if err is.
func unsaved(what string, err error) error {
	if err == nil {
		return nil
	}
	return session.Errorf(show.Config, "cannot save %s: %s", what, err).WithCause(show.CauseStateUnsaved)
}

// lockHistory makes each look compare with the one before it. Others hold the lock only while they deliver.
func lockHistory(f *session.Fleet) (unlock func(), err error) {
	unlock, err = history.Folder(f.History).Lock(time.Now().Add(time.Minute))
	return unlock, unsaved("the scan history", err)
}
