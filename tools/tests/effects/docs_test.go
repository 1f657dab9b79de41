package effects

import (
	"flag"
	"fmt"
	"os"
	"path"
	"strings"
	"testing"
)

var update = flag.Bool("update", false, "rewrite the table in allowlist/traced-effects.md")

func declarationTable() string {
	var b strings.Builder
	b.WriteString("| Effect | Commands with | What happens |\n|---|---|---|\n")
	for _, d := range declarations {
		var commands []string
		for _, words := range d.of {
			commands = append(commands, "`"+path.Base(words)+"`")
		}
		if commands == nil {
			commands = []string{"any program"}
		}
		fmt.Fprintf(&b, "| %s | %s | %s |\n", d.name, strings.Join(commands, ", "), d.does)
	}
	return b.String()
}

func TestDocsDeclaredEffects(t *testing.T) {
	const page = "../../../allowlist/traced-effects.md"
	const start, end = "<!-- generated: traced-effects -->\n", "<!-- end: traced-effects -->"
	security, err := os.ReadFile("../../../SECURITY.md")
	if err != nil {
		t.Fatal(err)
	}
	if promise := fmt.Sprint("fewer than ", leastObserved); !strings.Contains(string(security), promise) {
		t.Errorf("SECURITY.md must say that the trace fails with %s commands", promise)
	}
	text, err := os.ReadFile(page)
	if err != nil {
		t.Fatal(err)
	}
	before, rest, _ := strings.Cut(string(text), start)
	committed, after, found := strings.Cut(rest, end)
	switch table := declarationTable(); {
	case !found:
		t.Error(page, "has no table of traced effects")
	case committed == table:
	case !*update:
		t.Error("the traced effects are out of date; run: just docs")
	default:
		if err := os.WriteFile(page, []byte(before+start+table+end+after), 0o644); err != nil {
			t.Fatal(err)
		}
	}
}
