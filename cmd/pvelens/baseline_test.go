package main

import (
	"bytes"
	"context"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"pvelens/allowlist"
	"pvelens/fixtures"
	"pvelens/fixtures/scenarios"
	"pvelens/tools/judge"
	"pvelens/tools/notify"
)

// A brokerLab is an installation that watches a broker in CT 101.
type brokerLab struct {
	*installation
	inbox *receiver
	state string // "", "loopback" or "stopped"
}

func newBrokerLab(t *testing.T) *brokerLab {
	sc := scenarios.Cluster(t, "baseline-healthy")
	sc.Baseline = ""
	lab := &brokerLab{}
	change := func(_ context.Context, _ string, c allowlist.Command, a fixtures.Answer) fixtures.Answer {
		const everywhere = "00000000:075B"                                        // *:1883
		a.Stdout = bytes.ReplaceAll(a.Stdout, []byte("(grep)"), []byte("(find)")) // hides that the node's clock stands still
		switch {
		case lab.state == "loopback" && c.ID() == "sockets":
			a.Stdout = bytes.ReplaceAll(a.Stdout, []byte(everywhere), []byte("0100007F:075B"))
		case lab.state == "stopped":
			a.Stdout = bytes.ReplaceAll(a.Stdout, []byte(everywhere), []byte("0100007F:A000"))
			a.Stdout = bytes.ReplaceAll(a.Stdout, []byte("mosquitto.service"), []byte("cron.service"))
		}
		return a
	}
	// The broker has run for an hour, so one scan half a day later finds it steady.
	sc.Clock = sc.Clock.Add(12 * time.Hour)
	lab.installation = newInstallation(t, oneProfile).simulateWith(sc, fixtures.Options{Spoil: change})
	lab.backends["lab"].Profile.Share = notify.Names
	lab.inbox = lab.receiver()
	lab.expectNews("")
	return lab
}

// expectNews runs watch, and compares what it sent about losses.
func (lab *brokerLab) expectNews(want string) {
	lab.t.Helper()
	_, _ = lab.try("watch")
	var got []string
	for _, news := range strings.FieldsFunc(lab.inbox.take(), func(r rune) bool { return strings.ContainsRune(":;,", r) }) {
		if fields := strings.Fields(news); len(fields) == 3 && judge.IsLoss(fields[1]) {
			got = append(got, strings.TrimSpace(news))
		}
	}
	if strings.Join(got, ", ") != want {
		lab.t.Fatalf("watch sent %q, want %q", got, want)
	}
}

func TestWatchSendsAndResolvesLosses(t *testing.T) {
	lab := newBrokerLab(t)
	for _, step := range []struct{ state, want string }{
		{"stopped", ""}, // it may be restarting
		{"", ""},
		{"", ""},
		{"loopback", "new SERVICE_LOOPBACK_ONLY guest/101"},
		{"loopback", ""},
		{"", "resolved SERVICE_LOOPBACK_ONLY guest/101"},
		{"stopped", ""},
		{"stopped", "new SERVICE_GONE guest/101"},
		{"", ""},
		{"", "resolved SERVICE_GONE guest/101"},
	} {
		lab.state = step.state
		lab.expectNews(step.want)
	}
}

func TestAcceptMakesALossNormal(t *testing.T) {
	lab := newBrokerLab(t)
	if _, err := lab.try("accept", "SERVICE_LOOPBACK_ONLY:101"); err == nil {
		t.Error("there was nothing to accept")
	}
	lab.state = "loopback"
	lab.expectNews("new SERVICE_LOOPBACK_ONLY guest/101")
	if out := lab.run("accept", "SERVICE_LOOPBACK_ONLY:proxy"); !strings.Contains(out, "Accepted as normal: CT 101 (proxy): mosquitto") {
		t.Errorf("accept printed %q", out)
	}
	lab.expectNews("")
	if out, _ := lab.try("status"); strings.Contains(out, "mosquitto") {
		t.Errorf("status still reports it:\n%s", out)
	}
	if recorded := lab.run("record", "--names", "-"); strings.Contains(recorded, "last_seen") || strings.Contains(recorded, "-- baseline") {
		t.Error("the recording holds the baseline")
	}
}

func TestADamagedBaselineIsRebuiltAndLosesNothingElse(t *testing.T) {
	lab := newBrokerLab(t)
	lab.state = "loopback"
	lab.expectNews("new SERVICE_LOOPBACK_ONLY guest/101")
	dir := lab.backends["lab"].History
	others := func() []string {
		names, _ := filepath.Glob(filepath.Join(dir, "*.gz"))
		return names
	}
	before := others()
	if err := os.WriteFile(filepath.Join(dir, "baseline", "baseline.json.gz"), []byte("torn"), 0o600); err != nil {
		t.Fatal(err)
	}
	for _, noticed := range []bool{true, false} {
		if out, _ := lab.try("status", "--json"); strings.Contains(out, "is damaged") != noticed || strings.Contains(out, "LOOPBACK") {
			t.Errorf("want a notice: %v; got %s", noticed, out)
		}
	}
	if after := others(); len(before) == 0 || strings.Join(after, " ") != strings.Join(before, " ") {
		t.Errorf("the history changed from %v to %v", before, after)
	}
	for _, noticed := range []bool{true, false} {
		if out, _ := lab.try("watch"); strings.Contains(out, "baseline was damaged") != noticed {
			t.Errorf("want a notice: %v; watch printed %q", noticed, out)
		}
	}
	lab.expectNews("") // the broker has not recovered
}
