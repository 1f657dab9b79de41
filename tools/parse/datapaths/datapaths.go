// Package datapaths parses the search of a guest for the directories and symlinks that lead to its data.
package datapaths

import (
	"path"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"time"

	"pvelens/allowlist"
	"pvelens/tools/parse"
)

// A Search has the directories, symlinks and unit files that were found in a guest. The zero value has found nothing.
type Search struct {
	links   parse.Symlinks
	entries map[string]entry
	// entered holds the devices on which the search has listed a directory. It stops at other mount points.
	entered map[string]bool
}

type entry struct {
	isDirectory bool
	// bornAt is zero if the filesystem or the guest's stat does not know it.
	bornAt     time.Time
	modifiedAt time.Time
	device     string
}

var entryLine = regexp.MustCompile(`^(directory|entry) (\S+) (\d{1,12}) (\d+) (/.*)$`)

// Parse reads the output of lxc-data-paths (coreutils 9.1, BusyBox 1.35), and leaves out what it cannot read.
//
//	directory 1790000000 1795000000 1793 /opt/notes
//	entry 1790000000 1790000000 1793 /opt/notes/data
//	lrwxrwxrwx 1 0 0 9 Jan  9 13:31 "/opt/notes/data" -> "/mnt/disk"
func Parse(out []byte) Search {
	s := Search{links: parse.Symlinks{}, entries: map[string]entry{}, entered: map[string]bool{}}
	for line := range strings.SplitSeq(string(out), "\n") {
		m := entryLine.FindStringSubmatch(line)
		if m == nil {
			s.links.Add(line)
			continue
		}
		s.entries[m[5]] = entry{isDirectory: m[1] == "directory", bornAt: unixTime(m[2]), modifiedAt: unixTime(m[3]), device: m[4]}
	}
	for name, e := range s.entries {
		if s.entries[path.Dir(name)].device == e.device {
			s.entered[e.device] = true
		}
	}
	return s
}

func unixTime(text string) time.Time {
	seconds, err := strconv.ParseInt(text, 10, 64)
	if err != nil || seconds <= 0 {
		return time.Time{}
	}
	return time.Unix(seconds, 0)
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

// Resolve follows the known symlinks in an absolute path, and says what is at its end. The search lists no plain
// files, so a name with an extension in a listed directory counts as one.
func (s Search) Resolve(name string) (string, Presence) {
	resolved := s.links.Resolve(name)
	top := resolved
	for top != "/" && !s.Has(path.Dir(top)) {
		top = path.Dir(top)
	}
	parent := s.entries[path.Dir(top)]
	switch {
	case s.entries[resolved].isDirectory:
		return resolved, Present
	case s.Has(top), !parent.isDirectory, !s.entered[parent.device], !isInPlaces(top):
		return resolved, Unsearched
	case top == resolved && path.Ext(resolved) != "":
		return resolved, Present
	}
	return resolved, Missing
}

// Has reports whether the search has listed a path.
func (s Search) Has(name string) bool {
	_, isListed := s.entries[name]
	return isListed
}

var (
	places  = pathPattern(allowlist.DataPlaces)
	skipped = pathPattern(allowlist.ComposeSkipped)
)

func pathPattern(basic string) func() *regexp.Regexp {
	return sync.OnceValue(func() *regexp.Regexp {
		return regexp.MustCompile(`^(` + strings.NewReplacer(`\(`, `(`, `\)`, `)`, `\|`, `|`).Replace(basic) + `)$`)
	})
}

// isInPlaces reports whether the search lists a directory or symlink at a path, if it enters the directory above.
func isInPlaces(name string) bool {
	const deepest = 6
	return places().MatchString(name) && !skipped().MatchString(name) && strings.Count(name, "/") <= deepest
}

// Lacks reports whether a path is neither a directory nor a symlink, though the search has listed its directory.
func (s Search) Lacks(name string) bool {
	_, presence := s.Resolve(name)
	return presence == Missing && s.Has(path.Dir(name))
}

// Existed reports whether what a path leads to is known to have been there at a time. A plain file is as old as
// its directory.
func (s Search) Existed(name string, at time.Time) bool {
	resolved, presence := s.Resolve(name)
	if presence != Present {
		return false
	}
	if !s.Has(resolved) {
		resolved = path.Dir(resolved)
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
	since := e.modifiedAt
	if s.hasUsefulBirth(name, at) {
		since = e.bornAt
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
	return !e.bornAt.IsZero() && !s.entries[root].bornAt.After(at)
}

// IsUnitNewer reports whether a service of systemd has files in /etc, all of which were made after a time. An
// update keeps at least the symlink that enables it.
func (s Search) IsUnitNewer(unit string, at time.Time) bool {
	hasFiles := false
	for name := range s.entries {
		if path.Base(name) != unit || !strings.HasPrefix(name, "/etc/systemd/system/") {
			continue
		}
		if s.existed(name, at) {
			return false
		}
		hasFiles = true
	}
	return hasFiles
}
