package cluster

import (
	"context"
	"net/netip"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"pvelens/allowlist"
	"pvelens/fixtures"
	"pvelens/tools/judge"
	"pvelens/tools/model"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/tests/collecttest"
	"pvelens/tools/tests/harness"
	"pvelens/tools/topics/addresses"
)

func addressEnv(t *testing.T, neighbours string) *session.Env {
	t.Helper()
	env := collecttest.Replay(t, harness.OneNode(neighbours), fixtures.Options{})
	_, p := collecttest.Behind(t, env)
	p.PermittedNetworks = []netip.Prefix{netip.MustParsePrefix("10.20.0.0/24")}
	return env
}

func TestCheckIPAvailability(t *testing.T) {
	const table = `[{"dst":"10.20.0.1","dev":"vmbr0","lladdr":"02:00:00:00:00:01","state":["REACHABLE"]},{"dst":"10.20.0.40","dev":"vmbr0","lladdr":"02:00:00:00:00:40","state":["STALE"]},{"dst":"10.20.0.43","dev":"vmbr0","lladdr":"02:00:00:00:00:43","state":["PERMANENT"]}]`
	for address, want := range map[string]string{
		"10.20.0.101":          model.InUse,    // a running guest
		"10.20.0.102":          model.InUse,    // a stopped one
		"10.20.0.103":          model.Free,     // only in a snapshot; asked, silent
		"10.20.0.130":          model.InUse,    // in another VLAN, and the question names none
		"10.20.0.10":           model.InUse,    // the node
		"10.20.0.1":            model.InUse,    // the gateway answers
		"10.20.0.43":           model.Reserved, // a permanent entry
		"10.20.0.255":          model.Reserved,
		"10.20.0.40":           model.Unknown, // seen before, silent now
		"10.20.0.99":           model.Free,
		"::ffff:10.20.0.101":   model.InUse,
		"0:0:0:0:0:ffff:a14:1": model.InUse,
	} {
		r := harness.MustCall[*addresses.AddressReport](t, addressEnv(t, table), "check_ip_availability", `{"address":"`+address+`"}`)
		if r.Verdict != want {
			t.Errorf("%s: %s because %s, want %s; evidence %+v missing %v", address, r.Verdict, r.Reason, want, r.Evidence, r.Missing)
		}
	}
}

func TestAddressesOutsideAreNeverAsked(t *testing.T) {
	env := addressEnv(t, `[]`)
	for _, a := range []string{"10.21.0.9", "192.168.1.1", "fd00::9", "224.0.0.1", "127.0.0.1", "0.0.0.0", "fe80::1", "10.20.0.09", "10.20.0", "x", ""} {
		if _, err := harness.Call(t, env, "check_ip_availability", `{"address":"`+a+`"}`); err == nil || session.AsError(err).Code != show.InvalidArgument {
			t.Errorf("%s: %v", a, err)
		}
	}
	cluster, p := collecttest.Behind(t, env)
	if n := len(cluster.Seen()); n != 0 {
		t.Errorf("%d commands were sent", n)
	}
	p.PermittedNetworks = nil
	for tool, args := range map[string]string{"check_ip_availability": `{"address":"10.20.0.9"}`, "find_free_address": `{}`, "list_addresses": `{}`} {
		if _, err := harness.Call(t, env, tool, args); err == nil || !strings.Contains(session.AsError(err).Hint, `[profiles.test], add the line: permitted_networks = ["10.20.0.0/24"]`) {
			t.Errorf("%s without permitted networks: %v", tool, err)
		}
	}
}

// One MAC for many addresses may be a proxy, whose answer for one proves nothing. Its
// silence does: a proxy answers for whatever it stands for.
func TestProxyARPProvesNothing(t *testing.T) {
	const table = `[{"dst":"10.20.0.2","dev":"vmbr0","lladdr":"02:00:00:00:00:77","state":["REACHABLE"]},{"dst":"10.20.0.3","dev":"vmbr0","lladdr":"02:00:00:00:00:77","state":["STALE"]},{"dst":"10.20.0.4","dev":"vmbr0","lladdr":"02:00:00:00:00:77","state":["REACHABLE"]}]`
	for a, want := range map[string]string{"10.20.0.2": model.Unknown, "10.20.0.99": model.Free} {
		if r := harness.MustCall[*addresses.AddressReport](t, addressEnv(t, table), "check_ip_availability", `{"address":"`+a+`"}`); r.Verdict != want {
			t.Errorf("%s: %s because %s", a, r.Verdict, r.Reason)
		}
	}
	// Somebody else's address got no answer, so there is no proxy: a machine has three.
	silent := strings.Replace(table, "[", `[{"dst":"10.20.0.5","dev":"vmbr0","state":["FAILED"]},`, 1)
	if r := harness.MustCall[*addresses.AddressReport](t, addressEnv(t, silent), "check_ip_availability", `{"address":"10.20.0.2"}`); r.Verdict != model.InUse {
		t.Errorf("a machine with three addresses: %s because %s", r.Verdict, r.Reason)
	}
}

// TestEverySourceThatFailsKeepsFreeAway lets one form after the other fail: the
// verdict on an address that is free otherwise must be unknown.
func TestEverySourceThatFailsKeepsFreeAway(t *testing.T) {
	for _, form := range []string{"guest-configs", "sdn", "sdn-ipam", "addresses", "routes", "neighbours", "ping"} {
		sc := harness.OneNode(`[]`)
		sc.Machines[0].Source.(harness.Override).Answers[form] = fixtures.Answer{Exit: 255, Stderr: []byte("boom\n")}
		if form == "ping" {
			sc.Machines[0].Source.(harness.Override).Answers["ping+10.20.0.99"] = fixtures.Answer{Exit: 2, Stderr: []byte("boom\n")}
		}
		env := collecttest.Replay(t, sc, fixtures.Options{})
		_, p := collecttest.Behind(t, env)
		p.PermittedNetworks = []netip.Prefix{netip.MustParsePrefix("10.20.0.0/24")}
		r := harness.MustCall[*addresses.AddressReport](t, env, "check_ip_availability", `{"address":"10.20.0.99"}`)
		if r.Verdict != model.Unknown || r.Complete {
			t.Errorf("%s fails: %s because %s, complete %v", form, r.Verdict, r.Reason, r.Complete)
		}
	}
}

func TestFindFreeAddress(t *testing.T) {
	env := addressEnv(t, `[{"dst":"10.20.0.1","dev":"vmbr0","lladdr":"02:00:00:00:00:01","state":["REACHABLE"]}]`)
	r := harness.MustCall[*addresses.FreeList](t, env, "find_free_address", `{"network":"10.20.0.0/24","count":2,"after":"10.20.0.100"}`)
	if want := []string{"10.20.0.104", "10.20.0.105"}; !slices.Equal(r.Free, want) || r.Skipped != 3 {
		t.Errorf("free %v, skipped %d, want %v", r.Free, r.Skipped, want)
	}
	cluster, _ := collecttest.Behind(t, env)
	pings := 0
	for _, s := range cluster.Seen() {
		if s.ID() == "ping" {
			pings++
		}
	}
	if pings != 2 {
		t.Errorf("%d probes for two candidates", pings)
	}
	if r := harness.MustCall[*addresses.FreeList](t, env, "find_free_address", `{"after":"10.20.0.100"}`); r.Network != "10.20.0.0/24" {
		t.Errorf("the one permitted network is not the default: %s", r.Network)
	}
	for _, args := range []string{`{"network":"10.0.0.0/8"}`, `{"network":"10.20.0.0/24","count":17}`, `{"network":"x"}`, `{"network":"10.20.0.0/24","after":"10.21.0.1"}`} {
		if _, err := harness.Call(t, env, "find_free_address", args); err == nil || session.AsError(err).Code != show.InvalidArgument {
			t.Errorf("%s: %v", args, err)
		}
	}
}

// Proxmox does not apply the address of an unmanaged container, but its configuration still has it.
func TestAConfiguredAddressIsNotDenied(t *testing.T) {
	sc := harness.OneNode(`[]`)
	const file = "/etc/pve/nodes/solo/lxc/101.conf:"
	harness.SetAnswer(sc, 0, "guest-configs", harness.Stdout(file+"hostname: dns\n"+
		file+"net0: name=eth0,bridge=vmbr0,hwaddr=BC:24:11:00:00:01,ip=10.20.0.101/24\n"+file+"ostype: unmanaged\n"))
	env := collecttest.Replay(t, sc, fixtures.Options{})
	_, p := collecttest.Behind(t, env)
	p.PermittedNetworks = []netip.Prefix{netip.MustParsePrefix("10.20.0.0/24")}
	l := harness.MustCall[*addresses.AddressList](t, env, "list_addresses", `{"detail":"detailed"}`)
	if !slices.ContainsFunc(l.Items, func(r model.AddressRow) bool { return r.Address == "10.20.0.101" && r.How == "config" }) {
		t.Errorf("the configured address is not in %+v", l.Items)
	}
	if want := "CT 101 (dns) may have an address that is not in its configuration (net0, configured in the guest)"; !slices.Contains(l.Open, want) {
		t.Errorf("got %q, want %q", l.Open, want)
	}
}

func TestListAddresses(t *testing.T) {
	env := addressEnv(t, `[{"dst":"10.20.0.101","dev":"vmbr0","lladdr":"bc:24:11:00:00:01","state":["REACHABLE"]},{"dst":"10.20.0.77","dev":"vmbr0","lladdr":"02:00:00:00:00:77","state":["STALE"]}]`)
	l := harness.MustCall[*addresses.AddressList](t, env, "list_addresses", `{"limit":100}`)
	var got []string
	for _, r := range l.Items {
		live := ""
		if r.Live {
			live = " live"
		}
		got = append(got, r.Address+" "+r.How+live)
	}
	want := []string{"10.20.0.1 network", "10.20.0.10 node live", "10.20.0.77 neighbour live", "10.20.0.101 config live", "10.20.0.102 config", "10.20.0.103 config", "10.20.0.130 config"}
	if !slices.Equal(got, want) {
		t.Errorf("got %q\nwant %q", got, want)
	}
}

// What is missing stands in the same order whichever node answers first.
func TestMissingIsInOrder(t *testing.T) {
	env := collecttest.Replay(t, harness.Generate(harness.Size{Nodes: 20}), fixtures.Options{Spoil: func(_ context.Context, _ string, c allowlist.Command, a fixtures.Answer) fixtures.Answer {
		if c.ID() == "host-programs" {
			return harness.Stdout("1:/usr/bin/dockerd\n1:/etc\n")
		}
		return a
	}})
	_, p := collecttest.Behind(t, env)
	p.PermittedNetworks = []netip.Prefix{netip.MustParsePrefix("10.0.0.0/8")}
	missing := harness.MustCall[*addresses.AddressReport](t, env, "check_ip_availability", `{"address":"10.0.0.250","detail":"detailed"}`).Missing
	itself := slices.DeleteFunc(slices.Clone(missing), func(s string) bool { return !strings.Contains(s, "add the node to docker_hosts") })
	if len(itself) != 20 || !slices.IsSorted(itself) {
		t.Errorf("%q", missing)
	}
}

// What is wrong with a guest of one of two clusters has the subject that every tool gives
// it, or else it could not be accepted.
func TestAddressFindingsOfTwoClusters(t *testing.T) {
	both := harness.Recorded("trouble")
	both.Machines = append(both.Machines, harness.Recorded("pve74-single").Machines...)
	env := collecttest.Replay(t, both, fixtures.Options{})
	_, p := collecttest.Behind(t, env)
	p.PermittedNetworks = []netip.Prefix{netip.MustParsePrefix("0.0.0.0/0")}
	r := harness.MustCall[*addresses.AddressList](t, env, "list_addresses", `{}`)
	if len(r.Findings) == 0 {
		t.Error("nothing is there twice")
	}
	for _, f := range r.Findings {
		if !strings.HasPrefix(f.Subject, "werk/guest/") && !strings.HasPrefix(f.Subject, "pve7/guest/") {
			t.Errorf("%s: subject %s names no cluster", f.Code, f.Subject)
		}
	}
}

// Two homes may have the same private network: who answers there is two machines.
func TestTwoHomesWithOneNetwork(t *testing.T) {
	const table = `[{"dst":"10.20.0.40","dev":"vmbr0","lladdr":"02:00:00:00:00:%s","state":["REACHABLE"]}]`
	both, there := harness.OneNode(strings.Replace(table, "%s", "40", 1)), harness.OneNode(strings.Replace(table, "%s", "41", 1))
	there.Machines[0].Name = "there"
	both.Machines = append(both.Machines, there.Machines...)
	env := collecttest.Replay(t, both, fixtures.Options{})
	_, p := collecttest.Behind(t, env)
	p.PermittedNetworks = []netip.Prefix{netip.MustParsePrefix("10.20.0.0/24")}
	r := harness.MustCall[*addresses.AddressList](t, env, "list_addresses", `{}`)
	if len(r.Items) == 0 {
		t.Errorf("no addresses: %+v", r.Problems)
	}
	for _, f := range r.Findings {
		if strings.Contains(f.Message, "answers as") {
			t.Errorf("%s %s: %s", f.Severity, f.Subject, f.Message)
		}
	}
}

// An address that is there twice is told alike by who lists addresses and by the audit.
func TestDuplicatesAreTheSameEverywhere(t *testing.T) {
	sc := harness.OneNode(`[]`)
	a := sc.Machines[0].Source.(harness.Override).Answers["guest-configs"]
	a.Stdout = []byte(strings.Replace(string(a.Stdout), "ip=10.20.0.101/24", "ip=10.20.0.10/24", 1)) // the node's
	harness.SetAnswer(sc, 0, "guest-configs", a)
	env := collecttest.Replay(t, sc, fixtures.Options{})
	_, p := collecttest.Behind(t, env)
	p.PermittedNetworks = []netip.Prefix{netip.MustParsePrefix("10.20.0.0/24")}
	want := harness.MustCall[*judge.Audit](t, env, "config_audit", `{"code":"IP_DUPLICATE","detail":"detailed"}`).Judged()
	got := harness.MustCall[*addresses.AddressList](t, env, "list_addresses", `{"detail":"detailed"}`).Findings
	if d := cmp.Diff(want, got, cmpopts.IgnoreUnexported(judge.Finding{}, judge.Remedy{}, judge.Command{})); d != "" || len(got) != 1 {
		t.Errorf("%d found (-audit +list):\n%s", len(got), d)
	}
}

// Guest 100 has no name, which is how guest 1001 begins.
func TestAddressesOfAGuestWithoutAName(t *testing.T) {
	sc := harness.OneNode(`[]`)
	harness.SetAnswer(sc, 0, "state", harness.Stdout(harness.StateFiles(harness.SoloMembers, `{"version":1,"ids":{"100":{"node":"solo","type":"qemu","version":1},"1001":{"node":"solo","type":"qemu","version":1}}}`, "")))
	conf := ""
	for _, vmid := range []string{"100", "1001"} {
		file := "/etc/pve/nodes/solo/qemu-server/" + vmid + ".conf:"
		conf += file + "ipconfig0: ip=10.20.0.2" + vmid[len(vmid)-1:] + "/24\n" + file + "net0: virtio=BC:24:11:00:00:0" + vmid[len(vmid)-1:] + ",bridge=vmbr0,link_down=1\n"
	}
	harness.SetAnswer(sc, 0, "guest-configs", harness.Stdout(conf))
	env := collecttest.Replay(t, sc, fixtures.Options{})
	_, p := collecttest.Behind(t, env)
	p.PermittedNetworks = []netip.Prefix{netip.MustParsePrefix("10.20.0.0/24")}
	if l := harness.MustCall[*addresses.AddressList](t, env, "list_addresses", `{"guest":100}`); len(l.Items) != 1 {
		t.Errorf("%+v", l.Items)
	}
}

// A running guest whose virtual cable is out is not stopped.
func TestAGuestWithItsLinkDown(t *testing.T) {
	sc := harness.OneNode(`[]`)
	a := sc.Machines[0].Source.(harness.Override).Answers["guest-configs"]
	a.Stdout = []byte(strings.Replace(string(a.Stdout), "ip=10.20.0.101/24,gw=10.20.0.1", "ip=manual,link_down=1", 1))
	harness.SetAnswer(sc, 0, "guest-configs", a)
	if r := checkIn(t, sc, "10.20.0.99"); r.Verdict != model.Unknown || !strings.Contains(r.Reason, "CT 101 (dns) has its link down") {
		t.Errorf("%s because %s", r.Verdict, r.Reason)
	}
}

// Guests that were restored onto a second standalone node keep their MAC addresses.
func TestStatusReportsDuplicatesAcrossClusters(t *testing.T) {
	both := harness.Recorded("pve8-single")
	second := both.Machines[0]
	second.Name = "second"
	both.Machines = append(slices.Clone(both.Machines), second)
	env := collecttest.Replay(t, both, fixtures.Options{})
	_, p := collecttest.Behind(t, env)
	p.PermittedNetworks = []netip.Prefix{netip.MustParsePrefix("0.0.0.0/0")}
	listed := harness.MustCall[*addresses.AddressList](t, env, "list_addresses", `{}`).Findings
	listed = slices.DeleteFunc(listed, func(f judge.Finding) bool { return f.Code != "MAC_DUPLICATE" })
	if len(listed) == 0 {
		t.Fatal("list_addresses reports no duplicate")
	}
	status := harness.MustCall[*judge.Status](t, env, "status", `{}`)
	for _, f := range listed {
		if !harness.StatusReports(status, f) {
			t.Errorf("status lacks %s: %s", f.Subject, f.Message)
		}
	}
}
