package network

import (
	"fmt"
	"math/rand/v2"
	"net/netip"
	"slices"
	"strings"
	"testing"
	"time"

	"pvelens/allowlist"
	"pvelens/fixtures/testdata/testbed"
	"pvelens/profiles"
	"pvelens/tools/concurrent"
	"pvelens/tools/judge"
	"pvelens/tools/model"
	"pvelens/tools/session"
	"pvelens/tools/tests/collecttest"
)

const ignorePings = `nsenter --net=/run/netns/%s sh -c 'echo 1 >/proc/sys/net/ipv4/icmp_echo_ignore_all'`

// A guestTrouble is a script that changes an LXC guest, with its VMID as $id, its subnet as $subnet, the
// unused addresses as $unused and its router's machine as $router.
type guestTrouble struct {
	name, script string
	// alone is the verdict for an unused address if no other guest runs there, and withSpare if one does.
	alone, withSpare string
}

var guestTroubles = []guestTrouble{
	{"none", "true", model.Free, model.Free},
	{"the router ignores pings", fmt.Sprintf(ignorePings, "$router"), model.Free, model.Free},
	{"it drops what comes in", "nsenter --net=/run/netns/$id iptables-legacy -P INPUT DROP", model.Free, model.Free},
	{"it drops what goes out", "nsenter --net=/run/netns/$id iptables-legacy -P OUTPUT DROP", model.Unknown, model.Free},
	{"it does not use ARP", "ip -n $id link set eth0 arp off", model.Unknown, model.Free},
	{"its link is down inside", "ip -n $id link set eth0 down", model.Unknown, model.Free},
	{"its link is down outside", "ip link set veth${id}i0 down", model.Unknown, model.Free},
	{"it is off the bridge", "ip link set veth${id}i0 nomaster", model.Unknown, model.Free},
	{"its port is isolated", "bridge link set dev veth${id}i0 isolated on", model.Unknown, model.Free},
	{"its port is blocked", "bridge link set dev veth${id}i0 state 0", model.Unknown, model.Free},
	{"it answers for every unused address", "for a in $unused; do ip -n $id route add local $a dev lo; done", model.InUse, model.InUse},
	// It then takes every request for its own, and answers none.
	{"it claims the whole subnet", "ip -n $id route add local $subnet dev lo", model.Unknown, model.Free},
}

// addUnrouted builds a VLAN that the node has neither an address in nor a route to.
func (l *lab) addUnrouted(random *rand.Rand, number int, trouble guestTrouble, hasSpare bool) *vlan {
	v := &vlan{lab: l, random: random, number: number, taken: map[string]string{}}
	v.subnet, v.gateway = netip.MustParsePrefix(v.address(0)+subnetMask), v.take("the router")
	router, mac := v.newMachine()
	v.run("ip link add", v.bridge(), "up type bridge; plug", router, v.bridge(), mac, v.gateway+subnetMask)
	v.sleeper, v.sleeperAddress = v.addDevice("a device that ignores pings")
	v.run(fmt.Sprintf(ignorePings, v.sleeper))
	guests := []*guest{v.addGuest(lxc, v.take("a running container"))}
	if hasSpare {
		guests = append(guests, v.addGuest(lxc, v.take("a running container")))
	}
	for _, g := range guests {
		v.run("sed -i '/^net0/s/$/,gw=" + v.gateway + "/' /etc/pve/nodes/pve1/lxc/" + g.id + ".conf")
	}
	v.run(fmt.Sprintf("id=%s subnet=%s router=%s unused='%s';", guests[0].id, v.subnet, router, strings.Join(v.free(), " ")), trouble.script)
	return v
}

func TestGuestsProbeWhereNoNodeHasAnAddress(t *testing.T) {
	testbed.Slow(t)
	testbed.Needs(t, testbed.GNU, testbed.Unpacked(programsVariable), testbed.Programs("busybox", "dockerd", "ping", "iptables", "setpriv"))
	if !testbed.Isolated(t) {
		return
	}
	concurrent.Parallel(guestTroubles, func(i int, trouble guestTrouble) {
		t.Run(trouble.name, func(t *testing.T) {
			l, random := newLab(t), rand.New(rand.NewPCG(uint64(i), 0))
			alone, withSpare := l.addUnrouted(random, 1, trouble, false), l.addUnrouted(random, 2, trouble, true)
			now := time.Now()
			l.publish(now)
			env := func() *session.Env { return l.envWithoutDHCP(t, t.TempDir(), now) }
			concurrent.Together(func() { alone.checkUnrouted(t, env, trouble.alone) }, func() { withSpare.checkUnrouted(t, env, trouble.withSpare) })
			switch i {
			case 0:
				alone.checkSearch(t, env)
			case 1:
				alone.checkOnlyPermitted(t, env())
			case 3: // only the spare can probe
				withSpare.checkDestroyed(t, t.TempDir(), l.guests[2].id)
			}
		})
	})
}

// envWithoutDHCP is at the level reports, which must be enough.
func (l *lab) envWithoutDHCP(t *testing.T, history string, now time.Time) *session.Env {
	env := l.env(t, history, now)
	_, profile := collecttest.Behind(t, env)
	profile.DHCPRanges = []profiles.DHCPRange{{NoneIn: profile.PermittedNetworks[0]}}
	profile.Allow = string(allowlist.Reports)
	return env
}

func (v *vlan) checkUnrouted(t *testing.T, env func() *session.Env, want string) {
	check := func(address string) judge.AddressCheck {
		return afterPendingProbe(t, env, checkAddress(t, env(), address).AddressCheck)
	}
	if got := check(v.free()[0]); got.Verdict != want {
		t.Errorf("on %s, an unused address is %s, want %s: %s\n%+v", v.bridge(), got.Verdict, want, got.Reason, got.Evidence)
	}
	if got := check(v.sleeperAddress); got.Verdict == model.Free || want == model.Free && got.Verdict != model.InUse {
		t.Errorf("on %s, a device that ignores pings is %s: %s\n%+v", v.bridge(), got.Verdict, got.Reason, got.Evidence)
	}
}

// checkOnlyPermitted requires that the gateway is not probed if the profile leaves it out.
func (v *vlan) checkOnlyPermitted(t *testing.T, env *session.Env) {
	address, guest := v.free()[1], v.guests[0].id
	_, profile := collecttest.Behind(t, env)
	profile.PermittedNetworks = []netip.Prefix{netip.MustParsePrefix(address + "/32")}
	v.run("ip -n", guest, "neighbour flush all")
	checkAddress(t, env, address)
	if asked := strings.Fields(v.run("ip -4 -n", guest, "neighbour")); slices.Contains(asked, v.gateway) || !slices.Contains(asked, address) {
		t.Errorf("want a probe of only %s, got %v", address, asked)
	}
}
