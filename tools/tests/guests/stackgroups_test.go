package guests

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"pvelens/allowlist"
	"pvelens/fixtures"
	"pvelens/fixtures/scenarios"
	"pvelens/tools/judge"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/tests/collecttest"
	"pvelens/tools/tests/harness"
	"pvelens/tools/toolkit"
	"pvelens/tools/topics/containers"
)

// stacksAsJSON returns the result of stacks.
func stacksAsJSON(t *testing.T, env *session.Env) string {
	t.Helper()
	result, err := containers.StacksTool.Call(t.Context(), env, []byte("{}"))
	if err != nil {
		t.Fatal(err)
	}
	text, err := toolkit.Encode(result)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

func TestStacksNeverDeniesThoseOfSwarm(t *testing.T) {
	t.Parallel()
	const command, unread = "lxc-docker-groups", "Swarm runs in CT 105 (swarm), but its stacks could not be read."
	olderGate := func(ctx context.Context, machine string, c allowlist.Command, a fixtures.Answer) fixtures.Answer {
		if c.ID() == command {
			return fixtures.OldGate(ctx, machine, c, a)
		}
		return a
	}
	for name, tt := range map[string]struct {
		options fixtures.Options
		want    []string
	}{
		"read":       {fixtures.Options{}, []string{`"complete":true`, `"name":"shop"`, `"running":1,"containers":3`, `"swarm":true`, "other machines"}},
		"older gate": {fixtures.Options{Spoil: olderGate}, []string{unread, "gate_outdated"}},
		"no output":  {harness.WithFault(harness.NoOutput, "", command), []string{unread, `"complete":false`}},
		"junk":       {harness.WithFault(harness.JunkOutput, "", command), []string{unread, `"complete":false`}},
		"timeout":    {harness.WithFault(harness.TimedOut, "", command), []string{unread, `"complete":false`}},
	} {
		got := stacksAsJSON(t, collecttest.Replay(t, scenarios.Cluster(t, "swarm-services"), tt.options))
		for _, want := range tt.want {
			if !strings.Contains(got, want) || strings.Contains(got, "No stacks") {
				t.Errorf("%s: want %s in %s", name, want, got)
			}
		}
	}
}

func TestOrdinaryStacksNeedNoFurtherCommand(t *testing.T) {
	t.Parallel()
	env := collecttest.Replay(t, fixtures.HomelabOnline(), fixtures.Options{})
	got := stacksAsJSON(t, env)
	if sent := harness.CommandCounts(t, env); sent["lxc-docker-ps"] == 0 || sent["lxc-docker-groups"]+sent["qemu-docker-groups"] > 0 || strings.Contains(got, "Swarm") {
		t.Errorf("sent %v for %s", sent, got)
	}
}

// rewriting replaces text in the output of every command.
func rewriting(pairs ...string) fixtures.Options {
	return fixtures.Options{Spoil: func(_ context.Context, _ string, _ allowlist.Command, a fixtures.Answer) fixtures.Answer {
		a.Stdout = []byte(strings.NewReplacer(pairs...).Replace(string(a.Stdout)))
		return a
	}}
}

func TestAHookIsBlamedOnlyWhileItKeepsItsServiceDown(t *testing.T) {
	t.Parallel()
	hookRuns := func(since string) fixtures.Options {
		return rewriting(`"exited"`, `"running"`, "Exited (1) 2 hours ago", "Up "+since)
	}
	for want, options := range map[string]fixtures.Options{
		`warning: service "app" of "notes" is not running, because its pre_start hook failed in container "eager_turing"`: {},

		`info: service "app" of "notes" is waiting for its pre_start hook in container "eager_turing"`:    hookRuns("5 seconds"),
		`warning: service "app" of "notes" is waiting for its pre_start hook in container "eager_turing"`: hookRuns("2 hours"),

		// It was started by hand after the hook, and has then failed by itself.
		`warning: service "app" of "notes" has exited`: rewriting(`"state":"created"`, `"state":"exited"`,
			`"status":"created","exit_code":0,"started":"0001-01-01T00:00:00Z"`, `"status":"exited","exit_code":3,"started":"2026-11-29T15:00:00Z"`),
	} {
		env := collecttest.Replay(t, scenarios.Cluster(t, "compose-hook-failed"), options)
		found := show.Only(harness.MustCall[*judge.Stack](t, env, "inspect_compose_stack", `{"project":"notes","detail":"detailed"}`).Findings,
			func(f judge.Finding) bool { return f.Key == "app" })
		if len(found) != 1 || fmt.Sprint(found[0].Severity, ": ", found[0].Summary) != want {
			t.Errorf("want %s, got %+v", want, found)
		}
	}
}

func TestAPipeIsNotShownAsAComposeFile(t *testing.T) {
	t.Parallel()
	for _, pipe := range []string{"-", "/dev/stdin", "/dev/fd/63"} {
		env := collecttest.Replay(t, scenarios.Cluster(t, "advice-env-file-not-in-json"), rewriting("/opt/app/compose.yaml", pipe))
		for _, tt := range []struct{ tool, args, want string }{
			{"inspect_compose_stack", `{}`, "piped to Compose"},
			{"get_settings", `{"topic":"compose"}`, "It cannot replace its original definition."},
		} {
			if screen := fmt.Sprint(harness.MustCall[show.Tabler](t, env, tt.tool, tt.args).Tables()); !strings.Contains(screen, tt.want) {
				t.Errorf("%s, %s: %s", pipe, tt.tool, screen)
			}
		}
	}
}
