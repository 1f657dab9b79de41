package allowlist

// The sockets of Docker and Podman containers. /proc/PID/net shows the network namespace of a
// process, so no command enters one. A node reads those in its LXC containers with sockets.
var containerSocketCommands = []Form{
	{
		ID:      "host-container-sockets",
		Why:     "Ports and local connections of the containers on a Docker host",
		Reveals: "Same as sockets, without addresses and the gateway",
		Argv: argv{
			"/bin/grep", "-rasnoE", "-m5000", "--include=tcp", "--include=tcp6", "--include=udp",
			"--include=udp6", socketTablesPattern, "/proc/{init}/net",
		},

		Role: Docker, Rights: Any, Effect: None, Since: 5,
		Limit: 10, Cap: 16 * mib, exits: files,
		output: filteredFiles, variantOf: "sockets",
	},
	{
		// The first grep is that of qemu-processes. The second selects each process that is the
		// first of a PID namespace, and the third reads its socket tables.
		ID:      "qemu-survey",
		Why:     "A VM's services, runtimes, mounts and ports, with those of its containers",
		Reveals: "Same as qemu-processes; the same as sockets for each container",
		Argv: argv{
			"/usr/sbin/qm", "guest", "exec", "{vmid}", "--timeout", "10", "--",
			"timeout", "8", "env", "-i", GuestPath, "find", "/proc", "-maxdepth", "3",
			"-path", "/proc", "-exec", "grep", "-rasnoE", "-m5000", "--include=stat",
			"--include=cgroup", "--include=[0-9]*", "--include=tcp*", "--include=udp*",
			"--include=fib_trie", "--include=route", "--include=comm", "--include=vmstat",
			"--include=mtab", "--include=fstab", "--include=os-release",
			"--exclude-dir=[a-eg-oq-z]*", "--exclude-dir=f[ds]",
			processesPattern + "|" + socketTablesPattern + "|" + vmOverviewPattern,
			"/proc/net/tcp", "/proc/net/tcp6", "/proc/net/udp", "/proc/net/udp6",
			"/proc/net/fib_trie", "/proc/net/route", "/etc/mtab", "/etc/fstab", "/etc/os-release",
			"{}", "+",
			"-o", "-not", "-path", "/proc/[0-9]*", "-prune",
			"-o", "-not", "-path", "/proc/*/*", "-not", "-exec", "grep", "-q", "-rsE",
			"--include=status", "--exclude-dir=[a-oq-z]*", `^NSpid:.*[0-9][[:space:]]1$`, "{}", ";",
			"-prune",
			"-o", "-path", "/proc/*/*", "-not", "-path", "/proc/*/net*", "-prune",
			"-o", "-path", "/proc/*/net/[tu][cd]p*", "-not", "-name", "*lite*",
			"-exec", "grep", "-HasnoE", "-m5000", socketTablesPattern, "{}", "+",
		},

		Role: PVE, Rights: Root, Effect: Agent, Since: 5,
		Limit: 25, Cap: 16 * mib, exits: zero,
		output: filteredFiles,
	},
}
