package cluster

import (
	"fmt"
	"io/fs"
	"strings"
	"testing"
	"time"

	"pvelens/fixtures/scenarios"
	"pvelens/tools/judge"
	"pvelens/tools/show"
	"pvelens/tools/tests/harness"
	"pvelens/tools/topics/addresses"
	"pvelens/tools/topics/find"
	"pvelens/tools/topics/guests"
	"pvelens/tools/topics/homelab"
	"pvelens/tools/web"
)

// serveDHCP starts dnsmasq in CT 101, with one lease.
func (l *addressLab) serveDHCP(lease string) {
	const root = "pve1/root/evidence/guest-101-files/"
	l.guests[101].services = "dnsmasq.service dnsmasq boot *:67/udp\n"
	l.entries[root+"etc/dnsmasq.conf"] = "dhcp-range=10.0.0.1,10.0.0.99,12h\ndhcp-host=00:11:22:33:44:55,printer,10.0.0.100\n"
	l.entries[root+"var/lib/misc/dnsmasq.leases"] = fmt.Sprintln(l.now.Add(time.Hour).Unix(), lease, "*")
}

func TestADHCPServerInAGuestReserves(t *testing.T) {
	l := newAddressLab(t)
	l.setDHCPRanges()
	l.serveDHCP("00:11:22:33:44:66 10.0.0.30 phone")
	l.ip("10.0.0.3", "is reserved: in the DHCP range 10.0.0.1 to 10.0.0.99 of dnsmasq in CT 101 (dns).")
	l.ip("10.0.0.30", "is reserved: DHCP lease for phone until")
	l.ip("10.0.0.100", "is reserved: DHCP reservation for printer")
	l.ip("10.0.0.61", "is in use: VM 201")
	l.suggest(`{"count":2}`, "2 addresses are free: 10.0.0.101, 10.0.0.102.", "!reserved_addresses")
	l.stop(101)
	l.suggest(`{}`, "10.0.0.101 is free")
}

func TestAnUnreadDHCPServerNeedsADeclaredRange(t *testing.T) {
	l := newAddressLab(t)
	l.guests[101].services = "udhcpd.service udhcpd boot *:67/udp\n"
	l.setDHCPRanges()
	l.declare("10.0.0.5", "10.0.0.5")
	l.ip("10.0.0.220", "shows no sign of use. Not checked: udhcpd in CT 101 (dns) serves DHCP", `dhcp_ranges = ["10.0.0.100-199"]`)
	l.declare("10.0.0.20", "10.0.0.99")
	l.ip("10.0.0.220", "shows no sign of use. Not checked: udhcpd in CT 101")
	l.setDHCPRanges("10.0.0.20-99")
	l.ip("10.0.0.220", "is free", "udhcpd in CT 101")
}

func TestTheDeclaredRange(t *testing.T) {
	l := newAddressLab(t)
	l.setDHCPRanges()
	l.suggest(`{}`, "10.0.0.112 shows no sign of use", "No DHCP range is known in 10.0.0.0/24", `dhcp_ranges = ["10.0.0.100-199"]`)
	l.guests[102].address = "10.0.0.115"
	l.suggest(`{}`, "10.0.0.99 shows no sign of use")
	l.setDHCPRanges("10.0.0.100-150")
	l.declare("10.0.0.1", "10.0.0.200")
	l.declare("10.0.0.201", "10.0.0.201")
	l.suggest(`{}`, "10.0.0.202 is free", "!DHCP")
	l.ip("10.0.0.200", "is reserved: in the range 10.0.0.1 to 10.0.0.200 of the profile's reserved_addresses")
	l.declare("10.0.0.202", "10.0.0.254")
	l.suggest(`{}`, "No unused address was found in 10.0.0.0/24", "10.0.0.202 to 10.0.0.254: the profile's reserved_addresses")
}

func TestStoppedVMsLeaveAUsableAnswer(t *testing.T) {
	l := newAddressLab(t)
	const oci = "ostype: unmanaged\nnet0: name=eth0,bridge=vmbr0,host-managed=1,hwaddr=BC:24:11:00:01:04,ip=10.0.0.110/24"
	l.guests[104] = &addressGuest{kind: "lxc", name: "oci", status: "stopped", config: oci}
	for i, name := range []string{"win11", "haos", "sandbox"} {
		l.guests[210+i] = &addressGuest{kind: "qemu", name: name, status: "stopped", config: fmt.Sprintf("net0: virtio=BC:24:11:00:02:1%d,bridge=vmbr0", i)}
	}
	const want = "10.0.0.1 shows no sign of use. Three stopped VMs could have it: win11, haos and sandbox."
	l.suggest(`{"count":2}`, "Same result 10.0.0.", "set inside a guest, or for its containers", "an SSH destination or its guest agent")
	if r := l.suggest(`{}`, want).(*addresses.FreeList); r.InShort != want || r.Complete || len(r.Free) > 0 {
		t.Errorf("%+v", r)
	}
}

func TestRootlessContainersAreNoReasonForDoubt(t *testing.T) {
	const user = "/proc/9/cgroup:0::/user.slice/user-1000.slice/user@1000.service/app.slice/"
	for program, processes := range map[string]string{
		"dockerd": "/proc/9/comm:dockerd\n" + user + "docker.service\n",
		"podman":  user + "libpod-" + strings.Repeat("a", 64) + ".scope\n",
	} {
		l := newAddressLab(t)
		l.entries["pve1/qemu-programs+201.inner.out"] = "1:/usr/bin/" + program + "\n1:/etc\n"
		l.ip("10.0.0.99", "Not checked: containers in VM 201")
		l.entries["pve1/qemu-services+201.inner.out"] = "/proc/1/cgroup:0::/init.scope\n" + processes + "/etc/mtab: / ext4\n"
		if head := l.ip("10.0.0.99", "is free").Head(); !head.Complete {
			t.Errorf("%s: %+v", program, head)
		}
	}
}

// runDocker gives VM 201 the stopped container pihole on .53 and the running unifi on .54.
func (l *addressLab) runDocker(driver string) {
	for _, command := range []string{"ps", "inspect"} {
		out, err := fs.ReadFile(scenarios.Open("addresses-of-stopped-containers.txtar"), "pva/lxc-docker-"+command+"+105.out")
		if err != nil {
			l.t.Fatal(err)
		}
		l.entries["pve1/qemu-docker-"+command+"+201.inner.out"] = strings.ReplaceAll(string(out), "10.20.0.", "10.0.0.")
	}
	l.entries["pve1/qemu-services+201.inner.out"] = "/proc/1/cgroup:0::/init.scope\n/proc/9/comm:dockerd\n/proc/9/cgroup:0::/system.slice/docker.service\n/etc/mtab: / ext4\n"
	l.entries["pve1/qemu-docker-overview+201+network+ls.inner.out"] = `{"id":"cccccccccccc"}` + "\n"
	l.entries["pve1/qemu-docker-settings-inspect+201+network.inner.out"] = `{"id":"` + strings.Repeat("c", 64) + `","name":"lan","keys":[{ "Driver":"` + driver +
		`","IPAM":{ "Config":[{ "AuxiliaryAddresses":{"host":"10.0.0.127"},"Gateway":"10.0.0.1","IPRange":"10.0.0.128/25","Subnet":"10.0.0.0/24","":""},""],"Driver":"default","":""},"":""}]}` + "\n"
}

func TestDockerNetworksOnTheLAN(t *testing.T) {
	for driver, mac := range map[string]string{"macvlan": "02:42:0a:14:00:36", "ipvlan": "bc:24:11:00:02:01"} {
		l := newAddressLab(t)
		l.observe()
		l.now = l.now.Add(time.Hour)
		l.runDocker(driver)
		l.entries["pve1/neighbours.out"] = `[{"dst":"10.0.0.54","dev":"vmbr0","lladdr":"` + mac + `","state":["REACHABLE"]}]` + "\n"
		l.ip("10.0.0.54", "is in use: container unifi in VM 201 (apps)")
		l.expect(find.FindTool, `{"text":"10.0.0.54"}`, "container unifi", "!device")
		l.ip("10.0.0.254", "is reserved: in the range 10.0.0.128 to 10.0.0.255 of Docker network lan in VM 201")
		l.ip("10.0.0.127", `is reserved: auxiliary address "host"`)
		l.expect(guests.GuestsTool, `{}`, "10.0.0.61", "!10.0.0.54")

		env := l.env()
		live := map[string]bool{}
		for _, row := range harness.MustCall[*addresses.AddressList](t, env, "list_addresses", `{"observe":true}`).Items {
			live[row.Address] = row.Live
		}
		if n := harness.CommandCounts(t, env)["qemu-docker-settings-inspect"]; n > 0 || live["10.0.0.53"] || !live["10.0.0.54"] {
			t.Errorf("%s: unchanged networks were inspected %d times; live: %v", driver, n, live)
		}
		l.stop(201)
		l.ip("10.0.0.53", "is reserved: last used by container pihole in VM 201 (apps) on 3 January")
		l.ip("10.0.0.200", "is reserved", "Docker network lan")
	}
	l := newAddressLab(t)
	l.runDocker("bridge")
	l.ip("10.0.0.200", "is free")
}

func TestAnOlderRecordingHasProbesOfTheFirstAddresses(t *testing.T) {
	l := newAddressLab(t)
	l.entries["pve1/ping+10.0.0.112.absent"] = ""
	env := l.env()
	env.Recording = "old.txt"
	if r := harness.MustCall[*addresses.FreeList](t, env, "find_free_address", `{}`); fmt.Sprint(r.Free) != "[10.0.0.1]" || !r.Complete {
		t.Errorf("%+v", r)
	}
	if page := harness.MustCall[*judge.Report](t, env, "report", `{}`); page.Networks[0].Candidate != "10.0.0.1" {
		t.Errorf("the page suggests %q", page.Networks[0].Candidate)
	}
}

func TestAReservationIsNotTheServersAddress(t *testing.T) {
	l := newAddressLab(t)
	l.serveDHCP("00:11:22:33:44:66 10.0.0.30 phone")
	const want = "10.0.0.100 is reserved: DHCP reservation for printer, from dnsmasq in CT 101 (dns)"
	l.expect(find.FindTool, `{"text":"10.0.0.100"}`, want+".", "!pct enter", "!MATCH")
	l.stop(101)
	l.expect(find.FindTool, `{"text":"10.0.0.100"}`, want)
	l.ip("10.0.0.100", want+", whose settings were read 3 days ago.")
}

func TestAHostRecordReserves(t *testing.T) {
	l := newAddressLab(t)
	l.serveDHCP("00:11:22:33:44:66 10.0.0.30 phone")
	l.entries["pve1/root/evidence/guest-101-files/etc/dnsmasq.conf"] += "host-record=nas,10.0.0.101,fd00::1,300\nhost-record=resolver,10.0.0.111\n"
	l.suggest(`{}`, "10.0.0.102 is free")
	l.expect(harness.Tool("list_addresses"), `{}`, "DNS record for nas, from dnsmasq", "!resolver")
}

func TestReportsShowReservedRanges(t *testing.T) {
	l := newAddressLab(t)
	l.serveDHCP("00:11:22:33:44:66 10.0.0.30 phone")
	const note = "Reserved from 10.0.0.1 to 10.0.0.99: DHCP range of dnsmasq in CT 101 (dns)"
	var page strings.Builder
	if err := web.Write(&page, l.expect(homelab.ReportTool, `{}`, note).(*judge.Report), time.UTC); err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{note, `"dhcp">99<`, `"unseen">101<`, `title="media">40<`} {
		if !strings.Contains(page.String(), want) {
			t.Errorf("the page lacks %s", want)
		}
	}
}

func TestAStoppedContainerWhoseConfigurationDoesNotDecide(t *testing.T) {
	const nic, static = "net0: name=eth0,bridge=vmbr0,hwaddr=BC:24:11:00:01:04", ",ip=10.0.0.110/24"
	for name, c := range map[string]struct {
		config string
		isFree bool
	}{
		"static":                       {nic + static, true},
		"DHCP":                         {nic + ",ip=dhcp,ip6=auto", true},
		"an entrypoint, host-managed":  {"entrypoint: /app\n" + nic + static + ",host-managed=1", true},
		"a pending address":            {nic + static + "\n[pve:pending]\n" + nic + ",ip=10.0.0.109/24", true},
		"a raw veth on another bridge": {"lxc.net.0.type: veth\nlxc.net.0.link: vmbr7", true},
		"manual":                       {nic + ",ip=manual", false},
		"unmanaged":                    {"ostype: unmanaged\n" + nic + static, false},
		"NixOS":                        {"ostype: nixos\n" + nic + static, false},
		"only IPv6 is set":             {nic + ",ip6=auto", false},
		"a placeholder":                {nic + ",ip=0.0.0.0/32", false},
		"an entrypoint":                {"entrypoint: /app\n" + nic + static, false},
		"another init":                 {nic + static + "\nlxc.init.cmd: /app", false},
		"a trunk":                      {nic + ",ip=10.9.0.2/24,tag=9,trunks=1;20", false},
		"a card of the node":           {nic + static + "\nlxc.net.1.type: phys\nlxc.net.1.link: enp3s0", false},
		"a pending manual":             {nic + static + "\n[pve:pending]\n" + nic + ",ip=manual", false},
		"a pending type":               {nic + static + "\n[pve:pending]\nostype: unmanaged", false},
	} {
		t.Run(name, func(t *testing.T) {
			l := newAddressLab(t)
			l.guests[104] = &addressGuest{kind: "lxc", name: "old", status: "stopped", config: c.config}
			l.ip("10.0.0.99", show.Either(c.isFree, "is free", "One stopped guest could have it: old."))
		})
	}
}

func TestAContainerWithOnlyIPv6CastsNoDoubtOnIPv6(t *testing.T) {
	l := newAddressLab(t)
	l.permitted = []string{"fd00::/64"}
	l.guests[104] = &addressGuest{kind: "lxc", name: "old", status: "stopped", config: "net0: name=eth0,bridge=vmbr0,hwaddr=BC:24:11:00:01:04,ip6=fd00::4/64"}
	l.ip("fd00::99", "!CT 104", "!could have it")
}
