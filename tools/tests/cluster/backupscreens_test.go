package cluster

import (
	"slices"
	"strings"
	"testing"

	"pvelens/fixtures"
	"pvelens/fixtures/scenarios"
	"pvelens/tools/judge"
	"pvelens/tools/tests/collecttest"
	"pvelens/tools/tests/harness"
	"pvelens/tools/topics/backups"
)

func TestCoverageCountsTemplatesApart(t *testing.T) {
	env := collecttest.Replay(t, scenarios.Cluster(t, "homelab"), fixtures.Options{})
	for args, want := range map[string]string{
		`{"limit":50}`:       "19 guests and 1 template",
		`{"limit":5}`:        "5 of 20 guests and templates; more with --offset 5",
		`{"verdict":"late"}`: "3 guests",
	} {
		result, err := harness.Tool("backup_coverage").Call(t.Context(), env, []byte(args))
		if err != nil {
			t.Fatal(err)
		}
		if got := result.(*backups.CoverageList).Tables()[0].Notes; !slices.Equal(got, []string{want}) {
			t.Errorf("%s: %q, want %q", args, got, want)
		}
	}
}

func TestEvacuationScreenLabelsItsParts(t *testing.T) {
	env := collecttest.Replay(t, scenarios.Cluster(t, "homelab"), fixtures.Options{})
	var text []string
	for _, table := range harness.MustCall[*judge.EvacuationPlan](t, env, "plan_node_evacuation", `{"node":"pve2"}`).Tables() {
		text = slices.Concat(text, table.Columns, table.Notes)
	}
	for _, want := range []string{"CT 107 (vaultwarden): restarts the guest", "memory fits"} {
		if !strings.Contains(strings.Join(text, "\n"), want) {
			t.Errorf("no %q in %q", want, text)
		}
	}
}
