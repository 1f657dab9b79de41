package survey

import (
	"pvelens/tools/collect/docker"
	"pvelens/tools/model"
	"pvelens/tools/model/services"
	"pvelens/tools/session"
)

// WithLANAddresses completes the containers of runtimes that have answered with their [model.ContainerLAN]. It reads
// only the machines in which a container may have one, and leaves the session complete.
func WithLANAddresses(s *session.Session, places []*docker.DockerPlace) []*docker.DockerPlace {
	mayBeOnLAN := func(c model.Container) bool { return services.MayBeOnLAN(c, s.Profile.PermittedNetworks) }
	complete(s, places, mayBeOnLAN, func(c *model.Container, surveyed model.Container) { c.LAN = surveyed.LAN })
	return places
}
