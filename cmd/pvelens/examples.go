package main

import (
	"strings"

	"github.com/spf13/cobra"
)

// examples holds the arguments of each command's examples, by the command's path.
var examples = map[string][]string{
	"demo":                  {""},
	"init":                  {"pve1", "pve1 --assistant", "admin@192.168.1.11:2222 -i ~/.ssh/proxmox", "pve1 --docker-host nas --backup-server pbs", "localhost", "--probe --notify ntfy --share names --http :8765 --service"},
	"doctor":                {"", "--resolve-only"},
	"serve":                 {"", "--tools config_audit,list_guests", "--http 127.0.0.1:8765"},
	"token":                 {"phone page", "prometheus metrics"},
	"skill":                 {"> SKILL.md"},
	"help":                  {"backups", "dns", "all", "tools"},
	"completion":            {"bash --help"},
	"completion bash":       {"> /etc/bash_completion.d/pvelens"},
	"completion zsh":        {`> "${fpath[1]}/_pvelens"`},
	"completion fish":       {"> ~/.config/fish/completions/pvelens.fish"},
	"completion powershell": {">> $PROFILE"},

	"status":  {"", "-o wide", "--watch=10m"},
	"guests":  {"", "pve1", "--state stopped", "--sort disk"},
	"stacks":  {"", "immich", "--guest media"},
	"show":    {"immich", "stack/paperless", "photos.example.com", "pve1"},
	"backups": {"", "immich", "--node pve1"},
	"disks":   {"", "pve1 --kind zpool"},
	"updates": {"", "--guests", "pve2 --detail detailed"},
	"ip":      {"", "free 192.168.1.0/24 --count 3", "192.168.1.50", "immich"},
	"changes": {"--since yesterday", "immich --since 7d", "--until 03:12"},
	"history": {"", "immich --since 7d"},
	"find":    {"jellyfin", ":8096", "192.168.1.23"},
	"reboot":  {"pve2"},
	"top":     {"", "--node pve1 --sort wait", "immich --sort memory", "containers --sort memory"},
	"why":     {"paperless", "pve1"},
	"logs":    {"zigbee2mqtt", "113 --since 6h --grep authori", "113/mosquitto --raw --lines 20"},
	"checks":  {""},
	"explain": {"BACKUP_STALE"},
	"map":     {""},
	"report":  {"--html homelab.html", "--markdown"},
	"watch":   {"--follow", "", "--test", "--install"},
	"pause":   {"wiki.example.com --for 30m", "--for 2h", "--end"},
	"accept":  {"", "SMART_WEAR:pve2/nvme0n1 --until 30d --why ordered"},

	"nodes":      {"", "-o csv"},
	"containers": {"", "immich", "--stack media", "--state stopped", "--health unhealthy"},
	"storage":    {"", "nas-backup", "--content backup"},
	"snapshots":  {"", "homeassistant"},
	"tasks":      {"", "--failed --since 7d", "--type vzdump --since yesterday"},
	"timers":     {"", "nextcloud", "pve1"},
	"ports":      {"", "8096", "--reach loopback"},
	"vms":        {"", "--state running"},
	"lxc":        {"", "--node pve1"},
	"addresses":  {"", "192.168.1.0/24"},
	"network":    {"", "immich", "vlan20"},
	"firewall":   {"pve1", "immich"},
	"sites":      {"", "photos.example.com"},
	"mounts":     {"jellyfin", "pve1 nfs"},
	"datasets":   {"pve1", "tank/media"},
	"devices":    {"", "pve1 gpu"},
	"packages":   {"openssl curl", "jellyfin openssl", "pve-manager"},
	"settings":   {"guests --keys mac,dns", "storages tank", "access,realms", "proxmox"},
	"compose":    {"immich", "104", "104/immich"},
	"cluster":    {""},
	"capacity":   {"", "pve1"},
	"pbs":        {""},

	"get-settings":          {"guests 104", "repositories pve1"},
	"list-nodes":            {"", "-o csv"},
	"list-workloads":        {"pve1", "jellyfin services", "immich docker_disk", "immich mount_owners"},
	"get-node-capacity":     {"", "pve1"},
	"node-health-summary":   {"pve1"},
	"services":              {"", "jellyfin", ":8096", "--reach loopback"},
	"list-services":         {"--node pve1 --all", "-o csv"},
	"get-logs":              {"zigbee2mqtt"},
	"diagnose":              {"zigbee2mqtt"},
	"list-guests":           {"--state running --type lxc", "--fields vmid,name -o csv", "-o ansible > inventory.yml"},
	"get-guest-config":      {"104", "immich -o json"},
	"get-guest-status":      {"104"},
	"inspect-machine":       {"pve1", "jellyfin --topic mounts"},
	"list-sites":            {"", "--fields url,login"},
	"overview":              {"", "proxy", "tank"},
	"list-storage":          {"", "--content backup"},
	"list-snapshots":        {"", "homeassistant"},
	"list-backups":          {"immich", "--storage nas-backup --since 2d"},
	"list-guest-containers": {"immich", "--health unhealthy"},
	"find-containers":       {"jellyfin", "--port 8096"},
	"inspect-compose-stack": {"immich", "immich --guest 104"},
	"guest-health-summary":  {"paperless"},
	"check-ip-availability": {"192.168.1.50"},
	"list-addresses":        {"", "192.168.1.0/24 --observe"},
	"find-free-address":     {"", "--count 3 --after 192.168.1.100"},
	"cluster-health":        {""},
	"storage-health":        {"", "pve1 --kind disk"},
	"recent-tasks":          {"--failed", "--type vzdump --since 7d"},
	"what-changed":          {"--since yesterday"},
	"usage-history":         {"", "pve1 --since 7d"},
	"backup-coverage":       {"", "--verdict stale"},
	"backup-server-health":  {""},
	"plan-node-evacuation":  {"pve2"},
	"pending-updates":       {"", "pve2"},
	"config-audit":          {"--min-severity warning", "vaultwarden", "-o nagios"},
	"capabilities":          {""},

	"allowlist":           {"", "--markdown"},
	"allowlist diff":      {"old.json", "--profile home"},
	"allowlist explain":   {"-- /usr/sbin/qm list"},
	"audit":               {"--since 24h", "--node pve1 --tool status"},
	"audit verify":        {""},
	"gate":                {"install-script > gate-install.sh"},
	"gate install-script": {"> gate-install.sh"},
	"record":              {"bug.txt", "bug.txt immich"},
	"version":             {"", "-o json"},
}

// commandPath is a command's name with those of its parents, without the program's.
func commandPath(c *cobra.Command) string {
	return strings.TrimSpace(strings.TrimPrefix(c.CommandPath(), c.Root().Name()))
}

// exampleText renders a command's examples for its help.
func exampleText(c *cobra.Command) string {
	var lines []string
	for _, arguments := range examples[commandPath(c)] {
		lines = append(lines, "  "+strings.TrimSpace(c.CommandPath()+" "+arguments))
	}
	return strings.Join(lines, "\n")
}
