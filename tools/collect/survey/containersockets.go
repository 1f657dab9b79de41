package survey

import (
	"slices"

	"pvelens/tools/collect/lxc"
	"pvelens/tools/model"
	"pvelens/tools/model/services"
	"pvelens/tools/parse/procfs"
	"pvelens/tools/session"
)

// A namespaceReader returns at least the network namespaces of the processes that still exist.
type namespaceReader func([]procfs.PID) (map[procfs.PID]*procfs.Network, error)

// readsNamespacesFrom reads in a view of its own, so that no alert depends on a reply that is
// empty whenever a container has just ended.
func (c *collector) readsNamespacesFrom(e *session.Entry) namespaceReader {
	return func(pids []procfs.PID) (map[procfs.PID]*procfs.Network, error) {
		return lxc.ReadContainerSockets(c.s.ForCheck().Isolated(), e, pids)
	}
}

// WithUnlistedPorts selects the containers whose reachable ports only their sockets tell: those that may have an
// address on the LAN, or share a network. A list of ports needs no others, and each costs the kernel a pass through
// the connections of the whole machine.
func WithUnlistedPorts(s *session.Session) func(model.Container) bool {
	return func(c model.Container) bool {
		_, isShared := c.NetworkOwner(nil)
		return isShared || services.MayBeOnLAN(c, s.Profile.PermittedNetworks)
	}
}

// readContainerSockets needs the processes and the runtimes.
func (c *collector) readContainerSockets() {
	pids := c.facts.ContainerProcesses(c.wantsSockets)
	if len(pids) == 0 || c.namespaces == nil {
		return
	}
	const prefix = "could not check the ports of its containers: "
	networks, err := c.namespaces(pids)
	if err != nil && !session.IsUnrecorded(err) {
		c.unread(services.ContainerPortsPart, prefix+session.AsError(err).Message)
	}
	c.facts.Namespaces = map[procfs.PID]procfs.Network{}
	sockets := slices.Clone(c.facts.Network.Sockets)
	for _, pid := range pids {
		switch network := networks[pid]; {
		case !network.HasTables():
		case network.Oversized:
			c.unread(services.ContainerPortsPart, prefix+"a socket table is too large")
		default:
			c.facts.Namespaces[pid] = *network
			sockets = append(sockets, network.Sockets...)
		}
	}
	if len(c.facts.Namespaces) == 0 {
		return
	}
	own := procfs.Snapshot{Processes: map[procfs.PID]*procfs.Process{}}
	for pid, p := range c.facts.Processes {
		own.Processes[pid] = &p
	}
	c.facts.Holders = own.Holders(sockets)
}
