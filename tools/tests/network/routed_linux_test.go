package network

import (
	"bytes"
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"testing"

	"pvelens/allowlist"
	"pvelens/fixtures"
	"pvelens/fixtures/testdata/testbed"
	"pvelens/profiles"
	"pvelens/tools/model"
	"pvelens/tools/session"
	"pvelens/tools/tests/collecttest"
	"pvelens/tools/tests/harness"
	"pvelens/tools/topics/addresses"
)

const muteDevice = "a device that does not reply through the router"

// addRouted builds a VLAN behind this one's router, in which the node has no address.
func (v *vlan) addRouted(number int) *vlan {
	r := &vlan{lab: v.lab, random: v.random, number: number, taken: map[string]string{}}
	r.subnet, r.gateway = netip.MustParsePrefix(r.address(0)+subnetMask), r.take("the router")
	v.run("ip link add", r.bridge(), "up type bridge; plug_second", v.router, r.bridge(), r.gateway+subnetMask)
	v.run("forward", v.router, "; ip route add default via", v.gateway)
	r.toStop = []*guest{r.addGuest(lxc, r.take("a stopped container")), r.addGuest(qemu, r.take("a stopped VM"))}
	for range 3 {
		r.addDevice("a camera")
	}
	mute, _ := r.addDevice(muteDevice)
	v.run("ip -n", mute, "route delete default")
	r.addSleeper()
	return r
}

// checkRouted requires every unused address as a candidate, and none as free: one device cannot be seen.
func (v *vlan) checkRouted(t *testing.T, env func() *session.Env) {
	var got []string
	for _, half := range []string{v.address(0), v.address(subnetSize / 2)} { // each within the limit of probes
		declared := env()
		_, profile := collecttest.Behind(t, declared)
		profile.DHCPRanges = []profiles.DHCPRange{{NoneIn: v.subnet}}
		found := harness.MustCall[*addresses.FreeList](t, declared, "find_free_address", fmt.Sprintf(`{"network":"%s/28","count":16,"detail":"detailed"}`, half))
		for _, item := range found.Items {
			if !item.NoSignOfUse || found.Complete || len(item.Missing) != 1 || !strings.Contains(item.Reason, "router") {
				t.Errorf("want only the doubt about the router, got %+v", item)
			}
			if v.taken[item.Address] != muteDevice {
				got = append(got, item.Address)
			}
		}
	}
	want := slices.DeleteFunc(v.free(), func(a string) bool { return a == v.address(subnetSize/2) }) // a search begins after it
	got = slices.DeleteFunc(got, func(a string) bool { return a == v.address(subnetSize/2) && v.taken[a] == "" })
	slices.Sort(got)
	slices.Sort(want)
	if !slices.Equal(got, want) {
		t.Errorf("got %v, want %v\ntaken: %v", got, want, v.taken)
	}
	t.Logf("%d of %d unused addresses were candidates", len(got), len(want))
}

// peer is a node that differs from the first only in its network.
const peer = "pve2"

func (l *lab) answerAsPeer(c allowlist.Command) fixtures.Answer {
	a := l.exec(append([]string{"nsenter", "--net=/run/netns/" + peer}, testbed.Direct.Argv(c)...)...)
	a.Stdout = bytes.Replace(a.Stdout, []byte(`"nodename":"pve1"`), []byte(`"nodename":"`+peer+`"`), 1)
	return a
}

// checkNodeOff reads a second node once, and turns it off. The cluster knows only its address in the other VLAN.
func (v *vlan) checkNodeOff(t *testing.T, other *vlan, env func() *session.Env) {
	known, address := other.take(peer), v.free()[0]
	v.taken[address] = peer
	setOnline := func(isOnline bool) {
		v.hasPeer = isOnline
		v.write("/etc/pve/.members", fmt.Sprintf(`{"nodename":"pve1","version":4,"cluster":{"name":"lab","version":2,"nodes":2,"quorate":1},`+
			`"nodelist":{"pve1":{"id":1,"online":1},%q:{"id":2,"online":%d,"ip":%q}}}`+"\n", peer, model.BoolInt(isOnline), known))
	}
	_, mac := other.newMachine()
	v.run("plug", peer, other.bridge(), mac, known+subnetMask, "; plug_second", peer, v.bridge(), address+subnetMask)
	setOnline(true)
	checkAddress(t, env(), known)
	v.run("unplug", peer, "; ip link delete veth"+peer+"i1; ip neighbour flush all")
	setOnline(false)

	if got := checkAddress(t, env(), address); got.Verdict != model.Reserved || !strings.Contains(got.Reason, "last used by node "+peer) {
		t.Errorf("%s is %s: %s", address, got.Verdict, got.Reason)
	}
	found := harness.MustCall[*addresses.FreeList](t, env(), "find_free_address", fmt.Sprintf(`{"network":%q}`, v.subnet))
	if len(found.Items) == 0 || !found.Items[0].NoSignOfUse || v.taken[found.Items[0].Address] != "" {
		t.Errorf("%s\ntaken: %v", found.InShort, v.taken)
	}
}
