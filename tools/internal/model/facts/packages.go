package facts

import (
	"slices"
	"strings"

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
	const mostNamed = 3
	if len(m.Packages) <= mostNamed {
		return strings.Join(show.Each(m.Packages, func(p Package) string { return show.ID(p.Name) + " " + show.ID(p.Version) }), ", ")
	}
	return count(len(m.Packages), "package")
}

func packageTables(m Machine) []show.Table {
	return []show.Table{show.TableOf("", m.Packages, "package=name version held unfinished")}
}

func unsearchedPackages(Machine, string) string { return "software that dpkg or apk did not install" }
