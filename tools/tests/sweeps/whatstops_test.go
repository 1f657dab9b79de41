package sweeps

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"pvelens/fixtures"
	"pvelens/fixtures/scenarios"
	"pvelens/fixtures/testdata/testbed"
	"pvelens/tools/answer/overview"
	"pvelens/tools/answer/trace"
	"pvelens/tools/judge"
	"pvelens/tools/model/topology"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/tests/harness"
	"pvelens/tools/topics/homelab"
	"pvelens/tools/topics/why"
)

func TestAllToolsAgreeOnWhatStops(t *testing.T) {
	t.Parallel()
	for name, subjects := range testbed.QuickEntries(3, map[string][]topology.ID{
		"overview-dns-and-login":   {"guest/102", "guest/103", "node/birch"},
		"overview-two-dns-servers": {"guest/103"},
		"overview-router-vm":       {"guest/102", "guest/104"},
		"overview-chain-of-needs":  {"guest/102"},
		"demo":                     {"node/pve1", "guest/105"},
		"demo-outage":              {"node/pve2"},
	}) {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			var env *session.Env
			switch name {
			case "demo":
				env = harness.ScenarioEnv(t, fixtures.HomelabOnline())
			case "demo-outage":
				env = harness.ScenarioEnv(t, fixtures.Homelab())
			default:
				env = harness.WithHistoryAt(t, scenarios.Cluster(t, name), t.TempDir(), 0)
			}
			report, err := homelab.ReportTool.Call(t.Context(), env, nil)
			if err != nil {
				t.Fatal(err)
			}
			for _, subject := range subjects {
				compareWithMap(t, env, report.(*judge.Report).Topology.Graph(), subject)
			}
		})
	}
}

func TestAServiceThatIsDownDoesNotStopAgain(t *testing.T) {
	t.Parallel()
	env := harness.ScenarioEnv(t, fixtures.HomelabOnline())
	running := 0
	for _, line := range harness.MustCall[*judge.Reboot](t, env, "reboot", `{"node":"pve1"}`).Services.Stop {
		running += 1 + strings.Count(line, ", ")
	}
	described := harness.MustCall[*overview.Report](t, env, "overview", `{"subject":"pve1"}`)
	if !strings.Contains(described.InShort, fmt.Sprintf(" %d services", running)) {
		t.Errorf("reboot lists %d services, but overview says %q", running, described.InShort)
	}
}

func TestADNSServerOnANodeThatIsOffIsNoSpare(t *testing.T) {
	t.Parallel()
	for hasSpare, sc := range map[bool]fixtures.Scenario{true: fixtures.HomelabOnline(), false: fixtures.Homelab()} {
		for _, question := range []string{`overview {"subject":"pihole"}`, `diagnose {"subject":"101","detail":"detailed"}`} {
			if answer := harness.Ask(t, harness.ScenarioEnv(t, sc), question); strings.Contains(answer, "another DNS server") != hasSpare {
				t.Errorf("pve3 is online: %t; %s: %s", hasSpare, question, answer)
			}
		}
	}
}

// compareWithMap leaves out backups, which only a whole scan reads.
func compareWithMap(t *testing.T, env *session.Env, graph topology.Graph, subject topology.ID) {
	impact := graph.Without(subject)
	var clients []string
	for _, step := range impact.Steps {
		if client := graph.Item(step.Client); client.Kind != topology.Site && step.Role != topology.Backups {
			clients = append(clients, client.Label)
		}
	}
	if graph.URLs(slices.Concat(impact.Stopped, impact.Affected)) == nil {
		t.Errorf("no site needs %s", subject)
	}
	compare := func(tool string, stop, mayFail, lines []string) {
		if !slices.Equal(stop, graph.URLs(impact.Stopped)) || !slices.Equal(mayFail, graph.URLs(impact.Affected)) {
			t.Errorf("%s %s: %q stop and %q may fail, but the map has %q and %q", tool, subject, stop, mayFail, graph.URLs(impact.Stopped), graph.URLs(impact.Affected))
		}
		isMissing := func(client string) bool {
			return !slices.ContainsFunc(lines, func(line string) bool { return strings.HasPrefix(line, client) })
		}
		isExtra := func(line string) bool {
			return !slices.ContainsFunc(clients, func(client string) bool { return strings.HasPrefix(line, client) })
		}
		if slices.ContainsFunc(clients, isMissing) || slices.ContainsFunc(lines, isExtra) {
			t.Errorf("%s %s: the clients are %q, but the map has %q", tool, subject, lines, clients)
		}
	}

	args := fmt.Sprintf(`{"subject":%q,"detail":"detailed"}`, subject)
	described := harness.MustCall[*overview.Report](t, env, "overview", args)
	var named []string
	for _, d := range described.NeededBy {
		named = append(named, show.Only(d.Clients, func(name string) bool {
			return d.Role != topology.Backups && graph.Item(topology.ID("site/"+name)) == nil
		})...)
	}
	compare("overview", described.SitesThatStop, described.SitesThatMayFail, named)

	why := harness.MustCall[*why.DiagnosisReport](t, env, "why", args)
	outside := show.Only(why.NeededBy, func(l trace.Link) bool { return l.Subject != "" })
	compare("why", why.SitesThatStop, why.SitesThatMayFail, show.Each(outside, func(l trace.Link) string { return l.Who }))

	if node := graph.Item(subject); node.Kind == topology.Node {
		plan := harness.MustCall[*judge.Reboot](t, env, "reboot", fmt.Sprintf(`{"node":%q}`, node.Name))
		compare("reboot", plan.Services.Sites, plan.Services.SitesThatMayFail, plan.Services.Elsewhere)
		if strings.Contains(plan.Sentence, "lose quorum") != strings.Contains(described.InShort, "lose quorum") {
			t.Errorf("reboot says %q, but overview says %q", plan.Sentence, described.InShort)
		}
	}
}

func TestABriefWhyGoesByEarlierScans(t *testing.T) {
	t.Parallel()
	env := harness.WithHistoryAt(t, scenarios.Cluster(t, "overview-dns-and-login"), t.TempDir(), 0)
	harness.MustCall[*judge.Status](t, env, "status", "{}")
	for _, subject := range []string{"dnsmasq", "gitea"} {
		if r := harness.MustCall[*why.DiagnosisReport](t, env, "why", harness.SubjectArgs(subject)); len(r.SitesThatStop) != 2 {
			t.Errorf("%q stop without %s", r.SitesThatStop, subject)
		}
	}
}

func TestAGatewayWithAnotherMACIsNotTheVM(t *testing.T) {
	t.Parallel()
	const other = `"dev":"vmbr0","lladdr":"02:00:00:00:00:01","state":["STALE"]}`
	sc := scenarios.Variant(t, "overview-router-vm", map[string]string{"birch/neighbours.out": `[{"dst":"10.20.0.1",` + other + `,{"dst":"10.20.7.1",` + other + "]\n"})
	expectOverview(t, sc, "102", "nothing else is known to stop. No client")
}

func TestAPublicNameMayOutliveTheDNSServer(t *testing.T) {
	t.Parallel()
	sc := scenarios.Variant(t, "overview-dns-and-login", map[string]string{"probes": "* * 200\nlookup * 203.0.113.7\n"})
	expectOverview(t, sc, "103", "!sites_that_stop", `"sites_that_may_fail":["https://git.example.org","https://wiki.example.org"]`)
}

// withSecondNode makes birch a member of a cluster of two, in which CT 103 is on the given node.
func withSecondNode(t *testing.T, home string, quorate int) fixtures.Scenario {
	const pve = "birch/root/etc/pve/"
	files := edited(t, "nic-hang-healthy", []string{pve + "nodes/birch/lxc/103.conf"})
	files[pve+"nodes/"+home+"/lxc/103.conf"] = files[pve+"nodes/birch/lxc/103.conf"]
	files[pve+".vmlist"] = fmt.Sprintf(`{"version": 5, "ids": {"103": {"node": %q, "type": "lxc", "version": 1}}}`+"\n", home)
	files[pve+".members"] = fmt.Sprintf(`{"nodename": "birch", "version": 4, "cluster": {"name": "lab", "nodes": 2, "quorate": %d}, "nodelist": {`+
		`"birch": {"id": 1, "online": 1, "ip": "10.20.0.11"}, "oak": {"id": 2, "online": 0, "ip": "10.20.0.12"}}}`+"\n", quorate)
	files["baseline"] = ""
	return scenarios.Variant(t, "why-healthy", files)
}

func TestOnlyItsOwnNodeMakesAStackIncomplete(t *testing.T) {
	t.Parallel()
	for quorate := range 2 {
		for _, home := range []string{"birch", "oak"} {
			env := harness.ScenarioEnv(t, withSecondNode(t, home, quorate))
			for _, question := range []string{
				`inspect_compose_stack {"project":"103/shop"}`, `inspect_compose_stack {"project":"shop"}`,
				`get_settings {"topic":"compose","subject":"103/shop"}`, `get_settings {"topic":"compose","subject":"shop"}`, `get_settings {"topic":"compose","subject":"103"}`,
			} {
				var answer struct{ Complete bool }
				text := harness.Ask(t, env, question)
				if err := json.Unmarshal([]byte(text), &answer); err != nil || answer.Complete != (home == "birch") {
					t.Errorf("on %s, quorate %d: %s: %s", home, quorate, question, text)
				}
			}
		}
	}
}

func TestOverviewRemembersTheStacksOfANodeThatIsOff(t *testing.T) {
	t.Parallel()
	history := t.TempDir()
	harness.MustCall[*judge.Status](t, harness.WithHistoryAt(t, withSecondNode(t, "birch", 1), history, time.Second), "status", "{}")
	got := harness.Ask(t, harness.WithHistoryAt(t, withSecondNode(t, "oak", 1), history, 0), `overview {"subject":"oak"}`)
	want := harness.Expectation{Conditions: []string{
		`.machines[0].state == "down"`, `.machines[1].stacks[0] | .name == "shop" and all(.services[]; .state == "unknown")`,
	}}
	if unmet := want.Unmet(t, got); unmet != "" {
		t.Errorf("want %s in %s", unmet, got)
	}
}

func TestOverviewNamesAStandaloneNodeOnce(t *testing.T) {
	t.Parallel()
	sc := scenarios.Cluster(t, "why-healthy")
	sc.Machines = slices.Concat(sc.Machines, harness.Generate(harness.Size{Nodes: 2, Guests: 2, Plain: true}).Machines)
	expectOverview(t, sc, "birch", `"subject":"birch/node/birch"`, "(proxy) on birch:", "!birch/birch")
}
