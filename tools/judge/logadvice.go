package judge

import "pvelens/allowlist"

// A failureMeaning describes one reason why a service or container fails, and its fix.
type failureMeaning struct {
	what   string
	advice string
	// inContainer and inVM replace advice in such a guest.
	inContainer string
	inVM        string
	// replaces is set if a Docker container has to be recreated to follow the advice.
	replaces bool
}

func (m failureMeaning) adviceFor(guestType string) string {
	if guestType == "lxc" && m.inContainer != "" {
		return m.inContainer
	}
	if guestType == "qemu" && m.inVM != "" {
		return m.inVM
	}
	return m.advice
}

const passDevice = "under {vmid} → Resources → Add → Device Passthrough, then restart the container."

// oldDataPath covers two faults. The line that tells them apart is not among the phrases that are searched.
var oldDataPath = failureMeaning{
	what: "that PostgreSQL rejects its data directory",
	advice: "If the log says \"unused mount/volume\", there is no old database: mount the volume at /var/lib/postgresql. " +
		"Otherwise the files need the previous version until you upgrade them.",
	replaces: true,
}

// logErrorMeanings continue "its log shows".
var logErrorMeanings = map[allowlist.LogError]failureMeaning{
	allowlist.LogWatchLimit: {
		what:        "that the inotify limit was reached",
		advice:      "Raise fs.inotify.max_user_watches and fs.inotify.max_user_instances with sysctl.",
		inContainer: "Raise fs.inotify.max_user_watches and fs.inotify.max_user_instances with sysctl on the node.",
	},
	allowlist.LogKeyring: {
		what:        "that it could not create a kernel keyring",
		advice:      "Raise kernel.keys.maxkeys with sysctl.",
		inContainer: "Enable keyctl under {vmid} → Options → Features. If it is enabled, raise kernel.keys.maxkeys on the node.",
	},
	allowlist.LogNoSpace: {
		what:   "that it ran out of disk space",
		advice: "Free space or enlarge the disk that the log names, then start it again.",
	},
	allowlist.LogCPU: {
		what:     "that the CPU lacks an instruction that it needs",
		advice:   "Use a build for older CPUs.",
		inVM:     "Set the VM's CPU type to host under Hardware → Processors, then shut it down and start it. If it is already host, use a build for older CPUs.",
		replaces: true,
	},
	allowlist.LogExecFormat: {
		what:     "that its program is not executable on this CPU architecture",
		advice:   "Install the build for this architecture. An empty program or a script without #! gives the same error.",
		replaces: true,
	},
	allowlist.LogHeap: {
		what:     "that its Java or JavaScript heap ran out",
		advice:   "Raise the application's heap limit, and the guest's memory if needed.",
		replaces: true,
	},
	allowlist.LogMapCount: {
		what:        "that vm.max_map_count is too low",
		advice:      "Raise vm.max_map_count with sysctl to the value in the log.",
		inContainer: "Raise vm.max_map_count with sysctl on the node to the value in the log.",
	},
	allowlist.LogMemory: {
		what:   "that it could not allocate memory",
		advice: "Add memory, or lower the application's memory settings.",
	},
	allowlist.LogOpenFiles: {
		what:     "that it has too many open files",
		advice:   "Raise its limit of open files. If it watches files, also raise fs.inotify.max_user_instances.",
		replaces: true,
	},
	allowlist.LogAddressInUse: {
		what:     "that its port is already in use",
		advice:   "Find the other listener with ss -tulpn, then move one of the two to another port.",
		replaces: true,
	},
	allowlist.LogAddressMissing: {
		what:   "that it cannot bind to its configured address",
		advice: "Correct its listen address. If the address appears only later in the boot, start it after network-online.target.",
	},
	allowlist.LogUserNamespace: {
		what:        "that it could not set up a user namespace",
		advice:      "Allow user namespaces, or turn off PrivateUsers in the unit.",
		inContainer: "Enable nesting under {vmid} → Options → Features, then restart the guest.",
	},
	allowlist.LogSocket: {
		what:   "that it could not create its Unix socket",
		advice: "Check that the socket's directory exists and belongs to the service's user.",
	},
	allowlist.LogRuntimeVersion: {
		what:     "that it needs another version of Node.js, Java or .NET",
		advice:   "Install the version that the application requires, and rebuild its native modules.",
		replaces: true,
	},
	allowlist.LogLibrary: {
		what:     "that a shared library is missing or has the wrong version",
		advice:   "Install the library that the log names, or a build of the application for this OS release.",
		replaces: true,
	},
	allowlist.LogModule: {
		what:   "that a Python or Node.js module is missing",
		advice: "Reinstall the application's dependencies. After an OS upgrade, recreate its Python virtual environment.",
	},
	allowlist.LogDatabaseVersion: {
		what:     "that the database files belong to another server version",
		advice:   "The files need the previous server version until you have followed the database's upgrade procedure.",
		replaces: true,
	},
	allowlist.LogDatabaseCorrupt: {
		what:   "that its database is corrupt",
		advice: "Copy the database files first, then repair them or restore them from a backup.",
	},
	allowlist.LogDatabaseSchema: {
		what:     "that the database schema does not match the application",
		advice:   "Run the application's pending migrations, or go back to its previous version.",
		replaces: true,
	},
	allowlist.LogDatabaseEmpty: {
		what:     "that its data directory is empty and no password is set",
		advice:   "If it had data, check that its volume is mounted before you do anything else. Otherwise, set the password variable.",
		replaces: true,
	},
	allowlist.LogSetting: {
		what:     "that a required setting is missing",
		advice:   "Set the variable that the log names. An update may have added it, or the environment file may be missing.",
		replaces: true,
	},
	allowlist.LogCode: {
		what:     "an error in the program's own code",
		advice:   "If this began with an update of the application or its runtime, go back to the previous version or install a fixed one.",
		replaces: true,
	},
	allowlist.LogDatabaseMissing: {
		what:   "that its database does not exist",
		advice: "Check the database name in its settings, and that the database server has its data directory.",
	},
	allowlist.LogDatabaseFile: {
		what:   "that it cannot open or write its SQLite database",
		advice: "Check that the database's directory exists and that the application's user can write to it.",
	},
	allowlist.LogLogin: {
		what:     "that a database login was rejected",
		advice:   "Make the user and password in its settings match the database's. A database image reads its password variable only on its first start.",
		replaces: true,
	},
	allowlist.LogLocked: {
		what:   "that its data is locked",
		advice: "Check for a second instance that uses the same files. SQLite databases do not lock reliably on network shares.",
	},
	allowlist.LogTUN: {
		what:        "that it cannot open /dev/net/tun",
		advice:      "Load the tun module. A Docker container also needs the device and the NET_ADMIN capability.",
		inContainer: "Add /dev/net/tun " + passDevice + " A Docker container also needs the device in its Compose file.",
		replaces:    true,
	},
	allowlist.LogFUSE: {
		what:        "that the FUSE device is missing",
		advice:      "Load the fuse module. A Docker container also needs /dev/fuse.",
		inContainer: "Enable FUSE under {vmid} → Options → Features, then restart the guest.",
		replaces:    true,
	},
	allowlist.LogSerialDenied: {
		what:        "that it may not open its serial adapter",
		advice:      "Add the application's user to the adapter's group, usually dialout.",
		inContainer: "Add the adapter with the GID of the application's group " + passDevice,
	},
	allowlist.LogSerial: {
		what:   "that it cannot open its serial adapter",
		advice: "Check that the adapter is connected and passed through, and refer to it by its /dev/serial/by-id path.",
	},
	allowlist.LogGPU: {
		what:   "that it cannot use its GPU",
		advice: "Check that the GPU is passed through, and that the driver and its libraries have the same version.",
	},
	allowlist.LogDockerConfig: {
		what:   "that Docker's configuration is invalid",
		advice: "Correct /etc/docker/daemon.json. An option must not be set both there and in the unit.",
	},
	allowlist.LogDockerStorage: {
		what:   "that Docker's storage driver could not start",
		advice: "Check storage-driver in /etc/docker/daemon.json. Containers and images made with one driver are invisible to another.",
	},
	allowlist.LogDockerAPI: {
		what:     "that its Docker API version is too old for the daemon",
		advice:   "Update the application to a release that supports this version of Docker.",
		replaces: true,
	},
	allowlist.LogFirewall: {
		what:        "that iptables or nftables failed",
		advice:      "After a kernel update, reboot so that the netfilter modules can load. A Docker container needs the NET_ADMIN capability.",
		inContainer: "Load the netfilter module that the log names on the node. A Docker container needs the NET_ADMIN capability.",
		replaces:    true,
	},
	allowlist.LogDockerNetwork: {
		what:   "that Docker could not set up its networks",
		advice: "Look for a conflicting subnet or bridge in the log, and check bip and default-address-pools in /etc/docker/daemon.json.",
	},
	allowlist.LogAppArmor: {
		what:        "that Docker could not load its AppArmor profile",
		advice:      "Install the apparmor package, then restart Docker.",
		inContainer: "Enable nesting under {vmid} → Options → Features and update the node, then restart the guest.",
	},
	allowlist.LogMountHelper: {
		what:   "that support for the filesystem is missing",
		advice: "Install nfs-common for NFS or cifs-utils for SMB, then mount it again.",
	},
	allowlist.LogShareDenied: {
		what:   "that the file server denied access",
		advice: "Check the share's credentials, and that the export permits the guest's current address.",
	},
	allowlist.LogShareMissing: {
		what:   "that the file server has no such share",
		advice: "Correct the share's path, or export it again on the server.",
	},
	allowlist.LogStaleHandle: {
		what:   "a stale file handle on a network share",
		advice: "Mount the share again, then restart what uses it.",
	},
	allowlist.LogDNS: {
		what:   "that a host name could not be resolved",
		advice: "Check the name in the log and the guest's DNS server. In Docker, the name of a stopped container does not resolve.",
	},
	allowlist.LogCertificateFile: {
		what:   "that it cannot load its TLS certificate",
		advice: "Restore or reissue the certificate and key that the log names, or remove the site that uses them.",
	},
	allowlist.LogCertificate: {
		what:   "that a TLS certificate was not accepted",
		advice: "Renew the other side's certificate or trust its CA, and check the clock.",
	},
	allowlist.LogEnvironmentFile: {
		what:   "that its environment file is missing",
		advice: "Restore the file that EnvironmentFile names in the unit.",
	},
	allowlist.LogConfig: {
		what:   "an error in its configuration file",
		advice: "Correct the line that the log names, then start it again.",
	},
	allowlist.LogOption: {
		what:     "that it was started with an unknown option",
		advice:   "Remove the option from its command line. An update may have renamed it.",
		replaces: true,
	},
	allowlist.LogOwnership: {
		what:   "that its data has the wrong owner or mode",
		advice: "Correct the owner and mode of the directory. On a share or bind mount, do that on the machine that provides it.",
	},
	allowlist.LogReadOnly: {
		what:   "that it tried to write to a read-only filesystem",
		advice: "Check whether the path in the log is meant to be read-only, or became so after a disk error.",
	},
	allowlist.LogIO: {
		what:   "an I/O error",
		advice: "Check the disk or share behind the path in the log.",
	},
	allowlist.LogPermission: {
		what:        "that permission was denied",
		advice:      "Give its user access to the path in the log.",
		inContainer: "Give its user access to the path in the log. On a bind mount of an unprivileged container, the node sees that user's ID plus 100000.",
	},
	allowlist.LogUnreachable: {
		what:   "that a server was unreachable",
		advice: "Check that the server in the log is up and reachable, then try again. If this happens at boot, start the guest after that server.",
	},
	allowlist.LogRefused: {
		what:   "that a connection was refused",
		advice: "Check that the service it connects to is running, at the address and port in the log.",
	},
	allowlist.LogNotPermitted: {
		what:        "that an operation was not permitted",
		advice:      "Grant the capability or access that the operation in the log needs.",
		inContainer: "Find the operation in the log. An unprivileged container cannot mount shares, load modules, set the clock or raise hard limits.",
		replaces:    true,
	},
	allowlist.LogCommand: {
		what:   "that a command was not found",
		advice: "Install the command that the log names, or correct its path.",
	},
	allowlist.LogDirectory: {
		what:   "that a file it needs is a directory",
		advice: "Put the file in the directory's place. Docker creates a directory when the source of a bind mount is missing.",
	},
	allowlist.LogFile: {
		what:   "that a file or directory is missing",
		advice: "Restore the path that the log names, or correct it in the settings.",
	},
}
