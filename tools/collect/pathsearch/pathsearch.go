// Package pathsearch finds out what is at the paths that root's Docker names on a machine, and where they lead.
package pathsearch

import (
	"sync"

	"pvelens/allowlist"
	"pvelens/tools/collect/composefiles"
	"pvelens/tools/collect/docker"
	"pvelens/tools/collect/guestos"
	"pvelens/tools/collect/lxc"
	"pvelens/tools/concurrent"
	"pvelens/tools/model"
	"pvelens/tools/model/services"
	"pvelens/tools/parse/datapaths"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// A machine is what a call has searched of one.
type machine struct {
	mu      sync.Mutex
	planner planner
	found   datapaths.Search
	// err ends all searches, since a further one would only wait for the same share or agent.
	err error
}

// Read searches a running machine for some paths, and follows the symlinks on the way. The paths must come from root's
// Docker, or be fixed. It asks for none twice in a call, so its result also has what earlier callers wanted.
//
// mounts are those that the machine is known to have. Without them, a further disk takes another round.
func Read(s *session.Session, place *docker.DockerPlace, mounts []services.Mount, paths []string) datapaths.Search {
	if len(paths) == 0 || !canEnter(s, place) {
		return datapaths.Search{}
	}
	m := session.KeptFor[machine](s.Cache(), place.Place.Subject(""))
	m.mu.Lock()
	defer m.mu.Unlock()
	known := datapaths.Search{Mounts: map[string]string{}}
	for _, mount := range mounts {
		known.Mounts[mount.Target] = show.Either(mount.OnDemand, "autofs", mount.Type)
	}
	m.found = known.With(m.found)
	mayStartAt := func(mount string) bool { return composefiles.MayStartAt(s, place, mount) }
	for m.err == nil {
		requests := m.planner.next(m.found, paths, mayStartAt)
		if requests == nil {
			break
		}
		m.search(s, docker.WithFallback(s, place), requests)
	}
	s.Tolerate(place.ProblemNode(), m.err)
	return m.found
}

func canEnter(s *session.Session, place *docker.DockerPlace) bool {
	guest := place.Guest
	switch {
	case s.Profile.AllowsOnlyReports():
		return false
	case guest == nil:
		return place.Entry.Role == allowlist.Docker
	}
	return guest.Status == model.Running && (docker.FindFallbackHost(s, guest) != nil || place.Reach() == nil)
}

// search sends some requests at once.
func (m *machine) search(s *session.Session, place *docker.DockerPlace, requests []datapaths.Request) {
	m.err = seeAutomounts(s, place)
	if m.err != nil {
		return
	}
	type result struct {
		found datapaths.Search
		err   error
	}
	for _, r := range concurrent.Each(requests, func(request datapaths.Request) result {
		found, err := send(s, place, request)
		return result{found, err}
	}) {
		m.found = m.found.With(r.found)
		if m.err == nil {
			m.err = r.err
		}
	}
}

// seeAutomounts meets the precondition of the command.
func seeAutomounts(s *session.Session, place *docker.DockerPlace) error {
	if place.Kind() == "lxc" {
		return lxc.LookInto(s, place.Machine)
	}
	_, err := guestos.ReadRuntimes(s, place.Machine)
	return err
}

// send returns nothing of a search that has failed, because its output may lack a symlink.
func send(s *session.Session, place *docker.DockerPlace, request datapaths.Request) (datapaths.Search, error) {
	out, err := docker.RunFind(s, place, "data-paths", request.MountPoint, allowlist.SteerTo(request.Paths))
	if err != nil {
		return datapaths.Search{}, err
	}
	return request.Parse(out.Stdout, out.Stderr), nil
}
