package main

import (
	"bytes"
	"fmt"
	"io"
	"path/filepath"
	"regexp"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"

	"pvelens/fixtures"
	"pvelens/fixtures/scenarios"
	"pvelens/tools"
	"pvelens/tools/answer/scan"
	"pvelens/tools/judge"
	"pvelens/tools/recording"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/tests/collecttest"
	"pvelens/tools/toolkit"
	"pvelens/tools/topics/setup"
)

func init() {
	anonymisationKey = func() string { return "a fixed key keeps the tests reproducible" }
}

// outputWith runs a command line against a backend, and returns its output or its error.
func outputWith(t *testing.T, backend *session.Backend, args ...string) string {
	t.Helper()
	home := testHome(t)
	var out bytes.Buffer
	a := &app{
		stdio:    stdio{out: &out, err: io.Discard},
		backends: map[string]*session.Backend{"test": backend},
		getenv:   func(string) string { return home },
	}
	defer a.shutdown()
	if err := command(t, a, args...); err != nil {
		return err.Error()
	}
	return out.String()
}

var guestSubject = regexp.MustCompile(`^guest/\d+`)

func replayEnv(file string) *session.Env {
	a := &app{stdio: stdio{err: io.Discard}, replay: file}
	return &session.Env{Open: a.open}
}

// allFindings runs a deep scan or, in a profile with only Docker hosts, lists the containers.
func allFindings(s *session.Session) ([]judge.Finding, error) {
	if len(s.Nodes) == 0 && len(s.Dockers) > 0 {
		all := tools.All()
		list := all[slices.IndexFunc(all, func(t toolkit.Tool) bool { return t.Name == "list_guest_containers" })]
		report, err := list.Call(s.Ctx, s.Env, []byte(`{"detail":"detailed"}`))
		if err != nil {
			return nil, err
		}
		return report.(interface{ Judged() []judge.Finding }).Judged(), nil
	}
	s.Deep = true
	result, err := scan.Run(s, judge.Judge{})
	if err != nil {
		return nil, err
	}
	return result.Findings, nil
}

// diagnosis returns the code, severity and guest of each finding of a deep scan, whether
// the scan was complete, and its kinds of problems, sorted.
func diagnosis(t *testing.T, env *session.Env) (all []string) {
	t.Helper()
	deepScan := toolkit.Define("deep_scan", "", "", toolkit.Policy[toolkit.Common, *setup.Doctor]{}, func(s *session.Session, _ toolkit.Common) (*setup.Doctor, error) {
		findings, err := allFindings(s)
		for _, f := range findings {
			all = append(all, f.Code+" "+string(f.Severity)+" "+guestSubject.FindString(f.Subject))
		}
		return &setup.Doctor{}, err
	})
	report, err := deepScan.Call(t.Context(), env, []byte(`{"detail":"detailed"}`))
	if err != nil {
		return []string{string(session.AsError(err).Code)}
	}
	all = append(all, fmt.Sprint("complete: ", report.Head().Complete))
	for _, problem := range report.Head().Problems {
		all = show.AppendOnce(all, fmt.Sprintf("problem: %s %s", problem.Code, problem.Cause))
	}
	slices.Sort(all)
	return all
}

// withoutBaseline removes what a recording does not hold.
func withoutBaseline(sc fixtures.Scenario) fixtures.Scenario {
	sc.Baseline, sc.Probes = "", ""
	return sc
}

func TestAnonymisationKeepsTheDiagnosis(t *testing.T) {
	for _, name := range scenariosToRecord() {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			env := collecttest.Replay(t, withoutBaseline(scenarios.Cluster(t, name)), fixtures.Options{})
			fleet, err := env.Fleet("")
			if err != nil {
				t.Fatal(err)
			}
			var r recorder
			fleet.Via = r.record
			want := diagnosis(t, env)
			text, _ := r.text(fleet, r.Anonymiser(anonymisationKey()), false)
			file := filepath.Join(t.TempDir(), "recording.txt")
			if err := writeRecording(file, text); err != nil {
				t.Fatal(err)
			}
			if diff := cmp.Diff(want, diagnosis(t, replayEnv(file))); diff != "" {
				t.Errorf("(-original +anonymised):\n%s", diff)
			}
		})
	}
}

// The file was written by release cc60730: pvelens --profile demo record --names FILE immich.
func TestVersion1RecordingOpensWhole(t *testing.T) {
	const file = "testdata/released/recording-v1.txt.gz"
	text, err := readRecording(file)
	if err != nil {
		t.Fatal(err)
	}
	scenario, err := recording.Open(text)
	if err != nil || len(scenario.Notes) > 0 || len(scenario.Machines) != 3 {
		t.Fatalf("%d machines, notes %q, error %v", len(scenario.Machines), scenario.Notes, err)
	}
	found := diagnosis(t, replayEnv(file))
	for _, want := range []string{"BACKUP_STALE critical guest/107", "SMART_WEAR critical "} {
		if !slices.Contains(found, want) {
			t.Errorf("%q is missing from %q", want, found)
		}
	}
}
