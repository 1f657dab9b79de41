package cluster

import (
	"net/netip"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"pvelens/fixtures"
	"pvelens/tools/judge"
	"pvelens/tools/model"
	"pvelens/tools/show"
	"pvelens/tools/tests/collecttest"
	"pvelens/tools/tests/harness"
	"pvelens/tools/toolkit"
	"pvelens/tools/topics/homelab"
)

// A report asks the nodes nothing twice, and beside what an audit asks only who has
// which address and DNS server, the sites, the Compose files, the applications, the nodes' usage history, and their sensors, serial numbers and ISO images.
func TestReportCostsAnAudit(t *testing.T) {
	asked := func(tool toolkit.Tool) map[string]int {
		env := collecttest.Replay(t, fixtures.Homelab(), fixtures.Options{})
		cluster, p := collecttest.Behind(t, env)
		p.PermittedNetworks = []netip.Prefix{netip.MustParsePrefix("192.168.1.0/24")}
		if _, err := tool.Call(t.Context(), env, []byte(`{}`)); err != nil {
			t.Fatal(err)
		}
		forms := map[string]int{}
		for _, s := range cluster.Seen() {
			forms[s.Machine+" "+s.ID()]++
		}
		return forms
	}
	// The most that a node is asked for the applications of its guests.
	forApplications := map[string]int{
		"lxc-script-versions": 1, "lxc-program-owner": 2, "lxc-package-versions": 2, "lxc-mountinfo": 3,
		"lxc-docker-image-inspect": 2, "host-database-files": 3,
		"qemu-docker-image-inspect": 1, "qemu-mount-devices": 1, "qemu-database-files": 1,
		"lxc-container-mounts": 1, "lxc-data-paths": 1, "qemu-data-paths": 1,
	}
	audit := asked(harness.Tool("config_audit"))
	for form, times := range asked(homelab.ReportTool) {
		addresses := slices.ContainsFunc([]string{" routes", " named-addresses", " sdn", " sdn-ipam", " bridge-vlans", " node-history", " lxc-resolvers"}, func(f string) bool { return form[strings.Index(form, " "):] == f })
		inventory := slices.Contains([]string{" board-sensors", " gpu-sensors", " disk-serials", " local-templates"}, form[strings.Index(form, " "):])
		sites := slices.Contains([]string{" lxc-mount-tables", " lxc-proxy-files", " lxc-nginx-routes"}, form[len("pve1"):])
		// The DNS records of a guest, and the resolvers of the one VM that runs on each node.
		names := slices.Contains([]string{" lxc-mount-tables", " lxc-dhcp-files", " lxc-dhcp-records", " qemu-kernel-tables"}, form[len("pve1"):])
		purposes := show.Only([]bool{addresses, inventory, sites, names}, func(applies bool) bool { return applies })
		most := max(audit[form], len(purposes))
		if strings.HasSuffix(form, " lxc-mount-tables") { // again for each process whose files are filtered
			most = audit[form] + len(purposes)
		}
		if strings.HasSuffix(form, "-compose-files") || strings.HasSuffix(form, "-docker-objects") { // once in each Docker guest
			most = audit[strings.NewReplacer("compose-files", "docker-ps", "docker-objects", "docker-ps").Replace(form)]
		}
		if perGuest := forApplications[form[len("pve1 "):]]; perGuest > 0 {
			most = max(most, perGuest)
		}
		if times > most {
			t.Errorf("%s was asked %d times, in an audit %d times", form, times, audit[form])
		}
	}
}

// Both say the same of the loss of a node.
func TestReportAgreesWithThePlan(t *testing.T) {
	env := collecttest.Replay(t, harness.Recorded("trouble"), fixtures.Options{})
	plan := harness.MustCall[*judge.EvacuationPlan](t, env, "plan_node_evacuation", `{"node":"w2","limit":500}`)
	r, err := homelab.ReportTool.Call(t.Context(), env, []byte(`{}`))
	if err != nil {
		t.Fatal(err)
	}
	losses := show.Each(r.(*judge.Report).Losses, func(l judge.Loss) model.NodeLoss { return l.NodeLoss })
	if d := cmp.Diff(plan.NMinus1, losses); d != "" {
		t.Errorf("(-plan +report)\n%s", d)
	}
}

func TestReportTablesExplainThemselves(t *testing.T) {
	env := collecttest.Replay(t, fixtures.Homelab(), fixtures.Options{})
	_, p := collecttest.Behind(t, env)
	p.PermittedNetworks = []netip.Prefix{netip.MustParsePrefix("192.168.1.0/24")}
	r, err := homelab.ReportTool.Call(t.Context(), env, []byte(`{}`))
	if err != nil {
		t.Fatal(err)
	}
	tables := r.(*judge.Report).Tables()
	for _, table := range tables {
		if slices.Contains(table.Columns, ">of") {
			t.Errorf("%s has the columns %v", table.Title, table.Columns)
		}
	}
	addresses := model.Find(tables, func(table show.Table) bool { return table.Title == "Addresses in 192.168.1.0/24" })
	if slices.ContainsFunc(addresses.Rows, func(row []string) bool { return row[1] == "" }) {
		t.Errorf("an address has no owner: %v", addresses.Rows)
	}
	if !strings.Contains(addresses.Notes[0], "owner is unknown: 192.168.1.40, 192.168.1.101") {
		t.Errorf("the notes are %q", addresses.Notes)
	}
}
