package allowlist

// These search in the way of commands_routes.go, with the filters of traefikpatterns.go.
var proxyConfigCommands = []Form{
	{
		// Enters etc, data, conf, rules, conf.d, config, configs, dynamic, traefik, configuration,
		// configurations.
		ID:  "lxc-traefik-config",
		Why: "Routes in Traefik's files",
		Reveals: "Site names, ports, the start of paths, upstream addresses, the client " +
			"addresses in rules, the path of the file provider, and the names of sections, such " +
			"as routers and middlewares. In YAML, that is any key without a value below http, " +
			"tcp, udp, entryPoints, providers or an anchor, and values there such as url, " +
			"service and filename",
		Argv: argv{
			"/usr/bin/prlimit", "--as=268435456", "/usr/bin/env", "-i", "/bin/grep", "-raszoP",
			"--include=*.yml", "--include=*.yaml", "--include=*.toml",
			"--exclude-dir=[!/]", "--exclude-dir=?[!/]", "--exclude-dir=[!e]?[!/]",
			"--exclude-dir=?[!t][!/]", "--exclude-dir=??[!/c]", "--exclude-dir=[!cd]??[!/]",
			"--exclude-dir=?[!ao]?[!/]", "--exclude-dir=???[!/af]", "--exclude-dir=[!r]???[!/]",
			"--exclude-dir=?[!u]??[!/]", "--exclude-dir=????[!/s]", "--exclude-dir=[!c]????[!/]",
			"--exclude-dir=?????[!/dg]", "--exclude-dir=[!cdt]?????[!/]", "--exclude-dir=??????[!/cks]",
			"--exclude-dir=???????[!/]", "--exclude-dir=????????[!/]", "--exclude-dir=?????????[!/]",
			"--exclude-dir=??????????[!/]", "--exclude-dir=???????????[!/]",
			"--exclude-dir=[!c]???????????[!/]", "--exclude-dir=????????????[!/n]",
			"--exclude-dir=[!c]????????????[!/]", "--exclude-dir=?????????????[!/s]",
			"--exclude-dir=??????????????*[!/]",
			traefikConfigFilter, "/proc/{init}/root/", "/sys/fs/cgroup/lxc/{vmid}/cgroup.type",
		},

		Role: PVE, Rights: Root, Effect: Reads, Since: 5,
		Limit: 10, Cap: 16 * mib, exits: files, after: noContainerAutomount, below: routeTrees,
		output: filteredFiles,
	},
	{
		// Enters var, lib, docker, containers and container IDs.
		ID:  "lxc-container-config",
		Why: "Routes in Docker labels, and the names that lead to containers",
		Reveals: "Host names and aliases of Docker containers; the same as lxc-traefik-config " +
			"from their labels, arguments and environment; the version labels of images; the domain " +
			"of SWAG; domains and IPv4 addresses in variables of Caddy and Traefik",
		Argv: argv{
			"/usr/bin/prlimit", "--as=268435456", "/usr/bin/env", "-i", "/bin/grep", "-raszoP",
			"--include=config.v2.json",
			"--exclude-dir=[!/]", "--exclude-dir=?[!/]", "--exclude-dir=[!lv]?[!/]",
			"--exclude-dir=?[!ai][!/]", "--exclude-dir=??[!/br]", "--exclude-dir=???[!/]",
			"--exclude-dir=????[!/]", "--exclude-dir=[!d]????[!/]", "--exclude-dir=?????[!/r]",
			"--exclude-dir=??????[!/]", "--exclude-dir=???????[!/]", "--exclude-dir=????????[!/]",
			"--exclude-dir=[!c]????????[!/]", "--exclude-dir=?????????[!/s]",
			"--exclude-dir=??????????*[!/0-9a-f]", "--exclude-dir=[!0-9a-f]?????????*[!/]",
			containerConfigLexer, "/proc/{init}/root/", "/sys/fs/cgroup/lxc/{vmid}/cgroup.type",
		},

		Role: PVE, Rights: Root, Effect: Reads, Since: 5,
		Limit: 10, Cap: 16 * mib, exits: files, after: noContainerAutomount, below: routeTrees,
		output: filteredFiles,
	},
	{
		ID:  "qemu-proxy-config",
		Why: "Routes of all proxies in a VM, in one request",
		Reveals: "Same as lxc-proxy-files, the lxc-*-routes commands, lxc-traefik-config and " +
			"lxc-container-config",
		Argv: argv{
			"/usr/sbin/qm", "guest", "exec", "{vmid}", "--timeout", "10", "--",
			"timeout", "8", "env", "-i", GuestPath, "prlimit", "--data=268435456",
			"find", "/proc/{init}/root/",
			packagedRoot + trueNASContainers, packagedRoot + snapContainers,
			"-maxdepth", "8", "-regextype", "posix-extended",
			"-not", "-regex", configEntries, "-prune",
			"-o", "-printf", routeEntryFormat, "-not", "-type", "f", "-o", "-size", "+1024k",
			"-o", "-regex", nginxFiles,
			"-exec", "grep", "-HaszoP", "--devices=skip", nginxFilter, "{}", "+",
			"-o", "-regex", caddyFiles,
			"-exec", "grep", "-HaszoP", "--devices=skip", caddyFilter, "{}", "+",
			"-o", "-regex", traefikFiles,
			"-exec", "grep", "-HaszoP", "--devices=skip", traefikConfigFilter, "{}", "+",
			"-o", "-regex", containerRecords,
			"-exec", "grep", "-HaszoP", "--devices=skip", containerConfigLexer, "{}", "+",
		},

		Role: PVE, Rights: Root, Effect: Agent, Since: 5,
		Limit: 25, Cap: 16 * mib, exits: zero, after: noVMAutomount, below: configTrees,
		output: filteredFiles,
	},
	{
		ID:      "host-proxy-config",
		Why:     "Routes of all proxies on a Docker host",
		Reveals: "Same as qemu-proxy-config",
		Argv: argv{
			"/usr/bin/prlimit", "--as=268435456", "/usr/bin/env", "-i",
			"/usr/bin/find", "/proc/{init}/root/",
			packagedRoot + trueNASContainers, packagedRoot + snapContainers,
			"-maxdepth", "8", "-regextype", "posix-extended",
			"-not", "-regex", configEntries, "-prune",
			"-o", "-printf", routeEntryFormat, "-not", "-type", "f", "-o", "-size", "+1024k",
			"-o", "-regex", nginxFiles,
			"-exec", "/bin/grep", "-HaszoP", "--devices=skip", nginxFilter, "{}", "+",
			"-o", "-regex", caddyFiles,
			"-exec", "/bin/grep", "-HaszoP", "--devices=skip", caddyFilter, "{}", "+",
			"-o", "-regex", traefikFiles,
			"-exec", "/bin/grep", "-HaszoP", "--devices=skip", traefikConfigFilter, "{}", "+",
			"-o", "-regex", containerRecords,
			"-exec", "/bin/grep", "-HaszoP", "--devices=skip", containerConfigLexer, "{}", "+",
		},

		Role: Docker, Rights: Root, Effect: Reads, Since: 5,
		Limit: 10, Cap: 16 * mib, exits: search, after: noHostAutomount, below: configTrees,
		output: filteredFiles, variantOf: "qemu-proxy-config",
	},
}
