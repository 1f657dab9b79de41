package trace

import (
	"path"
	"slices"
	"strings"
	"sync"
	"time"

	"pvelens/tools/collect/hop"
	"pvelens/tools/collect/locate"
	"pvelens/tools/collect/stackread"
	"pvelens/tools/collect/workloadread"
	"pvelens/tools/model"
	"pvelens/tools/model/impact"
	"pvelens/tools/model/services"
	"pvelens/tools/model/symptom"
	"pvelens/tools/parse"
	"pvelens/tools/parse/procfs"
	"pvelens/tools/parse/stackfiles"
	"pvelens/tools/parse/workload"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// A bind mount follows its source when that is moved, so its holder works until the next start. No command takes a
// free path, so what is known of a source comes from mount tables and from searches of the usual places.

// systemSources are provided by the system, and nobody moves them.
var systemSources = []string{
	"/proc", "/sys", "/dev", "/run", "/var/run", "/tmp", "/lib", "/usr", "/var/log", "/var/lib/docker",
	"/etc/localtime", "/etc/timezone", "/etc/machine-id", "/etc/os-release", "/etc/passwd", "/etc/group",
}

func isOwnBind(m parse.ContainerMount) bool {
	return m.Type == "bind" && path.IsAbs(m.Source) && m.Source != "/" && !model.BelowAny(m.Source, systemSources)
}

// checkGuestSources observes a bind mount of an LXC guest whose source on the node has been moved. Proxmox VE
// permits no symlink in such a path.
func (w *walk) checkGuestSources() {
	m := w.target.Machine
	for _, d := range boundDisks(m) {
		target := path.Join("/", d.MountPoint)
		held := topMount(w.world.MountTables(m, []procfs.PID{m.InitPID})[0], target)
		if held == nil || strings.HasSuffix(held.Root, "//deleted") || len(w.scope()) > 0 && !w.mayUseMount(target) {
			continue
		}
		below := model.MountOf(w.world.mountsOfNode(m), d.Source)
		if below == nil || strings.HasSuffix(held.Root, strings.TrimPrefix(path.Clean(d.Source), strings.TrimSuffix(below.Target, "/"))) {
			continue
		}
		source := show.ID(show.Clean(d.Source))
		w.add(observation{
			stage: impact.Mounts, state: Suspect, lostSource: true,
			clause: m.NameOf("").Does("mounts " + source + " of " + m.Node + ", which has been moved"),
			detail: "The guest will not start again without it.",
			next:   "Move the directory back to " + source + ", or correct " + d.Key + ", before the guest restarts.",
		})
	}
}

func boundDisks(m *locate.Machine) []parse.GuestDisk {
	if m.Kind != services.LXC || m.Guest.Config == nil {
		return nil
	}
	return show.Only(m.Guest.Config.Current.Disks, func(d parse.GuestDisk) bool { return d.Bus == "mp" && d.Kind == parse.DiskBind })
}

// mountsOfNode is nil if they cannot be read, which the checks report.
func (w *World) mountsOfNode(m *locate.Machine) []parse.Mount {
	node, err := m.Guest.In.At(m.Node)
	if err != nil {
		return nil
	}
	mounts, _ := session.Hear(w.Session.Isolated(), node, "mounts", parse.Mounts)
	return mounts
}

// topMount returns the mount that is visible at a mount point, or nil.
func topMount(table []parse.GuestMount, target string) *parse.GuestMount {
	for _, m := range slices.Backward(table) {
		if m.Target == target {
			return &m
		}
	}
	return nil
}

// checkContainerSources observes the sources of the bind mounts of the target's containers. Scans leave that out.
func (w *walk) checkContainerSources() {
	m := w.target.Machine
	holders := show.Only(show.Each(w.scope(), m.Listed), func(s services.Service) bool {
		return s.Container != nil && slices.ContainsFunc(s.Container.Mounts, isOwnBind) && (s.State == services.Running || !w.target.IsMachine())
	})
	// A share that does not respond would block the searches.
	if len(holders) == 0 || w.world.Effort != hop.MayFail || w.has(impact.Mounts, Broken, Suspect) {
		return
	}
	view := w.world.viewSources(m, holders)
	var unchecked, bare []string
	for _, s := range holders {
		for _, mount := range show.Only(s.Container.Mounts, isOwnBind) {
			state := view.stateOf(s, mount)
			if state == sourceRenewed && !w.isFailing() {
				state = sourceUnknown
			}
			if state == sourcePresent && w.isFailing() && w.world.Session.Judged.Sub(s.StartedAt) < 24*time.Hour && view.mayBeCreated(mount) {
				bare = show.AppendOnce(bare, show.ID(show.Clean(mount.Source)))
			}
			if state == sourceUnknown {
				unchecked = show.AppendOnce(unchecked, show.ID(show.Clean(mount.Source)))
			} else if state != sourcePresent {
				w.addLostSource(s, mount, state)
				break // the others have probably gone with it
			}
		}
	}
	doubts := show.Join("; ",
		show.If(unchecked != nil, "not every source of a mount could be checked: "+show.Few(unchecked)),
		show.If(bare != nil, "Docker may have created "+show.Few(bare)+" at the last start, in place of a missing source"))
	if doubts != "" && !w.has(impact.Mounts, Suspect) {
		w.add(observation{stage: impact.Mounts, state: Unknown, limit: true, text: doubts})
	}
}

func (w *walk) addLostSource(s services.Service, mount parse.ContainerMount, state sourceState) {
	predicate := "mounts " + show.ID(show.Clean(mount.Source))
	switch state {
	case sourceGone:
		predicate += ", which is gone"
	case sourceMoved:
		predicate += ", which has been moved"
	default:
		predicate += " from a folder that has lost its Compose file"
	}
	w.add(observation{
		stage: impact.Mounts, state: Suspect, lostSource: true, produces: symptom.NoService | symptom.ClientError, clause: w.about(s, predicate),
		detail: "At a start, Docker creates an empty directory in place of a missing source.",
		next:   "If its data was moved, move it back, or recreate the container from the new place.", replaces: containersOf(s),
	})
}

type sourceState int

const (
	sourceUnknown sourceState = iota
	sourcePresent
	sourceGone
	// sourceMoved is not what the running container holds.
	sourceMoved
	// sourceOrphaned was not seen, and is in a project's folder whose Compose file is gone.
	sourceOrphaned
	// sourceRenewed exists in such a folder, as it would after Docker has created it again.
	sourceRenewed
)

// A sourceView is what can be seen of the sources of mounts in one machine.
type sourceView struct {
	root  int
	files map[workload.Location]workload.FileStatus
	// tables holds those of an LXC guest and of its containers.
	tables map[procfs.PID][]parse.GuestMount
	// stackFiles searches for Compose files, and so finds the symlinks that files leaves out.
	stackFiles func() stackfiles.Search
}

func (w *World) viewSources(m *locate.Machine, holders []services.Service) sourceView {
	v := sourceView{root: 1, tables: map[procfs.PID][]parse.GuestMount{}, stackFiles: func() stackfiles.Search { return stackfiles.Search{} }}
	place := m.DockerPlace()
	if place == nil {
		return v
	}
	if m.Kind == services.LXC {
		v.root = int(m.InitPID)
	}
	pids := []procfs.PID{procfs.PID(v.root)}
	for _, s := range holders {
		if s.PID != 0 && len(pids) <= mostMountTables {
			pids = append(pids, s.PID)
		}
	}
	for i, table := range w.MountTables(m, pids) {
		v.tables[pids[i]] = table
	}
	if v.root != 0 {
		v.files = workloadread.Query{Session: w.Session.Isolated(), Place: place}.Files(show.Each(pids, func(pid procfs.PID) int { return int(pid) }))
	}
	v.stackFiles = sync.OnceValue(func() stackfiles.Search { return stackread.Search(w.Session, place).Files })
	return v
}

func (v sourceView) stateOf(s services.Service, mount parse.ContainerMount) sourceState {
	source := path.Clean(mount.Source)
	isHeld, isKnown := v.holds(s, mount)
	switch {
	case isHeld || v.has(source) && !isKnown:
		if v.hasLostComposeFile(*s.Container, source) {
			return sourceRenewed
		}
		return sourcePresent
	case v.lacks(s, mount):
		return sourceGone
	case isKnown && (v.has(source) || v.hasNoSymlink(source)):
		return sourceMoved
	case v.hasLostComposeFile(*s.Container, source):
		return sourceOrphaned
	}
	return sourceUnknown
}

func (v sourceView) has(name string) bool {
	_, found := v.files[workload.Location{PID: v.root, Path: name}]
	return found
}

// mayBeCreated reports whether a source is a directory as Docker makes it, in which the search has seen nothing.
func (v sourceView) mayBeCreated(mount parse.ContainerMount) bool {
	source := path.Clean(mount.Source)
	status, root := v.files[workload.Location{PID: v.root, Path: source}], v.files[workload.Location{PID: v.root, Path: "/"}]
	return status.Type == "directory" && status.Mode == "0755" && status.UID == root.UID && !v.hasEntered(source)
}

// holds reports whether a running container has what is now at the path of a source. A symlink on that path
// makes it false too.
func (v sourceView) holds(s services.Service, mount parse.ContainerMount) (isHeld, isKnown bool) {
	held := topMount(v.tables[s.PID], path.Clean(mount.Destination))
	var below parse.GuestMount
	for _, m := range v.tables[procfs.PID(v.root)] {
		if model.Below(mount.Source, m.Target) && len(m.Target) >= len(below.Target) {
			below = m
		}
	}
	if held == nil || held.Device != below.Device || strings.HasSuffix(held.Root, "//deleted") {
		return false, false
	}
	return held.Root == path.Join(below.Root, strings.TrimPrefix(mount.Source, below.Target)), true
}

// lacks reports whether the listing would have had a source, or a directory above it.
func (v sourceView) lacks(s services.Service, mount parse.ContainerMount) bool {
	missing := path.Clean(mount.Source)
	if v.has(missing) || !v.has("/") {
		return false
	}
	isDirectory := v.files[workload.Location{PID: int(s.PID), Path: path.Clean(mount.Destination)}].Type == "directory"
	for !v.has(path.Dir(missing)) {
		missing, isDirectory = path.Dir(missing), true
	}
	return (isDirectory || workload.ListsFile(missing)) && v.hasEntered(path.Dir(missing)) && v.hasNoSymlink(missing)
}

// hasEntered is false for a directory that is a mount point or too deep for the search, and for an empty one.
func (v sourceView) hasEntered(directory string) bool {
	for file := range v.files {
		if file.PID == v.root && file.Path != directory && path.Dir(file.Path) == directory {
			return true
		}
	}
	return false
}

// hasNoSymlink is false unless the search for Compose files has followed a path as far as it exists.
func (v sourceView) hasNoSymlink(name string) bool {
	file := path.Join(name, "pvelens.yaml") // any name that it would report
	return stackfiles.IsSearched(file) && v.stackFiles().Lacks(file)
}

func (v sourceView) hasLostComposeFile(c model.Container, source string) bool {
	own := show.Only(c.ConfigFiles, func(file string) bool { return model.Below(file, c.WorkingDir) })
	if c.HasManagerPaths || c.WorkingDir == "" || len(own) == 0 || !model.Below(source, c.WorkingDir) || slices.ContainsFunc(own, v.has) {
		return false
	}
	return !slices.ContainsFunc(own, func(file string) bool { return !stackfiles.IsSearched(file) || !v.stackFiles().Lacks(file) })
}
