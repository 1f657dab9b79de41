package main

// titles replace those of the commands on the first screen of the help.
var titles = map[string]string{
	"guests":     "List VMs and LXC containers with their state, usage and address",
	"stacks":     "List Compose stacks, or show one with its containers",
	"ip":         "Suggest a free address, check one, or give that of NAME",
	"show":       "Describe one thing: state, size, ports, backup and problems",
	"containers": "List Docker containers with their version, ports and health",
	"nodes":      "List nodes with their version, uptime and usage",
	"sites":      "List web sites with their state and certificates",
	"updates":    "Show outdated packages and images, and pending reboots",
	"overview":   "Show everything, or what NAME needs and what stops without it",
	"status":     "Check the homelab's health, and list its problems",
	"logs":       "Show what a guest, container or service logged",
	"top":        "Show what uses the most CPU or memory",
	"disks":      "Show the health of disks and ZFS pools",
	"init":       "Set up the connection to your homelab (or try: pvelens demo)",
	"watch":      "Monitor the homelab, and send alerts",
	"report":     "Save the map and all findings as HTML or Markdown",
}

// descriptions replace the texts that tools have for assistants. Unknown words are looked up in
// their first paragraphs.
var descriptions = map[string]string{
	"status": "Checks the health of everything, and gives a summary of the problems, each with its cause and the next step.\n\n" +
		"With a NAME, it describes that, as `pvelens show` does. Exit status: 0 if all is well, 1 if something needs attention, 4 if the scan was incomplete.",
	"why": "Diagnoses something that is down, broken or slow, and says what fails, since when and why.\n\n" +
		"NAME is a guest, node, stack, container, service, storage, job, :PORT, address or URL. -o wide shows every step.",
	"logs": "Sums up the journal, syslog and container output, with errors first. --raw prints the tail as it is.\n\n" +
		"NAME is a guest, node, stack, container, service, GUEST/SERVICE, URL or a task's UPID. Logs are off until you allow them in the profile.",
	"overview":   "Describes the whole inventory and its dependencies (deps). With a name, shows what that depends on, and the impact if you stop it.",
	"services":   "Lists the applications that run on nodes and in guests, with their ports and web links. Failed ones come first.",
	"ports":      "Lists the open ports, what is listening on each, and whether it is exposed to the LAN.\n\nA number is a port; for a VMID, use --guest.",
	"containers": "Lists Docker and Podman containers with their state, health, restarts, uptime, image and ports.\n\nNAME is a guest, node, stack or host, or text to search for.",
	"compose":    "Shows stacks and containers as Compose YAML, with volumes but without environments and commands.",
	"backups": "Shows each guest's last backup by vzdump or PBS, the last two weeks, which failed or are missing, and how many copies you could restore from.\n\n" +
		"Exits with 1 if a backup needs attention. `pvelens list-backups` lists the archives, and `pvelens settings backup_jobs` the schedules.",
	"disks": "Shows the health of drives (SMART, SSD wear, temperature), ZFS pools and their scrubs, RAID, LVM and Ceph, worst first. It wakes no disk.",
	"updates": "Shows outdated images with the commands that upgrade them, APT's updates and security patches, and new kernels that need a reboot.\n\n" +
		"It pulls and refreshes nothing. --guests=false skips the guests' packages, which JSON and CSV include only with --guests.",
	"storage":   "Lists the storages with their type, usage and free disk space. For one storage, it also lists ISO files and templates.",
	"snapshots": "Lists the snapshots that each guest can roll back to, and points out old or stuck ones for cleanup.",
	"changes":   "Shows one timeline of events: outages, tasks, upgrades, reboots, container restarts and edited settings.",
	"history":   "Shows the average, peak and trend in the usage of a guest, node or storage. For a storage, it shows its growth, and a forecast of when it will be full.",
	"tasks":     "Lists jobs such as backups, starts and migrations, newest first, with who ran them and why they failed.",
	"find":      "Searches for where something runs: a name, VMID, tag, image, IP or MAC address, port, bridge, VLAN or device.",
	"reboot": "Says whether a node is safe to restart or shut down for maintenance, what goes down with it, and what starts again.\n\n" +
		"It only plans. For a guest, use `pvelens overview NAME`.",
	"nodes":     "Lists the Proxmox hosts with their version, uptime, CPU and memory usage, and number of guests.",
	"capacity":  "Shows each node's resources: CPU load, free memory (RAM), swap, ZFS cache (ARC), temperatures and fans, and how much is assigned to guests.",
	"cluster":   "Shows quorum, votes, high availability and replication, and whether the cluster survives the loss of a node.",
	"pbs":       "Shows the datastores of each Proxmox Backup Server, and its jobs to verify, prune, sync and collect garbage.",
	"sites":     "Lists the URLs and domains of your reverse proxies, and where each leads. If probes are allowed, adds whether it is up or down, and when its TLS (SSL) certificate expires.",
	"addresses": "Lists the used IP and MAC addresses with their owners, including DHCP leases, and points out duplicates and conflicts.",
	"timers":    "Lists the scheduled jobs of systemd and cron, without their arguments, on one machine or on all.",
	"packages":  "Shows which version of a package is installed with APT or apk, on one machine or on all.\n\nWith -o json and no machine, what the nodes have is not looked for in guests unless you add --all.",
	"mounts":    "Lists filesystems, bind mounts and NFS or SMB shares, on one machine or on all.\n\nWith -o json and no machine, what the nodes have is not looked for in guests unless you add --all.",
	"network":   "Shows the interfaces (NICs), bridges, bonds, VLANs, gateway and routes of a node or guest. Without one, shows all nodes and how their guests are connected.",
	"firewall":  "Lists the firewall rules of a node or guest in order, and a guest's iptables. Without one, shows the Proxmox firewall of all nodes and guests.\n\nWith -o json and no machine, guests are left out unless you add --all.",
	"datasets":  "Lists the ZFS datasets of a node or guest, or all of them.",
	"devices":   "Lists PCI and USB hardware, such as GPUs, and its passthrough to guests.",
	"settings":  "Shows the configuration of Proxmox VE and Docker. Secrets and notes are only named.",

	"get-guest-config":     "Shows the config of a VM or LXC container: cores, memory, disks, network and autostart.",
	"list-workloads":       "Looks at the processes and containers inside one machine, or inside all.",
	"inspect-machine":      "Shows one topic of a node or guest.",
	"list-backups":         "Lists each backup archive with its time, size and storage.",
	"plan-node-evacuation": "Plans how to migrate all guests off a node, to drain it. It changes nothing.",
}

// topicTitles describe the values of --topic that have no command of their own.
var topicTitles = map[string]string{
	"guests":            "Any option of all guests",
	"storages":          "How storages are defined, and what uses them",
	"backup_jobs":       "Schedules of the next backups, and retention of each job",
	"datacenter":        "Datacenter options",
	"nodes":             "Options of nodes, such as Wake-on-LAN",
	"access":            "Users, groups, roles, API tokens and permissions",
	"realms":            "Login realms, such as LDAP and OpenID",
	"repositories":      "APT repositories",
	"notifications":     "Targets of mail and other notifications",
	"replication":       "Replication jobs",
	"ha":                "What high availability manages, and its rules",
	"certificates":      "The nodes' TLS certificates, their expiry, and ACME",
	"mappings":          "Mappings of PCI and USB devices",
	"sdn":               "SDN zones, VNets and subnets",
	"metric_servers":    "Metric servers, such as InfluxDB",
	"cpu_models":        "Custom processor models",
	"os":                "The operating system and release of each guest",
	"dns":               "The DNS servers that each guest uses",
	"docker_containers": "Any option of all containers",
	"docker_networks":   "Docker's networks",
	"docker_daemon":     "Docker's version and options",
	"proxmox":           "All topics of Proxmox VE",

	"usage":        "CPU and memory stats of containers and services, as top",
	"services":     "Which systemd units are enabled, and their accounts",
	"docker_disk":  "Sizes of Docker images, volumes and build cache to prune",
	"mount_owners": "Owner and mode of what containers mount",
	"directories":  "The largest directories, like du; slow, and wakes disks",
}

// checkTitles describe the checks that answer an everyday question.
var checkTitles = map[string]string{"volumes": "Orphaned and unused guest disks for cleanup, and missing ones"}

// keyTitles describe, for each topic, the settings that answer an everyday question.
var keyTitles = map[string]map[string]string{
	"datacenter":        {"next-free-vmid": "The next free VMID (ID)"},
	"docker_containers": {"ip_address": "IP of each container inside Docker", "mounts": "Volumes and folders that containers mount"},
	"guests": {
		"mac":    "MAC addresses of guests",
		"ip":     "Static addresses of guests, or DHCP",
		"vlan":   "VLANs of guests",
		"onboot": "Autostart of guests at boot",
	},
}
