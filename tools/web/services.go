package web

import (
	"slices"

	"pvelens/tools/estate"
	"pvelens/tools/show"
)

// ContainerMachines adds up the runtimes of each guest and Docker host.
func (v *view) ContainerMachines() (machines []estate.ContainerPlace) {
	for _, p := range v.Containers {
		i := slices.IndexFunc(machines, func(m estate.ContainerPlace) bool { return m.Subject("") == p.Subject("") })
		if i < 0 {
			machines = append(machines, p)
			continue
		}
		add := func(a, b *int) *int { return new(estate.ValueOr(a, 0) + estate.ValueOr(b, 0)) }
		machines[i].Containers, machines[i].Running = add(machines[i].Containers, p.Containers), add(machines[i].Running, p.Running)
	}
	return machines
}

// ContainersAt counts the containers of a guest or Docker host, and names those that do not run.
func (v *view) ContainersAt(p estate.ContainerPlace) string {
	var names []string
	for _, row := range v.notRunning {
		isItsRuntime := func(at estate.ContainerPlace) bool { return at.Runtime == string(row.Kind) }
		if row.Subject == p.Subject("") && slices.ContainsFunc(v.Containers, isItsRuntime) {
			names = show.AppendOnce(names, row.Name+" "+row.Condition())
		}
	}
	return show.Join("; ", containers(p), show.Few(names))
}
