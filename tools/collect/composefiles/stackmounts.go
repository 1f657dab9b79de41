package composefiles

import (
	"slices"
	"strconv"

	"pvelens/allowlist"
	"pvelens/tools/collect/docker"
	"pvelens/tools/parse"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// MayStartAt reports whether a search may start at the mount point of a further disk. In a guest, that must wake no
// disk, unless the profile allows it. A Docker host does not tell which of its disks may sleep.
func MayStartAt(s *session.Session, p *docker.DockerPlace, mount string) bool {
	if mount == "/" || !allowlist.IsSteerable(mount) {
		return false
	}
	if p.Guest == nil {
		return true
	}
	mayWake := slices.Contains(s.Profile.SearchWake, strconv.Itoa(p.Guest.VMID))
	return mayWake || p.Guest.Config != nil && isOnRootStorage(p.Guest.Type, p.Guest.Config.Current, mount)
}

// isOnRootStorage reports whether a mount is on the same storage as the guest's system, so that reading
// it wakes no disk. A VM does not tell which of its disks that is, so all must be.
func isOnRootStorage(guestType string, config parse.GuestSettings, mount string) bool {
	disks := show.Only(config.Disks, func(d parse.GuestDisk) bool {
		if guestType == "lxc" {
			return d.Bus == "rootfs" || d.MountPoint == mount
		}
		return !slices.Contains([]string{"cdrom", "unused", "efidisk", "tpmstate"}, d.Bus)
	})
	if guestType == "lxc" && len(disks) != 2 || guestType != "lxc" && len(config.Devices) > 0 {
		return false
	}
	return len(disks) > 0 && !slices.ContainsFunc(disks, func(d parse.GuestDisk) bool { return d.Storage == "" || d.Storage != disks[0].Storage })
}
