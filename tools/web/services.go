package web

import (
	"fmt"
	"strings"

	"pvelens/tools/judge"
	"pvelens/tools/model"
	"pvelens/tools/model/servicelist"
	"pvelens/tools/model/topology"
	"pvelens/tools/show"
	"pvelens/tools/toolkit"
)

// StandingOf is that of a row's service.
func (v *view) StandingOf(row servicelist.Row) standing {
	if item := v.Map.serviceOf(topology.ID(row.Subject), row.Name, string(row.Kind)); item != nil {
		return v.Map.standings[item.ID]
	}
	return standingOf(row.Condition)
}

// containerCountsOf counts each machine's containers as `pvelens containers` does, and names those that do not work.
func containerCountsOf(v *view) (counts map[string]string, dockerHosts []model.Where) {
	counts = map[string]string{}
	for subject, own := range show.Groups(v.ContainerStates, func(c judge.ContainerState) string { return c.Subject("") }) {
		var amiss []string
		undrawn := 0
		for _, c := range own {
			if v.Map.serviceOf(topology.ID(subject), c.Name, c.Runtime) == nil {
				undrawn++ // a one-off, or a task that was replaced
			} else if c.Summary != model.Running && c.Summary != model.StackFinished {
				amiss = append(amiss, c.Name+" "+c.Summary)
			}
		}
		putFirst(own, func(c judge.ContainerState) bool { return c.Summary == model.Running })
		tally := toolkit.CountByState("container", own, func(c judge.ContainerState) string { return c.Summary })
		counts[subject] = show.Join("; ", strings.TrimSuffix(tally, "."), show.Few(amiss), show.If(undrawn > 0, fmt.Sprint(undrawn, " not on the map")))
		if own[0].Host != "" {
			dockerHosts = append(dockerHosts, own[0].Where)
		}
	}
	return counts, dockerHosts
}

// ContainersIn is "" for a machine without any.
func (v *view) ContainersIn(subject string) string { return v.containers[subject] }
