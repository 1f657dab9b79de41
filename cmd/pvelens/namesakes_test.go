package main

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"pvelens/allowlist"
	"pvelens/fixtures"
	"pvelens/fixtures/scenarios"
	"pvelens/fixtures/testdata/testbed"
	"pvelens/tools/show"
	"pvelens/tools/userinput"
)

// reworkedLab is a healthy homelab in whose output some texts are replaced, in order. Unchanged, node birch
// has the storage tank; CT 101 (proxy); VM 102 (house) with the service mosquitto; CT 103 (apps) with the
// stack shop and its container shop-worker-1; and CT 104 (films) with the service wiki.
func reworkedLab(t *testing.T, baseline string, oldAndNew ...string) *installation {
	t.Helper()
	replace := func(_ context.Context, _ string, _ allowlist.Command, answer fixtures.Answer) fixtures.Answer {
		for pair := range slices.Chunk(oldAndNew, 2) {
			answer.Stdout = bytes.ReplaceAll(answer.Stdout, []byte(pair[0]), []byte(pair[1]))
		}
		return answer
	}
	scenario := scenarios.Variant(t, "why-healthy", map[string]string{"baseline": baseline, "logs": ""})
	return newInstallation(t, oneProfile).simulateWith(scenario, fixtures.Options{Spoil: replace})
}

// typed runs a command line as a user would, at 80 columns.
func (in *installation) typed(line string) (code int, stdout, stderr string) {
	return in.typedWith("", strings.Fields(line)...)
}

func (in *installation) typedWith(input string, args ...string) (code int, stdout, stderr string) {
	var out, errs bytes.Buffer
	in.env["COLUMNS"] = "80"
	a := in.app(&out)
	a.in, a.err = strings.NewReader(input), &errs
	code = a.runLine(in.t.Context(), args)
	return code, out.String(), errs.String()
}

// overMCP calls a tool, written as TOOL ARGUMENT=VALUE, through the server.
func (in *installation) overMCP(call string) (text string, failed bool) {
	in.t.Helper()
	tool, argument, _ := strings.Cut(call, " ")
	name, value, _ := strings.Cut(argument, "=")
	_, out, errs := in.typedWith(`{"jsonrpc":"2.0","id":1,"method":"initialize","params":{"protocolVersion":"2025-06-18","capabilities":{},"clientInfo":{"name":"test","version":"1"}}}
{"jsonrpc":"2.0","method":"notifications/initialized"}
`+fmt.Sprintf(`{"jsonrpc":"2.0","id":2,"method":"tools/call","params":{"name":%q,"arguments":{%q:%q}}}`, tool, name, value)+"\n", "serve")
	for line := range strings.Lines(out) {
		var response struct {
			ID     int
			Result struct {
				IsError bool
				Content []struct{ Text string }
			}
		}
		if json.Unmarshal([]byte(line), &response) == nil && response.ID == 2 && len(response.Result.Content) > 0 {
			return response.Result.Content[0].Text, response.Result.IsError
		}
	}
	in.t.Fatalf("%s got no result: %s%s", call, out, errs)
	return "", false
}

// hasPreface reports whether the first line of a screen says that it is about something else than was named.
func hasPreface(screen string) bool {
	first, _, _ := strings.Cut(screen, "\n")
	return strings.Contains(first, "This is about ")
}

func withoutPreface(screen string) string {
	if hasPreface(screen) {
		_, screen, _ = strings.Cut(screen, "\n\n")
	}
	return screen
}

// questionsOfExistence ask whether a thing of some kind exists or works. Those with = are calls over MCP.
var questionsOfExistence = map[userinput.Kind][]string{
	userinput.KindGuest: {
		"get-guest-status NAME", "get-guest-config NAME", "guest-health-summary NAME", "guests guest/NAME", "show vm NAME", "status guest/NAME",
		"status --guest NAME", "why --guest NAME", "get_guest_status guest=NAME", "guest_health_summary guest=NAME", "diagnose guest=NAME",
		"diagnose subject=guest/NAME", "overview subject=guest/NAME",
	},
	userinput.KindNode: {
		"nodes NAME", "node-health-summary NAME", "show node NAME", "status --node NAME", "why node/NAME",
		"node_health_summary node=NAME", "diagnose node=NAME",
	},
	userinput.KindStorage: {
		"storage NAME", "list-storage NAME", "show storage NAME", "status storage/NAME", "why storage/NAME",
		"list_storage storage=NAME", "diagnose subject=storage/NAME",
	},
	userinput.KindStack: {
		"inspect-compose-stack NAME", "stacks NAME", "show stack NAME", "status --stack NAME", "status stack/103/NAME", "why stack/NAME", "compose stack/NAME",
		"inspect_compose_stack project=NAME", "inspect_compose_stack project=stack/NAME", "diagnose subject=stack/NAME", "overview subject=stack/NAME",
	},
	userinput.KindContainer: {
		"docker inspect NAME", "status --container NAME", "why container/NAME", "why container/104/NAME", "ip container/NAME",
		"diagnose subject=container/NAME", "get_logs subject=container/NAME",
	},
	userinput.KindService: {"systemctl status NAME", "status service/NAME", "why service/NAME", "diagnose subject=service/NAME"},
	userinput.KindSite: {
		"sites NAME.example.org", "show site NAME", "status NAME.example.org", "why site/NAME",
		"list_sites name=NAME.example.org", "diagnose subject=site/NAME",
	},
}

// expectMissing fails unless a question is refused in every format. A screen may list something related if it says so.
func (in *installation) expectMissing(question string) {
	in.t.Helper()
	if strings.Contains(question, "=") {
		if text, failed := in.overMCP(question); !failed || !strings.HasPrefix(text, "NOT_FOUND") {
			in.t.Errorf("%s: %.300s", question, text)
		}
		return
	}
	if code, out, _ := in.typed(question + " --json"); code == exitOK || !strings.HasPrefix(out, `{"error":`) {
		in.t.Errorf("%s --json: exit status %d: %.300s", question, code, out)
	}
	command, _, _ := strings.Cut(question, " ")
	mayList := slices.Contains([]string{"stacks", "storage", "list-storage", "get-guest-config", "config-audit"}, command)
	if code, out, _ := in.typed(question); (code == exitOK || out != "") && !(mayList && hasPreface(out)) {
		in.t.Errorf("%s: exit status %d: %.300s", question, code, out)
	}
}

func TestAMissingThingIsNotAnsweredWithItsNamesake(t *testing.T) {
	t.Parallel()
	names := map[userinput.Kind]string{
		userinput.KindGuest: "apps", userinput.KindNode: "birch", userinput.KindStorage: "tank", userinput.KindStack: "shop",
		userinput.KindContainer: "shop-worker-1", userinput.KindService: "wiki", userinput.KindSite: "diary",
	}
	for other, name := range names {
		t.Run(string(other), func(t *testing.T) {
			if other != userinput.KindGuest {
				testbed.Slow(t)
			}
			t.Parallel()
			in := reworkedLab(t, "guest/101 2h route caddy.service https://diary.example.net http://10.20.0.104:80 guest/104 nginx.service\n")
			if code, out, errs := in.typed("show " + string(other) + "/" + name); code != exitOK && code != exitIncomplete {
				t.Fatalf("the namesake is missing too: %s%s", out, errs)
			}
			for kind, questions := range questionsOfExistence {
				// A container is a service too, and a node is known by its name in any domain.
				isAlsoOfThatKind := kind == userinput.KindService && other == userinput.KindContainer || kind == userinput.KindSite && other == userinput.KindNode
				if kind == other || isAlsoOfThatKind {
					continue
				}
				for _, question := range questions {
					in.expectMissing(strings.ReplaceAll(question, "NAME", name))
				}
			}
		})
	}
}

func TestARemovedOrStoppedThingIsNotAnsweredWithItsNamesake(t *testing.T) {
	t.Parallel()
	const remembered = "guest/103 2h docker.notes *:8081\nguest/104 2h cache.service *:6380\n"
	for name, tt := range testbed.QuickEntries(3, map[string]struct {
		changes   []string
		questions []string
	}{
		"a stack is removed from the guest of its name": {
			[]string{"shop", "watchtower", "apps", "shop"},
			[]string{"inspect-compose-stack shop", "stacks shop", "show stack shop", "status --stack shop", "why stack/shop", "inspect_compose_stack project=shop"},
		},
		"a stack's guest of the same name is stopped": {
			[]string{"14370:apps:running", "0:apps:stopped", "/lxc/103/", "/lxc/199/", "apps", "shop"},
			[]string{"inspect-compose-stack shop", "stacks shop", "status stack/shop", "inspect_compose_stack project=shop"},
		},
		"a guest is removed and a stack has its name": {
			nil, []string{"guests shop", "vms shop", "lxc shop", "config-audit shop-worker-1", "guests 8080", "config_audit subject=guest/shop"},
		},
		"a VM is removed and a CT has its name": {
			nil, []string{"vms apps", "vms 103", "get-guest-status vm/apps", "status vm/apps", "get_guest_status guest=vm/apps"},
		},
		"a remembered container is removed": {nil, []string{"status notes", "show notes", "show container/notes"}},
		"a container is removed and its name is a part of another's": {
			[]string{"shop-worker-1", "old-queue-exporter"},
			[]string{"status queue", "why queue", "why 103/queue", "diagnose subject=queue"},
		},
		"a service has stopped listening": {nil, []string{"status 104:9999"}},
		"a node is removed and a program is called node": {
			[]string{"mosquitto", "node"}, []string{"why node/elm", "diagnose node=elm", "status node/elm"},
		},
	}) {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			in := reworkedLab(t, remembered, tt.changes...)
			for _, question := range tt.questions {
				in.expectMissing(question)
			}
		})
	}
}

func TestAStoppedGuestDoesNotExcuseAMissingStackOnTheScreen(t *testing.T) {
	t.Parallel()
	if code, out, errs := onDemo(t, "stacks minecraft"); code != exitFailed || out != "" {
		t.Errorf("exit status %d: %s%s", code, out, errs)
	}
}

// Any command that is added later has to choose: it refuses a name, or is known to report on a whole guest.
func TestOnlyKnownCommandsAnswerForTheGuestOfAContainer(t *testing.T) {
	testbed.Slow(t)
	t.Parallel()
	ofWholeGuests := strings.Fields(`addresses backup-coverage backups changes config-audit datasets devices firewall get-guest-config get-settings history inspect-machine
		list-addresses list-backups list-guest-containers list-snapshots list-workloads overview packages pending-updates recent-tasks settings snapshots tasks timers top
		updates usage-history what-changed`)
	in := reworkedLab(t, "")
	for _, c := range show.Only(new(app).root().Commands(), isLookup) {
		line := withTopic(c)
		_, screen, _ := in.typed(line + " container/shop-worker-1")
		_, ofGuest, _ := in.typed(line + " guest/103")
		switch isKnown := slices.Contains(ofWholeGuests, c.Name()); {
		case hasPreface(screen) && !isKnown && !c.Hidden:
			t.Errorf("%s answers for the guest: %.200s", line, screen)
		case screen != "" && screen == ofGuest && !traitsOf(c).anyText:
			t.Errorf("%s does not say that it answers for the guest: %.200s", line, screen)
		}
		if code, out, _ := in.typed(line + " stack/apps --json"); code == exitOK && !traitsOf(c).anyText && strings.Contains(out, "shop") {
			t.Errorf("%s answers for a guest instead of a stack: %.200s", line, out)
		}
	}
}

// withTopic returns a command's name, and a topic if it needs one.
func withTopic(c *cobra.Command) string {
	at, _ := nameSlot(c)
	return c.Name() + show.If(at > 0, " guests")
}

func TestAScreenAboutARelatedThingSaysSoFirst(t *testing.T) {
	t.Parallel()
	in := reworkedLab(t, "")
	for line, want := range map[string]string{
		"backups shop":           "This is about all of CT 103 (apps), which has the stack shop.",
		"stacks apps":            "No stack called apps was found. This is about all of CT 103 (apps).",
		"storage birch":          "No storage called birch was found. This is about all of node birch.",
		"containers birch":       `No container matches "birch". This is about all of node birch.`,
		"guests film":            `No guest is called "film". This is about CT 104 (films).`,
		"show squitto":           `Nothing matches "squitto" exactly. This is about mosquitto in VM 102 (house).`,
		"show films.example.org": `Nothing matches "films.example.org" exactly. This is about CT 104 (films).`,
		"backups 8080":           "This is about all of CT 103 (apps), which has the container shop-web-1.",
	} {
		if _, out, errs := in.typed(line); !strings.HasPrefix(out, want) {
			t.Errorf("%s: want %s, got %.200s%s", line, want, out, errs)
		}
	}
	for _, line := range []string{"stacks 103", "stacks --guest apps", "stacks guest/apps", "storage node/birch", "guests films", "backups CT103"} {
		_, screen, _ := in.typed(line)
		if _, out, errs := in.typed(line + " --json"); screen == "" || hasPreface(screen) || strings.HasPrefix(out, `{"error":`) {
			t.Errorf("%s: %.200s%.200s%s", line, screen, out, errs)
		}
	}
	if _, out, errs := in.typed("backups shop --json"); !json.Valid([]byte(out)) || !strings.HasPrefix(errs, "This is about all of CT 103") {
		t.Errorf("JSON has no notice beside it: %.200s%s", out, errs)
	}
	for _, line := range []string{"backups 8080", "backups squitto", "show squitto", "ip squitto", "stacks apps"} {
		if code, out, _ := in.typed(line + " --json"); code != exitFailed || !strings.Contains(out, "NOT_FOUND") {
			t.Errorf("%s --json: exit status %d: %.200s", line, code, out)
		}
	}
	if code, out, _ := in.typed("guests shop -o csv"); code != exitFailed || out != "" {
		t.Errorf("CSV: exit status %d: %s", code, out)
	}
}

func TestAClientMayWriteAStackWithItsKind(t *testing.T) {
	t.Parallel()
	in := reworkedLab(t, "")
	for _, project := range []string{"stack/shop", "stack/103/shop"} {
		if text, failed := in.overMCP("inspect_compose_stack project=" + project); failed || !strings.Contains(text, "shop-worker-1") {
			t.Errorf("%s: %.300s", project, text)
		}
	}
}

func TestAMisspeltStackSuggestsOnlyStacks(t *testing.T) {
	t.Parallel()
	_, _, errs := reworkedLab(t, "").typed("status stack/sho")
	if !strings.Contains(errs, "shop") || strings.Contains(errs, "worker") {
		t.Errorf("got %s", errs)
	}
}
