package survey

import (
	"maps"
	"slices"

	"pvelens/tools/collect/guestos"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/lxc"
	"pvelens/tools/concurrent"
	"pvelens/tools/judge"
	"pvelens/tools/model"
	"pvelens/tools/model/services"
	"pvelens/tools/parse"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// MarkFailed asks systemd which of the units that [WithInactive] added have failed. It also adds the failed ones
// among the units that a host does not list, although they are enabled or were seen before. seenBefore is keyed by
// subject. It enters each guest that has any. Where systemd cannot be asked, nothing changes.
func MarkFailed(s *session.Session, inv *inventory.Inventory, hosts []services.Host, seenBefore map[string][]services.Service) {
	if inv == nil {
		return
	}
	bySubject := map[string]*services.Host{}
	for i, h := range hosts {
		bySubject[h.Subject] = &hosts[i]
	}
	for _, c := range inv.Clusters {
		concurrent.Parallel(inv.Places(c), func(_ int, p *inventory.Place) {
			h := bySubject[p.Subject()]
			if h == nil || !h.Has(services.ProcessesPart) {
				return
			}
			e, err := c.At(p.Node)
			if err != nil {
				return
			}
			missing := show.Only(slices.Concat(seenBefore[h.Subject], enabledWithoutProcess(s, e, p, *h)), func(unit services.Service) bool {
				return unit.Kind == services.Systemd && !runs(*h, unit.Kind, unit.Unit)
			})
			if len(missing) > 0 || slices.ContainsFunc(h.Services, isInDoubt) {
				units, err := guestos.ReadUnits(s.Isolated(), e, p)
				s.Note(p.Node, err)
				markFailed(h, missing, units)
			}
		})
	}
}

// AddAllFailed asks systemd in every running guest, at a Perl start for each VM. Unlike [MarkFailed], it also
// finds the units that were never seen to run, such as the jobs of timers.
func AddAllFailed(s *session.Session, guests []*inventory.Place, hosts []services.Host) {
	places := map[string]*inventory.Place{}
	for _, p := range guests {
		places[p.Subject()] = p
	}
	concurrent.Parallel(hosts, func(i int, h services.Host) {
		if !h.Has(services.ProcessesPart) || h.Kind == services.Node {
			return
		}
		p := places[h.Subject]
		if p == nil {
			hosts[i] = withUnreadUnits(h, "systemd is asked for failed units only on nodes and in guests")
			return
		}
		var units []parse.GuestUnit
		e, err := p.In.At(p.Node)
		if err == nil {
			units, err = guestos.ReadUnits(s, e, p)
		}
		if err != nil {
			s.Miss(p.Node, err)
			hosts[i] = withUnreadUnits(h, "systemd could not be asked for failed units")
			return
		}
		all := show.Each(units, func(u parse.GuestUnit) services.Service {
			return inactiveUnit(services.Systemd, u.Name, services.Failed)
		})
		markFailed(&hosts[i], all, units)
	})
}

func withUnreadUnits(h services.Host, reason string) services.Host {
	unread := map[services.Part]string{}
	maps.Copy(unread, h.Unread)
	unread[services.ProcessesPart] = reason
	h.Unread = unread
	return h
}

func isInDoubt(s services.Service) bool {
	return s.Kind == services.Systemd && s.State == enabledButInactive
}

func markFailed(h *services.Host, missing []services.Service, units []parse.GuestUnit) {
	for _, unit := range units {
		down := inactiveUnit(services.Systemd, unit.Name, services.Failed)
		if unit.SubState == "auto-restart" && unit.Result != "success" {
			down.State = services.Restarting
		} else if unit.SubState != "failed" {
			continue
		}
		isMissing := slices.ContainsFunc(missing, func(s services.Service) bool { return s.Unit == down.Unit || s.Name == down.Template() })
		switch listed := model.Find(h.Services, func(s services.Service) bool { return s.Unit == down.Unit }); {
		case listed == nil && isMissing:
			h.Services = append(slices.Clip(h.Services), down)
		case listed != nil && listed.Kind == services.Systemd && listed.State != services.Running:
			listed.State = down.State
		}
	}
}

// enabledWithoutProcess returns the enabled units of an LXC guest that should run, even if it is still booting.
// A server's unit can stay active although the instances that it starts have failed.
func enabledWithoutProcess(s *session.Session, e *session.Entry, p *inventory.Place, h services.Host) (units []services.Service) {
	if h.Kind != services.LXC {
		return nil
	}
	links, _ := lxc.ReadUnitLinks(s, e, p.VMID) // WithInactive reports a failure
	booted := model.GuestLook{Row: p.Guest, Now: s.Judged}
	booted.Row.UptimeS = new(int64(longAfterBootS))
	for _, name := range links.Enabled {
		unit := inactiveUnit(services.Systemd, name, enabledButInactive)
		hasInstance := slices.ContainsFunc(h.Services, func(other services.Service) bool { return other.Template() == unit.Name })
		_, active := links.Started[name]
		isInactive := !active && judge.ServiceMayHaveFailed(booted, parse.UnitLinks{Enabled: []string{name}, Started: links.Started})
		if isInactive || unit.IsKnownServer() && !hasInstance {
			units = append(units, unit)
		}
	}
	return units
}

// longAfterBootS is an uptime at which the checks expect every enabled service to have started.
const longAfterBootS = 3600
