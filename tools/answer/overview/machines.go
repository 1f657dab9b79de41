package overview

import (
	"cmp"
	"fmt"
	"strings"

	"pvelens/tools/answer/scan"
	"pvelens/tools/collect/guestaddresses"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/model"
	"pvelens/tools/model/servicelist"
	"pvelens/tools/model/services"
	"pvelens/tools/model/topology"
	"pvelens/tools/parse"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

func nodeID(cluster, node string) topology.ID {
	return topology.ID(model.Subject(cluster, "node", node))
}

func stateOf(state services.State) topology.State {
	switch state {
	case services.Running:
		return topology.Up
	case services.Failed, services.Restarting:
		return topology.Down
	case services.Paused, services.Unknown:
		return topology.State(state)
	}
	return topology.Stopped
}

func (b *builder) addMachine(h services.Host) {
	machine := b.add(topology.Item{
		ID: topology.ID(h.Subject), Kind: topology.Kind(h.Kind), Name: cmp.Or(h.Name, h.Who), Label: h.Who, VMID: h.VMID, State: stateOf(h.State),
		Condition: model.ConditionOf(h.State),
	})
	if machine.Kind.IsGuest() {
		machine.Parent = nodeID(h.Cluster, h.Node)
	}
	if len(h.Addresses) > 0 {
		machine.Address = h.Addresses[0].String()
	}
	for _, gap := range servicelist.Gaps([]services.Host{h}) {
		machine.NotInspected = gap.Reason
	}
	if h.Kind == services.DockerHost && machine.NotInspected != "" && len(h.Services) == 0 {
		machine.State, machine.Condition = topology.Unknown, model.ConditionOf(model.Unknown)
	}
	first := len(b.items)
	b.addServices(machine, h)
	b.sumUpStacks(b.items[first:])
}

func (b *builder) describeNodes(c *scan.Cluster) {
	for _, n := range model.Nodes(c.Of.View(b.scan.Inv)) {
		node := b.byID[nodeID(n.Cluster, n.Node)]
		node.Cluster, node.Label, node.Address = n.Cluster, show.Node(n.Cluster, n.Node), cmp.Or(node.Address, n.Address)
		node.CPUs, node.MemoryBytes = float64(model.ValueOr(n.CPUCount, 0)), model.ValueOr(n.MemoryTotalBytes, 0)
		node.Condition = model.NodeCondition(n.Online, model.Maintenance(c.Of.Ha, n.Node))
		node.UsedRatio = model.Ratio(n.MemoryUsedBytes, n.MemoryTotalBytes)
		if model.Offline(c.Of.State, n.Node) {
			node.State = show.Either(model.Quorate(c.Of.State), topology.Down, topology.Unknown)
		} else if entry, err := c.Of.At(n.Node); err == nil {
			links, _ := session.Hear(b.session, entry, "addresses", parse.Links) // a check has read it, or said why not
			network, _ := session.Hear(b.session, entry, "node-network", parse.ParseNodeNetwork)
			b.addNetworks(node, links, network.Routes)
		}
	}
}

func (b *builder) addNetworks(node *topology.Item, links []parse.Link, routes []parse.MainRoute) {
	for _, l := range links {
		address := model.Find(l.Addresses, func(a parse.LinkAddress) bool { return a.Prefix.Addr().IsGlobalUnicast() })
		if address == nil && l.Kind != "bridge" || strings.HasPrefix(l.Name, "fwbr") {
			continue
		}
		name := show.Clean(l.Name)
		network := b.add(topology.Item{
			ID: node.ID + topology.ID("/network/"+name), Parent: node.ID, Kind: topology.Network, Name: name, Label: show.ID(name) + " on " + node.Label,
		})
		if address != nil {
			network.Address, node.Address = address.Prefix.String(), cmp.Or(node.Address, address.Prefix.Addr().String())
		}
		for _, route := range routes {
			if route.Interface == l.Name && route.IsDefault() && !route.Gateway.IsUnspecified() {
				network.Gateway = cmp.Or(network.Gateway, route.Gateway.String())
			}
		}
		for _, port := range links {
			if port.Master == l.Name && port.Kind != "veth" && port.Kind != "tun" {
				network.Detail = show.Join(", ", network.Detail, show.Clean(port.Name))
			}
		}
	}
}

func (b *builder) describeGuests(c *scan.Cluster) {
	addresses := guestaddresses.Open(b.session, b.scan.Inv)
	backups := model.Index(c.Backups.Guests, func(g *model.GuestBackup) int { return g.VMID })
	namesStorages := hasSeveralBackupStorages(c.Backups.Guests)
	for _, p := range b.scan.Inv.Places(c.Of) {
		guest := b.byID[topology.ID(p.Subject())]
		if guest == nil && !p.Template {
			guest = b.addStrandedGuest(p)
		}
		if guest != nil {
			guest.Condition = p.Guest.Condition()
		}
		if p.Template {
			continue
		}
		guest.CPUs, guest.MemoryBytes, guest.Backup = model.ValueOr(p.CPUCount, 0), model.ValueOr(p.MemoryTotalBytes, 0), model.Unknown
		guest.Address = addresses.Listed(p).Main()
		if p.Config != nil {
			describeHardware(guest, &p.Config.Current)
			guest.ManualStart = !p.Config.Current.OnBoot && (p.HAState == "" || p.HAState == "ignored")
			b.needDisks(c, p)
		}
		if backup := backups[p.VMID]; backup != nil {
			guest.Backup = backup.Summary(show.If(namesStorages, b.backupLocations(p, backup)))
			b.needBackups(guest, p, backup)
		}
	}
}

// addStrandedGuest puts a guest at the top level, because its node was renamed or removed.
func (b *builder) addStrandedGuest(p *inventory.Place) *topology.Item {
	label := show.Guest(p.Type, p.VMID, p.Name)
	return b.add(topology.Item{
		ID: topology.ID(p.Subject()), Kind: topology.Kind(p.Type), Name: cmp.Or(p.Name, label), Label: label, Cluster: p.Cluster, VMID: p.VMID,
		State: topology.Unknown, NotInspected: "configured on " + show.ID(p.Node) + ", which is not among the current nodes",
	})
}

func describeHardware(guest *topology.Item, config *parse.GuestSettings) {
	for _, disk := range config.Disks {
		if disk.Kind != parse.DiskUnused && disk.Kind != parse.DiskCDROM {
			guest.DiskBytes += model.ValueOr(disk.SizeBytes, 0)
		}
	}
	for _, nic := range config.AllNICs() {
		name := show.Clean(nic.Bridge)
		if nic.VLAN != nil {
			name += fmt.Sprint(" VLAN ", *nic.VLAN)
		}
		if nic.Bridge != "" {
			guest.Networks = show.AppendOnce(guest.Networks, name)
		}
	}
}
