// Package stackread lists the Compose stacks of machines, with those that were taken down and with the differences
// from their files. Declare [composefiles.EarlySearch] before the machines are asked.
package stackread

import (
	"slices"
	"strings"

	"pvelens/tools/collect/composefiles"
	"pvelens/tools/collect/containerhistory"
	"pvelens/tools/collect/docker"
	"pvelens/tools/concurrent"
	"pvelens/tools/model"
	"pvelens/tools/model/stackstate"
	"pvelens/tools/parse/stackfiles"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// A Runtime is a place with its stacks.
type Runtime struct {
	*docker.DockerPlace
	// Stacks have containers, except the last ones, which were taken down.
	Stacks []stackstate.Stack
	// IsSearched is set if the search for files was complete, and the volumes and images were read.
	// Otherwise, a place with Docker may have further removed stacks.
	IsSearched bool
	// Unanswered is set if the machine did not answer the search, or did not finish it.
	Unanswered error
	// Naming has the ports and addresses in all its files.
	Naming stackstate.Naming
	// Files is what the search has found.
	Files stackfiles.Search
}

// WhyUnanswered words Unanswered for a sentence that has named the machine.
func (r Runtime) WhyUnanswered() string {
	return strings.TrimPrefix(session.AsError(r.Unanswered).Message, r.Name()+": ")
}

// Of takes places from [docker.ReadContainers], and returns them in the same order. It reports no problem.
func Of(s *session.Session, places []*docker.DockerPlace, patience composefiles.Patience) []Runtime {
	return concurrent.Each(places, func(p *docker.DockerPlace) Runtime {
		f := remembered(s, p)
		for _, other := range places {
			if other != p && other.Place.Where == p.Place.Where {
				f.Others = append(f.Others, other.Containers...)
			}
		}
		var err error
		if f.Files, err = composefiles.Read(s, p, patience); f.IsWhole {
			docker.RememberStackFiles(s, p, f.Checked())
		}
		f.SparedDisks = composefiles.SparedDisks(s, p, f.Files.Search)
		isSearched := f.Files.IsComplete && !f.Files.IsCut && f.Files.Volumes.IsKnown && f.Files.Images.IsKnown
		stacks := f.Stacks()
		naming := f.Naming(stacks)
		if f.IsWhole && isSearched {
			docker.RememberAddressesInFiles(s, p, naming.Addresses())
		}
		return Runtime{p, stacks, isSearched, err, naming, f.Files.Search}
	})
}

func remembered(s *session.Session, p *docker.DockerPlace) stackstate.Facts {
	f := stackstate.Facts{Containers: p.Containers, IsWhole: p.ListsDocker() && p.Place.Status == model.PlaceOK, Now: s.Begun, Checks: checksOf(s, p)}
	if f.IsWhole {
		f.Seen = docker.LoadSeenStacks(s, p)
	}
	return f
}

// Search reads the stacks of one machine, which need not have been asked.
func Search(s *session.Session, machine *docker.DockerPlace) Runtime {
	s = s.Isolated()
	docker.Declare(s, composefiles.EarlySearch)
	place := *machine
	place.Brief = true
	return Of(s, docker.ReadContainers(s, []*docker.DockerPlace{&place}), composefiles.WaitBriefly)[0]
}

// LacksFiles reports whether Docker was read, but the search for its files failed or did not finish.
func (r Runtime) LacksFiles() bool {
	return r.ListsDocker() && r.Place.Status == model.PlaceOK && !r.IsSearched
}

// DeniedSearch is the doubt about a machine whose search has [stackfiles.Search.IsDenied], with its remedy.
const DeniedSearch = "the search for Compose files may not enter every directory; log in as root, or give the login sudo or the gate"

// Unsearched names the machines that may have further removed stacks and differences.
func Unsearched(runtimes []Runtime) (names []string) {
	for _, r := range runtimes {
		if r.LacksFiles() {
			names = append(names, r.Place.Text())
		}
	}
	return names
}

// Removed returns the stacks that were taken down.
func (r Runtime) Removed() []stackstate.Stack {
	return show.Only(r.Stacks, func(s stackstate.Stack) bool { return s.Removal != nil })
}

// Remembered is [Runtime.Removed] without a search, so it has only the stacks that calls have seen lately.
func Remembered(s *session.Session, machine *docker.DockerPlace) []stackstate.Stack {
	if !slices.ContainsFunc(docker.LoadSeenContainers(s, machine), func(c containerhistory.SeenContainer) bool { return c.Gone && c.Stack != "" }) {
		return nil
	}
	return remembered(s, docker.ListRootRuntime(s, machine)).Removed()
}
