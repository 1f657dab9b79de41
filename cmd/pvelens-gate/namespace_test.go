//go:build linux

package main

import (
	"crypto/ed25519"
	"crypto/rand"
	"encoding/pem"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"

	"golang.org/x/crypto/ssh"

	"pvelens/allowlist"
	"pvelens/fixtures/testdata/testbed"
)

// What needs users, a sudoers file and an sshd runs in namespaces of its own, as
// root: /etc is a copy there, /run and /usr/local are empty, programs have a layer above
// them, processes end with the test, and nothing of it is left on the machine.
const inside = "PVELENS_TEST_GATE"

// inNamespace runs the test again inside a namespace, and reports whether this is
// the run inside.
func inNamespace(t *testing.T, programs ...string) bool {
	t.Helper()
	if os.Getenv(inside) != "" && testbed.Isolated(t) {
		setUp(t)
		return true
	}
	if os.Getenv("CI") != "true" {
		t.Skip("takes half a minute: run it with CI=true, as .ci/run does")
	}
	t.Parallel()
	testbed.Needs(t, testbed.Programs(programs...))
	dir := t.TempDir()
	if out, err := exec.Command("go", "build", "-ldflags=-s -w", "-o", dir+"/gate", ".").CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	return testbed.Isolated(t, inside+"="+dir)
}

func setUp(t *testing.T) {
	t.Helper()
	shell(t, `
		mount -t tmpfs -o mode=755 tmpfs /usr/local
		for dir in /bin /sbin /usr/bin /usr/sbin; do # a stand-in must not replace a node's own program
			if [ ! -L "$dir" ]; then
				mkdir -p "/run/above$dir" "/run/work$dir"
				mount -t overlay overlay -o "lowerdir=$dir,upperdir=/run/above$dir,workdir=/run/work$dir" "$dir"
			fi
		done
		mkdir -p /usr/local/bin /usr/local/sbin
		mkdir -m 1777 /run/stand-in
		rm -f /etc/ssh/sshd_config.d/*
		printf 'Include /etc/ssh/sshd_config.d/*.conf\n' >/etc/ssh/sshd_config
		printf 'Defaults env_reset, use_pty\nroot ALL=(ALL:ALL) ALL\n@includedir /etc/sudoers.d\n' >/etc/sudoers
		[ -s /etc/ssh/ssh_host_ed25519_key ] || ssh-keygen -q -t ed25519 -N '' -f /etc/ssh/ssh_host_ed25519_key
	`)
}

// shell runs a script with the words as its arguments and returns what it prints.
func shell(t *testing.T, script string, words ...string) string {
	t.Helper()
	cmd := exec.Command("/bin/sh", append([]string{"-euc", script, "sh"}, words...)...)
	out, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	return string(out)
}

func gateBinary() string { return os.Getenv(inside) + "/gate" }

// installGate puts the gate and users of all login shells in place, by hand.
func installGate(t *testing.T, signer ssh.Signer) {
	t.Helper()
	shell(t, `
		mkdir -p /usr/local/libexec /etc/ssh/keys
		install -m 0755 "$1" "$2"
		for s in bash dash fish tcsh; do
			useradd -m -k /dev/null -b /run -s "$(command -v $s)" -G www-data gate-$s # fish writes to its home
			usermod -p '*' gate-$s
			printf 'restrict,command="%s" %s\n' "$2" "$3" >/etc/ssh/keys/gate-$s
			printf 'gate-%s ALL=(root) NOPASSWD: %s\n' $s "$2" >>/etc/sudoers.d/gate-test
		done
		chmod 0440 /etc/sudoers.d/gate-test
		visudo -cq
	`, gateBinary(), allowlist.GatePath, authorized(signer))
	stay(t, "dockerd", "root")
	testbed.ImitateRootlessDocker(t)
	for _, sh := range loginShells {
		stay(t, "conmon", "gate-"+sh)
	}
}

// stay starts a program of this name, so that the gate sees it run.
func stay(t *testing.T, name, user string) {
	t.Helper()
	shell(t, `[ -e "/run/$1" ] || cp "$(command -v sleep)" "/run/$1"`, name)
	cmd := exec.Command("setpriv", "--reuid="+user, "--clear-groups", "/run/"+name, "1h")
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = cmd.Process.Kill(); _ = cmd.Wait() })
	testbed.Await(t, name, func() bool {
		b, _ := os.ReadFile(fmt.Sprintf("/proc/%d/comm", cmd.Process.Pid))
		return string(b) == name+"\n"
	})
}

func authorized(s ssh.Signer) string {
	return strings.TrimSpace(string(ssh.MarshalAuthorizedKey(s.PublicKey())))
}

func newKey(t *testing.T) ssh.Signer {
	t.Helper()
	_, key, err := ed25519.GenerateKey(rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	block, err := ssh.MarshalPrivateKey(key, "")
	if err != nil {
		t.Fatal(err)
	}
	signer, err := ssh.ParsePrivateKey(pem.EncodeToMemory(block))
	if err != nil {
		t.Fatal(err)
	}
	return signer
}

// lastPort was given to an sshd. Each test has a network of its own.
var lastPort = 2200

// startSSHD starts an sshd with the configuration, which may allow all it likes,
// and returns its address.
func startSSHD(t *testing.T, config string) string {
	t.Helper()
	lastPort++
	port := strconv.Itoa(lastPort)
	file := filepath.Join(t.TempDir(), "sshd_config")
	config = "Port " + port + "\nListenAddress 127.0.0.1\nHostKey /etc/ssh/ssh_host_ed25519_key\nPidFile /run/sshd.pid\nMaxStartups 100\nMaxSessions 10\nUsePAM yes\n" + config
	if err := os.WriteFile(file, []byte(config), 0o644); err != nil {
		t.Fatal(err)
	}
	cmd := exec.Command("/usr/sbin/sshd", "-D", "-e", "-f", file)
	cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	stderr, err := cmd.StderrPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { cmd.Process.Kill(); cmd.Wait() })
	line := make([]byte, 4096)
	n, _ := stderr.Read(line)
	if !strings.Contains(string(line[:n]), "Server listening") {
		t.Fatalf("sshd: %s", line[:n])
	}
	go io.Copy(io.Discard, stderr)
	return "127.0.0.1:" + port
}

func dial(t *testing.T, addr, user string, signer ssh.Signer) *ssh.Client {
	t.Helper()
	c, err := ssh.Dial("tcp", addr, &ssh.ClientConfig{User: user, Auth: []ssh.AuthMethod{ssh.PublicKeys(signer)}, HostKeyCallback: ssh.InsecureIgnoreHostKey(), Timeout: testbed.Patience})
	if err != nil {
		t.Fatalf("%s: %v", user, err)
	}
	t.Cleanup(func() { c.Close() })
	return c
}

type result struct {
	stdout, stderr string
	exit           int // -1 when there was none
}

func (r result) String() string {
	return fmt.Sprintf("exit %d, %.200q, %.300q", r.exit, r.stdout, r.stderr)
}

// run sends one exec request; a connection that dies of it has no exit.
func run(c *ssh.Client, line string, env ...string) result {
	s, err := c.NewSession()
	if err != nil {
		return result{exit: -1, stderr: err.Error()}
	}
	defer s.Close()
	for _, e := range env {
		name, value, _ := strings.Cut(e, "=")
		_ = s.Setenv(name, value)
	}
	var stdout, stderr strings.Builder
	s.Stdout, s.Stderr = &stdout, &stderr
	err = s.Run(line)
	r := result{stdout: stdout.String(), stderr: stderr.String()}
	var exit *ssh.ExitError
	if errors.As(err, &exit) {
		r.exit = exit.ExitStatus()
	} else if err != nil {
		r.exit = -1
	}
	return r
}
