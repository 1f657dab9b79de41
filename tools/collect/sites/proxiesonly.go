package sites

import (
	"cmp"
	"fmt"
	"slices"

	"pvelens/tools/collect"
	"pvelens/tools/model"
	"pvelens/tools/model/services"
	"pvelens/tools/parse/routes"
	"pvelens/tools/show"
)

// SurveyProxies is [Survey] without the commands that can read a log, and so without the present rules of
// tunnels. doubts names each known proxy that may forward to more than the hosts' routes say.
func SurveyProxies(s *collect.Session, inv *collect.Inventory, hosts, remembered []services.Host) (linked []services.Host, doubts []string) {
	linked = slices.Clone(hosts)
	errs := make([]error, len(hosts))
	collect.Parallel(hosts, func(i int, h services.Host) { linked[i], errs[i] = readProxies(s, Guests(s, inv)[h.Subject], h) })
	linked = Link(linked, remembered, s.Profile.ProbeDomains)
	for i, h := range linked {
		if doubt := doubtAboutProxies(h, errs[i]); doubt != "" {
			doubts = append(doubts, "the proxy in "+h.Who+": "+doubt)
		}
		if slices.ContainsFunc(h.Services, services.Service.RunsCloudflared) {
			who := show.Either(len(h.Tunnels) > 0, "the tunnel in "+h.Who, "cloudflared in "+h.Who+", which may run a tunnel")
			doubts = append(doubts, who+": its rules can be in its log, which this search does not read; see `pvelens sites`")
		}
	}
	return linked, doubts
}

func doubtAboutProxies(h services.Host, err error) string {
	isUnlisted := func(s services.Service) bool {
		return programOf(s) != 0 && s.Container == nil && (s.Kind == services.Docker || s.Kind == services.Podman)
	}
	isRootless := func(s services.Service) bool {
		return programOf(s) != 0 && s.Container != nil && s.User() != "" && proxyImage.MatchString(s.Container.Image+" "+s.Name)
	}
	unclear := model.Find(h.Routes, func(r routes.Route) bool { return r.Action == routes.Unknown && r.Conflict == nil || r.Exceptions })
	stream := streamPort(h)
	switch reason := cmp.Or(h.Unread[services.RoutesPart], h.Unread[services.FurtherSitesPart]); {
	case reason != "":
		return reason
	case err != nil:
		return collect.AsError(err).Message
	case slices.ContainsFunc(h.Services, isUnlisted):
		return show.Join(": ", "its container was not listed", h.Unread[services.ContainersPart])
	case slices.ContainsFunc(h.Services, isRootless):
		return "the sites of a rootless container are not read"
	case unclear != nil:
		return "not every upstream of " + show.ID(unclear.Host) + " was understood"
	case stream != 0:
		return fmt.Sprint("it has no site on its port ", stream, ", which may forward a stream")
	case len(h.Routes) > 0 && h.State != services.Stopped && !h.Has(services.ProcessesPart):
		return "only an earlier scan has read it"
	}
	return ""
}

// streamPort returns a port of a proxy that its sites do not explain, or 0. Streams are not read.
func streamPort(h services.Host) uint16 {
	const dashboard = 8080 // of Traefik
	for _, s := range show.Only(h.Services, isProxy) {
		if s.Container != nil && !proxyImage.MatchString(s.Container.Image) { // an application has further programs
			continue
		}
		for _, p := range s.Ports {
			isUsual := p.Ephemeral || p.OnlyLoopback() || programOf(s) == caddy || programOf(s) == traefik && p.Number == PublishedPort(s, dashboard) ||
				p.Number == PublishedPort(s, routes.HTTP.Port()) || p.Number == PublishedPort(s, routes.HTTPS.Port())
			if !isUsual && !slices.ContainsFunc(h.Routes, func(r routes.Route) bool { return r.Proxy == s.Unit && r.Port == p.Number }) {
				return p.Number
			}
		}
	}
	return 0
}
