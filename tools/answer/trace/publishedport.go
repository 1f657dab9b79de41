package trace

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"pvelens/tools/collect/locate"
	"pvelens/tools/diagnosis"
	"pvelens/tools/model/impact"
	"pvelens/tools/model/normal"
	"pvelens/tools/model/phrase"
	"pvelens/tools/model/services"
	"pvelens/tools/parse"
	"pvelens/tools/parse/procfs"
)

// A publishedPort leads from a port of the machine to one in a container.
type publishedPort struct {
	innerPort
	publisher services.Service
	outer     uint16
}

// wasServed reports whether a scan has seen the container offer the inner port.
func (p publishedPort) wasServed() bool {
	return cmp.Or(p.past.closing(normal.PortsChanged, p.number), p.past.closing(normal.LoopbackOnly, p.number)) != nil
}

// isMisdirected reports whether the container listens on the outer number instead, to which no mapping leads.
func (p publishedPort) isMisdirected() bool {
	leadsThere := func(other services.Port) bool {
		return other.Protocol == procfs.TCP && p.publisher.InnerPort(other.Number) == p.outer
	}
	sockets := p.machine.SocketsAt(p.server)
	return !p.wasServed() && sockets.Listener(p.number) == nil && sockets.Offers(p.outer) && !slices.ContainsFunc(p.publisher.Ports, leadsThere)
}

// deadEnd is the predicate of a container in which nothing accepts the port's connections.
func (p publishedPort) deadEnd() string {
	text := fmt.Sprintf("maps its published port %d to port %d, where ", p.outer, p.number)
	switch {
	case p.machine.SocketsAt(p.server).Listener(p.number) != nil:
		return text + "it listens only on loopback"
	case p.wasServed():
		return text + "it no longer listens"
	case p.isMisdirected():
		return text + fmt.Sprintf("nothing listens (it listens on %d)", p.outer)
	}
	return text + "nothing listens"
}

// checkPublished follows a published port into its container, and reports whether it leads nowhere.
func (w *walk) checkPublished(s services.Service, port services.Port) bool {
	m, isOnPath := w.target.Machine, w.target.Port.Number != 0
	isAskedFor := w.client == nil && len(w.target.Via) == 0
	switch {
	case !port.Published, port.Protocol != procfs.TCP, w.has(impact.Service, Broken):
		return false
	case isOnPath && w.subject.Answers, !isOnPath && (!isAskedFor || w.subject.Failing):
		return false
	}
	server := s
	if behind := m.Behind(s, port); len(behind) == 1 {
		server = behind[0]
	}
	p := publishedPort{innerPort{m, server, w.world.pastOf(m, &server), s.InnerPort(port.Number), "its port mapping", "that mapping", containersOf(s, server)}, s, port.Number}
	found := p.mismatch()
	if found == nil {
		return false
	}
	o := observation{stage: impact.Port, state: Suspect, symptom: found.symptom, clause: phrase.Whole(found.clause), next: found.next, replaces: found.replaces}
	if !isOnPath || p.isMisdirected() {
		o.clause = w.about(server, p.deadEnd())
	}
	if p.isMisdirected() {
		o.symptom, o.next = false, fmt.Sprintf("Publish it as %d:%[1]d and recreate %s, or have its program listen on port %d.", p.outer, locate.Label(s), p.number)
		o.replaces = p.setIn
	} else if o.symptom {
		o.brief = w.about(server, "runs, but does not listen behind its published port")
	}
	mayOpenYet := o.symptom && w.isStarting(server)
	switch {
	case w.subject.Failing, isOnPath && isAskedFor && !mayOpenYet:
		o.state = Broken
	case mayOpenYet:
		o.detail, o.next = "It may still be starting.", "Ask again in two minutes."
	case isOnPath:
	case p.wasServed(), p.isMisdirected():
		o.deadPort = diagnosis.LostPort
	case w.isNew(s):
		o.next = "If that port is needed, compare its mapping with the settings of the program."
		o.replaces = nil
	default:
		o.deadPort = diagnosis.UnusedPort
	}
	o.text = o.clause.String()
	w.add(o)
	return true
}

func (w *walk) isStarting(s services.Service) bool {
	const startTime = 2 * time.Minute
	return s.Container.Health == parse.HealthStarting || w.world.Session.Judged.Sub(s.StartedAt) < startTime
}

// isNew reports whether a container was created in the last hour, and so perhaps with other port mappings.
func (w *walk) isNew(s services.Service) bool {
	created, err := time.Parse(time.RFC3339, s.Container.CreatedAt)
	return err == nil && w.world.Session.Judged.Sub(created) < time.Hour
}
