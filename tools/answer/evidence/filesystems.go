package evidence

import (
	"cmp"
	"path"
	"slices"
	"strings"

	"pvelens/tools/collect/locate"
	"pvelens/tools/diagnosis"
	"pvelens/tools/judge"
	"pvelens/tools/model"
	"pvelens/tools/model/services"
	"pvelens/tools/parse"
	"pvelens/tools/parse/logtext"
	"pvelens/tools/show"
)

// mountPredicates says what a program cannot do after each error about a file.
var mountPredicates = map[logtext.Fault]string{
	logtext.NoSpace:  "cannot write",
	logtext.ReadOnly: "cannot write",
	logtext.Denied:   "is denied access",
	logtext.NoFile:   "cannot find its files",
}

// containerMount returns the innermost mount of the writer's container that holds a file, or the zero value.
func (c candidate) containerMount(file string) (inner parse.ContainerMount) {
	if container := c.service().Container; container != nil && container.Told != nil {
		for _, m := range container.Told.Mounts {
			if model.Below(file, m.Destination) && len(m.Destination) > len(inner.Destination) {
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
		if model.Below(m.Target, "/var") {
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
	inner := services.Mount{Target: show.If(!model.BelowAny(file, []string{"/dev", "/proc", "/run", "/sys"}), "/")}
	for _, mount := range m.Mounts {
		if model.Below(file, mount.Target) && len(mount.Target) > len(inner.Target) {
			inner = mount
		}
	}
	return inner
}

// findingOf returns the finding about a filesystem that produces the line's error, or nil.
func (s *selection) findingOf(c candidate) *judge.Finding {
	m, paths := c.Writer.Machine, c.machinePaths()
	if len(paths) == 0 && c.Fault.IsOfWrite() && c.namedTmpfs() == "" {
		paths = c.usualDirectories()
	}
	return model.Find(s.Examined[m].Findings, func(f judge.Finding) bool {
		point := cmp.Or(f.Key, "/")
		holds := func(file string) bool {
			inner := mountOf(m, file).Target
			return inner == point || point != "/" && model.Below(file, point) && len(inner) < len(point)
		}
		isSevere := c.Fault != logtext.NoSpace || f.Severity == judge.Critical
		return f.Subject == m.Subject && slices.Contains(diagnosis.MountCodes[c.Fault], f.Code) && isSevere && slices.ContainsFunc(paths, holds)
	})
}

// confirmsFinding reports whether a service on the path has met a fault that is still there.
func (s *selection) confirmsFinding(c candidate) bool {
	return c.Relation != diagnosis.Beside && !c.isChronic() && s.findingOf(c) != nil
}

func (s *selection) matchMountFinding(c candidate) *diagnosis.Match {
	f := s.findingOf(c)
	if f == nil {
		return nil
	}
	found := c.match(diagnosis.MountRow, c.Writer.Machine.Who+": "+f.Summary)
	found.Fault = c.fault(
		c.who().Does(mountPredicates[c.Fault]+": "+f.Summary),
		model.ValueOr(f.Remedy, judge.Remedy{}).Advice,
	)
	found.InFault, found.Fault.Confirmed = true, s.confirmsFinding(c)
	return found
}

// matchReadOnlyMount finds a mount that is read-only, and to which no check objects.
func (s *selection) matchReadOnlyMount(c candidate) *diagnosis.Match {
	if c.Fault != logtext.ReadOnly {
		return nil
	}
	configured := func(point, owner string) *diagnosis.Match {
		point = show.ID(point)
		found := c.match(diagnosis.MountRow, point+" is read-only in the configuration of "+owner)
		found.Fault = c.fault(
			c.who().Does("writes to "+point+", which is mounted read-only"),
			"Make that mount writable, or have "+c.name()+" write elsewhere.",
		)
		found.Fault.Replaces = c.service().Container
		return found
	}
	for _, file := range c.Paths {
		if m := c.containerMount(file); m.ReadOnly {
			return configured(m.Destination, c.who().String())
		}
	}
	if m := c.Writer.Machine; m.Guest != nil && m.Guest.Config != nil {
		for _, disk := range m.Guest.Config.Current.Disks {
			point := path.Join("/", disk.MountPoint)
			holds := func(file string) bool { return disk.MountPoint != "" && model.Below(file, point) }
			if model.ValueOr(disk.ReadOnly, false) && slices.ContainsFunc(c.machinePaths(), holds) {
				return configured(point, m.Who)
			}
		}
	}
	return c.matchReadOnlyDisk()
}

// matchReadOnlyDisk goes by the mount table. A database often names its files without their directory.
func (c candidate) matchReadOnlyDisk() *diagnosis.Match {
	paths := c.machinePaths()
	if len(c.Paths) == 0 {
		paths = c.usualDirectories()
	}
	for _, file := range paths {
		if mount := mountOf(c.Writer.Machine, file); mount.ReadOnly {
			point := show.ID(mount.Target)
			found := c.match(diagnosis.MountRow, point+c.Writer.Machine.AsPlace()+" is mounted read-only")
			found.Fault = c.fault(
				c.who().Does("writes to "+point+", which is mounted read-only"),
				"Check the kernel log for disk errors, then mount "+point+" writable again.",
			)
			found.InFault = true
			return found
		}
	}
	return nil
}

// matchMount says where a file is, unless that is simply the root filesystem.
func (s *selection) matchMount(c candidate) *diagnosis.Match {
	m := c.Writer.Machine
	if _, isAboutFile := mountPredicates[c.Fault]; !isAboutFile || len(c.machinePaths()) == 0 {
		return nil
	}
	if mount := c.containerMount(c.Paths[0]); mount.Source != "" {
		return c.match(diagnosis.MountRow, show.ID(mount.Destination)+" of "+c.name()+" is "+show.ID(mount.Source)+m.AsPlace())
	}
	if mount := mountOf(m, c.machinePaths()[0]); mount.Type != "" {
		return c.match(diagnosis.MountRow, "that file is on the "+show.ID(mount.Type)+" mount "+show.ID(mount.Target)+m.AsPlace())
	}
	return nil
}
