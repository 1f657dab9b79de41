package evidence

import (
	"slices"
	"time"

	"pvelens/tools/internal/collect/locate"
	"pvelens/tools/internal/decode/logtext"
	"pvelens/tools/internal/diagnosis"
	"pvelens/tools/internal/model/services"
	"pvelens/tools/internal/model/uptime"
	"pvelens/tools/show"
)

// Whoever asks about a site that answers has seen something else fail. Its proxy and the servers that it
// needs have other clients too, so their errors count only with a tie to the subject.

// behindFrontPage returns the errors that others keep logging about a subject that answers.
func (s *selection) behindFrontPage() []diagnosis.Line {
	const lately = 15 * time.Minute
	tied := show.Only(s.candidates(), func(c candidate) bool {
		isCurrent := c.quote.IsFresh() && c.quote.Errors.Count > 1 && s.Now.Sub(c.Last) < lately && !s.endedWithOutage(*c.quote)
		return s.siteAnswers() && isCurrent && c.Severity >= logtext.Error && s.isAboutSubject(c) && !s.isPastIncident(c)
	})
	return show.Each(tied, func(c candidate) diagnosis.Line { return c.Line })
}

// isPastIncident reports whether a server has stopped logging errors, and the subject has lost no connection to it.
func (s *selection) isPastIncident(c candidate) bool {
	return c.Relation == diagnosis.Needed && c.quote.Errors.HaveEnded(s.Now) && !s.hasLostConnectionTo(c.Writer)
}

func (s *selection) isAboutSubject(c candidate) bool {
	switch client := s.Subject.Machine; c.Relation {
	case diagnosis.InFront: // the requests for its other sites were left out
		return c.Rank > logtext.Consequence || slices.ContainsFunc(s.Sites, func(site *uptime.Site) bool { return c.Latest.Names(site.Host) })
	case diagnosis.Needed:
		isLocal := c.Writer.Machine == client
		return s.hasLostConnectionTo(c.Writer) || show.Either(isLocal, s.Subject.HasInProject(c.service()), slices.ContainsFunc(c.Addresses, client.Holds))
	}
	return false
}

// hasLostConnectionTo reports whether an earlier scan saw the subject hold a connection to a server, and it has none now.
func (s *selection) hasLostConnectionTo(server locate.Target) bool {
	client := s.Subject.Machine
	isHeld := func(c services.Connection) bool {
		listens := func(own services.Service) bool {
			return slices.ContainsFunc(own.Ports, func(p services.Port) bool { return p.Number == c.Port })
		}
		isLocal := server.Machine == client
		leadsThere := isLocal && locate.Find(server.Services, c.PeerUnit) != nil ||
			(server.Machine.Holds(c.Peer) || isLocal && c.Peer.IsLoopback()) && slices.ContainsFunc(server.Services, listens)
		return leadsThere && !c.Inbound && !c.Unanswered && locate.Find(s.Subject.Services, c.Unit) != nil
	}
	return slices.ContainsFunc(client.Remembered.Connections, isHeld) && !slices.ContainsFunc(client.Connections, isHeld)
}
