package main

import (
	"bytes"
	"compress/gzip"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"pvelens/allowlist"
	"pvelens/fixtures"
	"pvelens/fixtures/scenarios"
	"pvelens/fixtures/testdata/samples"
	"pvelens/fixtures/testdata/testbed"
	"pvelens/tools"
	"pvelens/tools/notify"
	"pvelens/tools/session"
	"pvelens/tools/tests/collecttest"
	"pvelens/tools/toolkit"
)

// leaks are secrets inside texts that no pattern on the node can cut: each stands
// after a word in capitals, which must be seen in some answer.
var leaks = []struct {
	form, word string
	where      *regexp.Regexp
	with       string
}{
	{"backups", "NOTES", regexp.MustCompile(`"notes":"[^"]*"`), `"notes":"NOTES https://bob:PLANTED@nas"`},
	{"replication", "REPLICATION", regexp.MustCompile(`"error":"`), `"error":"REPLICATION password=PLANTED `},
	{"storage-reasons", "REASON", regexp.MustCompile(`is not online`), `is not online REASON password=PLANTED`},
	{"lxc-docker-inspect", "VOLUME", regexp.MustCompile(`"error":\[[^]]*\]`), `"error":["VOLUME username=b,password=PLANTED"]`},
}

type leaky struct{ fixtures.Source }

func (s leaky) Answer(c allowlist.Command) (fixtures.Answer, bool) {
	if c.ID() == "state" { // that of the planted files is old, and then little is asked
		return fixtures.HeimlaborPVE1().Answer(c)
	}
	a, ok := s.Source.Answer(c)
	for _, l := range leaks {
		if l.form == c.ID() {
			a.Stdout = l.where.ReplaceAll(a.Stdout, []byte(l.with))
		}
	}
	if c.ID() == "certificate-files" {
		return fixtures.Answer{Exit: 255, Stderr: []byte("STDERR https://bob:PLANTED@pve1:8006 refused\n")}, true
	}
	return a, ok
}

// TestNoPlantedSecretComesOut asks everything of a node full of planted secrets,
// as a person, a program and an MCP client do, and looks for them in all that is
// said, sent and written down, and in the audit log.
func TestNoPlantedSecretComesOut(t *testing.T) {
	testbed.Slow(t)
	root, planted := scenarios.Secrets()
	sc := fixtures.Heimlabor()
	sc.Machines[0].Source = leaky{scenarios.Tree(t, fixtures.HeimlaborClock, fixtures.HeimlaborPVE1(), root)}
	env := collecttest.Replay(t, sc, fixtures.Options{})
	backend, err := env.Open("")
	if err != nil {
		t.Fatal(err)
	}
	home, seen := testHome(t), ""
	backend.Source, backend.History, backend.Profile.Share = "", filepath.Join(home, "looks"), notify.Names // as of a real cluster
	var told bytes.Buffer
	hook := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) { _ = r.Write(&told) }))
	defer hook.Close()
	// says runs one question of the program and searches what it says.
	says := func(what, in string, do func(a *app) error) {
		var out, errs bytes.Buffer
		a := &app{stdio: stdio{in: io.NopCloser(strings.NewReader(in)), out: &out, err: &errs}, profile: "test", backends: map[string]*session.Backend{"test": backend},
			getenv: func(name string) string {
				return map[string]string{"PVELENS_HOME": home, "XDG_STATE_HOME": home, "PVELENS_WEBHOOK": hook.URL}[name]
			}}
		defer a.shutdown()
		if err := do(a); err != nil {
			a.fail(err)
		}
		text := out.String() + errs.String() + told.String()
		told.Reset()
		seen += text
		for _, s := range append(planted, "PLANTED") {
			if i := strings.Index(text, s); i >= 0 {
				t.Errorf("%s: %q comes out: %q", what, s, text[max(0, i-80):min(len(text), i+80)])
			}
		}
	}
	subjects := samples.Heimlabor
	subjects.Address = "192.168.20.101"
	calls := subjects.All()
	for tool, guests := range map[string][]string{ // the others with planted secrets
		"get_guest_config": {"101", "106", "107", "201", "202", "205"}, "diagnose": {"101"}, "guest_health_summary": {"101"},
	} {
		for _, guest := range guests {
			calls = append(calls, subjects.At("pve1", guest).Of(*toolkit.Named(tools.All(), tool))...)
		}
	}
	client := []string{`{"jsonrpc":"2.0","id":1,"method":"initialize","params":{"protocolVersion":"2025-06-18","capabilities":{},"clientInfo":{"name":"t","version":"1"}}}`, `{"jsonrpc":"2.0","method":"notifications/initialized"}`}
	for _, call := range calls {
		client = append(client, fmt.Sprintf(`{"jsonrpc":"2.0","id":%d,"method":"tools/call","params":{"name":%q,"arguments":%s}}`, len(client), call.Tool.Name, call.JSON()))
	}
	for _, call := range append(calls, subjects.OnlyCommands()...) {
		for _, as := range []string{"text", "json"} {
			says(call.String()+" as "+as, "", func(a *app) error {
				a.json = as == "json"
				return a.call(t.Context(), call.Tool, call.Detailed().Arguments, "")
			})
		}
	}
	for format := range exporters {
		says("config-audit as "+format, "", func(a *app) error { return command(t, a, "config-audit", "--format", format) })
	}
	for _, words := range []string{
		"status --why", "guests", "backups", "disks", "updates", "ip 192.168.20.101", "find immich", "reboot pve1", "top", "doctor", "report --html", "report --markdown", "report --json", "watch", "watch --json", "record - 102 --names", "record - 102",
	} {
		says(words, "", func(a *app) error { return command(t, a, strings.Fields(words)...) })
	}
	says("the history", "", func(a *app) error {
		files, err := filepath.Glob(filepath.Join(backend.History, "*.gz"))
		for _, file := range files {
			packed, _ := os.ReadFile(file)
			r, err := gzip.NewReader(bytes.NewReader(packed))
			if err != nil {
				t.Fatal(err)
			}
			_, _ = io.Copy(a.out, r)
		}
		if len(files) == 0 {
			t.Error("nothing was remembered")
		}
		return err
	})
	for _, name := range []string{"get-guest-config", "get-node-capacity"} {
		says("completion of "+name, "", func(a *app) error {
			_ = command(t, a, "containers", "--profile", "test") // which sees the names
			return command(t, a, "__complete", name, "--profile", "test", "")
		})
	}
	says("MCP", strings.Join(client, "\n")+"\n", func(a *app) error { return a.runServer(t.Context(), serveOptions{}) })
	says("the audit log", "", func(a *app) error { return json.NewEncoder(a.out).Encode(collecttest.AuditLines(t, env)) })
	if !strings.Contains(seen, "POST / HTTP") {
		t.Error("nobody was told of news")
	}
	for _, l := range leaks {
		if !strings.Contains(seen, l.word) {
			t.Errorf("%s: its text was in no answer, so this proved nothing of it", l.form)
		}
	}
	if !strings.Contains(seen, "STDERR") {
		t.Error("no error was told")
	}
}

// testHome is a folder of settings with a profile called test.
func testHome(t *testing.T) string {
	t.Helper()
	home := t.TempDir()
	if err := os.WriteFile(filepath.Join(home, "profiles.toml"), []byte("[profiles.test]\nnodes = [\"pve1\"]\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	return home
}

func command(t *testing.T, a *app, args ...string) error {
	root := a.root()
	root.SetArgs(args)
	root.SetOut(a.out)
	root.SetErr(a.err)
	return root.ExecuteContext(t.Context())
}
