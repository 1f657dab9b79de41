package trace

import (
	"cmp"
	"fmt"
	"slices"

	"pvelens/tools/collect/deps"
	"pvelens/tools/collect/hop"
	"pvelens/tools/collect/locate"
	"pvelens/tools/diagnosis"
	"pvelens/tools/judge"
	"pvelens/tools/model"
	"pvelens/tools/model/impact"
	"pvelens/tools/model/phrase"
	"pvelens/tools/model/services"
	"pvelens/tools/model/symptom"
	"pvelens/tools/parse/routes"
	"pvelens/tools/show"
)

// start walks the subject of a trace, and the proxies in front of it.
func (tr *tracer) start(t locate.Target) *walk {
	if len(t.Via) > 0 {
		return tr.followRoute(t)
	}
	w := tr.walk(t, nil, 0)
	if t.CutOff != "" {
		w.checkTunnel(t)
	}
	if t.WebName != "" && t.HasDefaultPort() {
		w.checkProxies()
	}
	if w.onlyProxy == nil {
		w.checkVisitor(w)
	}
	return w
}

// lacksRoute reports whether a proxy is known to have no route for a name.
func lacksRoute(proxy locate.Target, name string) bool {
	m := proxy.Machine
	isKnown := len(m.Routes)+len(m.Proxies) > 0 && m.UnknownSites() == ""
	return isKnown && len(routes.Match(m.Routes, routes.Site{Host: name, Path: "/"})) == 0
}

func (tr *tracer) followRoute(t locate.Target) *walk {
	last := t.Via[len(t.Via)-1]
	w := &walk{tracer: tr, target: t, isProxy: endsUnknown(t)}
	tr.visited[visit{selector: t.Selector()}], tr.order = w, append(tr.order, w)
	if last.Next != nil {
		w.client = connectionOf(last)
	}
	w.check(true)
	w.client = nil // it is the subject
	isByName := last.Upstream.Host != "" && !last.Upstream.Address().IsValid() && !last.Upstream.Internal
	if !w.isProxy { // what else a proxy serves does not matter
		w.checkDependencies()
	} else if isByName && t.Failing {
		w.checkNeeds(w.neededResolvers())
	}
	client := visitorOf(t.Via[0].Proxy)
	isCutOff := w.checkTunnel(t)
	for i, hop := range t.Via {
		front, upstream := w, t
		if i+1 < len(t.Via) {
			upstream = t.Via[i+1].Proxy
		}
		if hop.Next != nil {
			if !isCutOff || !hop.Route.Tunnel {
				front = w.checkProxy(hop, client)
			}
			client = connectionOf(hop)
			w.checkPassage(hop.Proxy, upstream, *client)
			w.checkBridge(hop, upstream)
		}
		if i == 0 && !hop.Route.Tunnel {
			w.checkVisitor(front)
			w.checkName(hop)
		}
		w.checkRoute(hop, upstream)
		w.checkIgnoredRules(hop)
		w.checkLogin(hop)
	}
	w.checkReloads()
	return w
}

// checkReloads observes a route that its proxy has not loaded. Requests may not take it, so a break along it needs
// an error that points there.
func (w *walk) checkReloads() {
	hop := model.Find(w.target.Via, func(hop locate.Hop) bool { return hop.Route.NotLoaded })
	if hop == nil {
		return
	}
	for i := range w.seen {
		o := &w.seen[i]
		isInProxy := o.stage == impact.Proxy && o.beyond != nil && o.hop != diagnosis.UpstreamHop
		o.marginal = o.marginal || o.state == Broken && !isInProxy
	}
	file := hop.Route.Edited
	clause := hop.Proxy.Name().Does(fmt.Sprintf("was not reloaded after %s was written at %s", show.ID(file.Path), show.At(file.Modified)))
	w.withdraw(impact.Proxy)
	w.add(observation{
		stage: impact.Proxy, state: Suspect, text: clause.String(), clause: clause, hop: diagnosis.UpstreamHop, produces: symptom.NoConnection,
		detail: "It may still use another upstream.", next: "Test the configuration with nginx -t, and reload it.",
	})
}

func connectionOf(hop locate.Hop) *deps.Dependency {
	m, s := hop.Proxy.Machine, hop.Proxy.Services[0]
	server := deps.End{Host: hop.Upstream.Host}
	if hop.Next != nil {
		server = deps.End{Subject: hop.Next.Subject, Host: hop.Next.Who}
	}
	return &deps.Dependency{
		Basis: deps.Connection, Address: hop.Upstream.Address(), Port: hop.Upstream.Port, Internal: hop.Upstream.Direct,
		Client: deps.End{Subject: m.Subject, Host: m.Who, Unit: s.Unit, Service: s.Name},
		Server: server,
	}
}

// visitorOf is any client, or for a proxy that never offered its port to the network, a tunnel beside it.
func visitorOf(proxy locate.Target) *deps.Dependency {
	offersPort := func(s services.Service) bool {
		return slices.ContainsFunc(s.Ports, func(p services.Port) bool { return proxy.Serves(p) && !p.OnlyLoopback() })
	}
	m := proxy.Machine
	isOffered := proxy.Port.Number != 0 && slices.ContainsFunc(slices.Concat(m.Services, m.Remembered.Services), offersPort)
	return &deps.Dependency{Basis: deps.Connection, Client: deps.End{Subject: show.If(!isOffered, m.Subject)}}
}

func (w *walk) checkProxy(hop locate.Hop, client *deps.Dependency) *walk {
	t := hop.Proxy
	proxy := &walk{tracer: w.tracer, target: t, client: client, isProxy: true}
	w.order = append(w.order, proxy)
	if proxy.check(false); proxy.firstBreak() != nil || !proxy.isProven() || w.subject.Unreached {
		proxy.check(true)
	}
	if u := hop.Upstream; !u.Address().IsValid() && hop.Next != t.Machine && t.Machine.State == services.Running {
		proxy.checkNeeds(proxy.neededResolvers())
		proxy.checkResolver()
		for _, o := range show.Only(proxy.seen, func(o observation) bool { return o.aboutDNS && o.state == Suspect }) {
			w.addBeyond(impact.Proxy, o, true)
		}
	}
	if first := proxy.firstBreak(); first != nil {
		w.addBeyond(impact.Proxy, *first, false)
	} else if !proxy.isProven() {
		w.addf(impact.Proxy, Unknown, "%s could not be checked", t)
	}
	return proxy
}

// neededResolvers returns the DNS servers without which a proxy cannot find an upstream by its name.
func (w *walk) neededResolvers() []deps.Dependency {
	return show.Only(w.needs(), func(d deps.Dependency) bool { return d.Basis == deps.Resolver && d.Essential() })
}

// checkPassage observes the hop from a proxy to its upstream.
func (w *walk) checkPassage(proxy, upstream locate.Target, d deps.Dependency) {
	if upstream.Machine.State != services.Running {
		return
	}
	d.Unanswered = slices.ContainsFunc(proxy.Machine.Connections, func(c services.Connection) bool {
		return c.Unanswered && c.Peer == d.Address && c.Port == d.Port
	})
	runs := func(s services.Service) bool {
		return model.ValueOr(locate.Find(upstream.Machine.Services, s.Unit), services.Service{}).State == services.Running
	}
	// The rules inside a VM cost Perl starts, and cannot be why a server that does not run fails.
	isDown := upstream.Machine == w.target.Machine && w.has(impact.Service, Broken) && !d.Unanswered && !slices.ContainsFunc(upstream.Services, runs)
	v := w.world.Hop(d, show.Either(isDown, hop.Works, w.stateOf(d)))
	w.upstreamRoute = cmp.Or(w.upstreamRoute, v.Route)
	w.addInFront(v, proxy, upstream)
}

func (w *walk) checkRoute(hop locate.Hop, upstream locate.Target) {
	r, u := hop.Route, hop.Upstream
	sends := fmt.Sprintf("%s %s %s to %s", hop.Proxy, show.Either(r.Remembered, "last sent", "sends"), r.URL(), u)
	switch {
	case r.Gone && w.isServing():
		clause := fmt.Sprintf("%s no longer has a route for %s", hop.Proxy, show.ID(r.Host))
		w.addBeyond(impact.Proxy, observation{
			stage: impact.Proxy, state: Broken, hop: diagnosis.ProxyHop, target: hop.Proxy, text: clause, clause: phrase.Whole(clause), route: r.Host,
			brief: phrase.Clause{Subject: hop.Proxy.Name(), Predicate: "no longer has a route for it", OfSeveral: "no longer has routes for them"},
			rows:  []diagnosis.Row{{Label: diagnosis.RouteRow, Text: fmt.Sprintf("it used to lead to %s", u)}}, next: judge.RuleOf("ROUTE_GONE").Remedy.Advice,
		}, r.Remembered)
	case r.Gone: // a container takes its labels with it
		clause := phrase.Whole(fmt.Sprintf("%s used to send %s to %s", hop.Proxy, r.URL(), u))
		w.add(observation{stage: impact.Proxy, state: Suspect, clause: clause})
	case r.Action == routes.Serve:
	case len(r.Upstreams) > 1:
		w.checkEachUpstream(hop)
	case w.checkWayOut(hop), w.checkUpstream(hop, upstream), w.checkRemovedUpstream(hop):
	case r.Action == routes.Unknown:
		w.addf(impact.Proxy, Unknown, "%s has a rule for %s, but its upstream was not understood", hop.Proxy, r.URL())
	case hop.Next == nil:
		row := diagnosis.Row{Label: diagnosis.RouteRow, Text: fmt.Sprintf("%s → %s", hop.Proxy, u)}
		switch w.checkDevice(deviceUse{u.Address(), u.Host, u.Port, impact.Proxy, row, false}) {
		case OK:
			w.addf(impact.Proxy, OK, "%s, which answers", sends)
		case Unknown:
			w.add(observation{stage: impact.Proxy, state: Unknown, text: sends + ", which is no known guest or container", part: "upstream " + u.String()})
		}
	case hop.Next.HasLeft(u):
		o := usesOldAddress(hop.Proxy, "still sends requests to", hop.Next, u.Address())
		o.stage, o.state = impact.Proxy, show.Either(r.Remembered, Suspect, Broken)
		o.text, o.detail = fmt.Sprintf("%s, but %s has moved to %s", sends, hop.Next.Who, hop.Next.Addresses[0]), ""
		uses := " proxy uses an address that " + hop.Next.Who + " no longer has"
		o.brief, o.route = phrase.Clause{Predicate: "its" + uses, OfSeveral: "their" + uses}, u.Host
		o.rows = slices.Insert(o.rows, 0, diagnosis.Row{Label: diagnosis.RouteRow, Text: fmt.Sprintf("%s → %s", hop.Proxy, u)})
		o.next = "Correct the upstream in the proxy, or give " + hop.Next.Who + " its old address."
		w.add(o)
	default:
		w.addf(impact.Proxy, show.Either(r.Remembered, Unknown, OK), "%s%s", sends, show.If(r.Exceptions, "; other rules take some requests"))
	}
}

// isServing reports whether the target's machine and service run.
func (w *walk) isServing() bool {
	return w.target.Machine.State == services.Running && !w.has(impact.Service, Broken)
}

// endsUnknown reports whether a route was found, but not what is behind it.
func endsUnknown(t locate.Target) bool {
	return slices.ContainsFunc(t.Via, func(hop locate.Hop) bool { return hop.Next == nil && hop.Route.Action != routes.Serve })
}
