package stackstate

import (
	"path"
	"slices"
	"strings"
	"unicode"

	"pvelens/tools/model"
	"pvelens/tools/model/dataloss"
	"pvelens/tools/show"
)

// A Concern is one reason for doubt, with all the stacks of a machine that it applies to.
type Concern struct {
	Cause DoubtCause
	Scope Scope
	// Stacks is nil for files that never ran.
	Stacks []string

	value Value
	files []string
	// remedy is the step that settles it without an edit, or "".
	remedy string
}

// Concerns groups the doubts of a machine about one kind of value.
func Concerns(v Value, stacks []Stack, naming Naming) (all []Concern) {
	add := func(d Doubts, stack []string, remedy string) {
		doubt, scope := d.PortDoubt, DockerLANs
		if v == Address {
			doubt, scope = d.AddressDoubt, d.AddressScope
		}
		if doubt.Cause == NoDoubt {
			return
		}
		isAboutMount := doubt.Cause == FileBehindStop || doubt.Cause == FileOnOtherDisk
		i := slices.IndexFunc(all, func(c Concern) bool {
			isAlike := c.Cause == doubt.Cause && c.Scope == scope && (c.Stacks == nil) == (stack == nil)
			return isAlike && show.Either(isAboutMount, c.files[0] == doubt.File, c.remedy == remedy)
		})
		if i < 0 {
			i, all = len(all), append(all, Concern{Cause: doubt.Cause, Scope: scope, value: v, remedy: remedy})
		}
		all[i].Stacks, all[i].files = append(all[i].Stacks, stack...), show.AppendOnce(all[i].files, doubt.File)
	}
	for _, s := range stacks {
		add(s.Doubts, []string{s.Name}, s.remedy())
	}
	for _, d := range naming.Doubts {
		add(d, nil, "")
	}
	return all
}

func (s Stack) remedy() string {
	switch {
	case s.outlastsUp:
		return ""
	case s.Removal != nil:
		return "bring the stack up"
	}
	return dataloss.Of(s.Members, nil).GuardClause("recreate all the stack's services")
}

// Subject names the stacks, or says that there are none.
func (c Concern) Subject() string {
	if c.Stacks == nil {
		return show.Either(len(c.files) == 1, "an unused file", "unused files")
	}
	return show.Either(len(c.Stacks) == 1, "stack ", "stacks ") + show.Few(show.IDs(c.Stacks))
}

// Texts say what was not read with any edit that would change that, and how to do without.
// checkCommand returns the command that declares paths as checked.
func (c Concern) Texts(checkCommand func(paths []string) string) []string {
	problem, fixes := c.problem()
	takes := show.Either(len(c.files) > 1 || len(c.Stacks) > 1, "they take", "it takes") + " no other " + show.Either(c.value == Port, "port", "address")
	return []string{show.Join("; ", problem, fixes), "if you know that " + takes + ", run `" + checkCommand(c.pathsToCheck()) + "`"}
}

func (c Concern) problem() (problem, fixes string) {
	file, value := show.ID(c.files[0]), string(c.value)
	if len(c.files) > 1 {
		file = "each of " + show.Few(show.IDs(c.files))
	}
	orRemedy := show.If(c.remedy != "", ", or "+c.remedy)
	switch c.Cause {
	case NoSearch:
		return file + " was not read, as only the files of root's Docker are", ""
	case FileOutsideSearch:
		return model.UnknownOutsideSearch.Reason(file), ""
	case FileBehindStop:
		return model.UnknownBehindStop.Reason(file), ""
	case FileOnOtherDisk:
		return model.UnknownOnOtherDisk(c.files[0]).Reason, ""
	case InputsNotRead:
		return model.UnknownByInputs.Reason(file), "name them without variables or spaces, and like YAML or env files"
	case LinkNotRead:
		return file + " is a symlink to a file that is on a share, or not named like a YAML or env file", ""
	case NoFilter:
		return file + " may have " + value + ", and the machine's grep cannot filter it", "install GNU grep"
	case FileNotFiltered:
		return file + " may have " + value + ", and could not be filtered", "indent it by two spaces and keep to Compose's sections" + orRemedy
	case UsesHostNetwork:
		return "it was removed, and uses the host's network", "bring the stack up"
	}
	return file + " has " + value + " whose value could not be read", "write it out" + orRemedy
}

// pathsToCheck covers no more than its files, unless their paths would not fit into one message.
func (c Concern) pathsToCheck() (paths []string) {
	const mostPaths, mostBytes = 3, 80
	for _, file := range c.files {
		file = path.Join("/", file)
		if c.Cause == FileOutsideSearch && path.Dir(file) != "/" { // and so are the other files of its stack
			file = path.Dir(file)
		}
		for strings.ContainsFunc(file, cannotBePrinted) {
			file = path.Dir(file)
		}
		paths = show.AppendOnce(paths, file)
	}
	if len(paths) <= mostPaths && len(strings.Join(paths, "")) <= mostBytes {
		return paths
	}
	common := paths[0]
	for common != "/" && slices.ContainsFunc(paths, func(other string) bool { return !model.Below(other, common) }) {
		common = path.Dir(common)
	}
	return []string{common}
}

// cannotBePrinted reports whether a character would not survive in a command between backticks.
func cannotBePrinted(r rune) bool { return r == '`' || !unicode.IsPrint(r) }
