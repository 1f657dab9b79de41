package judge

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strings"
	"time"

	"pvelens/tools/model"
	"pvelens/tools/parse"
	"pvelens/tools/parse/blockdevices"
	"pvelens/tools/parse/datapaths"
	"pvelens/tools/show"
)

// A GuestFiles is what is known of the guest around its containers. Mounts is
// nil where the guest's mount table was not read. Backup is nil where no backup was
// looked for; Findings are about it.
type GuestFiles struct {
	Host     bool // a docker host that is no guest, as far as is known
	Kind     string
	Config   *parse.GuestConfig
	Mounts   []parse.GuestMount
	Tables   blockdevices.Tables
	Backup   *model.GuestBackup
	Findings []*Finding
	Defaults *parse.VzdumpDefaults // of its node; nil where they were not read
	// Excludes are needed only if [GuestFiles.ObeysPxarExcludes].
	Excludes model.PxarExcludes
	// Unmounted are the filesystems that the guest should have, and is not seen to have.
	Unmounted []parse.SystemMount
	// IsFstabUnread is set if a failure may have left Unmounted incomplete.
	IsFstabUnread bool
	// Paths are needed only if there are [GuestFiles.PathsToSearch].
	Paths datapaths.Search

	guest model.Guest
	kept  *model.Backups
	// traced are a running container's mounts of the one path that is being judged.
	traced []blockdevices.Mount
}

// Judge fills in what is known of the guest's backups.
func (g *GuestFiles) Judge(r BackupReport, guest model.Guest) {
	if g.Backup, g.Findings = r.Of(guest.VMID); g.Backup != nil {
		g.guest, g.kept, g.Defaults = guest, r.Kept, r.Kept.Sites[guest.Node].Defaults
	}
}

// ObeysPxarExcludes reports whether the newest backup is one of a container to Proxmox Backup Server.
func (g GuestFiles) ObeysPxarExcludes() bool {
	if g.Kind != "lxc" || g.Backup == nil {
		return false
	}
	storage := g.kept.Storage(g.Backup.NewestStorage)
	return storage != nil && storage.Type == "pbs"
}

// BackupOf judges one mount of a container; inUse says that a container which
// has it runs, made when the oldest of them was made. It says yes only if the path lies
// on a part of the guest that backups contain, and an archive of the guest is there.
func BackupOf(m parse.ContainerMount, inUse bool, made *time.Time, g GuestFiles) model.MountBackup {
	b, ok := model.WithoutGuest(m)
	switch {
	case ok:
		return b
	case g.Host:
		b.InBackup = model.BackupUnknown
		b.Reason = "this Docker host is not a known Proxmox guest, so its backups cannot be checked"
	case g.Config == nil:
		b.InBackup, b.Reason = model.BackupUnknown, "the guest's configuration could not be read"
	default:
		b.InBackup, b.Reason = g.judgeMount(&b, m, inUse, made)
	}
	return b
}

// backupOfAll says yes only if it holds for each running container, since a symlink may have changed between their starts.
func (g GuestFiles) backupOfAll(m parse.ContainerMount, inUse bool, made *time.Time, traces [][]blockdevices.Mount) (b model.MountBackup) {
	if traces == nil {
		return BackupOf(m, inUse, made, g)
	}
	for _, traced := range traces {
		g.traced = traced
		b = BackupOf(m, inUse, made, g)
		if b.InBackup != model.BackupYes {
			break
		}
	}
	return b
}

func (g GuestFiles) judgeMount(b *model.MountBackup, m parse.ContainerMount, inUse bool, made *time.Time) (verdict, reason string) {
	where := g.locate(m, inUse)
	if g.Kind == "lxc" {
		verdict, reason = g.onContainer(b, where)
	} else {
		verdict, reason = g.onVM(b, where.mounts)
	}
	if where.needsSearch && (verdict != model.BackupNo || b.Cause == model.ExcludedByPattern) {
		b.NeedsSearch = true
	}
	hasNoBackup := g.Backup != nil && g.Backup.Newest == nil && g.Backup.Verdict == model.BackupNever
	if verdict == model.BackupNo || verdict != "" && !hasNoBackup {
		return verdict, reason
	}
	return g.archived(b, where.path, func() string {
		isOld := made != nil && !made.After(*g.Backup.Newest)
		if !isOld && !g.Paths.Existed(model.CleanPath(m.Source), *g.Backup.Newest) {
			b.NeedsSearch = true
			return "the newest backup is " + show.Long(*g.Backup.NewestAgeS) +
				" old, and the containers that use it were created later, so the data may be newer"
		}
		if g.Kind == "lxc" {
			return g.unmountedNear(where.path)
		}
		return cmp.Or(g.untraced(b, where), g.unmountedNear(cmp.Or(where.path, m.Source)))
	})
}

// PathsToSearch returns the paths whose symlinks or age could change a verdict about a group of containers. Only
// root's Docker may name one that steers the search.
func (g GuestFiles) PathsToSearch(containers []model.Container) (paths []string) {
	if g.Backup == nil || g.Backup.Newest == nil || len(g.ownTable()) == 0 {
		return nil
	}
	maySteer := len(show.Only(containers, model.Container.IsOfRootDocker)) == len(containers)
	for _, m := range MountsOf(containers, g) {
		source := model.CleanPath(m.Source)
		if !m.NeedsSearch || !maySteer && !datapaths.IsFixed(source) {
			continue
		}
		paths = append(paths, source)
		if m.Type == "volume" {
			paths = append(paths, optionsFile(source))
		}
	}
	return paths
}

// onContainer finds the part of an LXC guest that a mount lies on. The verdict is
// left open where backups contain that part.
func (g GuestFiles) onContainer(b *model.MountBackup, where dataLocation) (verdict, reason string) {
	if where.path == "" {
		return onForeignFilesystem(b, where.mounts[0])
	}
	all := g.parts()
	p, problem := model.PartOf(where.path, all)
	if problem != "" {
		return model.BackupUnknown, problem
	}
	if g.isCovered(where) {
		return model.BackupUnknown, show.ID(show.Clean(p.Target)) + " was mounted after the container had started, and hides its data"
	}
	b.GuestVolume, b.GuestSource = show.Clean(p.Key), show.Clean(p.Source)
	b.GuestTarget = show.Clean(p.Target)
	if p.Cause == model.ExcludedHostPath && g.kept != nil && g.kept.OnShare(g.guest.Node, p.Source) {
		b.Cause = model.ExcludedShare
		return model.BackupNo, b.GuestVolume + " is a bind mount of a network share, which vzdump skips"
	}
	if p.Cause != 0 {
		b.Cause = p.Cause
		return model.BackupNo, cmp.Or(b.GuestVolume, show.ID(p.Target)) + " is " + p.Excluded
	}
	if g.Backup != nil && slices.Contains(g.Backup.PendingVolumes, b.GuestVolume) {
		b.Cause = model.ExcludedUntilNextRun
		return model.BackupNo, b.GuestVolume + " is not in the newest backup; the next one will include it"
	}
	verdict, reason = g.leftOut(b, where.path)
	if verdict == model.BackupNo {
		second := g.secondPath(where.path, p, all)
		if second == "" {
			return verdict, reason
		}
		return model.BackupUnknown, reason + ", but a backup in suspend mode has it at " + show.ID(second)
	}
	nested := g.nestedInContainer(where, all)
	switch {
	case len(g.Mounts) == 0:
		return model.BackupUnknown, "the guest's mount table could not be read, so the data may be on NFS or a bind mount"
	case nested != "":
		return model.BackupUnknown, "another filesystem is mounted at " + nested + " and may not be backed up"
	case where.doubt != "":
		return model.BackupUnknown, where.doubt
	}
	return "", ""
}

// secondPath returns where a bind mount on the same disk shows an excluded path again, or "". In suspend mode, vzdump
// copies the running guest's tree, and so passes such a mount.
func (g GuestFiles) secondPath(name string, disk model.GuestPart, all []model.GuestPart) string {
	for _, bind := range all {
		above := model.MountAt(path.Dir(bind.Target), g.Mounts)
		if !bind.Inside || bind.Key != disk.Key || above == nil || above.Device != disk.Device {
			continue
		}
		origin := model.PathOnDisk(bind.Target, g.Mounts, all)
		if origin == "" || !model.Below(name, origin) {
			continue
		}
		second := path.Join(bind.Target, strings.TrimPrefix(name, origin))
		verdict, _ := g.leftOut(&model.MountBackup{}, second)
		if verdict != model.BackupNo {
			return second
		}
	}
	return ""
}

// onForeignFilesystem judges a container's mount whose filesystem the guest's own table lacks.
func onForeignFilesystem(b *model.MountBackup, m blockdevices.Mount) (verdict, reason string) {
	outside := model.OutsideDisks(m.Type)
	if outside == "" {
		return model.BackupUnknown, "its filesystem (" + show.ID(m.Type) + ") could not be traced to a disk of the guest"
	}
	b.Cause = model.ExcludedGuestMount
	return model.BackupNo, "it is on " + outside + ", which vzdump skips"
}

// isCovered reports whether the guest shows another filesystem than the container at the place of its data.
func (g GuestFiles) isCovered(where dataLocation) bool {
	top := model.MountAt(where.path, g.Mounts)
	return where.mounts != nil && top != nil && top.Device != where.mounts[0].Device
}

// nestedInContainer names a mount point below a path of an LXC guest that the newest backup may lack, or is "".
func (g GuestFiles) nestedInContainer(where dataLocation, all []model.GuestPart) string {
	elsewhere := model.PartElsewhere(where.path, all)
	if elsewhere != "" {
		return elsewhere
	}
	for _, p := range all {
		if p.Target != where.path && model.Below(p.Target, where.path) && g.isNewPart(p) {
			return show.Clean(p.Target)
		}
	}
	for _, m := range where.mounts {
		if model.PathInGuest(m.GuestMount, g.Mounts, all) == "" && m.Device != where.mounts[0].Device {
			return show.Clean(m.Target) + " in the container"
		}
	}
	return ""
}

// archived ends the chain: what vzdump leaves out of a path, and the newest archive. It calls doubt only if there
// is an archive, to learn why that may lack the data.
func (g GuestFiles) archived(b *model.MountBackup, src string, doubt func() string) (verdict, reason string) {
	r := g.Backup
	if r == nil {
		return model.BackupUnknown, "the cluster's storages and backup jobs could not be read"
	}
	if g.Kind == "lxc" {
		verdict, reason = g.leftOut(b, src)
	}
	switch {
	case verdict == model.BackupNo:
		return verdict, reason
	case r.Newest == nil && r.Verdict == model.BackupNever:
		b.NoFinding = true
		return model.BackupNo, r.Reason + show.If(r.Covered == model.NotCovered, "; the guest is not in any backup job")
	case verdict != "":
		return verdict, reason
	case r.Newest == nil:
		return model.BackupUnknown, cmp.Or(r.Reason, "the backups with this VMID may belong to another guest")
	case g.Kind == "lxc" && b.GuestVolume != "rootfs" && !r.Held[b.GuestVolume]: // backup=1 may be younger than the archive
		return model.BackupUnknown, "the log of the newest backup does not show whether it includes " + b.GuestVolume
	}
	reason = doubt()
	if reason == "" && g.ObeysPxarExcludes() {
		reason = g.Excludes.Doubt(src)
	}
	if reason != "" {
		return model.BackupUnknown, reason
	}
	b.Archive, b.ArchiveAt, b.ArchiveAgeS = r.NewestVolume, r.NewestAt, r.NewestAgeS
	b.Weakness = r.Weakness
	if g.ObeysPxarExcludes() {
		b.Assumes = "no .pxarexclude file outside the searched places excludes it"
	}
	said := fmt.Sprintf("%s was backed up %s", b.GuestVolume, show.Ago(*r.NewestAgeS))
	return model.BackupYes, show.Join("; ", said, cmp.Or(r.Reason, b.Weakness.Text(b.ArchiveAgeS)))
}

// leftOut applies the exclusions of each job that selects the guest to a path. Backups do
// not record their job, so the answer is no only if all active jobs exclude the path.
func (g GuestFiles) leftOut(b *model.MountBackup, src string) (verdict, reason string) {
	switch {
	case g.Defaults == nil || g.Backup == nil:
		return model.BackupUnknown, "the node's vzdump.conf could not be read and may exclude paths"
	case !g.kept.PoolsRead && slices.ContainsFunc(g.kept.Jobs, func(j parse.BackupJob) bool { return j.Pool != "" }):
		return model.BackupUnknown, "pools could not be read, so the guest's jobs and their exclusions are unknown"
	}
	var active []pathExclusion
	var inactive string
	for _, job := range g.kept.Jobs {
		if slices.Contains(g.Backup.Jobs, show.Clean(job.ID)) {
			active = append(active, g.excludedBy(job, src))
		} else if selected, _ := model.Chooses(job, g.guest); selected {
			inactive = cmp.Or(inactive, g.excludedBy(job, src).reason)
		}
	}
	if len(active) == 0 { // a manual backup uses the node's defaults
		active = append(active, g.excludedBy(parse.BackupJob{Storage: g.Backup.NewestStorage}, src))
	}
	first := cmp.Or(active...)
	unanimous := !slices.ContainsFunc(active, func(e pathExclusion) bool { return e.verdict != first.verdict })
	switch {
	case first.verdict != "" && unanimous:
		b.Cause = first.cause
		return first.verdict, first.reason
	case first.verdict != "" || inactive != "":
		return model.BackupUnknown, cmp.Or(first.reason, inactive) + ", and it is unknown which job created the newest backup"
	}
	return "", ""
}

// A pathExclusion is one job's verdict on a path. The zero value means that it is included.
type pathExclusion struct {
	verdict, reason string
	cause           model.ExclusionCause
}

func (g GuestFiles) excludedBy(job parse.BackupJob, src string) pathExclusion {
	standard := model.ValueOr(cmp.Or(job.StdExcludes, g.Defaults.StdExcludes), true)
	if standard && model.BelowAny(src, []string{"/tmp", "/var/tmp"}) {
		return pathExclusion{model.BackupNo, "vzdump skips /tmp and /var/tmp", model.ExcludedTemporary}
	}
	archiver := g.kept.ArchiverOf(job, g.guest.Node)
	verdict, reason := archiver.Excludes(g.Defaults.ExcludePath, "/etc/vzdump.conf", src)
	jobVerdict, jobReason := archiver.Excludes(job.ExcludePath, "job "+show.ID(job.ID), src)
	switch {
	case verdict == model.BackupNo, verdict != "" && jobVerdict == "":
		return pathExclusion{verdict, reason, model.ExcludedByPattern}
	case jobVerdict != "":
		return pathExclusion{jobVerdict, jobReason, model.ExcludedByPattern}
	}
	return pathExclusion{}
}
