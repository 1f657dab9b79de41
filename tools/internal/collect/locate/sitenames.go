package locate

import (
	"slices"
	"strings"

	"pvelens/tools/internal/decode/routes"
	"pvelens/tools/show"
)

// siteNames returns the host names of the routes that have been read or are remembered.
func (d *Directory) siteNames() (names []string) {
	for _, m := range d.machines {
		for _, r := range show.Only(slices.Concat(m.Routes, m.GoneRoutes), routes.Route.IsNamed) {
			names = append(names, r.Host)
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}

func firstLabel(name string) string {
	label, _, _ := strings.Cut(name, ".")
	return label
}

// sitesCalled returns what is behind the sites whose names begin with a label.
func (d *Directory) sitesCalled(label string) (found []Target) {
	for _, name := range d.siteNames() {
		if strings.EqualFold(firstLabel(name), label) {
			found = appendDistinct(found, d.routed(name)...)
		}
	}
	return found
}

// similarSite is a hint at the site whose first label is nearest to that of a name, or "".
func (d *Directory) similarSite(name string) string {
	names := d.siteNames()
	near := show.Near(firstLabel(name), show.Each(names, firstLabel))
	similar := show.Only(names, func(site string) bool { return slices.Contains(near, firstLabel(site)) })
	if len(similar) == 0 {
		return ""
	}
	return "did you mean " + similar[0] + "?"
}
