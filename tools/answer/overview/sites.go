package overview

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"pvelens/tools/collect/sites"
	"pvelens/tools/model"
	"pvelens/tools/model/services"
	"pvelens/tools/model/topology"
	"pvelens/tools/model/uptime"
	"pvelens/tools/parse/routes"
	"pvelens/tools/show"
)

// A hop is a route with the items at its ends. One that the profile lists has no proxy.
type hop struct {
	routes.Route
	proxy, login  topology.ID
	loginEvidence string
	upstreams     []topology.ID
	isStopped     bool
}

// siteName is the same for HTTP and HTTPS.
func siteName(site routes.Site) string {
	_, name, _ := strings.Cut(site.URL(), "://")
	return name
}

var siteStates = map[uptime.State]topology.State{
	uptime.Up: topology.Up, uptime.Reachable: topology.Up, uptime.Down: topology.Down, uptime.NeverUp: topology.Down, uptime.Off: topology.Stopped,
}

func (b *builder) addSites() {
	hops := b.hopsOf(services.Host{Routes: sites.Listed(b.session, b.hosts)})
	for _, h := range b.hosts {
		hops = append(hops, b.hopsOf(h)...)
	}
	show.Sort(hops, func(x, y hop) int { return cmp.Or(cmp.Compare(x.Path, y.Path), cmp.Compare(y.Scheme, x.Scheme)) })
	named, wildcards := show.Only(hops, hop.IsNamed), show.Only(hops, func(h hop) bool { return !h.IsNamed() })
	probed := model.Index(b.scan.Sites, func(row *uptime.Row) string { return row.URL })
	byHost := maps.Collect(show.Groups(named, func(h hop) string { return h.Host }))
	for _, own := range show.Groups(named, func(h hop) string { return siteName(h.Site) }) {
		own = withInnerHops(own, byHost[own[0].Host])
		if running := show.Only(own, func(h hop) bool { return !h.isStopped }); running != nil {
			own = running
		}
		if site, row := b.addSite(own, wildcards), probed[own[0].URL()]; site != nil && row != nil {
			site.Condition = model.ConditionOf(row.Shown().Text())
			site.State = show.Either(row.Degraded, topology.Degraded, siteStates[row.State])
		}
	}
	// A web server that takes any name is the front of what it forwards to.
	for _, h := range wildcards {
		if len(h.upstreams) == 0 || slices.ContainsFunc(named, func(other hop) bool { return other.proxy == h.proxy }) {
			continue
		}
		for _, upstream := range h.upstreams {
			isOnly := len(h.upstreams) == 1 && h.Site == h.Root() && b.services[h.proxy] != nil
			b.need(topology.Dependency{Client: h.proxy, Server: upstream, Role: topology.Upstream, Source: topology.Configured, Required: isOnly})
		}
	}
}

// withInnerHops adds the further proxies that have a site's name at another port, or its path as a part of theirs.
func withInnerHops(own, ofHost []hop) []hop {
	for i := 0; i < len(own); i++ {
		for _, proxy := range own[i].upstreams {
			isIts := func(h hop) bool { return h.proxy == proxy && !h.Tunnel }
			if slices.ContainsFunc(own, isIts) {
				continue
			}
			inner := show.Only(ofHost, isIts)
			for _, r := range routes.Match(show.Each(inner, func(h hop) routes.Route { return h.Route }), routes.Site{Host: own[0].Host, Path: own[0].Path}) {
				own = append(own, show.Only(inner, func(h hop) bool { return h.Site == r.Site })...)
			}
		}
	}
	return own
}

func (b *builder) sites() []*topology.Item {
	return show.Only(b.items, func(item *topology.Item) bool { return item.Kind == topology.Site })
}

func (b *builder) hopsOf(host services.Host) []hop {
	logins := host.LoginServers()
	return show.Each(host.Routes, func(r routes.Route) hop {
		h := hop{Route: r, proxy: b.serviceOrMachine(host.Subject, r.Proxy), isStopped: host.State == services.Stopped}
		accountFor := func(server topology.ID, role topology.Role) {
			b.routed[link{h.proxy, server, role}], b.routed[link{topology.ID(host.Subject), server, role}] = true, true
		}
		for _, u := range r.Upstreams {
			id := b.serviceOrMachine(u.Subject, u.Unit)
			if id == "" && u.Address().IsGlobalUnicast() {
				id = b.deviceAt(u.Address()).ID
			}
			if b.byID[id] != nil {
				h.upstreams = append(h.upstreams, id)
				accountFor(id, topology.Peer)
			}
		}
		if login, evidence := host.LoginOf(r, logins); login != nil {
			h.login, h.loginEvidence = serviceID(host.Subject, login.Unit), evidence
			accountFor(h.login, topology.Login)
		}
		return h
	})
}

// ends returns the first proxies that requests pass, and the servers behind the last.
func ends(hops []hop) (entrances, servers []topology.ID) {
	for _, h := range hops {
		isInner := slices.ContainsFunc(hops, func(outer hop) bool { return outer.proxy != "" && slices.Contains(outer.upstreams, h.proxy) })
		if h.proxy != "" && !isInner && !slices.Contains(entrances, h.proxy) {
			entrances = append(entrances, h.proxy)
		}
		for _, id := range h.upstreams {
			if !slices.ContainsFunc(hops, func(inner hop) bool { return inner.proxy == id }) && !slices.Contains(servers, id) {
				servers = append(servers, id)
			}
		}
	}
	return entrances, servers
}

// addSite returns nil for a path that its site's server also has, and for a site that leads nowhere.
func (b *builder) addSite(hops, wildcards []hop) *topology.Item {
	first := hops[0]
	for i, h := range hops {
		if i > 0 && h.proxy == "" && h.Site == first.Site && len(h.upstreams) == 1 { // a second entry in the profile names the proxy
			hops[i].proxy, hops[i].upstreams = h.upstreams[0], nil
		}
	}
	entrances, servers := ends(hops)
	parent := hops[len(hops)-1].proxy
	if len(servers) == 1 {
		parent = servers[0]
	}
	if root := b.byID[topology.ID("site/"+siteName(first.Root()))]; parent == "" || root != nil && root.Parent == parent {
		return nil
	}
	name := siteName(first.Site)
	site := b.add(topology.Item{ID: topology.ID("site/" + name), Parent: parent, Kind: topology.Site, Name: name, Label: name, Link: first.URL()})
	need := func(server topology.ID, role topology.Role, detail string, required bool) {
		b.need(topology.Dependency{Client: site.ID, Server: server, Role: role, Source: topology.Configured, Detail: detail, Required: required})
	}
	for _, h := range hops {
		isOnlyWay := len(entrances) == 1 || !slices.Contains(entrances, h.proxy)
		b.need(topology.Dependency{
			Client: site.ID, Server: h.proxy, Role: topology.Proxy, Source: topology.Configured, Detail: show.If(h.Tunnel, "tunnel"), Required: true, Redundant: !isOnlyWay,
		})
		need(h.login, topology.Login, "going by "+h.loginEvidence, isOnlyWay)
	}
	for _, h := range hops {
		for _, outer := range wildcards {
			if slices.Contains(outer.upstreams, h.proxy) && routes.Match([]routes.Route{outer.Route}, routes.Site{Host: h.Host, Path: h.Path}) != nil {
				need(outer.proxy, topology.Proxy, "forwards "+outer.Host, false)
			}
		}
	}
	for _, server := range servers {
		b.need(topology.Dependency{
			Client: site.ID, Server: server, Role: topology.Upstream, Source: topology.Configured, Detail: "one of several", Required: true, Redundant: true,
		})
	}
	return site
}
