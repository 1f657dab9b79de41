package find

import (
	"fmt"
	"slices"

	"pvelens/tools/collect/docker"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/lxc"
	"pvelens/tools/collect/survey"
	"pvelens/tools/concurrent"
	"pvelens/tools/model"
	"pvelens/tools/parse"
	"pvelens/tools/show"
	"pvelens/tools/topics/containers"
	"pvelens/tools/userinput"
)

// readContainers also reads the ports that only sockets tell, if the text can be a port.
func (f *finder) readContainers(places []*docker.DockerPlace) []*docker.DockerPlace {
	places = docker.ReadContainers(f.s, places)
	if f.query.port.Number != 0 {
		places = survey.WithSharedPorts(f.s, survey.WithLANAddresses(f.s, places))
	}
	return places
}

// reaches reports whether a container has the port. One at its own address is no port of its machine.
func (q findQuery) reaches(c model.Container) bool {
	use := c.UseOfPort(q.port.Number, q.port.Protocol)
	return use != model.PortUnused && (use != model.PortAtOwnAddress || !q.hasHost())
}

// isPublishing reports whether a container holds a port of its machine at this moment.
func isPublishing(c model.Container, port userinput.PortRef) bool {
	return slices.ContainsFunc(c.Ports, func(p model.ContainerPort) bool { return p.Has(port.Number, port.Protocol) && !p.Configured })
}

func describePort(c model.Container, port userinput.PortRef) string {
	verb, text := "publishes", fmt.Sprint("port ", port.Number)
	switch c.UseOfPort(port.Number, port.Protocol) {
	case model.PortVia:
		verb, text = "has", text+" via "+show.ID(c.Via.Container)
	case model.PortShared:
		return "may have " + text + " via " + show.ID(c.Via.Container)
	case model.PortAtOwnAddress:
		verb, text = "has", text+" at "+c.LAN.Address.String()
	}
	if c.State != parse.StateRunning && c.State != parse.StatePaused {
		return text + " when it runs"
	}
	return verb + " " + text
}

// addPossibleListeners adds the containers on the network of a machine in which the port may be open.
func (f *finder) addPossibleListeners() {
	byPort := containers.Filter{Port: f.query.port.Number, Protocol: f.query.port.Protocol}
	for _, c := range f.possible {
		isRuledOut := c.State == parse.StateRunning && f.closed[c.Subject("")]
		if maybe := byPort.Maybe([]model.Container{c}); len(maybe) > 0 && !isRuledOut {
			f.add(containerMatch(c, "possibly: "+maybe[0].Reason))
		}
	}
}

// prefetchListeners reads the nodes' sockets beside the containers. searchListeners reports any failure.
func (f *finder) prefetchListeners() {
	if f.inv == nil || f.query.port.Number == 0 {
		return
	}
	concurrent.Parallel(f.inv.Clusters, func(_ int, c *inventory.Cluster) {
		concurrent.Parallel(c.Nodes(), func(_ int, node string) {
			if entry, err := c.At(node); err == nil {
				_, _ = lxc.ReadListeners(f.s.Isolated(), entry)
			}
		})
	})
}
