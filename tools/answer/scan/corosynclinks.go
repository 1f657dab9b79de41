package scan

import (
	"pvelens/tools/collect/inventory"
	"pvelens/tools/concurrent"
	"pvelens/tools/judge"
	"pvelens/tools/model"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// CorosyncLinks returns the findings of that check for each cluster of inv. A journal that cannot
// be read is only noted, because a login without root has none.
func CorosyncLinks(s *session.Session, j judge.Judge, inv *inventory.Inventory) [][]*judge.Finding {
	const id = "corosync-links"
	checks := show.Only(registry, func(c registered) bool { return c.ID == id })
	found := make([][]*judge.Finding, len(inv.Clusters))
	r := newRunner(s.Isolated(), j, checks, inv)
	for i, c := range r.result.Clusters {
		concurrent.Parallel(c.Of.Nodes(), func(_ int, node string) {
			if t := r.nodeTarget(c, node); t.Entry != nil && !model.Lone(c.Of.State) {
				r.runAll(checks, t)
			}
		})
		found[i], r.findings = r.findings, nil
	}
	for _, outcome := range r.outcomes[id] {
		for _, gap := range outcome.Gaps {
			if gap.Cause != show.CauseNoQuorum { // the inventory says that
				s.Note(gap.Node, (*session.Error)(&gap))
			}
		}
	}
	return found
}
