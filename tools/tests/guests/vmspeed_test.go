package guests

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/google/go-cmp/cmp"

	"pvelens/allowlist"
	"pvelens/fixtures"
	"pvelens/fixtures/scenarios"
	"pvelens/tools/judge"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/tests/collecttest"
	"pvelens/tools/tests/harness"
	"pvelens/tools/topics/why"
)

// bundledEnv serves a scenario with bundles. spoil may be nil.
func bundledEnv(t testing.TB, sc fixtures.Scenario, spoil func(allowlist.Command, fixtures.Answer) fixtures.Answer) *session.Env {
	sc = harness.WithBundles(sc)
	var options fixtures.Options
	if spoil != nil {
		options.Spoil = func(_ context.Context, _ string, c allowlist.Command, a fixtures.Answer) fixtures.Answer {
			return spoil(c, a)
		}
	}
	env := collecttest.Replay(t, sc, options)
	env.At = &sc.Clock
	return env
}

func statusOf(t *testing.T, env *session.Env) *judge.Status {
	return harness.MustCall[*judge.Status](t, env, "status", "{}")
}

func TestPerlStartsOfAVMHomelab(t *testing.T) {
	const (
		scan = "qemu-survey qemu-docker-inspect qemu-proxy-config"
		inVM = scan + " qemu-checkup qemu-log-files-tail"
		inCT = "lxc-failed-units lxc-journal lxc-log-files lxc-journal lxc-log-files"
	)
	for _, tt := range []struct {
		subject, failing string // without a subject, it is status
		crashed          bool
		starts, sentence string
	}{
		{"", "", false, scan, "All is well"},
		{"", harness.WikiURL, false, scan, "1 problem"},
		{"", harness.WikiURL, true, scan + " qemu-docker-errors", "1 problem"},
		{harness.WikiURL, "", false, inVM, "no problem found"},
		{harness.WikiURL, harness.WikiURL, false, inVM + " qemu-log-files-tail qemu-docker-health", "returns 502"},
		{harness.WikiURL, harness.WikiURL, true, inVM + strings.Repeat(" qemu-docker-logs-tail", 3), "exited with code 1"},
		{harness.NotesURL, "", false, inCT, "no problem found"},
		{harness.NotesURL, harness.NotesURL, false, inCT + " lxc-filter-rules lxc-filter-rules", "the cause is not established"},
		{harness.NotesURL, harness.NotesURL, true, inCT, "not running"},
	} {
		h := harness.NewVMHomelab(10)
		h.Failing, h.Wiki().Crashed = tt.failing, tt.crashed
		if tt.crashed && tt.failing == harness.NotesURL {
			h.Entries[harness.EvidenceDir+"guest-104-services.txt"] = "address 10.20.0.104\n" + harness.JournaldService
		}
		env := bundledEnv(t, h.Scenario(t), nil)
		var sentence string
		if tt.subject == "" {
			sentence = statusOf(t, env).Sentence
		} else {
			sentence = harness.MustCall[*why.DiagnosisReport](t, env, "why", harness.SubjectArgs(tt.subject)).Conclusion.Sentence
		}
		want, sent := map[string]int{}, harness.CommandCounts(t, env)
		for id := range strings.FieldsSeq(tt.starts) {
			want[id]++
		}
		maps.DeleteFunc(sent, func(id string, _ int) bool { return !allowlist.ByID(id).Costly() })
		if d := cmp.Diff(want, sent); d != "" || !strings.Contains(sentence, tt.sentence) {
			t.Errorf("%+v: %s (-want +got):\n%s", tt, sentence, d)
		}
	}
}

// A site may have moved to a proxy at which no scan has seen it.
func TestWhyFindsANewSiteInAVM(t *testing.T) {
	h := harness.NewVMHomelab(2)
	h.Entries["baseline"] = "guest/102 2h route proxy https://app1.example.org http://app1:3000 guest/102 app1\n"
	if r := harness.MustCall[*why.DiagnosisReport](t, bundledEnv(t, h.Scenario(t), nil), "why", harness.SubjectArgs(harness.WikiURL)); !strings.HasPrefix(r.Conclusion.Sentence, "wiki.example.org answers") {
		t.Error(r.Conclusion.Sentence)
	}
}

// cutOff keeps the first half of the lines of an agent's reply.
func cutOff(t *testing.T, a fixtures.Answer) fixtures.Answer {
	var reply struct {
		Stdout string `json:"out-data"`
	}
	if err := json.Unmarshal(a.Stdout, &reply); err != nil {
		return a // it was not recorded
	}
	lines := slices.Collect(strings.Lines(reply.Stdout))
	kept, err := json.Marshal(strings.Join(lines[:len(lines)/2], ""))
	if err != nil {
		t.Error(err)
	}
	return fixtures.Answer{Stdout: fmt.Appendf(nil, `{"exitcode":0,"exited":1,"out-data":%s,"out-truncated":1}`, kept)}
}

// A vmAnswer is what status or why has concluded, and what it says that it could not check.
type vmAnswer struct {
	sentence   string
	problems   []string
	admissions []string
}

func vmAnswerOf(report any) (a vmAnswer) {
	var common show.Answer
	switch r := report.(type) {
	case *judge.Status:
		common, a.sentence = r.Answer, r.Sentence
		a.problems = show.Each(r.Needs, func(n judge.Need) string { return n.Subject })
		a.admissions = show.Each(r.NotInspected, func(l judge.Uninspected) string { return fmt.Sprint(l) })
	case *why.DiagnosisReport:
		common, a.sentence = r.Answer, r.Conclusion.Sentence
		if r.FirstBreak != nil {
			a.problems = []string{r.FirstBreak.What}
		}
		a.admissions = append(slices.Clone(r.CannotSee), r.Conclusion.Unchecked, fmt.Sprint(r.NotInspected))
	}
	a.admissions = append(a.admissions, fmt.Sprint(common.Complete))
	return a
}

// Each command that goes into the VM is cut off in turn, alone and then together with those that replace
// it. The answer must stay the same, or else say what could not be checked and invent no problem.
func TestOutputThatTheAgentCutsOffIsNotTrusted(t *testing.T) {
	crashed := harness.NewVMHomelab(2)
	crashed.Failing, crashed.Wiki().Crashed = harness.WikiURL, true
	healthy, failing := harness.NewVMHomelab(2).Scenario(t), crashed.Scenario(t)
	for _, tt := range []struct {
		sc         fixtures.Scenario
		tool, args string
	}{
		{healthy, "status", "{}"}, {healthy, "why", harness.SubjectArgs(harness.WikiURL)}, {failing, "why", harness.SubjectArgs(harness.WikiURL)},
		{scenarios.Cluster(t, "vm-oom-kills-service"), "status", "{}"},
		{scenarios.Cluster(t, "vm-share-denied"), "why", harness.SubjectArgs("102")},
	} {
		run := func(cut []string) (vmAnswer, []string) {
			env := bundledEnv(t, tt.sc, func(c allowlist.Command, a fixtures.Answer) fixtures.Answer {
				if slices.Contains(cut, c.ID()) {
					return cutOff(t, a)
				}
				return a
			})
			report, err := harness.Call(t, env, tt.tool, tt.args)
			if err != nil {
				t.Fatalf("%s with %v cut off: %v", tt.tool, cut, err)
			}
			return vmAnswerOf(report), show.Only(slices.Sorted(maps.Keys(harness.CommandCounts(t, env))), func(id string) bool {
				return strings.HasPrefix(id, "qemu-") && allowlist.ByID(id).EntersGuest()
			})
		}
		whole, usual := run(nil)
		var try func(cut, known []string)
		try = func(cut, known []string) {
			got, sent := run(cut)
			instead := without(sent, known)
			isReplaced := len(instead) > 0 && got.sentence == whole.sentence
			if !isReplaced && len(without(got.admissions, whole.admissions)) == 0 || len(without(got.problems, whole.problems)) > 0 && len(whole.problems) == 0 {
				t.Errorf("%s of %s with %v cut off: %+v", tt.tool, tt.sc.Name, cut, got)
			}
			for _, id := range show.Either(len(cut) < 3, instead, nil) {
				try(append(slices.Clone(cut), id), slices.Concat(known, sent))
			}
		}
		for _, id := range usual {
			try([]string{id}, usual)
		}
	}
}

func without(list, others []string) []string {
	return show.Only(list, func(item string) bool { return !slices.Contains(others, item) })
}

func TestAnUpdateUnderOneTagNamesTheVersions(t *testing.T) {
	for want, versions := range map[string][2]string{
		"was updated from 17.6 to 18.1":                  {"17.6", "18.1"},
		"to a new image with the tag latest":             {"1.2.13-alpine", "1.3.0-alpine"}, // inherited from Bun
		"was updated to a new image with the tag latest": {"22.04", "24.04"},                // inherited from Ubuntu
	} {
		history := t.TempDir()
		for i, version := range versions {
			h := harness.NewVMHomelab(1)
			h.Entries["baseline"], h.Entries["probes"] = "", ""
			wiki := h.Wiki()
			wiki.Image, wiki.Labels[harness.VersionLabel], wiki.Crashed = "registry.example/wiki", version, i == 1
			wiki.Arguments = []string{`"` + harness.VersionLabel + `":"PLANTED"`, harness.VersionLabel + "=PLANTED"}
			env := bundledEnv(t, h.Scenario(t), func(c allowlist.Command, a fixtures.Answer) fixtures.Answer {
				if bytes.Contains(a.Stdout, []byte("PLANTED")) {
					t.Errorf("%s sends a container's arguments", c.ID())
				}
				return a
			})
			backend, err := env.Open("")
			if err != nil {
				t.Fatal(err)
			}
			backend.Source, backend.History, env.At = "", history, nil
			needs := show.Each(statusOf(t, env).Needs, func(n judge.Need) string { return n.What })
			if wiki.Crashed && !strings.Contains(fmt.Sprint(needs), want) {
				t.Errorf("%q lacks %q", needs, want)
			}
		}
	}
}

func TestWhySaysWhatItIsReading(t *testing.T) {
	env := bundledEnv(t, harness.NewVMHomelab(1).Scenario(t), nil)
	var steps []string
	env.Progress = func(_ context.Context, done, _ int, what string) {
		if steps = append(steps, what); done != len(steps) {
			t.Errorf("step %d has the number %d", len(steps), done)
		}
	}
	harness.MustCall[*why.DiagnosisReport](t, env, "why", harness.SubjectArgs(harness.WikiURL))
	for _, want := range []string{"guest 102: Docker container details", "the replies of 1 site", "guest 102: Log files of a VM"} {
		if !slices.Contains(steps, want) {
			t.Errorf("%q is not among %q", want, steps)
		}
	}
}

// BenchmarkContainersInAVM replays stored replies, so that the simulated node takes no time.
func BenchmarkContainersInAVM(b *testing.B) {
	for _, tool := range [][2]string{{"status", "{}"}, {"why", harness.SubjectArgs(harness.WikiURL)}} {
		for _, containers := range []int{20, 200, 2000} {
			b.Run(fmt.Sprint(tool[0], "/", containers), func(b *testing.B) {
				sc := harness.WithBundles(harness.NewVMHomelab(containers / 2).Scenario(b))
				sc.Machines[0].Source = &storingNode{Source: sc.Machines[0].Source}
				run := func() {
					env := collecttest.Replay(b, sc, fixtures.Options{})
					env.At = &sc.Clock
					report, err := harness.Call(b, env, tool[0], tool[1])
					if text, _ := json.Marshal(report); err != nil || !bytes.Contains(text, []byte(`"complete":true`)) {
						b.Fatalf("%v: %.500s", err, text)
					}
				}
				run()
				for b.Loop() {
					run()
				}
			})
		}
	}
}

type storingNode struct {
	fixtures.Source
	answers sync.Map
}

func (n *storingNode) Answer(c allowlist.Command) (fixtures.Answer, bool) {
	answer, _ := n.answers.LoadOrStore(c.Line(), sync.OnceValues(func() (fixtures.Answer, bool) { return n.Source.Answer(c) }))
	return answer.(func() (fixtures.Answer, bool))()
}
