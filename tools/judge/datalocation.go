package judge

import (
	"path"
	"slices"
	"strings"

	"pvelens/tools/model"
	"pvelens/tools/parse"
	"pvelens/tools/parse/blockdevices"
	"pvelens/tools/parse/datapaths"
	"pvelens/tools/show"
)

// A dataLocation is where in its guest the data of a container's mount is.
type dataLocation struct {
	// path has no symlink, unless there is a doubt. It is "" for a filesystem that the guest's table lacks.
	path string
	// mounts are the one that holds the data, followed by those below. They are nil if they are not known.
	mounts []blockdevices.Mount
	// doubt says why the data may be elsewhere.
	doubt string
	// needsSearch is set if [GuestFiles.Paths] can correct the location.
	needsSearch bool
}

// locate prefers the table of a running container, in which the kernel has resolved every symlink.
func (g GuestFiles) locate(m parse.ContainerMount, inUse bool) dataLocation {
	if g.traced != nil && len(g.ownTable()) > 0 {
		return g.locateByTable(g.traced)
	}
	return g.locateByPath(m, inUse)
}

// ownTable returns the mounts of the guest itself.
func (g GuestFiles) ownTable() []parse.GuestMount {
	if g.Kind == "lxc" {
		return g.Mounts
	}
	return g.Tables.Of(blockdevices.Init)
}

// parts is nil for a VM.
func (g GuestFiles) parts() []model.GuestPart {
	if g.Kind != "lxc" {
		return nil
	}
	return model.PartsOf(g.Config.Current, g.Mounts)
}

func (g GuestFiles) locateByTable(mounts []blockdevices.Mount) dataLocation {
	seen := mounts[0].GuestMount
	root, isDeleted := strings.CutSuffix(seen.Root, "//deleted")
	seen.Root = root
	where := dataLocation{path: model.PathInGuest(seen, g.ownTable(), g.parts()), mounts: mounts}
	if isDeleted {
		where.doubt = "its source was deleted or replaced after the container had started"
	}
	return where
}

func (g GuestFiles) locateByPath(m parse.ContainerMount, inUse bool) dataLocation {
	source := model.CleanPath(m.Source)
	resolved, presence := g.Paths.Resolve(source)
	where := dataLocation{path: resolved, needsSearch: true}
	if g.Kind == "lxc" {
		where.path = g.followOwnBind(resolved)
	} else {
		where.mounts = g.Tables.OfGuestAt(resolved)
	}
	isVolume := m.Type == "volume"
	skipped := g.skippedPlaces()
	switch {
	case isVolume && inUse && model.Below(source, "/var/snap"):
		where.doubt = "the Docker snap mounts volumes in its own namespace"
	case isVolume && !inUse && (presence != datapaths.Present || g.mayHaveOptions(source)):
		where.doubt = "no running container uses the volume, so it cannot be checked for NFS or a bind mount"
	case !inUse && presence == datapaths.Missing:
		where.doubt = "no running container uses the path, and it is missing"
	case !inUse && model.OftenMounted(resolved) && g.isOnRoot(resolved):
		where.doubt = "no running container uses the path, and it may be mounted on demand"
	case presence == datapaths.Present:
	case g.Kind != "lxc":
		where.doubt = "no running container shows where the path leads"
	case len(skipped) > 0:
		where.doubt = "the path may contain a symbolic link to " + show.Few(skipped) + ", which may not be backed up"
	default:
		where.needsSearch = !inUse // only to see whether it exists
	}
	return where
}

func (g GuestFiles) followOwnBind(name string) string {
	parts := g.parts()
	part, problem := model.PartOf(name, parts)
	if problem != "" || !part.Inside || part.Key == "" {
		return name
	}
	return model.PathOnDisk(name, g.Mounts, parts)
}

// mayHaveOptions reports whether the runtime may mount something over a volume's directory when a container starts.
// Docker keeps such options in a file beside that directory, and Podman in its database.
func (g GuestFiles) mayHaveOptions(source string) bool {
	return !g.Paths.Lacks(optionsFile(source)) || strings.Contains(source, "/containers/storage/")
}

func optionsFile(volumeData string) string { return path.Join(path.Dir(volumeData), "opts.json") }

func (g GuestFiles) isOnRoot(name string) bool {
	top := model.MountAt(name, g.ownTable())
	return top == nil || top.Target == "/"
}

// skippedPlaces names those of an LXC guest that its newest backup may lack.
func (g GuestFiles) skippedPlaces() []string {
	var places []string
	for _, part := range g.parts() {
		if part.IsOutsideBackups() || g.isNewPart(part) {
			places = append(places, part.Target)
		}
	}
	for _, m := range g.Unmounted {
		places = append(places, m.Target)
	}
	for _, file := range g.Excludes.Files {
		places = append(places, path.Dir(file))
	}
	places = append(places, g.excludePatterns()...)
	slices.Sort(places)
	return show.IDs(slices.Compact(places))
}

// excludePatterns returns those of the guest's node, and of every job that selects the guest.
func (g GuestFiles) excludePatterns() (patterns []string) {
	if g.Backup == nil || g.Defaults == nil {
		return nil
	}
	patterns = append(patterns, g.Defaults.ExcludePath...)
	for _, job := range g.kept.Jobs {
		isSelected, _ := model.Chooses(job, g.guest)
		if isSelected {
			patterns = append(patterns, job.ExcludePath...)
		}
	}
	return patterns
}

// isNewPart reports whether the newest backup is not known to have a mount point that the next one will include.
func (g GuestFiles) isNewPart(part model.GuestPart) bool {
	isIncluded := part.Excluded == "" && part.Key != "rootfs"
	return isIncluded && g.Backup != nil && !g.Backup.Held[show.Clean(part.Key)]
}

const unreadFstab = "the guest's fstab or mounts could not be read, so a share with its data may be missing"

// unmountedNear says why some data of a path may be on a filesystem that is not mounted now, or is "".
func (g GuestFiles) unmountedNear(name string) string {
	for _, m := range g.Unmounted {
		if model.Below(name, m.Target) || model.Below(m.Target, name) {
			return show.ID(show.Clean(m.Target)) + " (" + show.ID(m.Type) + ") is not mounted, and may hold its data"
		}
	}
	return show.If(g.IsFstabUnread, unreadFstab)
}
