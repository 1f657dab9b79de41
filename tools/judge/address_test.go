package judge_test

import (
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"pvelens/tools/estate"
	"pvelens/tools/judge"
	"pvelens/tools/parse"
)

var (
	lan    = estate.Segment{Bridge: "vmbr0"}
	vlan30 = estate.Segment{Bridge: "vmbr0", VLAN: 30}
	uplink = estate.Uplink{Node: "pve1", Dev: "vmbr0", Prefix: netip.MustParsePrefix("10.20.0.0/24"), Segment: lan}
)

func neighbour(addr, mac string, state string) estate.NeighbourSeen {
	return estate.NeighbourSeen{Node: "pve1", Neighbour: parse.Neighbour{Addr: netip.MustParseAddr(addr), Dev: "vmbr0", MAC: mac, State: state}, Shared: 1}
}

func TestJudgeAddress(t *testing.T) {
	silent := &estate.AddressProbe{Node: "pve1", Dev: "vmbr0", After: []estate.NeighbourSeen{neighbour("10.20.0.9", "", parse.NeighbourFailed)}}
	for _, c := range []struct {
		name    string
		edit    func(*estate.AddressView)
		verdict string
		reason  string
	}{
		{"asked, silent, nobody has it", func(v *estate.AddressView) { v.Probes = []*estate.AddressProbe{silent} }, estate.Free, "did not reply to a probe"},
		{"not asked", func(v *estate.AddressView) { v.Unprobed = "x" }, estate.Unknown, "it was not probed: x"},
		{"a source is missing", func(v *estate.AddressView) {
			v.Probes = []*estate.AddressProbe{silent}
			v.Missing = []string{"node pve2 is off"}
		}, estate.Unknown, "pve2"},
		{"a running guest does not tell, but its network does", func(v *estate.AddressView) {
			v.Probes = []*estate.AddressProbe{silent}
			v.Unheard = []string{"guest 5 dhcp"}
		}, estate.Free, ""},
		{"a container whose network may be the guest's own", func(v *estate.AddressView) {
			v.Probes, v.Holders = []*estate.AddressProbe{silent}, []estate.Holder{{Source: "container", Detail: "container x", Maybe: "cannot be told"}}
		}, estate.Unknown, "cannot be told"},
		{"a guest of unknown state", func(v *estate.AddressView) {
			v.Holders = []estate.Holder{{Source: "config", Detail: "guest 5", State: "unknown", Segment: &lan}}
		}, estate.InUse, "guest 5 (unknown)"},
		{"one of two networks is silent", func(v *estate.AddressView) {
			v.Probes = []*estate.AddressProbe{silent, {Node: "pve2", Dev: "vmbr0"}}
		}, estate.Unknown, "still pending"},
		{"one of two networks was asked", func(v *estate.AddressView) { v.Probes, v.Unprobed = []*estate.AddressProbe{silent}, "x" }, estate.Unknown, "not probed: x"},
		{"nobody is on-link", func(v *estate.AddressView) { v.Uplinks = nil }, estate.Unknown, "on its network"},
		{"INCOMPLETE after the probe", func(v *estate.AddressView) {
			v.Probes = []*estate.AddressProbe{{Node: "pve1", Dev: "vmbr0", After: []estate.NeighbourSeen{neighbour("10.20.0.9", "", parse.NeighbourIncomplete)}}}
		}, estate.Unknown, "still pending"},
		{"no entry after the probe", func(v *estate.AddressView) { v.Probes = []*estate.AddressProbe{{Node: "pve1", Dev: "vmbr0"}} }, estate.Unknown, "still pending"},
		{"FAILED before the probe is not enough", func(v *estate.AddressView) {
			v.Seen = []estate.NeighbourSeen{neighbour("10.20.0.9", "", parse.NeighbourFailed)}
			v.Unprobed = "x"
		}, estate.Unknown, "not probed"},
		{"answers the ping", func(v *estate.AddressView) {
			v.Probes = []*estate.AddressProbe{{Node: "pve1", Dev: "vmbr0", Answered: true}}
		}, estate.InUse, "replied to a ping"},
		{"drops the ping, answers ARP", func(v *estate.AddressView) {
			v.Probes = []*estate.AddressProbe{{Node: "pve1", Dev: "vmbr0", After: []estate.NeighbourSeen{neighbour("10.20.0.9", "aa:bb:cc:00:00:01", "REACHABLE")}}}
		}, estate.InUse, "replied to pve1"},
		{"REACHABLE", func(v *estate.AddressView) {
			v.Seen = []estate.NeighbourSeen{neighbour("10.20.0.9", "aa:bb:cc:00:00:01", "REACHABLE")}
		}, estate.InUse, "replied to pve1"},
		{"STALE, not asked", func(v *estate.AddressView) {
			v.Seen = []estate.NeighbourSeen{neighbour("10.20.0.9", "aa:bb:cc:00:00:01", "STALE")}
		}, estate.InUse, "was seen"},
		{"DELAY, not asked", func(v *estate.AddressView) {
			v.Seen = []estate.NeighbourSeen{neighbour("10.20.0.9", "aa:bb:cc:00:00:01", "DELAY")}
		}, estate.InUse, "was seen"},
		{"STALE elsewhere, silent now", func(v *estate.AddressView) {
			old := neighbour("10.20.0.9", "aa:bb:cc:00:00:01", "STALE")
			old.Node = "pve2"
			v.Uplinks = append(v.Uplinks, estate.Uplink{Node: "pve2", Dev: "vmbr0", Prefix: uplink.Prefix, Segment: lan})
			v.Seen, v.Probes = []estate.NeighbourSeen{old}, []*estate.AddressProbe{silent}
		}, estate.Unknown, "does not reply now"},
		{"PERMANENT", func(v *estate.AddressView) {
			v.Seen = []estate.NeighbourSeen{neighbour("10.20.0.9", "aa:bb:cc:00:00:01", "PERMANENT")}
		}, estate.Reserved, "permanent"},
		{"STALE in another VLAN", func(v *estate.AddressView) {
			n := neighbour("10.20.0.9", "aa:bb:cc:00:00:01", "STALE")
			n.Dev = "vmbr0.30"
			v.Seen, v.Probes = []estate.NeighbourSeen{n}, []*estate.AddressProbe{silent}
		}, estate.InUse, "vmbr0.30"},
		{"seen an hour ago, silent now", func(v *estate.AddressView) {
			v.Probes, v.Holders = []*estate.AddressProbe{silent}, []estate.Holder{{Source: "memory", Detail: "was seen at noon", Segment: &lan}}
		}, estate.Unknown, "noon"},
		{"a cable is out", func(v *estate.AddressView) {
			v.Probes, v.Unprobed = []*estate.AddressProbe{silent}, "vmbr0 leads nowhere"
		}, estate.Unknown, "nowhere"},
		{"proxy ARP answers", func(v *estate.AddressView) {
			n := neighbour("10.20.0.9", "aa:bb:cc:00:00:01", "REACHABLE")
			n.Shared = estate.ManyAddresses
			v.Seen = []estate.NeighbourSeen{n}
		}, estate.Unknown, "proxy ARP"},
		{"a known guest with many addresses", func(v *estate.AddressView) {
			n := neighbour("10.20.0.9", "aa:bb:cc:00:00:01", "REACHABLE")
			n.Shared = 9
			v.Owners = map[string]string{"aa:bb:cc:00:00:01": "guest 5"}
			v.Seen = []estate.NeighbourSeen{n}
		}, estate.InUse, "guest 5"},
		{"a virtual router's address", func(v *estate.AddressView) {
			n := neighbour("10.20.0.9", "00:00:5e:00:01:07", "REACHABLE")
			n.Shared = 9
			v.Seen = []estate.NeighbourSeen{n}
		}, estate.InUse, "replied to pve1"},
		{"a stopped guest owns its address", func(v *estate.AddressView) {
			v.Holders = []estate.Holder{{VMID: 5, Subject: "guest/5", Detail: "guest 5", Source: "config", Segment: &lan}}
		}, estate.InUse, "guest 5 (stopped)"},
		{"a snapshot does not", func(v *estate.AddressView) {
			v.Holders = []estate.Holder{{VMID: 5, Subject: "guest/5", Detail: "guest 5", Source: "config", Segment: &lan, Aside: "snapshot old"}}
			v.Probes = []*estate.AddressProbe{silent}
		}, estate.Free, ""},
		{"a template does not", func(v *estate.AddressView) {
			v.Holders = []estate.Holder{{VMID: 5, Subject: "guest/5", Detail: "guest 5", Source: "cloudinit", Aside: "template"}}
			v.Probes = []*estate.AddressProbe{silent}
		}, estate.Free, ""},
		{"the same address in another VLAN", func(v *estate.AddressView) {
			v.Holders = []estate.Holder{{VMID: 5, Subject: "guest/5", Detail: "guest 5", Source: "config", Segment: &vlan30}}
			v.Probes = []*estate.AddressProbe{silent}
		}, estate.InUse, "on another network, vmbr"},
		{"the same address on another bridge", func(v *estate.AddressView) {
			v.Holders = []estate.Holder{{VMID: 5, Subject: "guest/5", Detail: "guest 5", Source: "config", Segment: &estate.Segment{Bridge: "vmbr1"}}}
			v.Probes = []*estate.AddressProbe{silent}
		}, estate.InUse, "on another network, vmbr"},
		{"in another VLAN than the one that was asked about", func(v *estate.AddressView) {
			v.On = &lan
			v.Holders = []estate.Holder{{VMID: 5, Subject: "guest/5", Detail: "guest 5", Source: "config", Segment: &vlan30}}
			v.Probes = []*estate.AddressProbe{silent}
		}, estate.Free, ""},
		{"VLAN 1 is untagged", func(v *estate.AddressView) {
			v.Holders = []estate.Holder{{VMID: 5, Subject: "guest/5", Detail: "guest 5", Source: "config", Segment: &estate.Segment{Bridge: "vmbr0", VLAN: 1}}}
		}, estate.InUse, "guest 5"},
		{"another VLAN, but no uplink to compare with", func(v *estate.AddressView) {
			v.Uplinks = nil
			v.Holders = []estate.Holder{{VMID: 5, Subject: "guest/5", Detail: "guest 5", Source: "config", Segment: &vlan30}}
		}, estate.InUse, "guest 5"},
		{"a gateway", func(v *estate.AddressView) {
			v.Holders = []estate.Holder{{Source: "network", Detail: "the gateway of guest 5"}}
			v.Probes = []*estate.AddressProbe{silent}
		}, estate.Reserved, "gateway"},
		{"SDN gave it out", func(v *estate.AddressView) {
			v.Holders = []estate.Holder{{Detail: "given out by SDN", Source: "sdn"}}
			v.Probes = []*estate.AddressProbe{silent}
		}, estate.Reserved, "SDN"},
		{"SDN's DHCP range", func(v *estate.AddressView) {
			v.Ranges = []estate.NamedRange{{Leased: true, AddressRange: parse.AddressRange{First: netip.MustParseAddr("10.20.0.5"), Last: netip.MustParseAddr("10.20.0.20")}}}
			v.Probes = []*estate.AddressProbe{silent}
		}, estate.Reserved, "DHCP range"},
		{"the broadcast address", func(v *estate.AddressView) {
			v.Address = netip.MustParseAddr("10.20.0.255")
			v.Probes = []*estate.AddressProbe{silent}
		}, estate.Reserved, "broadcast"},
		{"the network address", func(v *estate.AddressView) { v.Address = netip.MustParseAddr("10.20.0.0") }, estate.Reserved, "network"},
		{"a container of its own", func(v *estate.AddressView) {
			v.Holders = []estate.Holder{{Detail: "container web", Source: "container"}}
		}, estate.InUse, "container web"},
	} {
		v := estate.AddressView{Address: netip.MustParseAddr("10.20.0.9"), Uplinks: []estate.Uplink{uplink}}
		c.edit(&v)
		got := judge.JudgeAddress(v)
		if got.Verdict != c.verdict || !strings.Contains(got.Reason, c.reason) {
			t.Errorf("%s: %s because %s; want %s because %s", c.name, got.Verdict, got.Reason, c.verdict, c.reason)
		}
	}
}

// Where only those who were not asked stand in the way, a person can decide; any sign
// of the address, or a network that was not asked, takes that away.
func TestNoSignOfUse(t *testing.T) {
	silent := &estate.AddressProbe{Node: "pve1", Dev: "vmbr0", After: []estate.NeighbourSeen{neighbour("10.20.0.9", "", parse.NeighbourFailed)}}
	for name, c := range map[string]struct {
		edit func(*estate.AddressView)
		want bool
	}{
		"everybody else agrees": {func(*estate.AddressView) {}, true},
		"seen lately": {func(v *estate.AddressView) {
			v.Holders = []estate.Holder{{Source: "memory", Detail: "was seen", Segment: &lan}}
		}, false},
		"taken in another VLAN": {func(v *estate.AddressView) {
			v.Holders = []estate.Holder{{Source: "config", Detail: "guest 5", Segment: &vlan30}}
		}, false},
		"the network was not asked": {func(v *estate.AddressView) { v.Probes, v.Unprobed = nil, "x" }, false},
		"nobody is on-link":         {func(v *estate.AddressView) { v.Uplinks, v.Probes = nil, nil }, false},
	} {
		v := estate.AddressView{Address: netip.MustParseAddr("10.20.0.9"), Uplinks: []estate.Uplink{uplink}, Probes: []*estate.AddressProbe{silent}, Missing: []string{"node pve2 is off"}}
		c.edit(&v)
		if got := judge.JudgeAddress(v); got.NoSignOfUse != c.want || got.Verdict == estate.Free {
			t.Errorf("%s: %+v", name, got)
		}
	}
}

// FuzzJudgeAddress: free is never said while anything speaks against it.
func FuzzJudgeAddress(f *testing.F) {
	f.Add(uint32(0), byte(9))
	for i := range 20 {
		f.Add(uint32(1)<<i, byte(i))
	}
	states := []string{"REACHABLE", "STALE", "DELAY", parse.NeighbourFailed, parse.NeighbourIncomplete, "PERMANENT"}
	f.Fuzz(func(t *testing.T, bits uint32, host byte) {
		on := func(i int) bool { return bits>>i&1 == 1 }
		v := estate.AddressView{Address: netip.AddrFrom4([4]byte{10, 20, 0, host})}
		if on(0) {
			v.Uplinks = []estate.Uplink{uplink}
		}
		for i, st := range states {
			n := neighbour(v.Address.String(), "aa:bb:cc:00:00:01", st)
			if st == parse.NeighbourFailed || st == parse.NeighbourIncomplete {
				n.MAC = ""
			}
			if on(1 + i) {
				v.Seen = append(v.Seen, n)
			}
			if on(8) && on(9+i) {
				if len(v.Probes) == 0 {
					v.Probes = []*estate.AddressProbe{{Node: "pve1", Dev: "vmbr0"}}
				}
				v.Probes[0].After = append(v.Probes[0].After, n)
			}
		}
		if on(15) {
			v.Missing = []string{"x"}
		}
		if on(16) {
			v.Holders = []estate.Holder{{Source: "config", Detail: "g", Segment: &lan}}
		}
		c := judge.JudgeAddress(v)
		if !slices.Contains([]string{estate.InUse, estate.Reserved, estate.Unknown, estate.Free}, c.Verdict) || c.Reason == "" || c.Evidence == nil || c.Missing == nil {
			t.Fatalf("%+v", c)
		}
		if c.Verdict == estate.Free && (!on(0) || !on(8) || !on(12) || on(15) || on(16) || on(1) || on(2) || on(3) || on(6) || on(9) || on(10) || on(11) || on(13) || on(14) || host == 0 || host == 255) {
			t.Fatalf("free although bits %b of host %d speak against it: %+v", bits, host, c)
		}
	})
}

// A guest that was restored in another cluster keeps its MAC and its address. Two homes may
// have the same private network, though.
func TestDuplicatesOfTwoClusters(t *testing.T) {
	const conf = "net0: name=eth0,hwaddr=BC:24:11:00:00:0A,bridge=vmbr0,ip=10.20.0.9/24\n"
	var clusters []estate.AuditFacts
	for _, name := range []string{"a", "b"} {
		g := aGuest(t, "lxc", 101, estate.Running, conf)
		g.Row.Cluster = name
		clusters = append(clusters, estate.AuditFacts{Name: name, Guests: []estate.AuditGuest{g}})
	}
	if d := cmp.Diff([]string{"warning IP_DUPLICATE a/guest/101", "warning MAC_DUPLICATE a/guest/101"}, told(judge.Judge{}.Duplicates(clusters...))); d != "" {
		t.Errorf("(-want +got):\n%s", d)
	}
}

// The kernel keeps one MAC for an address, so two nodes show that two machines have it.
func TestTwoAnswerForOneAddress(t *testing.T) {
	facts := func(macs ...string) estate.AuditFacts {
		v := estate.AuditFacts{Nodes: map[string]estate.AuditNode{}}
		for i, mac := range macs {
			v.Nodes[fmt.Sprint("pve", i)] = estate.AuditNode{Neighbours: []parse.Neighbour{neighbour("10.20.0.9", mac, "REACHABLE").Neighbour}}
		}
		return v
	}
	twoCards := facts("02:00:00:00:00:01", "02:00:00:00:00:02") // of a machine that has 10.20.0.10 too
	pve0 := twoCards.Nodes["pve0"]
	pve0.Neighbours = append(pve0.Neighbours, neighbour("10.20.0.10", "02:00:00:00:00:02", "REACHABLE").Neighbour)
	twoCards.Nodes["pve0"] = pve0
	for want, v := range map[string]estate.AuditFacts{
		"10.20.0.9 resolves to 02:00:00:00:00:01 on pve0 but to 02:00:00:00:00:02 on pve1": facts("02:00:00:00:00:01", "02:00:00:00:00:02"),
		"":  facts("02:00:00:00:00:01", "02:00:00:00:00:01", "00:00:5e:00:01:07"),
		" ": twoCards,
	} {
		got := ""
		for _, f := range (judge.Judge{}).Duplicates(v) {
			got += f.Message
		}
		if got != strings.TrimSpace(want) {
			t.Errorf("%q, want %q", got, want)
		}
	}
}

func TestAReplyThroughAStaleEntryNamesItsOwner(t *testing.T) {
	entry := neighbour("10.20.0.9", "aa:bb:cc:00:00:01", "STALE")
	c := judge.JudgeAddress(estate.AddressView{
		AddressPlan: estate.AddressPlan{Owners: map[string]string{entry.MAC: "VM 110 (apps)"}},
		Address:     entry.Addr,
		Uplinks:     []estate.Uplink{{Cluster: entry.Cluster, Node: entry.Node, Dev: entry.Dev, Prefix: netip.PrefixFrom(entry.Addr, 24)}},
		Probes:      []*estate.AddressProbe{{Node: entry.Node, Dev: entry.Dev, Answered: true, After: []estate.NeighbourSeen{entry}}},
	})
	denial := estate.Find(c.Evidence, func(e estate.AddressEvidence) bool { return !e.Found })
	if c.Reason != "VM 110 (apps) replied to a ping from pve1" || denial != nil {
		t.Errorf("%+v", c)
	}
}
