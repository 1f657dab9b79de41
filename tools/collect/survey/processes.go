package survey

import (
	"cmp"

	"pvelens/tools/collect/docker"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/vm"
	"pvelens/tools/concurrent"
	"pvelens/tools/model"
	"pvelens/tools/model/services"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// Processes is [All] without the container runtimes and the mounts. Of a guest that is not to be entered,
// it has only the state.
func Processes(s *session.Session, inv *inventory.Inventory, isEntered func(*inventory.Place) bool) []services.Host {
	return readProcesses(s, inv, isEntered, func(c *collector) services.Host {
		c.host.Fill(c.facts)
		return c.host
	})
}

// Listeners is [All] without the mounts, and without the sockets inside containers. inv may be nil.
func Listeners(s *session.Session, inv *inventory.Inventory, runtimes []model.RuntimeAnswer) []services.Host {
	return readProcesses(s, cmp.Or(inv, &inventory.Inventory{}), func(*inventory.Place) bool { return true }, func(c *collector) services.Host {
		c.namespaces = nil
		return c.finish(show.Only(runtimes, func(r model.RuntimeAnswer) bool { return r.Place.Subject("") == c.host.Subject }))
	})
}

func readProcesses(s *session.Session, inv *inventory.Inventory, isEntered func(*inventory.Place) bool, finish func(*collector) services.Host) []services.Host {
	var jobs []func(*collector)
	for _, cluster := range inv.Clusters {
		read := func(c *collector, node string, use func(*session.Entry)) {
			if e, err := cluster.At(node); err != nil && c.host.State != services.Stopped {
				c.unreachable(err)
			} else if c.host.State == services.Running {
				use(e)
			}
		}
		for _, node := range cluster.Nodes() {
			jobs = append(jobs, func(c *collector) {
				c.host = nodeHost(inv, inventory.Site{Cluster: cluster, Node: node})
				read(c, node, func(e *session.Entry) { c.readFromNode(e, session.NodeNamespace) })
			})
		}
		for _, p := range inv.Places(cluster) {
			if p.Template {
				continue
			}
			jobs = append(jobs, func(c *collector) {
				c.host = guestHost(p)
				read(c, p.Node, func(e *session.Entry) {
					if isEntered(p) {
						c.readGuestProcesses(e, p)
					}
				})
			})
		}
	}
	for _, e := range inventory.DockerHosts(s) {
		jobs = append(jobs, func(c *collector) {
			c.host = dockerHost(e)
			c.readDockerHost(e)
		})
	}
	return concurrent.Each(jobs, func(job func(*collector)) services.Host {
		c := collector{s: s}
		job(&c)
		return finish(&c)
	})
}

func (c *collector) readGuestProcesses(node *session.Entry, p *inventory.Place) {
	if fallback := docker.FindFallbackHost(c.s, p); fallback != nil {
		c.readDockerHost(fallback)
	} else if c.host.Kind == services.LXC {
		c.readFromNode(node, p.VMID)
	} else {
		c.useSearch(vm.ReadProcesses(c.s, node, p))
	}
}

// ContainerProcesses reads only the processes of a running guest or Docker host, to find those of some
// containers of root's Docker.
func ContainerProcesses(s *session.Session, place *docker.DockerPlace, containers []model.Container) services.Host {
	c := collector{s: s}
	if guest := place.Guest; guest == nil {
		c.host = dockerHost(place.Entry)
		c.readDockerHost(place.Entry)
	} else {
		c.host = guestHost(guest)
		node, err := guest.In.At(guest.Node)
		if err == nil || docker.FindFallbackHost(s, guest) != nil {
			c.readGuestProcesses(node, guest)
		}
	}
	c.namespaces = nil
	runtime := model.ContainerPlace{Where: place.Place.Where, Runtime: string(services.Docker), Status: model.PlaceOK}
	return c.finish([]model.RuntimeAnswer{{Place: runtime, Containers: containers}})
}
