package trace

import (
	"fmt"
	"net/netip"
	"slices"
	"strings"

	"pvelens/tools/collect/deps"
	"pvelens/tools/collect/locate"
	"pvelens/tools/diagnosis"
	"pvelens/tools/judge"
	"pvelens/tools/model/impact"
	"pvelens/tools/model/phrase"
	"pvelens/tools/model/services"
	"pvelens/tools/model/symptom"
	"pvelens/tools/parse/procfs"
	"pvelens/tools/show"
)

// backendPorts are those of databases, caches and FastCGI, which usually serve only their own machine.
var backendPorts = []uint16{3306, 5432, 6379, 9000, 11211, 27017, 27117}

func samePort(a, b services.Port) bool { return a.Number == b.Number && a.Protocol == b.Protocol }

func tcpPort(number uint16) services.Port { return services.Port{Protocol: procfs.TCP, Number: number} }

func portIn(list []services.Service, port services.Port) (*services.Service, *services.Port) {
	for i, s := range list {
		if j := slices.IndexFunc(s.Ports, func(p services.Port) bool { return samePort(p, port) }); j >= 0 {
			return &list[i], &s.Ports[j]
		}
	}
	return nil, nil
}

// listener returns the service that has a port now.
func (w *walk) listener(port services.Port) (*services.Service, *services.Port) {
	return portIn(w.target.Machine.Services, port)
}

// endpoint writes a port as *:80 or 127.0.0.1:53/udp.
func endpoint(p services.Port) string {
	text := fmt.Sprintf("*:%d", p.Number)
	if len(p.Addresses) > 0 && !slices.ContainsFunc(p.Addresses, netip.Addr.IsUnspecified) {
		address := p.Addresses[max(0, slices.IndexFunc(p.Addresses, func(a netip.Addr) bool { return !a.IsLoopback() }))]
		text = netip.AddrPortFrom(address, p.Number).String()
	}
	return text + show.If(p.Protocol != procfs.TCP, "/"+string(p.Protocol))
}

// portsOf returns the ports that matter. An ephemeral one does only if it was asked for.
func (w *walk) portsOf(s *services.Service) []services.Port {
	if s == nil {
		return nil
	}
	return show.Only(s.Ports, func(p services.Port) bool { return w.target.Serves(p) && (!p.Ephemeral || w.target.Port.Number != 0) })
}

// portsInUse is portsOf for a service as it runs now. If it offers the network nothing but TCP ports
// in the ephemeral range, those were probably configured.
func (w *walk) portsInUse(s *services.Service) []services.Port {
	ports := w.portsOf(s)
	if s == nil || s.Plumbing || w.target.Port.Number != 0 || s.ListensOnNetwork() {
		return ports
	}
	return append(ports, show.Only(s.Ports, func(p services.Port) bool {
		return p.Ephemeral && p.Protocol == procfs.TCP && !p.Published && !p.OnlyLoopback()
	})...)
}

// checkPorts observes the ports, and what the firewall does to them.
func (w *walk) checkPorts() {
	m := w.target.Machine
	if !m.Has(services.PortsPart) {
		w.addf(impact.Port, Unknown, "its ports could not be read: %s", strings.TrimPrefix(m.Unread[services.PortsPart], m.Who+": "))
		return
	}
	w.checkTakenPorts()
	var fine []string
	var exposed []services.Port
	for _, s := range w.scope() {
		now := locate.Find(m.Services, s.Unit)
		w.checkClosedPorts(s, now)
		var endpoints []string
		for _, p := range w.portsInUse(now) {
			if o := w.judgePort(*now, p); o.state != OK {
				if !slices.Contains(w.reported, report{port: true, unit: s.Unit}) {
					w.add(o)
				}
				continue
			}
			if w.checkPublished(*now, p) {
				continue
			}
			endpoints = append(endpoints, endpoint(p))
			if !p.OnlyLoopback() {
				exposed = append(exposed, p)
			}
		}
		if now != nil {
			w.checkUnreadPorts(*now)
		} else if !m.Has(partOf(s)) || w.startsOnDemand(s) {
			w.addLimit(impact.Port, "the ports of "+locate.Label(s)+" were not checked")
		}
		if len(endpoints) > 0 {
			fine = append(fine, show.If(s.Kind != services.BarePort, show.ID(s.Name)+" on ")+some(endpoints))
		}
	}
	switch {
	case len(fine) > 0:
		const most = 4
		w.addf(impact.Port, OK, "%s", show.Join(" ", strings.Join(fine[:min(len(fine), most)], "; "), show.More(max(0, len(fine)-most), "")))
	case w.has(impact.Port, Broken, Suspect, Unknown), w.has(impact.Service, Broken):
	case w.target.Port.Number != 0:
		w.addClosedPort()
	default:
		w.addNoPort()
	}
	w.checkFirewall(exposed)
}

// addClosedPort observes a port that was asked for, and on which nothing is known to have listened.
func (w *walk) addClosedPort() {
	o := observation{
		stage: impact.Port, state: Broken, symptom: true, text: fmt.Sprintf("nothing listens on port %d", w.target.Port.Number),
		next: "Check the port number, and whether its service is running.",
	}
	switch m := w.target.Machine; {
	case m.Unread[services.ContainersPart] != "":
		o.state, o.text = Unknown, o.text+", but a container may publish it"
	case slices.ContainsFunc(m.Services, func(s services.Service) bool { return s.PublishesUnlisted(w.target.Serves) }):
		o.state, o.text = Unknown, fmt.Sprintf("port %d is in a published range, of which only the first ports are checked", w.target.Port.Number)
	case w.target.WebName != "" && w.target.HasDefaultPort():
		o.state, o.detail = Suspect, "That is fine if the name leads to a reverse proxy."
	case w.client != nil && w.client.Basis != deps.Connection: // the kernel or a forwarding rule may serve it
		o.state = Suspect
	}
	if o.state == Broken && w.checkRemovedPublisher() {
		o.follows = true
	}
	possible := w.possibleOwners()
	if len(possible) > 0 && w.client != nil { // a client's answer has none of the suspects below
		o.detail = show.Join(" ", o.detail, "Not running there, and not known to have that port: "+show.Few(show.Each(possible, locate.Label))+".")
		o.next += " `pvelens why " + locate.Target{Machine: w.target.Machine}.Selector() + "` shows what has failed there."
	}
	w.add(o)
	for _, s := range possible {
		w.addf(impact.Service, Suspect, "%s, which may serve that port, is not running", locate.Label(s))
	}
}

// checkClosedPorts observes the ports that a service used to have.
func (w *walk) checkClosedPorts(s services.Service, now *services.Service) {
	earlier := locate.Find(w.target.Machine.Remembered.Services, s.Unit)
	isDown := s.Kind != services.BarePort && (now == nil || now.State != services.Running)
	if w.target.IsMachine() {
		return
	}
	for _, p := range w.portsOf(earlier) {
		if holder, _ := w.listener(p); holder == nil && w.target.Machine.Has(partOf(s)) {
			o := observation{
				stage: impact.Port, state: Broken, symptom: true, follows: isDown,
				clause: w.about(s, fmt.Sprint("no longer listens on port ", p.Number)),
				next:   "Read its log to find out why.",
			}
			if !isDown {
				o.clause.LastWorked = lastSeen(*earlier)
			}
			if opened := newPorts(now, *earlier, p); !isDown && len(opened) > 0 {
				o.clause = w.about(s, fmt.Sprintf("listens on %s instead of %d", numbers(opened), p.Number))
				o.symptom, o.lastWorked, o.next = false, earlier.LastSeen, "Change the port back, or point its clients at the new one."
				o.replaces = containersOf(s)
			} else if !isDown && slices.Contains(w.reported, report{unit: s.Unit}) {
				continue
			}
			w.add(o)
		}
	}
}

// newPorts returns the ports that a service may have opened in place of a closed one.
func newPorts(now *services.Service, earlier services.Service, closed services.Port) []services.Port {
	if now == nil || !now.StartedAt.After(earlier.LastSeen) {
		return nil
	}
	return show.Only(now.Ports, func(p services.Port) bool {
		_, before := portIn([]services.Service{earlier}, p)
		return before == nil && !p.Ephemeral && p.Protocol == closed.Protocol
	})
}

// checkTakenPorts observes a unit that should run, and whose port another program has.
func (w *walk) checkTakenPorts() {
	m := w.target.Machine
	for _, s := range m.Remembered.Services {
		now := locate.Find(m.Services, s.Unit)
		shouldRun := locate.Find(m.Idle, s.Unit) != nil || now != nil && couldNotStart(*now)
		if !shouldRun || w.target.Port.Number == 0 && locate.Find(w.target.Services, s.Unit) == nil {
			continue
		}
		for _, p := range w.portsOf(&s) {
			holder, held := w.listener(p)
			if holder != nil && !held.Activated && held.OnlyLoopback() == p.OnlyLoopback() && holder.StartedAt.After(s.LastSeen) {
				w.add(observation{
					stage: impact.Port, state: show.Either(w.isWanted(s), Broken, Suspect), began: holder.StartedAt, produces: symptom.AnyFailure,
					clause: phrase.Whole(fmt.Sprintf("%s in %s has taken port %d from %s", locate.Label(*holder), m.Who, p.Number, locate.Label(s))),
					next:   "Stop " + locate.Label(*holder) + " or give it another port, then start " + locate.Label(s) + ".", replaces: containersOf(*holder),
				})
				break
			}
		}
	}
}

// couldNotStart also holds for a container that was stopped by hand before the attempt.
func couldNotStart(s services.Service) bool {
	return s.Container != nil && (s.State == services.Failed || s.State == services.Stopped && s.Container.StartError != "")
}

// isWanted tells a unit that has lost its port from one that its owner has replaced.
func (w *walk) isWanted(s services.Service) bool {
	hasFailed := func(f judge.Finding) bool {
		return f.Key == s.Unit && w.isOwn(f) && diagnosis.PathOf(f.Code).NeverIntended
	}
	return locate.Find(w.target.Services, s.Unit) != nil || w.subject.Failing ||
		!w.subject.Answers && slices.ContainsFunc(w.world.examine(w.target.Machine).Findings, hasFailed)
}

// judgePort decides whether a port listens where its clients expect it.
func (w *walk) judgePort(s services.Service, p services.Port) observation {
	m := w.target.Machine
	earlier, before := portIn(m.Remembered.Services, p)
	o := observation{
		stage: impact.Port, state: Broken, clause: w.about(s, "listens only on "+endpoint(p)),
		next: "Check the listening address in its configuration, then restart it.",
	}
	if locate.IsContainer(s) {
		o.next = "Check the address on which the port is published, then recreate the container."
		o.replaces = containersOf(s)
	}
	asked := w.target.Address
	fromItself := w.client != nil && w.client.Client.Subject == m.Subject
	switch {
	case fromItself:
		o.state = OK
	case !p.OnlyLoopback():
		if asked.IsValid() && slices.Contains(m.Addresses, asked) && !w.isServedAt(asked, p) {
			o.detail = fmt.Sprintf("It does not answer on %s.", asked)
			break
		}
		o.state = OK
	case before != nil && !before.OnlyLoopback():
		o.detail = "Other machines cannot connect. It listened on " + endpoint(*before) + show.If(!earlier.LastSeen.IsZero(), " at "+show.At(earlier.LastSeen.Unix())) +
			show.If(s.StartedAt.After(earlier.LastSeen), ", and was restarted at "+show.At(s.StartedAt.Unix())) + "."
	case asked.IsValid(), w.client != nil:
		o.detail = "Other machines cannot connect."
	case w.remoteClient(p) != "":
		o.detail = w.remoteClient(p) + " uses this port, and cannot connect."
	case w.servesItsOwnMachine(s, p, before != nil):
		o.state = OK
	default:
		o.state, o.detail = Suspect, "Other machines cannot connect. That is fine if only "+m.Who+" uses it."
	}
	return o
}

// isServedAt reports whether the target answers on a port at an address. Several services can share
// a port, each on an address of its own.
func (w *walk) isServedAt(address netip.Addr, port services.Port) bool {
	serves := func(p services.Port) bool {
		return samePort(p, port) && slices.ContainsFunc(p.Addresses, func(a netip.Addr) bool { return a.IsUnspecified() || a == address })
	}
	return serves(port) || slices.ContainsFunc(w.target.Machine.Services, func(s services.Service) bool { return slices.ContainsFunc(s.Ports, serves) })
}

// remoteClient names another machine that connects to a port of the target's.
func (w *walk) remoteClient(p services.Port) string {
	for _, d := range w.world.Graph().NeededBy(w.target.Machine.Subject, "") {
		if d.Port == p.Number && d.Basis == deps.Connection {
			return d.Client.String()
		}
	}
	return ""
}

// servesItsOwnMachine reports whether there is reason to think that a port is meant to be on loopback.
func (w *walk) servesItsOwnMachine(s services.Service, p services.Port, alwaysWas bool) bool {
	m := w.target.Machine
	if w.target.Port.Number == 0 && slices.ContainsFunc(s.Ports, services.Port.IsExposed) {
		return true // a control or metrics port
	}
	// A runtime publishes on all addresses unless it is told otherwise. So this is the owner's choice for an
	// inner part of a stack or machine that offers something else, unless a proxy elsewhere expects the port.
	offersPort := func(other services.Service) bool { return slices.ContainsFunc(other.Ports, services.Port.IsExposed) }
	if p.Published && w.target.Port.Number == 0 && slices.ContainsFunc(w.scope(), offersPort) {
		return !w.world.isRouted(m, p, func(h services.Host) bool { return h.Subject != m.Subject })
	}
	hasClient := slices.ContainsFunc(slices.Concat(m.Connections, m.Remembered.Connections), func(c services.Connection) bool {
		return c.Port == p.Number && c.Peer.IsLoopback()
	})
	hasNeighbour := slices.ContainsFunc(m.Services, func(other services.Service) bool {
		return !other.Plumbing && other.State == services.Running && (other.Unit != s.Unit || slices.ContainsFunc(s.Ports, services.Port.IsExposed))
	})
	hasWebServer := slices.ContainsFunc(m.Services, func(other services.Service) bool {
		return slices.ContainsFunc(other.Ports, func(p services.Port) bool { return p.IsExposed() && p.IsWeb() })
	})
	switch {
	case s.Plumbing, w.target.Probed && !w.target.Failing && hasWebServer:
		return true
	case slices.Contains(backendPorts, p.Number):
		return hasClient || hasNeighbour
	case alwaysWas:
		return hasClient || hasWebServer
	}
	return hasClient && hasWebServer && (w.target.IsMachine() || w.target.Project != "" || w.target.Family != "")
}

func numbers(ports []services.Port) string {
	var texts []string
	for _, p := range ports {
		texts = show.AppendOnce(texts, fmt.Sprint(p.Number))
	}
	return show.Either(len(texts) == 1, "port ", "ports ") + some(texts)
}
