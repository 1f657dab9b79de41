package main

import (
	"bytes"
	"crypto/rand"
	"crypto/rsa"
	"encoding/json"
	"fmt"
	"net"
	"strings"
	"testing"

	"golang.org/x/crypto/ssh"
	"golang.org/x/crypto/ssh/knownhosts"

	"pvelens/tools/show"
)

const (
	memberAddress = "192.0.2.12"
	memberKeyFile = "known_hosts.homelab.cluster"
	pinnedFile    = "etc/pve/nodes/pve2/ssh_known_hosts"
	trustCluster  = "--" + trustClusterFlag
)

// memberShell runs only the commands that read /etc/pve, on the files of one node.
const memberShell = `#!/bin/bash
set -o pipefail
case $SSH_ORIGINAL_COMMAND in
*/etc/pve/* | *echo*) sh -c "${SSH_ORIGINAL_COMMAND//\/etc\/pve/$1/etc/pve}" 2>&1 | sed "s#$1##g" ;;
*) exit 127 ;;
esac
`

// A twoNodes is a computer that knows only the host key of pve1, and two real sshds that form a cluster.
// As with Proxmox VE, pve2 has several host keys, and its cluster has only the RSA one.
type twoNodes struct {
	*computer
	lab *lab
}

func newMemberLab(t *testing.T) *lab {
	l := newLab(t)
	l.put("shell", memberShell)
	for _, name := range []string{"rsa", "rsa-old"} {
		l.do("ssh-keygen", "-q", "-t", "rsa", "-b", "2048", "-N", "", "-f", l.path(name))
	}
	shell := func(node string) string { return "ForceCommand " + l.path("shell") + " " + l.path(node) }
	l.serve("pve1", shell("pve1"))
	l.serve("pve2", "HostKey "+l.path("other"), "HostKey "+l.path("rsa"), shell("pve2"))
	l.serve("locked", "HostKey "+l.path("other"), "HostKey "+l.path("rsa"), "AuthorizedKeysFile none")
	l.serve("stranger", "HostKey "+l.path("rsa-old"), "AuthorizedKeysFile none")
	for _, name := range []string{"silent", "closed"} {
		listener, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { listener.Close() })
		if l.ports[name] = listener.Addr().(*net.TCPAddr).Port; name == "closed" {
			listener.Close()
		}
	}
	return l
}

func newTwoNodes(t *testing.T, l *lab) twoNodes {
	n := twoNodes{newComputerWithoutProfile(t), l}
	n.setOnline(true)
	n.pin("pve2 " + l.key("rsa"))
	n.know()
	n.route("pve2", "pve2")
	return n
}

func (n twoNodes) setOnline(isOnline bool) {
	for _, node := range []string{"pve1", "pve2"} {
		n.lab.put(node+"/etc/pve/.members", fmt.Sprintf(`{"nodename": %q, "version": 3, "cluster": {"name": "home", "version": 2, "nodes": 2, "quorate": 1},`+
			` "nodelist": {"pve1": {"id": 1, "online": 1, "ip": "192.0.2.11"}, "pve2": {"id": 2, "online": %d, "ip": %q}}}`+"\n", node, show.Either(isOnline, 1, 0), memberAddress))
		n.lab.put(node+"/etc/pve/.vmlist", `{"version": 1, "ids": {"201": {"node": "pve2", "type": "lxc", "version": 1}}}`+"\n")
		n.lab.put(node+"/etc/pve/.rrd", "")
		n.lab.put(node+"/etc/pve/nodes/pve2/lxc/201.conf", "hostname: git\n")
	}
}

// pin writes the file without a final line feed, as Proxmox VE does.
func (n twoNodes) pin(lines ...string) { n.lab.put("pve1/"+pinnedFile, strings.Join(lines, "\n")) }

func (n twoNodes) know(lines ...string) {
	n.put("known", "pve1 "+n.lab.key("host")+"\n"+strings.Join(lines, "\n")+"\n")
}

// route says which servers answer at pve2's name and address.
func (n twoNodes) route(byName, byAddress string) {
	var config string
	for host, server := range map[string]string{"pve1": "pve1", "pve2": byName, memberAddress: byAddress} {
		config += fmt.Sprintf("Host %s\n HostKeyAlias %[1]s\n Port %d\n", host, n.lab.ports[server]) + show.If(server == "silent", " ConnectTimeout 1\n")
	}
	n.put("ssh_config", config+fmt.Sprintf("Host *\n HostName 127.0.0.1\n Port %d\n User %s\n IdentityFile %s\n IdentityAgent none\n UserKnownHostsFile %s\n GlobalKnownHostsFile none\n",
		n.lab.ports["closed"], n.lab.user, n.lab.path("id"), n.path("known")))
}

func (n twoNodes) firstInit() string { return "init pve1 -F " + n.path("ssh_config") }

func (n twoNodes) saveProfile(settings ...string) {
	n.put("profiles.toml", fmt.Sprintf("[profiles.homelab]\nssh_config = %q\n%s\n", n.path("ssh_config"), strings.Join(settings, "\n")))
}

// do runs a command without a terminal, and checks that the owner's known_hosts is as before.
func (n twoNodes) do(command string) string {
	n.t.Helper()
	before := n.get("known")
	_, out := n.pipe("y\n", strings.Fields(command)...)
	if n.get("known") != before {
		n.t.Errorf("%s has changed known_hosts", command)
	}
	return oneLine(out)
}

func (n twoNodes) wantKeys(want string) {
	n.t.Helper()
	if got := strings.TrimSpace(n.get(memberKeyFile)); got != want || strings.Contains(n.get("profiles.toml"), memberKeyFile) != (want != "") {
		n.t.Errorf("the saved keys are %q, want %q, with the profile:\n%s", got, want, n.get("profiles.toml"))
	}
}

// problem returns what a report says of pve2 in JSON.
func (n twoNodes) problem(report string) show.Problem {
	n.t.Helper()
	var out, errs bytes.Buffer
	run(n.t.Context(), []string{report, "--json"}, stdio{out: &out, err: &errs}, func(name string) string { return n.env[name] })
	var answer show.Answer
	if err := json.Unmarshal(out.Bytes(), &answer); err != nil {
		n.t.Fatalf("%s: %v: %s", report, err, &errs)
	}
	for _, p := range answer.Problems {
		if p.Node == "pve2" && p.Cause != show.CauseStaleStatus {
			return p
		}
	}
	return show.Problem{}
}

func TestInitTrustsOnlyTheKeysOfMembersThatNothingContradicts(t *testing.T) {
	l := newMemberLab(t)
	weak, err := rsa.GenerateKey(rand.Reader, 1024)
	if err != nil {
		t.Fatal(err)
	}
	weakKey, err := ssh.NewPublicKey(&weak.PublicKey)
	if err != nil {
		t.Fatal(err)
	}
	key, old := l.key("rsa"), l.key("rsa-old")
	const connected, byHand = "pve2 connected via pve2", "Next: compare it with `ssh-keygen -lf /etc/ssh/ssh_host_ed25519_key.pub`"
	for name, tt := range map[string]struct {
		prepare     func(twoNodes)
		says, saved string
	}{
		"only the RSA key":      {func(twoNodes) {}, connected, "pve2 " + key},
		"known already":         {func(n twoNodes) { n.know(knownhosts.HashHostname("pve2") + " " + l.key("other")) }, connected, ""},
		"known by its address":  {func(n twoNodes) { n.know(memberAddress + " " + l.key("other")) }, "connected via " + memberAddress, ""},
		"known by another name": {func(n twoNodes) { n.know("pve2.lan " + l.key("other")) }, connected, "pve2 " + key},
		"an unused authority":   {func(n twoNodes) { n.know("@cert-authority * " + l.key("ca")) }, connected, "pve2 " + key},
		"a stranger's name":     {func(n twoNodes) { n.route("stranger", "pve2") }, "connected via " + memberAddress, memberAddress + " " + key},
		"a changed key":         {func(n twoNodes) { n.know("pve2 " + old) }, "HOST KEY CHANGED", ""},
		"a changed hashed key":  {func(n twoNodes) { n.know(knownhosts.HashHostname(memberAddress) + " " + l.key("ca")) }, "HOST KEY CHANGED", ""},
		"changed at a dead name": {func(n twoNodes) {
			n.know("pve2 " + old)
			n.route("closed", "pve2")
		}, "HOST KEY CHANGED", ""},
		"a revoked RSA key":   {func(n twoNodes) { n.know("@revoked * " + key) }, "HOST KEY REVOKED", ""},
		"another revoked key": {func(n twoNodes) { n.know("@revoked * " + l.key("other")) }, "HOST KEY REVOKED", ""},
		"a stale file":        {func(n twoNodes) { n.pin("pve2 " + old) }, "did not show the host key that pve1 has for it Next: if its keys are new, run `pvecm updatecerts`", ""},
		"an empty file":       {func(n twoNodes) { n.pin() }, byHand, ""},
		"hostile lines": {func(n twoNodes) {
			n.pin("* "+key, "pve1 "+key, "pve2,nas "+key, "@cert-authority pve2 "+key, "pve2 ssh-rsa AAAA\x1b[2J", "pve2 "+key[:200], "pve2 "+l.key("host-cert"),
				"pve2 "+strings.TrimSpace(string(ssh.MarshalAuthorizedKey(weakKey))))
		}, byHand, ""},
		"a key among noise": {func(n twoNodes) { n.pin("\x00\xff", "* "+old, "pve2 "+key+" x\r* "+old) }, connected, "pve2 " + key},
		"a leftover file":   {func(n twoNodes) { n.put(memberKeyFile, "pve2 "+old+"\n") }, connected, "pve2 " + key},
		"a refused login":   {func(n twoNodes) { n.route("locked", "closed") }, "refused 1 key", "pve2 " + key},
		"a closed port":     {func(n twoNodes) { n.route("closed", "closed") }, "connection refused Next: ", "pve2 " + key},
		"an offline node":   {func(n twoNodes) { n.setOnline(false) }, "pve2 is offline Next: start it", "pve2 " + key},
	} {
		t.Run(name, func(t *testing.T) {
			n := newTwoNodes(t, l)
			tt.prepare(n)
			n.saveProfile("nodes = ['pve1']") // a new one would be scanned, which takes longer
			assertContainsAll(t, n.do("init pve1 "+trustCluster), tt.says)
			n.wantKeys(tt.saved)
		})
	}
}

func TestInitTrustsMembersOnlyAfterAYesOrTheFlag(t *testing.T) {
	l := newMemberLab(t)
	saved := "pve2 " + l.key("rsa")
	t.Run("a script", func(t *testing.T) {
		n := newTwoNodes(t, l)
		assertContainsAll(t, n.do(n.firstInit()), "host key unknown", "Next: run `pvelens init --trust-cluster` to trust the key that pve1 has for it")
		assertContainsAll(t, n.do("init pve1"), "cannot reach 1 node", trustCluster)
		n.wantKeys("")
		for range 2 {
			assertContainsAll(t, n.do("init "+trustCluster), "pve2 connected via pve2")
			n.wantKeys(saved)
		}
		if p := n.problem("stacks"); p.Code == show.HostKey {
			t.Errorf("a report does not use the key: %+v", p)
		}
		n.route("stranger", "stranger") // as after a new installation
		n.pin("pve2 " + l.key("rsa-old"))
		assertContainsAll(t, n.do("init pve1 "+trustCluster), "HOST KEY CHANGED", "ssh-keygen -R pve2")
		n.wantKeys(saved)
	})
	t.Run("a terminal", func(t *testing.T) {
		n := newTwoNodes(t, l)
		screen := oneLine(n.converse(n.firstInit(), "", "", ""))
		assertContainsAll(t, screen, "RSA "+strings.Fields(l.do("ssh-keygen", "-lf", l.path("rsa.pub")))[1], "Trust these keys? [y/N]",
			"the setup is not finished: pve2 has an unverified host key")
		if n.wantKeys(""); strings.Contains(screen, "is complete") || strings.Contains(screen, "need nothing more") {
			t.Errorf("pve2 is missing:\n%s", screen)
		}
		assertContainsAll(t, n.converse("init", "y", "", ""), "The setup is complete.")
		n.wantKeys(saved)
	})
	t.Run("a new member", func(t *testing.T) {
		n := newTwoNodes(t, l)
		n.saveProfile("nodes = ['pve1']")
		assertContainsAll(t, n.do("init elsewhere "+trustCluster), "nothing was changed")
		n.wantKeys("")
		assertContainsAll(t, n.do("init pve1 "+trustCluster), "Added pve2")
		n.wantKeys(saved)
	})
	t.Run("the owner's own file", func(t *testing.T) {
		n := newTwoNodes(t, l)
		n.saveProfile("nodes = ['pve1', 'pve2']", fmt.Sprintf("known_hosts = %q", n.path("known")))
		assertContainsAll(t, n.do("init "+trustCluster), "Next: compare it with")
		n.wantKeys("")
	})
	t.Run("on a node", func(t *testing.T) {
		n := newTwoNodes(t, l)
		n.put("etc/pve/.members", "")
		n.put("etc/ssh/ssh_host_ed25519_key.pub", l.get("host.pub"))
		assertContainsAll(t, n.do(fmt.Sprintf("init localhost -p %d -F %s", l.ports["pve1"], n.path("ssh_config"))), "pve2 connected via pve2")
		assertContainsAll(t, n.get(localKnownHosts), l.key("host"), saved)
	})
}

func TestReportsNameAnUnreachedNodeWithItsCauseAndStep(t *testing.T) {
	l := newMemberLab(t)
	for name, tt := range map[string]struct {
		server, known     string
		code              show.Code
		says, cause, step string
	}{
		"an unknown key":  {"pve2", "", show.HostKey, "has an unverified host key", "host key unknown: ED25519 SHA256:", trustCluster},
		"a changed key":   {"pve2", "ca", show.HostKey, "has an unverified host key", "HOST KEY CHANGED", "ssh-keygen -R pve2"},
		"a refused login": {"locked", "other", show.AuthFailed, "refuses the login", "refused 1 key", "ssh-copy-id"},
		"a closed port":   {"closed", "", show.HostUnreachable, "is unreachable", "connection refused", "check that sshd runs"},
		"a timeout":       {"silent", "", show.Timeout, "is unreachable", "no SSH banner within 1s", "check that sshd listens"},
		"offline":         {"closed", "", show.HostUnreachable, "is offline", "is offline", "start it"},
	} {
		t.Run(name, func(t *testing.T) {
			n := newTwoNodes(t, l)
			n.saveProfile("nodes = ['pve1', 'pve2']", "permitted_networks = ['192.0.2.0/24']")
			n.route(tt.server, tt.server)
			if n.setOnline(name != "offline"); tt.known != "" {
				n.know("pve2 " + l.key(tt.known))
			}
			for _, report := range show.Either(tt.step == trustCluster, []string{"guests", "stacks", "ip"}, []string{"stacks"}) {
				screen := n.do(report)
				if assertContainsAll(t, screen, "pve2 "+tt.says, tt.cause, "Next: ", tt.step); strings.Contains(screen, "(git): unknown") {
					t.Errorf("%s gives no reason:\n%s", report, screen)
				}
			}
			if p := n.problem("stacks"); name != "offline" && (p.Code != tt.code || !strings.Contains(p.Message, tt.cause) || !strings.Contains(p.Hint, tt.step)) {
				t.Errorf("JSON has %+v", p)
			}
		})
	}
}
