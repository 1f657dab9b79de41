package main

import (
	"fmt"
	"io"
	"path/filepath"
	"strings"
	"testing"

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
	for typed, want := range map[string]bool{"y\n": true, " Yes \n": true, "\n": false, "n\n": false, "maybe\n": false, "\x04": false} {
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
