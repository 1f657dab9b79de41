package locate

import (
	"cmp"
	"slices"
	"strings"

	"pvelens/tools/collect/sites"
	"pvelens/tools/concurrent"
	"pvelens/tools/model"
	"pvelens/tools/model/services"
	"pvelens/tools/model/uptime"
	"pvelens/tools/parse/procfs"
	"pvelens/tools/parse/routes"
	"pvelens/tools/show"
	"pvelens/tools/userinput"
)

// A Hop is a proxy on the way to a target.
type Hop struct {
	Proxy Target
	Route routes.Route
	// Upstream is the one that was followed, and Next its machine. If Next is nil, the target is the
	// proxy itself.
	Upstream routes.Upstream
	Next     *Machine
}

// mostHops ends a loop of proxies.
const mostHops = 3

// routed returns what the routes for a URL or a host name lead to.
func (d *Directory) routed(text string) (found []Target) {
	request, ok := routes.ParseSite(text)
	if !ok {
		return nil
	}
	isForwarded := func(e sites.Entrance) bool { return e.Action == routes.Forward && !e.Gone }
	isSettled := func(e sites.Entrance) bool { return isForwarded(e) && e.IsNamed() && !e.Remembered }
	d.readRoutes(show.Only(d.machines, func(m *Machine) bool { return m.mayProxy() && !m.servesOnlyOthers(request) }))
	if !slices.ContainsFunc(sites.Find(d.Hosts(), request), isSettled) {
		d.readProxies()
	}
	if !slices.ContainsFunc(sites.Find(d.Hosts(), request), isForwarded) {
		// The proxy may be in a VM or on a Docker host that no scan has seen.
		d.readRoutes(show.Only(d.machines, func(m *Machine) bool { return m.State == services.Unknown && m.Remembered.Subject == "" }))
	}
	for _, e := range sites.Find(d.Hosts(), request) {
		found = appendDistinct(found, d.follow(d.Machine(e.Subject), e.Route, request, nil))
	}
	return found
}

func appendDistinct(found []Target, more ...Target) []Target {
	for _, t := range more {
		if !slices.ContainsFunc(found, func(other Target) bool { return other.Selector() == t.Selector() }) {
			found = append(found, t)
		}
	}
	return found
}

func (d *Directory) readProxies() { d.readRoutes(show.Only(d.machines, (*Machine).mayProxy)) }

func (m *Machine) mayProxy() bool {
	return sites.MayProxy(m.Host) || len(m.Remembered.Routes)+len(m.Remembered.Tunnels) > 0
}

// servesOnlyOthers reports whether reading a machine's proxies costs Perl starts, and the last scan
// saw no route there for a request's host.
func (m *Machine) servesOnlyOthers(request routes.Site) bool {
	hasContainers := slices.ContainsFunc(m.Remembered.Services, IsContainer)
	mayMatch := func(r routes.Route) bool {
		return r.Host == request.Host || !r.IsNamed() && len(routes.Match([]routes.Route{r}, request)) > 0
	}
	return (m.Kind == services.VM || m.Kind == services.LXC && hasContainers) && len(m.Remembered.Routes) > 0 &&
		!slices.ContainsFunc(slices.Concat(m.Remembered.Routes, m.Remembered.GoneRoutes), mayMatch)
}

// EnterProxiesOf enters the machines that the baseline knows to have a route to one.
func (d *Directory) EnterProxiesOf(m *Machine) {
	leadsThere := func(r routes.Route) bool {
		return slices.ContainsFunc(r.Upstreams, func(u routes.Upstream) bool { return u.Subject == m.Subject })
	}
	d.Enter(show.Only(d.machines, func(proxy *Machine) bool {
		return slices.ContainsFunc(proxy.Remembered.Routes, leadsThere) || len(proxy.Remembered.Tunnels) > 0 // which may lead to its proxy
	})...)
}

// ReadAllRoutes enters every machine, and reads its proxies and tunnels.
func (d *Directory) ReadAllRoutes() { d.readRoutes(d.machines) }

// ReadKnownTunnels does so only for the machines in which an earlier scan saw a tunnel.
func (d *Directory) ReadKnownTunnels() {
	d.readRoutes(show.Only(d.machines, func(m *Machine) bool { return len(m.Remembered.Tunnels) > 0 }))
}

// readRoutes enters the machines, and links all routes again.
func (d *Directory) readRoutes(machines []*Machine) {
	if d.enter(machines, true); d.scanned {
		return
	}
	concurrent.Parallel(machines, func(_ int, m *Machine) { m.Host, _ = sites.Read(d.s, m.Guest, m.Host) }) // Unread has the error
	remembered := show.Each(d.machines, func(m *Machine) services.Host { return m.Remembered })
	for i, h := range sites.Link(d.Hosts(), remembered, d.s.Profile.ProbeDomains) {
		d.machines[i].Host = h
	}
}

// Behind returns the path to one server of a site. ok is false if its front is no known machine.
func (d *Directory) Behind(site *uptime.Site, server *uptime.Endpoint) (t Target, ok bool) {
	front := site.Front
	m := d.Machine(front.Host.Subject)
	if m == nil {
		return t, false
	}
	d.readRoutes(show.Only(d.machines, func(other *Machine) bool { return other == m || other.Subject == server.Host.Subject }))
	if site.Delivery.Fails {
		return d.follow(d.Machine(site.Tunnel.Host.Subject), site.Delivery.Rule, site.Site, nil), true
	}
	if front.Service.Unit == "" { // nothing is known to listen there
		server = front
	}
	u, address := server.Upstream, server.Request.Address
	if u.Subject == "" && server.Host.Subject != "" { // no route leads to it
		u = routes.Upstream{Subject: server.Host.Subject, Unit: server.Service.Unit, Host: address.Addr().String(), Port: address.Port()}
		u.Internal, u.Direct = server.ListedAs != nil, server.ListedAs != nil
	}
	r := model.Find(slices.Concat(m.Routes, m.GoneRoutes), func(r routes.Route) bool { return r.Site == site.Site && r.Proxy == front.Service.Unit })
	switch {
	case r == nil && server == front:
		return d.behind(u)
	case r == nil:
		r = &routes.Route{Site: site.Site, Proxy: front.Service.Unit, Action: routes.Forward, Upstreams: []routes.Upstream{u}}
		r.Port = front.Request.Address.Port()
	case server == front, u.Subject == "":
		return d.follow(m, *r, site.Site, nil), true
	}
	return d.followTo(u, m, *r, site.Site, nil), true
}

func (d *Directory) follow(m *Machine, r routes.Route, request routes.Site, via []Hop) Target {
	var u routes.Upstream
	if len(r.Upstreams) > 0 {
		u = d.upstreamOf(m, r, max(0, slices.IndexFunc(r.Upstreams, func(u routes.Upstream) bool { return u.Subject != "" })))
	}
	return d.followTo(u, m, r, request, via)
}

func (d *Directory) followTo(u routes.Upstream, m *Machine, r routes.Route, request routes.Site, via []Hop) Target {
	hop := Hop{Proxy: serviceAt(m, r.Proxy, show.Either(r.Tunnel, 0, r.Port)), Route: r, Upstream: u}
	t := hop.Proxy
	if len(r.Upstreams) > 0 {
		if next, ok := d.behind(hop.Upstream); ok {
			t, hop.Next = next, next.Machine
		}
	}
	t.Via = append(via, hop)
	if hop.Next == nil || len(t.Via) == mostHops {
		return t
	}
	request.Host, request.Port = cmp.Or(r.OriginRequest.Host, request.Host), hop.Upstream.Port
	if s := Find(hop.Next.Services, u.Unit); s != nil && u.Internal && !u.Direct {
		request.Port = sites.PublishedPort(*s, u.Port)
	}
	known := slices.Concat(hop.Next.Routes, hop.Next.GoneRoutes)
	inner := routes.Match(show.Only(known, func(r routes.Route) bool { return r.Proxy == hop.Upstream.Unit }), request)
	if len(inner) == 1 && slices.ContainsFunc(inner[0].Upstreams, func(u routes.Upstream) bool { return u.Subject != "" }) {
		return d.follow(hop.Next, inner[0], request, t.Via)
	}
	return t
}

// Branch returns a hop as it leads to the i-th upstream of its route, and what is there unless Next is nil.
func (d *Directory) Branch(h Hop, i int) (Hop, Target) {
	h.Upstream = d.upstreamOf(h.Proxy.Machine, h.Route, i)
	server, _ := d.behind(h.Upstream)
	h.Next = server.Machine
	return h, server
}

// upstreamOf returns the i-th upstream of a route, after entering the machines that it may mean.
func (d *Directory) upstreamOf(proxy *Machine, r routes.Route, i int) routes.Upstream {
	u := r.Upstreams[i]
	var owners []*Machine
	if m := d.Machine(u.Subject); m != nil {
		d.readRoutes([]*Machine{m})
	}
	if u.Address().IsGlobalUnicast() && !u.Internal {
		owners = d.owners(u.Address())
		d.readRoutes(owners)
	}
	for _, linked := range proxy.Routes {
		if linked.Site == r.Site && linked.Proxy == r.Proxy && i < len(linked.Upstreams) {
			u = linked.Upstreams[i]
		}
	}
	if u.Subject == "" && len(owners) == 1 && !owners[0].Has(services.PortsPart) { // known by its MAC address, or from before it stopped
		u.Subject = owners[0].Subject
	}
	if current, former := d.Holders(u.Address()); u.Subject == "" && current == nil && former != nil {
		d.Enter(former)
		if len(OnPort(former, tcpPort(u.Port)).Services) > 0 {
			u.Subject, u.Proven = former.Subject, true
		}
	}
	return u
}

// behind returns the target of an upstream. One that has only a guest's name has a WebName.
func (d *Directory) behind(u routes.Upstream) (t Target, ok bool) {
	m := d.Machine(u.Subject)
	label := firstLabel(u.Host)
	if m == nil {
		if u.Address().IsValid() {
			return t, false
		}
		named, _ := d.machinesCalled(u.Host, label) // an ambiguous name stays unknown
		if len(named) != 1 {
			return t, false
		}
		d.Enter(named[0].Machine)
		t = meantFor(named[0].Machine, tcpPort(u.Port))
		t.WebName = u.Host
		return t, true
	}
	if u.Internal {
		return serviceAt(m, u.Unit, 0), true
	}
	t = meantFor(m, tcpPort(u.Port))
	if s := Find(m.Known(), u.Unit); s != nil && !t.hasServer() {
		t.Services = []services.Service{*s}
	}
	if slices.Contains(m.Addresses, u.Address()) {
		t.Address = u.Address()
	} else if strings.EqualFold(m.Name, label) || strings.EqualFold(m.Name, u.Host) {
		t.WebName = u.Host
	}
	return t, true
}

func tcpPort(number uint16) userinput.PortRef {
	return userinput.PortRef{Number: int(number), Protocol: string(procfs.TCP)}
}

// serviceAt returns a service with a port, unless it is a container that does not publish that port.
func serviceAt(m *Machine, unit string, port uint16) Target {
	s := Find(m.Known(), unit)
	if s == nil { // it had not run for long enough to be remembered
		name, isUnit := strings.CutSuffix(unit, ".service")
		s = &services.Service{Name: name, Unit: unit, Kind: show.Either(isUnit, services.Systemd, services.Docker), State: services.Unknown}
	}
	t := Target{Machine: m, Services: []services.Service{*s}, Port: tcpPort(port)}
	if port == 0 || IsContainer(*s) && !slices.ContainsFunc(s.Ports, t.Serves) {
		t.Port = userinput.PortRef{}
	}
	return t
}
