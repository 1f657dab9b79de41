package scale

import (
	"context"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"pvelens/allowlist"
	"pvelens/fixtures"
	"pvelens/fixtures/scenarios"
	"pvelens/tools/session"
	"pvelens/tools/tests/collecttest"
	"pvelens/tools/tests/harness"
	"pvelens/tools/topics/endpoints"
)

// roundTrip is simulated. Computation does not advance the fake clock, so the time that a
// call takes is a count of its round trips.
const roundTrip = 100 * time.Millisecond

func countRoundTrips(t *testing.T, env *session.Env, tool string) int {
	t.Helper()
	return countRoundTripsOf(t, env, tool, `{}`)
}

func countRoundTripsOf(t *testing.T, env *session.Env, tool, args string) int {
	t.Helper()
	start := time.Now()
	if _, err := harness.Call(t, env, tool, args); err != nil {
		t.Fatal(err)
	}
	return int(time.Since(start) / roundTrip)
}

// These calls never wait for a free SSH session, so their counts are exact.
func TestRoundTripsOverSSH(t *testing.T) {
	for tool, want := range map[string]struct{ cold, warm int }{"list_guests": {11, 2}, "cluster_health": {13, 4}} {
		scenario := harness.Recorded("pve8-single")
		synctest.Test(t, func(t *testing.T) {
			env, _ := overSSH(t, scenario, roundTrip, nil)
			cold := countRoundTrips(t, env, tool)
			warm := countRoundTrips(t, env, tool)
			if perl := harness.PerlCommands(t, env); cold > want.cold || warm > want.warm || len(perl) > 0 {
				t.Errorf("%s: %d round trips cold and %d warm, want at most %+v; Perl: %v", tool, cold, warm, want, perl)
			}
		})
	}
}

// A scan has more commands than SSH sessions, and chance decides which of them waits. This test
// counts what does not depend on that: the longest chain of commands that need each other's
// output, and the number of commands. BenchmarkScanCost measures the result over SSH.
func TestRoundTrips(t *testing.T) {
	withLosses := scenarios.Cluster(t, "cost-vm-and-docker")
	withLosses.Baseline = "guest/101 2h nginx.service *:80\nguest/102 2h nginx.service *:80\nguest/103 2h mount /mnt/media nfs4"
	for _, v := range []struct {
		what                  string
		scenario              fixtures.Scenario
		tool                  string
		chain, commands, perl int // perl is for each node
	}{
		{"a lone node", harness.Recorded("pve8-single"), "config_audit", 6, 64, 7},
		{"30 containers", scenarios.Cluster(t, "cost-30-containers"), "status", 3, 60, 0},
		{"an agent VM and a Docker guest", scenarios.Cluster(t, "cost-vm-and-docker"), "status", 3, 61, 4},
		{"the same with a baseline", withLosses, "status", 3, 61, 4},
		{"13 containers", harness.Generate(harness.Size{Nodes: 1, Guests: 13, Plain: true}), "config_audit", 4, 62, 6},
		{"three nodes", harness.Generate(harness.Size{Nodes: 3, Guests: 39, Plain: true}), "config_audit", 4, 168, 6},
	} {
		t.Run(v.what+"/"+v.tool, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				var commands atomic.Int64
				distant := func(ctx context.Context, _ string, _ allowlist.Command, a fixtures.Answer) fixtures.Answer {
					commands.Add(1)
					pause(ctx, roundTrip)
					return a
				}
				env := collecttest.Replay(t, v.scenario, fixtures.Options{Spoil: distant})
				for _, call := range []string{"first", "second"} {
					chain := countRoundTrips(t, env, v.tool)
					if sent := int(commands.Swap(0)); chain > v.chain || sent > v.commands {
						t.Errorf("%s call: a chain of %d among %d commands, want at most %d and %d", call, chain, sent, v.chain, v.commands)
					}
				}
			})
			synctest.Test(t, func(t *testing.T) {
				env, _ := overSSH(t, v.scenario, roundTrip, nil)
				for range 2 {
					countRoundTrips(t, env, v.tool)
				}
				starts := map[string]int{}
				for _, line := range harness.PerlCommands(t, env) {
					node, _, _ := strings.Cut(line, ":")
					starts[node]++
				}
				for node, n := range starts {
					if n > 2*v.perl {
						t.Errorf("%s: %d starts of Perl in two calls, want at most %d: %v", node, n, 2*v.perl, harness.CommandCounts(t, env))
					}
				}
			})
		})
	}
}

func TestServicesCost(t *testing.T) {
	const trip = 100 * time.Millisecond
	for _, tt := range []struct {
		scenario   string
		warm, perl int
	}{
		{"cost-30-containers", 5, 0},
		{"cost-vm-and-docker", 8, 3}, // one for the VM, and two for Docker's list and details
	} {
		scenario := scenarios.Cluster(t, tt.scenario)
		synctest.Test(t, func(t *testing.T) {
			env, _ := overSSH(t, scenario, trip, nil)
			harness.MustCall[*endpoints.ServiceList](t, env, "list_services", `{}`)
			if starts := harness.PerlCommands(t, env); len(starts) > tt.perl {
				t.Errorf("%s: Perl starts: %v, want at most %d", tt.scenario, starts, tt.perl)
			}
			start := time.Now()
			list := harness.MustCall[*endpoints.ServiceList](t, env, "list_services", `{}`)
			trips := int(time.Since(start) / trip)
			if !list.Complete || trips > tt.warm {
				t.Errorf("%s: %d round trips, want at most %d; problems: %v", tt.scenario, trips, tt.warm, list.Problems)
			}
		})
	}
}
