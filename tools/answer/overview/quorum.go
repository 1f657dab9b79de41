package overview

import (
	"slices"

	"pvelens/tools/collect/clusterhealth"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/model"
	"pvelens/tools/model/topology"
	"pvelens/tools/show"
)

// needVotes links the members of a cluster to each one without which they have no quorum.
func (b *builder) needVotes(c *inventory.Cluster) {
	if c.Lone || !model.Quorate(c.State) {
		return
	}
	view := model.EvacView{Cluster: c.View(b.scan.Inv)}
	view.Corosync, view.Quorum = clusterhealth.ReadQuorum(b.session, c)
	online := show.Only(c.Nodes(), func(node string) bool { return !model.Offline(c.State, node) })
	decisive := show.Only(online, func(node string) bool { return !model.ValueOr(view.KeepsQuorum(node), true) })
	isArmed, guests := model.ManagerOf(view.Cluster.HAState).Disarmed == "", b.scan.Inv.Places(c)
	for _, voter := range decisive {
		for _, node := range online {
			fences := isArmed && slices.ContainsFunc(guests, func(p *inventory.Place) bool { return p.Node == node && p.HAState == "started" })
			b.need(topology.Dependency{
				Client: nodeID(view.Cluster.Name, node), Server: nodeID(view.Cluster.Name, voter), Role: topology.Quorum, Source: topology.Configured,
				Detail: show.Either(fences, "a node with HA guests fences itself", "no guest could start or migrate"), Required: fences,
			})
		}
	}
}
