package workloadread

import (
	"slices"
	"strconv"

	"pvelens/tools/collect/docker"
	"pvelens/tools/collect/guestos"
	"pvelens/tools/collect/proxyfiles"
	"pvelens/tools/concurrent"
	"pvelens/tools/model"
	"pvelens/tools/model/composefile"
	"pvelens/tools/model/dockersettings"
	"pvelens/tools/parse/procfs"
	"pvelens/tools/parse/routes"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// ComposeSources reads what describes the chosen ones of all containers of a running Docker daemon.
func (q Query) ComposeSources(all, chosen []model.Container) *composefile.Daemon {
	d := &composefile.Daemon{
		Machine: q.Place.Name(), Containers: all,
		Settings: map[string]dockersettings.Object{}, Networks: map[string]dockersettings.Object{},
	}
	concurrent.Together(
		func() { q.miss(q.readContainers(d, chosen)) },
		func() { q.miss(q.readNetworks(d)) },
		func() { d.Records = q.containerRecords() },
	)
	return d
}

func (q Query) readContainers(d *composefile.Daemon, chosen []model.Container) error {
	ids := show.Each(chosen, func(c model.Container) string { return c.ID })
	docker.ExpectSettings(q.Session, q.Place, ids)
	containers, err := q.inspectAll("container", ids)
	for _, c := range containers {
		d.Settings[c.ID] = c
	}
	if err != nil || !slices.ContainsFunc(containers, composefile.NeedsInfo) {
		return err
	}
	info, err := q.objects("docker-overview", "system", "info")
	if len(info) > 0 {
		d.Info = info[0]
	}
	return err
}

func (q Query) readNetworks(d *composefile.Daemon) error {
	ids, err := q.NetworkIDs()
	if err != nil {
		return err
	}
	networks, err := q.inspectAll("network", ids)
	for _, network := range networks {
		d.Networks[network.Name] = network
	}
	return err
}

// containerRecords reads the routing labels, which only root's daemon keeps at a known path. Each
// service says if its own were not read, so a limit leaves the result complete.
func (q Query) containerRecords() routes.Root {
	if q.Place.Place.User != "" {
		return routes.Root{}
	}
	init := 1
	if q.isLXC() {
		seen, _ := guestos.ReadRuntimes(q.Session, q.Place.Machine) // it has just led to the containers
		init, _ = strconv.Atoi(seen.First)                          // ProxyFiles reports a missing one
	}
	pid := procfs.PID(init)
	roots, err := proxyfiles.Read(q.Session, q.Place.Entry, q.Place.Guest, map[procfs.PID][]routes.Filter{pid: {routes.ContainerFilter}})
	if err != nil && (session.CauseOf(err).IsLimit() || session.AsError(err).Code == show.PermissionDenied) {
		q.Session.Note(q.Place.ProblemNode(), err)
	} else {
		q.miss(err)
	}
	return roots[pid]
}
