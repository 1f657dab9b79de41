package parse

import (
	"cmp"
	"errors"
	"regexp"
	"slices"
	"strings"
)

// Mount is one line of a node's mount table. What stands before an @ in the
// source can be a user with a password, so it is left out.
type Mount struct {
	Source, Target, Type string
	Address              string // of the server, where the kernel names it
	ReadOnly             bool
	// RawSource keeps what stands before an @. Do not show it unfiltered.
	RawSource string `json:"-"`
}

// Mounts reads the form mounts, in mount order: of two mounts on one target the later
// one is seen. Printed by grep -oE on /proc/self/mounts:
//
//	192.168.20.50:/volume1/proxmox /mnt/pve/nas-nfs nfs4 rw
//	,addr=192.168.20.50
func Mounts(out []byte) ([]Mount, []Note, error) {
	mounts := []Mount{}
	notes, err := checkLines("mounts", "SOURCE TARGET TYPE rw|ro", out, func(line string) bool {
		if addr, ok := strings.CutPrefix(line, ",addr="); ok {
			if last := len(mounts) - 1; last >= 0 {
				mounts[last].Address = addr
			}
			return true
		}
		if strings.HasPrefix(line, " /") { // the host has withheld the source
			line = "@" + line
		}
		f := strings.Fields(line)
		if len(f) != 4 || (f[3] != "rw" && f[3] != "ro") {
			return false
		}
		raw := unescapeOctal(f[0])
		source := raw[strings.LastIndexByte(raw, '@')+1:]
		mounts = append(mounts, Mount{Source: source, RawSource: raw, Target: unescapeOctal(f[1]), Type: f[2], ReadOnly: f[3] == "ro"})
		return true
	})
	return mounts, notes, err
}

// A GuestMount is one mount inside a container, as the kernel of its node sees
// it. Device is major:minor of the filesystem, Root the directory of that
// filesystem that is mounted: two mounts with one Device show the same data
// where their roots overlap.
type GuestMount struct {
	Device string
	Root   string
	Target string
}

// GuestMounts reads the first five fields of /proc/self/mountinfo (Linux 5 and 6), in
// the order of the kernel: of two mounts at one place the later one is on top.
//
//	703 701 7:2 / /var/lib/docker
//
// A line that is cut becomes a note.
func GuestMounts(out []byte) ([]GuestMount, []Note, error) {
	return eachMatch("mountinfo", "ID PARENT MAJOR:MINOR ROOT TARGET", out, mountinfoLine, func(m []string) GuestMount {
		return GuestMount{Device: m[1], Root: unescapeOctal(m[2]), Target: unescapeOctal(m[3])}
	})
}

var mountinfoLine = regexp.MustCompile(`^\s*\d+ \d+ (\S+:\S+) (\S+) (/\S*)`)

// NodeFilesystem is one mounted local filesystem of a node. Sizes are bytes; a
// number that the filesystem does not have is nil. Available is less than
// Size minus Used where blocks are reserved for root.
type NodeFilesystem struct {
	Type                  string
	Inodes, InodesUsed    *int64
	Size, Used, Available *int64
	Source, Target        string
}

// DF reads the form node-df, in the order of the output. An output without a header is
// an error; a row that cannot be read becomes a note. Printed by df of coreutils 8.32 to
// 9.7 with --block-size=1 and --output:
//
//	Type  Inodes  IUsed   1B-blocks        Used       Avail Filesystem           Mounted on
//	ext4 6553600 123456 98000000000 21000000000 72000000000 /dev/mapper/pve-root /
func DF(out []byte) ([]NodeFilesystem, []Note, error) {
	header, rows, _ := strings.Cut(string(out), "\n")
	if f := strings.Fields(header); len(f) < 8 || parseInt(f[3]) != nil {
		return nil, nil, errors.New("df: expected a header of 8 columns")
	}
	return eachMatch("df", "8 columns", []byte(rows), nodeDFRow, func(m []string) NodeFilesystem {
		fs := NodeFilesystem{Type: m[1], Source: m[7], Target: m[8]}
		for i, to := range []**int64{&fs.Inodes, &fs.InodesUsed, &fs.Size, &fs.Used, &fs.Available} {
			*to = parseInt(m[i+2])
		}
		return fs
	})
}

// nodeDFRow: source and mount point may have blanks, so the mount point begins at the first
// blank before a slash.
var nodeDFRow = regexp.MustCompile(`^\s*(\S+)` + strings.Repeat(`\s+(-|-?\d+)`, 5) + `\s+(\S.*?)\s+(/.*)$`)

// A GuestFilesystem is one filesystem as df sees it inside a container.
type GuestFilesystem struct {
	Mountpoint string
	Total      int64 // bytes
	Used       int64
	Available  int64
	Virtual    bool // memory or an overlay, no disk: full is no trouble
	Remote     bool // somebody else's space
}

// dfRow: the source and the mount point may hold blanks, so the numbers between
// them are what is looked for.
var dfRow = regexp.MustCompile(`^(.*?)\s+(\d{1,15})\s+(\d{1,15})\s+(-?\d{1,15})\s+(?:\d+%|-)\s+(/.*)$`)

// DiskFree reads df -P -k inside a guest (coreutils and busybox, any language of the
// heading): kibibytes.
//
//	Filesystem     1024-blocks    Used Available Capacity Mounted on
//	/dev/loop0         8154588 2060452   5658068      27% /
//
// Rows are sorted by mount point; one without size (0 blocks) is left out, one of
// another shape is noted. Without a heading it is an error.
func DiskFree(out []byte) ([]GuestFilesystem, []Note, error) {
	heading, rows, _ := strings.Cut(string(out), "\n")
	if !strings.Contains(heading, "1024") || dfRow.MatchString(heading) {
		return nil, nil, errors.New("df: expected a header with 1024-blocks in line 1")
	}
	const want = "a source, three numbers, a percentage and a mount point"
	mounts, notes, err := eachMatch("df", want, []byte(rows), dfRow, func(m []string) GuestFilesystem {
		f := GuestFilesystem{Mountpoint: m[5], Virtual: slices.Contains(virtualSources, m[1]), Remote: remoteSource.MatchString(m[1])}
		for i, to := range []*int64{&f.Total, &f.Used, &f.Available} {
			*to = max(0, *parseInt(m[i+2])) << 10
		}
		return f
	})
	mounts = slices.DeleteFunc(mounts, func(f GuestFilesystem) bool { return f.Total == 0 })
	sortRows(mounts, func(a, b GuestFilesystem) int { return strings.Compare(a.Mountpoint, b.Mountpoint) })
	return mounts, notes, err
}

// virtualSources are what stands where a device would; "none" is lxc's own /dev.
var virtualSources = []string{"tmpfs", "devtmpfs", "udev", "none", "overlay", "shm", "ramfs", "lxcfs", "proc", "sysfs", "efivarfs", "run", "dev", "cgroup", "cgroup2", "fuse-overlayfs"}

// remoteSource: "nas:/export", "[2001:db8::1]:/export", "//nas/media".
var remoteSource = regexp.MustCompile(`^(//|[^/]*:/)`)

// AgentFilesystems is what a VM's agent says about its filesystems.
type AgentFilesystems struct {
	Filesystems []AgentFilesystem // by mount point
	Total       int64             // bytes of the counted ones, each device once
	Used        int64
	Counted     int // how many were counted; 0 means that nothing was measured
	// Unmeasured holds the mount points of local filesystems whose usage no source gave.
	Unmeasured []string
}

// An AgentFilesystem is one mount inside a VM.
type AgentFilesystem struct {
	Mountpoint string `key:"mountpoint,required"`
	Device     string `key:"name"`                 // sda1, dm-0, \\?\Volume{…}\, //nas/media
	Type       string `key:"type"`                 // as the guest writes it: ext4, NTFS
	Total      *int64 `key:"total-bytes,positive"` // nil: not told
	Used       *int64 `key:"used-bytes"`
	Skip       string // why it does not count: read-only, virtual (no disk behind it), remote, same-device, no-size; "" counts
}

// SkipRemote is why a share does not count: it is somebody else's space.
const SkipRemote = "remote"

// FilesystemsOfAgent reads /nodes/N/qemu/ID/agent/get-fsinfo of pvesh (PVE 7 to 9), and
// the bare list that qm guest cmd prints:
//
//	{"result":[{"disk":[{"bus-type":"scsi","dev":"/dev/sda8"}],"mountpoint":"/mnt/data","name":"sda8","total-bytes":30064771072,"type":"ext4","used-bytes":6442450944}]}
//
// Bind mounts, btrfs subvolumes and datasets of one pool repeat their device: of those
// the one with the shortest mount point counts, or the largest dataset.
func FilesystemsOfAgent(out []byte) (AgentFilesystems, []Note, error) {
	list, notes, err := jsonRows("agent filesystems", out, func(f *AgentFilesystem, o jsonObject) bool {
		disks := o.objects("disk")
		if f.Device == "" && len(disks) > 0 {
			f.Device = disks[0].text("dev")
		}
		f.Skip = filesystemSkip(*f, len(disks) > 0)
		return true
	})
	fs := AgentFilesystems{Filesystems: list}
	fs.count()
	return fs, notes, err
}

var diskUsageRow = regexp.MustCompile(`^(\S.*?) +(\w+) +(\d{1,18}) +(\d{1,18}) (/.*)$`)

// FilesystemsOfDF returns what [FilesystemsOfAgent] would, from df in a VM (GNU coreutils 9.1). ok is
// false unless it understands every row, and one is for the root.
//
//	Filesystem     Type        Used       Avail Mounted on
//	/dev/sda1      ext4 10307921510 24051816858 /
func FilesystemsOfDF(out []byte) (fs AgentFilesystems, ok bool) {
	_, rows, _ := strings.Cut(string(out), "\n")
	for row := range strings.Lines(rows) {
		m := diskUsageRow.FindStringSubmatch(strings.TrimSuffix(row, "\n"))
		if m == nil {
			return AgentFilesystems{}, false
		}
		used := parseInt(m[3])
		f := AgentFilesystem{Mountpoint: m[5], Device: strings.TrimPrefix(m[1], "/dev/"), Type: m[2], Used: used}
		f.Total = positive(new(*used + *parseInt(m[4])))
		f.Skip = filesystemSkip(f, !strings.HasPrefix(f.Device, "zram"))
		fs.Filesystems, ok = append(fs.Filesystems, f), ok || f.Mountpoint == "/"
	}
	fs.count()
	return fs, ok
}

// With adds the filesystems of another source, for the types of which a has counted none. Two
// sources can name one device differently.
func (a AgentFilesystems) With(other AgentFilesystems) AgentFilesystems {
	counted, replaced := map[string]bool{}, map[string]bool{}
	for _, f := range a.Filesystems {
		counted[f.Type] = counted[f.Type] || f.Skip == ""
	}
	var all AgentFilesystems
	for _, f := range other.Filesystems {
		if !counted[f.Type] {
			all.Filesystems, replaced[f.Mountpoint] = append(all.Filesystems, f), true
		}
	}
	for _, f := range a.Filesystems {
		if !replaced[f.Mountpoint] {
			all.Filesystems = append(all.Filesystems, f)
		}
	}
	all.count()
	return all
}

func filesystemSkip(f AgentFilesystem, hasDisk bool) string {
	kind := strings.ToLower(f.Type)
	switch {
	case slices.Contains(remoteTypes, kind) || strings.HasPrefix(f.Device, "//"):
		return SkipRemote
	case slices.Contains(readOnlyTypes, kind):
		return "read-only"
	case slices.Contains(virtualTypes, kind) || strings.HasPrefix(kind, "fuse") && kind != "fuseblk":
		return "virtual"
	case !hasDisk && !slices.Contains(diskTypesOfBSD, kind):
		return "virtual"
	case f.Total == nil || f.Used == nil:
		return "no-size"
	}
	return ""
}

var (
	remoteTypes    = []string{"nfs", "nfs3", "nfs4", "cifs", "smb", "smb2", "smb3", "smbfs", "ceph", "9p", "virtiofs", "glusterfs", "fuse.glusterfs", "fuse.sshfs", "fuse.rclone", "fuse.mergerfs", "fuse.s3fs", "afs", "davfs"}
	readOnlyTypes  = []string{"erofs", "squashfs", "iso9660", "udf", "cd9660", "cdfs", "cramfs", "romfs"}
	virtualTypes   = []string{"tmpfs", "devtmpfs", "ramfs", "overlay", "overlayfs", "aufs", "unionfs", "nullfs", "devfs", "fdescfs", "procfs", "linprocfs", "linsysfs", "proc", "sysfs", "autofs", "zram"}
	diskTypesOfBSD = []string{"ufs", "zfs"} // whose agent names no disk
)

// count sums each device once.
func (a *AgentFilesystems) count() {
	sortRows(a.Filesystems, func(x, y AgentFilesystem) int {
		return cmp.Or(strings.Compare(x.Mountpoint, y.Mountpoint), strings.Compare(x.Device, y.Device))
	})
	byDevice := map[string]int{}
	for i := range a.Filesystems {
		f := &a.Filesystems[i]
		if f.Skip != "" {
			continue
		}
		f.Skip = "same-device"
		if first, seen := byDevice[deviceKey(*f)]; !seen || f.representsBetter(a.Filesystems[first]) {
			byDevice[deviceKey(*f)] = i
		}
	}
	for _, i := range byDevice {
		a.Filesystems[i].Skip = ""
		a.Total += *a.Filesystems[i].Total
		a.Used += *a.Filesystems[i].Used
		a.Counted++
	}
}

// representsBetter compares two mounts of one device. The largest ZFS dataset stands for its pool.
func (f AgentFilesystem) representsBetter(other AgentFilesystem) bool {
	if strings.EqualFold(f.Type, "zfs") && *f.Used != *other.Used {
		return *f.Used > *other.Used
	}
	return len(f.Mountpoint) < len(other.Mountpoint)
}

// deviceKey: the datasets of one ZFS pool share its space.
func deviceKey(f AgentFilesystem) string {
	if strings.EqualFold(f.Type, "zfs") {
		pool, _, _ := strings.Cut(f.Device, "/")
		return "zfs:" + pool
	}
	return cmp.Or(f.Device, f.Mountpoint)
}

// InodeUse is the inode count of one filesystem in a guest.
type InodeUse struct {
	Type, Mountpoint string
	Total, Used      int64
}

var inodeRow = regexp.MustCompile(`^(\S+)\s+(\d{1,18})\s+(\d{1,18})\s+(/.*)$`)

// GuestInodes parses lxc-df-inodes and qemu-df-inodes. The header can be in any language.
//
//	Type  Inodes IUsed Mounted on
//	ext4  524288 31012 /
func GuestInodes(out []byte) ([]InodeUse, []Note, error) {
	_, rows, _ := strings.Cut(string(out), "\n")
	if strings.TrimSpace(rows) == "" {
		return nil, nil, errors.New("df: expected a header and at least one filesystem")
	}
	return eachMatch("df", "a type, two numbers and a mount point", []byte(rows), inodeRow, func(m []string) InodeUse {
		return InodeUse{Type: m[1], Total: *parseInt(m[2]), Used: *parseInt(m[3]), Mountpoint: m[4]}
	})
}

var inodeCounts = regexp.MustCompile(`^([1-9]\d{0,17}) (\d{1,18})\n$`)

// RootInodes parses lxc-root-inodes (coreutils 9): the total and free inodes of one filesystem.
//
//	524288 493276
func RootInodes(out []byte) (InodeUse, []Note, error) {
	m := inodeCounts.FindStringSubmatch(string(out))
	if m == nil || *parseInt(m[2]) > *parseInt(m[1]) {
		return InodeUse{}, nil, errors.New("stat: expected the total and free inodes")
	}
	total, free := *parseInt(m[1]), *parseInt(m[2])
	return InodeUse{Mountpoint: "/", Total: total, Used: total - free}, nil, nil
}
