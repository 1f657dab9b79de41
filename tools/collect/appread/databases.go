package appread

import (
	"maps"
	"slices"

	"pvelens/tools/collect/docker"
	"pvelens/tools/model"
	"pvelens/tools/model/services"
	"pvelens/tools/parse"
	"pvelens/tools/parse/appfiles"
	"pvelens/tools/session"
)

// SearchDatabases searches the running containers of root's Docker on a machine. The result is by their IDs.
func SearchDatabases(s *session.Session, place *docker.DockerPlace, h services.Host) map[string]model.DatabaseSearch {
	pids := containerPIDs(h, func(s services.Service) bool { return s.Kind == services.Docker && s.User() == "" })
	if len(pids) == 0 {
		return nil
	}
	roots := slices.Collect(maps.Values(pids))
	hasAnonymousVolume := func(s services.Service) bool {
		return s.Container != nil && slices.ContainsFunc(s.Container.Mounts, func(m parse.ContainerMount) bool { return m.Anonymous })
	}
	if h.InitPID != 0 && slices.ContainsFunc(h.Services, hasAnonymousVolume) {
		roots = append(roots, h.InitPID)
	}
	if place = docker.WithFallback(s, place); place.Kind() == "lxc" { // whose PIDs are those of its node
		if place.Reach() != nil {
			return nil
		}
		place = docker.NewDockerHost(place.Entry)
	}
	files, found := appfiles.DatabaseFiles(runForProcesses(s, place, "database-files", roots)), map[string]model.DatabaseSearch{}
	for id, pid := range pids {
		found[id] = model.DatabaseSearch{InLayer: files[pid], OnMachine: files[h.InitPID], Finished: true}
	}
	return found
}
