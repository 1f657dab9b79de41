package scan

import (
	"slices"
	"sync"

	"pvelens/tools/collect/deps"
	"pvelens/tools/collect/sitecheck"
	"pvelens/tools/judge"
	"pvelens/tools/model"
	"pvelens/tools/model/services"
	"pvelens/tools/model/uptime"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// A degradation finds the sites that answer although their container or their database has failed. That
// already has a finding, which decides whether it is accepted or routine, and whose alert then names the sites.
type degradation struct {
	plan *sitecheck.Plan
	// failures are the findings that say what a machine or a service does instead of working.
	failures []*judge.Finding
	servers  map[string]*server
	graph    func() deps.Graph
}

// markDegraded sets [uptime.Site.Degraded] and [judge.Finding.Degrades].
func markDegraded(s *session.Session, r *Result, plan *sitecheck.Plan) {
	s = s.ForCheck().Isolated()
	d := degradation{plan: plan, graph: sync.OnceValue(func() deps.Graph { return deps.Collect(s, nil, r.Hosts) })}
	for i, f := range r.Findings {
		if f.Severity != judge.Info && judge.RuleOf(f.Code).Predicate != "" {
			d.failures = append(d.failures, &r.Findings[i])
		}
	}
	if len(d.failures) == 0 {
		return
	}
	d.servers = serversOf(s, r.Hosts)
	for _, site := range plan.Distinct() {
		own := site.Own()
		if state := site.State(); len(own) > 1 || state != uptime.Up && state != uptime.Reachable { // one of several can be spared
			continue
		}
		f, clause := d.ofHealthCheck(own[0])
		if f == nil && site.Coverage().By != uptime.ByHealthPath { // which has just reached the database that it uses
			f, clause = d.ofDatabase(own[0])
		}
		if f != nil {
			site.Degraded = clause
			f.Degrades, f.SiteNames = append(f.Degrades, site.URL()), f.SiteNames.With(site.URL(), site.Name)
		}
	}
}

// failureOn returns the first finding about a machine that passes a test, or nil.
func (d degradation) failureOn(h *services.Host, fits func(judge.Finding) bool) *judge.Finding {
	return model.ValueOr(model.Find(d.failures, func(f *judge.Finding) bool { return model.MachineOf(f.Subject) == h.Subject && fits(*f) }), nil)
}

func (d degradation) ofHealthCheck(e *uptime.Endpoint) (*judge.Finding, string) {
	if !d.plan.TurnedUnhealthy(e.Host, e.Service) {
		return nil, ""
	}
	return d.failureOn(e.Host, func(f judge.Finding) bool { return f.Key == e.Service.Unit }), "container " + e.String() + " fails its health check"
}

func (d degradation) ofDatabase(e *uptime.Endpoint) (*judge.Finding, string) {
	if e.Service.Unit == "" || e.Forwards {
		return nil, ""
	}
	for _, need := range slices.Concat(d.graph().Needs(e.Host.Subject, e.Service.Unit), inOwnProject(e)) {
		at := d.servers[need.Server.Subject]
		if at == nil || need.Client.Unit == "" || !need.Essential() {
			continue
		}
		isNeeded := func(s services.Service) bool { return s.Unit == need.Server.Unit }
		database := model.ValueOr(model.Find(at.Services, isNeeded), services.Service{})
		isRegular := !need.Once || at.Subject == e.Host.Subject
		if !isRegular || !database.IsDatabase(need.Port) || database.State == services.Running && !d.plan.TurnedUnhealthy(at.Host, database) {
			continue
		}
		u := use{unit: need.Server.Unit, port: show.Either(need.Internal, 0, need.Port), local: at.Subject == e.Host.Subject}
		if f := d.failureOn(at.Host, func(f judge.Finding) bool { return at.interrupts(f, u) }); f != nil {
			return f, "its database, " + need.Server.String() + ", " + judge.RuleOf(f.Code).Predicate
		}
	}
	return nil, ""
}

// inOwnProject takes a container to need the rest of its Compose project, unless that holds another application.
func inOwnProject(e *uptime.Endpoint) []deps.Dependency {
	own := e.Service.Container
	others := show.Only(e.Host.Services, func(s services.Service) bool {
		return own != nil && own.Project != "" && s.Container != nil && s.Container.Project == own.Project && s.Unit != e.Service.Unit
	})
	if slices.ContainsFunc(others, func(s services.Service) bool { return !s.IsBackend(services.Port{}) }) {
		return nil
	}
	end := func(s services.Service) deps.End {
		return deps.End{Subject: e.Host.Subject, Host: e.Host.Who, Unit: s.Unit, Service: show.ID(s.Name)}
	}
	return show.Each(others, func(s services.Service) deps.Dependency {
		return deps.Dependency{Client: end(e.Service), Server: end(s), Basis: deps.Compose}
	})
}

// markTolerated marks the sites whose rejected certificate or intermittent failures the owner has accepted or ignored.
func markTolerated(t *Target, sites []*uptime.Site, found []judge.Finding) {
	for _, site := range sites {
		isReported := func(code string) bool {
			return slices.ContainsFunc(found, func(f judge.Finding) bool { return f.Code == code && f.Key == site.URL() && f.Severity != judge.Info })
		}
		site.ToleratesCertificate = site.HasBadCertificate(t.Now) && site.State() != uptime.Off && !isReported(uptime.CertificateCode)
		site.ToleratesLapses = site.Intermittence() != "" && !isReported(uptime.IntermittentCode)
	}
}
