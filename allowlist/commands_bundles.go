package allowlist

// A bundle saves Perl starts: find runs several programs in one visit to a VM. Each part has a
// heading that names the command which it replaces, and TestBundlesRepeatListedCommands checks
// that it has that command's arguments. A part runs once, at find's starting point, and gets
// nothing from find. The search of find itself follows the last heading.
//
// qemu-survey and dockerBundleCommands are bundles too. If a bundle or a part fails, the client
// sends the command itself.
var bundleCommands = []Form{
	{
		ID:  "qemu-checkup",
		Why: "A VM's kernel errors, failed services, inodes, routing and recent changes",
		Reveals: "Same as qemu-kernel-log, qemu-failed-units, qemu-df-inodes, " +
			"qemu-routing-tables, qemu-package-log and qemu-changed-files",
		Argv: argv{
			"/usr/sbin/qm", "guest", "exec", "{vmid}", "--timeout", "10", "--",
			"timeout", "8", "find", "/",
			"-maxdepth", "7", "-xdev", "-regextype", "posix-extended",

			"-path", "/", "-printf", `\0qemu-kernel-log\n`, "-exec", "timeout", "-v", "3",
			"journalctl", "--no-pager", "--quiet", "--output=short-unix", "--reverse",
			"--since=-7d", "--lines=1000", "--case-sensitive=true",
			journalGrep["qemu-kernel-log"], "--identifier=kernel",
			";", "-printf", partSucceeded, "-false", "-o",

			"-path", "/", "-printf", `\0qemu-failed-units\n`, "-exec",
			"systemctl", "show", "--no-pager", "--state=failed,activating,running",
			guestUnitProperties, "*.service",
			";", "-printf", partSucceeded, "-false", "-o",

			"-path", "/", "-printf", `\0qemu-df-inodes\n`, "-exec",
			"df", "--local", "--type=ext4", "--type=xfs", "--output=fstype,itotal,iused,target",
			";", "-printf", partSucceeded, "-false", "-o",

			"-path", "/", "-printf", `\0qemu-routing-tables\n`, "-exec",
			"grep", "-HsoE", "-m1000", routingTablesPattern,
			"/proc/1/net/route", "/proc/1/net/fib_trie",
			";", "-printf", partSucceeded, "-false", "-o",

			"-path", "/", "-printf", `\0qemu-package-log\n`, "-exec",
			"grep", "-hsoE", packageChangePattern, "/var/log/dpkg.log.1", "/var/log/dpkg.log",
			";", "-printf", partSucceeded, "-false", "-o",

			"-path", "/", "-printf", lastHeading, "-false", "-o",
			"-regex", unsearchedPattern, "-prune",
			"-o", "-regex", timeZonePattern, "-printf", timeZoneFormat,
			"-o", "-regex", landmarkPattern, "-printf", changedFileFormat,
			"-o", "-regex", changedFilePattern, "-ctime", "-7", "-printf", changedFileFormat,
			"-o", "-type", "l", "-regex", linkPlaces, "-not", "-lname", "*[[:cntrl:]]*",
			"-printf", linkFormat,
			"-o", "-regex", searchedDirectoryPattern, "-o", "-prune",
		},

		Role: PVE, Rights: Root, Effect: Agent, Since: 5,
		Limit: 25, Cap: 16 * mib, exits: zero, after: noVMAutomount,
		output: journalMessages,
	},
}

// Each heading begins with NUL, which no part prints.
const (
	partSucceeded = `\0ok\n`
	lastHeading   = `\0rest\n`
)

// dockerIsActive is a symlink that systemd keeps only while the unit runs. A query cannot start
// Docker then.
const dockerIsActive = "/var/run/systemd/units/invocation:docker.service"
