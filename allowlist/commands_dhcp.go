package allowlist

// DHCP servers, read below the root directory of the process that listens on UDP port 67, in the
// way of commands_routes.go. Pi-hole 5 and 6 both write a configuration for their built-in dnsmasq.
var dhcpCommands = []Form{
	{
		ID:      "lxc-dhcp-files",
		Why:     "Which files of a DHCP server a container has",
		Reveals: "Names and types of the configuration and lease files of DHCP servers",
		Argv: argv{
			"/usr/bin/find", "/proc/{pid}/root/", "/proc/{pid}/cmdline",
			"/sys/fs/cgroup/lxc/{vmid}/cgroup.type",
			"-regextype", "posix-extended", "-not", "-regex", dhcpEntries, "-prune",
			"-o", "-printf", dhcpEntryFormat, "-not", "-type", "f", "-o", "-size", "+1024k",
			"-o", "-regex", dhcpFiles, "-printf", dhcpReadFormat,
		},

		Role: PVE, Rights: Root, Effect: Reads, Since: 9,
		Limit: 10, Cap: 4 * mib, exits: search, after: noContainerAutomount, below: dhcpTrees,
		output: report,
	},
	{
		// Enters etc, var, lib, misc, hosts, pihole, dnsmasq, dnsmasq.d.
		ID:  "lxc-dhcp-records",
		Why: "Addresses that dnsmasq or Pi-hole in a container gives out or names",
		Reveals: "Addresses, MACs, host names and expiry times of ranges, reservations and " +
			"leases; addresses in hosts files and address= settings; which of the searched files the " +
			"server's settings and arguments name; in any file that it opens, the words of a " +
			"list that begins with a MAC and has an address. No DHCP options, client IDs or comments",
		Argv: argv{
			"/usr/bin/prlimit", "--as=268435456", "/usr/bin/env", "-i", "/bin/grep", "-rasnzoP",
			"--include=cmdline", "--include=*.conf", "--include=*hosts", "--include=*leases",
			"--include=ethers", "--include=custom.list", "--include=local.list", "--include=README",
			"--exclude-dir=[!/]", "--exclude-dir=?[!/]", "--exclude-dir=[!elv]?[!/]",
			"--exclude-dir=??[!/bcr]", "--exclude-dir=[!m]??[!/]", "--exclude-dir=???[!/c]",
			"--exclude-dir=[!h]???[!/]", "--exclude-dir=????[!/s]", "--exclude-dir=[!p]????[!/]",
			"--exclude-dir=?????[!/e]", "--exclude-dir=[!d]?????[!/]", "--exclude-dir=??????[!/q]",
			"--exclude-dir=???????[!/]", "--exclude-dir=[!d]???????[!/]",
			"--exclude-dir=????????[!/d]", "--exclude-dir=?????????*[!/]",
			dnsmasqFilter, "/proc/{pid}/root/", "/proc/{pid}/cmdline",
			"/sys/fs/cgroup/lxc/{vmid}/cgroup.type",
		},

		Role: PVE, Rights: Root, Effect: Reads, Since: 10,
		Limit: 10, Cap: 16 * mib, exits: files, after: noContainerAutomount, below: dhcpTrees,
		output: filteredFiles,
	},
	{
		// Enters etc, var, lib, kea.
		ID:      "lxc-dhcp-kea",
		Why:     "Addresses that Kea in a container gives out",
		Reveals: "Same as lxc-dhcp-records; braces; whether it uses a database, but not which",
		Argv: argv{
			"/usr/bin/prlimit", "--as=268435456", "/usr/bin/env", "-i", "/bin/grep", "-rasnzoP",
			"--include=cmdline", "--include=*.conf", "--include=*.json", "--include=*.csv*",
			"--include=*.leases*",
			"--exclude-dir=[!/]", "--exclude-dir=?[!/]", "--exclude-dir=[!eklv]?[!/]",
			"--exclude-dir=??[!/abcr]", "--exclude-dir=???*[!/]",
			keaFilter, "/proc/{pid}/root/", "/proc/{pid}/cmdline",
			"/sys/fs/cgroup/lxc/{vmid}/cgroup.type",
		},

		Role: PVE, Rights: Root, Effect: Reads, Since: 9,
		Limit: 10, Cap: 16 * mib, exits: files, after: noContainerAutomount, below: dhcpTrees,
		output: filteredFiles,
	},
	{
		// Enters etc, opt, var, lib, conf, data, work, AdGuardHome, adguardhome.
		ID:      "lxc-dhcp-adguard",
		Why:     "Addresses that AdGuard Home in a container gives out",
		Reveals: "Same as lxc-dhcp-records; whether DHCP is on",
		Argv: argv{
			"/usr/bin/prlimit", "--as=268435456", "/usr/bin/env", "-i", "/bin/grep", "-rasnzoP",
			"--include=cmdline", "--include=AdGuardHome.yaml", "--include=leases.json",
			"--exclude-dir=[!/]", "--exclude-dir=?[!/]", "--exclude-dir=[!elov]?[!/]",
			"--exclude-dir=??[!/bcrt]", "--exclude-dir=[!cdw]??[!/]", "--exclude-dir=???[!/afk]",
			"--exclude-dir=????[!/]", "--exclude-dir=?????[!/]", "--exclude-dir=??????[!/]",
			"--exclude-dir=???????[!/]", "--exclude-dir=????????[!/]", "--exclude-dir=?????????[!/]",
			"--exclude-dir=[!Aa]?????????[!/]", "--exclude-dir=??????????[!/e]",
			"--exclude-dir=???????????*[!/]",
			adGuardFilter, "/proc/{pid}/root/", "/proc/{pid}/cmdline",
			"/sys/fs/cgroup/lxc/{vmid}/cgroup.type",
		},

		Role: PVE, Rights: Root, Effect: Reads, Since: 9,
		Limit: 10, Cap: 16 * mib, exits: files, after: noContainerAutomount, below: dhcpTrees,
		output: filteredFiles,
	},
	{
		ID:      "qemu-dhcp-config",
		Why:     "Addresses that a DHCP server in a VM gives out",
		Reveals: "Same as the lxc-dhcp-* commands",
		Argv: argv{
			"/usr/sbin/qm", "guest", "exec", "{vmid}", "--timeout", "10", "--",
			"timeout", "8", "env", "-i", GuestPath, "prlimit", "--data=268435456",
			"find", "/proc/{pid}/root/", "/proc/{pid}/cmdline",
			"-regextype", "posix-extended", "-not", "-regex", dhcpEntries, "-prune",
			"-o", "-printf", dhcpEntryFormat, "-not", "-type", "f", "-o", "-size", "+1024k",
			"-o", "-regex", dhcpFiles, "-printf", dhcpReadFormat, "-false",
			"-o", "-regex", dnsmasqFiles,
			"-exec", "grep", "-HasnzoP", "--devices=skip", dnsmasqFilter, "{}", "+",
			"-o", "-regex", keaFiles,
			"-exec", "grep", "-HasnzoP", "--devices=skip", keaFilter, "{}", "+",
			"-o", "-regex", adGuardFiles,
			"-exec", "grep", "-HasnzoP", "--devices=skip", adGuardFilter, "{}", "+",
		},

		Role: PVE, Rights: Root, Effect: Agent, Since: 9,
		Limit: 25, Cap: 16 * mib, exits: zero, after: noVMAutomount, below: dhcpTrees,
		output: filteredFiles,
	},
	{
		ID:      "host-dhcp-config",
		Why:     "Addresses that a DHCP server on a Docker host gives out",
		Reveals: "Same as qemu-dhcp-config",
		Argv: argv{
			"/usr/bin/prlimit", "--as=268435456", "/usr/bin/env", "-i",
			"/usr/bin/find", "/proc/{pid}/root/", "/proc/{pid}/cmdline",
			"-regextype", "posix-extended", "-not", "-regex", dhcpEntries, "-prune",
			"-o", "-printf", dhcpEntryFormat, "-not", "-type", "f", "-o", "-size", "+1024k",
			"-o", "-regex", dhcpFiles, "-printf", dhcpReadFormat, "-false",
			"-o", "-regex", dnsmasqFiles,
			"-exec", "/bin/grep", "-HasnzoP", "--devices=skip", dnsmasqFilter, "{}", "+",
			"-o", "-regex", keaFiles,
			"-exec", "/bin/grep", "-HasnzoP", "--devices=skip", keaFilter, "{}", "+",
			"-o", "-regex", adGuardFiles,
			"-exec", "/bin/grep", "-HasnzoP", "--devices=skip", adGuardFilter, "{}", "+",
		},

		Role: Docker, Rights: Root, Effect: Reads, Since: 9,
		Limit: 10, Cap: 16 * mib, exits: search, after: noHostAutomount, below: dhcpTrees,
		output: filteredFiles, variantOf: "qemu-dhcp-config",
	},
}
