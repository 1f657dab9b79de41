package scale

import (
	"context"
	"net/netip"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"pvelens/allowlist"
	"pvelens/fixtures"
	"pvelens/fixtures/testdata/samples"
	"pvelens/fixtures/testdata/testbed"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/tests/collecttest"
	"pvelens/tools/tests/harness"
	"pvelens/tools/toolkit"
	"pvelens/tools/topics/guests"
	"pvelens/tools/topics/setup"
	"pvelens/transport"
)

// reached is a cluster whose nodes are reached at the addresses of their machines,
// each under the name that ssh_config gives it: the one at its place in dests.
func reached(t *testing.T, sc fixtures.Scenario, o fixtures.Options, dests ...string) *session.Env {
	t.Helper()
	env := collecttest.Replay(t, sc, o)
	_, p := collecttest.Behind(t, env)
	p.Nodes = dests
	open := env.Open
	env.Open = func(name string) (*session.Backend, error) {
		b, err := open(name)
		if err != nil {
			return nil, err
		}
		renamed := *b
		renamed.Host = func(ctx context.Context, dest string, role allowlist.Role) (*transport.Host, error) {
			return b.Host(ctx, sc.Machines[slices.Index(dests, dest)].Name, role)
		}
		return &renamed, nil
	}
	return env
}

// TestFirstAnswersInAnyOrder: whichever node says first who it is, and whatever
// ssh_config calls it, the answer is the same; one that never says it costs its own
// part alone.
func TestFirstAnswersInAnyOrder(t *testing.T) {
	testbed.Slow(t)
	const soon, late, never = time.Second, 5 * time.Second, time.Hour
	orders := [][]time.Duration{{0, soon, late}, {0, late, soon}, {soon, 0, late}, {late, 0, soon}, {soon, late, 0}, {late, soon, 0}, {never, 0, soon}, {soon, never, 0}, {0, soon, never}}
	// With an address of the cluster a node is known before it has said who it is.
	ways := [][]string{{"10.64.0.11", "10.64.0.12", "10.64.0.13"}, {"10.64.0.11", "", ""}, {"", "10.64.0.12", ""}}
	for _, call := range testbed.EveryNth(5, samples.Generated.Main()) {
		t.Run(call.String(), func(t *testing.T) {
			t.Parallel()
			for _, way := range ways {
				first := ""
				for _, order := range orders {
					synctest.Test(t, func(t *testing.T) {
						text := firstAnswers(t, call, way, order)
						switch {
						case strings.Contains(text, string(show.Internal)):
							t.Errorf("%v %v: %s", way, order, text)
						case slices.Contains(order, never):
						case first == "":
							first = text
						case first != text:
							t.Errorf("%v %v:\n%s\nin their order:\n%s", way, order, text, first)
						}
					})
				}
			}
		})
	}
}

// firstAnswers is what a tool says of three nodes, at these addresses and under names of
// each kind, of which each lets its first question wait for so long.
func firstAnswers(t *testing.T, call samples.Call, addresses []string, waits []time.Duration) string {
	sc := harness.Generate(harness.Size{Nodes: 3, Guests: 9, Seed: 1})
	for i := range sc.Machines {
		sc.Machines[i].Address = addresses[i]
	}
	asked := sync.Map{}
	env := reached(t, sc, fixtures.Options{Spoil: func(ctx context.Context, node string, _ allowlist.Command, a fixtures.Answer) fixtures.Answer {
		if _, again := asked.LoadOrStore(node, true); !again {
			pause(ctx, waits[slices.IndexFunc(sc.Machines, func(m fixtures.Machine) bool { return m.Name == node })])
		}
		return a
	}}, "10.64.0.11", "attic", "node-03.home.example.org")
	_, p := collecttest.Behind(t, env)
	p.PermittedNetworks = []netip.Prefix{netip.MustParsePrefix("10.64.0.0/16")}
	r, err := harness.Call(t, env, call.Tool.Name, call.JSON())
	if err != nil {
		return err.Error()
	}
	text, err := toolkit.Encode(r)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// TestTheDeadlineEndsComputing: whatever a tool does with what it was told, its
// caller waits only a little longer than the call may last.
func TestTheDeadlineEndsComputing(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		env := collecttest.Replay(t, fixtures.Heimlabor(), fixtures.Options{})
		_, p := collecttest.Behind(t, env)
		p.Deadline = time.Millisecond
		forever := make(chan struct{})
		t.Cleanup(func() { close(forever) })
		tool := harness.NewTool("slow", "Slow", "Computes.", func(*session.Session, toolkit.Common) (*setup.Capabilities, error) {
			<-forever
			return &setup.Capabilities{}, nil
		})
		if _, err := tool.Call(t.Context(), env, nil); session.AsError(err).Code != show.Timeout || !strings.Contains(err.Error(), "deadline") {
			t.Errorf("want the deadline: %v", err)
		}
	})
}

func TestReplayNotesAnOfflineNodeThatFailsLast(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		sc := fixtures.Homelab()
		sc.Machines = slices.Clone(sc.Machines)
		pve3 := &sc.Machines[slices.IndexFunc(sc.Machines, func(m fixtures.Machine) bool { return m.Name == "pve3" })]
		pve3.Behaviour = sc.Machines[0].Behaviour
		pve3.Source = sc.Machines[0].Source
		pve3.Lost = ""
		env := collecttest.Replay(t, sc, fixtures.Options{Spoil: func(_ context.Context, machine string, _ allowlist.Command, a fixtures.Answer) fixtures.Answer {
			if machine != "pve3" {
				return a
			}
			time.Sleep(100 * time.Millisecond)
			return fixtures.Answer{Lost: "HOST_UNREACHABLE\nconnection refused\n"}
		}})
		problems := harness.MustCall[*guests.GuestList](t, env, "list_guests", `{"node":"pve1"}`).Problems
		if !slices.ContainsFunc(problems, func(p show.Problem) bool { return p.Node == "pve3" }) {
			t.Errorf("got %+v", problems)
		}
	})
}
