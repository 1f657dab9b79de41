package main

import (
	"bytes"
	"crypto/sha256"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"net/http"
	"os"
	"regexp"
	"strings"
	"testing"
)

// inbox is a receiver that is not named in the environment.
func (c *computer) inbox() *receiver {
	rc := c.receiver()
	delete(c.env, "PVELENS_WEBHOOK")
	delete(c.env, "PVELENS_SWITCH")
	return rc
}

// pipe runs the program with some standard input.
func (c *computer) pipe(input string, args ...string) (int, string) {
	var out bytes.Buffer
	code := run(c.t.Context(), args, stdio{strings.NewReader(input), &out, &out}, func(name string) string { return c.env[name] })
	return code, out.String()
}

func TestInitSetsUpTheMonitorFromFlags(t *testing.T) {
	c := newComputer(t, watchedProfile, true)
	inbox := c.inbox()
	c.env["PVELENS_SWITCH"] = inbox.url + "/s3cret-ping"
	code, out := c.pipe("webhook="+inbox.url+"/s3cret\n", "init", "--probe", "--notify", "-", "--share", "names", "--http", ":8765", "--service")
	if got := inbox.take(); code != exitOK || got != "success: Test notification; ping" || strings.Contains(out, "s3cret") {
		t.Fatalf("exit status %d, received %q:\n%s", code, got, out)
	}
	if got := c.get("profiles.toml"); got != watchedProfile+"probe = true\nshare = \"names\"\nnotify = \"~/notify\"\n" {
		t.Errorf("the profile is:\n%s", got)
	}
	c.wantCalls("systemctl daemon-reload", "systemctl restart "+monitorUnit, "systemctl is-active "+monitorUnit, "systemctl enable "+monitorUnit)
	assertContainsAll(t, c.get(c.unitDir+monitorUnit), " serve --http :8765 --watch 1h --profile home\n", "WantedBy=multi-user.target")
	for _, secret := range []string{"notify", "http.toml", "page.key"} {
		if info, err := os.Stat(c.path(secret)); err != nil || info.Mode().Perm() != 0o600 {
			t.Errorf("%s: %v, %v", secret, info, err)
		}
	}
	delete(c.env, "PVELENS_SWITCH")
	if c.run("watch", "--test"); len(inbox.received) != 2 {
		t.Errorf("the saved targets received %q", inbox.take())
	}

	files := func() string {
		return c.get("profiles.toml") + c.get("notify") + c.get("http.toml") + c.get("page.crt") + c.get(c.unitDir+monitorUnit)
	}
	before := files()
	c.run("init", "--notify", "webhook="+inbox.url+"/s3cret", "--http", ":8765")
	assertContainsAll(t, c.run("init", "--service"), "Page:      Unchanged", "pvelens init --service --http :8765")
	if files() != before {
		t.Errorf("a second run has changed the files to:\n%s", files())
	}

	c.serve("--profile", demoName)
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM([]byte(c.get("page.crt")))
	client := &http.Client{Transport: &http.Transport{TLSClientConfig: &tls.Config{RootCAs: roots}, DisableKeepAlives: true}}
	token := regexp.MustCompile(`Page: +https://\S+:8765\nToken: +(\S+)`).FindStringSubmatch(out)
	if token == nil {
		t.Fatalf("no address and token in:\n%s", out)
	}
	response, err := client.Get(strings.Replace(c.url, "http://", "https://phone:"+token[1]+"@", 1) + "/missing")
	if err != nil {
		t.Fatal(err)
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusNotFound { // 401 without the token
		t.Errorf("status %d", response.StatusCode)
	}
	assertContainsAll(t, strings.Join(strings.Fields(out), " "), fmt.Sprintf("% X", sha256.Sum256(response.TLS.PeerCertificates[0].Raw)))
}

func TestInitChangesNothingForBadFlagsOrAFailedTest(t *testing.T) {
	c := newComputer(t, watchedProfile, true)
	inbox := c.inbox()
	inbox.failing.Store(true)
	for flags, want := range map[string]string{
		"--probe --notify " + inbox.url + "/flaky": "KIND=URL",
		"--notify webhook=" + inbox.url + "/flaky": "403",
		"--probe --notify -":                       "standard input",
		"--probe --device nas.lan":                 `"nas.lan" needs http://`,
		"--device dns://10.20.0.2":                 "add --probe",
		"--probe --share all":                      "names or codes",
		"--probe --http 8765":                      "needs a port",
		"--probe --user admin":                     "only --identity-file",
		"--probe --profile office":                 "no profile",
		"--probe -i missing":                       "identity file",
	} {
		code, out := c.pipe("", strings.Fields("init --service "+flags)...)
		if code == exitOK || !strings.Contains(out, want) || strings.Contains(out, "flaky") || c.get("profiles.toml") != watchedProfile || c.get("notify") != "" {
			t.Errorf("%s: exit status %d: %s", flags, code, out)
		}
	}
	c.wantCalls()
}

func TestInitLetsTheOwnerCorrectATarget(t *testing.T) {
	c := newComputer(t, watchedProfile, false)
	inbox := c.inbox()
	inbox.failing.Store(true)
	c.connectTo(usualHomelab(t))
	screen := c.converse("init", noRange, "n", "n", withMonitor, // after logs and probing
		"nonsense", inbox.url+"/flaky", "webhook", "webhook="+inbox.url+"/lost", "n", inbox.url+"/hook", "wehbook", "webhook", "ye s", "y",
		"y") // the service and its page
	assertContainsAll(t, screen, "Not saved: invalid URL", "403 Forbidden", "Sent to webhook", "The monitor is running", "Probing is off", "Page:      https://")
	if got := c.get("notify"); got != "PVELENS_WEBHOOK="+inbox.url+"/hook\n" {
		t.Errorf("the notify file is:\n%s", got)
	}
	assertContainsAll(t, c.get("profiles.toml"), `share = "names"`)
	assertContainsAll(t, c.get(c.unitDir+monitorUnit), "--http :8765")
}

// Enter must not widen what an earlier setup shares, or switch its HTTP clients to TLS.
func TestInitKeepsEarlierChoices(t *testing.T) {
	const profile = watchedProfile + "probe = true\nnotify = '~/targets'\n"
	c := newComputer(t, profile, false)
	c.write("targets", "PVELENS_WEBHOOK="+c.inbox().url+"\n")
	c.run("token", "prometheus", "metrics")
	settings := c.get("http.toml")
	c.connectTo(usualHomelab(t))
	assertContainsAll(t, c.converse("init", noRange, "", "webhook="+c.inbox().url, "", "y"), "without names", "Page:      http://127.0.0.1:8765")
	if c.get("profiles.toml") != profile || !strings.HasPrefix(c.get("http.toml"), settings) {
		t.Errorf("the settings are now:\n%s%s", c.get("profiles.toml"), c.get("http.toml"))
	}
	os.Remove(c.path("bin/calls"))
	assertContainsAll(t, c.converse("init", noRange, "", "", "n"), "init --service --http 127.0.0.1:8765")
	c.wantCalls()
}

func TestInitStartsNoServiceWhoseKeyNeedsTheAgent(t *testing.T) {
	l := initLab(t, "")
	l.put("ssh_config", fmt.Sprintf("Host *\n HostName 127.0.0.1\n Port %d\n User %s\n IdentityFile %s\n UserKnownHostsFile %s\n", l.ports["node"], l.user, l.path("locked"), l.path("known")))
	c := newComputer(t, fmt.Sprintf("[profiles.home]\nnodes = ['pve1']\nssh_config = %q\n", l.path("ssh_config")), true)
	c.env["SSH_AUTH_SOCK"] = l.agent()
	code, out := c.pipe("", "init", "--probe", "--service")
	assertContainsAll(t, out, "fails without the SSH agent", fmt.Sprintf("ssh-copy-id -f -i ~/.ssh/pvelens -p %d %s@pve1\n", l.ports["node"], l.user))
	assertContainsAll(t, c.get("profiles.toml"), `permitted_networks = ["10.20.0.0/24","192.168.20.0/24"`, "probe = true")
	if c.wantCalls(); code != exitFailed {
		t.Errorf("exit status %d", code)
	}
	assertContainsAll(t, c.run("init", "-i", l.path("id"), "--service"), "The monitor is running", "Page:      None")
}
