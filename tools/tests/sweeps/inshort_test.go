package sweeps

import (
	"slices"
	"strings"
	"testing"

	"pvelens/fixtures"
	"pvelens/fixtures/testdata/testbed"
	"pvelens/tools"
	"pvelens/tools/show"
	"pvelens/tools/tests/harness"
	"pvelens/tools/toolkit"
)

// firstBytes says what the first 300 bytes of answers must hold: how many, the worst, and
// whom it is about.
const firstBytes = `
homelab
	overview {}: 3 nodes, 19 guests (14 running, 3 in an unknown state) | open problems | Not fully inspected
	list_nodes {}: "offline":["pve3"] | "quorate":true | "total":3
	get_node_capacity {}: pve1 21 GiB, pve2 13 GiB | unknown on pve3
	list_guests {}: "running":14 | "unknown":3 | "total":20
	get_guest_config {"guest":101}: "onboot":true | "cores":1 | "memory_bytes":536870912
	get_guest_status {"guest":101}: "status":"running" | "cpu_ratio":0.01 | "memory_used_bytes": | "uptime_s":
	list_workloads {"subject":"immich"}: immich-server uses the most memory
	inspect_machine {}: pve1: 2 interfaces; bridge vmbr0; gateway 192.168.1.1 | pve3: unknown
	get_settings {"topic":"guests","keys":"mac"}: is set in 20 of 20
	list_sites {}: sites in what could be read
	list_storage {}: Fullest: tank on pve1, 79.4% | Most free: nas-backup on pve1, at most 2.5 TiB
	list_snapshots {}: "guests":20,"snapshots":0
	list_backups {}: CT 107 (vaultwarden): the last backup on nas-backup is 19 days old
	list_backups {"guest":101}: "verdict":"fresh" | "archives":30 | "newest_at":"2026-11-29T01:30:02Z"
	find {"text":":8096"}: Found CT 103 (jellyfin)
	list_services {}: services on 16 hosts | Not inspected: 4 hosts | Not running: paperless-webserver in CT 106 (paperless)
	list_apps {}: 22 applications | not fully backed up
	list_stacks {}: 1 partial | 5 running
	list_guest_containers {}: 15 containers | VM 110 (media) | paperless-webserver (restarting) | jellyfin (exited) | Not searched: 5 guests
	inspect_compose_stack {"project":"immich"}: is running | /mnt/photos | is not backed up
	inspect_compose_stack {"project":"paperless"}: is partial: paperless-webserver is restarting | OOM-killed
	guest_health_summary {"guest":101}: "verdict":"ok"
	guest_health_summary {"guest":107}: CT 107 (vaultwarden): the last backup on nas-backup is 19 days old | "verdict":"critical"
	check_ip_availability {"address":"192.168.1.50"}: "verdict":"unknown","no_sign_of_use":true | node pve3 is offline
	list_addresses {}: "total":39 | "address":"192.168.1.1","who":
	find_free_address {"network":"192.168.1.0/24"}: "free":[] | 192.168.1.28 shows no sign of use | node pve3 is offline
	cluster_health {}: "health":"unknown","quorate":true,"one_more_node_may_fail":"no" | 1 of 3 votes would remain
	storage_health {}: 1 critical (nvme0n1 on pve2) | has 4% of its rated life left | "health":"critical"
	recent_tasks {}: 2 of 11 tasks failed, most recently acmerenew on pve1 at 2026-11-29T03:13:00Z
	what_changed {}: "about":["CT 106 (paperless)"],"what":"containers started"
	backup_coverage {}: 15 of 19 fresh, 3 late (pve3 is offline), 1 stale; 3 volumes not backed up | CT 107 (vaultwarden): the last backup
	plan_node_evacuation {"node":"pve1"}: Do not evacuate or reboot pve1 now: the cluster would lose quorum | "possible":"no"
	plan_node_evacuation {"node":"pve2","migrate":false}: Do not reboot pve2 now | Not started after a reboot: CT 114 (forgejo)
	pending_updates {}: Updates available on pve1, pve2. | unknown on pve3 | reboot on pve2
	config_audit {}: 2 critical | CT 113 (mosquitto): zigbee2mqtt is not running | CT 107 (vaultwarden): the last backup | more.
	node_health_summary {"node":"pve2"}: nvme0n1 has 4%
	get_logs {"subject":"zigbee2mqtt"}: zigbee2mqtt in CT 113 | 20 log lines
	diagnose {"subject":"zigbee2mqtt"}: zigbee2mqtt in CT 113 | has been failing since 2026-11-29T16:19:08Z, just after /opt/zigbee2mqtt/data/configuration.yaml was written
	usage_history {}: tank
	usage_history {"by":"cpu","since":"22:00","until":"06:00"}: CT 104 (immich) on pve1 used the most CPU
	backup_server_health {}: pbs
	capabilities {}: "node":"pve1" | "level":"root"
noquorum
	list_nodes {}: "quorate":false
	get_node_capacity {}: pve1 15 GiB; unknown on pve2, pve3
	list_storage {}: Inactive: nas-nfs on pve1, nas-smb on pve1, pbs-main on pve1.
	inspect_compose_stack {}: worker is restarting | 42 restarts | more.
	guest_health_summary {"guest":102}: no quorum. | keeps restarting
	cluster_health {}: no quorum. | VM 210
	recent_tasks {}: 2 of 8 tasks failed, most recently vzstart | CT 103 (pihole)
	config_audit {}: critical | no quorum. | pbs-main on pve1
trouble
	list_storage {}: Inactive: 4 storages. | local on w1, 96.9% | thin pool metadata is 93.8% full
	list_snapshots {}: (ct-local-snap): snapshot alt is 40 days old. | stuck in state prepare
	storage_health {}: 6 critical | tank on w1 | "health":"critical"
	backup_coverage {}: 11 of 33 fresh, 20 stale | (vm-live): the last backup on nas is 10 days old
	plan_node_evacuation {"node":"w1"}: Do not evacuate or reboot w1 now: the cluster would lose quorum | Ceph is degraded
pvestatd-dead
	get_node_capacity {}: unknown on pve1, pve2, pve3
	list_guests {}: "running":3 | "unknown":
	list_storage {}: Usage is unknown.
	storage_health {}: 3 unknown | "health":"unknown"
	backup_coverage {}: 0 of 15 fresh, 15 unknown
`

// Whoever reads but the beginning of an answer at its defaults knows the answer.
func TestFirstBytesHoldTheAnswer(t *testing.T) {
	testbed.Slow(t)
	asked, name := map[string]bool{}, ""
	env := harness.WithLogs(t, fixtures.Homelab(), nil)
	for line := range strings.Lines(strings.TrimSpace(firstBytes)) {
		line = strings.TrimSuffix(line, "\n")
		question, ok := strings.CutPrefix(line, "\t")
		if !ok {
			name = line
			continue
		}
		question, wanted, _ := strings.Cut(question, ": ")
		tool, args, _ := strings.Cut(question, " ")
		asked[tool] = true
		var r show.Tabler
		if name == "homelab" {
			r = harness.MustCall[show.Tabler](t, env, tool, args)
		} else {
			all := exchangesOf(t, name)
			r = all[slices.IndexFunc(all, func(e harness.Exchange) bool { return e.Tool == tool && e.Args == args })].Answer
		}
		b, err := toolkit.Encode(r)
		if err != nil {
			t.Fatal(err)
		}
		for want := range strings.SplitSeq(wanted, " | ") {
			if !strings.Contains(string(b[:min(len(b), 300)]), want) {
				t.Errorf("%s does not begin with %s: %.300s", question, want, b)
			}
		}
	}
	for _, tool := range tools.All() {
		if !asked[tool.Name] {
			t.Errorf("%s is not held to it", tool.Name)
		}
	}
}
