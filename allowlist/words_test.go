package allowlist

import (
	"flag"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
)

var update = flag.Bool("update", false, "rewrite testdata/words.txt and the generated page")

func TestPattern(t *testing.T) {
	got := pattern(lines{"^(", "a", "b"}, lines{`\{`, ")$", `\}`})
	if want := `^(a|b|\{)$|\}`; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestTemplate(t *testing.T) {
	got := template(lines{"{", `"a":1`}, lines{`"b":{`, `"c":2`, "}}"})
	if want := `{"a":1,"b":{"c":2}}`; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

// The words as they are sent: a change of a list shows here what it does.
func TestWordsAsSent(t *testing.T) {
	const file = "testdata/words.txt"
	var b strings.Builder
	for _, w := range [][2]string{
		{"keysPattern", keysPattern}, {"configKeysPattern", configKeysPattern}, {"corosyncPattern", corosyncPattern},
		{"psTemplate", psTemplate}, {"inspectTemplate", inspectTemplate}, {"versionTemplate", versionTemplate},
		{"podmanPsTemplate", podmanPsTemplate}, {"podmanInspectTemplate", podmanInspectTemplate},
	} {
		fmt.Fprintln(&b, w[0], w[1])
	}
	if *update {
		if err := os.WriteFile(file, []byte(b.String()), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	want, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	if b.String() != string(want) {
		t.Errorf("the words differ from %s; see the difference with -update and git diff", file)
	}
}

func TestJournalCommandsCoverTheirSignatures(t *testing.T) {
	for _, s := range Signatures() {
		ids := []string{s.Command}
		if s.Combined() {
			ids = append(ids, "journal-events")
		}
		for _, id := range ids {
			for _, arg := range []string{"--identifier=" + s.Program, fmt.Sprint("--lines=", JournalLimit), journalGrep[id]} {
				if !slices.Contains(ByID(id).Argv, arg) {
					t.Errorf("%s lacks %.60s", id, arg)
				}
			}
		}
	}
}

func TestEveryJournalCommandIsFiltered(t *testing.T) {
	isFilter := func(arg string) bool { return strings.HasPrefix(arg, "--grep=") }
	for _, f := range forms {
		if f.Argv[0] == "/usr/bin/journalctl" && !f.ReadsLogs() && !slices.ContainsFunc(f.Argv, isFilter) {
			t.Errorf("%s has no --grep", f.ID)
		}
	}
}
