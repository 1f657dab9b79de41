package sweeps

import (
	"io/fs"
	"slices"
	"strings"
	"testing"

	"pvelens/fixtures"
	"pvelens/fixtures/scenarios"
	"pvelens/tools/judge"
	"pvelens/tools/show"
	"pvelens/tools/tests/harness"
	"pvelens/tools/topics/homelab"
)

// edited returns the entries of a scenario, with pairs of old and new text replaced.
func edited(t *testing.T, scenario string, entries []string, pairs ...string) map[string]string {
	t.Helper()
	changed := map[string]string{}
	for _, entry := range entries {
		text, err := fs.ReadFile(scenarios.Open(scenario+".txtar"), entry)
		if err != nil {
			t.Fatal(err)
		}
		changed[entry] = strings.NewReplacer(pairs...).Replace(string(text))
	}
	return changed
}

// expectOverview looks for texts in the JSON and the tables. One that begins with ! must be absent.
func expectOverview(t *testing.T, sc fixtures.Scenario, subject string, texts ...string) {
	t.Helper()
	r, got := overviewOf(t, sc, subject)
	for _, table := range r.Tables() {
		got += " " + strings.Join(strings.Fields(table.Title+" "+strings.Join(table.Notes, " ")), " ")
	}
	for _, text := range texts {
		if part, isUnwanted := strings.CutPrefix(text, "!"); strings.Contains(got, part) == isUnwanted {
			t.Errorf("%s %q: want %s in %s", sc.Name, subject, text, got)
		}
	}
}

func TestOverviewGolden(t *testing.T) {
	const scenario = "overview-chain-of-needs"
	for name, subject := range map[string]string{"overview": "", "overview-house": "house"} {
		r, _ := overviewOf(t, scenarios.Cluster(t, scenario), subject)
		harness.Golden(t, scenario, name, r)
	}
}

func TestOverviewSaysWhereBackupsAre(t *testing.T) {
	const base = "home-local-and-usb-backups"
	entries := edited(t, base, []string{"pve/root/etc/pve/.rrd"}, "860000:frigate:running", ":frigate:stopped")
	entries["pve/root/etc/pve/.vmlist"] = edited(t, base, []string{"pve/root/etc/pve/.vmlist"},
		`"100":`, `"102": {"node": "pve", "type": "lxc", "version": 1},`+"\n"+`"100":`)["pve/root/etc/pve/.vmlist"]
	entries["pve/root/etc/pve/.rrd"] += "pve2.3-vm/102::old:stopped:0:1795967995:1::1073741824::8589934592:0:::0:0\n"
	entries["pve/root/etc/pve/nodes/pve/lxc/102.conf"] = "hostname: old\nrootfs: local-lvm:vm-102-disk-0,size=8G\n"
	entries["pve/root/mnt/pve/usb/dump/vzdump-lxc-102-2026_11_28-04_02_00.tar.zst"] = "archive\n"
	sc := scenarios.Variant(t, base, entries)
	expectOverview(t, sc, "", `ago on local, also on usb"`, `ago on usb"`)
	expectOverview(t, sc, "usb", "3 guests (1 running) may be affected", `"only_backups_of":["CT 102 (old)"]`, "CT 102 (old) (stopped)")
	expectOverview(t, sc, "local", "!only_backups_of")
	expectOverview(t, sc, "pve", `"only_backups_of":["CT 100 (pihole)","CT 101 (frigate)","CT 102 (old)"]`)
	expectOverview(t, sc, "102", `"onboot":false`, "at boot does not start")
	expectOverview(t, sc, "101", "!onboot")
}

func TestOverviewShowsFreeSpaceAndAddresses(t *testing.T) {
	sc := scenarios.Variant(t, "probes-proxy-on-macvlan", map[string]string{
		"birch/node-network.out": "/proc/net/route:vmbr0\t00000000\t0100140A\n/proc/net/route:vmbr0\t0000140A\t00000000\n",
	})
	expectOverview(t, sc, "", "96 GiB, 20 GiB used, 71 GiB free", "on eno1, gateway 10.20.0.1", "npm 10.20.0.60", "!172.20.0.")
	expectOverview(t, sc, "10.20.0.60", `"subject":"guest/103/service/npm"`)
}

func TestReportLeavesOutReservedBlocks(t *testing.T) {
	r, err := homelab.ReportTool.Call(t.Context(), harness.ScenarioEnv(t, scenarios.Cluster(t, "nic-hang-healthy")), nil)
	if err != nil {
		t.Fatal(err)
	}
	local := show.Only(r.(*judge.Report).Storages, func(s judge.Space) bool { return slices.Contains(s.Storages, "local") })
	if got := show.Share(local[0].UsedRatio); got != "22%" {
		t.Errorf("20 GiB used and 71 GiB free of 96 GiB give %s", got)
	}
}

func TestOverviewMarksUDPPorts(t *testing.T) {
	sc := scenarios.Variant(t, "why-healthy", map[string]string{
		harness.EvidenceDir + "guest-101-services.txt": "address 10.20.0.101\ndnsmasq.service dnsmasq boot *:53 *:53/udp *:67/udp\n",
	})
	expectOverview(t, sc, "101", "dnsmasq :53 :67/udp", "may serve DNS or DHCP")
}

func TestOverviewKeepsStrandedGuests(t *testing.T) {
	sc := scenarios.Cluster(t, "node-renamed")
	expectOverview(t, sc, "", "1 node, 4 guests (4 in an unknown state)", "configured on oak, which is not", "1 problem of no single machine")
	expectOverview(t, sc, "101", `"subject":"guest/101"`)
}

func TestOverviewWordsGuessesAsSuch(t *testing.T) {
	expectOverview(t, fixtures.Homelab(), "104", "immich-machine-learning image", "may need immich-postgres", "!needs immich-")
	expectOverview(t, fixtures.Homelab(), "immich-postgres", `"effect":"may fail"`, `!"stops"`, "2 services and 1 site may be affected")
}

func TestOverviewExplainsItsCountOfProblems(t *testing.T) {
	expectOverview(t, twelveGuests(t), "", "A shared problem counts at each")
	expectOverview(t, fixtures.Homelab(), "", "6 open problems", "!A shared problem", "!The total includes")
}

func TestOverviewTellsRuntimesApart(t *testing.T) {
	const base = "guest-docker-and-podman"
	sc := scenarios.Variant(t, base, edited(t, base, []string{"pva/lxc-docker-ps+105.out", "pva/lxc-docker-inspect+105.out"},
		"alone", "shop_web_1", `"project":"","service":"","number":""`, `"project":"shop","service":"web","number":"1"`))
	expectOverview(t, sc, "", "stack shop (docker) shop_web_1 (docker)", "stack shop (podman, unhealthy) shop_web_1 (podman, unhealthy)")
	expectOverview(t, sc, "stack/105/shop/docker", "1 service would stop", `"open_problems":0`, "!podman")
}
