package recent

import (
	"io/fs"
	"maps"
	"path"
	"regexp"
	"slices"
	"time"

	"pvelens/tools/collect/docker"
	"pvelens/tools/collect/pathsearch"
	"pvelens/tools/model"
	"pvelens/tools/model/services"
	"pvelens/tools/parse/datapaths"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// The usual search misses a project that is deep, outside its trees, behind a symlink or on a further disk. The search
// for paths is steered to such a project, and lists the configuration that changed there.

// usualProject matches a directory whose subdirectories the usual search enters too, if it comes there.
var usualProject = regexp.MustCompile(`^/(opt|srv|home|root|mnt|data|docker|compose|stacks|apps?)(/[^./][^/]*){0,2}$`)

// ProjectPaths returns what to ask for, so that a search enters the folder of a container's project and what the
// container mounts of it.
func ProjectPaths(c model.Container) []string {
	if !c.IsOfRootDocker() || c.HasManagerPaths || !path.IsAbs(c.WorkingDir) {
		return nil
	}
	paths := []string{fileIn(c.WorkingDir)}
	for _, mount := range c.Mounts {
		if mount.Type == "bind" && below(mount.Source, c.WorkingDir) {
			paths = append(paths, mount.Source)
		}
	}
	return paths
}

// fileIn returns a path whose presence shows whether a search has entered a directory.
func fileIn(directory string) string { return path.Join(directory, ".env") }

// ReadProjectsAhead searches the projects that the usual search will probably miss, so that [Read] needs no further round.
func ReadProjectsAhead(s *session.Session, place *docker.DockerPlace, host services.Host) {
	isReached := func(directory string) bool { return isOnRoot(host, directory) }
	pathsearch.Read(s.Isolated(), place, host.Mounts, pathsOfMissed(host.Services, isReached))
}

func isOnRoot(host services.Host, directory string) bool {
	return !slices.ContainsFunc(host.Mounts, func(m services.Mount) bool { return m.Target != "/" && below(directory, m.Target) })
}

func pathsOfMissed(all []services.Service, isReached func(directory string) bool) (paths []string) {
	for _, s := range all {
		if c := s.Container; c != nil && !(usualProject.MatchString(c.WorkingDir) && isReached(c.WorkingDir)) {
			paths = append(paths, ProjectPaths(*c)...)
		}
	}
	return paths
}

// addProjects completes the listing for the projects of some services. One that stays unsearched is a gap.
func (h *History) addProjects(s *session.Session, place *docker.DockerPlace, focus []services.Service) {
	isReached := func(directory string) bool {
		// A folder may only lack a file that the listing would show. In a VM, that is not worth a round.
		hasNoObstacle := isOnRoot(h.host, directory) && h.listing.links.Resolve(directory) == directory
		return h.listing.reaches(directory) || h.host.Kind == services.VM && hasNoObstacle
	}
	found := pathsearch.Read(s.Isolated(), place, h.host.Mounts, pathsOfMissed(focus, isReached))
	for _, directory := range h.projectDirectories() {
		h.listing.addProject(directory, found)
	}
	h.listing.arrange()
}

func (l *listing) addProject(directory string, found datapaths.Search) {
	_, presence := found.Resolve(fileIn(directory))
	if presence == datapaths.Unsearched {
		return
	}
	l.steered = append(l.steered, directory)
	settings := found.SettingsIn(directory)
	for _, name := range slices.Sorted(maps.Keys(settings)) {
		status := settings[name]
		hasKnownType := status.Mode.Type()&^(fs.ModeDir|fs.ModeSymlink) == 0
		if hasKnownType && !slices.ContainsFunc(l.entries, func(e entry) bool { return e.path == name }) {
			l.entries = append(l.entries, entry{
				path: name, owner: show.ID(status.Owner), uid: status.UID, mode: status.Mode,
				changed: status.ChangedAt.Truncate(time.Second).UTC(), modified: status.ModifiedAt.Truncate(time.Second).UTC(),
			})
		}
	}
}

// reaches reports whether a search has been in a directory.
func (l listing) reaches(directory string) bool {
	return slices.Contains(l.steered, directory) || slices.ContainsFunc(l.entries, func(e entry) bool { return below(e.path, directory) })
}
