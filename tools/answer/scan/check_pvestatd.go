package scan

import (
	"pvelens/tools/collect/inventory"
	"pvelens/tools/judge"
)

func init() {
	Register(judge.Check{
		ID:    "pvestatd",
		Title: "Age of the status data",
		Scope: judge.ScopeNode,
		Codes: []string{"NODE_STATUS_STALE"},
	}, checkStatusAge)
}

func checkStatusAge(t *Target) []*judge.Finding {
	c := t.Cluster.Of
	age, stale := inventory.SampleAge(t.Session, c, t.Node)
	_, sampled := c.State.RRD.Nodes[t.Node]
	// An unknown format or an unreadable clock is no evidence against pvestatd.
	missing := !sampled && len(c.State.RRD.UnknownFamilies) == 0
	if stale || missing {
		return []*judge.Finding{t.Judge.StaleStatus(t.Subject, age)}
	}
	if err := inventory.CheckReporting(t.Session, c, t.Node); err != nil {
		t.Miss(err)
	}
	return nil
}
