package main

import (
	"encoding/json"
	"fmt"
	"path/filepath"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"

	"pvelens/fixtures"
	"pvelens/fixtures/testdata/testbed"
	"pvelens/tools"
	"pvelens/tools/session"
	"pvelens/tools/tests/collecttest"
	"pvelens/tools/toolkit"
)

// anonymousShape returns what a tool says about services, without names and addresses.
func anonymousShape(t *testing.T, env *session.Env, name, args string) (lines []string) {
	t.Helper()
	all := tools.All()
	result, err := all[slices.IndexFunc(all, func(t toolkit.Tool) bool { return t.Name == name })].Call(t.Context(), env, []byte(args))
	if err != nil {
		t.Fatal(name, err)
	}
	var v struct {
		Items []struct {
			VMID, Port                   int
			Kind, State, Protocol, Reach string
			StartedAt                    string `json:"started_at"`
		}
		Path     []struct{ Step, State string }
		Needs    []struct{ Subject string } `json:"depends_on"`
		NeededBy []struct{ Subject string } `json:"needed_by"`
		Leads    []struct{ At string }
	}
	if text, err := toolkit.Encode(result); err != nil || json.Unmarshal(text, &v) != nil {
		t.Fatalf("%v: %s", err, text)
	}
	for _, item := range v.Items {
		lines = append(lines, fmt.Sprint(item))
	}
	slices.Sort(lines)
	if len(lines)+len(v.Path) == 0 {
		t.Fatalf("%s says nothing", name)
	}
	return append(lines, fmt.Sprint(v.Path), fmt.Sprint(len(v.Needs), len(v.NeededBy)), fmt.Sprint(v.Leads))
}

func TestAnonymisedRecordingReplaysServices(t *testing.T) {
	testbed.Slow(t)
	demo := withoutBaseline(fixtures.Homelab())
	original := collecttest.Replay(t, demo, fixtures.Options{})
	backend, err := collecttest.Replay(t, demo, fixtures.Options{}).Open("")
	if err != nil {
		t.Fatal(err)
	}
	file := filepath.Join(t.TempDir(), "recording.txt")
	t.Log(outputWith(t, backend, "record", file, "102", "103", "104"))
	for _, question := range [][2]string{
		{"list_services", `{"detail":"detailed","limit":200}`},
		{"list_services", `{"detail":"detailed","limit":200,"all":true}`},
		{"diagnose", `{"detail":"detailed","subject":"102"}`},
		{"diagnose", `{"detail":"detailed","subject":"103"}`},
		{"diagnose", `{"detail":"detailed","subject":"104"}`},
	} {
		want := anonymousShape(t, original, question[0], question[1])
		if d := cmp.Diff(want, anonymousShape(t, replayEnv(file), question[0], question[1])); d != "" {
			t.Errorf("%s (-original +anonymised):\n%s", question, d)
		}
	}
}
