// Package sitecheck chooses the sites to probe, asks them without locking anyone out, and remembers
// what used to work. Package uptime judges the results.
package sitecheck

import (
	"cmp"
	"net/http"
	"net/netip"
	"regexp"
	"slices"
	"strings"
	"time"

	"pvelens/profiles"
	"pvelens/tools/collect/baseline"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/overtime"
	"pvelens/tools/collect/probes"
	"pvelens/tools/collect/sites"
	"pvelens/tools/model"
	"pvelens/tools/model/services"
	"pvelens/tools/model/tunnels"
	"pvelens/tools/model/uptime"
	"pvelens/tools/parse/probe"
	"pvelens/tools/parse/procfs"
	"pvelens/tools/parse/routes"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// A Plan holds the sites of some hosts. Making one connects to none of them. It looks a name up only if
// two proxies have it.
type Plan struct {
	// Sites includes those that others cover.
	Sites []*uptime.Site
	// Surplus counts the routes that were left out, by the subject of their machine.
	Surplus map[string]int
	// GuestsAreCutOff is set by a scan that knows why no probe may connect, so that this computer is not blamed.
	GuestsAreCutOff bool
	// LostRecords is set if [Plan.Ask] found all records of what used to work damaged.
	LostRecords bool

	s                 *session.Session
	inv               *inventory.Inventory
	all               []services.Host
	hosts, remembered map[string]*services.Host // by subject
	byURL             map[string]*uptime.Site
	listed            map[string]listing          // by host name
	tunnels           map[string]*tunnels.Passage // by host name
	wereTunnelled     []routes.Route              // in the baseline
	// known is the memory as it was when the plan was made, with subjects for places, and found what the plan would store in it.
	known *memory
	found map[*uptime.Site]knownSite
	added []sites.Entrance // since the last scan
	// withdrawn lists the URLs of known sites that their owner has removed, renamed or moved.
	withdrawn []string
	// retired and watchlist are set by a scan; see [Plan.Retired].
	retired   []string
	watchlist map[string]knownSite
	// restrained is set by [Plan.Restrain], and disksBusySince by a scan.
	restrained     map[*uptime.Endpoint]restraint
	disksBusySince map[string]time.Time
	// wasUnsaved is set if the memory could not be stored, so that [Plan.Ask] sent only handshakes.
	wasUnsaved bool
	// askedAt is when [Plan.Ask] began to probe, by the monotonic clock.
	askedAt time.Time
}

// MostSites limits the routes of one machine that become sites.
const MostSites = 500

// New reads the routes of the hosts, which should be all of the profile's. inv may be nil.
func New(s *session.Session, inv *inventory.Inventory, hosts []services.Host) *Plan {
	s = s.ForCheck().Isolated()
	reading := s.Isolated()
	reading.Ctx, s.Ctx = overtime.ForRoutes(s), overtime.ForProbes(s)
	remembered, _ := baseline.Known(s)
	hosts = sites.Survey(reading, inv, hosts, remembered)
	subject := func(h *services.Host) string { return h.Subject }
	p := &Plan{
		Surplus: map[string]int{},
		s:       s, inv: inv, all: hosts, byURL: map[string]*uptime.Site{}, listed: map[string]listing{},
		hosts: model.Index(hosts, subject), remembered: model.Index(remembered, subject),
		known: knownMemory(s), found: map[*uptime.Site]knownSite{},
	}
	for url, known := range p.known.Watchlist {
		p.known.Watchlist[url] = known.withMachines(p.subjectOf)
	}
	p.tunnels = tunnels.ByName(hosts)
	rules := p.tunnelRules()
	tunnelled := takeTunnelRoutes(hosts)
	p.wereTunnelled = takeTunnelRoutes(remembered)
	p.addDevices(services.FindLANContainers(hosts, remembered))
	p.addListed(sites.Listed(s, hosts))
	for i := range hosts {
		p.restoreLinks(&hosts[i])
	}
	missing := p.restoreRoutes()
	for i := range hosts {
		p.addRoutes(&hosts[i])
	}
	for i := range hosts {
		p.addPrograms(&hosts[i])
	}
	p.addMissing(show.Only(missing, func(k knownSite) bool { return k.Source != fromTunnel }))
	p.addTunnelSites(tunnelled)
	p.addMissing(show.Only(missing, func(k knownSite) bool { return k.Source == fromTunnel }))
	p.markTunnelled(rules)
	if s.Source != "" {
		p.assumeBaseline(p.known, http.StatusOK)
	}
	p.markWatched(p.known)
	p.markCovered()
	p.findApplications()
	show.Sort(p.Sites, func(a, b *uptime.Site) int {
		return cmp.Or(model.BoolInt(a.Front.Request.Name == "")-model.BoolInt(b.Front.Request.Name == ""), cmp.Compare(a.Label(), b.Label()))
	})
	p.nameSites()
	return p
}

// Distinct returns the sites that no other covers.
func (p *Plan) Distinct() []*uptime.Site {
	return show.Only(p.Sites, func(s *uptime.Site) bool { return !s.Covered })
}

// add keeps one site for each URL.
func (p *Plan) add(site *uptime.Site, found knownSite) {
	found.Machine, found.Who = site.Front.Addressee().Subject, site.Front.Addressee().Who
	p.found[site] = found
	switch earlier := p.byURL[site.URL()]; {
	case earlier == nil:
		p.byURL[site.URL()], p.Sites = site, append(p.Sites, site)
	case p.prefers(site, earlier):
		*earlier, p.found[earlier] = *site, found
	}
}

type socket struct {
	subject string
	port    uint16
}

func socketOf(e *uptime.Endpoint) socket {
	return socket{e.Addressee().Subject, e.Request.Address.Port()}
}

// markCovered finds the sites that are only a part of another's path.
func (p *Plan) markCovered() {
	type visit struct {
		socket
		name string
	}
	used := map[visit]bool{}
	for _, site := range p.Sites {
		if r := site.Front.Request; r.Name != "" || r.Listed && r.IsWeb() {
			used[visit{socket: socketOf(site.Front)}] = true
		}
		for _, u := range site.Upstreams {
			if socketOf(u) != socketOf(site.Front) && !site.Front.IsOff() {
				used[visit{socket: socketOf(u)}], used[visit{socketOf(u), u.Request.Name}] = true, true
			}
		}
	}
	for _, site := range p.Sites {
		site.Covered = !site.Front.Request.Listed && used[visit{socketOf(site.Front), site.Front.Request.Name}]
	}
}

// findApplications follows the sites that pass several proxies to their ends.
func (p *Plan) findApplications() {
	for _, site := range p.Sites {
		first := show.Each(site.Upstreams, func(e *uptime.Endpoint) routes.Upstream { return e.Upstream })
		ends := services.Applications(routes.Route{Site: site.Site, Upstreams: first}, func(subject string) *services.Host { return p.hosts[subject] })
		if !slices.Equal(ends, first) {
			site.Applications = show.Each(ends, func(u routes.Upstream) *uptime.Endpoint { return p.upstream(u, site.Host) })
		}
	}
}

// addRoutes puts the watched sites first, so that new ones cannot displace them.
func (p *Plan) addRoutes(h *services.Host) {
	named := show.Only(h.Routes, routes.Route.IsNamed)
	if len(named) > MostSites {
		isNew := func(r routes.Route) int { return model.BoolInt(!p.known.Watchlist[r.URL()].Watched) }
		show.Sort(named, func(a, b routes.Route) int { return isNew(a) - isNew(b) })
		p.Surplus[h.Subject], named = len(named)-MostSites, named[:MostSites]
	}
	for _, r := range named {
		p.addRoute(h, r)
	}
}

// addRoute leaves out a path that has no service of its own.
func (p *Plan) addRoute(h *services.Host, r routes.Route) {
	site := &uptime.Site{Site: r.Site, Front: p.endpoint(h, r.Proxy, r.Port, r.Scheme, r.Host), Discarded: r.Conflict != nil}
	found := knownSite{Source: fromRoute, Route: r, Partial: h.Unread[services.RoutesPart] != "" && !r.Remembered}
	if front := site.Front; belongsToAnother(front) {
		front.Skip, front.Closed = "its proxy does not publish that port", true
		if front.Service.State == services.Running {
			front.Request.Address = netip.AddrPort{} // so it does not cover the other service
		}
	}
	if r.Path == "/" {
		site.Upstreams = p.behind(site.Front)
		p.add(site, found)
		return
	}
	atRoot := p.behind(site.Front)
	for _, u := range r.Upstreams {
		isSame := func(e *uptime.Endpoint) bool { return e.Host.Subject == u.Subject && e.Service.Unit == u.Unit }
		if u.Unit != "" && !slices.ContainsFunc(atRoot, isSame) {
			site.Upstreams = append(site.Upstreams, p.upstream(u, r.Host))
		}
	}
	if len(site.Upstreams) > 0 {
		site.Front.Path, site.Front.Limit = r.Path, "no path is ever requested"
		p.add(site, found)
	}
}

// belongsToAnother reports whether the number of a container's port leads to another service on its machine.
func belongsToAnother(e *uptime.Endpoint) bool {
	c := e.Service.Container
	if c == nil || c.HostNetwork || strings.HasPrefix(c.NetworkMode, "container:") || ownAddressOf(e).IsValid() {
		return false
	}
	holder, port := listenerOn(e.Host, e.Service.Unit, e.Request.Address.Port())
	return port.Number != 0 && holder.Unit != e.Service.Unit && (holder.Container != nil || !holder.IsPortProxy())
}

// temporaryName matches the name that Compose gives a container while it replaces another.
var temporaryName = regexp.MustCompile(`^[0-9a-f]{12}_`)

// addPrograms adds the known web programs at the host's own address.
func (p *Plan) addPrograms(h *services.Host) {
	for _, s := range p.servicesOf(h) {
		if temporaryName.MatchString(s.Unit) {
			continue
		}
		ports := s.Ports
		if earlier := p.recalled(h, s.Unit); earlier != nil {
			ports = slices.Concat(ports, earlier.Ports)
		}
		for _, port := range ports {
			secure, isWeb := s.ServesWeb(port)
			if r := model.Find(h.Routes, func(r routes.Route) bool { return r.Proxy == s.Unit && r.Port == port.Number }); r != nil {
				secure, isWeb = r.Scheme == routes.HTTPS, true
			} else if slices.ContainsFunc(h.Routes, func(r routes.Route) bool { return r.Proxy == s.Unit }) && port.Number == routes.HTTP.Port() {
				continue // it only redirects
			}
			if !isWeb || port.Protocol != procfs.TCP || port.OnlyLoopback() || port.Ephemeral {
				continue
			}
			scheme := show.Either(secure, routes.HTTPS, routes.HTTP)
			front := p.endpoint(h, s.Unit, port.Number, scheme, "")
			if slices.ContainsFunc(routesOf(front), func(r routes.Route) bool { return r.Port == port.Number && r.Host != "*" && r.Host != "localhost" }) {
				front.Limit = "a request without a name could reach any of its sites"
			}
			if address := front.Request.Address; address.IsValid() {
				host := address.String()[:strings.LastIndexByte(address.String(), ':')]
				at := routes.Site{Scheme: scheme, Host: host, Port: port.Number, Path: "/"}
				p.add(&uptime.Site{Site: at, Front: front, Upstreams: p.behind(front)}, knownSite{Source: fromProgram, Route: routes.Route{Site: at, Proxy: s.Unit}})
			}
		}
	}
}

// behind returns the upstreams that a request for / reaches through an endpoint.
func (p *Plan) behind(e *uptime.Endpoint) (upstreams []*uptime.Endpoint) {
	for _, r := range rootRoutes(e) {
		upstreams = show.Each(r.Upstreams, func(u routes.Upstream) *uptime.Endpoint { return p.upstream(u, e.Request.Name) })
	}
	return p.orListed(e, upstreams)
}

func rootRoutes(e *uptime.Endpoint) []routes.Route {
	request := routes.Site{Host: cmp.Or(e.Request.Name, e.Request.Address.Addr().String()), Port: e.Request.Address.Port(), Path: "/"}
	var candidates []routes.Route
	for i := range e.Host.Routes { // copying them all for each site would dominate a large scan
		if r := &e.Host.Routes[i]; r.Proxy == e.Service.Unit && (r.Host == request.Host || strings.Contains(r.Host, "*")) {
			candidates = append(candidates, *r)
		}
	}
	return routes.Match(candidates, request)
}

// publishedAs returns the port at which a machine publishes that of a running container, or 0.
func publishedAs(s services.Service, inner uint16) uint16 {
	for _, p := range model.ValueOr(s.Container, model.Container{}).Ports {
		if s.State == services.Running && p.Protocol == string(procfs.TCP) && p.ContainerPort == int(inner) && p.HostPort != 0 {
			return uint16(p.HostPort)
		}
	}
	return 0
}

func routesOf(e *uptime.Endpoint) []routes.Route {
	return show.Only(e.Host.Routes, func(r routes.Route) bool { return r.Proxy == e.Service.Unit })
}

func (p *Plan) upstream(u routes.Upstream, name string) *uptime.Endpoint {
	h := p.hosts[u.Subject]
	if h == nil {
		e := &uptime.Endpoint{
			Host: &services.Host{}, Service: services.Service{Name: u.String()}, Skip: show.ID(u.Host) + " is no known machine",
			Request: probe.Request{Address: netip.AddrPortFrom(u.Address(), u.Port), Name: name}, Upstream: u,
		}
		if slices.ContainsFunc(p.s.Profile.Devices, func(d profiles.Device) bool { return d.Address.Addr() == u.Address() }) {
			e.Skip = "it is a device, of which only the listed entries are asked"
		}
		if e.Removed = p.isDeleted(u.Subject); e.Removed {
			e.Host.Who = show.ID(strings.Replace(u.Subject, "guest/", "guest ", 1))
		}
		return e
	}
	var published uint16
	if u.Internal && !u.Direct {
		published = publishedAs(p.service(h, u.Unit), u.Port)
	}
	e := p.endpoint(h, u.Unit, cmp.Or(published, u.Port), u.Scheme, name)
	e.Upstream = u
	switch address := u.Address(); {
	case published != 0 && u.Scheme != "" && !e.Closed:
	case u.Internal:
		e.Service, e.Skip = p.service(h, u.Unit), "it is inside a Docker network"
		if u.Direct {
			e.Skip = unverifiable(address)
		} else if c := e.Service.Container; c != nil && c.HostNetwork {
			e.Skip = "its route names a container instead of an address"
		}
		e.Closed = e.Service.State != services.Running && h.Has(services.ContainersPart)
		e.Request.Address = netip.AddrPort{}
	case u.Scheme == "":
		e.Skip = "it does not speak HTTP"
	case address.IsGlobalUnicast():
		e.Request.Address = netip.AddrPortFrom(address, u.Port)
		if h.Has(services.PortsPart) && !slices.Contains(h.Addresses, address) {
			e.Skip, e.Closed = "its machine no longer has that address", true
		} else if _, port := listenerOn(h, u.Unit, u.Port); port.OnlyLoopback() {
			e.Closed = true
		}
	}
	return e
}

// endpoint describes a port of a service. unit may be "".
func (p *Plan) endpoint(h *services.Host, unit string, number uint16, scheme routes.Scheme, name string) *uptime.Endpoint {
	holder, port := listenerOn(h, unit, number)
	if earlier := p.remembered[h.Subject]; unit == "" && earlier != nil && holder.Unit == "" {
		former, _ := listenerOn(earlier, "", number)
		unit = former.Unit
	}
	if _, err := netip.ParseAddr(name); err == nil {
		name = ""
	}
	e := &uptime.Endpoint{
		Host: h, Service: p.service(h, cmp.Or(unit, holder.Unit)), Closed: port.Number == 0 && h.Has(services.PortsPart),
		Request: probe.Request{Machine: h.Subject, Address: netip.AddrPortFrom(p.addressOf(h, port), number), Name: name, TLS: scheme == routes.HTTPS},
	}
	e.Removed = e.Service.State == services.Stopped && unitIn(h, e.Service.Unit) == nil
	e.Forwards = slices.ContainsFunc(rootRoutes(e), func(r routes.Route) bool { return r.Action != routes.Serve })
	switch {
	case h.State != services.Running:
		e.Skip = h.Who + " is not known to run"
	case ownAddressOf(e).IsValid():
		leaveAtOwnAddress(e)
	case port.Activated:
		e.Skip, e.Limit = onDemand, onDemand
	case port.OnlyLoopback():
		e.Skip = "it listens only on loopback"
	case holder.IsBackend(services.Port{Protocol: procfs.TCP, Number: number, Published: port.Published}), holder.IsOneOf("sshd", "dropbear"):
		e.Skip = "it does not speak HTTP"
	}
	return e
}

// listenerOn returns the service that has a TCP port, preferably the unit, or zero values.
func listenerOn(h *services.Host, unit string, number uint16) (holder services.Service, port services.Port) {
	for _, s := range h.Services {
		for _, own := range s.Ports {
			if own.Protocol == procfs.TCP && own.Number == number && (port.Number == 0 || s.Unit == unit) {
				holder, port = s, own
			}
		}
	}
	return holder, port
}

// addressOf returns the first of a host's addresses at which a port listens, preferably a permitted one.
func (p *Plan) addressOf(h *services.Host, port services.Port) netip.Addr {
	own := h.Addresses
	if earlier := p.remembered[h.Subject]; len(own) == 0 && earlier != nil {
		own = earlier.Addresses
	}
	if h.Kind == services.DockerHost && h.State == services.Running {
		own = slices.Concat(probes.FindAddresses(p.s, p.inv, h.Subject), own)
	}
	bound := show.Only(own, func(a netip.Addr) bool {
		return port.Number == 0 || slices.ContainsFunc(port.Addresses, func(b netip.Addr) bool { return b == a || b.IsUnspecified() && (b.Is6() || a.Is4()) })
	})
	permitted := show.Only(bound, func(a netip.Addr) bool {
		return slices.ContainsFunc(p.s.Profile.PermittedNetworks, func(n netip.Prefix) bool { return n.Contains(a) })
	})
	return cmp.Or(slices.Concat(permitted, bound)...)
}

func unitIn(h *services.Host, unit string) *services.Service {
	return model.Find(h.Services, func(s services.Service) bool { return s.Unit == unit })
}

func (p *Plan) recalled(h *services.Host, unit string) *services.Service {
	return unitIn(cmp.Or(p.remembered[h.Subject], &services.Host{}), unit)
}

// servicesOf includes those that only the baseline knows.
func (p *Plan) servicesOf(h *services.Host) []services.Service {
	earlier := cmp.Or(p.remembered[h.Subject], &services.Host{}).Services
	return slices.Concat(h.Services, show.Only(earlier, func(s services.Service) bool { return unitIn(h, s.Unit) == nil }))
}

// service counts a container that was removed as stopped.
func (p *Plan) service(h *services.Host, unit string) services.Service {
	if s := unitIn(h, unit); s != nil {
		return *s
	}
	name, isUnit := strings.CutSuffix(unit, ".service")
	kind := show.Either(isUnit || unit == "", services.Systemd, services.Docker)
	s := model.ValueOr(p.recalled(h, unit), services.Service{Name: name, Unit: unit, Kind: kind, State: services.Unknown})
	if slices.Contains(h.Runtimes, s.Runtime()) && h.Has(services.ContainersPart) {
		s.State = services.Stopped
	}
	return s
}
