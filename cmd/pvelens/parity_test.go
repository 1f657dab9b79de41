package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"
	"testing"

	"pvelens/fixtures"
	"pvelens/fixtures/testdata/testbed"
	"pvelens/tools"
	"pvelens/tools/toolkit"
)

// A pair is a command and the MCP call that answers the same question.
type pair struct {
	command, tool, arguments string
	// facts are written "PATH FIELD..." if both results have them there, or else
	// "PATH FIELD... = PATH FIELD...". A path leads through lists to rows; "." is the result.
	facts []string
	// ranked rows must also have the same order.
	ranked bool
}

var pairs = []pair{
	{"status", "config_audit", `{"min_severity":"warning"}`, []string{"needs code subject = items.findings code subject"}, false},
	{"report", "config_audit", `{"min_severity":"warning"}`, []string{"needs code subject = items.findings code subject"}, false},
	{"why paperless", "diagnose", `{"subject":"paperless"}`, []string{". who state verdict", "path step state", "root_causes code"}, true},
	{"logs zigbee2mqtt", "get_logs", `{"subject":"zigbee2mqtt"}`, []string{"items severity count first_at untrusted_text"}, true},
	{"checks", "config_audit", `{"checks":true}`, []string{"items check = checks.checks"}, false},
	{"checks BACKUP_STALE", "config_audit", `{"checks":true,"code":"BACKUP_STALE"}`, []string{"items.outcomes subject = checks.subjects", "items state = checks state"}, false},
	{"explain BACKUP_STALE", "config_audit", `{"code":"BACKUP_STALE"}`, []string{". code why detection warning critical = rule code why detection warning critical"}, false},
	{"guests", "list_guests", `{"detail":"detailed"}`, []string{
		"items vmid name node state addresses cpu_ratio memory_used_bytes = items vmid name node status addresses cpu_ratio memory_used_bytes",
	}, false},
	{"show 104", "list_guests", `{"detail":"detailed"}`, []string{"items vmid name addresses onboot uptime_s memory_used_bytes"}, false},
	{"apps", "list_apps", `{}`, []string{". in_short", "items name guest state version url access in_backup"}, true},
	{"stacks", "list_stacks", `{}`, []string{". in_short", "items name guest state ports directory"}, true},
	{"volumes --unused --sort size", "list_workloads", `{"topic":"volumes","unused":true,"sizes":true}`, []string{"items name guest state size_bytes = volumes name guest state size_bytes"}, false},
	{"images", "list_workloads", `{"topic":"images"}`, []string{". in_short", "items name guest state stacks = images name guest state stacks"}, true},
	{"ports free 110 8080-8090", "list_services", `{"guest":"110","free":true,"range":"8080-8090"}`, []string{". in_short", ". no_sign_of_use = free_ports no_sign_of_use"}, true},
	{"top", "list_guests", `{"by":"cpu"}`, []string{". sentence = . in_short", "items vmid cpu_ratio cpu_count memory_used_bytes waits_ratio"}, true},
	{"top --by wait --node pve1", "list_guests", `{"by":"wait","node":"pve1"}`, []string{". sentence = . in_short", "items vmid waits_ratio"}, true},
	{"top --since 22:00 --until 06:00", "usage_history", `{"by":"cpu","since":"22:00","until":"06:00"}`, []string{
		". sentence = . in_short", "period from_at to_at = . from_at to_at", "period.guests average peak peak_at = items average peak peak_at",
	}, true},
	{"top pve2 --by memory --since 7d", "usage_history", `{"by":"memory","subject":"pve2"}`, []string{". sentence = . in_short", "period.guests average peak = items average peak"}, true},
	{"services", "list_services", `{"limit":500}`, []string{"items name host state port reach link"}, true},
	{"backups", "backup_coverage", `{"limit":500}`, []string{"summary fresh late stale volumes_excluded", "items vmid verdict covered newest_at copies survives_node_loss"}, false},
	{"disks", "storage_health", `{"detail":"detailed"}`, []string{". health", "items node kind name state"}, true},
	{"updates", "pending_updates", `{"guests":true}`, []string{". in_short", "findings code subject"}, false},
	{"ip 192.168.1.22", "check_ip_availability", `{"address":"192.168.1.22"}`, []string{". address verdict"}, false},
	{"changes", "what_changed", `{"limit":500}`, []string{"items at about what"}, true},
	{"history", "usage_history", `{}`, []string{"items subject metric average peak full_in_s"}, true},
	{"find :8096", "find", `{"text":":8096"}`, []string{"items what name where state why", ". not_searched"}, true},
	{"find jellyfin", "find", `{"text":"jellyfin"}`, []string{"items what name where state"}, true},
	{"reboot pve2", "plan_node_evacuation", `{"node":"pve2","migrate":false}`, []string{
		". may = . possible", "guests vmid starts = guests vmid after_reboot", "by_you command = reboot.stays_down command", "services stop = reboot.services stop",
	}, true},
	{"reboot pve2", "plan_node_evacuation", `{"node":"pve2"}`, []string{". may sentence = reboot may verdict", "by_you command = reboot.stays_down command"}, true},
}

// unpaired are the commands that answer no question about a cluster: they set up, run or audit
// pvelens itself. map only prints the path of a report.
var unpaired = []string{
	"accept", "allowlist", "audit", "completion", "demo", "doctor", "gate", "help", "init", "map", "pause", "record", "serve", "skill", "token", "version", "watch",
}

// commandsWithTools lists the commands that are paired or named after their tool.
func commandsWithTools() []string {
	var names []string
	for _, tool := range tools.All() {
		names = append(names, commandName(tool.Name))
	}
	for _, r := range slices.Concat(listCommands, configurationCommands) {
		if r.define == nil && toolkit.Named(tools.All(), r.tool.Name) != nil { // it calls that tool directly
			names = append(names, r.name)
		}
	}
	for _, p := range pairs {
		names = append(names, strings.Fields(p.command)[0])
	}
	return names
}

func TestEveryCommandHasATool(t *testing.T) {
	known := slices.Concat(commandsWithTools(), unpaired)
	for _, c := range newInstallation(t, oneProfile).app(io.Discard).root().Commands() {
		if c.Runnable() && !slices.Contains(known, c.Name()) {
			t.Errorf("%s has no entry in pairs", c.Name())
		}
	}
}

func TestToolsGiveTheFactsOfCommands(t *testing.T) {
	testbed.Slow(t)
	demo := fixtures.Homelab()
	demo.Logs = true
	in := newInstallation(t, oneProfile).simulate(demo)
	suggestsCommand := regexp.MustCompile(`pvelens (` + strings.Join(commandsWithTools(), "|") + `)\b`)
	for _, p := range pairs {
		t.Run(p.command, func(t *testing.T) {
			printed := in.run(append(strings.Fields(p.command), "--json")...)
			returned := in.callTool(t, p.tool, p.arguments)
			if found := suggestsCommand.FindString(returned); found != "" {
				t.Errorf("%s suggests the command %q", p.tool, found)
			}
			for _, fact := range p.facts {
				inCommand, inTool, differs := strings.Cut(fact, " = ")
				if !differs {
					inTool = inCommand
				}
				want, got := factsAt(t, printed, inCommand), factsAt(t, returned, inTool)
				for _, row := range want {
					i := slices.Index(got, row)
					if i < 0 {
						t.Fatalf("%s: %s %s lacks %s, or has it out of order:\n%s", fact, p.tool, p.arguments, row, returned)
					}
					if p.ranked {
						got = got[i+1:]
					}
				}
			}
		})
	}
}

// callTool returns the text of a call to `pvelens serve`.
func (in *installation) callTool(t *testing.T, tool, arguments string) string {
	t.Helper()
	var result struct {
		IsError bool
		Content []struct{ Text string }
	}
	reply := in.requestMCP(t, "tools/call", fmt.Sprintf(`{"name":%q,"arguments":%s}`, tool, arguments))
	if err := json.Unmarshal(reply, &result); err != nil || result.IsError {
		t.Fatalf("%s: %v %s", tool, err, reply)
	}
	return result.Content[0].Text
}

// requestMCP starts `pvelens serve` for one request and returns its result.
func (in *installation) requestMCP(t *testing.T, method, params string, flags ...string) json.RawMessage {
	t.Helper()
	var out bytes.Buffer
	a := in.app(&out)
	defer a.shutdown()
	a.err = io.Discard
	a.in = strings.NewReader(fmt.Sprintf(`{"jsonrpc":"2.0","id":1,"method":"initialize","params":{"protocolVersion":"2025-06-18","capabilities":{},"clientInfo":{"name":"t","version":"1"}}}
{"jsonrpc":"2.0","method":"notifications/initialized"}
{"jsonrpc":"2.0","id":2,"method":%q,"params":%s}
`, method, params))
	root := a.root()
	root.SetArgs(append([]string{"serve"}, flags...))
	if err := root.ExecuteContext(t.Context()); err != nil {
		t.Fatal(err)
	}
	for line := range bytes.Lines(out.Bytes()) {
		var reply struct {
			ID     int
			Result json.RawMessage
		}
		if json.Unmarshal(line, &reply) == nil && reply.ID == 2 && reply.Result != nil {
			return reply.Result
		}
	}
	t.Fatalf("no result in %s", &out)
	return nil
}

// factsAt returns one text for each row that "PATH FIELD..." selects. It fails if there is no row,
// or a field that no row has, because comparing those would prove nothing.
func factsAt(t *testing.T, result, selector string) (facts []string) {
	t.Helper()
	words := strings.Fields(selector)
	rows := []json.RawMessage{json.RawMessage(result)}
	for _, name := range strings.FieldsFunc(words[0], func(r rune) bool { return r == '.' }) {
		var inner []json.RawMessage
		for _, row := range rows {
			var list []json.RawMessage
			if value := jsonField(row, name); json.Unmarshal(value, &list) == nil {
				inner = append(inner, list...)
			} else if value != nil {
				inner = append(inner, value)
			}
		}
		rows = inner
	}
	seen := map[string]bool{}
	for _, row := range rows {
		var fact bytes.Buffer
		if len(words) == 1 {
			fmt.Fprintf(&fact, "%s ", row)
		}
		for _, name := range words[1:] {
			if value := jsonField(row, name); value != nil && string(value) != "[]" {
				seen[name] = true
				_ = json.Compact(&fact, value) // it was decoded already
			}
			fact.WriteByte(' ')
		}
		facts = append(facts, fact.String())
	}
	if len(rows) == 0 || len(seen) < len(words)-1 {
		t.Fatalf("%s: %d rows, with the fields %v, in %.2000s", selector, len(rows), seen, result)
	}
	return facts
}

func jsonField(object json.RawMessage, name string) json.RawMessage {
	var fields map[string]json.RawMessage
	_ = json.Unmarshal(object, &fields) // anything else has no fields
	return fields[name]
}
