package main

import (
	"bytes"
	"context"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"pvelens/fixtures"
	"pvelens/fixtures/testdata/testbed"
	"pvelens/tools/session"
	"pvelens/tools/tests/collecttest"
)

// TestTheDoor asks over HTTP what is asked elsewhere, with tokens that the program made.
func TestTheDoor(t *testing.T) {
	env := collecttest.Replay(t, fixtures.Heimlabor(), fixtures.Options{})
	backend, err := env.Open("")
	if err != nil {
		t.Fatal(err)
	}
	home := testHome(t)
	app1 := func(out, errs io.Writer) *app {
		return &app{stdio: stdio{out: out, err: errs}, profile: "test", backends: map[string]*session.Backend{"test": backend}, getenv: func(name string) string {
			return map[string]string{"PVELENS_HOME": home, "XDG_STATE_HOME": home}[name]
		}}
	}
	if err := command(t, app1(io.Discard, io.Discard), "serve", "--http", "127.0.0.1:0"); err == nil || !strings.Contains(session.AsError(err).Hint, "pvelens token") {
		t.Errorf("served although nobody has a token: %v", err)
	}
	tokens := map[string]string{}
	for _, scope := range []string{"read", "page", "metrics"} {
		var out bytes.Buffer
		if err := command(t, app1(&out, io.Discard), "token", "who-may-"+scope, scope); err != nil {
			t.Fatal(err)
		}
		tokens[scope] = strings.TrimSpace(out.String())
	}
	if info, err := os.Stat(filepath.Join(home, "http.toml")); err != nil || !testbed.HasMode(info, 0o600) {
		t.Errorf("the tokens' file: %v, %v", info.Mode(), err)
	}
	if err := command(t, app1(io.Discard, io.Discard), "token", "who-may-read", "page"); err == nil {
		t.Error("a name got a second token")
	}

	ctx, end := context.WithCancel(t.Context())
	said, saying := io.Pipe()
	ended := make(chan error, 1)
	go func() { ended <- app1(io.Discard, saying).runServer(ctx, serveOptions{listen: "127.0.0.1:0"}) }()
	address := ""
	for text := make([]byte, 500); address == ""; {
		n, err := said.Read(text)
		if err != nil {
			t.Fatal(err)
		}
		if _, at, ok := strings.Cut(string(text[:n]), "listens on "); ok {
			address = "http://" + strings.TrimSpace(at)
		}
	}
	go func() { _, _ = io.Copy(io.Discard, said) }()
	ask := func(scope, method, path, body, want string) {
		t.Helper()
		r, err := http.NewRequestWithContext(ctx, method, address+path, strings.NewReader(body))
		if err != nil {
			t.Fatal(err)
		}
		r.SetBasicAuth("anybody", tokens[scope])
		r.Header.Set("Content-Type", "application/json")
		r.Header.Set("Accept", "application/json, text/event-stream")
		answer, err := http.DefaultClient.Do(r)
		if err != nil {
			t.Fatal(err)
		}
		defer answer.Body.Close()
		if text, _ := io.ReadAll(answer.Body); !strings.Contains(string(text), want) {
			t.Errorf("%s: %s, without %s:\n%.500s", path, answer.Status, want, text)
		}
	}
	ask("read", http.MethodGet, "/api/get_guest_config?guest=102", "", `"name":"immich"`)
	ask("read", http.MethodPost, "/api/get_guest_config", `{"guest":102}`, `"name":"immich"`)
	ask("read", http.MethodGet, "/api/get_guest_config?guest=999", "", `{"error":{"code":"NOT_FOUND"`)
	ask("read", http.MethodPost, "/mcp", `{"jsonrpc":"2.0","id":1,"method":"tools/call","params":{"name":"list_nodes","arguments":{}}}`, `"structuredContent"`)
	ask("metrics", http.MethodGet, "/metrics", "", "\npvelens_up{profile=\""+backend.Profile.Name+"\"} 1\n")
	ask("page", http.MethodGet, "/", "", "immich")
	http.DefaultClient.CloseIdleConnections()
	end()
	if err := <-ended; err != nil {
		t.Error(err)
	}
	asked := map[string]string{}
	for _, l := range collecttest.AuditLines(t, env) {
		asked[l.Tool] = l.Client
	}
	if asked["get_guest_config"] != "who-may-read" || asked["list_nodes"] != "who-may-read" || asked["report"] != "the page" {
		t.Errorf("the audit log names %v", asked)
	}
}
