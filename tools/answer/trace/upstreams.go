package trace

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"

	"pvelens/tools/collect/hop"
	"pvelens/tools/collect/locate"
	"pvelens/tools/diagnosis"
	"pvelens/tools/model"
	"pvelens/tools/model/impact"
	"pvelens/tools/model/phrase"
	"pvelens/tools/model/services"
	"pvelens/tools/model/symptom"
	"pvelens/tools/parse/procfs"
	"pvelens/tools/parse/routes"
	"pvelens/tools/show"
)

// A mismatch is a disagreement between a route and what is at its end.
type mismatch struct {
	stage impact.Stage
	// at is the service that has it, in the machine of the proxy unless machine is set.
	at      services.Service
	machine *locate.Machine
	// evidence is a clause beside the route itself, or "".
	clause, evidence, next string
	// replaces holds the containers that following next would recreate.
	replaces []model.Container
	// hop is the one to the upstream, and produces a failed connection, unless they are set.
	hop      diagnosis.HopKind
	produces symptom.Set
	// doubtful is set if it follows from declarations and defaults, and not from what was seen.
	doubtful bool
	// needsNoFailure is set if it is a suspect until a probe shows that the site works.
	needsNoFailure bool
	// symptom is set if the route may be right, and its server at fault.
	symptom bool
}

// checkUpstream compares a route with the server behind it, and reports whether they disagree. A site
// that answers disproves that, and only one that fails makes it a break.
func (w *walk) checkUpstream(h locate.Hop, server locate.Target) bool {
	if w.subject.Answers || h.Route.Remembered {
		return false
	}
	found := cmp.Or(discardedRouter(h), w.containerHop(h).mismatch(), loopbackOfHost(h, server), wrongScheme(h, server), w.rejectedDelivery(h), outdatedRule(h))
	if found == nil || found.doubtful && !found.needsNoFailure && !w.subject.Failing && w.subject.Delivery.Clause == "" {
		return false
	}
	o := observation{
		stage: found.stage, state: show.Either(w.subject.Failing && !found.doubtful, Broken, Suspect),
		target: locate.Target{Machine: cmp.Or(found.machine, h.Proxy.Machine), Services: []services.Service{found.at}},
		text:   found.clause, clause: phrase.Whole(found.clause), next: found.next, replaces: found.replaces,
		hop: cmp.Or(found.hop, show.Either(found.symptom, diagnosis.ServerHop, diagnosis.UpstreamHop)), produces: cmp.Or(found.produces, symptom.NoConnection),
		symptom: found.symptom, follows: found.symptom && w.has(impact.Service, Broken),
	}
	if h.Upstream.Host != "" {
		o.rows = []diagnosis.Row{{Label: diagnosis.RouteRow, Text: show.Join("; ", fmt.Sprintf("%s → %s", h.Proxy, h.Upstream), found.evidence)}}
	}
	if o.target.Machine != w.target.Machine {
		w.addBeyond(impact.Proxy, o, o.state == Suspect)
		return true
	}
	w.seen = slices.DeleteFunc(w.seen, func(seen observation) bool {
		return seen.stage == impact.Port && o.stage == impact.Port && seen.state == OK
	})
	w.guardAdvice(&o)
	w.seen = append(w.seen, o)
	return true
}

func discardedRouter(h locate.Hop) *mismatch {
	c := h.Route.Conflict
	if c == nil {
		return nil
	}
	rivals := show.Only(h.Proxy.Machine.Services, func(s services.Service) bool { return slices.Contains(c.Containers, s.Name) })
	return &mismatch{
		stage: impact.Proxy, at: h.Proxy.Services[0], hop: diagnosis.ProxyHop, produces: symptom.NotFound, replaces: containersOf(rivals...),
		clause: fmt.Sprintf("%s discards the router %s, which the labels of %s define differently", h.Proxy, show.ID(c.Router), show.Few(show.IDs(c.Containers))),
		next:   "Give each container's router a name of its own, then recreate the container.",
	}
}

// beforeTraefik3 matches a version, or an image whose tag is one.
var beforeTraefik3 = regexp.MustCompile(`(^|:)v?[12](\.|$)`)

// outdatedRule is doubtful, because ruleSyntax is not read, and neither is the version of a Traefik outside Docker.
func outdatedRule(h locate.Hop) *mismatch {
	router, proxy := h.Route.Router, h.Proxy.Services[0]
	version := cmp.Or(proxy.ImageVersion, model.ValueOr(proxy.Container, model.Container{}).Image)
	if !router.HasOldSyntax || beforeTraefik3.MatchString(version) {
		return nil
	}
	return &mismatch{
		stage: impact.Proxy, at: proxy, hop: diagnosis.ProxyHop, produces: symptom.NotFound, doubtful: true, needsNoFailure: true,
		clause: fmt.Sprintf("the rule of the router %s has several values in one matcher, which Traefik 3 rejects by default", show.ID(router.Name)),
		next:   "Give each matcher one value, and join the matchers with ||.", replaces: labelled(h),
	}
}

// ownProgram returns the port of a program outside Docker, if a proxy in a network of Docker forwards
// to it on their common machine. It is nil otherwise.
func ownProgram(h locate.Hop, server locate.Target) *services.Port {
	m, proxy := h.Proxy.Machine, h.Proxy.Services[0]
	if h.Next != m || h.Upstream.Internal || proxy.Kind != services.Docker || !m.NetworkOwner(proxy).HasOwnNetwork() || len(server.Services) != 1 {
		return nil
	}
	s := locate.Find(m.Services, server.Services[0].Unit)
	if s == nil || s.IsPortProxy() {
		return nil
	}
	return model.Find(s.Ports, func(p services.Port) bool { return server.Serves(p) && !p.Published })
}

// loopbackOfHost finds a port that is open only on the loopback of the proxy's machine, if the route does not lead there.
func loopbackOfHost(h locate.Hop, server locate.Target) *mismatch {
	m, u := h.Proxy.Machine, h.Upstream
	s, p := portIn(m.Services, tcpPort(u.Port))
	isOutside := u.Address().IsGlobalUnicast() || m.NetworkOwner(h.Proxy.Services[0]).HasOwnNetwork()
	if h.Next != m || u.Internal || !isOutside || p == nil || !p.OnlyLoopback() || len(server.Services) != 1 {
		return nil
	}
	return &mismatch{
		stage: impact.Port, at: *s, replaces: containersOf(*s),
		clause: fmt.Sprintf("%s %s only on %s, but %s sends requests to %s", server, show.Either(p.Published, "is published", "listens"), endpoint(*p), locate.Label(h.Proxy.Services[0]), u),
		next: show.Either(p.Published, "Publish the port on an address that the proxy can reach, then recreate the container.",
			"Have it listen on an address that the proxy can reach, then restart it."),
	}
}

// rejectedDelivery finds an origin that a tunnel can connect to, but cannot use.
func (w *walk) rejectedDelivery(h locate.Hop) *mismatch {
	d := w.subject.Delivery
	if !h.Route.Tunnel || d.Clause == "" {
		return nil
	}
	return &mismatch{stage: impact.Proxy, at: h.Proxy.Services[0], clause: d.Clause, next: d.Next, doubtful: !d.Fails}
}

// checkBridge observes the firewall between a proxy in Docker and a program of the same guest.
// Its rules can cost a Perl start, so they are read only for a site that fails, in a scan as in why.
func (w *walk) checkBridge(h locate.Hop, server locate.Target) {
	if p := ownProgram(h, server); p != nil && !p.OnlyLoopback() && w.subject.Failing {
		v := hop.ToOwnHost(w.world.Session, w.world.Inv, h.Next.Host, h.Proxy.Services[0], h.Upstream.Address(), p.Number)
		w.addInFront(v, h.Proxy, server)
	}
}

// wrongScheme goes by the default ports of known programs. Many can be given a certificate for their
// plain port, but hardly any is made to speak plain HTTP on its TLS port.
func wrongScheme(h locate.Hop, server locate.Target) *mismatch {
	u := h.Upstream
	if h.Next == nil || u.Scheme == "" || len(server.Services) != 1 || server.Services[0].State != services.Running {
		return nil
	}
	s := server.Services[0]
	secure, isKnown := s.ServesWeb(services.Port{Protocol: procfs.TCP, Number: u.Port, Published: !u.Internal})
	hasRoute := slices.ContainsFunc(h.Next.Routes, func(r routes.Route) bool { return r.Proxy == s.Unit && r.Port == u.Port && r.Scheme == u.Scheme })
	if !isKnown || hasRoute || secure == (u.Scheme == routes.HTTPS) {
		return nil
	}
	if secure {
		return &mismatch{
			stage: impact.Proxy, at: s, machine: h.Next, produces: symptom.BadRequest | symptom.Loop | symptom.Garbled,
			clause: fmt.Sprintf("%s sends plain HTTP to port %d of %s, which expects HTTPS", h.Proxy, u.Port, server),
			next:   "Change the scheme of the upstream to https.", replaces: labelled(h),
		}
	}
	return &mismatch{
		stage: impact.Proxy, at: s, machine: h.Next, doubtful: true,
		clause: fmt.Sprintf("%s uses HTTPS for port %d of %s, which speaks plain HTTP by default", h.Proxy, u.Port, server),
		next:   "Unless that port has a certificate, change the scheme of the upstream to http.", replaces: labelled(h),
	}
}

// checkName observes a host name that leads to a machine on which nothing could accept its visitors.
// Any other machine may be a further proxy.
func (w *walk) checkName(first locate.Hop) {
	for _, address := range w.subject.Elsewhere {
		m, _ := w.world.Directory.Holders(address)
		if m == nil {
			continue
		}
		w.world.Enter(m.Subject)
		holder, _ := portIn(m.Services, tcpPort(first.Route.Port))
		if holder != nil || !m.Has(services.PortsPart) || !m.Has(services.ContainersPart) {
			continue
		}
		clause := fmt.Sprintf("on this computer its name resolves to %s at %s, where nothing listens on port %d", m.Who, address, first.Route.Port)
		w.add(observation{
			stage: impact.Proxy, state: Suspect, text: clause, clause: phrase.Whole(clause), detail: "The probe went to " + first.Proxy.String() + " directly.",
			next: "Point the DNS record at " + first.Proxy.Machine.Who + ", which has the proxy.",
		})
		return
	}
}
