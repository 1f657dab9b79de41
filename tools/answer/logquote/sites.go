package logquote

import (
	"net/netip"
	"slices"
	"time"

	"pvelens/tools/collect/locate"
	"pvelens/tools/diagnosis"
	"pvelens/tools/model/uptime"
	"pvelens/tools/parse/logtext"
	"pvelens/tools/parse/routes"
	"pvelens/tools/show"
)

// ProbesOf summarises the probes of a diagnosis by the first site that fails.
func ProbesOf(asked []*uptime.Site) (p logtext.Probes) {
	const retryPause = time.Second
	for _, site := range asked {
		// The logs are about a failure even if it is excused, unless the site is meant to be off.
		if site.AwaitsWork || !site.IsHalted() {
			site = site.Undiagnosed()
		}
		if state := site.State(); state != uptime.Down && state != uptime.NeverUp {
			continue
		}
		if !site.Front.Works() { // a handshake or a login does so without the application
			p.WorkedAt = site.Front.Past.WorkedAt // nothing is sent to a port that is known to be closed
		}
		for _, e := range slices.Backward(show.Only(site.Endpoints(), (*uptime.Endpoint).Fails)) {
			p.WorkedAt, p.ProbedAt = e.Past.WorkedAt, e.Past.SeenAt
			p.ProbeTook = max(p.ProbeTook, 2*e.Result.Elapsed+retryPause) // a failure is confirmed
		}
		p.SiteFails = true
		return p
	}
	if len(asked) == 1 && asked[0].Front.Serves() {
		p.WorkedAt = asked[0].Front.Past.WorkedAt
	}
	return p
}

// forSubject removes from the log of a web server what concerns its other sites. several is set if
// it has any, since an access log does not say which site was asked for.
func (w writer) forSubject(m *locate.Machine, log logtext.Log, subject locate.Target) (_ logtext.Log, several bool) {
	var own, others, hosts []string
	for _, route := range m.Routes {
		if route.Proxy != w.Unit {
			continue
		}
		names := show.Each(route.Upstreams, routes.Upstream.String)
		if route.IsNamed() {
			names, hosts = append(names, route.Host), append(hosts, route.Host)
		}
		if leadsTo(route, subject) {
			own = append(own, names...)
		} else {
			others = append(others, names...)
		}
	}
	several, inFront := len(slices.Compact(hosts)) > 1, w.relation == diagnosis.InFront
	if !inFront && (len(own) == 0 || len(subject.Via) == 0) {
		return log, several
	}
	if len(own) == 0 {
		addresses := slices.Concat(subject.Machine.Addresses, subject.Machine.Remembered.Addresses)
		own = append(show.Each(addresses, netip.Addr.String), subject.WebName)
	}
	isDown := w.isDown(m) // then any site's configuration can be the reason
	return log.Where(func(e logtext.Entry) bool {
		switch {
		case e.Severity < logtext.Warning, slices.ContainsFunc(own, e.Text.Names):
			return true
		case e.IsAboutRequest():
			return !inFront && !several
		}
		return isDown || !slices.ContainsFunc(others, e.Text.Names)
	}), several || inFront
}

// leadsTo reports whether a route has the host name that was asked for, or else ends at the subject.
func leadsTo(route routes.Route, subject locate.Target) bool {
	if len(subject.Via) > 0 {
		return slices.ContainsFunc(subject.Via, func(hop locate.Hop) bool { return hop.Route.Host == route.Host })
	}
	return slices.ContainsFunc(route.Upstreams, func(u routes.Upstream) bool {
		return u.Subject == subject.Machine.Subject && (len(subject.Services) == 0 || u.Unit == "" || locate.Find(subject.Services, u.Unit) != nil)
	})
}
