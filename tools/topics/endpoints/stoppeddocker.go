package endpoints

import (
	"slices"

	"pvelens/tools/collect/docker"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/concurrent"
	"pvelens/tools/model"
	"pvelens/tools/model/services"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// MissStoppedDockers makes a result incomplete for each host whose stopped Docker has containers, and returns
// those problems. Without a memory of any, it looks for their files only where a service suggests Docker.
func MissStoppedDockers(s *session.Session, inv *inventory.Inventory, hosts []services.Host) []*session.Error {
	suspects := show.Only(hosts, func(h services.Host) bool { return h.DockerStopped || mayHaveStoppedDocker(h) })
	if suspects == nil {
		return nil
	}
	places := docker.AllPlaces(s.Isolated(), inv)
	return slices.Concat(concurrent.Each(suspects, func(h services.Host) []*session.Error {
		found := model.Find(places, func(p *docker.DockerPlace) bool { return p.Place.Subject("") == h.Subject })
		if found == nil || !h.DockerStopped && !docker.ListRootRuntime(s, *found).Place.HidesContainers {
			return nil
		}
		problem := docker.DockerStopped((*found).Place.Where)
		s.Miss((*found).ProblemNode(), problem)
		return []*session.Error{problem}
	})...)
}

func mayHaveStoppedDocker(h services.Host) bool {
	isPartOfDocker := func(s services.Service) bool { return s.Name == "docker" || s.Name == "containerd" }
	return h.Kind != services.Node && h.Has(services.ContainersPart) && !slices.Contains(h.Runtimes, services.Docker) &&
		slices.ContainsFunc(h.Services, isPartOfDocker)
}
