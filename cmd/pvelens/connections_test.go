package main

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"pvelens/tools/show"
)

// waysOut lists the only files whose code may match each pattern.
var waysOut = []struct {
	patterns []*regexp.Regexp
	files    string
}{
	{
		separately(`\.Dial`, `net\.(Resolve\w+Addr|DefaultResolver|Listen(Packet|UDP|IP))`, `\.AF_(INET|PACKET)`, `\.Lookup(Host|IP|NetIP|Addr|CNAME|MX|NS|SRV|TXT)`, `\.SendMail`),
		"transport/addresses.go transport/bind.go transport/dial.go transport/probe.go transport/registry.go transport/system_unix.go transport/system_windows.go tools/notify/addresses.go",
	},
	{
		separately(`http\.(Client|Transport|DefaultClient|DefaultTransport|Get|Head|Post|PostForm)\b`, `httputil`),
		"tools/notify/send.go tools/web/issuer.go " + // the owner's notification targets and OAuth issuer
			"transport/registry.go tools/collect/registry/remote.go", // the second sends through the first
	},
	{separately(`"oras\.land/`), "tools/collect/registry/remote.go"},
	{separately(`ProbeTarget\{`, `\.request\b[\w.]* =`), "transport/probetarget.go"},
	{separately(`\.CheckProbe\(`, `Pool\.(Probe|LookUp)\b`, `pool\.(Probe|LookUp)\b`), "tools/session/prober.go"},
	{separately(`Pool\.Run\(`, `pool\.Run\(`), "tools/session/send.go"},
}

// separately compiles alternatives one by one, since a pattern that begins with a literal is searched for much faster.
func separately(patterns ...string) []*regexp.Regexp { return show.Each(patterns, regexp.MustCompile) }

func TestNothingElseConnects(t *testing.T) {
	for _, p := range packages(t) {
		for _, name := range slices.Concat(p.GoFiles, p.IgnoredGoFiles) {
			if strings.HasSuffix(name, "_test.go") {
				continue
			}
			code, err := os.ReadFile(filepath.Join(p.Dir, name))
			if err != nil {
				t.Fatal(err)
			}
			file := strings.TrimPrefix(p.ImportPath, "pvelens/") + "/" + name
			for _, way := range waysOut {
				for _, pattern := range way.patterns {
					if found := pattern.Find(code); found != nil && !slices.Contains(strings.Fields(way.files), file) {
						t.Errorf("%s uses %s", file, found)
					}
				}
			}
		}
	}
}
