package main

import (
	"bytes"
	"context"
	"regexp"
	"strings"
	"testing"

	"pvelens/allowlist"
	"pvelens/fixtures"
	"pvelens/fixtures/scenarios"
	"pvelens/tools/notify"
)

func TestScansLearnRoutesAndWatchReportsAStaleOne(t *testing.T) {
	sc := scenarios.Cluster(t, "sites-healthy")
	sc.Baseline = ""
	var state string
	change := func(_ context.Context, _ string, c allowlist.Command, a fixtures.Answer) fixtures.Answer {
		switch {
		case state != "" && c.ID() == "sockets", state == "corrected" && c.ID() == "lxc-nginx-sites":
			a.Stdout = bytes.ReplaceAll(a.Stdout, []byte("10.20.0.104"), []byte("10.20.0.119"))
		case state == "unread" && c.ID() == "lxc-nginx-sites":
			a = fixtures.Answer{Exit: 2, Stderr: []byte("/bin/grep: memory exhausted\n")}
		}
		return a
	}
	lab := newInstallation(t, oneProfile).simulateWith(sc, fixtures.Options{Spoil: change})
	lab.backends["lab"].Profile.Share = notify.Names
	inbox, news := lab.receiver(), regexp.MustCompile(`\w+ ROUTE`)
	for _, step := range []struct{ state, want string }{
		{"", ""}, {"moved", "new ROUTE"}, {"moved", ""}, {"unread", ""}, {"corrected", "resolved ROUTE"},
	} {
		state = step.state
		_, _ = lab.try("watch")
		if got := inbox.take(); news.FindString(got) != step.want {
			t.Fatalf("%q: watch sent %q, want %q", state, got, step.want)
		}
	}
	for _, format := range []string{"--html", "--markdown"} {
		if out, err := lab.try("report", format, "-"); !strings.Contains(out, "https://notes.example.org") || !strings.Contains(out, "nas.example.org") {
			t.Errorf("report %s lacks a site: %v", format, err)
		}
	}
}
