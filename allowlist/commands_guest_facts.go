package allowlist

// Facts about one guest, read only on request. BusyBox accepts these commands too.
var guestFactCommands = []Form{
	{
		// find saves Perl starts: it runs one program at each of its starting points. Its
		// message about a missing /proc/modules shows that the kernel loads no modules.
		ID:  "lxc-kernel-tables",
		Why: "Interfaces, routes, DNS servers and mounts of a container",
		Reveals: "Interfaces, addresses, routes, DNS servers and search domains; mount points " +
			"with their flags, owner IDs and modes, and sources that are a plain path or " +
			"[USER@]HOST:PATH; whether nf_tables is loaded; no URLs or free-form options",
		Argv: argv{
			"/usr/sbin/pct", "exec", "{vmid}", "--",
			"find", "/proc/net/dev", "/proc/net/route", "/proc/1/mountinfo", "/proc/modules",
			"/sys/devices/virtual/net", "-maxdepth", "2",
			"-path", "/proc/net/dev", "-exec", "ip", "addr", "show", ";", "-o",
			"-path", "/proc/net/route", "-exec", "ip", "route", "show", "table", "all", ";", "-o",
			"-path", "/proc/1/mountinfo", "-exec",
			"grep", "-HnoE", mountSourcePattern, "/proc/1/mountinfo", ";", "-o",
			"-name", "uevent", "-exec", "grep", "-HsoE", networkSettingsPattern,
			"/etc/resolv.conf", "/var/run/systemd/resolve/resolv.conf",
			"/proc/net/vlan/config", "/proc/modules", "{}", "+",
		},

		Role: PVE, Rights: Root, Effect: Enters, Since: 7,
		Limit: 15, Cap: 2 * mib, exits: search,
		output: filteredFiles,
	},
	{
		ID:      "qemu-kernel-tables",
		Why:     "Interfaces, routes, DNS servers and mounts of a VM",
		Reveals: "Same as lxc-kernel-tables",
		Argv: argv{
			"/usr/sbin/qm", "guest", "exec", "{vmid}", "--timeout", "10", "--",
			"find", "/proc/net/dev", "/proc/net/route", "/proc/1/mountinfo", "/proc/modules",
			"/sys/devices/virtual/net", "-maxdepth", "2",
			"-path", "/proc/net/dev", "-exec", "ip", "addr", "show", ";", "-o",
			"-path", "/proc/net/route", "-exec", "ip", "route", "show", "table", "all", ";", "-o",
			"-path", "/proc/1/mountinfo", "-exec",
			"grep", "-HnoE", mountSourcePattern, "/proc/1/mountinfo", ";", "-o",
			"-name", "uevent", "-exec", "grep", "-HsoE", networkSettingsPattern,
			"/etc/resolv.conf", "/var/run/systemd/resolve/resolv.conf",
			"/proc/net/vlan/config", "/proc/modules", "{}", "+",
		},

		Role: PVE, Rights: Root, Effect: Agent, Since: 7,
		Limit: 25, Cap: 2 * mib, exits: zero,
		output: filteredFiles, variantOf: "lxc-kernel-tables",
	},
	{
		ID:      "lxc-package-versions",
		Why:     "Installed packages of a container with dpkg or apk",
		Reveals: "Names, versions and states of all packages",
		Argv: argv{
			"/usr/sbin/pct", "exec", "{vmid}", "--",
			"grep", "-hsE", packageVersionPattern, "/var/lib/dpkg/status", "/lib/apk/db/installed",
		},

		Role: PVE, Rights: Root, Effect: Enters, Since: 7,
		Limit: 15, Cap: 2 * mib, exits: files,
		output: filteredFiles,
	},
	{
		ID:      "qemu-package-versions",
		Why:     "Installed packages of a VM with dpkg or apk",
		Reveals: "Same as lxc-package-versions",
		Argv: argv{
			"/usr/sbin/qm", "guest", "exec", "{vmid}", "--timeout", "10", "--",
			"grep", "-hsE", packageVersionPattern, "/var/lib/dpkg/status", "/lib/apk/db/installed",
		},

		Role: PVE, Rights: Root, Effect: Agent, Since: 7,
		Limit: 25, Cap: 2 * mib, exits: zero,
		output: filteredFiles, variantOf: "lxc-package-versions",
	},
}

// mountSourcePattern matches fragments of a line of mountinfo. It matches a source whole or not
// at all.
const mountSourcePattern = mountInfoPattern + ` r[ow][a-z,]*` + // the kernel's own flags
	`| - [a-z0-9._-]+( ` + plainMountSource + ` r[ow])?| r[ow]` + // type, source and state
	`|,(emergency_ro|soft|hard|(vers|[ug]id|(file|dir)_mode)=[0-9.]+)`

// plainMountSource matches no URL, KEY=VALUE or USER:PASSWORD@HOST.
const (
	plainMountSource = `([a-z0-9._-]+@)?/{0,2}(` + sourceCharacter + `+(:+/?|/))*` +
		sourceCharacter + `*`
	sourceCharacter = `[^ :/@=,;?&%#]`
)

// networkSettingsPattern matches lines of resolv.conf, a VLAN's ID, the kind of an interface and
// one kernel module.
const networkSettingsPattern = `^nameserver[[:space:]]+[0-9a-fA-F.:]{2,45}` +
	`|^search([[:space:]]+[A-Za-z0-9.-]+)+` +
	`|^[^ #;]{1,15} *\| [0-9]{1,4} |^DEVTYPE=[a-z]+$|^INTERFACE=lo$|^nf_tables `

// packageVersionPattern matches three fields of dpkg's database, and two of apk's.
const packageVersionPattern = `^(Package: |Version: |[PV]:)[A-Za-z0-9.+:~_-]+$|^Status: [a-z -]+$`
