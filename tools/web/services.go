package web

import (
	"pvelens/tools/estate"
	"pvelens/tools/show"
)

// ContainersAt counts the containers of a guest or Docker host, and names those that do not run.
func (v *view) ContainersAt(p estate.ContainerPlace) string {
	var names []string
	for _, row := range v.notRunning {
		if row.Subject == p.Subject("") && string(row.Kind) == p.Runtime {
			names = show.AppendOnce(names, row.Name+" "+row.Condition())
		}
	}
	return show.Join("; ", containers(p), show.Few(names))
}
