package endpoints

import (
	"slices"

	"pvelens/tools/collect/composefiles"
	"pvelens/tools/collect/docker"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/stackread"
	"pvelens/tools/concurrent"
	"pvelens/tools/model"
	"pvelens/tools/model/portclaims"
	"pvelens/tools/model/services"
	"pvelens/tools/model/stackstate"
	"pvelens/tools/session"
)

// claimsOfStacks takes the runtimes of one machine. doubts are the stacks that may claim further ports.
func claimsOfStacks(s *session.Session, h services.Host, places []*docker.DockerPlace, patience composefiles.Patience) (claims []portclaims.Claim, doubts []string) {
	for _, r := range stackread.Of(s, places, patience) {
		claims = append(claims, portclaims.OfFiles(h, r.Naming.Files)...)
		for _, stack := range r.Stacks {
			claims = append(claims, portclaims.OfStack(h, stack)...)
		}
		doubts = append(doubts, doubtsAboutFiles(s, r)...)
	}
	return claims, doubts
}

func doubtsAboutFiles(s *session.Session, r stackread.Runtime) (doubts []string) {
	if r.Files.IsDenied {
		return []string{"removed stacks and unapplied edits: " + stackread.DeniedSearch}
	}
	if r.LacksFiles() {
		return []string{"removed stacks and unapplied edits: the search for Compose files did not finish; try again"}
	}
	for _, c := range r.Concerns(stackstate.Port) {
		doubts = append(doubts, r.Explain(s, c, c.Subject())...)
	}
	return doubts
}

// claimsOfStacksOn takes hosts whose runtimes the session has asked already.
func claimsOfStacksOn(s *session.Session, inv *inventory.Inventory, hosts []services.Host) []portclaims.Claim {
	quiet := s.Isolated()
	places := model.Index(docker.ScannedPlaces(quiet, inv), func(p **docker.DockerPlace) string { return (*p).Place.Subject("") })
	found := concurrent.Each(hosts, func(h services.Host) []portclaims.Claim {
		if len(h.Runtimes) == 0 || places[h.Subject] == nil {
			return nil
		}
		own, _ := claimsOfStacks(quiet, h, docker.ReadContainers(quiet, []*docker.DockerPlace{*places[h.Subject]}), composefiles.WaitBriefly)
		return own
	})
	return slices.Concat(found...)
}
