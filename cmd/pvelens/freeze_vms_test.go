//go:build linux

package main

import (
	"fmt"
	"net"

	"pvelens/fixtures"
	"pvelens/fixtures/scenarios"
)

// freezeVMRoutes has the release recognise a Docker host as a VM, and give up on that VM's own SSH.
func (f freezer) freezeVMRoutes() {
	silent, err := net.Listen("tcp", fmt.Sprint("127.0.0.1:", silentVMPort)) // it accepts no connection
	if err != nil {
		f.t.Fatal(err)
	}
	defer silent.Close()
	macs := fixtures.Answer{Stdout: []byte("==> /sys/devices/virtual/net/eth0/address <==\nbc:24:11:00:00:66\n")}
	f.node.become(answering(scenarios.Cluster(f.t, dockerInAVM), macs, "host-macs"))
	state := f.t.TempDir()
	for _, profile := range []string{mergedProfile, vmsProfile} {
		f.onNodeNow(state, "list-guest-containers", "--profile", profile)
		f.keep(state, "pvelens/history/"+profile)
	}
}
