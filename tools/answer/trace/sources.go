package trace

import (
	"io/fs"
	"path"
	"slices"
	"strings"
	"time"

	"pvelens/tools/collect/hop"
	"pvelens/tools/collect/locate"
	"pvelens/tools/collect/pathsearch"
	"pvelens/tools/collect/recent"
	"pvelens/tools/concurrent"
	"pvelens/tools/model"
	"pvelens/tools/model/impact"
	"pvelens/tools/model/services"
	"pvelens/tools/model/symptom"
	"pvelens/tools/parse"
	"pvelens/tools/parse/datapaths"
	"pvelens/tools/parse/procfs"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// A bind mount follows its source when that is moved, so its holder works until the next start.

// systemSources are provided by the system, and nobody moves them.
var systemSources = []string{
	"/proc", "/sys", "/dev", "/run", "/var/run", "/tmp", "/lib", "/usr", "/var/log", "/var/lib/docker",
	"/etc/localtime", "/etc/timezone", "/etc/machine-id", "/etc/os-release", "/etc/passwd", "/etc/group",
}

func isOwnBind(m parse.ContainerMount) bool {
	isOfSystem := m.Source == "/" || model.BelowAny(m.Source, systemSources) && !model.Below(m.Source, "/usr/local")
	return m.Type == "bind" && path.IsAbs(m.Source) && !isOfSystem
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
	// A share that does not respond would block the search.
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
			if state == sourcePresent && w.isFailing() && view.mayBeCreated(s, mount, w.world.Session.Judged) {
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
	paths datapaths.Search
	// ownTable is that of an LXC guest, and tables has those of its containers.
	ownTable []parse.GuestMount
	tables   map[procfs.PID][]parse.GuestMount
}

func (w *World) viewSources(m *locate.Machine, holders []services.Service) sourceView {
	v := sourceView{tables: map[procfs.PID][]parse.GuestMount{}}
	place := m.DockerPlace()
	if place == nil {
		return v
	}
	pids := []procfs.PID{m.InitPID}
	var paths []string
	for _, s := range holders {
		if s.PID != 0 && len(pids) <= mostMountTables {
			pids = append(pids, s.PID)
		}
		if c := *s.Container; c.IsOfRootDocker() {
			sources := show.Each(show.Only(c.Mounts, isOwnBind), func(mount parse.ContainerMount) string { return mount.Source })
			paths = slices.Concat(paths, sources, ownComposeFiles(c), recent.ProjectPaths(c)) // the last for the evidence, in the same round
		}
	}
	concurrent.Together(
		func() { v.paths = pathsearch.Read(w.Session.Isolated(), place, m.Mounts, paths) },
		func() {
			for i, table := range w.MountTables(m, pids) {
				v.tables[pids[i]] = table
			}
		},
	)
	v.ownTable = v.tables[m.InitPID]
	return v
}

func (v sourceView) stateOf(s services.Service, mount parse.ContainerMount) sourceState {
	source := path.Clean(mount.Source)
	resolved, presence := v.paths.Resolve(source)
	isHeld, isKnown := v.holds(s, resolved, mount.Destination)
	isOrphaned := v.hasLostComposeFile(*s.Container, source)
	switch {
	case isHeld || presence == datapaths.Present && !isKnown:
		return show.Either(isOrphaned, sourceRenewed, sourcePresent)
	case presence == datapaths.Missing:
		return sourceGone
	case presence == datapaths.Present && resolved == source: // a symlink may only have been changed
		return sourceMoved
	case isOrphaned:
		return sourceOrphaned
	}
	return sourceUnknown
}

// mayBeCreated reports whether a source is a directory as Docker makes it, and has stayed empty since a recent start.
func (v sourceView) mayBeCreated(s services.Service, mount parse.ContainerMount, now time.Time) bool {
	const lately = 24 * time.Hour
	status, isPresent := v.paths.StatusOf(mount.Source)
	isAsDockerMakesIt := isPresent && status.Mode == fs.ModeDir|0o755 && status.UID == 0
	mayBeUntouched := status.BornAt.IsZero() || status.BornAt.Equal(status.ModifiedAt)
	isRecent := now.Sub(s.StartedAt) < lately && now.Sub(status.ModifiedAt) < lately
	return isAsDockerMakesIt && mayBeUntouched && isRecent
}

// holds reports whether a running container has at a destination what is now at a path. An unknown symlink on that
// path makes it false too.
func (v sourceView) holds(s services.Service, name, destination string) (isHeld, isKnown bool) {
	held := topMount(v.tables[s.PID], path.Clean(destination))
	below := model.MountAt(name, v.ownTable)
	isOnSameDevice := held != nil && below != nil && held.Device == below.Device
	if !isOnSameDevice || strings.HasSuffix(held.Root, "//deleted") {
		return false, false
	}
	return held.Root == path.Join(below.Root, strings.TrimPrefix(name, below.Target)), true
}

func (v sourceView) hasLostComposeFile(c model.Container, source string) bool {
	own := ownComposeFiles(c)
	return len(own) > 0 && model.Below(source, c.WorkingDir) && len(show.Only(own, v.paths.Lacks)) == len(own)
}

// ownComposeFiles returns those in the folder of a container's project.
func ownComposeFiles(c model.Container) []string {
	if c.HasManagerPaths || c.WorkingDir == "" {
		return nil
	}
	return show.Only(c.ConfigFiles, func(file string) bool { return model.Below(file, c.WorkingDir) })
}
