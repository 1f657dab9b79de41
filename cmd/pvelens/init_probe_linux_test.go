package main

import (
	"fmt"
	"io"
	"strings"
	"testing"

	"pvelens/fixtures"
	"pvelens/fixtures/scenarios"
	"pvelens/profiles"
	"pvelens/tools"
	"pvelens/tools/ask/asktest"
)

func TestInitProbesOnlyAfterAYesInATerminal(t *testing.T) {
	backend, err := asktest.Replay(t, scenarios.Cluster(t, "sites-healthy"), fixtures.Options{}).Open("")
	if err != nil {
		t.Fatal(err)
	}
	settings := func(streams stdio) string {
		first := profiles.First{Nodes: []string{"pve1"}, Networks: []string{"10.20.0.0/24"}}
		(&app{stdio: streams}).offerProbing(&first, func() ([]string, error) { return tools.DiscoverDomains(t.Context(), backend) })
		p, err := first.Profile("profiles.toml")
		if err != nil {
			t.Fatal(err)
		}
		return fmt.Sprint(p.Probe, p.ProbeDomains)
	}
	for typed, want := range map[string]string{"y\ny\n": "true [example.org]", "y\n": "true []", "\ny\n": "false []", "\x04": "false []"} {
		user, program := openTerminal(t)
		fmt.Fprint(user, typed, strings.Repeat("\n", mostDomainQuestions))
		if got := settings(stdio{program, program, program}); got != want {
			t.Errorf("typed %q: got %s, want %s", typed, got, want)
		}
	}
	if got := settings(stdio{strings.NewReader("y\ny\n"), io.Discard, io.Discard}); got != "false []" {
		t.Errorf("from a pipe: %s", got)
	}
}
