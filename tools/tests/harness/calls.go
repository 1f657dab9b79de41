package harness

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"sync"
	"testing"

	"pvelens/allowlist"
	"pvelens/fixtures"
	"pvelens/fixtures/scenarios"
	"pvelens/tools"
	"pvelens/tools/history"
	"pvelens/tools/judge"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/tests/collecttest"
	"pvelens/tools/toolkit"
	"pvelens/tools/topics/addresses"
	"pvelens/tools/topics/containers"
	"pvelens/tools/topics/endpoints"
	"pvelens/tools/topics/guests"
	"pvelens/tools/topics/homelab"
	"pvelens/tools/topics/nodes"
	"pvelens/tools/topics/setup"
	"pvelens/tools/topics/status"
	"pvelens/tools/topics/watch"
	"pvelens/tools/topics/why"
)

// Call calls a tool by its name. args is a JSON object.
func Call(t testing.TB, env *session.Env, tool, args string) (show.Tabler, error) {
	t.Helper()
	return Tool(tool).Call(t.Context(), env, json.RawMessage(args))
}

// Tool returns a tool, and panics if there is none of that name.
func Tool(name string) toolkit.Tool {
	for _, tool := range append(tools.All(), status.StatusTool, why.WhyTool, status.ChecksTool, nodes.RebootTool, guests.TopTool, homelab.ShowTool, containers.StacksTool, containers.VolumesTool, containers.ImagesTool, endpoints.FreePortTool, addresses.MachineAddressTool, homelab.ReportTool) {
		if tool.Name == name {
			return tool
		}
	}
	panic("no tool " + name)
}

// InSession calls use with a session such as a tool gets. An error fails the test.
func InSession(t testing.TB, env *session.Env, use func(*session.Session) error) {
	t.Helper()
	tool := NewTool("test", "", "", func(s *session.Session, _ toolkit.Common) (*setup.Capabilities, error) {
		return &setup.Capabilities{}, use(s)
	})
	if _, err := tool.Call(t.Context(), env, nil); err != nil {
		t.Fatal(err)
	}
}

// MustCall is [Call] for a tool that must succeed, with the type of its result.
func MustCall[R show.Tabler](t *testing.T, env *session.Env, tool, args string) R {
	t.Helper()
	r, err := Call(t, env, tool, args)
	if err != nil {
		t.Fatalf("%s %s: %v", tool, args, err)
	}
	return r.(R)
}

// CommandCounts returns how often each command was sent in a replay, by its ID.
func CommandCounts(t testing.TB, env *session.Env) map[string]int {
	t.Helper()
	cluster, _ := collecttest.Behind(t, env)
	out := map[string]int{}
	for _, s := range cluster.Seen() {
		out[s.ID()]++
	}
	return out
}

// PerlCommands returns the commands that started Perl on the nodes of an Env, or entered a guest.
func PerlCommands(t *testing.T, env *session.Env) []string {
	t.Helper()
	cluster, _ := collecttest.Behind(t, env)
	var out []string
	for _, s := range cluster.Seen() {
		for _, w := range s.Argv() {
			switch w {
			case "/usr/bin/pvesh", "/usr/sbin/pct", "/usr/sbin/qm", "/usr/bin/lxc-attach":
				out = append(out, s.Machine+": "+s.Line())
			}
		}
	}
	return out
}

// SubjectArgs returns the arguments of a tool that takes only a subject, such as why.
func SubjectArgs(subject string) string { return fmt.Sprintf(`{"subject":%q}`, subject) }

// AskAndCount returns the result of a question, and how often each command was sent for it.
func AskAndCount(t *testing.T, scenario, question string, spoil func(allowlist.Command, fixtures.Answer) fixtures.Answer) (string, map[string]int) {
	var mu sync.Mutex
	sent := map[string]int{}
	count := func(_ context.Context, _ string, c allowlist.Command, a fixtures.Answer) fixtures.Answer {
		mu.Lock()
		defer mu.Unlock()
		sent[c.ID()]++
		return spoil(c, a)
	}
	result := Ask(t, collecttest.Replay(t, scenarios.Cluster(t, scenario), fixtures.Options{Spoil: count}), question)
	mu.Lock()
	defer mu.Unlock()
	return result, maps.Clone(sent)
}

// ScanForLosses scans as watch does, and returns the findings about what is lost, and the scan.
func ScanForLosses(t *testing.T, env *session.Env) (losses []string, look *history.Look) {
	t.Helper()
	result, err := watch.WatchTool.Call(t.Context(), env, nil)
	if err != nil {
		t.Fatal(err)
	}
	look = result.(*history.Look)
	for _, f := range look.Findings {
		if judge.IsLoss(f.Code) {
			losses = append(losses, f.Code+" "+f.Subject+" "+f.Key)
		}
	}
	return losses, look
}
