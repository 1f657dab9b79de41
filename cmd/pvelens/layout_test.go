package main

import (
	"encoding/json"
	"io"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"pvelens/tools/show"
)

type goPackage struct {
	ImportPath, Dir string
	GoFiles         []string
	Imports, Deps   []string
	IgnoredGoFiles  []string
}

// packages are the module's packages with the imports of their non-test files.
func packages(t *testing.T) []goPackage {
	t.Helper()
	cmd := exec.Command("go", "list", "-json=ImportPath,Dir,GoFiles,Imports,Deps,IgnoredGoFiles", "pvelens/...")
	cmd.Dir = root(t)
	cmd.Env = append(os.Environ(), "GOOS=linux")
	out, err := cmd.Output()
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

// mayImport says which of our packages each one may import.
var mayImport = map[string][]string{
	"pvelens/allowlist":          {},
	"pvelens/profiles":           {"pvelens/tools/desktop", "pvelens/tools/userinput"},
	"pvelens/transport":          {"pvelens/allowlist", "pvelens/profiles", "pvelens/tools/desktop"},
	"pvelens/tools/parse":        {"pvelens/allowlist"},
	"pvelens/tools/show":         {"pvelens/tools/userinput"},
	"pvelens/tools/estate":       {"pvelens/tools/parse", "pvelens/tools/show"},
	"pvelens/tools/desktop":      {},
	"pvelens/tools/judge":        {"pvelens/tools/desktop", "pvelens/tools/estate", "pvelens/tools/parse", "pvelens/tools/show", "pvelens/allowlist"},
	"pvelens/tools/ask":          {"pvelens/allowlist", "pvelens/profiles", "pvelens/transport", "pvelens/tools/estate", "pvelens/tools/parse", "pvelens/tools/show", "pvelens/tools/userinput"},
	"pvelens/tools":              {"pvelens/allowlist", "pvelens/profiles", "pvelens/transport", "pvelens/tools/ask", "pvelens/tools/desktop", "pvelens/tools/history", "pvelens/tools/judge", "pvelens/tools/estate", "pvelens/tools/parse", "pvelens/tools/show", "pvelens/tools/addressbook", "pvelens/tools/scan", "pvelens/tools/userinput"},
	"pvelens/tools/history":      {"pvelens/tools/judge", "pvelens/tools/estate", "pvelens/tools/show"},
	"pvelens/tools/notify":       {"pvelens/tools/desktop", "pvelens/tools/estate", "pvelens/tools/history", "pvelens/tools/judge", "pvelens/tools/show", "pvelens/tools/userinput"},
	"pvelens/tools/mcp":          {"pvelens/tools", "pvelens/tools/ask", "pvelens/tools/judge", "pvelens/tools/show"},
	"pvelens/tools/web":          {"pvelens/tools", "pvelens/tools/judge", "pvelens/tools/estate", "pvelens/tools/show", "pvelens/tools/userinput"},
	"pvelens/tools/ask/replay":   {"pvelens/allowlist", "pvelens/fixtures", "pvelens/profiles", "pvelens/tools/ask", "pvelens/tools/show", "pvelens/transport"},
	"pvelens/tools/ask/asktest":  {"pvelens/allowlist", "pvelens/fixtures", "pvelens/profiles", "pvelens/tools/ask", "pvelens/tools/ask/replay", "pvelens/transport"},
	"pvelens/fixtures":           {"pvelens/allowlist", "pvelens/tools/recording"},
	"pvelens/fixtures/scenarios": {"pvelens/allowlist", "pvelens/fixtures"},
	"pvelens/tools/addressbook":  {"pvelens/tools/ask", "pvelens/tools/estate", "pvelens/tools/judge", "pvelens/tools/parse", "pvelens/tools/show"},
	"pvelens/tools/recording":    {"pvelens/allowlist", "pvelens/tools/parse", "pvelens/tools/show"},
	"pvelens/tools/scan":         {"pvelens/tools/ask", "pvelens/tools/estate", "pvelens/tools/history", "pvelens/tools/judge", "pvelens/tools/parse", "pvelens/tools/show", "pvelens/tools/userinput"},
	"pvelens/tools/userinput":    {},
	"pvelens/cmd/pvelens-gate":   {"pvelens/allowlist"},
}

// mayImportInternal is mayImport for the packages under tools/internal. Paths are relative to
// tools, and an imported internal package is named without its stage.
var mayImportInternal = map[string]string{
	"decode/busybox":     "",
	"decode/supervisor":  "",
	"decode/groups":      "parse",
	"decode/logscope":    "",
	"decode/logtext":     "show redact containerfiles",
	"decode/cloudflared": "procfs routes",
	"decode/dhcp":        "",
	"decode/machine":     "parse",
	"decode/netfilter":   "procfs",
	"decode/pbsgroups":   "parse",
	"decode/probe":       "",
	"decode/runtimes":    "",
	"decode/procfs":      "parse",
	"decode/redact":      "",
	"decode/reply":       "../allowlist",
	"decode/routes":      "procfs",
	"decode/workload":    "",

	"model/facts":       "estate parse show firewall machine netfilter",
	"model/firewall":    "show parse procfs services",
	"model/imagetags":   "show",
	"model/phrase":      "",
	"model/places":      "estate",
	"model/symptom":     "",
	"model/impact":      "symptom",
	"model/normal":      "routes estate parse show procfs services places",
	"model/servicelist": "estate show userinput procfs services",
	"model/services":    "routes estate parse show procfs runtimes",
	"model/description": "estate parse show topology uptime",
	"model/topology":    "show",
	"model/settings":    "show",
	"model/access":      "parse show settings",
	"model/pveconfig":   "parse show settings",
	"model/sitealert":   "judge show uptime",
	"model/timeline":    "uptime",
	"model/workloads":   "estate parse show procfs services workload",
	"model/tunnels":     "estate show cloudflared procfs routes services",
	"model/uptime":      "tunnels parse show probe routes services phrase",

	"model/imageupdates":   "../allowlist estate parse show imagetags services",
	"model/dockersettings": "../allowlist show settings",
	"model/composefile":    "estate parse show dockersettings routes runtimes settings",

	"decode/containerfiles": "",
	"model/containerstates": "estate parse show containerfiles runtimes",

	"collect/baseline":     "ask history show normal services survey statefile",
	"collect/deps":         "../profiles ask estate parse show baseline services topology",
	"collect/forwarding":   "ask parse netfilter",
	"collect/glance":       "ask procfs services survey",
	"collect/guestupdates": "ask estate judge parse show",
	"collect/hop":          "ask estate parse show baseline forwarding netfilter normal procfs services survey",
	"collect/locate":       "supervisor baseline normal routes sites procfs ask estate parse show userinput services survey uptime phrase runtimes",
	"collect/inspect":      "ask estate parse show busybox facts firewall forwarding machine netfilter survey",
	"collect/logread":      "../allowlist ask estate history parse show baseline locate logtext runtimes services statefile",
	"collect/overtime":     "../profiles ask show",
	"collect/pvesettings":  "../allowlist ask estate parse show access locate pveconfig settings",
	"collect/recent":       "supervisor ask parse show services treesearch",
	"collect/registry":     "../allowlist ../transport history imagetags statefile",
	"collect/routine":      "impact ../allowlist ask estate history judge parse show baseline services survey",
	"collect/sitecheck":    "../profiles ask estate history judge parse show baseline deps overtime probe procfs routes routine services sites survey tunnels uptime statefile sitealert places",
	"collect/sitelog":      "history show timeline statefile",
	"collect/statefile":    "../profiles",
	"collect/sites":        "baseline cloudflared tunnels ask estate parse show procfs routes services",
	"collect/workloadread": "../allowlist ask estate parse show groups locate procfs services treesearch workload workloads dockersettings settings composefile routes",
	"collect/treesearch":   "ask estate parse show busybox",
	"collect/survey":       "ask estate judge parse show firewall procfs services",
	"collect/vmssh":        "../profiles ../transport ask parse show",

	"collect/portusers":      "ask estate judge show baseline deps routes services sites survey",
	"collect/guestaddresses": "ask estate history parse show baseline dhcpservers places services statefile survey workloadread",
	"collect/imagecheck":     "../profiles ../transport ask estate show imagetags imageupdates registry runtimes workloadread",
	"collect/dhcpservers":    "ask parse show dhcp procfs services",

	"diagnosis": "estate judge parse show deps hop impact locate logtext probe recent routes services uptime phrase symptom",

	"answer/conclusion": "estate judge show diagnosis evidence impact locate logtext services trace uptime phrase probe routes",
	"answer/evidence":   "estate judge parse show diagnosis impact locate logquote logtext procfs recent routes services trace uptime phrase symptom",
	"answer/logquote":   "ask show diagnosis locate logread logtext routes services trace uptime estate",
	"answer/overview":   "../profiles ask estate judge parse scan show baseline deps description diagnosis guestaddresses inspect locate probe routes servicelist services sitecheck sites topology uptime",
	"answer/trace":      "impact probe routes ask estate judge parse show userinput deps diagnosis hop locate normal procfs services sitecheck sites survey tunnels uptime phrase symptom runtimes",

	"resident": "../profiles ../transport ask estate history judge scan show baseline conclusion diagnosis glance impact locate routine services sitealert sitecheck sitelog sites timeline trace tunnels uptime",

	"shelltest": "../fixtures/testdata/testbed",

	"tests/harness": "../allowlist ../fixtures ../fixtures/scenarios ../fixtures/testdata/testbed . ask ask/asktest history conclusion resident judge parse recording show",
	"tests/cluster": "",
	"tests/effects": "",
	"tests/guests":  "",
	"tests/monitor": "",
	"tests/native":  "",
	"tests/network": "",
	"tests/scale":   "",
	"tests/sweeps":  "",
	"tests/why":     "",
}

// internalImports says which internal packages each of the others may import.
var internalImports = map[string]string{
	"tools/ask":       "containerfiles groups containerstates dhcp cloudflared routes logscope netfilter probe procfs reply busybox machine statefile places runtimes",
	"tools":           "portusers description topology overview guestaddresses pvesettings tunnels resident sitelog timeline conclusion diagnosis evidence impact overtime sitecheck uptime routes sites baseline deps hop guestupdates imagecheck imageupdates locate logquote logread logscope logtext normal procfs recent routine servicelist services survey trace facts inspect machine workloadread workloads sitealert phrase places vmssh settings dockersettings runtimes",
	"tools/estate":    "groups supervisor runtimes",
	"tools/parse":     "runtimes",
	"tools/history":   "impact reply sitealert uptime statefile places",
	"tools/notify":    "uptime statefile",
	"tools/judge":     "description runtimes topology settings facts machine tunnels impact probe routes uptime normal pbsgroups procfs reply servicelist services timeline phrase symptom",
	"tools/scan":      "portusers guestaddresses deps diagnosis hop impact locate trace overtime sitecheck uptime routes sites logread baseline normal pbsgroups pvesettings reply routine services survey",
	"tools/recording": "access",
	"tools/web":       "description uptime logscope servicelist timeline topology",

	"tools/addressbook": "baseline dhcp guestaddresses services survey workloadread",
}

func init() {
	importPath := func(name string) string {
		for internal := range mayImportInternal {
			if name == internal || name == path.Base(internal) {
				return "pvelens/tools/internal/" + internal
			}
		}
		return path.Join("pvelens/tools", name)
	}
	for name, imports := range mayImportInternal {
		mayImport[importPath(name)] = show.Each(strings.Fields(imports), importPath)
	}
	for name, imports := range internalImports {
		mayImport["pvelens/"+name] = append(mayImport["pvelens/"+name], show.Each(strings.Fields(imports), importPath)...)
	}
}

// pure packages get values and give values: they read no file, network or clock.
var pure = []string{
	"pvelens/tools/internal/decode/containerfiles", "pvelens/tools/internal/model/containerstates",
	"pvelens/tools/internal/model/settings", "pvelens/tools/internal/model/access", "pvelens/tools/internal/model/pveconfig",
	"pvelens/tools/internal/model/dockersettings", "pvelens/tools/internal/model/composefile", "pvelens/tools/internal/model/topology", "pvelens/tools/internal/model/description", "pvelens/tools/internal/model/imagetags",
	"pvelens/tools/internal/model/phrase", "pvelens/tools/internal/model/places", "pvelens/tools/internal/model/symptom",
	"pvelens/tools/desktop", "pvelens/tools/userinput", "pvelens/tools/parse", "pvelens/tools/show", "pvelens/tools/estate", "pvelens/tools/judge",
	"pvelens/tools/internal/answer/conclusion", "pvelens/tools/internal/diagnosis", "pvelens/tools/internal/model/firewall", "pvelens/tools/internal/decode/netfilter", "pvelens/tools/internal/model/normal", "pvelens/tools/internal/decode/procfs",
	"pvelens/tools/internal/decode/reply", "pvelens/tools/internal/model/servicelist", "pvelens/tools/internal/model/services",
	"pvelens/tools/internal/decode/busybox", "pvelens/tools/internal/decode/supervisor", "pvelens/tools/internal/decode/groups",
	"pvelens/tools/internal/decode/workload", "pvelens/tools/internal/model/workloads",
	"pvelens/tools/internal/decode/logtext", "pvelens/tools/internal/decode/redact", "pvelens/tools/internal/decode/pbsgroups",
	"pvelens/tools/internal/decode/probe", "pvelens/tools/internal/decode/routes", "pvelens/tools/internal/model/uptime", "pvelens/tools/internal/model/sitealert",
	"pvelens/tools/internal/model/timeline", "pvelens/tools/internal/decode/cloudflared", "pvelens/tools/internal/model/tunnels",
}

func TestImportsFollowTheLayout(t *testing.T) {
	for _, p := range packages(t) {
		allowed, listed := mayImport[p.ImportPath]
		if !listed && p.ImportPath != "pvelens/cmd/pvelens" {
			t.Errorf("%s has no line in the layout", p.ImportPath)
		}
		for _, i := range p.Imports {
			ours := strings.HasPrefix(i, "pvelens/")
			switch {
			case i == "unsafe":
				t.Errorf("%s imports %s", p.ImportPath, i)
			case listed && ours && !slices.Contains(allowed, i):
				t.Errorf("%s imports %s", p.ImportPath, i)
			case p.ImportPath == "pvelens/allowlist" && strings.Contains(i, "."),
				p.ImportPath == "pvelens/cmd/pvelens-gate" && strings.Contains(i, "."):
				t.Errorf("%s imports %s: standard library only", p.ImportPath, i)
			case slices.Contains(pure, p.ImportPath) && (i == "net" || i == "os" || i == "net/http" || i == "os/exec"):
				t.Errorf("%s imports %s: it is pure", p.ImportPath, i)
			case strings.HasPrefix(i, "golang.org/x/crypto/ssh") && p.ImportPath != "pvelens/transport":
				t.Errorf("%s imports %s", p.ImportPath, i)
			case strings.HasPrefix(i, "github.com/modelcontextprotocol/") && p.ImportPath != "pvelens/tools/mcp":
				t.Errorf("%s imports %s", p.ImportPath, i)
			}
		}
	}
}

// stages are the folders of tools/internal, in the order of the data flow.
var stages = []string{"decode", "model", "collect", "diagnosis", "answer", "resident"}

// stageOf returns an index of stages, or -1.
func stageOf(importPath string) int {
	folder, _, _ := strings.Cut(strings.TrimPrefix(importPath, "pvelens/tools/internal/"), "/")
	return slices.Index(stages, folder)
}

func TestNoStageDependsOnALaterOne(t *testing.T) {
	for _, p := range packages(t) {
		stage := stageOf(p.ImportPath)
		if stage < 0 && strings.Contains(p.ImportPath, "/internal/") && !onlyForTests(p.ImportPath) {
			t.Errorf("%s belongs in one of the folders %v", p.ImportPath, stages)
		}
		for _, dependency := range p.Deps {
			if stage >= 0 && strings.HasPrefix(dependency, "pvelens/") && stageOf(dependency) > stage {
				t.Errorf("%s depends on %s, directly or through another package", p.ImportPath, dependency)
			}
		}
	}
}

func onlyForTests(importPath string) bool {
	return importPath == "pvelens/tools/internal/shelltest" || strings.HasPrefix(importPath, "pvelens/tools/internal/tests/")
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
	`"os/exec"`:      {"profiles/openssh.go", "cmd/pvelens/browser.go", "cmd/pvelens/service_start.go", "transport/proxycommand.go", "cmd/pvelens-gate/supervise.go", "fixtures/scenarios/tree.go", "fixtures/scenarios/programs.go", "tools/internal/shelltest/shelltest.go"},
	"syscall.Exec":   {"cmd/pvelens-gate/main.go"},                                                            // the gate starts itself as root
	"os.Rename(":     {"profiles/replacefile.go", "transport/auditrotate.go", "cmd/pvelens/service_start.go"}, // the last two move a file aside
	`"oras.land/`:    {"tools/internal/collect/registry/remote.go"},                                           // which gives it no other way to the network than transport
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
			if slices.Contains(pure, p.ImportPath) && strings.Contains(string(text), "time.Now(") {
				t.Errorf("%s reads the clock", rel)
			}
			if strings.HasPrefix(p.ImportPath, "pvelens/tools") && strings.Contains(string(text), "fmt.Print") {
				t.Errorf("%s prints: standard output is the protocol", rel)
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
