package trace

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"pvelens/tools/collect/locate"
	"pvelens/tools/model"
	"pvelens/tools/model/impact"
	"pvelens/tools/model/normal"
	"pvelens/tools/model/services"
	"pvelens/tools/model/symptom"
	"pvelens/tools/parse"
	"pvelens/tools/parse/routes"
	"pvelens/tools/show"
)

// A containerHop leads from a proxy to a container without a published port: one of the same machine, or one
// with an address of its own.
type containerHop struct {
	locate.Hop
	machine *locate.Machine
	proxy   services.Service
	// server is the container that the route means, or nil.
	server *services.Service
	// isLoopback is set if the route leads into the proxy's own network namespace.
	isLoopback bool
	// past is that of server.
	past past
	// worked is when the site last did.
	worked time.Time
}

func (w *walk) containerHop(h locate.Hop) containerHop {
	m, u := h.Proxy.Machine, h.Upstream
	c := containerHop{Hop: h, machine: m, proxy: h.Proxy.Services[0], worked: w.subject.Past.WorkedAt}
	isIsolated := m.NetworkOwner(c.proxy).HasOwnNetwork()
	isNamed := func(s services.Service) bool {
		return s.State == services.Running && s.HasHostName(u.Host) && s.User() == c.proxy.User()
	}
	switch named := show.Only(m.Services, isNamed); {
	case isIsolated && (u.Host == "localhost" || u.Address().IsLoopback()):
		c.server, c.isLoopback = &c.proxy, true
	case u.Direct && h.Next != nil:
		c.machine, c.server = h.Next, locate.Find(h.Next.Services, u.Unit)
	case u.Internal:
		c.server = locate.Find(m.Services, u.Unit)
	case isIsolated && u.Host != "" && u.Subject == "" && len(named) == 1:
		c.server = &named[0]
	}
	c.past = w.world.Directory.ContainerChanges(c.machine, cmp.Or(c.server, &services.Service{Unit: u.Unit}).Unit)
	return c
}

// mismatch returns the first step at which a connection would fail, or nil.
func (c containerHop) mismatch() *mismatch {
	var found *mismatch
	switch {
	case c.proxy.State != services.Running:
	case c.Upstream.Direct:
		return c.closedOnLAN()
	case c.server == nil && !c.Upstream.Internal:
		found = cmp.Or(c.vacantAddress(), c.sharedName())
	case c.server == nil:
		found = c.renamed()
	case c.server.State != services.Running, c.server.Container == nil:
	case c.isLoopback:
		found = c.ownLoopback()
	default:
		found = cmp.Or(c.noCommonNetwork(), c.unresolvedName(), c.vacantAddress(), c.closedPort(), c.strayNetwork(), c.sharedName(), c.oldAddress())
	}
	if found != nil {
		// A name that no route links to the container may also be that of a guest.
		found.doubtful = found.doubtful || c.Next != nil && c.Next != c.machine
	}
	return found
}

func (c containerHop) serverName() string { return locate.Label(*c.server) + c.machine.AsPlace() }

func (c containerHop) proxyName() string { return show.ID(c.proxy.Name) }

// setting names the place where the route is changed.
func (c containerHop) setting() string {
	switch {
	case c.Route.Origin == routes.InLabels:
		return "its labels"
	case c.Route.Tunnel:
		return "the tunnel's rule"
	}
	return "the proxy"
}

func (c containerHop) commonNetworks() []string {
	own := networksOf(c.machine.NetworkOwner(c.proxy))
	return show.Only(networksOf(c.machine.NetworkOwner(*c.server)), func(name string) bool { return slices.Contains(own, name) })
}

func (c containerHop) noCommonNetwork() *mismatch {
	from, to := c.machine.NetworkOwner(c.proxy), c.machine.NetworkOwner(*c.server)
	if !from.IsIsolatedFrom(to) {
		return nil
	}
	found := &mismatch{
		stage: impact.Network, at: *c.server, evidence: attachment(from) + "; " + attachment(to),
		clause: fmt.Sprintf("%s shares no network with %s", c.Proxy, locate.Label(*c.server)), next: "Attach both containers to one network.",
		replaces: containersOf(from, to),
		doubtful: c.machine.OwnAddress(to).IsValid() && c.Upstream.Address().IsValid(), // the LAN may lead there
	}
	if left := c.past.leaving(networksOf(from)); left != nil {
		found.clause = fmt.Sprintf("%s left the network %s, and now shares none with %s", c.serverName(), show.ID(left.From), c.proxyName())
		found.next = "Attach it to " + show.ID(left.From) + " again."
		found.replaces = containersOf(to)
	}
	return found
}

// strayNetwork finds a network that Traefik may choose for a container although it is not on it. The
// settings that decide are not read, but only the wrong choice makes a listening port time out.
func (c containerHop) strayNetwork() *mismatch {
	from, to, common := c.machine.NetworkOwner(c.proxy), c.machine.NetworkOwner(*c.server), c.commonNetworks()
	others := show.Only(networksOf(to), func(name string) bool { return !slices.Contains(common, name) })
	if c.Route.Origin != routes.InLabels || !from.HasOwnNetwork() || len(common) == 0 || len(others) == 0 {
		return nil
	}
	return &mismatch{
		stage: impact.Proxy, at: *c.server, doubtful: true, produces: symptom.NoReply, evidence: attachment(from) + "; " + attachment(to),
		clause: fmt.Sprintf("%s may use the address of %s on the network %s, which it cannot reach", c.Proxy, locate.Label(*c.server), show.ID(others[0])),
		next:   "Give the container the label traefik.docker.network=" + show.ID(common[0]) + ", and recreate it.", replaces: containersOf(*c.server),
	}
}

// unresolvedName does not apply to a proxy that gets its addresses from Docker.
func (c containerHop) unresolvedName() *mismatch {
	owner := c.machine.NetworkOwner(*c.server)
	isOwnName := strings.EqualFold(c.server.Name, c.Upstream.Host) || strings.EqualFold(c.server.Container.Service, c.Upstream.Host)
	switch {
	case !isOwnName, c.Route.Origin == routes.InLabels, c.proxy.IsOneOf("traefik"):
		return nil
	case owner.Unit != c.server.Unit:
		return &mismatch{
			stage: impact.Proxy, at: *c.server, doubtful: true, // the name may be an alias of the owner
			clause: fmt.Sprintf("%s asks for %s by name, but that uses the network of %s and has no name of its own there", c.Proxy, locate.Label(*c.server), show.ID(owner.Name)),
			next:   "Use " + show.ID(owner.Name) + " as the upstream's name.",
		}
	case slices.Equal(c.commonNetworks(), []string{"bridge"}):
		return &mismatch{
			stage: impact.Network, at: *c.server, doubtful: true, // they may be linked
			clause: fmt.Sprintf("%s shares only Docker's default network with %s, and that resolves no names", c.Proxy, locate.Label(*c.server)),
			next:   "Create a network, and attach both containers to it.", replaces: containersOf(c.proxy, *c.server),
		}
	}
	return nil
}

// vacantAddress finds an address on one of the proxy's bridges that no container has.
func (c containerHop) vacantAddress() *mismatch {
	address, from := c.Upstream.Address(), c.machine.NetworkOwner(c.proxy)
	if !from.HasOwnNetwork() || !c.machine.Has(services.ContainersPart) || c.machine.Holds(address) || c.Next != nil && c.Next != c.machine {
		return nil
	}
	bridge := model.Find(from.Container.Networks, func(n parse.ContainerNetwork) bool {
		return n.IPv4.Contains(address) && slices.Contains(c.machine.Addresses, n.Gateway)
	})
	mayHaveIt := func(s services.Service) bool {
		isUnread := s.State == services.Running && s.Container != nil && s.Container.Told == nil
		return isUnread || s.Container != nil && services.NetworkWith(*s.Container, address) != ""
	}
	if bridge == nil || slices.ContainsFunc(c.machine.Services, mayHaveIt) {
		return nil
	}
	return &mismatch{
		stage: impact.Proxy, at: model.ValueOr(c.server, c.proxy),
		clause: fmt.Sprintf("%s sends requests to %s, which no container on the network %s has", c.Proxy, address, show.ID(bridge.Name)),
		next:   "Use the container's name as the upstream. Its address can change with each start.",
	}
}

func (c containerHop) ownLoopback() *mismatch {
	number, sockets := c.Upstream.Port, c.machine.SocketsAt(c.proxy)
	meant, _ := portIn(c.machine.Services, tcpPort(number))
	switch {
	case sockets != nil && sockets.Listener(number) != nil, sockets == nil && (meant == nil || c.proxy.Exposes(number)):
		return nil
	case c.Upstream.Internal && c.Upstream.Unit != c.proxy.Unit: // a container that shares its network should listen
		return nil
	}
	found := &mismatch{
		stage: impact.Proxy, at: c.proxy, doubtful: sockets == nil,
		clause: fmt.Sprintf("%s sends requests to %s, which is its own container and not the machine", c.Proxy, c.Upstream),
		next:   "Use a container's name or the machine's address as the upstream.",
	}
	if meant == nil || meant.Unit == c.proxy.Unit {
		found.stage, found.symptom = impact.Port, true
		found.clause = fmt.Sprintf("nothing listens on %s inside %s", c.Upstream, c.Proxy)
		found.next = "Read its log, and check the upstream."
	} else {
		found.evidence = fmt.Sprintf("%s has port %d of the machine", locate.Label(*meant), number)
	}
	return found
}

func (c containerHop) closedPort() *mismatch {
	number, owner, sockets := c.Upstream.Port, c.machine.NetworkOwner(*c.server), c.machine.SocketsAt(*c.server)
	if !owner.HasOwnNetwork() {
		return nil
	}
	inner := owner.InnerPort(number)
	switch isPublished := inner != number && !owner.Exposes(number); {
	case sockets != nil && sockets.Listener(number) != nil:
	case isPublished && (sockets == nil || sockets.Listener(inner) != nil):
		return &mismatch{
			stage: impact.Proxy, at: *c.server, doubtful: sockets == nil,
			clause: fmt.Sprintf("%s sends requests to the published port %d of %s, which is port %d inside their network", c.Proxy, number, locate.Label(*c.server), inner),
			next:   fmt.Sprintf("Change the port to %d in %s.", inner, c.setting()), replaces: labelled(c.Hop),
		}
	}
	return innerPort{c.machine, *c.server, c.past, number, c.proxyName(), c.setting(), labelled(c.Hop)}.mismatch()
}

// closedOnLAN compares a route with the sockets of a container that has its address.
func (c containerHop) closedOnLAN() *mismatch {
	if c.server == nil || c.server.LANAddress != c.Upstream.Address() {
		return nil
	}
	found := innerPort{c.machine, *c.server, c.past, c.Upstream.Port, c.Proxy.String(), c.setting(), labelled(c.Hop)}.mismatch()
	if found != nil {
		found.machine = c.machine
	}
	return found
}

// oldAddress finds a proxy that may have resolved the name of a container before that last started.
// A reload leaves no trace, and the address may be the same.
func (c containerHop) oldAddress() *mismatch {
	isNewer := c.server.StartedAt.After(c.proxy.StartedAt) && c.server.StartedAt.After(c.worked) && c.server.IsReady()
	if !c.Route.ResolvedOnce || c.Upstream.Address().IsValid() || !isNewer {
		return nil
	}
	return &mismatch{
		stage: impact.Proxy, at: c.proxy, doubtful: true, produces: symptom.Refused,
		clause: fmt.Sprintf("%s may still use the old address of %s", c.Proxy, locate.Label(*c.server)),
		next:   "Reload nginx in " + locate.Label(c.proxy) + ". It looks that name up only when it loads its configuration.",
	}
}

// renamed finds the one container that has taken the place of the route's own, under another name.
func (c containerHop) renamed() *mismatch {
	removal := model.Find(c.past, func(change normal.ContainerChange) bool { return change.Kind == normal.Removed })
	successors := show.Only(c.machine.Services, func(s services.Service) bool {
		return removal != nil && s.State == services.Running && s.Container != nil && s.Container.Image == removal.From && !s.Plumbing &&
			len(c.machine.Sites[s.Unit]) == 0 && len(namingNetworks(c.machine, c.proxy, s)) > 0 && (s.Sockets == nil || s.Sockets.Offers(c.Upstream.Port))
	})
	if len(successors) != 1 || c.Route.Origin == routes.InLabels || c.Upstream.Address().IsValid() {
		return nil
	}
	name := show.ID(successors[0].Name)
	return &mismatch{
		stage: impact.Proxy, at: successors[0],
		clause: fmt.Sprintf("%s still asks for %s, a container that no longer exists; its image now runs as %s", c.Proxy, show.ID(c.Upstream.Host), name),
		next:   "If it was renamed, change the upstream to " + name + " in " + c.setting() + ".",
	}
}
