package stackfiles

import (
	"path"
	"slices"
	"time"
)

// A Directory is one to which the search was steered.
type Directory struct {
	// ModifiedAt is when it last gained or lost an entry, and ChangedAt when that or its inode changed.
	ModifiedAt, ChangedAt time.Time
	// BornAt is zero if the filesystem or the machine's stat does not know it.
	BornAt time.Time

	device string
}

// A Change says when a path may have come to stand for something else.
type Change struct {
	Path string
	At   time.Time
}

// ChangesOnTheWay returns when the symlinks that lead to a file's directory were made, and when the directories above it
// were moved. A new owner or mode looks like a move, and a later entry hides one.
func (s Search) ChangesOnTheWay(file string) (changes []Change) {
	real, links := s.Links.Follow(file)
	for _, link := range links {
		if link != s.RealPath(file) { // whose time is the file's
			changes = append(changes, Change{link, s.LinkTimes[link]})
		}
	}
	for name := path.Dir(real); name != "/"; name = path.Dir(name) {
		d := s.Directories[name]
		if changed := d.ChangedAt.Truncate(time.Second); changed.After(d.ModifiedAt) {
			changes = append(changes, Change{name, changed})
		}
	}
	return changes
}

// FilesystemBornAt returns when the filesystem that holds a file was made, or zero.
func (s Search) FilesystemBornAt(file string) time.Time {
	top := path.Dir(s.Links.Resolve(file))
	for top != "/" && s.Directories[path.Dir(top)].device == s.Directories[top].device {
		top = path.Dir(top)
	}
	return s.Directories[top].BornAt
}

// LostEntryAt returns when something was last removed from a directory. It is zero if that is not known, as when a new
// entry explains the directory's time.
func (s Search) LostEntryAt(directory string) time.Time {
	const sameMoment = 50 * time.Millisecond // the kernel's clock for files is coarse
	d := s.Directories[s.Links.Resolve(directory)]
	isExplanation := func(entry time.Time) bool { return entry.Sub(d.ModifiedAt).Abs() <= sameMoment }
	if d.BornAt.IsZero() || len(s.EntryTimes) == 0 || slices.ContainsFunc(s.EntryTimes, isExplanation) {
		return time.Time{}
	}
	return d.ModifiedAt.Truncate(time.Second)
}
