package main

import (
	"bytes"
	"fmt"
	"net"
	"strings"
	"testing"
)

// initLab starts one node. Its ssh_config sends every other host to a second sshd that
// accepts no key, so that discovery reaches nothing outside the test.
func initLab(t *testing.T, nodeSettings string) *lab {
	l := newLab(t)
	l.serve("node", "LogLevel INFO")
	l.serve("closed", "PubkeyAuthentication no")
	l.put("known", l.known("node", "host")+l.known("closed", "host"))
	l.put("ssh_config", fmt.Sprintf("Host pve1\n%s\nHost *\n HostName 127.0.0.1\n Port %d\n IdentityFile none\n IdentityAgent none\n"+
		" UserKnownHostsFile %s\n GlobalKnownHostsFile none\n", nodeSettings, l.ports["closed"], l.path("known")))
	return l
}

// runInit runs init against the node, and returns its exit status and output.
func (l *lab) runInit(destination string) (int, string) {
	vars := map[string]string{"PVELENS_HOME": l.path("conf"), "XDG_STATE_HOME": l.path("state"), "HOME": l.dir}
	args := []string{"init", destination, "-p", fmt.Sprint(l.ports["node"]), "-i", l.path("id"), "-F", l.path("ssh_config")}
	var out bytes.Buffer
	code := run(l.Context(), args, stdio{out: &out, err: &out}, func(name string) string { return vars[name] })
	return code, out.String()
}

func assertContainsAll(t *testing.T, text string, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if !strings.Contains(text, part) {
			t.Errorf("%q is missing from:\n%s", part, text)
		}
	}
}

func TestInitFindsTheCluster(t *testing.T) {
	takesLong(t)
	l := initLab(t, "")
	code, out := l.runInit(l.user + "@pve1")
	if code != exitOK {
		t.Errorf("exit status %d, but the setup has succeeded", code)
	}
	node := fmt.Sprintf("ssh://%s@pve1:%d", l.user, l.ports["node"])
	assertContainsAll(t, out, "Found cluster heimlabor with 17 guests.", "pve1  connected via "+node, "pve2  not connected: ",
		`backup_servers = ["root@`, "pvelens status -o wide")
	assertContainsAll(t, l.get("conf/profiles.toml"), fmt.Sprintf(`nodes = [%q,"%s@pve2","%[2]s@pve3"]`, node, l.user),
		"\n# ssh_user", "\nidentity_file", `permitted_networks = ["10.20.0.0/24","192.168.20.0/24"`)
}

// The key is valid for root, so init would succeed if it ignored the requested user.
func TestInitLogsInAsTheRequestedUser(t *testing.T) {
	for destination, settings := range map[string]string{"no-such-user@pve1": "", "pve1": "User no-such-user"} {
		l := initLab(t, settings)
		_, out := l.runInit(destination)
		assertContainsAll(t, out, "AUTH_FAILED", "no-such-user")
		if pathExists(l.path("conf/profiles.toml")) {
			t.Errorf("%s: a profile was written", destination)
		}
	}
}

func TestInitTimeoutAdvisesWhatCanBeDoneWithoutAProfile(t *testing.T) {
	l := initLab(t, " ConnectTimeout 1")
	silent, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer silent.Close()
	l.ports["node"] = silent.Addr().(*net.TCPAddr).Port
	_, out := l.runInit(l.user + "@pve1")
	assertContainsAll(t, strings.Join(strings.Fields(out), " "), "TIMEOUT", "pvelens init --offline NODE")
}

func TestInitOnANodeVerifiesItsOwnHostKey(t *testing.T) {
	takesLong(t)
	l := initLab(t, "")
	l.put("known", "")
	l.put("etc/pve/.members", "")
	original := etcDir
	etcDir = l.path("etc")
	t.Cleanup(func() { etcDir = original })

	l.put("etc/ssh/ssh_host_ed25519_key.pub", l.get("other.pub"))
	_, out := l.runInit(l.user + "@localhost")
	assertContainsAll(t, out, "HOST_KEY")

	l.put("etc/ssh/ssh_host_ed25519_key.pub", l.get("host.pub"))
	_, out = l.runInit(l.user + "@localhost")
	assertContainsAll(t, out, "Found cluster heimlabor", "pvelens status -o wide")
}

func TestInitExplainsErrorsInAlertsAndLeavesThemOff(t *testing.T) {
	in := newInstallation(t, oneProfile+"logs = true\n")
	assertContainsAll(t, in.run("init", "--share", "names"), "alert_errors", "secret")
	if in.app(nil).selectedProfile().AlertErrors {
		t.Error("init has turned them on")
	}
}
