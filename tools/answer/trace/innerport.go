package trace

import (
	"fmt"

	"pvelens/tools/collect/locate"
	"pvelens/tools/model"
	"pvelens/tools/model/impact"
	"pvelens/tools/model/normal"
	"pvelens/tools/model/services"
	"pvelens/tools/parse/procfs"
	"pvelens/tools/show"
)

// An innerPort is where requests arrive in a container: from a proxy, a tunnel or a published port.
type innerPort struct {
	machine *locate.Machine
	server  services.Service
	past    past
	number  uint16
	// sender names what sends them, and setting the place where its port is changed.
	sender, setting string
	// setIn holds the containers that a change of that setting would recreate.
	setIn []model.Container
}

// mismatch is nil unless the container's sockets show that it does not offer the port. If it declares that
// port or used to have it, its other ones may only be what is left of it, unless they are new.
func (p innerPort) mismatch() *mismatch {
	sockets, name := p.machine.SocketsAt(p.server), locate.Label(p.server)+p.machine.AsPlace()
	if sockets == nil || p.server.Sockets == nil || sockets.Offers(p.number) {
		return nil
	}
	if confined := sockets.Listener(p.number); confined != nil {
		listens := p.past.introduce(p.past.closing(normal.LoopbackOnly, p.number), "listens", "now listens") + " only on " + endpoint(*confined)
		return &mismatch{
			stage: impact.Port, at: p.server, clause: fmt.Sprintf("%s %s inside it, which %s cannot reach", name, listens, p.sender),
			next: "Have it listen on 0.0.0.0, then recreate the container.", replaces: containersOf(p.server),
		}
	}
	open := show.Only(p.server.Sockets.Listening, func(p services.Port) bool { return p.IsExposed() && p.Protocol == procfs.TCP })
	change, hasMoved := p.past.closing(normal.PortsChanged, p.number), !p.server.Exposes(p.number)
	if change != nil {
		hasMoved = len(change.Opened) > 0
	}
	if len(open) == 0 || !hasMoved {
		closed := p.past.introduce(change, "does not listen", "no longer listens") + fmt.Sprint(" on port ", p.number)
		return &mismatch{
			stage: impact.Port, at: p.server, symptom: true, evidence: show.If(len(open) > 0, "it listens on "+numbers(open)),
			clause: fmt.Sprintf("%s %s, to which %s sends requests", name, closed, p.sender),
			next:   "Read its log to find out why.",
		}
	}
	listens, sends := p.past.introduce(change, "listens", "now listens")+" on "+numbers(open), show.Either(change == nil, "sends", "still sends")
	found := &mismatch{
		stage: impact.Proxy, at: p.server, clause: fmt.Sprintf("%s %s, but %s %s requests to port %d", name, listens, p.sender, sends, p.number),
		next: "Change the port in " + p.setting + ".", replaces: p.setIn,
	}
	if p.past.hasNewImage(change) {
		found.next = "Change the port in " + p.setting + ", or go back to the previous image."
		found.replaces = containersOf(p.server, p.machine.NetworkOwner(p.server))
	}
	return found
}
