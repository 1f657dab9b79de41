package survey

import (
	"slices"

	"pvelens/tools/ask"
	"pvelens/tools/estate"
	"pvelens/tools/internal/model/services"
)

// WithLANAddresses completes the containers of runtimes that have answered with their [estate.ContainerLAN]. It reads
// only the machines in which a container may have one, and leaves the session complete.
func WithLANAddresses(s *ask.Session, places []*ask.DockerPlace) []*ask.DockerPlace {
	mayBeOnLAN := func(c estate.Container) bool { return services.MayBeOnLAN(c, s.Profile.PermittedNetworks) }
	quiet := s.ForCheck().Isolated()
	ask.Parallel(places, func(_ int, p *ask.DockerPlace) {
		if !slices.ContainsFunc(p.Containers, mayBeOnLAN) {
			return
		}
		var h services.Host
		if answers := []estate.RuntimeAnswer{p.RuntimeAnswer}; p.Guest != nil {
			h = Guest(quiet, p.Guest, answers)
		} else {
			h = DockerHost(quiet, p.Entry, answers)
		}
		found := map[string]*estate.ContainerLAN{}
		for _, service := range h.Services {
			if service.Container != nil {
				found[service.Container.ID] = service.Container.LAN
			}
		}
		p.Containers = slices.Clone(p.Containers) // the session's cache has them too
		for i, c := range p.Containers {
			p.Containers[i].LAN = found[c.ID]
		}
	})
	return places
}
