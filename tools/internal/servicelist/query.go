package servicelist

import (
	"net/netip"
	"slices"
	"strings"

	"pvelens/tools/internal/procfs"
	"pvelens/tools/internal/services"
)

// A Query selects rows. The zero value selects everything but plumbing.
type Query struct {
	// Text is a part of the name of a service, unit, Compose project or host.
	Text     string
	Address  netip.Addr
	Port     int
	Protocol procfs.Protocol
	Reach    services.Reach
	// All includes plumbing. So does asking for it by name or port.
	All bool
}

func (q Query) selects(h services.Host, s services.Service, row Row) bool {
	named := q.Text != "" && (q.inName(s.Name) || strings.EqualFold(s.Unit, q.Text) || s.Container != nil && q.inName(s.Container.Project))
	hidden := s.Plumbing && !row.Down() && row.Link == "" && !q.All && !named && q.Port == 0
	return !hidden &&
		(named || q.inName(h.Name)) &&
		(!q.Address.IsValid() || slices.Contains(h.Addresses, q.Address)) &&
		(q.Port == 0 || q.Port == row.Port) &&
		(q.Protocol == "" || q.Protocol == row.Protocol) &&
		(q.Reach == "" || q.Reach == row.Reach)
}

func (q Query) inName(name string) bool {
	return strings.Contains(strings.ToLower(name), strings.ToLower(q.Text))
}
