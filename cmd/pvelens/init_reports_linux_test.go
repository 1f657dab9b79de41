package main

import (
	"context"
	"encoding/json"
	"fmt"
	"regexp"
	"strings"
	"testing"

	"pvelens/allowlist"
	"pvelens/fixtures"
	"pvelens/fixtures/scenarios"
	"pvelens/profiles"
	"pvelens/tools/session"
	"pvelens/tools/tests/collecttest"
)

func TestInitShowsTheReportsBeforeItAsksForAnyConsent(t *testing.T) {
	c := newComputer(t, "[profiles.home]\nnodes = ['pve1', 'pve2', 'pve3']\n", true)
	c.connectTo(fixtures.HomelabOnline())
	count := func(report ...string) int {
		var list struct{ Items []json.RawMessage }
		_, out := c.pipe("", append(report, "--json", "--profile", demoName)...)
		if err := json.NewDecoder(strings.NewReader(out[max(strings.Index(out, "{"), 0):])).Decode(&list); err != nil || len(list.Items) == 0 {
			t.Fatalf("%s: %v: %s", report, err, out)
		}
		return len(list.Items)
	}
	first, _, _ := strings.Cut(c.converse("init", ctrlD), "?")
	assertContainsAll(t, first, fmt.Sprintf("Found %d guests, 1 template, %d stacks and %d containers.", count("guests"), count("stacks")-count("stacks", "--state", "removed"), count("containers")),
		"  pvelens guests ", "  pvelens stacks ", "  pvelens containers ", "  pvelens ip ")
}

func TestANoEndsTheSetupAsComplete(t *testing.T) {
	for name, tt := range map[string]struct {
		hasSystemd bool
		answers    []string
	}{
		"Enter":               {true, []string{""}},
		"no":                  {false, []string{"n"}},
		"no target, no start": {true, []string{withMonitor, "", "n"}},
		"no target, no page":  {false, []string{withMonitor, "", "n"}},
	} {
		c := newComputerWithoutProfile(t)
		if !tt.hasSystemd {
			systemdRuntime = c.path("missing")
		}
		probes := c.connectTo(usualHomelab(t))
		screen := c.converse(firstInit, append([]string{noRange, "n", "n"}, tt.answers...)...)
		_, last, _ := strings.Cut(screen, "The setup is complete.")
		assertContainsAll(t, last, "pvelens guests", "pvelens stacks", "pvelens ip")
		if regexp.MustCompile(`step is left|not started|watch --follow`).MatchString(screen) || firstLines(last, 80, 23) != last {
			t.Errorf("%s: the last screen is not one of a finished setup:\n%s", name, screen)
		}
		c.wantCalls()
		if c.wantAccess(noAccess); probes() != "" || c.app(nil).selectedProfile().Logs.Any() || pathExists(c.path("http.toml")) {
			t.Errorf("%s: there are logs, a page or probes:\n%s", name, probes())
		}
	}
}

func TestInitAsksForTheDHCPRangeUntilItIsKnown(t *testing.T) {
	c := newComputer(t, watchedProfile+"reserved_addresses = ['10.20.0.5'] # the NAS\n", true)
	c.connectTo(usualHomelab(t))
	screen := c.converse("init", "100-199", "10.20.0.100", "192.168.7.100-199", `"]`, "10.20.0.100 - 199", ctrlD)
	assertContainsAll(t, oneLine(screen), "such as 10.20.0.100-199", "needs four numbers", "a first and a last address", "outside permitted_networks", "is not an IP address")
	assertContainsAll(t, c.get("profiles.toml"), "['10.20.0.5'] # the NAS", `dhcp_ranges = ["10.20.0.100-10.20.0.199"]`)
	if screen := c.converse("init", ctrlD); strings.Contains(screen, "DHCP") {
		t.Errorf("the range is known:\n%s", screen)
	}
}

func TestInitAsksForNoRangeThatAGuestServes(t *testing.T) {
	c := newComputerWithoutProfile(t)
	c.connectTo(scenarios.Cluster(t, "dhcp-pihole6"))
	if screen := c.converse(firstInit, ctrlD); strings.Contains(screen, "DHCP") || !strings.Contains(screen, logsQuestion) {
		t.Errorf("the range is known:\n%s", screen)
	}
}

func TestInitCallsNoSetupCompleteThatReadsNothing(t *testing.T) {
	c := newComputer(t, watchedProfile, true)
	c.connectTo(usualHomelab(t))
	openForSetup = func(*app, *profiles.Profile) (*session.Backend, error) {
		return collecttest.Replay(t, usualHomelab(t), fixtures.Options{Spoil: func(context.Context, string, allowlist.Command, fixtures.Answer) fixtures.Answer {
			return fixtures.Answer{Exit: 1}
		}}).Open("")
	}
	screen := c.converse("init", "n", "n", "n")
	if assertContainsAll(t, screen, "could not be read", "pvelens doctor"); strings.Contains(screen, "complete") {
		t.Errorf("nothing was read:\n%s", screen)
	}
}
