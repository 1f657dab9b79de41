package parse

import (
	"cmp"
	"net/netip"
	"path"
	"regexp"
	"slices"
	"strings"
)

// A SystemMount is one line of a guest's mount table or fstab. Its source and most of its
// options can hold credentials and never leave the node.
type SystemMount struct {
	Target   string
	Type     string
	ReadOnly bool
	Server   netip.Addr // of a mounted network share
	OnDemand bool       // noauto or x-systemd.automount
}

// IsShare reports whether the filesystem is served by another machine.
func (m SystemMount) IsShare() bool { return slices.Contains(remoteTypes, m.Type) }

// An OSRelease identifies a Linux distribution the way os-release does: debian, 12.
type OSRelease struct{ ID, Version string }

// A GuestSystem is what a guest's own files say about it.
type GuestSystem struct {
	Mounts []SystemMount // nil if the mount table was not read
	// AllMounts has the target and type of a container's mounts of every type, also of single files.
	AllMounts []SystemMount
	Fstab     []SystemMount
	// Links are read only if an entry of Fstab seems not to be mounted.
	Links Symlinks
	OS    OSRelease
}

// GuestSystems is the output of one of lxc-mount-tables, lxc-system-files, lxc-os-release,
// qemu-system-files, and node-fstab with its variants.
type GuestSystems struct {
	ByInit map[string]GuestSystem // by the host PID of a container's init; "" for a VM
	Frozen map[int]bool           // containers whose cgroup is frozen, by VMID
}

var (
	guestFileLine = regexp.MustCompile(`^(?:/proc/(\d{1,7})(?:/root)?)?(/[a-z/_-]+):(\d+):(.+)$`)
	frozenLine    = regexp.MustCompile(`^/sys/fs/cgroup/lxc/(?:(\d{1,9})/|.*)cgroup\.events:\d+:frozen 1$`)
)

// ReadGuestSystems parses the fragments that grep -no extracts from guests' files.
// Fragments with the same line number belong together:
//
//	/proc/4180/mounts:21: /mnt/data nfs4 rw
//	/proc/4180/mounts:21:,addr=10.0.0.5
//	/proc/4180/root/etc/debian_version:1:12.7
//	/sys/fs/cgroup/lxc/101/cgroup.events:2:frozen 1
func ReadGuestSystems(out []byte) (GuestSystems, []Note, error) {
	all := GuestSystems{ByInit: map[string]GuestSystem{}, Frozen: map[int]bool{}}
	guests := map[string]guestFiles{}
	allMounts := map[string][]SystemMount{}
	notes, err := checkLines("guest system files", "PATH:LINE:TEXT", out, func(line string) bool {
		if m := frozenLine.FindStringSubmatch(line); m != nil {
			if vmid := parseInt(m[1]); vmid != nil {
				all.Frozen[int(*vmid)] = true
			}
			return true
		}
		m := guestFileLine.FindStringSubmatch(line)
		if m == nil {
			return false
		}
		pid, file, number, text := m[1], m[2], m[3], m[4]
		if guests[pid] == nil {
			guests[pid] = guestFiles{}
		}
		fields := strings.Split(text, " ")
		if file == "/mounts" && len(fields) > 2 {
			allMounts[pid] = append(allMounts[pid], SystemMount{Target: unescapeOctal(fields[1]), Type: fields[2]})
			if len(fields) == 3 { // without a mode, it is neither a disk nor a share
				return true
			}
		}
		guests[pid].add(file, number, text)
		return true
	})
	for pid, files := range guests {
		all.ByInit[pid] = GuestSystem{
			Mounts:    append(files.mounts("/mounts"), files.mounts("/proc/mounts")...),
			AllMounts: allMounts[pid],
			Fstab:     files.mounts("/etc/fstab"),
			OS:        files.release(),
		}
	}
	return all, notes, err
}

// Automounts returns where something is mounted on demand, or nil if the mount table was not read.
func (g GuestSystem) Automounts() []string {
	if !slices.ContainsFunc(g.Mounts, func(m SystemMount) bool { return m.Target == "/" }) {
		return nil
	}
	found := []string{}
	for _, m := range g.Mounts {
		if m.Type == "autofs" && !strings.HasPrefix(m.Target, "/proc/") {
			found = append(found, m.Target)
		}
	}
	return found
}

// guestFiles holds the matched lines of one guest's files, by path.
type guestFiles map[string][]matchedLine

type matchedLine struct {
	number    string
	fragments []string
}

func (g guestFiles) add(file, number, text string) {
	matched := g[file]
	if len(matched) == 0 || matched[len(matched)-1].number != number {
		matched = append(matched, matchedLine{number: number})
	}
	last := &matched[len(matched)-1]
	last.fragments = append(last.fragments, strings.TrimSpace(text))
	g[file] = matched
}

func (g guestFiles) mounts(file string) []SystemMount {
	var out []SystemMount
	for _, line := range g[file] {
		if m := systemMount(line.fragments); m.Target != "" {
			out = append(out, m)
		}
	}
	return out
}

// systemMount joins the fragments of one line. A comment gives the zero value.
func systemMount(fragments []string) SystemMount {
	var m SystemMount
	for _, text := range fragments {
		fields := strings.Fields(text)
		switch {
		case text == "#":
			return SystemMount{}
		case text == "noauto", text == "x-systemd.automount":
			m.OnDemand = true
		case text == ",ro", text == "emergency_ro":
			m.ReadOnly = true
		case strings.HasPrefix(text, ",addr="):
			m.Server, _ = netip.ParseAddr(strings.TrimPrefix(text, ",addr="))
		case len(fields) >= 2 && path.IsAbs(fields[0]) && m.Target == "":
			m.Target = path.Clean(unescapeOctal(fields[0]))
			m.Type = fields[1]
			m.ReadOnly = slices.Contains(fields[2:], "ro")
		}
	}
	return m
}

// value returns the rest of a file's first line that begins with prefix.
func (g guestFiles) value(file, prefix string) string {
	for _, line := range g[file] {
		if rest, ok := strings.CutPrefix(line.fragments[0], prefix); ok {
			return strings.ToLower(strings.Trim(rest, `"`))
		}
	}
	return ""
}

// release prefers os-release. That file is usually a symlink, which is not followed from
// the host, so a container is identified by its distribution's own file.
func (g guestFiles) release() OSRelease {
	release := func(id, version string) OSRelease {
		if id == "" || version == "" {
			return OSRelease{}
		}
		return OSRelease{ID: id, Version: version}
	}
	osRelease := func(file string) OSRelease { return release(g.value(file, "ID="), g.value(file, "VERSION_ID=")) }
	own := cmp.Or(osRelease("/etc/os-release"), osRelease("/usr/lib/os-release"))
	// Debian's own VERSION_ID is a whole number. Puppy Linux keeps the ID but counts its own versions.
	if own.ID == "debian" && strings.Contains(own.Version, ".") {
		return OSRelease{}
	}
	return cmp.Or(
		own,
		release(g.value("/etc/lsb-release", "DISTRIB_ID="), g.value("/etc/lsb-release", "DISTRIB_RELEASE=")),
		release("alpine", g.value("/etc/alpine-release", "")),
		release("debian", g.value("/etc/debian_version", "")),
	)
}
