package main

import (
	"context"
	"crypto/tls"
	"log/slog"
	"sync/atomic"
	"time"

	"pvelens/tools"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/toolkit"
	"pvelens/tools/web"
)

// A watchedPage is the HTTP server of a monitor. None of its faults ends the process.
type watchedPage struct {
	alerts *alerter
	env    *session.Env
	serve  func(ctx context.Context, ready func(*web.Door)) error
	door   atomic.Pointer[web.Door] // nil while it does not listen

	// failures counts the checks that have failed in a row, and logged is the error of the last.
	failures int
	logged   string
}

// serveAndWatch runs the monitor, and the HTTP server beside it.
func (a *app) serveAndWatch(ctx context.Context, access tools.Access, ts []toolkit.Tool, o serveOptions) error {
	alerts, stop := a.monitorAlerter(ctx)
	defer stop()
	p := &watchedPage{alerts: alerts, env: access.Env}
	access.Default = a.selectedName() // of a profile that only a monitor can use
	p.serve = func(ctx context.Context, ready func(*web.Door)) error {
		return a.answerHTTP(ctx, access, ts, o.listen, ready)
	}
	alerts.onChange = func() {
		if door := p.door.Load(); door != nil {
			door.Expire(a.selectedName())
		}
	}
	_ = alerts.background.start(ctx, p.keepServing) // it does not fail
	return alerts.follow(ctx, access.Env, min(defaultProbeInterval, o.watchInterval), o.watchInterval)
}

func (p *watchedPage) keepServing(ctx context.Context) error {
	for ctx.Err() == nil {
		p.note(ctx, p.serveUntilFailure(ctx))
		sleep(ctx, retryAfter)
	}
	return nil
}

// serveUntilFailure also looks for the faults with which a server goes on listening.
func (p *watchedPage) serveUntilFailure(ctx context.Context) error {
	defer p.door.Store(nil)
	ended := make(chan error)
	go func() { ended <- p.serve(ctx, p.door.Store) }()
	for isFirst := true; ; isFirst = false {
		select {
		case err := <-ended:
			return err
		case <-time.After(retryAfter):
		}
		if door := p.door.Load(); door != nil {
			if err := p.check(door); err != nil || isFirst || p.failures > 0 {
				p.note(ctx, err)
			}
		}
	}
}

func (p *watchedPage) check(door *web.Door) error {
	if _, err := p.alerts.usableHTTPSettings(); err != nil || door.Settings.Cert == "" {
		return err
	}
	pair, err := tls.LoadX509KeyPair(door.Settings.Cert, door.Settings.Key)
	if err == nil && time.Now().After(pair.Leaf.NotAfter) {
		return session.Errorf(show.Config, "the certificate %s has expired", door.Settings.Cert)
	}
	return err
}

// note announces the second failure in a row, which rules out a token or a certificate that is being replaced.
func (p *watchedPage) note(ctx context.Context, err error) {
	if ctx.Err() != nil {
		return
	}
	if err == nil {
		p.failures, p.logged = 0, ""
		f, _ := p.env.Fleet(p.alerts.profile)             // for the audit log, if that can be opened
		_ = p.alerts.announceRepair(ctx, f, pageRepaired) // a failed delivery is logged
		return
	}
	if err.Error() != p.logged {
		p.logged = err.Error()
		slog.Error("the page is not working; alerts go on", "error", err)
		writeNote(p.alerts.deliveryPath(p.alerts.selectedName()), errorNote, session.AsError(err).Message)
	}
	if p.failures++; p.failures%retriesPerAnnouncement == 2 {
		f, _ := p.env.Fleet(p.alerts.profile)       // for the audit log, if that can be opened
		_ = p.alerts.announce(ctx, f, badPage, nil) // a failed delivery is logged
	}
}
