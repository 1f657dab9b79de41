package firewall

import (
	"maps"
	"slices"
	"strings"
)

// Boundaries returns, in order, the ports after first and up to last at which a verdict may differ from that of the
// port before.
func (f Filter) Boundaries(first, last uint16) (ports []uint16) {
	lists := slices.Clone(builtInPorts)
	for _, own := range []*file{&f.Config.cluster, f.Config.guests[f.VMID], f.hostFile()} {
		if own == nil {
			continue
		}
		for _, r := range slices.Concat(append(slices.Collect(maps.Values(own.groups)), own.rules)...) {
			m := macros[macroNames[strings.ToLower(r.macro)]]
			lists = append(lists, r.destPorts, m.tcp, m.udp)
		}
	}
	for _, list := range lists {
		listed, _ := nftables.parsePorts(list) // which accepts every list that iptables does
		for _, s := range listed {
			for _, port := range []uint64{s.start, s.end} {
				if port > uint64(first) && port <= uint64(last) {
					ports = append(ports, uint16(port))
				}
			}
		}
	}
	slices.Sort(ports)
	return slices.Compact(ports)
}
