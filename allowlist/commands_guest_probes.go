package allowlist

// Probes of a network on which no node has an address. The node's own programs run in a
// container's network namespace, as the user nobody. Nothing of the container is started.
//
// -f /dev/null replaces the container's configuration with an empty one. Without it, LXC gives
// setpriv the container's variables, such as LD_PRELOAD, in spite of --clear-env.
var guestProbeCommands = []Form{
	{
		ID:      "lxc-ping",
		Why:     "Address probing on a network on which no node has an address",
		Reveals: "Whether the address responds",
		Argv: argv{
			"/usr/bin/lxc-attach", "-n", "{vmid}", "--clear-env", "-f", "/dev/null",
			"-s", "NETWORK", "--",
			"/usr/bin/setpriv", "--reuid=65534", "--regid=65534", "--clear-groups",
			"--inh-caps=+net_raw", "--ambient-caps=+net_raw",
			"/bin/ping", "-n", "-c", "1", "-W", "3", "{ip}",
		},

		Role: PVE, Rights: Root, Effect: entersProbe, Since: 12,
		Limit: 8, Cap: 64 * kib, exits: search,
		output: report,
	},
	{
		ID:      "lxc-neighbours",
		Why:     "Who has answered a probe from a container's network",
		Reveals: "IP addresses and MACs in the container's neighbour table",
		Argv: argv{
			"/usr/bin/lxc-attach", "-n", "{vmid}", "--clear-env", "-f", "/dev/null",
			"-s", "NETWORK", "--",
			"/usr/bin/setpriv", "--reuid=65534", "--regid=65534", "--clear-groups",
			"--no-new-privs", "/bin/ip", "-j", "neigh", "show",
		},

		Role: PVE, Rights: Root, Effect: Enters, Since: 12,
		Limit: 10, Cap: 4 * mib, exits: zero,
		output: report,
	},
}
