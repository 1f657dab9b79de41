package overview

import (
	"net/netip"
	"slices"

	"pvelens/profiles"
	"pvelens/tools/collect/baseline"
	"pvelens/tools/collect/deps"
	"pvelens/tools/collect/sitecheck"
	"pvelens/tools/diagnosis"
	"pvelens/tools/model"
	"pvelens/tools/model/services"
	"pvelens/tools/model/topology"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

const dnsPort, dhcpPort = 53, 67

func (b *builder) addDependencies(reads Reads, backupServers []*session.Entry) {
	owners, visits := b.findOwners(), sitecheck.Visits(b.session, b.scan.Plan)
	graph := show.Either(b.mayHaveDNSServer(), deps.Collect, deps.CollectWithoutResolvers)(b.session, b.scan.Inv, b.hosts)
	b.needRedirectTargets(visits)
	b.needGateways(owners)
	b.needNames(b.needNameServers(owners, graph, reads), visits)
	for _, h := range b.hosts {
		listed := show.Only(h.Services, func(s services.Service) bool { return b.serviceIDs[keyOf(h, s)] != "" })
		for _, d := range graph.From(h.Subject) {
			isRemoved := d.Client.Unit != "" && h.Has(services.ProcessesPart) &&
				!slices.ContainsFunc(h.Services, func(s services.Service) bool { return s.Unit == d.Client.Unit })
			switch {
			case d.MountPoint != "":
				b.needShare(h, listed, d)
			case d.Basis != deps.Mount && d.Basis != deps.StartOrder && d.Basis != deps.Resolver && !isRemoved: // a storage is an item of its own
				b.needServer(diagnosis.Link{
					Dependency: d, Among: graph.Needs(h.Subject, d.Client.Unit), Of: diagnosis.Itself, OnNode: h.Kind == services.Node,
					Shared: b.services[serviceID(h.Subject, d.Client.Unit)] == nil && len(listed) != 1,
				})
			}
		}
	}
	b.inferNeeds()
	names := b.addBackupServers(backupServers, graph)
	for _, c := range b.scan.Clusters {
		b.needStorageServers(c, graph, names)
		if reads.Votes {
			b.needVotes(c.Of)
		}
	}
}

// mayHaveDNSServer reports whether the guests' resolvers, which a scan does not read, can name an item.
func (b *builder) mayHaveDNSServer() bool {
	remembered, _ := baseline.Known(b.session)
	isClosed := func(h services.Host) bool {
		return h.State == services.Running && !h.Has(services.PortsPart)
	}
	return len(b.session.Profile.Devices) > 0 || slices.ContainsFunc(b.hosts, isClosed) ||
		slices.ContainsFunc(b.hosts, services.Host.OffersDNS) || slices.ContainsFunc(remembered, services.Host.OffersDNS)
}

func (b *builder) deviceAt(address netip.Addr) *topology.Item {
	listed := model.Find(b.session.Profile.Devices, func(d profiles.Device) bool { return d.Address.Addr() == address })
	if listed == nil || listed.Name == "" {
		return b.addDevice(address.String())
	}
	device := b.addDevice(listed.Name)
	device.Address = address.String()
	return device
}

func (b *builder) serverID(end deps.End) topology.ID {
	if end.Subject == "" {
		return b.addDevice(end.Host).ID
	}
	return b.serviceOrMachine(end.Subject, end.Unit)
}

func (b *builder) needServer(l diagnosis.Link) {
	d := topology.Dependency{
		Client: b.serviceOrMachine(l.Client.Subject, l.Client.Unit), Server: b.serverID(l.Server), Role: topology.Peer,
		Source: show.Either(l.Basis == deps.Connection, topology.Observed, topology.Configured), Detail: l.Reason(),
	}
	server := model.ValueOr(b.services[d.Server], services.Service{})
	l.StoresData = server.IsBackend(services.Port{Number: l.Port})
	d.Required = l.Grade() == diagnosis.Required && (l.Client.Unit == "" || b.services[d.Client] != nil)
	switch {
	case l.Port == dnsPort:
		d.Role, d.Required, d.Detail = topology.DNS, false, ""
	case l.Basis == deps.Namespace:
		d.Role = topology.Namespace
	case l.StoresData && !server.IsOneOf("*mosquitto", "rabbitmq*", "emqx", "nats*", "kafka"):
		d.Role = topology.Database
	case server.IsLoginServer():
		d.Role, d.Required = topology.Login, false // not all of a proxy's sites need it
	case l.Basis == deps.Connection:
		d.Required = false // most programs outlive a broker or a peer
	}
	if !b.routed[link{d.Client, d.Server, d.Role}] {
		b.need(d)
	}
}

// needShare names the containers that use a share. In a machine without any, all services may.
func (b *builder) needShare(h services.Host, listed []services.Service, mount deps.Dependency) {
	d := topology.Dependency{Server: b.serverID(mount.Server), Role: topology.Share, Source: topology.Configured, Detail: mount.Reason()}
	hasContainers := slices.ContainsFunc(listed, func(s services.Service) bool { return s.Container != nil })
	users := show.Only(listed, func(s services.Service) bool { return hasContainers && s.MayUse(mount.MountPoint) })
	for _, s := range users {
		d.Client, d.Required = b.serviceIDs[keyOf(h, s)], s.Container != nil
		b.need(d)
	}
	if users == nil {
		d.Client, d.Required = topology.ID(h.Subject), !hasContainers && h.Kind != services.Node
		b.need(d)
	}
}

// inferNeeds finds the likely clients of servers that have no known one: the rest of a database's stack, and
// the web server beside an application server.
func (b *builder) inferNeeds() {
	hasClient := model.Index(b.dependencies, func(d *topology.Dependency) topology.ID { return d.Server })
	all := show.Only(b.items, func(item *topology.Item) bool { return item.Kind == topology.Service })
	for parent, siblings := range show.Groups(all, func(item *topology.Item) topology.ID { return item.Parent }) {
		for _, server := range siblings {
			isDatabase := b.byID[parent].Kind == topology.Stack && b.services[server.ID].IsBackend(services.Port{})
			isApplication := b.services[server.ID].IsApplicationServer()
			for _, client := range siblings {
				switch s := b.services[client.ID]; {
				case hasClient[server.ID] != nil:
				case isApplication && s.IsWebServer():
					b.need(topology.Dependency{Client: client.ID, Server: server.ID, Role: topology.Upstream, Source: topology.Inferred, Detail: "runs beside it"})
				case isDatabase && !isApplication && !s.IsBackend(services.Port{}):
					b.need(topology.Dependency{Client: client.ID, Server: server.ID, Role: topology.Database, Source: topology.Inferred, Detail: "same stack"})
				}
			}
		}
	}
}
