package scale

import (
	"context"
	"testing"
	"testing/synctest"

	"pvelens/allowlist"
	"pvelens/fixtures"
	"pvelens/fixtures/scenarios"
	"pvelens/tools/tests/collecttest"
	"pvelens/tools/tests/harness"
)

// Every command takes one step of synctest's clock, so a call's time is its longest chain of commands.
func TestStepsInSequence(t *testing.T) {
	homelab := harness.WithBundles(scenarios.Cluster(t, "usual-homelab"))
	for _, tt := range []struct {
		tool, args string
		steps      int
	}{
		{"stacks", `{}`, 4},
		{"list_guest_containers", `{}`, 4},
		{"show", `{"name":"immich"}`, 7},
		{"find", `{"text":":2283"}`, 4},
		{"list_apps", `{}`, 8},
		{"list_services", `{}`, 12},
		{"overview", `{}`, 10},
		{"status", `{}`, 9},
	} {
		t.Run(tt.tool, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				env := collecttest.Replay(t, homelab, fixtures.Options{Spoil: func(ctx context.Context, _ string, _ allowlist.Command, a fixtures.Answer) fixtures.Answer {
					pause(ctx, roundTrip)
					return a
				}})
				if steps := countRoundTripsOf(t, env, tt.tool, tt.args); steps != tt.steps {
					t.Errorf("%d steps, want %d", steps, tt.steps)
				}
			})
		})
	}
}

func TestGuestsWithoutDockerCostNoCommandOfTheirOwn(t *testing.T) {
	homelab := scenarios.Cluster(t, "usual-homelab")
	for _, tool := range []string{"stacks", "list_guest_containers"} {
		env := collecttest.Replay(t, homelab, fixtures.Options{})
		harness.Ask(t, env, tool+" {}")
		if sent := harness.CommandCounts(t, env); sent["lxc-runtime-traces"] != 1 || sent["lxc-programs"] != 0 || sent["lxc-mount-tables"] > 1 {
			t.Errorf("%s sent %v", tool, sent)
		}
	}
}

func TestTheVersionsOfScriptsAreReadOnceForEachNode(t *testing.T) {
	env := collecttest.Replay(t, scenarios.Cluster(t, "usual-homelab"), fixtures.Options{})
	harness.Ask(t, env, "list_apps {}")
	if sent := harness.CommandCounts(t, env); sent["lxc-script-versions"] != 1 || sent["lxc-mount-tables"] > 2 { // the second is for a proxy
		t.Errorf("it sent %v", sent)
	}
}

// For each guest's sockets, the kernel walks all connections of the node.
func TestAListOfGuestsReadsNoSockets(t *testing.T) {
	env := collecttest.Replay(t, scenarios.Cluster(t, "usual-homelab"), fixtures.Options{})
	harness.Ask(t, env, "top {}")
	if sent := harness.CommandCounts(t, env); sent["lxc-routes"] != 1 || sent["sockets"]+sent["listeners"] != 0 {
		t.Errorf("it sent %v", sent)
	}
}
