package main

import (
	"bytes"
	"encoding/json"
	"os"
	"strings"
	"testing"

	"pvelens/fixtures/testdata/testbed"
)

func explainLine(t *testing.T, args ...string) (code int, text string) {
	t.Helper()
	var out bytes.Buffer
	code = run(t.Context(), append([]string{"allowlist", "explain"}, args...), stdio{out: &out, err: &out}, func(string) string { return "" })
	return code, out.String()
}

func TestExplainRefusesHostileLines(t *testing.T) {
	text, err := os.ReadFile("../../allowlist/testdata/hostile-commands.json")
	if err != nil {
		t.Fatal(err)
	}
	var lines struct {
		PermittedNear []string `json:"permitted_near"`
		Hostile       []string
	}
	if err := json.Unmarshal(text, &lines); err != nil || len(lines.Hostile) < 250 {
		t.Fatalf("%d hostile lines, %v", len(lines.Hostile), err)
	}
	for _, line := range testbed.QuickRows(10, lines.Hostile) {
		code, text := explainLine(t, "--line="+line)
		if code != exitRefused {
			t.Errorf("%.80q: exit %d, want %d: %s", line, code, exitRefused, text)
		}
		if len(line) > 20 && strings.Contains(text, line) {
			t.Errorf("%.80q: the refusal repeats the words", line)
		}
	}
	for _, line := range lines.PermittedNear {
		if code, text := explainLine(t, "--line="+line); code != exitOK {
			t.Errorf("%q: exit %d: %s", line, code, text)
		}
	}
}
