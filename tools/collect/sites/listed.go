package sites

import (
	"cmp"
	"net/netip"
	"slices"
	"strconv"
	"strings"

	"pvelens/tools/model/services"
	"pvelens/tools/parse/routes"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// Listed returns the sites of the profile as routes without a proxy. Each has one upstream, which
// is linked if it names exactly one of the hosts.
func Listed(s *session.Session, hosts []services.Host) []routes.Route {
	parse := func(url string) routes.Site {
		site, _ := routes.ParseSite(url) // the profile was checked
		site.Port = cmp.Or(site.Port, site.Scheme.Port())
		return site
	}
	containers := services.FindLANContainers(hosts, nil)
	return show.Each(s.Profile.Sites, func(entry string) routes.Route {
		url, service, _ := strings.Cut(entry, " -> ")
		to := parse(service)
		u := routes.Upstream{Scheme: to.Scheme, Host: to.Host, Port: to.Port}
		named := show.Only(hosts, func(h services.Host) bool {
			return strings.EqualFold(h.Name, u.Host) || h.VMID != 0 && strconv.Itoa(h.VMID) == u.Host || slices.Contains(h.Addresses, u.Address())
		})
		if c := containers.At(u.Address(), u.Port); c != nil {
			u = directTo(*c, u)
		} else if len(named) == 1 {
			u.Subject = named[0].Subject
			for _, address := range append(show.Each(named[0].Addresses, netip.Addr.String), "localhost") {
				u.Unit = cmp.Or(u.Unit, listener(named[0], routes.Upstream{Host: address, Port: u.Port}))
			}
		}
		return routes.Route{Site: parse(url), Action: routes.Forward, Upstreams: []routes.Upstream{u}}
	})
}

// FindListed returns the site of the profile that a URL or host name means.
func FindListed(s *session.Session, text string) (routes.Route, bool) {
	if request, ok := routes.ParseSite(text); ok {
		if found := routes.Match(Listed(s, nil), request); len(found) > 0 {
			return found[0], true
		}
	}
	return routes.Route{}, false
}

// withListed adds the sites of the profile to those of linked hosts.
func withListed(s *session.Session, hosts []services.Host) []services.Host {
	l := linker{bySubject: map[string]*services.Host{}}
	for i, h := range hosts {
		l.bySubject[h.Subject] = &hosts[i]
	}
	seen := map[routes.Site]bool{} // a second entry names the proxy
	for _, r := range Listed(s, hosts) {
		if !seen[r.Site] {
			l.addSites(&services.Host{Routes: []routes.Route{r}})
		}
		seen[r.Site] = true
	}
	return hosts
}
