package reply

import (
	"path"
	"slices"

	"pvelens/allowlist"
)

// IsSearch reports whether a command prints only events, faults or optional settings, so that
// no output is its healthy reply. Every other command is taken to print the state of something.
func IsSearch(command allowlist.Form) bool {
	return slices.Contains(otherSearches, command.ID) || slices.ContainsFunc(command.Argv, func(word string) bool {
		return path.Base(word) == "journalctl" || word == "--failed"
	})
}

// otherSearches are the searches that their program and options do not give away.
var otherSearches = []string{
	"lxc-nginx-routes", "lxc-nginx-sites", "lxc-traefik-config",
	"lxc-dhcp-kea", "lxc-dhcp-adguard", "lxc-dhcp-records",
	"api-log", "backup-log-details", "blocked-threads", "disk-activity", "firewall-options",
	"lxc-container-mounts", "lxc-docker-errors", "lxc-failed-units", "lxc-foreign-directories",
	"lxc-runtime-traces", "lxc-unit-links", "mail-queue", "member-keys", "node-logs", "package-files", "package-log", "pbs-gc-logs", "pools",
	"qemu-agent-log", "qemu-docker-errors", "qemu-failed-units", "qemu-host-keys", "replication-errors",
	"pbs-tasks", "host-package-log", "lxc-package-log", "qemu-package-log",
	"board-sensors", "gpu-sensors", "local-templates", "storage-templates",
	"lxc-script-versions", "lxc-program-owner", "qemu-program-owner", "host-database-files", "qemu-database-files",
	"smb-disconnected", "task-log-errors", "vzdump-defaults", "vzdump-extras",
}
