package transport

import (
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"testing"

	"golang.org/x/crypto/ssh/agent"

	"pvelens/allowlist"
	"pvelens/fixtures/testdata/testbed"
	"pvelens/profiles"
)

// A setup is an owner's computer and the node pve1, which a real sshd plays. Both ssh and pvelens
// can log in with it. In its lines, $DIR is its folder and $PORT the node's port.
type setup struct {
	t       *testing.T
	d       *daemon
	ssh     string // the program
	profile *profiles.Profile

	sshConfig, sshdConfig, knownHosts []string
	authorized                        []testKeyPair
	agent                             []agent.AddedKey

	agentSocket, baseConfig string
}

func newSetup(t *testing.T) *setup {
	t.Helper()
	testbed.Needs(t, testbed.Linux)
	s := &setup{t: t, d: configureSSHD(t, "LogLevel VERBOSE\nPasswordAuthentication no\nKbdInteractiveAuthentication no"), ssh: testbed.Program(t, "ssh")}
	s.baseConfig = s.read("sshd_config")
	s.profile = &profiles.Profile{SSHConfig: s.path("ssh_config"), Resolver: "auto", Deadline: testbed.Patience}
	s.put("sshd", "#!/bin/sh\nexec "+testbed.Program(t, "sshd")+` "$@" 2>>$DIR/sshd.log`+"\n")
	s.put("ca.pub", keyKinds()["ca"].authorized())
	s.d.port = testbed.SSHD(t, s.path("sshd"), s.d.config)
	return s
}

// working gives the setup a named key file that the node accepts, and the node's ED25519 key.
func (s *setup) working() *setup {
	key := newEd25519()
	s.put("key", string(key.pem))
	s.authorized = append(s.authorized, key)
	s.sshConfig = append(s.sshConfig, "IdentityFile $DIR/key")
	s.knownHosts = append(s.knownHosts, "[127.0.0.1]:$PORT "+keyKinds()["ed25519"].authorized())
	return s
}

func (s *setup) path(name string) string { return filepath.Join(s.d.dir, name) }

func (s *setup) put(name, text string) {
	s.t.Helper()
	text = strings.NewReplacer("$DIR", s.d.dir, "$PORT", strconv.Itoa(s.d.port)).Replace(text)
	if !strings.HasPrefix(text, "#!") {
		write(s.t, s.path(name), text)
		return
	}
	// A file that this process has open for writing cannot be run while another test forks.
	s.run("install", "-m", "700", write(s.t, s.path(name+".text"), text), s.path(name))
}

// read returns "" for a file that does not exist.
func (s *setup) read(name string) string {
	text, _ := os.ReadFile(s.path(name))
	return string(text)
}

// ranLocally reports whether a program of ssh_config has run since the last login began.
func (s *setup) ranLocally() bool {
	_, err := os.Stat(s.path("ran"))
	return err == nil
}

// prepare writes the files anew, since ssh adds to known_hosts.
func (s *setup) prepare() {
	s.t.Helper()
	lines := func(all []string) string { return strings.Join(all, "\n") + "\n" }
	s.put("ssh_config", lines(s.sshConfig)+"Host *\nHostName 127.0.0.1\nPort $PORT\nUser "+me(s.t)+
		"\nUserKnownHostsFile $DIR/known_hosts\nGlobalKnownHostsFile none\nUpdateHostKeys no\nBatchMode yes\n")
	s.put("sshd_config", lines(s.sshdConfig)+s.baseConfig)
	s.put("known_hosts", lines(s.knownHosts))
	s.put("sshd.log", "")
	s.d.authorize(s.t, s.authorized...)
	os.Remove(s.path("ran"))
	if s.agent != nil && s.agentSocket == "" {
		s.agentSocket = startAgent(s.t, s.agent)
	}
}

// startAgent starts a real ssh-agent, whose prompts are dismissed.
func startAgent(t *testing.T, keys []agent.AddedKey) (socket string) {
	t.Helper()
	dir, err := os.MkdirTemp("", "agent") // short, as in serveAgent
	if err != nil {
		t.Fatal(err)
	}
	socket = filepath.Join(dir, "socket")
	cmd := exec.CommandContext(t.Context(), testbed.Program(t, "ssh-agent"), "-D", "-a", socket)
	cmd.Env = []string{"SSH_ASKPASS=/bin/false", "SSH_ASKPASS_REQUIRE=force"}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { cmd.Wait(); os.RemoveAll(dir) })
	var conn net.Conn
	testbed.Await(t, "ssh-agent", func() bool {
		conn, err = net.Dial("unix", socket)
		return err == nil
	})
	defer conn.Close()
	client := agent.NewClient(conn)
	for _, key := range keys {
		if err := client.Add(key); err != nil {
			t.Fatal(err)
		}
	}
	return socket
}

func (s *setup) env() profiles.Env {
	environ := []string{"HOME=" + s.d.dir, "PATH=/usr/bin:/bin", "SHELL=/bin/sh", "SSH_AUTH_SOCK=" + s.agentSocket}
	return profiles.Env{Home: s.d.dir, User: me(s.t), UID: os.Getuid(), Environ: environ, SSH: s.ssh}
}

// An outcome is how a login ended, and what sshd has logged of it.
type outcome struct {
	isIn          bool
	message, hint string

	failedLogins, refusedKeys int
}

func (o outcome) String() string {
	return fmt.Sprintf("in: %v, %d failed logins, %d refused keys: %s; hint: %s", o.isIn, o.failedLogins, o.refusedKeys, o.message, o.hint)
}

func (s *setup) logged(o outcome) outcome {
	log := s.read("sshd.log")
	o.failedLogins = strings.Count(log, "Connection from ") - strings.Count(log, "Accepted publickey")
	o.refusedKeys = strings.Count(log, "Failed publickey")
	return o
}

// withSSH runs the ssh program with the given arguments before its command.
func (s *setup) withSSH(args ...string) outcome {
	s.prepare()
	cmd := exec.CommandContext(s.t.Context(), s.ssh, append(args, "/bin/echo logged-in")...)
	cmd.Env = s.env().Environ
	out, _ := cmd.CombinedOutput() // the output says more than the status
	return s.logged(outcome{isIn: strings.Contains(string(out), "logged-in"), message: string(out)})
}

// host resolves pve1.
func (s *setup) host() (*Host, error) {
	s.prepare()
	target, err := profiles.NewResolver(s.env()).Resolve(s.t.Context(), s.profile, "pve1")
	return &Host{Target: target, Role: allowlist.PVE, Become: allowlist.AsIs, ConnectTimeout: testbed.Patience, Profile: s.profile}, err
}

func (s *setup) withPvelens() outcome {
	s.t.Helper()
	h, err := s.host()
	if refusal := (*profiles.Error)(nil); errors.As(err, &refusal) {
		return outcome{message: refusal.Message, hint: refusal.Hint}
	} else if err != nil {
		s.t.Fatal(err)
	}
	p := poolWith(s.t, Options{Getenv: s.env().Getenv})
	defer p.Close()
	if _, err := p.Run(s.t.Context(), h, clock(s.t)); err != nil {
		e := asError("", err)
		return s.logged(outcome{message: e.Message, hint: e.Hint})
	}
	return s.logged(outcome{isIn: true})
}

// otherKinds has a second key of each kind, made once.
var otherKinds = sync.OnceValue(newKeyKinds)

// run runs a program that must succeed.
func (s *setup) run(program string, args ...string) {
	s.t.Helper()
	if out, err := exec.Command(testbed.Program(s.t, program), args...).CombinedOutput(); err != nil {
		s.t.Fatalf("%s: %v: %s", program, err, out)
	}
}
