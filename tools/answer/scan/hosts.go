package scan

import (
	"slices"

	"pvelens/tools/collect/baseline"
	"pvelens/tools/collect/docker"
	"pvelens/tools/collect/guestaddresses"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/overtime"
	"pvelens/tools/collect/portusers"
	"pvelens/tools/collect/probes"
	"pvelens/tools/collect/sites"
	"pvelens/tools/collect/survey"
	"pvelens/tools/concurrent"
	"pvelens/tools/judge"
	"pvelens/tools/model"
	"pvelens/tools/model/services"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// This file runs the checks of host scope. They come last, because a host's services include its
// containers.

// A surveyedHost has the gaps of its survey, which a check reports if they matter to it.
type surveyedHost struct {
	services.Host
	gaps []show.Problem
}

// prefetchHosts sends a node's commands while the other checks run.
func (r *runner) prefetchHosts(node Target) {
	if len(r.inScope(judge.ScopeHost)) > 0 {
		r.survey(node, node.Session.ForCheck().Isolated())
	}
}

// readsAllRoutes reports whether a whole scan will need them, for the baseline or to probe the sites.
func (r *runner) readsAllRoutes() bool {
	s := r.base.Session
	return len(r.inScope(judge.ScopeHost)) > 0 && (baseline.Kept(s) || probes.AreOn(s))
}

// checkAllHosts also adds the hosts to the baseline.
func (r *runner) checkAllHosts() {
	if len(r.inScope(judge.ScopeHost)) == 0 {
		return
	}
	s := r.base.Session.ForCheck()
	s.Ctx = overtime.ForRoutes(s)
	var targets []func() Target // built on demand to save memory
	for _, c := range r.result.Clusters {
		guests := map[string][]*inventory.Place{}
		for _, p := range r.guestsOf(c) {
			if !p.Template {
				guests[p.Node] = append(guests[p.Node], p)
			}
		}
		for _, name := range c.Of.Nodes() {
			node := r.nodeTarget(c, name)
			targets = append(targets, func() Target { return node })
			for _, p := range guests[name] {
				targets = append(targets, func() Target { return node.forGuest(p) })
			}
		}
	}
	for _, e := range inventory.DockerHosts(s) {
		targets = append(targets, func() Target { return r.hostTarget(e, model.HostName(e.Dest), model.Where{Host: e.Dest}.Subject("")) })
	}
	r.result.Hosts = make([]services.Host, len(targets))
	concurrent.Limited(partWorkers, targets, func(i int, target func() Target) {
		t := target()
		t.Session = s
		r.result.Hosts[i] = r.checkHost(t)
	})
	guestaddresses.Remember(s.Isolated(), r.result.Inv, r.result.Hosts, r.result.Runtimes)
	if baseline.Kept(s) {
		survey.Reach(s.Isolated(), r.result.Inv, r.result.Hosts)
		remembered, _ := baseline.Known(s)
		linked := sites.Survey(s, r.result.Inv, r.result.Hosts, remembered)
		for i, h := range linked {
			r.result.Hosts[i].Tunnels = h.Tunnels
		}
		baseline.Learn(s, linked)
		r.linked = linked
	}
}

// adviseOnPorts uses the routes that the scan has read for the baseline. A replay keeps none, but gets the
// same advice, since its reads cost no node anything.
func (r *runner) adviseOnPorts() {
	s, result := r.base.Session.ForCheck().Isolated(), r.result
	isAboutPorts := func(f judge.Finding) bool { return f.Code == "PORT_ALL_INTERFACES" }
	if r.whole && r.linked == nil && s.Source != "" && slices.ContainsFunc(result.Findings, isAboutPorts) {
		remembered, _ := baseline.Known(s)
		r.linked = sites.Survey(s, result.Inv, result.Hosts, remembered)
	}
	if r.linked != nil {
		portusers.AdviseLinked(s, result.Findings, r.linked)
	} else {
		portusers.Advise(s, result.Findings, result.Hosts)
	}
}

// checkHost must run after the container checks of the target.
func (r *runner) checkHost(target Target) services.Host {
	quiet := target.Session.ForCheck().Isolated()
	host := r.survey(target, quiet)
	for _, check := range r.inScope(judge.ScopeHost) {
		t := target.fork()
		t.Session.InheritReads(quiet)
		t.surveyed = &surveyedHost{host, quiet.Gaps()}
		r.run(check, t)
	}
	return host
}

func (r *runner) survey(t Target, s *session.Session) services.Host {
	r.mu.Lock()
	queried := r.runtimes[t.Subject]
	r.mu.Unlock()
	runtimes := docker.Answers(queried.runtimes)
	if queried.by != nil {
		s.InheritReads(queried.by)
	}
	switch {
	case t.Place != nil:
		return survey.GuestFor(s, t.Place, runtimes, r.wantsSockets)
	case t.Cluster == nil:
		return survey.DockerHost(s, t.Entry, runtimes)
	}
	return survey.NodeWithDevices(s, r.result.Inv, t.Site(), t.Guests)
}
