package model

import (
	"path"
	"regexp"
	"slices"
	"strings"

	"pvelens/tools/parse"
	"pvelens/tools/show"
)

// Portainer is the manager whose stacks can be told by their directories.
const Portainer = "Portainer"

var portainerDirectory = regexp.MustCompile(`^/data/(compose|edge_stacks)/\d+(/|$)|/portainer-compose-unpacker/`)

// InPortainer reports whether a path in Compose's labels is one inside Portainer's container.
func InPortainer(file string) bool { return portainerDirectory.MatchString(file) }

// managerImages run Compose in their own containers, so that its labels have the paths in there.
var managerImages = []struct {
	manager string
	image   *regexp.Regexp
}{
	{"Arcane", regexp.MustCompile(`(^|/)arcane(-headless)?([:@]|$)`)},
	{"Dockge", regexp.MustCompile(`(^|/)dockge([:@]|$)`)},
	{"Dockhand", regexp.MustCompile(`(^|/)dockhand([:@]|$)`)},
	{"Komodo", regexp.MustCompile(`(^|/)(komodo-)?periphery([:@]|$)`)},
}

// A managedMount shows a manager a directory of its machine under another path.
type managedMount struct{ manager, source, target string }

func (m managedMount) onMachine(file string) string {
	if !Below(CleanPath(file), m.target) {
		return file
	}
	return path.Join(m.source, strings.TrimPrefix(CleanPath(file), m.target))
}

// locateFiles replaces the paths that a manager has put into labels with those on the machine.
func locateFiles(rows []Container) {
	labelled := slices.Clone(rows)
	for i := range rows {
		c := &rows[i]
		switch mounts := managedMounts(*c, labelled); {
		case len(mounts) == 1:
			c.Manager, c.WorkingDir = mounts[0].manager, mounts[0].onMachine(c.WorkingDir)
			c.ConfigFiles, c.EnvFiles = show.Each(c.ConfigFiles, mounts[0].onMachine), show.Each(c.EnvFiles, mounts[0].onMachine)
		case InPortainer(c.WorkingDir):
			c.Manager, c.HasManagerPaths = Portainer, true
		}
	}
}

// managedMounts returns the mounts through which a manager can have seen a container's directory.
func managedMounts(c Container, all []Container) (mounts []managedMount) {
	directory := CleanPath(c.WorkingDir)
	if directory == "" {
		return nil
	}
	for _, other := range all {
		if other.Project == c.Project {
			continue
		}
		var deepest parse.ContainerMount
		for _, m := range other.Mounts {
			if Below(directory, CleanPath(m.Destination)) && len(m.Destination) > len(deepest.Destination) {
				deepest = m
			}
		}
		if !path.IsAbs(deepest.Source) {
			continue
		}
		manager := managerOf(directory, other)
		mount := managedMount{manager, CleanPath(deepest.Source), CleanPath(deepest.Destination)}
		// If the manager's own project is there too, the machine has a directory of the same name.
		isAmbiguous := manager != Portainer && (mount.source == mount.target || Below(CleanPath(other.WorkingDir), mount.target))
		if manager != "" && !isAmbiguous && !slices.Contains(mounts, mount) {
			mounts = append(mounts, mount)
		}
	}
	return mounts
}

// managerOf names the manager that a container is, if it can have deployed from a directory.
func managerOf(directory string, c Container) string {
	if InPortainer(directory) {
		return show.If(strings.Contains(strings.ToLower(c.Image+" "+c.Name), "portainer"), Portainer)
	}
	for _, known := range managerImages {
		if known.image.MatchString(c.Image) {
			return known.manager
		}
	}
	return ""
}

// PathText marks a path of the stack that does not exist on its machine.
func (r ComposeStack) PathText(file string) string {
	return file + show.If(r.PathsIn != "" && InPortainer(file), " (in "+r.PathsIn+")")
}
