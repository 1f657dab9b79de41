package hop

import (
	"cmp"
	"fmt"
	"net/netip"
	"slices"

	"pvelens/tools/model"
	"pvelens/tools/model/services"
	"pvelens/tools/parse"
	"pvelens/tools/show"
)

func (e end) interfaceTo(address netip.Addr) string {
	route, _ := lookUp(e.network, address)
	return route.Interface
}

// mayBeTranslated reports whether the server may see another address than the client's own.
func (in *inspection) mayBeTranslated() bool {
	route, _ := lookUp(in.client.network, in.server.address)
	return route.Gateway.IsGlobalUnicast()
}

// bypassesRoutes reports whether the client is a container with its own address on the LAN.
func (in *inspection) bypassesRoutes() bool {
	return slices.ContainsFunc(in.client.Services, func(s services.Service) bool { return s.Unit == in.Unit && in.client.OwnAddress(s).IsValid() })
}

func (in *inspection) describeRoute() string {
	route, known := lookUp(in.client.network, in.server.address)
	switch {
	case !known, in.bypassesRoutes():
		return ""
	case route.Interface == "":
		return fmt.Sprintf("%s has no route to %s", in.client.Who, in.server.address)
	}
	text := fmt.Sprintf("%s routes %s by %s", in.client.Who, in.server.address, route.network)
	if route.Gateway.IsGlobalUnicast() {
		text += " via " + route.Gateway.String()
	}
	text += " on " + show.ID(show.Clean(route.Interface))
	if name := in.client.bridgeNetwork(route.network); name != "" || containerBridge.MatchString(route.Interface) {
		text += " (" + show.Join(" ", "container network", show.ID(name)) + ")"
	}
	return text
}

// isOnLAN reports whether an address is in the subnet of the end's main one, and none of its containers has it.
func (e end) isOnLAN(address netip.Addr) bool {
	mayHaveIt := func(s services.Service) bool {
		return s.Container != nil && s.State == services.Running && (s.Container.Told == nil || services.NetworkWith(*s.Container, address) != "")
	}
	hasBoth := func(r parse.TableRoute) bool {
		return r.Destination.Bits() > 0 && r.Destination.Contains(address) && r.Destination.Contains(cmp.Or(e.Addresses...))
	}
	return e.Has(services.ContainersPart) && !slices.ContainsFunc(e.Services, mayHaveIt) && slices.ContainsFunc(e.network.Tables, hasBoth)
}

func (in *inspection) routeThere() *Obstacle {
	mayBeOwnContainer := in.server.Subject == "" && !in.client.isOnLAN(in.server.address)
	if mayBeOwnContainer || in.bypassesRoutes() {
		return nil
	}
	return in.misrouted(in.client, in.server, "connections")
}

func (in *inspection) routeBack() *Obstacle {
	o := in.misrouted(in.server, in.client, "replies")
	if o != nil {
		o.AtServer, o.Doubtful = true, o.Doubtful || in.mayBeTranslated() && in.State != MayFail
	}
	return o
}

func (in *inspection) misrouted(from, to end, traffic string) *Obstacle {
	route, known := lookUp(from.network, to.address)
	if !known || !slices.Contains(from.network.Addresses, from.address) {
		return nil
	}
	o := &Obstacle{Kind: Routing, Next: "Check the address, prefix length, gateway and routes of " + from.Who + "."}
	switch name := from.bridgeNetwork(route.network); {
	case route.Interface == "":
		o.Clause = fmt.Sprintf("%s has no route for its %s to %s", from.Who, traffic, to)
	case name != "" || containerBridge.MatchString(route.Interface):
		kind := show.Either(slices.Contains(from.Runtimes, services.Podman), "container network", "Docker network")
		o.Clause = fmt.Sprintf("%s sends its %s to %s into %s, which covers that address",
			from.Who, traffic, to, show.Either(name == "", "a "+kind, "the "+kind+" "+show.ID(name)))
		o.Evidence = fmt.Sprintf("%s → %s in %s", route.network, show.ID(show.Clean(route.Interface)), from.Who)
		o.Next = "Remove that network, or recreate it with a subnet that the LAN does not use."
		o.Replaces = from.containersOn(name)
	case from.network.Unanswered(route.Gateway):
		o.Clause = fmt.Sprintf("%s sends its %s to %s through the gateway %s, which does not answer", from.Who, traffic, to.Who, route.Gateway)
		o.Doubtful = in.State == Works
	default:
		return nil
	}
	return o
}

// bridgeNetwork names the container network with a subnet, if the machine is its gateway.
func (e end) bridgeNetwork(subnet netip.Prefix) string {
	for _, s := range e.Services {
		for _, n := range model.ValueOr(s.Container, model.Container{}).Networks {
			if n.IPv4.Masked() == subnet && n.Gateway != e.address && slices.Contains(e.Addresses, n.Gateway) {
				return n.Name
			}
		}
	}
	return ""
}

// containersOn returns the containers on a network, or all if its name is not known.
func (e end) containersOn(network string) (containers []model.Container) {
	for _, s := range e.Services {
		isMember := func(n parse.ContainerNetwork) bool { return n.Name == network }
		if s.Container != nil && (network == "" || slices.ContainsFunc(s.Container.Networks, isMember)) {
			containers = append(containers, *s.Container)
		}
	}
	return containers
}

// link tests two guests of one subnet. An unanswered ARP request alone may date from a reboot.
func (in *inspection) link() *Obstacle {
	if in.server.guest == nil || !in.client.network.Unanswered(in.server.address) || !slices.Contains(in.server.Addresses, in.server.address) {
		return nil
	}
	o := &Obstacle{Kind: Routing, AtServer: true, Next: "Check the bridge and the VLAN tag of both guests."}
	unanswered := fmt.Sprintf("%s gets no ARP reply from %s", in.client.Who, in.server)
	switch a, b := in.client.segment(), in.server.segment(); {
	case in.State == Works:
		return nil
	case a.bridge != "" && b.bridge != "" && (a.vlan != b.vlan || a.bridge != b.bridge && in.client.Node == in.server.Node):
		o.Clause, o.Evidence = fmt.Sprintf("%s is on %s, but %s is on %s", in.server.Who, b, in.client.Who, a), unanswered
	case in.State == MayFail:
		o.Clause, o.Doubtful = unanswered, true
	default:
		return nil
	}
	return o
}

type segment struct {
	bridge string
	vlan   int64
}

func (s segment) String() string {
	return show.ID(s.bridge) + show.Either(s.vlan == 0, " without a VLAN tag", fmt.Sprintf(" with VLAN tag %d", s.vlan))
}

// segment is zero if the device with the end's address is not known.
func (e end) segment() segment {
	if e.guest.Config == nil {
		return segment{}
	}
	nics := e.guest.Config.Current.AllNICs()
	nic := model.Find(nics, func(n parse.GuestNIC) bool { return len(nics) == 1 || n.IPv4Address.Addr() == e.address })
	if nic == nil {
		return segment{}
	}
	return segment{nic.Bridge, model.ValueOr(nic.VLAN, 0)}
}
