package homelab

import (
	"slices"

	"pvelens/tools/answer/overview"
	"pvelens/tools/answer/scan"
	"pvelens/tools/collect/addressbook"
	"pvelens/tools/collect/composefiles"
	"pvelens/tools/collect/docker"
	"pvelens/tools/collect/guestaddresses"
	"pvelens/tools/collect/imagecheck"
	"pvelens/tools/collect/inspect"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/nodestatus"
	"pvelens/tools/judge"
	"pvelens/tools/model"
	"pvelens/tools/model/apps"
	"pvelens/tools/model/facts"
	"pvelens/tools/model/servicelist"
	"pvelens/tools/model/services"
	"pvelens/tools/model/topology"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/toolkit"
	"pvelens/tools/topics/endpoints"
	"pvelens/tools/topics/guests"
	"pvelens/tools/topics/lookup"
	"pvelens/tools/topics/nodes"
	"pvelens/tools/topics/status"
	"pvelens/tools/topics/storage"
	"pvelens/tools/topics/watch"
)

type reportIn struct{ toolkit.Common }

// ReportTool is everything that an audit reads, as one answer for people. The nodes are
// asked only for what the audit did not need: their routes, SDN and usage history.
var ReportTool = toolkit.Define("report", "Write a full report as HTML or Markdown",
	"Runs all checks and reports open problems, services with their links, stacks with their images and volumes, node, guest and storage usage, disks, sensors, a backup calendar, the impact of losing a node, the network, IP addresses and updates.",
	toolkit.Policy[reportIn, *judge.Report]{ForPeople: true, EarlyReads: []*docker.EarlyRead{composefiles.EarlySearch}},
	func(s *session.Session, _ reportIn) (*judge.Report, error) {
		defer overview.Expect(s)()
		l, err := scan.Run(s, toolkit.JudgeOf(s))
		if err != nil {
			return nil, err
		}
		r := &judge.Report{
			Nodes: []judge.Capacity{}, Guests: append([]model.Guest{}, l.Guests...), Containers: []model.ContainerPlace{}, Storages: []judge.Space{},
			Jobs: []model.BackupJob{}, Backups: []model.BackupCalendar{}, Losses: []judge.Loss{}, Networks: []judge.AddressUse{},
		}
		for _, a := range l.Runtimes {
			if len(a.Containers) > 0 {
				r.Containers, r.ContainerStates = append(r.Containers, a.Place), append(r.ContainerStates, judge.ContainerStatesOf(a)...)
			}
		}
		for _, c := range l.Clusters {
			r.Storages = append(r.Storages, judge.Spaces(c.Storages)...)
			r.StorageRows = append(r.StorageRows, c.Storages...)
			r.Temperatures = append(r.Temperatures, temperaturesOf(c)...)
			r.Jobs = append(r.Jobs, c.Backups.Jobs...)
			for _, g := range c.Backups.Guests {
				r.Backups = append(r.Backups, c.Backups.Calendar(g))
			}
			for _, n := range c.Nodes {
				r.Updates = append(r.Updates, n.Updates)
			}
		}
		nodes.AddInventory(s, l, r)
		for _, c := range l.Clusters {
			view := nodes.EvacViewOf(s, l.Inv, inventory.Site{Cluster: c.Of, Node: c.Of.State.Members.Node})
			r.Losses = append(r.Losses, r.Lose(view.Cluster.Name, toolkit.JudgeOf(s).PlanEvacuation(view).NMinus1...)...)
		}
		runtimes := addStacks(s, l.Places, r)
		switch {
		case len(s.Nodes) == 0: // only nodes know the addresses in use
		case len(s.Profile.PermittedNetworks) == 0:
			s.Note("", session.Errorf(show.Config, "IP addresses are not listed because profile %s has no permitted_networks", s.Profile.Name).WithHint("pvelens list-addresses suggests some"))
		default:
			b := addressbook.FromInventory(s, l.Inv, nil)
			b.TakeContainers(runtimes)
			r.Networks = show.Each(s.Profile.PermittedNetworks, b.Usage)
		}
		r.LowOnMemory = map[string]show.Colour{}
		for _, g := range show.Only(l.Guests, func(g model.Guest) bool { return g.Type == "lxc" }) { // the figure of a VM includes its cache
			r.LowOnMemory[g.Subject()] = toolkit.ColourOfUsage(toolkit.JudgeOf(s), "GUEST_MEM_HIGH", g.Subject(), model.Ratio(g.MemoryUsedBytes, g.MemoryTotalBytes))
		}
		addNetwork(s, l, r)
		hosts := endpoints.WithServiceDetails(s.ForCheck(), l.Inv, l.Hosts) // as a check reads, so that a limit leaves the report complete
		addServices(s, l, hosts, r)
		if r.Sites = l.Sites; len(r.Sites) > 0 {
			r.Timeline = watch.TimelineOf(s)
		}
		r.Usage = guests.UsageChartsOf(s, l)
		addBackupServers(s, l, r)
		versionOf := imagecheck.StartReading(s, l.Places, nil)
		addApps(s, l, versionOf, r)
		r.Status = *status.OfScan(s, l)
		r.Topology, r.Details = overview.BuildForPage(s, l, hosts, &r.Status, versionOf)
		addNativeVersions(r)
		r.Audit = l.Audit(l.Findings, judge.AuditFilter{})
		return r, nil
	})

// addNetwork lists the nodes whose interfaces could be read.
func addNetwork(s *session.Session, result *scan.Result, r *judge.Report) {
	network := inspect.Read(s.ForCheck(), result.Inv, inspect.Nodes(result.Inv), facts.NetworkTopic)
	network.HidePlumbing()
	r.NodeNetworks = show.Only(network.Machines, func(m facts.Machine) bool { return len(m.Interfaces) > 0 })
}

func addServices(s *session.Session, result *scan.Result, hosts []services.Host, r *judge.Report) {
	r.Services, r.ServicesNotInspected = servicelist.Rows(hosts, servicelist.Query{}), servicelist.Gaps(hosts)
	r.AllServices = servicelist.Rows(hosts, servicelist.Query{WithAllPorts: true})
	r.Addresses = map[string]string{}
	for _, h := range hosts {
		if len(h.Addresses) > 0 {
			r.Addresses[h.Subject] = h.Addresses[0].String()
		}
	}
	if result.Inv == nil {
		return
	}
	known, guests := guestaddresses.Open(s, result.Inv), guestaddresses.Guests(result.Inv)
	known.ReadForList(guests)
	known.Save()
	for _, p := range guests {
		if r.Addresses[p.Subject()] = known.Listed(p).Main(); r.Addresses[p.Subject()] == "" {
			delete(r.Addresses, p.Subject())
		}
	}
}

func temperaturesOf(c *scan.Cluster) []judge.Temperature {
	var readings []judge.Temperature
	for _, disk := range c.Components {
		if disk.TemperatureC != nil {
			readings = append(readings, judge.Temperature{Cluster: disk.Cluster, Node: disk.Node, Sensor: disk.Name, Celsius: float64(*disk.TemperatureC)})
		}
	}
	for _, n := range c.Nodes {
		if celsius := n.Capacity.CPUTemperatureC; celsius != nil {
			readings = append(readings, judge.Temperature{Cluster: n.Capacity.Cluster, Node: n.Name, Sensor: "cpu", Celsius: *celsius})
		}
	}
	return readings
}

func addBackupServers(s *session.Session, result *scan.Result, r *judge.Report) {
	r.BackupServers = result.BackupServers()
	quiet, hosts := s.Isolated(), lookup.HostChoice{Inv: result.Inv, Servers: s.BackupServers} // the scan has recorded the gaps
	for _, facts := range lookup.FromBackupServers(quiet, hosts, nodestatus.ReadBackupServerUpdates) {
		row, _ := toolkit.JudgeOf(s).NodeUpdatesOf(facts)
		r.Updates = append(r.Updates, row)
	}
	for _, disks := range lookup.FromBackupServers(quiet, hosts, func(s *session.Session, e *session.Entry) []judge.StorageComponent {
		return storage.BackupServerComponents(s, e, model.ComponentDisk)
	}) {
		r.Disks = append(r.Disks, show.Only(disks, func(disk judge.StorageComponent) bool { return disk.Name != "all" })...)
	}
}

// addApps searches for databases, and adds those that the scan did not know to its findings.
func addApps(s *session.Session, result *scan.Result, versionOf func(model.Container) model.ImageVersion, r *judge.Report) {
	backups := map[*inventory.Cluster]judge.BackupReport{}
	for _, c := range result.Clusters {
		backups[c.Of] = c.Backups
	}
	var atRisk []*judge.Finding
	r.Apps, atRisk = overview.Apps(s.ForCheck().Isolated(), toolkit.JudgeOf(s), overview.AppSources{ // a row says what was not read
		Inv: result.Inv, Hosts: withInactiveAndSites(s, result, services.LXC, services.VM), ImageVersion: versionOf,
		Backups: func(c *inventory.Cluster) judge.BackupReport { return backups[c] },
	})
	for _, found := range judge.Findings(atRisk...) {
		isSame := func(f judge.Finding) bool {
			return f.Code == found.Code && f.Subject == found.Subject && f.Key == found.Key
		}
		if !slices.ContainsFunc(result.Findings, isSame) {
			result.Findings = append(result.Findings, found)
		}
	}
	for i, stack := range r.Stacks {
		isSame := func(a apps.App) bool { return a.Kind == apps.Stack && a.Name == stack.Name && a.Where == stack.Where }
		if app := model.Find(r.Apps, isSame); app != nil {
			r.Stacks[i].Protection, r.Stacks[i].HasDatabaseAtRisk = app.Protection, app.Risk() != ""
		}
	}
}

func addNativeVersions(r *judge.Report) {
	versions := map[topology.ID][]string{}
	for _, a := range show.Only(r.Apps, func(a apps.App) bool { return a.Kind == apps.Service && a.Version != "" }) {
		guest := topology.ID(a.Subject(""))
		versions[guest] = append(versions[guest], a.Name+" "+a.Version)
	}
	for i, item := range r.Topology.Items {
		r.Details[i].Applications = slices.Sorted(slices.Values(versions[item.ID]))
	}
}
