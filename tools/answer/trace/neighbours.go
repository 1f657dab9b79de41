package trace

import (
	"slices"

	"pvelens/tools/collect/deps"
	"pvelens/tools/collect/locate"
	"pvelens/tools/model/services"
	"pvelens/tools/parse/routes"
	"pvelens/tools/show"
)

// defaultNetworks resolve no names.
var defaultNetworks = []string{"bridge", "podman", "host", "none"}

// publicNetworks returns the networks of a machine that hold containers which have nothing to do with
// each other: the default ones, and those of its proxies.
func publicNetworks(m *locate.Machine) []string {
	public := slices.Clone(defaultNetworks)
	for _, s := range m.Services {
		if slices.ContainsFunc(m.Routes, func(r routes.Route) bool { return r.Proxy == s.Unit && r.IsNamed() && r.Action == routes.Forward }) {
			public = append(public, networksOf(m.NetworkOwner(s))...)
		}
	}
	return public
}

// crowdedNetworks returns those that join more than two stacks. Many owners attach every stack to one network.
func crowdedNetworks(m *locate.Machine) (crowded []string) {
	const mostStacks = 2
	stacks := map[string][]string{}
	for _, s := range m.Services {
		if s.Container == nil || s.Container.Project == "" {
			continue
		}
		for _, network := range networksOf(s) {
			stacks[network] = show.AppendOnce(stacks[network], s.Container.Project)
			if len(stacks[network]) > mostStacks {
				crowded = show.AppendOnce(crowded, network)
			}
		}
	}
	return crowded
}

// storesDataForOthers reports whether a container is a database or the like, and its stack has no application that it could be for.
func storesDataForOthers(m *locate.Machine, s services.Service) bool {
	store := locate.Target{Machine: m, Services: []services.Service{s}}
	isOwnApplication := func(other services.Service) bool {
		return store.HasInProject(other) && !other.IsBackend(services.Port{})
	}
	return store.StoresData() && !slices.ContainsFunc(m.Services, isOwnApplication)
}

func shareNetwork(a, b services.Service, public []string) bool {
	return a.UsesNetworkOf(b) || b.UsesNetworkOf(a) || slices.ContainsFunc(networksOf(a), func(name string) bool {
		return !slices.Contains(public, name) && slices.Contains(networksOf(b), name)
	})
}

// isOfNeighbour reports whether a share or a connection probably serves another application than the target.
func (w *walk) isOfNeighbour(d deps.Dependency) bool {
	m, own := w.target.Machine, w.target.Services
	if d.MountPoint != "" {
		return len(own) > 0 && !slices.ContainsFunc(m.Known(), func(s services.Service) bool {
			return (locate.Find(own, s.Unit) != nil || w.target.HasInProject(s)) && s.MayUse(d.MountPoint)
		})
	}
	if d.Basis != deps.Connection || len(own) == 0 {
		return false
	}
	if d.Internal { // the target may be a proxy, and this the upstream of another site
		return len(w.target.Via) > 0 && slices.ContainsFunc(m.Routes, func(r routes.Route) bool {
			leadsThere := slices.ContainsFunc(r.Upstreams, func(u routes.Upstream) bool { return u.Subject == m.Subject && u.Unit == d.Server.Unit })
			return r.Proxy == d.Client.Unit && r.Host != w.target.Via[0].Route.Host && leadsThere
		})
	}
	// The tables of a container show even its closed connections, so those would have its name.
	isUnread := func(s services.Service) bool {
		return s.Container == nil || s.Container.HostNetwork || s.State == services.Running && s.Sockets == nil
	}
	isStranger := func(s services.Service) bool {
		return s.Container != nil && locate.Find(own, s.Unit) == nil && !w.target.HasInProject(s)
	}
	return d.Client.Unit == "" && !slices.ContainsFunc(own, isUnread) && slices.ContainsFunc(m.Services, isStranger)
}

// servesOtherSite reports whether a container has sites, and none under the name that was asked for.
func (w *walk) servesOtherSite(s services.Service) bool {
	sites := w.target.Machine.Sites[s.Unit]
	return len(sites) > 0 && len(w.target.Via) > 0 && !slices.ContainsFunc(sites, func(site services.Site) bool {
		return site.Host == w.target.Via[0].Route.Host
	})
}
