package servicelist

import (
	"cmp"
	"slices"

	"pvelens/tools/model"
	"pvelens/tools/model/services"
	"pvelens/tools/show"
)

// A WebAddress is where people open a service. The zero value means that none is known.
type WebAddress struct {
	// Site is the first URL that a proxy sends to it, and Direct that of one of its ports.
	Site, Direct string
}

// URL is the one link that a screen gives.
func (a WebAddress) URL() string { return cmp.Or(a.Site, a.Direct) }

// A Machine is a host with the rows that its services have in a list.
type Machine struct {
	services.Host
	rows    map[serviceKey][]Row
	sharers []services.Service
}

type serviceKey struct {
	kind services.Kind
	name string
}

// MachineOf takes a host with its sites, and with the reach of its ports.
func MachineOf(h services.Host) Machine {
	m := Machine{Host: h, rows: map[serviceKey][]Row{}, sharers: sharersIn(h)}
	for _, row := range Rows([]services.Host{h}, Query{}) {
		key := serviceKey{row.Kind, row.Name}
		m.rows[key] = append(m.rows[key], row)
	}
	return m
}

// RowsOf returns none for a service that the list leaves out.
func (m Machine) RowsOf(s services.Service) []Row { return m.rows[serviceKey{s.Kind, s.Name}] }

// WebAddressOf prefers the first of several services that serve one application.
func (m Machine) WebAddressOf(own ...services.Service) (a WebAddress) {
	for _, s := range own {
		rows := m.RowsOf(s)
		for _, row := range rows {
			a.Site = cmp.Or(a.Site, cmp.Or(row.URLs...))
		}
		if slices.Contains(m.Proxies, s.Unit) { // its own interface comes before the ports on which it serves others
			rows = show.ProblemsFirst(rows, func(r Row) bool { return !slices.Contains(services.WebPorts, r.Port) })
		}
		for _, row := range rows {
			a.Direct = cmp.Or(a.Direct, row.Link)
		}
	}
	return a
}

// PortsOf returns the ports at which a service is reached. One that a container publishes for another in its network
// belongs to that other.
func (m Machine) PortsOf(s services.Service) []services.Port {
	if s.Container == nil {
		return s.Ports
	}
	own := show.Only(s.Ports, func(p services.Port) bool { return sharersWith(model.PortVia, s, p, m.sharers) == nil })
	if s.Container.Via != nil {
		owner := m.NetworkOwner(s)
		own = append(own, show.Only(owner.Ports, func(p services.Port) bool { return sharersWith(model.PortVia, owner, p, []services.Service{s}) != nil })...)
	}
	return append(own, s.LANPorts()...)
}
