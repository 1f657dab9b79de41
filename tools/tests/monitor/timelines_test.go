package monitor

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"pvelens/fixtures"
	"pvelens/tools/collect/sitelog"
	"pvelens/tools/history"
	"pvelens/tools/judge"
	"pvelens/tools/model"
	"pvelens/tools/model/timeline"
	"pvelens/tools/model/uptime"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/tests/collecttest"
	"pvelens/tools/tests/harness"
	"pvelens/tools/topics/changes"
	"pvelens/tools/topics/watch"
	"pvelens/tools/topics/why"
)

const cloudURL = "https://cloud.example.com"

// probedHomelab has sites that all answer, and a history directory.
func probedHomelab(t *testing.T, dir string, reachable bool) (*session.Env, *session.Backend) {
	sc := fixtures.HomelabOnline()
	sc.Probes = "* * 200\nlookup * 192.168.1.31"
	for i := range sc.Machines {
		sc.Machines[i].Behaviour = show.Either(reachable, sc.Machines[i].Behaviour, fixtures.Refuses)
	}
	env := collecttest.Replay(t, sc, fixtures.Options{})
	backend, err := env.Open("")
	if err != nil {
		t.Fatal(err)
	}
	backend.History = dir
	return env, backend
}

// recordOutage has a site in CT 105 up for an hour, down for half an hour from a time, and up again.
func recordOutage(t *testing.T, dir string, start time.Time, url, cause string) {
	w, err := sitelog.Open(dir, time.Hour/2)
	if err != nil {
		t.Fatal(err)
	}
	defer w.Close()
	for i, state := range []uptime.State{uptime.Up, uptime.Up, uptime.Down, uptime.Up, uptime.Up} {
		o := timeline.Observation{Row: uptime.Row{URL: url, State: state, Subject: "guest/105"}, Sentence: cause}
		if err := w.Record(start.Add(time.Duration(i-2)*time.Hour/2), []timeline.Observation{o}); err != nil {
			t.Fatal(err)
		}
	}
}

func TestChangesHaveOutages(t *testing.T) {
	dir := t.TempDir()
	online, backend := probedHomelab(t, dir, true)
	offline, _ := probedHomelab(t, dir, false)
	now := backend.Now()
	recordOutage(t, dir, now.AddDate(0, 0, -200), cloudURL, "old")
	recordOutage(t, dir, now.Add(-16*time.Hour), cloudURL, "night\x1b[2J")
	outagesOf := func(env *session.Env, args string) string {
		var texts []string
		for _, e := range harness.MustCall[*changes.ChangeList](t, env, "what_changed", `{"detail":"detailed","limit":500,`+args+`}`).Items {
			if e.Source == "monitor" || strings.Contains(e.What, uptime.DownCode) {
				texts = append(texts, show.Join(" ", e.At, e.EndAt, e.What, strings.Join(e.Details, " ")))
			}
		}
		return strings.Join(texts, "; ")
	}
	const night, old = "2026-11-29T03:15:00Z 2026-11-29T03:45:00Z down for 30 min night", "2026-05-13T19:15:00Z 2026-05-13T19:45:00Z down for 30 min old"
	if got := outagesOf(offline, `"since":"24h"`); got != night {
		t.Errorf("without a node or a saved scan: %s", got)
	}

	// Saved scans have seen the same outage.
	r, err := watch.WatchTool.Call(t.Context(), online, nil)
	if err != nil {
		t.Fatal(err)
	}
	for i, ago := range []time.Duration{17 * time.Hour, 16 * time.Hour, 15 * time.Hour} {
		scan := *r.(*history.Look)
		scan.CollectedAt = show.At(now.Add(-ago).Unix())
		if i == 1 {
			down := judge.Finding{Code: uptime.DownCode, Key: cloudURL, Subject: "guest/108", Severity: judge.Critical, Message: "scanned"}
			scan.Findings = append(slices.Clip(scan.Findings), history.Finding{Finding: down, Looks: 1, State: history.StateFiring})
		}
		if err := history.Folder(dir).Add(&scan); err != nil {
			t.Fatal(err)
		}
	}
	for args, want := range map[string]string{
		`"since":"24h"`:  night,
		`"since":"366d"`: night + "; " + old,
		`"since":"2026-11-29T03:30:00Z","before":"2026-11-29T03:40:00Z"`: night,
		`"since":"100d","before":"150d"`:                                 old,
		`"guest":"Cloud.example.com"`:                                    night,
		`"guest":"https://cloud.example.com/"`:                           night,
		`"guest":"nextcloud"`:                                            night,
		`"guest":"immich"`:                                               "",
		`"node":"pve1"`:                                                  night,
		`"node":"pve3"`:                                                  "",
	} {
		for _, env := range []*session.Env{online, offline} {
			if got := outagesOf(env, args); got != want {
				t.Errorf("%s, nodes answer: %t: %s", args, env == online, got)
			}
		}
	}
	if got := outagesOf(online, `"guest":"proxy"`); !strings.Contains(got, "new finding SITE_DOWN") {
		t.Errorf("the finding of the proxy is lost: %s", got)
	}
	unseen := harness.MustCall[*changes.ChangeList](t, online, "what_changed", `{"guest":"cloud.example.com"}`).Unseen
	if !strings.Contains(strings.Join(unseen, " "), "from 2026-11-29T04:15:00Z to 2026-11-29T19:15:00Z") {
		t.Errorf("the gap is not named: %s", unseen)
	}
	if _, err := harness.Tool("what_changed").Call(t.Context(), online, []byte(`{"since":"400d"}`)); err == nil {
		t.Error("more than a year was accepted")
	}
}

func TestWhyHasThePastOfAHealthySite(t *testing.T) {
	env, backend := probedHomelab(t, t.TempDir(), true)
	backend.Source = ""
	past := func() string {
		return fmt.Sprint(harness.MustCall[*why.DiagnosisReport](t, env, "diagnose", `{"subject":"cloud.example.com"}`).Past)
	}
	if got := past(); !strings.Contains(got, "not recorded") {
		t.Errorf("without a monitor: %s", got)
	}
	recordOutage(t, backend.History, backend.Now().Add(-16*time.Hour), cloudURL, "Its disk is full.")
	const want = "[{uptime 75.00% since 2026-11-29T02:15:00Z; not watched since 2026-11-29T04:15:00Z} {outages 2026-11-29T03:15:00Z, down for 30 min: Its disk is full.}]"
	if got := past(); got != want {
		t.Errorf("got %s", got)
	}
}

func TestManyLongCausesFitTheBudgets(t *testing.T) {
	env, backend := probedHomelab(t, t.TempDir(), true)
	backend.Source = ""
	for day := 12; day > 0; day-- {
		recordOutage(t, backend.History, backend.Now().AddDate(0, 0, -day), cloudURL, strings.Repeat(fmt.Sprint("name", day, " "), 2000))
	}
	changes := harness.MustCall[*changes.ChangeList](t, env, "what_changed", `{"guest":"cloud.example.com","since":"20d"}`)
	if size := harness.EncodedSize(t, changes); size > harness.MaxListBytes || len(changes.Items) < 5 || changes.Total != 12 {
		t.Errorf("%d of %d outages in %d bytes", len(changes.Items), changes.Total, size)
	}
	if past := harness.MustCall[*why.DiagnosisReport](t, env, "diagnose", `{"subject":"cloud.example.com"}`).Past; len(past) != 2 || harness.EncodedSize(t, past) > 600 {
		t.Errorf("%d bytes: %.100s", harness.EncodedSize(t, past), past)
	}
}

func TestAnUnreadableTimelineIsAProblem(t *testing.T) {
	env, backend := probedHomelab(t, t.TempDir(), true)
	if err := os.MkdirAll(filepath.Join(backend.History, "sites", "periods.jsonl"), 0o700); err != nil {
		t.Fatal(err)
	}
	changes := harness.MustCall[*changes.ChangeList](t, env, "what_changed", `{}`)
	hasTasks := slices.ContainsFunc(changes.Items, func(e model.Event) bool { return e.Source == model.FromTasks })
	if changes.Complete || !hasTasks || !strings.Contains(fmt.Sprint(changes.Problems), "periods.jsonl") {
		t.Errorf("complete: %t, %v", changes.Complete, changes.Problems)
	}
}
