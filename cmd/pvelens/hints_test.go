package main

import (
	"fmt"
	"strings"
	"testing"

	"pvelens/fixtures"
	"pvelens/fixtures/testdata/testbed"
)

func TestMistakesPointToTheRightCommand(t *testing.T) {
	homelab := fixtures.Homelab()
	homelab.Logs = true
	in := newInstallation(t, oneProfile).simulate(homelab)
	for line, want := range map[string]string{
		"backup-server-health main": "backup servers: pbs",
		"logs tank":                 "pvelens disks",
		"history host/pbs":          "pvelens backup-server-health",
		"explain auth_failed":       "The host rejected every SSH key",
		"quorum":                    "did you mean `pvelens cluster`",
		"nodes --format ansible":    "pvelens guests -o ansible",
		"history immich 24h":        "--since 24h",
	} {
		if _, err := in.try(strings.Fields(line)...); !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%s: want %q, got %v", line, want, err)
		}
	}
}

func TestProfileWithoutNodesNamesWhatWorks(t *testing.T) {
	in := newInstallation(t, fmt.Sprintf("[profiles.lab]\nbackup_servers = [\"ssh://127.0.0.1:%d\"]\n", testbed.RefusingPort(t)))
	if _, err := in.try("guests"); !strings.Contains(fmt.Sprint(err), "backup_server_health") {
		t.Errorf("got %v", err)
	}
}

func TestOutdatedGateIsNamedWhenItBlocksAnAnswer(t *testing.T) {
	in := newInstallation(t, oneProfile).simulateWith(fixtures.Homelab(), fixtures.Options{Spoil: fixtures.OldGate})
	for _, command := range []string{"backup-server-health", "history"} {
		out := strings.Join(strings.Fields(in.run(command)), " ")
		if !strings.Contains(out, "is incomplete") || strings.Count(out, "gate-install.sh --update") != 1 {
			t.Errorf("%s: %s", command, out)
		}
	}
}
