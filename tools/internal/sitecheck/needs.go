package sitecheck

import (
	"net/netip"
	"slices"

	"pvelens/tools/ask"
	"pvelens/tools/internal/deps"
	"pvelens/tools/internal/hop"
	"pvelens/tools/internal/procfs"
	"pvelens/tools/internal/routes"
	"pvelens/tools/internal/services"
	"pvelens/tools/internal/survey"
	"pvelens/tools/internal/uptime"
	"pvelens/tools/show"
)

// Needs returns the services without which an endpoint cannot answer, the nearest first.
func (p *Plan) Needs(e *uptime.Endpoint) []*uptime.Endpoint {
	found := []*uptime.Endpoint{e}
	for i := 0; i < len(found) && len(found) < mostOnPath; i++ {
		for _, next := range p.neededBy(found[i]) {
			isSame := func(other *uptime.Endpoint) bool {
				return other.Host == next.Host && other.Service.Unit == next.Service.Unit
			}
			if next.Host.Subject != "" && !slices.ContainsFunc(found, isSame) {
				next.Client = found[i]
				found = append(found, next)
			}
		}
	}
	return found[1:]
}

func (p *Plan) neededBy(e *uptime.Endpoint) (needed []*uptime.Endpoint) {
	if upstreams := p.behind(e); len(upstreams) > 0 || e.Service.Unit == "" {
		return upstreams
	}
	if e.Service.IsWebServer() && e.Service.Container == nil {
		if servers := p.applicationServers(e); len(servers) == 1 { // of several, the one for this site is not known
			needed = append(needed, &uptime.Endpoint{Host: e.Host, Service: servers[0]})
		}
	}
	if slices.ContainsFunc(e.Host.Routes, func(r routes.Route) bool { return r.Proxy == e.Service.Unit && r.Action != routes.Serve }) {
		return needed // its connections are those of other sites
	}
	graph, _ := ask.Once(p.s, p, func() (deps.Graph, error) { return deps.Collect(p.s, p.inv, p.all), nil })
	for _, d := range graph.Needs(e.Host.Subject, e.Service.Unit) {
		h := p.hosts[d.Server.Subject]
		if h == nil {
			continue
		}
		server := p.endpoint(h, d.Server.Unit, d.Port, "", "")
		if d.Address.IsValid() {
			server.Request.Address = netip.AddrPortFrom(d.Address, d.Port)
		}
		_, port := listenerOn(h, d.Server.Unit, d.Port)
		server.Closed = d.Port != 0 && (server.Closed || port.OnlyLoopback() && h != e.Host)
		// A web program usually outlives its other peers.
		if d.Basis == deps.Compose || d.Basis == deps.Connection && server.Service.IsBackend(services.Port{Number: d.Port}) {
			needed = append(needed, server)
		}
	}
	return needed
}

// applicationServers returns those that run or used to run beside a web server, or else those that are
// enabled. The baseline takes half a day to learn a service without a port.
func (p *Plan) applicationServers(e *uptime.Endpoint) []services.Service {
	isServer := func(s services.Service) bool { return s.Kind == e.Service.Kind && s.IsApplicationServer() }
	if known := show.Only(p.servicesOf(e.Host), isServer); len(known) > 0 {
		return known
	}
	enabled := show.Only(survey.WithInactive(p.s, p.inv, []services.Host{*e.Host})[0].Services, isServer)
	for i := range enabled {
		enabled[i].State = services.Stopped
	}
	return enabled
}

// Obstacle returns a clause about what certainly keeps a client from a server, or "".
func (p *Plan) Obstacle(client, server *uptime.Endpoint) string {
	address := server.Request.Address
	o := hop.Judge(p.s, p.inv, hop.Connection{
		Client: *client.Host, Unit: client.Service.Unit, Server: *server.Host, State: hop.Untested,
		Address: address.Addr(), Port: services.Port{Protocol: procfs.TCP, Number: address.Port()},
	}).Obstacle
	if o == nil || o.Doubtful {
		return ""
	}
	return o.Clause
}
