//go:build ci

package toolkit_test

import (
	"encoding/json"
	"regexp"
	"strings"
	"testing"

	"pvelens/fixtures"
	"pvelens/tools"
	"pvelens/tools/judge"
	"pvelens/tools/tests/collecttest"
	"pvelens/tools/toolkit"
	"pvelens/tools/topics/find"
	"pvelens/tools/topics/nodes"
)

func TestCommandsBecomeToolCalls(t *testing.T) {
	for command, want := range map[string]string{
		"top --node pve1":                      `list_guests {"by":"cpu","node":"pve1"}`,
		"top --by wait --profile lab":          `list_guests {"by":"wait","profile":"lab"}`,
		"reboot pve2":                          `plan_node_evacuation {"migrate":false,"node":"pve2"}`,
		"history storage/tank --since 30d":     `usage_history {"since":"30d","subject":"storage/tank"}`,
		"recent-tasks --failed --limit 5":      `recent_tasks {"failed":true,"limit":5}`,
		"config-audit --min-severity critical": `config_audit {"min_severity":"critical"}`,
		"doctor":                               "",
		"top --since 1h":                       "",
		"cluster-health pve1":                  "",
	} {
		if got := toolkit.ToolCall(tools.All(), strings.Fields(command)); got != want {
			t.Errorf("%s: got %q, want %q", command, got, want)
		}
	}
	if got := toolkit.ToolCall([]toolkit.Tool{nodes.ListNodesTool}, []string{"top"}); got != "" {
		t.Errorf("suggested %s, which is not offered", got)
	}
}

func TestFixesSuggestToolsToTheirClients(t *testing.T) {
	command := regexp.MustCompile(`Run: pvelens (\S+)`)
	calls := 0
	translate := func(argv []string) string {
		call := toolkit.ToolCall(tools.All(), argv)
		if name, args, ok := strings.Cut(call, " "); ok {
			calls++
			params := toolkit.Named(tools.All(), name).Params
			var given toolkit.Arguments
			if err := json.Unmarshal([]byte(args), &given); err != nil {
				t.Fatal(err)
			}
			for _, p := range params {
				if value, isText := given.Text(p.Name); isText && p.Enum != nil {
					if _, known := toolkit.EnumValue(p, value); !known {
						t.Errorf("%s: %s cannot be %s", call, p.Name, value)
					}
				}
			}
		}
		return call
	}
	for _, rule := range judge.Catalogue {
		if m := command.FindStringSubmatch(rule.FixWith(translate)); m != nil && m[1] != "doctor" {
			t.Errorf("%s suggests %s", rule.Code, m[0])
		}
	}
	if calls == 0 {
		t.Error("no fix suggests a tool")
	}
}

func TestHintsFollowTheOfferedTools(t *testing.T) {
	env := collecttest.Replay(t, fixtures.Homelab(), fixtures.Options{})
	for want, offered := range map[string][]toolkit.Tool{
		`check_ip_availability {"address":"192.168.1.77"`: tools.All(),
		"`pvelens ip 192.168.1.77`":                       {find.FindTool},
	} {
		r, err := find.FindTool.Call(toolkit.WithOffered(t.Context(), offered), env, []byte(`{"text":"192.168.1.77"}`))
		if err != nil {
			t.Fatal(err)
		}
		if got := r.(*find.Finds).Sentence; !strings.Contains(got, want) {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
