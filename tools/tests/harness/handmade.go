package harness

import (
	"maps"
	"strings"
	"testing"

	"pvelens/allowlist"
	"pvelens/fixtures"
	"pvelens/tools/recording"
)

// OneNode is a lone node on 10.20.0.0/24 with one running and one stopped guest;
// neighbours is its table.
func OneNode(neighbours string) fixtures.Scenario {
	m := NodeWithState("solo", StateFiles(SoloMembers, `{"version":1,"ids":{"101":{"node":"solo","type":"lxc","version":1},"102":{"node":"solo","type":"lxc","version":1}}}`,
		SoloSamples+"\npve2.3-vm/102:0:old:stopped:0:1795971290:1:U:1024:U:4096:0:U:U:U:U"),
		"/etc/pve/nodes/solo/lxc/101.conf:hostname: dns",
		"/etc/pve/nodes/solo/lxc/101.conf:net0: name=eth0,bridge=vmbr0,hwaddr=BC:24:11:00:00:01,ip=10.20.0.101/24,gw=10.20.0.1",
		"/etc/pve/nodes/solo/lxc/102.conf:hostname: old",
		"/etc/pve/nodes/solo/lxc/102.conf:net0: name=eth0,bridge=vmbr0,hwaddr=BC:24:11:00:00:02,ip=10.20.0.102/24",
		"/etc/pve/nodes/solo/lxc/102.conf:net1: name=eth1,bridge=vmbr0,tag=30,hwaddr=BC:24:11:00:00:03,ip=10.20.0.130/24",
		"/etc/pve/nodes/solo/lxc/102.conf:[before]",
		"/etc/pve/nodes/solo/lxc/102.conf:net0: name=eth0,bridge=vmbr0,hwaddr=BC:24:11:00:00:02,ip=10.20.0.103/24",
	)
	for key, out := range map[string]string{
		"addresses":    `[{"ifindex":2,"ifname":"vmbr0","flags":["UP","LOWER_UP"],"mtu":1500,"operstate":"UP","address":"02:00:00:00:00:10","linkinfo":{"info_kind":"bridge"},"addr_info":[{"family":"inet","local":"10.20.0.10","prefixlen":24,"scope":"global"}]}]`,
		"routes":       `[{"dst":"default","gateway":"10.20.0.1","dev":"vmbr0","flags":[]},{"dst":"10.20.0.0/24","dev":"vmbr0","protocol":"kernel","scope":"link","prefsrc":"10.20.0.10","flags":[]}]`,
		"neighbours":   neighbours,
		"mounts":       "/dev/mapper/pve-root / ext4 rw\n",
		"lxc-services": "/proc/1010/cgroup:0::/lxc/101/ns/init.scope\n/proc/1010/status:NSpid:\t1010\t1\n",
	} {
		m.Source.(Override).Answers[key] = fixtures.Answer{Stdout: []byte(out)}
	}
	m.Source.(Override).Answers["sdn"] = fixtures.Answer{Exit: 2}
	m.Source.(Override).Answers["sdn-ipam"] = fixtures.Answer{Exit: 1, Stderr: []byte("tail: cannot open '/etc/pve/sdn/pve-ipam-state.json' for reading: No such file or directory\n")}
	sc := ScenarioOf(m)
	sc.DHCP = "10.20.0.230-239"
	return sc
}

// SetAnswer sets the reply to a command on a machine whose source is an [Override].
func SetAnswer(sc fixtures.Scenario, machine int, key string, a fixtures.Answer) {
	sc.Machines[machine].Source.(Override).Answers[key] = a
}

// StateFiles is what `tail -v` prints of the three state files.
func StateFiles(members, vmlist, rrd string) string {
	return "==> /etc/pve/.members <==\n" + members + "\n\n==> /etc/pve/.vmlist <==\n" + vmlist + "\n\n==> /etc/pve/.rrd <==\n" + rrd + "\n"
}

// NodeWithState answers as one node: its state, and empty files for everything else.
func NodeWithState(name, state string, configs ...string) fixtures.Machine {
	return fixtures.Machine{Name: name, Role: allowlist.PVE, Source: Override{Answers: map[string]fixtures.Answer{
		"state": {Stdout: []byte(state)}, "guest-configs": {Stdout: []byte(strings.Join(configs, "\n") + "\n")},
		"pools": {Exit: 1}, "ha-state": {Exit: 1}, "cluster-configs": {Exit: 2}, "lxc-list": {}, "qemu-list": {},
		"lxc-config+solo+101": {Stdout: []byte("hostname: dns\n")}, "qemu-config+pve-b+102": {Stdout: []byte("name: web\n")},
	}}}
}

// ScenarioOf returns a scenario that consists of the given machines.
func ScenarioOf(machines ...fixtures.Machine) fixtures.Scenario {
	return fixtures.Scenario{Name: "test", Clock: fixtures.HeimlaborClock, Machines: machines}
}

const (
	nodeNumbers = ":86400::1795971290:0.5:4:0.1:0.01:34359738368:8589934592:0:0:100000000000:20000000000:0:0:25769803776:0:0:0:0:0:0\n"
	// TwoNodeMembers is .members of a cluster of two nodes, as a format for the local node's name.
	TwoNodeMembers = `{"nodename":%q,"version":5,"cluster":{"name":"lab","version":2,"nodes":2,"quorate":1},"nodelist":{"pve-a":{"id":1,"online":1,"ip":"10.0.0.1"},"pve-b":{"id":2,"online":1,"ip":"10.0.0.2"}}}`
	// TwoNodeGuests is .vmlist of that cluster.
	TwoNodeGuests = `{"version":1,"ids":{"101":{"node":"pve-a","type":"lxc","version":1},"102":{"node":"pve-b","type":"qemu","version":1}}}`
	// TwoNodeSamples is .rrd of that cluster.
	TwoNodeSamples = "pve-node-9.0/pve-a" + nodeNumbers + "pve-node-9.0/pve-b" + nodeNumbers + "pve-vm-9.0/101:10:web:running:0:1795971290:1:0.1:1024:512:4096:100:0:0:0:0:0:0:0:0:0:0:0\npve-vm-9.0/102:10:web:running:0:1795971290:1:0.1:1024:512:4096:0:0:0:0:0:0:0:0:0:0:0:0"
	// SoloMembers is .members of the standalone node solo.
	SoloMembers = `{"nodename":"solo","version":3}`
	// SoloGuests is .vmlist of that node.
	SoloGuests = `{"version":1,"ids":{"101":{"node":"solo","type":"lxc","version":1}}}`
	// SoloNodeSample is its own line in .rrd.
	SoloNodeSample = "pve-node-9.0/solo" + nodeNumbers
	// SoloSamples is its whole .rrd.
	SoloSamples = SoloNodeSample + "pve2.3-vm/101:10:dns:running:0:1795971290:1:0.1:1024:512:4096:100:0:0:0:0"
)

// HeimlaborWithState is heimlabor with another .rrd.
func HeimlaborWithState(t *testing.T, change func(state string) string, more map[string]fixtures.Answer) fixtures.Scenario {
	t.Helper()
	sc := fixtures.Heimlabor()
	state := string(fixtures.Ask(fixtures.HeimlaborPVE1(), "state").Stdout)
	answers := map[string]fixtures.Answer{"state": Stdout(change(state))}
	maps.Copy(answers, more)
	sc.Machines[0].Source = Override{fixtures.HeimlaborPVE1(), answers}
	return sc
}

// Override is a source that answers some commands by their [recording.Key], and asks Base for the
// others.
type Override struct {
	Base    fixtures.Source
	Answers map[string]fixtures.Answer
}

func (s Override) Answer(c allowlist.Command) (fixtures.Answer, bool) {
	if a, ok := s.Answers[recording.Key(c)]; ok {
		return a, true
	}
	if s.Base == nil {
		return fixtures.Answer{}, false
	}
	return s.Base.Answer(c)
}

// Stdout returns the reply of a command that succeeds and prints a text.
func Stdout(stdout string) fixtures.Answer { return fixtures.Answer{Stdout: []byte(stdout)} }
