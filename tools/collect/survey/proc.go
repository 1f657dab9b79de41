package survey

import (
	"cmp"
	"maps"
	"time"

	"pvelens/tools/collect/lxc"
	"pvelens/tools/concurrent"
	"pvelens/tools/model/services"
	"pvelens/tools/parse/procfs"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// A nodeProc is the /proc of a node, which shows its containers too.
type nodeProc struct {
	processes    map[int]map[procfs.PID]procfs.Process // by VMID
	networks     map[int]*procfs.Network
	holders      map[procfs.Inode][]procfs.PID
	readAt       time.Time
	processesErr error
	networksErr  error
}

type nodeProcKey struct{ entry *session.Entry }

func readNodeProc(s *session.Session, e *session.Entry) nodeProc {
	node, _ := session.Once(s, nodeProcKey{e}, func() (node nodeProc, _ error) {
		var snapshot procfs.Snapshot
		concurrent.Together(
			func() { snapshot, node.processesErr = session.Hear(s, e, "processes", procfs.Parse) },
			func() { node.networks, node.networksErr = lxc.ReadSockets(s, e) },
		)
		var sockets []procfs.Socket
		for network := range maps.Values(node.networks) {
			sockets = append(sockets, network.Sockets...)
		}
		node.processes, node.holders = services.ByContainer(snapshot.Processes), snapshot.Holders(sockets)
		node.readAt = snapshot.ReadAt
		return node, nil
	})
	return node
}

// readFromNode reads a container, or with session.NodeNamespace the node itself.
func (c *collector) readFromNode(e *session.Entry, vmid int) {
	node := readNodeProc(c.s, e)
	c.facts.Processes, c.facts.Holders = node.processes[vmid], node.holders
	c.facts.ReadAt, c.namespaces = node.readAt, c.readsNamespacesFrom(e)
	c.checkProcesses(cmp.Or(node.processesErr, c.s.Omitted(e, "processes", vmid)))
	c.useNetwork(node.networks[vmid], lxc.ErrorFor(vmid, node.networksErr))
}

func (c *collector) readDockerHost(e *session.Entry) {
	snapshot, err := session.Hear(c.s, e, "host-processes", procfs.Parse)
	if err == nil && len(snapshot.Processes) == 0 {
		err = session.NotInspectable(c.host.Subject, "its grep cannot search /proc, as with BusyBox")
	}
	c.useSearch(snapshot, err)
	c.namespaces = c.readsNamespacesFrom(e)
}

// useSearch takes the result of a command that ran on the host itself.
func (c *collector) useSearch(snapshot procfs.Snapshot, err error) {
	c.facts.Processes, c.facts.ReadAt = map[procfs.PID]procfs.Process{}, snapshot.ReadAt
	for pid, p := range snapshot.Processes {
		c.facts.Processes[pid] = *p
	}
	if err == nil && snapshot.Processes[1] == nil {
		c.checkProcesses(session.NotInspectable(c.host.Subject, "the processes of other users are hidden"))
	} else {
		c.checkProcesses(err)
	}
	c.useNetwork(snapshot.Networks[procfs.OwnNamespace], err)
	c.facts.Holders = snapshot.Holders(c.facts.Network.Sockets)
}

func (c *collector) checkProcesses(err error) {
	if err == nil && len(c.facts.Processes) == 0 {
		err = c.failure("no process was found; it may be starting or stopping")
	}
	c.miss(err, services.ProcessesPart)
}

func (c *collector) useNetwork(network *procfs.Network, err error) {
	switch {
	case err != nil:
	case !network.HasTables():
		err = c.failure("its socket tables could not be read")
	case network.Oversized:
		c.facts.Network = procfs.Network{Addresses: network.Addresses, Gateway: network.Gateway}
		err = c.failure("could not check its ports: a socket table is too large")
	default:
		c.facts.Network = *network
	}
	c.miss(err, services.PortsPart)
}

func (c *collector) failure(clause string) error {
	return session.Errorf(show.Unsupported, "%s: %s", c.host.Who, clause).About(c.host.Subject)
}
