package tools

import (
	"context"
	"testing"

	"pvelens/allowlist"
	"pvelens/fixtures"
	"pvelens/fixtures/scenarios"
	"pvelens/tools/ask/asktest"
	"pvelens/tools/recording"
)

func TestDamageWhenASourceIsMissing(t *testing.T) {
	garbled := func(id string) fixtures.Spoil {
		return func(_ context.Context, _ string, c allowlist.Command, a fixtures.Answer) fixtures.Answer {
			if c.ID() == id {
				return printed("a new format\n")
			}
			return a
		}
	}
	olderGate := func(_ context.Context, _ string, c allowlist.Command, a fixtures.Answer) fixtures.Answer {
		if c.ID() == "pbs-chunks" {
			t.Error("the command without a memory limit was sent")
		}
		if c.Form().Since >= 3 {
			return fixtures.Answer{Exit: 126, Stderr: []byte("pvelens-gate: refused (no-form)\n")}
		}
		return a
	}
	olderRecording := func(_ context.Context, _ string, c allowlist.Command, a fixtures.Answer) fixtures.Answer {
		if c.Form().Since >= 3 {
			return fixtures.Answer(recording.NotRecorded(c.Form()))
		}
		return a
	}
	const (
		damaged = `any(.findings[]; .code == "PBS_VERIFY_FAILED")`
		unknown = `.complete == false and .servers[0].state == "unknown"`
	)
	for _, c := range []struct {
		name, scenario, server string
		spoil                  fixtures.Spoil
		want                   string
	}{
		{"no listing", "pbs-verify-failed-then-deleted", "offsite", garbled("pbs-snapshots"), unknown},
		{"no later logs", "pbs-verify-skips-failed", "offsite", garbled("pbs-snapshot-events"), damaged},
		{"no later logs or listing", "pbs-verify-failed-at-another-path", "offsite", garbled("pbs-snapshot-events"), damaged},
		{"no outcomes", "pbs-verify-failed-then-pruned", "offsite", garbled("pbs-task-ends"), unknown},
		{"no log of the collection", "pbs-gc-missing-chunks", "offsite", garbled("pbs-task-ends"), `.complete == false and .servers[0].state == "warning"`},
		{"older gate", "pbs-corrupt-chunks", "pbs", olderGate, `.servers[0].datastores[0].corrupt_chunks == 3`},
		{"damage behind an older gate", "pbs-verify-skips-failed", "offsite", olderGate, `.servers[0].state == "unknown"`},
		{"older recording", "pbs-corrupt-chunks", "offsite", olderRecording, `.servers[0].datastores[0].corrupt_chunks == 0`},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			env := asktest.Replay(t, scenarios.Cluster(t, c.scenario), fixtures.Options{Spoil: c.spoil})
			answer := replied(t, env, `backup_server_health {"server":"`+c.server+`"}`)
			if (inquiry{conditions: []string{c.want}}).broken(t, answer) != "" {
				t.Errorf("want %s, got %s", c.want, answer)
			}
		})
	}
}
