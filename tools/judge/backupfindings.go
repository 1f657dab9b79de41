package judge

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"pvelens/tools/model"
	"pvelens/tools/parse"
	"pvelens/tools/show"
)

func init() {
	registerRules(Rule{
		Code:     "BACKUP_DISK_EXCLUDED",
		Severity: Info,
		Priority: priorityBackup,
		Keyed:    true,
		Why:      "A disk or mount point is missing from the guest's backups, so a restore will not bring its data back.",
		Detection: "Read from the guest's configuration and its last vzdump log. An LXC guest's volume without backup=1 is a " +
			"warning. backup=0, bind mounts and disks added since the last backup are information.",
		Notes: "On a bind mount, backup=0 changes nothing for vzdump; it only records your " +
			"decision.",
		Remedy: &Remedy{
			Advice: "Enable Backup for {key} under {vmid} → {disks-tab} → Edit. If it needs no backup, set backup=0 in the " +
				"guest's configuration.",
		},
	}, Rule{
		Code:      "BACKUP_JOB_HA_CONFLICT",
		Severity:  Warning,
		Priority:  priorityBackupJob,
		Group:     groupBackupMissing,
		Keyed:     true,
		Why:       "A job will fail for this guest, because vzdump refuses stop mode for a guest that HA keeps started.",
		Detection: "The job or /etc/vzdump.conf sets mode stop, and the guest's requested HA state is started.",
		Remedy: &Remedy{
			Advice: "Change job {key} to snapshot mode under Datacenter → Backup → Edit, or move the guest to a job that uses " +
				"it.",
		},
	}, Rule{
		Code:     "BACKUP_NONE",
		Severity: Critical,
		Priority: priorityNoBackup,
		Group:    groupBackupMissing,
		Why:      "The guest cannot be restored.",
		Detection: "Every enabled backup storage was listed and none has a usable backup, or the backups contain no disk. It " +
			"is information for templates, new guests and guests that a job explicitly excludes.",
		Notes: "A backup does not count if it is empty, unfinished, failed verification, or " +
			"needs an encryption key that the cluster lacks. An enabled job excludes a guest " +
			"only if no other job lists it or its pool.",
		Remedy: &Remedy{
			Advice: "Back it up under {vmid} → Backup → Backup now, and add it to a backup job under Datacenter → Backup.",
		},
	}, Rule{
		Code:     "BACKUP_STALE",
		Severity: Warning,
		Compare:  ">",
		Warning:  36,
		Critical: 168,
		Unit:     "hours",
		Priority: priorityNoBackup,
		Group:    groupBackupMissing,
		Why:      "Changes since the last backup cannot be restored.",
		Detection: "Each job is checked against its own schedule and storage. A backup is stale when it is late by half the " +
			"job's interval or by a day, whichever is less, and critical after three intervals. The thresholds apply " +
			"to guests without a job, or when the profile sets them. It is informational if the guest has not run since that backup," +
			" or a job explicitly excludes it.",
		Notes: "A guest has not run since its backup if it was stopped then, and the task " +
			"history shows no start since.",
		Remedy: &Remedy{
			Advice:   "Check why the job failed or did not run.",
			Commands: []Command{pvelens("tasks", "--type", "vzdump")},
		},
	}, Rule{
		Code:     "BACKUP_UNCOVERED",
		Severity: Info,
		Priority: priorityBackup,
		Group:    groupBackupMissing,
		Why:      "No backup job includes the guest, so its backups are not renewed.",
		Detection: "Jobs are read from jobs.cfg and vzdump.cron. It is a warning for a running guest, and information for " +
			"stopped guests, templates and guests that a job explicitly excludes.",
		Remedy: &Remedy{
			Advice: "Add the guest or its pool to a job under Datacenter → Backup. If it needs no backup, exclude it from a " +
				"job that selects all guests.",
		},
	}, Rule{
		Code:      "BACKUP_UNVERIFIED",
		Severity:  Info,
		Compare:   ">",
		Info:      30,
		Unit:      "days",
		Priority:  priorityBackup,
		Why:       "The newest backup on Proxmox Backup Server was never verified, so corruption would go unnoticed.",
		Detection: "The snapshot has no verification state and is older than the threshold.",
		Remedy: &Remedy{
			Advice: "Add a verify job on the backup server under Datastore → Verify Jobs.",
		},
	}, Rule{
		Code:     "BACKUP_VERIFY_FAILED",
		Severity: Critical,
		Priority: priorityBackup,
		Why:      "A backup failed verification on Proxmox Backup Server and may not be restorable.",
		Detection: "Read from the snapshot's verification state. It is critical for the newest backup and a warning for older" +
			" ones.",
		Remedy: &Remedy{
			Advice: "Create a new backup under {vmid} → Backup → Backup now, and check the backup server's disks.",
		},
	})
}

// backupNow backs up the subject's guest. keep-all=1 prunes nothing and, unlike
// "--remove 0", does not turn the storage's retention into a limit.
func (k *keeping) backupNow(storage string) []Command {
	if config := k.Storage(storage); config != nil && !model.OnNode(*config, k.g.Node) { // the guest has moved
		storage = k.suggestedStorage()
	}
	return []Command{onHost(k.g.Node, "vzdump", strconv.Itoa(k.g.VMID), "--storage", operand(storage),
		"--compress", "zstd", "--prune-backups", "keep-all=1", "--mode", "snapshot")}
}

// judgeRow reports what is wrong with the guest's backups.
func (k *keeping) judgeRow() {
	r := k.row
	if r.Failed() {
		k.unlessOptedOut(k.failed(*r.LastRun))
	}
	if r.Covered == model.NotCovered && len(k.refused) == 0 {
		k.uncovered()
	}
	for _, job := range k.refused {
		f := k.find("BACKUP_JOB_HA_CONFLICT", "", "job "+show.ID(job.ID)+" cannot back it up", fact("job", job.ID)).
			keyed(job.ID).detail("The job uses stop mode, which vzdump refuses for a started HA guest.")
		k.explainJobErrors(f, job)
	}
	switch {
	case k.g.Template && r.Covered != model.Covered:
	case r.Verdict == model.BackupNever:
		k.unlessOptedOut(k.never())
	case r.Verdict != model.BackupStale:
	case k.worst.Verdict == model.BackupFresh: // stale because a job cannot write, which has its own finding
	case r.Idle:
		k.stale().expected("The guest has not run since then.")
	default:
		k.unlessOptedOut(k.linkToFailedJob(k.stale()))
	}
	if len(k.own) > 0 {
		k.verified(k.own[0])
	}
	k.unlessOptedOut(k.samePool())
	if !k.g.Template {
		k.excluded()
	}
}

// LacksBackup reports whether the finding is about a failed, missing or stale backup.
func (f Finding) LacksBackup() bool {
	return f.Code == "BACKUP_JOB_FAILED" || f.Code == "BACKUP_NONE" || f.Code == "BACKUP_STALE"
}

func (k *keeping) unlessOptedOut(f *Finding) {
	if k.row.OptedOut {
		f.expected("The guest is explicitly excluded from its backup job.")
	}
}

func (k *keeping) uncovered() {
	state := cmp.Or(k.g.LastStatus, k.g.Status) // a paused VM is in use
	severity := Warning
	if k.g.Template || k.row.OptedOut || state == model.Stopped || state == model.Unknown {
		severity = Info
	}
	evidence := []Evidence{fact("status", k.g.Status)}
	for _, p := range k.row.Passed {
		evidence = append(evidence, fact("job "+p.Job, p.Reason))
	}
	f := k.find("BACKUP_UNCOVERED", severity, "not in any backup job", evidence...).detail(asSentence(k.row.CoveredReason))
	if k.unusableJob != "" {
		f.causedBy(unusableJobCause(k.At("job", show.Clean(k.unusableJob))))
	}
	if !slices.Contains(k.Nodes, k.g.Node) {
		f.remedy(Remedy{Advice: "Check whether " + show.ID(k.g.Node) + " still exists and still runs this guest."})
	}
}

// isNew returns the guest's creation time if its first backup is not overdue yet.
func (k *keeping) isNew() (created *time.Time, ok bool) {
	grace := 36 * time.Hour
	if len(k.jobs) > 0 {
		mostFrequent := slices.MinFunc(k.jobs, func(a, b plan) int { return cmp.Compare(a.longest, b.longest) })
		grace = max(grace, mostFrequent.longest*3/2)
	}
	created = k.born()
	if restored, ok := k.Restored[k.g.VMID]; ok {
		created = later(created, &restored) // its backups have another VMID
	}
	return created, created != nil && k.Now.Sub(*created) < grace && len(k.mine) == 0
}

func (k *keeping) never() *Finding {
	evidence := []Evidence{fact("read", strings.Join(k.read, ", ")), fact("jobs", strings.Join(k.row.Jobs, ", "))}
	detail := asSentence(k.row.Reason)
	if len(k.mine)+k.others+len(k.not) == 0 && !k.vanished() && !k.allOut() {
		detail = "" // it would only repeat the summary
	}
	var f *Finding
	switch created, isNew := k.isNew(); {
	case k.g.Template:
		f = k.find("BACKUP_NONE", Info, "no backup exists", evidence...).detail(detail)
	case isNew:
		evidence = append(evidence, fact("created_at", show.At(created.Unix())))
		f = k.find("BACKUP_NONE", Info, "no backup exists yet", evidence...).detail("The guest is new.")
	default:
		f = k.find("BACKUP_NONE", "", "no backup exists", evidence...).detail(detail)
	}
	switch storage := k.suggestedStorage(); {
	case len(k.Storages) > 0 && !slices.ContainsFunc(k.Storages, model.TakesBackups):
		f.remedy(Remedy{Advice: "Add a backup storage on separate disks under Datacenter → Storage."})
	case k.allOut():
		f.remedy(Remedy{Advice: "Enable Backup on the VM's disks under Hardware → Edit → Advanced, then run its backup job."})
	case storage != "":
		advice := "Back it up now, and add it to a backup job."
		if len(k.jobs) > 0 {
			advice = "Back it up now instead of waiting for backup job " + show.ID(k.jobs[0].ID) + "."
		}
		f.remedy(Remedy{Advice: advice, Precondition: "Make sure that " + show.ID(storage) + " has enough free space.", Commands: k.backupNow(storage)})
	}
	return f
}

// suggestedStorage picks a reachable target for a first backup: that of the guest's job,
// or else a shared one. vzdump's default, the root filesystem, could fill up.
func (k *keeping) suggestedStorage() string {
	shared := ""
	for _, src := range k.Sources {
		storage := k.Storage(src.Storage)
		if src.Content == nil || storage == nil || !model.OnNode(*storage, k.g.Node) || !src.Shared && src.Node != k.g.Node {
			continue
		}
		if slices.ContainsFunc(k.jobs, func(job plan) bool { return job.Storage == src.Storage }) {
			return src.Storage
		}
		if src.Shared {
			shared = cmp.Or(shared, src.Storage)
		}
	}
	return shared
}

// stale reports the job that is furthest behind for the guest.
func (k *keeping) stale() *Finding {
	p := k.worst
	job := fact("job", cmp.Or(p.Job, "none"))
	if p.newest == nil {
		f := k.find("BACKUP_STALE", "", "job "+show.ID(p.Job)+" has produced "+p.Reason, job, fact("storage", p.Storage))
		if p.broken {
			f.remedy(Remedy{Advice: "Create a new backup.", Commands: k.backupNow(p.Storage)})
		}
		return f
	}
	f := k.add(k.judge.tooOld(k.subject, p, job, fact("newest", p.NewestAt), fact("storage", p.newest.Storage)))
	if p.Job == "" {
		f.remedy(Remedy{Advice: "Back it up now, and add it to a backup job.", Commands: k.backupNow(p.newest.Storage)})
	} else if k.vanished() {
		f.remedy(Remedy{Advice: "The run at " + k.row.LastRun.StartedLocal + " succeeded, but its backup is gone. Check its target storage and retention."})
	} else if f != nil && f.Severity != Critical { // a gap of several runs is older than a stuck task
		f.mayFollowFrom(stuckBackupCause(nodeSubjectOf(k.g))).mayFollowFrom(downCause(schedulerOf(nodeSubjectOf(k.g))))
	}
	return f
}

// tooOld holds the age of a promise's archive against the catalogue's limits or,
// where the job's interval is known and the profile has no limit of its own,
// against that interval: it is late by half of it or by a day, and critical from three
// intervals on.
func (j Judge) tooOld(subject string, p promise, evidence ...Evidence) *Finding {
	const code = "BACKUP_STALE"
	age := float64(*p.NewestAgeS) / 3600
	message := fmt.Sprintf("the last backup on %s is %s old", show.ID(p.newest.Storage), show.Long(*p.NewestAgeS))
	if _, own := j.Limits[code]; own || p.IntervalS == nil {
		return j.Measure(code, subject, message, "age", age, evidence...)
	}
	hours := float64(*p.IntervalS) / 3600
	j.Limits = map[string]Limit{code: {Warning: show.Ptr(hours + min(hours/2, 24)), Critical: show.Ptr(3 * hours)}}
	f := j.Measure(code, subject, message, "age", age, evidence...)
	if f != nil {
		limit := j.Limits[code].Warning
		if f.Severity == Critical {
			limit = j.Limits[code].Critical
		}
		f.Threshold = fmt.Sprintf("> %s hours (from the backup job's interval of %s)", show.Number(*limit), show.Seconds(p.IntervalS))
	}
	return f
}

// linkToFailedJob lists a stale backup under its job's failed task, if that task failed as a
// whole and not for single guests.
func (k *keeping) linkToFailedJob(f *Finding) *Finding {
	for _, task := range k.LastDueTasks(k.worst.job.BackupJob, k.g.Node) {
		if task.Class == parse.TaskFailed && task.VMID == nil && task.Status != "job errors" && !k.row.Failed() {
			f.causedBy(backupFailureCause(k.At("node", k.g.Node)))
		}
	}
	return f
}

// verified reports the results of verification on a backup server.
func (k *keeping) verified(newest model.Archive) {
	if bad := model.Find(k.own, func(a model.Archive) bool { return a.Verified == parse.VerifyFailed }); bad != nil {
		evidence := []Evidence{fact("volume", bad.Volume), fact("created_at", bad.CreatedAt)}
		if k.row.NewestAt != "" {
			evidence = append(evidence, fact("newest good", k.row.NewestAt))
		}
		if newest.Verified == parse.VerifyFailed {
			k.find("BACKUP_VERIFY_FAILED", Critical, "the newest backup failed verification", evidence...)
		} else {
			k.find("BACKUP_VERIFY_FAILED", Warning, "an older backup failed verification", evidence...)
		}
	}
	if strings.HasPrefix(newest.Format, "pbs-") && newest.Verified == "" && newest.AgeS != nil {
		summary := "the newest backup is " + show.Long(*newest.AgeS) + " old and was never verified"
		k.measure("BACKUP_UNVERIFIED", summary, "age", float64(*newest.AgeS)/86400, fact("volume", newest.Volume))
	}
}

// excluded reports each volume that the guest's backups lack.
func (k *keeping) excluded() {
	if k.row.Verdict != model.BackupNever {
		for _, key := range k.row.PendingVolumes {
			k.find("BACKUP_DISK_EXCLUDED", Info, key+" is not yet in a backup").keyed(key).
				detail("It was added or enabled after the last backup.").
				remedy(Remedy{Advice: "Wait for the next backup, or create one now.", Commands: k.backupNow(k.row.NewestStorage)})
		}
	}
	seen := map[string]bool{}
	for _, v := range k.row.ExcludedVolumes {
		severity := Warning
		if v.Cause != model.ExcludedByDefault || k.row.OptedOut {
			severity = Info
		}
		key := v.Key
		if seen[v.Key] { // lxc.mount.entry can repeat
			key += " " + v.Volume
		}
		seen[v.Key] = true
		name := v.Key
		if about := show.Join(", ", show.ID(v.Volume), show.Size(v.SizeBytes)); about != "" {
			name += " (" + about + ")"
		}
		evidence := append([]Evidence{fact(v.Key, v.Volume)}, measured("size_bytes", v.SizeBytes, "bytes")...)
		k.find("BACKUP_DISK_EXCLUDED", severity, name+" is not backed up", evidence...).
			keyed(key).detail("It is "+v.Reason+".").exclusionRemedy(v.Cause, v.Key, v.Volume).
			explains(excludedVolumeCause(k.subject, v.Key))
	}
}

// exclusionRemedy replaces the default advice, to enable Backup, where that would not help.
func (f *Finding) exclusionRemedy(cause model.ExclusionCause, key, source string) *Finding {
	var advice string
	switch cause {
	case model.ExcludedByChoice:
		advice = "No action is needed if the data is disposable or backed up another way."
	case model.ExcludedHostPath:
		what := show.ID(source)
		if strings.HasPrefix(key, "virtiofs") {
			what = "the directory of mapping " + what
		}
		advice = "Back up " + what + " from the node, for example with proxmox-backup-client."
		if strings.HasPrefix(key, "mp") {
			advice += " Then add backup=0 to " + key + " to mark it as handled."
		}
	case model.ExcludedUnused:
		advice = "No action is needed while the VM boots with SeaBIOS."
	case model.ExcludedGuestMount, model.ExcludedShare:
		advice = "Back up the data on the server that provides the filesystem."
	case model.ExcludedByPattern:
		advice = "Narrow the exclude-path pattern, or back up the data another way."
	case model.ExcludedTemporary:
		advice = "Move the data out of the temporary directory if you need to keep it."
	case model.ExcludedUntilNextRun:
		advice = "Wait for the next backup, or create one now under the guest's Backup tab."
	default:
		return f
	}
	return f.remedy(Remedy{Advice: advice})
}

// weaknessIn takes the findings about a guest, so that no screen warns of more or less than they do.
func weaknessIn(findings []*Finding) model.BackupWeakness {
	has := func(code string) bool {
		return slices.ContainsFunc(findings, func(f *Finding) bool { return f != nil && f.Code == code && f.Severity != Info })
	}
	switch {
	case has("BACKUP_STALE"):
		return model.BackupOverdue
	case has("BACKUP_SAME_POOL"):
		return model.BackupOnSameDisk
	}
	return ""
}
