package model

import (
	"regexp"
	"strings"

	"pvelens/tools/show"
)

// A StackRemoval is what is left of a stack that was taken down.
type StackRemoval struct {
	// LastSeenAt is absent if no call has seen it with containers.
	LastSeenAt string `json:"last_seen_at,omitempty"`
	// Directory is empty if Files are copies in several directories, of which any may be the one that ran.
	Directory string   `json:"-"`
	Files     []string `json:"-"`
	// FilesUnchecked is set if its files may have been deleted since.
	FilesUnchecked bool `json:"files_unchecked,omitempty"`
	// Volumes is absent if they were not read.
	Volumes []string `json:"leftover_volumes,omitzero"`
	Images  []string `json:"-"`
}

var anonymousVolume = regexp.MustCompile(`^[0-9a-f]{64}$`)

// VolumeNames cuts those of anonymous volumes to the length that Docker prints.
func (r StackRemoval) VolumeNames() []string {
	return show.Each(show.ProblemsFirst(r.Volumes, func(name string) bool { return !anonymousVolume.MatchString(name) }), func(name string) string {
		if anonymousVolume.MatchString(name) {
			return name[:12]
		}
		return show.ID(name)
	})
}

// String has clauses for all that is known.
func (r StackRemoval) String() string {
	return show.Join("; ", show.If(r.LastSeenAt != "", "it was last seen at "+r.LastSeenAt), r.Whereabouts(), show.If(len(r.Volumes) > 0, r.Leftovers()))
}

// Leftovers is a clause about its volumes.
func (r StackRemoval) Leftovers() string {
	switch {
	case r.Volumes == nil:
		return "its volumes were not read"
	case len(r.Volumes) == 0:
		return "it left no volume"
	}
	return "it left " + show.Either(len(r.Volumes) == 1, "the volume ", "the volumes ") + show.Few(r.VolumeNames())
}

// Whereabouts is a clause about its files.
func (r StackRemoval) Whereabouts() string {
	switch {
	case r.Directory == "":
		return "its file is one of " + show.Few(show.IDs(r.Files))
	case r.FilesUnchecked:
		return "its files were in " + show.ID(r.Directory)
	}
	return "its files are in " + show.ID(r.Directory)
}

// A DifferenceKind says how a stack differs from its files.
type DifferenceKind string

// The kinds.
const (
	DiffersByImage   DifferenceKind = "image"
	DiffersByPort    DifferenceKind = "port"
	DiffersByOrphan  DifferenceKind = "orphan"  // a container's service is not in its files
	DiffersByMissing DifferenceKind = "missing" // a service has no container
	DiffersByTime    DifferenceKind = "newer"   // an input is newer than all containers
)

// A StackDifference is one between a stack's containers and its files. For ports, InFile and InContainer list
// those that the other side lacks.
type StackDifference struct {
	Kind        DifferenceKind `json:"kind"`
	Service     string         `json:"service,omitempty"`
	InFile      string         `json:"in_file,omitempty"`
	InContainer string         `json:"in_container,omitempty"`
	File        string         `json:"file,omitempty"`
	ModifiedAt  string         `json:"modified_at,omitempty"`
}

func (d StackDifference) String() string {
	service := show.ID(d.Service)
	name, tag := splitTag(d.InContainer)
	wantedName, wantedTag := splitTag(d.InFile)
	switch {
	case d.Kind == DiffersByImage && name == wantedName && tag != "" && wantedTag != "":
		return service + " has the tag " + show.ID(tag) + ", but its file says " + show.ID(wantedTag)
	case d.Kind == DiffersByImage:
		return service + " has the image " + show.ID(d.InContainer) + ", but its file says " + show.ID(d.InFile)
	case d.Kind == DiffersByOrphan && d.File != "":
		return service + " is an orphan: it was made from " + show.ID(d.File) + ", which the stack no longer uses"
	case d.Kind == DiffersByOrphan:
		return service + " is an orphan: it has a container, but is not in the file"
	case d.Kind == DiffersByMissing:
		return service + " is in the file, but has no container"
	case d.Kind == DiffersByTime:
		return show.ID(d.File) + " is newer than the containers; it was changed at " + d.ModifiedAt
	case d.InFile == "":
		return service + " publishes " + d.InContainer + ", which its file lacks"
	case d.InContainer == "":
		return service + " lacks " + d.InFile + ", which its file publishes"
	}
	return service + " publishes " + d.InContainer + ", but its file says " + d.InFile
}

// splitTag returns no tag for an image with a digest.
func splitTag(image string) (name, tag string) {
	i := strings.LastIndexAny(image, ":/")
	if i < 0 || image[i] == '/' || strings.Contains(image, "@") {
		return image, ""
	}
	return image[:i], image[i+1:]
}

// ConfiguredPorts returns the fixed ports of its machine that a container was made to publish.
func (c Container) ConfiguredPorts() []ContainerPort {
	if c.Told == nil || c.Told.Bindings == nil || c.HostNetwork {
		return c.PublishedPorts()
	}
	return show.Only(containerPorts(c.Told.Bindings), func(p ContainerPort) bool { return p.HostPort > 0 })
}
