package cluster

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"pvelens/profiles"
	"pvelens/tools/judge"
	"pvelens/tools/model"
	"pvelens/tools/tests/harness"
	"pvelens/tools/topics/addresses"
	"pvelens/tools/topics/homelab"
	"pvelens/tools/web"
)

// setDHCPRanges replaces the profile's dhcp_ranges.
func (l *addressLab) setDHCPRanges(entries ...string) {
	l.entries["dhcp_ranges"] = strings.Join(entries, "\n")
}

func (l *addressLab) addLease(vmid int, address string) {
	l.guests[vmid] = &addressGuest{"lxc", fmt.Sprint("ct", vmid), "running", fmt.Sprintf("net0: name=eth0,bridge=vmbr0,hwaddr=BC:24:11:00:01:%02d,ip=dhcp", vmid%100), address, ""}
}

func (l *addressLab) useNoDHCP() {
	l.guests[102].config = strings.Replace(l.guests[102].config, "dhcp", "10.0.0.40/24", 1)
}

func TestASilentAddressIsUnknownWithoutTheDHCPRange(t *testing.T) {
	l := newAddressLab(t)
	l.setDHCPRanges()
	const headline, step = "shows no sign of use. No DHCP range is known in 10.0.0.0/24.", "pvelens init --dhcp-range FIRST-LAST"
	if r := l.ip("10.0.0.99", headline, step, "!=none").(*addresses.AddressReport); r.Verdict != model.Unknown || !r.NoSignOfUse || r.Complete {
		t.Errorf("%+v", r)
	}
	if r := l.suggest(`{"count":2}`, headline, step).(*addresses.FreeList); len(r.Free) > 0 || len(r.Items) != 2 || r.Complete {
		t.Errorf("%+v", r)
	}
	l.ip("10.0.0.111", "is in use", "!DHCP")
	l.setDHCPRanges("10.0.0.30-60")
	l.ip("10.0.0.99", "is free", "!DHCP")
	l.ip("10.0.0.50", "is reserved: in the DHCP range 10.0.0.30 to 10.0.0.60 of the profile")
}

func TestEachDoubtHasItsStep(t *testing.T) {
	l := newAddressLab(t)
	l.setDHCPRanges()
	l.stop(201)
	l.ip("10.0.0.99", "One stopped VM could have it: apps. No DHCP range is known", "--dhcp-range", "no_other_addresses = ")
}

func TestOnlyARangeOfItsOwnNetworkSettlesAnAddress(t *testing.T) {
	l := newAddressLab(t)
	l.useNoDHCP()
	l.setDHCPRanges("10.0.1.100-199", "10.0.2.0/24=none", "fd00::/64=none")
	l.declare("10.0.0.5", "10.0.0.6")
	l.ip("10.0.0.99", "No DHCP range is known in 10.0.0.0/24", "pvelens init --dhcp-range 10.0.0.0/24=none")
	l.setDHCPRanges("10.0.0.200-207")
	l.ip("10.0.0.99", "is free")
}

func TestReservedAddressesAreNoDHCPRange(t *testing.T) {
	l := newAddressLab(t)
	l.setDHCPRanges()
	l.declare("10.0.0.2", "10.0.0.99")
	l.ip("10.0.0.150", "shows no sign of use. No DHCP range is known in 10.0.0.0/24", "--dhcp-range FIRST-LAST")
	if r := l.suggest(`{}`).(*addresses.FreeList); len(r.Free) > 0 || r.Complete {
		t.Errorf("%+v", r)
	}
}

func TestWhatIsReadOutranksThatThereIsNoRange(t *testing.T) {
	l := newAddressLab(t)
	l.setDHCPRanges("10.0.0.0/24=none")
	l.ip("10.0.0.99", "shows no sign of use", "has no DHCP range, but guests have leases: 10.0.0.40", "add them to reserved_addresses")
	l.declare("10.0.0.40", "10.0.0.40")
	l.ip("10.0.0.99", "is free", "the profile says that its network has no DHCP range")
	l.serveDHCP("00:11:22:33:44:66 10.0.0.30 phone")
	l.ip("10.0.0.99", "is reserved: in the DHCP range")

	l = newAddressLab(t)
	l.useNoDHCP()
	l.setDHCPRanges("10.0.0.0/24=none")
	l.guests[101].services = "udhcpd.service udhcpd boot *:67/udp\n"
	l.ip("10.0.0.99", "Not checked: udhcpd in CT 101", "--dhcp-range FIRST-LAST")
}

func TestLeasesOutsideTheDeclaredRange(t *testing.T) {
	l := newAddressLab(t)
	l.setDHCPRanges("10.0.0.100-150")
	l.addLease(103, "10.0.0.154")
	l.ip("10.0.0.152", "shows no sign of use", "leases outside the known one: 10.0.0.40, 10.0.0.154")
	l.ip("10.0.0.70", "is free")
	l.ip("10.0.0.170", "shows no sign of use")
	l.ip("10.0.0.171", "is free")
	l.addLease(104, "10.0.0.5")
	l.ip("10.0.0.20", "shows no sign of use")
	l.ip("10.0.0.70", "shows no sign of use")
	l.suggest(`{"after":"10.0.0.4"}`, "10.0.0.171 is free")
	l.suggest(`{"network":"10.0.0.20-30"}`, "10.0.0.20 shows no sign of use")
	l.declare("10.0.0.5", "10.0.0.5")
	l.ip("10.0.0.20", "is free")
}

func TestARunningServerFollowsTheDeclarations(t *testing.T) {
	l := newAddressLab(t)
	l.ip("10.0.0.99", "is free")
	l.edit = func(p *profiles.Profile) (err error) {
		p.DHCPRanges, err = profiles.ParseDHCPRanges("10.0.0.20-99", p.PermittedNetworks)
		return err
	}
	l.ip("10.0.0.99", "is reserved: in the DHCP range")
	l.edit = func(*profiles.Profile) error { return errors.New("invalid TOML") }
	l.ip("10.0.0.99", "shows no sign of use", "cannot be read any more")
}

// newClosedLab has a bridge to which only guests are connected.
func newClosedLab(t *testing.T, ports ...string) *addressLab {
	l := newAddressLab(t)
	l.setDHCPRanges()
	l.useNoDHCP()
	links := `[{"ifname":"vmbr0","operstate":"UP","address":"02:00:00:00:00:10","linkinfo":{"info_kind":"bridge"},` +
		`"addr_info":[{"family":"inet","local":"10.0.0.10","prefixlen":24,"scope":"global"}]}`
	for _, port := range append(ports, "veth101i0", "fwpr102p0", "tap201i0") {
		links += fmt.Sprintf(`,{"ifname":%q,"operstate":"UP","master":"vmbr0","linkinfo":{"info_kind":"veth"}}`, port)
	}
	l.entries["pve1/addresses.out"], l.entries["pve1/neighbours.out"] = links+"]\n", "[]\n"
	l.entries["pve1/root/evidence/services.txt"] = "init.scope systemd boot\n"
	return l
}

func TestANetworkWhoseMachinesAreAllReadNeedsNoRange(t *testing.T) {
	l := newClosedLab(t)
	l.ip("10.0.0.99", "is free", "no machine on it serves DHCP")
	l.suggest(`{}`, "is free")
	newClosedLab(t, "eno1").ip("10.0.0.99", "No DHCP range is known")

	for name, spoil := range map[string]func(*addressLab){
		"a lease":               func(l *addressLab) { l.addLease(103, "10.0.0.154") },
		"a VM without an agent": func(l *addressLab) { l.guests[201].config = strings.TrimPrefix(l.guests[201].config, "agent: 1\n") },
		"a stopped guest":       func(l *addressLab) { l.stop(101) },
		"a relay":               func(l *addressLab) { l.guests[101].services = "relay.service dhcrelay boot *:67/udp\n" },
		"a server on the node": func(l *addressLab) {
			l.entries["pve1/root/evidence/services.txt"] += "udhcpd.service udhcpd boot *:67/udp\n"
		},
		"an unknown device": func(l *addressLab) {
			l.entries["pve1/neighbours.out"] = `[{"dst":"10.0.0.7","dev":"vmbr0","lladdr":"00:11:22:33:44:55","state":["STALE"]}]` + "\n"
		},
	} {
		t.Run(name, func(t *testing.T) {
			l := newClosedLab(t)
			spoil(l)
			l.ip("10.0.0.99", "No DHCP range is known")
		})
	}
}

func TestThePageSaysThatDHCPMayAssignItsSuggestion(t *testing.T) {
	for entry, isUnknown := range map[string]bool{"": true, "10.0.0.30-60": false, "10.0.0.0/24=none": true} {
		l := newAddressLab(t)
		l.setDHCPRanges(entry)
		var page strings.Builder
		if err := web.Write(&page, l.expect(homelab.ReportTool, `{}`).(*judge.Report), time.UTC); err != nil {
			t.Fatal(err)
		}
		if strings.Contains(page.String(), "pvelens init --dhcp-range") != isUnknown {
			t.Errorf("with %q, the page must name the step: %v", entry, isUnknown)
		}
	}
}

func TestARangeIsSearchedAsPeopleWriteIt(t *testing.T) {
	l := newAddressLab(t)
	for _, text := range []string{"10.0.0.70/24-10.0.0.80/24", "10.0.0.70-80/24", "10.0.0.70..80", "10.0.0.70 to 10.0.0.80", "10.0.0.{70..80}"} {
		l.suggest(fmt.Sprintf(`{"network":%q}`, text), "10.0.0.70 is free")
	}
}

func TestDNSRecordsThatFailToBeReadPreventFree(t *testing.T) {
	l := newAddressLab(t)
	l.guests[101].services = "dnsmasq.service dnsmasq boot *:53/udp\n"
	l.entries["pve1/root/evidence/guest-101-files/etc/dnsmasq.conf"] = "host-record=nas,10.0.0.99\n"
	l.ip("10.0.0.99", "is reserved")
	l.history, l.failing = t.TempDir(), "lxc-dhcp-"
	l.ip("10.0.0.99", "Not checked: the DNS records of dnsmasq in CT 101")
}

func TestTheListNamesTheContainersThatItDidNotAsk(t *testing.T) {
	l := newAddressLab(t)
	l.guests[101].services = "docker.service dockerd boot\n"
	l.entries["pve1/lxc-services.out"] = "/proc/1101/cgroup:0::/lxc/101/ns/init.scope\n/proc/1101/status:NSpid:\t1101\t1\n" +
		"/proc/9/comm:dockerd\n/proc/9/cgroup:0::/lxc/101/ns/system.slice/docker.service\n"
	l.entries["pve1/lxc-docker-ps+101.out"] = ""
	const gap = "the containers in CT 101 (dns) may have addresses"
	l.expect(harness.Tool("list_addresses"), `{}`, gap)
	l.expect(harness.Tool("list_addresses"), `{"observe":true}`, "!"+gap)
}

func TestADeclarationNeedsTheTaskLog(t *testing.T) {
	l := newDeclaredLab(t)
	l.failing = "node-tasks"
	l.ip("10.0.0.99", "shows no sign of use", "the task log could not be read", "!no_other_addresses = ")
	l.failing = ""
	l.ip("10.0.0.99", "is free")
}

// rotateTasks leaves only a new task in the log.
func (l *addressLab) rotateTasks() {
	l.entries[labTasks] = ""
	l.task("vzdump", 101)
	l.entries[labTasks+".1"], l.entries[labTasks] = l.entries[labTasks], ""
}

func TestAReplacementEndsADeclarationForGood(t *testing.T) {
	l := newDeclaredLab(t)
	before := l.entries[labTasks]
	l.task("qmrollback", 201)
	l.ip("10.0.0.99", "rolled back later")
	l.entries[labTasks] = before
	l.ip("10.0.0.99", "rolled back later")
	l.followAdvice()
	l.ip("10.0.0.99", "is free")
}

func TestADeclarationLastsWhileNoTaskWentUnseen(t *testing.T) {
	l := newDeclaredLab(t)
	l.entries[labTasks] = ""
	l.now = l.now.Add(time.Hour)
	l.task("vzdump", 101)
	l.ip("10.0.0.99", "is free")
	l.entries[labTasks+".1"], l.entries[labTasks] = l.entries[labTasks], ""
	l.ip("10.0.0.99", "is free")
	l.rotateTasks()
	l.ip("10.0.0.99", "does not reach back", "no_other_addresses = ")
}

func TestAnIPConfigWithoutItsDeviceHoldsNoAddress(t *testing.T) {
	l := newAddressLab(t)
	l.guests[201].config += "\nipconfig1: ip=10.0.0.99/24"
	l.ip("10.0.0.99", "is free", "only in its cloud-init settings")
}
