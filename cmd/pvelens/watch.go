package main

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"pvelens/tools"
	"pvelens/tools/ask"
	"pvelens/tools/estate"
	"pvelens/tools/history"
	"pvelens/tools/judge"
	"pvelens/tools/notify"
	"pvelens/tools/show"
)

const watchHelp = `

Run it from a timer; --install prints one. When stdout is not a terminal, it prints nothing unless something changed, so cron mails only changes. The first run, and one run a day after it, is a deep scan.

For notifications, set notify in the profile to a file (mode 600) with one target per line, such as PVELENS_NTFY=https://ntfy.sh/TOPIC. The others are PVELENS_TELEGRAM, PVELENS_DISCORD, PVELENS_SLACK, PVELENS_GOTIFY, PVELENS_MAIL, PVELENS_WEBHOOK, and PVELENS_SWITCH for a heartbeat monitor.

Exit status: 0 if the scan ran, whatever it found; 1 if no node could be reached, the state could not be saved or a notification failed.`

// deepScanInterval is under a day so that a daily timer with jitter always gets a deep scan.
const deepScanInterval = 23*time.Hour + 30*time.Minute

// sshRetryDelay is the pause before a host that has just become unreachable is tried again.
var sshRetryDelay = 3 * time.Second

func (a *app) watchCommand() *cobra.Command {
	c := &cobra.Command{Use: "watch", Short: tools.WatchTool.Title, Long: tools.WatchTool.Description + watchHelp, GroupID: "words"}
	install := c.Flags().Bool("install", false, "print a systemd timer and a crontab line")
	test := c.Flags().Bool("test", false, "test every notification target and the heartbeat, without scanning")
	c.RunE = func(c *cobra.Command, _ []string) error {
		if *install {
			return a.printTimer()
		}
		env, err := a.env()
		if err != nil {
			return err
		}
		f, err := env.Fleet(a.profile)
		if err != nil {
			p := a.selectedProfile()
			if p == nil || *test {
				return err
			}
			targets, _ := a.profileTargets(p) // the first error is the one to report
			return alertFailure(c.Context(), nil, targets, cannotStart, err)
		}
		targets, err := a.targets(f)
		if err != nil {
			return err
		}
		if *test {
			return a.testTargets(c.Context(), f, targets)
		}
		if unused, _ := a.profileTargets(f.Profile); f.Source != "" && len(unused) > 0 && !a.json {
			fmt.Fprintln(a.err, "pvelens: the demo and recordings send no notifications")
		}
		return a.watch(c.Context(), env, f, targets, func() {})
	}
	return c
}

// watch scans, notifies and saves the result. The lock makes each run compare with the
// previous one. If an alert changed, onChange is called before anyone is notified.
func (a *app) watch(ctx context.Context, env *ask.Env, f *ask.Fleet, targets []notify.Target, onChange func()) error {
	if f.History == "" {
		return usage("watch keeps no history for a recording").WithHint("use status with --replay")
	}
	saveFailed := func(err error) error {
		return alertFailure(ctx, f, targets, cannotSave, ask.Errorf(show.Config, "cannot save the scan history: %s", err))
	}
	folder := history.Folder(f.History)
	unlock, err := folder.Lock(time.Now().Add(12*f.Profile.Deadline + time.Minute)) // a deep scan and its retry
	if err != nil {
		return saveFailed(err)
	}
	defer unlock()
	before := folder.Last()
	look, err := a.scanWithRetry(ctx, env, f, before)
	if err != nil {
		return alertFailure(ctx, f, targets, cannotScan, err)
	}
	news := history.News(before, look.After(before), judge.Warning)
	if len(news) > 0 {
		onChange()
	}

	failures, unsaved := deliver(ctx, f, show.Only(targets, receivesAlerts), look)
	if err := cmp.Or(unsaved, folder.Add(look)); err != nil {
		failures = append(failures, saveFailed(err))
	} else if problem := look.Unsaved(); problem != nil {
		failures = append(failures, alertFailure(ctx, f, targets, cannotSave, (*ask.Error)(problem)))
	}
	if len(failures) == 0 && look.Watches() {
		failures = ask.Each(show.Only(targets, isHeartbeat), func(t notify.Target) error { return send(ctx, f, t, notify.Message{}) })
	}
	if len(look.Clusters) == 0 && !look.Complete {
		a.code = exitFailed
	}
	return joinFailures(append(failures, a.showNews(before, look, news)))
}

// scanWithRetry scans a second time if a host has just become unreachable, or if a routine scan
// lacks what a deep scan just found, since some checks see more in a deep scan.
func (a *app) scanWithRetry(ctx context.Context, env *ask.Env, f *ask.Fleet, before *history.Look) (*history.Look, error) {
	deep := before == nil || estate.ValueOr(env.At, f.Now()).Sub(before.DeepAt).Abs() >= deepScanInterval
	look, err := a.scanForAlerts(ctx, env, deep)
	if err != nil {
		return nil, err
	}
	news := history.News(before, look.After(before), judge.Warning)
	lostHost := slices.ContainsFunc(news, func(p history.Piece) bool {
		return p.What == history.New && (p.Code == history.UnreachableCode || p.Code == "SITES_UNREACHABLE" || p.Code == "NODE_CLUSTER_FS_DOWN") // an upgrade restarts pmxcfs
	})
	recovery := slices.ContainsFunc(news, func(p history.Piece) bool { return p.What == history.Resolved || p.What == history.Better })
	unconfirmed := recovery && !deep && before.Deep
	if !lostHost && !unconfirmed {
		return look, nil
	}
	if lostHost {
		select {
		case <-time.After(sshRetryDelay):
		case <-ctx.Done():
			return nil, ctx.Err()
		}
		f.Pool.ResetBackoff()
	}
	return a.scanForAlerts(ctx, env, deep || unconfirmed)
}

func (a *app) scanForAlerts(ctx context.Context, env *ask.Env, deep bool) (*history.Look, error) {
	args, _ := json.Marshal(struct {
		Profile string `json:"profile"`
		Deep    bool   `json:"deep"`
	}{a.profile, deep})
	answer, err := tools.WatchTool.Call(ctx, env, args)
	a.clearProgress()
	if err = cmp.Or(ctx.Err(), err); err != nil { // an interrupted scan must not be saved
		return nil, err
	}
	return answer.(*history.Look), nil
}

// showNews prints what is new. Where nobody reads along, that is nothing when nothing is.
func (a *app) showNews(before, now *history.Look, news []history.Piece) error {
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
		s.say(0, notify.Compose(news, notify.Codes).Title+show.If(since != "", " since "+s.Local(since))+".")
		s.needs(history.Needs(show.Only(news, func(p history.Piece) bool { return !p.IsNotice() }), history.New, history.Worse))
		labels := map[string]string{history.Resolved: "Resolved", history.Better: "Improved"}
		for _, p := range news {
			if label := labels[p.What]; label != "" {
				s.WriteString("\n")
				s.line(label, show.Green, p.Sentence())
			} else if p.IsNotice() {
				s.WriteString("\n")
				s.line("Notice", show.Yellow, p.Sentence())
			}
		}
	case terminal(a.out):
		s.say(0, "No changes"+show.If(since != "", " since "+s.Local(since))+". For open problems, run: pvelens status")
	}
	if before != nil && now.BaselineRebuiltAt.After(before.BaselineRebuiltAt) && !now.BaselineRebuiltAt.Before(before.At()) {
		s.WriteString(show.If(s.Len() > 0, "\n"))
		s.say(0, "The baseline was damaged and is being learned again. Services, mounts and devices that are missing now are no longer reported.")
	}
	if !now.Complete && s.Len() > 0 {
		s.WriteString("\n")
		s.say(0, "The scan was incomplete. For details, run: pvelens status "+show.If(now.Deep, "--deep ")+"--why")
	}
	_, err := io.WriteString(a.out, s.String())
	return err
}
