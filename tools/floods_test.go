package tools

import (
	"bytes"
	"context"
	"slices"
	"strings"
	"testing"

	"pvelens/allowlist"
	"pvelens/fixtures"
	"pvelens/fixtures/scenarios"
	"pvelens/tools/ask/asktest"
	"pvelens/tools/history"
	"pvelens/tools/internal/decode/reply"
	"pvelens/tools/judge"
	"pvelens/tools/parse"
	"pvelens/tools/scan"
	"pvelens/tools/show"
)

// floodedBy makes a process flood a command, unless its arguments leave the process out.
func floodedBy(pid, command string) fixtures.Spoil {
	record := "/proc/" + pid + "/status:" + strings.Repeat("x", 1<<16) + show.Either(command == "node-access", "\x00", "\n")
	flood := bytes.Repeat([]byte(record), allowlist.ByID(command).Cap>>16+1)
	return func(_ context.Context, _ string, c allowlist.Command, a fixtures.Answer) fixtures.Answer {
		if pids := c.Values()["init"]; c.ID() == command && (pids == nil || slices.Contains(pids, pid)) {
			return fixtures.Answer{Stdout: flood}
		}
		return a
	}
}

func problemTexts(look *history.Look) []string {
	return show.Each(look.Problems, func(p show.Problem) string { return p.Message + "; " + p.Hint })
}

func TestAFloodConcernsOnlyItsContainer(t *testing.T) {
	sc := scenarios.Cluster(t, "baseline-losses")
	sc.Baseline += "guest/104 2h jellyfin.service\n"
	for _, command := range []string{"processes", "lxc-services", "sockets", "lxc-mount-tables", "lxc-unit-links"} {
		losses, look := lossesIn(t, asktest.Replay(t, sc, fixtures.Options{Spoil: floodedBy("1104", command)}))
		if !slices.Contains(losses, "SERVICE_LOOPBACK_ONLY guest/101 mosquitto.service") ||
			slices.Contains(losses, "SERVICE_GONE guest/104 jellyfin.service") == (command == "processes") {
			t.Errorf("%s: losses %v", command, losses)
		}
		problems := problemTexts(look)
		if look.Complete || len(problems) == 0 || slices.ContainsFunc(problems, func(text string) bool { return !strings.Contains(text, "CT 104") }) {
			t.Errorf("%s: complete %v, problems %q", command, look.Complete, problems)
		}
		// An alert about another container needs this evidence to resolve.
		for _, f := range look.After(nil).Findings {
			if f.Code == "SERVICE_LOOPBACK_ONLY" && command != "lxc-unit-links" && !slices.Contains(f.Basis.Sources, reply.SourceOf("birch", command)) {
				t.Errorf("%s is not among the sources of CT 101: %v", command, f.Basis.Sources)
			}
		}
	}
}

func TestEveryFloodingContainerIsLeftOutOfASource(t *testing.T) {
	first, second := floodedBy("1104", "node-access"), floodedBy("1103", "node-access-by-pid")
	spoil := func(ctx context.Context, node string, c allowlist.Command, a fixtures.Answer) fixtures.Answer {
		return second(ctx, node, c, first(ctx, node, c, a))
	}
	s, err := openOf(asktest.Replay(t, scenarios.Cluster(t, "nic-hang-healthy"), fixtures.Options{Spoil: spoil}), t.Context(), Common{})
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	inv, err := s.Inventory(0)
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

func TestAFloodIsNamedBehindAnOlderGate(t *testing.T) {
	flood := floodedBy("1104", "processes")
	spoil := func(ctx context.Context, node string, c allowlist.Command, a fixtures.Answer) fixtures.Answer {
		return show.Either(c.ID() == "process-owners", fixtures.OldGate, flood)(ctx, node, c, a)
	}
	_, look := lossesIn(t, asktest.Replay(t, scenarios.Cluster(t, "baseline-losses"), fixtures.Options{Spoil: spoil}))
	problems := problemTexts(look)
	if look.Complete || len(problems) != 1 || !strings.Contains(problems[0], "CT 104") || !strings.Contains(problems[0], allowlist.GateUpdateHint) {
		t.Errorf("complete %v, problems %q", look.Complete, problems)
	}
}
