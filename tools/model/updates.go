package model

import (
	"slices"
	"strings"
	"time"

	"pvelens/tools/parse"
)

// The states of a node's list of updates.
const (
	ListValid    = "valid"
	ListOutdated = "outdated" // packages were installed, or lists refreshed, after it was made
	ListMissing  = "missing"
	ListStale    = "stale" // a guest's lists are too old to tell
)

// NodeUpdates is one row of pending_updates. Updates counts the packages of the
// list that Proxmox keeps; it is absent without a list. Security counts those
// whose origin says so, StableFixes those of Debian's stable release, which are
// security or point-release fixes. If there are such, Security is only the least, and
// SecurityUpTo the most. Reboot is yes, no or unknown.
//
// A row with a VMID is about that guest. If its package lists are stale or missing, Updates
// and Security are absent, and AtLeast counts the updates that they show nevertheless.
type NodeUpdates struct {
	Node          string         `json:"node"`
	Cluster       string         `json:"cluster,omitempty"`
	PVEVersion    string         `json:"pve_version,omitempty"`
	Updates       *int           `json:"updates,omitempty"`
	Security      *int           `json:"security,omitempty"`
	SecurityUpTo  int            `json:"security_up_to,omitempty"`
	StableFixes   *int           `json:"stable_fixes,omitempty"`
	List          string         `json:"list,omitempty"`
	ListedAt      string         `json:"listed_at,omitempty"`
	ListAgeS      *int64         `json:"list_age_s,omitempty"`
	Reboot        string         `json:"reboot"`
	RebootReason  string         `json:"reboot_reason,omitempty"`
	RunningKernel string         `json:"running_kernel,omitempty"`
	NewestKernel  string         `json:"newest_kernel,omitempty"`
	PinnedKernel  string         `json:"pinned_kernel,omitempty"`
	Repositories  []string       `json:"repositories,omitzero"`
	Packages      []parse.Update `json:"packages,omitempty"`
	Reason        string         `json:"reason,omitempty"`

	VMID    int    `json:"vmid,omitempty"`
	Name    string `json:"name,omitempty"`
	Type    string `json:"type,omitempty"`
	OS      string `json:"os,omitempty"`
	AtLeast int    `json:"at_least,omitempty"`
	Held    int    `json:"held,omitempty"`

	// EnabledSources has the URL of every enabled APT source of a node. Repositories has only the
	// kinds of Proxmox VE's own, without Ceph's.
	EnabledSources []string `json:"enabled_sources,omitempty"`

	// PBSVersion is set if Node is a backup server.
	PBSVersion string `json:"pbs_version,omitempty"`
}

// UpdateFacts is what one node told of its packages; what it did not is nil.
type UpdateFacts struct {
	Node, Cluster string
	Listed        bool           // the list was asked for and its answer read
	Updates       []parse.Update // nil: there is no list
	Stamps        []parse.Stamp  // nil: not read
	Packages      parse.Packages
	Proc          *parse.NodeProc
	Repos         []parse.AptRepository
	Reason        string
	Now           time.Time

	// BackupServer is set if Node is one. Repos then holds only those that APT has fetched.
	BackupServer bool
	PBSVersion   string

	// MalformedSource is the FILE:LINE of an entry for which APT rejects all sources.
	MalformedSource string
}

const (
	PkgupdatesFile = "/var/lib/pve-manager/pkgupdates"
	PkgcacheFile   = "/var/cache/apt/pkgcache.bin"
	DpkgStatusFile = "/var/lib/dpkg/status"

	pbsUpdatesFile  = "/var/lib/proxmox-backup/pkg-state.json"
	enterpriseLists = "/var/lib/apt/lists/enterprise.proxmox.com_"
)

// ModifiedAt is when a file was changed last; nil where no stamp tells.
func ModifiedAt(stamps []parse.Stamp, path string) *int64 {
	if s := Find(stamps, func(s parse.Stamp) bool { return s.Path == path }); s != nil {
		return &s.Modified
	}
	return nil
}

// ListedAt returns when the list of updates was made, or nil if that is unknown.
func (v UpdateFacts) ListedAt() *int64 {
	if v.BackupServer {
		return ModifiedAt(v.Stamps, pbsUpdatesFile)
	}
	return ModifiedAt(v.Stamps, PkgupdatesFile)
}

// Version returns that of Proxmox VE, or of the backup server.
func (r NodeUpdates) Version() string {
	if r.PBSVersion != "" {
		return "PBS " + r.PBSVersion
	}
	return r.PVEVersion
}

// Subscribed reports whether the enterprise repository has ever given its lists: without a
// subscription it gives none. apt removes them when the repository is taken out.
func (v UpdateFacts) Subscribed() bool {
	return v.BackupServer || slices.ContainsFunc(v.Stamps, func(s parse.Stamp) bool { return strings.HasPrefix(s.Path, enterpriseLists) })
}

// WithoutInstalled takes out of the list what was installed after it was made.
func (v *UpdateFacts) WithoutInstalled(log []parse.PackageChange) {
	v.Updates = slices.DeleteFunc(slices.Clone(v.Updates), func(u parse.Update) bool {
		return slices.ContainsFunc(log, func(c parse.PackageChange) bool { return c.Name == u.Package && c.To == u.To })
	})
}

// ListOutdated reports whether packages, or what apt knows of them, changed after the
// list was made.
func (v UpdateFacts) ListOutdated() bool {
	at := v.ListedAt()
	return at != nil && slices.ContainsFunc([]string{PkgcacheFile, DpkgStatusFile}, func(path string) bool {
		newer := ModifiedAt(v.Stamps, path)
		return newer != nil && *newer > *at
	})
}

// Brief takes away what a concise answer does not need.
func (r *NodeUpdates) Brief() {
	r.Packages = nil
	if r.Reboot == BackupNo {
		r.NewestKernel = ""
	}
	if r.VMID != 0 {
		r.ListedAt, r.RunningKernel, r.NewestKernel = "", "", ""
	}
}
