package cluster

import (
	"strings"
	"testing"
	"time"

	"pvelens/fixtures/testdata/testbed"
	"pvelens/tools/show"
	"pvelens/tools/tests/harness"
	"pvelens/tools/topics/addresses"
)

const (
	staticAddress, staticMAC = "10.0.0.111", "bc:24:11:00:01:01" // of CT 101
	asADevice                = "is reserved: last used by a device with MAC " + staticMAC
)

func (l *addressLab) scan() { l.expect(harness.Tool("status"), `{}`) }

func (l *addressLab) destroy(vmid int) {
	delete(l.guests, vmid)
	l.task("vzdestroy", vmid)
	l.now = l.now.Add(time.Hour)
}

func TestARemovedGuestLeavesItsAddressFree(t *testing.T) {
	t.Parallel()
	for name, c := range testbed.QuickEntries(3, map[string]struct {
		address, mac string
		remove       func(*addressLab)
	}{
		"a static address": {staticAddress, staticMAC, func(l *addressLab) { l.destroy(101) }},
		"a lease":          {"10.0.0.40", "bc:24:11:00:01:02", func(l *addressLab) { l.destroy(102) }},
		"a reused VMID": {staticAddress, staticMAC, func(l *addressLab) {
			l.guests[101].config, l.guests[101].address = "net0: name=eth0,bridge=vmbr0,hwaddr=BC:24:11:00:09:09,ip=10.0.0.112/24", "10.0.0.112"
		}},
		"an earlier address": {staticAddress, staticMAC, func(l *addressLab) {
			l.guests[101].config, l.guests[101].address = strings.Replace(l.guests[101].config, ".111", ".112", 1), "10.0.0.112"
			l.observe()
			l.destroy(101)
		}},
	}) {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			l := newAddressLab(t)
			l.observe()
			c.remove(l)
			l.neighbour(c.address, c.mac, "STALE")
			l.scan()
			l.now = l.now.AddDate(0, 2, 0) // the kernel's entry does not expire
			l.expect(harness.Tool("list_addresses"), `{}`, "!"+c.address)
			l.ip(c.address, "is free")
		})
	}
}

func TestALeftoverTakesNoAddressFromARecreatedGuest(t *testing.T) {
	t.Parallel()
	l := newAddressLab(t)
	l.observe()
	l.guests[101].config = strings.Replace(l.guests[101].config, "00:01:01", "00:09:09", 1)
	l.stop(101)
	l.neighbour(staticAddress, staticMAC, "STALE")
	l.expect(addresses.MachineAddressTool, `{"name":"101"}`, "has "+staticAddress, "!a device")
}

func TestAGuestThatWasJustDestroyedDoesNotReply(t *testing.T) {
	t.Parallel()
	l := newAddressLab(t)
	l.observe()
	delete(l.guests, 101)
	l.task("vzdestroy", 101)
	l.now = l.now.Add(-50 * time.Second)
	l.neighbour(staticAddress, staticMAC, "REACHABLE")
	l.ip(staticAddress, "the probe is still pending")
	l.forgetNeighbours()
	l.ip(staticAddress, "is free")
}

func TestARemovedGuestThatLivesOnKeepsItsAddress(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		address string
		sign    func(*addressLab)
	}{
		"a fresh entry": {staticAddress, func(l *addressLab) {
			l.neighbour(staticAddress, staticMAC, "REACHABLE")
			l.observe()
		}},
		"a reply to a ping": {staticAddress, func(l *addressLab) {
			l.neighbour(staticAddress, staticMAC, "STALE")
			l.entries["pve1/ping+"+staticAddress+".out"] = "64 bytes\n"
			l.ip(staticAddress, "is in use")
			delete(l.entries, "pve1/ping+"+staticAddress+".out")
		}},
		"an entry that comes back": {staticAddress, func(l *addressLab) {
			l.neighbour("10.0.0.1", "00:11:22:33:44:55", "STALE")
			l.observe()
		}},
		"another address": {"10.0.0.77", func(*addressLab) {}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			l := newAddressLab(t)
			l.observe()
			l.destroy(101)
			c.sign(l)
			l.now = l.now.AddDate(0, 2, 0)
			l.neighbour(c.address, staticMAC, "STALE")
			l.observe()
			l.forgetNeighbours()
			l.ip(c.address, asADevice)
		})
	}
}

// The first ping goes to the MAC address in the table, so the device that has the address now does not get it.
func TestALeftoverHidesNoOtherDevice(t *testing.T) {
	t.Parallel()
	l := newAddressLab(t)
	l.observe()
	l.destroy(101)
	state, mac := "STALE", staticMAC
	l.kernel = func(command string) string {
		switch {
		case command == "ping" && state == "STALE":
			state, mac = "FAILED", ""
		case command == "ping":
			state, mac = "REACHABLE", "00:11:22:33:44:55"
		}
		return tableWith(staticAddress, mac, state)
	}
	l.ip(staticAddress, "is in use: 00:11:22:33:44:55 replied")
}

func TestAnEntryThatFailsDuringTheProbeCounts(t *testing.T) {
	t.Parallel()
	for name, hasState := range map[string]bool{"with a state directory": true, "without one": false} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			l := newAddressLab(t)
			if !hasState {
				l.history = ""
			}
			state, mac := "PROBE", "3c:2a:f4:11:22:33"
			l.kernel = func(command string) string {
				if command == "ping" {
					state, mac = "FAILED", ""
				}
				return tableWith("10.0.0.50", mac, state)
			}
			l.ip("10.0.0.50", "3c:2a:f4:11:22:33 was seen earlier", "does not reply now", "!not in any node's")
		})
	}
}

func TestTheEdgesOfARoutedNetworkAreNoHosts(t *testing.T) {
	t.Parallel()
	l := newAddressLab(t)
	l.addRoutedVLAN("nesting=1")
	l.permitted = []string{"10.0.20.0/25", "10.0.0.0/8", "10.30.0.0/24"}
	l.entries["pve1/routes.out"] = `[{"dst":"default","gateway":"10.0.0.1","dev":"vmbr0"},{"dst":"10.0.0.0/24","dev":"vmbr0","scope":"link"},` +
		`{"dst":"10.40.0.0/23","gateway":"10.0.0.2","dev":"vmbr0"}]` + "\n"
	for address, want := range map[string]string{
		"10.30.0.255": "is reserved: broadcast address of 10.30.0.0/24",
		"10.30.0.0":   "is reserved: network address of 10.30.0.0/24",
		"10.40.1.255": "is reserved: broadcast address of 10.40.0.0/23",
		"10.40.0.255": "shows no sign of use",
		"10.0.20.127": "shows no sign of use", // a guest's configuration has the real subnet
	} {
		l.ip(address, want, show.If(strings.Contains(want, "reserved"), "!")+"no reply to a ping")
	}
	found := l.suggest(`{"network":"10.50.0.0/24","after":"10.50.0.253","count":2}`, "10.50.0.254").(*addresses.FreeList)
	if len(found.Items) != 1 {
		t.Errorf("%+v", found.Items)
	}
}

// The kernel sends the first ping to the MAC address of a stale entry, and checks the entry only afterwards.
func TestADeviceThatAnswersOnlyARPIsInUseDespiteAStaleEntry(t *testing.T) {
	t.Parallel()
	const address, old, other = "10.0.0.50", "3c:2a:f4:11:22:33", "00:11:22:33:44:55"
	type entry struct{ mac, state string }
	for want, afterPings := range map[string][][]entry{
		"is in use: " + old + " replied":   {{{old, "DELAY"}, {old, "PROBE"}, {old, "REACHABLE"}}},
		"is in use: " + other + " replied": {{{old, "DELAY"}, {old, "PROBE"}, {"", "FAILED"}}, {{other, "REACHABLE"}}},
		"but does not reply now":           {{{old, "DELAY"}, {"", "FAILED"}}, {{"", "FAILED"}}},
	} {
		l := newAddressLab(t)
		states := []entry{{old, "STALE"}}
		l.kernel = func(command string) string {
			if command == "ping" {
				states, afterPings = afterPings[0], afterPings[1:]
				return ""
			}
			now := states[0]
			if len(states) > 1 {
				states = states[1:]
			}
			return tableWith(address, now.mac, now.state)
		}
		l.ip(address, want)
	}
}
