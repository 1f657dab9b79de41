package containers

import (
	"path"
	"slices"
	"strings"

	"pvelens/tools/collect"
	"pvelens/tools/collect/docker"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/model"
	"pvelens/tools/parse/runtimes"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/userinput"
)

// PlacesBeforeSlash splits MACHINE/NAME, or the selector stack/MACHINE/NAME. named is nil for any other text.
func PlacesBeforeSlash(s *session.Session, inv *inventory.Inventory, all []*docker.DockerPlace, text string) (named []*docker.DockerPlace, name string) {
	machine, name := path.Split(text)
	subject := inventory.Text(strings.TrimPrefix(strings.TrimSuffix(machine, "/"), "stack/"))
	named = PlacesNamed(s, inv, all, subject)
	if e := SharedGuestName(inv, subject); named == nil && e != nil {
		for _, guest := range e.Choices.Items {
			named = append(named, PlacesNamed(s, inv, all, inventory.Text(guest.Argument))...)
		}
	}
	return named, name
}

// SharedGuestName returns the error for a name that several guests have, or nil. inv may be nil.
func SharedGuestName(inv *inventory.Inventory, name inventory.Text) *session.Error {
	if inv == nil {
		return nil
	}
	if _, err := inv.Find(name); err != nil && session.AsError(err).Choices != nil {
		return session.AsError(err)
	}
	return nil
}

// AskRuntimes finds out why a machine has no running runtime only if it is the only one.
func AskRuntimes(s *session.Session, places []*docker.DockerPlace) []*docker.DockerPlace {
	if len(places) == 0 {
		return nil
	}
	for _, p := range places {
		p.Brief = len(places) > 1
	}
	return docker.ReadContainers(s, places)
}

// ContainersIn returns the containers of places that have been asked.
func ContainersIn(places []*docker.DockerPlace) []model.Container {
	return model.Containers(docker.Answers(places)...)
}

func isCalled(own, name string) bool {
	return strings.EqualFold(own, name) || strings.EqualFold(runtimes.NativeName(own), name)
}

// InStack selects the containers of a stack, or of all for an empty name.
func InStack(name string) func(model.Container) bool {
	return func(c model.Container) bool {
		return (name == "" || isCalled(c.Project, name)) && !c.OneOff && !c.Replaced
	}
}

// ContainersNamed prefers a stack to a container, and that to a service. One-off containers and
// replaced tasks are chosen only by their own names.
func ContainersNamed(all []model.Container, name string) func(model.Container) bool {
	byStack, byName := InStack(name), func(c model.Container) bool { return isCalled(c.Name, name) }
	switch {
	case name == "", slices.ContainsFunc(all, byStack):
		return byStack
	case slices.ContainsFunc(all, byName):
		return byName
	}
	return func(c model.Container) bool { return isCalled(c.Service, name) && !c.OneOff }
}

// PlacesNamed returns a Docker host, a guest or the guests of a node, or nil.
func PlacesNamed(s *session.Session, inv *inventory.Inventory, all []*docker.DockerPlace, subject inventory.Text) []*docker.DockerPlace {
	if subject == "" {
		return nil
	}
	if hosts, _, err := collect.FindDockerPlaces(s, "", strings.TrimPrefix(string(subject), "host/")); err == nil {
		return hosts
	}
	if inv != nil {
		if guest, err := inv.Find(subject); err == nil {
			return []*docker.DockerPlace{docker.NewDockerPlace(guest)}
		}
	}
	return show.Only(all, func(p *docker.DockerPlace) bool { return p.Place.Node == string(subject) })
}

// SoughtIn describes a search of some places.
func SoughtIn(places []*docker.DockerPlace, kind userinput.Kind, name string) show.Sought {
	sought := show.Sought{Kind: kind, Name: name}
	if len(places) > 0 && !slices.ContainsFunc(places, func(p *docker.DockerPlace) bool { return p.Place.Where != places[0].Place.Where }) {
		sought.Machine = places[0].Place.Subject("")
	}
	return sought
}
