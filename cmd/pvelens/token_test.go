package main

import (
	"bufio"
	"bytes"
	"context"
	"io"
	"maps"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"pvelens/fixtures"
	"pvelens/profiles"
	"pvelens/tools/session"
	"pvelens/tools/tests/collecttest"
)

// An installation is a configuration and state directory whose profiles reach a simulated
// cluster.
type installation struct {
	t        *testing.T
	dir      string
	env      map[string]string
	backends map[string]*session.Backend
	url      string // of the HTTP server
}

func newInstallation(t *testing.T, config string) *installation {
	t.Helper()
	dir := t.TempDir()
	in := &installation{t: t, dir: dir, backends: map[string]*session.Backend{}}
	in.env = map[string]string{"HOME": dir, "PVELENS_HOME": dir, "XDG_STATE_HOME": dir}
	in.write("profiles.toml", config)
	return in
}

// simulate connects every profile to a scenario instead of SSH.
func (in *installation) simulate(s fixtures.Scenario) *installation {
	return in.simulateWith(s, fixtures.Options{})
}

func (in *installation) simulateWith(s fixtures.Scenario, options fixtures.Options) *installation {
	in.t.Helper()
	cfg, err := profiles.Load(filepath.Join(in.dir, "profiles.toml"))
	if err != nil {
		in.t.Fatal(err)
	}
	for name, p := range cfg.Profiles {
		b, err := collecttest.Replay(in.t, s, options).Open("")
		if err != nil {
			in.t.Fatal(err)
		}
		b.Source = ""
		b.History = in.app(io.Discard).historyPath(name)
		b.Profile.Name = name
		b.Profile.Without = p.Without
		b.Profile.Notify = p.Notify
		in.backends[name] = b
	}
	return in
}

func (in *installation) write(name, text string) {
	in.t.Helper()
	if err := os.WriteFile(filepath.Join(in.dir, name), []byte(text), 0o600); err != nil {
		in.t.Fatal(err)
	}
}

func (in *installation) app(out io.Writer) *app {
	return &app{stdio: stdio{out: out, err: out}, backends: maps.Clone(in.backends), getenv: func(name string) string { return in.env[name] }}
}

func (in *installation) execute(ctx context.Context, out io.Writer, args ...string) error {
	a := in.app(out)
	defer a.shutdown()
	root := a.root()
	root.SetArgs(args)
	return root.ExecuteContext(ctx)
}

func (in *installation) try(args ...string) (string, error) {
	var out bytes.Buffer
	err := in.execute(in.t.Context(), &out, args...)
	return strings.TrimSpace(out.String()), err
}

func (in *installation) run(args ...string) string {
	in.t.Helper()
	out, err := in.try(args...)
	if err != nil {
		in.t.Fatalf("%s: %v\n%s", args, err, out)
	}
	return out
}

// serve runs the HTTP server until the test ends.
func (in *installation) serve(args ...string) {
	in.t.Helper()
	log, out := io.Pipe()
	done := make(chan struct{})
	go func() {
		defer close(done)
		out.CloseWithError(in.execute(in.t.Context(), out, append([]string{"serve", "--http", "127.0.0.1:0"}, args...)...))
	}()
	in.t.Cleanup(func() { <-done })
	lines := bufio.NewScanner(log)
	for lines.Scan() {
		if _, address, ok := strings.Cut(lines.Text(), "listens on "); ok {
			in.url = "http://" + address
			go io.Copy(io.Discard, log)
			return
		}
	}
	in.t.Fatal(lines.Err())
}

// expect sends a GET request, or a POST if there is a body, and checks the response.
func (in *installation) expect(token, path, body string, status int, want string) string {
	in.t.Helper()
	method := http.MethodGet
	if body != "" {
		method = http.MethodPost
	}
	r, _ := http.NewRequest(method, in.url+path, strings.NewReader(body))
	r.Header.Set("Authorization", "Bearer "+token)
	r.Header.Set("Content-Type", "application/json")
	r.Header.Set("Accept", "application/json, text/event-stream")
	response, err := http.DefaultClient.Do(r)
	if err != nil {
		in.t.Fatal(err)
	}
	defer response.Body.Close()
	text, _ := io.ReadAll(response.Body)
	if response.StatusCode != status || !strings.Contains(string(text), want) {
		in.t.Errorf("%s %s: want %d with %s, got %s\n%.500s", path, body, status, want, response.Status, text)
	}
	return string(text)
}

const oneProfile = "[profiles.lab]\nnodes = [\"pve1\"]\n"

func TestTokensAndProfilesLimitAccess(t *testing.T) {
	in := newInstallation(t, `default = "family"
[profiles.family]
nodes = ["pve1"]
[profiles.work]
nodes = ["pve1"]
without = ["list_guests", "list_snapshots"]
`).simulate(fixtures.Homelab())
	all := in.run("token", "all", "read", "page", "metrics")
	work := in.run("token", "--profile", "work", "w", "read", "page", "metrics")
	if _, err := in.try("token", "--profile", "wrok", "x", "read"); err == nil {
		t.Error("created a token for an unknown profile")
	}
	in.serve()
	rpc := func(method, params string) string {
		return `{"jsonrpc":"2.0","id":1,"method":"` + method + `","params":` + params + `}`
	}

	in.expect(all, "/api/list_guests", "", 200, `"profile":"family"`)
	for _, tool := range []string{"list_guests", "list_snapshots"} {
		in.expect(all, "/api/"+tool+"?profile=work", "", 403, "disabled in profile work")
		in.expect(all, "/mcp", rpc("tools/call", `{"name":"`+tool+`","arguments":{"profile":" work "}}`), 200, "disabled in profile work")
	}
	in.expect(all, "/metrics?profile=work", "", 200, `pvelens_up{profile="work"} 1`)
	in.expect(all, "/?profile=work", "", 200, " work</title>")
	in.expect(all, "/?profile=other", "", 404, "other")

	in.expect(work, "/api/list_nodes", "", 200, `"profile":"work"`)
	in.expect(work, "/summary.json", "", 200, `"profile":"work","status":"critical"`)
	in.expect(work, "/api/list_guests", "", 404, "unknown tool")
	for _, path := range []string{"/", "/metrics", "/summary.json", "/api/list_nodes"} {
		in.expect(work, path+"?profile=family", "", 403, "may not use profile")
	}
	in.expect(work, "/mcp", rpc("tools/call", `{"name":"list_nodes","arguments":{"profile":"family"}}`), 200, "may not use profile")
	in.expect(work, "/api/capabilities", "", 200, `"profiles":["work"]`)
	in.expect(work, "/mcp", rpc("completion/complete", `{"ref":{"type":"ref/prompt","name":"sunday_check"},"argument":{"name":"profile","value":""}}`), 200, `"values":["work"]`)
}

func TestTokenChangesNeedNoRestart(t *testing.T) {
	in := newInstallation(t, oneProfile)
	in.write("http.toml", "\ufeffnames = [\"lens.example.org\"]\r\n")
	first := in.run("token", "first", "read")
	in.serve()
	in.expect(first, "/openapi.json", "", 200, "list_nodes")
	in.run("token", "revoke", "first")
	in.expect(first, "/openapi.json", "", 401, "invalid token")

	second := in.run("token", "second", "read", "--profile", "lab")
	in.expect(second, "/openapi.json", "", 200, "list_nodes")
	if got := in.run("token", "list", "--json"); got != `{"tokens":[{"name":"second","scopes":["read"],"profiles":["lab"]}]}` {
		t.Error(got)
	}
	if _, err := in.try("token", "revoke", "secnod"); err == nil || !strings.Contains(session.AsError(err).Hint, "second") {
		t.Errorf("revoking a misspelled name: %v", err)
	}
	in.write("http.toml", "[tokens.")
	in.expect(second, "/openapi.json", "", 503, "cannot be loaded")
}
