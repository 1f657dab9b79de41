package judge

import (
	"maps"
	"net/netip"
	"slices"

	"pvelens/tools/parse"
	"pvelens/tools/show"
)

// ringAddresses returns the addresses that corosync.conf gives each node, if it can be read.
func ringAddresses(t *Target) map[string][]netip.Addr {
	rings := map[string][]netip.Addr{}
	if config, _ := corosyncConfigSource.Try(t); config != nil {
		for _, node := range config.Nodes {
			rings[node.Name] = node.Rings
		}
	}
	return rings
}

// lostRingAddresses reports a node that has none of the addresses that corosync.conf gives it.
func lostRingAddresses(t *Target) *Finding {
	configured := ringAddresses(t)[t.Node]
	links, _ := LinksSource.Try(t)
	own := nodeAddresses(links)
	mayBeOwn := func(a netip.Addr) bool { return !a.IsGlobalUnicast() || slices.Contains(own, a) }
	if len(configured) == 0 || len(own) == 0 || slices.ContainsFunc(configured, mayBeOwn) {
		return nil
	}
	summary := "cannot join its cluster, because corosync.conf expects it at " + show.Few(show.Texts(configured)) +
		" but it has " + show.Few(show.Texts(own))
	return isolated(t, summary).ofSubject("").givingReason().remedy(Remedy{
		Advice: "Restore the old address. To keep the new one, change the node's ring address and raise config_version in " +
			"/etc/pve/corosync.conf on a node with quorum, copy that file to /etc/corosync/corosync.conf on this node, and restart corosync on all nodes.",
		Precondition: "Restarting corosync can fence nodes with HA guests, so stop pve-ha-lrm and then pve-ha-crm everywhere first.",
	})
}

// explainSilentPeers says so if the node gets no ARP reply from any other member.
func explainSilentPeers(t *Target, f *Finding) *Finding {
	rings := ringAddresses(t)
	neighbours, _ := NeighboursSource.Try(t)
	var peers []netip.Addr
	for _, node := range slices.Sorted(maps.Keys(rings)) {
		if node != t.Node {
			peers = append(peers, rings[node]...)
		}
	}
	silent := show.Only(peers, func(address netip.Addr) bool {
		return slices.ContainsFunc(neighbours, func(n parse.Neighbour) bool { return n.Addr == address && isUnanswered(n) })
	})
	if len(peers) == 0 || len(silent) < len(peers) {
		return f
	}
	return f.detail("It gets no ARP reply from " + show.Few(show.Texts(silent)) + ".").
		advise("Check the cable, switch port and VLAN of the cluster network.")
}
