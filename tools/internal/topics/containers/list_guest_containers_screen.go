package containers

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strings"

	"pvelens/tools/estate"
	"pvelens/tools/internal/model/column"
	"pvelens/tools/internal/toolkit"
	"pvelens/tools/parse"
	"pvelens/tools/show"
)

// containerCondition is a container's state and health in one short cell.
func containerCondition(c estate.Container) string {
	switch {
	case c.State == parse.StateRunning && slices.Contains([]string{"healthy", "unhealthy", "starting"}, c.Health):
		return c.Health
	case c.State == parse.StateRestarting:
		return c.State
	}
	return c.StateText()
}

// containerVersion is the tag of a container's image, or else the start of its digest.
func containerVersion(c estate.Container) string {
	name, digest, isPinned := strings.Cut(c.ShortImage(), "@sha256:")
	if _, tag, isTagged := strings.Cut(path.Base(name), ":"); isTagged {
		return tag
	}
	if isID := len(name) >= 12 && strings.Trim(name, "0123456789abcdef") == ""; isPinned || isID {
		return fmt.Sprintf("%.12s", cmp.Or(digest, name))
	}
	return show.If(name != "", "latest")
}

// portsOnMachine lists the ports that a container publishes, or has at an address of its own.
func portsOnMachine(c estate.Container) string {
	var ports []string
	for _, p := range c.Ports {
		if p.Published && p.HostPort > 0 {
			last := show.If(p.HostPortEnd > p.HostPort, fmt.Sprint("-", p.HostPortEnd))
			ports = show.AppendOnce(ports, fmt.Sprint(p.HostPort, last, show.If(p.Protocol != "tcp", "/"+p.Protocol)))
		}
	}
	if c.LAN != nil {
		ports = append(ports, c.LAN.Endpoints()...)
	}
	return cmp.Or(strings.Join(ports, " "), show.If(c.HostNetwork, "host"))
}

func (l *ContainerList) Tables() []show.Table {
	state := func(c estate.Container) string {
		return show.Either(c.State == parse.StateRunning && c.Health == "unhealthy", c.Health, c.State)
	}
	rows := show.ProblemsFirst(l.Items, func(c estate.Container) bool { return state(c) != parse.StateRunning })
	notes := func(c estate.Container) string {
		return show.Join(", ", show.If(c.State == parse.StateRestarting && c.ExitCode != nil, c.StateText()), c.Notes())
	}
	containers := column.Table(toolkit.CountByState(l.Page, "container", rows, state), rows, column.List[estate.Container]{
		{Name: "name"}, {Name: "user"}, {Name: "namespace"}, {Name: "where", Value: estate.Container.Text},
		{Name: "state", Value: containerCondition}, {Name: "version", Value: containerVersion},
		{Name: "ports", Value: portsOnMachine}, {Name: "image", Value: estate.Container.ShortImage},
		{Name: "project", Header: "stack"}, {Name: "started_at", Header: "started"},
		{Name: "service", Value: estate.Container.ServiceText}, {Name: "mappings", Value: estate.Container.PortsText},
		{Name: "restarts"}, {Name: "restart_policy", Header: "policy"}, {Name: "notes", Value: notes},
	})
	containers.KeyColumns = []string{"name", "where", "state", "version", "ports"}
	anyListed := slices.ContainsFunc(l.Places, func(p estate.ContainerPlace) bool { return p.Status == estate.PlaceOK })
	if !anyListed {
		containers.Title = "No container runtime was read."
	}
	out := []show.Table{containers.Noted(l.nearMisses, toolkit.PageNote(l.Page, "containers"), show.If(anyListed, l.Note))}
	status := func(p estate.ContainerPlace) string { return strings.ReplaceAll(p.Status, "_", " ") }
	noteworthy := show.Only(l.Places, func(p estate.ContainerPlace) bool {
		searched := p.Status == estate.PlaceOK || p.Status == estate.PlaceNoDocker
		return !anyListed || !searched || p.Note != "" || p.Version != "" || p.Unread != nil
	})
	if len(noteworthy) > 0 || !anyListed {
		reason := func(p estate.ContainerPlace) string {
			text := show.Join("; ", p.Reason, p.Note)
			for _, runtime := range p.UnreadRuntimes() {
				text = show.Join("; ", text, runtime.String()+": "+runtime.Reason, runtime.Hint)
			}
			return text
		}
		out = append(out, column.Table("Runtimes", noteworthy, column.List[estate.ContainerPlace]{
			{Name: "where", Value: RuntimePlace}, {Name: "status", Value: status}, {Name: "version"}, {Name: "reason", Value: reason},
		}).Noted(show.More(l.MorePlaces, "")))
	}
	out[len(out)-1] = out[len(out)-1].Noted(show.Beside("Not searched", UnsearchedMachines(l.unsearched)...)...)
	if len(l.CannotTell) > 0 {
		out = append(out, show.TableOf("Possible matches", l.CannotTell, "where() name image reason", func(c MaybeContainer) string { return c.Text() }))
	}
	return l.Below(out...)
}
