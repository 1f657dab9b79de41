package services

import (
	"slices"
	"strings"

	"pvelens/tools/model"
	"pvelens/tools/parse"
	"pvelens/tools/parse/routes"
	"pvelens/tools/show"
)

// MayUse is false for a container that has nothing from a mount point of its machine.
func (s Service) MayUse(mountPoint string) bool {
	return s.Container == nil || model.Below("/var/lib/docker", mountPoint) || slices.ContainsFunc(s.Container.Mounts, func(m parse.ContainerMount) bool {
		return model.Below(m.Source, mountPoint) || m.Source != "/" && m.Source != "" && model.Below(mountPoint, m.Source)
	})
}

// LoginServers returns the containers that a proxy may ask whether a visitor can pass.
func (h Host) LoginServers() []Service {
	return show.Only(h.Services, func(s Service) bool {
		return s.Container != nil && !s.Plumbing && !s.Container.LongStopped() && s.IsLoginServer()
	})
}

// LoginOf returns the container that a route asks whether a visitor may pass, or nil, and the evidence for that.
// Of Traefik, only the names of middlewares leave a host, which probably mean one of the login servers.
func (h Host) LoginOf(r routes.Route, servers []Service) (login *Service, evidence string) {
	if r.Login.Unit != "" {
		return model.Find(h.Services, func(s Service) bool { return s.Unit == r.Login.Unit }), "the proxy's forward_auth"
	}
	for _, middleware := range r.Middlewares {
		name, _, _ := strings.Cut(strings.ToLower(middleware), "@")
		meant := show.Only(servers, func(s Service) bool { return strings.Contains(name, strings.ToLower(s.Name)) })
		if len(meant) == 0 && !strings.Contains(name, "basic") && routes.SuggestsLogin(name) {
			meant = servers
		}
		if len(meant) == 1 {
			return &meant[0], "the middleware " + show.ID(middleware)
		}
	}
	return nil, ""
}
