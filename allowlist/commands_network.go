package allowlist

// Network.
var networkCommands = []Form{
	{
		ID:      "listeners",
		Why:     "Listening ports of the node and its containers",
		Reveals: "Local address and port of listening sockets; no peers or processes",
		Argv: argv{
			"/bin/grep", "-rsoE", "--include=tcp", "--include=tcp6",
			"--include=udp", "--include=udp6", listenersPattern, "/proc/{init}/net",
		},

		Role: PVE, Rights: Any, Effect: None, Since: 2,
		Limit: 10, Cap: mib, exits: files,
		output: filteredFiles,
	},
	{
		ID:  "lxc-routes",
		Why: "Addresses, DHCP leases and gateways of containers",
		Reveals: "IPv4 addresses and routing tables, which neighbours answer ARP, and the " +
			"addresses of DNS listeners; no MACs or connections",
		Argv: argv{
			"/bin/grep", "-rsoE", "-m1000", "--include=route", "--include=fib_trie", "--include=arp",
			"--include=udp", "--include=udp6", containerNetworkPattern, "/proc/{init}/net",
		},

		Role: PVE, Rights: Any, Effect: None, Since: 2,
		Limit: 10, Cap: 4 * mib, exits: files,
		output: filteredFiles,
	},
	{
		// grep -r follows no symlink. The exclusions leave etc, run, systemd and resolve.
		ID:      "lxc-resolvers",
		Why:     "DNS servers of containers",
		Reveals: "The DNS servers in resolv.conf and those of systemd-resolved",
		Argv: argv{
			"/usr/bin/prlimit", "--as=268435456",
			"/bin/grep", "-rasoE", "-m20", "--include=resolv.conf",
			"--exclude-dir=*[!cdne/]", "--exclude-dir=?", "--exclude-dir=??",
			"--exclude-dir=*[!t]c", "--exclude-dir=*[!e]tc", "--exclude-dir=?*etc",
			"--exclude-dir=*[!u]n", "--exclude-dir=*[!r]un", "--exclude-dir=?*run",
			"--exclude-dir=*[!m]d", "--exclude-dir=*[!e]md", "--exclude-dir=*[!t]emd",
			"--exclude-dir=*[!v]e", "--exclude-dir=*[!l]ve", "--exclude-dir=*[!o]lve",
			"--exclude-dir=?*systemd", "--exclude-dir=?*resolve",
			resolversPattern, "/proc/{init}/root/",
		},

		Role: PVE, Rights: Root, Effect: Reads, Since: 2,
		Limit: 10, Cap: mib, exits: files,
		output: filteredFiles,
	},
	{
		// Interfaces are symlinks in /sys/class/net. The exclusions name the links that lead on.
		ID:  "node-network",
		Why: "Gateway, link speed, forwarding and unapplied network settings",
		Reveals: "IPv4 routes; speed, duplex and frame counters; configured addresses, gateways and " +
			"VLANs, and whether NAT is configured; no hook commands or keys",
		Argv: argv{
			"/bin/grep", "-RasHoP", "-m1000", "--include=interfaces", "--include=interfaces.new",
			"--include=route", "--include=forwarding", "--include=speed", "--include=duplex",
			"--include=rx_packets", "--include=rx_crc_errors", "--include=bridge-nf-call-iptables",
			"--exclude-dir=device", "--exclude-dir=subsystem", "--exclude-dir=master",
			"--exclude-dir=upper_*", "--exclude-dir=lower_*", "--exclude-dir=brport",
			"--exclude-dir=brif", "--exclude-dir=phydev", "--exclude-dir=phy80211",
			"--exclude-dir=of_node", "--exclude-dir=queues", "--exclude-dir=veth*",
			"--exclude-dir=tap[0-9]*", "--exclude-dir=fw[blp][rn][0-9]*",
			nodeNetworkPattern, "/etc/network/interfaces", "/etc/network/interfaces.new",
			"/proc/net/route", "/proc/sys/net/ipv4/conf",
			"/proc/sys/net/bridge/bridge-nf-call-iptables", "/sys/class/net",
		},

		Role: PVE, Rights: Any, Effect: None, Since: 2,
		Limit: 10, Cap: 2 * mib, exits: files,
		output: filteredFiles,
	},
	{
		ID:      "firewall-options",
		Why:     "Firewall options that block a guest",
		Reveals: "Input policy, DHCP and IP filter options of guests; no rules or addresses",
		Argv: argv{
			"/bin/grep", "-rsoiE", "--include=[1-9]*.fw", "--exclude-dir=priv",
			firewallOptionsPattern, "/etc/pve/firewall",
		},

		Role: PVE, Rights: WWWData, Effect: None, Since: 2,
		Limit: 10, Cap: mib, exits: files,
		output: filteredFiles,
	},
	{
		ID:  "forward-rules",
		Why: "Guest traffic that Docker on the node drops",
		Reveals: "The whole iptables FORWARD chain, because iptables cannot omit comments. The " +
			"client keeps only interfaces, states, counters and targets, so comments and " +
			"addresses reach no result or recording",
		Argv: argv{"/usr/sbin/iptables", "-w", "2", "-v", "-S", "FORWARD"},

		Role: PVE, Rights: Root, Effect: Netfilter, Since: 2,
		Limit: 10, Cap: mib, exits: zero,
		output: report,
	},
	{
		ID:      "docker-user-rules",
		Why:     "Exceptions to Docker's forwarding policy",
		Reveals: "Same as forward-rules, for the DOCKER-USER chain",
		Argv:    argv{"/usr/sbin/iptables", "-w", "2", "-v", "-S", "DOCKER-USER"},

		Role: PVE, Rights: Root, Effect: Netfilter, Since: 2,
		Limit: 10, Cap: mib, exits: zero,
		output: report, variantOf: "forward-rules",
	},
	{
		ID:  "sdn",
		Why: "SDN subnets",
		Reveals: "Names of zones and VNets, their bridges and VLAN tags; subnets, gateways and " +
			"DHCP ranges",
		Argv: argv{
			"/bin/grep", "-asHE", sdnPattern,
			"/etc/pve/sdn/subnets.cfg", "/etc/pve/sdn/vnets.cfg",
			"/etc/pve/sdn/zones.cfg",
		},

		Role: PVE, Rights: WWWData, Effect: None,
		Limit: 10, Cap: mib, exits: files,
		output: filteredFiles,
	},
	{
		ID:      "sdn-ipam",
		Why:     "Addresses reserved by SDN",
		Reveals: "IP addresses, MACs and hostnames assigned by SDN",
		Argv: argv{
			"/usr/bin/tail", "-v", "-n", "+1",
			"/etc/pve/sdn/pve-ipam-state.json",
		},

		Role: PVE, Rights: WWWData, Effect: None,
		Limit: 10, Cap: 4 * mib, exits: missing,
		output: wholeFiles,
	},
	{
		ID:      "addresses",
		Why:     "Node addresses and bridges",
		Reveals: "Interfaces with their aliases and link settings, IP addresses and MACs",
		Argv:    argv{"/bin/ip", "-j", "-d", "addr", "show"},

		Role: PVE, OnPBS: true, Rights: Any, Effect: None,
		Limit: 10, Cap: 4 * mib, exits: zero,
		output: report,
	},
	{
		ID:      "neighbours",
		Why:     "Hosts seen on the local network",
		Reveals: "IP addresses and MACs in the neighbour table",
		Argv:    argv{"/bin/ip", "-j", "neigh", "show"},

		Role: PVE, Rights: Any, Effect: None,
		Limit: 10, Cap: 4 * mib, exits: zero,
		output: report,
	},
	{
		ID:      "routes",
		Why:     "Directly connected networks",
		Reveals: "Routing tables",
		Argv:    argv{"/bin/ip", "-j", "route", "show", "table", "all"},

		Role: PVE, Rights: Any, Effect: None,
		Limit: 10, Cap: 4 * mib, exits: zero,
		output: report,
	},
	{
		ID:      "route-rules",
		Why:     "Whether a VPN's routing table applies to the local subnet",
		Reveals: "IPv4 policy routing rules",
		Argv:    argv{"/bin/ip", "-j", "rule", "show"},

		Role: PVE, Rights: Any, Effect: None, Since: 2,
		Limit: 10, Cap: mib, exits: zero,
		output: report,
	},
	{
		ID:  "named-addresses",
		Why: "Addresses and volumes referenced in configuration files",
		Reveals: "IP addresses, guest volume names and DHCP range tags in these files, even in " +
			"comments and logs; and if an address begins a line, as in /etc/hosts, the words " +
			"after it that could be host names, whatever they mean in that file",
		Argv: argv{
			"/bin/grep", "-rasoE", "--exclude-dir=priv", namedAddressPattern,
			"/etc/pve/corosync.conf", "/etc/pve/ceph.conf", "/etc/pve/datacenter.cfg",
			"/etc/pve/status.cfg", "/etc/pve/domains.cfg", "/etc/pve/notifications.cfg",
			"/etc/pve/firewall", "/etc/pve/local/config", "/etc/pve/local/host.fw",
			"/etc/pve/sdn/zones.cfg", "/etc/pve/sdn/subnets.cfg", "/etc/hosts",
			"/etc/ethers", "/etc/resolv.conf", "/etc/fstab", "/etc/exports",
			"/etc/network", "/etc/dnsmasq.conf", "/etc/dnsmasq.d", "/etc/dhcp",
			"/etc/kea", "/etc/keepalived", "/etc/haproxy", "/etc/nginx", "/etc/nut",
			"/etc/apcupsd", "/etc/chrony", "/etc/iscsi", "/etc/systemd", "/etc/crypttab",
			"/etc/samba", "/etc/target", "/var/lib/misc",
		},

		Role: PVE, Rights: WWWData, Effect: Reads,
		Limit: 10, Cap: mib, exits: files, after: noNodeAutomount,
		output: filteredFiles,
	},
	{
		ID:      "bridge-vlans",
		Why:     "Bridge VLANs",
		Reveals: "VLANs of bridge ports",
		Argv:    argv{"/sbin/bridge", "-j", "-compressvlans", "vlan", "show"},

		Role: PVE, Rights: Any, Effect: None,
		Limit: 10, Cap: mib, exits: zero,
		output: report,
	},
	{
		ID:      "ping",
		Why:     "Address probing by ARP or neighbour discovery",
		Reveals: "Whether the address responds",
		Argv:    argv{"/bin/ping", "-n", "-c", "1", "-W", "3", "{ip}"},

		Role: PVE, Rights: Any, Effect: Probe,
		Limit: 8, Cap: 64 * kib, exits: search,
		output: report,
	},
}
