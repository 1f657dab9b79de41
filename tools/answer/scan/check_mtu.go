package scan

import (
	"pvelens/tools/concurrent"
	"pvelens/tools/judge"
	"pvelens/tools/parse"
)

func init() {
	Register(judge.Check{
		ID:    "mtu",
		Title: "MTU across nodes",
		Scope: judge.ScopeCluster,
		Codes: []string{"NET_MTU_MIXED"},
	}, checkMTU)
}

func checkMTU(t *Target) []*judge.Finding {
	if t.Cluster.Of.Lone {
		t.NotApplicable("the node is not in a cluster")
		return nil
	}
	links := concurrent.By(t.Cluster.Of.Nodes(), func(node string) []parse.Link {
		return judge.LinksSource.Get(t.On(node))
	})
	return t.Judge.MixedMTUs(t.Subject, links)
}
