package sites

import (
	"slices"
	"strings"

	"pvelens/tools/model"
	"pvelens/tools/model/imagetags"
	"pvelens/tools/model/services"
	"pvelens/tools/parse"
	"pvelens/tools/parse/procfs"
	"pvelens/tools/parse/routes"
	"pvelens/tools/show"
)

// A machine resolves what has a meaning only inside a proxy's own host: loopback, and the names,
// addresses and ports of containers.
type machine struct {
	services.Host
	daemon routes.Root
	docker []routes.Container
	byName map[string][]services.Service // also by address
	// sharers has only the containers that use the network of another.
	sharers services.Host
}

func newMachine(h services.Host, daemon routes.Root) machine {
	m := machine{Host: h, daemon: daemon, byName: map[string][]services.Service{}}
	m.Services, m.sharers.Services = slices.Clone(h.Services), show.Only(h.Services, services.Service.SharesNetwork)
	for i, s := range h.Services {
		if s.Container == nil {
			continue
		}
		record := m.recordOf(s)
		m.Services[i].ImageVersion = show.If(!imagetags.IsLabelOfBase(record.Version, s.Container.Image), show.Clean(record.Version))
		if s.InRootDocker() {
			m.docker = append(m.docker, record)
		}
		names := append(record.Aliases, strings.ToLower(s.Template()), strings.ToLower(s.Container.Service))
		for _, network := range s.Container.Networks {
			names = append(names, network.IPv4.Addr().String())
		}
		slices.Sort(names)
		for _, name := range slices.Compact(names) {
			m.byName[name] = append(m.byName[name], s)
		}
	}
	return m
}

func (m machine) recordOf(s services.Service) (c routes.Container) {
	if s.Container == nil {
		return c
	}
	c = m.daemon.Container(s.Container.ID)
	if c.Name = s.Name; !s.Container.Swarm { // Traefik takes these from Compose's labels
		c.Service, c.Project = s.Container.Service, s.Container.Project
	}
	if detail := s.Container.Told; detail != nil && detail.Inherited != nil { // Traefik uses them all the same
		c.Service, c.Project = detail.Inherited.Service, detail.Inherited.Project
	}
	c.Ready = s.IsReady()
	for _, p := range s.Container.Ports {
		if number := uint16(p.ContainerPort); p.Protocol == string(procfs.TCP) && (c.Port == 0 || number < c.Port) {
			c.Port = number
		}
	}
	return c
}

func (m machine) tableOf(proxy services.Service, root routes.Root) (routes.Table, error) {
	switch programOf(proxy) {
	case nginx:
		return routes.Nginx(root, m.recordOf(proxy))
	case caddy:
		return routes.Caddy(root, m.recordOf(proxy))
	}
	return routes.Traefik(root, m.recordOf(proxy), m.docker)
}

// place gives a route its proxy, its published port, and the upstreams that are on this machine.
func (m machine) place(proxy services.Service, r routes.Route) routes.Route {
	if r.Proxy = proxy.Unit; !r.Tunnel {
		r.Port = PublishedPort(proxy, r.Port)
	}
	if proxy.IsOneOf("docker-gen", "nginx-proxy", "caddy-docker-proxy") { // they write the proxy's files
		r.Origin = routes.InLabels
	}
	hasOwnNetwork := proxy.Container != nil && !proxy.Container.HostNetwork
	for i := range r.Upstreams {
		u := &r.Upstreams[i]
		isLoopback := u.Host == "localhost" || u.Address().IsLoopback() || u.Address().IsUnspecified()
		switch container := m.containerFor(proxy, *u); {
		case isLoopback && hasOwnNetwork:
			if !strings.HasPrefix(proxy.Container.NetworkMode, "container:") {
				m.inside(u, proxy)
			}
		case isLoopback, u.Host == "host.docker.internal", u.Host == "host.containers.internal":
			u.Subject = m.Subject
		case container != nil:
			m.inside(u, *container)
		}
	}
	if container := m.containerFor(proxy, r.Login); r.Login.Host != "" && container != nil {
		m.inside(&r.Login, *container)
	}
	return r
}

// inside links an upstream to a container, or to the one that uses its network and has the port.
func (m machine) inside(u *routes.Upstream, container services.Service) {
	if behind := m.sharers.Behind(container, services.Port{Protocol: procfs.TCP, Number: u.Port}); len(behind) == 1 {
		container = behind[0]
	}
	u.Subject, u.Unit, u.Internal = m.Subject, container.Unit, true
}

// containerFor returns nil unless the upstream means exactly one container to the proxy.
func (m machine) containerFor(proxy services.Service, u routes.Upstream) *services.Service {
	found := show.Only(m.byName[u.Host], func(s services.Service) bool {
		isLabelled := programOf(proxy) == traefik && strings.EqualFold(s.Name, u.Host)
		return u.Address().IsValid() || isLabelled || sharesNetwork(proxy.Container, s.Container)
	})
	if len(found) > 1 {
		found = show.Only(found, func(s services.Service) bool { return s.State == services.Running })
	}
	if len(found) != 1 {
		return nil
	}
	return &found[0]
}

// sharesNetwork ignores Docker's default network, which resolves no names.
func sharesNetwork(proxy, other *model.Container) bool {
	return proxy != nil && slices.ContainsFunc(proxy.Networks, func(own parse.ContainerNetwork) bool {
		return own.Name != "bridge" && own.Name != "host" &&
			slices.ContainsFunc(other.Networks, func(n parse.ContainerNetwork) bool { return n.Name == own.Name })
	})
}

// PublishedPort returns the port itself if it is not published, as behind a tunnel or on a macvlan.
func PublishedPort(proxy services.Service, inner uint16) uint16 {
	outer := inner
	for _, p := range model.ValueOr(proxy.Container, model.Container{}).Ports {
		offset := int(inner) - p.ContainerPort
		if p.HostPort != 0 && p.Protocol == string(procfs.TCP) && offset >= 0 && int(inner) <= max(p.ContainerPort, p.ContainerPortEnd) {
			if outer = uint16(p.HostPort + offset); outer == inner {
				break
			}
		}
	}
	return outer
}
