package overview

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"pvelens/tools/answer/guestfiles"
	"pvelens/tools/answer/scan"
	"pvelens/tools/collect/appread"
	"pvelens/tools/collect/docker"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/concurrent"
	"pvelens/tools/judge"
	"pvelens/tools/model"
	"pvelens/tools/model/apps"
	"pvelens/tools/model/protection"
	"pvelens/tools/model/services"
	"pvelens/tools/model/topology"
	"pvelens/tools/parse"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// AppSources are what applications are made from. The functions may wait for reads that are under way.
type AppSources struct {
	Inv *inventory.Inventory
	// Hosts have their sites, and the reach of their ports.
	Hosts        []services.Host
	Backups      func(*inventory.Cluster) judge.BackupReport
	ImageVersion func(model.Container) model.ImageVersion
}

// Apps returns the applications of all guests and Docker hosts by name, and the findings about their databases.
func Apps(s *session.Session, j judge.Judge, from AppSources) ([]apps.App, []*judge.Finding) {
	b := newBuilder(s, &scan.Result{Inv: from.Inv}, from.Hosts)
	children := maps.Collect(show.Groups(b.items, func(item *topology.Item) topology.ID { return item.Parent }))
	places := map[string]*docker.DockerPlace{}
	for _, p := range docker.AllPlaces(s.Isolated(), from.Inv) { // the survey has reported what is offline
		places[p.Place.Subject("")] = p
	}
	hosts := show.Only(from.Hosts, func(h services.Host) bool { return places[h.Subject] != nil })
	onNode := maps.Collect(show.Groups(hosts, func(h services.Host) string { return h.Cluster + "/" + h.Node }))
	all, findings := []apps.App{}, []*judge.Finding(nil)
	for _, m := range concurrent.Each(hosts, func(h services.Host) *appMachine {
		m := &appMachine{Machine: apps.MachineOf(h), builder: b, children: children, from: from, judge: j, place: places[h.Subject]}
		natives := m.read(s, onNode[h.Cluster+"/"+h.Node])
		m.findLaterInstallations(s, natives)
		m.addAll(natives)
		return m
	}) {
		all, findings = append(all, m.apps...), append(findings, m.findings...)
	}
	show.Sort(all, func(a, b apps.App) int { return cmp.Compare(strings.ToLower(a.Name), strings.ToLower(b.Name)) })
	return all, findings
}

// An appMachine gathers the applications of one guest or Docker host.
type appMachine struct {
	apps.Machine
	builder  *builder
	children map[topology.ID][]*topology.Item
	from     AppSources
	judge    judge.Judge
	place    *docker.DockerPlace

	files     judge.GuestFiles
	databases map[string]model.DatabaseSearch
	// installedLater names the applications outside containers that may be younger than the newest backup.
	installedLater []string

	apps     []apps.App
	findings []*judge.Finding
}

// read sends all further commands for the machine at once. neighbours are all guests of its node.
func (m *appMachine) read(s *session.Session, neighbours []services.Host) (natives []apps.Native) {
	guest := m.place.Guest
	m.files = judge.GuestFiles{Host: guest == nil}
	reads := []func(){
		func() { natives = appread.ReadNatives(s, guest, m.Host) },
		func() { m.databases = appread.SearchDatabases(s, m.place, m.Host) },
	}
	if guest != nil {
		_ = m.place.Reach() // before the reads share the place; each of them meets the failure again
		request := guestfiles.Request{
			Place: m.place, Neighbours: neighbours, NeedsOwnTable: m.needsOwnTable(), Groups: m.containerGroups(),
			Survey:  func() services.Host { return m.Host },
			Backups: func() judge.BackupReport { return m.from.Backups(guest.In) },
		}
		reads = append(reads, func() { m.files = guestfiles.Read(s, request) })
	}
	concurrent.Together(reads...)
	return natives
}

func (m *appMachine) addAll(natives []apps.Native) {
	for _, item := range m.children[topology.ID(m.Subject)] {
		if item.Kind == topology.Stack {
			m.addContainers(apps.Stack, item.Name, m.children[item.ID])
		} else if m.builder.services[item.ID].Container != nil {
			m.addContainers(apps.Container, item.Name, []*topology.Item{item})
		}
	}
	for _, n := range natives {
		app := apps.App{Name: n.Name, Kind: apps.Service, State: string(n.State), Version: n.Version, VersionSource: n.Source}
		m.SetAddress(&app, n.Services)
		m.addWithOwnData(app)
	}
	if m.apps == nil && m.place.Guest != nil {
		m.addWithOwnData(apps.App{Name: cmp.Or(m.Name, m.Who), Kind: apps.Guest, State: string(m.State)})
	}
}

func (m *appMachine) addWithOwnData(app apps.App) {
	app.Condition = model.ConditionOf(app.State)
	app.Where, app.InBackup = m.place.Place.Where, protection.MaybeBackedUp
	for _, data := range m.ownData(app.Name) {
		app.AddData(data.Path, data.MountBackup, "")
	}
	m.apps = append(m.apps, app)
}

func (m *appMachine) addContainers(kind apps.Kind, name string, items []*topology.Item) {
	containers := m.builder.containersOf(items)
	all := show.Each(items, func(item *topology.Item) services.Service { return *m.builder.services[item.ID] })
	members := m.MainFirst(name, all)
	app := apps.App{Name: name, Kind: kind, Where: m.place.Place.Where, State: string(members[0].State), Condition: members[0].Condition()}
	if kind == apps.Stack {
		stack := model.StackOf(containers, name)
		app.State, app.Condition = stack.State, stack.Condition()
	}
	if app.Condition.Word() == parse.HealthUnhealthy {
		app.State = parse.HealthUnhealthy
	}
	app.PartNames = slices.Concat(show.Each(all, apps.NamesOf)...)
	if apps.HasRival(name, members) {
		app.Main = cmp.Or(members[0].Container.Service, members[0].Name)
	}
	app.SetVersion(m.from.ImageVersion(*members[0].Container))
	m.SetAddress(&app, apps.Front(members))
	others := show.Only(members[1:], func(s services.Service) bool {
		url := m.WebAddressOf(s).URL()
		return url != "" && url != app.URL && !s.IsWebServer()
	})
	isOpened := map[string]bool{members[0].Container.ID: true}
	for _, s := range others {
		isOpened[s.Container.ID] = true
	}
	for _, s := range others {
		withHelpers := show.Only(containers, func(c model.Container) bool { return c.ID == s.Container.ID || !isOpened[c.ID] })
		app.Others = append(app.Others, apps.Part{
			Name: cmp.Or(s.Container.Service, s.Name), State: string(s.State), Condition: s.Condition(),
			Version: m.from.ImageVersion(*s.Container).Text(), URL: m.WebAddressOf(s).URL(), Protection: m.protectionOf(withHelpers),
		})
	}
	for _, c := range containers {
		place := m.place.Place
		place.Runtime = c.Runtime
		m.findings = append(m.findings, m.judge.LooseDatabases(place, c, model.LooseDatabases(c, m.databases[c.ID]))...)
	}
	app.Protection = m.protectionOf(containers)
	m.apps = append(m.apps, app)
}

// protectionOf sums up the data of some containers.
func (m *appMachine) protectionOf(containers []model.Container) protection.Protection {
	p := protection.Protection{InBackup: protection.WithoutVolumes}
	var endangered []string
	for _, c := range containers {
		for _, db := range model.LooseDatabases(c, m.databases[c.ID]) {
			if endangered = append(endangered, db.Volume); db.Volume == "" {
				p.AddData(show.Clean(db.Path), m.backupOfLayer(c), protection.InContainer)
			}
		}
		if m.databases[c.ID].Failed {
			p.AddData(c.Name, model.MountBackup{InBackup: model.BackupUnknown, Reason: "the search for databases in this container did not finish"}, "")
		}
		if c.Told == nil {
			p.AddData(c.Name, model.MountBackup{InBackup: model.BackupUnknown, Reason: "the mounts of this container were not read"}, "")
		}
	}
	for _, mount := range judge.MountsOf(containers, m.files) {
		if !model.HoldsData(parse.ContainerMount{Type: mount.Type, Source: mount.Source, Driver: mount.Driver}) {
			continue
		}
		name, risk := cmp.Or(mount.Volume, mount.Source), protection.Risk("")
		if mount.Anonymous {
			name = "anonymous:" + mount.UsedBy[0].Destination
		}
		if mount.Anonymous && slices.Contains(endangered, mount.Volume) {
			risk = protection.InAnonymousVolume
		}
		p.AddData(name, mount.MountBackup, risk)
	}
	if len(p.Data) > 0 {
		return p
	}
	// Whatever an application without volumes keeps is in its containers.
	for _, c := range containers {
		if !m.databases[c.ID].Finished && !c.OneOff {
			p.AddData(c.Name, model.MountBackup{InBackup: model.BackupUnknown, Reason: "it has no volumes, and could not be searched for databases"}, "")
		}
	}
	return p
}

// backupOfLayer decides only where it does not matter on which disk Docker's directory is.
func (m *appMachine) backupOfLayer(c model.Container) model.MountBackup {
	own := m.files.OwnData(nil)
	if len(own) == 1 && m.Kind == services.LXC {
		return judge.BackupOf(parse.ContainerMount{Type: "bind", Source: "/var/lib/docker"}, true, c.Told.Created, m.files)
	}
	if len(own) > 0 && !slices.ContainsFunc(own, func(d judge.GuestData) bool { return d.InBackup != model.BackupNo }) {
		return own[0].MountBackup
	}
	return model.MountBackup{InBackup: model.BackupUnknown, Reason: "it is in the layer of " + show.ID(c.Name) + ", whose disk is not known"}
}
