package allowlist

// What a machine's services and containers use, and when they run. These commands are sent only on
// request. There are three searches; TestWorkloadVariantsSearchAlike checks that their variants
// differ only in how they reach the machine. find follows no symlink below its operands, and -xdev
// stops it at each mount point, so it enters no share or automount.
var workloadCommands = []Form{
	// A rule that ends with "-type p" runs once, at a directory. That test stands for -false, which
	// BusyBox lacks. The rules for {sample} read the CPU counters a second apart.
	{
		ID:  "lxc-workloads",
		Why: "Usage, users and schedules of a container's services",
		Reveals: "Counters and limits of cgroups; cgroup, user and memory of processes; names " +
			"and IDs of users; names, states and schedules of units and init scripts; schedule, " +
			"user and program of cron jobs, without arguments or variables",
		Argv: argv{
			"/usr/bin/lxc-attach", "-n", "{vmid}", "--clear-env", "--",
			"timeout", "12", "find", "/proc", "/etc", "/var", "/usr/lib/systemd",
			"/var/run/systemd/system", "/var/run/openrc",
			"/sys/fs/cgroup", "/sys/fs/cgroup/memory", "/sys/fs/cgroup/cpu/", "-xdev",
			"-path", "/proc/*/*", "-not", "-name", "status", "-not", "-name", "cgroup", "-prune", "-o",

			"-path", "/{sample}", "-exec", "grep", "-rsoE",
			cpuCounterPattern, "/proc/uptime", "/sys/fs/cgroup", "/proc/uptime", ";",
			"-type", "p", "-o",
			"-path", "/{sample}", "-exec", "sleep", "1", ";", "-exec", "grep", "-rsoE",
			cpuCounterPattern, "/proc/uptime", "/sys/fs/cgroup", "/proc/uptime", ";",
			"-type", "p", "-o",

			"-path", "/var/run/systemd/system", "-exec", "env", "TZ=UTC",
			"systemctl", "show", "--no-pager", "--state=loaded,masked", workloadProperties,
			"*.service", "*.timer", "*.target", ";", "-type", "p", "-o",

			"-path", "/etc/passwd", "-type", "f",
			"-exec", "grep", "-HsoE", accountPattern, "/proc/mounts", "/etc/passwd", ";",
			"-o", "-type", "f", "-regex", systemCrontabs,
			"-exec", "grep", "-HainoE", systemCronPattern, "/proc/stat", "{}", "+",
			"-o", "-type", "f", "-regex", userCrontabs,
			"-exec", "grep", "-HainoE", userCronPattern, "/proc/stat", "{}", "+",
			"-o", "-regex", startedEntries, "-perm", "-100", "-print", "-prune",
			"-o", "-type", "f", "-regex", unitFiles, "-print",
			"-o", "-regex", usageFiles, "-exec", "grep", "-HsoE", usagePattern, "{}", "+",
			"-o", "-type", "d", "-regex", workloadDirectories, "-o", "-prune",
		},

		Role: PVE, Rights: Root, Effect: Enters, Since: 7,
		Limit: 20, Cap: 8 * mib, exits: search,
		output: filteredFiles,
	},
	{
		ID:      "qemu-workloads",
		Why:     "Usage, users and schedules of a VM's services",
		Reveals: "Same as lxc-workloads",
		Argv: argv{
			"/usr/sbin/qm", "guest", "exec", "{vmid}", "--timeout", "30", "--",
			"timeout", "12", "find", "/proc", "/etc", "/var", "/usr/lib/systemd",
			"/var/run/systemd/system", "/var/run/openrc",
			"/sys/fs/cgroup", "/sys/fs/cgroup/memory", "/sys/fs/cgroup/cpu/", "-xdev",
			"-path", "/proc/*/*", "-not", "-name", "status", "-not", "-name", "cgroup", "-prune", "-o",

			"-path", "/{sample}", "-exec", "grep", "-rsoE",
			cpuCounterPattern, "/proc/uptime", "/sys/fs/cgroup", "/proc/uptime", ";",
			"-type", "p", "-o",
			"-path", "/{sample}", "-exec", "sleep", "1", ";", "-exec", "grep", "-rsoE",
			cpuCounterPattern, "/proc/uptime", "/sys/fs/cgroup", "/proc/uptime", ";",
			"-type", "p", "-o",

			"-path", "/var/run/systemd/system", "-exec", "env", "TZ=UTC",
			"systemctl", "show", "--no-pager", "--state=loaded,masked", workloadProperties,
			"*.service", "*.timer", "*.target", ";", "-type", "p", "-o",

			"-path", "/etc/passwd", "-type", "f",
			"-exec", "grep", "-HsoE", accountPattern, "/proc/mounts", "/etc/passwd", ";",
			"-o", "-type", "f", "-regex", systemCrontabs,
			"-exec", "grep", "-HainoE", systemCronPattern, "/proc/stat", "{}", "+",
			"-o", "-type", "f", "-regex", userCrontabs,
			"-exec", "grep", "-HainoE", userCronPattern, "/proc/stat", "{}", "+",
			"-o", "-regex", startedEntries, "-perm", "-100", "-print", "-prune",
			"-o", "-type", "f", "-regex", unitFiles, "-print",
			"-o", "-regex", usageFiles, "-exec", "grep", "-HsoE", usagePattern, "{}", "+",
			"-o", "-type", "d", "-regex", workloadDirectories, "-o", "-prune",
		},

		Role: PVE, Rights: Root, Effect: Agent, Since: 7,
		Limit: 45, Cap: 8 * mib, exits: zero,
		output: filteredFiles, variantOf: "lxc-workloads",
	},
	// A node has the cgroups of all its LXC containers too, which this variant skips.
	{
		ID:      "host-workloads",
		Why:     "Usage, users and schedules of a host's services",
		Reveals: "Same as lxc-workloads",
		Argv: argv{
			"/usr/bin/find", "/proc", "/etc", "/var", "/usr/lib/systemd",
			"/var/run/systemd/system", "/var/run/openrc",
			"/sys/fs/cgroup", "/sys/fs/cgroup/memory", "/sys/fs/cgroup/cpu/", "-xdev",
			"-path", "/proc/*/*", "-not", "-name", "status", "-not", "-name", "cgroup", "-prune", "-o",

			"-path", "/{sample}", "-exec", "/bin/grep", "-rsoE",
			"--include=uptime", "--include=cpu*.stat", "--exclude-dir=lxc",
			cpuCounterPattern, "/proc/uptime", "/sys/fs/cgroup", "/proc/uptime", ";",
			"-type", "p", "-o",
			"-path", "/{sample}", "-exec", "/bin/sleep", "1", ";", "-exec", "/bin/grep", "-rsoE",
			"--include=uptime", "--include=cpu*.stat", "--exclude-dir=lxc",
			cpuCounterPattern, "/proc/uptime", "/sys/fs/cgroup", "/proc/uptime", ";",
			"-type", "p", "-o",

			"-path", "/var/run/systemd/system", "-exec", "/usr/bin/env", "TZ=UTC",
			"/bin/systemctl", "show", "--no-pager", "--state=loaded,masked", workloadProperties,
			"*.service", "*.timer", "*.target", ";", "-type", "p", "-o",

			"-path", "/etc/passwd", "-type", "f",
			"-exec", "/bin/grep", "-HsoE", accountPattern, "/proc/mounts", "/etc/passwd", ";",
			"-o", "-type", "f", "-regex", systemCrontabs,
			"-exec", "/bin/grep", "-HainoE", systemCronPattern, "/proc/stat", "{}", "+",
			"-o", "-type", "f", "-regex", userCrontabs,
			"-exec", "/bin/grep", "-HainoE", userCronPattern, "/proc/stat", "{}", "+",
			"-o", "-regex", startedEntries, "-perm", "-100", "-print", "-prune",
			"-o", "-type", "f", "-regex", unitFiles, "-print",
			"-o", "-regex", usageFiles, "-exec", "/bin/grep", "-HsoE", usagePattern, "{}", "+",
			"-o", "-path", "/sys/fs/cgroup/lxc", "-prune",
			"-o", "-type", "d", "-regex", workloadDirectories, "-o", "-prune",
		},

		Role: Both, Rights: Root, Effect: Reads, Since: 7,
		Limit: 15, Cap: 8 * mib, exits: search,
		output: filteredFiles, variantOf: "lxc-workloads",
	},
	// /proc/uptime only makes the first rule run once. docker system df sends GET system/df, for
	// which the daemon walks its volumes and layers.
	{
		ID:  "lxc-docker-disk",
		Why: "What fills Docker's disk in a container",
		Reveals: "Names and sizes of images, containers, volumes and log files, and whether " +
			"they are in use; the size of the build cache; no labels, commands or log text",
		Argv: argv{
			"/usr/bin/lxc-attach", "-n", "{vmid}", "--clear-env", "--",
			"timeout", "27", "find", "/proc/uptime", "/var/lib/docker/containers", snapContainers,
			"-xdev", "-maxdepth", "3",
			"-path", "/proc/uptime",
			"-exec", "timeout", "15", "docker", "--host", "unix:///var/run/docker.sock",
			"system", "df", "--format", diskTotalsTemplate, ";",
			"-exec", "timeout", "10", "docker", "--host", "unix:///var/run/docker.sock",
			"system", "df", "-v", "--format", diskItemsTemplate, ";",
			"-o", "-type", "f", "-name", "*.log*", "-exec", "stat", "-c", " %s %n", "{}", "+",
		},

		Role: PVE, Rights: Root, Effect: Enters, Since: 7,
		Limit: 35, Cap: 8 * mib, exits: search, after: dockerInContainer,
		output: report,
	},
	{
		ID:      "qemu-docker-disk",
		Why:     "What fills Docker's disk in a VM",
		Reveals: "Same as lxc-docker-disk",
		Argv: argv{
			"/usr/sbin/qm", "guest", "exec", "{vmid}", "--timeout", "30", "--",
			"timeout", "27", "find", "/proc/uptime", "/var/lib/docker/containers", snapContainers,
			"-xdev", "-maxdepth", "3",
			"-path", "/proc/uptime",
			"-exec", "timeout", "15", "docker", "--host", "unix:///var/run/docker.sock",
			"system", "df", "--format", diskTotalsTemplate, ";",
			"-exec", "timeout", "10", "docker", "--host", "unix:///var/run/docker.sock",
			"system", "df", "-v", "--format", diskItemsTemplate, ";",
			"-o", "-type", "f", "-name", "*.log*", "-exec", "stat", "-c", " %s %n", "{}", "+",
		},

		Role: PVE, Rights: Root, Effect: Agent, Since: 7,
		Limit: 45, Cap: 8 * mib, exits: zero, after: dockerInVM,
		output: report, variantOf: "lxc-docker-disk",
	},
	{
		ID:      "host-docker-disk",
		Why:     "What fills Docker's disk on a host",
		Reveals: "Same as lxc-docker-disk",
		Argv: argv{
			"/usr/bin/env", "-u", "DOCKER_CONTEXT", "-u", "DOCKER_TLS", "-u", "DOCKER_TLS_VERIFY",
			"/usr/bin/find", "/proc/uptime", "/var/lib/docker/containers", snapContainers,
			"-xdev", "-maxdepth", "3",
			"-path", "/proc/uptime",
			"-exec", "/usr/bin/timeout", "15", "docker", "--host", "unix:///var/run/docker.sock",
			"system", "df", "--format", diskTotalsTemplate, ";",
			"-exec", "/usr/bin/timeout", "10", "docker", "--host", "unix:///var/run/docker.sock",
			"system", "df", "-v", "--format", diskItemsTemplate, ";",
			"-o", "-type", "f", "-name", "*.log*", "-exec", "/usr/bin/stat", "-c", " %s %n", "{}", "+",
		},

		Role: Docker, Rights: Root, Effect: Reads, Since: 7,
		Limit: 30, Cap: 8 * mib, exits: search, after: dockerOnHost,
		output: report, variantOf: "lxc-docker-disk",
	},
	// A mount point shows the metadata of its source, so the source's path is not needed.
	{
		ID:  "host-mount-owners",
		Why: "Owners of the mounts of containers on a host or in its LXC guests",
		Reveals: "Path, type, mode and owner of directories and configuration files in the " +
			"usual places of mounts, on the root filesystem of a process; no contents",
		Argv: argv{
			"/usr/bin/find", "/proc/{init}/root/",
			"-maxdepth", "6", "-xdev", "-regextype", "posix-extended",
			"-not", "-regex", mountPlaces, "-prune",
			"-o", "-name", "node_modules", "-prune",
			"-o", "-type", "d", "-printf", mountFormat,
			"-o", "-regex", MountedFiles, "-printf", mountFormat,
		},

		Role: Both, Rights: Root, Effect: Reads, Since: 7,
		Limit: 10, Cap: 8 * mib, exits: search,
		output: report,
	},
	{
		ID:      "qemu-mount-owners",
		Why:     "Owners of the mounts of containers in a VM",
		Reveals: "Same as host-mount-owners",
		Argv: argv{
			"/usr/sbin/qm", "guest", "exec", "{vmid}", "--timeout", "10", "--",
			"timeout", "8", "find", "/proc/{init}/root/",
			"-maxdepth", "6", "-xdev", "-regextype", "posix-extended",
			"-not", "-regex", mountPlaces, "-prune",
			"-o", "-name", "node_modules", "-prune",
			"-o", "-type", "d", "-printf", mountFormat,
			"-o", "-regex", MountedFiles, "-printf", mountFormat,
		},

		Role: PVE, Rights: Root, Effect: Agent, Since: 7,
		Limit: 25, Cap: 8 * mib, exits: zero,
		output: report, variantOf: "host-mount-owners",
	},
}
