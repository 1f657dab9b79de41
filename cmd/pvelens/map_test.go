package main

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"pvelens/fixtures/testdata/testbed"
	"pvelens/tools/desktop"
	"pvelens/tools/web"
)

func TestMapSavesAPrivateFile(t *testing.T) {
	t.Parallel()
	in := newInstallation(t, oneProfile)
	path := in.run("map", "--profile", "demo")
	if err := os.Chmod(path, 0o644); err != nil {
		t.Fatal(err)
	}
	var again struct{ Path string }
	if err := json.Unmarshal([]byte(in.run("map", "--profile", "demo", "--json")), &again); err != nil || again.Path != path {
		t.Fatal(again, err)
	}
	for name, mode := range map[string]os.FileMode{path: 0o600, filepath.Dir(path): 0o700} {
		if info, err := os.Stat(name); err != nil || !testbed.HasMode(info, mode) {
			t.Errorf("%s does not have mode %o: %v", name, mode, err)
		}
	}
	page, _ := os.ReadFile(path)
	for _, want := range []string{`<figure id="map"`, `class="reserved" title="server of storage pbs"`, `class="guest" title="immich"`, "</html>"} {
		if !strings.Contains(string(page), want) {
			t.Errorf("the page lacks %s", want)
		}
	}
}

func TestOnlyADesktopOpensTheMap(t *testing.T) {
	for _, c := range []struct {
		system         desktop.System
		variable, want string
	}{
		{desktop.Linux, "", ""}, {desktop.Linux, "DISPLAY", "xdg-open"}, {desktop.Linux, "WAYLAND_DISPLAY", "xdg-open"},
		{desktop.MacOS, "", "open"}, {desktop.MacOS, "SSH_CONNECTION", ""},
		{desktop.Windows, "", "rundll32 url.dll,FileProtocolHandler"}, {desktop.Windows, "SSH_CONNECTION", ""},
	} {
		env := map[string]string{c.variable: "set"}
		if got := strings.Join(openerOf(c.system, func(name string) string { return env[name] }), " "); got != c.want {
			t.Errorf("%v: got %q", c, got)
		}
	}
}

func TestServerSaysHowToOpenThePage(t *testing.T) {
	for _, c := range []struct {
		settings      web.Settings
		address, want string
	}{
		{web.Settings{}, "[::1]:8765", " http://[::1]:8765/\n"},
		{web.Settings{Cert: "page.crt"}, "192.0.2.1:8765", " https://192.0.2.1:8765/\n"},
		{web.Settings{Names: []string{"lens.example.org"}}, "192.0.2.1:8765", " https://lens.example.org/\n"},
		{web.Settings{Tokens: map[string]*web.Token{"browser": {Token: "secret"}}}, "127.0.0.1:80", "pvelens token browser2 page\n"},
	} {
		if got := new(app).pageAdvice(&c.settings, c.address); !strings.Contains(got, c.want) || strings.Contains(got, "secret") {
			t.Errorf("no %q in %s", c.want, got)
		}
	}
}
