//go:build linux

package main

import (
	"fmt"
	"net"
	"path/filepath"
	"strings"

	"pvelens/fixtures"
	"pvelens/fixtures/scenarios"
)

var macsOfVM = fixtures.Answer{Stdout: []byte("==> /sys/devices/virtual/net/eth0/address <==\nbc:24:11:00:00:66\n")}

// freezeVMRoutes has the release recognise a Docker host as a VM, and give up on that VM's own SSH.
func (f freezer) freezeVMRoutes() {
	silent, err := net.Listen("tcp", fmt.Sprint("127.0.0.1:", silentVMPort)) // it accepts no connection
	if err != nil {
		f.t.Fatal(err)
	}
	defer silent.Close()
	f.node.become(answering(scenarios.Cluster(f.t, dockerInAVM), macsOfVM, "host-macs"))
	state := f.t.TempDir()
	for _, profile := range []string{mergedProfile, vmsProfile} {
		f.onNodeNow(state, "list-guest-containers", "--profile", profile)
		f.keep(state, "pvelens/history/"+profile)
	}
}

// freezeRejection has a VM's sudo refuse the release. The port is fixed, because it is part of the file's name.
func (f freezer) freezeRejection() {
	listener, err := net.Listen("tcp", fmt.Sprint("127.0.0.1:", silentVMPort))
	if err != nil {
		f.t.Fatal(err)
	}
	vm := &simulatedNode{config: f.node.config}
	vm.shell.Store(new(func(line string) fixtures.Answer {
		if strings.Contains(line, "/usr/bin/sudo") {
			return fixtures.Answer{Exit: 1, Stderr: []byte(sudoWantsPassword + "\n")}
		}
		if strings.HasSuffix(line, "pvelens-probe") {
			return fixtures.Answer{Stdout: []byte("pvelens-probe\n")}
		}
		return macsOfVM
	}))
	vm.running.Go(func() {
		for conn, err := listener.Accept(); err == nil; conn, err = listener.Accept() {
			vm.running.Go(func() { vm.serve(conn) })
		}
	})
	defer vm.running.Wait()
	defer listener.Close()
	knownHosts := filepath.Join(f.nodeHome, "known_hosts")
	putFile(f.t, knownHosts, fmt.Sprintf("[127.0.0.1]:%d,%s", silentVMPort, fileText(f.t, knownHosts)))

	f.node.become(scenarios.Cluster(f.t, dockerInAVM))
	state := f.t.TempDir()
	if out := f.onNodeNow(state, "list-guest-containers", "--json", "--profile", rejectedProfile); !strings.Contains(out, sudoWantsPassword) {
		f.t.Fatalf("sudo did not refuse: %s", out)
	}
	f.keep(state, filepath.Dir(storedRejection))
}
