package appread

import (
	"slices"

	"pvelens/tools/collect/docker"
	"pvelens/tools/model"
	"pvelens/tools/model/services"
	"pvelens/tools/parse"
	"pvelens/tools/parse/procfs"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// SearchDatabases searches the running containers of root's Docker on a machine. The result is by their IDs.
func SearchDatabases(s *session.Session, place *docker.DockerPlace, h services.Host) map[string]model.DatabaseSearch {
	var containers []services.Service
	var roots []procfs.PID
	needsVolumes := false
	for _, service := range h.Services {
		isOfRoot := service.Kind == services.Docker && service.User() == ""
		if isOfRoot && service.Container != nil && service.PID != 0 {
			containers = append(containers, service)
			roots = append(roots, service.PID)
			needsVolumes = needsVolumes || slices.ContainsFunc(service.Container.Mounts, isAnonymousData)
		}
	}
	if len(containers) == 0 {
		return nil
	}
	search := databaseSearch{s: s, subject: place.Name(), place: searchedFrom(s, place), volumes: anonymousVolumes}
	if search.place == nil {
		return nil
	}
	if needsVolumes && h.InitPID != 0 {
		search.machine = h.InitPID
		roots = append(roots, h.InitPID)
	}
	results := search.run(roots)
	found := map[string]model.DatabaseSearch{}
	for _, c := range containers {
		found[c.Container.ID] = searchOf(c.Container.Mounts, results[c.PID], results[search.machine])
	}
	docker.RememberDatabases(s, place, show.Each(containers, func(c services.Service) model.Container { return *c.Container }), found)
	return found
}

func isAnonymousData(m parse.ContainerMount) bool { return m.Anonymous && !m.ReadOnly }

// searchOf joins the results for a container's layer and for the volumes of its machine.
func searchOf(mounts []parse.ContainerMount, layer, machine rootResult) model.DatabaseSearch {
	found := model.DatabaseSearch{InLayer: layer.Files, OnMachine: machine.Files, Failed: layer.hasFailed()}
	found.Finished = layer.err == nil
	for _, unread := range layer.Unread {
		isMounted := slices.ContainsFunc(mounts, func(m parse.ContainerMount) bool { return model.Below(unread, m.Destination) })
		found.Failed = found.Failed || !isMounted
	}
	for _, m := range mounts {
		if isAnonymousData(m) {
			found.Failed = found.Failed || machine.hasFailed()
			found.Finished = found.Finished && slices.Contains(machine.Volumes, m.Source)
		}
	}
	found.Finished = found.Finished && !found.Failed
	return found
}
