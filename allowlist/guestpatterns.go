package allowlist

// Patterns for inspecting guests. Like allowlist.go, this file is data only.

// guestMountPattern matches fragments of a mount table or fstab. It matches no source and
// no free-form option, because both can hold credentials.
const guestMountPattern = `^[[:space:]]*#` + // marks the line as a comment
	`|[[:space:]]/[^[:space:]]*[[:space:]]+(` + guestFilesystemTypes + `)[[:space:]]+(r[ow])?` +
	`| / [a-z0-9.]+ r[ow]` + // a root filesystem of any type
	`|,addr=[0-9a-f.:]+` + // the server of a share
	`|,ro\b|noauto|x-systemd\.automount|emergency_ro`

const guestFilesystemTypes = `ext[234]|xfs|btrfs|zfs|autofs|fuseblk|exfat|ntfs3|` +
	`nfs4?|cifs|smb3|ceph|virtiofs|9p|fuse\.(sshfs|rclone|mergerfs|glusterfs|s3fs)`

// guestStatePattern matches the same in a mount table, the target and type of every other mount,
// and the line that cgroup.events has for a frozen container. It splits only at spaces, because a
// guest could hide a target behind other white space in a source.
const guestStatePattern = `^frozen 1$| /[^ ]* [^ ]+` +
	`| /[^ ]* (` + guestFilesystemTypes + `) r[ow]| / [a-z0-9.]+ r[ow]` +
	`|,addr=[0-9a-f.:]+|,ro\b|emergency_ro`

// filteredDirectories are the usual ones among those that the filters of a container's files enter.
const filteredDirectories = `/proc/[0-9]+/root(/|(/(etc|usr|local|var|lib|opt|root|data|work` +
	`|conf|conf\.d|\.?configs?|configurations?|dynamic|rules|traefik|caddy|docker|containers` +
	`|openresty|nginx|(http|default)\.d|sites|vhosts|custom|includes?|snippets|proxy_host` +
	`|(site|proxy)-confs|sites-(enabled|available)` +
	`|dnsmasq(\.d)?|pihole|hosts|misc|kea|AdGuardHome|adguardhome))+)`

// guestSystemPattern adds the name and version of the distribution.
const guestSystemPattern = guestMountPattern +
	`|^(ID|VERSION_ID|DISTRIB_ID|DISTRIB_RELEASE)="?[A-Za-z0-9._-]{1,24}` +
	`|^[0-9]{1,2}\.[0-9]{1,2}(\.[0-9]{1,2})?$`

// vmOverviewPattern adds dockerd, the cgroup of each process and the count of OOM kills.
const vmOverviewPattern = guestSystemPattern + `|^dockerd$|^[0-9]+:(name=systemd)?:/.*|^oom_kill [0-9]+$`

// guestProcessesPattern matches the boot time, the uptime, the guest in a process's cgroup, the
// stat of a few programs up to their start time, and successful tasks that pause or resume a VM.
const guestProcessesPattern = `^btime \d+$|^\d+\.\d+(?= [\d.]+$)` +
	`|^\d+:(name=systemd)?:/(lxc|lxc\.monitor|qemu\.slice)/\d+` +
	`|^\d+ \((pmxcfs|lxc-start|kvm|qemu-kvm|qemu-system-\w+)\) [A-W]( -?\d+){19}` +
	`|[0-9A-F]{8}:qm(pause|resume):\d+(?=:\S+ [01] [0-9A-F]{8} OK$)`

// guestUnitProperties leaves out Description, which for a transient unit is its command line.
const guestUnitProperties = "--property=" +
	"Id,SubState,LoadState,UnitFileState,Type,Result,ExecMainStatus,NRestarts"

// unitLinkPattern matches the symlinks by which systemd marks a service as enabled or active.
const unitLinkPattern = containerRoot + `(` + unitWants + `/|run/systemd/units/invocation:)[A-Za-z0-9@:._\-]+\.service`

const unitWants = `(etc/systemd/system|run/systemd/generator(\.late)?)/(multi-user|graphical|default)\.target\.wants`

// unitDirectoryPattern matches the directories that lead to those symlinks.
const unitDirectoryPattern = containerRoot + `(etc(/systemd(/system)?)?|` + unitWants +
	`|run(/systemd(/units|/generator(\.late)?)?)?)?`

// programDirectoryPattern matches the directories in which lxc-programs looks, except /run.
const programDirectoryPattern = containerRoot + `(usr(/s?bin|/local(/bin)?)?` +
	`|etc(/systemd(/system)?|/init\.d)?|var(/snap|/packages|/lib)?)?`

// openRCStatePattern matches the entries whose names and times give the states of OpenRC
// services. rc-status is no alternative: it can rebuild the dependency cache, which runs every
// init script, and even rc-status --crashed creates missing state directories.
const openRCStatePattern = containerRoot + `(run/openrc/(softlevel|stopping|` +
	`daemons/` + openRCName + `/001|options/` + openRCName + `/start_count)|` +
	`(etc/init\.d/|etc/runlevels/(boot|default)/|sys/fs/cgroup/openrc\.|` +
	`run/openrc/(started|starting|inactive|failed|scheduled/` + openRCName + `)/)` + openRCName + `)`

const openRCName = `[A-Za-z0-9_][A-Za-z0-9@._+-]*`

// openRCDirectoryPattern matches the directories that lead to those entries.
const openRCDirectoryPattern = containerRoot + `(etc/(init\.d|runlevels(/boot|/default)?)|sys(/fs(/cgroup)?)?|` +
	`run/openrc(/(started|starting|inactive|failed)|/(daemons|options|scheduled)(/` + openRCName + `)?)?)`

// Journal fields that may leave a guest. MESSAGE is not among them.
const (
	logErrorFields    = "--output-fields=_SYSTEMD_UNIT,UNIT"
	unitFailureFields = "--output-fields=UNIT,UNIT_RESULT,EXIT_CODE,EXIT_STATUS"
)

// systemd's messages for a process that exited and for a unit that failed.
const (
	unitExited = "MESSAGE_ID=98e322203f7a4ed290d09fe03c09fe15"
	unitFailed = "MESSAGE_ID=d9b373ed55a64feb8242e02dbe79a49c"
)

// guestKernelEvents are the signatures that are also read from the kernel of a VM.
var guestKernelEvents = []EventKind{
	EventLockup, EventOOMKill, EventDiskError, EventFSError, EventShareStalled, EventShareOK,
}

// hardwarePattern matches the CPU architecture and a USB device's vendor and product IDs.
const hardwarePattern = `^(x86_64|aarch64)$|^PRODUCT=[0-9a-f]+/[0-9a-f]+`
