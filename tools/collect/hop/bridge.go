package hop

import (
	"cmp"
	"fmt"
	"net/netip"
	"slices"

	"pvelens/tools/collect/inventory"
	"pvelens/tools/model/services"
	"pvelens/tools/parse/procfs"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// ToOwnHost judges the connection from a container to a program of its own guest, which arrives on a
// bridge and not from the LAN. A zero address stands for the bridge's own. It costs a Perl start.
func ToOwnHost(s *session.Session, inv *inventory.Inventory, h services.Host, client services.Service, address netip.Addr, port uint16) (v Verdict) {
	in := inspection{Connection: Connection{Port: services.Port{Protocol: procfs.TCP, Number: port}, State: MayFail}, s: s.Isolated(), inv: inv}
	in.server = in.read(h)
	for _, network := range h.NetworkOwner(client).Container.Networks { // it may use any of them
		in.client.address, in.server.address = network.IPv4.Addr(), cmp.Or(address, network.Gateway)
		rules, ok := in.rulesOf(in.server)
		if !ok || !network.IPv4.IsValid() || !slices.Contains(h.Addresses, network.Gateway) {
			return Verdict{}
		}
		p := in.packet()
		p.In = in.server.interfaceTo(p.Source)
		received := rules.Receives(p, in.server.interfaceTo)
		if received.Blocker == "" {
			return Verdict{ServerRulesPass: !received.Undecided, ServerRulesUndecided: received.Undecided}
		}
		v.Obstacle = &Obstacle{
			Kind: Filtering, AtServer: true, Evidence: "iptables " + received.Blocker,
			Clause: fmt.Sprintf("the firewall inside %s does not admit its own container %s to port %d", h.Who, show.ID(client.Name), port),
			Next:   fmt.Sprintf("Allow %s, the network %s, to reach that port in the firewall inside %s.", network.IPv4.Masked(), show.ID(network.Name), h.Who),
		}
	}
	return v
}
