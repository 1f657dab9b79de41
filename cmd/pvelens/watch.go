package main

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"time"

	"github.com/spf13/cobra"

	"pvelens/tools"
	"pvelens/tools/concurrent"
	"pvelens/tools/history"
	"pvelens/tools/notify"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/topics/watch"
)

// sshRetryDelay is the pause before a host that has just become unreachable is tried again.
var sshRetryDelay = 3 * time.Second

func (a *app) watchCommand(c *cobra.Command) {
	install := c.Flags().Bool("install", false, "print how to install the monitor as a service")
	test := c.Flags().Bool("test", false, "test every notification target and the heartbeat, without scanning")
	follow := c.Flags().Bool("follow", false, "keep running: probe the sites often, and scan hourly and when something changes")
	interval := durationFlag(c, "interval", defaultProbeInterval, "with --follow, the time between probes")
	c.RunE = func(c *cobra.Command, _ []string) error {
		switch {
		case *follow && (*install || *test || a.at != ""):
			return usage("--follow cannot be combined with --install, --test or --at")
		case c.Flags().Changed("interval") && (!*follow || *interval < time.Second || *interval > longestProbeInterval):
			return usage("--interval needs --follow and a time from 1s to 10m").WithHint("pvelens watch --follow --interval 1m")
		case *install:
			return a.printService(c.Context())
		}
		env, err := a.env()
		if err != nil {
			return err
		}
		switch {
		case *test:
			return a.testProfileTargets(c.Context(), env)
		case *follow:
			alerts, stop := a.monitorAlerter(c.Context())
			defer stop()
			return alerts.follow(c.Context(), env, *interval, defaultScanInterval)
		}
		return a.watchOnce(c.Context(), env)
	}
}

// testProfileTargets tests those that can be read.
func (a *app) testProfileTargets(ctx context.Context, env *session.Env) error {
	f, err := env.Fleet(a.profile)
	if err != nil {
		return err
	}
	targets, err := a.targets(f)
	if err != nil && len(targets) == 0 {
		return err
	}
	return joinFailures([]error{err, a.testTargets(ctx, f, targets)})
}

func (a *app) watchOnce(ctx context.Context, env *session.Env) error {
	a.keepsWatching = true
	alerts := &alerter{app: a, onChange: func() {}}
	f, err := env.Fleet(a.profile)
	if err != nil {
		return alerts.failToStart(ctx, err)
	}
	if a.mentionUnusedTargets(f); f.History == "" {
		return errNoHistory
	}
	_ = alerts.readTargets(f) // checkSettings reports it, after the alerts
	lookups, cancel := context.WithTimeout(ctx, notify.Limit/2)
	defer cancel()
	concurrent.Together(
		func() { _ = alerts.resolveTargets(lookups) },
		func() {
			err = tools.Watcher{Env: env, Profile: a.profile, Alerts: alerts, RetryDelay: sshRetryDelay}.Once(ctx)
		},
	)
	return joinFailures([]error{err, alerts.announceWorking(ctx, f), alerts.checkSettings(ctx, f)})
}

func (a *app) mentionUnusedTargets(f *session.Fleet) {
	if unused, _ := a.profileTargets(f.Profile); f.Source != "" && len(unused) > 0 && !a.json {
		fmt.Fprintln(a.err, "pvelens: the demo and recordings send no notifications")
	}
}

var errNoHistory = usage("watch keeps no history for a recording").WithHint("use status with --replay")

// scanForAlerts holds nothing back, and sends and saves nothing.
func (a *app) scanForAlerts(ctx context.Context, env *session.Env, deep bool) (*history.Look, error) {
	args, _ := json.Marshal(struct {
		Profile string `json:"profile"`
		Deep    bool   `json:"deep"`
	}{a.profile, deep})
	answer, err := watch.WatchTool.Call(ctx, env, args)
	a.clearProgress()
	if err = cmp.Or(ctx.Err(), err); err != nil { // an interrupted scan must not be saved
		return nil, err
	}
	return answer.(*history.Look), nil
}

// showNews prints what is new. Where nobody reads along, that is nothing when nothing is.
func (a *alerter) showNews(before, now *history.Look, news []history.Piece) error {
	since := ""
	if before != nil {
		since = before.At().UTC().Format(time.RFC3339)
	}
	if a.json {
		return a.printJSON(struct {
			show.Answer
			Since string          `json:"since,omitempty"`
			News  []history.Piece `json:"news"`
		}{now.Answer, since, news})
	}
	s := page{Terminal: a.screen(), why: a.why}
	s.Width = min(cmp.Or(s.Width, screenWidth), widest)
	switch {
	case len(news) > 0:
		s.say(0, notify.Count(news)+show.If(since != "", " since "+s.Local(since))+".")
		s.needs(history.Needs(show.Only(news, func(p history.Piece) bool { return !p.IsNotice() }), history.New, history.Worse))
		labels := map[string]string{history.Resolved: "Resolved", history.Better: "Improved"}
		for _, p := range news {
			if label := labels[p.What]; label != "" {
				s.WriteString("\n")
				s.line(label, show.Green, p.Sentence())
			} else if p.IsNotice() || p.What == history.Reminder {
				s.WriteString("\n")
				s.line(show.Either(p.IsNotice(), "Notice", "Reminder"), show.Yellow, p.Sentence())
			}
		}
	case terminal(a.out) && !a.follows:
		s.say(0, "No changes"+show.If(since != "", " since "+s.Local(since))+". For open problems, run: pvelens status")
	}
	if before != nil && now.BaselineRebuiltAt.After(before.BaselineRebuiltAt) && !now.BaselineRebuiltAt.Before(before.At()) {
		s.WriteString(show.If(s.Len() > 0, "\n"))
		s.say(0, "The baseline was damaged and is being learned again. Services, mounts and devices that are missing now are no longer reported.")
	}
	if !now.Complete && !now.SitesOnly && s.Len() > 0 {
		s.WriteString("\n")
		s.say(0, "The scan was incomplete. For details, run: pvelens status "+show.If(now.Deep, "--deep ")+"--why")
	}
	_, err := io.WriteString(a.out, s.String())
	return err
}
