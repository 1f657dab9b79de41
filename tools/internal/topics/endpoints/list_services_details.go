package endpoints

import (
	"slices"
	"time"

	"pvelens/tools/ask"
	"pvelens/tools/internal/collect/baseline"
	"pvelens/tools/internal/collect/survey"
	"pvelens/tools/internal/model/normal"
	"pvelens/tools/internal/model/services"
)

// serviceGone is the state of a service that only the baseline knows.
const serviceGone services.State = "gone"

// WithServiceDetails adds what a survey leaves out: the reach of each port, and the services
// that should run and do not.
func WithServiceDetails(s *ask.Session, inv *ask.Inventory, hosts []services.Host) []services.Host {
	survey.Reach(s, inv, hosts)
	known := baseline.Load(s)
	detailed := survey.WithInactive(s, inv, hosts)
	seenBefore := map[string][]services.Service{}
	for i, h := range hosts {
		if record, ok := known.For(h); ok {
			_, report := normal.Compare(record, h, s.Judged)
			detailed[i].Services = WithLosses(detailed[i].Services, report.Losses)
			seenBefore[h.Subject] = slices.Concat(record.PortOwners(), record.Recall(services.Host{}).Services)
		}
	}
	survey.MarkFailed(s, inv, detailed, seenBefore)
	return WithSites(s, inv, detailed)
}

// WithLosses adds to a machine's services those that the baseline misses.
func WithLosses(current []services.Service, losses []normal.Loss) []services.Service {
	all := slices.Clone(current)
	add := func(name string, kind services.Kind, unit string, lastSeen time.Time) {
		i := slices.IndexFunc(all, func(s services.Service) bool { return s.Kind == kind && s.Unit == unit })
		if i < 0 {
			all = append(all, services.Service{Name: name, Kind: kind, Unit: unit, State: serviceGone, LastSeen: lastSeen})
		} else if all[i].State != services.Running {
			all[i].LastSeen = lastSeen
		}
	}
	for _, loss := range losses {
		switch {
		case loss.Accepted:
		case loss.Kind == normal.ServiceStopped:
			add(loss.Name, loss.Manager, loss.Key, loss.LastSeen)
		case loss.Kind == normal.RuntimeStopped:
			for _, name := range loss.Containers {
				add(name, services.Docker, name, loss.LastSeen)
			}
		}
	}
	return all
}
