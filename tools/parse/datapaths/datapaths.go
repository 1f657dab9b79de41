// Package datapaths parses the search of a machine for what is at the paths that Docker names.
package datapaths

import (
	"io/fs"
	"maps"
	"path"
	"strings"
	"time"

	"pvelens/allowlist"
	"pvelens/tools/parse"
)

// A Search is what is known of some paths of a machine. The zero value has found nothing.
type Search struct {
	Links parse.Symlinks
	// Mounts has the type of each mount point.
	Mounts  map[string]string
	entries map[string]Status
	// entered holds the directories that were read without an error. A search stops at other filesystems.
	entered map[string]bool
	// absent holds the paths that were asked for, and are not in such a directory.
	absent map[string]bool
	// unread holds the paths at which a search has failed, such as a user's FUSE mount.
	unread map[string]bool
}

// A Status is that of a path itself, and not of what it links to.
type Status struct {
	Mode     fs.FileMode // its type and permissions
	Octal    string      // its permissions with the special bits, such as 2755
	UID, GID int64
	Owner    string // the name that the machine has for UID, or else that number
	// BornAt is zero if the filesystem or the machine's stat does not know it.
	BornAt, ModifiedAt, ChangedAt time.Time
	device                        string
}

// With returns what two searches have found together.
func (s Search) With(other Search) Search {
	return Search{
		Links: union(s.Links, other.Links), Mounts: union(s.Mounts, other.Mounts), entries: union(s.entries, other.entries),
		entered: union(s.entered, other.entered), absent: union(s.absent, other.absent), unread: union(s.unread, other.unread),
	}
}

func union[V any](first, second map[string]V) map[string]V {
	both := make(map[string]V, len(first)+len(second))
	maps.Copy(both, first)
	maps.Copy(both, second)
	return both
}

// A Presence says what a search knows of a path.
type Presence int

// The presences.
const (
	// Unsearched paths may lead through a symlink that is not known.
	Unsearched Presence = iota
	Missing
	Present
)

// Resolve follows the known symlinks in an absolute path, and says what is at its end.
func (s Search) Resolve(name string) (string, Presence) {
	resolved := s.Links.Resolve(name)
	status, isListed := s.entries[resolved]
	if isListed && status.Mode.Type() != fs.ModeSymlink {
		return resolved, Present
	}
	for way := resolved; path.IsAbs(way) && way != "/" && !s.Has(way) && !s.unread[way]; way = path.Dir(way) {
		if s.absent[way] || s.entered[path.Dir(way)] && IsFixed(way) {
			return resolved, Missing
		}
	}
	return resolved, Unsearched
}

// Has reports whether the search has listed a path.
func (s Search) Has(name string) bool {
	_, isListed := s.entries[name]
	return isListed
}

// Lacks reports whether a path certainly leads to nothing.
func (s Search) Lacks(name string) bool {
	_, presence := s.Resolve(name)
	return presence == Missing
}

// StatusOf returns the status of what a path leads to, if that is [Present].
func (s Search) StatusOf(name string) (Status, bool) {
	resolved, presence := s.Resolve(name)
	return s.entries[resolved], presence == Present
}

// SettingsIn returns the configuration files that were listed below a directory, by their paths through it.
func (s Search) SettingsIn(directory string) map[string]Status {
	resolved, _ := s.Resolve(directory)
	files := map[string]Status{}
	for name, status := range s.entries {
		rest, isBelow := strings.CutPrefix(name, resolved+"/")
		if isBelow && settingsName().MatchString("/"+path.Base(name)) {
			files[path.Join(directory, rest)] = status
		}
	}
	return files
}

// Existed reports whether what a path leads to is known to have been there at a time.
func (s Search) Existed(name string, at time.Time) bool {
	resolved, presence := s.Resolve(name)
	if presence != Present {
		return false
	}
	// Nothing modifies a volume's own directory, unlike the one with its data.
	if path.Base(resolved) == "_data" && !s.hasUsefulBirth(resolved, at) {
		resolved = path.Dir(resolved)
	}
	return s.existed(resolved, at)
}

// existed prefers the time of birth, which neither use nor a copy from another machine can falsify.
func (s Search) existed(name string, at time.Time) bool {
	e := s.entries[name]
	since := e.ModifiedAt
	if s.hasUsefulBirth(name, at) {
		since = e.BornAt
	}
	return !since.IsZero() && !since.After(at)
}

// hasUsefulBirth is false on a filesystem that was restored or moved since a time, which renews every birth.
func (s Search) hasUsefulBirth(name string, at time.Time) bool {
	e := s.entries[name]
	root := name
	for root != "/" && s.entries[path.Dir(root)].device == e.device {
		root = path.Dir(root)
	}
	return !e.BornAt.IsZero() && !s.entries[root].BornAt.After(at)
}

// IsUnitNewer reports whether a service of systemd has files in /etc, all of which were made after a time. An
// update keeps at least the symlink that enables it.
func (s Search) IsUnitNewer(unit string, at time.Time) bool {
	hasFiles := false
	for name := range s.entries {
		if path.Base(name) != unit || !strings.HasPrefix(name, allowlist.UnitDirectory+"/") {
			continue
		}
		if s.existed(name, at) {
			return false
		}
		hasFiles = true
	}
	return hasFiles
}
