// Package recent finds what changed on a node, a guest or a Docker host: packages, services that
// were started, and configuration files, whose contents it never reads. These are leads, not causes.
package recent

import (
	"fmt"
	"io/fs"
	"regexp"
	"time"

	"pvelens/tools/internal/services"
	"pvelens/tools/show"
)

// Window is how far back changes are sought.
const Window = 7 * 24 * time.Hour

// A Focus says which leads matter most. Both fields are optional.
type Focus struct {
	Service *services.Service
	// At is when the trouble began.
	At time.Time
}

// A Result holds the best leads, the best first.
type Result struct {
	Leads []Lead
	// Omitted counts further leads.
	Omitted int
	// Gaps are lower-case clauses that say what could not be seen.
	Gaps []string
}

// A Kind says what changed.
type Kind string

// The kinds of lead.
const (
	Packages Kind = "packages"
	Restart  Kind = "restart"
	File     Kind = "file"
)

// A Lead is one change. Its text is sanitised.
type Lead struct {
	Kind Kind
	At   time.Time
	// Related is set if it concerns the service of the [Focus].
	Related bool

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
type Package struct{ Name, From, To string }

// A Change says what happened to a path.
type Change string

// The changes.
const (
	Written    Change = "written"
	Attributes Change = "attributes" // its name, owner or mode
	Entries    Change = "entries"    // of a directory
	Many       Change = "many"
)

// Text describes the lead in a clause, without its time.
func (l Lead) Text() string {
	switch {
	case l.Kind == Restart:
		return show.ID(l.Service) + " was started or restarted"
	case l.Kind == Packages && len(l.Packages) == 0:
		return "packages were installed, upgraded or removed"
	case l.Kind == Packages && len(l.Packages) == 1:
		return l.Packages[0].text()
	case l.Kind == Packages:
		return fmt.Sprintf("%s (one of %d package changes)", l.Packages[0].text(), len(l.Packages))
	case l.Change == Many:
		return fmt.Sprintf("%d files in %s changed", l.Files, pathText(l.Path))
	case l.Change == Entries:
		return "an entry of " + pathText(l.Path) + " was " + show.If(l.MaybeAdded, "added, ") + "removed or renamed"
	}
	verb := "was written"
	if l.Change == Attributes {
		verb = "was moved, or its owner or mode changed"
	}
	if l.Mode.Type() == fs.ModeSymlink {
		return "the link " + pathText(l.Path) + " changed"
	}
	return fmt.Sprintf("%s %s (owner %s, mode %03o)", pathText(l.Path), verb, l.Owner, l.Mode.Perm())
}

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
