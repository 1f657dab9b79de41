package trace

import (
	"slices"

	"pvelens/tools/collect/deps"
	"pvelens/tools/collect/locate"
	"pvelens/tools/collect/sitecheck"
	"pvelens/tools/diagnosis"
	"pvelens/tools/model"
	"pvelens/tools/model/impact"
	"pvelens/tools/model/services"
	"pvelens/tools/parse/routes"
	"pvelens/tools/show"
	"pvelens/tools/userinput"
)

// Each dependency can cost Perl starts on its node, so a trace follows only so many.
const (
	deepest    = 4
	mostVisits = 16
)

// A tracer holds what the walks of one trace share.
type tracer struct {
	world   *World
	subject locate.Target
	visited map[visit]*walk
	order   []*walk
	// standing is what the subject's failing site has worked with.
	standing sitecheck.StandingFindings
}

type visit struct {
	selector   string
	fromItself bool
}

// walk follows a target and its dependencies. The checks of a dependency on another machine run
// only if it looks broken.
func (tr *tracer) walk(t locate.Target, client *deps.Dependency, depth int) *walk {
	t = tr.world.withPortOwner(t)
	key := visit{t.Selector(), client != nil && client.Client.Subject == t.Machine.Subject}
	if earlier := tr.visited[key]; earlier != nil {
		return earlier
	}
	w := &walk{tracer: tr, target: t, client: client, depth: depth}
	tr.visited[key], tr.order = w, append(tr.order, w)
	w.check(client == nil)
	lacksBackend := slices.ContainsFunc(w.backends(), func(s services.Service) bool { return locate.Find(t.Machine.Services, s.Unit) == nil })
	if client != nil && (w.firstBreak() != nil || lacksBackend || w.looksTroubled() || t.Machine.State == services.Unknown) {
		w.check(true)
	}
	if depth < deepest {
		w.checkDependencies()
	}
	return w
}

// siblings returns the other services in the guest of a web or DNS server. It can reach them through Unix
// sockets and short connections, which no scan sees.
func (w *walk) siblings() []services.Service {
	t, m := w.target, w.target.Machine
	if w.isProxy || m.Guest == nil || len(t.Services) != 1 || locate.IsContainer(t.Services[0]) {
		return nil
	}
	own := t.Services[0]
	forwards := func(p services.Port) bool { return p.IsWeb() || m.Link(own, p) != "" || p.Number == dnsPort }
	if !slices.ContainsFunc(own.Ports, forwards) {
		return nil
	}
	servesDNS := slices.ContainsFunc(own.Ports, func(p services.Port) bool { return p.Number == dnsPort })
	return show.Only(m.Known(), func(s services.Service) bool {
		isInFront := s.RunsCloudflared() && !servesDNS // it can also be the resolver behind a DNS server
		return !s.Plumbing && s.Unit != own.Unit && !isInFront
	})
}

// backends returns the siblings that probably serve the target: no other machine can use them, and they
// offer something to their own, or are what it is named after.
func (w *walk) backends() []services.Service {
	return show.Only(w.siblings(), w.isBackend)
}

func (w *walk) isBackend(s services.Service) bool {
	isUnidentified := len(s.Programs) == 0 && !s.LastSeen.IsZero()
	return !s.ListensOnNetwork() && (isUnidentified || w.isKnownBackend(s))
}

func (w *walk) isKnownBackend(s services.Service) bool {
	m := w.target.Machine
	isNamesake := s.Name == m.Name || locate.InFamily(s.Name, m.Name)
	servesLocally := slices.ContainsFunc(s.Ports, services.Port.OnlyLoopback) || s.IsApplicationServer() || s.IsBackend(services.Port{})
	return servesLocally || isNamesake
}

// mayHaveUnknownBackend reports whether the target is a web server, and no application server is known beside it.
func (w *walk) mayHaveUnknownBackend() bool {
	return slices.ContainsFunc(w.target.Services, services.Service.IsWebServer) && !slices.ContainsFunc(w.siblings(), services.Service.IsApplicationServer)
}

// isOtherApplication reports whether a sibling is a known program with a web interface of its own, to
// which nothing in its machine forwards.
func (w *walk) isOtherApplication(s services.Service) bool {
	m := w.target.Machine
	hasInterface := slices.ContainsFunc(s.Ports, func(p services.Port) bool {
		_, isWeb := s.ServesWeb(p)
		return isWeb && p.IsExposed()
	})
	forwards := slices.ContainsFunc(m.Routes, func(r routes.Route) bool { return r.Action != routes.Serve })
	return hasInterface && !forwards && !s.IsLoginServer()
}

// checkSiblings observes the other siblings, which the target may not need.
func (w *walk) checkSiblings() {
	m := w.target.Machine
	for _, s := range w.siblings() {
		mayMatter := !w.isBackend(s) && !w.isOtherApplication(s) && (s.ListensOnNetwork() || w.depth == 0 && !w.subject.Answers)
		if mayMatter && locate.Find(m.Services, s.Unit) == nil && m.Has(partOf(s)) && !w.startsOnDemand(s) {
			clause := m.NameOf("").Where(locate.Label(s) + ", in the same guest, is not running")
			clause.LastWorked = lastSeen(s)
			w.add(observation{stage: impact.Service, state: Suspect, clause: clause})
		}
	}
	w.checkIdleServer()
	for i := range w.seen {
		o := &w.seen[i]
		isJob := func(s services.Service) bool { return o.cause.Key == s.Unit && !w.isKnownBackend(s) }
		o.marginal = o.marginal || o.cause != nil && w.subject.Failing && !w.mayHaveUnknownBackend() && slices.ContainsFunc(w.siblings(), isJob)
	}
}

// checkIdleServer observes a web server's only application server, if that is enabled and does not
// run. No finding reports it before the baseline has learned it.
func (w *walk) checkIdleServer() {
	m := w.target.Machine
	servers := show.Only(w.backends(), services.Service.IsApplicationServer)
	if len(servers) != 1 || w.subject.Answers || locate.Find(m.Idle, servers[0].Unit) == nil || slices.Contains(w.reported, report{unit: servers[0].Unit}) {
		return
	}
	w.seen = append(w.seen, observation{
		stage: impact.Service, state: show.Either(w.subject.Failing, Broken, Suspect), symptom: true, target: locate.Target{Machine: m, Services: servers},
		text: locate.Label(servers[0]) + " is not running", clause: w.about(servers[0], "is not running"), isLocal: true,
		next: "Check its log, and start it again.",
	})
}

// eachUnit collects the dependencies of some services of the target, or without any, of its machine.
func (w *walk) eachUnit(own []services.Service, of func(subject, unit string) []deps.Dependency, far func(deps.Dependency) deps.End) (all []deps.Dependency) {
	subject := w.target.Machine.Subject
	if len(own) == 0 {
		return show.Only(of(subject, ""), func(d deps.Dependency) bool {
			return w.target.IsMachine() || d.Server.Subject != subject || int(d.Port) == w.target.Port.Number
		})
	}
	for _, s := range own {
		for _, d := range of(subject, s.Unit) {
			isOwn := far(d).Subject == subject && locate.Find(own, far(d).Unit) != nil
			if !isOwn && !slices.Contains(all, d) {
				all = append(all, d)
			}
		}
	}
	return all
}

func (w *walk) needs() []deps.Dependency {
	all := w.eachUnit(slices.Concat(w.target.Services, w.backends()), w.world.Graph().Needs, func(d deps.Dependency) deps.End { return d.Server })
	bystanders := w.bystanders()
	return slices.DeleteFunc(all, func(d deps.Dependency) bool {
		return w.isOfNeighbour(d) || isOfBystander(d, w.target.Machine, bystanders)
	})
}

func (w *walk) neededBy() []deps.Dependency {
	return w.eachUnit(w.target.Services, w.world.Graph().NeededBy, func(d deps.Dependency) deps.End { return d.Client })
}

func links(list []deps.Dependency, t locate.Target, far func(deps.Dependency) deps.End) (all []Link) {
	for _, d := range list {
		link := Link{Who: far(d).String(), Subject: far(d).Subject, Reason: d.Reason()}
		isSomeLocalProgram := link.Subject == t.Machine.Subject && far(d).Service == ""
		if !isSomeLocalProgram && !slices.Contains(all, link) {
			all = append(all, link)
		}
	}
	return all
}

// server returns what a dependency needs of a machine.
func server(m *locate.Machine, d deps.Dependency) locate.Target {
	if d.Port != 0 && !d.Internal {
		return locate.OnPort(m, userinput.PortRef{Number: int(d.Port)})
	}
	t := locate.Target{Machine: m}
	if s := locate.Find(m.Known(), d.Server.Unit); s != nil {
		t.Services = []services.Service{*s}
	}
	return t
}

// includes reports whether a break that was reached through a dependency is the target's own.
func (w *walk) includes(o *observation) bool {
	isOwn := func(s services.Service) bool { return locate.Find(w.target.Services, s.Unit) != nil }
	return o.target.Machine == w.target.Machine && w.firstBreak() != nil &&
		(w.target.IsMachine() || len(o.target.Services) == 0 || slices.ContainsFunc(o.target.Services, isOwn))
}

// doubt returns a possible cause that would affect the target's clients too, or nil.
func (w *walk) doubt() *observation {
	return model.Find(w.seen, func(o observation) bool {
		// A peer that the target may not need is too remote.
		return o.state == Suspect && o.beyond == nil && (o.stage == impact.Port || o.stage == impact.Service || o.stage == impact.Dependency || o.stopsWrites() || o.lostSource)
	})
}

// isProven reports whether the target was seen to run and listen.
func (w *walk) isProven() bool {
	return w.target.Machine.State == services.Running && !w.lacks(impact.Port, impact.Service)
}

// addBeyond adds a step that leads to a break in another target.
func (w *walk) addBeyond(stage impact.Stage, beyond observation, doubtful bool) {
	text := beyond.target.String() + show.Either(beyond.beyond != nil, " needs ", ": ") + beyond.text
	if !beyond.clause.IsZero() && !beyond.isLocal && w.client == nil {
		text = beyond.clause.String()
	}
	o := observation{stage: stage, state: show.Either(doubtful, Suspect, Broken), text: text, symptom: true, marginal: beyond.marginal, aboutDNS: beyond.aboutDNS, beyond: &beyond}
	if stage == impact.Proxy { // a proxy needs DNS only to find its upstream
		o.hop, o.produces = show.Either(beyond.aboutDNS, diagnosis.UpstreamHop, beyond.hop), beyond.produces
	}
	w.add(o)
}

// checkProxies observes the web servers that are known to connect to the target's machine, or share
// it. A host name probably leads to one of them.
func (w *walk) checkProxies() {
	own := w.target.Machine
	clients := w.neededBy()
	if !slices.ContainsFunc(w.target.Services, services.Service.ListensOnNetwork) {
		clients = w.world.Graph().NeededBy(own.Subject, "")
	}
	var subjects []string
	for _, d := range clients {
		if d.Basis == deps.Connection && d.Client.Subject != own.Subject && len(subjects) < mostVisits {
			subjects = show.AppendOnce(subjects, d.Client.Subject)
		}
	}
	if len(subjects) == 0 && !w.target.IsMachine() {
		subjects = []string{own.Subject}
	}
	var proxies []*walk
	for _, subject := range subjects {
		for _, port := range services.WebPorts {
			t := locate.OnPort(w.world.Enter(subject), userinput.PortRef{Number: port})
			if len(t.Services) > 0 && !lacksRoute(t, w.target.WebName) && (t.Machine != own || locate.Find(w.target.Services, t.Services[0].Unit) == nil) {
				// What else a proxy serves does not matter here.
				proxy := w.walk(t, &deps.Dependency{Basis: deps.Connection}, deepest)
				proxy.isProxy = true
				proxies = append(proxies, proxy)
				break
			}
		}
	}
	for _, proxy := range proxies {
		doubtful := len(proxies) > 1 || proxy.target.Port.Number != services.WebPorts[0]
		if !doubtful {
			w.onlyProxy = proxy
		}
		switch {
		case proxy.firstBreak() != nil:
			w.addBeyond(impact.Proxy, *proxy.firstBreak(), doubtful)
		case proxy.isProven():
			w.addf(impact.Proxy, OK, "%s listens on port %d", proxy.target, proxy.target.Port.Number)
		default:
			w.addf(impact.Proxy, Unknown, "%s could not be checked", proxy.target)
		}
	}
}
