package model

import (
	"cmp"
	"maps"
	"net/netip"
	"regexp"
	"slices"
	"strings"
	"time"

	"pvelens/tools/parse"
	"pvelens/tools/show"
)

// The states of a service and of a stack.
const (
	StackRunning    = "running"
	StackPartial    = "partial"  // some containers run and others do not
	StackFinished   = "finished" // a job that ended well
	StackDown       = "down"     // no container runs, and it is no finished job
	StackRestarting = "restarting"
	StackPaused     = "paused"
	StackMissing    = "missing" // another service depends on it, and it has no container, perhaps by design
	StackUnknown    = "unknown" // it ended without an error, and whether it should run was not told
	StackRemoved    = "removed" // it was taken down, and only its files are left
)

// A StackService is one service of a Compose project, from the labels of its
// containers: a service that never had a container is seen only where another
// one depends on it. ExpectedMin is the number of its containers: the file may ask
// for more.
type StackService struct {
	Service        string      `json:"service"`
	State          string      `json:"state"`
	Health         string      `json:"health,omitempty"`
	Running        int         `json:"running"`
	ExpectedMin    int         `json:"expected_min"`
	MissingNumbers []int       `json:"missing_numbers,omitempty"` // gaps in the replica numbers of a service that is not fully running
	DependsOn      []string    `json:"depends_on,omitempty"`
	NetworkMode    string      `json:"network_mode,omitempty"` // host, none, service:NAME or container:NAME
	MixedImages    bool        `json:"mixed_images,omitempty"`
	Containers     []Container `json:"containers"`
	WaitsFor       string      `json:"-"` // a service that must end, or be healthy, before this one starts; it was started a moment ago

	job, needed bool // what others wait for: its end, or that it runs
	seemsJob    bool // it ended well, and nothing but that says that it is a job
}

// A ComposeStack is what the labels of a project's containers tell. OneOff are
// containers of docker compose run and a manager's jobs, which are no part of the stack's
// state. State is absent where there is no container.
type ComposeStack struct {
	Project        string         `json:"project"`
	State          string         `json:"state,omitempty"`
	ComposeVersion string         `json:"compose_version,omitempty"`
	WorkingDirs    []string       `json:"working_dirs"`
	ConfigFiles    []string       `json:"config_files"`
	Services       []StackService `json:"services"`
	OneOff         []Container    `json:"one_off"`

	// Swarm is set if Docker Swarm runs it. Services then has only the current tasks of one machine.
	Swarm bool `json:"swarm,omitempty"`
	// PathsIn names the manager in whose container the directories and files are, if their place on the machine is unknown.
	PathsIn string `json:"paths_in,omitempty"`
}

type MountUse struct {
	Container   string `json:"container"`
	Service     string `json:"service,omitempty"`
	Destination string `json:"destination"`
	ReadOnly    bool   `json:"read_only,omitempty"`
}

// A StackMount is one volume, bind mount or tmpfs of the stack, who uses it,
// and whether it is in a backup. Source is a path in the guest.
type StackMount struct {
	Type      string `json:"type"`
	Volume    string `json:"volume,omitempty"`
	Anonymous bool   `json:"anonymous,omitempty"`
	Source    string `json:"source,omitempty"`
	Driver    string `json:"driver,omitempty"`
	MountBackup
	UsedBy []MountUse `json:"used_by"`
}

// A StackNetwork is one network of the stack and who has which address in it.
type StackNetwork struct {
	Name    string        `json:"name"`
	Gateway netip.Addr    `json:"gateway,omitzero"`
	Members []StackMember `json:"members"`
}

type StackMember struct {
	Container string       `json:"container"`
	IPv4      netip.Prefix `json:"ipv4,omitzero"`
	IPv6      netip.Prefix `json:"ipv6,omitzero"`
	MAC       string       `json:"mac,omitempty"`
}

// Projects parts containers by their Compose project, "" for those without one.
func Projects(rows []Container) map[string][]Container {
	out := map[string][]Container{}
	for _, c := range rows {
		out[c.Project] = append(out[c.Project], c)
	}
	return out
}

func StackOf(rows []Container, project string) ComposeStack {
	r := ComposeStack{Project: project, WorkingDirs: []string{}, ConfigFiles: []string{}, Services: []StackService{}, OneOff: []Container{}}
	at := map[string]*StackService{}
	service := func(name string) *StackService {
		if at[name] == nil {
			at[name] = &StackService{Service: name, Containers: []Container{}}
		}
		return at[name]
	}
	for _, c := range rows {
		if r.Swarm = r.Swarm || c.Swarm; c.Swarm && c.Replaced {
			continue
		}
		r.ComposeVersion = cmp.Or(r.ComposeVersion, c.Version)
		if c.WorkingDir != "" {
			r.WorkingDirs = show.AppendOnce(r.WorkingDirs, CleanPath(c.WorkingDir))
		}
		if c.HasManagerPaths {
			r.PathsIn = c.Manager
		}
		r.ConfigFiles = mergeInOrder(r.ConfigFiles, c.ConfigFiles)
		if c.OneOff {
			r.OneOff = append(r.OneOff, c)
			continue
		}
		s := service(cmp.Or(c.Service, c.Name))
		s.Containers = append(s.Containers, c)
		for _, d := range c.DependsOn {
			s.DependsOn = show.AppendOnce(s.DependsOn, d.Service)
			on := service(d.Service)
			ends := d.Condition == "service_completed_successfully"
			on.job, on.needed = on.job || ends, on.needed || !ends
		}
	}
	served := map[string]bool{} // images of services that run
	for _, s := range at {
		for _, c := range s.Containers {
			served[c.ImageID] = served[c.ImageID] || c.ImageID != "" && c.State == parse.StateRunning && c.serves()
		}
	}
	slices.Sort(r.WorkingDirs)
	sortContainers(r.OneOff)
	for _, name := range slices.Sorted(maps.Keys(at)) {
		s := at[name]
		slices.Sort(s.DependsOn)
		sortContainers(s.Containers)
		s.count(served)
		if s.State != StackRunning && !r.Swarm { // scaling leaves harmless gaps, and so do other machines
			s.MissingNumbers = replicaGaps(s.Containers)
		}
		r.Services = append(r.Services, *s)
	}
	for i := range r.Services {
		r.Services[i].waits(at)
	}
	r.State = r.state()
	for _, s := range r.Services {
		for i := range s.Containers {
			s.Containers[i].IsFinishedJob = project != "" && s.State == StackFinished
		}
	}
	return r
}

// pipe matches the paths that had their content only for the original call.
var pipe = regexp.MustCompile(`^(-$|/dev/stdin$|/dev/fd/|/proc/)`)

// IsPiped reports whether a path in Compose's labels stands for standard input or another pipe.
func IsPiped(file string) bool { return pipe.MatchString(file) }

// mergeInOrder adds each new file before those that follow it, because the later file overrides.
func mergeInOrder(known, files []string) []string {
	at := len(known)
	for _, file := range slices.Backward(files) {
		if i := slices.Index(known, file); i >= 0 {
			at = i
		} else {
			known = slices.Insert(known, at, file)
		}
	}
	return known
}

// replicaGaps returns the unused replica numbers below the highest one.
func replicaGaps(containers []Container) []int {
	const maxReplicas = 100
	numbers := show.Each(containers, func(c Container) int { return ValueOr(c.Number, 0) })
	if len(numbers) == 0 || slices.Contains(numbers, 0) || slices.Max(numbers) > maxReplicas {
		return nil
	}
	return show.Only(span(1, slices.Max(numbers), 1), func(n int) bool { return !slices.Contains(numbers, n) })
}

// waits finds what Compose waits for before it starts a service that it has made. What
// has run for an hour is not waited for any more, or in vain.
func (s *StackService) waits(all map[string]*StackService) {
	if s.State != StackDown || slices.ContainsFunc(s.Containers, func(c Container) bool { return c.State != parse.StateCreated || c.StartError != "" }) {
		return
	}
	for _, name := range s.DependsOn {
		old := func(c Container) bool { return parse.Up(c.Status) >= time.Hour }
		if d := all[name]; d.Running > 0 && (d.job || d.Health == parse.HealthStarting) && !slices.ContainsFunc(d.Containers, old) {
			s.WaitsFor = name
		}
	}
}

// count counts a service's containers and says its state; served are the images that
// other services run from.
func (s *StackService) count(served map[string]bool) {
	if s.ExpectedMin = len(s.Containers); s.ExpectedMin == 0 {
		s.State, s.ExpectedMin = StackMissing, 1
		if s.job && !s.needed {
			s.State = StackFinished // Compose starts who waits for it only then; its container was removed
		}
		return
	}
	in := map[string]int{}
	for _, c := range s.Containers {
		s.Health = worse(s.Health, c.Health)
		s.MixedImages = s.MixedImages || c.ImageID != "" && s.Containers[0].ImageID != "" && c.ImageID != s.Containers[0].ImageID
		in[s.stateOf(c, served)]++
	}
	s.Running = in[StackRunning]
	if s.State = StackPartial; s.Running == 0 {
		worst := []string{StackRestarting, StackPaused, StackDown, StackUnknown, StackFinished}
		s.State = worst[slices.IndexFunc(worst, func(state string) bool { return in[state] > 0 })]
	} else if s.Running+in[StackFinished] == len(s.Containers) {
		s.State = StackRunning
	}
}

// stateOf says what one container is to its service. It is a job that has finished if
// it ended well and others wait for just that, or if nothing speaks for a service: no
// port, no health check, nobody who needs it, no wish to be started again, no day or more
// that it ran. A port that its image exposes says nothing when a service runs from the same
// image.
func (s *StackService) stateOf(c Container, served map[string]bool) string {
	switch c.State {
	case parse.StateRunning, parse.StateRestarting, parse.StatePaused:
		return c.State // the same words
	}
	if c.Routine { // a task of Swarm that waits for its turn
		return StackFinished
	}
	serves := s.needed && !c.finishedQuickly() || c.serves() || c.Ran >= 24*time.Hour || len(c.Ports) > 0 && !served[c.ImageID]
	switch {
	case c.State != parse.StateExited || c.ExitCode == nil || *c.ExitCode != 0 || c.OOMKilled:
		return StackDown
	case s.job:
		return StackFinished
	case serves:
		return StackDown
	case c.Told == nil:
		return StackUnknown
	}
	s.seemsJob = true
	return StackFinished
}

// serves reports whether a container was told to be there for others, or for long.
func (c Container) serves() bool {
	return c.Checked() || c.HostNetwork && !c.finishedQuickly() || c.alwaysRestarts() ||
		slices.ContainsFunc(c.Ports, func(p ContainerPort) bool { return p.Published })
}

// Left reports whether a container that belongs to no stack was there for others, or for a
// day or more, and has ended without an error: stopped, or not started again with its host.
func (c Container) Left() bool {
	return c.Project == "" && c.State == parse.StateExited && c.ExitCode != nil && slices.Contains([]int{0, 130, 143}, *c.ExitCode) &&
		!c.OOMKilled && (c.serves() || c.Ran >= 24*time.Hour)
}

// state sums up the services. Where nothing runs and something was stopped, what only
// seems to be a job may have been stopped with it, as a database without a port.
func (r *ComposeStack) state() string {
	seen := map[string]bool{} // of those that have not finished
	for _, s := range r.Services {
		seen[s.State] = true
	}
	delete(seen, StackFinished)
	delete(seen, StackMissing) // Compose creates no container for a provider, a service without replicas or an optional one
	if seen[StackRunning] || seen[StackPartial] {
		return show.Either(seen[StackRunning] && len(seen) == 1, StackRunning, StackPartial)
	}
	if seen[StackRestarting] {
		return StackRestarting
	}
	for i := range r.Services {
		if s := &r.Services[i]; s.seemsJob && seen[StackDown] && !seen[StackPaused] && !seen[StackUnknown] {
			s.State = StackDown
		}
	}
	switch {
	case r.Swarm && len(r.Services) == 0: // its tasks may go on elsewhere
		return StackUnknown
	case len(r.Services)+len(r.OneOff) == 0:
		return ""
	case len(r.Services) > 0 && len(seen) == 0:
		return StackFinished
	case len(seen) == 1 && seen[StackPaused]:
		return StackPaused
	case len(seen) == 1 && seen[StackUnknown]:
		return StackUnknown
	}
	return StackDown
}

// Missing names the services that others depend on, and that have no container.
func (r ComposeStack) Missing() (names []string) {
	for _, s := range r.Services {
		if s.State == StackMissing {
			names = append(names, s.Service)
		}
	}
	return names
}

func worse(a, b string) string {
	rank := []string{"", parse.HealthHealthy, parse.HealthStarting, parse.HealthUnhealthy}
	if slices.Index(rank, b) > slices.Index(rank, a) {
		return b
	}
	return a
}

func (m StackMount) Name() string {
	switch {
	case m.Anonymous:
		return "the anonymous volume at " + show.ID(m.UsedBy[0].Destination)
	case m.Volume != "":
		return "volume " + show.ID(m.Volume)
	}
	return show.ID(cmp.Or(m.Source, m.UsedBy[0].Destination))
}

func (m StackMount) Short() string {
	switch {
	case m.Anonymous:
		return "anonymous volume"
	case m.Volume != "":
		return "volume " + show.ID(m.Volume)
	case m.Type == "tmpfs":
		return "tmpfs"
	}
	return show.ID(m.Source)
}

// The answers to "is it in a backup?".
const (
	BackupYes     = "yes"
	BackupNo      = "no"
	BackupUnknown = "unknown"
)

// A MountBackup says where a mount's data lies and whether a backup contains it.
// GuestVolume is the guest's mount point or disk (rootfs, mp0); GuestSource the
// volume or path behind it.
type MountBackup struct {
	GuestVolume string         `json:"guest_volume,omitempty"`
	GuestSource string         `json:"guest_source,omitempty"`
	InBackup    string         `json:"in_backup"`
	Reason      string         `json:"reason"`
	Archive     string         `json:"archive,omitempty"`
	ArchiveAt   string         `json:"archive_at,omitempty"`
	ArchiveAgeS *int64         `json:"archive_age_s,omitempty"`
	Weakness    BackupWeakness `json:"backup_weakness,omitempty"`
	NoFinding   bool           `json:"-"` // no data, or a guest that has no backup at all, which is said of it

	// Assumes names what a yes depends on that could not be checked.
	Assumes string         `json:"assumes,omitempty"`
	Cause   ExclusionCause `json:"-"`
	// GuestTarget is where GuestVolume is mounted in the guest.
	GuestTarget string `json:"-"`
	// NeedsSearch is set if the symlinks or the age of the source could change the verdict.
	NeedsSearch bool `json:"-"`
}

// WithoutGuest judges what no guest's disk holds, or what only a driver knows.
func WithoutGuest(m parse.ContainerMount) (MountBackup, bool) {
	no := func(reason string) (MountBackup, bool) {
		return MountBackup{InBackup: BackupNo, Reason: reason, NoFinding: true}, true
	}
	switch {
	case m.Type == "tmpfs":
		return no("a tmpfs exists only in memory")
	case m.Type == "image":
		return no("an image mount has no data to back up")
	case m.Type != "volume" && m.Type != "bind":
		return MountBackup{InBackup: BackupUnknown, Reason: "mounts of type " + show.ID(m.Type) + " cannot be traced to a disk"}, true
	case m.Type == "volume" && m.Driver != "" && m.Driver != "local":
		return MountBackup{InBackup: BackupUnknown, Reason: "the volume's driver " + show.ID(m.Driver) + " decides where the data is stored"}, true
	case !strings.HasPrefix(m.Source, "/"):
		return MountBackup{InBackup: BackupUnknown, Reason: "the container runtime reports no path for it"}, true
	case BelowAny(CleanPath(m.Source), []string{"/run", "/var/run", "/proc", "/sys", "/dev"}):
		return no("a runtime path has no data to back up")
	case m.Type == "bind" && (BelowAny(CleanPath(m.Source), systemPaths) || strings.HasSuffix(m.Source, ".sock")):
		return no("a system file or socket has no data to back up")
	}
	return MountBackup{}, false
}

// OftenMounted reports whether a path lies where people mount other machines'
// disks.
func OftenMounted(src string) bool {
	first := strings.SplitN(strings.TrimPrefix(src, "/"), "/", 2)[0]
	return slices.Contains([]string{
		"mnt", "media", "net", "nfs", "smb", "cifs", "nas", "remote", "share", "shares", "Volumes", "storage", "volume1", "volume2", "export", "exports", "autofs", "misc",
	}, first)
}

// A GuestPart is a place in a container where something is mounted. Backups treat each
// disk and mount point of the guest as one.
type GuestPart struct {
	Key      string // rootfs, mp0, lxc.mount.entry; "" where a filesystem is mounted that is none of the guest's
	Source   string // the storage's name for it, or a path on the node
	Target   string
	Excluded string // why no backup contains it; "" if backups do
	Cause    ExclusionCause
	Inside   bool // mounted by the guest itself
	Pending  bool // configured, but not mounted: what is there now lies elsewhere
	// Device is that of the mount table, or "".
	Device string
}

// PartsOf are the parts of a container, the longest path first: those of its configuration,
// and what its own mount table has beside them. What the guest mounts itself may show a
// directory of one of its own disks.
func PartsOf(s parse.GuestSettings, mounts []parse.GuestMount) []GuestPart {
	excluded := map[string]ExcludedVolume{}
	for _, v := range Excluded("lxc", s) {
		excluded[v.Key] = v
	}
	var out []GuestPart
	for _, d := range s.Disks {
		target := show.Either(d.Bus == "rootfs", "/", CleanPath(d.MountPoint))
		if (d.Bus == "rootfs" || d.Bus == "mp") && target != "" {
			out = append(out, GuestPart{Key: d.Key, Source: cmp.Or(d.Volume, d.Source), Target: target, Excluded: excluded[d.Key].Reason, Cause: excluded[d.Key].Cause})
		}
	}
	for _, m := range s.RawLXC.Mounts {
		out = append(out, GuestPart{Key: "lxc.mount.entry", Source: m.Source, Target: CleanPath("/" + strings.TrimLeft(m.Target, "/")), Excluded: rawMountReason, Cause: ExcludedHostPath})
	}
	// Of two at one place the one counts that no backup contains.
	show.Sort(out, func(a, b GuestPart) int { return cmp.Compare(b.Cause, a.Cause) })
	mounted := mountedParts(out, mounts)
	out = slices.DeleteFunc(out, func(p GuestPart) bool {
		return slices.ContainsFunc(mounts, func(m parse.GuestMount) bool { return m.Target == p.Target })
	})
	for i := range out {
		out[i].Pending = len(mounts) > 0
	}
	out = append(out, mounted...)
	show.Sort(out, func(a, b GuestPart) int { return len(b.Target) - len(a.Target) })
	return out
}

func mountedParts(set []GuestPart, mounts []parse.GuestMount) []GuestPart {
	type disk struct {
		GuestPart
		on parse.GuestMount
	}
	var disks []disk
	for _, m := range mounts {
		if p := Find(set, func(p GuestPart) bool { return p.Target == m.Target }); p != nil {
			disks = append(disks, disk{*p, m})
		}
	}
	show.Sort(disks, func(a, b disk) int { return len(b.on.Root) - len(a.on.Root) })
	return show.Each(mounts, func(m parse.GuestMount) GuestPart {
		d := cmp.Or(Find(disks, func(d disk) bool { return d.Target == m.Target }),
			Find(disks, func(d disk) bool { return d.on.Device == m.Device && Below(m.Root, d.on.Root) }))
		if d == nil {
			return GuestPart{Target: m.Target, Device: m.Device, Inside: true, Cause: ExcludedGuestMount, Excluded: "a filesystem mounted inside the guest, which vzdump skips"}
		}
		p := d.GuestPart
		p.Target, p.Inside = m.Target, p.Target != m.Target
		p.Device = m.Device
		return p
	})
}

// PartOf finds the part that a path lies on, as the kernel does: the mount on top decides.
func PartOf(path string, all []GuestPart) (p GuestPart, problem string) {
	i := slices.IndexFunc(all, func(p GuestPart) bool { return Below(path, p.Target) })
	switch {
	case i < 0:
		return p, "the path is in neither the guest's configuration nor its mount table"
	case slices.ContainsFunc(all, all[i].competesWith):
		return p, "several filesystems are mounted at " + show.ID(all[i].Target)
	case all[i].Pending:
		return p, all[i].Key + " is not mounted in the guest, so the data is stored elsewhere"
	}
	return all[i], ""
}

// competesWith reports whether another filesystem is mounted at the same place, and backups may contain one of the two.
func (p GuestPart) competesWith(other GuestPart) bool {
	isSame := p.Device == other.Device && p.Key == other.Key
	return p.Target == other.Target && !isSame && (p.Cause == 0 || other.Cause == 0)
}

// PartElsewhere names the first place below a path where another part of the
// guest, or a filesystem that is none, is mounted; a container that has the path
// sees that too. A part that is only configured hides from backups what is there now.
func PartElsewhere(src string, all []GuestPart) string {
	var out []string
	for _, p := range all {
		if p.Target != src && Below(p.Target, src) && (p.Inside || p.Pending || p.Excluded != "") && !p.ofSystem() {
			out = append(out, show.Clean(p.Target))
		}
	}
	if out == nil {
		return ""
	}
	return slices.Min(out)
}

// ofSystem reports whether a place is one of the kernel's or of a runtime's own, which
// hold no data.
func (p GuestPart) ofSystem() bool {
	if !p.Inside {
		return strings.HasPrefix(p.Target, "/dev/")
	}
	tmpfs := p.Target == "/tmp" || p.Target == "/var/tmp" // /tmp is one by default since Debian 13
	runtimes := []string{"/overlay2/", "/overlay/", "/containers/", "/overlay-containers/", "/rootfs/overlayfs/", "/netns/", "/zfs/graph/"}
	return tmpfs || BelowAny(p.Target, []string{"/proc", "/sys", "/dev", "/run", "/var/run", "/var/lib/lxcfs"}) ||
		!strings.Contains(p.Target, "/volumes/") && slices.ContainsFunc(runtimes, func(part string) bool { return strings.Contains(p.Target, part) })
}

// IsOutsideBackups reports whether people can keep files on the part that no backup contains.
func (p GuestPart) IsOutsideBackups() bool {
	isOfOneVolume := p.Inside && strings.Contains(p.Target, "/volumes/")
	return p.Excluded != "" && !p.ofSystem() && !isOfOneVolume
}

// UnconfiguredDisks returns the mount points of the disks that an LXC guest has beside those of its configuration.
func UnconfiguredDisks(s parse.GuestSettings, mounted []parse.SystemMount) (targets []string) {
	configured := PartsOf(s, nil)
	for _, m := range mounted {
		isConfigured := slices.ContainsFunc(configured, func(p GuestPart) bool { return show.Clean(p.Target) == m.Target })
		isDisk := !m.IsShare() && m.Type != "autofs"
		isOfSystem := GuestPart{Target: m.Target, Inside: true}.ofSystem()
		if isDisk && !isConfigured && !isOfSystem {
			targets = show.AppendOnce(targets, m.Target)
		}
	}
	return targets
}
