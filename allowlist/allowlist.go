// Package allowlist is the complete list of commands that pvelens can run.
//
// This file shows why none of them asks for a change. Package transport accepts only a [Command],
// and only [Check] creates one, from an argv that equals an entry of a commands_*.go file.
// The only parts that vary are the typed parameters below. There are no deny rules and no
// wildcards, and no setting adds a command.
//
// This file and the commands_*.go files contain only data; TestTableIsData enforces that.
package allowlist

// programs lists everything that the entries use. TestEveryArgumentIsAccountedFor fails
// on any other program, option, verb or operand, at any depth of wrapping.
//
// options are separated by spaces; "=" gives the value that an option takes. operands lists
// the permitted sequences of the remaining arguments; "..." repeats one. These placeholders
// stand for a kind of argument, and all other text is literal:
//
//	COMMAND  a program of this table, with its arguments
//	PATH     an absolute path or {mountpoint}, which the program does not open for reading
//	FILE     a path below /etc, /usr, /var, /mnt, /proc or parts of /lib and /sys;
//	         for composeFilters in composepatterns.go, also what find passes from their places
//	NUMBER   a decimal number
//	AGE      a time in the past, such as -7d
//	GLOB, NAME, PATTERN, FORMAT  text that does not start with "-"
var programs = []program{
	// Wrappers. None of them starts a shell.
	{
		name: "env", options: "-i -u=NAME -C=/",
		operands: lines{
			"COMMAND", GuestPath + " COMMAND", memoryTempDir + " COMMAND", "TZ=UTC COMMAND",
			vmPath + " " + textLocale + " COMMAND", vmPath + " " + byteLocale + " COMMAND",
			GuestPath + " HOME=/ COMMAND",
		},
		why: "Only removes variables and sets the directory, PATH, HOME, TMPDIR, TZ or LC_ALL.",
	},
	{
		name: "timeout", options: "-k=NUMBER -v", operands: lines{"NUMBER COMMAND", "{seconds} COMMAND"},
		why: "Signals only the command that it started.",
	},
	{
		name: "sudo", options: "-n", operands: lines{"-- COMMAND"},
		why: "Only changes the user.",
	},
	{
		name: "setpriv", options: "--reuid={uid} --regid=65534 --clear-groups --no-new-privs",
		operands: lines{"COMMAND"},
		why:      "Only gives up root's rights.",
	},
	{
		name: "prlimit", options: "--as=NUMBER --data=NUMBER", operands: lines{"COMMAND", "-- COMMAND"},
		why: "Without --pid, it limits only the command that it starts.",
	},
	{
		name: "lxc-attach", options: "-n={vmid} --clear-env", operands: lines{"-- COMMAND"},
		why: "Starts a program of this table in a running container, under the container's own " +
			"restrictions: -e and -s, which keep the node's privileges, and -L, which writes, are absent.",
	},
	{
		name: "lxc-attach", options: "-n={vmid} --clear-env -f=/dev/null -s=NETWORK",
		operands: lines{
			"-- /usr/bin/setpriv --reuid=65534 --regid=65534 --clear-groups --no-new-privs COMMAND",
			"-- /usr/bin/setpriv --reuid=65534 --regid=65534 --clear-groups " +
				"--inh-caps=+net_raw --ambient-caps=+net_raw COMMAND",
		},
		why: "Starts the node's own program in a container's network, and enters nothing else of " +
			"it. -f keeps out its configuration, and so its variables. setpriv first gives up " +
			"root's rights, except the raw socket that ping needs.",
	},
	{name: "pct", operands: lines{"list"}, why: "Lists containers."},
	{
		name: "qm", options: "--timeout=NUMBER",
		operands: lines{"list", "guest exec {vmid} -- COMMAND"},
		why:      "Lists VMs, or has a guest agent start a program of this table.",
	},

	// Programs that can also write, with other verbs or options.
	{
		name:    "pvesh",
		options: "--noproxy --output-format=json --content=backup --timeframe=day --cf=AVERAGE",
		operands: lines{
			"get /cluster/resources",
			"get /nodes/{node}/storage/{storage}/content",
			"get /nodes/{node}/lxc/{vmid}/interfaces",
			"get /nodes/{node}/lxc/{vmid}/rrddata",
			"get /nodes/{node}/lxc/{vmid}/status/current",
			"get /nodes/{node}/qemu/{vmid}/agent/get-fsinfo",
			"get /nodes/{node}/qemu/{vmid}/agent/network-get-interfaces",
			"get /nodes/{node}/qemu/{vmid}/rrddata",
			"get /nodes/{node}/qemu/{vmid}/status/current",
		},
		why: "Some GET handlers write, so each path is listed; evidence.go cites their source.",
	},
	{
		name: "docker",
		options: "--host=unix:///var/run/docker.sock -a --no-trunc --format=FORMAT " +
			"--timestamps --tail=NUMBER --tail={lines} -v --digests --all " +
			"--filter=dangling=true --host=unix://" + userSocket,
		operands: lines{
			"ps", "version", "container inspect {container}", "container inspect {cid}",
			"container logs {cid}", "system df", "image inspect {object}",
			"{container,network} inspect {object}", "{system,network} {info,ls}",
			"container inspect {object}", "network ls", "system info", "volume ls", "image ls",
		},
		why: "These verbs send only GET and HEAD requests to the local daemon.",
	},
	{
		name: "podman", options: "-a --no-trunc --format=FORMAT --timestamps --tail=NUMBER",
		operands: lines{
			"ps", "container inspect {container}", "container logs {cid}", "image inspect {object}",
		},
		why: "These verbs change no container, although Podman opens its database for writing.",
	},
	{
		name: "find",
		options: "-maxdepth=NUMBER -xdev -regextype=posix-extended -regex=PATTERN -name=GLOB " +
			"-path=GLOB -type=NAME -uid=NUMBER -ctime=NUMBER -mtime=NUMBER -links=NUMBER -perm=NUMBER " +
			"-lname=GLOB -size=NAME -prune -o -not -false -printf=FORMAT -print -ls -exec=COMMAND " +
			"-fstype=NAME -readable -executable -ignore_readdir_race -uid={uid} -inum=NUMBER -quit " +
			"-execdir=COMMAND",
		operands: lines{"PATH..."},
		why:      "Prints, or starts a program of this table: no -delete or -fprint.",
	},
	{
		name: "journalctl",
		options: "--no-pager --quiet --output=NAME --output-fields=NAME --reverse --lines=NUMBER " +
			"--lines={lines} --all --since=AGE --since={since} --until={until} " +
			"--case-sensitive=true --grep=PATTERN --identifier=NAME --unit=NAME",
		operands: lines{"", "NAME..."},
		why:      "These only select and format entries: no --vacuum, --rotate or --cursor-file.",
	},
	{
		name: "systemctl", options: "--no-pager --state=NAME --property=NAME",
		operands: lines{"show NAME..."},
		why:      "show prints properties, and starts no unit.",
	},
	{
		name: "ip", options: "-j -d -4",
		operands: lines{"addr show", "neigh show", "route show table all", "rule show"},
		why:      "show only dumps kernel tables.",
	},
	{
		name: "bridge", options: "-j -compressvlans", operands: lines{"vlan show"},
		why: "show only dumps a kernel table.",
	},
	{
		name: "iptables", options: "-w=NUMBER -v -S", operands: lines{"FORWARD", "DOCKER-USER"},
		why: "-S prints a chain. It resets no counter, as -Z would.",
	},
	{
		name: "iptables-save", operands: lines{""},
		why: "Prints the tables that exist. -f, which writes a file, is absent.",
	},
	{
		name: "zpool", options: "-H -p -o=NAME", operands: lines{"status {pool}", "list {pool}"},
		why: "These verbs only report. -c, which runs scripts, is absent.",
	},
	{
		name: "zfs", options: "-H -p -r -t=NAME -o=NAME", operands: lines{"list {pool}"},
		why: "list only reports.",
	},
	{
		name: "lvs", options: "--reportformat=json --units=b --nosuffix -a -o=NAME", operands: lines{""},
		why: "Reports logical volumes. It caches what it scanned in /run/lvm.",
	},
	{
		name: "ceph", options: "--conf=/etc/pve/ceph.conf --connect-timeout=NUMBER --format=json",
		operands: lines{"health detail", "osd pool ls detail", "osd tree down"},
		why:      "All are queries that the monitors answer with read permission.",
	},
	{
		name: "smartctl", options: "-n=standby -H -A -j", operands: lines{"/dev/{disk}"},
		why: "Prints health and attributes. It starts no self-test and changes no setting.",
	},
	{
		name: "corosync-quorumtool", options: "-s", operands: lines{""},
		why: "-s shows the status. -e and -v, which change votes, are absent.",
	},
	{
		name: "chronyc", options: "-n -c -h=127.0.0.1", operands: lines{"tracking"},
		why: "tracking is a report, and chronyd accepts only reports over IP.",
	},
	{
		name: "dpkg", options: "--verify", operands: lines{"NAME..."},
		why: "--verify only compares files with their checksums.",
	},
	{
		name: "apt",
		options: "--installed --all-versions -o=Dir::Cache::pkgcache= " +
			"-o=Dir::Cache::srcpkgcache= -o=Acquire::Languages=none",
		operands: lines{"list"},
		why:      "list downloads nothing and runs no hook; without their names, it saves no caches.",
	},
	{
		name: "date", operands: lines{"+%s.%N%z"},
		why: "An operand that starts with + is a format, not a time to set.",
	},

	// Programs that have no way to change a file or setting.
	{
		name: "grep",
		options: "-E -P -H -h -I -R -r -a -i -l -n -o -q -s -z -m=NUMBER --null " +
			"--include=GLOB --exclude=NAME --exclude-dir=NAME --devices=skip",
		operands: lines{"PATTERN FILE..."},
		why:      "Prints what matches. No pattern can write or run anything.",
	},
	{
		name: "grep", options: "-q -F -e=PATTERN", operands: lines{"/proc/mounts"},
		why: "Tells whether the table of mounts has one of some fixed texts.",
	},
	{
		name: "tail", options: "-v -n=+1 -c=NUMBER -c={bytes}", operands: lines{"FILE..."},
		why: "Prints files.",
	},
	{name: "head", options: "-v -c=NUMBER", operands: lines{"FILE..."}, why: "Prints files."},
	{
		name: "stat", options: "-L -c=FORMAT --format=FORMAT --file-system", operands: lines{"PATH..."},
		why: "Prints metadata.",
	},
	{
		name: "ls", options: "-l -n -d -R -b -Q --time-style=FORMAT --ignore=NAME",
		operands: lines{"PATH..."}, why: "Prints metadata.",
	},
	{
		name: "du",
		options: "--one-file-system --max-depth=NUMBER --all --inodes --block-size=NUMBER " +
			"--threshold=NAME",
		operands: lines{"PATH"},
		why:      "Prints the sizes of directories.",
	},
	{
		name: "df",
		options: "-P -k -i -T -t=NAME --local --type=NAME --exclude-type=NAME " +
			"--block-size=NUMBER --output=NAME",
		operands: lines{""},
		why:      "Prints the sizes of filesystems.",
	},
	{
		name: "lsblk", options: "--json --bytes --nodeps --output=NAME", operands: lines{""},
		why: "Prints what sysfs and udev know about disks.",
	},
	{
		name: "dpkg-query", options: "-W -S -f=FORMAT", operands: lines{"", "NAME..."},
		why: "Prints the package database.",
	},
	{
		name: "ping", options: "-n -c=1 -W=NUMBER", operands: lines{"{ip}"},
		why: "Sends one echo request.",
	},
	{name: "echo", operands: lines{"pvelens-probe"}, why: "Prints a word."},
	{name: "printf", operands: lines{"FORMAT"}, why: "Prints a fixed heading."},
	{name: "sleep", operands: lines{"1"}, why: "Waits for a second."},
	{name: "true", operands: lines{"lock-probe"}, why: "Does nothing."},
	{name: "pvelens-gate", options: "--version", operands: lines{""}, why: "Prints its version."},
}

// reportCommands are all that the access level reports permits.
var reportCommands = argv{
	// The login. Only doctor sends the last two, which test the gate.
	"probe", "lock-probe", "gate-version",

	// Nodes and guests.
	"members", "state", "guest-configs", "cluster-configs", "pools", "ha-state",
	"guest-processes", "node-packages", "node-tasks", "clock", "mounts",

	// What runs and listens, which also shows whether Docker may be asked.
	"processes", "sockets", "host-programs",
	"lxc-services", "lxc-mount-tables", "lxc-file-types", "lxc-programs",
	"qemu-survey", "qemu-busybox-survey", "qemu-programs",

	// Containers and stacks.
	"lxc-docker-ps", "lxc-docker-inspect", "lxc-docker-objects",
	"lxc-compose-files", "lxc-busybox-compose-files",
	"qemu-docker-ps", "qemu-docker-inspect", "qemu-compose-files", "qemu-busybox-compose-files",

	// Addresses: networks, guests, Docker's networks and DHCP servers.
	"addresses", "routes", "bridge-vlans", "neighbours", "ping",
	"lxc-routes", "lxc-neighbours", "lxc-ping",
	"named-addresses", "sdn", "sdn-ipam", "lxc-interfaces", "qemu-interfaces",
	"lxc-docker-overview", "lxc-docker-settings-inspect",
	"qemu-docker-overview", "qemu-docker-settings-inspect",
	"lxc-dhcp-files", "lxc-dhcp-records", "lxc-dhcp-adguard", "qemu-dhcp-config",

	// A VMID for a guest with a free address.
	"vmid-rules",

	// Free ports: those to which a reverse proxy forwards.
	"lxc-proxy-files", "lxc-nginx-routes", "lxc-nginx-sites", "lxc-caddy-routes",
	"lxc-traefik-config", "lxc-container-config", "qemu-proxy-config",
}

// Parameters are the only arguments, or path segments, that vary. shape must match the
// whole value; most is how often its argument may repeat. All four fields are part of
// the hash of every command that uses the parameter.
var slots = []slot{
	{
		name: "{vmid}", shape: `[1-9][0-9]{2,8}`, most: 1,
		rule: "100..999999999, digits only, no sign, no leading zero",
	},
	{
		name: "{pid}", shape: `[1-9][0-9]{0,6}`, most: 1,
		rule: "1..9999999, digits only, no sign, no leading zero",
	},
	{
		name: "{init}", shape: `[1-9][0-9]{0,6}`, most: 100,
		rule: "a PID, as for {pid}; its argument may repeat with 1 to 100 values",
	},
	{
		name: "{node}", shape: `[A-Za-z0-9]([A-Za-z0-9-]{0,61}[A-Za-z0-9])?`, most: 1,
		rule: "a DNS label: letters, digits and inner hyphens, at most 63",
	},
	{
		name: "{storage}", shape: `[A-Za-z][A-Za-z0-9._-]{0,99}`, most: 1,
		rule: "a letter, then letters, digits, dot, underscore or hyphen, at most 100",
	},
	{
		name: "{container}", shape: `[0-9a-f]{64}`, most: 100,
		rule: "64 lower-case hex digits, 1 to 100 of them as the last words",
	},
	{
		name: "{cid}", shape: `[0-9a-f]{64}`, most: 1,
		rule: "one container ID: 64 lower-case hex digits",
	},
	{
		name: "{unit}", shape: `[A-Za-z0-9][A-Za-z0-9@:._-]{0,120}\.service`, most: 1,
		rule: "the name of a systemd service, without wildcards or escapes",
	},
	{
		name: "{name}", shape: `[A-Za-z0-9][A-Za-z0-9._-]{0,120}`, most: 1,
		rule: "a letter or digit, then letters, digits, dot, underscore or hyphen, at most 121",
	},
	{
		name: "{task}", most: 1,
		shape: `UPID:[A-Za-z0-9-]{1,63}:[0-9A-F]{8}:[0-9A-F]{8,9}:[0-9A-F]{8}:(acme|apt|auth|bulk|` +
			`ceph|cluster|dir|disk|download|ha|img|lvm|migrate|move|oci|prune|pull|push|qm|reload|` +
			`resize|srv|start|stop|suspend|unknownimg|vz|wipe|zfs)[a-z_-]{0,24}`,
		rule: "a task's UPID up to its type, which cannot be a console",
	},
	{
		name: "{pbstask}", most: 1,
		shape: `UPID:[A-Za-z0-9-]{1,63}(:[0-9A-F]{8,16}){4}:(acme|apt|backup|barcode|benchmark|` +
			`catalog|create|delete|dir|disk|eject|format|garbage|inventory|label|load|logrotate|` +
			`mount|move|notification|prune|reader|realm|rewind|s3|srv|sync|tape|unload|unmount|` +
			`verif|wipe|zfs)[a-z_-]{0,24}`,
		rule: "a backup server task's UPID up to its type, which cannot be a console",
	},
	{
		name: "{ip}", shape: `[0-9a-f:][0-9a-f:.]{1,44}`, most: 1,
		rule: "one unicast address in its shortest form: no zone, not IPv4-mapped, loopback " +
			"or unspecified",
	},
	{
		name: "{disk}", shape: `sd[a-z]{1,3}|nvme[0-9]{1,3}n[0-9]{1,3}`, most: 1,
		rule: "sd and 1 to 3 letters, or nvme0n1 and the like",
	},
	{
		name: "{pool}", shape: `[A-Za-z][A-Za-z0-9._:-]{0,99}`, most: 100,
		rule: "a letter, then letters, digits, dot, underscore, colon or hyphen, at most " +
			"100; 1 to 100 of them as the last words",
	},
	{
		name: "{since}", shape: `@[1-9][0-9]{9}`, most: 1,
		rule: "@ and a Unix time of 10 digits",
	},
	{
		name: "{until}", shape: `@[1-9][0-9]{9}`, most: 1,
		rule: "@ and a Unix time of 10 digits",
	},
	{
		name: "{logs}", shape: logsRoot + `|none`, most: 1,
		rule: "lib, which needs log access, or none",
	},
	{name: "{uid}", shape: `[1-9][0-9]{0,8}|[1-3][0-9]{9}`, most: 1, rule: "1..3999999999"},
	{name: "{seconds}", shape: `[1-9]`, most: 1, rule: "1..9"},
	{name: "{lines}", shape: `1000?`, most: 1, rule: "100 or 1000"},
	{
		name: "{bytes}", shape: `([1-9][0-9]?|1[0-9]{2}|20[0-9])000`, most: 1,
		rule: "1000..209000, in whole thousands",
	},
	{
		name: "{packaged}", shape: `[01]`, most: 1,
		rule: "1, to include the Docker of TrueNAS and of the snap, or 0, which is no process",
	},
	{
		name: "{machine}", shape: `0|[1-9][0-9]{0,6}`, most: 1,
		rule: "the PID of a guest's or host's init process, or 0, which is no process",
	},
	{name: "{sample}", shape: `proc|none`, most: 1, rule: "proc, to measure CPU usage, or none"},
	{
		name: "{tree}", most: 15,
		shape: `etc|opt|srv|home|root|mnt|data|docker|compose|stacks|apps?|usr|lib|var`,
		rule:  "one of 15 top-level directories, such as etc or opt; its argument may repeat",
	},
	{
		name: "{object}", shape: `[0-9a-f]{12}|[0-9a-f]{64}`, most: 100,
		rule: "12 or 64 lower-case hex digits, 1 to 100 of them as the last words",
	},
	{name: "{container,network}", shape: `container|network`, most: 1, rule: "container or network"},
	{name: "{system,network}", shape: `system|network`, most: 1, rule: "system or network"},
	{name: "{info,ls}", shape: `info|ls`, most: 1, rule: "info or ls"},

	// Only these three hold paths. steering.go says how they may be used.
	{
		name: "{directories}", shape: pathList, most: 1,
		rule: "/ and at most 400 absolute paths, separated by escaped bars, in at most 8,000 " +
			"bytes; each has at most 20 names of letters, digits, underscores, hyphens and escaped " +
			"dots, but no . or .., and is outside /etc/pve and /proc",
	},
	{name: "{trees}", shape: pathList, most: 1, rule: "as for {directories}"},
	{
		name: "{mountpoint}", most: 1,
		shape: `/|(/\.*[A-Za-z0-9_-][A-Za-z0-9._-]*){1,20}`,
		rule:  "/, or one such path of at most 255 bytes, with plain dots",
	},
}

// GuestPath is the entire environment of a command that enters a guest, so that
// variables of the node's login shell, such as a PBS password, do not reach it.
const GuestPath = "PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"

// Over a VM's own SSH, vmPath and a locale replace what the guest agent inherits from the
// init system. It includes Ubuntu's snaps, such as Docker.
const vmPath = GuestPath + ":/snap/bin"

// A command has the first locale, unless it has the trait MatchesBytes.
const (
	textLocale = "LC_ALL=C.UTF-8"
	byteLocale = "LC_ALL=C"
)

// vmLoginCommands test a login and identify its machine. Besides them, a VM's own SSH
// server is sent only what qm guest exec would start in that VM.
var vmLoginCommands = argv{"probe", ClientOnly, "gate-version", "host-macs"}

// Prefixes of the command line. Closing an SSH session does not end a root process on
// the node; timeout does. Docker hosts keep their environment, which rootless Podman
// needs, except for variables that select another daemon.
var (
	guestWords   = argv{"/usr/bin/env", "-i", GuestPath}
	vmWords      = argv{"/usr/bin/env", "-i", vmPath} // followed by the command's locale
	runtimeWords = argv{
		"/usr/bin/env", "-u", "DOCKER_HOST", "-u", "DOCKER_CONTEXT", "-u", "DOCKER_TLS",
		"-u", "DOCKER_TLS_VERIFY", "-u", "CONTAINER_HOST", "-u", "CONTAINER_CONNECTION",
	}
	timeoutWords = argv{"/usr/bin/timeout", "-k", "2"} // followed by the command's Limit
	sudoWords    = argv{"/usr/bin/sudo", "-n", "--"}
)

// GatePath is where the optional node-side gate is installed.
const GatePath = "/usr/local/libexec/pvelens-gate"

// ClientOnly is the one command that a gate always refuses. If it succeeds, the host
// has no gate.
const ClientOnly = "lock-probe"

// The commands, in one commands_*.go file per topic.
//
// Limit is the timeout in seconds and Cap the maximum output in bytes. attributes.go explains
// the other fields.
// Recordings depend on released entries: one that changes or leaves needs a migration in
// tools/recording.
//
// pct, qm and pvesh start Perl, which costs the node 0.5 to 2 s. pvesh is only used with
// get, and with --noproxy, without which it would connect to other nodes as root.
var topics = [][]Form{
	clusterCommands,
	settingCommands,
	nodeCommands,
	journalCommands,
	networkCommands,
	guestProbeCommands,
	firewallCommands,
	forwardingCommands,
	storageCommands,
	backupCommands,
	historyCommands,
	guestCommands,
	insideGuestCommands,
	serviceCommands,
	containerSocketCommands,
	workloadCommands,
	podCommands,
	dockerSettingsCommands,
	rootlessCommands,
	imageCommands,
	envFileCommands,
	composeCommands,
	groupCommands,
	directoryCommands,
	floodCommands,
	routeCommands,
	proxyConfigCommands,
	busyBoxCommands,
	tunnelCommands,
	dhcpCommands,
	changeCommands,
	treeCommands,
	appCommands,
	dataPathCommands,
	guestUpdateCommands,
	guestFactCommands,
	guestLogCommands,
	logCommands,
	vmLogCommands,
	bundleCommands,
	dockerBundleCommands,
	dockerHostCommands,
	backupServerCommands,
	backupServerTaskCommands,
	anyHostCommands,
}
