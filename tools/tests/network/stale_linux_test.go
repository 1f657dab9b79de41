package network

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"pvelens/fixtures/testdata/testbed"
	"pvelens/tools/concurrent"
	"pvelens/tools/model"
)

func TestAStaleEntryHidesNoDevice(t *testing.T) {
	testbed.Slow(t)
	testbed.Needs(t, testbed.GNU, testbed.Unpacked(programsVariable), testbed.Programs("busybox", "dockerd", "ping", "setpriv"))
	if !testbed.Isolated(t) {
		return
	}
	l, random := newLab(t), rand.New(rand.NewPCG(1, 0))
	fromNode, fromGuest := l.addUnrouted(random, 1, guestTroubles[0], false), l.addUnrouted(random, 2, guestTroubles[0], false)
	// A bridge takes the lowest MAC of its ports, and forgets its neighbours when that changes.
	l.run("ip link set", fromNode.bridge(), "address 02:00:00:00:00:01")
	l.run("ip address add", fromNode.take("the node")+subnetMask, "dev", fromNode.bridge())

	type device struct{ what, address, want string }
	var devices []device
	for v, prober := range map[*vlan]string{fromNode: "", fromGuest: "nsenter --net=/run/netns/" + l.guests[1].id} {
		dev := v.bridge()
		if prober != "" {
			dev = "eth0"
		}
		// add plugs in a device, and leaves the prober a stale entry for it.
		add := func(what, want string) (id, address string) {
			id, address = v.addDevice(what)
			v.run(prober, "ping -c 1", address, ";", prober, "ip neighbour change", address, "dev", dev, "nud stale")
			devices = append(devices, device{what + " on " + v.bridge(), address, want})
			return id, address
		}
		add("a device that answers pings", model.InUse)
		quiet, _ := add("a device that answers only ARP", model.InUse)
		v.run(fmt.Sprintf(ignorePings, quiet))
		asleep, _ := add("a device that is asleep", model.Unknown)
		v.run("unplug", asleep)
		replaced, address := add("a device that was replaced", model.InUse)
		successor, mac := v.newMachine()
		v.run("unplug", replaced, "; plug", successor, v.bridge(), mac, address+subnetMask, ";", fmt.Sprintf(ignorePings, successor))
	}
	now := time.Now()
	l.publish(now)
	concurrent.Parallel(devices, func(_ int, d device) {
		got := checkAddress(t, l.envWithoutDHCP(t, t.TempDir(), now), d.address)
		if got.Verdict != d.want || got.NoSignOfUse || d.want == model.InUse && !strings.Contains(got.Reason, "replied") {
			t.Errorf("%s is %s, want %s: %s", d.what, got.Verdict, d.want, got.Reason)
		}
	})
}
