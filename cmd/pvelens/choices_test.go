package main

import (
	"strings"
	"testing"

	"pvelens/fixtures/testdata/testbed"
	"pvelens/tools/show"
)

// twinLab has CT 103 and VM 102, both called twin.
func twinLab(t *testing.T) *installation {
	t.Helper()
	return reworkedLab(t, "", "apps", "twin", "house", "twin")
}

// expectCommands fails unless an error prints one command for each of some matches, whose answer has that text.
func (in *installation) expectCommands(line string, matches ...string) {
	in.t.Helper()
	code, _, errs := in.typed(line)
	printed := printedCommand.FindAllStringSubmatch(errs, -1)
	if code == exitOK || len(printed) != len(matches) {
		in.t.Errorf("%s: exit status %d, want %d commands: %s", line, code, len(matches), errs)
		return
	}
	for i, command := range printed {
		_, out, errs := in.typed(command[1])
		if strings.HasPrefix(out, `{"error":`) || !strings.Contains(out, matches[i]) {
			in.t.Errorf("%s prints %s, which does not answer for %s: %.300s%s", line, command[0], matches[i], out, errs)
		}
	}
}

func TestAnAmbiguousNamePrintsACommandForEachMatch(t *testing.T) {
	t.Parallel()
	in := twinLab(t)
	for _, line := range []string{"show twin", "ip twin", "why --guest twin", "overview twin", "reboot twin", "get-guest-status --vmid twin --node birch"} {
		in.expectCommands(line, "VM 102 (twin)", "CT 103 (twin)")
	}
	in.expectCommands("stacks twin --json", `"items":[]`, `"name":"shop"`)
	in.expectCommands("ports twin -o csv", "mosquitto", "shop-web-1")
	in.expectCommands("why redis", "shop-redis-1", "redis in CT 104")
	in.expectCommands("why squitto", "mosquitto in VM 102")

	_, _, errs := in.typed("logs twin --since 2h -o wide")
	assertContainsAll(t, errs, "twin has 2 matches: VM 102 (twin), CT 103 (twin)", "`pvelens logs 103 --since 2h -o wide`")
	for _, call := range []string{"get_guest_status guest=twin", "list_guest_containers guest=twin", "diagnose subject=twin"} {
		if text, _ := in.overMCP(call); text != "AMBIGUOUS: twin has 2 matches: VM 102 (twin), CT 103 (twin). Hint: use one of them: 102, 103" {
			t.Errorf("%s: %s", call, text)
		}
	}
}

func TestOtherKindsOfAmbiguousName(t *testing.T) {
	t.Parallel()
	guestAndNode := reworkedLab(t, "", "films", "birch")
	for _, line := range []string{"show birch", "why birch", "history birch --json", "mounts birch --json"} {
		isJSON := strings.HasSuffix(line, "--json")
		guestAndNode.expectCommands(line, show.Either(isJSON, "104", "CT 104 (birch)"), "birch")
	}
	reworkedLab(t, "", "films", "tank").expectCommands("history tank --json", "104", "tank")
	services := reworkedLab(t, "", "mosquitto", "wiki")
	services.expectCommands("status wiki", "wiki in VM 102", "wiki in CT 104")
	services.expectCommands("get-guest-status wiki", "wiki in VM 102", "wiki in CT 104")
}

func TestStacksOfOneName(t *testing.T) {
	t.Parallel()
	in := newInstallation(t, oneProfile).simulate(newScenarioCLI(t, "stacks-of-one-name").scenario)
	in.expectCommands("stacks media --json", `"host":"attic"`, `"host":"box"`)
	in.expectCommands("show --stack media", "attic", "box")
	in.expectCommands("inspect-compose-stack", "attic", "media on box", "wiki on box")
	in.expectCommands("inspect-compose-stack --host box", "media on box", "wiki on box")
	_, out, _ := in.typed("stacks media")
	assertContainsAll(t, out, "For stack media on box:", "For stack media on attic:")
}

func TestAListTakesEveryMatch(t *testing.T) {
	t.Parallel()
	in := twinLab(t)
	for line, plain := range map[string]string{
		"stacks twin": "stacks --guest", "stacks --guest twin": "stacks --guest", "containers twin": "containers", "ports twin": "ports --guest",
	} {
		code, out, errs := in.typed(line)
		_, ofVM, _ := in.typed(plain + " 102")
		_, ofCT, _ := in.typed(plain + " 103")
		_, sections, _ := strings.Cut(out, "\n\n")
		if code != exitOK || sections != "For VM 102 (twin):\n"+ofVM+"\nFor CT 103 (twin):\n"+ofCT {
			t.Errorf("%s: exit status %d: %s%s", line, code, out, errs)
		}
	}
	for line, want := range map[string]string{
		"vms twin": "VM 102 (twin)", "lxc twin": "CT 103 (twin)", "show ct/twin": "CT 103 (twin)",
		"show twin/mosquitto": "Service mosquitto in VM 102", "stacks twin/shop": "shop in CT 103", "show stack/twin/shop": "Stack shop in CT 103",
	} {
		if _, out, errs := in.typed(line); !strings.HasPrefix(out, want) {
			t.Errorf("%s: want %s: %.200s%s", line, want, out, errs)
		}
	}
}

func TestEveryCommandHandlesGuestsOfOneName(t *testing.T) {
	testbed.Slow(t)
	t.Parallel()
	in := twinLab(t)
	for _, c := range show.Only(new(app).root().Commands(), isLookup) {
		for _, format := range []string{"", " --json"} {
			line := withTopic(c) + " twin" + format
			_, out, errs := in.typed(line)
			switch printed := printedCommand.FindAllStringSubmatch(errs, -1); {
			case strings.Contains(out, "\nFor VM 102 (twin):\n"):
				if format != "" || !strings.Contains(out, "\nFor CT 103 (twin):\n") {
					t.Errorf("%s: %.300s", line, out)
				}
			case out != "" && !strings.HasPrefix(out, `{"error":`): // a search, or a list of one type
			case c.Name() == "check-ip-availability": // which takes no name
			case len(printed) != 2:
				t.Errorf("%s: want 2 commands: %s", line, errs)
			default:
				for i, command := range printed {
					code, out, errs := in.typed(command[1])
					isRefused := code == exitUsage || strings.Contains(errs, "NOT_FOUND") || strings.Contains(errs, "AMBIGUOUS")
					if isRefused || !strings.Contains(command[1], []string{"102", "103"}[i]) {
						t.Errorf("%s prints %s: %.200s%s", line, command[0], out, errs)
					}
				}
			}
		}
	}
}

func TestPausePrintsACommandForEachMatch(t *testing.T) {
	t.Parallel()
	in := twinLab(t)
	in.typed("watch")
	in.expectCommands("pause twin --for 1h", "VM 102 (twin)", "CT 103 (twin)")
}

func TestATerminalGetsEachCommandOnALineOfItsOwn(t *testing.T) {
	err := proposeEach(usage("twin has 2 matches"), []show.Choice{{Argument: "102", Label: "VM 102 (twin)"}, {Argument: "103", Label: "CT 103 (twin)"}},
		func(c show.Choice) suggestion { return new(app).commandLine("show", c.Argument) })
	var screen page
	screen.suggestions(err.(mistake).meant)
	if want := "For VM 102 (twin):\n  pvelens show 102\nFor CT 103 (twin):\n  pvelens show 103\n"; screen.String() != want {
		t.Errorf("got %q", screen.String())
	}
}
