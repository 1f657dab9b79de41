package allowlist

// Patterns for grep and templates for the container runtimes. This file contains only
// data. A list is sent as one argument: its lines joined by "|" (patterns) or ","
// (templates), except after an opening or before a closing bracket.

// guestKeys are the guest options that may leave the node. grep -o prints only the match,
// so for an option that can hold a secret only its name is sent.
var guestKeys = lines{
	`^(`,
	`\[.*`, // the header of a snapshot or of pending changes

	// Sent with their values.
	`(`,
	`acpi`,
	`agent`, // whether the guest agent is enabled
	`arch`,
	`balloon`,
	`bios`,
	`boot`,
	`bootdisk`,
	`cdrom`,
	`cicustom`, // names of snippet volumes, not what they hold
	`cores`,
	`cpu`,
	`cpulimit`,
	`cpuunits`,
	`delete`, // options to be removed at the next start
	`features`,
	`fleecing-images`, // a volume that a backup left behind
	`hookscript`,      // the name of its volume
	`hostname`,
	`hotplug`,
	`hugepages`,
	`kvm`,
	`lock`,
	`machine`,
	`memory`,
	`meta`, // when the guest was made
	`name`,
	`nameserver`, // DNS servers, whose addresses are taken
	`numa`,
	`onboot`,
	`ostype`,
	`parent`,
	`protection`,
	`rootfs`,
	`runningmachine`,
	`scsihw`,
	`snapstate`,
	`snaptime`,
	`sockets`,
	`startup`,
	`swap`,
	`tags`,
	`template`,
	`unprivileged`,
	`vcpus`,
	`vga`,
	`vmstate`, // the volume with a snapshot's memory
	`vmstatestorage`,
	`amd-sev`,
	`intel-tdx`,
	`(`, // and these with a number
	`dev`,
	`efidisk`,
	`hostpci`,
	`ide`,
	`ipconfig`, // cloud-init: addresses; user and password are separate options
	`mp`,
	`net`,
	`parallel`,
	`sata`,
	`scsi`,
	`serial`,
	`tpmstate`,
	`unused`,
	`usb`,
	`virtio`,
	`virtiofs`,
	`)[0-9]+`,
	`):.*`,

	// Only the name is sent, to show that the option is set.
	`(`,
	`args`,        // arbitrary QEMU arguments
	`ivshmem`,     // shared memory: prevents migration
	`cipassword`,  // cloud-init: a password
	`description`, // free text
	`entrypoint`,  // a command line
	`env`,         // variables of an application container
	`smbios1`,     // free text, and the serial number
	`sshkeys`,     // their comments name people
	`):`,

	// Raw settings of LXC, which have = or : after the key.
	`lxc\.(`,
	`apparmor\.(profile|allow_nesting)`,
	`cap\.(drop|keep)`,
	`cgroup2?\.devices\.(allow|deny)`,
	`idmap`,
	`mount\.auto`,
	`net\.[0-9]+\.(type|link|hwaddr|ipv[46]\.(address|gateway))`,
	`seccomp\.profile`,
	`)[[:space:]]*[:=].*`,
	// Source, target and type; the options that follow can hold passwords. With another kind of
	// source, only the key is sent.
	`lxc\.mount\.entry[[:space:]]*[:=][[:space:]]*` + mountSource + `[[:space:]]+[^[:space:]]+[[:space:]]+[^[:space:]]+`,
	`lxc\.(`, // these as bare names: variables, files, command lines
	`mount\.entry`,
	`environment`,
	`include`,
	`init\.cmd`,
	`hook\.[a-z-]+`,
	`mount\.fstab`,
	`prlimit\.[a-z]+`,
	`sysctl\.[a-z._]+`,
	`)[a-z.]*[[:space:]]*[:=]`,
	`)`,

	// From the rest of any line, such as args and notes: volume names and IPv4 addresses, to
	// show that they are in use.
	volumePattern,
	`[0-9]{1,3}(\.[0-9]{1,3}){3}`,
}

// snapshotNotesPattern (multi-line PCRE) matches a snapshot's header and the comment lines
// below it, up to a word that suggests a secret. The guest's own notes precede the first
// header and stay on the node. Proxmox stores a colon as %3A.
const snapshotNotesPattern = `\n\[[^]\n]+\](\n#((?!(?i)` + announcesSecret + `)[^\n])*+)+\n?`

const announcesSecret = `passw|passphrase|\bpass\b|\bpwd?\b|kennwort|credential|secret|token|key *(=|%3A)|//[^/\s]*@|-----BEGIN`

// clusterKeys are the storage, job, replication, HA and mapping options that are sent with
// their values. They exclude passwords, keys, mount options, email addresses and comments.
var clusterKeys = lines{
	`^[A-Za-z0-9][A-Za-z0-9._-]*(:[[:space:]].*)?$`, // section header: type and name
	`^[[:space:]]+(`,
	`affinity`,
	`all`,
	`base`, // iSCSI: the volume underlying LVM
	`blocksize`,
	`compress`,
	`content`,
	`content-dirs`,
	`data-pool`,
	`datastore`,
	`disable`,
	`dow`, // days of the week, in jobs of older versions
	`dumpdir`,
	`enabled`,
	`exclude`,
	`exclude-path`,
	`export`,
	`failback`,
	`fleecing`,
	`format`,
	`fs-name`,
	`group`,
	`is_mountpoint`,
	`krbd`,
	`live-migration-capable`,
	`map`, // a device on a node
	`max-protected-backups`,
	`max_relocate`,
	`max_restart`,
	`maxfiles`,
	`mdev`,
	`mode`,
	`monhost`, // Ceph: addresses of its monitors
	`mountpoint`,
	`namespace`, // of a Proxmox Backup Server
	`node`,
	`nodes`,
	`nofailback`,
	`path`, // a directory, or a device's address
	`pool`,
	`port`,   // of a backup server
	`portal`, // iSCSI: an address
	`prune-backups`,
	`protected`,
	`rate`,
	`remove`,
	`remove_job`,
	`repeat-missed`,
	`resources`,
	`restricted`,
	`saferemove`,
	`schedule`,
	`server`,
	`server2`, // GlusterFS: the second server
	`share`,
	`shared`,
	`snapshot-as-volume-chain`,
	`source`,
	`sparse`,
	`starttime`,
	`state`,
	`storage`,
	`strict`,
	`subdir`,
	`target`,
	`thinpool`,
	`vgname`,
	`vmid`,
	`volume`,
	`)([[:space:]]+(/.*|[^@]*))?$`, // only paths may contain @, which can follow a password
	`^[[:space:]]+encryption-key([[:space:]]+[0-9a-f]{2}(:[0-9a-f]{2}){2})?`, // three bytes of the key's fingerprint
}

// corosyncKeys exclude the totem key. From datacenter.cfg, where http_proxy can hold a
// password, only fencing is sent.
var corosyncKeys = lines{
	`^[[:space:]]*(`,
	`(`,
	`totem`,
	`quorum`,
	`device`,
	`net`,
	`nodelist`,
	`node`,
	`interface`,
	`)[[:space:]]*\{`,
	`\}`,
	`(`,
	`cluster_name`,
	`config_version`,
	`two_node`,
	`wait_for_all`,
	`last_man_standing`,
	`auto_tie_breaker`,
	`expected_votes`,
	`provider`,
	`model`,
	`votes`,
	`host`,
	`algorithm`,
	`name`,
	`nodeid`,
	`quorum_votes`,
	`ring[0-7]_addr`,
	`linknumber`,
	`fencing`,
	`)[[:space:]]*:`,
	`)`,
}

const vzdumpPattern = `^(storage|mode|prune-backups|maxfiles|exclude-path|stdexcludes|fleecing|remove):`

// namedAddressPattern matches IP addresses, with a prefix length or the end of a range;
// hostnames after an address that starts a line; DHCP ranges of dnsmasq (with tags), dhcpd
// and Kea; and names of guest volumes, which a node may mount or share itself.
const namedAddressPattern = `^(` + ipPattern + `)([[:space:]]+[A-Za-z][A-Za-z0-9._-]*)+|(` + ipPattern + `)(/[0-9]+|-(` + ipPattern + `))?` +
	`|(^[[:space:]]*dhcp-range[[:space:]]*=[[:space:]]*([a-z]+:[^,#[:space:]]*[[:space:]]*,[[:space:]]*)*|^[[:space:]]*range[[:space:]]+|"pool":[[:space:]]*")(` + ipPattern + `)[[:space:],-]+(` + ipPattern + `)` +
	`|` + volumePattern

// volumePattern is the name of a guest's disk.
const volumePattern = `(vm|base|subvol|basevol)-[0-9]+-(disk-[0-9]+|cloudinit)`

// ipPattern does not match MACs, which have neither a double colon nor eight groups, or keys
// that are written in pairs of digits.
const ipPattern = `[0-9]{1,3}(\.[0-9]{1,3}){3}|[0-9A-Fa-f]{4}(:[0-9A-Fa-f]{1,4}){7}|([0-9A-Fa-f]{1,4}:)+(:[0-9A-Fa-f]{1,4})+`

// poolsFirewallPattern matches pool definitions and, in firewall files, section types, the
// enable flag and the direction of each rule. Disabled rules start with "|".
const poolsFirewallPattern = `^(pool:.*|\[[A-Za-z]+|enable:[[:space:]]*[0-9]+|(IN|OUT|FORWARD|GROUP)[[:space:]]` +
	`|(enable|dhcp|ipfilter)([[:space:]]+:|:[[:space:]]*[FNOTYfnoty]))` // as only nftables reads them

const sdnPattern = `^[a-z]+: .*$|^[[:space:]]+(vnet|zone|gateway|dhcp-range|tag|bridge)([[:space:]]|$)`

// mountSource matches no URL, KEY=VALUE or USER:PASSWORD@HOST.
const (
	mountSource = `(/([^[:space:]/][^[:space:]]*)?` + // a path
		`|([^[:space:]:@=%]+@)?(//|:/?)?` + sourceWord + `((:+/?|/+)` + sourceWord + `)*(:+/?|/+)?` + // a name, or [USER@]HOST:PATH
		`|[[:alnum:]._-]+@[0-9a-f-]{36}\.[[:alnum:]._-]+=/[^[:space:]]*)` // Ceph's USER@FSID.NAME=PATH
	sourceWord = `[^[:space:]:/@=]+`
)

// mountsPattern stops before the mount options, which can hold user names; only the server
// address is sent, on its own line. Of ftp://user:password@host/path it sends @host/path, and of
// any other source that is no mountSource, nothing.
const mountsPattern = `(^` + mountSource + `|@[[:alnum:]._-]+(:[0-9]*)?(/[^[:space:]@=]*)?)?` +
	` /[^[:space:]]* [^[:space:]]+ r[wo]|,addr=[0-9A-Fa-f.:]+`

// mountInfoPattern matches the first five fields: two IDs, the device, its root and the
// mount point. The options and source, which can hold user names, come later.
const mountInfoPattern = `^[0-9]+ [0-9]+ [0-9]+:[0-9]+ [^ ]+ [^ ]+`

// cgroupsPattern matches OOM kills, CPU throttling and the 10-second pressure average.
const cgroupsPattern = `^(oom_kill|nr_periods|nr_throttled) [1-9][0-9]*$|^some avg10=[0-9.]+`

// lxcServicesPattern matches processes named dockerd, the cgroup (v2, or systemd v1) of
// each container process, and processes that are PID 1 of a namespace.
const lxcServicesPattern = `^dockerd$|^[0-9]+:(name=systemd)?:.*/lxc/[1-9].*|^NSpid:[[:space:]]+[0-9]+[[:space:]]+1$`

// servicesPattern matches dockerd, the cgroup of every process, and automounts.
const servicesPattern = `^dockerd$|^[0-9]+:(name=systemd)?:/.*|` + automountsPattern

// socketsPattern matches the name of PID 1, the header of the socket table, the sockets of
// Docker and of Podman containers, and automounts.
const socketsPattern = `^1 \([^)]*\)|^Num|/run/docker\.sock$|/attach$|` + automountsPattern

// automountsPattern matches autofs mount points, and the root mount to show that the table
// was read.
const automountsPattern = ` (/ [a-z0-9.]+|/[^ ]* autofs)`

// aptPattern matches Proxmox components and whether they are enabled, never a URL. From
// "deb URL SUITE COMPONENT" it sends the first word, the component and any comment sign,
// each on its own line.
const aptPattern = `^deb(-src)?|#|[[:space:]](pve-enterprise|pve-no-subscription|pve-?test)|^(Types|Enabled|Components):.*`

// packageLogPattern omits the intermediate states of each change.
const packageLogPattern = `^[0-9-]{10} [0-9:]{8} (install|upgrade|remove|purge) `

// apiLogPattern matches modifying requests up to the end of the path, without the query.
const apiLogPattern = `^[0-9a-f.:]+ - [^ ]+@[^ ]+ \[[^] ]+ [+-][0-9]{4}\] "(POST|PUT|DELETE) /api2/(json|extjs)/[^ ?"]*`

// errorWords (PCRE) matches an error message word by word. It stops at an option, a URL, an = or @,
// a login, a quoted phrase, or a word that suggests a secret. lastWord then adds only a fixed word, the
// name before an =, or the program of a quoted command. errorEnd matches how that command ended.
const (
	errorWords = `((` + nextWord + `)++(` + lastWord + `)?|` + lastWord + `)`
	errorEnd   = `' failed: (exit code|got signal) [0-9]+`

	nextWord = ` +(- +)?` + noSecret + `([A-Za-z]+'t|-[0-9]+|` + errorWord + `|["']` + errorWord + `["'])[:,.)]*`
	lastWord = ` +(\(publickey,password\)|(?i:password|passphrase|credentials?|secret|token)\b|https?:|\w+(?==))` +
		`| +(- +)?` + noSecret + `["'](set -o pipefail && )?[a-z/][^\s"'=@:]*`

	// errorWord has no dash at its start, and no slash after a colon.
	errorWord = `[^\s"'=@:-][^\s"'=@:]*(:[^\s"'=@:/][^\s"'=@:]*)*`
	noSecret  = `(?!"?[^\s"=@]*(?i:passw|passphrase|kennwort|credential|secret|token|bearer)|` + login + `)`
	login     = `"?[^\s":%]*+[:%](?!//)[^\s"]*@` // USER:PASSWORD@HOST
)

// tasksPattern matches a task's UPID, saved flag, end time and result. If no word of an
// error is safe, one character shows that there was an error.
const tasksPattern = `^UPID:[^[:space:]]+( [01])?( [0-9A-F]{8}(` + errorWords + `| .)?)?|` + errorEnd + `$`

const backupLogPattern = `^.{19} (INFO: (Starting|Finished) Backup of VM.*|INFO: (backup mode|archive file size).*|` +
	`INFO: (in|ex)clud(e disk '|ing ([a-z]+ )?mount point )[a-z]+[0-9]*|(ERROR|WARN):` + errorWords + `?)|` + errorEnd + `$`

// replicationPattern extracts from JSON each guest and job, with its last sync, failure
// count and error.
const replicationPattern = `"[^"\\]+": ?\{|"(last_sync|fail_count)": ?"?[0-9]+|"error": ?"(` + noSecret + errorWord + `)?[:,.)]*` + errorWords + `?|` + errorEnd

// journalPattern omits messages with a variable, user name or URL, which can hold
// passwords.
const journalPattern = `--grep=(?s)^(?!.*(=|@|://))`

// departuresPattern matches corosync's messages about nodes that join or leave.
const departuresPattern = `--grep=Members (joined|left): |Node [0-9]+ was shut down`

const packageFormat = `${Package}\t${Version}\t${db:Status-Abbrev}\n`

// dockerList is what docker ps (20.10 and later) sends of each container: no
// command, no environment, and of the labels only Compose's own.
var dockerList = []lines{listed, {
	`"project":{{json (.Label "com.docker.compose.project")}}`,
	`"service":{{json (.Label "com.docker.compose.service")}}`,
	`"number":{{json (.Label "com.docker.compose.container-number")}}`,
	`"oneoff":{{json (.Label "com.docker.compose.oneoff")}}`,
	`"config_files":{{json (.Label "com.docker.compose.project.config_files")}}`,
	`"working_dir":{{json (.Label "com.docker.compose.project.working_dir")}}`,
	`"compose_version":{{json (.Label "com.docker.compose.version")}}`,
	`}`,
}}

// podmanList is the equivalent for Podman, which has another syntax for labels.
var podmanList = []lines{listed, {
	`"pod":{{json .Pod}}`,
	`"exit":{{json .ExitCode}}`,
	`"project":{{json (index .Labels "com.docker.compose.project")}}`,
	`"service":{{json (index .Labels "com.docker.compose.service")}}`,
	`"number":{{json (index .Labels "com.docker.compose.container-number")}}`,
	`"oneoff":{{json (index .Labels "com.docker.compose.oneoff")}}`,
	`}`,
}}

// listed are the ps fields common to both runtimes.
var listed = lines{
	`{`,
	`"id":{{json .ID}}`,
	`"names":{{json .Names}}`,
	`"image":{{json .Image}}`,
	`"state":{{json .State}}`,
	`"status":{{json .Status}}`,
	`"created":{{json .CreatedAt}}`,
	`"ports":{{json .Ports}}`,
	`"networks":{{json .Networks}}`,
}

// dockerContainer is what docker container inspect sends of each container: no
// command, no environment, no label but Compose's own, no output of a health check.
var dockerContainer = []lines{
	{
		`{`,
		`"id":{{json .ID}}`,
		`"name":{{json .Name}}`,
		`"created":{{json .Created}}`,
		`"image":{{json .Config.Image}}`,
		`"image_id":{{json .Image}}`,
	},
	containerState,
	{
		`"nano_cpus":{{json .HostConfig.NanoCPUs}}`,
		`"cpu_quota":{{json .HostConfig.CPUQuota}}`,
		`"cpu_period":{{json .HostConfig.CPUPeriod}}`,
		`"network_mode":{{json .HostConfig.NetworkMode}}`,
		`"exposed":{{json .Config.ExposedPorts}}`,
		`"driver":{{json .Driver}}`,
		// Docker's default is the start of the container's ID, which a copy of the container keeps.
		`"hostname":{{if eq (len .Config.Hostname) 12}}{{json .Config.Hostname}}{{else}}""{{end}}`,
	},
	containerNetwork,
	{
		`"compose":{`,
	},
	composeLabels,
	{
		`"version":{{json (index .Config.Labels "com.docker.compose.version")}}`,
		`"depends_on":{{json (index .Config.Labels "com.docker.compose.depends_on")}}`,
		`"image_digest":{{json (index .Config.Labels "com.docker.compose.image")}}`,
		`"env_files":{{json (index .Config.Labels "com.docker.compose.project.environment_file")}}`,
		`}}`,
	},
}

// podmanContainer is the equivalent for Podman, which names some fields differently.
var podmanContainer = []lines{
	{
		`{`,
		`"id":{{json .ID}}`,
		`"name":{{json .Name}}`,
		`"created":{{json .Created}}`,
		`"image":{{json .ImageName}}`,
		`"image_id":{{json .Image}}`,
	},
	containerState,
	{
		`"nano_cpus":{{json .HostConfig.NanoCpus}}`,
		`"cpu_quota":{{json .HostConfig.CpuQuota}}`,
		`"cpu_period":{{json .HostConfig.CpuPeriod}}`,
		`"network_mode":{{json .HostConfig.NetworkMode}}`,
	},
	containerNetwork,
	{
		`"compose":{`,
	},
	composeLabels,
	{
		`"podman_project":{{json (index .Config.Labels "io.podman.compose.project")}}`,
		`}}`,
	},
}

// The inspect fields common to both runtimes.
var (
	composeLabels = lines{
		`"project":{{json (index .Config.Labels "com.docker.compose.project")}}`,
		`"service":{{json (index .Config.Labels "com.docker.compose.service")}}`,
		`"number":{{json (index .Config.Labels "com.docker.compose.container-number")}}`,
		`"oneoff":{{json (index .Config.Labels "com.docker.compose.oneoff")}}`,
		`"config_files":{{json (index .Config.Labels "com.docker.compose.project.config_files")}}`,
		`"working_dir":{{json (index .Config.Labels "com.docker.compose.project.working_dir")}}`,
	}
	containerState = lines{
		`"status":{{json .State.Status}}`,
		`"exit_code":{{json .State.ExitCode}}`,
		`"oom_killed":{{json .State.OOMKilled}}`,
		`"dead":{{json .State.Dead}}`,
		`"error":[` + startErrorPhrases + `]`,
		`"started":{{json .State.StartedAt}}`,
		`"finished":{{json .State.FinishedAt}}`,
		`"restarts":{{json .RestartCount}}`,
		`"health":{{if .State.Health}}{`,
		`"status":{{json .State.Health.Status}}`,
		`"streak":{{json .State.Health.FailingStreak}}`,
		`}{{else}}null{{end}}`,
		`"restart_policy":{{json .HostConfig.RestartPolicy.Name}}`,
		`"restart_max":{{json .HostConfig.RestartPolicy.MaximumRetryCount}}`,
		`"privileged":{{json .HostConfig.Privileged}}`,
		`"memory":{{json .HostConfig.Memory}}`,
	}
	containerNetwork = lines{
		`"bindings":{{json .HostConfig.PortBindings}}`,
		`"ports":{{json .NetworkSettings.Ports}}`,
		`"networks":{ {{$c := ""}}{{range $n, $e := .NetworkSettings.Networks}}{{$c}}{{$c = ","}}{{json $n}}:{`,
		`"id":{{json $e.NetworkID}}`,
		`"ip":{{json $e.IPAddress}}`,
		`"prefix":{{json $e.IPPrefixLen}}`,
		`"ip6":{{json $e.GlobalIPv6Address}}`,
		`"prefix6":{{json $e.GlobalIPv6PrefixLen}}`,
		`"gw":{{json $e.Gateway}}`,
		`"mac":{{json $e.MacAddress}}`,
		`"fixed":{{json $e.IPAMConfig}}`, // static addresses, even when stopped; not in Podman
		`}{{end}} }`,
		`"mounts":[{{range $i, $m := .Mounts}}{{if $i}},{{end}}{`,
		`"type":{{json $m.Type}}`,
		`"name":{{json $m.Name}}`,
		`"src":{{json $m.Source}}`,
		`"dst":{{json $m.Destination}}`,
		`"rw":{{json $m.RW}}`,
		`"driver":{{json $m.Driver}}`,
		`}{{end}}]`,
		`"tmpfs":{{json .HostConfig.Tmpfs}}`,
	}
)

// dockerVersions is what docker version sends.
var dockerVersions = lines{
	`{`,
	`"client":{{json .Client.Version}}`,
	`"server":{{if .Server}}{`,
	`"version":{{json .Server.Version}}`,
	`}{{else}}null{{end}}}`,
}
