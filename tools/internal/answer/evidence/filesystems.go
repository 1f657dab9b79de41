package evidence

import (
	"cmp"
	"path"
	"slices"
	"strings"

	"pvelens/tools/estate"
	"pvelens/tools/internal/collect/locate"
	"pvelens/tools/internal/decode/logtext"
	"pvelens/tools/internal/diagnosis"
	"pvelens/tools/internal/model/services"
	"pvelens/tools/judge"
	"pvelens/tools/parse"
	"pvelens/tools/show"
)

// mountFaults says which findings about a mount point produce each error, and what a program then cannot do.
var mountFaults = map[logtext.Fault]struct {
	codes     []string
	predicate string
}{
	logtext.NoSpace:  {[]string{"GUEST_FS_FULL", "GUEST_INODES_FULL", "NODE_ROOTFS_FULL", "NODE_FS_FULL", "NODE_INODES_FULL"}, "cannot write"},
	logtext.ReadOnly: {[]string{"GUEST_FS_READONLY", "NODE_FS_READ_ONLY"}, "cannot write"},
	logtext.Denied:   {[]string{"CT_BIND_MOUNT_DENIED", "GUEST_SHARE_NOT_MOUNTED", "MOUNT_GONE"}, "is denied access"},
	logtext.NoFile:   {[]string{"CT_BIND_MOUNT_EMPTY", "GUEST_SHARE_NOT_MOUNTED", "MOUNT_GONE", "MOUNT_MISSING"}, "cannot find its files"},
}

// containerMount returns the innermost mount of the writer's container that holds a file, or the zero value.
func (c candidate) containerMount(file string) (inner parse.ContainerMount) {
	if container := c.service().Container; container != nil && container.Told != nil {
		for _, m := range container.Told.Mounts {
			if estate.Below(file, m.Destination) && len(m.Destination) > len(inner.Destination) {
				inner = m
			}
		}
	}
	return inner
}

// machinePaths returns the paths of a line as its machine sees them.
func (c candidate) machinePaths() (paths []string) {
	if !locate.IsContainer(c.service()) {
		return c.Paths
	}
	for _, file := range c.Paths {
		if m := c.containerMount(file); m.Source != "" {
			paths = append(paths, path.Join(m.Source, strings.TrimPrefix(file, m.Destination)))
		}
	}
	return paths
}

// usualDirectories returns where the writer keeps its data, for a line that names no path of the machine.
func (c candidate) usualDirectories() []string {
	directories := []string{"/"}
	for _, m := range c.Writer.Machine.Mounts {
		if estate.Below(m.Target, "/var") {
			directories = append(directories, m.Target)
		}
	}
	if container := c.service().Container; container != nil && container.Told != nil && len(c.Paths) == 0 {
		for _, m := range container.Told.Mounts {
			if !m.ReadOnly && m.Source != "" {
				directories = append(directories, m.Source)
			}
		}
	}
	return directories
}

// mountOf returns the filesystem that holds a file. Target is "" for those that are usually in memory.
func mountOf(m *locate.Machine, file string) services.Mount {
	inner := services.Mount{Target: show.If(!estate.BelowAny(file, []string{"/dev", "/proc", "/run", "/sys"}), "/")}
	for _, mount := range m.Mounts {
		if estate.Below(file, mount.Target) && len(mount.Target) > len(inner.Target) {
			inner = mount
		}
	}
	return inner
}

// findingOf returns the finding about a filesystem that produces the line's error, or nil.
func (s *selection) findingOf(c candidate) *judge.Finding {
	m, paths := c.Writer.Machine, c.machinePaths()
	if len(paths) == 0 && (c.Fault == logtext.NoSpace || c.Fault == logtext.ReadOnly) {
		paths = c.usualDirectories()
	}
	return estate.Find(s.Examined[m].Findings, func(f judge.Finding) bool {
		point := cmp.Or(f.Key, "/")
		holds := func(file string) bool {
			inner := mountOf(m, file).Target
			return inner == point || point != "/" && estate.Below(file, point) && len(inner) < len(point)
		}
		isSevere := c.Fault != logtext.NoSpace || f.Severity == judge.Critical
		return f.Subject == m.Subject && slices.Contains(mountFaults[c.Fault].codes, f.Code) && isSevere && slices.ContainsFunc(paths, holds)
	})
}

// confirmsFinding reports whether a service on the path has met a fault that is still there.
func (s *selection) confirmsFinding(c candidate) bool {
	return c.Relation != diagnosis.Beside && !c.isChronic() && s.findingOf(c) != nil
}

func (s *selection) joinFinding(c candidate) *diagnosis.Join {
	f := s.findingOf(c)
	if f == nil {
		return nil
	}
	return &diagnosis.Join{
		Label:   "mount",
		InCause: true,
		Fact:    c.Writer.Machine.Who + ": " + f.Summary,
		Cause:   c.who() + " " + mountFaults[c.Fault].predicate + ": " + f.Summary,
		Next:    estate.ValueOr(f.Remedy, judge.Remedy{}).Advice,
	}
}

// joinReadOnlyMount finds a mount that is configured to be read-only, to which no check objects.
func joinReadOnlyMount(c candidate) *diagnosis.Join {
	if c.Fault != logtext.ReadOnly {
		return nil
	}
	join := func(point, owner string) *diagnosis.Join {
		point = show.ID(point)
		return &diagnosis.Join{
			Label: "mount",
			Fact:  point + " is read-only in the configuration of " + owner,
			Cause: c.who() + " writes to " + point + ", which is mounted read-only",
			Next:  "Make that mount writable, or have " + c.name() + " write elsewhere.",
		}
	}
	for _, file := range c.Paths {
		if m := c.containerMount(file); m.ReadOnly {
			return join(m.Destination, c.who())
		}
	}
	if m := c.Writer.Machine; m.Guest != nil && m.Guest.Config != nil {
		for _, disk := range m.Guest.Config.Current.Disks {
			point := path.Join("/", disk.MountPoint)
			holds := func(file string) bool { return disk.MountPoint != "" && estate.Below(file, point) }
			if estate.ValueOr(disk.ReadOnly, false) && slices.ContainsFunc(c.machinePaths(), holds) {
				return join(point, m.Who)
			}
		}
	}
	return nil
}

// joinSandbox finds a unit that cannot write to a root filesystem that the checks found writable.
func (s *selection) joinSandbox(c candidate) *diagnosis.Join {
	m := c.Writer.Machine
	isUnit := c.service().Kind == services.Systemd
	if c.Fault != logtext.ReadOnly || !isUnit || len(c.Paths) == 0 || mountOf(m, c.Paths[0]).Target != "/" || !s.Examined[m].Complete {
		return nil
	}
	return &diagnosis.Join{
		Label: "mount",
		Fact:  "no check found that filesystem read-only, so systemd probably sandboxes " + c.name(),
		Next:  "Check ProtectSystem, ProtectHome and ReadWritePaths in " + show.ID(c.service().Unit) + ".",
	}
}

// joinMount says where a file is, unless that is simply the root filesystem.
func joinMount(c candidate) *diagnosis.Join {
	m := c.Writer.Machine
	if _, isAboutFile := mountFaults[c.Fault]; !isAboutFile || len(c.machinePaths()) == 0 {
		return nil
	}
	if mount := c.containerMount(c.Paths[0]); mount.Source != "" {
		return &diagnosis.Join{Label: "mount", Fact: show.ID(mount.Destination) + " of " + c.name() + " is " + show.ID(mount.Source) + m.AsPlace()}
	}
	if mount := mountOf(m, c.machinePaths()[0]); mount.Type != "" {
		return &diagnosis.Join{Label: "mount", Fact: "that file is on the " + show.ID(mount.Type) + " mount " + show.ID(mount.Target) + m.AsPlace()}
	}
	return nil
}
