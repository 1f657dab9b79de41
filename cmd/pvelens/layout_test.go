package main

import (
	"encoding/json"
	"go/ast"
	"go/parser"
	gotoken "go/token"
	"go/types"
	"io"
	"maps"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
)

type goPackage struct {
	ImportPath, Dir string
	GoFiles         []string
	Imports, Deps   []string
	IgnoredGoFiles  []string
}

var listPackages = sync.OnceValues(func() ([]byte, error) {
	cmd := exec.Command("go", "list", "-json=ImportPath,Dir,GoFiles,Imports,Deps,IgnoredGoFiles", "pvelens/...")
	cmd.Env = append(os.Environ(), "GOOS=linux")
	return cmd.Output()
})

// packages are the module's packages with the imports of their non-test files.
func packages(t *testing.T) []goPackage {
	t.Helper()
	out, err := listPackages()
	if err != nil {
		t.Fatalf("go list: %v", err)
	}
	var all []goPackage
	for d := json.NewDecoder(strings.NewReader(string(out))); ; {
		var p goPackage
		if err := d.Decode(&p); err == io.EOF {
			return all
		} else if err != nil {
			t.Fatal(err)
		}
		all = append(all, p)
	}
}

func root(t *testing.T) string {
	t.Helper()
	dir, err := filepath.Abs("../..")
	if err != nil {
		t.Fatal(err)
	}
	return dir
}

// A stage is some packages that may import each other and those of earlier stages. Here and below, paths are
// relative to the module, and one that ends in / stands for a folder with every package in it.
type stage struct {
	packages string
	// A pure package gets values and gives values: it reads no file, network or clock.
	isPure bool
}

// stages are in the order in which they build on each other.
var stages = []stage{
	{"allowlist tools/desktop tools/show tools/userinput", true},
	{"tools/parse/", true},
	{"tools/model/", true},
	{"tools/judge", true},
	{"profiles transport", false},
	{"tools/history/", false},
	{"tools/notify", false},
	{"tools/concurrent tools/session", false},
	{"tools/collect/", false},
	{"tools/diagnosis", true},
	{"tools/answer/", false},
	{"tools/monitor", false},
	{"tools/toolkit", false},
	{topics, false},
	{"tools", false},
	{"tools/mcp tools/web", false},
	{"tools/recording/ fixtures", false},
	{"cmd/", false},
	{"tools/tests/ fixtures/", false},
}

const (
	topics = "tools/topics/"
	// alsoPure are the pure packages of the other stages.
	alsoPure = "tools/answer/conclusion tools/history/sitealert"
	// impure are the ways to a file or a host, which a pure package may not import even for a type.
	impure = "net net/http os os/exec profiles transport tools/session tools/collect tools/history tools/history/statefile tools/notify tools/answer/scan"
	// readsHosts are the packages through which others ask a node.
	readsHosts = "tools/session tools/collect"
	// frontEnds show what the tools return, and open their sessions. They collect nothing themselves.
	frontEnds = "cmd/pvelens tools/mcp tools/web"
)

// importsOnly has all that the packages on the way to a node may import of ours.
var importsOnly = map[string]string{
	"allowlist":        "",
	"profiles":         "tools/desktop tools/userinput",
	"transport":        "allowlist profiles tools/desktop",
	"cmd/pvelens-gate": "allowlist",
	"tools/session":    "allowlist profiles transport tools/concurrent tools/show tools/history/statefile tools/parse/ tools/model/",
	"tools/concurrent": "",
	"tools/desktop":    "",
	"tools/userinput":  "",
}

// judgingCollectors are those that the architecture page names. No other collector may import judge.
const judgingCollectors = "addressbook guestupdates portusers routine sitecheck survey"

// importedOnlyBy has the packages that only some of their own and later stages may import.
var importedOnlyBy = map[string]string{
	"transport": "tools/session tools/recording/replay tools/tests/collecttest tools/collect/imagecheck tools/collect/registry tools/collect/vmssh " +
		"tools/collect/backupdata tools/collect/inventory tools/collect/lxc tools/collect/probes tools/collect/rawlogs tools/collect/vm " + // for types
		"tools/monitor " + topics + "setup cmd/pvelens",
	"tools/collect/registry": "tools/collect/imagecheck",
	"tools/collect/vmssh":    topics + "setup",
	"tools/toolkit":          topics + " tools tools/tests/ " + frontEnds,
	topics:                   topics + " tools tools/tests/ " + frontEnds,
	"tools/mcp":              "cmd/pvelens",
	"tools/web":              "cmd/pvelens",
	"tools/notify":           "cmd/pvelens",
}

// neverImports keeps the packages that store, send or serve results from asking a node.
var neverImports = map[string]string{
	"tools/history":           readsHosts,
	"tools/notify":            readsHosts,
	"tools/recording":         readsHosts,
	"tools/web":               readsHosts,
	"fixtures":                readsHosts,
	"tools/collect/registry":  readsHosts,
	"tools/collect/sitelog":   readsHosts,
	"tools/history/statefile": readsHosts,
}

// topicImports says why one topic imports another. Every topic may import lookup, which resolves names.
var topicImports = map[string]string{
	"changes watch":            "what_changed compares the stored scans and timelines",
	"configuration containers": "the settings of a stack or container are found as the stack is",
	"containers backups":       "a stack says whether its guest is backed up",
	"endpoints why":            "a site is probed along the path that a diagnosis follows",
	"find containers":          "containers are matched by the filter of their list",
	"find endpoints":           "sites are found in the routes of the proxies",
	"guests containers":        "top lists the workloads inside one guest",
	"guests storage":           "usage_history says what uses a storage",
	"homelab addresses":        "show has a guest's addresses",
	"homelab endpoints":        "overview and report have the services and sites",
	"homelab guests":           "report has the charts of usage",
	"homelab watch":            "report has the timelines of sites",
	"homelab nodes":            "report has the hardware, and what the loss of a node stops",
	"homelab status":           "report begins with the status",
	"homelab storage":          "report has the disks of backup servers, and show suggests how to list a storage",
	"homelab why":              "show probes a site along the path that a diagnosis follows",
	"nodes endpoints":          "reboot names the sites that go down",
	"nodes storage":            "a node's inventory has its disks and the files of its storages",
	"setup containers":         "init names the machines whose stacks it could not read",
	"setup watch":              "doctor checks the profile's pauses",
	"status watch":             "an outage is dated by the monitor's timeline",
	"updates containers":       "images are checked for the containers that a name means",
	"why backups":              "a guest's health includes its backups",
	"why changes":              "recent tasks and events are leads",
	"why watch":                "a diagnosis knows of pauses, and what the monitor saw",
	"why storage":              "a guest's health includes its storages",
}

func relative(importPath string) string { return strings.TrimPrefix(importPath, "pvelens/") }

// isAmong reports whether a list of paths has a package.
func isAmong(list, name string) bool {
	return slices.ContainsFunc(strings.Fields(list), func(entry string) bool {
		return name == entry || strings.HasSuffix(entry, "/") && strings.HasPrefix(name+"/", entry)
	})
}

// stageOf returns an index of stages, or -1.
func stageOf(name string) int {
	return slices.IndexFunc(stages, func(s stage) bool { return isAmong(s.packages, name) })
}

func isPure(name string) bool {
	return stageOf(name) >= 0 && stages[stageOf(name)].isPure || isAmong(alsoPure, name)
}

// objection says why a package may not import a path, or is empty.
func objection(name, importPath string) string {
	imported, isOurs := strings.CutPrefix(importPath, "pvelens/")
	exact, isExact := importsOnly[name]
	switch {
	case imported == "unsafe":
		return "no package does"
	case (name == "allowlist" || name == "cmd/pvelens-gate") && strings.Contains(imported, "."):
		return "it uses only the standard library"
	case isPure(name) && isAmong(impure, imported):
		return "it is pure"
	case strings.HasPrefix(imported, "golang.org/x/crypto/ssh") && name != "transport":
		return "only transport speaks SSH"
	case strings.HasPrefix(imported, "github.com/modelcontextprotocol/") && name != "tools/mcp":
		return "only tools/mcp speaks MCP"
	case !isOurs:
		return ""
	case isExact && !isAmong(exact, imported):
		return "see importsOnly"
	case isAmong(neverImports[name], imported):
		return "see neverImports"
	case isAmong("tools/collect/", name) && imported == "tools/judge" && !isAmong(judgingCollectors, path.Base(name)):
		return "see judgingCollectors"
	case stageOf(imported) > stageOf(name):
		return "that is of a later stage"
	case isAmong(frontEnds, name) && strings.HasPrefix(imported, "tools/collect/") && imported != "tools/collect/addressbook": // whose types init asks about
		return "a front end collects nothing itself"
	case isAmong(topics, name) && isAmong(topics, imported) && imported != topics+"lookup" && topicImports[path.Base(name)+" "+path.Base(imported)] == "":
		return "topicImports has no reason"
	}
	for restricted, importers := range importedOnlyBy {
		if isAmong(restricted, imported) && !isAmong(importers, name) {
			return "see importedOnlyBy"
		}
	}
	return ""
}

// Every package has a stage, so none depends on a later one through another package either.
func TestImportsFollowTheLayout(t *testing.T) {
	unused := maps.Clone(topicImports)
	for _, p := range packages(t) {
		name := relative(p.ImportPath)
		if stageOf(name) < 0 {
			t.Errorf("%s belongs to no stage", name)
			continue
		}
		for _, i := range p.Imports {
			if why := objection(name, i); why != "" {
				t.Errorf("%s may not import %s: %s", name, i, why)
			}
			if isAmong(topics, name) && isAmong(topics, relative(i)) {
				delete(unused, path.Base(name)+" "+path.Base(i))
			}
		}
	}
	for pair := range unused {
		t.Errorf("topicImports has %q, which is no import", pair)
	}
}

func TestTheLayoutRefusesImports(t *testing.T) {
	for _, pair := range []string{
		"allowlist pvelens/tools/desktop", "allowlist golang.org/x/text", "transport pvelens/tools/show", "cmd/pvelens-gate pvelens/profiles",
		"tools/parse/new os", "tools/model/new net/http", "tools/parse/new pvelens/tools/model",
		"tools/judge pvelens/tools/collect", "tools/diagnosis pvelens/tools/collect", "tools/answer/conclusion os",
		"tools/collect/new pvelens/transport", "tools/collect/new pvelens/tools/answer/scan", "tools/collect golang.org/x/crypto/ssh",
		"tools/web github.com/modelcontextprotocol/go-sdk/mcp", "tools/web pvelens/tools/mcp", "tools/web pvelens/tools/collect",
		"tools/toolkit pvelens/tools/topics/why", "tools/notify pvelens/tools/topics/why", "cmd/pvelens pvelens/tools/collect/survey",
		"tools/topics/storage pvelens/tools/topics/nodes", "tools/topics/nodes pvelens/fixtures", "tools unsafe",
		"tools/session pvelens/tools/collect/inventory", "tools/session pvelens/tools/judge", "tools/collect/docker pvelens/transport",
		"tools/collect pvelens/tools/judge", "tools/collect/docker pvelens/tools/judge", "tools/web pvelens/tools/session",
	} {
		if name, imported, _ := strings.Cut(pair, " "); stageOf(name) < 0 || objection(name, imported) == "" {
			t.Errorf("%s may import %s, or has no stage", name, imported)
		}
	}
}

func onlyForTests(importPath string) bool {
	return strings.HasPrefix(importPath, "pvelens/tools/tests/")
}

func TestBinariesHoldNoTestSupport(t *testing.T) {
	for _, p := range packages(t) {
		if !strings.HasPrefix(p.ImportPath, "pvelens/cmd/") {
			continue
		}
		for _, dependency := range p.Deps {
			if onlyForTests(dependency) || dependency == "pvelens/fixtures/scenarios" {
				t.Errorf("%s depends on %s", p.ImportPath, dependency)
			}
		}
	}
}

// oneFile says where an import or a call may stand at all.
var oneFile = map[string][]string{
	`"os/exec"`:      {"profiles/openssh.go", "cmd/pvelens/browser.go", "cmd/pvelens/service_start.go", "transport/proxycommand.go", "cmd/pvelens-gate/supervise.go", "fixtures/scenarios/tree.go", "fixtures/scenarios/programs.go", "tools/tests/shelltest/shelltest.go"},
	"syscall.Exec":   {"cmd/pvelens-gate/main.go"},                                                            // the gate starts itself as root
	"os.Rename(":     {"profiles/replacefile.go", "transport/auditrotate.go", "cmd/pvelens/service_start.go"}, // the last two move a file aside
	`"oras.land/`:    {"tools/collect/registry/remote.go"},                                                    // which gives it no other way to the network than transport
	"transport.New(": {"cmd/pvelens/env.go", "tools/recording/replay/replay.go"},                              // any other pool would bypass the session
	"ForkExec(":      nil,
	"StartProcess(":  nil,
	`"plugin"`:       nil,
	"unsafe.Pointer": nil,
	"go:linkname":    nil,
	`"github.com/modelcontextprotocol/go-sdk/`: {"tools/mcp/mcp.go", "tools/mcp/drain.go"},
	`"github.com/kevinburke/ssh_config"`:       {"profiles/sshhosts.go"}, // only lists hosts
}

func TestSomeThingsStandInOneFileOnly(t *testing.T) {
	base := root(t)
	for _, p := range packages(t) {
		for _, name := range append(slices.Clone(p.GoFiles), p.IgnoredGoFiles...) {
			path := filepath.Join(p.Dir, name)
			rel, err := filepath.Rel(base, path)
			if err != nil {
				t.Fatal(err)
			}
			text, err := os.ReadFile(path)
			if err != nil {
				t.Fatal(err)
			}
			for word, files := range oneFile {
				if strings.Contains(string(text), word) && !slices.Contains(files, filepath.ToSlash(rel)) {
					t.Errorf("%s holds %s", rel, word)
				}
			}
			if isPure(relative(p.ImportPath)) && strings.Contains(string(text), "time.Now(") {
				t.Errorf("%s reads the clock", rel)
			}
			if strings.HasPrefix(p.ImportPath, "pvelens/tools") && strings.Contains(string(text), "fmt.Print") {
				t.Errorf("%s prints: standard output is the protocol", rel)
			}
		}
	}
}

// show.TableOf matches its functions to a string of columns by position, which is safe only for one.
func TestComputedColumnsAreDeclared(t *testing.T) {
	positions := gotoken.NewFileSet()
	for _, p := range packages(t) {
		for _, name := range p.GoFiles {
			path := filepath.Join(p.Dir, name)
			if text, _ := os.ReadFile(path); !strings.Contains(string(text), "show.TableOf(") || p.ImportPath == "pvelens/tools/model/column" {
				continue
			}
			file, err := parser.ParseFile(positions, path, nil, parser.SkipObjectResolution)
			if err != nil {
				t.Fatal(err)
			}
			for n := range ast.Preorder(file) {
				if call, ok := n.(*ast.CallExpr); ok && types.ExprString(call.Fun) == "show.TableOf" && (len(call.Args) > 4 || call.Ellipsis.IsValid()) {
					t.Errorf("%s: use column.Table for several computed columns", positions.Position(call.Pos()))
				}
			}
		}
	}
}

func TestTopLevelHoldsWhatTheLayoutNames(t *testing.T) {
	entries, err := os.ReadDir(root(t))
	if err != nil {
		t.Fatal(err)
	}
	want := strings.Fields("cmd docs transport allowlist tools profiles fixtures go.mod go.sum Justfile README.md SECURITY.md LICENSE CHANGELOG.md")
	want = append(want, "pvelens", "pvelens-gate", "dist") // what the recipes build and git ignores
	for _, e := range entries {
		if !strings.HasPrefix(e.Name(), ".") && !slices.Contains(want, e.Name()) {
			t.Errorf("%s does not belong at the top level", e.Name())
		}
	}
}
