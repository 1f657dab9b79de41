package guestaddresses

import (
	"slices"

	"pvelens/tools/collect"
	"pvelens/tools/collect/survey"
	"pvelens/tools/model"
	"pvelens/tools/model/services"
	"pvelens/tools/show"
)

// WithLANAddresses is [survey.WithLANAddresses], and remembers the addresses that it finds. That takes no
// further command.
func WithLANAddresses(s *collect.Session, places []*collect.DockerPlace) []*collect.DockerPlace {
	places = survey.WithLANAddresses(s, places)
	quiet := s.ForCheck().Isolated()
	for guest, own := range show.Groups(places, func(p *collect.DockerPlace) *collect.Place { return p.Guest }) {
		answers := collect.Answers(own)
		if guest != nil && slices.ContainsFunc(model.Containers(answers...), func(c model.Container) bool { return c.LAN != nil }) {
			withoutSockets := survey.GuestFor(quiet, guest, answers, func(model.Container) bool { return false })
			Remember(quiet, collect.LastInventory(s), []services.Host{withoutSockets}, answers)
		}
	}
	return places
}
