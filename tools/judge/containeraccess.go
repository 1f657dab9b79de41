package judge

import (
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"strconv"

	"pvelens/tools/parse"
	"pvelens/tools/show"
)

var (
	nodeAccessSource    = NewSource("node-access", parse.ReadNodeAccess)
	containerPIDsSource = NewSource("lxc-services", parse.ReadContainerPIDs)
)

// Permission bits that a use of a file needs.
const (
	toRead          fs.FileMode = 0o4
	toReadAndWrite  fs.FileMode = 0o6
	toEnter         fs.FileMode = 0o1
	toCreateEntries fs.FileMode = 0o3
)

type idRange struct{ inside, onNode, count int64 }

// An idMapping translates the user or group IDs of a container.
type idMapping []idRange

func (m idMapping) inside(onNode int64) (id int64, mapped bool) {
	for _, r := range m {
		if onNode >= r.onNode && onNode-r.onNode < r.count {
			return r.inside + onNode - r.onNode, true
		}
	}
	return 0, false
}

// containerIDs decides what the users of a container may do with a file.
type containerIDs struct {
	users, groups idMapping
	privileged    bool
}

func containerIDsOf(settings parse.GuestSettings) containerIDs {
	if len(settings.IDMaps) == 0 {
		all := idMapping{{0, 0, 1 << 32}}
		if settings.Unprivileged {
			all = idMapping{{0, 100000, 65536}}
		}
		return containerIDs{users: all, groups: all, privileged: !settings.Unprivileged}
	}
	var ids containerIDs
	for _, line := range settings.IDMaps {
		var kind rune
		var r idRange
		if _, err := fmt.Sscanf(line, "%c %d %d %d", &kind, &r.inside, &r.onNode, &r.count); err != nil {
			continue
		}
		if kind == 'u' {
			ids.users = append(ids.users, r)
		} else {
			ids.groups = append(ids.groups, r)
		}
	}
	return ids
}

// anyoneMay reports whether some user of the container could have the access.
func (c containerIDs) anyoneMay(access fs.FileMode, file parse.FileStatus) bool {
	_, ownerMapped := c.users.inside(file.UID)
	_, groupMapped := c.groups.inside(file.GID)
	asGroup := (groupMapped || file.HasACL) && file.Mode>>3&access == access
	return ownerMapped || asGroup || file.Mode&access == access
}

// processMay reports whether a process has the access. An ACL is assumed to grant all that it
// can: the group bits are its mask.
func (c containerIDs) processMay(p parse.AppProcess, access fs.FileMode, file parse.FileStatus) bool {
	_, ownerMapped := c.users.inside(file.UID)
	_, groupMapped := c.groups.inside(file.GID)
	uid, _ := c.users.inside(p.UID)
	asGroup := file.Mode>>3&access == access
	switch {
	case uid == 0 && ownerMapped && groupMapped:
		return true
	case p.UID == file.UID:
		return file.Mode>>6&access == access
	case slices.Contains(p.Groups, file.GID):
		return asGroup
	}
	return file.HasACL && asGroup || file.Mode&access == access
}

// lockedOut reports whether none of the processes has the access or, without processes, whether
// no user of the container can have it.
func (c containerIDs) lockedOut(processes []parse.AppProcess, access fs.FileMode, file parse.FileStatus) bool {
	if len(processes) == 0 {
		return !c.anyoneMay(access, file)
	}
	return !slices.ContainsFunc(processes, func(p parse.AppProcess) bool { return c.processMay(p, access, file) })
}

// denial says who cannot do something with a file, and why.
func (c containerIDs) denial(processes []parse.AppProcess, action string, file parse.FileStatus) string {
	who := ""
	if len(processes) > 0 {
		uid, _ := c.users.inside(processes[0].UID)
		who = fmt.Sprintf("%s (user %d) has ", show.ID(processes[0].Name), uid)
	}
	uid, ownerMapped := c.users.inside(file.UID)
	gid, groupMapped := c.groups.inside(file.GID)
	owner := fmt.Sprintf("%d:%d on the node", file.UID, file.GID)
	switch {
	case ownerMapped && groupMapped:
		owner = fmt.Sprintf("%d:%d", uid, gid)
	case !ownerMapped && !groupMapped:
		owner += ", which the unprivileged container does not map"
	}
	return fmt.Sprintf("%sno permission to %s: it has mode %03o and belongs to %s", who, action, uint32(file.Mode), owner)
}

// backupUser is Debian's user "backup", as which Proxmox Backup Server writes to its datastores.
const backupUser = 34

// containerApps returns the processes in the target container that have one of the roles.
func containerApps(t *Target, roles ...parse.AppRole) []parse.AppProcess {
	pids := containerPIDsSource.Get(t)
	ids := containerIDsOf(t.Guest.Config.Current)
	return show.Only(nodeAccessSource.Get(t).Processes, func(p parse.AppProcess) bool {
		// The backup client has the same truncated name, and only reads.
		if uid, _ := ids.users.inside(p.UID); p.Role == parse.BackupProgram && uid != backupUser {
			return false
		}
		return pids.VMID[p.PID] == t.Guest.Row.VMID && slices.Contains(roles, p.Role)
	})
}

// listInContainer reads a source that runs find on the target container's files.
func listInContainer(t *Target, source *Source[parse.FileListing]) (parse.FileListing, bool) {
	// find reads the mode of each mount point that it passes, which blocks on a dead server.
	if slices.ContainsFunc(boundDirectoriesOf(t), func(b boundDirectory) bool { return b.stalled(t) }) {
		t.NotInspected("a bind mount is on a share that is not responding")
		return nil, false
	}
	args, ok := containerArguments(t)
	if !ok {
		return nil, false
	}
	files, err := source.Try(t, args...)
	// The kernel denies even the node's root the mode of a FUSE mount that a container has made.
	if err != nil && parse.IsOn(t.Guest.Config.Current.Features, "fuse") {
		t.NotInspected("the node cannot list the files of an LXC guest with FUSE mounts")
		return nil, false
	}
	t.Miss(err)
	return files, err == nil
}

// containerArguments returns the target container's init PID and VMID, as sources take them.
func containerArguments(t *Target) ([]string, bool) {
	pids, ok := containerPIDsSource.Read(t)
	if !ok {
		return nil, false
	}
	pid := pids.Init[t.Guest.Row.VMID]
	if pid == "" {
		t.Miss(errors.New("the guest's init process is not visible from the node"))
		return nil, false
	}
	return []string{pid, strconv.Itoa(t.Guest.Row.VMID)}, true
}
