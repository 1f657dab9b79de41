package cluster

import (
	"fmt"
	"net/netip"
	"strings"
	"testing"
	"time"

	"pvelens/fixtures/testdata/testbed"
	"pvelens/tools/show"
	"pvelens/tools/tests/harness"
	"pvelens/tools/topics/guests"
)

// giveAddresses puts addresses on a guest's first device, in the order in which it lists them.
func (l *addressLab) giveAddresses(vmid int, mac string, prefixes ...string) {
	var listed, ipv4 []string
	all := show.Each(prefixes, netip.MustParsePrefix)
	for _, p := range all {
		listed = append(listed, fmt.Sprintf(`{"ip-address":%q,"prefix":%d}`, p.Addr(), p.Bits()))
	}
	show.Sort(all, func(a, b netip.Prefix) int { return a.Addr().Compare(b.Addr()) })
	for _, p := range show.Only(all, func(p netip.Prefix) bool { return p.Addr().Is4() }) {
		ipv4 = append(ipv4, p.Addr().String())
	}
	g := l.guests[vmid]
	g.address = strings.Join(ipv4, " ")
	reply := fmt.Sprintf(`[{"name":"eth0","hardware-address":%q,"ip-addresses":[%s]}]`, mac, strings.Join(listed, ","))
	if g.kind == "qemu" {
		reply = `{"result":` + reply + "}"
	}
	l.entries[fmt.Sprintf("pve1/%s-interfaces+pve1+%d.out", g.kind, vmid)] = reply + "\n"
}

func TestEveryToolGivesAGuestItsOwnAddress(t *testing.T) {
	const macOfDNS, slaac = "bc:24:11:00:01:01", "2001:db8::be24:11ff:fe00:102"
	for name, c := range testbed.QuickEntries(4, map[string]struct {
		vmid   int
		change func(*addressLab)
		want   string
		// isPassive is set if the node shows it, so that nobody has to ask the guest first.
		isPassive bool
	}{
		"cloud-init has not applied its address": {vmid: 201, want: "10.0.0.61", change: func(l *addressLab) {
			l.guests[201].config += "\nipconfig0: ip=10.0.0.22/24"
		}},
		"cloud-init has applied it": {vmid: 201, want: "10.0.0.61", isPassive: true, change: func(l *addressLab) {
			l.guests[201].config += "\nipconfig0: ip=10.0.0.61/24"
		}},
		"ipconfig1 without net1": {vmid: 201, want: "10.0.0.61", isPassive: true, change: func(l *addressLab) {
			l.guests[201].config += "\nipconfig0: ip=10.0.0.61/24\nipconfig1: ip=10.0.0.21/24"
		}},
		"a container's address was changed inside": {vmid: 101, want: "10.0.0.112", isPassive: true, change: func(l *addressLab) {
			l.giveAddresses(101, macOfDNS, "10.0.0.112/24")
		}},
		"a VM's floating address": {vmid: 201, want: "10.0.0.61 10.0.0.10", change: func(l *addressLab) {
			l.giveAddresses(201, macOfApps, "10.0.0.10/32", "10.0.0.61/24")
			l.neighbour("10.0.0.10", macOfApps, "REACHABLE")
		}},
		"a VM's secondary address": {vmid: 201, want: "10.0.0.61 10.0.0.10", change: func(l *addressLab) {
			l.giveAddresses(201, macOfApps, "10.0.0.61/24", "10.0.0.10/24")
			l.neighbour("10.0.0.10", macOfApps, "REACHABLE")
		}},
		"a container's secondary address": {vmid: 102, want: "10.0.0.40 10.0.0.10", change: func(l *addressLab) {
			l.giveAddresses(102, macOfMedia, "10.0.0.40/24", "10.0.0.10/24")
			l.neighbour("10.0.0.10", macOfMedia, "REACHABLE")
		}},
		"a disconnected link": {vmid: 101, want: "10.0.0.112 10.0.0.111", isPassive: true, change: func(l *addressLab) {
			l.guests[101].config += ",link_down=1\nnet1: name=eth1,bridge=vmbr0,hwaddr=BC:24:11:00:01:11,ip=10.0.0.112/24"
			l.guests[101].address = "10.0.0.111 10.0.0.112"
		}},
		"only SLAAC, with a temporary address": {vmid: 102, want: slaac, change: func(l *addressLab) {
			l.guests[102].config = strings.Replace(l.guests[102].config, "ip=dhcp", "ip6=auto", 1)
			l.giveAddresses(102, macOfMedia, "2001:db8::1234:5678:9abc:def0/64", slaac+"/64", "fe80::be24:11ff:fe00:102/64")
		}},
		"SLAAC beside a lease": {vmid: 102, want: "10.0.0.40 " + slaac, change: func(l *addressLab) {
			l.guests[102].config += ",ip6=auto"
			l.giveAddresses(102, macOfMedia, slaac+"/64", "10.0.0.40/24")
		}},
		"IPv6 that nobody asked for": {vmid: 201, want: "10.0.0.61", change: func(l *addressLab) {
			l.giveAddresses(201, macOfApps, "10.0.0.61/24", "2001:db8::61/64")
		}},
	}) {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			for _, tool := range []string{"ip", "show", "ansible", "guests", "list_guests", "overview", "page"} {
				l := newAddressLab(t)
				c.change(l)
				asksGuests := tool == "ip" || tool == "show" || tool == "ansible"
				if !c.isPassive && !asksGuests {
					l.addressesIn("ip", c.vmid)
					l.now = l.now.Add(time.Hour)
				}
				want := c.want
				if tool == "ansible" || tool == "overview" || tool == "page" {
					want = strings.Fields(want)[0]
				}
				if got := strings.Join(l.addressesIn(tool, c.vmid), " "); got != want {
					t.Errorf("%s gives %q, want %q", tool, got, want)
				}
			}
		})
	}
}

func TestAnUnappliedAddressIsNamedAndStaysTaken(t *testing.T) {
	l := newAddressLab(t)
	l.guests[201].config += "\nipconfig0: ip=10.0.0.22/24"
	l.expect(harness.Tool("ip"), `{"name":"201"}`, "10.0.0.22 is configured, but the guest does not use it.")
	l.ip("10.0.0.22", "VM 201", "!free")

	l.now = l.now.Add(time.Hour)
	l.neighbour("10.0.0.22", macOfApps, "REACHABLE")
	if got := l.addressesIn("guests", 201); got[0] != "10.0.0.22" {
		t.Errorf("after the guest has answered for it: %v", got)
	}
}

func TestAContainerWithoutItsConfiguredAddressHasNone(t *testing.T) {
	l := newAddressLab(t)
	l.guests[101].address = ""
	l.expect(guests.GuestsTool, `{}`, "!10.0.0.111")
	l.expect(harness.Tool("ip"), `{"name":"101"}`, "has no known address", "10.0.0.111 is configured")
}

func TestTheInventoryDoesNotDependOnTheNeighbourTable(t *testing.T) {
	l := newAddressLab(t)
	l.giveAddresses(102, macOfMedia, "10.0.0.40/24")
	for range 2 {
		for _, vmid := range []int{102, 201} {
			if got, want := strings.Join(l.addressesIn("ansible", vmid), " "), l.guests[vmid].address; got != want {
				t.Errorf("guest %d has %q, want %q", vmid, got, want)
			}
		}
		l.now = l.now.Add(time.Hour)
	}
}

func TestTheInventoryHasNoLoopbackOrLinkLocalAddress(t *testing.T) {
	l := newAddressLab(t)
	l.guests[101].config = "net0: name=eth0,bridge=vmbr0,ip=127.0.0.1/8,ip6=fe80::1/64\nnet1: name=eth1,bridge=vmbr0,ip6=fd00::1/64"
	l.stop(101)
	if got := fmt.Sprint(l.addressesIn("ansible", 101)); got != "[fd00::1]" {
		t.Errorf("got %s", got)
	}
}

func TestObservingIsAdvisedOnlyForAVMThatWasNotAsked(t *testing.T) {
	l := newAddressLab(t)
	l.silenceAgent()
	l.guests[201].config += "\nlock: backup"
	l.expect(guests.GuestsTool, `{}`, "--observe")
	l.guests[201].config = strings.TrimSuffix(l.guests[201].config, "\nlock: backup")
	l.expect(guests.GuestsTool, `{}`, "!--observe", "got none from apps")
}
