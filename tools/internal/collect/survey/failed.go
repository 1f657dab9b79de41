package survey

import (
	"slices"

	"pvelens/tools/ask"
	"pvelens/tools/internal/model/services"
	"pvelens/tools/parse"
)

// MarkFailed asks systemd which of the units that [WithInactive] added have failed. That costs a
// Perl start for each container that has any. Where it cannot be asked, they stay inactive.
func MarkFailed(s *ask.Session, inv *ask.Inventory, hosts []services.Host) {
	inDoubt := map[string][]*services.Service{}
	for _, h := range hosts {
		for i, unit := range h.Services {
			if unit.Kind == services.Systemd && unit.State == enabledButInactive {
				inDoubt[h.Subject] = append(inDoubt[h.Subject], &h.Services[i])
			}
		}
	}
	if len(inDoubt) == 0 {
		return
	}
	for _, c := range inv.Clusters {
		ask.Parallel(inv.Places(c), func(_ int, p *ask.Place) {
			inactive := inDoubt[p.Subject()]
			e, err := c.At(p.Node)
			if inactive == nil || err != nil {
				return
			}
			units, err := s.Isolated().GuestUnits(e, p)
			s.Note(p.Node, err)
			for _, service := range inactive {
				if slices.ContainsFunc(units, func(u parse.GuestUnit) bool { return u.Name == service.Unit && u.SubState == "failed" }) {
					service.State = services.Failed
				}
			}
		})
	}
}
