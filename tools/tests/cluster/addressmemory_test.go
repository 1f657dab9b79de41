package cluster

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"pvelens/tools/concurrent"
	"pvelens/tools/judge"
	"pvelens/tools/session"
	"pvelens/tools/tests/harness"
	"pvelens/tools/topics/find"
	"pvelens/tools/topics/guests"
	"pvelens/tools/topics/homelab"
)

func TestAStoppedGuestKeepsItsAddress(t *testing.T) {
	for tool, args := range map[string]string{
		"status": `{}`, "list_services": `{}`, "find_free_address": `{}`, "list_addresses": `{"observe":true}`, "find": `{"text":"10.0.0.9"}`,
	} {
		t.Run(tool, func(t *testing.T) {
			l := newAddressLab(t)
			l.expect(harness.Tool(tool), args)
			l.stop(102, 201)
			l.task("vzdump", 201)
			l.task("vzstart", 101)
			l.ip("10.0.0.61", "is reserved: last used by VM 201 (apps) on 3 January.")
			l.ip("10.0.0.40", "is reserved: last used by CT 102 (media) on 3 January.")
			l.suggest(`{"after":"10.0.0.60"}`, "10.0.0.62 is free")
		})
	}
}

func TestMemoryOfAnotherRunProvesNothing(t *testing.T) {
	edit := func(old, new string) func(*addressLab) {
		return func(l *addressLab) { l.guests[201].config = strings.Replace(l.guests[201].config, old, new, 1) }
	}
	for name, c := range map[string]struct {
		change  func(*addressLab)
		isKnown bool
	}{
		"an unseen run":       {func(l *addressLab) { l.task("qmstart", 201) }, true},
		"a rollback":          {func(l *addressLab) { l.task("qmrollback", 201) }, true},
		"a restore":           {func(l *addressLab) { l.task("qmrestore", 201) }, true},
		"a rotated task log":  {func(l *addressLab) { l.entries[labTasks] = ""; l.task("vzdump", 101) }, true},
		"a new device":        {edit("net0", "net1: virtio=BC:24:11:00:09:09,bridge=vmbr0\nnet0"), true},
		"a clone in its VMID": {edit("02:01", "09:09"), false},
		"a new VM, same MAC":  {edit("ctime=17", "ctime=18"), false},
	} {
		t.Run(name, func(t *testing.T) {
			l := newAddressLab(t)
			l.observe()
			l.stop(201)
			c.change(l)
			const doubt = "shows no sign of use. One stopped VM could have it: apps."
			l.ip("10.0.0.99", doubt)
			l.ip("10.0.0.61", map[bool]string{true: "last used by VM 201", false: doubt}[c.isKnown])
		})
	}
}

func TestAnAddressThatAGuestGaveUp(t *testing.T) {
	l := newAddressLab(t)
	l.guests[101].address += " 10.0.0.250"
	l.expect(harness.Tool("list_services"), `{}`)
	l.guests[101].address, l.guests[201].address = "10.0.0.111", "10.0.0.62"
	l.now = l.now.Add(time.Hour)
	l.ip("10.0.0.61", "is free")
	l.ip("10.0.0.250", "is reserved: last used by CT 101 (dns) on 3 January")
	l.now = l.now.AddDate(0, 0, 31)
	l.ip("10.0.0.250", "is free")

	l.stop(101)
	l.guests[101].config = strings.Replace(l.guests[101].config, ".111", ".112", 1)
	l.ip("10.0.0.111", "is free")
}

func TestAddressesWithABrokenStateDirectory(t *testing.T) {
	l := newAddressLab(t)
	l.observe()
	file := filepath.Join(l.history, "addresses", "guests-v1.json")
	for _, content := range []string{"", "null", `{"pve1/guest/201":{"ipv4":`, "[1]"} {
		if err := os.WriteFile(file, []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
		if head := l.ip("10.0.0.99", "is free").Head(); !head.Complete || !strings.Contains(fmt.Sprint(head.Problems), "damaged") {
			t.Errorf("%q: %+v", content, head)
		}
		l.expect(guests.GuestsTool, `{}`, "10.0.0.61")
	}
	l.history = file // nothing can be created below it
	if head := l.ip("10.0.0.99", "is free").Head(); !head.Complete || !strings.Contains(fmt.Sprint(head.Problems), "cannot remember") {
		t.Errorf("%+v", head)
	}
}

func TestConcurrentCallsLoseNoAddress(t *testing.T) {
	l := newAddressLab(t)
	vmids := []int{150, 151, 152, 153, 154, 155}
	var addresses []string
	for _, vmid := range vmids {
		addresses = append(addresses, fmt.Sprint("10.0.0.", vmid))
		nic := fmt.Sprintf("net0: name=eth0,bridge=vmbr0,hwaddr=BC:24:11:00:01:%d,ip=dhcp", vmid-100)
		l.guests[vmid] = &addressGuest{"lxc", "worker", "running", nic, addresses[len(addresses)-1], ""}
	}
	envs := concurrent.By(vmids, func(int) *session.Env { return l.env() })
	concurrent.Parallel(vmids, func(_, vmid int) {
		if _, err := guests.GuestsTool.Call(t.Context(), envs[vmid], fmt.Appendf(nil, `{"text":"%d"}`, vmid)); err != nil {
			t.Error(err)
		}
	})
	l.stop(vmids...)
	l.expect(guests.GuestsTool, `{}`, addresses...)
}

func TestAddressesFromTheBaselineOfAnOlderRelease(t *testing.T) {
	l := newAddressLab(t)
	l.entries["baseline"] = "guest/201 2h address 10.0.0.61\nguest/201 2h nginx.service *:80\n"
	l.expect(guests.GuestsTool, `{}`, "10.0.0.61", "Address last seen 2 hours ago: apps")
	l.stop(201)
	l.ip("10.0.0.61", "last used by VM 201")
	l.ip("10.0.0.99", "One stopped VM")
}

// Each guest's address comes from another source: its configuration, its namespace, the memory, the
// neighbour table and a lease.
func TestAllToolsAgreeOnAddresses(t *testing.T) {
	l := newAddressLab(t)
	l.guests[202] = &addressGuest{"qemu", "haos", "running", "net0: virtio=BC:24:11:00:02:02,bridge=vmbr0", "10.0.0.72", ""}
	l.guests[203] = &addressGuest{"qemu", "nas", "running", "net0: virtio=BC:24:11:00:02:03,bridge=vmbr0", "10.0.0.73", ""}
	l.expect(guests.GuestsTool, `{}`, "10.0.0.61", "!--observe", "not enabled for haos, nas")
	l.now = l.now.Add(3 * time.Hour)
	l.guests[201].config = strings.Replace(l.guests[201].config, "agent: 1", "agent: 0", 1)
	l.entries["pve1/neighbours.out"] = `[{"dst":"10.0.0.72","dev":"vmbr0","lladdr":"bc:24:11:00:02:02","state":["REACHABLE"]}]` + "\n"
	l.serveDHCP("bc:24:11:00:02:03 10.0.0.73 nas")

	rows := l.expect(guests.GuestsTool, `{}`, "Address last seen 3 hours ago: apps", "!--observe").(*guests.Guests).Items
	for _, row := range rows {
		if isUnproven := l.addressesIn("ansible", row.VMID) == nil; isUnproven != (row.Name == "apps") {
			t.Errorf("%+v", row)
		}
	}
	report := l.expect(homelab.ReportTool, `{}`).(*judge.Report)
	for vmid, g := range l.guests {
		who := fmt.Sprintf("%d (%s)", vmid, g.name)
		l.expect(guests.GuestsTool, fmt.Sprintf(`{"text":"%d"}`, vmid), g.address)
		l.expect(harness.Tool("list_addresses"), fmt.Sprintf(`{"guest":%d}`, vmid), g.address, who)
		l.expect(find.FindTool, `{"text":"`+g.address+`"}`, who+".")
		l.ip(g.address, who, "!free")
		row := l.expect(harness.Tool("list_guests"), `{"name":"`+g.name+`"}`).(*guests.GuestList).Items[0]
		inReport := report.Addresses[row.Subject()]
		if fmt.Sprint(row.Addresses) != "["+g.address+"]" || !strings.HasPrefix(inReport, g.address) || !strings.Contains(fmt.Sprint(report.Networks), g.address+" "+g.name) {
			t.Errorf("%s: list_guests has %v, and the report %q and %v", who, row.Addresses, inReport, report.Networks)
		}
	}
	l.history = t.TempDir()
	env := l.env()
	if _, err := guests.GuestsTool.Call(t.Context(), env, nil); err != nil || harness.PerlCommands(t, env) != nil {
		t.Errorf("guests: %v, Perl: %v", err, harness.PerlCommands(t, env))
	}
}

func TestAnAddressWithTwoRowsCountsOnce(t *testing.T) {
	l := newAddressLab(t)
	l.guests[101].config += ",gw=10.0.0.1\nnameserver: 10.0.0.40"
	l.expect(harness.Tool("list_addresses"), `{"network":"10.0.0.32/27"}`, "DNS server of", "CT 102", "1 address")
}
