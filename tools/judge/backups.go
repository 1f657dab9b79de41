package judge

import (
	"slices"
	"strings"
	"time"

	"pvelens/tools/model"
	"pvelens/tools/parse"
	"pvelens/tools/show"
)

// A BackupReport is the judgement of one cluster's backups: a row for each guest,
// what needs a person first; every archive; the jobs. Findings are about guests
// and archives, JobFindings about jobs and storages.
type BackupReport struct {
	Kept        *model.Backups // what it was judged from
	Guests      []model.GuestBackup
	Archives    []model.Archive
	Jobs        []model.BackupJob
	Findings    []*Finding
	JobFindings []*Finding

	about map[string][]*Finding // those of Findings by subject
	plans []plan
}

// backups is what the rules need beside the estate, worked out once.
type backups struct {
	*model.Backups
	j          Judge
	archives   []model.Archive
	plans      []plan
	locator    *model.CopyLocator
	read, not  []string
	onSchedule map[[2]string]bool // cache of RanOnSchedule, by job and node
}

// Backups judges everything that is known of a cluster's backups.
func (j Judge) Backups(v *model.Backups) BackupReport {
	b := &backups{Backups: v, j: j, archives: v.Archives(), plans: plansOf(v), locator: model.NewCopyLocator(v)}
	b.onSchedule = map[[2]string]bool{}
	b.read, b.not = v.SourceNames()
	r := BackupReport{Kept: v, Archives: b.archives, Guests: []model.GuestBackup{}, Jobs: []model.BackupJob{}, plans: b.plans}
	r.about = map[string][]*Finding{}
	covered := map[int]bool{}
	for _, g := range v.Guests {
		row, found := b.guest(g)
		row.Weakness = weaknessIn(found)
		r.Guests, r.Findings = append(r.Guests, row), append(r.Findings, found...)
		covered[g.VMID] = len(row.Jobs) > 0 || row.OptedOut
	}
	r.Findings = slices.Concat(r.Findings, b.strangers(), b.unfinished())
	for _, f := range r.Findings {
		if f != nil {
			r.about[f.Subject] = append(r.about[f.Subject], f)
		}
	}
	for _, p := range b.plans {
		row, found := b.job(p, covered)
		r.Jobs, r.JobFindings = append(r.Jobs, row), append(r.JobFindings, found...)
	}
	r.JobFindings = append(r.JobFindings, b.sharedPlaces()...)
	show.Sort(r.Guests, model.CompareBackups)
	return r
}

// Of returns one guest's row and findings; nil when there is no such guest.
func (r BackupReport) Of(vmid int) (row *model.GuestBackup, findings []*Finding) {
	if row = model.Find(r.Guests, func(g model.GuestBackup) bool { return g.VMID == vmid }); row != nil {
		findings = r.About(vmid)
		row = new(*row)
		row.PassedJobs = row.Passed
	}
	return row, findings
}

// About returns the findings about guests, or about archives under their VMIDs.
func (r BackupReport) About(vmids ...int) []*Finding {
	return slices.Concat(show.Each(vmids, func(vmid int) []*Finding { return r.about[r.Kept.Subject(vmid)] })...)
}

// A keeping is one guest with what the rules about its backups need.
type keeping struct {
	*backups
	about
	g              model.Guest
	jobs           []plan            // that take it
	passed         []model.PassedJob // that come close, and do not
	failing        string            // the first of them that tries in vain
	mine, own      []model.Archive   // that may be its own, that are; the newest first
	others         int               // archives under its VMID that are another's
	in, out        []string          // its disks: those that its backups contain, those that they leave out
	later          []string          // those of in that were left out of its newest archive
	row            model.GuestBackup
	promises       []promise // one for each of jobs
	worst          promise
	refused        []plan // jobs that select it in a mode that HA rules out
	unusableJob    string // a job that selects it, but is disabled or cannot write
	disabledTarget bool   // a job that selects it writes to a disabled storage
}

// guest judges one guest.
func (b *backups) guest(g model.Guest) (model.GuestBackup, []*Finding) {
	k := &keeping{backups: b, g: g, about: about{judge: b.j, subject: b.Subject(g.VMID)}}
	all := model.ArchivesOf(b.archives, g.VMID)
	k.mine = show.Only(all, b.MayBeOwn)
	k.own = show.Only(k.mine, func(a model.Archive) bool { return a.Owner == "" })
	k.others = len(all) - len(k.mine)
	k.row = model.GuestBackup{
		VMID: g.VMID, Name: g.Name, Cluster: b.Name, Type: g.Type, Node: g.Node, Template: g.Template,
		Jobs: []string{}, NodeOffline: b.Sites[g.Node].Offline,
	}
	k.cover()
	r, run := &k.row, b.Runs[g.VMID]
	if b.Asked && (len(k.own) > 0 || b.Whole()) {
		r.Archives = show.Ptr(len(k.own))
	}
	if a := model.NewestGood(k.own); a != nil {
		r.Newest, r.NewestAt, r.NewestAgeS, r.NewestStorage, r.NewestVolume = a.Created, a.CreatedAt, a.AgeS, a.Storage, a.Volume
		if run.Made(*a, time.Minute) {
			r.Held = run.Disks
		}
	}
	// A node keeps the log of its last run for ever, also of a guest that left it, or that
	// had the VMID.
	later := func(a model.Archive) bool { return a.Created != nil && run.Before(*a.Created) }
	born := b.Born(g.VMID)
	isOfFormerGuest := run != nil && born != nil && run.Before(*born)
	if run != nil && run.Type == g.Type && !isOfFormerGuest && !slices.ContainsFunc(k.own, later) {
		r.LastRun = run
	}
	if cfg := b.Config(g.VMID); cfg != nil {
		r.ExcludedVolumes = model.Excluded(g.Type, cfg.Current)
		k.in, k.out = model.InBackups(g.Type, cfg.Current)
		k.later = show.Only(k.in, func(key string) bool { taken, named := r.Held[key]; return named && !taken })
		r.PendingVolumes = slices.Concat(k.later, k.addedDisks(cfg.Current))
	}
	r.Covered, r.CoveredReason = k.covered()
	r.Verdict, r.Reason = k.verdict()
	k.checkLastRuns()
	r.NewestUnsure = len(k.own) > 0 && len(k.unreadOf("", false)) > 0
	r.Idle = r.Verdict == model.BackupStale && k.worst.newest != nil && k.IdleSince(g, *k.worst.newest)
	r.Unlisted = r.Verdict == model.Unknown && k.unlisted()
	if r.Verdict != model.BackupFresh {
		r.Passed, r.Read, r.NotRead = k.passed, b.read, b.not
	}
	k.countCopies()
	k.judgeRow()
	return *r, k.found
}

// addedDisks returns the disks that the log of the newest backup does not mention. If the
// log names a disk that is gone, it may only have a new key, so nothing is concluded.
func (k *keeping) addedDisks(settings parse.GuestSettings) []string {
	if len(k.row.Held) == 0 {
		return nil
	}
	for key, included := range k.row.Held {
		if included && !slices.ContainsFunc(settings.Disks, func(d parse.GuestDisk) bool { return d.Key == key }) {
			return nil
		}
	}
	return show.Only(k.in, func(key string) bool {
		_, mentioned := k.row.Held[key]
		return !mentioned && key != "rootfs"
	})
}

// unlisted reports whether an unknown verdict is explained by the setup and not by a fault.
func (k *keeping) unlisted() bool {
	if len(k.jobs) > 0 {
		return k.worst.unlisted && !k.poolsOpen()
	}
	unread := k.unreadOf("", true)
	return k.row.Covered == model.NotCovered && len(unread) > 0 &&
		!slices.ContainsFunc(unread, func(storage string) bool { return !k.Resting[storage] })
}

// jobReason explains the verdict by the guest's worst job.
func (k *keeping) jobReason() string {
	k.row.ReasonJob = k.worst.Job
	return "job " + show.ID(k.worst.Job) + ": " + k.worst.Reason
}

// covered says whether an enabled job takes a guest, and if not why.
func (k *keeping) covered() (covered, why string) {
	switch {
	case !k.JobsRead:
		return model.Unknown, "the backup jobs could not be read"
	case len(k.jobs) > 0:
		return model.Covered, ""
	case k.poolsOpen():
		return model.Unknown, noPools
	}
	return model.NotCovered, model.UncoveredBecause(k.passed, len(k.plans))
}

const noPools = "pools could not be read, and a job selects guests by pool"

// poolsOpen reports whether a job may take any guest, for want of the pools.
func (b *backups) poolsOpen() bool {
	return !b.PoolsRead && slices.ContainsFunc(b.Jobs, func(j parse.BackupJob) bool { return j.Enabled && j.Pool != "" && j.Schedule != "" })
}

// verdict says what a guest's archives are worth: as much as the worst of its
// jobs' promises.
func (k *keeping) verdict() (verdict, reason string) {
	for _, job := range k.jobs {
		p := k.promise(job)
		k.promises = append(k.promises, p)
		k.row.Promises = append(k.row.Promises, p.BackupPromise)
		if p.IntervalS != nil && (k.row.IntervalS == nil || *p.IntervalS < *k.row.IntervalS) {
			k.row.IntervalS = p.IntervalS
		}
		if k.worst.Verdict == "" || p.worse(k.worst) {
			k.worst = p
		}
	}
	worst := k.worst.Verdict
	empty := !slices.ContainsFunc(k.mine, func(a model.Archive) bool { return a.Useless == "" })
	switch {
	case !k.JobsRead:
		return model.Unknown, k.row.CoveredReason
	case !k.Asked:
		return model.Unknown, "backups were not listed (archives=false)"
	case k.allOut():
		return model.BackupNever, "all disks are excluded with backup=0: " + strings.Join(k.out, ", ")
	case len(k.later) > 0 && len(k.later) == len(k.in):
		return model.BackupNever, "the newest backup contains no disk; it excluded " + strings.Join(k.later, ", ")
	case k.worst.unlisted, empty && k.Whole() && worst == model.Unknown: // it writes where nobody can look
		return model.Unknown, k.jobReason()
	case empty && k.Whole() && !k.maybeOnDisabledStorage():
		return model.BackupNever, k.nothing()
	case empty && worst == model.BackupNever:
		return model.BackupStale, k.jobReason()
	case empty:
		return model.Unknown, "no backup was found, but these storages could not be read: " + show.Few(k.not)
	case k.g.Template && k.row.NewestAt != "": // it does not change, so any archive is good enough
		return model.BackupFresh, ""
	case k.row.Covered == model.Unknown:
		return model.Unknown, k.row.CoveredReason
	case k.row.Covered == model.NotCovered:
		k.worst = k.held(promise{}, k.mine, k.unreadOf("", true))
		return show.Either(k.worst.Verdict == model.BackupFresh, model.BackupRecent, k.worst.Verdict), k.worst.Reason
	case worst == model.BackupFresh && k.poolsOpen(): // one more job may not have kept its promise
		return model.Unknown, noPools
	case worst == model.BackupFresh && k.row.NewestAt == "":
		return model.Unknown, k.worst.Reason + ", and the backups with its VMID may belong to another guest"
	case worst == model.BackupFresh && k.failing != "":
		return model.BackupStale, k.failing
	case worst == model.BackupFresh:
		return model.BackupFresh, ""
	case worst == model.BackupNever: // there are archives, but none by this job
		return model.BackupStale, k.jobReason()
	}
	return worst, k.jobReason()
}

// maybeOnDisabledStorage reports whether there is a sign that the guest has backups on a
// storage that is disabled, and so was not listed.
func (k *keeping) maybeOnDisabledStorage() bool {
	return k.disabledTarget || len(k.jobs) == 0 && len(k.not) > 0 && k.vanished()
}

// allOut reports whether a VM's backups contain none of its disks.
func (k *keeping) allOut() bool {
	return k.g.Type == "qemu" && !k.g.Template && len(k.in) == 0 && len(k.out) > 0
}

// nothing says why there is nothing to restore.
func (k *keeping) nothing() string {
	switch {
	case len(k.mine) > 0:
		return "found " + show.Many(len(k.mine), "backup") + ", but none can be restored; the newest is unusable because " + k.mine[0].Useless
	case k.others > 0:
		return "found " + show.Many(k.others, "backup") + " with its VMID, but of another guest"
	}
	return show.Either(len(k.not) == 0, "no backup exists", "no backup was found (not read: "+show.Few(k.not)+")") +
		show.If(k.vanished(), ", although its last backup run succeeded")
}

// vanished reports whether the guest's last run ended well and its archive is nowhere: it
// was pruned, or written where no storage looks.
func (k *keeping) vanished() bool {
	run := k.row.LastRun
	made := func(a model.Archive) bool { return run.Made(a, time.Minute) }
	return run != nil && run.Result == "ok" && run.At != nil && k.Whole() && !slices.ContainsFunc(k.own, made)
}

// born is since when the guest can have backups, nil where nothing tells. Looks may know
// since when there is a guest under its VMID, which was another one.
func (k *keeping) born() *time.Time {
	at := k.Born(k.g.VMID)
	if k.judge.New != nil {
		at = later(at, k.judge.New(k.Name, k.g.VMID))
	}
	return at
}

func later(a, b *time.Time) *time.Time {
	if a == nil || b != nil && b.After(*a) {
		return b
	}
	return a
}
