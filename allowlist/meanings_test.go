package allowlist

// These tables put the patterns of long commands into words. The rest of a summary is derived from
// the arguments. A released pattern never changes, and a new one fails TestDocsLongCommands until it
// is listed here.

const (
	nginxPlaces = "a `*.conf` file in `/etc/nginx`, `/data/nginx`, `/config/nginx`, `/usr/local/nginx`, `/usr/local/openresty/nginx` " +
		"or their usual subdirectories, or any file in `/etc/nginx/sites-enabled` or `sites-available`"
	caddyPlaces   = "`caddy/autosave.json` in `/config`, `/root/.config` or `/var/lib/caddy/.config`"
	traefikPlaces = "a YAML or TOML file in `/`, in `/etc/traefik`, or below either in directories named `traefik`, `data`, " +
		"`conf`, `conf.d`, `config(s)`, `configuration(s)`, `dynamic` or `rules`"
	proxyPlaces = "among the files of nginx, Caddy, Traefik and Docker that [qemu-proxy-config](#qemu-proxy-config) filters, " +
		"the directories that lead to them and the entries of Traefik's directories"
	composePlaces = "`/opt`, `/srv`, `/home`, `/root`, `/mnt`, `/data`, `/docker`, `/compose`, `/stacks`, `/app` or `/apps`"
)

// pathMeanings completes "the path is …" for each value of find's -regex.
var pathMeanings = map[string]string{
	ComposePlaces:     "one without a colon, in or on the way to [the places of stacks](../SECURITY.md#compose-files)",
	ComposeSkipped:    "a tree of libraries or layers, such as `node_modules` or `overlay2`",
	ComposeDeepPlaces: "one of Portainer's numbered stacks, or in `compose`, `stacks` or `projects` of a volume",
	ComposeInputs:     "that of a YAML file, or of an env file such as `.env`, `db.env` or `.env.local`",
	"{directories}":   "one of the given directories",
	steeredInputs:     "one of the given directories, or named like a YAML or env file directly in one",
	besideStacks:      "a visible directory up to two levels below one of the given trees, or named like a YAML or env file in one",
	DatedInputs:       "one whose name ends in the word `secret`, `secrets`, `vars`, `label` or `labels`",
	steeredEntries:    "directly in one of the given directories",
	YAMLFiles:         "that of a YAML file",

	listedPaths:         "one of the given paths, or in or on the way to the volumes of root's or a user's Docker, or the services in `/etc/systemd/system`",
	settingsDirectories: "that of a directory named `conf…` or `….d` in a given one, or at most two levels below it",
	settingsFiles:       "that of a configuration file in a given directory, in its `conf…` or `….d`, or at most two levels below those",
	refusedNames:        "at or below a name in a given directory that has another character than letters, digits, `.`, `_` and `-`",
	inStackTrees:        "in one of [the trees of stacks](../SECURITY.md#compose-files), such as `/opt` or `/home`",

	podmanFiles: "a list of containers or a container's `config.json` in `.local/share/containers/storage` of a directory in " +
		"`/home`, `/var/home` or `/var/lib`, or a generated service or Podman's `alive` below `/run/user`",
	podmanDirectories: "a directory that leads to the files of the next rule",

	programDirectoryPattern: "a directory in which `lxc-programs` looks",
	unitLinkPattern:         "systemd's record, below `/etc/systemd` or `/run/systemd`, that a service is enabled or active",
	unitDirectoryPattern:    "a directory that leads to systemd's records",
	openRCStatePattern:      "OpenRC's record of a service or runlevel in `/etc/init.d`, `/etc/runlevels`, `/run/openrc` or `/sys/fs/cgroup`",
	openRCDirectoryPattern:  "a directory that leads to OpenRC's records",

	routeEntries:     proxyPlaces,
	configEntries:    "among the files of the rules below, the directories that lead to them and the entries of Traefik's directories",
	nginxFiles:       nginxPlaces,
	caddyFiles:       caddyPlaces,
	traefikFiles:     traefikPlaces,
	containerFiles:   "a container's `config.v2.json` below `/var/lib/docker/containers`",
	containerRecords: "a container's `config.v2.json` below `/var/lib/docker/containers`, or below that directory of TrueNAS or Snap",

	tunnelEntries:   "among the files that the rules name and the directories that lead to them",
	tunnelProcess:   "the directory of a process in `/proc`",
	tunnelSockets:   "a file descriptor of a process",
	tunnelTables:    "the `stat`, the `cgroup` or a table of TCP or UDP sockets of a process",
	tunnelArgv:      "the `cmdline` of a process",
	tunnelContainer: "a container's directory in `/var/lib/docker/containers`",
	tunnelLogs:      "a container's current or rotated JSON log",
	tunnelFiles: "any YAML file directly in `/`, `/config`, `/etc/cloudflared`, `/usr/local/etc/cloudflared`, " +
		"`/.cloudflared`, `/root/.cloudflared` or `/home/USER/.cloudflared`",

	dhcpEntries: "among the files that [qemu-dhcp-config](#qemu-dhcp-config) filters, the directories that lead to them, " +
		"AdGuard Home's `leases.db` and the entries of `/etc/dnsmasq.d` and `/etc/pihole/hosts`",
	dhcpFiles: "one of the files that [qemu-dhcp-config](#qemu-dhcp-config) filters",
	dnsmasqFiles: "the `cmdline` of the process; `dnsmasq.conf`, `dnsmasq*hosts`, `ethers` or `hosts` in `/etc`; or `*.conf`, `*hosts`, `*leases`, " +
		"`custom.list`, `local.list` or `README` in `/etc/dnsmasq.d`, `/etc/pihole`, `/etc/pihole/hosts`, `/var/lib/misc` or `/var/lib/dnsmasq`",
	keaFiles:     "`*.conf`, `*.json`, `*.csv*` or `*.leases*` in `/etc/kea` or `/var/lib/kea`",
	adGuardFiles: "`AdGuardHome.yaml` or `leases.json` in AdGuard Home's directory in `/etc`, `/opt` or `/var/lib`",

	unsearchedPattern: "`/etc/pve`, or a large or busy tree such as `/etc/ssl/certs`, `node_modules`, `cache` or `logs`",
	timeZonePattern:   "`/etc/localtime`",
	landmarkPattern:   "`/`, `/etc/passwd`, or a Compose file up to four visible directories below " + composePlaces,
	changedFilePattern: "anything below `/etc`, the database of apk or RPM, or a configuration file " +
		"(such as `.env`, `*.yml` or `*.conf`) in the places that are searched for Compose files",
	searchedDirectoryPattern: "a directory that can lead to those files",
	linkPlaces:               "a visible name in `/`, or up to three levels below `/var` or a place of Compose files",
	volumeOptions:            "that of the file with the options of one of Docker's volumes",

	databaseNames: "that of `PG_VERSION`, `postmaster.opts`, `ibdata1`, `WiredTiger`, `WiredTiger.turtle`, `*.db`, `*.db3`, `*.s3db`, " +
		"`*.sqlite`, `*.sqlite3`, `*.sqlitedb` or `*-wal`",
	tableSources:              "that of a file without a dot in its name, in `/etc` or one level below",
	topOfVolumes:              "directly in a volume's directory",
	volumeDirectories:         "that of the directory of Docker's volumes, or of a volume's data",
	anonymousVolumes:          "in an anonymous volume of Docker",
	withoutDatabasesInVolumes: "a directory of libraries or of a cache, or one like `4f/a2`",
	withoutDatabases:          "a directory of the kernel, of a large package of the system, of libraries or of a cache",
	globalPackages:            "that of the programs that npm has installed for the whole system",
	withoutExcludes:           "a directory of the system, of libraries or of a cache, or at least five levels deep",
	filteredDirectories:       "`/`, or made only of names like `etc`, `opt`, `root` and those of the directories of proxies and DHCP servers",

	shallowPaths: "at most four levels deep",
	privatePaths: "inside a directory named `root`, inside a subdirectory of one named `home`, `homes` or `users`, inside a hidden directory or " +
		"a guest's volume, or inside `/etc`, `/usr/include`, `/usr/lib`, `/usr/share` or `/usr/src`",

	pbsActivityLogs: "the log of a backup, prune, sync or verification task",
}

const (
	settingsMeaning = "section headings; the keys and sub-options that [settingkeys.go](settingkeys.go) lists, with their values unless " +
		"those hold a URL or a login; and the names alone of all others"
	socketMeaning  = "listening sockets and connections with private addresses, each with its user ID and inode"
	traefikMeaning = "the names of sections, such as routers and middlewares; host names and the start of paths in rules; the addresses " +
		"of entry points and upstreams; the path of the file provider; and switches such as `tls` and `priority`"
	containerMeaning = "host names and aliases of containers; Traefik's routes, entry points and providers from labels, arguments and variables; " +
		"the domain of SWAG; and the variables of Caddy and Traefik that have both the name and the shape of a domain or IPv4 address"
	dhcpMeaning = "the addresses, MACs, host names and expiry times of ranges, reservations and leases; the names of the settings " +
		"and arguments that choose files, with their paths only if those are in the searched directories; "
	jobMeaning = "the states and times of jobs, the start of task IDs, the first character of other lines, " +
		"and error messages up to the first word that suggests a secret"
)

// filterMeanings says what each pattern of grep or journalctl matches.
var filterMeanings = map[string]string{
	composeWords:                       "a few fixed words, which say whether it may be a Compose file and what its merge keys could set",
	composeKeywords:                    "a few fixed words, such as `ports:`, `extends:` and `${`",
	composeVariables:                   "a dollar sign, if a Compose file uses a variable that has no default",
	composeClaims:                      "the published ports and fixed addresses of a Compose file, with the defaults of their variables",
	composeReferences:                  "the paths of the YAML, env, secrets and label files that a Compose file includes, extends or reads",
	envClaims:                          "whole values without their names: ports and private IPv4 addresses, [if their names say so](../SECURITY.md#compose-files)",
	composeFilterBy2:                   "[the listed keys](../SECURITY.md#compose-files) of a Compose file that is indented by two spaces",
	composeFilterBy4:                   "the same keys of one that is indented by four",
	composeMounts:                      "the path and type of each mount",
	" {mountpoint} " + otherFilesystem: "a filesystem at `{mountpoint}` that is not a disk's",
	volumesOnDemand:                    "an automount at or above Docker's volumes",
	volumeDevice:                       "its first brace, and the volume's `device` if that is a local path",
	dockerdSockets:                     "a socket of a running Docker daemon",
	volumeTemplate:                     "the name, driver and directory of each volume, and its Compose labels for the project and the volume",
	anyImageTemplate:                   "the ID, name, tag, digest and date of each image",
	danglingImageTemplate:              "the ID, name, tag, digest and date of each dangling image",

	scriptVersionPattern: "all of the file if it is a version with a dot and no IPv4 address; or the name of the community script that it runs",
	mountDevicePattern:   "a mount's IDs, device number, root path, mount point and type",

	criStatusPattern:   "when a container started and ended, its exit code, and whether it ran out of memory",
	criTaskPattern:     "the name of a container's image, or of a pod's log directory",
	podmanStorePattern: "the ID, name and image of each container",
	quadletPattern:     "the name and image of a quadlet's container",
	graphrootPattern:   "the directory of Podman's storage",

	mountSourcePattern: "a mount's IDs, paths, flags and type, a source that is a plain path or `[USER@]HOST:PATH`, " +
		"and the options for its protocol version, owner IDs and modes",
	networkSettingsPattern: "DNS servers, search domains, the kinds and VLAN IDs of interfaces, and the module `nf_tables`",

	keaFilter:     dhcpMeaning + "braces; and whether Kea keeps its data in files",
	adGuardFilter: dhcpMeaning + "and whether DHCP is on",
	dnsmasqFilter: dhcpMeaning + "host records; an address or MAC that begins a line or is a field of a list; " +
		"and the address after `address=/NAME/` or after a MAC with dashes",

	replicationPattern: "guests and jobs, the times and failure counts of replication, and each error message " +
		"as far as [that of a task](reports-level.md#node-tasks)",
	backupLogPattern: "the start and end of each guest's backup, its mode and size, the names of included and excluded disks, " +
		"and each error or warning as far as [that of a task](reports-level.md#node-tasks)",

	taskFailurePattern: "the error phrases in [taskfailures.go](taskfailures.go), some of which name a node, storage, volume, " +
		"dataset, interface, directory or device",
	backupLogDetailsPattern: "fixed phrases such as \"No space left on device\", a few of which include numeric IDs",
	dockerLogPattern:        "the error phrases in [servicefailures.go](servicefailures.go), and the time of each line that has one",
	packageChangePattern:    "the time, package and versions of each installation, upgrade and removal",
	nodeNetworkPattern: "IPv4 routes; lines that hold only a number or a duplex mode; the names, methods, addresses, gateways " +
		"and VLANs of interfaces; and, of a hook command, the word `MASQUERADE` or `SNAT`",
	namedAddressPattern: "IP addresses and ranges, the names that follow an address at the start of a line, the tags of DHCP ranges, " +
		"and the names of guest volumes",
	keysPattern: "section headings; the listed options for hardware, disks, networks, startup and tags; the name alone of options that can hold " +
		"secrets; and volume names and IPv4 addresses anywhere in the file, including its notes",
	guestSettingsPattern:   settingsMeaning,
	optionSettingsPattern:  settingsMeaning,
	clusterSettingsPattern: settingsMeaning,
	serviceSettingsPattern: settingsMeaning,
	aptSourcesPattern: "the types, servers, suites, components and signing keys' paths of repositories; the usual paths of Debian and Proxmox; " +
		"the names of other fields; and the first character of comments",
	routingTablesPattern: "IPv4 addresses and routes",
	socketTablesPattern:  socketMeaning,
	processesPattern + "|" + socketTablesPattern + "|" + vmOverviewPattern: "the name, counters and cgroup of each process, and the inode " +
		"numbers of its open files; " + socketMeaning + "; IPv4 addresses and the default gateway; mount points with their types, " +
		"a few flags and the addresses of file servers; the OS release; the boot time; and the number of OOM kills",
	`^NSpid:.*[0-9][[:space:]]1$`: "the mark of a container's first process",
	"^[0-9]+$":                    "a number",

	nginxFilter: "braces, listed keywords, site names, ports, the start of paths, upstream addresses, and the names of variables " +
		"and included files; the values of `$server`, `$port`, `$forward_scheme` and any variable in an upstream's address; " +
		"all provided that the file looks like nginx's configuration",
	caddyFilter:          "brackets, listed keys, site names, listening and upstream addresses, the start of paths and the kinds of handler",
	traefikConfigFilter:  traefikMeaning + ", also in negated rules and YAML's flow style, provided that the file looks like Traefik's configuration",
	containerConfigLexer: "the version labels of images; " + containerMeaning,

	"^cloudflared$":         "the name cloudflared",
	tunnelImage:             "a program or image whose name includes cloudflared",
	tunnelTablesPattern:     "the counters and cgroup of the process, and the unconnected UDP sockets and connections to port 7844 in its network namespace",
	tunnelArgvFilter:        "the word `run`, absolute paths of YAML files, and the names of the options `--config`, `--token` and `--token-file`",
	ingressFilter:           "the host name, the start of the path and the service address of each rule under `ingress` or in a list at the top level",
	dockerRulesFilter:       "the time and version of each new configuration, and the host name, the start of the path and the service address of its rules",
	dockerConnectionsFilter: "the time and number of each connection that was registered, unregistered or retried",
	originFilter: "the values of `httpHostHeader`, `originServerName`, `noTLSVerify` and `matchSNItoHost`, " +
		"and the names alone of related settings such as `caPool`",
	anyRulesGrep: "messages that announce a new configuration",
	journalRulesGrep: "new configurations whose values are all host names, short paths, service addresses, numbers, " +
		"switches or empty",
	journalConnectionsGrep: "messages that a connection was registered, unregistered or retried, " +
		"which can give its ID, its protocol, and Cloudflare's address and location",

	dockerSettingsTemplate: "its ID and name, the values of the keys and options that [dockersettings.go](dockersettings.go) lists, " +
		"security options other than a seccomp profile, the names of a network's containers, and the name alone of any other key that is set",
	dockerImageTemplate: "its ID, tags and digests, when it was built and tagged, its version and Compose project labels, " +
		"and its source label if that begins like an address at GitHub, GitLab or Codeberg",
	dockerOverviewTemplate: "the ID of each network, or the daemon's host name, version, data root, drivers, runtimes, address pools, security options, " +
		"switches and insecure networks, and only whether it has proxies, mirrors, insecure registries, labels, generic resources or arguments for a runtime",

	pbsJobsPattern:       jobMeaning + " (an error can quote a maintenance message)",
	pbsJobResultsPattern: jobMeaning + " (a maintenance message is left out)",
	pbsActivityPattern:   "the start time and result of each task, with its datastore, namespaces, job ID, backup groups and snapshots",
	pbsUpdatesPattern:    "the name, versions and origin of each pending update",
}

// The patterns that are compiled from a table are described by that table.
func init() {
	for file, table := range map[string][]Signature{"signatures.go": signatures, "servicesignatures.go": serviceSignatures} {
		for _, s := range table {
			filterMeanings[journalGrep[s.Command]] = "messages that begin like a signature for `" + s.Command + "` in [" + file + "](" + file + ")"
		}
	}
	filterMeanings[journalGrep["journal-events"]] = "messages that begin like any signature in [signatures.go](signatures.go)"
	filterMeanings[journalGrep["qemu-kernel-log"]] = "messages that begin like the signature of an OOM kill, a lockup, " +
		"a disk or filesystem error or a stalled share in [signatures.go](signatures.go)"
	filterMeanings[bundledSettingsTemplate] = filterMeanings[dockerSettingsTemplate]
	for _, option := range logErrorGrep {
		filterMeanings[option] = "messages with some of the error phrases in [servicefailures.go](servicefailures.go)"
	}
}

// directiveMeanings says what the directives of find's -printf and stat's -c print.
var directiveMeanings = map[string]string{
	"find %p": "path", "find %H": "starting point", "find %f": "name", "find %P": "path", "find %l": "link target", "find %y": "type", "find %s": "size",
	"find %m": "mode", "find %U": "owner's ID", "find %u": "owner's name",
	"find %Ts": "modification time", "find %Cs": "change time", "find %Cz": "time zone",
	"find %d": "depth", "find %k": "size on disk", "find %n": "number of hard links", "find %g": "group's name",
	"find %D": "device number", "find %F": "type of filesystem",
	"stat %F": "type", "stat %.9W": "birth time", "stat %.9Y": "modification time", "stat %.9Z": "change time",
	"stat %W": "birth time", "stat %Z": "change time", "stat %d": "device number", "stat %i": "inode number",
	"stat %g": "group",
	"stat %Y": "modification time", "stat %s": "size", "stat %n": "path", "stat %N": "path with any link target",
}

// conditionMeanings has find's tests other than patterns. A negated test is an entry of its own.
var conditionMeanings = map[string]string{
	"-type f": "it is a regular file", "-not -type f": "it is not a regular file", "-type l": "it is a symlink",
	"-size +1024k": "it is larger than 1 MiB", "-not -size +1024k": "it is at most 1 MiB", "-size +0c": "it is not empty",
	"-links 1": "it has one hard link", "-ctime -7": "it changed in the last 7 days",
	"-mtime -7": "it was written in the last 7 days", "-mtime -90": "it was written in the last 90 days",
	"-not -links 1": "it has several hard links", "-not -readable ": "it cannot be listed", "-not -executable ": "it cannot be entered",
	"-not -mtime -8": "it was not written in the last 8 days", "-mtime -1": "it was written in the last day",
	"-not -type l": "it is no symlink", "-not -type d": "it is no directory", "-not -size 0": "its size is not 0",
	"-type d": "it is a directory", "-not -inum 256": "it is no Btrfs subvolume", "-not -size +256k": "it is at most 256 KiB",
	"-not -type s": "it is not a socket", "-not -uid {uid}": "it does not belong to the given user",
}
