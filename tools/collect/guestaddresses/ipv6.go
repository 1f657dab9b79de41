package guestaddresses

import (
	"net/netip"
	"slices"
	"strings"

	"pvelens/tools/collect/inventory"
	"pvelens/tools/parse"
	"pvelens/tools/show"
)

// asksForIPv6 reports whether a guest's configuration has it get an address by SLAAC or DHCPv6.
func asksForIPv6(p *inventory.Place) bool {
	return slices.ContainsFunc(nicsOf(p), func(n parse.GuestNIC) bool { return n.IPv6Mode == "auto" || n.IPv6Mode == "dhcp" })
}

// stableIPv6 keeps one address of each /64, to leave out temporary ones, which no guest agent marks. That is
// the one made from a MAC address, or else the oldest: Linux lists it last, and Windows first.
func stableIPv6(p *inventory.Place, all []Sighting) (stable []Sighting) {
	isWindows := p.Config != nil && p.Type == "qemu" && strings.HasPrefix(p.Config.Current.OSType, "w")
	for _, alike := range show.Groups(all, func(s Sighting) netip.Prefix { return netip.PrefixFrom(s.Address, 64).Masked() }) {
		i := slices.IndexFunc(alike, func(s Sighting) bool { return isEUI64(s.Address) })
		if i < 0 {
			i = show.Either(isWindows, 0, len(alike)-1)
		}
		stable = append(stable, alike[i])
	}
	return stable
}

func isEUI64(a netip.Addr) bool {
	b := a.As16()
	return b[11] == 0xff && b[12] == 0xfe
}
