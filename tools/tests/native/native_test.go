package native

import (
	"encoding/json"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	"golang.org/x/tools/txtar"

	"pvelens/fixtures"
	"pvelens/tools/model"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/tests/harness"
)

// A comparison checks the tools against the output of the commands that match a pattern.
type comparison struct {
	pattern *regexp.Regexp
	compare func(*testing.T, *answer)
}

var comparisons []comparison

// register adds a comparison, which must call [same]. In command, * stands for text without a
// space or a slash. The command ran on the node or, after "pct exec VMID -- ", in a container.
func register(command string, compare func(*testing.T, *answer)) {
	pattern := strings.ReplaceAll(regexp.QuoteMeta(command), `\*`, `([^ /]+)`)
	comparisons = append(comparisons, comparison{regexp.MustCompile(`^(?:pct exec (\d+) -- )?` + pattern + `$`), compare})
}

// A node is one folder of testdata.
type node struct {
	folder    string
	recording fixtures.Scenario
	answers   []txtar.File
}

// An answer is what one native command printed.
type answer struct {
	output []byte
	// args holds what each * of the registered command matched.
	args []string
	// machine is the name of the node, or the VMID of the container in which the command ran.
	machine string
	// env replays the node's recording.
	env      *session.Env
	compared bool
}

func TestToolsAgreeWithTheNativeCommands(t *testing.T) {
	for _, n := range readNodes(t) {
		for _, entry := range n.answers {
			t.Run(n.folder+"/"+entry.Name, func(t *testing.T) {
				t.Parallel()
				n.compare(t, entry)
			})
		}
	}
}

func TestEveryComparisonHasAnAnswer(t *testing.T) {
	var commands []string
	for _, n := range readNodes(t) {
		for _, entry := range n.answers {
			commands = append(commands, entry.Name)
		}
	}
	for _, c := range comparisons {
		if !slices.ContainsFunc(commands, c.pattern.MatchString) {
			t.Errorf("no node has an answer for %s", c.pattern)
		}
	}
}

func readNodes(t *testing.T) (nodes []node) {
	t.Helper()
	folders, err := os.ReadDir("testdata")
	if err != nil {
		t.Fatal(err)
	}
	for _, folder := range folders {
		read := func(name string) []byte {
			text, err := os.ReadFile(filepath.Join("testdata", folder.Name(), name))
			if err != nil {
				t.Fatal(err)
			}
			return text
		}
		n := node{folder: folder.Name(), answers: txtar.Parse(read("answers.txtar")).Files}
		if n.recording, err = fixtures.Open(read("recording.txtar")); err != nil {
			t.Fatalf("%s: %v", n.folder, err)
		}
		for _, note := range n.recording.Notes {
			t.Errorf("%s: %s", n.folder, note)
		}
		if len(n.answers) == 0 {
			t.Errorf("%s has no answers", n.folder)
		}
		nodes = append(nodes, n)
	}
	return nodes
}

// compare runs every comparison that is registered for an entry's command.
func (n node) compare(t *testing.T, entry txtar.File) {
	isRegistered := false
	for _, c := range comparisons {
		match := c.pattern.FindStringSubmatch(entry.Name)
		if match == nil {
			continue
		}
		isRegistered = true
		a := &answer{output: entry.Data, args: match[2:], machine: match[1], env: harness.ScenarioEnv(t, n.recording)}
		if a.machine == "" {
			a.machine = n.recording.Machines[0].Name
		}
		c.compare(t, a)
		if !a.compared {
			t.Error("a comparison has compared nothing")
		}
	}
	if !isRegistered {
		t.Error("no comparison is registered for this command")
	}
}

// same fails unless a tool's facts equal the native ones, of which there must be some.
func same[K comparable, V any](t *testing.T, a *answer, tool, native map[K]V, options ...cmp.Option) {
	t.Helper()
	a.compared = true
	options = append(options, cmpopts.EquateEmpty())
	var empty V
	isFact := func(v V) bool { return !cmp.Equal(v, empty, options...) }
	if !slices.ContainsFunc(slices.Collect(maps.Values(native)), isFact) {
		t.Error("the native answer holds nothing to compare")
	}
	if diff := cmp.Diff(native, tool, options...); diff != "" {
		t.Errorf("-native +pvelens\n%s", diff)
	}
}

// arguments are those of a tool.
type arguments map[string]string

// call returns the detailed result of a tool.
func call[R show.Tabler](t *testing.T, a *answer, tool string, args arguments) R {
	t.Helper()
	args["detail"] = "detailed"
	text, err := json.Marshal(args)
	if err != nil {
		t.Fatal(err)
	}
	return harness.MustCall[R](t, a.env, tool, string(text))
}

// decoded returns an answer that is JSON.
func decoded[T any](t *testing.T, a *answer) (v T) {
	t.Helper()
	if err := json.Unmarshal(a.output, &v); err != nil {
		t.Fatal(err)
	}
	return v
}

// orZero returns a measured value, or the zero that native commands print for an unmeasured one.
func orZero[T any](measured *T) T {
	var zero T
	return model.ValueOr(measured, zero)
}

// sortedList splits a list at commas, semicolons and spaces.
func sortedList(list string) []string {
	return slices.Sorted(strings.FieldsFuncSeq(list, func(r rune) bool { return strings.ContainsRune(",; ", r) }))
}
