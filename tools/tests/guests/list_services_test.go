package guests

import (
	"slices"
	"strings"
	"testing"

	"pvelens/fixtures"
	"pvelens/fixtures/scenarios"
	"pvelens/tools/judge"
	"pvelens/tools/model/servicelist"
	"pvelens/tools/show"
	"pvelens/tools/tests/collecttest"
	"pvelens/tools/tests/harness"
	"pvelens/tools/toolkit"
	"pvelens/tools/topics/endpoints"
	"pvelens/tools/topics/homelab"
)

func servicesOf(t *testing.T, scenario, args string) *endpoints.ServiceList {
	t.Helper()
	return harness.MustCall[*endpoints.ServiceList](t, collecttest.Replay(t, scenarios.Cluster(t, scenario), fixtures.Options{}), "list_services", args)
}

func TestServicesIncludeThoseThatShouldRun(t *testing.T) {
	for scenario, want := range map[string][]string{
		"openrc-services-fail":    {"gitea failed", "mosquitto inactive", "nginx failed"},
		"openrc-services-healthy": nil,
		"nic-hang-healthy":        nil,
	} {
		down := show.Only(servicesOf(t, scenario, `{"detail":"detailed"}`).Items, servicelist.Row.Down)
		got := slices.Sorted(slices.Values(show.Each(down, func(r servicelist.Row) string { return r.Name + " " + r.StateText() })))
		if !slices.Equal(got, want) {
			t.Errorf("%s: not running: %v, want %v", scenario, got, want)
		}
	}
}

func TestServicesNameAnUninspectableVMOnce(t *testing.T) {
	for _, scenario := range []string{"agent-windows", "agent-exec-forbidden", "agent-not-installed"} {
		all := servicesOf(t, scenario, `{}`)
		text, err := toolkit.Encode(all)
		if err != nil || !all.Complete || len(all.NotInspected) != 1 || strings.Count(string(text), "VM 100") != 1 {
			t.Errorf("%s: %v: %s", scenario, err, text)
		}
		if one := servicesOf(t, scenario, `{"guest":100}`); one.Complete || len(one.NotInspected) != 1 {
			t.Errorf("%s: the VM itself: %+v", scenario, one)
		}
	}
}

func TestServicesOfOneNodeIgnoreAnOfflineOne(t *testing.T) {
	for args, complete := range map[string]bool{`{}`: false, `{"node":"pve1"}`: true, `{"name":104}`: true, `{"guest":117}`: false} {
		list := servicesOf(t, "homelab", args)
		isOfAMachine := func(gap servicelist.Gap) bool { return !strings.HasPrefix(gap.Reason, "nginx may have more sites") }
		if list.Complete != complete || slices.ContainsFunc(list.NotInspected, isOfAMachine) == complete {
			t.Errorf("%s: complete %v, not inspected %v", args, list.Complete, list.NotInspected)
		}
	}
}

func TestReportDocumentsServicesAndAddresses(t *testing.T) {
	env := collecttest.Replay(t, scenarios.Cluster(t, "services-listed"), fixtures.Options{})
	report, err := homelab.ReportTool.Call(t.Context(), env, nil)
	if err != nil {
		t.Fatal(err)
	}
	rows := map[string]string{}
	for _, table := range report.(*judge.Report).Tables() {
		for _, row := range table.Rows {
			rows[table.Title] += strings.Join(row, " ") + "\n"
		}
	}
	for _, want := range [][2]string{
		{"Guests", "192.168.1.54"}, {"Services", "worker systemd failed"},
		{"Services", "127.0.0.1:5432 loopback"}, {"Services", "http://192.168.1.51"},
	} {
		if !strings.Contains(rows[want[0]], want[1]) {
			t.Errorf("%s lacks %q:\n%s", want[0], want[1], rows[want[0]])
		}
	}
}
