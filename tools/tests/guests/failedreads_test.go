package guests

import (
	"context"
	"maps"
	"slices"
	"strings"
	"testing"

	"pvelens/fixtures"
	"pvelens/fixtures/testdata/testbed"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/tests/collecttest"
	"pvelens/tools/tests/harness"
	"pvelens/tools/toolkit"
	"pvelens/tools/topics/why"
)

func agentLost(context.Context, fixtures.Answer) fixtures.Answer {
	return fixtures.Answer{Exit: 255, Stderr: []byte("QEMU guest agent is not running\n")}
}

// Each command of a call fails in turn. The result must be incomplete, unless it did not need the reply.
func TestFailedReadMakesResultIncomplete(t *testing.T) {
	testbed.Slow(t)
	t.Parallel()
	homelab := harness.NewVMHomelab(1)
	homelab.Failing = "https://wiki.example.org"
	scenario := homelab.Scenario(t)
	history := t.TempDir() // records that the VM has an agent
	replay := func(options fixtures.Options) *session.Env {
		env := collecttest.Replay(t, scenario, options)
		backend, err := env.Open("")
		if err != nil {
			t.Fatal(err)
		}
		backend.History = history
		return env
	}
	for _, c := range []struct{ tool, arguments string }{
		{"diagnose", harness.SubjectArgs(homelab.Failing)},
		{"diagnose", harness.SubjectArgs(harness.NotesURL)},
		{"get_logs", harness.SubjectArgs("102")},
		{"get_logs", harness.SubjectArgs("102/wiki")},
		{"list_guest_containers", `{"guest":102}`},
		{"list_services", `{"guest":102}`},
	} {
		env := replay(fixtures.Options{})
		healthy := harness.MustCall[show.Tabler](t, env, c.tool, c.arguments)
		if !healthy.Head().Complete {
			t.Errorf("%v is incomplete without a fault: %v", c, healthy.Head().Problems)
			continue
		}
		want, _ := toolkit.Encode(healthy)
		for _, id := range slices.Sorted(maps.Keys(harness.CommandCounts(t, env))) {
			failure := harness.TimedOut
			if strings.HasPrefix(id, "qemu-") {
				failure = agentLost
			}
			r, err := harness.Call(t, replay(harness.WithFault(failure, "", id)), c.tool, c.arguments)
			if err != nil || !r.Head().Complete && len(r.Head().Problems) > 0 {
				continue
			}
			if got, _ := toolkit.Encode(r); string(got) != string(want) {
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
		env := harness.WithLogs(t, fixtures.HomelabOnline(), harness.LogReplies{"lxc-docker-logs": harness.ReplyWith(reply), "lxc-log-files": harness.ReplyWith(fixtures.Answer{})})
		r := harness.MustCall[*why.DiagnosisReport](t, env, "diagnose", harness.SubjectArgs("106/paperless-webserver"))
		if !r.Complete || harness.CommandCounts(t, env)["lxc-docker-logs"] == 0 {
			t.Errorf("%s: %v after %v", name, r.Problems, harness.CommandCounts(t, env))
		}
	}
}

func TestLogSearchBeyondTheLimitIsIncomplete(t *testing.T) {
	env := harness.WithLogs(t, fixtures.Homelab(), harness.LogReplies{"lxc-journal": harness.ReplyWith(harness.JournalOf(harness.DistinctMessages(5000)...))})
	for arguments, complete := range map[string]bool{``: true, `"since":"1d"`: false, `"grep":"absent"`: false, `"since":"1d","lines":5`: true} {
		r := harness.LogsOf(t, env, "113", arguments)
		if r.Complete != complete || strings.Contains(r.InShort, "Not everything was read") == complete {
			t.Errorf("%s: complete is %t beside %q", arguments, r.Complete, r.InShort)
		}
	}
}
