package main

import (
	"bytes"
	"fmt"
	"os"
	"os/exec"
	"os/user"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"pvelens/allowlist"
	"pvelens/fixtures"
	"pvelens/fixtures/testdata/testbed"
	"pvelens/tools/recording"
)

// forcedCommand is what sshd runs in the place of a node: it answers the line
// that was sent with the recording of it.
func forcedCommand(node, line string) int {
	line = regexp.MustCompile(`^/usr/bin/timeout -k 2 [0-9]+ (/usr/bin/prlimit \S+ -- )?`).ReplaceAllString(line, "")
	c, err := allowlist.CheckLine(allowlist.PVE, line)
	if err != nil {
		fmt.Fprintln(os.Stderr, "not permitted")
		return 127
	}
	switch c.ID() {
	case "probe":
		fmt.Println("pvelens-probe")
		return 0
	case "lock-probe":
		return 0
	}
	a, ok := recording.AnswerOf(fixtures.HeimlaborPVE1(), c)
	if !ok && c.Form().Optional() {
		a, _ = fixtures.Living(fixtures.Heimlabor().Machines[0]).Answer(c)
		ok = !a.NotRecorded
	}
	if !ok {
		fmt.Fprintln(os.Stderr, node+": no recording")
		return 127
	}
	os.Stdout.Write(a.Stdout)
	os.Stderr.Write(a.Stderr)
	return a.Exit
}

// takesLong skips a test that nobody should wait for at a keyboard.
func takesLong(t *testing.T) {
	t.Helper()
	if os.Getenv("CI") != "true" {
		t.Skip("takes long: run it with CI=true, as .ci/run does")
	}
}

// sshdProgram leaves a test to CI and the exhaustive run. It needs root, since sshd lets in no locked account.
func sshdProgram(t *testing.T) string {
	t.Helper()
	testbed.Slow(t)
	testbed.Needs(t, testbed.Linux, testbed.Root)
	return testbed.Program(t, "sshd")
}

// realNode starts a real sshd on loopback that serves the recordings of pve1,
// and writes the profile and ssh_config that reach it.
func realNode(t *testing.T) (env func(string) string) {
	t.Helper()
	sshd, keygen := sshdProgram(t), testbed.Program(t, "ssh-keygen")
	dir := t.TempDir()
	path := func(name string) string { return filepath.Join(dir, name) }
	for _, k := range []string{"host", "id"} {
		if out, err := exec.Command(keygen, "-q", "-t", "ed25519", "-N", "", "-f", path(k)).CombinedOutput(); err != nil {
			t.Fatalf("ssh-keygen: %v: %s", err, out)
		}
	}
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	me, err := user.Current()
	if err != nil {
		t.Fatal(err)
	}
	port := testbed.SSHD(t, sshd, path("sshd_config"))
	pub := func(name string) string {
		b, err := os.ReadFile(path(name + ".pub"))
		if err != nil {
			t.Fatal(err)
		}
		return string(b)
	}
	for name, text := range map[string]string{
		"forced":      "#!/bin/sh\n" + shortLived + " PVELENS_TEST_NODE=pve1 exec " + self + "\n",
		"authorized":  fmt.Sprintf("restrict,command=%q %s", path("forced"), pub("id")),
		"known_hosts": fmt.Sprintf("[127.0.0.1]:%d %s", port, pub("host")),
		"sshd_config": fmt.Sprintf("HostKey %s\nAuthorizedKeysFile %s\nPidFile none\nStrictModes no\nPasswordAuthentication no\nUsePAM no\nPermitRootLogin yes\nSetEnv HOME=%s\n", path("host"), path("authorized"), dir),
		"ssh_config":  fmt.Sprintf("Host pve1\n  HostName 127.0.0.1\n  Port %d\n  User %s\n  IdentityFile %s\n  IdentitiesOnly yes\n  IdentityAgent none\n  UserKnownHostsFile %s\n", port, me.Username, path("id"), path("known_hosts")),
	} {
		if err := os.WriteFile(path(name), []byte(text), 0o700); err != nil {
			t.Fatal(err)
		}
	}
	if err := os.MkdirAll(path("conf"), 0o700); err != nil {
		t.Fatal(err)
	}
	profile := fmt.Sprintf("[profiles.real]\nnodes = [\"pve1\"]\nssh_config = %q\nconnect_timeout = \"1m\"\ndeadline = \"5m\"\n", path("ssh_config"))
	if err := os.WriteFile(path("conf/profiles.toml"), []byte(profile), 0o600); err != nil {
		t.Fatal(err)
	}
	vars := map[string]string{"USER": me.Username, "PVELENS_HOME": path("conf"), "XDG_STATE_HOME": path("state"), "HOME": me.HomeDir, "PATH": os.Getenv("PATH")}
	return func(name string) string { return vars[name] }
}

func TestToolsOverARealSSHD(t *testing.T) {
	env := realNode(t)
	for _, c := range []struct {
		args []string
		code int
		want string
	}{
		{[]string{"list-nodes"}, exitIncomplete, `"pve_version":"9.`},
		{[]string{"get-node-capacity", "pve1"}, exitOK, `"memory_total_bytes":25276026880`},
		{[]string{"list-guests"}, exitIncomplete, `"total":17`},
		{[]string{"get-guest-config", "102"}, exitOK, `"/var/lib/immich"`},
		{[]string{"capabilities"}, exitOK, `"level":"root"`},
		{[]string{"doctor"}, exitOK, `"status":"ok"`},
	} {
		if c.args[0] == "capabilities" && env("HOME") != "/root" {
			continue // the login user must be root for it
		}
		var out, errs bytes.Buffer
		code := run(t.Context(), append(c.args, "--json"), stdio{in: os.Stdin, out: &out, err: &errs}, env)
		if code != c.code || !strings.Contains(out.String(), c.want) {
			t.Errorf("%v: exit %d, want %d\nstdout %s\nstderr %s", c.args, code, c.code, out.String(), errs.String())
		}
	}
	var out bytes.Buffer
	if code := run(t.Context(), []string{"audit", "verify"}, stdio{out: &out, err: &out}, env); code != exitOK {
		t.Errorf("audit verify: exit %d: %s", code, out.String())
	}
}
