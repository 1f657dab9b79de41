package guestaddresses

import (
	"net/netip"
	"slices"
	"strings"

	"pvelens/tools/collect/inventory"
	"pvelens/tools/model"
	"pvelens/tools/parse"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// LearnNode remembers a node's own addresses.
func (d Directory) LearnNode(node string, links []parse.Link) {
	for _, l := range links {
		d.noteNode(node, show.Each(l.Addresses, func(a parse.LinkAddress) netip.Addr { return a.Prefix.Addr() }))
		for _, a := range l.Addresses {
			d.change(func() { d.nodeSubnets = append(d.nodeSubnets, a.Prefix) })
			d.LearnUse(Use{Address: a.Prefix.Addr(), Who: "node " + node, MAC: l.MAC, Node: node, Dev: l.Name, ByNode: true})
		}
	}
}

// LearnNeighbours takes the whole table of one node.
func (d Directory) LearnNeighbours(table []model.NeighbourSeen) {
	d.learnCleared(table)
	d.LearnReplies(d.repliesIn(table))
}

func (d Directory) repliesIn(table []model.NeighbourSeen) []model.NeighbourSeen {
	return show.Only(table, func(n model.NeighbourSeen) bool { return n.Answered() && !d.IsLeftover(n) })
}

// LearnReplies remembers who has replied to a node, unless a guest's configuration says as much.
func (d Directory) LearnReplies(replies []model.NeighbourSeen) {
	d.noteNeighbours(replies)
	if !d.IsKept() {
		return
	}
	guests := d.guestsByMAC()
	for _, n := range show.Only(replies, func(n model.NeighbourSeen) bool { return d.networkOf(n.Addr).IsValid() }) {
		use := Use{Address: n.Addr, MAC: n.MAC, Node: n.Node, Dev: n.Dev, IsStale: n.Grade() != parse.GradeAnswered}
		if _, isRemoved := d.removedNICs()[n.MAC]; isRemoved && !use.IsStale {
			d.learnNIC(nicChange{mac: n.MAC, livesOn: true})
		}
		if p := guests[n.MAC]; p != nil {
			if slices.Contains(configuredAddresses(p), n.Addr) {
				continue
			}
			d.learnNIC(nicChange{mac: n.MAC, address: n.Addr})
			use.Who, use.ByGuest = p.Who(), use.IsStale || !d.lacks(p, n.Addr)
		}
		if !n.MayBeProxy(use.Who) {
			d.LearnUse(use)
		}
	}
}

// lacks reports whether a guest's interfaces were read without an address. It can still answer for that
// address, as MetalLB and proxy ARP do.
func (d Directory) lacks(p *inventory.Place, a netip.Addr) bool {
	interfaces, wereRead := d.recordOf(p)[FamilyOf(a)]
	return wereRead && !interfaces.has(a)
}

func (d Directory) guestsByMAC() map[string]*inventory.Place {
	type key struct{ inv *inventory.Inventory }
	guests, _ := session.Once(d.s, key{d.inv}, func() (map[string]*inventory.Place, error) {
		byMAC := map[string]*inventory.Place{}
		for _, p := range Guests(d.inv) {
			for _, nic := range nicsOf(p) {
				byMAC[strings.ToLower(nic.MAC)] = p
			}
		}
		return byMAC, nil
	})
	return guests
}

// Neighbours are the entries of a node's table, each with how many addresses its MAC
// answers for on that interface. Where an address there got no answer, no proxy
// answers for all of them: then a MAC with many addresses is a machine that has them.
func Neighbours(cluster, node string, table []parse.Neighbour) []model.NeighbourSeen {
	type network struct {
		dev string
		v6  bool
	}
	type machine struct {
		network
		mac string
	}
	count, silent := map[machine]int{}, map[network]bool{}
	on := func(x parse.Neighbour) network { return network{x.Dev, x.Addr.Is6()} }
	for _, x := range table {
		if x.Answered() && !x.Addr.IsLinkLocalUnicast() {
			count[machine{on(x), x.MAC}]++
		}
		silent[on(x)] = silent[on(x)] || x.State == parse.NeighbourFailed
	}
	return show.Each(table, func(x parse.Neighbour) model.NeighbourSeen {
		s := model.NeighbourSeen{Cluster: cluster, Node: node, Neighbour: x, Shared: count[machine{on(x), x.MAC}]}
		if silent[on(x)] {
			s.Shared = min(s.Shared, 1)
		}
		return s
	})
}
