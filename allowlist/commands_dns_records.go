package allowlist

// dnsmasqRecordsFilter adds to dnsmasqFilter only the IPv4 address of two kinds of line.
const dnsmasqRecordsFilter = `(?m)` + oversized +
	`|(?:(?:\A--|^[ \t]*+)address[ \t]*+=[ \t]*+(?:/[^\s/]*+(?=/))++\K/` + // address=/NAME/10.0.0.5
	`|^[ \t]*+[[:xdigit:]]{1,2}(?:-[[:xdigit:]]{1,2}){5}[ \t]++\K)` + // /etc/ethers, with dashes
	`(?!0\.|127\.)` + dhcpAddress + `(?!\S)|` + dnsmasqFilter

// These read dnsmasq, in the way of commands_dhcp.go.
var dnsRecordCommands = []Form{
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
			dnsmasqRecordsFilter, "/proc/{pid}/root/", "/proc/{pid}/cmdline",
			"/sys/fs/cgroup/lxc/{vmid}/cgroup.type",
		},

		Role: PVE, Rights: Root, Effect: Reads, Since: 10,
		Limit: 10, Cap: 16 * mib, exits: files, after: noContainerAutomount, below: dhcpTrees,
		output: filteredFiles,
	},
	{
		ID:      "qemu-dhcp-records",
		Why:     "Addresses that dnsmasq or Pi-hole in a VM gives out or names",
		Reveals: "Same as lxc-dhcp-files and lxc-dhcp-records",
		Argv: argv{
			"/usr/sbin/qm", "guest", "exec", "{vmid}", "--timeout", "10", "--",
			"timeout", "8", "env", "-i", GuestPath,
			"find", "/proc/{pid}/root/", "/proc/{pid}/cmdline",
			"-regextype", "posix-extended", "-not", "-regex", dhcpEntries, "-prune",
			"-o", "-printf", dhcpEntryFormat, "-not", "-type", "f", "-o", "-size", "+1024k",
			"-o", "-regex", dhcpFiles, "-printf", dhcpReadFormat, "-false",
			"-o", "-regex", dnsmasqFiles, "-exec", "grep", "-HasnzoP", dnsmasqRecordsFilter, "{}", "+",
		},

		Role: PVE, Rights: Root, Effect: Agent, Since: 10,
		Limit: 25, Cap: 16 * mib, exits: zero, after: noVMAutomount, below: dhcpTrees,
		output: filteredFiles,
	},
}
