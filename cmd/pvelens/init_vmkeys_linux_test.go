package main

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"

	"pvelens/allowlist"
	"pvelens/fixtures"
	"pvelens/tools/recording"
	"pvelens/tools/show"
	"pvelens/transport"
)

// A newcomer has never logged in to VM 110, which runs Docker. Every login to a VM ends at one real sshd on
// loopback, and the VM's agent runs the real grep on the public keys of that server.
type newcomer struct {
	*vmOwner
	lab *lab
	// server is the sshd that answers, and address what the VM reports.
	server, address string
	// published are the lab's keys that the VM has in /etc/ssh, by kind.
	published map[string]string
}

// vmShell notes each command in a file, passes the test of the login, and has the MAC address of VM 110.
const vmShell = `#!/bin/sh
echo "$SSH_ORIGINAL_COMMAND" >>"$1"
case $SSH_ORIGINAL_COMMAND in
*echo*) sh -c "$SSH_ORIGINAL_COMMAND" ;;
*) echo bc:24:11:5e:00:6e ;;
esac
`

func newVMLab(t *testing.T) *lab {
	l := newLab(t)
	l.do("ssh-keygen", "-q", "-t", "ecdsa", "-N", "", "-f", l.path("ecdsa"))
	l.put("vm", vmShell)
	shell := "ForceCommand " + l.path("vm") + " " + l.path("ran")
	l.serve("vm", "HostKey "+l.path("ecdsa"), "HostKey "+l.path("host"), shell)
	l.serve("stranger", "HostKey "+l.path("other"), shell)
	return l
}

func newNewcomer(t *testing.T, l *lab, settings, sshConfig string) *newcomer {
	n := &newcomer{
		vmOwner: newVMOwner(t, settings, sshConfig+"\nHost *\n IdentityAgent none\n IdentityFile "+l.path("id")),
		lab:     l, server: "vm", address: addressOf110, published: map[string]string{"ed25519": "host", "ecdsa": "ecdsa"},
	}
	n.write("known", "")
	l.put("ran", "")
	pool := transport.New(transport.Options{Audit: transport.MemoryAudit(), Getenv: func(string) string { return "" }})
	t.Cleanup(func() { pool.Close() })
	n.login = func(ctx context.Context, h *transport.Host, c allowlist.Command) (transport.Result, error) {
		n.mu.Lock()
		n.logins = append(n.logins, h.Target.User+"@"+h.Target.HostName)
		n.mu.Unlock()
		host, target := *h, *h.Target
		target.HostKeyAlias, target.HostName, target.Port, target.User = target.HostName, "127.0.0.1", l.ports[n.server], l.user
		host.Target = &target
		return pool.Run(ctx, &host, c)
	}
	n.alter = func(c allowlist.Command, reply *fixtures.Answer) {
		if c.ID() == "qemu-host-keys" {
			reply.Stdout = n.grepKeys(c)
		} else if n.address != addressOf110 { // the node has not seen the VM at any address
			reply.Stdout = bytes.ReplaceAll(reply.Stdout, []byte(addressOf110), []byte(show.Either(c.ID() == "neighbours", "169.254.0.33", n.address)))
		}
	}
	return n
}

// grepKeys returns the agent's reply for any VM.
func (n *newcomer) grepKeys(c allowlist.Command) []byte {
	dir := n.t.TempDir()
	for kind, name := range n.published {
		if err := os.Symlink(n.lab.path(name+".pub"), dir+"/ssh_host_"+kind+"_key.pub"); err != nil {
			n.t.Error(err)
		}
	}
	argv := c.Form().Argv
	words := show.Each(argv[slices.Index(argv, "--")+1:], func(word string) string { return strings.Replace(word, "/etc/ssh", dir, 1) })
	out, _ := exec.Command(words[0], words[1:]...).Output() // no VM has an RSA key
	if bytes.Contains(out, []byte("@")) {
		n.t.Errorf("a key's comment has left the VM: %s", out)
	}
	reply, _ := json.Marshal(map[string]any{"exited": 1, "exitcode": 2, "out-data": string(out)})
	return reply
}

func (l *lab) fingerprint(key string) string {
	return strings.Fields(l.do("ssh-keygen", "-lf", l.path(key+".pub")))[1]
}

func TestInitOffersSSHForAVMWithDockerThatSSHDoesNotKnow(t *testing.T) {
	l := newVMLab(t)
	for name, tt := range map[string]struct {
		config             string
		answers            []string
		shown, login, kind string
	}{
		"a typed user":      {"", []string{"y", "root@pve1", "ro ot", "root"}, addressOf110, "root@" + addressOf110, "host"},
		"ssh_config's user": {"Host 192.168.*\n User root", []string{"110", ""}, addressOf110, "root@" + addressOf110, "host"},
		"a whole entry":     {"", []string{"110=root@media.test"}, addressOf110, "root@media.test", "host"},
		"an unused alias":   {"Host box\n HostName " + addressOf110, []string{"y", "root"}, "box, which is " + addressOf110, "root@box", "host"},
		"only one kind":     {"Host *\n HostKeyAlgorithms ecdsa-sha2-nistp256", []string{"y", "root"}, addressOf110, "root@" + addressOf110, "ecdsa"},
	} {
		t.Run(name, func(t *testing.T) {
			n := newNewcomer(t, l, "", tt.config)
			screen := n.converse("init --assistant", tt.answers...)
			assertContainsAll(t, screen, "VM 110 (media): "+tt.shown+"\n", " "+l.fingerprint(tt.kind)+"\n")
			n.wantVMs("110 " + tt.login + " none " + l.fingerprint(tt.kind))
			if t.Failed() || strings.Contains(screen, "VM 102") || n.get("known") != "" || l.get("ran") == "" {
				t.Errorf("known_hosts has %q, and the VM ran %q:\n%s", n.get("known"), l.get("ran"), screen)
			}
		})
	}
}

func TestInitLogsInToANewVMOnlyAfterAYes(t *testing.T) {
	n := newNewcomer(t, newVMLab(t), "", "")
	n.converse("init --assistant", "")
	n.converse("init --assistant", "y", ctrlD)
	n.pipe("y\nroot\n", "init", "--assistant")
	if n.wantVMs(); n.logins != nil {
		t.Errorf("logins: %q", n.logins)
	}
}

func TestInitRefusesWhatAVMReportsOfOtherMachines(t *testing.T) {
	l := newVMLab(t)
	for name, tt := range map[string]struct{ address, known, says string }{
		"a node":           {"192.168.1.12", "", "also that of node pve2"},
		"a container":      {"192.168.1.22", "", "also that of CT 103"},
		"a stopped guest":  {"192.168.1.36", "", "also that of CT 115"},
		"a VM with DHCP":   {addressOf102, "", "also that of VM 102"},
		"a known guest":    {"192.168.1.22", "192.168.1.22 " + l.key("other"), "also that of CT 103"},
		"a device":         {"192.168.1.40", "", "also that of a device with MAC a4:cf:12:07:00:28"},
		"a public address": {"203.0.113.9", "", "neither private nor in permitted_networks"},
		"a node's key":     {addressOf110, "pve1 " + l.key("ecdsa"), "the host key of a node"},
		"a revoked key":    {addressOf110, "@revoked * " + l.key("host"), "HOST KEY REVOKED"},
	} {
		t.Run(name, func(t *testing.T) {
			n := newNewcomer(t, l, "", "")
			n.address = tt.address
			n.write("known", tt.known+"\n")
			assertContainsAll(t, oneLine(n.converse("init --assistant")), "SSH is not offered for VM 110 (media)", tt.says)
			if n.wantVMs(); n.logins != nil {
				t.Errorf("logins: %q", n.logins)
			}
		})
	}
}

func TestInitSaysWhyItCouldNotReadAVMsHostKey(t *testing.T) {
	o := newVMOwner(t, "", "")
	o.alter = func(c allowlist.Command, reply *fixtures.Answer) {
		if c.ID() == "qemu-host-keys" {
			*reply = fixtures.Answer{Exit: 255, Stderr: []byte("QEMU guest agent is not running\n")}
		}
	}
	assertContainsAll(t, oneLine(o.converse("init --assistant")), "VM 110 (media): its host key could not be read")
}

func TestAPrivateKeyInPlaceOfAPublicOneStaysInTheVM(t *testing.T) {
	l := newVMLab(t)
	l.put("private.pub", l.get("host"))
	n := newNewcomer(t, l, "", "")
	n.published = map[string]string{"ed25519": "private", "ecdsa": "ecdsa"}
	var reply struct {
		Out string `json:"out-data"`
	}
	if err := json.Unmarshal(n.grepKeys(recording.Command("qemu-host-keys", "110")), &reply); err != nil || reply.Out != l.key("ecdsa")+"\n" {
		t.Errorf("the VM sends %q: %v", reply.Out, err)
	}
}

func TestInitOffersNoKeyThatItWouldNotVerifyItself(t *testing.T) {
	n := newNewcomer(t, newVMLab(t), "transport = 'controlmaster'", "Host *\n ControlPath /nonexistent/%h")
	assertContainsAll(t, oneLine(n.converse("init --assistant")), "log in to it once with ssh")
}

func TestAReportedKeyNeitherReplacesAKnownOneNorAdmitsAnother(t *testing.T) {
	l := newVMLab(t)
	pinned := ",host_key=" + l.fingerprint("host")
	for name, tt := range map[string]struct{ server, known, says string }{
		"another machine answers": {"stranger", "", "the VM's host_key is " + l.fingerprint("host")},
		"another key is known":    {"vm", addressOf110 + " " + l.key("other"), "HOST KEY CHANGED: known"},
		"another kind is known":   {"stranger", addressOf110 + " " + l.key("ecdsa"), "has a different key"},
		"it was revoked since":    {"vm", "@revoked * " + l.key("host"), "HOST KEY REVOKED"},
	} {
		t.Run(name, func(t *testing.T) {
			n := newNewcomer(t, l, "", "")
			n.server = tt.server
			n.write("known", tt.known+"\n")
			_, out := n.pipe("", "init", "--vm", "110=root@"+addressOf110+pinned)
			assertContainsAll(t, oneLine(out), tt.says)
			if n.wantVMs(); l.get("ran") != "" || n.get("known") != tt.known+"\n" {
				t.Errorf("known_hosts has %q, and the server ran %q", n.get("known"), l.get("ran"))
			}
		})
	}
}

func TestAVMsHostKeyCountsForNoOtherLogin(t *testing.T) {
	l := newVMLab(t)
	n := newNewcomer(t, l, fmt.Sprintf("vms.110 = { destination = 'root@%s', host_key = %q }", addressOf110, l.fingerprint("host")), "")
	_, out := n.pipe("", "init", "--vm", "102=ben@"+addressOf110)
	assertContainsAll(t, out, "host key unknown")

	a := n.app(nil)
	defer a.shutdown()
	backend, err := n.open(a, a.selectedProfile())
	if err != nil {
		t.Fatal(err)
	}
	ofVM, err := backend.VMHost(t.Context(), backend.Profile.VMs[0])
	if err != nil {
		t.Fatal(err)
	}
	ofNode, err := backend.Host(t.Context(), "root@"+addressOf110, allowlist.PVE)
	if err != nil {
		t.Fatal(err)
	}
	if ofVM.Target.VMHostKey == "" || ofNode.Target.VMHostKey != "" {
		t.Errorf("the VM accepts %q, and a node at its address %q", ofVM.Target.VMHostKey, ofNode.Target.VMHostKey)
	}
}

func TestInitSaysHowToAuthoriseAKeyInAVM(t *testing.T) {
	l := newVMLab(t)
	for settings, key := range map[string]string{
		"": "id",
		fmt.Sprintf("identity_file = %q", l.path("other")):                  "other",
		fmt.Sprintf("identity_file = %q\nbecome = 'gate'", l.path("other")): "id",
	} {
		l.put("authorized", "")
		n := newNewcomer(t, l, settings, "")
		screen := n.converse("init --assistant", "y", "root")
		entry := "110=root@" + addressOf110 + ",host_key=" + l.fingerprint("host")
		assertContainsAll(t, screen, fmt.Sprintf("\n  ssh-copy-id -F %s -i %s.pub root@%s\n", n.path("ssh_config"), l.path(key), addressOf110), entry)
		if n.wantVMs(); len(n.logins) != 1 || strings.Contains(screen, "pve-cluster") {
			t.Errorf("logins %q:\n%s", n.logins, screen)
		}

		l.put("authorized", l.get(key+".pub"))
		n = newNewcomer(t, l, settings, "")
		n.pipe("", "init", "--vm", entry)
		n.wantVMs("110 root@" + addressOf110 + " none " + l.fingerprint("host"))
	}
}

func TestInitProposesTheKeyOfTheNodesForAVM(t *testing.T) {
	l := newVMLab(t)
	l.put("authorized", l.get("other.pub"))
	config := "Host pve*\n IdentityFile " + l.path("other")
	entry := "110=root@" + addressOf110 + ",host_key=" + l.fingerprint("host") + ",identity_file=" + l.path("other")
	if screen := newNewcomer(t, l, "become = 'gate'", config).converse("init --assistant", "y", "root"); strings.Contains(screen, entry) {
		t.Errorf("it proposes the key of a gate:\n%s", screen)
	}
	n := newNewcomer(t, l, "", config)
	assertContainsAll(t, n.converse("init --assistant", "y", "root"), entry)
	n.pipe("", "init", "--vm", entry)
	n.wantVMs("110 root@" + addressOf110 + " none " + l.path("other") + " " + l.fingerprint("host"))
}
