package locate

import (
	"fmt"
	"slices"
	"strings"

	"pvelens/tools/collect/docker"
	"pvelens/tools/collect/stackread"
	"pvelens/tools/concurrent"
	"pvelens/tools/model"
	"pvelens/tools/model/stackstate"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/userinput"
)

// searchingTools may search disks for the files of removed stacks. The others go by what is remembered.
var searchingTools = []string{"why", "diagnose", "show", "ip"}

// RemovedStacks returns the stacks that were taken down on a machine. If the call may wait for that, it searches
// for their files, also for those of a remembered stack, which may have been deleted since.
func RemovedStacks(s *session.Session, m *Machine, isWanted func(stackstate.Stack) bool) []stackstate.Stack {
	place := m.DockerPlace()
	if place == nil {
		return nil
	}
	if !slices.Contains(searchingTools, s.Tool) {
		return show.Only(stackread.Remembered(s, place), isWanted)
	}
	return show.Only(stackread.Search(s, place).Removed(), isWanted)
}

// takenDown returns the error for a stack that was taken down, or for one of its containers. It may be nil.
func takenDown(s *session.Session, sought show.Sought) *session.Error {
	isStack := func(name string) bool {
		return sought.Kind != userinput.KindContainer && strings.EqualFold(name, sought.Name)
	}
	isMember := func(m stackstate.Member) bool { return strings.EqualFold(m.Name, sought.Name) }
	wasSeen := func(seen stackstate.Seen) bool {
		return isStack(seen.Name) || slices.ContainsFunc(seen.Members, isMember)
	}
	places := show.Only(placesToSearch(s, sought), func(p *docker.DockerPlace) bool {
		return slices.Contains(searchingTools, s.Tool) || slices.ContainsFunc(docker.LoadSeenStacks(s, p), wasSeen)
	})
	var fates []string
	for i, stacks := range concurrent.Each(places, func(p *docker.DockerPlace) []stackstate.Stack { return stackread.Search(s, p).Removed() }) {
		where := show.Either(places[i].Guest == nil, " on ", " in ") + places[i].Place.Text()
		for _, stack := range stacks {
			hasItsName := func(c model.Container) bool { return strings.EqualFold(c.Name, sought.Name) }
			switch member := model.Find(stack.Former, isMember); {
			case isStack(stack.Name):
				fates = append(fates, fmt.Sprintf("stack %s%s was removed; %s", show.ID(stack.Name), where, stack.Removal))
			case member != nil && !slices.ContainsFunc(docker.ListRootRuntime(s, places[i]).Containers, hasItsName):
				fates = append(fates, fmt.Sprintf("container %s%s is gone, because its stack %s was removed; %s", show.ID(member.Name), where, show.ID(stack.Name), stack.Removal))
			}
		}
	}
	if fates == nil {
		return nil
	}
	const most = 2
	return session.Errorf(show.NotFound, "%s", strings.Join(fates[:min(len(fates), most)], "; likewise, ")).
		WithCause(show.CauseGone).WithHint("if that is not intended, bring the stack up again")
}

// unfinishedSearches names the machines on which this call may have missed a removed stack.
func unfinishedSearches(s *session.Session, sought show.Sought) (names []string) {
	if !slices.Contains(searchingTools, s.Tool) && s.Tool != "inspect_compose_stack" {
		return nil
	}
	for _, r := range concurrent.Each(placesToSearch(s, sought), func(p *docker.DockerPlace) stackread.Runtime { return stackread.Search(s, p) }) {
		if r.Unanswered != nil {
			names = append(names, r.Place.Text())
		}
	}
	return names
}
