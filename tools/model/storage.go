package model

import (
	"maps"
	"slices"
	"strings"

	"pvelens/tools/parse"
	"pvelens/tools/show"
)

const (
	StorageActive    = "active"
	StorageInactive  = "inactive"    // enabled and meant for the node, but pvestatd does not report it
	StorageDisabled  = "disabled"    // switched off for the whole cluster
	StorageElsewhere = "not-on-node" // limited to other nodes
)

// A Storage is one row of list_storage: a storage on a node, or a disabled one,
// which is on none. State is active, inactive, disabled, not-on-node or unknown.
// TotalBytes and UsedBytes are as pvestatd measured them at most five minutes
// ago; AvailableBytes is absent where nothing measures it, for it may be less
// than the difference. SharesSpaceWith names storages of this node whose free
// space is the same.
type Storage struct {
	Storage         string   `json:"storage"`
	Node            string   `json:"node,omitempty"`
	Cluster         string   `json:"cluster,omitempty"`
	Type            string   `json:"type"`
	Content         []string `json:"content"`
	Shared          bool     `json:"shared"`
	Enabled         bool     `json:"enabled"`
	Active          *bool    `json:"active,omitempty"`
	State           string   `json:"state"`
	TotalBytes      *int64   `json:"total_bytes,omitempty"`
	UsedBytes       *int64   `json:"used_bytes,omitempty"`
	AvailableBytes  *int64   `json:"available_bytes,omitempty"`
	UsedRatio       *float64 `json:"used_ratio,omitempty"`
	Reason          string   `json:"reason,omitempty"`
	LimitedTo       []string `json:"limited_to,omitempty"`
	SharesSpaceWith []string `json:"shares_space_with,omitempty"`
	Path            string   `json:"path,omitempty"`
	MountedAt       string   `json:"mounted_at,omitempty"`
	MeasuredAt      string   `json:"measured_at,omitempty"`
	// Server and Export locate a network storage; see [ServerOf].
	Server string `json:"server,omitempty"`
	Export string `json:"export,omitempty"`
	// AvailableAtMostBytes replaces AvailableBytes where only the size and usage are known. A
	// server can reserve a part of the difference.
	AvailableAtMostBytes *int64 `json:"available_at_most_bytes,omitempty"`

	Config     *parse.StorageConfig `json:"-"`
	Place      Place                `json:"-"`
	Pool       string               `json:"-"` // of a folder on ZFS, where it is known
	PoolRatio  float64              `json:"-"` // how full that is at least
	Filesystem string               `json:"-"` // the mount point whose df figures the row shows
}

// StorageTotals sums the storages whose size is known: a shared one once, and
// storages with the same free space together once. NotCounted names those that
// are missing in the sum.
type StorageTotals struct {
	TotalBytes int64    `json:"total_bytes"`
	UsedBytes  int64    `json:"used_bytes"`
	Counted    int      `json:"counted"`
	NotCounted []string `json:"not_counted"`
}

// A StorageSite is what one node tells of all that stores data on it. A part that was not
// read is nil; Unread says why, by kind, or node for all of them, and Skipped why zpool was
// not run.
type StorageSite struct {
	Mounts   []parse.Mount
	FS       []parse.NodeFilesystem
	Reasons  []parse.StorageReason
	LVM      parse.LVM
	States   map[string]string // ZFS pools, by name, as the kernel says
	Arrays   []parse.Array
	Pools    []parse.ZPool
	Sizes    []parse.ZPoolSize
	Datasets []parse.Dataset
	Skipped  string
	Disks    []DiskFacts
	Unread   map[string]string
	Aborted  []string // mount points that refuse writes although they are mounted rw
	// Fstab is read only if a disk is mounted read-only.
	Fstab []parse.NodeFstabEntry
	// PoolsReadAt dates the pools that come from an earlier reading, in Unix seconds.
	PoolsReadAt map[string]int64
}

func OnNode(s parse.StorageConfig, node string) bool {
	return len(s.Nodes) == 0 || slices.Contains(s.Nodes, node)
}

// AllStorages are the storages that Proxmox makes of storage.cfg (pve-storage,
// parse_config): there is always the folder storage local, on every node,
// whether the file names it or not.
func AllStorages(written []parse.StorageConfig) []parse.StorageConfig {
	const path = "/var/lib/vz"
	out := slices.Clone(written)
	i := slices.IndexFunc(out, func(s parse.StorageConfig) bool { return s.ID == "local" })
	if i >= 0 && out[i].Type == "dir" && (out[i].Path == "" || out[i].Path == path) {
		out[i].Path, out[i].Nodes = path, nil
		return out
	}
	if i >= 0 {
		out = slices.Delete(out, i, i+1)
	}
	return slices.Insert(out, 0, parse.StorageConfig{
		ID: "local", Type: "dir", Path: path, Prune: []parse.Option{{Key: "keep-all", Value: "1"}},
		Content: []string{"backup", "images", "iso", "rootdir", "snippets", "vztmpl"},
	})
}

// ContentOf is what a storage may hold; where storage.cfg does not say, the
// type's default, which is much less than what the type could hold (pve-storage,
// plugindata, PVE 7 to 9).
func ContentOf(s parse.StorageConfig) []string {
	if len(s.Content) > 0 {
		return Cleaned(s.Content)
	}
	switch s.Type {
	case "pbs", "cephfs":
		return []string{"backup"}
	case "dir", "btrfs", "zfspool", "lvmthin":
		return []string{"images", "rootdir"}
	case "esxi":
		return []string{"import"}
	}
	return []string{"images"}
}

func holds(s parse.StorageConfig, kind string) bool { return slices.Contains(ContentOf(s), kind) }

// DiskStorages are the storages that a guest cannot start without.
func DiskStorages(g parse.GuestConfig) (names []string) {
	for _, d := range g.Current.Disks {
		if d.Storage != "" && d.Kind != parse.DiskUnused && d.Kind != parse.DiskCDROM && !slices.Contains(names, d.Storage) {
			names = append(names, d.Storage)
		}
	}
	return names
}

func HoldsBackups(s parse.StorageConfig) bool { return holds(s, "backup") }

// TakesBackups reports whether backups can be written into a storage.
func TakesBackups(s parse.StorageConfig) bool { return !s.Disabled && HoldsBackups(s) }

func HoldsDisks(s parse.StorageConfig) bool { return holds(s, "images") || holds(s, "rootdir") }

// HoldsVMDiskFiles reports whether a storage keeps the disks of VMs as files.
func HoldsVMDiskFiles(s parse.StorageConfig) bool {
	return holds(s, "images") && slices.Contains([]string{"dir", "btrfs", "nfs", "cifs", "glusterfs"}, s.Type)
}

func Cleaned(in []string) []string {
	out := CleanAll(in)
	slices.Sort(out)
	return out
}

func (r *Storage) Measure(row *parse.RRDStorage) {
	if row.Time != nil {
		r.MeasuredAt = show.At(*row.Time)
	}
	if r.TotalBytes = Positive(row.Total); r.TotalBytes == nil {
		r.Reason = "pvestatd reported no size"
		if r.Type == "iscsi" || r.Type == "iscsidirect" || r.Type == "esxi" {
			r.Reason = "storages of type " + r.Type + " have no size"
		}
		return
	}
	r.UsedBytes, r.UsedRatio = row.Used, Ratio(row.Used, row.Total)
}

// Available fills in the free space where it is measured: by df for a folder on
// a local filesystem; where Proxmox itself makes the total of used and free (ZFS,
// LVM, RBD), as the difference.
func (r *Storage) Available(site StorageSite, m *parse.Mount) {
	if r.TotalBytes == nil || r.UsedBytes == nil {
		return
	}
	switch r.Type {
	case "zfspool", "lvmthin", "lvm", "rbd":
		r.AvailableBytes = show.Ptr(max(*r.TotalBytes-*r.UsedBytes, 0))
	case "dir", "btrfs":
		if m == nil {
			return
		}
		if fs := Find(site.FS, func(fs parse.NodeFilesystem) bool { return fs.Target == m.Target }); fs != nil {
			r.AvailableBytes = fs.Available
			// With another size, the path is a symlink to another filesystem.
			difference := ValueOr(fs.Size, 0) - *r.TotalBytes
			sameSize := max(difference, -difference) <= *r.TotalBytes/100
			if full := FilesystemUsage(*fs); full != nil && sameSize {
				r.UsedBytes = fs.Used
				r.UsedRatio = full
				r.Filesystem = fs.Target
			}
		}
		if m.Type == "zfs" {
			r.fillPool(site.FS, firstSegment(m.Source))
		}
	}
}

// fillPool sums up the filesystems of a ZFS pool whose first one is mounted, and so tells
// what the pool has left. Each one's size is its own use and that, so an empty one never
// looks full. Disks of VMs are no filesystems, and take more.
func (r *Storage) fillPool(all []parse.NodeFilesystem, pool string) {
	var used int64
	var free *int64
	for _, fs := range all {
		if fs.Type != "zfs" || firstSegment(fs.Source) != pool || fs.Used == nil {
			continue
		}
		used += *fs.Used
		if fs.Source == pool {
			free = fs.Available
		}
	}
	if free != nil && used > 0 {
		r.Pool, r.PoolRatio = pool, Round(float64(used)/float64(used+*free))
	}
}

// MountOf is the mount that a path lies on: the longest mount point above it,
// and of several at one place the last, which is on top. nil when the mounts
// were not read.
func MountOf(mounts []parse.Mount, path string) *parse.Mount {
	var found *parse.Mount
	if path == "" {
		return nil
	}
	path = "/" + strings.Trim(path, "/")
	for i, m := range mounts {
		if Below(path, m.Target) && (found == nil || len(m.Target) >= len(found.Target)) {
			found = &mounts[i]
		}
	}
	return found
}

// MountPoint reports whether a path is where disks and shares are mounted.
func MountPoint(path string) bool {
	path = "/" + strings.Trim(path, "/")
	return BelowAny(path, MountPaths) || strings.Count(path, "/") == 1
}

// LacksMount reports whether a folder storage shows the root filesystem in place of a disk
// or share: what lies there is not seen.
func LacksMount(s parse.StorageConfig, mounts []parse.Mount) bool {
	m := MountOf(mounts, s.Path)
	return s.Type == "dir" && m != nil && m.Target == "/" && MountPoint(s.Path) && !BelowAny(s.Path, RootPaths)
}

func firstSegment(s string) string {
	s, _, _ = strings.Cut(s, "/")
	return s
}

// Names reports whether a message that names no storage speaks of this one: of
// its path, pool, export or share.
func Names(text string, s parse.StorageConfig) bool {
	own := []string{s.Path, s.MustBeMounted, s.Pool, s.Export, s.Server, strings.Trim(s.VGName+"/"+s.ThinPool, "/")}
	words := strings.FieldsFunc(text, func(r rune) bool { return strings.ContainsRune(" :,;()'\"", r) })
	return slices.ContainsFunc(own, func(part string) bool {
		return len(part) > 3 && slices.ContainsFunc(words, func(w string) bool { return strings.HasPrefix(w+"/", part+"/") })
	})
}

// ShareSpace names on every row the other storages of its node with the same
// free space.
func ShareSpace(rows []Storage) {
	for i := range rows {
		a := &rows[i]
		for _, b := range rows {
			if a.Storage != b.Storage && a.Node == b.Node && a.Node != "" && a.State == StorageActive && b.State == StorageActive && a.sharesSpace(b) {
				a.SharesSpaceWith = append(a.SharesSpaceWith, b.Storage)
			}
		}
	}
}

// sharesSpace reports whether two storages have the same free space. Where their
// places do not tell, as of two exports of one server or of folders whose mounts
// could not be read, totals that are the same to the byte do.
func (r Storage) sharesSpace(o Storage) bool {
	switch r.Place.sharesSpace(o.Place) {
	case Same:
		return true
	case Unsure:
		return r.TotalBytes != nil && o.TotalBytes != nil && *r.TotalBytes == *o.TotalBytes
	}
	return false
}

// TotalsOf sums rows of one cluster: a shared storage once, storages with the
// same free space once. nil when no row has a size.
func TotalsOf(rows []Storage) *StorageTotals {
	t := &StorageTotals{NotCounted: []string{}}
	var groups [][]Storage
	counted, missing := map[string]bool{}, map[string]bool{}
	for _, r := range rows {
		name := show.Either(!r.Shared && r.Node != "", r.Node+"/"+r.Storage, r.Storage)
		switch {
		case r.State == StorageDisabled || r.State == StorageElsewhere:
		case r.TotalBytes == nil || r.UsedBytes == nil:
			missing[name] = true
		case !counted[name]:
			counted[name] = true
			i := slices.IndexFunc(groups, func(g []Storage) bool { return g[0].sharesSpace(r) })
			if i < 0 {
				i, groups = len(groups), append(groups, nil)
			}
			groups[i] = append(groups[i], r)
		}
	}
	for _, g := range groups {
		total, used := together(g)
		t.TotalBytes, t.UsedBytes, t.Counted = t.TotalBytes+total, t.UsedBytes+used, t.Counted+len(g)
	}
	for _, name := range slices.Sorted(maps.Keys(missing)) {
		if !counted[name] {
			t.NotCounted = append(t.NotCounted, name)
		}
	}
	if t.Counted == 0 {
		return nil
	}
	return t
}

// together is the size of storages with the same free space. On a ZFS pool each
// one's total is its own use and the pool's free space, so uses are added; a
// dataset inside another one is in that one's use.
func together(g []Storage) (total, used int64) {
	if len(g) == 1 || g[0].Place.dataset == "" {
		for _, r := range g {
			if *r.TotalBytes > total {
				total, used = *r.TotalBytes, *r.UsedBytes
			}
		}
		return total, used
	}
	free := int64(0)
	show.Sort(g, func(a, b Storage) int { return strings.Compare(a.Place.dataset, b.Place.dataset) })
	for i, r := range g {
		if slices.IndexFunc(g, func(o Storage) bool { return Below(r.Place.dataset, o.Place.dataset) }) == i { // else it lies inside that one
			used += *r.UsedBytes
		}
		free = max(free, *r.TotalBytes-*r.UsedBytes)
	}
	return used + free, used
}

// Paths that are part of the root filesystem on a plain installation, and those
// below which other disks are mounted by habit.
var (
	RootPaths  = []string{"/var", "/root", "/home", "/opt", "/usr", "/tmp", "/etc"}
	MountPaths = []string{"/mnt", "/media", "/srv", "/run/media"}
)

func BelowAny(path string, folders []string) bool {
	return slices.ContainsFunc(folders, func(f string) bool { return Below(path, f) })
}

const (
	ComponentZPool      = "zpool"
	ComponentCeph       = "ceph"
	ComponentArray      = "array" // of Linux's own RAID or Btrfs; asked for with the pools
	ComponentThin       = "thin-pool"
	ComponentDisk       = "disk"
	ComponentFilesystem = "filesystem"
	ComponentStorage    = "storage" // one that is not active, and no pool
	ComponentSpace      = "space"   // only what storage rows need of the filesystems
	ComponentNode       = "node"    // all of the above, where it could not be asked
)

// OwnCeph reports whether a storage lies on the Ceph of the cluster itself: one of others
// has its monitors named.
func OwnCeph(storages []parse.StorageConfig) bool {
	return slices.ContainsFunc(storages, func(s parse.StorageConfig) bool { return !s.Disabled && onOwnCeph(s) })
}

func onOwnCeph(s parse.StorageConfig) bool {
	return (s.Type == "rbd" || s.Type == "cephfs") && len(serversOf(s.MonHost)) == 0
}

// ComponentOf is the kind of component that a storage's type stands on.
func ComponentOf(storageType string) string {
	switch storageType {
	case "zfspool":
		return ComponentZPool
	case "lvm", "lvmthin":
		return ComponentThin
	}
	return ComponentStorage
}

// DiskFacts is one disk and what it says of itself; SMART is nil where it was
// not asked or did not answer, for the reason given.
type DiskFacts struct {
	Disk   parse.PhysicalDisk
	SMART  *parse.SMART
	Reason string

	// ReadAt is set when SMART is an earlier reading of an idle disk, in Unix seconds.
	ReadAt int64
	// NewLinkErrors counts recent CRC errors, the last of which was noticed at LinkErrorAt.
	NewLinkErrors, LinkErrorAt int64
}

// MaySleep reports whether the disk sleeps, or would not say. One whose controller
// hides that counts as awake.
func (d DiskFacts) MaySleep() bool {
	return strings.HasPrefix(d.Disk.Name, "sd") && (d.SMART == nil || d.SMART.Asleep || d.ReadAt != 0)
}

// Thin volumes may be larger than their pool; it is a worry from this share of
// written data on.
const ThinWorry = 0.70

// IsRealFilesystem leaves out what lives in memory or is read-only by nature,
// and the datasets of a ZFS pool, which is judged itself.
func IsRealFilesystem(fs parse.NodeFilesystem) bool {
	return slices.Contains(localFS, fs.Type) && (fs.Type != "zfs" || fs.Target == "/")
}

// FilesystemUsage returns used / (used + available), as df does. Blocks reserved for root do
// not count as free.
func FilesystemUsage(fs parse.NodeFilesystem) *float64 {
	if fs.Used == nil || fs.Available == nil {
		return nil
	}
	return Ratio(fs.Used, new(*fs.Used+max(*fs.Available, 0)))
}

// IsReadOnlyDisk reports whether a filesystem of a normally writable type is mounted read-only.
func IsReadOnlyDisk(m parse.Mount) bool {
	return m.ReadOnly && (IsWindowsFilesystem(m) || slices.Contains([]string{"ext2", "ext3", "ext4", "xfs", "btrfs"}, m.Type))
}

// IsWindowsFilesystem reports whether a mount is FAT, exFAT or NTFS. ntfs-3g appears as fuseblk.
func IsWindowsFilesystem(m parse.Mount) bool {
	return slices.Contains([]string{"vfat", "exfat", "ntfs3", "fuseblk"}, m.Type)
}
