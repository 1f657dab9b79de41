package overview

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"pvelens/tools/answer/scan"
	"pvelens/tools/collect/guestaddresses"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/vm"
	"pvelens/tools/judge"
	"pvelens/tools/model"
	"pvelens/tools/model/description"
	"pvelens/tools/model/services"
	"pvelens/tools/model/topology"
	"pvelens/tools/model/uptime"
	"pvelens/tools/parse"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

type details = map[topology.ID]*description.Details

// BuildDetailed returns the model that descriptions are made from. The scan may be of a single machine,
// so it leaves out the dependencies for which others would have to be read.
func BuildDetailed(s *session.Session, result *scan.Result, hosts []services.Host, versionOf func(model.Container) model.ImageVersion) description.Model {
	b := newScanBuilder(s, result, hosts)
	gaps := &judge.Status{NotInspected: result.Record.NotInspected(nil)}
	all := b.details(gaps, versionOf)
	return description.Model{Model: b.model(gaps), Details: all}
}

// BuildForPage is [Build], with the details of each item in the same order.
func BuildForPage(s *session.Session, result *scan.Result, hosts []services.Host, status *judge.Status,
	versionOf func(model.Container) model.ImageVersion) (topology.Model, []*description.Details) {
	b := newScanBuilder(s, result, hosts)
	b.addDependencies(Reads{Resolvers: true, Votes: true}, s.BackupServers)
	all := b.details(status, versionOf)
	return b.model(status), show.Each(b.items, func(item *topology.Item) *description.Details { return all[item.ID] })
}

func (b *builder) details(status *judge.Status, versionOf func(model.Container) model.ImageVersion) details {
	all := details{}
	children := maps.Collect(show.Groups(b.items, func(item *topology.Item) topology.ID { return item.Parent }))
	for _, item := range b.items {
		all[item.ID] = b.detailsOf(item, children[item.ID])
		if s := b.services[item.ID]; s != nil && s.Container != nil {
			all[item.ID].VersionOfImage = versionOf(*s.Container)
		}
	}
	for _, c := range b.scan.Clusters {
		b.addClusterDetails(all, c)
	}
	b.noteVacantAddresses(all)
	b.addProblems(all, status)
	return all
}

func (b *builder) containersOf(members []*topology.Item) []model.Container {
	return show.Each(members, func(m *topology.Item) model.Container { return *b.services[m.ID].Container })
}

// noteVacantAddresses keeps a stopped container that had an address on the LAN, and its stack if that has no
// other member, from being given their machine's.
func (b *builder) noteVacantAddresses(all details) {
	for address, containers := range b.containersOnLAN() {
		for _, c := range containers {
			item := b.byID[b.serviceIDs[keyOf(*c.Host, c.Service)]]
			if item == nil || item.Address != "" {
				continue
			}
			all[item.ID].AddressNote = "None now. It had " + address.String() + " when it last worked."
			if parent := all[item.Parent]; parent.Stack != nil && parent.Stack.Containers <= 1 {
				parent.AddressNote = all[item.ID].AddressNote
			}
		}
	}
}

func (b *builder) detailsOf(item *topology.Item, members []*topology.Item) *description.Details {
	d := &description.Details{Kind: item.Kind, Name: item.Name, State: string(cmp.Or(item.State, topology.Unknown))}
	d.Condition = cmp.Or(item.Shown(), model.ConditionOf(model.Unknown))
	if item.Address != "" {
		d.Addresses = []string{item.Address}
	}
	switch item.Kind {
	case topology.Site:
		if d.Probe = model.Find(b.scan.Sites, func(row uptime.Row) bool { return row.URL == item.Link }); d.Probe != nil {
			d.State = string(d.Probe.Shown())
		}
	case topology.Stack:
		d.Stack = new(description.StackOf(item.Name, b.containersOf(members)))
		d.State, d.Addresses = d.Stack.State, b.addressesOfStack(item, members)
	case topology.Service:
		s := b.services[item.ID]
		d.URL = item.Link
		if d.State = string(s.State); s.State == services.Running && !s.StartedAt.IsZero() {
			d.UptimeS = show.AgeS(b.session.Judged, s.StartedAt.Unix())
		}
		d.Ports = slices.Concat(show.Each(item.Ports, func(port uint16) string { return fmt.Sprint(port) }),
			show.Each(item.UDPPorts, func(port uint16) string { return fmt.Sprint(port, "/udp") }))
		if s.Container != nil {
			addContainerDetails(d, s.Container)
		}
	}
	return d
}

// addressesOfStack returns those of its containers on the LAN, and then its machine's if it publishes a port.
// It returns none if the machine's is the only one.
func (b *builder) addressesOfStack(stack *topology.Item, members []*topology.Item) (addresses []string) {
	usesMachine := false
	for _, member := range members {
		s := b.services[member.ID]
		usesMachine = usesMachine || len(s.Ports) > 0
		if member.Address != "" {
			addresses = show.AppendOnce(addresses, member.Address)
		}
	}
	if machine := b.byID[stack.Parent]; addresses != nil && usesMachine && machine.Address != "" {
		addresses = append(addresses, machine.Address)
	}
	return addresses
}

func addContainerDetails(d *description.Details, c *model.Container) {
	d.Kind, d.State, d.ExitCode, d.Health, d.Image = description.Container, c.State, c.ExitCode, c.Health, c.ShortImage()
	d.Restarts, d.RestartPolicy, d.Finished = c.Restarts, c.RestartPolicy, c.IsFinishedJob
	if published := show.Only(c.Ports, func(p model.ContainerPort) bool { return p.Published }); published != nil {
		d.Ports = show.Each(published, model.ContainerPort.Text)
		if c.LAN != nil {
			d.Ports = append(d.Ports, c.LAN.Endpoints()...)
		}
	}
	if c.Via != nil && len(c.Via.All()) > 0 {
		d.Ports = append(d.Ports, c.Via.Text())
	}
	for _, m := range c.Mounts {
		d.Volumes = append(d.Volumes, show.ID(cmp.Or(m.Name, m.Source, m.Type))+" at "+show.ID(m.Destination)+show.If(m.ReadOnly, ", read-only"))
	}
}

func (b *builder) addClusterDetails(all details, c *scan.Cluster) {
	for _, n := range model.Nodes(c.Of.View(b.scan.Inv)) {
		d := all[nodeID(n.Cluster, n.Node)]
		d.State, d.Version = d.Condition.Word(), c.Node(n.Node).Updates.PVEVersion
		d.Maintenance = model.Maintenance(c.Of.Ha, n.Node)
		d.GuestUse = model.GuestUse{
			CPURatio: n.CPURatio, MemoryUsedBytes: n.MemoryUsedBytes, MemoryTotalBytes: n.MemoryTotalBytes,
			DiskUsedBytes: n.RootfsUsedBytes, DiskTotalBytes: n.RootfsTotalBytes, UptimeS: n.UptimeS,
		}
		if n.CPUCount != nil {
			d.CPUCount = new(float64(*n.CPUCount))
		}
	}
	for _, row := range c.Storages {
		id := topology.ID(row.Subject())
		if d := all[id]; d != nil && row.State != model.StorageElsewhere && (d.Storage == nil || row.State == model.StorageActive) {
			d.Storage, d.State = &row, show.Either(b.byID[id].State == topology.Degraded, d.Condition.Word(), row.State)
		}
	}
	wasScanned := map[string]bool{}
	for _, h := range b.scan.Hosts {
		wasScanned[h.Subject] = true
	}
	addresses := guestaddresses.Open(b.session, b.scan.Inv)
	for _, p := range b.scan.Inv.Places(c.Of) {
		if d := all[topology.ID(p.Subject())]; d != nil {
			b.addGuestDetails(d, p, addresses.Listed(p), wasScanned[p.Subject()])
		}
	}
}

func (b *builder) addGuestDetails(d *description.Details, p *inventory.Place, listed guestaddresses.Listing, wasScanned bool) {
	d.State, d.GuestUse, d.HAState, d.Lock, d.Tags = d.Condition.Word(), p.GuestUse, p.HAState, p.Lock, p.Tags
	if p.Config != nil {
		d.GuestSetup, d.Snapshots = model.SetupOf(p.Config), len(model.SnapshotRows(*p.Config, b.session.Judged))
		d.NICs = description.NICsOf(p.Config)
		config := p.Config.Current
		d.MemoryTotalBytes = cmp.Or(d.MemoryTotalBytes, config.MemoryBytes)
		if d.CPUCount == nil && config.Cores != nil {
			d.CPUCount = new(float64(model.ValueOr(config.VCPUs, *config.Cores*model.ValueOr(config.Sockets, 1))))
		}
		for _, disk := range config.Disks {
			if disk.Kind == parse.DiskVolume || disk.Kind == parse.DiskBind || disk.Kind == parse.DiskDevice {
				size := show.If(model.ValueOr(disk.SizeBytes, 0) > 0, show.Memory(nil, disk.SizeBytes)) // size=0 sets no limit
				d.Volumes = append(d.Volumes, show.Join(" ", show.ID(cmp.Or(disk.MountPoint, disk.Key)), size, "on", show.ID(cmp.Or(disk.Storage, disk.Source))))
			}
		}
	}
	d.Addresses, d.AddressAgeS, d.AddressNote = listed.Addresses, listed.AgeS, listed.Note()
	if node, err := p.In.At(p.Node); err == nil && wasScanned && p.Type == "qemu" && p.Status == model.Running {
		if measured, _, _ := vm.ReadFilesystems(b.session, node, p); measured != nil && measured.Counted > 0 { // a check has read them, or said why not
			d.DiskUsedBytes, d.DiskTotalBytes = &measured.Used, &measured.Total
		}
	}
}
