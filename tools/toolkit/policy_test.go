//go:build ci

package toolkit_test

import (
	"context"
	"encoding/json"
	"slices"
	"strings"
	"testing"
	"time"

	"pvelens/allowlist"
	"pvelens/fixtures"
	"pvelens/tools"
	"pvelens/tools/session"
	"pvelens/tools/tests/collecttest"
	"pvelens/tools/toolkit"
	"pvelens/tools/topics/addresses"
	"pvelens/tools/topics/backups"
	"pvelens/tools/topics/containers"
	"pvelens/tools/topics/guests"
	"pvelens/tools/topics/homelab"
	"pvelens/tools/topics/nodes"
	"pvelens/tools/topics/setup"
	"pvelens/tools/topics/status"
	"pvelens/tools/topics/watch"
	"pvelens/tools/topics/why"
	"pvelens/transport"
)

func everyTool() []toolkit.Tool {
	return slices.Concat(tools.All(), []toolkit.Tool{
		backups.BackupsTool, status.ChecksTool, guests.GuestsTool, addresses.MachineAddressTool, nodes.RebootTool, homelab.ReportTool,
		homelab.ShowTool, containers.StacksTool, status.StatusTool, guests.TopTool, watch.WatchTool, why.WhyTool,
	})
}

// sizePolicies has each tool's size limit in KiB, and what else decides how its results are shortened.
var sizePolicies = map[string]string{
	"backup_coverage":       "32 postscript Storages:1 Findings:3 Jobs:3 Items:1",
	"backup_server_health":  "8 Servers.Groups:12 Findings:6 Servers.Groups:3",
	"backups":               "8 for-people",
	"capabilities":          "4 Items.Missing:6",
	"check_ip_availability": "8",
	"checks":                "8 for-people",
	"cluster_health":        "8 Findings:10 Clusters.Nodes:3",
	"config_audit":          "8 Checks.Subjects:10 Items.Findings:6 Items:12 Items.Findings:3 Items:1",
	"diagnose":              "8 drop-unasked shorten",
	"find":                  "32 NotSearched:5 Items:1",
	"find_free_address":     "4",
	"get_guest_config":      "32",
	"get_guest_status":      "8",
	"get_logs":              "8",
	"get_node_capacity":     "4 Items.Filesystems:6 Items.Sensors:6 Items.Filesystems:0 Items.Sensors:0 Items:1",
	"get_settings":          "32",
	"guest_health_summary":  "8",
	"guests":                "8 for-people",
	"inspect_compose_stack": "8",
	"inspect_machine":       "32 trim Machines.Packages:10 Machines.Datasets:20 Machines.Mounts:20 Machines.Routes:20 Machines.Chains:5",
	"ip":                    "8 for-people",
	"list_addresses":        "32",
	"list_apps":             "32 NotInspected:3 Items:1",
	"list_backups":          "32 Findings:20 Storages:5 Items:60 Findings:3 Guests:5 Items:1",
	"list_guest_containers": "32 drop-unasked Places:2 NotSearched:5 Findings:20 Items:1",
	"list_guests":           "32",
	"list_nodes":            "32",
	"list_services":         "64 drop-unasked NotInspected:3 Sites:60 Items:1",
	"list_sites":            "64",
	"list_snapshots":        "32 Findings:8 Items.Snapshots:3 Items:1",
	"list_stacks":           "32",
	"list_storage":          "32",
	"list_workloads":        "32",
	"node_health_summary":   "8 drop-unasked shorten",
	"overview":              "32 NotInspected:5 Storages:8 Dependencies:8",
	"pending_updates":       "32 more-rows OtherContainers:0 Applications:3 NotSearched:5 OutdatedStacks:3 Findings:6",
	"plan_node_evacuation":  "32 states-urgent Nodes:8 NMinus1:8 Findings:3 Steps:10 Down:5 Hazards:5 Guests:10 Nodes:4 NMinus1:4 Guests:1",
	"reboot":                "8 for-people",
	"recent_tasks":          "32",
	"report":                "8 for-people",
	"show":                  "8 for-people",
	"stacks":                "8 for-people",
	"status":                "8 for-people",
	"storage_health":        "8",
	"top":                   "8 for-people",
	"usage_history":         "32",
	"watch":                 "8 whole",
	"what_changed":          "32",
	"why":                   "8 for-people drop-unasked shorten",
}

func TestSizePolicyOfEachTool(t *testing.T) {
	for _, tool := range everyTool() {
		if got, want := toolkit.SizePolicyOf(tool), sizePolicies[tool.Name]; got != want {
			t.Errorf("%q: %q, want %q", tool.Name, got, want)
		}
	}
}

// leastArguments are those without which a tool asks no node.
var leastArguments = map[string]string{
	"check_ip_availability": `"address":"192.168.1.9"`,
	"diagnose":              `"subject":"101"`,
	"find":                  `"text":"re"`,
	"get_guest_config":      `"guest":"101"`,
	"get_guest_status":      `"guest":"101"`,
	"get_logs":              `"subject":"113"`,
	"get_settings":          `"topic":"guests"`,
	"guest_health_summary":  `"guest":"101"`,
	"ip":                    `"name":"101"`,
	"plan_node_evacuation":  `"node":"pve1"`,
	"show":                  `"name":"101"`,
	"why":                   `"subject":"101"`,
}

func argumentsOf(tool toolkit.Tool, more ...string) json.RawMessage {
	members := slices.DeleteFunc(append(more, leastArguments[tool.Name]), func(member string) bool { return member == "" })
	return json.RawMessage("{" + strings.Join(members, ",") + "}")
}

func demoEnv(t *testing.T) *session.Env {
	env := collecttest.Replay(t, fixtures.Homelab(), fixtures.Options{})
	_, profile := collecttest.Behind(t, env)
	profile.Logs.All = true
	return env
}

// hasDeepDeadline reports which deadline ends a call that has no time, and whose nodes are silent.
func hasDeepDeadline(t *testing.T, tool toolkit.Tool, more string) bool {
	env := demoEnv(t)
	backend, _ := env.Open("")
	backend.Profile.Deadline = time.Nanosecond
	backend.Host = func(context.Context, string, allowlist.Role) (*transport.Host, error) {
		<-t.Context().Done()
		return nil, t.Context().Err()
	}
	r, err := tool.Call(t.Context(), env, argumentsOf(tool, more))
	text, _ := json.Marshal([]any{r, err})
	isDeep := strings.Contains(string(text), "deadline of 6ns")
	if !isDeep && !strings.Contains(string(text), "deadline of 1ns") {
		t.Errorf("%s %s met no deadline: %.300s", tool.Name, more, text)
	}
	return isDeep
}

func TestDeadlineOfEachTool(t *testing.T) {
	t.Parallel()
	always := []string{"diagnose", "get_logs", "guest_health_summary", "node_health_summary", "watch", "why"}
	onRequest := map[string][]string{
		"checks":          {`"deep":true`},
		"config_audit":    {`"deep":true`, `"code":"SITE_DOWN"`},
		"inspect_machine": {`"topic":"directories","subject":"101"`},
		"list_workloads":  {`"topic":"docker_disk"`, `"topic":"volumes","sizes":true`},
		"pending_updates": {`"guests":true`, `"guest":"101"`, `"node":"pve1"`},
		"status":          {`"deep":true`},
	}
	for _, tool := range everyTool() {
		if got, want := hasDeepDeadline(t, tool, ""), slices.Contains(always, tool.Name); got != want {
			t.Errorf("%s has the longer deadline: %v, want %v", tool.Name, got, want)
		}
		for _, more := range onRequest[tool.Name] {
			if !hasDeepDeadline(t, tool, more) {
				t.Errorf("%s lacks the longer deadline with %s", tool.Name, more)
			}
		}
	}
}

// laterPages says what the second page of each list takes from the first. Over MCP, its rows are "kept" or
// "read" again. Elsewhere, it "reuses" the replies of Perl commands, if the tool sends any on this homelab.
var laterPages = map[string]string{
	"backup_coverage":       "kept, reuses",
	"backups":               "kept, reuses",
	"config_audit":          "kept, reuses",
	"find":                  "kept, reuses",
	"get_logs":              "kept, reuses",
	"get_node_capacity":     "kept",
	"get_settings":          "kept",
	"guests":                "kept",
	"list_addresses":        "kept",
	"list_apps":             "kept, reuses",
	"list_backups":          "kept, reuses",
	"list_guest_containers": "kept, reuses",
	"list_guests":           "kept",
	"list_nodes":            "kept",
	"list_services":         "kept, reuses",
	"list_sites":            "kept, reuses",
	"list_snapshots":        "one page",
	"list_stacks":           "kept, reuses",
	"list_storage":          "kept",
	"pending_updates":       "kept",
	"plan_node_evacuation":  "kept",
	"recent_tasks":          "kept",
	"stacks":                "kept, reuses",
	"storage_health":        "kept",
	"top":                   "kept",
	"usage_history":         "kept",
	"what_changed":          "kept, reuses",
}

func secondPageOf(t *testing.T, tool toolkit.Tool, more string) string {
	first, second := argumentsOf(tool, more, `"limit":1`), argumentsOf(tool, more, `"limit":1,"offset":1`)
	env, pager := demoEnv(t), &toolkit.Pager{MaxBytes: 1 << 20}
	if text, err := pager.Call(t.Context(), env, tool, first); err != nil {
		t.Fatal(tool.Name, err)
	} else if !strings.Contains(string(text), `"next":1`) {
		return "one page"
	}
	cluster, _ := collecttest.Behind(t, env)
	sent := len(cluster.Seen())
	if _, err := pager.Call(t.Context(), env, tool, second); err != nil {
		t.Fatal(tool.Name, err)
	}
	rows := "kept"
	if len(cluster.Seen()) > sent {
		rows = "read"
	}
	env = demoEnv(t)
	_, _ = tool.Call(t.Context(), env, first) // it has just worked
	r, err := tool.Call(t.Context(), env, second)
	if err != nil {
		t.Fatal(tool.Name, err)
	}
	if r.Head().ReusedAgeS != nil {
		return rows + ", reuses"
	}
	return rows
}

func TestLaterPagesOfEachTool(t *testing.T) {
	t.Parallel()
	for _, tool := range everyTool() {
		got := ""
		if slices.ContainsFunc(tool.Params, func(p toolkit.Param) bool { return p.Name == "offset" }) {
			got = secondPageOf(t, tool, "")
		}
		if want := laterPages[tool.Name]; got != want {
			t.Errorf("%q: %q, want %q", tool.Name, got, want)
		}
	}
	if got := secondPageOf(t, *toolkit.Named(tools.All(), "pending_updates"), `"guests":true`); !strings.HasPrefix(got, "read") {
		t.Errorf("the rows of pending_updates with guests are %s, want each page read on its own", got)
	}
}

func TestCapabilitiesDescribesTheClientsAccess(t *testing.T) {
	guarded, _ := tools.Access{Env: demoEnv(t)}.Restrict([]toolkit.Tool{*toolkit.Named(tools.All(), "capabilities"), *toolkit.Named(tools.All(), "list_nodes")})
	r, err := guarded[0].Call(t.Context(), nil, nil)
	if err != nil {
		t.Fatal(err)
	}
	if got := r.(*setup.Capabilities).Tools; !slices.Equal(got, []string{"capabilities", "list_nodes"}) {
		t.Errorf("capabilities lists the tools %v", got)
	}
}
