// Package stackread lists the Compose stacks of machines, with those that were taken down and with the differences
// from their files. Declare [collect.EarlySearch] before the machines are asked.
package stackread

import (
	"slices"

	"pvelens/tools/collect"
	"pvelens/tools/model"
	"pvelens/tools/model/stackstate"
	"pvelens/tools/parse/stackfiles"
	"pvelens/tools/show"
)

// A Runtime is a place with its stacks.
type Runtime struct {
	*collect.DockerPlace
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

// Of takes places from [collect.ReadContainers], and returns them in the same order. It reports no problem.
func Of(s *collect.Session, places []*collect.DockerPlace, patience collect.Patience) []Runtime {
	return collect.Each(places, func(p *collect.DockerPlace) Runtime {
		f := remembered(s, p)
		for _, other := range places {
			if other != p && other.Place.Where == p.Place.Where {
				f.Others = append(f.Others, other.Containers...)
			}
		}
		var err error
		if f.Files, err = collect.ReadStackFiles(s, p, patience); f.IsWhole {
			collect.RememberStackFiles(s, p, f.Checked())
		}
		isSearched := f.Files.IsComplete && !f.Files.IsCut && f.Files.Volumes.IsKnown && f.Files.Images.IsKnown
		stacks := f.Stacks()
		return Runtime{p, stacks, isSearched, err, f.Naming(stacks), f.Files.Search}
	})
}

func remembered(s *collect.Session, p *collect.DockerPlace) stackstate.Facts {
	f := stackstate.Facts{Containers: p.Containers, IsWhole: p.ListsDocker() && p.Place.Status == model.PlaceOK, Now: s.Begun}
	if f.IsWhole {
		f.Seen = collect.LoadSeenStacks(s, p)
	}
	return f
}

// Search reads the stacks of one machine, which need not have been asked.
func Search(s *collect.Session, machine *collect.DockerPlace) Runtime {
	s = s.Isolated()
	collect.Declare(s, collect.EarlySearch)
	place := *machine
	place.Brief = true
	return Of(s, collect.ReadContainers(s, []*collect.DockerPlace{&place}), collect.WaitBriefly)[0]
}

// LacksFiles reports whether Docker was read, but the search for its files failed or did not finish.
func (r Runtime) LacksFiles() bool {
	return r.ListsDocker() && r.Place.Status == model.PlaceOK && !r.IsSearched
}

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
func Remembered(s *collect.Session, machine *collect.DockerPlace) []stackstate.Stack {
	if !slices.ContainsFunc(collect.LoadSeenContainers(s, machine), func(c collect.SeenContainer) bool { return c.Gone && c.Stack != "" }) {
		return nil
	}
	return remembered(s, collect.ListRootRuntime(s, machine)).Removed()
}
