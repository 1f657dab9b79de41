package why

import (
	"slices"

	"pvelens/tools/collect/sitecheck"
	"pvelens/tools/model/uptime"
	"pvelens/tools/session"
)

// AskRedirectTargets probes the known sites to which the asked ones redirect, and notes those that fail as their
// dead ends. source is nil if the plan has read every machine.
func AskRedirectTargets(s *session.Session, plan *sitecheck.Plan, asked []*uptime.Site, source *TraceSource) {
	choose := func(plan *sitecheck.Plan) []*uptime.Site { return plan.RedirectTargets(asked) }
	if source != nil && len(choose(plan)) > 0 {
		plan = source.PlanSites(choose)
	}
	targets := choose(plan)
	plan.Ask(s, targets, sitecheck.Diagnosis)
	uptime.LinkRedirects(slices.Concat(asked, targets))
}

// otherDeadEnds returns the dead ends of some sites that are not among them.
func otherDeadEnds(asked []*uptime.Site) (ends []*uptime.Site) {
	for _, site := range asked {
		if end := site.DeadEnd; end != nil && !slices.Contains(asked, end) && !slices.Contains(ends, end) {
			ends = append(ends, end)
		}
	}
	return ends
}
