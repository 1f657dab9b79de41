package main

// setupCommands set pvelens up, and serve it to other programs.
var setupCommands = []*commandRecord{{
	name: "demo", group: starting, define: (*app).demoCommand,
	title: "Try pvelens on a built-in example homelab",
	help: "Shows the guests, stacks and a free address of a simulated cluster, and traces a problem to its cause. Nothing connects to the network. " +
		"Add --profile demo to any other command to try it on the same cluster, or --profile demo-outage to see it with a node offline.",
	examples: []string{""},
}, {
	name: "init", usage: "[NODE…]", group: starting, firstScreen: place{headingSetUp, 1}, define: (*app).initCommand,
	title: "Set up the connection to your homelab (or try: pvelens demo)",
	help: "Connects to a node, finds the other members of its cluster and creates profiles.toml. " +
		"NODE is an SSH destination: host, user@host or user@host:port. On a node itself, use localhost. " +
		"Without NODE, it offers the hosts in your ssh_config.\n\n" +
		"In a terminal, it then offers to read VMs over their own SSH, shows how many guests, stacks and containers it found, and asks for an unknown DHCP range, which --dhcp-range also adds to an existing profile. " +
		"It asks which stopped guests have no unknown address, which --no-other-addresses declares without a question. " +
		"It asks whether it may read logs and probe your sites, and last whether you want alerts, a page or an assistant. " +
		"With --assistant, it asks only about VMs, logs and probes, starts nothing, and prints how to connect an MCP client. " +
		"With --vm, --probe, --device, --notify, --share, --http or --service, it does what they say, and asks only about a new profile's VMs, logs and probes. " +
		"Targets in variables such as PVELENS_NTFY are saved too.\n\n" +
		"For an existing profile, NODE is any member of its cluster, and init adds the members that the profile lacks. " +
		"Without NODE, only the settings that you choose are changed, and -i sets its key.",
	examples: []string{"pve1", "pve1 --assistant", "admin@192.168.1.11:2222 -i ~/.ssh/proxmox", "pve1 --docker-host nas --backup-server pbs", "localhost", "--probe --notify ntfy --share names --http :8765 --service"},
}, {
	name: "doctor", group: starting, define: (*app).doctorCommand, takesReplay: true,
	title: "Diagnose connection and configuration problems",
	help: "Tests each host of the profile: SSH settings, host key, login, shell, privileges, gate version and available commands. " +
		"It says how each VM is read, and tests those with an SSH destination. " +
		"It also checks the notify file, and reports ignore, accept and pauses entries that match nothing.\n\n" +
		"Exits with status 4 if a test fails.",
	examples: []string{"", "--resolve-only"},
}, {
	name: "serve", group: starting, define: (*app).serveCommand,
	title: "Run the MCP or HTTP server",
	help: "Runs an MCP server on standard input and output, and logs to standard error. Each call can name a profile; --profile sets the default.\n\n" +
		"With --http, serves the page with the map at /, MCP at /mcp, a JSON API at /api/TOOL (described by /openapi.json), Prometheus metrics at /metrics and a dashboard summary at /summary.json. These need a token from pvelens token; /healthz does not. Add --watch to probe the sites and send alerts from the same process.",
	examples:    []string{"", "--small", "--tools config_audit,list_guests", "--http 127.0.0.1:8765 --watch 1h"},
	sendsAlerts: func(given func(string) bool) bool { return given("watch") },
}, {
	name: "token", usage: "{NAME SCOPE… | list | revoke NAME}", group: starting, define: (*app).tokenCommand,
	title: "Create, list or revoke API tokens",
	help: "Creates a token for pvelens serve --http, prints it and stores it in http.toml. \"token list\" shows the tokens without their secrets, and \"token revoke NAME\" deletes one. Changes take effect without a restart.\n\n" +
		"The scopes are read (the API and MCP), page (the page in a browser), metrics (Prometheus and the dashboard summary) and logs (with read: log text, where the profile allows it). With --profile, the token is limited to that profile, or to a comma-separated list of them.",
	examples: []string{"phone page", "--profile work scripts read metrics", "list", "revoke phone"},
}, {
	name: "skill", group: starting, define: (*app).skillCommand,
	title:    "Print SKILL.md, the guide for AI agents",
	examples: []string{"> SKILL.md"},
}, {
	name: "completion", group: starting, isCobras: true,
	title:    "Generate a shell completion script",
	examples: []string{"bash --help"},
	subcommands: []*commandRecord{
		{name: "bash", examples: []string{"> /etc/bash_completion.d/pvelens"}},
		{name: "zsh", examples: []string{`> "${fpath[1]}/_pvelens"`}},
		{name: "fish", examples: []string{"> ~/.config/fish/completions/pvelens.fish"}},
		{name: "powershell", examples: []string{">> $PROFILE"}},
	},
}, {
	name: "help", usage: "[COMMAND | WORD | all | tools]", group: starting, define: (*app).helpCommand,
	title:    "Show help for a command, or look up a word",
	examples: []string{"backups", "dns", "all", "tools"},
}}
