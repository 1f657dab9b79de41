package docker

import (
	"slices"
	"time"

	"pvelens/tools/collect/containerhistory"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/concurrent"
	"pvelens/tools/model"
	"pvelens/tools/parse"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

func seenFile(s *session.Session, p *DockerPlace) containerhistory.File {
	if p.Guest != nil {
		return containerhistory.FileOfGuest(s, p.Guest)
	}
	return containerhistory.FileOfHost(s, p.Entry)
}

// LoadSeenContainers returns what calls have seen on a machine. It sends nothing.
func LoadSeenContainers(s *session.Session, p *DockerPlace) []containerhistory.SeenContainer {
	return show.Each(seenFile(s, p).Read().Seen, show.Cleaned)
}

// HadContainers reports whether the last list of a machine's Docker had any.
func HadContainers(s *session.Session, p *DockerPlace) bool {
	list := seenFile(s, p).Read()
	if list.Seen == nil { // as in a file of 1.1.0
		return len(list.IDs) > 0
	}
	return slices.ContainsFunc(list.Seen, func(c containerhistory.SeenContainer) bool { return !c.Gone })
}

// ListsDocker reports whether a place that has been asked has all containers of root's Docker, which may be none.
func (p *DockerPlace) ListsDocker() bool {
	isListed := p.Place.Status == model.PlaceOK && p.Place.Runtime == "docker" && p.Place.UID == "" && !p.part && !p.Place.SwarmUnread
	return isListed || p.Place.Status == model.PlaceNoDocker
}

// rememberSeen stores a whole list, and marks what it lacks as gone.
func rememberSeen(s *session.Session, p *DockerPlace) {
	if p.ListsDocker() {
		seenFile(s, p).Change(func(list *containerhistory.List) bool {
			return renewSeen(list, p, s.Begun.UTC().Truncate(time.Second))
		})
	}
}

func renewSeen(list *containerhistory.List, p *DockerPlace, now time.Time) (hasChanged bool) {
	var seen []containerhistory.SeenContainer
	isListed := map[[2]string]bool{}
	for _, c := range p.Listed {
		if compose := model.ValueOr(c.Compose, parse.Compose{}); !compose.OneOff {
			seen = append(seen, containerhistory.SeenContainer{Name: c.Name, Stack: compose.Project, LastSeen: now})
			isListed[[2]string{c.Name, compose.Project}] = true
		}
	}
	most := len(seen) + inventory.MostGone
	for _, c := range list.Seen {
		if !isListed[[2]string{c.Name, c.Stack}] && now.Sub(c.LastSeen) < inventory.KeepGoneFor && len(seen) < most {
			c.Gone = true
			seen = append(seen, c)
		}
	}
	isSame := func(a, b containerhistory.SeenContainer) bool {
		return a.Name == b.Name && a.Stack == b.Stack && a.Gone == b.Gone && a.LastSeen.Sub(b.LastSeen).Abs() < inventory.SeenPrecision
	}
	hasStaleIDs := len(p.Listed) == 0 && len(list.IDs) > 0
	if hasStaleIDs {
		list.IDs = nil
	}
	hasChanged = hasStaleIDs || !slices.EqualFunc(list.Seen, seen, isSame)
	list.Seen = seen
	return hasChanged
}

// ListRootRuntime returns what root's Docker, or else root's Podman, lists on a machine, or why it lists nothing.
// It reports no failure, and shares its commands with [ReadContainers].
func ListRootRuntime(s *session.Session, machine *DockerPlace) *DockerPlace {
	p := machine.blank()
	p.Brief, p.OnlyRoot = false, true
	readPlace(s.Isolated(), p)
	return p.asListed()
}

// ListRootRuntimes is [ListRootRuntime] for several machines at once.
func ListRootRuntimes(s *session.Session, machines []*DockerPlace) []*DockerPlace {
	return concurrent.Each(machines, func(machine *DockerPlace) *DockerPlace { return ListRootRuntime(s, machine) })
}

// dockerHidesContainers is for a machine whose Docker daemon does not run.
func dockerHidesContainers(s *session.Session, p *DockerPlace, there parse.Programs) bool {
	return slices.Contains(there.Installed, "docker") && (there.DockerHasContainers || HadContainers(s, p))
}

// removedContainers names those that the last list of a machine's Docker lacked.
func removedContainers(s *session.Session, p *DockerPlace) (names []string) {
	seen := LoadSeenContainers(s, p)
	for _, c := range seen {
		if !slices.ContainsFunc(seen, func(other containerhistory.SeenContainer) bool { return other.Name == c.Name && !other.Gone }) {
			names = append(names, c.Name)
		}
	}
	return names
}

// DockerStopped is the reason why a machine's containers are unknown.
func DockerStopped(where model.Where) *session.Error {
	return session.Errorf(show.Unsupported, "Docker is stopped %s %s", show.Either(where.Guest == 0, "on", "in"), where.Text()).
		WithHint("start Docker there to see its containers; pvelens does not query it, because that could start it").
		WithCause(show.CauseDockerStopped).About(where.Subject(""))
}

// stoppedDockerProblem also names what the last list had.
func stoppedDockerProblem(s *session.Session, p *DockerPlace) *session.Error {
	var stacks, others []string
	for _, c := range LoadSeenContainers(s, p) {
		switch {
		case c.Gone:
		case c.Stack != "":
			stacks = show.AppendOnce(stacks, show.ID(c.Stack))
		default:
			others = append(others, show.ID(c.Name))
		}
	}
	slices.Sort(stacks)
	slices.Sort(others)
	e := DockerStopped(p.Place.Where)
	if names := append(stacks, others...); names != nil {
		e.Message += ", which had " + show.Few(names)
	}
	return e
}

// rememberIDs stores the list of root's Docker in a VM, if it has changed.
func rememberIDs(s *session.Session, p *DockerPlace, ids []string) {
	if p.Place.Type != "qemu" || p.Fallback != nil || p.Place.Runtime != "docker" || p.isRootlessDocker() {
		return
	}
	seenFile(s, p).Change(func(list *containerhistory.List) bool {
		hasChanged := !slices.Equal(list.IDs, ids)
		list.IDs = ids
		return hasChanged
	})
}
