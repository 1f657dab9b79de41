package composefiles

import (
	"maps"
	"slices"
	"strconv"
	"strings"

	"pvelens/allowlist"
	"pvelens/tools/collect/docker"
	"pvelens/tools/parse"
	"pvelens/tools/parse/stackfiles"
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
	mayWake := slices.ContainsFunc(s.Profile.SearchWake, func(entry string) bool {
		return entry == strconv.Itoa(p.Guest.VMID) || strings.EqualFold(entry, p.Guest.Name)
	})
	return mayWake || p.Guest.Config != nil && isOnRootStorage(p.Guest.Type, p.Guest.Config.Current, mount)
}

// SparedDisks returns the mount points at which only search_wake would let a search start.
func SparedDisks(s *session.Session, p *docker.DockerPlace, found stackfiles.Search) []string {
	return show.Only(slices.Sorted(maps.Keys(found.Mounts)), func(mount string) bool {
		return found.DiskOf(mount) == mount && allowlist.IsSteerable(mount) && !MayStartAt(s, p, mount)
	})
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
