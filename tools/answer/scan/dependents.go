package scan

import (
	"slices"
	"strings"
	"sync"

	"pvelens/tools/collect/baseline"
	"pvelens/tools/collect/deps"
	"pvelens/tools/diagnosis"
	"pvelens/tools/judge"
	"pvelens/tools/model"
	"pvelens/tools/model/impact"
	"pvelens/tools/model/services"
	"pvelens/tools/parse/routes"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// A use is a site's or a client's need for a service.
type use struct {
	by string // as people read it
	// unit and port are zero if they are not known.
	unit string
	port uint16
	// local is set for a client on the same machine.
	local bool
}

// A server is a machine with what it used to run, and the sites that lead to it.
type server struct {
	*services.Host
	remembered []services.Service
	routes     []routes.Route // from the baseline, because a stopped proxy shows none
	sites      []use
}

// nameDependents sets [judge.Finding.NeededBy].
func (r *runner) nameDependents() {
	quiet, hosts := r.base.Session.ForCheck().Isolated(), r.result.Hosts
	collect := sync.OnceValue(func() map[string]*server { return serversOf(quiet, hosts) })
	observed := sync.OnceValue(func() deps.Graph { return deps.Collect(quiet, nil, hosts) })
	withResolvers := sync.OnceValue(func() deps.Graph { return deps.Collect(quiet, r.result.Inv, hosts) }) // costs a round trip
	for i, f := range r.result.Findings {
		rule := judge.RuleOf(f.Code)
		cutsConnections := rule.Path.Scope == impact.Connections && rule.Path.Effect == impact.Breaks
		if f.Severity == judge.Info || rule.Path.At == impact.Node && rule.Path.Scope != impact.Unit || rule.Predicate == "" && !cutsConnections {
			continue
		}
		servers := collect()
		s := servers[model.MachineOf(f.Subject)]
		if s == nil {
			continue
		}
		graph := show.Either(s.mayServeDNS(), withResolvers, observed)()
		uses := slices.Clip(s.sites)
		dependencies := graph.NeededBy(s.Subject, "")
		if rule.Path.Scope == impact.Unit {
			dependencies = append(dependencies, graph.NeededBy(s.Subject, f.Key)...)
		}
		for _, d := range dependencies {
			link := diagnosis.Link{
				Dependency: d, Among: graph.Needs(d.Client.Subject, d.Client.Unit), Of: diagnosis.Itself,
				StoresData: services.Service{Name: d.Server.Service}.IsBackend(services.Port{Number: d.Port}),
			}
			if client := servers[d.Client.Subject]; link.Grade() >= diagnosis.Marginal && client != nil && client.State == services.Running {
				uses = append(uses, use{d.Client.String(), d.Server.Unit, d.Port, client == s})
			}
		}
		if rule.Path.At == impact.Proxy {
			uses = s.sitesSentTo(f.Key)
		}
		var names []string
		for _, u := range uses {
			if s.interrupts(f, u) {
				names = show.AppendOnce(names, u.by)
			}
		}
		r.result.Findings[i].NeededBy = show.Few(names)
	}
}

func serversOf(session *session.Session, hosts []services.Host) map[string]*server {
	remembered, _ := baseline.Known(session)
	servers := map[string]*server{}
	for i, h := range hosts {
		servers[h.Subject] = &server{Host: &hosts[i]}
	}
	for _, h := range remembered {
		proxy := servers[h.Subject]
		if proxy == nil {
			continue
		}
		proxy.remembered, proxy.routes = h.Services, h.Routes
		for _, route := range show.Only(h.Routes, routes.Route.IsNamed) {
			proxy.sites = append(proxy.sites, use{by: route.Host, unit: route.Proxy, port: route.Port})
			if len(route.Upstreams) != 1 || proxy.State != services.Running { // one of several can be spared
				continue
			}
			u := route.Upstreams[0]
			if s := servers[u.Subject]; s != nil {
				s.sites = append(s.sites, use{route.Host, u.Unit, show.Either(u.Internal, 0, u.Port), s == proxy})
			}
		}
	}
	return servers
}

func (s *server) mayServeDNS() bool {
	const dns = 53
	return s.State != services.Running || slices.ContainsFunc(slices.Concat(s.Services, s.remembered), func(c services.Service) bool {
		return slices.ContainsFunc(c.Ports, func(p services.Port) bool { return p.Number == dns && !p.OnlyLoopback() })
	})
}

func (s *server) sitesSentTo(address string) (uses []use) {
	for _, route := range s.routes {
		if route.IsNamed() && len(route.Upstreams) == 1 && route.Upstreams[0].Host == address {
			uses = append(uses, use{by: route.Host})
		}
	}
	return uses
}

// interrupts reports whether a finding about the server keeps it from being used.
func (s *server) interrupts(f judge.Finding, u use) bool {
	path := judge.RuleOf(f.Code).Path
	switch {
	case f.BlocksPort(u.port):
		return !u.local
	case path.Scope == impact.Connections:
		return path.At == impact.Proxy
	case path.Scope != impact.Unit:
		return true
	}
	failed := services.Service{Name: strings.TrimSuffix(f.Key, ".service"), Unit: f.Key}
	isUsed := func(c services.Service) bool { return c.Unit == u.unit }
	used := model.ValueOr(model.Find(slices.Concat(s.Services, s.remembered), isUsed), services.Service{})
	running := show.Only(s.Services, func(c services.Service) bool { return c.State == services.Running })
	isServed := slices.ContainsFunc(running, func(c services.Service) bool {
		return u.port == 0 && isUsed(c) ||
			slices.ContainsFunc(c.Ports, func(p services.Port) bool { return p.Number == u.port && (u.local || !p.OnlyLoopback()) })
	})
	switch {
	case failed.Name == strings.TrimSuffix(u.unit, ".service"):
		return !isServed || path.NeverIntended && slices.ContainsFunc(running, isUsed)
	case used.InRootDocker():
		return !isServed && failed.Name == string(services.Docker)
	}
	// A web server reaches its application through a Unix socket, which no scan sees.
	return used.IsWebServer() && failed.IsApplicationServer() && !slices.ContainsFunc(running, services.Service.IsApplicationServer) &&
		!slices.ContainsFunc(s.routes, func(r routes.Route) bool { return r.Host == u.by && r.Action == routes.Forward })
}
