package why

import (
	"slices"

	"pvelens/tools/answer/trace"
	"pvelens/tools/collect/locate"
	"pvelens/tools/judge"
	"pvelens/tools/model/services"
	"pvelens/tools/show"
)

// limitsOf returns the permanent limits that could hide a fault of a target. For a service or a site, those
// are only some of its machine's.
func limitsOf(t locate.Target, facts judge.DiagnosisFacts) []judge.Uninspected {
	record := facts.Record
	if !t.IsMachine() {
		record.Checks = show.Only(record.Checks, func(c judge.CheckResult) bool { return mayConcern(c.Check, t) })
	}
	return record.NotInspected(judge.GuestLabels(facts.Guests))
}

func mayConcern(check judge.Check, t locate.Target) bool {
	switch {
	case slices.Contains(check.Codes, "ROUTE_GONE"):
		return mayUseUnreadRoute(t)
	case slices.Contains(check.Codes, "TUNNEL_DOWN"):
		return isOrPassesTunnel(t) || trace.MayUseUnknownTunnel(t)
	case slices.Contains(check.Codes, "GUEST_SERVICE_FAILED"):
		return !slices.ContainsFunc(t.Services, locate.IsContainer)
	}
	return slices.ContainsFunc(check.Codes, func(code string) bool { return judge.RuleOf(code).Path.Effect != 0 })
}

// isOrPassesTunnel reports whether a tunnel of the target's own machine is known to be on its path.
func isOrPassesTunnel(t locate.Target) bool {
	isTunnel := func(s services.Service) bool { return s.RunsCloudflared() || t.Machine.Tunnel(s.Unit) != nil }
	passesTunnel := func(h locate.Hop) bool { return h.Route.Tunnel && h.Proxy.Machine == t.Machine }
	return slices.ContainsFunc(t.Services, isTunnel) || slices.ContainsFunc(t.Via, passesTunnel)
}

func mayUseUnreadRoute(t locate.Target) bool {
	isUnread := func(s services.Service) bool { return s.IsWebServer() && !slices.Contains(t.Machine.Proxies, s.Unit) }
	isRemembered := func(h locate.Hop) bool { return h.Route.Remembered && h.Proxy.Machine == t.Machine }
	hasNoRoute := t.WebName != "" && len(t.Via) == 0
	return hasNoRoute || slices.ContainsFunc(t.Services, isUnread) || slices.ContainsFunc(t.Via, isRemembered)
}
