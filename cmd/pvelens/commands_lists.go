package main

import (
	"pvelens/tools/topics/containers"
	"pvelens/tools/topics/endpoints"
	"pvelens/tools/userinput"
)

const storedHelp = "\n\nNAME is a guest, node, stack or host, or text to search for. Sizes are read only for --size or --sort size, because Docker then walks every volume."

// listCommands each list one kind of thing.
var listCommands = []*commandRecord{{
	name: "nodes", aliases: []string{"node", "hosts"}, group: everyday, firstScreen: place{headingLookUp, 6}, tool: mcpTool("list_nodes"),
	title:    "List nodes with their version, uptime and usage",
	help:     "Lists the Proxmox hosts with their version, uptime, CPU and memory usage, and number of guests.",
	examples: []string{"", "-o csv"},
	traits:   traits{subject: "node", lists: userinput.KindNode, showsOne: userinput.KindNode, asksAbout: userinput.KindNode, replaces: "pveversion"},
	further:  []string{"capacity"},
	habits:   habits{"top nodes": "", "top guests nodes": ""},
}, {
	name: "containers", aliases: []string{"docker", "podman"}, group: everyday, firstScreen: place{headingLookUp, 5},
	tool:     mcpTool("list_guest_containers"),
	title:    "List Docker containers with their version, ports and health",
	help:     "Lists Docker and Podman containers with their state, health, restarts, uptime, image and ports.\n\nNAME is a guest, node, stack or host, or text to search for.",
	examples: []string{"", "immich", "--stack media", "--state stopped", "--health unhealthy", "--network proxy", "--volumes"},
	traits:   traits{subject: "container docker", lists: userinput.KindContainer, searchFlag: "text", anyText: true, ranked: "containers"},
	further:  []string{"settings docker_containers", "list-workloads --topic docker_disk"},
	habits:   habits{"ps": "", "compose ps": ""},
}, {
	name: "volumes", group: everyday, tool: containers.VolumesTool,
	help:     containers.VolumesTool.Description + storedHelp,
	examples: []string{"", "--unused", "immich --size"},
	traits:   traits{subject: "volume docker", searchFlag: "text", anyText: true},
	further:  []string{"list-workloads --topic docker_disk"},
	habits:   habits{"docker volume ls": "", "docker volume list": "", "docker volumes": ""},
}, {
	name: "images", group: everyday, tool: containers.ImagesTool,
	help:     containers.ImagesTool.Description + storedHelp,
	examples: []string{"", "--unused", "--sort size", "postgres"},
	traits:   traits{subject: "image docker", searchFlag: "text", anyText: true},
	further:  []string{"list-workloads --topic docker_disk"},
	habits:   habits{"docker images": "", "docker image ls": "", "docker image list": ""},
}, {
	name: "compose", group: everyday,
	tool: mcpTool("get_settings"), preset: flagValues{"topic": "compose"}, positional: "subject", hiddenFlags: []string{"keys", "also"},
	title:    "Show stacks and containers as Compose YAML",
	help:     "Shows stacks and containers as Compose YAML, with volumes but without environments and commands.",
	examples: []string{"immich", "104", "104/immich"},
	traits:   traits{subject: "stack docker", takesPaths: true, describesOne: true, printsYAML: true},
	habits:   habits{"compose config": ""},
}, {
	name: "storage", aliases: []string{"storages", "df"}, group: everyday, firstScreen: place{headingLookUp, 7},
	tool: mcpTool("list_storage"), positional: "storage",
	title:    "List storages and their free space",
	help:     "Lists the storages with their type, usage and free disk space. For one storage, it also lists ISO files and templates.",
	examples: []string{"", "nas-backup", "--content backup", "--use '>75%'"},
	traits:   traits{subject: "storage", lists: userinput.KindStorage, asksAbout: userinput.KindStorage, replaces: "pvesm"},
	further:  []string{"history"},
}, {
	name: "snapshots", aliases: []string{"snapshot"}, group: everyday, tool: mcpTool("list_snapshots"),
	title:    "List the snapshots of each guest",
	help:     "Lists the snapshots that each guest can roll back to, and points out old or stuck ones for cleanup.",
	examples: []string{"", "homeassistant", "--older-than 30d"},
}, {
	name: "tasks", group: everyday, tool: mcpTool("recent_tasks"), hiddenFlags: []string{"hours"},
	title:    "List recent Proxmox tasks and why they failed",
	help:     "Lists jobs such as backups, starts and migrations, newest first, with who ran them and why they failed.",
	examples: []string{"", "--failed --since 7d", "--type vzdump --since yesterday"},
}, {
	name: "timers", aliases: []string{"crontab", "cron"}, group: everyday,
	tool: mcpTool("list_workloads"), preset: flagValues{"topic": "schedules"}, positional: "subject", hiddenFlags: []string{"by"},
	title:    "List timers and cron jobs",
	help:     "Lists the scheduled jobs of systemd and cron, without their arguments, on one machine or on all.",
	examples: []string{"", "nextcloud", "pve1"},
	traits:   traits{searchFlag: "name"},
}, {
	name: "ports", usage: "[PORT | NAME]", group: everyday, tool: mcpTool("list_services"), positional: "port",
	title: "Show what listens on a port, or find a free port",
	help: "Lists the open ports, what is listening on each, and whom the Proxmox firewall admits.\n\n" +
		"For one port, it also names the stopped containers, removed stacks, Compose files and proxies that claim it. A number is a port; for a VMID, use --guest.",
	examples:    []string{"", "8096", "--reach loopback", "free immich"},
	hiddenFlags: []string{"free", "range"},
	traits:      traits{replaces: "ss netstat"},
	subcommands: []*commandRecord{{
		name: "free", aliases: []string{"next"}, usage: "GUEST [RANGE]", define: (*app).freePortCommand, takesReplay: true, auditedAs: []string{endpoints.FreePortTool.Name},
		title: endpoints.FreePortTool.Title,
		help: endpoints.FreePortTool.Description + " RANGE is FIRST-LAST or one port, and 8000-8999 by default. " +
			"In scripts, use --quiet, which fails unless it prints all that you asked for.",
		examples: []string{"immich", "104 9000-9099 --count 3", "immich 8080 --quiet"},
	}},
}, {
	name: "vms", aliases: []string{"vm"}, group: everyday, tool: mcpTool("list_guests"), preset: flagValues{"type": "qemu"}, positional: "node",
	title:    "List virtual machines",
	help:     "List virtual machines. `pvelens guests` lists virtual machines and LXC containers together.",
	examples: []string{"", "--state running"},
	traits:   traits{subject: "guest", lists: userinput.KindGuest, showsOne: userinput.KindGuest, asksAbout: userinput.KindGuest},
	further:  []string{"settings guests", "settings os"},
	habits:   habits{"qm": ""},
}, {
	name: "lxc", aliases: []string{"lxcs", "cts"}, group: everyday, tool: mcpTool("list_guests"), preset: flagValues{"type": "lxc"}, positional: "node",
	title:    "List LXC containers",
	help:     "List LXC containers. `pvelens guests` lists virtual machines and LXC containers together.",
	examples: []string{"", "--node pve1", "--privileged", "--sort traffic"},
	traits:   traits{subject: "guest", lists: userinput.KindGuest, showsOne: userinput.KindGuest, asksAbout: userinput.KindGuest},
	further:  []string{"settings guests", "settings os"},
	habits:   habits{"pct": ""},
}, {
	name: "addresses", aliases: []string{"ips"}, usage: "[NETWORK | NAME]", group: everyday, tool: mcpTool("list_addresses"),
	title:    "List known IP addresses and their owners",
	help:     "Lists the used IP and MAC addresses with their owners, including DHCP leases, and points out duplicates and conflicts.",
	examples: []string{"", "192.168.1.0/24"},
	traits:   traits{subject: "address", replaces: "arp neigh"},
	habits:   habits{"ip ls": "", "ip list": "", "ip a": ""},
}}
