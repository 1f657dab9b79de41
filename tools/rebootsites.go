package tools

import (
	"slices"

	"pvelens/tools/internal/decode/routes"
	"pvelens/tools/internal/model/services"
)

// sitesThatStop returns the URLs whose proxy, or all of whose upstreams, are among the subjects.
func sitesThatStop(hosts []services.Host, listed []routes.Route, down []string) []string {
	survives := func(u routes.Upstream) bool { return !slices.Contains(down, u.Subject) }
	var stopped []services.Site
	for _, h := range hosts {
		for _, r := range h.Routes {
			losesUpstreams := len(r.Upstreams) > 0 && !slices.ContainsFunc(r.Upstreams, survives)
			if r.IsNamed() && h.State == services.Running && (losesUpstreams || slices.Contains(down, h.Subject)) {
				stopped = append(stopped, services.Site{Site: r.Site})
			}
		}
	}
	for _, r := range listed {
		if !survives(r.Upstreams[0]) {
			stopped = append(stopped, services.Site{Site: r.Site})
		}
	}
	return services.URLs(stopped)
}
