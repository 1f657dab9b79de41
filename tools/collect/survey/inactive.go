package survey

import (
	"cmp"
	"slices"
	"strings"

	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/lxc"
	"pvelens/tools/collect/vm"
	"pvelens/tools/concurrent"
	"pvelens/tools/judge"
	"pvelens/tools/model"
	"pvelens/tools/model/services"
	"pvelens/tools/parse"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// enabledButInactive is the state of a unit that starts at boot and does not run. Only systemd
// itself knows whether it failed, was stopped or has finished.
const enabledButInactive services.State = "inactive"

// WithInactive returns a copy of the hosts with the units added that should run and do not, as far as a node
// can tell without entering its guests.
func WithInactive(s *session.Session, inv *inventory.Inventory, hosts []services.Host) []services.Host {
	return WithInactiveOf(s, inv, hosts, services.Node, services.LXC, services.VM)
}

// WithInactiveOf is [WithInactive] for only some kinds of host.
func WithInactiveOf(s *session.Session, inv *inventory.Inventory, hosts []services.Host, kinds ...services.HostKind) []services.Host {
	if inv == nil {
		return slices.Clone(hosts)
	}
	clusters, places := map[string]*inventory.Cluster{}, map[string]*inventory.Place{}
	for _, c := range inv.Clusters {
		clusters[inv.Label(c)] = c
		for _, p := range inv.Places(c) {
			places[p.Subject()] = p
		}
	}
	return concurrent.Each(hosts, func(h services.Host) services.Host {
		if !slices.Contains(kinds, h.Kind) || !h.Has(services.ProcessesPart) {
			return h
		}
		e, err := clusters[h.Cluster].At(h.Node)
		if err != nil {
			return h // the survey has recorded it
		}
		var inactive []services.Service
		switch p := places[h.Subject]; h.Kind {
		case services.Node:
			inactive, err = failedOnNode(s, e)
		case services.VM: // from the request that has listed its processes
			inactive = inactiveInGuest(s, p, h, parse.UnitLinks{OpenRC: vm.ReadOverview(s, e, p).OpenRC})
		default:
			var links parse.UnitLinks
			links, err = lxc.ReadUnitLinks(s, e, p.VMID)
			inactive = inactiveInGuest(s, p, h, links)
		}
		s.Tolerate(h.Node, err)
		h.Services = slices.Concat(h.Services, show.Only(inactive, func(unit services.Service) bool { return !runs(h, unit.Kind, unit.Unit) }))
		return h
	})
}

// Prefetch reads what [Guest] and [WithInactive] need of running containers, so that it can
// overlap with the queries of their runtimes. Those two report any error.
func Prefetch(s *session.Session, guests []*inventory.Place) {
	concurrent.Parallel(guests, func(_ int, p *inventory.Place) {
		if services.HostKind(p.Type) != services.LXC || p.Status != model.Running {
			return
		}
		if e, err := p.In.At(p.Node); err == nil {
			concurrent.Together(func() { readNodeProc(s, e) }, func() { _, _ = lxc.ReadUnitLinks(s, e, p.VMID) })
		}
	})
}

func runs(h services.Host, kind services.Kind, unit string) bool {
	return slices.ContainsFunc(h.Services, func(s services.Service) bool { return s.Kind == kind && s.Unit == unit })
}

func inactiveUnit(kind services.Kind, unit string, state services.State) services.Service {
	return services.Service{Name: show.Clean(strings.TrimSuffix(unit, ".service")), Kind: kind, Unit: show.Clean(unit), State: state}
}

func failedOnNode(s *session.Session, e *session.Entry) (failed []services.Service, _ error) {
	units, err := session.Hear(s, e, "node-units", parse.NodeUnits)
	for _, unit := range units {
		if unit.Active == "failed" && strings.HasSuffix(unit.Name, ".service") {
			failed = append(failed, inactiveUnit(services.Systemd, unit.Name, services.Failed))
		}
	}
	return failed, err
}

// inactiveInGuest asks the checks, which know the units that are idle in healthy containers.
func inactiveInGuest(s *session.Session, p *inventory.Place, h services.Host, links parse.UnitLinks) (inactive []services.Service) {
	guest := model.GuestLook{Row: p.Guest, Config: cmp.Or(p.Config, &parse.GuestConfig{}), Now: s.Judged}
	for _, unit := range slices.Compact(slices.Sorted(slices.Values(links.Enabled))) {
		_, active := links.Started[unit]
		if !active && judge.ServiceMayHaveFailed(guest, parse.UnitLinks{Enabled: []string{unit}, Started: links.Started}) {
			inactive = append(inactive, inactiveUnit(services.Systemd, unit, enabledButInactive))
		}
	}
	running := map[string]bool{}
	for _, service := range h.Services {
		running[service.Unit] = running[service.Unit] || service.Kind == services.OpenRC
	}
	target := judge.Target{Subject: h.Subject, Now: s.Judged, Guest: &model.AuditGuest{GuestLook: guest}}
	for _, f := range judge.OpenRCServices(&target, links.OpenRC, running) {
		state := links.OpenRC.Services[f.Key]
		crashed := state.Started != 0 || state.Failed != 0
		inactive = append(inactive, inactiveUnit(services.OpenRC, f.Key, show.Either(crashed, services.Failed, enabledButInactive)))
	}
	return inactive
}
