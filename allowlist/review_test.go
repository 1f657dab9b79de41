package allowlist

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// The assumptions behind the times in SECURITY.md.
const (
	wordsReadPerMinute  = 125
	linesAuditedPerHour = 300
	minutesForTheRest   = 2 // for the instructions and the tests
)

// countLines includes comments, and leaves out lines that are blank or hold only brackets.
func countLines(text string) (n int) {
	for line := range strings.Lines(text) {
		if strings.Trim(line, " \t\r\n(){},") != "" {
			n++
		}
	}
	return n
}

// wordOfCode is a name, a number, or a word of a comment or string. Folding lines saves none.
var wordOfCode = regexp.MustCompile(`\w+`)

// declarations returns the source of each declaration of a file, with its comment. A method is "Type.name".
func declarations(t *testing.T, file string) map[string]string {
	text, sources := readText(t, "../"+file), map[string]string{}
	parsed, err := parser.ParseFile(token.NewFileSet(), file, text, parser.ParseComments)
	if err != nil {
		t.Fatal(err)
	}
	source := func(comment *ast.CommentGroup, n ast.Node) string {
		return comment.Text() + text[n.Pos()-parsed.FileStart:n.End()-parsed.FileStart]
	}
	for _, declaration := range parsed.Decls {
		switch d := declaration.(type) {
		case *ast.FuncDecl:
			name := d.Name.Name
			if d.Recv != nil {
				name = strings.TrimPrefix(source(nil, d.Recv.List[0].Type), "*") + "." + name
			}
			sources[name] = source(d.Doc, d)
		case *ast.GenDecl:
			switch spec := d.Specs[0].(type) {
			case *ast.TypeSpec:
				sources[spec.Name.Name] = source(d.Doc, d)
			case *ast.ValueSpec:
				sources[spec.Names[0].Name] = source(d.Doc, d)
			}
		}
	}
	return sources
}

// readingAssignment matches "`a`, `b` and `c` in [file.go](dir/file.go)".
var readingAssignment = regexp.MustCompile("((?:`[\\w.]+`(?:, | and )?)+) in \\[\\w+\\.go\\]\\(([\\w/-]+\\.go)\\)")

// harmlessPrograms begins the part of the table of programs that the short review only names.
const harmlessPrograms = "Programs that have no way to change a file or setting"

// assignedWords counts the words of [assignedCode].
func assignedWords(t *testing.T, heading string) int {
	return len(wordOfCode.FindAllString(assignedCode(t, heading), -1))
}

// assignedCode returns the declarations that the numbered steps below a heading of SECURITY.md name.
func assignedCode(t *testing.T, heading string) (code string) {
	_, section, _ := strings.Cut(readText(t, "../SECURITY.md"), "# "+heading+"\n")
	section, _, _ = strings.Cut(section, "<!-- generated")
	assignments := readingAssignment.FindAllStringSubmatch(section, -1)
	if links := strings.Count(section, ".go)") - strings.Count(section, "_test.go)"); links == 0 || links != len(assignments) {
		t.Fatalf("%s: %d of %d links to code name the declarations to read", heading, len(assignments), links)
	}
	for _, m := range assignments {
		sources := declarations(t, m[2])
		for name := range strings.FieldsSeq(strings.NewReplacer("`", "", ",", "", " and ", " ").Replace(m[1])) {
			if sources[name] == "" {
				t.Errorf("SECURITY.md names %s, which %s does not declare", name, m[2])
			}
			assigned, _, _ := strings.Cut(sources[name], harmlessPrograms)
			code += assigned + "\n"
		}
	}
	return code
}

func minutesToRead(words int) int { return (words + wordsReadPerMinute - 1) / wordsReadPerMinute }

const shortReview, reportsReview = "A short review", "An afternoon: the level `reports`"

func TestDocsShortReview(t *testing.T) {
	n := assignedWords(t, shortReview)
	keepCurrent(t, "../SECURITY.md", "review-size", fmt.Sprintf(
		"The review takes about %d minutes: %d words of code and comments at %d a minute, and %d minutes for the instructions and the tests.\n",
		minutesToRead(n)+minutesForTheRest, n, wordsReadPerMinute, minutesForTheRest))

	page := readText(t, "../SECURITY.md")
	_, skipped, _ := strings.Cut(declarations(t, "allowlist/allowlist.go")["programs"], harmlessPrograms)
	var names []string
	for _, p := range programs {
		if strings.Contains(skipped, ` "`+p.name+`",`) {
			names = append(names, p.name)
		}
	}
	if want := fmt.Sprintf("%q. Those are %s.", harmlessPrograms, codeList("and", names...)); !strings.Contains(page, want) {
		t.Errorf("SECURITY.md must name the programs that its reader skips: %s", want)
	}
}

func TestDocsProbeReview(t *testing.T) {
	n := assignedWords(t, "Reviewing the probes")
	keepCurrent(t, "../SECURITY.md", "probe-review-size", fmt.Sprintf(
		"That is %d words, or %d minutes at the pace of the short review, without the helpers that they call.\n", n, minutesToRead(n)))
}

func TestDocsGuardReview(t *testing.T) {
	n := assignedWords(t, "Reviewing the guards")
	keepCurrent(t, "../SECURITY.md", "guard-review-size", fmt.Sprintf(
		"That is %d words, or %d minutes at the pace of the short review, without the helpers that they call.\n", n, minutesToRead(n)))
}

// TestDocsAudits keeps the sizes of the three reviews current.
func TestDocsAudits(t *testing.T) {
	sources := func(dir string) []string {
		all, _ := filepath.Glob(path.Join(dir, "*.go")) // the pattern is valid
		return slices.DeleteFunc(all, func(name string) bool { return strings.HasSuffix(name, "_test.go") })
	}
	table, total := "| Part | Lines, to the nearest hundred |\n|---|---|\n", 0
	for _, part := range []struct {
		name  string
		files []string
	}{
		{"The commands, patterns and other data in `allowlist`", dataFiles},
		{"The logic in `allowlist`", slices.DeleteFunc(sources("."), func(name string) bool { return slices.Contains(dataFiles, name) })},
		{"The guards and routes in `tools/session`", sources("../tools/session")},
		{"SSH, probes and the audit log in `transport`", sources("../transport")},
		{"The gate in `cmd/pvelens-gate`, and its installer", append(sources("../cmd/pvelens-gate"), "../cmd/pvelens/gate_install.sh")},
	} {
		n := 0
		for _, file := range part.files {
			n += countLines(readText(t, file))
		}
		n = (n + 50) / 100 * 100
		table, total = table+fmt.Sprintf("| %s | %d |\n", part.name, n), total+n
	}
	keepCurrent(t, "../SECURITY.md", "audit-size", fmt.Sprintf(
		"A full audit of what reaches your hosts takes about %d hours, at an assumed %d lines an hour for careful work.\n\n%s",
		total/linesAuditedPerHour, linesAuditedPerHour, table))

	commands, patterns := linesOfReports(t)
	logic := countLines(assignedCode(t, reportsReview))
	afternoon := commands + patterns + logic
	hours := float64(afternoon) / linesAuditedPerHour
	keepCurrent(t, "../SECURITY.md", "reports-size", fmt.Sprintf(
		"That is %d lines of source for the %d commands, %d for their patterns and %d for the enforcement: about %.1f hours at the pace of [a full audit](#a-full-audit).\n",
		commands, len(reportCommands), patterns, logic, hours))
	keepCurrent(t, "../SECURITY.md", "review-choice", fmt.Sprintf(`| Time | Review | What you then know | Lines |
|---|---|---|---|
| An hour | [A short review](#a-short-review) | No command asks for a change, and pvelens refuses all others. | %d |
| An afternoon more | [The level `+"`reports`"+`](#an-afternoon-the-level-reports) | All that can leave a host through the %d commands for guests, stacks and addresses. You can limit the key to those. | %d |
| %d hours | [A full audit](#a-full-audit) | The same for all %d commands, and how they are sent. | %d |
`, countLines(assignedCode(t, shortReview)), len(reportCommands), afternoon, total/linesAuditedPerHour, len(forms), total))
}
