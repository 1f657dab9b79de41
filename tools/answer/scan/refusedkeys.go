package scan

import (
	"pvelens/tools/collect/inventory"
	"pvelens/tools/judge"
	"pvelens/tools/model"
)

// checkRefusedKeys reports offline members whose sshd is running but refuses root's key. Like
// checkIsolatedNodes, it runs last and waits for nobody.
func (r *runner) checkRefusedKeys() {
	s := r.base.Session
	check := model.Find(r.checks, func(c registered) bool { return c.ID == "cluster-filesystem" })
	for _, c := range r.result.Clusters {
		for _, e := range s.Nodes {
			node := c.Of.NodeName(e.Dest)
			if check == nil || !model.Offline(c.Of.State, node) || !inventory.RefusesRoot(s, e) {
				continue
			}
			t := r.nodeTarget(c, node).fork()
			findings := judge.Findings(t.Judge.ClusterFSDown(t.Subject).RefusingRoot())
			r.record(*check, t.outcome(true, findings), findings...)
		}
	}
}
