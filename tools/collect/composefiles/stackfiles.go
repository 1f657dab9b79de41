package composefiles

import (
	"cmp"

	"pvelens/tools/collect/docker"
	"pvelens/tools/collect/guestos"
	"pvelens/tools/parse/stackfiles"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// Read returns the Compose files, volumes and images of a place that [docker.ReadContainers] has
// read. Only a running Docker daemon of root has any. What cannot be read is unknown, and does not
// make the result incomplete, unless a gate or sudo refuses the command. The error is for the caller
// to report, and says that a command got no answer, or did not finish.
func Read(s *session.Session, p *docker.DockerPlace, patience Patience) (stackfiles.Machine, error) {
	if !p.HasRootDocker() {
		return stackfiles.Machine{}, nil
	}
	m, searchErr := searchDisks(s, p, usualSearch(p))
	if m.IsCut && patience == WaitUntilSure {
		m, searchErr = searchDisks(s, p, longSearch)
	}
	objects, err := readObjects(s, p)
	m.Objects = objects
	if err = cmp.Or(searchErr, err); session.IsUnrecorded(err) {
		err = nil
	}
	if err == nil && m.IsCut {
		err = slowSearch()
	}
	return m, err
}

// ReadDockerObjects is the part of [Read] that Docker itself tells. The error says why
// something is unknown, and is for the caller to report.
func ReadDockerObjects(s *session.Session, p *docker.DockerPlace) (stackfiles.Objects, error) {
	if !p.HasRootDocker() {
		return stackfiles.Objects{}, session.Errorf(show.Unsupported, "volumes and images are read only from root's running Docker").
			WithCause(show.CauseNotInspectable)
	}
	return readObjects(s, p)
}

// searchDisks is searchComposeFiles with the further filesystems that hold a known stack.
func searchDisks(s *session.Session, p *docker.DockerPlace, limit searchLimit) (stackfiles.Machine, error) {
	m, err := searchComposeFiles(s, p, limit)
	m.Search = withStackMounts(s, p, m.Search, limit)
	return m, err
}

// searchComposeFiles has Docker's objects only for a VM.
func searchComposeFiles(s *session.Session, p *docker.DockerPlace, limit searchLimit) (stackfiles.Machine, error) {
	key := session.Question{Entry: p.Entry, Form: "compose files " + p.Place.Type, Values: p.Vmid() + " " + limit.String()}
	return session.Cached(s, key, func() (stackfiles.Machine, error) {
		out, err := guestos.RunOnce(s, p.ReadAs(), "compose-files", []string{limit.String()})
		if err != nil && session.AsError(err).Code == show.Timeout {
			return cutSearch(), nil
		}
		if err != nil {
			return stackfiles.Machine{}, err
		}
		search := stackfiles.ParseSearch(out.Exit, out.Stdout, out.Stderr)
		return stackfiles.Machine{Search: search, Objects: stackfiles.ParseObjects(out.Stdout)}, nil
	})
}

func readObjects(s *session.Session, p *docker.DockerPlace) (stackfiles.Objects, error) {
	if p.IsReadAsVM() {
		if m, _ := searchComposeFiles(s, p, usualSearch(p)); m.Images.IsKnown {
			return m.Objects, nil
		}
	}
	out, err := guestos.RunOnce(s, p.ReadAs(), "docker-objects", nil)
	if err != nil {
		return stackfiles.Objects{}, err
	}
	objects := stackfiles.ParseObjects(out.Stdout)
	if !objects.Images.IsKnown {
		return objects, session.Errorf(show.Internal, "%s: Docker did not list its volumes and images", p.Name())
	}
	return objects, nil
}
