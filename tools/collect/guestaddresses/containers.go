package guestaddresses

import (
	"slices"

	"pvelens/tools/collect/docker"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/survey"
	"pvelens/tools/model"
	"pvelens/tools/model/services"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// WithLANAddresses is [survey.WithLANAddresses], and remembers the addresses that it finds. That takes no
// further command.
func WithLANAddresses(s *session.Session, places []*docker.DockerPlace) []*docker.DockerPlace {
	places = survey.WithLANAddresses(s, places)
	quiet := s.ForCheck().Isolated()
	for guest, own := range show.Groups(places, func(p *docker.DockerPlace) *inventory.Place { return p.Guest }) {
		answers := docker.Answers(own)
		if guest != nil && slices.ContainsFunc(model.Containers(answers...), func(c model.Container) bool { return c.LAN != nil }) {
			withoutSockets := survey.GuestFor(quiet, guest, answers, func(model.Container) bool { return false })
			Remember(quiet, inventory.Last(s), []services.Host{withoutSockets}, answers)
		}
	}
	return places
}
