package collect

import (
	"cmp"
	"slices"

	"pvelens/tools/model"
	"pvelens/tools/parse/stackfiles"
	"pvelens/tools/show"
)

// ExpectStackFiles says that the call will use [Session.StackFiles]. Call it before the first guest
// is read, so that the commands run beside those that list containers.
func (s *Session) ExpectStackFiles() { s.root().expectsStackFiles.Store(true) }

// ExpectStackFilesLast is [Session.ExpectStackFiles] for a call with more urgent requests to guest agents, of
// which a node runs only four at once. In a VM that is new to it, the search begins only when it is asked for.
func (s *Session) ExpectStackFilesLast() {
	s.root().delaysStackFiles.Store(true)
	s.ExpectStackFiles()
}

// StackFiles returns the Compose files, volumes and images of a place that [Session.AskDocker] has
// read. Only a running Docker daemon of root has any. What cannot be read is unknown, and does not
// make the result incomplete, unless a gate or sudo refuses the command. The error is for the caller
// to report, and says that a command got no answer, or did not finish.
func (s *Session) StackFiles(p *DockerPlace, patience Patience) (stackfiles.Machine, error) {
	if !p.hasRootDocker() {
		return stackfiles.Machine{}, nil
	}
	m, searchErr := s.searchDisks(p, usualSearch(p))
	if m.IsCut && patience == WaitUntilSure {
		m, searchErr = s.searchDisks(p, longSearch)
	}
	objects, err := s.readObjects(p)
	m.Objects = objects
	if err = cmp.Or(searchErr, err); IsUnrecorded(err) {
		err = nil
	}
	if err == nil && m.IsCut {
		err = slowSearch()
	}
	return m, err
}

// DockerObjects is the part of [Session.StackFiles] that searches no disk. The error says why
// something is unknown, and is for the caller to report.
func (s *Session) DockerObjects(p *DockerPlace) (stackfiles.Objects, error) {
	if !p.hasRootDocker() {
		return stackfiles.Objects{}, Errorf(show.Unsupported, "volumes and images are read only from root's running Docker").
			WithCause(show.CauseNotInspectable)
	}
	return s.readObjects(p)
}

func (p *DockerPlace) hasRootDocker() bool {
	return p.Place.Status == model.PlaceOK && p.Place.Runtime == "docker" && !p.isRootlessDocker()
}

func (p *DockerPlace) isReadAsVM() bool { return p.Place.Type == "qemu" && p.fallback == nil }

// searchDisks is composeFiles with the further filesystems that hold a known stack.
func (s *Session) searchDisks(p *DockerPlace, limit searchLimit) (stackfiles.Machine, error) {
	m, err := s.composeFiles(p, limit)
	m.Search = s.withStackMounts(p, m.Search, limit)
	return m, err
}

// composeFiles has Docker's objects only for a VM.
func (s *Session) composeFiles(p *DockerPlace, limit searchLimit) (stackfiles.Machine, error) {
	key := question{e: p.Entry, form: "compose files " + p.Place.Type, values: p.Vmid() + " " + limit.String()}
	return cached(s, key, func() (stackfiles.Machine, error) {
		out, err := s.runOnce(p.readAs(), "compose-files", []string{limit.String()})
		if err != nil && AsError(err).Code == show.Timeout {
			return cutSearch(), nil
		}
		if err != nil {
			return stackfiles.Machine{}, err
		}
		search := stackfiles.ParseSearch(out.Exit, out.Stdout, out.Stderr)
		return stackfiles.Machine{Search: search, Objects: stackfiles.ParseObjects(out.Stdout)}, nil
	})
}

func (s *Session) readObjects(p *DockerPlace) (stackfiles.Objects, error) {
	if p.isReadAsVM() && s.root().expectsStackFiles.Load() {
		if m, _ := s.composeFiles(p, usualSearch(p)); m.Images.IsKnown {
			return m.Objects, nil
		}
	}
	out, err := s.runOnce(p.readAs(), "docker-objects", nil)
	if err != nil {
		return stackfiles.Objects{}, err
	}
	objects := stackfiles.ParseObjects(out.Stdout)
	if !objects.Images.IsKnown {
		return objects, Errorf(show.Internal, "%s: Docker did not list its volumes and images", p.Name())
	}
	return objects, nil
}

// startsSearch reports whether the search of a place begins before it is asked for.
func (s *Session) startsSearch(p *DockerPlace) bool {
	isDelayed := s.root().delaysStackFiles.Load() && p.isReadAsVM() && s.mayBundle(p.Guest)
	return s.root().expectsStackFiles.Load() && !isDelayed
}

// startStackFiles begins the expected reads of a place whose Docker runs. It does not wait.
func (s *Session) startStackFiles(p *DockerPlace) {
	if !s.startsSearch(p) {
		return
	}
	s.readAhead(p, cacheComposeFiles)
	s.readAhead(p, cacheObjects)
}

// startStackMounts is startStackFiles for what needs the list of containers.
func (s *Session) startStackMounts(p *DockerPlace) {
	if s.startsSearch(p) && p.hasRootDocker() && p.Guest != nil {
		s.readAhead(p, cacheSearch)
	}
}

// startStackFilesInVM saves a round in a VM that had containers at the last call. Its command
// reads nothing unless Docker runs.
func (s *Session) startStackFilesInVM(p *DockerPlace) {
	if s.root().expectsStackFiles.Load() && p.isReadAsVM() && s.mayBundle(p.Guest) && s.hadContainers(p) {
		s.readAhead(p, cacheComposeFiles)
	}
}

// readAhead runs a read in the background, on a copy of the place, and closes the channel when it ends.
func (s *Session) readAhead(p *DockerPlace, read func(*Session, *DockerPlace)) <-chan struct{} {
	view, own, ended := s.ForCheck().Isolated(), *p, make(chan struct{})
	own.listed = slices.Clone(p.listed)
	go func() {
		defer logPanic()
		defer close(ended)
		read(view, &own)
	}()
	return ended
}

// These only fill the session's cache, from which a later reader also gets any error.
func cacheComposeFiles(s *Session, p *DockerPlace) { _, _ = s.composeFiles(p, usualSearch(p)) }
func cacheSearch(s *Session, p *DockerPlace)       { _, _ = s.searchDisks(p, usualSearch(p)) }
func cacheObjects(s *Session, p *DockerPlace)      { _, _ = s.readObjects(p) }
