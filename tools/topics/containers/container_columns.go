package containers

import (
	"cmp"
	"fmt"
	"strings"

	"pvelens/tools/collect/docker"
	"pvelens/tools/collect/imagecheck"
	"pvelens/tools/judge"
	"pvelens/tools/model"
	"pvelens/tools/model/column"
	"pvelens/tools/model/ports"
	"pvelens/tools/parse"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/toolkit"
)

// A containerRow is a container with what its columns take from elsewhere.
type containerRow struct {
	model.Container
	node    string
	ports   []string
	version model.ImageVersion
	endedS  *int64 // the time since it stopped
	colour  show.Colour
}

var containerColumns = column.List[containerRow]{
	{Name: "name", Placement: column.Always, Partial: true},
	{Name: "user"},
	{Name: "namespace"},
	{Name: "where", Also: "guest host", Placement: column.Always, Value: containerRow.Text, Words: func(c containerRow) []string { return machineWords(c.Where) }},
	{Name: "node", Placement: column.OnRequest, Value: func(c containerRow) string { return c.node }},
	{
		Name: "state", Also: "status", Placement: column.Always, Value: containerRow.stateText, Words: containerRow.stateWords,
		Choices: strings.Fields("running healthy unhealthy starting restarting exited stopped finished created paused stopping removing dead"),
		Colour:  func(c containerRow) show.Colour { return c.colour },
	},
	{
		Name: "health", Placement: column.Implied, Choices: []string{"healthy", "unhealthy", "starting", "none"},
		Value: func(c containerRow) string { return cmp.Or(c.Health, show.If(c.State == parse.StateRunning, "none")) },
	},
	{
		Name: "version", Placement: column.Key, Partial: true,
		Words: func(c containerRow) []string { return []string{c.version.OfImage, c.version.Tag} },
		Value: func(c containerRow) string { return c.version.Text() },
	},
	{
		Name: "ports", Placement: column.Key, Value: containerRow.portsCell,
		Words: func(c containerRow) []string { return ports.Words(c.ports) }, Items: func(c containerRow) []string { return c.ports },
		Ranges: true, Incomplete: func(c containerRow) bool { return c.HostNetwork },
	},
	{Name: "database", Placement: column.Always, Value: func(c containerRow) string { return show.If(c.HasDatabaseAtRisk(), model.AtRisk) }},
	{Name: "image", Partial: true, Value: containerRow.ShortImage},
	{Name: "project", Header: "stack"},
	{Name: "started_at", Header: "started", Partial: true},
	{
		Name: "ended", Placement: column.OnRequest, Age: func(c containerRow) *int64 { return c.endedS }, Value: containerRow.endedText,
		Known: func(c containerRow) bool { return c.endedS != nil || !hasEnded(c.Container) },
	},
	{Name: "service", Partial: true, Value: containerRow.ServiceText},
	{Name: "mappings", Partial: true, Value: containerRow.PortsText},
	{Name: "restarts"},
	{Name: "restart_policy", Header: "policy", Also: "restart", Known: containerRow.isInspected},
	{Name: "notes", Partial: true, Value: containerRow.Notes},
	{Name: "tag", Placement: column.OnRequest, Partial: true, Value: func(c containerRow) string { return c.Tag() }},
	{Name: "networks", Placement: column.OnRequest, Partial: true, Known: containerRow.isInspected, Words: containerRow.networkNames},
	{Name: "address", Also: "ip", Placement: column.OnRequest, Known: containerRow.isInspected, Words: containerRow.addresses},
	{Name: "volumes", Also: "mounts", Placement: column.OnRequest, Partial: true, Known: containerRow.isInspected, Words: containerRow.volumes},
	{Name: "privileged", Placement: column.OnRequest, Flag: func(c containerRow) *bool { return show.Either(c.isInspected(), &c.Privileged, nil) }},
}

// machineWords are the names of a guest or a Docker host.
func machineWords(w model.Where) []string {
	return []string{w.GuestName, show.If(w.Guest != 0, fmt.Sprint(w.Guest)), w.Host}
}

type containerKey struct {
	where    model.Where
	id, name string
}

func keyOf(c model.Container) containerKey { return containerKey{c.Where, c.ID, c.Name} }

// containerRows has the versions of images only for a screen, which has a view.
func containerRows(s *session.Session, view *column.View, places []*docker.DockerPlace) []containerRow {
	versionOf := imagecheck.KnownVersions{}.Of
	switch {
	case view.Names("version"): // a failure to read them is reported
		versionOf = imagecheck.ReadVersions(s, places).Of
	case view != nil && view.Needs("version"):
		versionOf = imagecheck.StartReading(s, places, nil)
	}
	rows := map[containerKey]containerRow{}
	for _, p := range places {
		for _, c := range p.Containers {
			row := containerRow{Container: c, node: p.Place.Node, version: versionOf(c)}
			row.ports = portsOnMachine(c)
			if hasEnded(c) && c.Told != nil && c.Told.Finished != nil {
				row.endedS = show.AgeS(s.Judged, c.Told.Finished.Unix())
			}
			rows[keyOf(c)] = row
		}
	}
	return show.Each(model.Containers(docker.Answers(places)...), func(c model.Container) containerRow { return rows[keyOf(c)] })
}

// colourStates gives each row the colour of the worst finding about its state.
func colourStates(rows []containerRow, findings []judge.Finding) {
	colours := toolkit.Colours{}
	for _, f := range show.Only(findings, judge.Finding.IsAboutState) {
		for _, name := range f.Containers() {
			colours.Add(f.Subject+" "+name, f)
		}
	}
	for i, c := range rows {
		rows[i].colour = cmp.Or(colours[c.Subject(c.Project)+" "+c.Name], colours[c.Subject("")+" "+c.Name])
	}
}

func (c containerRow) isInspected() bool { return c.Told != nil }

func hasEnded(c model.Container) bool { return c.State == parse.StateExited || c.State == "dead" }

func (c containerRow) endedText() string {
	if c.endedS == nil {
		return ""
	}
	return show.Ago(*c.endedS)
}

func (c containerRow) stateText() string { return c.Condition().Text() }

// summary is the word under which the headline counts a container.
func (c containerRow) summary() string { return c.Condition().Kind() }

func (c containerRow) stateWords() []string {
	return []string{c.summary(), c.State, show.If(c.State == parse.StateRunning, c.Health), show.If(c.State == parse.StateExited, model.Stopped)}
}

// portsOnMachine lists the ports that a container publishes, itself or via another, or has at an address of its own.
func portsOnMachine(c model.Container) (texts []string) {
	for _, p := range c.HostPorts() {
		texts = show.AppendOnce(texts, p.OnHost())
	}
	if c.LAN != nil {
		texts = append(texts, c.LAN.Endpoints()...)
	}
	if texts == nil && c.HostNetwork {
		texts = []string{"host"}
	}
	return texts
}

func (c containerRow) portsCell() string {
	switch {
	case c.Via == nil:
		return strings.Join(c.ports, " ")
	case c.LAN != nil:
		return strings.Join(c.LAN.Endpoints(), " ") + " " + c.Via.Text()
	}
	return c.Via.Text()
}

func (c containerRow) networkNames() []string {
	if c.Via != nil {
		return []string{"container:" + c.Via.Container}
	}
	return show.Each(c.Networks, func(n parse.ContainerNetwork) string { return n.Name })
}

func (c containerRow) addresses() []string {
	return show.Each(c.Networks, func(n parse.ContainerNetwork) string { return show.If(n.IPv4.IsValid(), n.IPv4.Addr().String()) })
}

// volumes names each volume, and the source of each bind mount.
func (c containerRow) volumes() []string {
	return show.Each(c.Mounts, func(m parse.ContainerMount) string { return cmp.Or(m.Name, m.Source) })
}
