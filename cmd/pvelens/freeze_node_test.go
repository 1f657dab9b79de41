//go:build linux

package main

import (
	"crypto/ed25519"
	"encoding/pem"
	"fmt"
	"net"
	"net/netip"
	"path/filepath"
	"regexp"
	"sync"
	"sync/atomic"
	"testing"

	"golang.org/x/crypto/ssh"
	"golang.org/x/crypto/ssh/knownhosts"

	"pvelens/allowlist"
	"pvelens/fixtures"
)

// A simulatedNode is an SSH server on loopback that answers a release's binary from fixtures.
type simulatedNode struct {
	config  ssh.ServerConfig
	source  atomic.Pointer[fixtures.Source]
	running sync.WaitGroup
}

// startSimulatedNode serves until the test ends. It writes an ssh_config into dir, by which
// every host name leads to the server.
func startSimulatedNode(t *testing.T, dir string) *simulatedNode {
	t.Helper()
	_, key, err := ed25519.GenerateKey(nil) // of both the host and the user
	if err != nil {
		t.Fatal(err)
	}
	signer, err := ssh.NewSignerFromKey(key)
	if err != nil {
		t.Fatal(err)
	}
	identity, err := ssh.MarshalPrivateKey(key, "")
	if err != nil {
		t.Fatal(err)
	}
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	n := &simulatedNode{config: ssh.ServerConfig{NoClientAuth: true}}
	n.config.AddHostKey(signer)
	n.running.Go(func() {
		for conn, err := listener.Accept(); err == nil; conn, err = listener.Accept() {
			n.running.Go(func() { n.serve(conn) })
		}
	})
	t.Cleanup(func() { listener.Close(); n.running.Wait() })

	address := netip.MustParseAddrPort(listener.Addr().String())
	files := installation{t: t, dir: dir}
	files.write("id", string(pem.EncodeToMemory(identity)))
	files.write("known_hosts", knownhosts.Line([]string{address.String()}, signer.PublicKey())+"\n")
	files.write("ssh_config", fmt.Sprintf("Host *\n HostName %s\n Port %d\n User root\n IdentityFile %s\n IdentityAgent none\n UserKnownHostsFile %s\n",
		address.Addr(), address.Port(), filepath.Join(dir, "id"), filepath.Join(dir, "known_hosts")))
	return n
}

// become makes the server answer as the first machine of a scenario.
func (n *simulatedNode) become(s fixtures.Scenario) {
	n.source.Store(new(fixtures.Living(s.Machines[0])))
}

func (n *simulatedNode) serve(conn net.Conn) {
	defer conn.Close()
	_, channels, requests, err := ssh.NewServerConn(conn, &n.config)
	if err != nil {
		return // the client reports it
	}
	n.running.Go(func() { ssh.DiscardRequests(requests) })
	for opened := range channels {
		if session, requests, err := opened.Accept(); err == nil {
			n.running.Go(func() { n.answer(session, requests) })
		}
	}
}

// commandPrefix is what a client puts before a command: its environment and its limits.
var commandPrefix = regexp.MustCompile(`^(/usr/bin/env (-u \w+ |-i PATH=\S+ )+)?/usr/bin/timeout -k 2 \d+ (/usr/bin/prlimit \S+ -- )?`)

// answer serves the one command of a session. Writes fail only if the client has left.
func (n *simulatedNode) answer(session ssh.Channel, requests <-chan *ssh.Request) {
	for request := range requests {
		var exec struct{ Line string }
		isExec := request.Type == "exec" && ssh.Unmarshal(request.Payload, &exec) == nil
		_ = request.Reply(isExec, nil)
		if !isExec {
			continue
		}
		a := fixtures.Answer{Exit: 127, Stderr: []byte("not in the allowlist\n")}
		if c, err := allowlist.CheckLine(allowlist.Both, commandPrefix.ReplaceAllString(exec.Line, "")); err == nil {
			a, _ = (*n.source.Load()).Answer(c) // a living machine always answers
		}
		_, _ = session.Write(a.Stdout)
		_, _ = session.Stderr().Write(a.Stderr)
		_, _ = session.SendRequest("exit-status", false, ssh.Marshal(struct{ Status uint32 }{uint32(a.Exit)}))
		session.Close()
	}
}
