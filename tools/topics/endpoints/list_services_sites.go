package endpoints

import (
	"slices"

	"pvelens/tools/collect/baseline"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/locate"
	"pvelens/tools/collect/probes"
	"pvelens/tools/collect/sitecheck"
	"pvelens/tools/collect/sites"
	"pvelens/tools/model/servicelist"
	"pvelens/tools/model/services"
	"pvelens/tools/model/uptime"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/toolkit"
	"pvelens/tools/topics/why"
)

// askSites probes the sites of the listed services. If the list is not filtered, it includes those of
// its hosts that lead to no known service, and in a list of the whole profile the devices and backup servers.
func (scope serviceScope) askSites(s *session.Session, hosts []services.Host, rows []servicelist.Row, port int, unfiltered bool) []uptime.Row {
	if !probes.AreOn(s) {
		return nil
	}
	isWhole := scope.guest == nil && scope.site.Node == ""
	isListed := func(e *uptime.Endpoint) bool {
		asked := e.Request.Address.Port()
		switch {
		case port != 0 && int(asked) != port && slices.ContainsFunc(e.Service.Ports, func(p services.Port) bool { return p.Number == asked }):
			return false // another port of the same service
		case unfiltered && isWhole && (e.Request.Listed || e.Host.Kind == uptime.BackupServer):
			return true
		case unfiltered && e.Service.Name == "":
			return slices.ContainsFunc(hosts, func(h services.Host) bool { return h.Subject == e.Host.Subject })
		}
		return slices.ContainsFunc(rows, func(r servicelist.Row) bool {
			return r.Subject == e.Host.Subject && (r.Name == e.Service.Name || r.Via != "" && r.Via == e.Service.Name)
		})
	}
	choose := func(plan *sitecheck.Plan) []*uptime.Site {
		return show.Only(plan.Distinct(), func(site *uptime.Site) bool {
			t := site.Tunnel
			return slices.ContainsFunc(site.Endpoints(), isListed) || t != nil && isListed(&uptime.Endpoint{Host: t.Host, Service: services.Service{Name: t.Name}})
		})
	}
	var plan *sitecheck.Plan
	var source *why.TraceSource
	if isWhole {
		plan = sitecheck.New(s, scope.inv, hosts)
		if unfiltered {
			plan.AddBackupServers()
		}
	} else {
		source = scope.withProxies(s, hosts)
		plan = source.PlanSites(choose)
	}
	chosen := choose(plan)
	plan.Ask(s, chosen, sitecheck.Scan)
	why.AskRedirectTargets(s, plan, chosen, source)
	why.ReportUnverifiedSites(s, scope.inv, chosen)
	return uptime.Rows(chosen, s.Judged)
}

// withProxies reads the hosts and the proxies in front of them. Without a baseline, any machine may have one.
func (scope serviceScope) withProxies(s *session.Session, hosts []services.Host) *why.TraceSource {
	remembered, _ := baseline.Known(s)
	source := why.NewTraceSource(s, scope.inv, locate.Open(s, scope.inv, remembered))
	if len(remembered) == 0 {
		source.Directory.EnterAll()
	}
	for _, h := range hosts {
		if m := source.Enter(h.Subject); m != nil {
			source.Directory.EnterProxiesOf(m)
		}
	}
	return source
}

func (l *ServiceList) dropUnasked() {
	if len(l.Sites) > toolkit.FewEntries { // the rows have their links
		l.MoreSites += toolkit.DeleteCounting(&l.Sites, isUneventful)
	}
}

func isUneventful(site uptime.Row) bool {
	return site.State == uptime.Up && site.Note == "" && (site.Certificate == "" || site.Certificate == uptime.Valid)
}

// WithSites adds the routes of the hosts' proxies, and the sites of their services.
func WithSites(s *session.Session, inv *inventory.Inventory, hosts []services.Host) []services.Host {
	remembered, _ := baseline.Known(s)
	return sites.Survey(s, inv, hosts, remembered)
}
