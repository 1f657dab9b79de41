package composefiles

import (
	"slices"
	"strings"
	"time"

	"pvelens/allowlist"
	"pvelens/tools/collect/docker"
	"pvelens/tools/collect/guestos"
	"pvelens/tools/concurrent"
	"pvelens/tools/model"
	"pvelens/tools/parse/stackfiles"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// searchStacks repeats the search while its result names further directories or disks. It returns the plan of the
// last one, and stores what is needed, so that the next call sends only one.
func searchStacks(s *session.Session, p *docker.DockerPlace, limit searchLimit) (stackfiles.Search, plan, error) {
	const mostSearches = 5 // each follows one more include or symlink
	sent := firstPlan(s, p)
	for searches := 1; ; searches++ {
		found, err := searchBy(s, p, &sent, limit)
		if err != nil || found.Mounts == nil {
			return found, sent, err
		}
		needed := nextPlan(s, p, sent, found)
		needed.IsSlow = p.Guest == nil && limit == longSearch && !found.IsCut
		if covers(sent, needed) || found.IsCut || searches == mostSearches {
			if p.Place.Status == model.PlaceOK {
				docker.RememberSearchPlan(s, p, needed)
			}
			return found, sent, nil
		}
		sent = needed
	}
}

// searchBy searches the root and the further disks of a plan at once. It notes in the plan if they lack GNU's tools.
func searchBy(s *session.Session, p *docker.DockerPlace, sent *plan, limit searchLimit) (stackfiles.Search, error) {
	var root stackfiles.Machine
	var err error
	var below []stackfiles.Search
	concurrent.Together(
		func() { root, err = searchFrom(s, p, "/", *sent, limit) },
		func() {
			below = concurrent.Each(sent.Mounts, func(mount string) stackfiles.Search {
				m, err := searchFrom(s, p, mount, *sent, limit)
				m.IsCut = m.IsCut || err != nil && !session.IsUnrecorded(err)
				return m.Search
			})
		},
	)
	if root.LacksGNU && sent.LackedGNUAt.IsZero() {
		sent.LackedGNUAt = s.Begun.UTC().Truncate(time.Second)
		return searchBy(s, p, sent, limit)
	}
	found := root.Search
	for i, mount := range sent.Mounts {
		found = found.With(mount, below[i])
	}
	return found, err
}

// searchFrom has Docker's objects only for the root of a VM.
func searchFrom(s *session.Session, p *docker.DockerPlace, mount string, sent plan, limit searchLimit) (stackfiles.Machine, error) {
	command := show.Either(sent.LackedGNUAt.IsZero(), "compose-files", "busybox-compose-files")
	directories := allowlist.SteerTo(sent.Directories)
	values := []string{limit.String(), mount, directories, allowlist.TreesAt(sent.Trees)}
	key := session.Question{Entry: p.Entry, Form: command + " " + p.Place.Type, Values: strings.Join(slices.Concat([]string{p.Vmid()}, values), " ")}
	return session.Cached(s, key, func() (stackfiles.Machine, error) {
		out, err := guestos.RunOnce(s, p.ReadAs(), command, values)
		if err != nil && session.AsError(err).Code == show.Timeout {
			return cutSearch(), nil
		}
		if err != nil {
			return stackfiles.Machine{}, err
		}
		request := stackfiles.Request{MountPoint: mount, Directories: allowlist.DirectoriesIn(directories)}
		return stackfiles.Machine{Search: request.Parse(out.Exit, out.Stdout, out.Stderr), Objects: stackfiles.ParseObjects(out.Stdout)}, nil
	})
}

// searchFirst sends the searches of the first plan, and returns that of the root.
func searchFirst(s *session.Session, p *docker.DockerPlace) stackfiles.Machine {
	sent := firstPlan(s, p)
	_, _ = searchBy(s, p, &sent, usualSearch(s, p)) // a reader of the files gets the error from the cache
	root, _ := searchFrom(s, p, "/", sent, usualSearch(s, p))
	return root
}
