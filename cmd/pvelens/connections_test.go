package main

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// waysOut lists the only files whose code may match each pattern.
var waysOut = []struct {
	pattern *regexp.Regexp
	files   string
}{
	{
		regexp.MustCompile(`\.Dial|net\.(Resolve\w+Addr|DefaultResolver|Listen(Packet|UDP|IP))|\.(AF_INET|AF_PACKET)|\.Lookup(Host|IP|NetIP|Addr|CNAME|MX|NS|SRV|TXT)|\.SendMail`),
		"transport/addresses.go transport/bind.go transport/dial.go transport/probe.go transport/registry.go transport/system_unix.go transport/system_windows.go tools/notify/addresses.go",
	},
	{
		regexp.MustCompile(`http\.(Client|Transport|DefaultClient|DefaultTransport|Get|Head|Post|PostForm)\b|httputil`),
		"tools/notify/send.go tools/web/issuer.go " + // the owner's notification targets and OAuth issuer
			"transport/registry.go tools/collect/registry/remote.go", // the second sends through the first
	},
	{regexp.MustCompile(`"oras\.land/`), "tools/collect/registry/remote.go"},
	{regexp.MustCompile(`ProbeTarget\{|\.request\b[\w.]* =`), "transport/probetarget.go"},
	{regexp.MustCompile(`\.CheckProbe\(|[Pp]ool\.(Probe|LookUp)\b`), "tools/session/prober.go"},
	{regexp.MustCompile(`[Pp]ool\.Run\(`), "tools/session/send.go"},
}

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
				if found := way.pattern.Find(code); found != nil && !slices.Contains(strings.Fields(way.files), file) {
					t.Errorf("%s uses %s", file, found)
				}
			}
		}
	}
}
