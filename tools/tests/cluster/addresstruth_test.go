package cluster

import (
	"context"
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"pvelens/allowlist"
	"pvelens/fixtures"
	"pvelens/fixtures/scenarios"
	"pvelens/tools/model"
	"pvelens/tools/session"
	"pvelens/tools/tests/collecttest"
	"pvelens/tools/tests/harness"
	"pvelens/tools/topics/addresses"
)

// checkIn asks for an address in a scenario, with 10.20.0.0/24 permitted.
func checkIn(t *testing.T, sc fixtures.Scenario, address string) *addresses.AddressReport {
	t.Helper()
	env := collecttest.Replay(t, sc, fixtures.Options{})
	_, p := collecttest.Behind(t, env)
	p.PermittedNetworks = []netip.Prefix{netip.MustParsePrefix("10.20.0.0/24")}
	return harness.MustCall[*addresses.AddressReport](t, env, "check_ip_availability", `{"address":"`+address+`"}`)
}

// here is the verdict for the network that the node is on.
func here(r *addresses.AddressReport) string {
	if len(r.Networks) > 0 {
		return r.Networks[0].Verdict
	}
	return r.Verdict
}

// second is another lone node, on its own network of the same numbers.
func second() fixtures.Machine {
	m := harness.NodeWithState("other", harness.StateFiles(`{"nodename":"other","version":3}`, `{"version":1,"ids":{}}`, ""))
	for key, out := range map[string]string{
		"addresses":  `[{"ifname":"vmbr0","flags":["UP","LOWER_UP"],"address":"02:00:00:00:00:20","linkinfo":{"info_kind":"bridge"},"addr_info":[{"family":"inet","local":"10.20.0.20","prefixlen":24,"scope":"global"}]}]`,
		"routes":     `[{"dst":"10.20.0.0/24","dev":"vmbr0","protocol":"kernel","scope":"link","prefsrc":"10.20.0.20","flags":[]}]`,
		"neighbours": `[]`,
		"mounts":     "/dev/mapper/pve-root / ext4 rw\n",
	} {
		m.Source.(harness.Override).Answers[key] = harness.Stdout(out)
	}
	m.Source.(harness.Override).Answers["sdn"] = fixtures.Answer{Exit: 2}
	m.Source.(harness.Override).Answers["sdn-ipam"] = fixtures.Answer{Exit: 1, Stderr: []byte("tail: cannot open '/etc/pve/sdn/pve-ipam-state.json' for reading: No such file or directory\n")}
	return m
}

func TestFreeNeedsEveryNodeOfTheProfile(t *testing.T) {
	sc := harness.OneNode(`[]`)
	sc.Machines = append(sc.Machines, second())
	if r := checkIn(t, sc, "10.20.0.99"); r.Verdict != model.Free {
		t.Errorf("two lone nodes: %s because %s", r.Verdict, r.Reason)
	}
	// VLAN 30 of vmbr0 there need not be another network than vmbr0 here.
	sc.Machines[0], sc.Machines[1] = sc.Machines[1], sc.Machines[0]
	harness.SetAnswer(sc, 1, "routes", harness.Stdout(`[]`))
	if r := checkIn(t, sc, "10.20.0.130"); r.Verdict != model.Unknown || !strings.Contains(r.Reason, "VLAN 30") {
		t.Errorf("a guest of another cluster: %s because %s", r.Verdict, r.Reason)
	}
	sc = harness.OneNode(`[]`)
	sc.Machines = append(sc.Machines, second())
	harness.SetAnswer(sc, 1, "ping+10.20.0.99", fixtures.Answer{Stdout: []byte("64 bytes from 10.20.0.99\n")})
	if r := checkIn(t, sc, "10.20.0.99"); r.Verdict != model.InUse || !strings.Contains(r.Reason, "other") {
		t.Errorf("it answers on the second one's network: %s because %s", r.Verdict, r.Reason)
	}
	harness.SetAnswer(sc, 1, "state", fixtures.Answer{Exit: 255, Stderr: []byte("boom\n")})
	if r := checkIn(t, sc, "10.20.0.99"); r.Verdict != model.Unknown || !strings.Contains(r.Reason, "other") {
		t.Errorf("a lone node does not answer: %s because %s", r.Verdict, r.Reason)
	}
}

func TestFreeNeedsAnAnswerOfEveryDockerHost(t *testing.T) {
	sc := harness.OneNode(`[]`)
	host := fixtures.Machine{Name: "nas", Role: allowlist.Docker, Source: harness.Override{Answers: map[string]fixtures.Answer{
		"host-services":  harness.Stdout("/proc/9/comm:dockerd\n/proc/9/cgroup:0::/system.slice/docker.service\n"),
		"host-docker-ps": {Exit: 1, Stderr: []byte("permission denied while trying to connect to the docker API at unix:///var/run/docker.sock\n")},
	}}}
	sc.Machines = append(sc.Machines, host)
	if r := checkIn(t, sc, "10.20.0.99"); r.Verdict != model.Unknown || !strings.Contains(r.Reason, "nas") {
		t.Errorf("%s because %s", r.Verdict, r.Reason)
	}
}

func TestWhatWasNotReallyAskedIsNotFree(t *testing.T) {
	sc := harness.OneNode(`[{"dst":"10.20.0.99","dev":"vmbr0","state":["FAILED"]}]`)
	harness.SetAnswer(sc, 0, "ping+10.20.0.99", fixtures.Answer{Exit: 1, Stderr: []byte("ping: sendmsg: Operation not permitted\n")})
	if r := checkIn(t, sc, "10.20.0.99"); r.Verdict != model.Unknown {
		t.Errorf("the node's firewall drops the ping: %s because %s", r.Verdict, r.Reason)
	}
	for form, out := range map[string]string{
		"neighbours": `[{"dst":"x","dev":"vmbr0","state":["REACHABLE"]},{"dst":"10.20.0.99","dev":"vmbr0","state":["FAILED"]}]`,
		"routes":     `[{"dst":"x"},{"dst":"10.20.0.0/24","dev":"vmbr0","scope":"link","flags":[]}]`,
	} {
		sc := harness.OneNode(`[]`)
		harness.SetAnswer(sc, 0, form, harness.Stdout(out))
		if r := checkIn(t, sc, "10.20.0.99"); r.Verdict != model.Unknown || r.Complete {
			t.Errorf("a part of %s cannot be read: %s because %s", form, r.Verdict, r.Reason)
		}
	}
	sc = harness.OneNode(`[]`)
	harness.SetAnswer(sc, 0, "routes", harness.Stdout(`[{"dst":"10.20.0.0/24","dev":"vmbr0","scope":"link","flags":[]},{"dst":"10.20.0.0/24","dev":"vmbr1","scope":"link","metric":5,"flags":[]}]`))
	if r := checkIn(t, sc, "10.20.0.99"); r.Verdict != model.Unknown || !strings.Contains(r.Reason, "vmbr1") {
		t.Errorf("a second interface on that network: %s because %s", r.Verdict, r.Reason)
	}
}

// TestOneNetworkUnderAnotherName puts the node on the network of a stopped guest
// (vmbr0, VLAN 30, 10.20.0.130) in each of the ways of a Linux node.
func TestOneNetworkUnderAnotherName(t *testing.T) {
	const (
		eno1   = `{"ifname":"eno1","flags":["UP","LOWER_UP"],"master":"vmbr0"},`
		vmbr0  = `{"ifname":"vmbr0","flags":["UP","LOWER_UP"],"linkinfo":{"info_kind":"bridge"}}`
		vlan30 = `"linkinfo":{"info_kind":"vlan","info_data":{"id":30}}`
	)
	for name, c := range map[string]struct{ dev, links, want string }{
		"a VLAN of the bridge":             {"vmbr0.30", vmbr0 + `,{"ifname":"vmbr0.30","link":"vmbr0",` + vlan30 + `}`, model.InUse},
		"a VLAN with a name of its own":    {"mgmt", vmbr0 + `,{"ifname":"mgmt","link":"vmbr0",` + vlan30 + `}`, model.InUse},
		"a VLAN of the bridge's card":      {"eno1.30", vmbr0 + `,{"ifname":"eno1.30","link":"eno1",` + vlan30 + `}`, model.InUse},
		"a bridge on that":                 {"vmbr30", vmbr0 + `,{"ifname":"eno1.30","link":"eno1","master":"vmbr30",` + vlan30 + `},{"ifname":"vmbr30","linkinfo":{"info_kind":"bridge"}}`, model.InUse},
		"an SDN network on the bridge":     {"vnet30", vmbr0 + `,{"ifname":"vmbr0.30","link":"vmbr0","master":"vnet30",` + vlan30 + `},{"ifname":"vnet30","linkinfo":{"info_kind":"bridge"}}`, model.InUse},
		"the bridge's own VLAN":            {"vmbr0", `{"ifname":"vmbr0","linkinfo":{"info_kind":"bridge","info_data":{"vlan_filtering":1}},"addr_info":[{"local":"10.20.0.10","prefixlen":24}]}`, model.InUse},
		"a card that is on no bridge":      {"eno2", vmbr0 + `,{"ifname":"eno2"}`, model.Unknown},
		"Open vSwitch":                     {"vlan30", `{"ifname":"vmbr0","linkinfo":{"info_kind":"openvswitch"}},{"ifname":"vlan30","linkinfo":{"info_kind":"openvswitch"}}`, model.Unknown},
		"another bridge":                   {"vmbr1", vmbr0 + `,{"ifname":"eno2","master":"vmbr1"},{"ifname":"vmbr1","linkinfo":{"info_kind":"bridge"}}`, model.Free},
		"another VLAN of the same bridge":  {"vmbr0.40", vmbr0 + `,{"ifname":"vmbr0.40","link":"vmbr0","linkinfo":{"info_kind":"vlan","info_data":{"id":40}}}`, model.Free},
		"the bridge, with VLANs, untagged": {"vmbr0", vmbr0, model.Free},
	} {
		sc := harness.OneNode(`[{"dst":"10.20.0.200","dev":"` + c.dev + `","lladdr":"02:00:00:00:00:77","state":["STALE"]}]`)
		harness.SetAnswer(sc, 0, "addresses", harness.Stdout("["+eno1+c.links+"]"))
		harness.SetAnswer(sc, 0, "routes", harness.Stdout(`[{"dst":"10.20.0.0/24","dev":"`+c.dev+`","scope":"link","flags":[]}]`))
		harness.SetAnswer(sc, 0, "bridge-vlans", harness.Stdout(`[{"ifname":"vmbr0","vlans":[{"vlan":30,"flags":["PVID","Egress Untagged"]}]}]`))
		if r := checkIn(t, sc, "10.20.0.130"); here(r) != c.want {
			t.Errorf("%s: %s because %s", name, r.Verdict, r.Reason)
		}
	}
}

func TestEveryAddressOfARawInterface(t *testing.T) {
	sc := harness.OneNode(`[]`)
	a := sc.Machines[0].Source.(harness.Override).Answers["guest-configs"]
	a.Stdout = []byte(string(a.Stdout) + "/etc/pve/nodes/solo/lxc/101.conf:lxc.net.1.type: veth\n/etc/pve/nodes/solo/lxc/101.conf:lxc.net.1.ipv4.address: 10.20.0.160/24\n/etc/pve/nodes/solo/lxc/101.conf:lxc.net.1.ipv4.address: 10.20.0.161/24\n")
	harness.SetAnswer(sc, 0, "guest-configs", a)
	for _, address := range []string{"10.20.0.160", "10.20.0.161"} {
		if r := checkIn(t, sc, address); r.Verdict != model.InUse {
			t.Errorf("%s: %s because %s", address, r.Verdict, r.Reason)
		}
	}
}

// A large network with many stopped guests is walked through within the deadline. What
// addresses are set inside them nobody knows, so a person decides; they are named
// without filling the answer.
func TestManyStoppedGuests(t *testing.T) {
	sc := harness.OneNode(`[]`)
	configs := string(sc.Machines[0].Source.(harness.Override).Answers["guest-configs"].Stdout)
	list, numbers := "", ""
	for id := 1000; id < 1200; id++ {
		configs += fmt.Sprintf("/etc/pve/nodes/solo/qemu-server/%d.conf:name: v\n/etc/pve/nodes/solo/qemu-server/%d.conf:net0: virtio=BC:24:11:00:10:%02X,bridge=vmbr0\n", id, id, id%256)
		list += fmt.Sprintf(`,"%d":{"node":"solo","type":"qemu","version":1}`, id)
		numbers += fmt.Sprintf("\npve2.3-vm/%d:0:v:stopped:0:1795971290:1:U:1024:U:4096:0:U:U:U:U", id)
	}
	vms := strings.TrimSuffix(harness.SoloGuests, "}}") + `,"102":{"node":"solo","type":"lxc","version":1}` + list + "}}"
	harness.SetAnswer(sc, 0, "state", harness.Stdout(harness.StateFiles(harness.SoloMembers, vms, harness.SoloSamples+"\npve2.3-vm/102:0:old:stopped:0:1795971290:1:U:1024:U:4096:0:U:U:U:U"+numbers)))
	harness.SetAnswer(sc, 0, "guest-configs", harness.Stdout(configs))
	harness.SetAnswer(sc, 0, "routes", harness.Stdout(`[{"dst":"10.20.0.0/16","dev":"vmbr0","scope":"link","flags":[]}]`))
	harness.SetAnswer(sc, 0, "sdn", harness.Stdout("/etc/pve/sdn/subnets.cfg:subnet: z-10.20.0.0-16\n/etc/pve/sdn/subnets.cfg:\tdhcp-range start-address=10.20.0.1,end-address=10.20.250.0\n"))
	harness.SetAnswer(sc, 0, "sdn-ipam", harness.Stdout("==> /etc/pve/sdn/pve-ipam-state.json <==\n"+`{"zones":{"z":{"subnets":{"10.20.0.0/16":{"ips":{"10.20.0.1":{"gateway":1}}}}}}}`+"\n"))
	env := collecttest.Replay(t, sc, fixtures.Options{})
	_, p := collecttest.Behind(t, env)
	p.PermittedNetworks = []netip.Prefix{netip.MustParsePrefix("10.20.0.0/16")}
	r := harness.MustCall[*addresses.FreeList](t, env, "find_free_address", `{"network":"10.20.0.0/16"}`)
	if len(r.Free) != 0 || len(r.Items) != 1 || r.Items[0].Address != "10.20.250.1" || !r.Items[0].NoSignOfUse || r.Skipped != 64000 {
		t.Fatalf("free %v, skipped %d: %s; %+v", r.Free, r.Skipped, r.Reason, r.Items)
	}
	if m := r.Items[0].Missing; len(m) > 10 || !strings.Contains(strings.Join(m, " "), "1199") {
		t.Errorf("%d lines: %q", len(m), m)
	}
}

// Sixteen probes a call and sixty a minute are all there are, however many ask.
func TestProbesAreCounted(t *testing.T) {
	sc := harness.OneNode(`[]`)
	harness.SetAnswer(sc, 0, "routes", harness.Stdout(`[{"dst":"10.20.0.0/24","dev":"vmbr0","scope":"link","flags":[]}]`))
	for i := range 256 { // somebody new answers each ping, so no call finds a free one
		harness.SetAnswer(sc, 0, fmt.Sprintf("ping+10.20.0.%d", i), harness.Stdout("64 bytes\n"))
	}
	env := collecttest.Replay(t, sc, fixtures.Options{})
	_, p := collecttest.Behind(t, env)
	p.PermittedNetworks = []netip.Prefix{netip.MustParsePrefix("10.20.0.0/24")}
	for range 5 {
		r := harness.MustCall[*addresses.FreeList](t, env, "find_free_address", `{"network":"10.20.0.0/24","after":"10.20.0.140","count":16}`)
		if len(r.Free) != 0 || len(r.Items) > session.MaxProbes {
			t.Fatalf("free %v of %d", r.Free, len(r.Items))
		}
	}
	if n := harness.CommandCounts(t, env)["ping"]; n != session.ProbesPerMinute {
		t.Errorf("%d probes", n)
	}
}

// Before PVE kept SDN's addresses where they can be read, and with another IPAM,
// it is not known which addresses of a subnet are given out.
func TestSDNWithoutItsList(t *testing.T) {
	sc := harness.OneNode(`[]`)
	harness.SetAnswer(sc, 0, "sdn", harness.Stdout("/etc/pve/sdn/subnets.cfg:subnet: z-10.20.0.0-24\n/etc/pve/sdn/subnets.cfg:\tvnet v\n"))
	if r := checkIn(t, sc, "10.20.0.99"); r.Verdict != model.Unknown || !strings.Contains(r.Reason, "SDN") {
		t.Errorf("no list: %s because %s", r.Verdict, r.Reason)
	}
	harness.SetAnswer(sc, 0, "sdn-ipam", harness.Stdout("==> /etc/pve/sdn/pve-ipam-state.json <==\n"+`{"zones":{"z":{"subnets":{"10.20.0.0/24":{"ips":{"10.20.0.50":{"vmid":"7","mac":"BC:24:11:00:00:99"}}}}}}}`+"\n"))
	for address, want := range map[string]string{"10.20.0.99": model.Free, "10.20.0.50": model.Reserved} {
		if r := checkIn(t, sc, address); r.Verdict != want {
			t.Errorf("%s: %s because %s", address, r.Verdict, r.Reason)
		}
	}
}

// A virtual network of SDN is a VLAN of its zone's bridge also where the wires
// between the two are not seen.
func TestAVirtualNetworkIsAVLAN(t *testing.T) {
	for tag, want := range map[string]string{"30": model.InUse, "40": model.Free} {
		sc := harness.OneNode(`[{"dst":"10.20.0.200","dev":"iot","lladdr":"02:00:00:00:00:77","state":["STALE"]}]`)
		harness.SetAnswer(sc, 0, "addresses", harness.Stdout(`[{"ifname":"vmbr0","linkinfo":{"info_kind":"bridge"}},{"ifname":"ln_iot","master":"iot","linkinfo":{"info_kind":"veth"}},{"ifname":"iot","linkinfo":{"info_kind":"bridge"}}]`))
		harness.SetAnswer(sc, 0, "routes", harness.Stdout(`[{"dst":"10.20.0.0/24","dev":"iot","scope":"link","flags":[]}]`))
		harness.SetAnswer(sc, 0, "sdn", harness.Stdout("/etc/pve/sdn/vnets.cfg:vnet: iot\n/etc/pve/sdn/vnets.cfg:\tzone z\n/etc/pve/sdn/vnets.cfg:\ttag "+tag+"\n/etc/pve/sdn/zones.cfg:vlan: z\n/etc/pve/sdn/zones.cfg:\tbridge vmbr0\n"))
		if r := checkIn(t, sc, "10.20.0.130"); here(r) != want {
			t.Errorf("VLAN %s: %s because %s", tag, r.Verdict, r.Reason)
		}
	}
}

// Where the question names a bridge or a VLAN, that one is judged alone.
func TestOneNetworkIsNamed(t *testing.T) {
	for bridge, want := range map[string]string{"": model.InUse, "vmbr0": model.Free, "vmbr0.30": model.InUse, "vmbr0.40": model.Unknown, "vmbr1": model.Unknown} {
		env := collecttest.Replay(t, harness.OneNode(`[]`), fixtures.Options{})
		_, p := collecttest.Behind(t, env)
		p.PermittedNetworks = []netip.Prefix{netip.MustParsePrefix("10.20.0.0/24")}
		r := harness.MustCall[*addresses.AddressReport](t, env, "check_ip_availability", `{"address":"10.20.0.130","bridge":"`+bridge+`"}`)
		if r.Verdict != want || (len(r.Networks) > 0) != (bridge == "") {
			t.Errorf("on %q: %s because %s; %+v", bridge, r.Verdict, r.Reason, r.Networks)
		}
		if named := strings.Replace(bridge, ".", " VLAN ", 1); want == model.Unknown && !strings.Contains(r.Reason, "through "+named+",") {
			t.Errorf("the reason does not name %s: %s", named, r.Reason)
		}
		if f := harness.MustCall[*addresses.FreeList](t, env, "find_free_address", `{"after":"10.20.0.129","bridge":"`+bridge+`"}`); slices.Contains(f.Free, "10.20.0.130") != (want == model.Free) {
			t.Errorf("on %q: free are %v", bridge, f.Free)
		}
	}
}

// A VM took its address by DHCP and is off now: its agent told it a moment ago.
func TestTheAddressOfAVMThatWasJustStopped(t *testing.T) {
	sc := harness.OneNode(`[]`)
	vm := func(state string) fixtures.Answer {
		return harness.Stdout(harness.StateFiles(harness.SoloMembers, `{"version":1,"ids":{"201":{"node":"solo","type":"qemu","version":1}}}`, harness.SoloNodeSample+"pve2.3-vm/201:9000:win:"+state+":0:1795971290:1:0.1:1024:512:4096:100:0:0:0:0"))
	}
	harness.SetAnswer(sc, 0, "state", vm("running"))
	harness.SetAnswer(sc, 0, "guest-configs", harness.Stdout("/etc/pve/nodes/solo/qemu-server/201.conf:agent: 1\n/etc/pve/nodes/solo/qemu-server/201.conf:ipconfig0: ip=dhcp\n/etc/pve/nodes/solo/qemu-server/201.conf:net0: virtio=BC:24:11:00:02:01,bridge=vmbr0\n"))
	harness.SetAnswer(sc, 0, "qemu-interfaces+solo+201", harness.Stdout(`{"result":[{"name":"eth0","hardware-address":"bc:24:11:00:02:01","ip-addresses":[{"ip-address":"10.20.0.77","ip-address-type":"ipv4","prefix":24}]}]}`))
	env := collecttest.Replay(t, sc, fixtures.Options{})
	_, p := collecttest.Behind(t, env)
	p.PermittedNetworks = []netip.Prefix{netip.MustParsePrefix("10.20.0.0/24")}
	for _, c := range [][2]string{{"running", model.InUse}, {"stopped", model.Unknown}} {
		harness.SetAnswer(sc, 0, "state", vm(c[0]))
		r := harness.MustCall[*addresses.AddressReport](t, env, "check_ip_availability", `{"address":"10.20.0.77"}`)
		if r.Verdict != c[1] || r.NoSignOfUse || !strings.Contains(r.Reason, "201") {
			t.Errorf("%s: %s because %s", c[0], r.Verdict, r.Reason)
		}
		if c[0] == "running" && !r.Complete {
			t.Errorf("proven, and not complete: %v", r.Problems)
		}
	}
}

// One node is off and everybody else agrees: a person can decide.
func TestOneNodeIsOff(t *testing.T) {
	const members = `{"nodename":"pve-a","version":5,"cluster":{"name":"lab","version":2,"nodes":2,"quorate":1},"nodelist":{"pve-a":{"id":1,"online":1,"ip":"10.20.0.10"},"pve-b":{"id":2,"online":0,"ip":"10.20.0.11"}}}`
	sc := harness.OneNode(`[]`)
	harness.SetAnswer(sc, 0, "state", harness.Stdout(harness.StateFiles(members, `{"version":1,"ids":{}}`, "")))
	sc.Machines[0].Name = "pve-a"
	for address, want := range map[string]bool{"10.20.0.99": true, "10.20.0.11": false} {
		r := checkIn(t, sc, address)
		if r.NoSignOfUse != want || want != (r.Verdict == model.Unknown) || want && !strings.Contains(strings.Join(r.Missing, " "), "pve-b") {
			t.Errorf("%s: %s, no sign %v, missing %q", address, r.Verdict, r.NoSignOfUse, r.Missing)
		}
		if r.Complete == want {
			t.Errorf("%s: complete %v", address, r.Complete)
		}
	}
}

// A guest that never answers takes no other one's turn: the network is asked all the
// same. Whoever cannot have been heard there is named when the time is over.
func TestTimeRunsOut(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for name, c := range map[string]struct{ config, slow, want, missing string }{
			"an agent": {"/etc/pve/nodes/solo/qemu-server/201.conf:agent: 1\n/etc/pve/nodes/solo/qemu-server/201.conf:net0: virtio=BC:24:11:00:02:01,bridge=vmbr0\n", "qemu-interfaces", model.Free, ""},
			"containers that may be stopped": {"/etc/pve/nodes/solo/lxc/201.conf:hostname: dock\n/etc/pve/nodes/solo/lxc/201.conf:features: keyctl=1,nesting=1\n/etc/pve/nodes/solo/lxc/201.conf:unprivileged: 1\n/etc/pve/nodes/solo/lxc/201.conf:net0: name=eth0,bridge=vmbr0,hwaddr=BC:24:11:00:02:01,ip=10.20.0.21/24\n",
				"lxc-programs", model.Unknown, "201"},
		} {
			sc := harness.OneNode(`[]`)
			kind := "lxc"
			if c.slow == "qemu-interfaces" {
				kind = "qemu"
			}
			harness.SetAnswer(sc, 0, "state", harness.Stdout(harness.StateFiles(harness.SoloMembers, `{"version":1,"ids":{"201":{"node":"solo","type":"`+kind+`","version":1}}}`, harness.SoloNodeSample+"pve2.3-vm/201:9000:x:running:0:1795971290:1:0.1:1024:512:4096:100:0:0:0:0")))
			harness.SetAnswer(sc, 0, "guest-configs", harness.Stdout(c.config))
			harness.SetAnswer(sc, 0, "lxc-services", harness.Stdout("/proc/4211/cgroup:0::/lxc/201/ns/init.scope\n/proc/4211/status:NSpid:\t4211\t1\n"))
			env := collecttest.Replay(t, sc, harness.WithFault(harness.Hangs, "", c.slow))
			_, p := collecttest.Behind(t, env)
			p.PermittedNetworks, p.Deadline = []netip.Prefix{netip.MustParsePrefix("10.20.0.0/24")}, 2*time.Second
			r := harness.MustCall[*addresses.AddressReport](t, env, "check_ip_availability", `{"address":"10.20.0.99"}`)
			if r.Verdict != c.want || !strings.Contains(strings.Join(r.Missing, " "), c.missing) || harness.CommandCounts(t, env)["ping"] != 1 {
				t.Errorf("%s: %s because %s, missing %q, asked %v", name, r.Verdict, r.Reason, r.Missing, harness.CommandCounts(t, env))
			}
		}
	})
}

// After a power cut VMs take minutes until they answer on the network.
func TestAVMThatStarts(t *testing.T) {
	for uptime, want := range map[string]string{"40": model.Unknown, "9000": model.Free} {
		sc := harness.OneNode(`[]`)
		harness.SetAnswer(sc, 0, "state", harness.Stdout(harness.StateFiles(harness.SoloMembers, `{"version":1,"ids":{"201":{"node":"solo","type":"qemu","version":1}}}`, harness.SoloNodeSample+"pve2.3-vm/201:"+uptime+":x:running:0:1795971290:1:0.1:1024:512:4096:100:0:0:0:0")))
		harness.SetAnswer(sc, 0, "guest-configs", harness.Stdout("/etc/pve/nodes/solo/qemu-server/201.conf:net0: virtio=BC:24:11:00:02:01,bridge=vmbr0\n"))
		if r := checkIn(t, sc, "10.20.0.99"); r.Verdict != want || want == model.Unknown && !strings.Contains(r.Reason, "VM 201 (x) has just started") {
			t.Errorf("up for %s s: %s because %s", uptime, r.Verdict, r.Reason)
		}
	}
}

// An answer from the network is proof enough: no guest is asked, and nothing is missing.
func TestAnAnswerEndsTheSearch(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		sc := harness.OneNode(`[]`)
		harness.SetAnswer(sc, 0, "state", harness.Stdout(harness.StateFiles(harness.SoloMembers, `{"version":1,"ids":{"201":{"node":"solo","type":"qemu","version":1}}}`, harness.SoloNodeSample+"pve2.3-vm/201:9000:x:running:0:1795971290:1:0.1:1024:512:4096:100:0:0:0:0")))
		harness.SetAnswer(sc, 0, "guest-configs", harness.Stdout("/etc/pve/nodes/solo/qemu-server/201.conf:agent: 1\n/etc/pve/nodes/solo/qemu-server/201.conf:net0: virtio=BC:24:11:00:02:01,bridge=vmbr0\n"))
		harness.SetAnswer(sc, 0, "ping+10.20.0.99", harness.Stdout("64 bytes from 10.20.0.99\n"))
		env := collecttest.Replay(t, sc, fixtures.Options{})
		_, p := collecttest.Behind(t, env)
		p.PermittedNetworks = []netip.Prefix{netip.MustParsePrefix("10.20.0.0/24")}
		r := harness.MustCall[*addresses.AddressReport](t, env, "check_ip_availability", `{"address":"10.20.0.99"}`)
		if r.Verdict != model.InUse || !r.Complete || len(r.Missing) > 0 || harness.CommandCounts(t, env)["qemu-interfaces"] != 0 {
			t.Errorf("%s because %s, complete %v, missing %q, asked %v", r.Verdict, r.Reason, r.Complete, r.Missing, harness.CommandCounts(t, env))
		}
	})
}

// Fifteen containers that may have Docker, one that has it: that one alone is entered,
// and the others' addresses are asked for only where their network cannot be.
func TestContainersAreNotEnteredInVain(t *testing.T) {
	for _, c := range []struct {
		o          fixtures.Options
		interfaces int
	}{{fixtures.Options{}, 0}, {harness.WithFault(harness.TimedOut, "", "ping"), 15}} {
		env := collecttest.Replay(t, scenarios.Cluster(t, "address-community-scripts"), c.o)
		_, p := collecttest.Behind(t, env)
		p.PermittedNetworks = []netip.Prefix{netip.MustParsePrefix("10.0.0.0/24")}
		r := harness.MustCall[*addresses.AddressReport](t, env, "check_ip_availability", `{"address":"10.0.0.50"}`)
		asked := harness.CommandCounts(t, env)
		if asked["lxc-docker-ps"] != 1 || asked["lxc-programs"] != 14 || asked["lxc-interfaces"] != c.interfaces {
			t.Errorf("%s because %s: asked %v", r.Verdict, r.Reason, asked)
		}
	}
}

// The reply is that of Debian 13's ping to a user outside net.ipv4.ping_group_range.
func TestASearchSaysThatTheUserMayNotPing(t *testing.T) {
	denied := func(context.Context, fixtures.Answer) fixtures.Answer {
		return fixtures.Answer{Exit: 2, Stderr: []byte("/bin/ping: socktype: SOCK_RAW\n/bin/ping: socket: Operation not permitted\n" +
			"/bin/ping: => missing cap_net_raw+p capability or setuid?\n")}
	}
	sc := harness.OneNode(`[]`)
	sc.Machines[0].User = "pvelens"
	env := collecttest.Replay(t, sc, harness.WithFault(denied, "", "ping"))
	_, profile := collecttest.Behind(t, env)
	profile.PermittedNetworks = []netip.Prefix{netip.MustParsePrefix("10.20.0.0/24")}

	r := harness.MustCall[*addresses.FreeList](t, env, "find_free_address", `{"count":1}`)
	if len(r.Free) > 0 || r.Complete || !strings.Contains(r.Reason, "does not let the SSH user ping") {
		t.Errorf("free %v, complete %v, because %s", r.Free, r.Complete, r.Reason)
	}
	if problems := fmt.Sprint(r.Problems); !strings.Contains(problems, "0 2147483647") || strings.Contains(problems, "gate") {
		t.Errorf("the hint must name the setting, since neither sudo nor the gate helps: %s", problems)
	}
	if sent := harness.CommandCounts(t, env)["ping"]; sent != 1 {
		t.Errorf("ping was tried %d times", sent)
	}
}

// The reply is that of ping for an IPv6 address whose route has the type prohibit.
func TestASearchContinuesAfterOneDeniedAddress(t *testing.T) {
	var pings atomic.Int32
	blockFirst := func(_ context.Context, a fixtures.Answer) fixtures.Answer {
		if pings.Add(1) > 1 {
			return a
		}
		return fixtures.Answer{Exit: 2, Stderr: []byte("ping: connect: Permission denied\n")}
	}
	env := collecttest.Replay(t, harness.OneNode(`[]`), harness.WithFault(blockFirst, "", "ping"))
	_, profile := collecttest.Behind(t, env)
	profile.PermittedNetworks = []netip.Prefix{netip.MustParsePrefix("10.20.0.0/24")}

	r := harness.MustCall[*addresses.FreeList](t, env, "find_free_address", `{"count":1}`)
	if len(r.Free) != 1 || pings.Load() != 2 {
		t.Errorf("free %v after %d pings, because %s", r.Free, pings.Load(), r.Reason)
	}
}
