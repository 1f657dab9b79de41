package parse

import (
	"slices"
	"strings"
	"testing"
)

func TestUnmountedAllowsForSymlinks(t *testing.T) {
	table := func(text string) (mounts []SystemMount) {
		for line := range strings.SplitSeq(text, ",") {
			if words := strings.Fields(line); len(words) > 0 {
				mounts = append(mounts, SystemMount{Target: words[0], Type: words[1], OnDemand: len(words) > 2})
			}
		}
		return mounts
	}
	for name, c := range map[string]struct{ fstab, mounts, want string }{
		"no table":             {"/nas nfs", "", ""},
		"a link":               {"/data/nas nfs", "/srv/data/nas nfs4", ""},
		"other spellings":      {"/a smb3, /b ntfs-3g, /c sshfs, /d ext3, /e auto", "/x/a cifs, /x/b fuseblk, /x/c fuse.sshfs, /x/d ext4, /x/e xfs", ""},
		"two links":            {"/nas nfs, /data/nas nfs", "/x/data/nas nfs4, /y/data/nas nfs4", ""},
		"beside a plain entry": {"/nas nfs, /data/nas nfs", "/data/nas nfs4, /srv/data/nas nfs4", ""},
		"on top of a disk":     {"/srv/nas ext4, /nas nfs", "/srv/nas ext4, /srv/nas nfs4", ""},
		"a spare entry":        {"/srv/nas nfs noauto, /nas nfs", "/srv/nas nfs4", ""},
		"part of a name":       {"/nas nfs", "/oldnas nfs4", "/nas nfs"},
		"another type":         {"/nas nfs", "/a/nas cifs, /b/nas ext4", "/nas nfs"},
		"another entry":        {"/nas nfs, /mnt/nas nfs", "/mnt/nas nfs4", "/nas nfs"},
		"another entry's link": {"/mnt/nas nfs, /nas nfs", "/var/mnt/nas nfs4", "/nas nfs"},
		"another automount":    {"/nas nfs, /mnt/nas nfs automount", "/mnt/nas autofs, /mnt/nas nfs4", "/nas nfs"},
	} {
		if got := (GuestSystem{Fstab: table(c.fstab), Mounts: table(c.mounts)}).Unmounted(); !slices.Equal(got, table(c.want)) {
			t.Errorf("%s: got %v, want %q", name, got, c.want)
		}
	}
}
