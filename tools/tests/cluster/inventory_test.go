package cluster

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"

	"pvelens/allowlist"
	"pvelens/fixtures"
	"pvelens/tools/judge"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/tests/collecttest"
	"pvelens/tools/tests/harness"
	"pvelens/tools/toolkit"
	"pvelens/tools/topics/guests"
	"pvelens/tools/topics/nodes"
)

func lab() fixtures.Scenario {
	return harness.ScenarioOf(
		harness.NodeWithState("pve-a", harness.StateFiles(fmt.Sprintf(harness.TwoNodeMembers, "pve-a"), harness.TwoNodeGuests, harness.TwoNodeSamples)),
		harness.NodeWithState("pve-b", harness.StateFiles(fmt.Sprintf(harness.TwoNodeMembers, "pve-b"), harness.TwoNodeGuests, harness.TwoNodeSamples)),
		harness.NodeWithState("solo", harness.StateFiles(harness.SoloMembers, harness.SoloGuests, harness.SoloSamples)),
	)
}

func TestMembersOfOneClusterAreMerged(t *testing.T) {
	env := collecttest.Replay(t, lab(), fixtures.Options{})
	l := harness.MustCall[*guests.GuestList](t, env, "list_guests", `{}`)
	var got []string
	for _, g := range l.Items {
		got = append(got, fmt.Sprintf("%s/%d %s on %s", g.Cluster, g.VMID, g.Name, g.Node))
	}
	want := []string{"lab/101 web on pve-a", "lab/102 web on pve-b", "solo/101 dns on solo"}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("guests (-want +got):\n%s", diff)
	}
	if n := harness.MustCall[*nodes.NodeList](t, env, "list_nodes", `{}`); n.Total != 3 || n.Quorate != nil {
		t.Errorf("list_nodes: %d nodes, quorate %v", n.Total, n.Quorate)
	}
}

func TestAnAmbiguousGuestIsNeverChosen(t *testing.T) {
	env := collecttest.Replay(t, lab(), fixtures.Options{})
	for _, guest := range []string{`101`, `"101"`, `"web"`, `"WEB"`} {
		_, err := harness.Call(t, env, "get_guest_config", `{"guest":`+guest+`}`)
		if err == nil || session.AsError(err).Code != show.Ambiguous || !strings.Contains(err.Error(), "101 (web) in lab") || !strings.Contains(session.AsError(err).Hint, "lab/101") {
			t.Errorf("guest %s: %v", guest, err)
		}
	}
	for guest, name := range map[string]string{"solo/101": "dns", "LAB/102": "web", "dns": "dns", "DNS": "dns"} {
		c := harness.MustCall[*judge.GuestConfig](t, env, "get_guest_config", fmt.Sprintf(`{"guest":%q}`, guest))
		if c.Name != name {
			t.Errorf("guest %s: %s", guest, c.Name)
		}
	}
}

func TestNodesAreFoundByAnyName(t *testing.T) {
	env := collecttest.Replay(t, fixtures.Heimlabor(), fixtures.Options{})
	for _, name := range []string{"pve1", "PVE1", "pve1.home.arpa", "Pve1.HOME.arpa"} {
		l := harness.MustCall[*nodes.CapacityList](t, env, "get_node_capacity", fmt.Sprintf(`{"node":%q}`, name))
		if l.Total != 1 || l.Items[0].Node != "pve1" {
			t.Errorf("node %s: %+v", name, l.Items)
		}
	}
}

// TestAnInventoryAsksForAllAtOnce: who served before, or else the first, is asked
// for the state and for the files beside it without being asked first who it is.
func TestAnInventoryAsksForAllAtOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for machines := 1; machines <= 2; machines++ {
			sc := fixtures.Heimlabor() // of which the second machine is off
			sc.Machines = sc.Machines[:machines]
			var mu sync.Mutex
			var running, most int
			count := func(change int) {
				mu.Lock()
				defer mu.Unlock()
				running += change
				most = max(most, running)
			}
			env := collecttest.Replay(t, sc, fixtures.Options{Spoil: func(_ context.Context, _ string, _ allowlist.Command, a fixtures.Answer) fixtures.Answer {
				count(1)
				time.Sleep(300 * time.Millisecond)
				count(-1)
				return a
			}})
			for range 2 {
				harness.MustCall[*guests.GuestList](t, env, "list_guests", `{}`)
			}
			if got := harness.CommandCounts(t, env)["members"]; most < 4 || got != 0 {
				t.Errorf("%d machines: %d commands at once, want at least 4; asked %d times who it is, want 0", machines, most, got)
			}
		}
	})
}

func TestGarbageIsAnErrorNotAnAnswer(t *testing.T) {
	for name, out := range map[string]string{
		"nothing": "", "noise": "\x00\xff\xfe garbage", "html": "<html>login</html>",
		"half": harness.StateFiles(fmt.Sprintf(harness.TwoNodeMembers, "pve-a"), harness.TwoNodeGuests, harness.TwoNodeSamples)[:120],
	} {
		env := collecttest.Replay(t, harness.ScenarioOf(harness.NodeWithState("pve-a", out)), fixtures.Options{})
		r, err := harness.Call(t, env, "list_guests", `{}`)
		if err == nil {
			b, _ := json.Marshal(r)
			t.Errorf("%s: %s", name, b)
			continue
		}
		if e := session.AsError(err); e.Code != show.Internal && e.Code != show.NotFound || strings.Contains(e.Message, "garbage") {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func TestAHugeOutputIsCutAndNotUsed(t *testing.T) {
	m := harness.NodeWithState("pve-a", harness.StateFiles(fmt.Sprintf(harness.TwoNodeMembers, "pve-a"), harness.TwoNodeGuests, harness.TwoNodeSamples))
	m.Source.(harness.Override).Answers["pools"] = fixtures.Answer{Stdout: []byte(strings.Repeat("pool:p:"+strings.Repeat("x", 1000)+":101::\n", 3000))}
	env := collecttest.Replay(t, harness.ScenarioOf(m), fixtures.Options{})
	l := harness.MustCall[*guests.GuestList](t, env, "list_guests", `{}`)
	cut := slices.ContainsFunc(l.Problems, func(p show.Problem) bool { return strings.Contains(p.Message, "pools printed more than") })
	if l.Complete || l.Total != 2 || l.Items[0].Pool != "" || !cut {
		t.Errorf("complete %v, %d guests, problems %v", l.Complete, l.Total, l.Problems)
	}
}

// An output of which a part is missing is not complete, however well it parses.
func TestWhatIsMissingInAWholeOutput(t *testing.T) {
	for _, tt := range []struct{ name, form, out, tool, args, want string }{
		{"an output that lost all", "pools", "", "list_guests", `{}`, "pools: the output is empty"},
		{"an output that lost its end", "pools", "pool:prod:x:101::\npool:te", "list_guests", `{}`, "pools: the output is truncated"},
		{"a file that tail should have headed", "lxc-cgroup+101", "==> /sys/fs/cgroup/lxc/101/memory.current <==\n5\n", "get_guest_status", `{"guest":101}`, "lxc-cgroup: the output is truncated before /sys/fs/cgroup/lxc/{vmid}/memory.max"},
		{"no configuration at all", "guest-configs", "", "list_guests", `{}`, "configuration of 2 guests, such as CT 101"},
		{"no configuration of one guest", "guest-configs", "/etc/pve/nodes/pve-a/lxc/101.conf:hostname: a\n", "list_snapshots", `{}`, "configuration of 1 guest, such as VM 102"},
		{"an empty configuration", "lxc-config+pve-a+101", "", "get_guest_config", `{"guest":101}`, "configuration of CT 101 (web) is incomplete"},
		{"a line of storage.cfg", "cluster-configs", "/etc/pve/storage.cfg:dir: a\ngarbage\n", "list_storage", `{}`, "cluster-configs: expected /etc/pve/FILE.cfg:SECTION"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			m := harness.NodeWithState("pve-a", harness.StateFiles(fmt.Sprintf(harness.TwoNodeMembers, "pve-a"), harness.TwoNodeGuests, harness.TwoNodeSamples))
			a := harness.Stdout(tt.out)
			if tt.out == "" && tt.form != "pools" {
				a.Exit = 1 // as grep without a line
			}
			m.Source.(harness.Override).Answers[tt.form] = a
			env := collecttest.Replay(t, harness.ScenarioOf(m), fixtures.Options{})
			b, err := toolkit.Encode(harness.MustCall[show.Tabler](t, env, tt.tool, tt.args))
			if err != nil {
				t.Fatal(err)
			}
			if text := string(b); !strings.Contains(text, `"complete":false`) || !strings.Contains(text, tt.want) {
				t.Errorf("want %q: %s", tt.want, text)
			}
		})
	}
}

// .members of a node that just started, whose corosync died, or that lost a
// member whose folder is still there.
func TestMembersThatDoNotFit(t *testing.T) {
	const cluster = `{"nodename":"pve-a","version":5,"cluster":{"name":"lab","version":2,"nodes":2,"quorate":%d},"nodelist":{%s}}`
	moved := strings.Replace(harness.TwoNodeGuests, `"pve-b"`, `"gone"`, 1)
	for _, tt := range []struct {
		name, members, vmlist string
		nodes                 []string
		states                []string // of guests 101 and 102
		problem               string
	}{
		{"no list of nodes", fmt.Sprintf(cluster, 1, ""), harness.TwoNodeGuests, []string{"pve-a"}, []string{"running", "running"}, "node pve-b is not a cluster member"},
		{"the asked node is not listed", fmt.Sprintf(cluster, 1, `"pve-b":{"id":2,"online":1}`), harness.TwoNodeGuests, []string{"pve-a", "pve-b"}, []string{"running", "running"}, ""},
		{"the asked node calls itself offline", fmt.Sprintf(cluster, 0, `"pve-a":{"id":1,"online":0},"pve-b":{"id":2,"online":0}`), harness.TwoNodeGuests, []string{"pve-a", "pve-b"}, []string{"running", "unknown"}, "no quorum"},
		{"a guest of a node that was removed", fmt.Sprintf(cluster, 1, `"pve-a":{"id":1,"online":1}`), moved, []string{"pve-a"}, []string{"running", "unknown"}, "node gone is not a cluster member"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			numbers := harness.TwoNodeSamples
			if tt.vmlist == moved {
				numbers, _, _ = strings.Cut(numbers, "\npve-vm-9.0/102:")
			}
			env := collecttest.Replay(t, harness.ScenarioOf(harness.NodeWithState("pve-a", harness.StateFiles(tt.members, tt.vmlist, numbers),
				"/etc/pve/nodes/pve-a/lxc/101.conf:hostname: a", "/etc/pve/nodes/pve-b/qemu-server/102.conf:name: b")), fixtures.Options{})
			var nodeList, states []string
			for _, n := range harness.MustCall[*nodes.NodeList](t, env, "list_nodes", `{}`).Items {
				nodeList = append(nodeList, n.Node)
			}
			l := harness.MustCall[*guests.GuestList](t, env, "list_guests", `{}`)
			for _, g := range l.Items {
				states = append(states, g.Status)
			}
			if !slices.Equal(nodeList, tt.nodes) || !slices.Equal(states, tt.states) {
				t.Errorf("nodes %v, states %v", nodeList, states)
			}
			told := slices.ContainsFunc(l.Problems, func(p show.Problem) bool { return strings.Contains(p.Message, tt.problem) })
			if tt.problem != "" && (!told || l.Complete) {
				t.Errorf("complete %v, problems %v", l.Complete, l.Problems)
			}
		})
	}
}

func TestNoQuorumIsSaidAndGuessesNothing(t *testing.T) {
	cut := strings.Replace(fmt.Sprintf(harness.TwoNodeMembers, "pve-a"), `"quorate":1`, `"quorate":0`, 1)
	cut = strings.Replace(cut, `"pve-b":{"id":2,"online":1`, `"pve-b":{"id":2,"online":0`, 1)
	env := collecttest.Replay(t, harness.ScenarioOf(harness.NodeWithState("pve-a", harness.StateFiles(cut, harness.TwoNodeGuests, harness.TwoNodeSamples))), fixtures.Options{})
	l := harness.MustCall[*guests.GuestList](t, env, "list_guests", `{}`)
	if l.Complete || l.Items[0].Status != "running" || l.Items[1].Status != "unknown" || l.Items[1].LastStatus != "running" {
		t.Errorf("complete %v, guests %+v", l.Complete, l.Items)
	}
	n := harness.MustCall[*nodes.NodeList](t, env, "list_nodes", `{}`)
	if n.Quorate == nil || *n.Quorate || n.Items[1].Online != nil {
		t.Errorf("quorate %v, pve-b online %v", n.Quorate, n.Items[1].Online)
	}
}

func TestAQuorateMemberServesRatherThanOneThatIsCutOff(t *testing.T) {
	cut := strings.Replace(fmt.Sprintf(harness.TwoNodeMembers, "pve-a"), `"quorate":1`, `"quorate":0`, 1)
	cut = strings.Replace(cut, `"pve-b":{"id":2,"online":1`, `"pve-b":{"id":2,"online":0`, 1)
	env := collecttest.Replay(t, harness.ScenarioOf(
		harness.NodeWithState("pve-a", harness.StateFiles(cut, harness.TwoNodeGuests, "")),
		harness.NodeWithState("pve-b", harness.StateFiles(fmt.Sprintf(harness.TwoNodeMembers, "pve-b"), harness.TwoNodeGuests, harness.TwoNodeSamples)),
	), fixtures.Options{})
	l := harness.MustCall[*guests.GuestList](t, env, "list_guests", `{}`)
	if l.Items[0].Status != "running" || l.Items[1].Status != "running" {
		t.Errorf("guests %+v", l.Items)
	}
}

func TestOneProfileIsOneFleetUnderAllItsNames(t *testing.T) {
	env := collecttest.Replay(t, fixtures.Heimlabor(), fixtures.Options{})
	a, err := env.Fleet("")
	if err != nil {
		t.Fatal(err)
	}
	b, err := env.Fleet("test")
	if err != nil || a != b {
		t.Errorf("the default profile by its name is another fleet: %v", err)
	}
}

func TestFiftyGuestsAreCheap(t *testing.T) {
	env := collecttest.Replay(t, harness.Generate(harness.Size{Nodes: 3, Guests: 50, Seed: 1}), fixtures.Options{})
	l := harness.MustCall[*guests.GuestList](t, env, "list_guests", `{}`)
	out, err := toolkit.Encode(l)
	if err != nil {
		t.Fatal(err)
	}
	if l.Returned != 50 || len(out) > 9<<10 {
		t.Errorf("%d guests in %d bytes, want 50 in at most 9 KiB", l.Returned, len(out))
	}
}

func TestCompletionsComeFromTheLastInventory(t *testing.T) {
	env := collecttest.Replay(t, fixtures.Heimlabor(), fixtures.Options{})
	if got := toolkit.CompletionsOf(env, "guest", "i"); len(got) != 0 {
		t.Errorf("before an inventory: %v", got)
	}
	if _, err := harness.Call(t, env, "list_guests", `{}`); err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff([]string{"immich"}, toolkit.CompletionsOf(env, "guest", "I")); diff != "" {
		t.Error(diff)
	}
	if diff := cmp.Diff([]string{"pve1", "pve2", "pve3"}, toolkit.CompletionsOf(env, "node", "")); diff != "" {
		t.Error(diff)
	}
}
