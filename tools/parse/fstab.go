package parse

import (
	"slices"
	"strings"
)

// Unmounted returns the entries of fstab that the mount table lacks, if that table was read.
//
// The kernel resolves symlinks, so /data/nas can appear as /srv/data/nas. Sources are not read, and
// not every link is. A mount with the same ending therefore counts, unless another entry accounts for it.
func (s GuestSystem) Unmounted() (entries []SystemMount) {
	if s.Mounts == nil {
		return nil
	}
	written := s.Fstab
	s.Fstab = slices.Clone(written)
	for i, entry := range written {
		s.Fstab[i].Target = s.Links.Resolve(entry.Target)
	}
	owners := s.mountOwners()
	for i, entry := range s.Fstab {
		mayBeOwn := func(m SystemMount) bool { return len(owners[m.Target]) <= len(entry.Target) }
		if !slices.ContainsFunc(s.candidates(entry), mayBeOwn) {
			entries = append(entries, written[i])
		}
	}
	return entries
}

// mountOwners maps a mount point to the longest path in fstab that can be mounted nowhere else.
// An entry with noauto need not be mounted, and so accounts for nothing.
func (s GuestSystem) mountOwners() map[string]string {
	owners := map[string]string{}
	for _, entry := range s.Fstab {
		mounts := s.candidates(entry)
		for _, m := range mounts {
			isOwn := len(mounts) == 1 && !entry.OnDemand || m.Type == "autofs" && m.Target == entry.Target
			if isOwn && len(entry.Target) > len(owners[m.Target]) {
				owners[m.Target] = entry.Target
			}
		}
	}
	return owners
}

// candidates returns the mounts at an entry's path, or else those to which a symlink may lead.
func (s GuestSystem) candidates(entry SystemMount) []SystemMount {
	var exact, linked []SystemMount
	for _, m := range s.Mounts {
		if m.Target == entry.Target {
			exact = append(exact, m)
		} else if strings.HasSuffix(m.Target, entry.Target) && mayMountAs(entry.Type, m.Type) {
			linked = append(linked, m)
		}
	}
	if exact != nil {
		return exact
	}
	return linked
}

func mayMountAs(configured, mounted string) bool {
	isAnyType := slices.Contains([]string{"auto", "autofs", "none", "bind"}, configured)
	return isAnyType || mounted == "autofs" || filesystemFamily(configured) == filesystemFamily(mounted)
}

// filesystemFamily gives one name to types that fstab and the kernel can spell differently.
func filesystemFamily(name string) string {
	name, _, _ = strings.Cut(name, ".")
	switch name = strings.TrimRight(name, "234"); name {
	case "smb", "smbfs":
		return "cifs"
	case "fuseblk", "ntfs", "ntfs-3g", "exfat", "glusterfs", "davfs", "sshfs", "s3fs", "rclone", "mergerfs":
		return "fuse"
	}
	return name
}
