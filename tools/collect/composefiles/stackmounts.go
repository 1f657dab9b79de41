package composefiles

import (
	"slices"
	"strings"

	"pvelens/allowlist"
	"pvelens/tools/collect/docker"
	"pvelens/tools/collect/guestos"
	"pvelens/tools/concurrent"
	"pvelens/tools/parse"
	"pvelens/tools/parse/stackfiles"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// withStackMounts extends a search to the further filesystems of a guest that hold a known stack. Through
// a guest agent, that would cost a round of its own.
func withStackMounts(s *session.Session, p *docker.DockerPlace, search stackfiles.Search, limit searchLimit) stackfiles.Search {
	return withMounts(s, p, search, limit, func() []string { return knownComposeFiles(s, p) })
}

// withMounts extends it to those that hold one of some paths.
func withMounts(s *session.Session, p *docker.DockerPlace, search stackfiles.Search, limit searchLimit, paths func() []string) stackfiles.Search {
	const mostMounts = 3
	if len(search.LocalMounts) == 0 || p.Guest == nil || p.Guest.Config == nil || p.Fallback != nil || p.IsReadAsVM() && p.Guest.Route() == nil {
		return search
	}
	files := paths()
	mounts := show.Only(search.LocalMounts, func(mount string) bool {
		holds := func(file string) bool { return strings.HasPrefix(file, mount+"/") }
		return slices.ContainsFunc(files, holds) && StartAt(p.Guest.Type, p.Guest.Config.Current, mount) != nil
	})
	mounts = mounts[:min(len(mounts), mostMounts)]
	found := concurrent.Each(mounts, func(mount string) stackfiles.Search {
		out, err := guestos.RunOnce(s, p.ReadAs(), "compose-mount", append([]string{limit.String()}, mountValues(mount)...))
		if err != nil {
			return stackfiles.Search{IsCut: !session.IsUnrecorded(err)}
		}
		return stackfiles.ParseSearch(out.Exit, out.Stdout, out.Stderr)
	})
	for i, mount := range mounts {
		search = search.With(mount, found[i])
	}
	return search
}

func knownComposeFiles(s *session.Session, p *docker.DockerPlace) (files []string) {
	for _, c := range p.Listed {
		if c.Compose != nil {
			files = append(files, c.Compose.ConfigFiles...)
		}
	}
	for _, stack := range docker.LoadSeenStacks(s, p) {
		files = append(files, stack.Files...)
	}
	return files
}

// StartAt returns the parameters with which a search starts at a guest's mount point, or nil if it cannot or
// could wake a disk.
func StartAt(guestType string, config parse.GuestSettings, mount string) []string {
	if !isOnRootStorage(guestType, config, mount) {
		return nil
	}
	return mountValues(mount)
}

// mountValues returns nil for a mount point at which the command cannot start.
func mountValues(mount string) []string {
	values := []string{mount[1:], "none", "none"}
	if parent, name, isNested := strings.Cut(mount[1:], "/"); isNested {
		values = []string{"none", parent, name}
	}
	const anyVMID = "100"
	form := allowlist.ByID("lxc-compose-mount")
	if _, err := allowlist.Check(form.Role, form.Words(append([]string{anyVMID, longSearch.String()}, values...)...)...); err != nil {
		return nil
	}
	return values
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
