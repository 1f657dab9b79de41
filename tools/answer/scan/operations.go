package scan

import (
	"slices"

	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/routine"
	"pvelens/tools/judge"
)

// explainRoutineWork lowers the findings that work in progress explains, and excuses the checks
// that failed only because of them.
func (r *runner) explainRoutineWork() {
	result := r.result
	var guests []*inventory.Place
	for _, c := range result.Clusters {
		guests = append(guests, c.Places...)
	}
	result.Work = routine.Find(r.base.Session, result.Inv, guests, result.Hosts)
	result.Findings = result.Work.Explain(r.base.Judge, result.Findings)

	during, open := map[judge.FindingRef]string{}, map[judge.FindingRef]bool{}
	for _, f := range result.Findings {
		if ref := (judge.FindingRef{Code: f.Code, Subject: f.Subject}); f.During != "" {
			during[ref] = f.During
		} else if f.Severity != judge.Info {
			open[ref] = true
		}
	}
	for _, outcomes := range r.outcomes {
		for i := range outcomes {
			o := &outcomes[i]
			if len(o.Failed) == 0 {
				continue
			}
			reason := during[o.Failed[0]]
			o.Failed = slices.DeleteFunc(o.Failed, func(ref judge.FindingRef) bool { return during[ref] != "" && !open[ref] })
			if len(o.Failed) == 0 {
				o.State, o.Reason = judge.CheckNotApplicable, reason
			}
		}
	}
}
