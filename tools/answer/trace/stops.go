package trace

import (
	"slices"

	"pvelens/tools/collect/deps"
	"pvelens/tools/collect/locate"
	"pvelens/tools/diagnosis"
	"pvelens/tools/model/impact"
	"pvelens/tools/model/services"
	"pvelens/tools/show"
)

// A Stop is a target that the trace has passed.
type Stop struct {
	Target   locate.Target
	Relation diagnosis.Relation
	// IsResolver is set if it is needed only as a DNS server.
	IsResolver bool
	// OnlySharesStack is set for another application in the subject's Compose project.
	OnlySharesStack bool
	// Bystanders are the services that only share their machine with a port that has no service.
	Bystanders []services.Service
}

// stops lists the targets in the order in which they were walked. A web server's target includes
// the services behind it.
func (tr *tracer) stops() (all []Stop) {
	for _, w := range tr.order {
		behind := w.backends()
		if w.client == nil && (!w.subject.Failing || w.mayHaveUnknownBackend()) { // any of these may be behind a Unix socket
			behind = show.Only(w.siblings(), func(s services.Service) bool { return !s.ListensOnNetwork() })
		}
		stop := Stop{Target: w.target, Relation: w.relation(), IsResolver: w.client != nil && w.client.Basis == deps.Resolver}
		stop.OnlySharesStack, stop.Bystanders = w.onlySharesStack, w.bystanders()
		stop.Target.Services = slices.Concat(w.target.Services, behind)
		if !w.isAside {
			all = append(all, stop)
		}
	}
	return all
}

func (w *walk) relation() diagnosis.Relation {
	if w.client == nil {
		return diagnosis.Itself
	}
	return show.Either(w.isProxy, diagnosis.InFront, diagnosis.Needed)
}

// StopsAndDependencies adds the dependencies that are called fine although the subject is not known to need them.
func (o Outcome) StopsAndDependencies() []Stop {
	all := slices.Clone(o.Stops)
	for _, part := range o.Fine {
		isStop := func(s Stop) bool {
			return s.Target.Machine == part.Of.Machine && s.Target.Selector() == part.Of.Selector() || s.Target.Overlaps(part.Of)
		}
		if part.Stage == impact.Dependency && part.Of.Machine != nil && !slices.ContainsFunc(all, isStop) {
			all = append(all, Stop{Target: part.Of, Relation: diagnosis.Needed, IsResolver: part.Name == NameServer})
		}
	}
	return all
}
