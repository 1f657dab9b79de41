package allowlist

// Facts about one machine, read only on request. BusyBox accepts these commands too.
var guestFactCommands = []Form{
	{
		// As in a VM, find runs one program at each of its starting points. Its
		// message about a missing /proc/modules shows that the kernel loads no modules.
		ID:  "lxc-kernel-tables",
		Why: "Interfaces, routes, DNS servers and mounts of a container",
		Reveals: "Interfaces, addresses, routes, DNS servers and search domains; mount points " +
			"with their flags, owner IDs and modes, and sources that are a plain path or " +
			"[USER@]HOST:PATH; whether nf_tables is loaded; no URLs or free-form options",
		Argv: argv{
			"/usr/bin/lxc-attach", "-n", "{vmid}", "--clear-env", "--",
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
			"/usr/bin/lxc-attach", "-n", "{vmid}", "--clear-env", "--",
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
	{
		ID:      "node-fstab",
		Why:     "The disks and shares that a node should have mounted",
		Reveals: "Mount points, types and a few flags in fstab; no sources or free-form options",
		Argv:    argv{"/bin/grep", "-HnsoE", fstabPattern, "/etc/fstab"},

		Role: PVE, Rights: Any, Effect: None, Since: 9,
		Limit: 10, Cap: mib, exits: files,
		output: filteredFiles,
	},
	{
		// As in lxc-system-files, grep follows no symlink and enters only directories named etc.
		ID:      "lxc-fstab",
		Why:     "The disks and shares that a container should have mounted",
		Reveals: "Same as node-fstab",
		Argv: argv{
			"/usr/bin/prlimit", "--as=268435456",
			"/bin/grep", "-rasnoE", "-m500", "--include=fstab",
			"--exclude-dir=*[!c/]", "--exclude-dir=*[!t]c", "--exclude-dir=*[!e]tc",
			"--exclude-dir=?*etc", "--exclude-dir=c", "--exclude-dir=tc",
			fstabPattern, "/proc/{init}/root/",
		},

		Role: PVE, Rights: Root, Effect: Reads, Since: 9,
		Limit: 10, Cap: 4 * mib, exits: files,
		output: filteredFiles, variantOf: "node-fstab",
	},
	{
		ID:      "qemu-fstab",
		Why:     "The disks and shares that a VM should have mounted",
		Reveals: "Same as node-fstab",
		Argv: argv{
			"/usr/sbin/qm", "guest", "exec", "{vmid}", "--timeout", "10", "--",
			"grep", "-HnsoE", fstabPattern, "/etc/fstab",
		},

		Role: PVE, Rights: Root, Effect: Agent, Since: 9,
		Limit: 25, Cap: mib, exits: zero,
		output: filteredFiles, variantOf: "node-fstab",
	},
	{
		ID:      "qemu-host-keys",
		Why:     "The host key with which init verifies a VM's own SSH",
		Reveals: "Public SSH host keys; no comments",
		Argv: argv{
			"/usr/sbin/qm", "guest", "exec", "{vmid}", "--timeout", "10", "--",
			"grep", "-hsoE", "-m", "1",
			"^(ssh-rsa|ssh-ed25519|ecdsa-sha2-nistp[0-9]+) AAAA[A-Za-z0-9+/=]+",
			"/etc/ssh/ssh_host_ed25519_key.pub", "/etc/ssh/ssh_host_ecdsa_key.pub",
			"/etc/ssh/ssh_host_rsa_key.pub",
		},

		Role: PVE, Rights: Root, Effect: Agent, Since: 13,
		Limit: 25, Cap: mib, exits: zero,
		output: filteredFiles,
	},
}

// fstabPattern matches a mount point with its type. It lists the types, because any other word
// after a path could be part of a comment.
const fstabPattern = `^[[:space:]]*#` + // marks the line as a comment
	`|[[:space:]]/[^[:space:]]*[[:space:]]+((` + fstabTypes + `)([[:space:]]|$)` +
	`|none[[:space:]]+((defaults|nofail|_netdev|r[ow]),)*r?bind)` +
	`|noauto|x-systemd\.automount`

const fstabTypes = `auto|ext[234]|xfs|zfs|jfs|btrfs|f2fs|bcachefs|vfat|exfat|ntfs3?|ntfs-3g|` +
	`hfsplus|nfs4?|cifs|smb3|ceph|9p|virtiofs|glusterfs|davfs|sshfs|s3fs|rclone|mergerfs|` +
	`autofs|bind|fuse(blk|3|\.[a-z0-9-]{1,20})?`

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
