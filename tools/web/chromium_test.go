package web_test

import (
	"bufio"
	"context"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"time"

	"pvelens/fixtures/testdata/testbed"
)

// chromium returns the command for a headless browser that can reach only this machine.
func chromium(t *testing.T, args ...string) *exec.Cmd {
	testbed.Slow(t)
	path := testbed.Program(t, "chromium")
	ctx, cancel := context.WithTimeout(context.Background(), 10*time.Minute)
	t.Cleanup(cancel)
	cmd := exec.CommandContext(ctx, path, "--headless", "--disable-gpu", "--user-data-dir="+t.TempDir())
	cmd.Args = append(cmd.Args, "--disable-background-networking", "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1")
	if os.Getuid() == 0 {
		cmd.Args = append(cmd.Args, "--no-sandbox")
	}
	cmd.Args = append(cmd.Args, args...)
	return cmd
}

// A tab is controlled over the DevTools protocol. An exception or a breach of the page's policy fails
// the test.
type tab struct {
	t       *testing.T
	in      *os.File
	out     *bufio.Reader
	session string
	lastID  int
}

func newTab(t *testing.T) *tab {
	cmd := chromium(t, "--remote-debugging-pipe", "--hide-scrollbars", "about:blank")
	commands, in, _ := os.Pipe()
	out, replies, _ := os.Pipe()
	cmd.ExtraFiles = []*os.File{commands, replies}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	commands.Close()
	replies.Close()
	t.Cleanup(func() {
		fmt.Fprint(in, `{"id":0,"method":"Browser.close"}`+"\x00")
		_ = cmd.Wait()
		in.Close()
		out.Close()
	})
	b := &tab{t: t, in: in, out: bufio.NewReader(out)}
	target := b.call("Target.createTarget", `{"url":"about:blank"}`).TargetID
	b.session = b.call("Target.attachToTarget", fmt.Sprintf(`{"targetId":%q,"flatten":true}`, target)).SessionID
	b.call("Runtime.enable", "{}")
	b.call("Log.enable", "{}")
	return b
}

type devToolsResult struct {
	TargetID, SessionID string
	Data                []byte
	Result              struct{ Value string }
}

func (b *tab) call(method, params string) devToolsResult {
	b.t.Helper()
	b.lastID++
	fmt.Fprintf(b.in, `{"id":%d,"sessionId":%q,"method":%q,"params":%s}`+"\x00", b.lastID, b.session, method, params)
	for {
		text, err := b.out.ReadBytes(0)
		if err != nil {
			b.t.Fatalf("%s: %v", method, err)
		}
		var message struct {
			ID     int
			Method string
			Result devToolsResult
			Params struct{ Entry struct{ Source string } }
		}
		_ = json.Unmarshal(text[:len(text)-1], &message) // events have other fields
		if message.Method == "Runtime.exceptionThrown" || message.Params.Entry.Source == "security" {
			b.t.Errorf("%s", text)
		}
		if message.ID == b.lastID {
			return message.Result
		}
	}
}

// eval returns the value of an expression as text, or "" if it throws.
func (b *tab) eval(expression string) string {
	b.t.Helper()
	quoted, _ := json.Marshal("(async () => String(await (" + expression + ")))()")
	return b.call("Runtime.evaluate", fmt.Sprintf(`{"expression":%s,"awaitPromise":true}`, quoted)).Result.Value
}

func (b *tab) expect(expression, want string) {
	b.t.Helper()
	if got := b.eval(expression); got != want {
		b.t.Errorf("%s is %q, want %q", expression, got, want)
	}
}

func (b *tab) await(condition string) {
	b.t.Helper()
	testbed.Await(b.t, condition, func() bool { return b.eval("!!("+condition+")") == "true" })
}

func (b *tab) emulate(width int, scheme string) { b.resize(screen{width, 1100, scheme}) }

func (b *tab) resize(s screen) {
	b.call("Emulation.setDeviceMetricsOverride", fmt.Sprintf(`{"width":%d,"height":%d,"deviceScaleFactor":1,"mobile":false}`, s.width, s.height))
	b.call("Emulation.setEmulatedMedia", fmt.Sprintf(`{"features":[{"name":"prefers-color-scheme","value":%q}]}`, s.scheme))
}

func (b *tab) stroke(k key) { b.press(k.name, k.code, k.text) }

func (b *tab) picture() []byte { return b.call("Page.captureScreenshot", "{}").Data }

// screenshot is kept by `go test -artifacts`.
func (b *tab) screenshot(name string) {
	if err := os.WriteFile(filepath.Join(b.t.ArtifactDir(), name+".png"), b.picture(), 0o600); err != nil {
		b.t.Fatal(err)
	}
}
