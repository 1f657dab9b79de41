package endpoints

import (
	"slices"
	"time"

	"pvelens/tools/collect/baseline"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/survey"
	"pvelens/tools/model/normal"
	"pvelens/tools/model/services"
	"pvelens/tools/session"
)

// serviceGone is the state of a service that only the baseline knows.
const serviceGone services.State = "gone"

// WithServiceDetails adds what a survey leaves out: the reach of each port, and the services
// that should run and do not.
func WithServiceDetails(s *session.Session, inv *inventory.Inventory, hosts []services.Host) []services.Host {
	survey.Reach(s, inv, hosts)
	known := baseline.Load(s)
	detailed := survey.WithInactive(s, inv, hosts)
	seenBefore := map[string][]services.Service{}
	for i, h := range hosts {
		if record, ok := known.For(h); ok {
			_, report := normal.Compare(record, h, s.Judged)
			detailed[i] = WithLosses(detailed[i], report.Losses)
			seenBefore[h.Subject] = slices.Concat(record.PortOwners(), record.Recall(services.Host{}).Services)
		}
	}
	survey.MarkFailed(s, inv, detailed, seenBefore)
	return WithSites(s, inv, detailed)
}

// WithLosses adds to a machine's services those that the baseline misses.
func WithLosses(h services.Host, losses []normal.Loss) services.Host {
	all := slices.Clone(h.Services)
	add := func(name string, kind services.Kind, unit string, state services.State, lastSeen time.Time) {
		i := slices.IndexFunc(all, func(s services.Service) bool { return s.Kind == kind && s.Unit == unit })
		if i < 0 {
			all = append(all, services.Service{Name: name, Kind: kind, Unit: unit, State: state, LastSeen: lastSeen})
		} else if all[i].State != services.Running {
			all[i].LastSeen = lastSeen
		}
	}
	for _, loss := range losses {
		switch {
		case loss.Accepted:
		case loss.Kind == normal.ServiceStopped:
			add(loss.Name, loss.Manager, loss.Key, serviceGone, loss.LastSeen)
		case loss.Kind == normal.RuntimeStopped:
			h.DockerStopped = true
			for _, name := range loss.Containers {
				add(name, services.Docker, name, services.Stopped, loss.LastSeen)
			}
		}
	}
	h.Services = all
	return h
}
