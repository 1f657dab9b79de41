package changes

import (
	"compress/gzip"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"pvelens/fixtures"
	"pvelens/tools/history"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/tests/collecttest"
	"pvelens/tools/topics/watch"
	"pvelens/transport"
)

// TestAuditLogHoldsThirtyDays in transport starts from this size of a scan.
func TestScanFitsItsShareOfTheAuditLog(t *testing.T) {
	const share = 160_000
	env := collecttest.Replay(t, fixtures.Homelab(), fixtures.Options{})
	if _, err := watch.WatchTool.Call(t.Context(), env, nil); err != nil {
		t.Fatal(err)
	}
	lines := collecttest.AuditLines(t, env)
	text, err := json.Marshal(lines)
	t.Logf("a scan writes %d lines of %d bytes in all", len(lines), len(text))
	if err != nil || len(lines) == 0 || len(text) > share {
		t.Errorf("want at most %d bytes: %v", share, err)
	}
}

func TestCrashLoopIsToldOnce(t *testing.T) {
	folder := history.Folder(t.TempDir())
	begin := time.Date(2026, 11, 1, 0, 0, 0, 0, time.UTC)
	add := func(after time.Duration, web, nightly string) {
		t.Helper()
		l := &history.Look{Facts: map[string]map[string]string{
			"host/nas/container/web": {"state": web}, "host/nas/container/nightly": {"state": nightly},
		}}
		l.CollectedAt = show.At(begin.Add(after).Unix())
		if err := folder.Add(l); err != nil {
			t.Fatal(err)
		}
	}
	for n := range 25 {
		add(time.Duration(n)*5*time.Minute, []string{"running", "restarting"}[n%2], "exited")
	}
	for day := time.Duration(1); day <= 3; day++ {
		add(day*24*time.Hour, "running", "running")
		add(day*24*time.Hour+5*time.Minute, "running", "exited")
	}
	add(100*time.Hour, "restarting", "exited") // days after the loop
	var teller lookTeller
	teller.compareSaved(folder, begin, begin.AddDate(0, 0, 5))
	told := map[string][]string{}
	for _, e := range teller.events {
		told[e.Subject] = append(told[e.Subject], strings.Join(e.Details, ", "))
	}
	want := []string{
		"state running → restarting, repeatedly since 2026-11-01T00:05:00Z",
		"state restarting → running, repeatedly since 2026-11-01T00:10:00Z",
		"state running → restarting",
	}
	if got := told["host/nas/container/web"]; !slices.Equal(got, want) {
		t.Errorf("the loop is reported as %q", got)
	}
	if got := told["host/nas/container/nightly"]; len(got) != 6 {
		t.Errorf("three nightly runs are told as %q", got)
	}
}

// BenchmarkChangesAfterCrashLoop reads 28 days of scans that were never thinned.
func BenchmarkChangesAfterCrashLoop(b *testing.B) {
	const interval, scans = 5 * time.Minute, 28 * 288
	env := collecttest.Replay(b, fixtures.Homelab(), fixtures.Options{})
	backend, err := env.Open("")
	if err != nil {
		b.Fatal(err)
	}
	backend.History = b.TempDir()
	result, err := watch.WatchTool.Call(b.Context(), env, nil)
	if err != nil {
		b.Fatal(err)
	}
	look := result.(*history.Look).After(nil)
	end := look.At()
	container := ""
	for subject := range look.Facts {
		if strings.Contains(subject, "/container/") {
			container = max(container, subject)
		}
	}
	packed := gzip.NewWriter(nil)
	for n := 1; n <= scans; n++ {
		at := end.Add(time.Duration(n-scans) * interval).UTC()
		look.CollectedAt = show.At(at.Unix())
		look.Facts[container]["started_at"] = look.CollectedAt
		look.Facts[container]["state"] = []string{"running", "restarting"}[n%2]
		f, err := os.Create(filepath.Join(backend.History, fmt.Sprintf("%08d-%s.json.gz", n, at.Format("20060102T150405Z"))))
		if err != nil {
			b.Fatal(err)
		}
		packed.Reset(f)
		packed.Comment = look.CollectedAt // the digest, which differs each time
		if err := errors.Join(json.NewEncoder(packed).Encode(look), packed.Close(), f.Close()); err != nil {
			b.Fatal(err)
		}
	}
	for b.Loop() {
		result, err := WhatChangedTool.Call(b.Context(), env, json.RawMessage(`{"since":"28d"}`))
		if err != nil {
			b.Fatal(err)
		}
		b.ReportMetric(float64(result.(*ChangeList).Total), "changes")
	}
}

func TestUnwritableAuditLogDoesNotBlameTheNodes(t *testing.T) {
	env := collecttest.Replay(t, fixtures.Homelab(), fixtures.Options{})
	backend, err := env.Open("")
	if err != nil {
		t.Fatal(err)
	}
	defer backend.Connections.Close()
	backend.Connections = session.ConnectionsOf(transport.New(transport.Options{Audit: transport.FileAudit(t.TempDir())})) // a folder is no log
	defer backend.Connections.Close()
	_, err = watch.WatchTool.Call(t.Context(), env, nil)
	if err == nil || !strings.HasPrefix(session.AsError(err).Message, "the audit log ") {
		t.Errorf("got %v", err)
	}
}
