package web

import (
	"fmt"
	"slices"

	"pvelens/tools/estate"
	"pvelens/tools/internal/model/servicelist"
	"pvelens/tools/show"
)

// serviceGroups are the parts of the page's inventory.
type serviceGroups struct {
	Links, Down, Others []servicelist.Row
}

func groupServices(rows []servicelist.Row) (groups serviceGroups) {
	for _, row := range rows {
		switch {
		case row.Down():
			groups.Down = append(groups.Down, row)
		case row.Link != "":
			groups.Links = append(groups.Links, row)
		default:
			groups.Others = append(groups.Others, row)
		}
	}
	return groups
}

func (g serviceGroups) heading() string {
	running, down := servicelist.Count(slices.Concat(g.Links, g.Others)), servicelist.Count(g.Down)
	return fmt.Sprintf("%d running", running) + show.If(down > 0, fmt.Sprintf(", %d not running", down))
}

// ContainersAt counts the containers of a guest or Docker host, and names those that do not run.
func (v *view) ContainersAt(p estate.ContainerPlace) string {
	var names []string
	for _, row := range v.Inventory.Down {
		if row.Subject == p.Subject("") && string(row.Kind) == p.Runtime {
			names = show.AppendOnce(names, row.Name+" "+row.Condition())
		}
	}
	return show.Join("; ", containers(p), show.Few(names))
}
