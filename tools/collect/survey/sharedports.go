package survey

import (
	"slices"

	"pvelens/tools/collect/docker"
	"pvelens/tools/concurrent"
	"pvelens/tools/model"
	"pvelens/tools/model/services"
	"pvelens/tools/session"
)

// WithSharedPorts reads which container listens on a port of a shared network. It reads only the machines in
// which no container claims such a port for itself, and leaves the session complete.
func WithSharedPorts(s *session.Session, places []*docker.DockerPlace) []*docker.DockerPlace {
	isInDoubt := func(c model.Container) bool {
		return c.Via != nil && slices.ContainsFunc(c.Via.Shared, func(p model.ContainerPort) bool { return !p.Configured })
	}
	complete(s, places, isInDoubt, func(c *model.Container, surveyed model.Container) {
		if surveyed.Via != nil {
			c.Via = surveyed.Via
		}
	})
	return places
}

// complete surveys the machines that have a container in need, and lets each of their containers take from that.
func complete(s *session.Session, places []*docker.DockerPlace, needs func(model.Container) bool, take func(c *model.Container, surveyed model.Container)) {
	quiet := s.ForCheck().Isolated()
	concurrent.Parallel(places, func(_ int, p *docker.DockerPlace) {
		if !slices.ContainsFunc(p.Containers, needs) {
			return
		}
		surveyed := map[string]model.Container{}
		for _, service := range hostOfRuntime(quiet, p, needs).Services {
			if service.Container != nil {
				surveyed[service.Container.ID] = *service.Container
			}
		}
		p.Containers = slices.Clone(p.Containers) // the session's cache has them too
		for i, c := range p.Containers {
			take(&p.Containers[i], surveyed[c.ID])
		}
	})
}

func hostOfRuntime(s *session.Session, p *docker.DockerPlace, needs func(model.Container) bool) services.Host {
	answers := []model.RuntimeAnswer{p.RuntimeAnswer}
	if p.Guest != nil {
		return GuestFor(s, p.Guest, answers, needs)
	}
	return DockerHost(s, p.Entry, answers)
}
