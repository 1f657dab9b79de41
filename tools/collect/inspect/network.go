package inspect

import (
	"net/netip"
	"slices"

	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/lxc"
	"pvelens/tools/collect/networks"
	"pvelens/tools/concurrent"
	"pvelens/tools/model/facts"
	"pvelens/tools/parse"
	"pvelens/tools/parse/machine"
	"pvelens/tools/session"
)

// Searchable returns the interfaces and devices of all nodes, with their guests.
func Searchable(s *session.Session, inv *inventory.Inventory, withPortVLANs bool) []facts.Machine {
	result := facts.Result{Machines: readEach(s, inv, Nodes(inv), func(r *reader) {
		concurrent.Together(r.nodeInterfaces, r.devices)
		if withPortVLANs {
			r.addPortVLANs()
		}
	})}
	result.HidePlumbing()
	return result.Machines
}

func (r *reader) network() {
	switch {
	case r.Guest != nil:
		concurrent.Together(r.guestNetwork, func() { r.readWiring() })
	case r.entry == nil:
		r.nodeInterfaces()
	default:
		r.nodeNetwork()
	}
}

// readWiring returns the node's interfaces, and sets the segments of the target's guests.
func (r *reader) readWiring() []facts.Interface {
	var links []machine.Link
	if r.entry != nil {
		links = session.Tell(r.s, r.entry, "addresses", machine.NodeLinks).Value
	}
	interfaces := facts.Interfaces(links)
	if slices.ContainsFunc(links, facts.InOVS) {
		interfaces = facts.OVSInterfaces(links, session.Told(r.s, r.entry, "node-config", parse.ParseNodeConfig, r.s.Tolerate).Value)
	}
	readSDN := func() *parse.SDN {
		return session.Told(r.s, r.Cluster.Server, "sdn", parse.ParseSDN, r.s.Tolerate).Value
	}
	r.out.Segments = facts.Segments(r.guests(), interfaces, readSDN)
	return interfaces
}

func (r *reader) nodeInterfaces() { r.out.Interfaces = r.readWiring() }

func (r *reader) nodeNetwork() {
	var cards map[string]parse.CardState
	concurrent.Together(
		func() {
			r.nodeInterfaces()
			r.addPortVLANs()
		},
		func() { r.out.Routes = facts.Routes(session.Tell(r.s, r.entry, "routes", parse.Routes).Value) },
		func() {
			if network := session.Told(r.s, r.entry, "node-network", parse.ParseNodeNetwork, r.s.Tolerate); network.Ok {
				cards, r.out.Forwarding = network.Value.Cards, facts.ForwardingOf(network.Value.Forwarding)
			}
		},
		func() {
			if logs := session.Tell(r.s, r.entry, "node-logs", parse.ParseNodeLogs); logs.Ok {
				r.out.DNS = &machine.DNS{Servers: logs.Value.Nameservers}
			}
		},
	)
	for i, link := range r.out.Interfaces {
		if link.Kind == machine.Ethernet { // a virtual interface reports a nominal speed
			r.out.Interfaces[i].SpeedMbit = cards[link.Name].SpeedMbit
		}
	}
}

func (r *reader) addPortVLANs() {
	var ports []string
	for _, link := range r.out.Interfaces {
		if link.IsVLANAware() {
			ports = append(ports, link.Ports...)
		}
	}
	if ports == nil {
		return
	}
	vlans := map[string][]string{}
	for _, port := range session.Tell(r.s, r.entry, "bridge-vlans", parse.BridgeVLANs).Value {
		for _, vlan := range port.VLANs {
			vlans[port.Name] = append(vlans[port.Name], vlan.String())
		}
	}
	for i, link := range r.out.Interfaces {
		if slices.Contains(ports, link.Name) {
			r.out.Interfaces[i].VLANs = vlans[link.Name]
		}
	}
}

func (r *reader) guestNetwork() {
	r.out.NICs = r.Guest.Config.Current.AllNICs()
	if r.entry == nil {
		return
	}
	tables, err := r.tablesWithForwarding()
	hasAddress := slices.ContainsFunc(tables.Links, func(l machine.Link) bool { return len(l.Addresses) > 0 })
	switch {
	case err != nil:
	case tables.Links == nil, tables.Routes == nil && hasAddress:
		err = r.notInspectable("its program ip is missing or has failed, so not all routes are known")
	case tables.DNS == nil:
		err = r.notInspectable("its resolv.conf could not be searched")
	}
	r.miss(err)
	if err != nil && r.mayFallBack(err) {
		r.addBasicNetwork(&tables)
	}
	r.out.Interfaces, r.out.Routes, r.out.DNS = facts.Interfaces(tables.Links), facts.Routes(tables.Routes), tables.DNS
}

// addBasicNetwork fills in what needs no program in the guest: its addresses, and a container's
// gateway and DNS servers. The result is incomplete already, so it reports no further failure.
func (r *reader) addBasicNetwork(tables *machine.Tables) {
	quiet := r.s.Isolated()
	if tables.Links == nil {
		interfaces, _ := networks.ReadInterfaces(quiet, r.Guest)
		for _, i := range interfaces {
			tables.Links = append(tables.Links, machine.Link{Name: i.Name, MAC: i.MAC, Addresses: i.Addresses})
		}
	}
	if r.Guest.Type != "lxc" {
		return
	}
	if tables.DNS == nil {
		resolvers, _ := lxc.ReadResolvers(quiet, r.entry)
		if own, found := resolvers[r.Guest.VMID]; found {
			tables.DNS = &machine.DNS{Servers: own.Servers, Upstreams: own.ResolvedServers}
		}
	}
	if tables.Routes == nil {
		networks, _ := lxc.ReadNetworks(quiet, r.entry)
		for _, route := range networks[r.Guest.VMID].Routes {
			if route.Destination.IsUnspecified() && !route.Gateway.IsUnspecified() {
				tables.Routes = append(tables.Routes, parse.Route{Gateways: []netip.Addr{route.Gateway}, Devs: []string{route.Interface}})
			}
		}
	}
}
