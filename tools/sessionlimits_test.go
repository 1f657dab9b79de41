package tools_test

import (
	"bytes"
	"context"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"pvelens/allowlist"
	"pvelens/fixtures"
	"pvelens/fixtures/scenarios"
	"pvelens/tools/answer/scan"
	"pvelens/tools/collect"
	"pvelens/tools/collect/guestos"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/lxc"
	"pvelens/tools/judge"
	"pvelens/tools/parse"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/tests/collecttest"
	"pvelens/tools/tests/harness"
	"pvelens/tools/toolkit"
)

func TestEveryFloodingContainerIsLeftOutOfASource(t *testing.T) {
	first, second := harness.FloodedBy("1104", "node-access"), harness.FloodedBy("1103", "node-access-by-pid")
	spoil := func(ctx context.Context, node string, c allowlist.Command, a fixtures.Answer) fixtures.Answer {
		return second(ctx, node, c, first(ctx, node, c, a))
	}
	s, err := toolkit.OpenSession(collecttest.Replay(t, scenarios.Cluster(t, "nic-hang-healthy"), fixtures.Options{Spoil: spoil}), t.Context(), toolkit.Common{})
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	inv, err := collect.ReadInventory(s, 0)
	if err != nil {
		t.Fatal(err)
	}
	var failed []int
	for _, p := range inv.Places(inv.Clusters[0]) {
		target := scan.Target{Session: s, Entry: s.Nodes[0], Place: p}
		if _, err := target.Fetch(judge.NewSource("node-access", parse.ReadNodeAccess)); err != nil {
			failed = append(failed, p.VMID)
		}
	}
	if !slices.Equal(failed, []int{103, 104}) {
		t.Errorf("unread: %v", failed)
	}
}

func TestBadInputOpensNoConnection(t *testing.T) {
	env := collecttest.Replay(t, fixtures.Heimlabor(), fixtures.Options{})
	for tool, args := range map[string]string{"list_guests": `{"limit":0}`, "get_guest_config": `{}`, "get_node_capacity": `{"node":""  ,"x":1}`} {
		if _, err := harness.Call(t, env, tool, args); err == nil {
			t.Errorf("%s %s: no error", tool, args)
		}
	}
	s, err := toolkit.OpenSession(env, t.Context(), toolkit.Common{})
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	for _, values := range [][]string{{"pve1", "99"}, {"-x", "101"}, {"pve1", "101;id"}, {"..", "101"}} {
		if _, err := s.Ask(s.Ctx, s.Nodes[0], "lxc-config", values...); err == nil || session.AsError(err).Code != show.Refused {
			t.Errorf("lxc-config %v: %v", values, err)
		}
	}
	cluster, _ := collecttest.Behind(t, env)
	if n := len(cluster.Seen()); n != 0 {
		t.Errorf("%d commands were sent", n)
	}
}

func TestAFormIsNeverSentToAnotherNode(t *testing.T) {
	env := collecttest.Replay(t, fixtures.Heimlabor(), fixtures.Options{})
	s, err := toolkit.OpenSession(env, t.Context(), toolkit.Common{})
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	if _, err := collect.ReadInventory(s, 0); err != nil {
		t.Fatal(err)
	}
	if _, err := s.Ask(s.Ctx, s.Nodes[0], "lxc-status", "pve3", "120"); err == nil || !strings.Contains(err.Error(), "is for node pve3") {
		t.Errorf("pvesh for another node: %v", err)
	}
}

func TestDetachedWorkEndsWithACancelledCall(t *testing.T) {
	env := collecttest.Replay(t, fixtures.Heimlabor(), fixtures.Options{})
	ctx, cancel := context.WithCancel(t.Context())
	s, err := toolkit.OpenSession(env, ctx, toolkit.Common{})
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	work, stop := s.Detach(time.Hour)
	defer stop()
	cancel()
	<-work.Done() // hangs where a cancelled call leaves work behind
}

func TestOneContainerDoesNotBlindItsBatch(t *testing.T) {
	const culprit = "104"
	scenario := scenarios.Cluster(t, "nic-hang-healthy")
	processes := fixtures.Ask(scenario.Machines[0].Source, "lxc-services").Stdout
	pid := string(regexp.MustCompile(`/proc/(\d+)/cgroup:.*/lxc/` + culprit + `/`).FindSubmatch(processes)[1])
	for _, id := range []string{"lxc-system-files", "lxc-mount-tables", "lxc-unit-links", "lxc-resolvers", "lxc-routes", "listeners"} {
		for name, failure := range map[string]fixtures.Answer{
			"memory": {Exit: 2, Stderr: []byte("/bin/grep: memory exhausted\n")},
			"output": {Stdout: bytes.Repeat([]byte("x"), allowlist.ByID(id).Cap+1)},
		} {
			if name == "memory" && id == "lxc-unit-links" { // find streams
				continue
			}
			spoil := func(_ context.Context, _ string, c allowlist.Command, a fixtures.Answer) fixtures.Answer {
				if c.ID() == id && slices.Contains(c.Values()["init"], pid) {
					return failure
				}
				return a
			}
			errs := readContainers(t, collecttest.Replay(t, scenario, fixtures.Options{Spoil: spoil}), id, 101, 103, 104)
			if errs[0] != nil || errs[1] != nil || errs[2] == nil {
				t.Errorf("%s, too much %s in CT %s: %v", id, name, culprit, errs)
			}
		}
	}
}

// readContainers returns the error that each container gets from a batched command.
func readContainers(t *testing.T, env *session.Env, id string, vmids ...int) (errs []error) {
	s, err := toolkit.OpenSession(env, t.Context(), toolkit.Common{})
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	inv, err := collect.ReadInventory(s, inventory.NeedConfigs)
	if err != nil {
		t.Fatal(err)
	}
	e, _ := inventory.EntryOf(s, inv.Clusters[0], "birch")
	for _, p := range inv.Places(inv.Clusters[0]) {
		if !slices.Contains(vmids, p.VMID) {
			continue
		}
		switch id {
		case "lxc-system-files", "lxc-mount-tables":
			_, err = guestos.ReadSystem(s, e, p)
		case "lxc-unit-links":
			_, err = lxc.ReadUnitLinks(s, e, p.VMID)
		case "lxc-resolvers":
			_, err = lxc.ReadResolvers(s, e)
		case "lxc-routes":
			_, err = lxc.ReadNetworks(s, e)
		case "listeners":
			_, err = lxc.ReadListeners(s, e)
		}
		errs = append(errs, lxc.ErrorFor(p.VMID, err))
	}
	return errs
}
