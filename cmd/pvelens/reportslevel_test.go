package main

import (
	"bytes"
	"regexp"
	"slices"
	"strings"
	"testing"

	"pvelens/allowlist"
	"pvelens/tools/show"
)

// atLevelReports runs init with the level, and returns what runs further command lines on its profile. Its node
// is never contacted.
func atLevelReports(t *testing.T) func(input string, words ...string) (int, string) {
	home := t.TempDir()
	pvelens := func(input string, words ...string) (int, string) {
		var out bytes.Buffer
		vars := map[string]string{"PVELENS_HOME": home, "XDG_STATE_HOME": home, "HOME": home}
		code := run(t.Context(), words, stdio{in: strings.NewReader(input), out: &out, err: &out}, func(name string) string { return vars[name] })
		return code, out.String()
	}
	if code, out := pvelens("", "init", "root@127.0.0.1", "--port", "1", "--offline", "--allow", "reports"); code != exitOK {
		t.Fatal(out)
	}
	return pvelens
}

func TestOtherCommandsNameTheLevelThatTheyNeed(t *testing.T) {
	pvelens := atLevelReports(t)
	for _, line := range []string{"status", "storage", "backups", "sites", "ports", "volumes", "updates", "watch", "overview", "why pve1", "show 104", "logs 104", "report"} {
		code, out := pvelens("", strings.Fields(line)...)
		if code != exitRefused || strings.Count(out, "\n") != 1 || !strings.Contains(out, `needs allow = "guests"`) {
			t.Errorf("%s: exit status %d: %s", line, code, out)
		}
	}
	for line, want := range map[string]string{"init --allow node": `set allow = "node"`, "init --probe": "needs the access level guests", "init --allow all": "files, node, reports, guests"} {
		if code, out := pvelens("", strings.Fields(line)...); code != exitUsage || !strings.Contains(strings.Join(strings.Fields(out), " "), want) {
			t.Errorf("%s: exit status %d: %s", line, code, out)
		}
	}
}

func TestServeOffersOnlyTheToolsOfTheLevel(t *testing.T) {
	const messages = `{"jsonrpc":"2.0","id":1,"method":"initialize","params":{"protocolVersion":"2025-06-18","capabilities":{},"clientInfo":{"name":"test","version":"1"}}}
{"jsonrpc":"2.0","method":"notifications/initialized"}
{"jsonrpc":"2.0","id":2,"method":"tools/list"}
`
	_, out := atLevelReports(t)(messages, "serve")
	names := show.Each(regexp.MustCompile(`"name":"(\w+)","outputSchema"`).FindAllStringSubmatch(out, -1), func(m []string) string { return m[1] })
	want := "capabilities check_ip_availability find_free_address inspect_compose_stack list_addresses list_guest_containers list_guests list_nodes list_services list_stacks"
	if slices.Sort(names); strings.Join(names, " ") != want {
		t.Errorf("the tools are %v: %.600s", names, out)
	}
	if strings.Contains(out, "What runs where") || !strings.Contains(out, "Always set free=true") {
		t.Error("list_services must be offered only for free ports")
	}
}

func TestAllowlistPrintsTheCommandsOfALevel(t *testing.T) {
	pvelens := atLevelReports(t)
	want := show.Each(allowlist.FormsWithin(allowlist.Reports), func(f allowlist.Form) string { return f.ID })
	for format, id := range map[string]string{"--json": `"id":"([\w-]+)","role"`, "--markdown": "(?m)^\\| `([\\w-]+)`", "-v": `(?m)^  ([\w-]+) +rights `} {
		_, out := pvelens("", "allowlist", "--allow", "reports", format)
		if got := show.Each(regexp.MustCompile(id).FindAllStringSubmatch(out, -1), func(m []string) string { return m[1] }); !slices.Equal(got, want) {
			t.Errorf("%s prints %v", format, got)
		}
	}
}
