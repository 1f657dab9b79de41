package sitecheck

import (
	"cmp"
	"net/netip"
	"slices"
	"strings"

	"pvelens/tools/collect/inventory"
	"pvelens/tools/model"
	"pvelens/tools/parse"
	"pvelens/tools/session"
)

// mayBeUnreached reports whether an address may be that of a node which was not reached, or of one of its guests.
func (c *proposer) mayBeUnreached(address netip.Addr) bool {
	inv := cmp.Or(c.inv, &inventory.Inventory{})
	for _, cluster := range inv.Clusters {
		isUnreached := func(node string) bool {
			_, err := cluster.At(node)
			return err != nil
		}
		if slices.ContainsFunc(cluster.State.Members.Nodes, func(m parse.Member) bool { return m.IP == address.String() && isUnreached(m.Name) }) {
			return true
		}
		for _, guest := range inv.Places(cluster) {
			if !guest.Template && isUnreached(guest.Node) && c.mayHold(guest, address) {
				return true
			}
		}
	}
	return false
}

// mayHold rules out an address that is not configured by the MAC that answers for it, or else by the
// guest having fixed addresses only.
func (c *proposer) mayHold(guest *inventory.Place, address netip.Addr) bool {
	if guest.Config == nil {
		return true
	}
	nics := guest.Config.Current.NICsAndIPConfigs()
	if slices.ContainsFunc(nics, func(nic parse.GuestNIC) bool {
		return nic.IPv4Address.Addr() == address || nic.IPv6Address.Addr() == address
	}) {
		return true
	}
	if mac := c.macAt(guest.In, address); mac != "" {
		return slices.ContainsFunc(nics, func(nic parse.GuestNIC) bool { return strings.EqualFold(nic.MAC, mac) })
	}
	return guest.Status != model.Stopped && slices.ContainsFunc(nics, func(nic parse.GuestNIC) bool { return !nic.IPv4Address.IsValid() })
}

// macAt returns what the first node that knows an address has in its neighbour table, or "".
func (c *proposer) macAt(cluster *inventory.Cluster, address netip.Addr) string {
	for _, node := range cluster.Nodes() {
		e, err := cluster.At(node)
		if err != nil {
			continue
		}
		table, _ := session.Hear(c.s, e, "neighbours", parse.Neighbours) // without it, there are fewer proposals
		if n := model.Find(table, func(n parse.Neighbour) bool { return n.Addr == address && n.MAC != "" }); n != nil {
			return n.MAC
		}
	}
	return ""
}
