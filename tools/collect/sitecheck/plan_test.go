package sitecheck

import (
	"testing"

	"pvelens/profiles"
	"pvelens/tools/model"
	"pvelens/tools/model/services"
	"pvelens/tools/model/uptime"
	"pvelens/tools/parse/procfs"
	"pvelens/tools/parse/routes"
	"pvelens/tools/session"
)

func TestTwoProxiesOfAMachineAreKeptApart(t *testing.T) {
	route := func(proxy, host string) routes.Route {
		return routes.Route{Site: routes.Site{Host: host, Port: 80, Path: "/"}, Proxy: proxy, Upstreams: []routes.Upstream{{Host: proxy + "-app"}}}
	}
	h := &services.Host{
		State: services.Running, Routes: []routes.Route{route("inner", "a.test"), route("outer", "*.test")},
		Services: []services.Service{
			{Unit: "inner", Container: &model.Container{}},
			{Unit: "outer", Container: &model.Container{}, Ports: []services.Port{{Protocol: procfs.TCP, Number: 80}}},
		},
	}
	s := &session.Session{Fleet: &session.Fleet{Backend: &session.Backend{Profile: &profiles.Profile{}}}}
	p := Plan{s: s, byURL: map[string]*uptime.Site{}, known: newMemory(), found: map[*uptime.Site]knownSite{}}
	if p.addRoute(h, h.Routes[0]); !p.Sites[0].Front.Closed || p.Sites[0].Front.Skip == "" {
		t.Error("the inner proxy is asked at the port of the outer one")
	}
	outer := p.endpoint(h, "outer", 80, routes.HTTP, "a.test")
	if behind := p.behind(outer); belongsToAnother(outer) || len(behind) != 1 || behind[0].Upstream.Host != "outer-app" {
		t.Errorf("the outer proxy leads to %v", behind)
	}
}
