package main

import (
	"context"
	"crypto/ed25519"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"golang.org/x/crypto/ssh"
	"golang.org/x/crypto/ssh/knownhosts"

	"pvelens/allowlist"
	"pvelens/fixtures"
	"pvelens/profiles"
	"pvelens/tools/session"
	"pvelens/transport"
)

// The addresses of two VMs of the demo.
const (
	addressOf102 = "192.168.1.21"
	addressOf110 = "192.168.1.33"
)

const someFingerprint = "SHA256:47DEQpj8HBSa+/TImW+5JCeuQeRkm5NMpJWZG3hSuFU"

// A vmOwner has real SSH files, and the demo cluster with simulated SSH servers in its VMs. Nothing is dialled.
type vmOwner struct {
	*computer
	mu     sync.Mutex
	logins []string
	// login replaces the simulated SSH servers, and alter changes the replies of nodes. Either may be nil.
	login func(context.Context, *transport.Host, allowlist.Command) (transport.Result, error)
	alter func(allowlist.Command, *fixtures.Answer)
}

func newVMOwner(t *testing.T, settings, sshConfig string, knownHosts ...string) *vmOwner {
	o := &vmOwner{computer: newComputer(t, "", true)}
	o.write("profiles.toml", fmt.Sprintf("[profiles.home]\nnodes = ['pve1', 'pve2', 'pve3'] # mine\nssh_user = 'root'\nresolver = 'builtin'\ndeadline = '5m'\n"+
		"permitted_networks = ['10.0.0.0/24']\nprobe = true\nssh_config = %q\n%s\n", o.path("ssh_config"), settings))
	o.write("ssh_config", sshConfig+"\nHost *\n User anna\n GlobalKnownHostsFile /dev/null\n UserKnownHostsFile "+o.path("known")+"\n")
	key, err := ssh.NewPublicKey(ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize)).Public())
	if err != nil {
		t.Fatal(err)
	}
	for _, host := range knownHosts {
		o.write("known", o.get("known")+host+" "+string(ssh.MarshalAuthorizedKey(key)))
	}
	replace(t, &openForSetup, o.open)
	return o
}

func (o *vmOwner) open(a *app, p *profiles.Profile) (*session.Backend, error) {
	cluster, nodes := fixtures.HomelabOnline(), map[string]fixtures.Source{}
	for _, m := range cluster.Machines {
		nodes[m.Name] = fixtures.Living(m)
	}
	b, err := a.backend(p, transport.MemoryAudit())
	if err != nil {
		return nil, err
	}
	b.Now, b.History, p.Probe = func() time.Time { return cluster.Clock }, "", false
	b.Connections = session.ConnectionsOf(transport.New(transport.Options{Audit: transport.MemoryAudit(), Answer: func(ctx context.Context, h *transport.Host, c allowlist.Command) (transport.Result, error) {
		if h.VMID != 0 && o.login != nil {
			return o.login(ctx, h, c)
		}
		if h.VMID != 0 {
			return o.answer(h, c)
		}
		reply, _ := nodes[h.Target.Name].Answer(c)
		if o.alter != nil {
			o.alter(c, &reply)
		}
		return transport.Result{Stdout: reply.Stdout, Stderr: reply.Stderr, Exit: reply.Exit, HostKey: h.Target.Name}, nil
	}}))
	return b, nil
}

// answer lets anna use sudo, and dora only Docker. The user pvelens has a gate, and any other has no rights.
func (o *vmOwner) answer(h *transport.Host, c allowlist.Command) (transport.Result, error) {
	user := h.Target.User
	o.mu.Lock()
	defer o.mu.Unlock()
	o.logins = append(o.logins, fmt.Sprint(user, "@", h.Target.HostName, " ", h.Become))
	mac := map[string]string{addressOf102: "bc:24:11:5e:00:66", addressOf110: "bc:24:11:5e:00:6e"}[h.Target.HostName]
	switch {
	case mac == "":
		return transport.Result{}, &transport.Error{Code: transport.HostKey, Message: "host key unknown", Hint: "compare it"}
	case user == "pvelens" && h.Become != allowlist.ViaGate:
		return transport.Result{}, &transport.Error{Code: transport.Config, Message: "this key is restricted by a gate"}
	case c.ID() == "host-macs":
		return transport.Result{Stdout: []byte(mac + "\n")}, nil
	case h.Become == allowlist.Sudo && user != "anna":
		return transport.Result{Exit: 1, Stderr: []byte("sudo: a password is required\n")}, nil
	case c.ID() == "host-services":
		return transport.Result{Stdout: []byte("/proc/1/cgroup:0::/init.scope\n/proc/812/comm:dockerd\n/proc/812/cgroup:0::/system.slice/docker.service\n/etc/mtab: / ext4\n")}, nil
	case c.ID() == "host-docker-version" && user != "dora":
		return transport.Result{Exit: 1, Stderr: []byte("permission denied while trying to connect to the Docker daemon socket\n")}, nil
	}
	return transport.Result{}, nil
}

func (o *vmOwner) wantVMs(want ...string) {
	o.t.Helper()
	var got []string
	for _, vm := range o.app(nil).selectedProfile().VMs {
		got = append(got, oneLine(fmt.Sprintln(vm.Key(), vm.Destination, vm.Become, vm.SSHUser, vm.IdentityFile, vm.HostKey)))
	}
	if !slices.Equal(got, want) {
		o.t.Errorf("the profile has %q, want %q", got, want)
	}
}

func oneLine(text string) string { return strings.Join(strings.Fields(text), " ") }

func TestInitProposesOnlyVMsThatSSHKnows(t *testing.T) {
	const alias = "Host box\n HostName " + addressOf110
	for name, tt := range map[string]struct{ settings, config, known, want string }{
		"an alias for its address": {"", "Host forge\n User git\n HostName " + addressOf110 + "\n" + alias, "x", "box, which is anna@" + addressOf110},
		"an alias with its name":   {"", "Host media\n User ben\n HostName vpn.test", "x", "media, which is ben@vpn.test"},
		"a hashed address":         {"", "", knownhosts.HashHostname(addressOf110), "anna@" + addressOf110},
		"a hashed name":            {"", "", knownhosts.HashHostname("media.lan"), "anna@media.lan"},
		"only the guest's word":    {"", "", "@cert-authority *", ""},
		"a revoked key":            {"", "", "@revoked " + addressOf110, ""},
		"a node's address":         {"", alias, "pve1," + addressOf110, ""},
		"a VM that is listed":      {"vms.110.destination = 'box'", alias, "x", ""},
		"guests are not allowed":   {"allow = 'node'", alias, "x", ""},
	} {
		t.Run(name, func(t *testing.T) {
			o := newVMOwner(t, tt.settings, tt.config, tt.known)
			before := o.get("profiles.toml")
			if tt.want == "" {
				o.converse("init --assistant")
			} else {
				assertContainsAll(t, o.converse("init --assistant", ""), "VM 110 (media): "+tt.want+"\n")
			}
			if o.pipe("y\n", "init", "--assistant"); len(o.logins) > 0 || o.get("profiles.toml") != before {
				t.Errorf("without a yes in a terminal: logins %q, and the profile\n%s", o.logins, o.get("profiles.toml"))
			}
		})
	}
}

func TestInitAddsTheVMsThatTheOwnerChose(t *testing.T) {
	const first, second = "102 anna@" + addressOf102 + " sudo", "110 anna@" + addressOf110 + " sudo"
	for answer, want := range map[string][]string{
		"y":                        {first, second},
		"110":                      {second},
		"110=root@" + addressOf110: {"110 root@" + addressOf110 + " none"},
		"110=unknown.test 102":     {first},
	} {
		o := newVMOwner(t, "", "", addressOf102, addressOf110)
		screen := o.converse("init --assistant", "110 999", answer)
		o.wantVMs(want...)
		if slices.Contains(o.logins, "anna@"+addressOf102+" none") != slices.Contains(want, first) ||
			strings.Contains(screen, "host key unknown") != strings.Contains(answer, "unknown") {
			t.Errorf("%s: logins %q\n%s", answer, o.logins, screen)
		}
	}
}

func TestInitSavesAVMOnlyIfItsLoginWorks(t *testing.T) {
	for _, tt := range []struct{ settings, args, says, saved string }{
		{"", "110=box", "with sudo", "110 box sudo"},
		{"", "110=pvelens@box,identity_file=~/k", "through its gate", "110 pvelens@box gate ~/k"},
		{"", "110=dora@box", "still wait for the guest agent", "110 dora@box none"},
		{"vms.110 = { destination = 'old', ssh_user = 'ben', identity_file = '~/k', become = 'sudo' }", "110=root@box", "over SSH", "110 root@box none root ~/k"},
		{"vms.110 = { destination = 'old', host_key = '" + someFingerprint + "' }", "110=root@box", "over SSH", "110 root@box none " + someFingerprint},
		{"", "110=box,host_key=MD5:00", "must be a fingerprint", ""},
		{"", "110=unknown.test --offline", "without connecting", "110 unknown.test none"},
		{"", "110=ben@box", "would be no faster", ""},
		{"", "110=dora@box,become=sudo", "sudo failed", ""},
		{"", "102=box", "another machine, VM 110", ""},
		{"", "110=unknown.test", "host key unknown", ""},
		{"", "101=box", "is a container", ""},
		{"", "999=box", "999", ""},
		{"", "anna@box", "must be a VMID", ""},
		{"allow = 'node'", "110=box", `allow = "guests"`, ""},
	} {
		o := newVMOwner(t, tt.settings, "Host box\n HostName "+addressOf110)
		code, out := o.pipe("", strings.Fields("init --vm "+tt.args)...)
		assertContainsAll(t, oneLine(out)+o.get("profiles.toml"), tt.says, "# mine")
		if tt.saved != "" {
			o.wantVMs(tt.saved)
		} else if o.wantVMs(); slices.Contains(o.logins, "anna@"+addressOf110+" sudo") {
			t.Errorf("%s: sudo was tried on the wrong machine", tt.args)
		}
		if (code == exitOK) != (tt.saved != "") {
			t.Errorf("%s: exit status %d: %s", tt.args, code, out)
		}
	}
}

func TestInitDoesNotProposeAGuestAsADockerHost(t *testing.T) {
	c := newComputerWithoutProfile(t)
	c.connectTo(fixtures.HomelabOnline())
	c.put(".ssh/config", "Host media nas\n")
	assertContainsAll(t, c.converse(firstInit, ctrlD), `docker_hosts = ["nas"]`)
}

func TestDoctorSaysHowEachVMIsRead(t *testing.T) {
	for _, tt := range []struct {
		settings string
		want     []string
	}{
		{"", []string{"(media) guest agent", "pvelens init --vm"}},
		{"vms.110 = { destination = 'box', become = 'sudo' }", []string{"(media) SSH to box "}},
		{"vms.110.destination = 'dora@box'", []string{"SSH to dora@box, and guest agent", "--vm 110=dora@box"}},
		{"vms.110 = { destination = 'box', become = 'gate' }", []string{"Error (gate)"}},
		{"vms.102.destination = 'box'\nvms.101.destination = 'ct'", []string{"Error (login): CONFIG: the destination is another machine", "Warning (vms): 101 matches no VM"}},
	} {
		o := newVMOwner(t, tt.settings, "Host box\n HostName "+addressOf110)
		a := o.app(nil)
		defer a.shutdown()
		backend, err := o.open(a, a.selectedProfile())
		if err != nil {
			t.Fatal(err)
		}
		o.backends = map[string]*session.Backend{"home": backend}
		if out := o.run("doctor", "--resolve-only"); len(o.logins) > 0 || strings.Contains(out, "box (VM)") != (tt.settings != "") {
			t.Errorf("--resolve-only: logins %q\n%s", o.logins, out)
		}
		out := o.run("doctor")
		assertContainsAll(t, oneLine(out), tt.want...)
		for _, alarm := range []string{"Error", "Warning"} {
			if strings.Contains(out, alarm) != strings.Contains(fmt.Sprint(tt.want), alarm) {
				t.Errorf("%s: an unexpected %s:\n%s", tt.settings, alarm, out)
			}
		}
	}
}

func TestInitStartsNoServiceIfAVMsKeyNeedsTheAgent(t *testing.T) {
	l := initLab(t, "")
	l.put("ssh_config", fmt.Sprintf("Host pve1\n IdentityFile %s\nHost *\n HostName 127.0.0.1\n Port %d\n User %s\n IdentityFile %s\n UserKnownHostsFile %s\n",
		l.path("id"), l.ports["node"], l.user, l.path("locked"), l.path("known")))
	c := newComputer(t, fmt.Sprintf("[profiles.home]\nnodes = ['pve1']\nssh_config = %q\nvms.110 = { destination = 'apps', become = 'gate' }\n", l.path("ssh_config")), true)
	c.env["SSH_AUTH_SOCK"] = l.agent()
	_, out := c.pipe("", "init", "--service")
	assertContainsAll(t, oneLine(out), "the login to apps fails without the SSH agent", "--vm 110")
	c.wantCalls()
}
