package facts

import (
	"slices"

	"pvelens/tools/internal/decode/machine"
	"pvelens/tools/show"
)

// A Package is shown as it was read.
type Package = machine.Package

func packageNames(m Machine) []string {
	return show.Each(m.Packages, func(p Package) string { return p.Name })
}

// keepPackages puts the package with exactly that name first.
func keepPackages(m *Machine, name string) bool {
	m.Packages = slices.Concat(
		show.Only(m.Packages, func(p Package) bool { return isAmong(name, p.Name) }),
		show.Only(m.Packages, func(p Package) bool { return !isAmong(name, p.Name) && contains(name, p.Name) }))
	return len(m.Packages) > 0
}

func packageSummary(m Machine) string {
	if len(m.Packages) == 1 {
		return show.ID(m.Packages[0].Name) + " " + show.ID(m.Packages[0].Version)
	}
	return count(len(m.Packages), "package")
}

func packageTables(m Machine) []show.Table {
	return []show.Table{show.TableOf("", m.Packages, "package=name version held unfinished")}
}
