package trace

import (
	"slices"
	"strings"

	"pvelens/tools/collect/locate"
	"pvelens/tools/judge"
	"pvelens/tools/model"
	"pvelens/tools/model/impact"
	"pvelens/tools/model/phrase"
	"pvelens/tools/model/services"
	"pvelens/tools/model/tunnels"
	"pvelens/tools/parse/routes"
)

// checkTunnel observes the tunnel that brings visitors to the site of a target, and reports whether it is down.
func (w *walk) checkTunnel(t locate.Target) bool {
	hosts := w.world.Directory.Hosts()
	byName := tunnels.ByName(hosts)
	p := byName[t.CutOff]
	for _, hop := range t.Via {
		if p == nil {
			p = byName[hop.Route.Host]
		}
	}
	if p == nil {
		for _, other := range tunnels.All(hosts) {
			if other.State.IsDown() && len(other.Routes()) == 0 && MayUseUnknownTunnel(t) {
				w.add(observation{stage: impact.Proxy, state: Suspect, text: other.Clause(), clause: phrase.Whole(other.Clause()), detail: "Its sites are not known."})
			}
		}
		return false
	}
	switch p.State {
	case services.TunnelConnected:
		w.addf(impact.Proxy, OK, "%s", p.Clause())
	case services.TunnelUnknown, services.TunnelConnecting:
		w.addf(impact.Proxy, Unknown, "%s", p.Clause())
		w.doubtsTunnel = true
	default:
		w.addDownTunnel(*p)
	}
	return p.State.IsDown()
}

// MayUseUnknownTunnel reports whether a tunnel whose sites are not known can have a part in the trouble of a
// target. It brings visitors only to a public name, and no probe passes it.
func MayUseUnknownTunnel(t locate.Target) bool {
	name := t.WebName
	if len(t.Via) > 0 {
		name = t.Via[0].Route.Host
	}
	isAddress := routes.Upstream{Host: name}.Address().IsValid()
	isPublicName := strings.Contains(name, ".") && !isAddress && !routes.IsLocalName(name, nil)
	mayBePublic := name == "*" || isPublicName
	hasKnownTunnel := slices.ContainsFunc(t.Via, func(hop locate.Hop) bool { return hop.Route.Tunnel && !hop.Route.Remembered })
	return mayBePublic && !hasKnownTunnel && !t.Failing
}

// addDownTunnel has only a suspect if the finding is excused or accepted.
func (w *walk) addDownTunnel(p tunnels.Passage) {
	m := w.world.Enter(p.Host.Subject)
	service := model.ValueOr(locate.Find(m.Known(), p.Unit), services.Service{Name: p.Name, Unit: p.Unit, State: services.Unknown})
	o := observation{
		stage: impact.Service, state: Broken, target: locate.Target{Machine: m, Services: []services.Service{service}}, text: p.Clause(), clause: phrase.Whole(p.Clause()),
	}
	isOwn := func(f judge.Finding) bool { return f.IsTunnelDown() && f.Subject == m.Subject && f.Key == p.Unit }
	o.cause = model.Find(w.world.problemsOf(m), func(c judge.RootCause) bool { return slices.ContainsFunc(c.Findings, isOwn) })
	if o.cause != nil {
		o.outside = model.Find(o.cause.Findings, isOwn).Summary
	}
	w.addBeyond(impact.Proxy, o, o.cause == nil)
}

// outsideOf returns the sentence of a problem that is a tunnel's, or "".
func outsideOf(problem *judge.RootCause) string {
	if problem == nil || !problem.Findings[0].IsTunnelDown() {
		return ""
	}
	return problem.Findings[0].Summary
}
