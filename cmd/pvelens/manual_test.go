package main

import (
	"bytes"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"pvelens/tools/judge"
)

// manualPages returns the text of every page of the manual by its path.
func manualPages(t *testing.T) map[string]string {
	t.Helper()
	pages := map[string]string{}
	for _, pattern := range []string{"*.md", "docs/*.md", "docs/*/*.md", ".github/*.md", "fixtures/*.md", "allowlist/*.md"} {
		paths, _ := filepath.Glob(filepath.Join(root(t), filepath.FromSlash(pattern)))
		for _, path := range paths {
			text, err := os.ReadFile(path)
			if err != nil {
				t.Fatal(err)
			}
			pages[path] = string(text)
		}
	}
	return pages
}

// demoExample is a console block below the mark "<!-- demo -->", or "<!-- demo: 2 -->" to show
// only the first two paragraphs of each command's output.
var demoExample = regexp.MustCompile("(?s)(<!-- demo(?:: (\\d+))? -->\n```console\n)(\\$ pvelens.*?)```\n")

var demoPrompt = regexp.MustCompile(`(?m)^\$ pvelens(.*)\n`)

// TestDocsExamples compares the examples with the demo's output, or writes them with -update.
func TestDocsExamples(t *testing.T) {
	examples := 0
	for path, old := range manualPages(t) {
		text := demoExample.ReplaceAllStringFunc(old, func(block string) string {
			examples++
			m := demoExample.FindStringSubmatch(block)
			var screens []string
			for _, prompt := range demoPrompt.FindAllStringSubmatch(m[3], -1) {
				paragraphs := strings.Split(demoScreen(t, strings.Fields(prompt[1])), "\n\n")
				if shown, err := strconv.Atoi(m[2]); err == nil && shown < len(paragraphs) {
					paragraphs = append(paragraphs[:shown], "…\n")
				}
				screens = append(screens, prompt[0]+strings.Join(paragraphs, "\n\n"))
			}
			return m[1] + strings.Join(screens, "\n") + "```\n"
		})
		if text == old {
			continue
		}
		if !*update {
			t.Errorf("the examples in %s are old; go test ./cmd/pvelens -run Docs -update", path)
		} else if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	if examples < 6 {
		t.Errorf("only %d examples were found", examples)
	}
}

func demoScreen(t *testing.T, args []string) string {
	t.Helper()
	if !slices.Contains(args, "--profile") {
		args = append([]string{"--profile", demoName}, args...)
	}
	env := map[string]string{"COLUMNS": "80", "XDG_STATE_HOME": t.TempDir(), "PVELENS_HOME": t.TempDir()}
	var out, errs bytes.Buffer
	code := run(t.Context(), args, stdio{out: &out, err: &errs}, func(name string) string { return env[name] })
	if code == exitRefused {
		return errs.String()
	}
	if errs.Len() > 0 || out.Len() == 0 {
		t.Fatalf("pvelens %s printed %d bytes and the error %q", strings.Join(args, " "), out.Len(), &errs)
	}
	return out.String()
}

var (
	fencedCode   = regexp.MustCompile("(?ms)^```.*?^```$")
	codeSpan     = regexp.MustCompile("`[^`\n]+`")
	relativeLink = regexp.MustCompile(`\]\(([^):#\s]*)(?:#([^)\s]+))?\)`)
	headingLine  = regexp.MustCompile(`(?m)^#+ (.*)$`)
	notInAnchor  = regexp.MustCompile(`[^\pL\d_ -]`)
)

// anchors returns the fragments that GitHub gives the headings of a page.
func anchors(page string) []string {
	var names []string
	for _, m := range headingLine.FindAllStringSubmatch(fencedCode.ReplaceAllString(page, ""), -1) {
		names = append(names, strings.ReplaceAll(notInAnchor.ReplaceAllString(strings.ToLower(m[1]), ""), " ", "-"))
	}
	return names
}

func TestDocsLinks(t *testing.T) {
	pages, headings := manualPages(t), map[string][]string{}
	for path, text := range pages {
		headings[path] = anchors(text)
	}
	for path, text := range pages {
		prose := codeSpan.ReplaceAllString(fencedCode.ReplaceAllString(text, ""), "code")
		for _, m := range relativeLink.FindAllStringSubmatch(prose, -1) {
			target := path
			if m[1] != "" {
				target = filepath.Join(filepath.Dir(path), filepath.FromSlash(m[1]))
			}
			if _, err := os.Stat(target); err != nil {
				t.Errorf("%s links to %s, which does not exist", path, m[1])
			} else if m[2] != "" && !slices.Contains(headings[target], m[2]) {
				t.Errorf("%s links to %s#%s, which is no heading", path, m[1], m[2])
			}
		}
	}
}

func TestDocsIndexListsEveryPage(t *testing.T) {
	pages, docs := manualPages(t), filepath.Join(root(t), "docs")
	if !strings.Contains(pages[filepath.Join(root(t), "README.md")], "(docs/README.md)") {
		t.Error("README.md does not link to the index")
	}
	index := filepath.Join(docs, "README.md")
	for path := range pages {
		name, inDocs := strings.CutPrefix(path, docs+string(filepath.Separator))
		if inDocs && path != index && !strings.Contains(pages[index], "("+filepath.ToSlash(name)+")") {
			t.Errorf("docs/README.md does not list %s", name)
		}
	}
}

// Hints and comments in the program name pages of the manual.
func TestDocsNamedInCodeExist(t *testing.T) {
	page := regexp.MustCompile(`docs/[a-z/-]+\.md`)
	named := 0
	err := filepath.WalkDir(root(t), func(path string, _ os.DirEntry, err error) error {
		if err != nil || filepath.Ext(path) != ".go" {
			return err
		}
		source, err := os.ReadFile(path)
		for _, name := range page.FindAllString(string(source), -1) {
			named++
			if _, err := os.Stat(filepath.Join(root(t), filepath.FromSlash(name))); err != nil {
				t.Errorf("%s names %s, which does not exist", path, name)
			}
		}
		return err
	})
	if err != nil || named == 0 {
		t.Fatalf("%d pages are named: %v", named, err)
	}
}

// A rule's notes appear only in the reference and in `explain`.
func TestDocsNotesAreExplained(t *testing.T) {
	screen := demoScreen(t, []string{"explain", "NODE_CRASHED"})
	_, notes, _ := strings.Cut(screen, "\nNOTES\n")
	notes, _, _ = strings.Cut(notes, "\nTUNE\n")
	if want := judge.RuleOf("NODE_CRASHED").Notes; want == "" || !slices.Equal(strings.Fields(notes), strings.Fields(want)) {
		t.Errorf("want the notes %q in:\n%s", want, screen)
	}
	if screen := demoScreen(t, []string{"explain", "NODE_TZ_MIXED"}); strings.Contains(screen, "NOTES") {
		t.Errorf("a rule without notes has their heading:\n%s", screen)
	}
}
