package main

import (
	"bytes"
	"os/exec"
	"slices"
	"syscall"
	"testing"

	"pvelens/allowlist"
	"pvelens/fixtures"
	"pvelens/fixtures/scenarios"
	"pvelens/fixtures/testdata/testbed"
	"pvelens/tools/recording"
	"pvelens/tools/tests/collecttest"
)

// plantedRules drop the traffic of vmbr0, although their comments read like rules that accept it.
const plantedRules = `
	printf '*filter\n:FORWARD DROP [1520:98304]\n:DOCKER-USER - [0:0]\nCOMMIT\n' | iptables-restore --counters
	for chain in FORWARD DOCKER-USER; do
		iptables -A $chain -m comment --comment PLANTED-word -j RETURN
		iptables -A $chain -m comment --comment 'PLANTED-a " -j ACCEPT -i PLANTED-b \' -j RETURN
		iptables -A $chain -m comment --comment "$(printf 'x\n-A PLANTED-line -j ACCEPT')" -j RETURN
		iptables -A $chain -s 192.0.2.77 -m comment --comment -j -j DROP
	done
	exec "$@"
`

// iptablesNode answers two commands with captured output, and the rest from a scenario.
type iptablesNode struct {
	fixtures.Source
	chains map[string][]byte
}

func (n iptablesNode) Answer(c allowlist.Command) (fixtures.Answer, bool) {
	if chain, found := n.chains[c.ID()]; found {
		return fixtures.Answer{Stdout: chain}, true
	}
	return n.Source.Answer(c)
}

func TestRealIptablesCommentsAreDropped(t *testing.T) {
	testbed.Needs(t, testbed.Root, testbed.Programs("/usr/sbin/iptables"))
	chains := map[string][]byte{}
	for _, id := range []string{"forward-rules", "docker-user-rules"} {
		cmd := exec.CommandContext(t.Context(), "sh", append([]string{"-ec", plantedRules, "sh"}, testbed.Direct.Argv(recording.Command(id))...)...)
		cmd.Env = []string{allowlist.GuestPath}
		cmd.SysProcAttr = &syscall.SysProcAttr{Cloneflags: syscall.CLONE_NEWNET}
		out, err := cmd.Output()
		if cmd.ProcessState == nil {
			t.Skipf("no network namespace can be made here: %v", err)
		}
		if err != nil || !bytes.Contains(out, []byte("PLANTED-line")) {
			t.Fatalf("%s: %v\n%s", id, err, out)
		}
		chains[id] = out
	}
	scenario := scenarios.Cluster(t, "network-docker-on-node")
	scenario.Machines[0].Source = iptablesNode{scenario.Machines[0].Source, chains}
	env := collecttest.Replay(t, scenario, fixtures.Options{})
	fleet, err := env.Fleet("")
	if err != nil {
		t.Fatal(err)
	}
	var r recorder
	fleet.Via = r.record
	if found := diagnosis(t, env); !slices.Contains(found, "NODE_DOCKER_BLOCKS_GUESTS warning ") {
		t.Errorf("a comment was read as a rule: %q", found)
	}
	// The recorder sees all that a parser sees, so a result cannot hold more.
	text, _ := r.text(fleet, recording.MaskSecrets{}, true)
	if !bytes.Contains(text, []byte("-A DOCKER-USER -c 0 0 -j DROP\n")) {
		t.Error("the recording lacks the rules")
	}
	for _, secret := range []string{"PLANTED", "192.0.2.77"} {
		if bytes.Contains(text, []byte(secret)) {
			t.Errorf("the recording contains %s", secret)
		}
	}
}
