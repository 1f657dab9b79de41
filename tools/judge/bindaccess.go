package judge

import (
	"fmt"
	"io/fs"
	"slices"

	"pvelens/tools/model"
	"pvelens/tools/model/impact"
	"pvelens/tools/parse"
	"pvelens/tools/show"
)

var containerDirectoriesSource = NewSource("lxc-foreign-directories", parse.ContainerDirectories)

func init() {
	registerCheck(Check{ID: "bind-mount-access", Title: "Permissions of bind mounts", Scope: ScopeGuest, Running: true}, checkBindAccess, Rule{
		Code:     "CT_BIND_MOUNT_DENIED",
		Severity: Warning,
		Path:     impact.Path{At: impact.Mounts, Effect: impact.Breaks},
		Why: "An unprivileged container's users have other IDs on the node, so the node's files appear as nobody:nogroup and " +
			"applications get \"Permission denied\".",
		Detection: "The owner and mode of a bind mount's top directory keep an unprivileged container or its application out. Missing write " +
			"access is a warning only if a download manager or backup server runs and can write to none of its mounts. It is " +
			"informational where an ACL, the file server or a subdirectory could still grant access.",
		Notes: "A directory is examined if its owner's ID is below 100000. The informational " +
			"finding is a lead when a service or Docker container in that guest fails.\n" +
			"The advice names the application's IDs on disk, following lxc.idmap and the " +
			"mount point's idmap option. The options of an lxc.mount.entry are not read, so " +
			"it is assumed to be writable, and no IDs are named if it appears to be mapped.\n" +
			"An LXC guest is skipped if one of its shares is stalled, and one with only NFS or " +
			"FUSE mounts needs a deep scan. Bind mounts more than four levels deep or inside " +
			"another mount are not examined, and an LXC guest with FUSE mounts of its own may " +
			"not be.",
		Remedy: &Remedy{
			Advice: "On the node, give the application's user or group access to the directory, after checking who else uses " +
				"it. By default their IDs there are 100000 higher than in the guest.",
		},
		Priority: priorityGuest,
		Keyed:    true,
	})
}

// enforcesModes is false for filesystems such as NFS and FUSE, whose server decides on access.
func (b boundDirectory) enforcesModes() bool {
	return b.hasOneOwner() || b.countsSubdirectories() || b.mount.Type == "btrfs"
}

// hasOneOwner reports whether mount options set the owner of all files.
func (b boundDirectory) hasOneOwner() bool {
	return b.mount.IsSMB() || b.mount.Type == "exfat" || b.mount.Type == "vfat"
}

// countsSubdirectories reports whether a directory without subdirectories has two links.
func (b boundDirectory) countsSubdirectories() bool {
	return slices.Contains([]string{"ext4", "xfs", "zfs"}, b.mount.Type)
}

// holdsData is false for a directory of the node's own system, such as its certificates.
func (b boundDirectory) holdsData() bool {
	return !model.BelowAny(b.source, []string{"/etc", "/var/log", "/var/cache"})
}

// A bindInspection compares the bind mounts of one container with its applications.
type bindInspection struct {
	t           *Target
	bound       []boundDirectory
	ids         containerIDs
	access      parse.NodeAccess
	directories parse.FileListing // only those that belong to a user of the node
	readers     []parse.AppProcess
	writers     []parse.AppProcess
}

func checkBindAccess(t *Target) []*Finding {
	in := bindInspection{t: t, bound: boundDirectoriesOf(t), ids: containerIDsOf(t.Guest.Config.Current)}
	switch {
	case len(in.bound) == 0:
		t.NotApplicable("the guest has no bind mount")
		return nil
	case in.ids.privileged:
		t.NotApplicable("a privileged container has the IDs of the node")
		return nil
	case !t.Deep && !slices.ContainsFunc(in.bound, boundDirectory.enforcesModes):
		// Querying a dead NFS server blocks, and its modes could only give a lead.
		t.NotApplicable("a server decides on access to the bind mounts")
		return nil
	}
	var ok bool
	if in.access, ok = nodeAccessSource.Read(t); !ok {
		return nil
	}
	in.writers = containerApps(t, parse.LibraryManager, parse.Downloader, parse.BackupProgram)
	in.readers = slices.Concat(containerApps(t, parse.MediaServer), in.writers)
	in.directories, _ = listInContainer(t, containerDirectoriesSource)

	var out []*Finding
	for _, b := range in.bound {
		dir, listed := in.directories[b.target]
		if !listed {
			continue
		}
		if in.ids.lockedOut(in.readers, toEnter, dir) {
			out = append(out, in.unreadable(b))
		} else if b.meantForWriting() && in.ids.lockedOut(in.writers, toCreateEntries, dir) {
			out = append(out, in.unwritable(b))
		}
	}
	return out
}

func (b boundDirectory) meantForWriting() bool { return !b.readOnly && b.holdsData() }

// certainlyDenied reports whether neither an ACL nor a file server could grant the access.
func (in bindInspection) certainlyDenied(b boundDirectory, users []parse.AppProcess, need fs.FileMode) bool {
	dir, listed := in.directories[b.target]
	dir.HasACL = !b.hasOneOwner() && !slices.Contains(in.access.WithoutACLs, b.mount.Target)
	enforced := b.enforcesModes() && !slices.Contains(in.access.ServerDecides, b.mount.Target)
	return listed && enforced && in.ids.lockedOut(users, need, dir)
}

func (in bindInspection) mayRead(b boundDirectory) bool {
	return !in.certainlyDenied(b, in.readers, toEnter)
}

func (in bindInspection) mayWrite(b boundDirectory) bool {
	if !b.meantForWriting() {
		return false
	}
	dir := in.directories[b.target]
	owner, mapped := in.ids.users.inside(dir.UID)
	// A top directory is often left to root, with writable directories below it.
	leftToRoot := dir.UID == 0 || mapped && owner == 0
	uniform := b.hasOneOwner() || b.countsSubdirectories() && dir.Links == 2
	return leftToRoot && !uniform || !in.certainlyDenied(b, in.writers, toCreateEntries)
}

func (in bindInspection) hasDataVolume() bool { return len(in.t.Guest.ContainerVolumes()) > 1 }

func (in bindInspection) unreadable(b boundDirectory) *Finding {
	f := in.denied(b, in.readers, "read")
	if in.certainlyDenied(b, nil, toEnter) {
		return f
	}
	private := in.directories[b.target].Mode == 0o700 // such as one user's backup directory
	if private || in.hasDataVolume() || slices.ContainsFunc(in.bound, in.mayRead) {
		f.asInformation("An ACL or the file server may still grant access, or it may be meant for another user.")
	}
	return f
}

func (in bindInspection) unwritable(b boundDirectory) *Finding {
	f := in.denied(b, in.writers, "write to")
	// Unlike a library manager, a downloader need not write where a media server reads.
	forMediaServer := len(containerApps(in.t, parse.MediaServer)) > 0 && len(containerApps(in.t, parse.LibraryManager)) == 0
	if len(in.writers) == 0 || forMediaServer || in.hasDataVolume() || slices.ContainsFunc(in.bound, in.mayWrite) {
		f.asInformation("That is fine if the guest only reads it, or has access through a subdirectory or ACL.")
	}
	return f
}

func (in bindInspection) denied(b boundDirectory, users []parse.AppProcess, verb string) *Finding {
	dir := in.directories[b.target]
	summary := in.ids.denial(users, verb+" the bind mount "+show.ID(b.target), dir)
	f := in.t.Judge.Find("CT_BIND_MOUNT_DENIED", "", in.t.Subject, summary, fact("source", b.source)).keyed(b.target)
	if b.idMap != "" && dir.UID == overflowID {
		f.detail("The mount has its own ID map, which shows any owner that it does not cover as 65534.")
	}
	if advice := in.accessAdvice(b, users); advice != "" {
		f.remedy(Remedy{Advice: advice})
	}
	return f
}

// accessAdvice returns "" where it has nothing to add to the rule's remedy.
func (in bindInspection) accessAdvice(b boundDirectory, users []parse.AppProcess) string {
	var uid, gid int64
	known := false
	mayBeMapped := b.raw && in.directories[b.target].UID == overflowID
	if len(users) > 0 && !mayBeMapped {
		uid, gid, known = b.idMap.ownerOnDisk(in.ids, users[0])
	}
	var ids string // how to find the application's IDs on disk, where the default does not apply
	switch {
	case b.idMap == "passthrough":
		ids = "the same as in the guest"
	case b.idMap != "":
		ids = "those that the mount point's idmap option gives them"
	case mayBeMapped:
		ids = "those of the guest's ID map, or of any idmap option in its lxc.mount.entry"
	case len(in.t.Guest.Config.Current.IDMaps) > 0:
		ids = "those that the guest's lxc.idmap lines give them"
	}
	where := "On the node"
	if b.mount.Address != "" {
		where = "On the file server"
	}
	remount := func(options string) string {
		return "Mount " + show.ID(b.mount.Target) + " on the node with " + options + ", then restart the guest."
	}
	grant := func(who string) string {
		return where + ", give " + who + " access to the directory behind " + show.ID(b.source) + ", with chown or an ACL. Check first who else uses it."
	}
	switch {
	case b.hasOneOwner() && known:
		return remount(fmt.Sprintf("uid=%d,gid=%d", uid, gid))
	case b.hasOneOwner() && ids == "":
		return remount("uid= and gid= set to the application's IDs plus 100000")
	case b.hasOneOwner():
		return remount("uid= and gid= set to the application's IDs") + " Its IDs there are " + ids + "."
	case known:
		return grant(fmt.Sprintf("user %d or group %d", uid, gid))
	case ids != "":
		return grant("the application's user or group") + " Their IDs there are " + ids + "."
	}
	return ""
}
