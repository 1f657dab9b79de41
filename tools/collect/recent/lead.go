// Package recent finds what changed on a node, a guest or a Docker host: packages, services that
// were started, and configuration files, whose contents it never reads. These are leads, not causes.
package recent

import (
	"fmt"
	"io/fs"
	"regexp"
	"time"

	"pvelens/tools/show"
)

// Window is how far back changes are sought.
const Window = 7 * 24 * time.Hour

// A Kind says what changed.
type Kind string

// The kinds of lead.
const (
	Packages Kind = "packages"
	Restart  Kind = "restart"
	File     Kind = "file"
	// Installation is the creation or restore of the whole system.
	Installation Kind = "installation"
	// Setting is one of Proxmox VE, and Route that of a site.
	Setting Kind = "setting"
	Route   Kind = "route"
)

// A Lead is one change. Its text is sanitised.
type Lead struct {
	Kind Kind
	At   time.Time
	// After is set if only two scans date it. It was then made between After and At.
	After time.Time
	// Related is set if it concerns a service in focus.
	Related bool

	// What is the clause for a [Setting] or a [Route].
	What string

	// Packages are those of one run of dpkg, related ones first. Other package managers give none.
	Packages []Package

	// Service is the name of what was started.
	Service string

	Path   string
	Change Change
	Owner  string
	Mode   fs.FileMode
	// Files is the number of files below Path, for [Many].
	Files int
	// MaybeAdded is set for [Entries] if an entry has changed since, and so may have been new.
	MaybeAdded bool
}

// A Package has no From if it was installed, and no To if it was removed.
type Package struct {
	Name, From, To string
	At             time.Time
	// Superseded is set if the package has changed again since.
	Related, Superseded bool
}

// A Change says what happened to a path.
type Change string

// The changes.
const (
	Written    Change = "written"
	Attributes Change = "attributes" // its owner, mode or times
	Placed     Change = "placed"     // moved or copied there, with its old time
	Entries    Change = "entries"    // of a directory
	Many       Change = "many"
	Created    Change = "created" // a container, with its [Restart]
)

// Text is [Lead.Clause] with details.
func (l Lead) Text() string {
	switch {
	case len(l.Packages) > 1:
		return fmt.Sprintf("%s (one of %d package changes)", l.Clause(), len(l.Packages))
	case l.Owner != "" && l.Change != Entries && l.Mode.Type() != fs.ModeSymlink:
		return fmt.Sprintf("%s (owner %s, mode %03o)", l.Clause(), l.Owner, l.Mode.Perm())
	}
	return l.Clause()
}

// Clause describes the lead without its time.
func (l Lead) Clause() string {
	switch {
	case l.What != "":
		return l.What
	case l.Kind == Installation:
		return "all of /etc changed, as in an installation or a restore"
	case l.Change == Created:
		return "container " + show.ID(l.Service) + " was created or recreated"
	case l.Kind == Restart:
		return show.ID(l.Service) + " was started or restarted"
	case l.Kind == Packages && len(l.Packages) == 0:
		return "packages were installed, upgraded or removed"
	case l.Kind == Packages:
		return l.Packages[0].text()
	case l.Change == Many:
		return fmt.Sprintf("%d files in %s changed", l.Files, pathText(l.Path))
	case l.Change == Entries:
		return "an entry of " + pathText(l.Path) + " was " + show.If(l.MaybeAdded, "added, ") + "removed or renamed"
	case l.Mode.Type() == fs.ModeSymlink:
		return "the link " + pathText(l.Path) + " changed"
	case l.Change == Placed:
		return pathText(l.Path) + " was added or replaced"
	case l.Change == Attributes:
		return pathText(l.Path) + " was copied in, or its owner or mode changed"
	}
	return pathText(l.Path) + " was written"
}

// When gives the time of the lead.
func (l Lead) When() string {
	if l.After.IsZero() || l.At.Sub(l.After) < time.Minute {
		return show.At(l.At.Unix())
	}
	return "between " + show.At(l.After.Unix()) + " and " + show.At(l.At.Unix())
}

// PathText returns the path as it is displayed.
func (l Lead) PathText() string { return pathText(l.Path) }

func (p Package) text() string {
	switch name := show.ID(p.Name); {
	case p.To == "":
		return "package " + name + " was removed"
	case p.From == "":
		return "package " + name + " " + p.To + " was installed"
	case p.From == p.To:
		return "package " + name + " " + p.To + " was reinstalled"
	default:
		return "package " + name + " went from " + p.From + " to " + p.To
	}
}

// pathText quotes a path that could pass for prose. Unlike show.ID, it keeps a long one whole.
func pathText(path string) string {
	if plainPath.MatchString(path) {
		return path
	}
	return show.Quote(path)
}

var plainPath = regexp.MustCompile(`^[\w./@:+-]+$`)
