package allowlist

// Docker hosts, reached directly.
var dockerHostCommands = []Form{
	{
		// /sys/class/net holds only symlinks, and ip has no fixed path.
		ID:      "host-macs",
		Why:     "Which guest an SSH destination is",
		Reveals: "Names, device paths and MACs of network interfaces",
		Argv: argv{
			"/usr/bin/find", "/sys/devices", "-path", "/sys/devices/system", "-prune", "-o",
			"-path", "*/net/*/*", "-prune", "-name", "address",
			"-exec", "/usr/bin/head", "-v", "-c", "64", "{}", "+",
		},

		Role: Docker, Rights: Any, Effect: None, Since: 8,
		Limit: 5, Cap: mib, exits: search,
		output: wholeFiles,
	},
	{
		ID:      "host-services",
		Why:     "Running container runtimes, without starting one",
		Reveals: "Cgroups of processes, which of them is dockerd, and automount points",
		Argv: argv{
			"/bin/grep", "-rasoE", "--include=comm", "--include=cgroup",
			"--include=mtab", "--exclude-dir=[a-oq-z]*", servicesPattern,
			"/proc", "/proc/self/cgroup", "/etc/mtab",
		},

		Role: Docker, Rights: Any, Effect: None,
		Limit: 10, Cap: 8 * mib, exits: files,
		output: filteredFiles,
	},
	{
		ID:  "host-sockets",
		Why: "Running container runtimes on BusyBox systems",
		Reveals: "The name of the init process, open Docker and Podman sockets, and automount " +
			"points",
		Argv: argv{
			"/bin/grep", "-HsoE", socketsPattern,
			"/proc/1/stat", "/proc/net/unix", "/etc/mtab",
		},

		Role: Docker, Rights: Any, Effect: None,
		Limit: 10, Cap: mib, exits: files,
		output: filteredFiles,
	},
	{
		ID:      "host-programs",
		Why:     "Installed but stopped runtimes on a host",
		Reveals: "Same as lxc-programs",
		Argv: argv{
			"/usr/bin/stat", "--format=%h:%n",
			"/usr/bin/dockerd", "/usr/sbin/dockerd", "/usr/local/bin/dockerd",
			"/etc/systemd/system/docker.service", "/etc/init.d/docker",
			"/var/snap/docker", "/var/packages/ContainerManager", "/var/packages/Docker",
			"/usr/bin/podman", "/usr/local/bin/podman", "/run/docker.sock",
			"/etc/docker/daemon.json", "/var/lib/docker", "/var/lib/docker/containers",
			"/var/lib/containers/storage", "/etc",
		},

		Role: Both, Rights: Any, Effect: Peeks,
		Limit: 5, Cap: 64 * kib, exits: missing, after: noHostAutomount,
		output: report, variantOf: "lxc-programs",
	},
	{
		ID:      "host-docker-ps",
		Why:     "Docker containers on a host",
		Reveals: "Containers, images, ports and Compose labels",
		Argv: argv{
			"docker", "--host", "unix:///var/run/docker.sock", "ps", "-a", "--no-trunc",
			"--format", psTemplate,
		},

		Role: Docker, Rights: Root, Effect: None,
		Limit: 20, Cap: 8 * mib, exits: zero, after: dockerOnHost,
		output: report,
	},
	{
		ID:  "host-docker-inspect",
		Why: "Docker container details",
		Reveals: "State, mounts, networks and Compose labels; which fixed phrases a start error " +
			"contains. No environment, command line, error text or other labels",
		Argv: argv{
			"docker", "--host", "unix:///var/run/docker.sock", "container", "inspect",
			"--format", inspectTemplate, "{container}",
		},

		Role: Docker, Rights: Root, Effect: None,
		Limit: 25, Cap: 8 * mib, exits: search, after: dockerOnHost,
		output: report,
	},
	{
		ID:      "host-docker-version",
		Why:     "Docker availability",
		Reveals: "Docker client and server versions",
		Argv: argv{
			"docker", "--host", "unix:///var/run/docker.sock", "version", "--format",
			versionTemplate,
		},

		Role: Docker, Rights: Root, Effect: None,
		Limit: 20, Cap: mib, exits: search, after: dockerOnHost,
		output: report,
	},
	{
		ID:      "host-docker-log-errors",
		Why:     "Why a Docker container failed",
		Reveals: "Same as lxc-docker-errors",
		Argv: argv{
			"/usr/bin/prlimit", "--as=268435456",
			"/bin/grep", "-rasoHP", "-m10000", "--include=*-json.log", "--exclude-dir=mounts",
			dockerLogPattern, "/var/lib/docker/containers/{container}",
		},

		Role: Docker, Rights: Root, Effect: Reads, Since: 3,
		Limit: 10, Cap: 8 * mib, exits: files, after: dockerOnHost,
		output: filteredFiles, variantOf: "lxc-docker-errors",
	},
	{
		ID:      "host-podman-ps",
		Why:     "Podman containers on a host",
		Reveals: "Same as host-docker-ps",
		Argv:    argv{"podman", "ps", "-a", "--no-trunc", "--format", podmanPsTemplate},

		Role: Docker, Rights: Any, Effect: Podman,
		Limit: 20, Cap: 8 * mib, exits: zero, after: podmanOnHost,
		output: report, variantOf: "host-docker-ps",
	},
	{
		ID:      "host-podman-inspect",
		Why:     "Podman container details",
		Reveals: "Same as host-docker-inspect",
		Argv: argv{
			"podman", "container", "inspect", "--format", podmanInspectTemplate,
			"{container}",
		},

		Role: Docker, Rights: Any, Effect: Podman,
		Limit: 25, Cap: 8 * mib, exits: podmanInspect, after: podmanOnHost,
		output: report, variantOf: "host-docker-inspect",
	},
}
