package cluster

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"pvelens/tools/collect/networks"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/tests/harness"
	"pvelens/tools/topics/addresses"
)

func (l *addressLab) neighbour(address, mac, state string) {
	l.entries["pve1/neighbours.out"] = tableWith(address, mac, state)
}

func tableWith(address, mac, state string) string {
	return fmt.Sprintf(`[{"dst":%q,"dev":"vmbr0",%s"state":[%q]}]`+"\n", address, show.If(mac != "", `"lladdr":"`+mac+`",`), state)
}

func (l *addressLab) forgetNeighbours() {
	delete(l.entries, "pve1/neighbours.out")
	l.now = l.now.Add(time.Hour)
}

func TestASleepingDeviceKeepsItsAddress(t *testing.T) {
	for _, c := range []struct{ tool, args, state, when string }{
		{"check_ip_availability", `{"address":"10.0.0.112"}`, "REACHABLE", "at"},
		{"status", `{}`, "REACHABLE", "at"},
		{"list_addresses", `{}`, "STALE", "before"},
	} {
		t.Run(c.tool, func(t *testing.T) {
			t.Parallel()
			l := newAddressLab(t)
			l.neighbour("10.0.0.112", "00:11:22:33:44:55", c.state)
			l.expect(harness.Tool(c.tool), c.args)
			l.expect(harness.Tool("list_addresses"), `{}`, "!last used")
			l.forgetNeighbours()
			l.ip("10.0.0.112", "is reserved: last used by a device with MAC 00:11:22:33:44:55, seen "+c.when+" 2027-01-03T12:02")
			l.suggest(`{"after":"10.0.0.111"}`, "10.0.0.113 is free")
			l.now = l.now.AddDate(0, 0, 30)
			l.ip("10.0.0.112", "is free")
		})
	}
}

func TestAGuestsReplyDoesNotOutlastItsAddress(t *testing.T) {
	t.Parallel()
	l := newAddressLab(t)
	l.neighbour("10.0.0.40", "bc:24:11:00:01:02", "REACHABLE")
	l.observe()
	l.forgetNeighbours()
	l.guests[102].address = "10.0.0.41"
	l.ip("10.0.0.40", "is free")
}

func TestAnAddressThatAGuestOnlyAnswersForIsKept(t *testing.T) {
	t.Parallel()
	l := newAddressLab(t)
	l.observe()
	for _, state := range []string{"REACHABLE", "STALE"} {
		l.now = l.now.AddDate(0, 0, 2)
		l.neighbour("10.0.0.240", "bc:24:11:00:02:01", state)
		l.observe()
	}
	l.forgetNeighbours()
	l.observe()
	l.stop(201)
	l.ip("10.0.0.240", "is reserved: last used by VM 201 (apps)")
}

func TestAGuestThatHasMovedAwayKeepsItsAddress(t *testing.T) {
	t.Parallel()
	l := newAddressLab(t)
	l.guests[202] = &addressGuest{"qemu", "haos", "running", "net0: virtio=BC:24:11:00:02:02,bridge=vmbr0", "10.0.0.72", ""}
	l.neighbour("10.0.0.72", "bc:24:11:00:02:02", "REACHABLE")
	l.observe()
	delete(l.guests, 202)
	l.now = l.now.Add(time.Hour)
	l.observe()
	l.forgetNeighbours()
	l.ip("10.0.0.72", "is reserved: last used by a device with MAC bc:24:11:00:02:02")
}

func TestAStackThatIsDownKeepsItsAddresses(t *testing.T) {
	for tool, args := range map[string]string{"check_ip_availability": `{"address":"10.0.0.54"}`, "list_services": `{}`} {
		t.Run(tool, func(t *testing.T) {
			t.Parallel()
			l := newAddressLab(t)
			l.runDocker("macvlan")
			l.neighbour("10.0.0.54", "02:42:0a:14:00:36", "REACHABLE")
			l.expect(harness.Tool(tool), args)
			l.forgetNeighbours()
			l.entries["pve1/qemu-docker-ps+201.inner.out"] = ""
			l.observe()
			l.ip("10.0.0.54", "is reserved: last used by container unifi in VM 201 (apps)")
			l.now = l.now.AddDate(0, 0, 30)
			l.ip("10.0.0.54", "is free")
		})
	}
}

func TestANodeThatIsOffKeepsItsAddresses(t *testing.T) {
	t.Parallel()
	l := newAddressLab(t)
	cluster := func(self, other string) {
		l.entries["pve1/root/etc/pve/.members"] = fmt.Sprintf(`{"nodename":%q,"version":4,"cluster":{"name":"lab","version":2,"nodes":2,"quorate":1},`+
			`"nodelist":{%[1]q:{"id":1,"online":1,"ip":"10.9.0.1"},%q:{"id":2,"online":0,"ip":"10.9.0.2"}}}`+"\n", self, other)
	}
	cluster("pve2", "pve1")
	l.entries["pve1/addresses.out"] = `[{"ifname":"vmbr0","addr_info":[{"family":"inet","local":"10.0.0.112","prefixlen":24}]}]` + "\n"
	l.ip("10.0.0.112", "is in use: node pve2")
	delete(l.entries, "pve1/addresses.out")
	cluster("pve1", "pve2")
	l.now = l.now.AddDate(1, 0, 0)
	l.suggest(`{"after":"10.0.0.111"}`, "10.0.0.113 shows no sign of use")
	l.ip("10.0.0.112", "is reserved: last used by node pve2, seen at 2027-01-03")
	cluster("pve1", "pve3")
	l.ip("10.0.0.112", "shows no sign of use")
}

// addRoutedVLAN puts a stopped container into VLAN 20, in which the node has no address.
func (l *addressLab) addRoutedVLAN(features string) {
	l.permitted = []string{"10.0.20.0/24"}
	l.entries["pve1/routes.out"] = `[{"dst":"default","gateway":"10.0.0.1","dev":"vmbr0"},{"dst":"10.0.0.0/24","dev":"vmbr0","scope":"link"}]` + "\n"
	l.guests[120] = &addressGuest{kind: "lxc", name: "iot", status: "stopped", config: "unprivileged: 1\nfeatures: " + features +
		"\nnet0: name=eth0,bridge=vmbr0,tag=20,hwaddr=BC:24:11:00:01:20,ip=10.0.20.10/24"}
}

func TestAddressesBehindARouter(t *testing.T) {
	t.Parallel()
	l := newAddressLab(t)
	l.addRoutedVLAN("nesting=1")
	l.stop(201)
	l.entries["pve1/ping+10.0.20.11.out"] = "64 bytes from 10.0.20.11\n"
	r := l.suggest(`{"network":"10.0.20.0/24"}`, "10.0.20.12 shows no sign of use", "had to pass a router", "start an LXC guest", "!apps").(*addresses.FreeList)
	if r.Complete || len(r.Free) > 0 {
		t.Errorf("%+v", r)
	}
	l.ip("10.0.20.11", "is in use: replied to a ping from pve1", "!last used")
	delete(l.entries, "pve1/ping+10.0.20.11.out")
	l.ip("10.0.20.11", "is reserved: last used by a device, seen at")
	l.expect(harness.Tool("check_ip_availability"), `{"address":"10.0.20.12","bridge":"vmbr0.30"}`, "cannot be probed")
}

func TestTheNetworksOfGuestsAreOffered(t *testing.T) {
	t.Parallel()
	l := newAddressLab(t)
	l.addRoutedVLAN("nesting=1")
	l.guests[120].config += "\nnet1: name=eth1,bridge=vmbr1,ip=203.0.113.5/24\nnet2: name=eth2,bridge=vmbr0,ip=10.0.0.9/16"
	harness.InSession(t, l.env(), func(s *session.Session) error {
		if got := fmt.Sprint(networks.ReadOwn(s)); got != "[10.0.0.0/24 10.0.20.0/24]" {
			t.Error(got)
		}
		return nil
	})
}

func TestASearchChoosesAmongNetworks(t *testing.T) {
	t.Parallel()
	l := newAddressLab(t)
	l.addRoutedVLAN("nesting=1")
	l.suggest(`{}`, "10.0.0.2 is free", "Not searched 10.0.20.0/24", "pvelens ip 10.0.20.0/24")
	l.suggest(`{"bridge":"vmbr0.20"}`, "10.0.20.11 shows no sign")
	l.suggest(`{"after":"10.0.20.50"}`, "10.0.20.51 shows no sign", "!Not searched")
}

func TestAStoppedGuestCastsDoubtOnlyOnItsNetworks(t *testing.T) {
	t.Parallel()
	l := newAddressLab(t)
	l.addRoutedVLAN("keyctl=1,nesting=1")
	l.ip("10.0.0.99", "is free")
	l.ip("10.0.20.99", "CT 120 (iot) is stopped")
}

func TestDockerThatWasSeenWithoutKeyctlCastsDoubt(t *testing.T) {
	t.Parallel()
	l := newAddressLab(t)
	for _, vmid := range []int{101, 102} {
		l.guests[vmid].config += "\nunprivileged: 1\nfeatures: nesting=1"
	}
	l.guests[101].services = "docker.service dockerd boot\n"
	l.entries["pve1/lxc-services.out"] = "/proc/1101/cgroup:0::/lxc/101/ns/init.scope\n/proc/1101/status:NSpid:\t1101\t1\n" +
		"/proc/1102/cgroup:0::/lxc/102/ns/init.scope\n/proc/1102/status:NSpid:\t1102\t1\n" +
		"/proc/9/comm:dockerd\n/proc/9/cgroup:0::/lxc/101/ns/system.slice/docker.service\n"
	l.entries["pve1/lxc-docker-ps+101.out"] = ""
	l.observe()
	l.stop(101, 102)
	l.ip("10.0.0.99", "is free")
	l.task("vzstart", 101)
	l.task("vzstart", 102)
	l.ip("10.0.0.99", "One stopped guest could have it: dns.")
}

func TestAFailedStartIsNoRun(t *testing.T) {
	t.Parallel()
	for status, want := range map[string]string{"start failed: QEMU exited with code 1": "is free", "start failed: got timeout": "One stopped VM"} {
		l := newAddressLab(t)
		l.observe()
		l.stop(201)
		l.task("qmstart", 201)
		l.entries[labTasks] = strings.TrimSuffix(l.entries[labTasks], "OK\n") + status + "\n"
		l.ip("10.0.0.99", want)
	}
}

func TestAnIPv6AddressNeedsItsRangeToo(t *testing.T) {
	t.Parallel()
	l := newAddressLab(t)
	l.permitted = []string{"fd88::/64"}
	l.entries["pve1/routes.out"] = `[{"dst":"fd88::/64","dev":"vmbr0"}]` + "\n"
	l.ip("fd88::1500", "No DHCP range is known in fd88::/64", `"fd88::1000-fd88::1fff"]`, "fd88::/64=none")
	l.setDHCPRanges("fd88::1000-fd88::1fff")
	l.ip("fd88::2500", "is free", "!DHCP")
}

func TestTheListOfAddressesHasOneRowForEachMachine(t *testing.T) {
	t.Parallel()
	l := newAddressLab(t)
	l.guests[101].config += ",gw=10.0.0.1"
	l.neighbour("10.0.0.1", "00:11:22:33:44:55", "REACHABLE")
	for i, name := range []string{"router", "nas"} {
		l.guests[210+i] = &addressGuest{"qemu", name, "running", fmt.Sprintf("net0: virtio=BC:24:11:00:02:1%d,bridge=vmbr0", i), "10.0.0.2", ""}
	}
	for _, args := range []string{`{"detail":"detailed"}`, `{"detail":"detailed","observe":true}`} {
		l.expect(harness.Tool("list_addresses"), args, "addresses are known.", "gateway 00:11:22:33:44:55 yes", "!unknown device",
			"net0 bc:24:11:00:01:01 yes", "VM 210 (router), VM 211 (nas)")
	}
	l.entries["pve1/qemu-interfaces+pve1+201.exit"], l.entries["pve1/qemu-interfaces+pve1+201.err"] = "255\n", "please run as root\n"
	l.expect(harness.Tool("list_addresses"), `{"observe":true}`, "root", "!not responding")
}

func TestASearchContinuesPastTheNodesOwnAddress(t *testing.T) {
	t.Parallel()
	l := newAddressLab(t)
	l.entries["pve1/routes.out"] = `[{"dst":"10.0.0.0/24","dev":"vmbr0"},{"type":"local","dst":"10.0.0.11","table":"local","dev":"vmbr0"}]` + "\n"
	l.entries["pve1/ping+10.0.0.10.out"] = "64 bytes from 10.0.0.10\n"
	l.suggest(`{"after":"10.0.0.8","count":2}`, "2 addresses are free: 10.0.0.9, 10.0.0.12.")
}
