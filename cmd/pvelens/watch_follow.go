package main

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"time"

	"pvelens/tools"
	"pvelens/tools/notify"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

const (
	defaultProbeInterval = 30 * time.Second
	longestProbeInterval = 10 * time.Minute
	defaultScanInterval  = time.Hour
)

// introduceMonitor says what a monitor will do, and what keeps it from being of use.
func (a *app) introduceMonitor(f *session.Fleet, targets []notify.Target, probeEvery time.Duration) {
	sites := show.Either(f.Profile.Probe, "Sites are probed every "+probeEvery.String()+".", "Probing is off, so no site is asked.")
	alerts := show.If(len(targets) == 0, "No notification target is set, so alerts are only printed.")
	fmt.Fprintln(a.err, show.Join(" ", "pvelens is watching "+f.Profile.Name+".", sites, alerts))
}

// retryAfter is the time between attempts to start the monitor or its page. Tests replace it.
var retryAfter = 10 * time.Second

// retriesPerAnnouncement spares a target that has refused the message for five minutes.
const retriesPerAnnouncement = 30

func sleep(ctx context.Context, d time.Duration) {
	select {
	case <-time.After(d):
	case <-ctx.Done():
	}
}

// monitorAlerter returns the alerter of a running monitor. stop ends its work in the background.
func (a *app) monitorAlerter(ctx context.Context) (alerts *alerter, stop func()) {
	a.keepsWatching = true
	ctx, cancel := context.WithCancel(ctx)
	b := &background{ctx: ctx}
	return &alerter{app: a, follows: true, background: b, onChange: func() {}}, func() { cancel(); b.running.Wait() }
}

// follow runs the monitor until ctx ends. One that cannot start waits for the repair, unless somebody
// reads along or nothing is set up.
func (al *alerter) follow(ctx context.Context, env *session.Env, probeEvery, scanEvery time.Duration) error {
	starting := &alerter{app: al.app} // which waits for its messages, since the process may end
	for attempt := 0; ctx.Err() == nil; attempt++ {
		err := al.startMonitor(ctx, env, probeEvery, scanEvery)
		if err == nil || errors.Is(err, errNoHistory) {
			return err
		}
		if attempt%retriesPerAnnouncement == 0 {
			writeNote(al.deliveryPath(al.notifyingProfile(nil).Name), errorNote, session.AsError(err).Message)
			err = starting.failToStart(ctx, err)
			if terminal(al.err) || attempt == 0 && al.selectedProfile() == nil && len(starting.currentTargets()) == 0 {
				return err
			}
			slog.Error("cannot watch; trying again", "error", err)
		}
		sleep(ctx, retryAfter)
	}
	return nil
}

// startMonitor returns an error only if the monitor cannot start.
func (al *alerter) startMonitor(ctx context.Context, env *session.Env, probeEvery, scanEvery time.Duration) error {
	f, err := env.Fleet(al.profile)
	if err != nil {
		return err
	}
	if f.History == "" {
		return errNoHistory
	}
	al.introduced.Do(func() {
		logFailure(ctx, al.checkSettings(ctx, f))
		_ = al.background.start(ctx, al.resolveTargets) // it does not fail
		al.mentionUnusedTargets(f)
		al.introduceMonitor(f, al.currentTargets(), probeEvery)
	})
	w := tools.Watcher{Env: env, Profile: al.selectedName(), Alerts: al, RetryDelay: sshRetryDelay}
	var own *session.Backend // of the latest profile, if that has changed
	reopen := func() (*session.Env, error) {
		backend, err := al.openAgain(w.Profile)
		if err != nil {
			return nil, err
		}
		if own != nil {
			_ = own.Connections.Close() // it fails in no way that matters
		}
		own = backend
		return &session.Env{Open: func(string) (*session.Backend, error) { return backend, nil }, Version: env.Version, Tools: env.Tools, Uncut: env.Uncut}, nil
	}
	return w.Follow(ctx, probeEvery, scanEvery, reopen)
}
