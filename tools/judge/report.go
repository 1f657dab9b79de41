package judge

import (
	"cmp"
	"fmt"
	"net/netip"
	"slices"
	"strings"

	"pvelens/tools/model"
	"pvelens/tools/model/apps"
	"pvelens/tools/model/column"
	"pvelens/tools/model/description"
	"pvelens/tools/model/facts"
	"pvelens/tools/model/servicelist"
	"pvelens/tools/model/timeline"
	"pvelens/tools/model/topology"
	"pvelens/tools/model/uptime"
	"pvelens/tools/show"
)

// A Report is all that one look found, for people who read it at leisure: the status,
// and what it rests on. What could not be read is missing, and NotKnown says why.
type Report struct {
	Status
	Nodes      []Capacity             `json:"nodes"`
	Guests     []model.Guest          `json:"guests"`
	Containers []model.ContainerPlace `json:"containers"` // where there are any
	Storages   []Space                `json:"storages"`
	Jobs       []model.BackupJob      `json:"backup_jobs"`
	Backups    []model.BackupCalendar `json:"backups"`
	Losses     []Loss                 `json:"losses"`
	Networks   []AddressUse           `json:"networks"`
	Updates    []model.NodeUpdates    `json:"updates"`
	Audit      *Audit                 `json:"-"` // the same look, for other programs

	Apps     []apps.App        `json:"apps"`
	Services []servicelist.Row `json:"services"`
	// AllServices also has the system's own that listen, such as SSH.
	AllServices          []servicelist.Row `json:"-"`
	ServicesNotInspected []servicelist.Gap `json:"services_not_inspected"`
	Sites                []uptime.Row      `json:"sites,omitempty"`
	Stacks               []ReportStack     `json:"stacks"`
	// FilesNotSearched names the machines whose Compose files were not read.
	FilesNotSearched []string `json:"files_not_searched,omitempty"`
	// Topology is what the map draws.
	Topology topology.Model `json:"-"`
	// Details has an entry for each item of Topology. Unlike a map's values, those of a list are sanitised.
	Details []*description.Details `json:"-"`
	// ContainerStates has every container that `pvelens containers` lists.
	ContainerStates []ContainerState `json:"-"`
	// Timeline holds the past of the sites, for the page.
	Timeline timeline.View `json:"-"`
	// Addresses holds the main IP address of each node and guest, by subject.
	Addresses map[string]string `json:"-"`

	// LowOnMemory has the colours that `pvelens guests` gives to memory, by subject.
	LowOnMemory map[string]show.Colour `json:"-"`

	Disks          []StorageComponent    `json:"disks"`
	StorageServers []model.StorageServer `json:"storage_servers"`
	model.StorageFiles

	NodeNetworks []facts.Machine `json:"node_networks,omitempty"`

	BackupServers []BackupServerHealth `json:"backup_servers,omitempty"`

	Usage []model.UsageChart `json:"-"` // for the page

	// These are read only for the metrics.
	StorageRows  []model.Storage `json:"-"`
	Temperatures []Temperature   `json:"-"`
}

// A ContainerState is a container with the word under which it is counted.
type ContainerState struct {
	model.Where
	Name, Runtime, Summary string
	// Terms are what else `pvelens find` knows it by: its image, ID, addresses and mounts.
	Terms []string
}

// ContainerStatesOf lists the containers of one runtime.
func ContainerStatesOf(a model.RuntimeAnswer) []ContainerState {
	return show.Each(a.Containers, func(c model.Container) ContainerState {
		return ContainerState{a.Place.Where, c.Name, a.Place.Runtime, c.Condition().Kind(), termsOf(c)}
	})
}

func termsOf(c model.Container) []string {
	const shortID = 12
	terms := []string{c.Image, c.ID[:min(len(c.ID), shortID)]}
	for _, n := range c.Networks {
		terms = append(terms, show.Texts(show.Only([]netip.Addr{n.IPv4.Addr(), n.IPv6.Addr()}, netip.Addr.IsValid))...)
	}
	for _, m := range c.Mounts {
		terms = append(terms, show.If(!strings.Contains(m.Source, m.Name), m.Name), show.Join(" at ", m.Source, m.Destination))
	}
	return terms
}

// A Temperature is the reading of a disk or CPU sensor.
type Temperature struct {
	Cluster, Node, Sensor string
	Celsius               float64
}

// A Space is one place for data: a storage, or several on one node that share their
// free space, or of which for one Reason nothing is known. Sizes are bytes.
type Space struct {
	Storages   []string `json:"storages"`
	Node       string   `json:"node,omitempty"` // absent for a shared one
	Cluster    string   `json:"cluster,omitempty"`
	TotalBytes *int64   `json:"total_bytes,omitempty"`
	UsedBytes  *int64   `json:"used_bytes,omitempty"`
	UsedRatio  *float64 `json:"used_ratio,omitempty"`
	Reason     string   `json:"reason,omitempty"`
}

// A Loss is what happens when a node is lost: Down are the guests that stop, Back those
// that HA starts elsewhere, if the others keep their majority. Gone is what no backup holds, should its disks die too. The
// rest is in backups on the storages At, of which the oldest has OldestS seconds.
type Loss struct {
	model.NodeLoss
	Cluster string   `json:"cluster,omitempty"`
	Online  *bool    `json:"online,omitempty"`
	Down    []string `json:"down"`
	Back    []string `json:"back"`
	Gone    []string `json:"gone"`
	At      []string `json:"backups_at"`

	OldestS int64 `json:"oldest_backup_s,omitempty"`

	// DownLabels and BackLabels are for people, since guests can share a name.
	DownLabels, BackLabels []string `json:"-"`
}

// An AddressUse is who has which address of a network. Missing names who could have
// one and was not asked: without them no other address is surely free.
type AddressUse struct {
	Network string    `json:"network"`
	Taken   []Address `json:"taken"`
	Missing []string  `json:"missing"`
	// Ranges are reserved by DHCP servers, Docker or the profile. RangeBounds holds them for the page's grid.
	Ranges      []string           `json:"ranges,omitempty"`
	RangeBounds []model.NamedRange `json:"-"`
	// Candidate shows no sign of use, but was not probed.
	Candidate string `json:"-"`
	// Doubts are what ip lists as not checked for the candidate. Without one, they are Missing.
	Doubts []string `json:"-"`
	// LacksRange is set if DHCP may assign the candidate, or without one, any address.
	LacksRange bool `json:"-"`
}

// An Address is one that somebody has, or needs. Kind is guest, node, device or, where
// nobody known has it, absent.
type Address struct {
	Address string `json:"address"`
	Who     string `json:"who,omitempty"`
	Kind    string `json:"kind,omitempty"`
	// Reserved is set if it is assigned, but not known to be in use.
	Reserved bool `json:"-"`
	// Label is Who, with the type and VMID of a guest.
	Label string `json:"-"`
	// MACs are those that the nodes have seen with it.
	MACs []string `json:"-"`
}

// Spaces makes of a cluster's storages the places that they are: a shared one and what
// shares its free space once, the fullest first.
func Spaces(rows []model.Storage) []Space {
	out := []Space{}
	rows = slices.DeleteFunc(slices.Clone(rows), func(r model.Storage) bool {
		return r.State == model.StorageDisabled || r.State == model.StorageElsewhere
	})
	show.Sort(rows, func(a, b model.Storage) int { // of a shared one, who knows its size
		return model.BoolInt(a.TotalBytes == nil) - model.BoolInt(b.TotalBytes == nil)
	})
	done := map[[2]string]bool{}
	for _, r := range rows {
		if r.Shared {
			r.Node = ""
		}
		if done[[2]string{r.Node, r.Storage}] {
			continue
		}
		s := Space{Node: r.Node, Cluster: r.Cluster, Reason: r.Reason}
		together := slices.DeleteFunc(slices.Clone(rows), func(o model.Storage) bool {
			return o.Storage != r.Storage && !slices.Contains(r.SharesSpaceWith, o.Storage) || !r.Shared && o.Node != r.Node || o.Shared != r.Shared
		})
		for _, o := range together {
			s.Storages = show.AppendOnce(s.Storages, o.Storage)
			done[[2]string{r.Node, o.Storage}] = true
		}
		if t := model.TotalsOf(together); t != nil {
			s.TotalBytes, s.UsedBytes, s.UsedRatio = &t.TotalBytes, &t.UsedBytes, model.Ratio(&t.UsedBytes, &t.TotalBytes)
			if r.UsedRatio != nil && model.ValueOr(r.UsedBytes, 0) == t.UsedBytes && model.ValueOr(r.TotalBytes, 0) == t.TotalBytes {
				s.UsedRatio = r.UsedRatio // which leaves out reserved blocks
			}
		}
		alike := slices.IndexFunc(out, func(o Space) bool {
			return s.TotalBytes == nil && s.Node != "" && s.Node == o.Node && s.Reason == o.Reason
		})
		if alike >= 0 {
			out[alike].Storages = append(out[alike].Storages, s.Storages...)
			continue
		}
		out = append(out, s)
	}
	show.Sort(out, func(a, b Space) int {
		if a.UsedRatio == nil || b.UsedRatio == nil {
			return model.BoolInt(a.UsedRatio == nil) - model.BoolInt(b.UsedRatio == nil)
		}
		return cmp.Compare(*b.UsedRatio, *a.UsedRatio)
	})
	return out
}

// Lose says what happens when a node of a cluster is lost, for each one, from what the
// report holds of its guests.
func (r *Report) Lose(cluster string, losses ...model.NodeLoss) []Loss {
	backups := map[int]*model.GuestBackup{}
	for i, b := range r.Backups {
		if b.Cluster == cluster {
			backups[b.VMID] = &r.Backups[i].GuestBackup
		}
	}
	return show.Each(losses, func(l model.NodeLoss) Loss { return r.loss(l, cluster, backups) })
}

func (r *Report) loss(l model.NodeLoss, cluster string, backups map[int]*model.GuestBackup) Loss {
	out := Loss{NodeLoss: l, Cluster: cluster, Down: []string{}, Back: []string{}, Gone: []string{}, At: []string{}}
	for _, n := range r.Nodes {
		if n.Node == l.Node && n.Cluster == cluster {
			out.Online = n.Online
		}
	}
	for _, g := range r.Guests {
		if g.Node != l.Node || g.Cluster != cluster || g.Template {
			continue
		}
		if g.Status != model.Stopped && g.LastStatus != model.Stopped {
			out.Down, out.DownLabels = append(out.Down, g.Name), append(out.DownLabels, g.Who())
			if g.HAState == "started" && !slices.Contains(l.Tied, g.VMID) && (l.KeepsQuorum == nil || *l.KeepsQuorum) {
				out.Back, out.BackLabels = append(out.Back, g.Name), append(out.BackLabels, g.Who())
			}
		}
		if b := backups[g.VMID]; b != nil {
			out.lose(*b, r.Storages)
		}
	}
	return out
}

func (l Loss) labelled() Loss {
	l.Down, l.Back = l.DownLabels, l.BackLabels
	return l
}

// lose notes what is lost of one guest with its node's disks.
func (l *Loss) lose(b model.GuestBackup, storages []Space) {
	guest := show.Guest(b.Type, b.VMID, b.Name)
	here := slices.ContainsFunc(storages, func(s Space) bool {
		return s.Node == b.Node && s.Cluster == b.Cluster && slices.Contains(s.Storages, b.NewestStorage)
	})
	copyElsewhere := here && b.SurvivesNodeLoss == model.BackupYes
	here = here || b.SurvivesNodeLoss == model.BackupNo // as with a backup server in a guest
	switch {
	case b.Verdict == model.Unknown:
		l.Gone = append(l.Gone, "possibly "+guest+", whose backup status is unknown")
	case b.NewestAt == "":
		l.Gone = append(l.Gone, "all of "+guest)
	case copyElsewhere:
		l.Gone = append(l.Gone, "changes in "+guest+" since its last off-node backup")
	case here:
		l.Gone = append(l.Gone, "all of "+guest+", whose backups are also on "+b.Node)
	case b.Verdict != model.BackupFresh:
		l.Gone = append(l.Gone, fmt.Sprintf("%s of changes in %s", show.Many(int(max(*b.NewestAgeS/86400, 1)), "day"), guest))
	}
	if b.NewestAt != "" && !here {
		l.At = show.AppendOnce(l.At, b.NewestStorage)
		if b.Verdict == model.BackupFresh {
			l.OldestS = max(l.OldestS, *b.NewestAgeS)
		}
	}
	for _, v := range b.ExcludedVolumes {
		l.Gone = append(l.Gone, fmt.Sprintf("%s of %s", cmp.Or(v.Volume, v.Key), guest))
	}
}

func (r *Report) Tables() []show.Table {
	out := []show.Table{r.Status.Tables()[0].Noted(r.Careful...).Noted(model.Prefixed("Not checked: ", r.NotKnown)...)}
	out = append(out, r.appTable())
	out = append(out, uptime.Tables(r.Sites)...)
	out = append(out,
		column.Table("Nodes", r.Nodes, column.List[Capacity]{
			{Name: "node"}, {Name: "address", Value: r.nodeAddress}, {Name: "online"}, {Name: "cpu_count", Header: "cpus"},
			{Name: "cpu_ratio", Header: "cpu use"},
			{Name: "memory_used", Right: true, Value: func(c Capacity) string { return show.Size(c.MemoryUsedBytes) }},
			{Name: "memory_total_bytes", Header: "memory total"}, {Name: "cluster"},
		}),
		r.guestTable(),
		r.stackTable(),
		r.serviceTable(),
		show.TableOf("Containers", r.Containers, "guest guest_name host node runtime user containers running cluster"),
		show.TableOf("Storages", r.Storages, "storages node used_bytes size=total_bytes use=used_ratio reason cluster"),
	)
	backups := show.Each(r.Backups, func(b model.BackupCalendar) model.GuestBackup { return b.GuestBackup })
	jobsUnread := slices.ContainsFunc(backups, func(b model.GuestBackup) bool { return b.Covered == model.Unknown })
	jobs, guests := model.JobTableOf(r.Jobs, 0, jobsUnread), model.BackupTable(backups)
	jobs.Title, guests.Title = "Backup jobs", "Backups"
	for _, remark := range r.Fine {
		if remark.About == AboutBackups {
			guests = guests.Noted(remark.Text + ".")
		}
	}
	if len(r.Nodes)+len(r.Jobs)+len(backups) > 0 {
		out = append(out, jobs, guests)
	}
	for _, server := range r.BackupServers {
		name := show.ID(server.Server)
		out = append(out,
			show.TableOf("Datastores on "+name, server.Datastores, "datastore state used=used_ratio free=available_bytes reason").Noted(server.Notes()...),
			server.GroupTable("Backup groups on "+name))
	}
	out = append(out,
		show.TableOf("If a node fails", show.Each(r.Losses, Loss.labelled), "node goes_down=down recovered_by_ha=back lost_with_its_disks=gone keeps_quorum"))
	out = append(out, r.inventoryTables()...)
	out = append(out, facts.NetworkReport(r.NodeNetworks)...)
	for _, n := range r.Networks {
		out = append(out, n.table())
	}
	if len(r.Updates) > 0 {
		out = append(out, show.TableOf("Updates", r.Updates, "node pve_version pbs_version updates security security_up_to reboot because=reboot_reason cluster").
			Noted("This does not cover guests or container images; see `pvelens updates`."))
	}
	return slices.DeleteFunc(out, func(t show.Table) bool { return len(t.Rows) == 0 && len(t.Notes) == 0 && t.Title != r.Sentence })
}

// table lists the addresses whose owner is known, and the others in one note.
func (n AddressUse) table() show.Table {
	t := show.TableOf("Addresses in "+n.Network, show.Only(n.Taken, func(a Address) bool { return a.Who != "" }), "address who()", func(a Address) string { return a.Label })
	if others := show.Only(n.Taken, func(a Address) bool { return a.Who == "" }); len(others) > 0 {
		t = t.Noted("Taken, but the owner is unknown: " + strings.Join(show.Each(others, func(a Address) string { return a.Address }), ", "))
	}
	return t.Noted(model.Prefixed("Reserved from ", n.Ranges)...).Noted(model.Prefixed("Not checked: ", n.Missing)...)
}
