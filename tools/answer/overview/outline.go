package overview

import (
	"pvelens/tools/answer/scan"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/judge"
	"pvelens/tools/model"
	"pvelens/tools/model/services"
	"pvelens/tools/model/topology"
	"pvelens/tools/parse"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// Reads selects the sources that only some subjects need.
type Reads struct {
	// Resolvers are those of nodes and VMs. Each VM can cost a Perl start.
	Resolvers bool
	Votes     bool
}

// Outline is [Build] without a scan, and so without backups, sizes and problems.
func Outline(s *session.Session, inv *inventory.Inventory, hosts []services.Host, reads Reads) topology.Graph {
	b := newBuilder(s, &scan.Result{Inv: inv}, hosts)
	for _, of := range inv.Clusters {
		c := &scan.Cluster{Of: of}
		b.scan.Clusters = append(b.scan.Clusters, c)
		for _, storage := range model.ValueOr(of.Cluster, parse.ClusterConfigs{}).Storages {
			for _, node := range show.Only(of.Nodes(), func(node string) bool { return model.OnNode(storage, node) && !storage.Disabled }) {
				c.Storages = append(c.Storages, model.Storage{
					Storage: show.Clean(storage.ID), Node: node, Cluster: inv.Label(of), Type: show.Clean(storage.Type), Shared: storage.Shared, Config: &storage,
				})
			}
		}
		b.addStorages(c)
		for _, p := range show.Only(inv.Places(of), func(p *inventory.Place) bool { return p.Config != nil }) {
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
