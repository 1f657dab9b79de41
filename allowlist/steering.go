package allowlist

// The parameters that hold paths. Docker's labels supply them, so an image can choose them, and so
// can a stolen key. Like allowlist.go, this file is data only.
//
// {directories} and {trees} are only ever part of a pattern for find's -regex. They say which
// directories find may enter on its way down from a mount point. find follows no symlink on that way,
// and -xdev stops it at any other filesystem. {mountpoint} is the only path that is an operand, and
// only after onlyDiskMounts. None is used below /proc/PID/root, where a symlink could lead out of a guest.
var pathSlots = argv{"{directories}", "{trees}", "{mountpoint}"}

const pathList = `/(\\\|(/(\\\.)*[A-Za-z0-9_-]([A-Za-z0-9_-]|\\\.)*){1,20})*`

// closedDirectories are refused, with all that is below them. BusyBox's -xdev permits the filesystem
// of each starting point, and /proc/mounts is one.
var closedDirectories = argv{"/etc/pve", "/proc"}

// The limits in their rules.
const (
	mostDirectories    = 400
	longestDirectories = 8000
	longestMountPoint  = 255
)

// DiskFilesystems are the types at which a search may start.
var DiskFilesystems = argv{"ext4", "xfs", "btrfs", "zfs"}

// otherFilesystem matches the start of any other type, such as fuse, autofs or nfs.
const otherFilesystem = `([^bexz]|b[^t]|e[^x]|ex[^t]|x[^f]|z[^f])`

// onlyDiskMounts are the first rules of a find whose starting points are /proc/mounts and, after it,
// {mountpoint}. They end it before it comes to that, unless the table has a disk's filesystem there
// and no other. The root is always mounted: only then does {mountpoint}proc/mounts name the table.
// BusyBox's find looks up all its starting points before the first rule, so the gate checks too.
var onlyDiskMounts = argv{
	"-path", "/proc/mounts", "-not", "-path", "{mountpoint}proc/mounts",
	"-not", "-exec", "grep", "-qF", "-e", " {mountpoint} ext4 ", "-e", " {mountpoint} xfs ",
	"-e", " {mountpoint} btrfs ", "-e", " {mountpoint} zfs ", "/proc/mounts", ";", "-quit",
	"-o", "-path", "/proc/mounts", "-not", "-path", "{mountpoint}proc/mounts",
	"-exec", "grep", "-qE", " {mountpoint} " + otherFilesystem, "/proc/mounts", ";", "-quit",
	"-o",
}
