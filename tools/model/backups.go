package model

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"pvelens/tools/model/column"
	"pvelens/tools/parse"
	"pvelens/tools/show"
)

// Backups is everything that is known of one cluster's backups. What was not read
// says so: a source without content, a part of a node's site. Asked is
// false when archives were not to be read.
type Backups struct {
	Name     string // "" leaves the cluster out of the rows
	Nodes    []string
	Guests   []Guest
	Configs  []parse.GuestConfig
	Jobs     []parse.BackupJob
	Storages []parse.StorageConfig
	Sites    map[string]BackupSite // by node
	Sources  []BackupSource
	Runs     map[int]*BackupRun  // the last one by VMID, of guests that are gone too
	Remade   map[int]time.Time   // when a VMID was last made anew, as the nodes' tasks tell
	Restored map[int]time.Time   // when it was last restored
	Others   map[string][]Tenant // clusters of the profile that may use the same place, by storage
	Now      time.Time
	Zone     *time.Location // of the node that was asked; nil when unknown
	HA       []parse.HAResource
	// Resting holds the storages that are offline or disabled between successful runs.
	Resting map[string]bool
	// Servers are the profile's backup servers.
	Servers []BackupServer
	// JobEdits reads the API requests that create or change backup jobs. It may be nil.
	JobEdits func() []parse.Request

	JobsRead, PoolsRead, Asked bool
}

// A BackupSite is what a node tells of its backups; what was not read is nil. Boot is
// when it started.
type BackupSite struct {
	Spot       Spot
	Boot       int64
	Mounts     []parse.Mount
	Defaults   *parse.VzdumpDefaults
	Tasks      *parse.TaskLog
	Logs       []parse.BackupLog // the last run of each guest
	Neighbours []parse.Neighbour
	LogDetails map[parse.BackupLogID]parse.BackupLogDetail
	Settings   parse.VzdumpSettings // zero if Defaults is nil
	Offline    bool
}

// A Tenant is another cluster that may keep its archives in the place of a
// storage, with its guests by VMID. Sure is set when it does.
type Tenant struct {
	Cluster string
	Sure    bool
	Guests  map[int]Guest
}

// A BackupSource is one backup storage as one node reads it: what it holds, or
// why it was not read.
type BackupSource struct {
	Storage string
	Node    string // "" for a shared one that no node could read
	Shared  bool
	Content *parse.StorageContent
	Reason  string
	Problem show.Problem // Reason with its code and cause
}

// Whole reports whether everything that the storage holds was read.
func (s BackupSource) Whole() bool { return s.Content != nil && s.Content.Unread == 0 }

// A BackupRun is the last run that a node's log tells of a guest. Result is ok,
// failed, running or unfinished. StartedLocal is in the node's own time, without
// a zone, as the log has it.
type BackupRun struct {
	Node         string            `json:"node"`
	Result       string            `json:"result"`
	StartedLocal string            `json:"started_local,omitempty"`
	Failure      string            `json:"failure,omitempty"`
	Cause        parse.BackupCause `json:"cause,omitempty"`
	// FirstError is an earlier error in the log, which Failure often only follows from.
	FirstError string `json:"first_error,omitempty"`
	// LaterErrors are the lines of the error after its first, which is Failure.
	LaterErrors []string `json:"later_errors,omitempty"`
	// HookPhase is the phase in which the job's hook script failed.
	HookPhase parse.HookPhase `json:"hook_phase,omitempty"`
	// TaskCause is a phrase of the log that is also known from other tasks.
	TaskCause parse.TaskCause `json:"-"`

	GuestStopped bool            `json:"-"`
	Type         string          `json:"-"`
	At           *time.Time      `json:"-"` // nil when the node's zone is not known
	Disks        map[string]bool `json:"-"` // by key, whether it took them; nil: not told
}

// TakeLogs sorts out what the nodes tell: the last run of each guest, of several the
// latest, for the guest may have moved; and which guests were made anew.
func (v *Backups) TakeLogs() {
	v.Runs = map[int]*BackupRun{}
	var all []parse.Task
	for _, node := range v.Nodes {
		site := v.Sites[node]
		tasks := cmp.Or(site.Tasks, &parse.TaskLog{}).Tasks
		all = append(all, tasks...)
		underWay := show.Only(tasks, func(t parse.Task) bool { return t.Type == "vzdump" && t.Runs(site.Boot) })
		for _, l := range site.Logs {
			if old := v.Runs[l.VMID]; old == nil || l.Started > old.StartedLocal {
				run := RunOf(node, l, underWay, v.Zone)
				detail := site.LogDetails[parse.BackupLogID{Kind: l.Kind, VMID: l.VMID}]
				run.GuestStopped = detail.GuestStopped
				if l.Failed {
					run.Cause = cmp.Or(detail.Cause, parse.BackupCauseOf(strings.Join(l.Errors, "\n")))
					run.HookPhase = detail.HookPhase
					run.TaskCause = detail.TaskCause
				}
				v.Runs[l.VMID] = run
			}
		}
	}
	v.Remade, v.Restored = Remade(all)
}

// RunOf renders the last run of a guest's backup; underWay are the backup tasks that run
// on the node, zone is what its time is in, nil when that is not known.
func RunOf(node string, l parse.BackupLog, underWay []parse.Task, zone *time.Location) *BackupRun {
	r := &BackupRun{Node: node, Type: l.Kind, Result: "unfinished", StartedLocal: show.Clean(l.Started), Disks: l.Disks}
	if zone != nil {
		if t, err := time.ParseInLocation(time.DateTime, l.Started, zone); err == nil {
			r.At = &t
		}
	}
	itsOwn := func(t parse.Task) bool { return ValueOr(t.VMID, l.VMID) == l.VMID && !r.Before(time.Unix(t.Start, 0)) }
	switch {
	case l.Failed:
		r.Result, r.Failure = "failed", show.Clean(l.Failure)
		if len(l.Errors) > 1 && !strings.HasSuffix(l.Errors[0], l.Failure) {
			r.FirstError = show.Clean(l.Errors[0])
		}
		r.LaterErrors = laterErrors(l)
	case l.Finished:
		r.Result = "ok"
	case slices.ContainsFunc(underWay, itsOwn):
		r.Result = "running"
	case len(l.Errors) > 0:
		r.Failure = show.Clean(l.Errors[len(l.Errors)-1])
	}
	return r
}

// laterErrors returns the last few error lines after the one that reports the failure. vzdump
// logs each line of an error separately.
func laterErrors(l parse.BackupLog) []string {
	const most = 3
	prefix := fmt.Sprintf("Backup of VM %d failed", l.VMID)
	first := slices.IndexFunc(l.Errors, func(line string) bool { return strings.HasPrefix(line, prefix) })
	if first < 0 {
		return nil
	}
	var lines []string
	for _, line := range l.Errors[first+1:] {
		if line != "" {
			lines = append(lines, show.Clean(line))
		}
	}
	return lines[max(len(lines)-most, 0):]
}

// Remade finds in the nodes' tasks when a VMID was last made anew, by VMID: what was
// there before was another guest. One that was restored since may be the old one.
func Remade(tasks []parse.Task) (made, restored map[int]time.Time) {
	made, restored, tasks = map[int]time.Time{}, map[int]time.Time{}, slices.Clone(tasks)
	show.Sort(tasks, func(a, b parse.Task) int {
		return cmp.Or(cmp.Compare(a.Start, b.Start), strings.Compare(a.Type, b.Type)) // within a second it is restored last
	})
	for _, t := range tasks {
		if t.VMID == nil || t.Class != parse.TaskOK && t.Class != parse.TaskWarnings {
			continue
		}
		switch t.Type {
		case "vzrestore", "qmrestore":
			delete(made, *t.VMID)
			restored[*t.VMID] = time.Unix(t.Start, 0)
		case "vzcreate", "qmcreate", "vzdestroy", "qmdestroy":
			made[*t.VMID] = time.Unix(t.Start, 0)
		}
	}
	return made, restored
}

// Before reports whether a backup that began at t came after the run. Where the
// node's zone is not known, any zone may be its.
func (r *BackupRun) Before(t time.Time) bool {
	if r.At != nil {
		return t.After(r.At.Add(time.Minute))
	}
	local, err := time.Parse(time.DateTime, r.StartedLocal)
	return err == nil && t.After(local.Add(14*time.Hour))
}

// Made reports whether an archive is the run's: a backup that ended well begins its log
// in the second in which the archive is named, or when it has counted older ones.
func (r *BackupRun) Made(a Archive, within time.Duration) bool {
	return r != nil && r.Result == "ok" && r.At != nil && (a.Type == "" || a.Type == r.Type) &&
		a.Created != nil && a.Created.Sub(*r.At).Abs() <= within
}

// A GuestBackup is what is known of one guest's backups. Covered says whether an
// enabled job takes it (yes, no, unknown), Verdict what its archives are worth:
//
//	fresh    every job that takes it has kept its schedule, each on its own storage
//	late     a job's last scheduled run left no backup, but the one before is not yet stale
//	recent   there is a young archive, but no job will renew it
//	stale    the newest archive of a job, or of a guest without one, is too old
//	never    nothing can be restored
//	unknown  what would decide it could not be read
//
// CoveredReason says why no job takes it, Reason why it is not fresh, and Promises what each job has kept. Newest is
// the newest archive that is the guest's own and can be restored, over all
// storages; Archives counts its own ones. Passed are the jobs that come close and
// do not take it. Read and NotRead name the storages that a negative verdict rests
// on. ExcludedVolumes is absent where the configuration was not read.
type GuestBackup struct {
	VMID            int              `json:"vmid"`
	Name            string           `json:"name,omitempty"`
	Cluster         string           `json:"cluster,omitempty"`
	Type            string           `json:"type,omitempty"`
	Node            string           `json:"node,omitempty"`
	Template        bool             `json:"template,omitempty"`
	Covered         string           `json:"covered,omitempty"`
	CoveredReason   string           `json:"covered_reason,omitempty"`
	Verdict         string           `json:"verdict"`
	Reason          string           `json:"reason,omitempty"`
	Archives        *int             `json:"archives,omitempty"`
	NewestAt        string           `json:"newest_at,omitempty"`
	NewestAgeS      *int64           `json:"newest_age_s,omitempty"`
	NewestStorage   string           `json:"newest_storage,omitempty"`
	NewestVolume    string           `json:"newest_volume,omitempty"`
	LastRun         *BackupRun       `json:"last_run,omitempty"`
	Jobs            []string         `json:"jobs,omitzero"`
	Promises        []BackupPromise  `json:"promises,omitempty"`
	Passed          []PassedJob      `json:"passed,omitempty"`
	ExcludedVolumes []ExcludedVolume `json:"excluded_volumes,omitzero"`
	Read            []string         `json:"read,omitempty"`
	NotRead         []string         `json:"not_read,omitempty"`

	// IntervalS is the shortest interval among the guest's jobs.
	IntervalS *int64 `json:"interval_s,omitempty"`
	// NewestUnsure is set when a storage that may hold a newer backup was not read.
	NewestUnsure bool `json:"newest_unsure,omitempty"`
	// OptedOut is set when a job excludes the guest by VMID and no other is meant to include it.
	OptedOut bool `json:"opted_out,omitempty"`
	// Idle is set when a stale guest has not run since that backup.
	Idle bool `json:"idle,omitempty"`
	// Unlisted is set when the verdict is unknown only because backups cannot be listed by
	// design, as on a server that is off between successful runs.
	Unlisted bool `json:"unlisted,omitempty"`
	// PendingVolumes are the disks that the next backup will include and the newest lacks.
	PendingVolumes []string `json:"pending_volumes,omitempty"`

	// Copies counts the entries of Locations that share no disks with each other. It is a
	// lower bound, and absent if no copy was seen and a storage was not read.
	Copies    *int         `json:"copies,omitempty"`
	Locations []BackupCopy `json:"locations,omitempty"`
	// SurvivesNodeLoss says whether a copy is outside the guest's node: yes, no or unknown.
	SurvivesNodeLoss string `json:"survives_node_loss,omitempty"`
	// VerifiedAt is when a backup server last verified one of its backups successfully.
	VerifiedAt string `json:"verified_at,omitempty"`
	// Weakness is what speaks against relying on its newest backup.
	Weakness BackupWeakness `json:"backup_weakness,omitempty"`

	// These repeat other fields under the names that single-guest results first used.
	PassedJobs  []PassedJob `json:"passed_jobs,omitempty"`
	Archive     string      `json:"archive,omitempty"`
	ArchiveAt   string      `json:"archive_at,omitempty"`
	ArchiveAgeS *int64      `json:"archive_age_s,omitempty"`
	Problem     string      `json:"problem,omitempty"`

	ReasonJob   string          `json:"-"` // the job that Reason is about, if any
	Newest      *time.Time      `json:"-"`
	NodeOffline bool            `json:"-"`
	Held        map[string]bool `json:"-"` // by key, whether the newest archive holds a disk; who is missing may have had another key
}

// What a day tells of a guest's backups; unknown is also what was removed since.
const (
	DayMade    = "made"    // an archive that began on it is there
	DayFailed  = "failed"  // a backup ended with an error, and there is no archive
	DayMissing = "missing" // one was due, or should have been, and none was made
	DayNone    = "none"    // none was due
)

// CalendarDays is how many days a guest's calendar has.
const CalendarDays = 30

// A BackupCalendar is a guest's backups with what each of the last days tells of
// them, up to today, the oldest first: made, failed, missing, none or unknown.
type BackupCalendar struct {
	GuestBackup
	Days  []string `json:"days"`
	Until string   `json:"until"` // the last day, as 2006-01-02
}

// A BackupPromise is one job that takes a guest, held against its own schedule and
// its own storage. IntervalS is the time between two runs around its newest
// archive, absent when the schedule cannot be read.
type BackupPromise struct {
	Job        string `json:"job"`
	Schedule   string `json:"schedule,omitempty"`
	IntervalS  *int64 `json:"interval_s,omitempty"`
	Storage    string `json:"storage,omitempty"`
	Mode       string `json:"mode,omitempty"`
	Verdict    string `json:"verdict"`
	Reason     string `json:"reason,omitempty"`
	NewestAt   string `json:"newest_at,omitempty"`
	NewestAgeS *int64 `json:"newest_age_s,omitempty"`
}

// Failed reports whether the guest's last backup failed.
func (r GuestBackup) Failed() bool { return r.LastRun != nil && r.LastRun.Result == "failed" }

// Unresolved reports whether the state of the guest's backups should be known and is not.
func (r GuestBackup) Unresolved() bool {
	return r.Verdict == Unknown && !r.Template && !r.Unlisted && !r.OptedOut
}

// Label names the guest with its type and VMID.
func (r GuestBackup) Label() string { return show.Guest(r.Type, r.VMID, r.Name) }

// Brief takes away what a concise answer does not need.
func (r *GuestBackup) Brief() {
	r.NewestVolume, r.Read = "", nil
	r.Locations = nil
	if r.LastRun != nil && r.LastRun.Result == "ok" && r.NewestAt != "" {
		r.LastRun = nil
	}
	r.Promises = slices.DeleteFunc(slices.Clone(r.Promises), func(p BackupPromise) bool {
		return p.Verdict == BackupFresh || p.Job == r.ReasonJob
	})
	if r.Covered == NotCovered {
		r.Passed = nil // the reason says it
		r.PassedJobs = nil
	}
	if r.Verdict == BackupStale || r.Verdict == BackupRecent || r.Verdict == BackupLate {
		r.NotRead = nil // nothing that could hold a newer one
	}
}

// The words of GuestBackup; unknown is Unknown.
const (
	Covered      = "yes"
	NotCovered   = "no"
	BackupFresh  = "fresh"
	BackupLate   = "late"
	BackupRecent = "recent"
	BackupStale  = "stale"
	BackupNever  = "never"
)

// backupOrder is the order of the rows: what needs a person first.
var backupOrder = []string{BackupNever, BackupStale, Unknown, BackupLate, BackupRecent, BackupFresh}

// WorseBackup compares two verdicts: the worse one is smaller.
func WorseBackup(a, b string) int {
	return cmp.Compare(slices.Index(backupOrder, a), slices.Index(backupOrder, b))
}

// CompareBackups puts guests whose last backup failed first, then what else needs a
// person, templates last.
func CompareBackups(a, b GuestBackup) int {
	return cmp.Or(BoolInt(a.Template)-BoolInt(b.Template), BoolInt(b.Failed())-BoolInt(a.Failed()), WorseBackup(a.Verdict, b.Verdict),
		BoolInt(b.Covered == NotCovered)-BoolInt(a.Covered == NotCovered), cmp.Compare(a.VMID, b.VMID), cmp.Compare(a.Cluster, b.Cluster))
}

// BackupSummary counts all guests of an answer, before filters. Fresh to Unknown
// count verdicts; Uncovered are guests that no enabled job takes, LastRunFailed
// those whose last run failed. VolumesExcluded counts the volumes that their backups
// leave out. Templates are in no other count.
type BackupSummary struct {
	Guests          int `json:"guests"`
	Fresh           int `json:"fresh"`
	Late            int `json:"late"`
	Recent          int `json:"recent"`
	Stale           int `json:"stale"`
	Never           int `json:"never"`
	Unknown         int `json:"unknown"`
	Uncovered       int `json:"uncovered"`
	LastRunFailed   int `json:"last_run_failed"`
	VolumesExcluded int `json:"volumes_excluded"`
	Templates       int `json:"templates,omitempty"`
}

// Count adds a guest.
func (s *BackupSummary) Count(r GuestBackup) {
	s.Guests++
	*map[string]*int{
		BackupFresh: &s.Fresh, BackupLate: &s.Late, BackupRecent: &s.Recent, BackupStale: &s.Stale, BackupNever: &s.Never, Unknown: &s.Unknown,
	}[r.Verdict]++
	s.Uncovered += BoolInt(r.Covered == NotCovered)
	s.LastRunFailed += BoolInt(r.Failed())
	s.VolumesExcluded += len(r.ExcludedVolumes)
}

// A ReadStorage says whether a backup storage was read. A disabled one is not,
// and takes nothing from the answer.
type ReadStorage struct {
	Storage     string `json:"storage"`
	Node        string `json:"node,omitempty"`
	Cluster     string `json:"cluster,omitempty"`
	Read        bool   `json:"read"`
	Disabled    bool   `json:"disabled,omitempty"`
	Reason      string `json:"reason,omitempty"`
	Archives    int    `json:"archives,omitempty"`
	Unfinished  int    `json:"unfinished,omitempty"`
	HostBackups int    `json:"host_backups,omitempty"`
}

// ReadStorages says of every backup storage whether it was read.
func (v *Backups) ReadStorages() []ReadStorage {
	out := []ReadStorage{}
	for _, src := range v.Sources {
		r := ReadStorage{Storage: show.Clean(src.Storage), Node: src.Node, Cluster: v.Name, Read: src.Content != nil, Reason: src.Reason}
		if st := v.Storage(src.Storage); st != nil {
			r.Disabled = st.Disabled
		}
		if c := src.Content; c != nil {
			r.Archives, r.Unfinished, r.HostBackups = len(c.Archives), len(c.Unfinished), c.HostBackups
		}
		out = append(out, r)
	}
	for _, id := range v.disabled() {
		out = append(out, ReadStorage{Storage: id, Cluster: v.Name, Disabled: true, Reason: "disabled in storage.cfg"})
	}
	show.Sort(out, func(a, b ReadStorage) int {
		return cmp.Or(cmp.Compare(a.Storage, b.Storage), cmp.Compare(a.Node, b.Node))
	})
	return out
}

// disabled are the backup storages that are switched off; when archives were not
// to be read, nothing is said of them.
func (v *Backups) disabled() []string {
	off := show.Only(v.Storages, func(s parse.StorageConfig) bool { return v.Asked && s.Disabled && HoldsBackups(s) && !v.Resting[s.ID] })
	return show.Each(off, func(s parse.StorageConfig) string { return show.Clean(s.ID) })
}

// SourceNames names the storages that were read whole and those that were not; one
// that every node has by itself is named once.
func (v *Backups) SourceNames() (read, not []string) {
	nodes := map[bool]map[string][]string{true: {}, false: {}} // whether it was read whole, and the storage
	for _, src := range v.Sources {
		all, id := nodes[src.Whole()], show.Clean(src.Storage)
		all[id] = append(all[id], show.If(!src.Shared, src.Node))
	}
	names := func(all map[string][]string) (out []string) {
		for id, on := range all {
			out = append(out, show.ID(id)+show.If(on[0] != "", " on "+show.SomeOf(on, "node")))
		}
		return out
	}
	read, not = names(nodes[true]), names(nodes[false])
	for _, id := range v.disabled() {
		not = append(not, show.ID(id)+" (disabled)")
	}
	slices.Sort(read)
	slices.Sort(not)
	return read, not
}

// Whole reports whether every backup storage was read.
func (v *Backups) Whole() bool {
	return v.Asked && v.JobsRead && !slices.ContainsFunc(v.Sources, func(src BackupSource) bool { return !src.Whole() })
}

// Guest finds a guest by its VMID, in whose order they are; nil when there is none.
func (v *Backups) Guest(vmid int) *Guest {
	return numbered(v.Guests, vmid, func(g *Guest) int { return g.VMID })
}

// Config finds a guest's configuration.
func (v *Backups) Config(vmid int) *parse.GuestConfig { return ConfigOf(v.Configs, vmid) }

// Born is since when a guest can have had backups, nil where nothing tells. A clone is as
// old as its original in its configuration, and no task names it.
func (v *Backups) Born(vmid int) *time.Time {
	born := v.Remade[vmid]
	if cfg := v.Config(vmid); cfg != nil && cfg.Current.CreatedAt != nil {
		if at := time.Unix(*cfg.Current.CreatedAt, 0); at.After(born) {
			born = at
		}
	}
	if born.IsZero() {
		return nil
	}
	return &born
}

// Subject names a guest in findings, At anything of the cluster.
func (v *Backups) Subject(vmid int) string   { return v.At("guest", fmt.Sprint(vmid)) }
func (v *Backups) At(parts ...string) string { return Subject(v.Name, parts...) }

// Wall is a moment on the nodes' wall clock, without their zone in UTC.
func (v *Backups) Wall(t time.Time) time.Time { return t.In(cmp.Or(v.Zone, time.UTC)) }

// BoolInt is 1 for true, to sort and to count.
func BoolInt(b bool) int {
	if b {
		return 1
	}
	return 0
}

// BackupTable shows people the guests' backups.
func BackupTable(rows []GuestBackup) show.Table {
	return column.Table("Guests", rows, column.List[GuestBackup]{
		{Name: "guest", Value: GuestBackup.Label}, {Name: "backup", Value: GuestBackup.VerdictText}, {Name: "newest_age_s", Header: "age"},
		{Name: "newest_storage", Header: "storage"},
		{Name: "jobs", Value: func(r GuestBackup) string { return strings.Join(r.Jobs, ",") }},
		{Name: "last_run", Value: func(r GuestBackup) string {
			if r.LastRun == nil || r.LastRun.Result == "ok" {
				return ""
			}
			return show.Join(": ", r.LastRun.Result, r.LastRun.Failure)
		}},
		{Name: "notes", Value: func(r GuestBackup) string {
			return show.Join("; ", show.If(r.Template, "template"), r.Caveats(), cmp.Or(r.CoveredReason, r.Reason))
		}},
		{Name: "without", Value: func(r GuestBackup) string {
			return strings.Join(show.Each(r.ExcludedVolumes, func(x ExcludedVolume) string { return x.Key }), ", ")
		}},
	})
}

// StorageTable shows people which backup storages were read.
func StorageTable(storages []ReadStorage, more int) show.Table {
	return show.TableOf("Backup storages", storages, "storage node read() backups=archives notes=reason",
		func(s ReadStorage) string { return show.YesNo(&s.Read) }).Noted(show.More(more, ""))
}
