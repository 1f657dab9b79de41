package docker

import (
	"cmp"
	"slices"

	"pvelens/tools/model"
	"pvelens/tools/parse"
	"pvelens/tools/parse/runtimes"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// readSource reads a runtime other than root's Docker and Podman into p, which is that runtime's own
// place. If the error is a known limit, the runtime counts as seen but not read.
func readSource(s *session.Session, p *DockerPlace, instance runtimes.Instance) error {
	switch instance.Kind {
	case runtimes.Docker:
		return readRootlessDocker(s, p, instance)
	case runtimes.Kubernetes:
		return readPods(s, p)
	case runtimes.Podman:
		return readRootlessPodman(s, p, instance)
	}
	return session.NotInspectable(p.Place.Subject(""), "pvelens cannot read this runtime")
}

// setContainers completes a place whose source needs no inspect command.
func (p *DockerPlace) setContainers(containers []model.Container) {
	model.MarkFinishedJobs(containers)
	p.Containers, p.Place.Status, p.isInspected = containers, model.PlaceOK, true
	if !p.part {
		running := show.Only(containers, func(c model.Container) bool { return c.State == parse.StateRunning })
		p.Place.Containers, p.Place.Running = new(len(containers)), new(len(running))
	}
}

// readFurther returns a place for each further runtime of a machine, except those that a known limit hides.
func readFurther(s *session.Session, machine *DockerPlace) (places []*DockerPlace, unread []model.UnreadRuntime) {
	const mostRuntimes = 16
	for i, instance := range machine.seen.Further {
		p := machine.blank()
		p.Place.Runtime, p.Place.User, p.Place.UID = string(instance.Kind), instance.UID, instance.UID
		var err error = session.NotInspectable("", "the machine has too many runtimes")
		if i < mostRuntimes {
			err = readSource(s, p, instance)
		}
		if session.CauseOf(err).IsLimit() {
			limit := *session.AsError(err)
			unread = append(unread, model.UnreadRuntime{Runtime: p.Place.Runtime, User: p.Place.User, Reason: limit.Message, Hint: limit.Hint})
			continue
		}
		p.failed(err)
		places = append(places, p)
	}
	return places, unread
}

// blank returns the same machine without the answer of any runtime.
func (p *DockerPlace) blank() *DockerPlace {
	other := &DockerPlace{Machine: p.Machine, Brief: p.Brief, OnlyRoot: p.OnlyRoot, seen: p.seen}
	other.Place = model.ContainerPlace{Where: p.Place.Where, Type: p.Place.Type, Node: p.Place.Node}
	other.Config = p.Config
	return other
}

// addFurther appends the places of further runtimes to others. If root runs no container, the
// first of them takes the place of p, so that the machine does not count as unsearched.
func addFurther(s *session.Session, p *DockerPlace, others []*DockerPlace) []*DockerPlace {
	further, unread := readFurther(s, p)
	if len(further) > 0 && p.seen.Docker == parse.Absent && p.seen.Podman != parse.Present && len(p.seen.Running) == 0 {
		if p.Place.Runtime != "" {
			note := "root's " + runtimes.Kind(p.Place.Runtime).Title("") + " is not running, so any containers of its own are not listed"
			further[0].Place.Note = show.Join("; ", further[0].Place.Note, note)
		}
		further[0].Place.HidesContainers, further[0].Place.Removed = p.Place.HidesContainers, p.Place.Removed
		*p, further = *further[0], further[1:]
	}
	p.Place.Unread = show.Either(len(unread) > 0, &unread, nil)
	var rootless []string
	for _, runtime := range unread {
		if runtime.User != "" {
			rootless = show.AppendOnce(rootless, runtime.Runtime)
		}
		if p.Place.Status == model.PlaceNoDocker {
			p.Place.Status, p.Place.Reason = model.PlaceUnknown, runtime.String()+" is running, but was not read"
		}
	}
	if p.Place.Idle && slices.Contains(rootless, string(runtimes.Docker)) {
		p.Place.Reason += " for root; another user runs rootless Docker, which is not inspected"
	}
	if rootless != nil {
		p.Place.Note = cmp.Or(p.Place.Note, "other users run rootless "+show.Join(" and ", rootless...)+"; their containers are not listed")
	}
	return append(others, further...)
}
