package main

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"pvelens/tools/show"
)

func TestAnOversizedNamesFileIsReplacedUnread(t *testing.T) {
	t.Parallel()
	in := reworkedLab(t, "")
	in.typed("guests")
	file := filepath.Join(in.backends["lab"].History, namesFile)
	padded := `{"guest":["stale"]}` + strings.Repeat(" ", largestNamesFile)
	if err := os.WriteFile(file, []byte(padded), 0o600); err != nil {
		t.Fatal(err)
	}
	if _, out, _ := in.typedWith("", "__complete", "show", ""); strings.Contains(out, "stale") {
		t.Error("completion has read the file")
	}
	if code, _, errs := in.typed("guests"); code != exitOK || !slices.Contains(readNames(file)["guest"], "films") {
		t.Errorf("exit status %d, names %v: %s", code, readNames(file), errs)
	}
}

// Each line has a word that leads to a suggestion, so there is one only if the words were looked up.
func TestOversizedMistakesAreNotLookedUp(t *testing.T) {
	t.Parallel()
	many, long := strings.Repeat(" dns", 20_000), strings.Repeat("dns-", 30_000)
	for _, line := range []string{"show" + many, "dns" + many, "help" + many, "nodes --dns" + many, long, "help " + long, "nodes --" + long, "show x " + long} {
		code, out, errs := onDemo(t, line)
		if code != exitUsage || strings.Contains(out+errs, "pvelens settings") || len(errs) > 2*show.MaxError {
			t.Errorf("%.30s: exit status %d, %d bytes: %.200s%.200s", line, code, len(errs), out, errs)
		}
	}
}
