package docker

import (
	"bytes"
	"encoding/json"
	"slices"
	"time"

	"pvelens/tools/collect/containerhistory"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/model"
	"pvelens/tools/model/stackstate"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// LoadSeenStacks returns the stacks that calls have seen in root's Docker on a machine. It sends nothing.
func LoadSeenStacks(s *session.Session, p *DockerPlace) []stackstate.Seen {
	list := seenFile(s, p).Read()
	return show.Each(list.Stacks, func(stack stackstate.Seen) stackstate.Seen {
		for _, c := range list.Seen { // a call that only lists containers renews just these
			if c.Stack == stack.Name && c.LastSeen.After(stack.LastSeen) {
				stack.LastSeen = c.LastSeen
			}
		}
		return show.Cleaned(stack)
	})
}

// rememberStacks is for a place whose containers have been inspected.
func rememberStacks(s *session.Session, p *DockerPlace) {
	if p.ListsDocker() {
		changeStacks(s, p, func(stacks []stackstate.Seen) []stackstate.Seen {
			return stackstate.Learn(stacks, p.Containers, s.Begun.UTC().Truncate(time.Second))
		})
	}
}

// RememberStackFiles stores what a search has shown of the stacks' files, for the calls that cannot tell.
func RememberStackFiles(s *session.Session, p *DockerPlace, checked []stackstate.Seen) {
	changeStacks(s, p, func(stacks []stackstate.Seen) []stackstate.Seen {
		return show.Each(stacks, func(stack stackstate.Seen) stackstate.Seen {
			found := model.ValueOr(model.Find(checked, func(c stackstate.Seen) bool { return c.Name == stack.Name }), stack)
			stack.FilesGone, stack.OptionalInputs, stack.Versions = found.FilesGone, found.OptionalInputs, found.Versions
			return stack
		})
	})
}

// LoadSearchPlan returns where the last search for Compose files had to look, or nil. It sends nothing.
func LoadSearchPlan(s *session.Session, p *DockerPlace) *containerhistory.SearchPlan {
	return seenFile(s, p).Read().Search
}

// RememberSearchPlan stores where the next search should look.
func RememberSearchPlan(s *session.Session, p *DockerPlace, plan containerhistory.SearchPlan) {
	seenFile(s, p).Change(func(list *containerhistory.List) bool {
		hasChanged := list.Search == nil || !list.Search.Equal(plan)
		list.Search = &plan
		return hasChanged
	})
}

// LoadAddressesInFiles returns those that the last complete search of a machine found. It sends nothing.
func LoadAddressesInFiles(s *session.Session, p *DockerPlace) []stackstate.NamedAddress {
	return seenFile(s, p).Read().InFiles
}

// RememberAddressesInFiles is for the result of a complete search.
func RememberAddressesInFiles(s *session.Session, p *DockerPlace, named []stackstate.NamedAddress) {
	seenFile(s, p).Change(func(list *containerhistory.List) bool {
		hasChanged := !slices.Equal(list.InFiles, named)
		list.InFiles = named
		return hasChanged
	})
}

func changeStacks(s *session.Session, p *DockerPlace, change func([]stackstate.Seen) []stackstate.Seen) {
	isSame := func(a, b stackstate.Seen) bool {
		isRecent := a.LastSeen.Sub(b.LastSeen).Abs() < inventory.SeenPrecision
		a.LastSeen = b.LastSeen
		return isRecent && bytes.Equal(jsonOf(a), jsonOf(b))
	}
	seenFile(s, p).Change(func(list *containerhistory.List) bool {
		before := list.Stacks
		list.Stacks = change(before)
		return !slices.EqualFunc(before, list.Stacks, isSame)
	})
}

func jsonOf(stack stackstate.Seen) []byte {
	text, _ := json.Marshal(stack) // all its fields encode
	return text
}
