package scale

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"pvelens/fixtures"
	"pvelens/fixtures/scenarios"
	"pvelens/tools"
	"pvelens/tools/internal/tests/harness"
)

// What a question costs: round trips in a fresh process and in one that asked
// before, and starts of Perl on the busiest node. The clock stands still while
// anything computes, so only the ways there and back count.
func TestRoundTrips(t *testing.T) {
	const trip = 100 * time.Millisecond
	withLosses := scenarios.Cluster(t, "cost-vm-and-docker")
	withLosses.Baseline = "guest/101 2h nginx.service *:80\nguest/102 2h nginx.service *:80\nguest/103 2h mount /mnt/media nfs4"
	for _, v := range []struct {
		what             string
		scenario         fixtures.Scenario
		tool             string
		cold, warm, perl int
	}{
		{"a lone node", harness.Recorded("pve8-single"), "list_guests", 11, 2, 0},
		{"a lone node", harness.Recorded("pve8-single"), "cluster_health", 13, 4, 0},
		{"a lone node", harness.Recorded("pve8-single"), "config_audit", 24, 16, 7},
		{"30 containers", scenarios.Cluster(t, "cost-30-containers"), "status", 24, 16, 0},
		{"an agent VM and a Docker guest", scenarios.Cluster(t, "cost-vm-and-docker"), "status", 24, 16, 4},
		{"the same with a baseline", withLosses, "status", 24, 16, 4},
		{"13 containers", harness.Generate(harness.Size{Nodes: 1, Guests: 13, Plain: true}), "config_audit", 24, 16, 6},
		{"three nodes", harness.Generate(harness.Size{Nodes: 3, Guests: 39, Plain: true}), "config_audit", 24, 16, 6},
	} {
		t.Run(v.what+"/"+v.tool, func(t *testing.T) {
			// Which command gets a free session first is chance, and now and then the last
			// one is on the longest way: in about a fifth of the attempts under the race detector.
			var trips [2]int
			for range 6 {
				synctest.Test(t, func(t *testing.T) {
					env, _ := overSSH(t, v.scenario, trip, nil)
					for i := range trips {
						start := time.Now()
						if _, err := harness.Call(t, env, v.tool, `{}`); err != nil {
							t.Fatal(err)
						}
						trips[i] = int(time.Since(start) / trip)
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
				if trips[0] <= v.cold && trips[1] <= v.warm {
					return
				}
			}
			t.Errorf("%d round trips cold and %d warm, want at most %d and %d", trips[0], trips[1], v.cold, v.warm)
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
			harness.MustCall[*tools.ServiceList](t, env, "list_services", `{}`)
			if starts := harness.PerlCommands(t, env); len(starts) > tt.perl {
				t.Errorf("%s: Perl starts: %v, want at most %d", tt.scenario, starts, tt.perl)
			}
			start := time.Now()
			list := harness.MustCall[*tools.ServiceList](t, env, "list_services", `{}`)
			trips := int(time.Since(start) / trip)
			if !list.Complete || trips > tt.warm {
				t.Errorf("%s: %d round trips, want at most %d; problems: %v", tt.scenario, trips, tt.warm, list.Problems)
			}
		})
	}
}
