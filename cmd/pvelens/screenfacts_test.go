package main

import (
	"regexp"
	"strings"
	"testing"

	"pvelens/fixtures/testdata/testbed"
)

func TestScreensShowWhatWasRead(t *testing.T) {
	t.Parallel()
	for _, c := range testbed.QuickRows(3, []struct{ command, want, unwanted string }{
		{"show immich-server", "Version v2.2.3", ""},
		{"show radarr", "Withheld its environment and command", ""},
		{"show media", "set up for Linux", "l26"},
		{"show pihole", "MAC BC:24:11:5E:00:65, static IPv4", ""},
		{"ip pihole", "MAC BC:24:11:5E:00:65, static IPv4", ""},
		{"show local-zfs", "pvelens datasets rpool/data", ""},
		{"storage nas-backup", "pvelens list-backups --profile demo --storage nas-backup", "datasets"},
		{"backups vaultwarden", "pvelens settings backup_jobs", ""},
		{"settings dns", "pvelens network", "20 guests"},
		{"settings guests", "16 CTs, 3 VMs, 1 template.", ""},
		{"why minecraft", "It is not set to start at boot.", ""},
		{"network", "pve3: 5 interfaces; bridge vmbr0; VLAN 20;", "(debian-13) [stopped]"},
		{"find zigbee2mqtt", "service zigbee2mqtt CT 113 (mosquitto)", ""},
		{"find postgres", "immich-postgres CT 104 (immich) healthy name", ""},
		{"containers --health unhealthy", "paperless-webserver is restarting", ""},
		{"containers immich --health unhealthy", "No container matches guest=immich and health=unhealthy.", "paperless"},
		{"status", "keeps restarting (213 restarts)", ".0 GiB"},
		{"ports 8080", "http://192.168.1.33:8080 up", "8443"},
		{"ports 8000", "paperless-webserver CT 106 (paperless) pve1 docker restarting (137) 8000", ""},
		{"guests --sort cpu", "3.1 of 6 GiB 0.76", "%"},
		{"guests", "GUEST NODE STATE MEMORY CPU ADDRESS CT", ""},
		{"guests -o wide", "192.168.1.25 node: pve1; disk: 15 of 40 GiB; uptime: 47 days; cores: 1; autostart: yes", "; memory:"},
		{"guests --sort disk -n 1", "CT 109 (grafana) pve2 running", "frigate"},
		{"guests --sort disk", "does not know how full that of a VM is", ""},
		{"guests --sort name -n 1", "CT 114 (forgejo)", ""},
		{"guests --sort uptime -n 1", "47 days", "19 days"},
		{"backups --node pve3", "3 of 3 fresh", "immich"},
		{"sites proxy", "nginx-proxy-manager in CT 108 (proxy) is the proxy of 6 sites", ""},
		{"storage nas-backup", "nas-backup: 66.1% used, at most 2.5 TiB free.", "Fullest"},
		{"firewall", "pve1, pve2, pve3 cluster.fw", ""},
		{"datasets pve3", "1.9 GiB 6.1 GiB 0 B 8 GiB", ".0 GiB"},
		{"top immich --sort memory -n 2", "immich-machine-learning", "immich-redis"},
		{"disks", "Disks, pools and filesystems: 1 critical", ""},
		{"updates grafana", "No package updates available for CT 109 (grafana).", ""},
		{"stacks --state unhealthy", "No unhealthy stacks found among 6 stacks: 1 partial", ""},
		{"storage tank", "tank on pve1: ", "Fullest"},
		{"show tank", "pvelens history tank", ""},
		{"vms", "VM 110 (media) pve2 running 5.2 of 8 GiB 17% 192.168.1.33", ""},
		{"top containers -n 2", "immich-postgres", "immich-redis"},
		{"backups", "In no enabled job: CT 107 (vaultwarden).", ""},
		{"ports 2283", "https://photos.example.com up", ""},
		{"updates", "Containers out of date: immich-machine-learning, immich-server, grafana. Nodes", ""},
		{"mounts", "53 mount points on 20 machines. pve1 TARGET", ""},
	}) {
		t.Run(c.command, func(t *testing.T) {
			t.Parallel()
			_, out, _ := onDemo(t, c.command)
			lines := strings.Split(out, "\n")
			first := strings.Join(strings.Fields(strings.Join(lines[:min(len(lines), 24)], " ")), " ")
			if !strings.Contains(first, c.want) || c.unwanted != "" && strings.Contains(first, c.unwanted) {
				t.Errorf("want %q and not %q in the first 24 lines:\n%s", c.want, c.unwanted, out)
			}
		})
	}
}

func TestScreensAgreeOnTheNumberOfSites(t *testing.T) {
	t.Parallel()
	_, sites, _ := onDemo(t, "sites")
	counts := regexp.MustCompile(`^(\d+ sites): (\d+ down), (\d+ up)\.`).FindStringSubmatch(sites)
	if counts == nil {
		t.Fatalf("no counts in:\n%s", sites)
	}
	tally := " " + counts[3] + ", " + counts[2]
	for command, want := range map[string]string{"overview": " and " + counts[1] + ".", "status": tally, "services": tally} {
		if _, out, _ := onDemo(t, command); !strings.Contains(out, want) {
			t.Errorf("%s lacks %q:\n%s", command, want, out)
		}
	}
}
