package main

import (
	"pvelens/tools/topics/backups"
	"pvelens/tools/topics/find"
	"pvelens/tools/topics/guests"
	"pvelens/tools/topics/nodes"
	"pvelens/tools/topics/status"
	"pvelens/tools/topics/why"
	"pvelens/tools/userinput"
)

// healthCommands find what needs attention, and its cause.
var healthCommands = []*commandRecord{{
	name: "status", usage: "[NAME]", group: everyday, firstScreen: place{headingProblems, 1}, tool: status.StatusTool, define: (*app).statusCommand,
	title: "Check the homelab's health, and list its problems",
	help: "Checks the health of everything, and gives a summary of the problems, each with its cause and the next step.\n\n" +
		"With a NAME, it describes that, as `pvelens show` does. Exit status: 0 if all is well, 1 if something needs attention, 4 if the scan was incomplete.",
	examples: []string{"", "-o wide", "--watch=10m"},
	traits:   traits{resolvesNames: true, scans: true},
}, {
	name: "why", group: everyday, firstScreen: place{headingProblems, 2}, tool: why.WhyTool,
	help: "Diagnoses something that is down, broken or slow, and says what fails, since when and why.\n\n" +
		"NAME is a guest, node, stack, container, service, storage, job, :PORT, address or URL. -o wide shows every step.",
	examples: []string{"paperless", "mosquitto", ":1883", "https://cloud.example.com", "pve1"},
	traits:   traits{resolvesNames: true, replaces: "ping"},
}, {
	name: "checks", group: everyday, tool: status.ChecksTool,
	examples: []string{"", "guest-state", "--deep"},
	traits:   traits{scans: true},
}, {
	name: "explain", usage: "[CODE]", group: everyday, define: (*app).explainCodeCommand, takesReplay: true,
	title: "Explain a problem's code",
	help: "Explains what a problem's code means, how it is detected, and how to fix, tune or silence it. " +
		"Without a code it lists all codes. It does not connect to any node.",
	examples: []string{"BACKUP_STALE", ""},
}, {
	name: "logs", group: everyday, firstScreen: place{headingProblems, 3}, tool: mcpTool("get_logs"), define: (*app).logsCommand,
	title: "Show what a guest, container or service logged",
	help: "Sums up the journal, syslog and container output, with errors first. --raw prints the tail as it is, and -f follows it.\n\n" +
		"NAME is a guest, node, stack, container, service, GUEST/SERVICE, URL or a task's UPID. Logs are off until you allow them in the profile.",
	examples: []string{"zigbee2mqtt", "113 --since 6h --grep authori", "113/mosquitto --raw --lines 20"},
	traits:   traits{resolvesNames: true, replaces: "journalctl dmesg"},
	habits:   habits{"docker logs": "", "compose logs": "", "compose config logs": ""},
}, {
	name: "services", group: everyday, tool: mcpTool("list_services"),
	title:    "List services with their ports and links",
	help:     "Lists the applications that run on nodes and in guests, with their ports and web links. Failed ones come first.",
	examples: []string{"", "jellyfin", ":8096", "--reach loopback"},
	traits:   traits{subject: "service", lists: userinput.KindService, anyText: true, replaces: "systemctl"},
	habits:   habits{"systemctl": "", "services failed": "--failed"},
}, {
	name: "backups", group: everyday, firstScreen: place{headingLookUp, 9}, tool: backups.BackupsTool,
	help: "Shows each guest's last backup by vzdump or PBS, the last two weeks, which failed or are missing, and how many copies you could restore from.\n\n" +
		"Exits with 1 if a backup needs attention. `pvelens list-backups` lists the archives, and `pvelens settings backup_jobs` the schedules.",
	examples: []string{"", "immich", "--node pve1", "--age '>7d'"},
	traits:   traits{subject: "backup", replaces: "vzdump"},
}, {
	name: "disks", group: everyday, firstScreen: place{headingProblems, 5}, tool: mcpTool("storage_health"),
	title:    "Show the health of disks and ZFS pools",
	help:     "Shows the health of drives (SMART, SSD wear, temperature), ZFS pools and their scrubs, RAID, LVM and Ceph, worst first. It wakes no disk.",
	examples: []string{"", "pve1 --kind zpool"},
	traits:   traits{subject: "disk", replaces: "lsblk smartctl zpool"},
}, {
	name: "updates", usage: "[NAME]", group: everyday, firstScreen: place{headingLookUp, 10},
	tool: mcpTool("pending_updates"), define: (*app).updatesCommand,
	title: "Show outdated packages and images, and pending reboots",
	help: "Shows outdated images with the commands that upgrade them, APT's updates and security patches, and new kernels that need a reboot.\n\n" +
		"It pulls and refreshes nothing. --guests=false skips the guests' packages.",
	examples: []string{"", "--guests=false", "pve2 --detail detailed"},
}, {
	name: "changes", group: everyday, firstScreen: place{headingProblems, 6}, tool: mcpTool("what_changed"), define: (*app).changesCommand,
	title:    "Show what changed, when and by whom",
	help:     "Shows one timeline of events: outages, tasks, upgrades, reboots, container restarts and edited settings.",
	examples: []string{"--since yesterday", "immich --since 7d", "--until 03:12"},
}, {
	name: "history", group: everyday, tool: mcpTool("usage_history"),
	title:    "Show usage over time, and what is filling up",
	help:     "Shows the average, peak and trend in the usage of a guest, node or storage. For a storage, it shows its growth, and a forecast of when it will be full.",
	examples: []string{"", "immich --since 7d"},
	traits:   traits{alsoTakes: userinput.KindStorage},
}, {
	name: "find", group: everyday, firstScreen: place{headingLookUp, 13}, tool: find.FindTool, define: (*app).findCommand,
	help: "Searches for where something runs: a name, VMID, tag, image, IP or MAC address, port, bridge, VLAN or device. " +
		"Given a volume's name or the start of its ID, it says which containers mount it.\n\n" +
		"Without a match, it offers the commands that `pvelens help WORD` finds.",
	examples: []string{"jellyfin", ":8096", "192.168.1.23", "immich_pgdata"},
	traits:   traits{resolvesNames: true, anyText: true, replaces: "grep which"},
}, {
	name: "reboot", group: everyday, tool: nodes.RebootTool,
	help: "Says whether a node is safe to restart or shut down for maintenance, what goes down with it, and what starts again.\n\n" +
		"It only plans. For a guest, use `pvelens overview NAME`.",
	examples: []string{"pve2"},
	traits:   traits{needsName: true, forOthers: "overview", withoutName: "updates"},
}, {
	name: "top", group: everyday, firstScreen: place{headingProblems, 4}, tool: guests.TopTool,
	title:    "Show what uses the most CPU, memory, disk or network",
	examples: []string{"", "--sort network", "--node pve1 --sort wait", "immich --sort memory", "containers --sort memory"},
	traits:   traits{subject: "usage"},
	habits:   habits{"docker stats": "containers", "top guests": "", "compose top": "", "compose config top": ""},
}}
