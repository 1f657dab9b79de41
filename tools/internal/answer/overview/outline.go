package overview

import (
	"pvelens/tools/ask"
	"pvelens/tools/estate"
	"pvelens/tools/internal/model/services"
	"pvelens/tools/internal/model/topology"
	"pvelens/tools/judge"
	"pvelens/tools/parse"
	"pvelens/tools/scan"
	"pvelens/tools/show"
)

// Reads selects the sources that only some subjects need.
type Reads struct {
	// Resolvers are those of nodes and VMs. Each VM can cost a Perl start.
	Resolvers bool
	Votes     bool
}

// Outline is [Build] without a scan, and so without backups, sizes and problems.
func Outline(s *ask.Session, inv *ask.Inventory, hosts []services.Host, reads Reads) topology.Graph {
	b := newBuilder(s, &scan.Result{Inv: inv}, hosts)
	for _, of := range inv.Clusters {
		c := &scan.Cluster{Of: of}
		b.scan.Clusters = append(b.scan.Clusters, c)
		for _, storage := range estate.ValueOr(of.Cluster, parse.ClusterConfigs{}).Storages {
			for _, node := range show.Only(of.Nodes(), func(node string) bool { return estate.OnNode(storage, node) && !storage.Disabled }) {
				c.Storages = append(c.Storages, estate.Storage{
					Storage: show.Clean(storage.ID), Node: node, Cluster: inv.Label(of), Type: show.Clean(storage.Type), Shared: storage.Shared, Config: &storage,
				})
			}
		}
		b.addStorages(c)
		for _, p := range show.Only(inv.Places(of), func(p *ask.Place) bool { return p.Config != nil }) {
			b.needDisks(c, p)
		}
	}
	b.addSites()
	b.addDependencies(reads, nil)
	return b.model(&judge.Status{}).Graph()
}

// ItemsOf returns those of some services of a machine that are in a graph, or without any, the machine.
func ItemsOf(graph topology.Graph, machine string, own []services.Service) []topology.ID {
	ids := show.Each(own, func(s services.Service) topology.ID { return serviceID(machine, s.Unit) })
	if len(own) == 0 {
		ids = []topology.ID{topology.ID(machine)}
	}
	return show.Only(ids, func(id topology.ID) bool { return graph.Item(id) != nil })
}
