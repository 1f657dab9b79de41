package tools

import (
	"context"
	"maps"
	"slices"
	"strings"
	"testing"

	"pvelens/fixtures"
	"pvelens/fixtures/testdata/testbed"
	"pvelens/tools/ask"
	"pvelens/tools/ask/asktest"
	"pvelens/tools/show"
)

func agentLost(context.Context, fixtures.Answer) fixtures.Answer {
	return fixtures.Answer{Exit: 255, Stderr: []byte("QEMU guest agent is not running\n")}
}

// Each command of a call fails in turn. The result must be incomplete, unless it did not need the reply.
func TestFailedReadMakesResultIncomplete(t *testing.T) {
	testbed.Slow(t)
	t.Parallel()
	homelab := newVMHomelab(1)
	homelab.failing = "https://wiki.example.org"
	scenario := homelab.scenario(t)
	history := t.TempDir() // records that the VM has an agent
	replay := func(options fixtures.Options) *ask.Env {
		env := asktest.Replay(t, scenario, options)
		backend, err := env.Open("")
		if err != nil {
			t.Fatal(err)
		}
		backend.History = history
		return env
	}
	for _, c := range []struct{ tool, arguments string }{
		{"diagnose", whyOf(homelab.failing)},
		{"diagnose", whyOf(notesURL)},
		{"get_logs", whyOf("102")},
		{"get_logs", whyOf("102/wiki")},
		{"list_guest_containers", `{"guest":102}`},
		{"list_services", `{"guest":102}`},
	} {
		env := replay(fixtures.Options{})
		healthy := answer[show.Tabler](t, env, c.tool, c.arguments)
		if !healthy.Head().Complete {
			t.Errorf("%v is incomplete without a fault: %v", c, healthy.Head().Problems)
			continue
		}
		want, _ := Encode(healthy)
		for _, id := range slices.Sorted(maps.Keys(forms(t, env))) {
			failure := timedOut
			if strings.HasPrefix(id, "qemu-") {
				failure = agentLost
			}
			r, err := call(t, replay(withFault(failure, "", id)), c.tool, c.arguments)
			if err != nil || !r.Head().Complete && len(r.Head().Problems) > 0 {
				continue
			}
			if got, _ := Encode(r); string(got) != string(want) {
				t.Errorf("%v does not report that %s failed:\n%s\nwithout the fault:\n%s", c, id, got, want)
			}
		}
	}
}

func TestKnownLimitLeavesDiagnosisComplete(t *testing.T) {
	for name, reply := range map[string]fixtures.Answer{
		"no log driver": {Exit: 1, Stderr: []byte("Error response from daemon: configured logging driver does not support reading\n")},
		"gate":          {Exit: 126, Stderr: []byte("pvelens-gate: refused (no-logs): the gate does not allow these logs\n")},
	} {
		env := withLogs(t, fixtures.HomelabOnline(), logReplies{"lxc-docker-logs": replyWith(reply), "lxc-log-files": replyWith(fixtures.Answer{})})
		r := answer[*DiagnosisReport](t, env, "diagnose", whyOf("106/paperless-webserver"))
		if !r.Complete || forms(t, env)["lxc-docker-logs"] == 0 {
			t.Errorf("%s: %v after %v", name, r.Problems, forms(t, env))
		}
	}
}

func TestLogSearchBeyondTheLimitIsIncomplete(t *testing.T) {
	env := withLogs(t, fixtures.Homelab(), logReplies{"lxc-journal": replyWith(journalOf(distinctMessages(5000)...))})
	for arguments, complete := range map[string]bool{``: true, `"since":"1d"`: false, `"grep":"absent"`: false, `"since":"1d","lines":5`: true} {
		r := logsOf(t, env, "113", arguments)
		if r.Complete != complete || strings.Contains(r.InShort, "Not everything was read") == complete {
			t.Errorf("%s: complete is %t beside %q", arguments, r.Complete, r.InShort)
		}
	}
}
