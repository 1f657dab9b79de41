package guestaddresses

import (
	"slices"

	"pvelens/tools/ask"
	"pvelens/tools/estate"
	"pvelens/tools/internal/collect/survey"
	"pvelens/tools/internal/model/services"
	"pvelens/tools/show"
)

// WithLANAddresses is [survey.WithLANAddresses], and remembers the addresses that it finds. That takes no
// further command.
func WithLANAddresses(s *ask.Session, places []*ask.DockerPlace) []*ask.DockerPlace {
	places = survey.WithLANAddresses(s, places)
	quiet := s.ForCheck().Isolated()
	for guest, own := range show.Groups(places, func(p *ask.DockerPlace) *ask.Place { return p.Guest }) {
		answers := ask.Answers(own)
		if guest != nil && slices.ContainsFunc(estate.Containers(answers...), func(c estate.Container) bool { return c.LAN != nil }) {
			Remember(quiet, s.Last(), []services.Host{survey.Guest(quiet, guest, answers)}, answers)
		}
	}
	return places
}
