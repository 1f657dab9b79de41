package main

import (
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"pvelens/fixtures/scenarios"
	"pvelens/profiles"
)

func TestInitAllowsLogsOnlyAfterAYesInATerminal(t *testing.T) {
	allowsLogs := func(streams stdio) bool {
		t.Helper()
		dir := t.TempDir()
		vars := map[string]string{"HOME": dir, "PVELENS_HOME": dir}
		run(t.Context(), []string{"init", "--offline", "pve1"}, streams, func(name string) string { return vars[name] })
		cfg, err := profiles.Load(filepath.Join(dir, "profiles.toml"))
		if err != nil {
			t.Fatal(err)
		}
		return cfg.Profiles["homelab"].Logs.Any()
	}
	for typed, want := range map[string]bool{"y\n": true, " Yes \n": true, "\n": false, "n\n": false, "maybe\n\n": false, "yse\ny\n": true, "\x04": false} {
		user, program := openTerminal(t)
		fmt.Fprint(user, typed)
		if got := allowsLogs(stdio{program, program, program}); got != want {
			t.Errorf("typed %q: logs allowed = %v", typed, got)
		}
	}
	if allowsLogs(stdio{strings.NewReader("y\n"), io.Discard, io.Discard}) {
		t.Error("a pipe allowed logs")
	}
}

func TestInitAllowsTheLogsOfATunnelInTheSameQuestion(t *testing.T) {
	const dashboard = "tunnel-token-without-logs"
	for _, tt := range []struct {
		scenario, settings string
		answers            []string
		want               string
	}{
		{dashboard, "", []string{""}, "false []"},
		{dashboard, "logs = false\n", []string{"t"}, "false [101]"},
		{dashboard, "", []string{"y"}, "true []"},
		{dashboard, "logs = [103, 'birch']\n", []string{"y"}, "false [103 birch 101]"},
		{dashboard, "logs = [101]\n", nil, "false [101]"},
		{"tunnel-healthy", "", []string{"t", "n"}, "false []"},
	} {
		c := newComputer(t, watchedProfile+tt.settings, false)
		c.connectTo(scenarios.Cluster(t, tt.scenario))
		assertContainsAll(t, c.converse("init", slices.Concat([]string{noRange}, tt.answers, []string{ctrlD})...), "Probe all of these?")
		if logs := c.app(nil).selectedProfile().Logs; fmt.Sprint(logs.All, logs.Only) != tt.want {
			t.Errorf("%+v: got %+v", tt, logs)
		}
	}
}
