package network

import (
	"slices"
	"testing"
	"time"

	"pvelens/tools/concurrent"
	"pvelens/tools/model"
	"pvelens/tools/session"
)

// checkDestroyed destroys two guests, of which the kernel keeps stale entries. A device then takes the
// address of one, unnoticed by the node. prober is the VMID of the guest that has the entries, or "" for the node.
func (v *vlan) checkDestroyed(t *testing.T, history, prober string) {
	inNetwork, dev := "", v.bridge()
	if prober != "" {
		inNetwork, dev = "nsenter --net=/run/netns/"+prober, "eth0"
	}
	unused, reused := v.take("a destroyed guest"), v.take("a destroyed guest's successor")
	guests := []*guest{v.addGuest(lxc, unused), v.addGuest(lxc, reused)}
	v.publish(time.Now())
	checkAddress(t, v.env(t, history, time.Now()), unused)
	for i, address := range []string{unused, reused} {
		v.run(inNetwork, "ping -c 1", address, "; halt", guests[i].id, "; rm /etc/pve/nodes/pve1/lxc/"+guests[i].id+".conf")
		v.run(inNetwork, "ip neighbour change", address, "dev", dev, "nud stale")
	}
	v.guests = slices.DeleteFunc(v.guests, func(g *guest) bool { return slices.Contains(guests, g) })
	id, mac := v.newMachine()
	v.run("plug", id, v.bridge(), mac, reused+subnetMask)
	now := time.Now()
	v.publish(now)

	env := func() *session.Env { return v.env(t, history, now) }
	if prober != "" { // the node's own table shows no trace of them
		v.run("ip neighbour add 10.99.0.1 dev", v.bridge(), "lladdr 02:00:00:00:99:01")
		env = func() *session.Env { return v.envWithoutDHCP(t, history, now) }
		checkAddress(t, env(), v.gateway)
	}
	want := map[string]string{unused: model.Free, reused: model.InUse}
	concurrent.Parallel([]string{unused, reused}, func(_ int, address string) {
		if got := afterPendingProbe(t, env, checkAddress(t, env(), address).AddressCheck); got.Verdict != want[address] {
			t.Errorf("%s is %s, want %s: %s", address, got.Verdict, want[address], got.Reason)
		}
	})
}
