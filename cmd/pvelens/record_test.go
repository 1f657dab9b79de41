package main

import (
	"bytes"
	"encoding/json"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"pvelens/allowlist"
	"pvelens/fixtures"
	"pvelens/fixtures/scenarios"
	"pvelens/fixtures/testdata/testbed"
	"pvelens/profiles"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/tests/collecttest"
	"pvelens/transport"
)

// scenariosToRecord leaves seven in eight to the exhaustive run. Most scenarios differ only in the
// content of a few replies.
func scenariosToRecord() []string {
	return show.AppendOnce(testbed.EveryNth(8, scenarios.Sample()), "homelab")
}

// A recording gives the same results as the cluster it was made from.
func TestARecordingAnswersAsItsCluster(t *testing.T) {
	testbed.Slow(t)
	for _, name := range scenariosToRecord() {
		t.Run(name, func(t *testing.T) {
			testbed.OneIn(t, 3)
			t.Parallel()
			sc := withoutBaseline(scenarios.Cluster(t, name))
			sc.Logs = false // a recording holds none, so it lacks the rules that a tunnel has logged
			env := collecttest.Replay(t, sc, fixtures.Options{})
			backend, err := env.Open("")
			if err != nil {
				t.Fatal(err)
			}
			home := testHome(t)
			says := func(words ...string) string {
				t.Helper()
				var out bytes.Buffer
				a := &app{stdio: stdio{out: &out, err: io.Discard}, backends: map[string]*session.Backend{"test": backend}, getenv: func(string) string { return home }}
				defer a.shutdown()
				if err := command(t, a, words...); err != nil {
					return err.Error()
				}
				// Suggested pvelens commands name the recording.
				return regexp.MustCompile(` --replay \S+?/named(\\")?|,"--replay","[^"]*"`).ReplaceAllString(out.String(), "")
			}
			named, other := filepath.Join(home, "named"), filepath.Join(home, "other")
			live := map[string]string{}
			for _, question := range replayable {
				live[question] = says(question, "--json", "--detail", "detailed")
			}
			says("record", named, "--names")
			if name == "homelab" {
				said := says("record", other, "--replay", named)
				if !regexp.MustCompile(`Generic names also remain: .*media, .*pve1`).MatchString(said) {
					t.Errorf("the remaining names are not listed: %s", said)
				}
			}
			if said := says("doctor", "--json", "--replay", named); rights(said) != rights(says("doctor", "--json")) || strings.Contains(said, "127.0.0.1") {
				t.Errorf("a machine is not shown as it was: %s", said)
			}
			for _, question := range replayable {
				if d := cmp.Diff(plainly(live[question]), plainly(says(question, "--json", "--detail", "detailed", "--replay", named))); d != "" {
					t.Errorf("%s (-live +replayed):\n%s", question, d)
				}
			}
		})
	}
}

// Where files need sudo the first answer is a refusal, and no answer for the second question.
func TestRecordingAsksAgainWithSudo(t *testing.T) {
	c, err := allowlist.Check(allowlist.PVE, "/usr/bin/tail", "-v", "-n", "+1", "/etc/pve/.members")
	if err != nil {
		t.Fatal(err)
	}
	r := recorder{}
	for _, become := range []allowlist.Become{allowlist.Sudo, allowlist.SudoAll} {
		h := &transport.Host{Target: &profiles.Target{Name: "pve1"}, Become: become}
		want := transport.Result{Stdout: []byte(become)}
		if got, err := r.record(h, c, func() (transport.Result, error) { return want, nil }); err != nil || string(got.Stdout) != string(become) {
			t.Errorf("with %s: got the answer for %s, %v", become, got.Stdout, err)
		}
	}
}

// A recording is only asked: nothing is sent or remembered of it, and it cannot fill the
// memory.
func TestWhatARecordingIsNotFor(t *testing.T) {
	file := filepath.Join(t.TempDir(), "bomb.gz")
	if err := writeRecording(file, make([]byte, 2000)); err != nil {
		t.Fatal(err)
	}
	defer func(most int) { mostReplayed = most }(mostReplayed)
	mostReplayed = 1000
	for words, want := range map[string]string{
		"serve": "serve cannot", "watch": "watch cannot", "accept X:1": "accept cannot", "init pve1": "init cannot", "demo": "demo cannot",
		"status --profile demo": "cannot be combined", "status": "larger than",
	} {
		a := &app{stdio: stdio{in: io.NopCloser(strings.NewReader("")), out: io.Discard, err: io.Discard}, getenv: func(string) string { return t.TempDir() }}
		if err := command(t, a, append(strings.Fields(words), "--replay", file)...); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %q", words, err, want)
		}
	}
}

var replayable = []string{"config-audit", "list-guests", "list-storage", "list-addresses", "backup-coverage"}

// plainly reads an answer without what tells who was asked, and how that went.
func plainly(answer string) any {
	var v map[string]any
	if json.Unmarshal([]byte(answer), &v) != nil {
		return strings.Replace(answer, "profile test ", "profile replay ", 1)
	}
	for _, key := range []string{"profile", "sources", "problems"} { // a dead node is told of when it is noticed in time
		delete(v, key)
	}
	return v
}

// rights are what doctor says of them, one machine after the other.
func rights(answer string) string {
	return strings.Join(regexp.MustCompile(`"name":"rights"[^}]*`).FindAllString(answer, -1), "\n")
}

func TestRecordRejectsAnUnknownGuest(t *testing.T) {
	if got := outputWith(t, demoTestBackend(t), "record", "-", "voltwarden"); !strings.HasPrefix(got, "NOT_FOUND") {
		t.Errorf("got %.200s", got)
	}
}

func TestRecordKeepsOtherFiles(t *testing.T) {
	file := filepath.Join(t.TempDir(), "notes.txt")
	if err := os.WriteFile(file, []byte("keep"), 0o600); err != nil {
		t.Fatal(err)
	}
	got := outputWith(t, demoTestBackend(t), "record", file)
	if text, _ := os.ReadFile(file); string(text) != "keep" || !strings.Contains(got, "is not a recording") {
		t.Errorf("got %q, and the file has %d bytes", got, len(text))
	}
}
