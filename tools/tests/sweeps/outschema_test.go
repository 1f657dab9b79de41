package sweeps

import (
	"bytes"
	"encoding/json"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"

	"github.com/google/jsonschema-go/jsonschema"

	"pvelens/fixtures"
	"pvelens/fixtures/scenarios"
	"pvelens/fixtures/testdata/samples"
	"pvelens/fixtures/testdata/testbed"
	"pvelens/tools"
	"pvelens/tools/session"
	"pvelens/tools/tests/collecttest"
	"pvelens/tools/tests/harness"
	"pvelens/tools/toolkit"
	"pvelens/tools/topics/containers"
	"pvelens/tools/topics/guests"
)

// TestReportsFitTheirSchemas: what a tool answers fits the output schema that
// clients were given, whatever the cluster looks like.
func TestReportsFitTheirSchemas(t *testing.T) {
	testbed.Slow(t)
	schemas := map[string]*jsonschema.Resolved{}
	for _, tool := range tools.All() {
		var err error
		if schemas[tool.Name], err = tool.AnswerSchema().Resolve(nil); err != nil {
			t.Fatal(err)
		}
	}
	var mu sync.Mutex
	answered := map[string]int{}
	t.Run("scenarios", func(t *testing.T) {
		for _, name := range append([]string{"heimlabor", "nowhere"}, harness.RecordedNames()...) {
			t.Run(name, func(t *testing.T) {
				t.Parallel()
				for _, e := range exchangesOf(t, name) {
					mu.Lock()
					answered[e.Tool]++
					mu.Unlock()
					b, err := toolkit.Encode(e.Answer)
					if err != nil {
						t.Fatal(err)
					}
					head := regexp.MustCompile(`^{"complete":(true|false),"(profile|collected_at|judged_at|source|problems|sources)"`)
					if !bytes.HasPrefix(b, []byte(`{"complete":`)) || head.Match(b) {
						t.Errorf("%s %s: does not begin with the answer: %.300s", e.Tool, e.Args, b)
					}
					if !strings.Contains(e.Args, "detailed") && len(b) > most(e.Tool) {
						t.Errorf("%s %s: %d bytes, want at most %d", e.Tool, e.Args, len(b), most(e.Tool))
					}
					var v any
					if err := json.Unmarshal(b, &v); err != nil {
						t.Fatal(err)
					}
					if err := schemas[e.Tool].Validate(v); err != nil {
						t.Errorf("%s %s: %v", e.Tool, e.Args, err)
					}
				}
			})
		}
	})
	for _, tool := range tools.All() {
		if answered[tool.Name] < 3 {
			t.Errorf("%s answered %d times only", tool.Name, answered[tool.Name])
		}
	}
}

var exchanges sync.Map // from a scenario's name to its func() []exchange

// exchangesOf asks each tool all it can of a scenario. An error is none. In the scenario nowhere
// nobody answers. The answers are kept only for the few scenarios that several tests use.
func exchangesOf(t *testing.T, name string) []harness.Exchange {
	askAll := func() (all []harness.Exchange) {
		env := exchangeEnv(t, name)
		for _, tool := range tools.All() {
			env := env
			if tool.Name == "get_logs" && slices.Contains(loggingScenarios, name) {
				env = harness.WithLogs(t, harness.SimulatingLogs(harness.Recorded(name)), nil)
			}
			for _, args := range asked(t, env, tool, name) {
				if r, err := harness.Call(t, env, tool.Name, args); err == nil {
					all = append(all, harness.Exchange{Tool: tool.Name, Args: args, Answer: r})
				}
			}
		}
		return all
	}
	if slices.Contains(scenarios.Names(), name) {
		return askAll()
	}
	once, _ := exchanges.LoadOrStore(name, sync.OnceValue(askAll))
	return once.(func() []harness.Exchange)()
}

// loggingScenarios are those in which get_logs has log access. Between them, they have stopped
// guests, VMs without an agent, and both container runtimes.
var loggingScenarios = []string{"heimlabor", "trouble", "docker-zoo"}

func exchangeEnv(t *testing.T, name string) *session.Env {
	sc := fixtures.Scenario{Clock: fixtures.HeimlaborClock, Machines: fixtures.Heimlabor().Machines[1:]}
	if slices.Contains(scenarios.Names(), name) {
		sc = scenarios.Cluster(t, name)
	} else if name != "nowhere" {
		sc = harness.Recorded(name)
	}
	env := collecttest.Replay(t, sc, fixtures.Options{})
	env.Tools = []string{"list_guests"}
	return env
}

// asked are argument lists for a tool: its questions, and every guest of the
// cluster's list where it takes one.
func asked(t *testing.T, env *session.Env, tool toolkit.Tool, scenario string) []string {
	out := []string{`{}`, `{"detail":"detailed"}`}
	isRecorded := !slices.Contains(scenarios.Names(), scenario)
	if !isRecorded {
		out = out[1:] // only findings are looked at there, and a short answer has no others
	}
	add := func(call samples.Call) {
		if !slices.Contains(out, call.JSON()) {
			out = append(out, call.JSON())
		}
	}
	for _, call := range samples.Heimlabor.Of(tool) {
		if isRecorded || call.IsMain && call.Arguments["topic"] == nil {
			add(call.Detailed())
		}
	}
	for _, p := range tool.Params {
		switch {
		case p.Name == "limit" && scenario == "heimlabor": // it is cut alike everywhere
			out = append(out, `{"limit":1,"offset":1000000}`)
		case p.Name == "guest" && p.Required:
			r, err := harness.Call(t, env, "list_guests", `{"limit":12}`)
			if err != nil {
				continue
			}
			for _, g := range r.(*guests.GuestList).Items {
				out = append(out, fmt.Sprintf(`{"guest":%d}`, g.VMID))
			}
		case p.Name == "subject" && tool.Name == "get_logs" && slices.Contains(loggingScenarios, scenario):
			for _, g := range harness.MustCall[*guests.GuestList](t, env, "list_guests", `{"limit":20}`).Items {
				out = append(out, fmt.Sprintf(`{"subject":"%d"}`, g.VMID))
			}
			for _, n := range toolkit.CompletionsOf(env, "node", "") {
				out = append(out, fmt.Sprintf(`{"subject":%q,"raw":true}`, n))
			}
		case p.Name == "topic":
			for _, call := range samples.Heimlabor.At("pve1", "104").Of(tool) { // the guest that most scenarios have
				if call.IsMain {
					add(call)
				}
			}
		case p.Name == "node" && p.Required:
			for _, n := range toolkit.CompletionsOf(env, "node", "") {
				out = append(out, strings.ReplaceAll(`{"node":"NODE"}`, "NODE", n))
			}
		case p.Name == "project" && tool.Name == "inspect_compose_stack":
			r, err := harness.Call(t, env, "list_guest_containers", `{"limit":500}`)
			if err != nil {
				continue
			}
			for _, c := range r.(*containers.ContainerList).Items {
				where := `"host":` + strconv.Quote(c.Host)
				if c.Guest != 0 {
					where = fmt.Sprintf(`"guest":%d`, c.Guest)
				}
				if args := fmt.Sprintf(`{"project":%q,%s}`, c.Project, where); c.Project != "" && !slices.Contains(out, args) {
					out = append(out, args)
				}
			}
		}
	}
	return out
}
