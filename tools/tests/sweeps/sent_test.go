package sweeps

import (
	"context"
	"fmt"
	"hash/crc32"
	"maps"
	"net/netip"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"

	"pvelens/allowlist"
	"pvelens/fixtures"
	"pvelens/fixtures/scenarios"
	"pvelens/fixtures/testdata/samples"
	"pvelens/fixtures/testdata/testbed"
	"pvelens/tools/collect/networks"
	"pvelens/tools/model"
	"pvelens/tools/session"
	"pvelens/tools/tests/collecttest"
	"pvelens/tools/tests/harness"
	"pvelens/tools/topics/containers"
	"pvelens/tools/topics/guests"
)

// The files in testdata/sent say how often each sample call sends each command. A change that is
// meant to leave the reads alone must leave them alone too.

func TestCommandsSentInTheDemo(t *testing.T) {
	testbed.Slow(t)
	t.Parallel()
	sentBySamples(t, fixtures.Homelab()).matches(t, "testdata/sent/demo.txt")
}

func TestCommandsSentInTheCoveringSet(t *testing.T) {
	testbed.Exhaustive(t)
	var mu sync.Mutex
	names, sum, done := storedCoveringSet(t), sentCommands{}, 0
	t.Run("scenarios", func(t *testing.T) {
		for _, name := range names {
			t.Run(name, func(t *testing.T) {
				t.Parallel()
				sent := sentBySamples(t, scenarios.Cluster(t, name))
				t.Log(sent)
				mu.Lock()
				defer mu.Unlock()
				for key, count := range sent {
					sum[key] += count
				}
				done++
			})
		}
	})
	if done == len(names) {
		sum.matches(t, "testdata/sent/covering.txt")
	}
}

// sentCommands counts the commands of calls.
type sentCommands map[sentCommand]int

type sentCommand struct{ call, id string }

// sentBySamples makes each sample call in a process of its own.
func sentBySamples(t *testing.T, sc fixtures.Scenario) sentCommands {
	sc.Logs = true
	placeholders := samples.Subjects{Node: "NODE", Guest: "GUEST", Project: "PROJECT", Address: "ADDRESS", Network: "NETWORK"}
	names := slices.Concat(placeholders.All(), placeholders.OnlyCommands())
	subjects, sent := subjectsOf(t, sc), sentCommands{}
	for i, call := range slices.Concat(subjects.All(), subjects.OnlyCommands()) {
		synctest.Test(t, func(t *testing.T) {
			env := inFixedOrder(t, sc)
			_, _ = call.Tool.Call(t.Context(), env, []byte(call.JSON())) // a call that fails has sent something too
			time.Sleep(time.Hour)                                        // for the reads that outlast it
			for id, count := range harness.CommandCounts(t, env) {
				sent[sentCommand{names[i].String(), id}] = count
			}
		})
	}
	return sent
}

// inFixedOrder lets each command take a time of its own on synctest's clock, so that no race decides what is sent.
func inFixedOrder(t *testing.T, sc fixtures.Scenario) *session.Env {
	env := collecttest.Replay(t, sc, fixtures.Options{Spoil: func(_ context.Context, machine string, c allowlist.Command, a fixtures.Answer) fixtures.Answer {
		time.Sleep(10*time.Millisecond + time.Duration(crc32.ChecksumIEEE(fmt.Append(nil, machine, c.ID(), c.Values())))%time.Millisecond)
		return a
	}})
	_, profile := collecttest.Behind(t, env)
	profile.PermittedNetworks = append(profile.PermittedNetworks, netip.MustParsePrefix("10.0.0.0/8"))
	return env
}

// subjectsOf chooses a guest with a stack, or else the last one that runs, and the network of a guest.
func subjectsOf(t *testing.T, sc fixtures.Scenario) samples.Subjects {
	subjects := samples.Heimlabor
	env := collecttest.Replay(t, sc, fixtures.Options{})
	if list, err := harness.Call(t, env, "list_guests", `{"limit":200}`); err == nil {
		for _, g := range list.(*guests.GuestList).Items {
			if g.Status == model.Running {
				subjects = subjects.At(g.Node, strconv.Itoa(g.VMID))
			}
		}
	}
	if list, err := harness.Call(t, env, "list_guest_containers", `{}`); err == nil {
		for _, c := range list.(*containers.ContainerList).Items {
			if c.Project != "" && c.Guest != 0 {
				subjects.Guest, subjects.Project = strconv.Itoa(c.Guest), c.Project
			}
		}
	}
	_, profile := collecttest.Behind(t, env)
	if len(profile.Nodes) > 0 {
		harness.InSession(t, env, func(s *session.Session) error {
			if own := networks.ReadOwn(s); len(own) > 0 {
				subjects.Network, subjects.Address = own[0].String(), own[0].Addr().Next().Next().Next().String()
			}
			return nil
		})
	}
	return subjects
}

// String has a line for each call, and an indented one for each of its commands.
func (sent sentCommands) String() string {
	byCall := map[string][]string{}
	for key, count := range sent {
		byCall[key.call] = append(byCall[key.call], fmt.Sprintf("\t%s %d\n", key.id, count))
	}
	var text strings.Builder
	for _, call := range slices.Sorted(maps.Keys(byCall)) {
		slices.Sort(byCall[call])
		text.WriteString(call + "\n" + strings.Join(byCall[call], ""))
	}
	return text.String()
}

// matches compares the counts with a file. With -update, it writes the file instead.
func (sent sentCommands) matches(t *testing.T, file string) {
	if *harness.Update {
		if err := os.WriteFile(file, []byte(sent.String()), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	want, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	if d := cmp.Diff(string(want), sent.String()); d != "" {
		t.Errorf("%s differs; if that is intended, run this test with -update (-want +got):\n%s", file, d)
	}
}
