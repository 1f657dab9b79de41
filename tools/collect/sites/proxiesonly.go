package sites

import (
	"slices"

	"pvelens/tools/collect/inventory"
	"pvelens/tools/concurrent"
	"pvelens/tools/model/services"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// SurveyProxies is [Survey] without the commands that can read a log, and so without the present rules of
// tunnels. failures names each proxy whose read has failed. A rule that pvelens cannot read is no failure.
func SurveyProxies(s *session.Session, inv *inventory.Inventory, hosts, remembered []services.Host) (linked []services.Host, failures []string) {
	linked = slices.Clone(hosts)
	errs := make([]error, len(hosts))
	concurrent.Parallel(hosts, func(i int, h services.Host) { linked[i], errs[i] = readProxies(s, Guests(s, inv)[h.Subject], h) })
	isUnlisted := func(s services.Service) bool {
		return programOf(s) != 0 && s.Container == nil && (s.Kind == services.Docker || s.Kind == services.Podman)
	}
	for i, h := range linked {
		who := "the proxy in " + h.Who
		switch {
		case errs[i] != nil && !session.CauseOf(errs[i]).IsLimit():
			failures = append(failures, who+": "+session.AsError(errs[i]).Message+"; try again")
		case slices.ContainsFunc(h.Services, isUnlisted):
			failures = append(failures, show.Join(": ", who, "its container was not listed", h.Unread[services.ContainersPart]))
		}
	}
	return Link(linked, remembered, s.Profile.ProbeDomains), failures
}
