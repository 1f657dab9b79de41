package allowlist

// Docker's settings, read only on request. dockersettings.go has the keys whose values are sent.
var dockerSettingsCommands = []Form{
	{
		ID:  "lxc-docker-settings-inspect",
		Why: "Settings of Docker's containers and networks in a container",
		Reveals: "Devices, capabilities, limits, mounts, DNS servers, addresses, subnets and log " +
			"rotation; the user, working directory, host names, aliases, extra hosts, sysctls and " +
			"other values of the keys in its template; only the names of other keys, such as the " +
			"environment, command and labels",
		Argv: argv{
			"/usr/bin/lxc-attach", "-n", "{vmid}", "--clear-env", "--",
			"docker", "--host", "unix:///var/run/docker.sock",
			"{container,network}", "inspect", "--format", dockerSettingsTemplate, "{object}",
		},

		Role: PVE, Rights: Root, Effect: Enters, Since: 8,
		Limit: 25, Cap: 8 * mib, exits: search, after: dockerInContainer,
		output: report,
	},
	{
		ID:      "qemu-docker-settings-inspect",
		Why:     "Settings of Docker's containers and networks in a VM",
		Reveals: "Same as lxc-docker-settings-inspect",
		Argv: argv{
			"/usr/sbin/qm", "guest", "exec", "{vmid}", "--timeout", "10", "--",
			"docker", "--host", "unix:///var/run/docker.sock",
			"{container,network}", "inspect", "--format", dockerSettingsTemplate, "{object}",
		},

		Role: PVE, Rights: Root, Effect: Agent, Since: 8,
		Limit: 25, Cap: 16 * mib, exits: zero, after: dockerInVM,
		output: report, variantOf: "lxc-docker-settings-inspect",
	},
	{
		ID:      "host-docker-settings-inspect",
		Why:     "Settings of Docker's containers and networks on a host",
		Reveals: "Same as lxc-docker-settings-inspect",
		Argv: argv{
			"docker", "--host", "unix:///var/run/docker.sock",
			"{container,network}", "inspect", "--format", dockerSettingsTemplate, "{object}",
		},

		Role: Docker, Rights: Root, Effect: None, Since: 8,
		Limit: 25, Cap: 8 * mib, exits: search, after: dockerOnHost,
		output: report, variantOf: "lxc-docker-settings-inspect",
	},
	// The client sends system info and network ls. Docker rejects the other two pairs.
	{
		ID:  "lxc-docker-overview",
		Why: "Docker's daemon and list of networks in a container",
		Reveals: "IDs of networks; the daemon's host name, version, drivers, data root, " +
			"runtimes, security options and address pools; only whether it has proxies, mirrors " +
			"and labels",
		Argv: argv{
			"/usr/bin/lxc-attach", "-n", "{vmid}", "--clear-env", "--",
			"docker", "--host", "unix:///var/run/docker.sock",
			"{system,network}", "{info,ls}", "--format", dockerOverviewTemplate,
		},

		Role: PVE, Rights: Root, Effect: entersPlugins, Since: 8,
		Limit: 25, Cap: 8 * mib, exits: zero, after: dockerInContainer,
		output: report,
	},
	{
		ID:      "qemu-docker-overview",
		Why:     "Docker's daemon and list of networks in a VM",
		Reveals: "Same as lxc-docker-overview",
		Argv: argv{
			"/usr/sbin/qm", "guest", "exec", "{vmid}", "--timeout", "10", "--",
			"docker", "--host", "unix:///var/run/docker.sock",
			"{system,network}", "{info,ls}", "--format", dockerOverviewTemplate,
		},

		Role: PVE, Rights: Root, Effect: agentPlugins, Since: 8,
		Limit: 25, Cap: 16 * mib, exits: zero, after: dockerInVM,
		output: report, variantOf: "lxc-docker-overview",
	},
	{
		ID:      "host-docker-overview",
		Why:     "Docker's daemon and list of networks on a host",
		Reveals: "Same as lxc-docker-overview",
		Argv: argv{
			"docker", "--host", "unix:///var/run/docker.sock",
			"{system,network}", "{info,ls}", "--format", dockerOverviewTemplate,
		},

		Role: Docker, Rights: Root, Effect: plugins, Since: 8,
		Limit: 25, Cap: 8 * mib, exits: zero, after: dockerOnHost,
		output: report, variantOf: "lxc-docker-overview",
	},
}
