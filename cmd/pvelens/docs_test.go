package main

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"text/template"

	"pvelens/allowlist"
	"pvelens/tools"
	"pvelens/tools/answer/scan"
	"pvelens/tools/judge"
	"pvelens/tools/show"
	"pvelens/tools/toolkit"
	"pvelens/tools/topics/status"
)

// generated is what stands between two marks with the block's name.
var generated = regexp.MustCompile(`(?s)(<!-- generated: (\w+) -->\n).*?(<!-- end: \w+ -->)`)

// TestDocs holds the parts of the documentation that say what code says against
// testdata/docs.tmpl, or writes them with -update.
func TestDocs(t *testing.T) {
	cli := new(app).root()
	parts := template.Must(template.New("docs.tmpl").Funcs(template.FuncMap{
		"tools": tools.All, "effects": allowlist.Effects, "findings": func() []judge.Rule { return judge.Catalogue },
		"codes":  func() any { return show.Codes },
		"values": values, "limits": limits, "use": func(t toolkit.Tool) string { return subcommandNamed(cli, commandName(t.Name)).Use },
		"checks": scan.Checks, "lower": strings.ToLower,
		"notes": notes, "everyTool": everyTool, "everyList": everyList, "isPaged": isPaged, "ownParams": ownParams,
	}).ParseFiles("testdata/docs.tmpl"))
	for _, name := range []string{"SECURITY.md", "docs/reference/checks.md", "docs/reference/tools.md", "tools/mcp/SKILL.md"} {
		path := filepath.Join(root(t), filepath.FromSlash(name))
		old, err := os.ReadFile(path)
		if err != nil || !generated.Match(old) {
			t.Fatalf("%s: no block between marks: %v", name, err)
		}
		text := generated.ReplaceAllStringFunc(string(old), func(block string) string {
			m := generated.FindStringSubmatch(block)
			var b strings.Builder
			if err := parts.ExecuteTemplate(&b, name+" "+m[2], nil); err != nil {
				t.Fatal(err)
			}
			return m[1] + b.String() + m[3]
		})
		if text == string(old) {
			continue
		}
		if !*update {
			t.Errorf("%s is old; go test ./cmd/pvelens -run Docs -update", name)
		} else if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
}

func notes(r judge.Rule) ([]string, error) {
	explanation, err := status.Explain(r.Code)
	return explanation.Paragraphs, err
}

// everyTool and everyList return the arguments that the reference states once.
func everyTool() []toolkit.Param { return sharedParams("profile", "detail") }
func everyList() []toolkit.Param { return sharedParams("limit", "offset", "fields") }

func sharedParams(names ...string) []toolkit.Param {
	all := tools.All()
	list := all[slices.IndexFunc(all, func(tool toolkit.Tool) bool { return tool.Name == "list_nodes" })]
	return show.Only(list.Params, func(p toolkit.Param) bool { return slices.Contains(names, p.Name) })
}

// hasParam also compares the documented values and meaning.
func hasParam(params []toolkit.Param, want toolkit.Param) bool {
	return slices.ContainsFunc(params, func(p toolkit.Param) bool {
		return p.Name == want.Name && p.Help == want.Help && values(p) == values(want)
	})
}

func isPaged(tool toolkit.Tool) bool {
	return !slices.ContainsFunc(everyList(), func(p toolkit.Param) bool { return !hasParam(tool.Params, p) })
}

// ownParams returns the arguments of a tool that the common ones do not describe.
func ownParams(tool toolkit.Tool) ([]toolkit.Param, error) {
	common := everyTool()
	for _, p := range common {
		if !slices.ContainsFunc(tool.Params, func(own toolkit.Param) bool { return own.Name == p.Name }) {
			return nil, fmt.Errorf("%s lacks the common argument %s", tool.Name, p.Name)
		}
	}
	if isPaged(tool) {
		common = append(common, everyList()...)
	}
	return show.Only(tool.Params, func(p toolkit.Param) bool { return !hasParam(common, p) }), nil
}

func values(p toolkit.Param) string {
	s := p.Type
	if p.Enum != nil {
		s = strings.Join(p.Enum, ", ")
	}
	if p.Type == "integer" && p.Min != nil && p.Max != nil {
		s = fmt.Sprintf("%d to %d", *p.Min, *p.Max)
	}
	if p.Default != "" {
		s += "; default " + p.Default
	}
	return s
}

func limits(r judge.Rule) string {
	var parts []string
	for _, l := range []struct {
		name  string
		limit float64
	}{{"info", r.Info}, {"warning", r.Warning}, {"critical", r.Critical}} {
		if l.limit != 0 {
			parts = append(parts, fmt.Sprintf("%s %s %s", l.name, r.Compare, show.Number(l.limit)))
		}
	}
	if parts == nil {
		return ""
	}
	return strings.Join(parts, ", ") + " " + r.Unit
}

// TestSecurityNamesRealTests: each guarantee names tests that exist.
func TestSecurityNamesRealTests(t *testing.T) {
	text, err := os.ReadFile(filepath.Join(root(t), "docs", "guarantees.md"))
	if err != nil {
		t.Fatal(err)
	}
	var all strings.Builder
	err = filepath.WalkDir(root(t), func(path string, d os.DirEntry, err error) error {
		if err != nil || d.IsDir() || !strings.HasSuffix(path, "_test.go") {
			return err
		}
		b, err := os.ReadFile(path)
		all.Write(b)
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	names := regexp.MustCompile("`(Test[A-Za-z0-9]+|Fuzz[A-Za-z0-9]+)`").
		FindAllStringSubmatch(string(text)+fileText(t, filepath.Join(root(t), "SECURITY.md")), -1)
	_, promises, _ := strings.Cut(string(text), "| Guarantee |")
	promises, _, _ = strings.Cut(promises, "\n\n")
	rows := strings.Split(promises, "\n")[2:]
	for _, row := range rows {
		if !strings.Contains(row, "`Test") {
			t.Errorf("a guarantee has no test: %s", row)
		}
	}
	if len(rows) < 8 {
		t.Errorf("only %d promises", len(rows))
	}
	for _, n := range names {
		if !strings.Contains(all.String(), "func "+n[1]+"(") {
			t.Errorf("the manual names %s, which is no test", n[1])
		}
	}
}
