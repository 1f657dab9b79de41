package workloads

import (
	"fmt"
	"io/fs"
	"maps"
	"math"
	"path"
	"slices"
	"strings"

	"pvelens/tools/model"
	"pvelens/tools/model/services"
	"pvelens/tools/parse"
	"pvelens/tools/parse/datapaths"
	"pvelens/tools/parse/procfs"
	"pvelens/tools/parse/workload"
)

// A Mount is a volume or bind mount of a container. Its source's type, mode and owner are absent
// if they are not known.
type Mount struct {
	Machine string `json:"machine,omitempty"` // only in a report of several

	Container   string `json:"container"`
	Source      string `json:"source"`
	Destination string `json:"destination"`
	ReadOnly    bool   `json:"read_only,omitempty"`
	Type        string `json:"type,omitempty"`
	Mode        string `json:"mode,omitempty"`
	// UID and GID are as the machine that runs the container sees them.
	UID *int64 `json:"uid,omitempty"`
	GID *int64 `json:"gid,omitempty"`
	// OwnerOnNode is UID:GID as the node of an LXC guest sees them, if that differs.
	OwnerOnNode string `json:"owner_on_node,omitempty"`
}

// Roots are the processes through whose root directories the sources of mounts are seen.
type Roots struct {
	Machine    int
	Containers map[string]int // by name
}

// RootsOf chooses the oldest process of each container, which is the least likely to end.
func RootsOf(init int, processes map[procfs.PID]procfs.Process, containers []model.Container) Roots {
	roots := Roots{Machine: init, Containers: map[string]int{}}
	pids := slices.Sorted(maps.Keys(processes))
	slices.SortStableFunc(pids, func(a, b procfs.PID) int { return processes[a].StartedAt.Compare(processes[b].StartedAt) })
	for _, pid := range pids {
		_, id, _ := services.CgroupOwner(processes[pid].Cgroup)
		if c := containerWithID(id, containers); c != nil && len(c.Mounts) > 0 && roots.Containers[c.Name] == 0 {
			roots.Containers[c.Name] = int(pid)
		}
	}
	return roots
}

// Mounts looks for each source on the machine, and then at its mount point in any container. lxc is
// the configuration of the LXC guest whose node has listed the files, or nil.
func Mounts(containers []model.Container, roots Roots, files map[workload.Location]workload.FileStatus, lxc *parse.GuestConfig) (mounts []Mount) {
	atMountPoint := map[string]workload.FileStatus{} // by source
	for _, c := range containers {
		for _, m := range c.Mounts {
			if m.Source == "" || m.Type == "tmpfs" {
				continue
			}
			mounts = append(mounts, Mount{Container: c.Name, Source: m.Source, Destination: m.Destination, ReadOnly: m.ReadOnly})
			if status, ok := statusAt(files, roots.Containers[c.Name], m.Destination); ok {
				atMountPoint[m.Source] = status
			}
		}
	}
	for i, m := range mounts {
		status, ok := statusAt(files, roots.Machine, m.Source)
		if !ok {
			status, ok = atMountPoint[m.Source]
		}
		if ok {
			mounts[i].setStatus(status, lxc)
		}
	}
	return mounts
}

func statusAt(files map[workload.Location]workload.FileStatus, pid int, file string) (workload.FileStatus, bool) {
	status, ok := files[workload.Location{PID: pid, Path: path.Clean(file)}]
	_, isDirectory := files[workload.Location{PID: pid, Path: "/var/run"}]
	if !ok && !isDirectory && strings.HasPrefix(file, "/var/run/") { // then it is the usual symlink
		return statusAt(files, pid, strings.TrimPrefix(file, "/var"))
	}
	return status, ok
}

func (m *Mount) setStatus(status workload.FileStatus, lxc *parse.GuestConfig) {
	m.Type, m.Mode = status.Type, status.Mode
	m.UID, m.GID = new(idInGuest(lxc, 'u', status.UID)), new(idInGuest(lxc, 'g', status.GID))
	if *m.UID != status.UID || *m.GID != status.GID {
		m.OwnerOnNode = fmt.Sprintf("%d:%d", status.UID, status.GID)
	}
}

var typeNames = map[fs.FileMode]string{0: "file", fs.ModeDir: "directory", fs.ModeSocket: "socket", fs.ModeNamedPipe: "pipe", fs.ModeDevice: "device"}

// SetStatusInGuest takes what the machine itself has shown of the source. lxc is its configuration, or nil.
func (m *Mount) SetStatusInGuest(status datapaths.Status, lxc *parse.GuestConfig) {
	m.Type, m.Mode, m.UID, m.GID = typeNames[status.Mode.Type()], status.Octal, &status.UID, &status.GID
	uid, hasUID := idOnNode(lxc, 'u', status.UID)
	gid, hasGID := idOnNode(lxc, 'g', status.GID)
	if hasUID && hasGID && (uid != status.UID || gid != status.GID) {
		m.OwnerOnNode = fmt.Sprintf("%d:%d", uid, gid)
	}
}

// nobody is how a guest sees each ID that is not mapped.
const nobody = 65534

func idInGuest(lxc *parse.GuestConfig, kind rune, onNode int64) int64 {
	for _, r := range idRanges(lxc, kind) {
		if onNode >= r.outside && onNode-r.outside < r.count {
			return r.inside + onNode - r.outside
		}
	}
	return nobody
}

func idOnNode(lxc *parse.GuestConfig, kind rune, inGuest int64) (id int64, isKnown bool) {
	for _, r := range idRanges(lxc, kind) {
		if inGuest != nobody && inGuest >= r.inside && inGuest-r.inside < r.count {
			return r.outside + inGuest - r.inside, true
		}
	}
	return 0, false
}

type idRange struct{ inside, outside, count int64 }

// idRanges returns how a guest's users (u) or groups (g) are mapped to those of its node.
func idRanges(lxc *parse.GuestConfig, kind rune) (ranges []idRange) {
	switch {
	case lxc == nil || !lxc.Current.Unprivileged && len(lxc.Current.IDMaps) == 0:
		return []idRange{{count: math.MaxInt64}}
	case len(lxc.Current.IDMaps) == 0:
		return []idRange{{outside: 100000, count: 65536}}
	}
	for _, line := range lxc.Current.IDMaps {
		var mapped rune
		var r idRange
		_, err := fmt.Sscanf(line, "%c %d %d %d", &mapped, &r.inside, &r.outside, &r.count)
		if err == nil && mapped == kind {
			ranges = append(ranges, r)
		}
	}
	return ranges
}
