package scan

import (
	"maps"
	"slices"

	"pvelens/tools/collect/appread"
	"pvelens/tools/collect/docker"
	"pvelens/tools/judge"
	"pvelens/tools/model"
)

// guardAdvice searches the containers that findings advise to recreate or remove, and adapts that advice.
// Only a deep scan does so for mere information, which nearly every container has.
func (t *Target) guardAdvice(findings []*judge.Finding) {
	searchesAll := t.Deep && !t.focused
	replaced := map[string]model.Container{}
	var advising []*judge.Finding
	for _, f := range findings {
		containers := f.Replaced()
		if len(containers) == 0 || (f.Severity == judge.Info && !searchesAll) {
			continue
		}
		advising = append(advising, f)
		for _, c := range containers {
			replaced[c.ID] = c
		}
	}
	if advising == nil {
		return
	}
	place, containers := t.Docker, slices.Collect(maps.Values(replaced))
	if place == nil {
		place = docker.NewDockerPlace(t.Place)
	} else if searchesAll {
		containers = t.Runtime.Containers // for the same command as checkDatabaseFiles
	}
	searches := appread.SearchContainers(t.Session, place, containers)
	for _, f := range advising {
		f.UseSearches(searches)
	}
}
