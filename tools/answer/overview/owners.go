package overview

import (
	"net/netip"
	"slices"
	"strings"

	"pvelens/tools/collect/baseline"
	"pvelens/tools/collect/guestaddresses"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/sites"
	"pvelens/tools/concurrent"
	"pvelens/tools/model"
	"pvelens/tools/model/services"
	"pvelens/tools/model/topology"
	"pvelens/tools/parse"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// owners knows which item has an address.
type owners struct {
	*builder
	byAddress map[netip.Addr][]topology.ID
	// macs holds the neighbour tables of the nodes that run a VM which cannot be entered.
	macs map[netip.Addr]string
	// routers are such VMs with several network cards.
	routers []services.Host
}

func (b *builder) guestOf(h services.Host) *inventory.Place {
	return sites.Guests(b.session, b.scan.Inv)[h.Subject]
}

// settingsOf is empty for a machine that is no guest.
func (b *builder) settingsOf(h services.Host) *parse.GuestSettings {
	if p := b.guestOf(h); p != nil && p.Config != nil {
		return &p.Config.Current
	}
	return &parse.GuestSettings{}
}

func (b *builder) findOwners() *owners {
	o := &owners{builder: b, byAddress: map[netip.Addr][]topology.ID{}, macs: map[netip.Addr]string{}}
	byMAC, nodes := map[string]topology.ID{}, []*session.Entry{}
	for _, h := range b.hosts {
		id, p, nics := topology.ID(h.Subject), b.guestOf(h), b.settingsOf(h).AllNICs()
		o.give(id, h.Addresses...)
		for _, nic := range nics {
			o.give(id, show.Each(nic.Prefixes(), netip.Prefix.Addr)...)
			byMAC[strings.ToLower(nic.MAC)] = id
		}
		if p == nil || h.Has(services.PortsPart) {
			continue
		}
		for _, seen := range guestaddresses.Open(b.session, b.scan.Inv).Of(p) {
			if seen.Source.IsOwn() && !seen.Former {
				o.give(id, seen.Address)
			}
		}
		if node, err := p.In.At(p.Node); err == nil && h.Kind == services.VM && h.State == services.Running {
			if nodes = appendNew(nodes, node); len(nics) > 1 {
				o.routers = append(o.routers, h)
			}
		}
	}
	containers := b.containersOnLAN()
	for address := range containers {
		if c := containers.At(address, dnsPort); c != nil { // only gateways and DNS servers are looked up
			o.byAddress[address] = []topology.ID{b.serviceOrMachine(c.Host.Subject, c.Unit)}
		}
	}
	for _, n := range slices.Concat(concurrent.Each(nodes, b.neighboursOf)...) {
		if o.macs[n.Addr] = n.MAC; o.byAddress[n.Addr] == nil {
			o.give(byMAC[n.MAC], n.Addr)
		}
	}
	for _, device := range b.session.Profile.Devices {
		if address := device.Address.Addr(); o.byAddress[address] == nil {
			o.give(b.deviceAt(address).ID, address)
		}
	}
	return o
}

func (b *builder) containersOnLAN() services.LANContainers {
	remembered, _ := baseline.Known(b.session)
	return services.FindLANContainers(b.hosts, remembered)
}

func (b *builder) neighboursOf(node *session.Entry) []parse.Neighbour {
	table, _ := session.Hear(b.session, node, "neighbours", parse.Neighbours) // without it, fewer owners are known
	return show.Only(table, func(n parse.Neighbour) bool { return n.MAC != "" })
}

func (o *owners) give(id topology.ID, addresses ...netip.Addr) {
	for _, address := range addresses {
		if id != "" && address.IsValid() {
			o.byAddress[address] = appendNew(o.byAddress[address], id)
		}
	}
}

// of returns what a client reaches at an address, or "". Each node can have the same address on a NAT
// bridge, and a stopped clone has that of its original.
func (o *owners) of(client services.Host, address netip.Addr) (topology.ID, topology.Source) {
	ids := o.byAddress[address]
	for _, near := range []topology.ID{topology.ID(client.Subject), nodeID(client.Cluster, client.Node)} {
		if slices.Contains(ids, near) {
			return near, topology.Configured
		}
	}
	if len(ids) > 1 {
		ids = show.Only(ids, func(id topology.ID) bool { return o.byID[id].State != topology.Stopped })
	}
	if len(ids) == 1 {
		return ids[0], topology.Configured
	}
	// A node learns the MAC of a gateway only if it talks to it, and never on a VLAN where it has no address.
	if o.macs[address] == "" && slices.Contains(o.gatewaysOf(client), address) {
		if routers := show.Only(o.routers, func(router services.Host) bool { return o.isAttached(router, client) }); len(routers) == 1 {
			return topology.ID(routers[0].Subject), topology.Inferred
		}
	}
	return "", ""
}

// isAttached takes an untagged card of the router for a trunk.
func (o *owners) isAttached(router, client services.Host) bool {
	for _, card := range o.settingsOf(router).AllNICs() {
		for _, nic := range o.settingsOf(client).AllNICs() {
			if router.Cluster == client.Cluster && card.Bridge == nic.Bridge && (card.VLAN == nil || *card.VLAN == model.ValueOr(nic.VLAN, 0)) {
				return true
			}
		}
	}
	return false
}

func appendNew[T comparable](list []T, item T) []T {
	if slices.Contains(list, item) {
		return list
	}
	return append(list, item)
}
