package main

import (
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"

	"golang.org/x/tools/txtar"
)

const before = `
-- go.mod --
module pvelens
go 1.26
-- kit/kit.go --
package kit

type Tool struct {
	base
	Name  string 'json:"name"'
	Title string
	Last  *result
	run   func()
}
func (t Tool) Call(name string) Page[Tool] { return Page[Tool]{} }

type base struct{ ID int }
func (base) Key() int { return 0 }

type result struct{ Code int 'json:"code"' }
type Page[T any] struct{ Rows []T }
type Source interface{ Read() Tool }
type Common struct{ Size int }
func (Common) common() {}
type arguments interface{ common() }

func Define[In arguments](run func(In) Tool) Tool { return Tool{} }
var Default Tool
const Limit = 5
-- kit/kit_windows.go --
package kit
func Console() {}
-- web/web.go --
package web
import "pvelens/kit"
func Serve(map[string]kit.Tool) {}
`

// moved is before with its types in an internal package, partly under other names.
const moved = `
-- go.mod --
module pvelens
go 1.26
-- internal/core/core.go --
package core

type Definition struct {
	base
	Name  string 'json:"name"'
	Title string
	Last  *Result
	run   func()
}
func (d Definition) Call(tool string) Page[Definition] { return Page[Definition]{} }

type base struct{ ID int }
func (base) Key() int { return 0 }

type Result struct{ Code int 'json:"code"' }
type Page[Row any] struct{ Rows []Row }
type Source interface{ Read() Definition }
type Common struct{ Size int }
func (Common) common() {}
type Arguments interface{ common() }

func Run(Definition) {}
const Limit = 5
-- kit/kit.go --
package kit
import "pvelens/internal/core"

type (
	Tool        = core.Definition
	Page[T any] = core.Page[T]
	Source      = core.Source
	Common      = core.Common
)
func Define[A core.Arguments](f func(A) core.Definition) Tool { return Tool{} }
var Default core.Definition
const Limit = core.Limit
-- kit/kit_windows.go --
package kit
func Console() {}
-- web/web.go --
package web
import "pvelens/internal/core"
func Serve(map[string]core.Definition) {}
`

// repository changes to a new repository in which the given trees are released.
func repository(t *testing.T, releases ...string) {
	t.Setenv("XDG_CACHE_HOME", t.TempDir())
	t.Chdir(t.TempDir())
	list := ""
	for i, tree := range releases {
		write(t, tree)
		tag := string(rune('a' + i))
		script := "git init -q && git add -A && git -c user.name=test -c user.email=test@localhost commit -qm all && git tag " + tag
		if out, err := exec.Command("sh", "-c", script).CombinedOutput(); err != nil {
			t.Fatalf("%v: %s", err, out)
		}
		list += tag + "\n"
	}
	write(t, "-- fixtures/releases/releases.txt --\n"+list+"-- fixtures/releases/api-additions.txt --\n# none\n")
}

// write writes the files of an archive, in which ' stands for a backquote.
func write(t *testing.T, archive string) {
	t.Helper()
	for _, f := range txtar.Parse([]byte(strings.ReplaceAll(archive, "'", "`"))).Files {
		if err := os.MkdirAll("./"+f.Name[:strings.LastIndex(f.Name, "/")+1], 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(f.Name, f.Data, 0o644); err != nil {
			t.Fatal(err)
		}
	}
}

func printed(t *testing.T, mode string) string {
	t.Helper()
	var out strings.Builder
	if err := run(&out, mode); err != nil {
		t.Fatal(err)
	}
	return out.String()
}

// wantFailures checks that the guard reports these names, and no others.
func wantFailures(t *testing.T, mode string, want ...string) {
	t.Helper()
	var got []string
	err := run(new(strings.Builder), mode)
	if err != nil {
		for line := range strings.SplitSeq(err.Error(), "\n") {
			if !strings.HasSuffix(line, ":") {
				name, _, _ := strings.Cut(line, ": lost ")
				got = append(got, name)
			}
		}
	}
	if !slices.Equal(got, want) {
		t.Errorf("want %q, got: %v", want, err)
	}
}

func TestAPureMoveListsIdentically(t *testing.T) {
	repository(t, before)
	want := printed(t, "list")
	for _, line := range []string{"kit.Tool.Name  field string; in literals; tag `json:\"name\"`", "web.Serve  func(map[string]kit.Tool) ()"} {
		if !strings.Contains(want, line+"\n") {
			t.Errorf("no line %q in:\n%s", line, want)
		}
	}
	write(t, moved)
	if got := printed(t, "list"); got != want {
		t.Errorf("got:\n%s\nwant:\n%s", got, want)
	}
	wantFailures(t, "")
}

func TestChangesBehindAnAlias(t *testing.T) {
	repository(t, before)
	for _, tt := range []struct {
		name, old, new string
		want           []string
	}{
		{"removed field", "Title string", "", []string{"kit.Tool.Title: removed"}},
		{"changed tag", `json:"name"`, `json:"id"`, []string{"kit.Tool.Name"}},
		{"first tag", "Title string", `Title string 'json:"title"'`, []string{"kit.Tool.Title"}},
		{"leaked field", "run   func()", "Run func()", []string{"kit.Tool.Run"}},
		{"leaked method", "func Run(Definition)", "func (*Definition) Run()", []string{"kit.Tool.Run"}},
		{"leaked by promotion", "ID int", "ID, Rank int", []string{"kit.Tool.Rank"}},
		{"promoted method", "Key() int", "Key() uint", []string{"kit.Tool.Key"}},
		{"pointer receiver", "(d Definition)", "(d *Definition)", []string{"kit.Tool.Call"}},
		{"generic type", "Rows []Row", "Rows []*Row", []string{"kit.Page.Rows"}},
		{"exposed internal type", `Code int 'json:"code"'`, "Status int", []string{"kit.Tool.Last#1.Code: removed", "kit.Tool.Last#1.Status"}},
		{"constant", "Limit = 5", "Limit = 6", []string{"kit.Limit"}},
		{"comparability", "Size int", "Size int; seen []int", []string{"kit.Common"}},
		{"method of an interface", "Read() Definition", "Read() Definition; close()", []string{"kit.Source"}},
		{"sealed interface", "func (Common) common() {}", "", []string{"kit.Common"}},
		{"other system", "func Console", "func Terminal", []string{"kit.Console: removed", "kit.Terminal"}},
		{"copy instead of an alias", "= core.Common", "core.Common", []string{"kit.Common"}},
		{"variable made a function", "var Default core.Definition", "func Default() {}", []string{"kit.Default"}},
		{"new alias renames nothing", "type (", "type (A = core.Result; B = Tool", []string{"kit.A", "kit.B"}},
		{"new field renames nothing", "Size int", "Size int; A *Result", []string{"kit.Common.A"}},
	} {
		t.Run(tt.name, func(t *testing.T) {
			write(t, strings.Replace(moved, tt.old, tt.new, 1))
			wantFailures(t, "", tt.want...)
		})
	}
}

func TestAdditionsAreListedExactly(t *testing.T) {
	repository(t, before)
	write(t, strings.Replace(moved, "Size int", "Size, Page int", 1))
	if got := printed(t, "new"); got != "kit.Common.Page\n" {
		t.Errorf("new names: %q", got)
	}
	const list = "-- " + additionsFile + " --\nkit.Common.Page  a reason\n"
	write(t, list)
	wantFailures(t, "")
	write(t, list+"kit.Common.Page  twice\nkit.Tool  released\nkit.Gone  gone\n")
	wantFailures(t, "", "kit.Common.Page", "kit.Tool", "kit.Gone")
}

func TestEarlierReleasesAndKnownDifferences(t *testing.T) {
	first := strings.NewReplacer("Title string", "Title, Old string", "func Run(Definition)", "func (*Definition) Run()",
		`json:"name"`, "", "Code int", "Status int").Replace(moved)
	repository(t, first, moved)
	wantFailures(t, "")
	wantFailures(t, "all", "kit.Tool.Old: removed", "kit.Tool.Run: removed")
	write(t, "-- fixtures/releases/a/api-differences.txt --\n./kit.Tool.Old\n./kit.(*Tool).Run\n")
	wantFailures(t, "all")

	write(t, "-- fixtures/releases/b/api-differences.txt --\nkit.Tool.Name tag\n"+strings.Replace(moved, `"name"`, `"id"`, 1))
	wantFailures(t, "")
	write(t, strings.Replace(moved, "Name  string", "Name int", 1))
	wantFailures(t, "", "kit.Tool.Name")
}

func TestNoExportedNameEscapesThroughABuildTag(t *testing.T) {
	repository(t, before)
	write(t, "-- kit/kit_plan9.go --\npackage kit\nfunc Mount() {}\n")
	if err := run(new(strings.Builder), ""); err == nil || !strings.Contains(err.Error(), "kit_plan9.go exports names") {
		t.Errorf("got %v", err)
	}
}
