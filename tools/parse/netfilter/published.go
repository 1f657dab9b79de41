package netfilter

import (
	"net/netip"
	"slices"
)

// runtimeChains are where Docker and Podman translate published ports, if they use iptables.
var runtimeChains = []string{"DOCKER", "NETAVARK-HOSTPORT-DNAT", "CNI-HOSTPORT-DNAT"}

// ShowsRuntime reports whether the rules include those with which a runtime publishes ports.
func (r Rules) ShowsRuntime() bool {
	return slices.ContainsFunc(runtimeChains, func(name string) bool { return r.chains[chainID{"nat", name}] != nil })
}

// ReceivesPublished is [Rules.Receives] for a port that a runtime publishes from a container's address.
//
// A runtime without chains here may translate the packet where iptables-save does not show it, as with
// nftables, or pass it through a local process. The verdict is then certain only if both ways agree.
func (r Rules) ReceivesPublished(p Packet, container netip.AddrPort, interfaceTo func(netip.Addr) string) Verdict {
	local := r.Receives(p, interfaceTo)
	if r.ShowsRuntime() || local.Forwarded || local.Undecided {
		return local
	}
	p.original, p.Destination, p.Out = p.Destination, container, interfaceTo(container.Addr())
	if forwarded := r.filter("FORWARD", p); forwarded.Undecided || (forwarded.Blocker == "") != (local.Blocker == "") {
		return Verdict{Undecided: true, Suspect: forwarded.Blocker}
	}
	return local
}
