package allowlist

// Node operating system, packages and tasks.
var nodeCommands = []Form{
	{
		ID:      "node-proc",
		Why:     "Node load, pressure and memory usage",
		Reveals: "Load, memory usage, kernel version and time zone",
		Argv: argv{
			"/usr/bin/tail", "-v", "-n", "+1",
			"/proc/loadavg", "/proc/uptime", "/proc/meminfo", "/proc/stat",
			"/proc/sys/kernel/osrelease", "/proc/pressure/cpu", "/proc/pressure/io",
			"/proc/pressure/memory", "/proc/spl/kstat/zfs/arcstats", "/etc/timezone",
			"/etc/kernel/proxmox-boot-pin",
		},

		Role: PVE, OnPBS: true, Rights: Any, Effect: None,
		Limit: 10, Cap: mib, exits: missing,
		output: wholeFiles,
	},
	{
		ID:  "mounts",
		Why: "Mounted filesystems",
		Reveals: "Mount points, types and file server addresses; sources that are a path, a name or " +
			"[USER@]HOST:PATH; of a URL with a password, the host and path. No other URL, source " +
			"with KEY=VALUE, or mount option",
		Argv: argv{"/bin/grep", "-oE", mountsPattern, "/proc/self/mounts"},

		Role: PVE, OnPBS: true, Rights: Any, Effect: None,
		Limit: 10, Cap: mib, exits: zero,
		output: filteredFiles,
	},
	{
		ID:      "node-df",
		Why:     "Usage of local filesystems",
		Reveals: "Mount points and sizes of local filesystems",
		Argv: argv{
			"/bin/df", "--local", "--exclude-type=ceph", "--exclude-type=fuse",
			"--block-size=1",
			"--output=fstype,itotal,iused,size,used,avail,source,target",
		},

		Role: PVE, OnPBS: true, Rights: Any, Effect: Sizes,
		Limit: 10, Cap: mib, exits: search,
		output: report,
	},
	{
		ID:      "node-packages",
		Why:     "Proxmox VE version and installed kernels",
		Reveals: "Package versions",
		Argv: argv{
			"/usr/bin/dpkg-query", "-W", "-f", packageFormat, "pve-manager",
			"qemu-server", "pve-container", "proxmox-ve", "proxmox-kernel-*",
			"pve-kernel-*",
		},

		Role: PVE, OnPBS: true, Rights: Any, Effect: None,
		Limit: 10, Cap: mib, exits: missing,
		output: report,
	},
	{
		ID:      "updates",
		Why:     "Pending updates, without refreshing the package index",
		Reveals: "Names and versions of pending updates",
		Argv: argv{
			"/usr/bin/tail", "-v", "-n", "+1",
			"/var/lib/pve-manager/pkgupdates",
		},

		Role: PVE, Rights: Any, Effect: None,
		Limit: 10, Cap: 16 * mib, exits: missing,
		output: wholeFiles,
	},
	{
		ID:      "stamps",
		Why:     "Age of the package index",
		Reveals: "File times and sizes; whether the enterprise repository was ever fetched",
		Argv: argv{
			"/usr/bin/stat", "--format=%Y:%s:%n",
			"/var/lib/pve-manager/pkgupdates", "/var/cache/apt/pkgcache.bin",
			"/var/lib/dpkg/status",
			"/var/lib/apt/lists/enterprise.proxmox.com_debian_pve_dists_trixie_InRelease",
			"/var/lib/apt/lists/enterprise.proxmox.com_debian_pve_dists_bookworm_InRelease",
			"/var/lib/apt/lists/enterprise.proxmox.com_debian_pve_dists_bullseye_InRelease",
		},

		Role: PVE, Rights: Any, Effect: Reads,
		Limit: 10, Cap: mib, exits: search, after: noNodeAutomount,
		output: report,
	},
	{
		ID:      "apt-repos",
		Why:     "APT repositories",
		Reveals: "Which Proxmox repositories are enabled; no URLs",
		Argv: argv{
			"/bin/grep", "-rsoE", "--include=*.list", "--include=*.sources", aptPattern,
			"/etc/apt",
		},

		Role: PVE, Rights: Any, Effect: None,
		Limit: 10, Cap: mib, exits: files,
		output: filteredFiles,
	},
	{
		ID:      "package-log",
		Why:     "Package history",
		Reveals: "Which packages were installed, upgraded or removed, and when",
		Argv: argv{
			"/bin/grep", "-hsE", packageLogPattern,
			"/var/log/dpkg.log.1", "/var/log/dpkg.log",
		},

		Role: PVE, OnPBS: true, Rights: Any, Effect: Reads,
		Limit: 10, Cap: 8 * mib, exits: files, after: noNodeAutomount,
		output: filteredFiles,
	},
	{
		ID:      "api-log",
		Why:     "Authors of configuration changes",
		Reveals: "User, client address, time and path of modifying API requests; no parameters",
		Argv: argv{
			"/bin/grep", "-hsoE", apiLogPattern,
			"/var/log/pveproxy/access.log.1", "/var/log/pveproxy/access.log",
		},

		Role: PVE, Rights: Root, Effect: None,
		Limit: 10, Cap: 8 * mib, exits: files,
		output: filteredFiles,
	},
	{
		ID:  "node-tasks",
		Why: "Task history",
		Reveals: "Tasks and their users. The free text of each error, up to the first option, ://, " +
			"USER:PASSWORD@HOST, = or @, or word with passw, passphrase, kennwort, credential, " +
			"secret, token or bearer; a secret before that is sent. Of a quoted phrase, only the " +
			"first word",
		Argv: argv{
			"/bin/grep", "-raoP", "--include=active", "--include=index",
			"--include=index.1", "--exclude-dir=[0-9A-F]", tasksPattern,
			"/var/log/pve/tasks",
		},

		Role: PVE, Rights: Any, Effect: None,
		Limit: 10, Cap: 8 * mib, exits: search,
		output: filteredFiles,
	},
	{
		ID:      "clock",
		Why:     "Clock drift",
		Reveals: "The node's time and UTC offset",
		Argv:    argv{"/bin/date", "+%s.%N%z"},

		Role: PVE, OnPBS: true, Rights: Any, Effect: None,
		Limit: 5, Cap: kib, exits: zero,
		output: report,
	},
	{
		ID:  "node-units",
		Why: "Failed units and core services",
		Reveals: "Names, states and start times of failed units and of the services listed; no " +
			"descriptions or command lines",
		Argv: argv{
			"/bin/systemctl", "show", "--no-pager", "--state=failed",
			"--property=Id,LoadState,ActiveState,SubState,UnitFileState,Result,Where",
			"--property=ExecMainStartTimestampMonotonic", "*",
			"pve-cluster", "corosync", "pvedaemon", "pveproxy", "pvestatd", "pvescheduler",
			"pve-guests", "pve-ha-lrm", "networking", "proxmox-backup", "proxmox-backup-proxy",
			"chrony", "ntpsec", "ntp", "ntpd-rs", "openntpd", "systemd-timesyncd",
		},

		Role: PVE, OnPBS: true, Rights: Any, Effect: None, Since: 2,
		Limit: 10, Cap: mib, exits: zero,
		output: report,
	},
	{
		ID:      "time-sync",
		Why:     "Time synchronisation",
		Reveals: "The NTP server in use and the clock offset, from chronyd's read-only port",
		Argv: argv{
			"/usr/bin/chronyc", "-n", "-c", "-h", "127.0.0.1", "tracking",
		},

		Role: PVE, OnPBS: true, Rights: Any, Effect: None, Since: 2,
		Limit: 15, Cap: 64 * kib, exits: search,
		output: report,
	},
	{
		ID:      "package-states",
		Why:     "Broken packages, bootloader and microcode",
		Reveals: "Names, versions and states of all packages",
		Argv: argv{
			"/usr/bin/dpkg-query", "-W", "-f", packageFormat,
		},

		Role: PVE, OnPBS: true, Rights: Any, Effect: None, Since: 2,
		Limit: 10, Cap: 4 * mib, exits: zero,
		output: report,
	},
	{
		ID:  "node-sensors",
		Why: "CPU temperature, ECC and ext4 errors, boot mode",
		Reveals: "Those figures, the host name, boot partition IDs and the names of mapped " +
			"volumes; disk sensors are not read",
		Argv: argv{
			"/bin/grep", "-rsH", "-m1", "--include=temp1_input", "--include=temp1_crit",
			"--include=package_throttle_total_time_ms", "--include=[cu]e_count",
			"--include=errors_count", "--include=name", "--include=backing_file",
			"--include=fw_platform_size", "--include=proxmox-boot-uuids", "--include=hostname",
			"--exclude-dir=csrow*", "--exclude-dir=mq", "--exclude-dir=queue", ".",
			"/sys/devices/platform/coretemp.0/hwmon", "/sys/devices/platform/coretemp.1/hwmon",
			"/sys/bus/pci/drivers/k10temp/0000:00:18.3/hwmon",
			"/sys/devices/system/cpu/cpu0/thermal_throttle", "/sys/devices/system/edac/mc",
			"/sys/fs/ext4", "/sys/devices/virtual/block", "/sys/firmware/efi/fw_platform_size",
			"/etc/kernel/proxmox-boot-uuids", "/proc/sys/kernel/hostname",
		},

		Role: PVE, OnPBS: true, Rights: Any, Effect: None, Since: 2,
		Limit: 10, Cap: mib, exits: files,
		output: wholeFiles,
	},
	{
		ID:  "node-config",
		Why: "Name resolution, uplinks, fstab, APT suites and DKMS",
		Reveals: "/etc/hosts entries, bridge ports, mount points, Debian code names, CPU " +
			"vendor and module names; no URLs, mount sources or credentials",
		Argv: argv{
			"/bin/grep", "-rasHnoP", "-m500", "--include=hosts", "--include=interfaces",
			"--include=fstab", "--include=*.list", "--include=*.sources", "--include=cpuinfo",
			"--include=modules", "--include=modules.dep", "--exclude-dir=kernel",
			hostConfigPattern, "/etc/hosts", "/etc/network/interfaces", "/etc/fstab",
			"/etc/apt/sources.list", "/etc/apt/sources.list.d", "/proc/cpuinfo",
			"/proc/modules", "/usr/lib/modules",
		},

		Role: PVE, OnPBS: true, Rights: Any, Effect: Reads, Since: 2,
		Limit: 10, Cap: mib, exits: files, after: noNodeAutomount,
		output: filteredFiles,
	},
	{
		// A task's log has mode 0640 and belongs to www-data:root, so the group cannot read it.
		ID:  "task-log-errors",
		Why: "Why a task failed",
		Reveals: "Task IDs and the error phrases in taskfailures.go, some of which name a " +
			"node, storage, volume, dataset, interface, directory or device",
		Argv: argv{
			"/usr/bin/prlimit", "--as=268435456",
			"/bin/grep", "-rsaoP", "-m20", "--include=UPID:*", "--exclude=*:vzdump:*",
			"--exclude=*proxy:*", "--exclude=*shell:*",
			taskFailurePattern, "/var/log/pve/tasks",
		},

		Role: PVE, Rights: Root, Effect: None, Since: 3,
		Limit: 15, Cap: 4 * mib, exits: files,
		output: filteredFiles,
	},
	{
		ID:  "node-logs",
		Why: "DNS outages, a blank web interface, failed installations and key quotas",
		Reveals: "DNS servers; times and results of template index downloads and web interface " +
			"starts; known installation errors with their hooks and files; key counts per " +
			"user ID; no client addresses",
		Argv: argv{
			"/bin/grep", "-asHoP", hostLogsPattern, "/etc/resolv.conf", "/var/log/pveam.log",
			"/var/log/pveproxy/access.log", "/var/log/apt/term.log", "/proc/key-users",
			"/etc/default/grub.d/installer.cfg",
		},

		Role: PVE, Rights: Root, Effect: Reads, Since: 2,
		Limit: 10, Cap: 4 * mib, exits: files, after: noNodeAutomount,
		output: filteredFiles,
	},
	{
		ID:      "mail-queue",
		Why:     "Undelivered mail",
		Reveals: "Queue IDs, creation times and status codes; no addresses or content",
		Argv: argv{
			"/bin/grep", "-rsaoE", "-m1", mailQueuePattern,
			"/var/spool/postfix/defer", "/var/spool/postfix/deferred",
		},

		Role: PVE, OnPBS: true, Rights: Root, Effect: Reads, Since: 2,
		Limit: 10, Cap: 4 * mib, exits: files, after: noNodeAutomount,
		output: filteredFiles,
	},
	{
		ID:      "web-files",
		Why:     "Missing or empty files of the web interface",
		Reveals: "The sizes of these files; no contents",
		Argv: argv{
			"/usr/bin/stat", "--format=%s:%n", "/usr/share",
			"/usr/share/pve-manager/index.html.tpl", "/usr/share/pve-manager/js/pvemanagerlib.js",
			"/usr/share/javascript/proxmox-widget-toolkit/proxmoxlib.js",
			"/usr/share/javascript/extjs/ext-all.js",
		},

		Role: PVE, Rights: Any, Effect: None, Since: 2,
		Limit: 10, Cap: 64 * kib, exits: missing,
		output: report,
	},
	{
		ID:      "package-files",
		Why:     "Proxmox files that differ from their package",
		Reveals: "Paths of changed and missing files of these packages; no contents",
		Argv: argv{
			"/usr/bin/dpkg", "--verify", "pve-manager", "proxmox-widget-toolkit", "pve-cluster",
			"pve-container", "qemu-server", "libpve-access-control", "libpve-common-perl",
			"libpve-http-server-perl", "libpve-storage-perl",
		},

		Role: PVE, Rights: Any, Effect: Reads, Since: 2,
		Limit: 20, Cap: mib, exits: search, after: noNodeAutomount,
		output: report,
	},
	{
		ID:      "root-usage",
		Why:     "What fills a full root filesystem",
		Reveals: "Paths and sizes of files and directories of 200 MiB or more, four levels deep",
		Argv: argv{
			"/usr/bin/du", "--one-file-system", "--max-depth=4", "--all", "--block-size=1",
			"--threshold=200M", "/",
		},

		Role: PVE, OnPBS: true, Rights: Root, Effect: Reads, Since: 2,
		Limit: 15, Cap: mib, exits: search, after: noNodeAutomount,
		output: report,
	},
	{
		ID:      "root-inodes",
		Why:     "What uses up the inodes of the root filesystem",
		Reveals: "Paths of directories with 20,000 files or more, four levels deep",
		Argv: argv{
			"/usr/bin/du", "--one-file-system", "--max-depth=4", "--inodes", "--threshold=20000", "/",
		},

		Role: PVE, OnPBS: true, Rights: Root, Effect: Reads, Since: 2,
		Limit: 15, Cap: mib, exits: search, after: noNodeAutomount,
		output: report,
	},
	{
		ID:      "cpu-model",
		Why:     "CPUs with a known cause of crashes",
		Reveals: "The CPU's family and model number",
		Argv:    argv{"/bin/grep", "-m2", "-E", `^(cpu family|model)\s*:`, "/proc/cpuinfo"},

		Role: PVE, OnPBS: true, Rights: Any, Effect: None, Since: 2,
		Limit: 5, Cap: kib, exits: search,
		output: filteredFiles,
	},
	{
		ID:      "cpu-die",
		Why:     "The temperature of AMD CPUs whose first sensor has an offset",
		Reveals: "That temperature",
		Argv: argv{
			"/bin/grep", "-rsH", "-m1", "--include=temp2_input", ".",
			"/sys/bus/pci/drivers/k10temp/0000:00:18.3/hwmon",
		},

		Role: PVE, OnPBS: true, Rights: Any, Effect: None, Since: 3,
		Limit: 5, Cap: kib, exits: files,
		output: wholeFiles,
	},
	{
		// Reading a disk's sensor can reset its spin-down timer (drivetemp) or end a power-saving
		// state (NVMe). grep -r follows no symlink, and the exclusions keep it out of the buses
		// that ARM boards, iSCSI and USB/IP attach below /sys/devices/platform.
		ID:      "board-sensors",
		Why:     "Temperatures, fans and power draw",
		Reveals: "Names and readings of CPU, mainboard and ACPI sensors; none of a disk or GPU",
		Argv: argv{
			"/bin/grep", "-rsHE", "-m1", "--include=name", "--include=temp*_input",
			"--include=temp*_label", "--include=fan*_input", "--include=fan*_label",
			"--include=power[0-9]_input", "--include=power[0-9]_average",
			"--exclude-dir=pci[0-9]*:??", "--exclude-dir=host[0-9]*", "--exclude-dir=usb[0-9]*",
			"--exclude-dir=nvme", "--exclude-dir=*gpu*", sensorPattern,
			"/sys/devices/platform", "/sys/devices/virtual/thermal", "/sys/devices/virtual/hwmon",
			"/sys/bus/acpi/devices/ACPI000D:00",
		},

		Role: PVE, Rights: Any, Effect: None, Since: 3,
		Limit: 10, Cap: mib, exits: files,
		output: filteredFiles,
	},
	{
		// The exclusion admits only PCI addresses and hwmon directories. Intel's drivers are absent,
		// because they wake the GPU for each read; so does amdgpu on an older kernel.
		ID:      "gpu-sensors",
		Why:     "GPU load, temperature, fan and power draw",
		Reveals: "PCI addresses and readings of GPUs that are awake and use amdgpu or nouveau",
		Argv: argv{
			"/bin/grep", "-RsHE", "-m1", "--include=gpu_busy_percent", "--include=temp1_input",
			"--include=fan1_input", "--include=power1_input", "--include=power1_average",
			"--exclude-dir=[!0-9h]*[!/]", sensorPattern,
			"/sys/bus/pci/drivers/amdgpu/", "/sys/bus/pci/drivers/nouveau/",
		},

		Role: PVE, Rights: Any, Effect: None, Since: 3,
		Limit: 10, Cap: 64 * kib, exits: files, after: gpusStayAsleep,
		output: filteredFiles,
	},
	{
		ID:      "modeset-options",
		Why:     "GPU drivers that are turned off on purpose",
		Reveals: "The kernel options nomodeset and DRIVER.modeset=0; no others",
		Argv:    argv{"/bin/grep", "-soP", `(?<!\S)(nomodeset|\w+\.modeset=0)(?!\S)`, "/proc/cmdline"},

		Role: PVE, OnPBS: true, Rights: Any, Effect: None, Since: 3,
		Limit: 5, Cap: kib, exits: files,
		output: filteredFiles,
	},
	{
		ID:      "ptp-units",
		Why:     "Time synchronisation by PTP",
		Reveals: "The states of the services listed",
		Argv: argv{
			"/bin/systemctl", "show", "--no-pager",
			"--property=Id,LoadState,ActiveState,SubState,UnitFileState,Result",
			"timemaster", "phc2sys*", "ptp4l*", "ptpd",
		},

		Role: PVE, Rights: Any, Effect: None, Since: 3,
		Limit: 10, Cap: 64 * kib, exits: zero,
		output: report,
	},
}
