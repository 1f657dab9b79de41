package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"pvelens/fixtures/scenarios"
	"pvelens/tools"
	"pvelens/tools/history"
	"pvelens/tools/session"
)

// A followed is an installation whose scans reach the alerter of a running monitor.
type followed struct {
	*installation
	inbox  *receiver
	alerts *alerter
	fleet  *session.Fleet
	scans  time.Duration
}

func newFollowed(t *testing.T) *followed {
	in := newInstallation(t, oneProfile)
	f := &followed{installation: in, inbox: in.receiver()}
	f.alerts = &alerter{app: in.app(io.Discard), follows: true, onChange: func() {}}
	f.scan("200")
	f.inbox.take()
	return f
}

// scan reports a scan in which one site has a response.
func (f *followed) scan(response string) {
	f.t.Helper()
	sc := scenarios.Cluster(f.t, "probes-healthy")
	sc.Probes = "10.20.0.101:443 notes.example.org " + response + "\n" + sc.Probes
	f.scans++
	backend, now := f.simulate(sc).backends["lab"], sc.Clock.Add(f.scans*time.Second)
	backend.Now = func() time.Time { return now }
	env := &session.Env{Open: func(string) (*session.Backend, error) { return backend, nil }}
	f.fleet, _ = env.Fleet("")                                        // a replay always opens
	_ = tools.Watcher{Env: env, Alerts: f.alerts}.Once(f.t.Context()) // the messages show each failure
}

func (f *followed) expectSent(want string) {
	f.t.Helper()
	f.alerts.Beat(f.t.Context(), f.fleet, nil)
	if got := f.inbox.take(); got != want {
		f.t.Errorf("got %q, want %q", got, want)
	}
}

func TestAnUnreachableTargetLosesNoOutage(t *testing.T) {
	f := newFollowed(t)
	f.env["PVELENS_WEBHOOK"] = f.inbox.url + "/flaky"
	for _, step := range []struct {
		responses []string
		want      string
	}{
		{[]string{"502", "200"}, "success: resolved SITE_DOWN; ping"},
		{[]string{"502"}, "failure: new SITE_DOWN; ping"},
	} {
		f.inbox.failing.Store(true)
		for _, response := range step.responses {
			f.scan(response)
			f.expectSent("")
		}
		f.inbox.failing.Store(false)
		f.expectSent(step.want)
		f.expectSent("ping")
	}
}

func TestAFullDiskLosesNoOutage(t *testing.T) {
	f := newFollowed(t)
	targets, _ := f.alerts.app.targets(f.fleet)
	var obstacles []string
	for _, name := range []string{"next", "next-" + targets[0].ID(), "next-" + targets[1].ID()} {
		obstacles = append(obstacles, filepath.Join(f.fleet.History, name))
		if err := os.Mkdir(obstacles[len(obstacles)-1], 0o700); err != nil {
			t.Fatal(err)
		}
	}
	f.scan("502")
	f.expectSent("failure: new SITE_DOWN; failure: Monitoring is not working")
	f.scan("502")
	_ = f.alerts.Fail(t.Context(), f.fleet, errors.New("the audit log cannot be written")) // it returns its argument
	f.expectSent("")
	for _, obstacle := range obstacles {
		if err := os.Remove(obstacle); err != nil {
			t.Fatal(err)
		}
	}
	afterKill := t.TempDir()
	err := os.CopyFS(afterKill, os.DirFS(f.fleet.History))
	if kept, _ := history.Folder(afterKill).RestoreUnsaved(); err != nil || kept == nil || len(kept.Findings) != 1 {
		t.Errorf("a new monitor would find %+v: %v", kept, err)
	}
	f.scan("200")
	f.expectSent("success: resolved SITE_DOWN; " + worksAgain + "; ping")
	f.scan("200")
	f.expectSent("ping")
}

func TestABadProfileIsAnnouncedOnceAndStopsTheHeartbeat(t *testing.T) {
	f := newFollowed(t)
	for _, want := range []string{"failure: Monitoring is not working", ""} {
		f.alerts.Beat(t.Context(), f.fleet, errors.New("line 3"))
		if got := f.inbox.take(); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
	f.expectSent(worksAgain + "; ping")
}

func TestFollowRunsUntilItIsStopped(t *testing.T) {
	in := newInstallation(t, oneProfile).simulate(scenarios.Cluster(t, "three-idle-nodes"))
	inbox := in.receiver()
	ctx, stop := context.WithCancel(t.Context())
	ended := make(chan error)
	go func() { ended <- in.execute(ctx, io.Discard, "watch", "--follow") }()
	select {
	case got := <-inbox.received:
		if stop(); got != "ping" || <-ended != nil {
			t.Errorf("received %q, or ended with an error", got)
		}
	case err := <-ended:
		stop()
		t.Fatalf("it ended with %v", err)
	}
}

func TestPause(t *testing.T) {
	f := newFollowed(t)
	for _, step := range []struct{ args, want string }{
		{"pause", "No alerts are paused."},
		{"pause notes.example.org", "needs --for or --end"},
		{"pause 30m", "pvelens pause --for 30m"},
		{"pause notes.example.org --for 1y", "--for"},
		{"pause notes.example.com --for 1h", "notes.example.org"},
		{"pause apps --for 1h", "Alerts about CT 103 (apps) are paused until"},
		{"pause https://NOTES.example.org/a?b --for 1h", "Alerts about notes.example.org are paused until"},
		{"pause 103 --end --json", `"pauses":[{"url":"https://notes.example.org","label":"notes.example.org","until":"2026-11-29T17:00:01Z"}]`},
		{"watch --interval 1m", "needs --follow"},
	} {
		out, err := f.try(strings.Fields(step.args)...)
		if got := fmt.Sprint(out, err); !strings.Contains(strings.Join(strings.Fields(got), ""), strings.ReplaceAll(step.want, " ", "")) {
			t.Errorf("%s: got %s", step.args, got)
		}
	}
	f.scan("502")
	f.expectSent("ping")
	f.run("pause", "--end")
	f.scan("502")
	f.expectSent("failure: new SITE_DOWN; ping")
}

func TestPauseSaysThatTheDemoStoresNoSites(t *testing.T) {
	in := newInstallation(t, "")
	in.run("watch", "--profile", "demo")
	_, err := in.try("pause", "zigbee.example.com", "--for", "1h", "--profile", "demo")
	if err == nil || !strings.Contains(session.AsError(err).Hint, "store no sites") {
		t.Errorf("got %v", err)
	}
}

func TestPauseListsTheRecurringOnes(t *testing.T) {
	f := newFollowed(t)
	f.write("profiles.toml", oneProfile+"pauses = ['apps -> 00:00-12:00', 'apps -> 12:00-24:00', 'aps -> sun 03:00-04:00']")
	f.fleet.Profile.Pauses = f.app(io.Discard).selectedProfile().Pauses
	out := f.run("pause", "--end")
	assertContainsAll(t, out, "CT 103 (apps): 00:00-12:00", "aps: sun 03:00-04:00\n    This pauses nothing, because no site")
	if t.Log(out); strings.Count(out, "in force now") != 1 || strings.Contains(out, "No alerts are paused") {
		t.Error("exactly one is in force")
	}
}
