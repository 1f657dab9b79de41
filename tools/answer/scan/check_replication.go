package scan

import (
	"slices"

	"pvelens/tools/collect/clusterhealth"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/nodestatus"
	"pvelens/tools/concurrent"
	"pvelens/tools/judge"
	"pvelens/tools/model"
	"pvelens/tools/parse"
)

func init() {
	Register(judge.Check{
		ID:      "replication",
		Title:   "Storage replication",
		Scope:   judge.ScopeCluster,
		Codes:   []string{"REPL_DISABLED", "REPL_FAILED", "REPL_LAG", "REPL_NEVER"},
		PerNode: true,
	}, checkReplication)
	Register(judge.Check{
		ID:    "certificates",
		Title: "Certificate expiry",
		Scope: judge.ScopeNode,
		Codes: []string{"CERT_EXPIRING"},
	}, checkCertificates)
}

var replicationErrorsSource = judge.NewSource("replication-errors", parse.ReplicationErrors)

func replicationFails(s parse.ReplicationState) bool { return model.ValueOr(s.FailCount, 0) > 0 }

func checkReplication(t *Target) []*judge.Finding {
	facts := t.Cluster.Facts
	if len(facts.Replication) == 0 {
		t.NotApplicable("there are no replication jobs")
		return nil
	}
	facts.Nodes = concurrent.By(t.Cluster.Of.Nodes(), func(name string) (node model.AuditNode) {
		if e, _ := inventory.EntryOf(t.Session, t.Cluster.Of, name); e != nil {
			node.Replication = clusterhealth.ReadReplication(t.Session, t.Cluster.Of, e)
		}
		if slices.ContainsFunc(node.Replication, replicationFails) {
			node.ReplicationErrors, _ = replicationErrorsSource.Try(t.On(name)) // only adds the reason
		}
		return node
	})
	return t.Judge.AuditReplication(facts)
}

func checkCertificates(t *Target) []*judge.Finding {
	facts := t.Cluster.Facts
	facts.Nodes = map[string]model.AuditNode{t.Node: {
		Certs: nodestatus.ReadCertificates(t.Session, t.Entry).Value,
		Tasks: judge.TasksSource.Get(t).Tasks,
	}}
	return t.Judge.AuditCertificates(facts)
}
