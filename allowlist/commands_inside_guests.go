package allowlist

// Inside a guest, through lxc-attach or the guest agent. No shell is involved. Container
// runtimes get only ps, inspect and version, each with a fixed template.
var insideGuestCommands = []Form{
	{
		ID:      "lxc-interfaces",
		Why:     "IP addresses of a container",
		Reveals: "Addresses inside the container",
		Argv: argv{
			"/usr/bin/pvesh", "--noproxy", "get",
			"/nodes/{node}/lxc/{vmid}/interfaces", "--output-format", "json",
		},

		Role: PVE, Rights: Root, Effect: Enters,
		Limit: 20, Cap: mib, exits: zero,
		output: report,
	},
	{
		ID:      "qemu-interfaces",
		Why:     "IP addresses of a VM",
		Reveals: "Addresses inside the VM",
		Argv: argv{
			"/usr/bin/pvesh", "--noproxy", "get",
			"/nodes/{node}/qemu/{vmid}/agent/network-get-interfaces", "--output-format",
			"json",
		},

		Role: PVE, Rights: Root, Effect: Agent,
		Limit: 25, Cap: mib, exits: zero,
		output: report, variantOf: "lxc-interfaces",
	},
	{
		ID:      "qemu-filesystems",
		Why:     "Filesystem usage in a VM",
		Reveals: "Filesystems inside the VM",
		Argv: argv{
			"/usr/bin/pvesh", "--noproxy", "get",
			"/nodes/{node}/qemu/{vmid}/agent/get-fsinfo", "--output-format", "json",
		},

		Role: PVE, Rights: Root, Effect: Agent,
		Limit: 25, Cap: mib, exits: zero,
		output: report,
	},
	{
		// The Linux agent leaves out filesystems without a block device, such as ZFS.
		ID:      "qemu-df",
		Why:     "Filesystem usage in a VM, including ZFS",
		Reveals: "Device or dataset, mount point and usage of local filesystems",
		Argv: argv{
			"/usr/sbin/qm", "guest", "exec", "{vmid}", "--timeout", "10", "--", "timeout", "8",
			"df", "--local", "--block-size=1", "--output=source,fstype,used,avail,target",
			"--type=ext4", "--type=ext3", "--type=ext2", "--type=xfs", "--type=btrfs",
			"--type=bcachefs", "--type=f2fs", "--type=jfs", "--type=reiserfs", "--type=vfat",
			"--type=exfat", "--type=ntfs", "--type=ntfs3", "--type=fuseblk", "--type=zfs",
			"--type=tmpfs",
		},

		Role: PVE, Rights: Root, Effect: Agent, Since: 7,
		Limit: 25, Cap: 4 * mib, exits: zero,
		output: report, variantOf: "qemu-filesystems",
	},
	{
		ID:      "lxc-df",
		Why:     "Filesystem usage in a container",
		Reveals: "Mount points and their sources inside the container",
		Argv: argv{
			"/usr/bin/lxc-attach", "-n", "{vmid}", "--clear-env", "--",
			"timeout", "15", "df", "-P", "-k",
		},

		Role: PVE, Rights: Root, Effect: Enters,
		Limit: 15, Cap: mib, exits: search, after: noContainerAutomount,
		output: report,
	},
	{
		ID:      "lxc-docker-ps",
		Why:     "Docker containers in an LXC container",
		Reveals: "Containers, images, ports and Compose labels",
		Argv: argv{
			"/usr/bin/lxc-attach", "-n", "{vmid}", "--clear-env", "--",
			"docker", "--host", "unix:///var/run/docker.sock", "ps", "-a", "--no-trunc",
			"--format", psTemplate,
		},

		Role: PVE, Rights: Root, Effect: Enters,
		Limit: 20, Cap: 8 * mib, exits: zero, after: dockerInContainer,
		output: report,
	},
	{
		ID:  "lxc-docker-inspect",
		Why: "Docker container details",
		Reveals: "State, mounts, networks and Compose labels; which fixed phrases a start error " +
			"contains. No environment, command line, error text or other labels",
		Argv: argv{
			"/usr/bin/lxc-attach", "-n", "{vmid}", "--clear-env", "--",
			"docker", "--host", "unix:///var/run/docker.sock", "container", "inspect",
			"--format", inspectTemplate, "{container}",
		},

		Role: PVE, Rights: Root, Effect: Enters,
		Limit: 25, Cap: 8 * mib, exits: search, after: dockerInContainer,
		output: report,
	},
	{
		ID:      "lxc-docker-version",
		Why:     "Docker availability",
		Reveals: "Docker client and server versions",
		Argv: argv{
			"/usr/bin/lxc-attach", "-n", "{vmid}", "--clear-env", "--",
			"docker", "--host", "unix:///var/run/docker.sock", "version", "--format",
			versionTemplate,
		},

		Role: PVE, Rights: Root, Effect: Enters,
		Limit: 20, Cap: mib, exits: search, after: dockerInContainer,
		output: report,
	},
	{
		ID:      "lxc-podman-ps",
		Why:     "Podman containers in an LXC container",
		Reveals: "Same as lxc-docker-ps",
		Argv: argv{
			"/usr/bin/lxc-attach", "-n", "{vmid}", "--clear-env", "--",
			"podman", "ps", "-a", "--no-trunc", "--format", podmanPsTemplate,
		},

		Role: PVE, Rights: Root, Effect: EntersPodman,
		Limit: 20, Cap: 8 * mib, exits: zero, after: podmanInContainer,
		output: report, variantOf: "lxc-docker-ps",
	},
	{
		ID:      "lxc-podman-inspect",
		Why:     "Podman container details",
		Reveals: "Same as lxc-docker-inspect",
		Argv: argv{
			"/usr/bin/lxc-attach", "-n", "{vmid}", "--clear-env", "--",
			"podman", "container", "inspect", "--format", podmanInspectTemplate,
			"{container}",
		},

		Role: PVE, Rights: Root, Effect: EntersPodman,
		Limit: 25, Cap: 8 * mib, exits: podmanInspect, after: podmanInContainer,
		output: report, variantOf: "lxc-docker-inspect",
	},
	{
		ID:      "lxc-failed-units",
		Why:     "Failed services in a container",
		Reveals: "Names, states and exit codes of failed and running services; no command lines",
		Argv: argv{
			"/usr/bin/lxc-attach", "-n", "{vmid}", "--clear-env", "--",
			"systemctl", "show", "--no-pager", "--state=failed,activating,running",
			guestUnitProperties, "*.service",
		},

		Role: PVE, Rights: Root, Effect: Enters, Since: 2,
		Limit: 15, Cap: mib, exits: zero,
		output: report,
	},
	{
		ID:      "qemu-failed-units",
		Why:     "Failed services in a VM",
		Reveals: "Same as lxc-failed-units",
		Argv: argv{
			"/usr/sbin/qm", "guest", "exec", "{vmid}", "--timeout", "10", "--",
			"systemctl", "show", "--no-pager", "--state=failed,activating,running",
			guestUnitProperties, "*.service",
		},

		Role: PVE, Rights: Root, Effect: Agent, Since: 2,
		Limit: 25, Cap: mib, exits: zero,
		output: report, variantOf: "lxc-failed-units",
	},
	{
		ID:      "qemu-system-files",
		Why:     "Shares, read-only filesystems and OS release of a VM",
		Reveals: "Same as lxc-mount-tables and lxc-system-files",
		Argv: argv{
			"/usr/sbin/qm", "guest", "exec", "{vmid}", "--timeout", "10", "--",
			"grep", "-HnsoE", guestSystemPattern,
			"/proc/mounts", "/etc/fstab", "/etc/os-release",
		},

		Role: PVE, Rights: Root, Effect: Agent, Since: 2,
		Limit: 25, Cap: mib, exits: zero,
		output: filteredFiles,
	},
	{
		ID:      "lxc-df-inodes",
		Why:     "Inode usage in a container",
		Reveals: "Mount points and inode counts of ext4 and XFS filesystems",
		Argv: argv{
			"/usr/bin/lxc-attach", "-n", "{vmid}", "--clear-env", "--",
			"df", "--local", "--type=ext4", "--type=xfs", "--output=fstype,itotal,iused,target",
		},

		Role: PVE, Rights: Root, Effect: Enters, Since: 2,
		Limit: 15, Cap: mib, exits: zero,
		output: report,
	},
	{
		ID:      "qemu-df-inodes",
		Why:     "Inode usage in a VM",
		Reveals: "Same as lxc-df-inodes",
		Argv: argv{
			"/usr/sbin/qm", "guest", "exec", "{vmid}", "--timeout", "10", "--",
			"df", "--local", "--type=ext4", "--type=xfs", "--output=fstype,itotal,iused,target",
		},

		Role: PVE, Rights: Root, Effect: Agent, Since: 2,
		Limit: 25, Cap: mib, exits: zero,
		output: report, variantOf: "lxc-df-inodes",
	},
	{
		ID:      "qemu-routing-tables",
		Why:     "A VPN that captures the subnet of a VM",
		Reveals: "IPv4 addresses and routing tables",
		Argv: argv{
			"/usr/sbin/qm", "guest", "exec", "{vmid}", "--timeout", "10", "--",
			"grep", "-HsoE", "-m1000", routingTablesPattern,
			"/proc/1/net/route", "/proc/1/net/fib_trie",
		},

		Role: PVE, Rights: Root, Effect: Agent, Since: 2,
		Limit: 25, Cap: mib, exits: zero,
		output: filteredFiles,
	},
	// BusyBox's ip has no JSON output.
	{
		ID:      "lxc-route-rules",
		Why:     "Whether a VPN's routing table applies to a container's subnet",
		Reveals: "IPv4 policy routing rules",
		Argv: argv{
			"/usr/bin/lxc-attach", "-n", "{vmid}", "--clear-env", "--", "ip", "-4", "rule", "show",
		},

		Role: PVE, Rights: Root, Effect: Enters, Since: 2,
		Limit: 15, Cap: mib, exits: zero,
		output: report,
	},
	{
		ID:      "qemu-route-rules",
		Why:     "Whether a VPN's routing table applies to a VM's subnet",
		Reveals: "Same as lxc-route-rules",
		Argv: argv{
			"/usr/sbin/qm", "guest", "exec", "{vmid}", "--timeout", "10", "--",
			"ip", "-4", "rule", "show",
		},

		Role: PVE, Rights: Root, Effect: Agent, Since: 2,
		Limit: 25, Cap: mib, exits: zero,
		output: report, variantOf: "lxc-route-rules",
	},
	{
		ID:      "qemu-services",
		Why:     "Running container runtimes, without starting one",
		Reveals: "Same as host-services",
		Argv: argv{
			"/usr/sbin/qm", "guest", "exec", "{vmid}", "--timeout", "10", "--",
			"grep", "-rasoE", "--include=comm", "--include=cgroup", "--include=mtab",
			"--exclude-dir=[a-oq-z]*", servicesPattern,
			"/proc", "/proc/self/cgroup", "/etc/mtab",
		},

		Role: PVE, Rights: Root, Effect: Agent,
		Limit: 25, Cap: 16 * mib, exits: zero,
		output: filteredFiles, variantOf: "host-services",
	},
	{
		ID:      "qemu-overview",
		Why:     "Runtimes, mounts, OS release and OOM kills of a VM with many open files",
		Reveals: "Same as qemu-services and qemu-system-files; the number of OOM kills",
		Argv: argv{
			"/usr/sbin/qm", "guest", "exec", "{vmid}", "--timeout", "10", "--",
			"grep", "-rasnoE", "--include=comm", "--include=cgroup", "--include=vmstat",
			"--include=mtab", "--include=fstab", "--include=os-release",
			"--exclude-dir=[a-oq-z]*", vmOverviewPattern,
			"/proc", "/etc/mtab", "/etc/fstab", "/etc/os-release",
		},

		Role: PVE, Rights: Root, Effect: Agent, Since: 2,
		Limit: 25, Cap: 16 * mib, exits: zero,
		output: filteredFiles,
	},
	{
		ID:      "qemu-sockets",
		Why:     "Running container runtimes on BusyBox systems",
		Reveals: "Same as host-sockets",
		Argv: argv{
			"/usr/sbin/qm", "guest", "exec", "{vmid}", "--timeout", "10", "--",
			"grep", "-HsoE", socketsPattern,
			"/proc/1/stat", "/proc/net/unix", "/etc/mtab",
		},

		Role: PVE, Rights: Root, Effect: Agent,
		Limit: 25, Cap: mib, exits: zero,
		output: filteredFiles, variantOf: "host-sockets",
	},
	{
		ID:      "qemu-programs",
		Why:     "Installed but stopped runtimes in a VM",
		Reveals: "Same as lxc-programs",
		Argv: argv{
			"/usr/sbin/qm", "guest", "exec", "{vmid}", "--timeout", "10", "--",
			"stat", "-c", "%h:%n",
			"/usr/bin/dockerd", "/usr/sbin/dockerd", "/usr/local/bin/dockerd",
			"/etc/systemd/system/docker.service", "/etc/init.d/docker",
			"/var/snap/docker", "/var/packages/ContainerManager", "/var/packages/Docker",
			"/usr/bin/podman", "/usr/local/bin/podman", "/run/docker.sock",
			"/etc/docker/daemon.json", "/var/lib/docker", "/var/lib/docker/containers",
			"/var/lib/containers/storage", "/etc",
		},

		Role: PVE, Rights: Root, Effect: Agent,
		Limit: 25, Cap: mib, exits: zero, after: noVMAutomount,
		output: report, variantOf: "lxc-programs",
	},
	{
		ID:      "qemu-docker-ps",
		Why:     "Docker containers in a VM",
		Reveals: "Same as lxc-docker-ps",
		Argv: argv{
			"/usr/sbin/qm", "guest", "exec", "{vmid}", "--timeout", "10", "--",
			"docker", "--host", "unix:///var/run/docker.sock", "ps", "-a", "--no-trunc",
			"--format", psTemplate,
		},

		Role: PVE, Rights: Root, Effect: Agent,
		Limit: 25, Cap: 16 * mib, exits: zero, after: dockerInVM,
		output: report, variantOf: "lxc-docker-ps",
	},
	{
		ID:      "qemu-docker-inspect",
		Why:     "Docker container details",
		Reveals: "Same as lxc-docker-inspect",
		Argv: argv{
			"/usr/sbin/qm", "guest", "exec", "{vmid}", "--timeout", "10", "--",
			"docker", "--host", "unix:///var/run/docker.sock", "container", "inspect",
			"--format", inspectTemplate, "{container}",
		},

		Role: PVE, Rights: Root, Effect: Agent,
		Limit: 25, Cap: 16 * mib, exits: zero, after: dockerInVM,
		output: report, variantOf: "lxc-docker-inspect",
	},
	{
		ID:      "qemu-podman-ps",
		Why:     "Podman containers in a VM",
		Reveals: "Same as lxc-docker-ps",
		Argv: argv{
			"/usr/sbin/qm", "guest", "exec", "{vmid}", "--timeout", "10", "--",
			"podman", "ps", "-a", "--no-trunc", "--format", podmanPsTemplate,
		},

		Role: PVE, Rights: Root, Effect: AgentPodman,
		Limit: 25, Cap: 16 * mib, exits: zero, after: podmanInVM,
		output: report, variantOf: "lxc-docker-ps",
	},
	{
		ID:      "qemu-podman-inspect",
		Why:     "Podman container details",
		Reveals: "Same as lxc-docker-inspect",
		Argv: argv{
			"/usr/sbin/qm", "guest", "exec", "{vmid}", "--timeout", "10", "--",
			"podman", "container", "inspect", "--format", podmanInspectTemplate,
			"{container}",
		},

		Role: PVE, Rights: Root, Effect: AgentPodman,
		Limit: 25, Cap: 16 * mib, exits: zero, after: podmanInVM,
		output: report, variantOf: "lxc-docker-inspect",
	},
	{
		// As lxc-system-files, but the exclusions admit only directories named usr or lib.
		ID:      "lxc-os-release",
		Why:     "The OS release of a container whose /etc/os-release is a symlink",
		Reveals: "Distribution and version",
		Argv: argv{
			"/usr/bin/prlimit", "--as=268435456",
			"/bin/grep", "-rasnoE", "-m2", "--include=os-release",
			"--exclude-dir=*[!rb/]", "--exclude-dir=*[!s]r", "--exclude-dir=*[!u]sr", "--exclude-dir=?*usr",
			"--exclude-dir=*[!i]b", "--exclude-dir=*[!l]ib", "--exclude-dir=?*lib",
			"--exclude-dir=[rb]", "--exclude-dir=sr", "--exclude-dir=ib",
			`^(ID|VERSION_ID)="?[A-Za-z0-9._-]{1,24}`, "/proc/{init}/root/",
		},

		Role: PVE, Rights: Root, Effect: Reads, Since: 3,
		Limit: 10, Cap: 64 * kib, exits: files,
		output: filteredFiles,
	},
}
