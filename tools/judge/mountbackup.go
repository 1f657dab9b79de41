package judge

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"pvelens/tools/model"
	"pvelens/tools/parse"
	"pvelens/tools/parse/blockdevices"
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
	VM       blockdevices.VMMounts
	Backup   *model.GuestBackup
	Findings []*Finding
	Defaults *parse.VzdumpDefaults // of its node; nil where they were not read
	// Excludes are needed only if [GuestFiles.ObeysPxarExcludes].
	Excludes model.PxarExcludes

	guest model.Guest
	kept  *model.Backups
	// traced are the mounts in a VM of the one path that is being judged.
	traced []blockdevices.Mount
	// isWholeDisk is set if a disk is being judged, and no path on it.
	isWholeDisk bool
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
	case g.Kind == "lxc":
		b.InBackup, b.Reason = g.onContainer(&b, m, inUse)
	default:
		b.InBackup, b.Reason = g.onVM(&b, g.traced)
	}
	if b.InBackup == "" {
		b.InBackup, b.Reason = g.archived(&b, model.CleanPath(m.Source), made)
	}
	return b
}

// onContainer finds the part of an LXC guest that a mount lies on. The verdict is
// left open where backups contain that part.
func (g GuestFiles) onContainer(b *model.MountBackup, m parse.ContainerMount, inUse bool) (verdict, reason string) {
	all := model.PartsOf(g.Config.Current, g.Mounts)
	src := model.CleanPath(m.Source)
	p, problem := model.PartOf(src, all)
	if problem != "" {
		return model.BackupUnknown, problem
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
	if verdict, reason := g.leftOut(b, src); verdict == model.BackupNo && (m.Type == "volume" || b.Cause == model.ExcludedByPattern) {
		return verdict, reason
	}
	others, part := model.Elsewhere(all), model.PartElsewhere(src, all)
	switch {
	case len(g.Mounts) == 0:
		reason = "the guest's mount table could not be read, so the data may be on NFS or a bind mount"
	case part != "":
		reason = "another filesystem is mounted at " + part + " and may not be backed up"
	case m.Type == "volume" && !inUse:
		reason = "no running container uses the volume, so it cannot be checked for NFS or a bind mount"
	case m.Type == "bind" && !inUse && model.OftenMounted(src):
		reason = "no running container uses the path, and it may be mounted on demand"
	case m.Type == "volume" && model.Below(src, "/var/snap"):
		reason = "the Docker snap mounts volumes in its own namespace"
	case m.Type == "bind" && len(others) > 0:
		reason = "the path may contain a symbolic link to " + show.Few(others) + ", which is not backed up"
	}
	return show.If(reason != "", model.BackupUnknown), reason
}

// archived ends the chain: what vzdump leaves out, the newest archive, and whether
// the data can be older than that. made is when the oldest container that has the
// mount was made: nothing else tells the age of the data.
func (g GuestFiles) archived(b *model.MountBackup, src string, made *time.Time) (verdict, reason string) {
	r := g.Backup
	if r == nil {
		return model.BackupUnknown, "the cluster's storages and backup jobs could not be read"
	}
	if g.Kind == "lxc" {
		if verdict, reason = g.leftOut(b, src); verdict != "" {
			return verdict, reason
		}
	}
	switch {
	case r.Newest == nil && r.Verdict == model.BackupNever:
		b.NoFinding = true
		return model.BackupNo, r.Reason + show.If(r.Covered == model.NotCovered, "; the guest is not in any backup job")
	case r.Newest == nil:
		return model.BackupUnknown, cmp.Or(r.Reason, "the backups with this VMID may belong to another guest")
	case g.Kind == "lxc" && b.GuestVolume != "rootfs" && !r.Held[b.GuestVolume]: // backup=1 may be younger than the archive
		return model.BackupUnknown, "the log of the newest backup does not show whether it includes " + b.GuestVolume
	case made == nil || made.After(*r.Newest):
		return model.BackupUnknown, "the newest backup is " + show.Long(*r.NewestAgeS) +
			" old, and the containers that use it were created later, so the data may be newer"
	case g.Kind != "lxc" && g.untraced(b, g.traced) != "":
		return model.BackupUnknown, g.untraced(b, g.traced)
	case g.ObeysPxarExcludes() && g.Excludes.Doubt(src) != "":
		return model.BackupUnknown, g.Excludes.Doubt(src)
	}
	b.Archive, b.ArchiveAt, b.ArchiveAgeS = r.NewestVolume, r.NewestAt, r.NewestAgeS
	if g.ObeysPxarExcludes() {
		b.Assumes = "no .pxarexclude file outside the searched places excludes it"
	}
	said := fmt.Sprintf("%s was backed up %s", b.GuestVolume, show.Ago(*r.NewestAgeS))
	return model.BackupYes, show.Join("; ", said, r.Reason)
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
