package probes_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"testing"
	"time"

	"pvelens/allowlist"
	"pvelens/fixtures"
	"pvelens/fixtures/scenarios"
	"pvelens/profiles"
	"pvelens/tools/collect"
	"pvelens/tools/collect/probes"
	"pvelens/tools/model"
	"pvelens/tools/parse/probe"
	"pvelens/tools/recording/replay"
	"pvelens/tools/session"
	"pvelens/transport"
)

func sessionOf(t *testing.T, b *session.Backend) *session.Session {
	env := &session.Env{Open: func(string) (*session.Backend, error) { return b, nil }}
	fleet, err := env.Fleet("")
	must(t, err)
	return &session.Session{Fleet: fleet, Env: env, Ctx: t.Context(), Caller: t.Context(), Begun: b.Now(), Judged: b.Now()}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func requestTo(machine, address string) probe.Request {
	return probe.Request{Machine: machine, Address: netip.AddrPortFrom(netip.MustParseAddr(address), 80)}
}

var nas = fixtures.Machine{Name: "nas", Role: allowlist.Docker, Address: "10.20.0.60"}

// CT 101 has answered ARP for its lease, but also for the gateway and CT 104. The node learns of
// CT 103 only by a ping.
func TestOnlyVerifiedAddressesAreProbed(t *testing.T) {
	sc := scenarios.Cluster(t, "nic-hang-healthy")
	sc.Probes, sc.Machines = "* * 200", append(sc.Machines, nas)
	neighbour := func(host, vmid int) string {
		return fmt.Sprintf(`{"dst":"10.20.0.%d","dev":"vmbr0","lladdr":"bc:24:11:00:00:%x","state":["REACHABLE"]}`, host, vmid)
	}
	table := neighbour(101, 101) + "," + neighbour(1, 101) + "," + neighbour(104, 101) + "," + neighbour(70, 255)
	var pinged []string
	backend := replay.Backend(sc, &profiles.Profile{Deadline: time.Minute, ConnectTimeout: time.Minute}, transport.MemoryAudit(),
		func(_ context.Context, _ string, c allowlist.Command, a fixtures.Answer) fixtures.Answer {
			switch c.ID() {
			case "guest-configs":
				a.Stdout = bytes.ReplaceAll(a.Stdout, []byte(":68,ip=dhcp"), []byte(":68,ip=10.20.0.104/24"))
			case "ping":
				pinged = append(pinged, c.Values()["ip"]...)
				table += "," + neighbour(103, 103)
			case "neighbours":
				a.Stdout = []byte("[" + table + "]\n")
			}
			return a
		})
	s := sessionOf(t, backend)
	inv, err := collect.ReadInventory(s, 0)
	must(t, err)
	want := func(outcome probe.Outcome, machine string, addresses ...string) {
		t.Helper()
		for _, address := range addresses {
			if got := probes.Send(t.Context(), s, inv, requestTo(machine, address)); got.Outcome != outcome {
				t.Errorf("%s at %s: %+v", machine, address, got)
			}
		}
	}
	want(probe.Answered, "guest/101", "10.20.0.101")
	want(probe.Answered, "guest/103", "10.20.0.103", "10.20.0.103")
	want(probe.Answered, "guest/104", "10.20.0.104")
	want(probe.Answered, "node/birch", "10.20.0.11")
	want(probe.Answered, "host/nas", "10.20.0.60")
	want(probe.NotSent, "guest/101", "10.20.0.1", "10.20.0.11", "10.20.0.104", "10.20.0.255", "10.30.0.5", "10.20.0.70", "10.20.0.71", "10.20.0.72", "10.20.0.73")
	want(probe.NotSent, "guest/104", "10.20.0.74") // and no ping, because its address is fixed
	for _, other := range []string{"guest/103", "guest/999", "node/birch", "host/nas"} {
		want(probe.NotSent, other, "10.20.0.101")
	}
	if !slices.Equal(pinged, []string{"10.20.0.103", "10.20.0.71", "10.20.0.72"}) {
		t.Errorf("pinged %v", pinged)
	}
	if got := fmt.Sprint(probes.FindAddresses(s, inv, "guest/101"), probes.FindAddresses(s, inv, "node/birch")); got != "[10.20.0.101] [10.20.0.11]" {
		t.Error(got)
	}

	guests := inv.Clusters[0].State.RRD.Guests
	stopped := guests[104]
	stopped.Status = model.Stopped
	guests[104] = stopped
	backend.Profile.ProbeExclude = []string{"101"}
	s = sessionOf(t, backend)
	want(probe.NotSent, "guest/104", "10.20.0.104")
	want(probe.NotSent, "guest/101", "10.20.0.101")
	want(probe.Answered, "guest/103", "10.20.0.103")
}

// A failure is confirmed after a pause, during which the caller can give up.
func TestAProbeAfterTheEndOfItsCallIsNotSent(t *testing.T) {
	sc := scenarios.Cluster(t, "nic-hang-healthy")
	sc.Probes = "* * 200"
	s := sessionOf(t, replay.Backend(sc, &profiles.Profile{Deadline: time.Minute, ConnectTimeout: time.Minute}, transport.MemoryAudit(), nil))
	inv, err := collect.ReadInventory(s, 0)
	must(t, err)
	s.Ctx, s.Cancel = context.WithCancel(s.Ctx)
	s.Close()
	if got := probes.Send(t.Context(), s, inv, requestTo("guest/101", "10.20.0.101")); got.Outcome != probe.NotSent || got.Err == nil {
		t.Errorf("got %+v", got)
	}
}

// On Debian 13, only root may ping unless a sysctl says otherwise.
func TestAPingThatTheNodeRefusesIsTheReason(t *testing.T) {
	sc := scenarios.Cluster(t, "nic-hang-healthy")
	sc.Probes = "* * 200"
	sc.Machines[0].User = "pvelens"
	s := sessionOf(t, replay.Backend(sc, &profiles.Profile{Deadline: time.Minute, ConnectTimeout: time.Minute}, transport.MemoryAudit(),
		func(_ context.Context, _ string, c allowlist.Command, a fixtures.Answer) fixtures.Answer {
			switch c.ID() {
			case "ping":
				return fixtures.Answer{Exit: 2, Stderr: []byte("ping: socktype: SOCK_RAW\nping: socket: Operation not permitted\n")}
			case "neighbours":
				a.Stdout = []byte("[]\n")
			}
			return a
		}))
	inv, err := collect.ReadInventory(s, 0)
	must(t, err)
	got := probes.Send(t.Context(), s, inv, requestTo("guest/103", "10.20.0.103"))
	if got.Outcome != probe.NotSent || !strings.Contains(fmt.Sprint(got.Err), "net.ipv4.ping_group_range") {
		t.Errorf("%+v", got)
	}
}

func simulatedNAS(audit *transport.Audit) *session.Backend {
	return replay.Backend(fixtures.Scenario{Machines: []fixtures.Machine{nas}, Probes: "* * 200"}, &profiles.Profile{}, audit, nil)
}

func TestWhatStopsProbing(t *testing.T) {
	for name, change := range map[string]func(*session.Backend){
		"switched off": func(b *session.Backend) {
			edited, _ := b.Reload()
			edited.Probe = false
			b.Reload = func() (*profiles.Profile, error) { return edited, nil }
		},
		"unreadable profile": func(b *session.Backend) {
			b.Reload = func() (*profiles.Profile, error) { return nil, errors.New("invalid TOML") }
		},
		"replay": func(b *session.Backend) { b.Probes = "" },
		"record": func(b *session.Backend) {
			b.Via = func(_ *transport.Host, _ allowlist.Command, send session.Send) (transport.Result, error) {
				return send()
			}
		},
		"jump host": func(b *session.Backend) {
			host, _ := b.Host(t.Context(), nas.Name, nas.Role)
			host.Target.ProxyJump = []*profiles.Target{{}}
		},
	} {
		audit := transport.MemoryAudit()
		backend, r := simulatedNAS(audit), requestTo("host/nas", nas.Address)
		before := probes.Send(t.Context(), sessionOf(t, backend), nil, r)
		change(backend)
		if after := probes.Send(t.Context(), sessionOf(t, backend), nil, r); before.Status != 200 || after.Err == nil || len(audit.Lines()) != 2 {
			t.Errorf("%s: %+v, then %+v", name, before, after)
		}
	}
}

func TestOneMachineHasALimitedNumberOfTargets(t *testing.T) {
	s, r := sessionOf(t, simulatedNAS(transport.MemoryAudit())), requestTo("host/nas", nas.Address)
	for i := range 514 {
		r.Name = fmt.Sprint("site", i%513) // the last repeats the first
		if got := probes.Send(t.Context(), s, nil, r); (got.Outcome == probe.NotSent) != (i == 512) {
			t.Fatalf("request %d: %+v", i, got)
		}
	}
}
