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
	found, _, searchErr := searchStacks(s, p, usualSearch(s, p))
	if found.IsCut && (patience == WaitUntilSure || p.Guest == nil) {
		found, _, searchErr = searchStacks(s, p, longSearch)
	}
	objects, err := readObjects(s, p)
	m := stackfiles.Machine{Search: found, Objects: objects}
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

func readObjects(s *session.Session, p *docker.DockerPlace) (stackfiles.Objects, error) {
	if p.IsReadAsVM() {
		if m := searchFirst(s, p); m.Images.IsKnown {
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
