package scale

import (
	"bytes"
	"context"
	"encoding/json"
	"net/netip"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"pvelens/allowlist"
	"pvelens/fixtures"
	"pvelens/fixtures/scenarios"
	"pvelens/tools/model"
	"pvelens/tools/session"
	"pvelens/tools/tests/collecttest"
	"pvelens/tools/tests/harness"
)

// A cost is what a question takes in the usual homelab. VM and LXC count the rounds in sequence in its two
// Docker guests, and Starts the Perl starts, which only the VM needs.
type cost struct{ VM, LXC, Starts int }

// A roundCounter lets each command for a guest take one step of synctest's clock, and everything else none. So the
// commands of a round begin at the same instant.
type roundCounter struct {
	env     *session.Env
	history string

	mu     sync.Mutex
	starts map[string][]time.Time // by VMID
	perl   int
}

// countRounds serves a scenario as a live homelab with a history. spoil may be nil.
func countRounds(t *testing.T, sc fixtures.Scenario, spoil fixtures.Spoil) *roundCounter {
	r := &roundCounter{starts: map[string][]time.Time{}}
	r.env = collecttest.Replay(t, harness.WithBundles(sc), fixtures.Options{
		Spoil: func(ctx context.Context, machine string, c allowlist.Command, a fixtures.Answer) fixtures.Answer {
			if spoil != nil {
				a = spoil(ctx, machine, c, a)
			}
			class, _ := allowlist.GateRefusal(a.Exit, a.Stderr)
			if vmid := c.Values()["vmid"]; c.Form().Costly() && vmid != nil && class == "" {
				r.mu.Lock()
				r.starts[vmid[0]] = append(r.starts[vmid[0]], time.Now())
				r.perl += model.BoolInt(c.Form().Perl())
				r.mu.Unlock()
				pause(ctx, time.Second)
			}
			return a
		},
	})
	backend, _ := r.env.Open("") // a replay always opens
	r.history = t.TempDir()
	backend.Source, backend.History = "", r.history
	backend.Profile.PermittedNetworks = []netip.Prefix{netip.MustParsePrefix("10.77.0.0/24")}
	return r
}

// ask returns the result as JSON.
func (r *roundCounter) ask(t *testing.T, tool, args string) string {
	t.Helper()
	clear(r.starts)
	r.perl = 0
	result, err := harness.Call(t, r.env, tool, args)
	if err != nil {
		t.Fatal(err)
	}
	text, err := json.Marshal(result)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

func (r *roundCounter) rounds(vmid string) int {
	return len(slices.CompactFunc(slices.Clone(r.starts[vmid]), time.Time.Equal))
}

func (r *roundCounter) cost() cost {
	return cost{VM: r.rounds("110"), LXC: r.rounds("107"), Starts: r.perl}
}

// docs/development/performance.md has these counts, and says what each round waits for. The first call
// knows no container's ID.
var usualCosts = []struct {
	command, tool, args string
	first, repeated     cost
}{
	{"stacks", "stacks", `{}`, cost{2, 2, 3}, cost{1, 2, 2}},
	{"containers", "list_guest_containers", `{}`, cost{2, 2, 2}, cost{1, 2, 1}},
	{"stacks NAME", "inspect_compose_stack", `{"project":"immich"}`, cost{3, 2, 5}, cost{2, 2, 3}},
	{"ip", "find_free_address", `{}`, cost{3, 2, 7}, cost{2, 2, 4}},
	{"ip ADDRESS", "check_ip_availability", `{"address":"10.77.0.60"}`, cost{3, 2, 7}, cost{2, 2, 4}},
	{"show VM", "show", `{"name":"110"}`, cost{2, 0, 3}, cost{2, 0, 2}},
	{"status", "status", `{}`, cost{2, 2, 3}, cost{2, 2, 2}},
	{"overview", "overview", `{}`, cost{2, 2, 4}, cost{2, 2, 3}},
	{"compose NAME", "get_settings", `{"topic":"compose","subject":"immich"}`, cost{3, 2, 6}, cost{2, 2, 4}},
	{"compose LXC", "get_settings", `{"topic":"compose","subject":"107"}`, cost{0, 3, 0}, cost{0, 3, 0}},
	{"map", "report", `{}`, cost{3, 3, 8}, cost{3, 2, 6}},
	{"sites", "list_sites", `{}`, cost{2, 2, 3}, cost{2, 2, 2}},
}

func TestRoundsInTheUsualHomelab(t *testing.T) {
	homelab := scenarios.Cluster(t, "usual-homelab")
	for _, tt := range usualCosts {
		t.Run(tt.command, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				r := countRounds(t, homelab, nil)
				for call, want := range []cost{tt.first, tt.repeated} {
					r.ask(t, tt.tool, tt.args)
					if got := r.cost(); got != want {
						t.Errorf("call %d: %+v, want %+v", call+1, got, want)
					}
					time.Sleep(time.Hour) // no reply is reused after that
				}
			})
		})
	}
}

func TestASearchProbesWhileItReadsTheNodes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var mu sync.Mutex
		var pings []time.Duration
		began := time.Now()
		homelab := scenarios.Cluster(t, "usual-homelab")
		homelab.DHCP = "10.77.0.220-250"
		r := countRounds(t, homelab, func(ctx context.Context, _ string, c allowlist.Command, a fixtures.Answer) fixtures.Answer {
			switch c.ID() {
			case "ping":
				mu.Lock()
				defer mu.Unlock()
				pings = append(pings, time.Since(began))
			case "sockets":
				pause(ctx, time.Second)
			}
			return a
		})
		answer := r.ask(t, "find_free_address", `{"after":"10.77.0.59"}`)
		if !slices.Equal(pings, []time.Duration{0}) || !strings.Contains(answer, "10.77.0.60 shows no sign of use") {
			t.Errorf("pings after %v: %s", pings, answer)
		}
	})
}

// An early read that the call does not need would be a Perl start more.
func TestNothingIsReadEarlyInVain(t *testing.T) {
	replacing := func(pattern, with string) fixtures.Spoil {
		old := regexp.MustCompile(pattern)
		return func(_ context.Context, _ string, _ allowlist.Command, a fixtures.Answer) fixtures.Answer {
			a.Stdout = old.ReplaceAll(a.Stdout, []byte(with))
			return a
		}
	}
	olderGate := func(ctx context.Context, machine string, c allowlist.Command, a fixtures.Answer) fixtures.Answer {
		if c.Form().Since >= allowlist.ByID("qemu-docker-overview").Since {
			return fixtures.OldGate(ctx, machine, c, a)
		}
		return a
	}
	for _, tt := range []struct {
		name, scenario, tool, args string
		spoil                      fixtures.Spoil
		command                    string
		want                       int
	}{
		{"no DNS server", "cost-vm-and-docker", "overview", `{}`, nil, "qemu-kernel-tables", 0},
		{"another guest", "usual-homelab", "show", `{"name":"107"}`, nil, "qemu-proxy-config", 0},
		{"a stack elsewhere", "usual-homelab", "get_settings", `{"topic":"compose","subject":"zigbee"}`, nil, "qemu-docker-overview", 0},
		{"a refusal", "usual-homelab", "get_settings", `{"topic":"compose","subject":"immich"}`, olderGate, "qemu-docker-overview", 1},
		{
			"a proxy in a restart loop", "usual-homelab", "status", `{}`,
			both(replacing(`Up (About an?|\d+) \w+`, "Up 5 seconds"), replacing(`(restarts\\?":)0`, "${1}9")), "qemu-proxy-config", 0,
		},
	} {
		t.Run(tt.name, func(t *testing.T) {
			sc := scenarios.Cluster(t, tt.scenario)
			synctest.Test(t, func(t *testing.T) {
				r := countRounds(t, sc, tt.spoil)
				r.ask(t, tt.tool, tt.args)
				if got := harness.CommandCounts(t, r.env)[tt.command]; got != tt.want {
					t.Errorf("%s was sent %d times, want %d", tt.command, got, tt.want)
				}
			})
		})
	}
}

func both(first, second fixtures.Spoil) fixtures.Spoil {
	return func(ctx context.Context, machine string, c allowlist.Command, a fixtures.Answer) fixtures.Answer {
		return second(ctx, machine, c, first(ctx, machine, c, a))
	}
}

// A query would start Docker through its socket unit.
func TestNoQuestionQueriesADockerThatHasStoppedSinceTheLast(t *testing.T) {
	homelab := scenarios.Cluster(t, "usual-homelab")
	for _, tt := range usualCosts {
		synctest.Test(t, func(t *testing.T) {
			var isStopped bool
			r := countRounds(t, homelab, func(_ context.Context, _ string, c allowlist.Command, a fixtures.Answer) fixtures.Answer {
				if _, needs := c.Form().After(); isStopped && needs == "docker" {
					t.Errorf("%s sent %s", tt.command, c.ID())
				}
				if isStopped {
					a.Stdout = bytes.ReplaceAll(a.Stdout, []byte("docker"), []byte("absent"))
				}
				return a
			})
			r.ask(t, tt.tool, tt.args)
			time.Sleep(time.Hour)
			isStopped = true
			_, _ = harness.Call(t, r.env, tt.tool, tt.args) // a stack is no longer found
		})
	}
}
