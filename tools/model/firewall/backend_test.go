package firewall

import (
	"net/netip"
	"testing"

	"pvelens/fixtures/testdata/testbed"
	"pvelens/tools/model/services"
	"pvelens/tools/parse/procfs"
)

var bothPackages = []string{"pve-firewall", "proxmox-firewall"}

// The model was also compared with a kernel, outside these tests. Of 4,824 IPv4 connections over TCP and UDP
// under 249 configurations of the nftables firewall, 4,474 verdicts agree with the kernel, 340 are unknown,
// and ten had enable: true and were not compared. Under 26 more configurations that do not load, 73 of 336 verdicts
// are wrong unless the firewall's errors are in the journal. The rules were loaded by nft 1.1.3 on Linux 6.12,
// with namespaces as guests. A language model wrote the configurations, and pvelens was corrected against
// them.
func TestVerdictsAreThoseOfTheBackend(t *testing.T) {
	testbed.Slow(t)
	if !testbed.EmptyNode(t) {
		return
	}
	const (
		guest     = on + "[RULES];"
		blacklist = "[IPSET blacklist];192.168.1.9"
		mixed     = "[ALIASES];desk 192.168.1.7;six fd00::20;[IPSET admins];desk;fd00::7"
	)
	for _, c := range []struct {
		cluster, host, guest string
		port                 uint16
		udp, out, ipv6       bool
		iptables, nftables   services.Reach
	}{
		{port: 8006, iptables: open, nftables: open},
		{host: "[RULES];IN DROP", port: 8006, iptables: blocked, nftables: open},
		{host: "[RULES];IN ACCEPT", port: 445, iptables: open, nftables: blocked},
		{host: "[RULES];IN ACCEPT", port: 1900, udp: true, iptables: open, nftables: blocked},
		{port: 5410, udp: true, iptables: blocked, nftables: open},
		{port: 60000, iptables: open, nftables: blocked},
		{host: "nf_conntrack_helpers: sip,ftp", port: 21, iptables: blocked, nftables: blocked},
		{cluster: blacklist, port: 22, iptables: some, nftables: open},
		{cluster: blacklist, host: "enable: 0", port: 22, iptables: open, nftables: open},
		{cluster: blacklist, host: "enable: 0", guest: "[RULES]", port: 22, iptables: some, nftables: open},
		{cluster: "[IPSET blacklist];203.0.113.9", guest: "[RULES]", port: 22, iptables: open, nftables: open},
		{guest: "[OPTIONS];enable: true", port: 80, iptables: open, nftables: blocked},
		{guest: "[OPTIONS];enable: ON", port: 80, iptables: open, nftables: blocked},
		{guest: "[OPTIONS];enable : 1", port: 80, iptables: open, nftables: blocked},
		{guest: "[OPTIONS];ENABLE: 1", port: 80, iptables: blocked, nftables: open},
		{guest: "[OPTIONS];dhcp: 1", port: 80, iptables: open, nftables: open},
		{guest: on + "enable: no", port: 80, iptables: blocked, nftables: unknown},
		{guest: on + "policy_in : ACCEPT", port: 80, iptables: blocked, nftables: open},
		{guest: on + "dhcp: off;policy_in: ACCEPT", port: 68, udp: true, iptables: open, nftables: blocked},
		{guest: on + "ipfilter: yes", port: 80, out: true, iptables: open, nftables: blocked},
		{host: "enable: false", port: 80, iptables: blocked, nftables: open},
		{host: "enable: No", port: 80, iptables: blocked, nftables: open},
		{host: "enable: yes", port: 80, iptables: blocked, nftables: blocked},
		{host: "enable: 2", port: 80, iptables: blocked, nftables: unknown},
		{guest: "[OPTIONS];enable: 0", port: 80, iptables: open, nftables: open},
		{guest: guest + "IN SMB(ACCEPT)", port: 445, iptables: open, nftables: open},
		{guest: guest + "IN HTTP/3(ACCEPT)", port: 443, udp: true, iptables: open, nftables: unknown},
		{guest: guest + "IN ACCEPT -p tcp -dport 22,www", port: 22, iptables: blocked, nftables: open},
		{guest: guest + "IN ACCEPT -dport 22", port: 80, iptables: blocked, nftables: open},
		{guest: guest + "IN ACCEPT -source lan;[ALIASES];lan 192.168.1.0/24", port: 80, iptables: blocked, nftables: open},
		{guest: "[IPSET own];lan;[ALIASES];lan 192.168.1.0/24;" + guest + "IN ACCEPT -source +own", port: 80, iptables: blocked, nftables: open},
		{guest: "[IPSET own];192.168.1.9;!192.168.1.0/24;" + guest + "IN ACCEPT -source +own", port: 80, iptables: some, nftables: blocked},
		{guest: guest + "IN SSH(ACCEPT) -source dc/nobody", port: 80, iptables: blocked, nftables: unknown},
		{guest: guest + "GROUP missing", port: 80, iptables: blocked, nftables: unknown},
		{guest: on + "dhcp: 0;policy_in: ACCEPT", port: 68, udp: true, iptables: open, nftables: blocked},
		{guest: on + "policy_in: ACCEPT;ipfilter: 1;[IPSET ipfilter-net0];192.168.1.22", port: 68, udp: true, iptables: open, nftables: unknown},
		{cluster: mixed, guest: guest + "IN ACCEPT -source +dc/admins -dest fd00::20", port: 80, iptables: blocked, nftables: some},
		{cluster: mixed, guest: guest + "IN ACCEPT -source dc/desk -dest dc/six", port: 80, iptables: blocked, nftables: some},
		{cluster: mixed, guest: guest + "IN ACCEPT -source dc/six -dest 192.168.1.20", port: 80, iptables: blocked, nftables: blocked},
		{cluster: mixed, guest: "[IPSET own];fd00::20;" + guest + "IN ACCEPT -source +dc/admins -dest +own", port: 80, iptables: blocked, nftables: blocked},
		{cluster: "[IPSET Management];10.8.0.5;[ALIASES];local_network fd00::/64", port: 8006, iptables: some, nftables: blocked},
		{cluster: "[IPSET admins];192.168.1.0/24", guest: "[IPSET Admins];192.168.1.9;" + guest + "IN ACCEPT -source +admins", port: 80, iptables: some, nftables: open},
		{guest: "[IPSET Own];192.168.1.9;" + guest + "IN ACCEPT -source +own", port: 80, iptables: some, nftables: unknown},
		{cluster: "[group Web];IN Web(ACCEPT)", guest: guest + "GROUP web", port: 80, iptables: open, nftables: unknown},
		{cluster: "[group Web];IN Web(ACCEPT)", guest: guest + "GROUP Web", port: 80, iptables: unknown, nftables: open},
		{host: "[RULES];IN HTTP/3(ACCEPT)", guest: on, port: 80, iptables: blocked, nftables: unknown},
		{guest: guest + "IN http(ACCEPT)", port: 80, iptables: open, nftables: unknown},
		{guest: guest + "IN HTTP(accept)", port: 80, iptables: blocked, nftables: unknown},
		{guest: guest + "IN accept", port: 80, iptables: blocked, nftables: unknown},
		{guest: guest + "IN ACCEPT -p TCP -dport 22", port: 80, iptables: blocked, nftables: unknown},
		{guest: guest + "IN ACCEPT -iface net0", port: 80, iptables: blocked, nftables: unknown},
		{cluster: "[group web];IN Web(ACCEPT)", guest: guest + "group web", port: 80, iptables: open, nftables: unknown},
		{cluster: "[group web];[group outer];GROUP web", guest: on, port: 80, iptables: blocked, nftables: unknown},
		{guest: on + "POLICY_IN: ACCEPT", port: 80, iptables: open, nftables: unknown},
		{guest: on + "policy_in: ACCEPT # mine", port: 80, iptables: blocked, nftables: unknown},
		{guest: on + "[ipset own]", port: 80, iptables: blocked, nftables: unknown},
		{guest: on + "[IPSET own];192.168.1.8-192.168.1.130", port: 80, iptables: blocked, nftables: unknown},
		{guest: on + "[IPSET own];nobody", port: 80, iptables: blocked, nftables: unknown},
		{cluster: "[IPSET management];dc/nobody", port: 80, iptables: blocked, nftables: unknown},
		{guest: guest + "IN ACCEPT -p icmp -icmp-type echo-request", port: 80, iptables: blocked, nftables: blocked},
		{guest: guest + "IN ACCEPT -source fd00::/8", port: 80, ipv6: true, iptables: unknown, nftables: unknown},

		{cluster: "policy_out: DROP", port: 8006, out: true, iptables: open, nftables: blocked},
		{cluster: "policy_out: DROP", guest: on, port: 80, out: true, iptables: open, nftables: open},
		{guest: guest + "OUT DROP -dest 192.168.1.9", port: 80, out: true, iptables: blocked, nftables: blocked},
		{guest: guest + "OUT DROP -source 192.168.1.9;IN DROP", port: 80, out: true, iptables: open, nftables: open},
		{cluster: "[group jail];OUT REJECT", guest: guest + "GROUP jail", port: 80, out: true, iptables: blocked, nftables: blocked},
		{guest: on + "[IPSET ipfilter-net0];192.168.1.21", port: 80, out: true, iptables: blocked, nftables: open},
		{guest: on + "ipfilter: 1;[IPSET ipfilter-net0];192.168.1.20", port: 80, out: true, iptables: open, nftables: open},
		{guest: on + "policy_out: DROP", port: 67, udp: true, out: true, iptables: open, nftables: open},
		{guest: on + "dhcp: 0", port: 67, udp: true, out: true, iptables: open, nftables: blocked},
		{guest: on + "ipfilter: 1;[IPSET ipfilter-net0];192.168.1.22", port: 67, udp: true, out: true, iptables: open, nftables: blocked},
		{guest: "[IPSET own];192.168.1.20;" + guest + "OUT DROP -source +own -dest fd00::/8", port: 80, out: true, iptables: open, nftables: blocked},
	} {
		to := target(c.port, "net0")
		to.IPv6 = c.ipv6
		if c.udp {
			to.Protocol = procfs.UDP
		}
		f := Filter{Node: Node{Name: "pve1", Network: to.Subnet}, Config: read(t, map[string]string{
			"firewall/cluster.fw": on + c.cluster, "nodes/pve1/host.fw": "[OPTIONS];nftables: 1;" + c.host, "firewall/101.fw": c.guest,
		})}
		if c.guest != "" {
			f.VMID = 101
		}
		expect := func(situation string, installed []string, want services.Reach) {
			f.Node.Installed = installed
			got := f.Reach(to)
			if c.out {
				got = f.Sends(to, netip.MustParseAddr("192.168.1.9"))
			}
			if got.Reach != want || want == unknown && got.Reason == "" {
				t.Errorf("%+v, %s: got %+v, want %s", c, situation, got, want)
			}
		}
		common := c.iptables
		if c.nftables != common {
			common = unknown
		}
		expect("nftables", bothPackages, c.nftables)
		expect("nftables is not installed", bothPackages[:1], c.iptables)
		expect("packages unread", nil, common)
		f.hostFile().ofIptables.nftables = false
		expect("iptables", bothPackages, c.iptables)
		f.Config.inboundOnly = true
		if c.out {
			common = unknown
		}
		expect("older gate", bothPackages, common)
	}
}

func TestAStoppedFirewallProtectsNothingForCertain(t *testing.T) {
	if !testbed.EmptyNode(t) {
		return
	}
	config := read(t, map[string]string{"firewall/cluster.fw": on})
	for running, want := range map[string]services.Reach{"pve-firewall": blocked, "proxmox-firewall": unknown} {
		f := Filter{Config: config, Node: Node{Installed: bothPackages, Running: []string{running}}}
		if got := f.Reach(target(80, "vmbr0")); got.Reach != want {
			t.Errorf("only %s runs: got %+v", running, got)
		}
	}
}
