package collect

import (
	"bytes"
	"encoding/json"
	"slices"
	"time"

	"pvelens/tools/model"
	"pvelens/tools/model/stackstate"
	"pvelens/tools/show"
)

// SeenStacks returns the stacks that calls have seen in root's Docker on a machine. It sends nothing.
func (s *Session) SeenStacks(p *DockerPlace) []stackstate.Seen {
	list := readList(s.seenFile(p))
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
func (s *Session) rememberStacks(p *DockerPlace) {
	if p.ListsDocker() {
		s.changeStacks(p, func(stacks []stackstate.Seen) []stackstate.Seen {
			return stackstate.Learn(stacks, p.Containers, s.Begun.UTC().Truncate(time.Second))
		})
	}
}

// RememberStackFiles stores what a search has shown of the stacks' files, for the calls that cannot tell.
func (s *Session) RememberStackFiles(p *DockerPlace, checked []stackstate.Seen) {
	s.changeStacks(p, func(stacks []stackstate.Seen) []stackstate.Seen {
		return show.Each(stacks, func(stack stackstate.Seen) stackstate.Seen {
			found := model.ValueOr(model.Find(checked, func(c stackstate.Seen) bool { return c.Name == stack.Name }), stack)
			stack.FilesGone, stack.OptionalInputs = found.FilesGone, found.OptionalInputs
			return stack
		})
	})
}

func (s *Session) changeStacks(p *DockerPlace, change func([]stackstate.Seen) []stackstate.Seen) {
	file := s.seenFile(p)
	if file == "" {
		return
	}
	list := readList(file)
	isSame := func(a, b stackstate.Seen) bool {
		isRecent := a.LastSeen.Sub(b.LastSeen).Abs() < seenPrecision
		a.LastSeen = b.LastSeen
		return isRecent && bytes.Equal(jsonOf(a), jsonOf(b))
	}
	if stacks := change(list.Stacks); !slices.EqualFunc(list.Stacks, stacks, isSame) {
		list.Stacks = stacks
		s.storeList(file, list)
	}
}

func jsonOf(stack stackstate.Seen) []byte {
	text, _ := json.Marshal(stack) // all its fields encode
	return text
}
