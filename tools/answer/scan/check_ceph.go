package scan

import (
	"pvelens/tools/collect/ceph"
	"pvelens/tools/judge"
)

func init() {
	Register(judge.Check{
		ID:    "ceph",
		Title: "Ceph health",
		Scope: judge.ScopeCluster,
		Codes: []string{"CEPH_UNHEALTHY"},
	}, checkCeph)
}

func checkCeph(t *Target) []*judge.Finding {
	node, health := ceph.ReadHealthWithOSDs(t.Session, t.Cluster.Of)
	switch {
	case health.Ok:
		findings := judge.FindingsOf([]judge.StorageComponent{t.Judge.Ceph(t.View.Name, node, *health.Value)})
		t.Undecided = judge.CephUndecided(*health.Value)
		on := func(node string) *judge.Target { return &t.On(node).Target }
		for _, f := range findings {
			judge.ExplainCeph(on(node), f, *health.Value, on)
		}
		return findings
	case health.Why == "":
		t.NotApplicable("the cluster does not run Ceph")
	}
	return nil
}
