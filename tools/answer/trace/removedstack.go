package trace

import (
	"slices"
	"strings"

	"pvelens/tools/collect/locate"
	"pvelens/tools/diagnosis"
	"pvelens/tools/model/impact"
	"pvelens/tools/model/phrase"
	"pvelens/tools/model/services"
	"pvelens/tools/model/stackstate"
	"pvelens/tools/model/symptom"
	"pvelens/tools/show"
)

// removedStack returns the one stack of a machine that was taken down and fits, or nil. Of several that were
// seen, the latest counts.
func (w *walk) removedStack(m *locate.Machine, fits func(stackstate.Stack) bool) *stackstate.Stack {
	if !m.Has(services.ContainersPart) || !slices.Contains(m.Runtimes, services.Docker) {
		return nil
	}
	stacks := locate.RemovedStacks(w.world.Session, m, fits)
	show.Sort(stacks, func(a, b stackstate.Stack) int { return strings.Compare(b.Removal.LastSeenAt, a.Removal.LastSeenAt) })
	if len(stacks) == 0 || len(stacks) > 1 && stacks[0].Removal.LastSeenAt == stacks[1].Removal.LastSeenAt {
		return nil
	}
	return &stacks[0]
}

// takenDown is the observation that a stack was taken down. isOwn is false if the subject only needs it.
func takenDown(m *locate.Machine, stack stackstate.Stack, isOwn bool) observation {
	name := "stack " + show.ID(stack.Name)
	clause := phrase.Whole(name + m.AsPlace() + " was removed")
	if isOwn {
		clause.Predicate, clause.OfSeveral = "its "+name+" was removed", clause.Predicate
	}
	return observation{
		stage: impact.Service, state: Broken, produces: symptom.Closed | symptom.NotFound, takenDown: m.Subject + "/" + stack.Name,
		text:   name + " was removed",
		clause: clause,
		rows:   []diagnosis.Row{{Label: diagnosis.StackRow, Text: strings.TrimSpace(m.AsPlace()) + "; " + stack.Removal.String()}},
		next:   "Bring the stack up again, or remove what still points to it.",
	}
}

func (w *walk) isOfSubject() bool { return w.depth == 0 && !w.isProxy }

// checkRemovedMember observes a container that has gone with its whole stack, and reports whether it has.
func (w *walk) checkRemovedMember(s services.Service) bool {
	m := w.target.Machine
	if s.Kind != services.Docker || w.target.IsMachine() || !m.HasRemoved(s) {
		return false
	}
	stack := w.removedStack(m, func(stack stackstate.Stack) bool {
		return stack.Had(s.Unit) || stack.Former == nil && s.Container != nil && s.Container.Project == stack.Name
	})
	if stack == nil {
		return false
	}
	if o := takenDown(m, *stack, w.isOfSubject()); !slices.ContainsFunc(w.seen, func(seen observation) bool { return seen.takenDown == o.takenDown }) {
		w.add(o)
	}
	return true
}

// checkRemovedPublisher observes the removed stack that published a closed port, unless something else may be
// meant to have that port. It reports whether there is one.
func (w *walk) checkRemovedPublisher() bool {
	m, port := w.target.Machine, w.target.Port
	if len(w.target.Services) > 0 || port.Protocol == "udp" || len(w.target.Publishers()) > 0 {
		return false
	}
	owners := w.world.Directory.LastOwners(w.target)
	if slices.ContainsFunc(owners, func(s services.Service) bool { return !m.HasRemoved(s) }) {
		return false
	}
	stack := w.removedStack(m, func(stack stackstate.Stack) bool {
		return stack.Published(port.Number) && !slices.ContainsFunc(owners, func(s services.Service) bool { return !stack.Had(s.Unit) })
	})
	if stack == nil {
		return false
	}
	o := takenDown(m, *stack, w.isOfSubject())
	if len(w.possibleOwners()) > 0 {
		o = o.asSuspect("stack " + show.ID(stack.Name) + m.AsPlace() + ", which has that port, was removed")
	}
	w.add(o)
	return o.state == Broken
}

// checkRemovedUpstream observes the removed stack whose container a proxy asks for by name, and reports
// whether there is one.
func (w *walk) checkRemovedUpstream(h locate.Hop) bool {
	m, proxy, name := h.Proxy.Machine, h.Proxy.Services[0], h.Upstream.Host
	isContainerName := name != "" && name != "localhost" && !strings.ContainsAny(name, ".:") && m.NetworkOwner(proxy).HasOwnNetwork()
	isElsewhere := h.Next != nil && h.Next != m || slices.ContainsFunc(m.Services, func(s services.Service) bool { return s.HasHostName(name) })
	if !isContainerName || isElsewhere || w.subject.Answers || h.Route.Remembered || w.has(impact.Service, Broken) {
		return false
	}
	// Many stacks have a service app or web, and the names of containers are not read from files.
	isCertain := func(stack stackstate.Stack) bool {
		isOwnService := func(service string) bool {
			return name == stack.Name+"-"+service+"-1" || name == service && strings.HasPrefix(name, stack.Name)
		}
		return stack.Had(name) || slices.ContainsFunc(stack.ServiceNames(), isOwnService)
	}
	stack := w.removedStack(m, func(stack stackstate.Stack) bool {
		return isCertain(stack) || slices.Contains(stack.ServiceNames(), name) || stack.Former == nil && strings.HasPrefix(name, stack.Name)
	})
	if stack == nil {
		return false
	}
	o := takenDown(m, *stack, true)
	o.stage, o.hop, o.produces = impact.Proxy, diagnosis.UpstreamHop, symptom.NoConnection
	o.rows = slices.Insert(o.rows, 0, diagnosis.Row{Label: diagnosis.RouteRow, Text: h.Proxy.String() + " → " + h.Upstream.String()})
	if !isCertain(*stack) {
		o = o.asSuspect("no container is called " + show.ID(name) + ", and stack " + show.ID(stack.Name) + " was removed")
	}
	w.add(o)
	return o.state == Broken
}

func (o observation) asSuspect(clause string) observation {
	o.state, o.text, o.clause, o.takenDown = Suspect, clause, phrase.Whole(clause), ""
	return o
}
