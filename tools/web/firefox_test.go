package web_test

import (
	"bufio"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"testing"
	"time"

	"pvelens/fixtures/testdata/testbed"
)

// A firefox is controlled over its Marionette protocol. It needs [testbed.Isolated], for its fixed
// port and because it calls home.
type firefox struct {
	t    *testing.T
	conn net.Conn
	in   *bufio.Reader
}

func newFirefox(t *testing.T) *firefox {
	home := t.TempDir()
	cmd := exec.Command(testbed.Program(t, "firefox"), "--headless", "--marionette", "--remote-allow-system-access", "--profile", home)
	cmd.Env = append(os.Environ(), "HOME="+home, "MOZ_HEADLESS_WIDTH=1600", "MOZ_HEADLESS_HEIGHT=1200")
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	f := &firefox{t: t}
	testbed.Await(t, "Firefox", func() bool {
		f.conn, _ = net.Dial("tcp", "127.0.0.1:2828")
		return f.conn != nil
	})
	f.in = bufio.NewReader(f.conn)
	f.read() // its greeting
	f.call("WebDriver:NewSession", "{}")
	t.Cleanup(func() {
		f.call("Marionette:Quit", "{}")
		f.conn.Close()
		_ = cmd.Wait()
	})
	f.call("WebDriver:SetWindowRect", `{"width":1600,"height":1200}`)
	return f
}

func (f *firefox) read() []byte {
	_ = f.conn.SetDeadline(time.Now().Add(3 * time.Minute))
	var length int
	_, err := fmt.Fscanf(f.in, "%d:", &length)
	text := make([]byte, length)
	if err == nil {
		_, err = io.ReadFull(f.in, text)
	}
	if err != nil {
		f.t.Fatal(err)
	}
	return text
}

// call returns the value of a command's result.
func (f *firefox) call(command, params string) json.RawMessage {
	f.t.Helper()
	request := fmt.Sprintf(`[0,1,%q,%s]`, command, params)
	fmt.Fprintf(f.conn, "%d:%s", len(request), request)
	var reply [4]json.RawMessage // type, ID, error and result
	if err := json.Unmarshal(f.read(), &reply); err != nil || string(reply[2]) != "null" {
		f.t.Fatalf("%s: %v %s", request, err, reply[2])
	}
	var result struct{ Value json.RawMessage }
	_ = json.Unmarshal(reply[3], &result) // not every command has one
	return result.Value
}

func (f *firefox) eval(expression string) (value string) {
	script, _ := json.Marshal("return (async () => String(await (" + expression + ")))()")
	_ = json.Unmarshal(f.call("WebDriver:ExecuteScript", fmt.Sprintf(`{"script":%s,"args":[]}`, script)), &value)
	return value
}

func (f *firefox) openMap(url string) { f.call("WebDriver:Navigate", fmt.Sprintf(`{"url":%q}`, url)) }

// resize sets the size of the tab, since a window cannot be as narrow as a phone.
func (f *firefox) resize(s screen) {
	f.call("Marionette:SetContext", `{"value":"chrome"}`)
	f.eval(fmt.Sprintf(`gBrowser.selectedBrowser.style.cssText = "width: %dpx; height: %dpx"`, s.width, s.height))
	f.eval(fmt.Sprintf(`Services.prefs.setIntPref("layout.css.prefers-color-scheme.content-override", %d)`, map[string]int{"dark": 0, "light": 1}[s.scheme]))
	f.call("Marionette:SetContext", `{"value":"content"}`)
}

func (f *firefox) stroke(k key) {
	f.call("WebDriver:PerformActions", fmt.Sprintf(`{"actions":[{"type":"key","id":"keyboard","actions":[{"type":"keyDown","value":%q},{"type":"keyUp","value":%[1]q}]}]}`, k.webDriver))
}

func (f *firefox) picture() (png []byte) {
	_ = json.Unmarshal(f.call("WebDriver:TakeScreenshot", `{"full":false}`), &png)
	return png
}
