package main

import (
	"context"
	"slices"
	"strings"
	"sync"
	"testing"

	"pvelens/allowlist"
	"pvelens/fixtures"
	"pvelens/fixtures/scenarios"
)

func TestEveryOutputShowsTheSameInventory(t *testing.T) {
	in := newInstallation(t, oneProfile).simulate(fixtures.Homelab())
	token := in.run("token", "everything", "read", "page", "metrics")
	in.serve()
	page, metrics := in.expect(token, "/", "", 200, ""), in.expect(token, "/metrics", "", 200, "")
	markdown := in.run("report", "--markdown")
	for _, fact := range []struct {
		command, tool, args string
		text                []string // on screens, the page and in Markdown
		json, metric        string
	}{
		{
			"get-node-capacity pve1", "get_node_capacity", `{"node":"pve1"}`, []string{"amdgpu 03:00.0", "14.0% load, 46 °C, 17 W, 920 rpm"},
			`"temperature_c":46,"fan_rpm":920,"power_w":17,"load_ratio":0.14`, `pvelens_gpu_usage_ratio{profile="lab",node="pve1",sensor="amdgpu 03:00.0"} 0.14`,
		},
		{
			"get-node-capacity pve1", "get_node_capacity", `{}`, []string{"nct6798 fan2", "1105 rpm"},
			`{"sensor":"nct6798 fan2","fan_rpm":1105}`, `pvelens_fan_speed_rpm{profile="lab",node="pve1",sensor="nct6798 fan2"} 1105`,
		},
		{
			"get-node-capacity pve1", "get_node_capacity", `{"node":"pve1"}`, []string{"/tank/photos", "1.8 TiB"},
			`"mountpoint":"/tank/photos","type":"zfs","total_bytes":2027000000000`, `pvelens_filesystem_size_bytes{profile="lab",node="pve1",mountpoint="/tank/photos"} 2027000000000`,
		},
		{
			"get-node-capacity pve1", "get_node_capacity", `{"node":"pve1"}`, []string{"/etc/pve", "measuring could hang"},
			`{"mountpoint":"/etc/pve","type":"fuse","reason"`, `pvelens_filesystem_info{profile="lab",node="pve1",mountpoint="/etc/pve",type="fuse",source="/dev/fuse"} 1`,
		},
		{
			"disks", "storage_health", `{"kind":"disk"}`, []string{"X3K0A04MFR0H", "TOSHIBA HDWG480", "31 °C"},
			`"serial":"X3K0A04MFR0H"`, `pvelens_disk_info{profile="lab",node="pve1",disk="sdb",model="TOSHIBA HDWG480",serial="X3K0A04MFR0H"} 1`,
		},
		{
			"list-storage", "list_storage", `{}`, []string{"192.168.1.10", "/volume1/proxmox"},
			`"server":"192.168.1.10","export":"/volume1/proxmox"`, `pvelens_storage_info{profile="lab",storage="nas-backup",type="nfs",server="192.168.1.10",export="/volume1/proxmox"} 1`,
		},
		{
			"list-storage", "list_storage", `{"content":"iso"}`, []string{"virtio-win-0.1.285.iso", "753"},
			`"name":"virtio-win-0.1.285.iso","size_bytes":789645312`, `pvelens_storage_file_size_bytes{profile="lab",node="pve2",storage="local",content="iso",file="virtio-win-0.1.285.iso"} 789645312`,
		},
	} {
		for name, output := range map[string]string{fact.command: in.run(strings.Fields(fact.command)...), "the page": page, "Markdown": markdown} {
			for _, text := range fact.text {
				if !strings.Contains(output, text) {
					t.Errorf("%s lacks %q", name, text)
				}
			}
		}
		request := `{"jsonrpc":"2.0","id":1,"method":"tools/call","params":{"name":"` + fact.tool + `","arguments":` + fact.args + `}}`
		if result := strings.ReplaceAll(in.expect(token, "/mcp", request, 200, ""), `\"`, `"`); !strings.Contains(result, fact.json) {
			t.Errorf("%s %s lacks %s:\n%s", fact.tool, fact.args, fact.json, result)
		}
		if !strings.Contains(metrics, fact.metric+"\n") {
			t.Errorf("the metrics lack %s", fact.metric)
		}
	}
	if backups, history := strings.Index(page, `id="backups"`), strings.Index(page, `id="usage"`); backups < 0 || backups > history {
		t.Error("the page does not show backups above the history")
	}
}

func TestStatusOfAHealthyNodeReadsNoInventory(t *testing.T) {
	var sent sync.Map
	note := func(_ context.Context, _ string, c allowlist.Command, a fixtures.Answer) fixtures.Answer {
		sent.Store(c.ID(), true)
		return a
	}
	newInstallation(t, oneProfile).simulateWith(scenarios.Cluster(t, "inventory-sensors"), fixtures.Options{Spoil: note}).run("status")
	if _, ok := sent.Load("smart"); !ok {
		t.Fatal("the disks were not checked")
	}
	for id := range sent.Range {
		if slices.Contains([]string{"board-sensors", "gpu-sensors", "disk-serials", "local-templates", "storage-templates"}, id.(string)) {
			t.Errorf("status sent %s", id)
		}
	}
}
