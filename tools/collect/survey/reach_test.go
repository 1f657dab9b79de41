package survey

import (
	"context"
	"fmt"
	"net/netip"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/google/go-cmp/cmp"

	"pvelens/allowlist"
	"pvelens/fixtures"
	"pvelens/fixtures/scenarios"
	"pvelens/tools/collect"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/model"
	"pvelens/tools/model/servicelist"
	"pvelens/tools/model/services"
	"pvelens/tools/parse/procfs"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/tests/collecttest"
)

// reachIn returns the reach and its reason by VMID:PORT, and how often the rules were read.
func reachIn(t *testing.T, scenario string, need inventory.Need, rules *fixtures.Answer) (map[string]string, int32) {
	t.Helper()
	var reads atomic.Int32
	spoil := func(_ context.Context, _ string, c allowlist.Command, a fixtures.Answer) fixtures.Answer {
		if (c.ID() == "firewall-config" || c.ID() == "firewall-rules") && reads.Add(1) > 0 && rules != nil {
			return *rules
		}
		return a
	}
	env := collecttest.Replay(t, scenarios.Cluster(t, scenario), fixtures.Options{Spoil: spoil})
	fleet, err := env.Fleet("")
	if err != nil {
		t.Fatal(err)
	}
	s := &session.Session{Fleet: fleet, Env: env, Ctx: t.Context(), Caller: t.Context(), Begun: fleet.Now(), Judged: fleet.Now(), Whole: true}
	inv, err := collect.ReadInventory(s, need)
	if err != nil {
		t.Fatal(err)
	}
	hosts := All(s, inv, nil)
	Reach(s, inv, hosts)
	reach := map[string]string{}
	for _, h := range hosts {
		for _, service := range h.Services {
			for _, p := range service.Ports {
				reach[fmt.Sprintf("%d:%d", h.VMID, p.Number)] = strings.TrimSpace(string(p.Reach) + " " + p.ReachReason)
			}
		}
	}
	return reach, reads.Load()
}

func TestReachFollowsTheFirewall(t *testing.T) {
	want := map[string]string{
		"0:8006":   "lan the firewall admits only 10.20.0.0/24",
		"0:9100":   "lan",
		"0:9221":   "blocked the input policy DROP in cluster.fw blocks it",
		"101:22":   "restricted the firewall admits only 10.20.0.7",
		"101:80":   "lan",
		"101:8080": "loopback",
		"101:8081": "unknown its address 172.17.0.1 may not be on the LAN",
		"101:8082": "unknown firewall rules for IPv6 are not evaluated",
		"101:9100": "blocked the input policy DROP in 101.fw blocks it",
		"103:3000": "lan the firewall admits only 10.20.0.0/24",
		"103:3001": "restricted on net0, the input policy DROP in 103.fw blocks it; on net1, it is open",
		"103:3002": "blocked the input policy DROP in 103.fw blocks it",
		"104:1883": "lan",
	}
	for _, need := range []inventory.Need{0, inventory.NeedConfigs | inventory.NeedPools} {
		got, reads := reachIn(t, "firewall-reach", need, nil)
		if diff := cmp.Diff(want, got); diff != "" || reads != 1 {
			t.Errorf("need %d: %d reads of the rules\n%s", need, reads, diff)
		}
	}
}

func TestUnreadRulesConcernOnlyFilteredPorts(t *testing.T) {
	for _, rules := range []fixtures.Answer{fixtures.GateRefusal(), {Exit: 124}, {Exit: 2}} {
		got, _ := reachIn(t, "firewall-reach", inventory.NeedConfigs, &rules)
		if !strings.HasPrefix(got["101:80"], "unknown the firewall could not be read: ") || got["101:8080"] != "loopback" || got["104:1883"] != "lan" {
			t.Errorf("exit %d: got %q", rules.Exit, got)
		}
	}
}

func TestRulesAreNotReadWithoutAFirewall(t *testing.T) {
	got, reads := reachIn(t, "homelab", inventory.NeedConfigs, nil)
	for port, reach := range got {
		if reach != "lan" && reach != "loopback" {
			t.Errorf("%s: %s", port, reach)
		}
	}
	if len(got) == 0 || reads != 0 {
		t.Errorf("%d ports, %d reads of the rules", len(got), reads)
	}
}

func TestEachPartOfALargeRangeHasItsReach(t *testing.T) {
	const rules = "[OPTIONS]\nenable: 1\n[RULES]\nIN ACCEPT -p udp -dport 10100:10199\nIN ACCEPT -p udp -dport 10150:10299\nIN ACCEPT -p tcp -dport 10500\n"
	scenario := scenarios.Variant(t, "services-listed-behind-firewall", map[string]string{"birch/root/etc/pve/firewall/101.fw": rules})
	env := collecttest.Replay(t, scenario, fixtures.Options{})
	fleet, err := env.Fleet("")
	if err != nil {
		t.Fatal(err)
	}
	s := &session.Session{Fleet: fleet, Env: env, Ctx: t.Context(), Caller: t.Context(), Begun: fleet.Now(), Judged: fleet.Now(), Whole: true}
	inv, err := collect.ReadInventory(s, inventory.NeedConfigs)
	if err != nil {
		t.Fatal(err)
	}
	turn := services.Service{Name: "turn", Kind: services.Docker, State: services.Running, Container: &model.Container{
		Ports: []model.ContainerPort{{Protocol: "udp", Published: true, HostPort: 10000, HostPortEnd: 20000, ContainerPort: 10000, ContainerPortEnd: 20000}},
	}}
	for i := range uint16(services.LargestRange) {
		turn.Ports = append(turn.Ports, services.Port{Protocol: procfs.UDP, Number: 10000 + i, Addresses: []netip.Addr{netip.IPv4Unspecified()}, Published: true})
	}
	hosts := show.Only(All(s, inv, nil), func(h services.Host) bool { return h.VMID == 101 })
	hosts[0].Services = []services.Service{turn}
	Reach(s, inv, hosts)
	for query, want := range map[servicelist.Query]string{
		{}:                    "[10000-10099 blocked 10100-10299 lan 10300-20000 blocked]",
		{Reach: services.LAN}: "[10100-10299 lan]",
		{Port: 10050}:         "[10050 blocked]",
		{Port: 10299}:         "[10299 lan]",
	} {
		got := show.Each(servicelist.Rows(hosts, query), func(r servicelist.Row) string { return r.PortText() + " " + string(r.Reach) })
		if fmt.Sprint(got) != want {
			t.Errorf("%+v: got %s, want %s", query, got, want)
		}
	}
}
