package cluster

import (
	"fmt"
	"strings"
	"testing"

	"pvelens/allowlist"
	"pvelens/fixtures"
	"pvelens/fixtures/scenarios"
	"pvelens/tools/session"
	"pvelens/tools/tests/collecttest"
	"pvelens/tools/tests/harness"
	"pvelens/tools/topics/backups"
	"pvelens/transport"
)

func TestUnreadJobsAreNotCalledMissing(t *testing.T) {
	t.Parallel()
	for want, spoil := range map[string]fixtures.Spoil{
		"No backup job is configured.":       nil,
		"The backup jobs could not be read.": harness.LateReply.To("cluster-configs"),
	} {
		env := collecttest.Replay(t, scenarios.Cluster(t, "ceph-only-monitor"), fixtures.Options{Spoil: spoil})
		result, err := harness.Tool("backup_coverage").Call(t.Context(), env, nil)
		if err != nil {
			t.Fatal(err)
		}
		if notes := fmt.Sprint(result.(*backups.CoverageList).Tables()[1].Notes); notes != "["+want+"]" {
			t.Errorf("got %s, want %s", notes, want)
		}
	}
}

func TestUnreadUpdatesOfOneGuestAreIncomplete(t *testing.T) {
	t.Parallel()
	env := collecttest.Replay(t, fixtures.HomelabOnline(), fixtures.Options{})
	for guest, want := range map[string]string{"101": `"complete":true`, "106": `"complete":false`} { // 106 is short of memory
		if got := harness.Ask(t, env, `pending_updates {"guest":"`+guest+`"}`); !strings.Contains(got, want) {
			t.Errorf("want %s in %s", want, got)
		}
	}
}

func TestSudoRefusalNamesTheProgram(t *testing.T) {
	refusal := transport.Result{Exit: 1, Stderr: []byte("sudo: a password is required\n")}
	for command, program := range map[string]string{"backups": "/usr/bin/prlimit", "lxc-list": "/usr/sbin/pct"} {
		err := session.SudoTrouble(session.Output{Result: refusal, Form: allowlist.ByID(command), Become: allowlist.Sudo})
		if !strings.Contains(err.Hint, "allow "+program+" in sudoers") {
			t.Errorf("%s: %s", command, err.Hint)
		}
	}
}
