package trace

import (
	"pvelens/tools/collect/deps"
	"pvelens/tools/collect/locate"
	"pvelens/tools/diagnosis"
	"pvelens/tools/model/impact"
	"pvelens/tools/model/services"
	"pvelens/tools/model/symptom"
)

// loginOf returns the container that a route probably asks whether a visitor may pass, or nil, and the
// evidence for that.
func (w *walk) loginOf(h locate.Hop) (login *services.Service, evidence string) {
	servers := h.Proxy.Machine.LoginServers()
	if login, evidence := h.Proxy.Machine.LoginOf(h.Route, servers); login != nil {
		return login, evidence
	}
	// A break behind the proxy would explain the response as well.
	if len(servers) == 1 && w.subject.Past.Login && w.subject.Failing && w.firstBreak() == nil {
		return &servers[0], "how the site used to answer"
	}
	return nil, ""
}

// checkLogin observes the login server of a route, if that is not in order.
func (w *walk) checkLogin(h locate.Hop) {
	m := h.Proxy.Machine
	login, evidence := w.loginOf(h)
	if login == nil || w.subject.Answers || login.State == services.Running && !isUnhealthy(*login) {
		return
	}
	target := locate.Target{Machine: m, Services: []services.Service{*login}}
	next := &walk{tracer: w.tracer, target: target, client: &deps.Dependency{Client: deps.End{Subject: m.Subject}}}
	next.check(true)
	first := next.firstBreak()
	if first == nil || target.Overlaps(w.target) {
		return
	}
	w.order = append(w.order, next)
	w.addBeyond(impact.Proxy, *first, !w.subject.Failing)
	o := &w.seen[len(w.seen)-1]
	o.hop, o.produces = diagnosis.LoginHop, symptom.AnyFailure
	o.rows = []diagnosis.Row{{Label: diagnosis.NeedsRow, Text: locate.Label(*login) + ": the login server, going by " + evidence}}
}
