package cluster

import (
	"encoding/json"
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"testing"
	"time"

	"pvelens/fixtures/testdata/testbed"
	"pvelens/tools/judge"
	"pvelens/tools/show"
	"pvelens/tools/tests/harness"
	"pvelens/tools/toolkit"
	"pvelens/tools/topics/guests"
	"pvelens/tools/topics/homelab"
)

const (
	macOfMedia = "bc:24:11:00:01:02"
	macOfApps  = "bc:24:11:00:02:01"
)

func (l *addressLab) addContainer(vmid int, name, ip, address string) {
	config := fmt.Sprintf("net0: name=eth0,bridge=vmbr0,hwaddr=BC:24:11:00:09:%02d,ip=%s", vmid%100, ip)
	l.guests[vmid] = &addressGuest{"lxc", name, "running", config, address, ""}
}

func (l *addressLab) silenceAgent() {
	l.now = l.now.Add(time.Hour)
	for _, command := range []string{"qemu-services+201", "qemu-survey+201", "qemu-interfaces+pve1+201"} {
		l.entries["pve1/"+command+".exit"], l.entries["pve1/"+command+".err"] = "255\n", "QEMU guest agent is not running\n"
	}
}

// addressesIn returns the addresses that a tool gives for a guest. The overview, the page and Ansible give only one.
func (l *addressLab) addressesIn(tool string, vmid int) (addresses []string) {
	l.t.Helper()
	type row struct {
		VMID      int
		Name      string
		Address   string
		Addresses []string
	}
	var result struct {
		row
		Items, Machines []row
	}
	decode := func(tool toolkit.Tool, args string) show.Tabler {
		answer := l.expect(tool, args)
		text, err := toolkit.Encode(answer)
		if err != nil || json.Unmarshal(text, &result) != nil {
			l.t.Fatalf("%v in %s", err, text)
		}
		return answer
	}
	isOwn := func(r row) bool { return r.VMID == vmid || strings.Contains(r.Name, fmt.Sprint(" ", vmid, " ")) }
	name := fmt.Sprintf(`{"name":"%d"}`, vmid)
	switch tool {
	case "ip", "show":
		decode(harness.Tool(tool), name)
	case "guests":
		decode(guests.GuestsTool, `{}`)
	case "guests NAME":
		decode(guests.GuestsTool, fmt.Sprintf(`{"text":"%d"}`, vmid))
	case "list_guests":
		decode(harness.Tool(tool), `{"fields":"vmid,addresses"}`)
	case "overview":
		decode(harness.Tool(tool), `{}`)
	case "page":
		result.Address = l.expect(homelab.ReportTool, `{}`).(*judge.Report).Addresses[fmt.Sprint("guest/", vmid)]
	case "ansible":
		result.Address = l.expect(guests.MainAddressesTool, `{}`).(*guests.MainAddresses).ByGuest[fmt.Sprint("guest/", vmid)].String()
	}
	for _, r := range append(show.Only(slices.Concat(result.Items, result.Machines), isOwn), result.row) {
		for _, text := range append(r.Addresses, r.Address) {
			if address, err := netip.ParseAddr(strings.Split(text, " ")[0]); err == nil {
				addresses = append(addresses, address.String())
			}
		}
	}
	return addresses
}

func TestAnAddressBelongsToItsMachineNow(t *testing.T) {
	for name, c := range testbed.QuickEntries(5, map[string]struct {
		vmid   int
		change func(*addressLab)
		// want is its only address, or "". isUnconfirmed keeps that out of an inventory.
		want          string
		isUnconfirmed bool
		// holder has taken over its address.
		holder string
	}{
		"a lease": {vmid: 102, want: "10.0.0.40", change: func(l *addressLab) { l.neighbour("10.0.0.40", macOfMedia, "STALE") }},
		"a stopped guest keeps its last lease": {vmid: 102, want: "10.0.0.40", isUnconfirmed: true, change: func(l *addressLab) {
			l.stop(102)
			l.neighbour("10.0.0.40", macOfMedia, "STALE")
		}},
		"a stopped guest keeps its configured address": {vmid: 101, want: "10.0.0.111", change: func(l *addressLab) { l.stop(101) }},
		"two stopped guests keep one configured address": {vmid: 101, want: "10.0.0.111", change: func(l *addressLab) {
			l.addContainer(103, "clone", "10.0.0.111/24", "")
			l.stop(101, 103)
		}},
		"a lease went to another guest": {vmid: 102, holder: "CT 103 (new)", change: func(l *addressLab) {
			l.stop(102)
			l.addContainer(103, "new", "dhcp", "10.0.0.40")
		}},
		"a lease went to a guest that has stopped too": {vmid: 102, holder: "CT 103 (new)", change: func(l *addressLab) {
			l.stop(102)
			l.addContainer(103, "new", "dhcp", "10.0.0.40")
			l.observe()
			l.stop(103)
		}},
		"a lease went to a device": {vmid: 102, holder: "a device with MAC 00:11:22:33:44:55", change: func(l *addressLab) {
			l.stop(102)
			l.neighbour("10.0.0.40", "00:11:22:33:44:55", "STALE")
		}},
		"a lease went to a device that is asleep": {vmid: 102, holder: "a device with MAC 00:11:22:33:44:55", change: func(l *addressLab) {
			l.stop(102)
			l.neighbour("10.0.0.40", "00:11:22:33:44:55", "REACHABLE")
			l.ip("10.0.0.40")
			l.forgetNeighbours()
		}},
		"a stopped clone has the address of its original": {vmid: 103, holder: "CT 101 (dns)", change: func(l *addressLab) {
			l.addContainer(103, "clone", "10.0.0.111/24", "")
			l.stop(103)
		}},
		"a configured address went to a device": {vmid: 101, holder: "a device with MAC 00:11:22:33:44:55", change: func(l *addressLab) {
			l.stop(101)
			l.neighbour("10.0.0.111", "00:11:22:33:44:55", "REACHABLE")
		}},
		"the address of a VM with a silent agent went to another guest": {vmid: 201, holder: "CT 103 (new)", change: func(l *addressLab) {
			l.silenceAgent()
			l.addContainer(103, "new", "10.0.0.61/24", "10.0.0.61")
		}},
		"a VM with a silent agent keeps its address": {vmid: 201, want: "10.0.0.61", change: func(l *addressLab) {
			l.silenceAgent()
			l.neighbour("10.0.0.61", macOfApps, "STALE")
		}},
		"only Docker's bridge": {vmid: 103, change: func(l *addressLab) { l.addContainer(103, "new", "dhcp", "172.17.0.1") }},
		"only a bridge in a permitted network": {vmid: 103, change: func(l *addressLab) {
			l.permitted = []string{"192.168.0.0/16"}
			l.addContainer(103, "new", "dhcp", "192.168.16.1")
		}},
		"a lease beside a bridge": {vmid: 103, want: "10.0.0.77", change: func(l *addressLab) {
			l.addContainer(103, "new", "dhcp", "10.0.0.77 172.17.0.1")
		}},
		"another guest's address on lo": {vmid: 102, want: "10.0.0.140", isUnconfirmed: true, change: func(l *addressLab) {
			l.guests[102].address = "10.0.0.111 10.0.0.140"
		}},
		"its node's address on lo": {vmid: 102, want: "10.0.0.40", change: func(l *addressLab) {
			l.entries["pve1/root/evidence/services.txt"] = "address 10.0.0.2\ninit.scope systemd boot\n"
			l.guests[102].address = "10.0.0.2 10.0.0.40"
			l.neighbour("10.0.0.40", macOfMedia, "REACHABLE")
		}},
	}) {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			for _, tool := range []string{"ip", "show", "guests", "guests NAME", "list_guests", "overview", "page", "ansible"} {
				l := newAddressLab(t) // no tool may depend on what another has stored
				l.observe()
				c.change(l)
				want := show.If(tool != "ansible" || !c.isUnconfirmed, c.want)
				if got := strings.Join(l.addressesIn(tool, c.vmid), " "); got != want {
					t.Errorf("%s gives %q, want %q", tool, got, want)
				}
				if tool == "ip" || tool == "show" {
					l.expect(harness.Tool(tool), fmt.Sprintf(`{"name":"%d"}`, c.vmid), show.If(c.holder == "", "!")+"now belongs to "+c.holder)
				}
			}
		})
	}
}
