package scan

import (
	"slices"

	"pvelens/tools/collect/guestaddresses"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/networks"
	"pvelens/tools/concurrent"
	"pvelens/tools/judge"
	"pvelens/tools/model"
	"pvelens/tools/show"
)

func init() {
	Register(judge.Check{
		ID:      "duplicate-addresses",
		Title:   "Duplicate IP and MAC addresses",
		Scope:   judge.ScopeCluster,
		Codes:   []string{"IP_DUPLICATE", "MAC_DUPLICATE"},
		PerNode: true,
	}, checkDuplicateAddresses)
}

func checkDuplicateAddresses(t *Target) []*judge.Finding {
	facts := t.Cluster.Facts
	facts.Guests = slices.Clone(facts.Guests)
	facts.Nodes = concurrent.By(t.Cluster.Of.Nodes(), func(name string) (node model.AuditNode) {
		concurrent.Together(
			func() { node.Links = judge.LinksSource.Get(t.On(name)) },
			func() { node.Neighbours = judge.NeighboursSource.Get(t.On(name)) },
		)
		return node
	})
	rememberAddresses(t, facts.Nodes)
	if t.Deep {
		// Each agent query starts Perl. Without an answer, the neighbour tables are used.
		concurrent.Parallel(t.Cluster.Places, func(i int, p *inventory.Place) {
			if p.Type == "qemu" {
				facts.Guests[i].Seen, _ = networks.ReadInterfaces(t.Session, p)
			}
		})
	}
	facts.TakeAnswered()
	local := t.Judge.Duplicates(facts)
	return append(local, duplicatesInOtherClusters(t, local)...)
}

// rememberAddresses keeps those of nodes and devices from being offered while they are off.
func rememberAddresses(t *Target, nodes map[string]model.AuditNode) {
	known := guestaddresses.Open(t.Session.ForCheck().Isolated(), t.Result.Inv)
	for name, node := range nodes {
		known.LearnNode(name, node.Links)
		known.LearnNeighbours(guestaddresses.Neighbours(t.Cluster.Of.Name, name, node.Neighbours))
	}
	known.Save()
}

// duplicatesInOtherClusters compares the configured addresses of this cluster's guests with
// those in the rest of the profile. It leaves out what local already reports.
func duplicatesInOtherClusters(t *Target, local []*judge.Finding) []*judge.Finding {
	if len(t.Result.Clusters) < 2 {
		return nil
	}
	all := show.Each(t.Result.Clusters, func(c *Cluster) model.AuditFacts { return c.Facts })
	return show.Only(t.Judge.Duplicates(all...), func(f *judge.Finding) bool {
		if f == nil || model.ThingOf(f.Subject).Cluster != t.Cluster.Facts.Name {
			return false
		}
		return !slices.ContainsFunc(local, func(known *judge.Finding) bool { return known != nil && known.Key == f.Key })
	})
}
