package allowlist

// Guests, inspected from the node. Commands that take a {pid} also name the VMID, so
// that it appears in the audit log.
var guestCommands = []Form{
	{
		ID:  "guest-configs",
		Why: "Configuration of all guests",
		Reveals: "Whole lines for hardware, disks, networks and tags. Of lxc.mount.entry, the " +
			"source, target and type, unless the source is a URL or has a password or KEY=VALUE. " +
			"Of notes and options that can hold secrets: only the option name, and any volume " +
			"names and IPv4 addresses",
		Argv: argv{
			"/bin/grep", "-rasoE", "--include=[1-9]*.conf", "--exclude-dir=priv",
			"--exclude-dir=openvz", keysPattern,
			"/etc/pve/nodes",
		},

		Role: PVE, Rights: WWWData, Effect: None,
		Limit: 20, Cap: 32 * mib, exits: files,
		output: filteredFiles,
	},
	{
		ID:      "lxc-config",
		Why:     "Configuration of one container, even on an offline node",
		Reveals: "Same as guest-configs, for one container",
		Argv: argv{
			"/bin/grep", "-asoE", keysPattern,
			"/etc/pve/nodes/{node}/lxc/{vmid}.conf",
		},

		Role: PVE, Rights: WWWData, Effect: None,
		Limit: 10, Cap: mib, exits: search,
		output: filteredFiles, variantOf: "guest-configs",
	},
	{
		ID:      "qemu-config",
		Why:     "Configuration of one VM, even on an offline node",
		Reveals: "Same as guest-configs, for one VM",
		Argv: argv{
			"/bin/grep", "-asoE", keysPattern,
			"/etc/pve/nodes/{node}/qemu-server/{vmid}.conf",
		},

		Role: PVE, Rights: WWWData, Effect: None,
		Limit: 10, Cap: mib, exits: search,
		output: filteredFiles, variantOf: "guest-configs",
	},
	{
		ID:      "lxc-cgroup",
		Why:     "Memory usage, OOM kills and throttling of a container",
		Reveals: "Memory and CPU counters",
		Argv: argv{
			"/usr/bin/tail", "-v", "-n", "+1",
			"/sys/fs/cgroup/lxc/{vmid}/memory.current",
			"/sys/fs/cgroup/lxc/{vmid}/memory.max",
			"/sys/fs/cgroup/lxc/{vmid}/memory.stat",
			"/sys/fs/cgroup/lxc/{vmid}/memory.events",
			"/sys/fs/cgroup/lxc/{vmid}/memory.swap.current",
			"/sys/fs/cgroup/lxc/{vmid}/cpu.stat",
			"/sys/fs/cgroup/lxc/{vmid}/cpu.pressure",
			"/sys/fs/cgroup/lxc/{vmid}/io.pressure",
			"/sys/fs/cgroup/lxc/{vmid}/memory.pressure",
		},

		Role: PVE, Rights: Any, Effect: None,
		Limit: 10, Cap: mib, exits: missing,
		output: wholeFiles,
	},
	{
		ID:      "qemu-cgroup",
		Why:     "Host memory usage and OOM kills of a VM",
		Reveals: "Memory and CPU counters",
		Argv: argv{
			"/usr/bin/tail", "-v", "-n", "+1",
			"/sys/fs/cgroup/qemu.slice/{vmid}.scope/memory.current",
			"/sys/fs/cgroup/qemu.slice/{vmid}.scope/memory.max",
			"/sys/fs/cgroup/qemu.slice/{vmid}.scope/memory.stat",
			"/sys/fs/cgroup/qemu.slice/{vmid}.scope/memory.events",
			"/sys/fs/cgroup/qemu.slice/{vmid}.scope/memory.swap.current",
			"/sys/fs/cgroup/qemu.slice/{vmid}.scope/cpu.stat",
			"/sys/fs/cgroup/qemu.slice/{vmid}.scope/cpu.pressure",
			"/sys/fs/cgroup/qemu.slice/{vmid}.scope/io.pressure",
			"/sys/fs/cgroup/qemu.slice/{vmid}.scope/memory.pressure",
		},

		Role: PVE, Rights: Any, Effect: None,
		Limit: 10, Cap: mib, exits: missing,
		output: wholeFiles, variantOf: "lxc-cgroup",
	},
	{
		ID:      "cgroups",
		Why:     "Resource shortages of all guests",
		Reveals: "OOM kill counts, pressure and CPU throttling of each guest",
		Argv: argv{
			"/bin/grep", "-rsoE", "--include=memory.events", "--include=cpu.stat",
			"--include=*.pressure", "--exclude-dir=ns", cgroupsPattern,
			"/sys/fs/cgroup/lxc", "/sys/fs/cgroup/qemu.slice",
		},

		Role: PVE, Rights: Any, Effect: None,
		Limit: 10, Cap: mib, exits: files,
		output: filteredFiles,
	},
	{
		ID:      "lxc-services",
		Why:     "Running container runtimes, without starting one",
		Reveals: "Cgroups of container processes, and which of them are dockerd or init",
		Argv: argv{
			"/bin/grep", "-rasoE", "-m1", "--include=comm", "--include=cgroup",
			"--include=status", "--exclude-dir=[a-oq-z]*", lxcServicesPattern,
			"/proc",
		},

		Role: PVE, Rights: Any, Effect: None,
		Limit: 10, Cap: 8 * mib, exits: files,
		output: filteredFiles,
	},
	{
		ID:  "guest-processes",
		Why: "Which guests run at this moment, and since when",
		Reveals: "Process IDs of each guest; start times and counters of QEMU, lxc-start and " +
			"pmxcfs; the node's uptime; when VMs were paused or resumed",
		Argv: argv{
			"/bin/grep", "-rasoP", "--include=stat", "--include=cgroup", "--include=uptime",
			"--include=active", "--exclude-dir=[a-oq-z]*", guestProcessesPattern,
			"/proc", "/var/log/pve/tasks/active",
		},

		Role: PVE, Rights: Any, Effect: None, Since: 12,
		Limit: 5, Cap: 8 * mib, exits: files,
		output: filteredFiles,
	},
	{
		ID:      "lxc-list",
		Why:     "Container states when pvestatd is down and /proc hides the guests",
		Reveals: "Container names and states",
		Argv:    argv{"/usr/sbin/pct", "list"},

		Role: PVE, Rights: Root, Effect: None,
		Limit: 20, Cap: mib, exits: zero,
		output: report,
	},
	{
		ID:      "qemu-list",
		Why:     "VM states when pvestatd is down and /proc hides the guests",
		Reveals: "VM names and states",
		Argv:    argv{"/usr/sbin/qm", "list"},

		Role: PVE, Rights: Root, Effect: None,
		Limit: 20, Cap: mib, exits: zero,
		output: report, variantOf: "lxc-list",
	},
	{
		ID:      "lxc-status",
		Why:     "Detailed container status",
		Reveals: "Current state and usage",
		Argv: argv{
			"/usr/bin/pvesh", "--noproxy", "get",
			"/nodes/{node}/lxc/{vmid}/status/current", "--output-format", "json",
		},

		Role: PVE, Rights: Root, Effect: None,
		Limit: 20, Cap: mib, exits: zero,
		output: report,
	},
	{
		ID:      "qemu-status",
		Why:     "Detailed VM status",
		Reveals: "Current state and usage",
		Argv: argv{
			"/usr/bin/pvesh", "--noproxy", "get",
			"/nodes/{node}/qemu/{vmid}/status/current", "--output-format", "json",
		},

		Role: PVE, Rights: Root, Effect: None,
		Limit: 20, Cap: mib, exits: zero,
		output: report, variantOf: "lxc-status",
	},
	{
		ID:      "lxc-mount-tables",
		Why:     "Shares, automounts, mounted files, read-only filesystems and frozen containers",
		Reveals: "Mount points, their types and file server addresses; no sources",
		Argv: argv{
			"/bin/grep", "-rasnoE", "--include=mounts", "--include=cgroup.events",
			"--exclude-dir=ns", guestStatePattern,
			"/sys/fs/cgroup/lxc", "/proc/{init}/mounts",
		},

		Role: PVE, Rights: Any, Effect: None, Since: 2,
		Limit: 10, Cap: 4 * mib, exits: files,
		output: filteredFiles,
	},
	{
		// The first -printf prints nothing, but makes find stat each entry: its directory has the
		// type of the file below a mount. An automount has the size 0, and is not entered.
		ID:  "lxc-file-types",
		Why: "Devices and FIFOs that a container has mounted over a file, which must not be opened",
		Reveals: "Names of the directories and special files in /, /etc, /opt, /root and the " +
			"directories of proxies and DHCP servers; no regular files",
		Argv: argv{
			"/usr/bin/find", "/proc/{init}/root/", "-maxdepth", "8", "-regextype", "posix-extended",
			"-printf", "%.0s", "-type", "f", "-o", "-type", "l",
			"-o", "-type", "d", "-not", "-size", "0", "-regex", filteredDirectories,
			"-not", "-path", "/proc/*/root/*/*/*/*/*/*/*/*", "-printf", `%p:entered\0`,
			"-o", "-printf", `%p:%y\0`, "-prune",
		},

		Role: PVE, Rights: Root, Effect: Reads, Since: 14,
		Limit: 5, Cap: mib, exits: search,
		output: report,
	},
	{
		// grep -r follows no symlink below its operand and skips devices and FIFOs, unless they are
		// mounted over a file; see mountedfiles.go. The exclusions admit only directories named etc.
		// prlimit stops a file with an endless line from exhausting the node's memory.
		ID:      "lxc-system-files",
		Why:     "Expected shares and OS releases of containers",
		Reveals: "Mount points and types in fstab; distribution and version",
		Argv: argv{
			"/usr/bin/prlimit", "--as=268435456",
			"/bin/grep", "-rasnoE", "-m500", "--include=fstab", "--include=os-release",
			"--include=lsb-release", "--include=alpine-release", "--include=debian_version",
			"--exclude-dir=*[!c/]", "--exclude-dir=*[!t]c", "--exclude-dir=*[!e]tc",
			"--exclude-dir=?*etc", "--exclude-dir=c", "--exclude-dir=tc",
			guestSystemPattern, "/proc/{init}/root/",
		},

		Role: PVE, Rights: Root, Effect: Reads, Since: 2,
		Limit: 10, Cap: 4 * mib, exits: files,
		output: filteredFiles,
	},
	{
		// find follows no symlink below its operand, and enters only the listed directories.
		ID:      "lxc-unit-links",
		Why:     "Containers in which a service may have failed",
		Reveals: "Names of installed, enabled and active services, and when their states changed",
		Argv: argv{
			"/usr/bin/find", "/proc/{init}/root/", "-maxdepth", "5", "-regextype", "posix-extended",
			"-type", "l", "-regex", unitLinkPattern, "-printf", `%Ts:%p\n`,
			"-o", "-regex", openRCStatePattern, "-printf", `%Ts:%p\n`, "-prune",
			"-o", "-regex", unitDirectoryPattern, "-o", "-regex", openRCDirectoryPattern, "-o", "-prune",
		},

		Role: PVE, Rights: Root, Effect: Reads, Since: 2,
		Limit: 10, Cap: 4 * mib, exits: search,
		output: report,
	},
	{
		// The path ends at the kernel's own link, so no part of it is the container's to replace.
		ID:      "lxc-root-inodes",
		Why:     "Inode usage of a container, without entering it",
		Reveals: "Total and free inodes of the root filesystem",
		Argv:    argv{"/usr/bin/stat", "--file-system", "--format=%c %d", "/proc/{init}/root/"},

		Role: PVE, Rights: Root, Effect: Sizes, Since: 4,
		Limit: 5, Cap: 64 * kib, exits: zero,
		output: report, variantOf: "lxc-df-inodes",
	},
	{
		ID:      "node-devices",
		Why:     "Passthrough devices that are missing",
		Reveals: "Names in /dev, which include serial numbers and labels; PCI addresses and groups",
		Argv: argv{
			"/usr/bin/find", "/dev", "/sys/bus/pci/devices", "/sys/kernel/iommu_groups",
			"-maxdepth", "4", "-xdev",
		},

		Role: PVE, Rights: Any, Effect: None, Since: 2,
		Limit: 10, Cap: 2 * mib, exits: search,
		output: report,
	},
	{
		// The entries are the kernel's own symlinks. Only those of devices are followed.
		ID:      "node-hardware",
		Why:     "Connected USB devices and the CPU architecture",
		Reveals: "Port, vendor ID and product ID of USB devices; no serial numbers",
		Argv: argv{
			"/bin/grep", "-RsoE", "--include=uevent", "--include=arch",
			"--exclude-dir=*[!0-9/]", "--exclude-dir=*:*", "--exclude-dir=*port*[0-9]",
			hardwarePattern, "/proc/sys/kernel/arch", "/sys/bus/usb/devices/",
		},

		Role: PVE, Rights: Any, Effect: None, Since: 2,
		Limit: 10, Cap: mib, exits: files,
		output: filteredFiles,
	},
	{
		ID:      "node-pci",
		Why:     "What a passed-through PCI address refers to",
		Reveals: "Classes, IDs and drivers of devices, and their interfaces and disks",
		Argv: argv{
			"/bin/grep", "-rsoE", "--include=uevent", "--exclude-dir=virtual",
			"--exclude-dir=system", "--exclude-dir=LNXSYSTM*", "--exclude-dir=power*",
			pciPattern, "/sys/devices",
		},

		Role: PVE, Rights: Any, Effect: None, Since: 2,
		Limit: 10, Cap: 2 * mib, exits: files,
		output: filteredFiles,
	},
	{
		// Unlike find, ls shows whether a file has an ACL.
		ID:      "node-device-modes",
		Why:     "Numbers and permissions of passthrough devices",
		Reveals: "Names in /dev, with their owners, modes and device numbers",
		Argv: argv{
			"/bin/ls", "-lnRb", "--time-style=+%s", "--ignore=shm", "--ignore=pts",
			"--ignore=mqueue", "--ignore=hugepages", "--ignore=disk", "--ignore=char",
			"--ignore=block", "/dev",
		},

		Role: PVE, Rights: Any, Effect: None, Since: 2,
		Limit: 10, Cap: 2 * mib, exits: search,
		output: report,
	},
	{
		ID:  "node-access",
		Why: "Whether applications can use their devices and bind mounts",
		Reveals: "State and process, user and group IDs of the programs in devicepatterns.go; " +
			"the NVIDIA driver version; mount points with noacl, noperm or multiuser",
		Argv: argv{
			"/bin/grep", "-rzasoP", "--include=status", "--include=version", "--include=mtab",
			"--exclude-dir=[a-oq-z]*", accessPattern,
			"/proc", "/sys/module/nvidia/version", "/etc/mtab",
		},

		Role: PVE, Rights: Any, Effect: None, Since: 2,
		Limit: 10, Cap: mib, exits: files,
		output: filteredFiles,
	},
	// find follows no symlink below its operand, so a container cannot redirect these two.
	{
		ID:      "lxc-devices",
		Why:     "Devices as a container sees them",
		Reveals: "Owners, modes, numbers and link targets of known devices; the NVIDIA version",
		Argv: argv{
			"/usr/bin/find", "/proc/{pid}/root/", "/sys/fs/cgroup/lxc/{vmid}/cgroup.type",
			"-maxdepth", "6", "-regextype", "posix-extended",
			"-regex", containerDevicesPattern, "-printf", "%U:%G:", "-ls",
			"-o", "-regex", containerDeviceParents, "-o", "-prune",
		},

		Role: PVE, Rights: Root, Effect: Reads, Since: 2,
		Limit: 10, Cap: mib, exits: missing,
		output: report,
	},
	{
		// -xdev stops at each mount point, so no bind mount or automount is entered.
		ID:      "lxc-foreign-directories",
		Why:     "Bind mounts that an unprivileged container cannot use",
		Reveals: "Path, owner and mode of the topmost directories that belong to users of the node",
		Argv: argv{
			"/usr/bin/find", "/proc/{pid}/root/", "/sys/fs/cgroup/lxc/{vmid}/cgroup.type",
			"-maxdepth", "4", "-xdev", "-regextype", "posix-extended",
			"-regex", containerSystemDirectories, "-prune",
			"-o", "-type", "d", "-uid", "-100000", "-printf", `%m:%U:%G:%n:/%P\0`, "-prune",
		},

		Role: PVE, Rights: Root, Effect: Reads, Since: 2,
		Limit: 10, Cap: mib, exits: missing,
		output: report,
	},
	{
		ID:      "qemu-agent-log",
		Why:     "Whether an unresponsive guest agent used to work",
		Reveals: "Which VMs' last backup reached the guest agent",
		Argv: argv{
			"/bin/grep", "-rsl", "--include=qemu-*.log", "INFO: issuing guest-agent",
			"/var/log/vzdump",
		},

		Role: PVE, Rights: Any, Effect: Reads, Since: 2,
		Limit: 10, Cap: mib, exits: files, after: noNodeAutomount,
		output: filteredFiles,
	},
	{
		ID:      "lxc-mountinfo",
		Why:     "The disks behind a container's Docker volumes",
		Reveals: "Mount points inside the container and their root paths; no sources or options",
		Argv: argv{
			"/bin/grep", "-hsoE", mountInfoPattern,
			"/proc/{pid}/mountinfo", "/sys/fs/cgroup/lxc/{vmid}/cgroup.type",
		},

		Role: PVE, Rights: Root, Effect: None, Since: 2,
		Limit: 5, Cap: mib, exits: files,
		output: filteredFiles,
	},
	{
		// The PIDs are those of one Docker container in each LXC container.
		ID:      "lxc-docker-roots",
		Why:     "Docker's vfs storage driver",
		Reveals: "Whether a process's root is a vfs directory, and its device number; no paths",
		Argv: argv{
			"/bin/grep", "-HsoP", "-m1", dockerRootPattern, "/proc/{init}/mountinfo",
		},

		Role: PVE, Rights: Any, Effect: None, Since: 2,
		Limit: 5, Cap: 64 * kib, exits: files,
		output: filteredFiles,
	},
	{
		// find follows no symlink below its operand, enters only the listed directories, and stops
		// at each mount point. %H is the operand, so no name from a container is printed.
		ID:      "lxc-runtime-traces",
		Why:     "Containers in which a runtime may be installed",
		Reveals: "Whether a file is named after Docker or Podman; the devices of some system directories",
		Argv: argv{
			"/usr/bin/find", "/proc/{init}/root/", "-maxdepth", "4", "-xdev",
			"-regextype", "posix-extended",
			"-name", "*ocker*", "-printf", `trace %H\n`, "-prune",
			"-o", "-name", "podman*", "-printf", `trace %H\n`, "-prune",
			"-o", "-name", "containers", "-printf", `trace %H\n`, "-prune",
			"-o", "-name", "ContainerManager", "-printf", `trace %H\n`, "-prune",
			"-o", "-type", "f",
			"-o", "-regex", programDirectoryPattern, "-printf", `%y%D %p\n`, "-o", "-prune",
		},

		Role: PVE, Rights: Root, Effect: Peeks, Since: 13,
		Limit: 5, Cap: mib, exits: search,
		output: report,
	},
	{
		ID:      "lxc-programs",
		Why:     "Installed but stopped runtimes in a container",
		Reveals: "Which of these Docker and Podman paths exist",
		Argv: argv{
			"/usr/bin/stat", "--format=%h:%n",
			"/proc/{pid}/root/usr/bin/dockerd", "/proc/{pid}/root/usr/sbin/dockerd",
			"/proc/{pid}/root/usr/local/bin/dockerd",
			"/proc/{pid}/root/etc/systemd/system/docker.service",
			"/proc/{pid}/root/etc/init.d/docker", "/proc/{pid}/root/var/snap/docker",
			"/proc/{pid}/root/var/packages/ContainerManager",
			"/proc/{pid}/root/var/packages/Docker", "/proc/{pid}/root/usr/bin/podman",
			"/proc/{pid}/root/usr/local/bin/podman", "/proc/{pid}/root/run/docker.sock",
			"/proc/{pid}/root/etc/docker/daemon.json", "/proc/{pid}/root/var/lib/docker",
			"/proc/{pid}/root/var/lib/docker/containers",
			"/proc/{pid}/root/var/lib/containers/storage", "/proc/{pid}/root/etc",
			"/sys/fs/cgroup/lxc/{vmid}",
		},

		Role: PVE, Rights: Root, Effect: Peeks,
		Limit: 5, Cap: 64 * kib, exits: missing, after: noContainerAutomount,
		output: report,
	},
}
