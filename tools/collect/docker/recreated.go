package docker

import (
	"slices"

	"pvelens/tools/collect/guestos"
	"pvelens/tools/collect/vm"
	"pvelens/tools/parse"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// A container that is gone when it is inspected may have been recreated, with an ID that the list lacks.
// Without its successor, its stack would seem removed, and its volumes and image unused.

// mostListsAgain bounds the rounds on a machine whose containers come and go all the time.
const mostListsAgain = 2

// readSuccessors lists and inspects the containers again, and returns their details. Those that are gone, and
// whose successors may be missing, stay in the list without details.
func readSuccessors(s *session.Session, p *DockerPlace, told map[string]*parse.ContainerDetail, gone []parse.Container) map[string]*parse.ContainerDetail {
	var removed []parse.Container
	for range mostListsAgain {
		if gone == nil || !listAgain(s, p) {
			break
		}
		// Docker can keep listing a container that it does not have.
		listed, earlier := vm.ContainerIDs(p.Listed), vm.ContainerIDs(gone)
		removed = append(removed, show.Only(gone, func(c parse.Container) bool { return !slices.Contains(listed, c.ID) })...)
		told, gone = readDetails(s, p)
		if !slices.ContainsFunc(gone, func(c parse.Container) bool { return !slices.Contains(earlier, c.ID) }) {
			gone = nil
		}
	}
	// A job ends for good, but a service may be between its removal and its creation.
	for _, c := range slices.Concat(gone, show.Only(removed, isComposeService)) {
		if !slices.ContainsFunc(p.Listed, func(other parse.Container) bool { return succeeds(other, c) }) {
			p.Listed = append(p.Listed, c)
		}
	}
	rememberSeen(s, p)
	return told
}

// listAgain replaces the list of a place, and reports whether it could.
func listAgain(s *session.Session, p *DockerPlace) bool {
	guestos.ForgetRun(s, p.ReadAs(), p.Place.Runtime+"-ps")
	guestos.ForgetRun(s, p.ReadAs(), "docker-groups")
	again := *p
	again.Err, again.seen.Running = nil, nil // which are older than either list
	if err := listRuntime(s, &again, p.Place.Runtime); err != nil || again.Err != nil {
		return false
	}
	p.Listed, p.Place.SwarmUnread = again.Listed, again.Place.SwarmUnread
	return true
}

func isComposeService(c parse.Container) bool {
	return c.Compose != nil && c.Compose.Service != "" && !c.Compose.OneOff
}

func succeeds(c, former parse.Container) bool {
	if isComposeService(c) && isComposeService(former) {
		return c.Compose.Project == former.Compose.Project && c.Compose.Service == former.Compose.Service
	}
	return c.Name == former.Name
}
