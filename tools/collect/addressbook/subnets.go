package addressbook

import (
	"maps"
	"net/netip"
	"slices"

	"pvelens/tools/model"
	"pvelens/tools/show"
)

// subnetOf returns an address's network as most nodes have it, or else most guests, SDN or the profile.
func (b *Book) subnetOf(a netip.Addr) netip.Prefix { return b.subnetWith(a, nil) }

// subnetWith also counts the guests among vantages that have no configured address.
func (b *Book) subnetWith(a netip.Addr, vantages []*vantage) netip.Prefix {
	users := map[netip.Prefix]int{}
	for _, u := range b.uplinks(a) {
		users[u.Prefix.Masked()]++
	}
	if len(users) == 0 {
		for _, link := range b.guestLinksOf(a) {
			users[link.Prefix] += b.guestsOnLink[link]
		}
		for _, v := range show.Only(vantages, func(v *vantage) bool { return !v.isConfigured }) {
			users[v.link.Prefix]++
		}
	}
	if len(users) == 0 {
		network := model.Find(slices.Concat(b.Networks, b.s.Profile.PermittedNetworks), func(n netip.Prefix) bool { return n.Contains(a) })
		return model.ValueOr(network, netip.Prefix{}).Masked()
	}
	// The smaller subnet wins a tie, since a guest still reaches the rest of the larger one through its router.
	score := func(p netip.Prefix) []int {
		isUsual := p.Bits() == show.Either(a.Is4(), 24, 64)
		return []int{users[p], model.BoolInt(slices.Contains(b.s.Profile.PermittedNetworks, p)), model.BoolInt(isUsual), p.Bits()}
	}
	return slices.MaxFunc(slices.Collect(maps.Keys(users)), func(x, y netip.Prefix) int { return slices.Compare(score(x), score(y)) })
}
