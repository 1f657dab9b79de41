package judge

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"pvelens/tools/model"
	"pvelens/tools/parse"
	"pvelens/tools/show"
)

// GuestHealth is the answer of guest_health_summary. It adds measurements to a [Diagnosis], whose
// verdict it has.
type GuestHealth struct {
	show.Answer
	Verdict string `json:"verdict"`
	// RootCauses joins the guest's problems to their causes, as `pvelens why` does.
	RootCauses     []RootCause `json:"root_causes,omitzero"`
	MoreRootCauses int         `json:"more_root_causes,omitempty"`
	Found
	model.Guest
	StatusReason    string                  `json:"status_reason,omitempty"`
	OnBoot          *bool                   `json:"onboot,omitempty"`
	MemorySource    string                  `json:"memory_source,omitempty"`
	HA              *model.GuestHA          `json:"ha,omitempty"`
	Lock            *model.GuestLock        `json:"lock,omitempty"`
	Checks          []model.HealthCheck     `json:"checks"`
	Filesystems     []model.FilesystemUse   `json:"filesystems,omitempty"`
	Snapshots       *model.HealthSnapshots  `json:"snapshots,omitempty"`
	Backup          *model.GuestBackup      `json:"backup,omitempty"`
	Storages        []model.HealthStorage   `json:"storages,omitempty"`
	Containers      *model.HealthContainers `json:"containers,omitempty"`
	FailedTasks     []model.HealthTask      `json:"failed_tasks"`
	MoreFailedTasks int                     `json:"more_failed_tasks,omitempty"`
	Trend           *model.Trend            `json:"trend,omitempty"`
	Pressure        *model.PressureShare    `json:"pressure,omitempty"`

	trouble string
}

// A HealthView is everything that was read for one guest. A part that was not
// read is nil, with the reason beside it.
type HealthView struct {
	Look    model.GuestLook
	Cluster string // "" for the only one
	Quorate bool
	Offline bool   // the cluster says so of the guest's node
	Away    string // and whether on purpose
	Now     time.Time

	Filesystems []parse.GuestFilesystem // of a container with mount points
	FSNotRead   string

	Snapshots []model.Snapshot

	Backups    *model.Backups // of the whole cluster
	Storage    *StorageView
	Pools      []StorageComponent    // ZFS pools below its disks that are not well
	Containers []model.RuntimeAnswer // one a runtime
	// ContainersNotAsked is why the runtime was left alone on purpose.
	ContainersNotAsked string

	// Diagnosis supplies the findings and the verdict. Without one, only the view is evaluated.
	Diagnosis *Diagnosis
	// Trouble is a sentence about a failure that no finding describes, such as that of a dependency.
	Trouble string

	WantTrend bool
	History   []parse.HistoryPoint
}

// health fills in the measurements, and says which are missing.
type health struct {
	HealthView
	j      Judge
	r      *GuestHealth
	status *GuestStatus
}

// An outcome is the result of a row of checks that has no finding.
type outcome struct{ result, reason string }

func checked(unknown string) outcome {
	return outcome{show.Either(unknown == "", model.HealthOK, model.Unknown), unknown}
}

func skipped(reason string) outcome {
	return outcome{result: model.CheckNotApplicable, reason: reason}
}

// BuildHealth sorts a guest's findings into rows of checks, beside its measurements.
func BuildHealth(v HealthView, j Judge) *GuestHealth {
	st := BuildGuestStatus(v.Look)
	r := &GuestHealth{
		Guest: st.Guest, StatusReason: st.StatusReason, MemorySource: st.MemorySource,
		HA: st.HA, Lock: st.Lock, Filesystems: st.Filesystems, Pressure: st.Pressure, FailedTasks: []model.HealthTask{},
	}
	r.Tags, r.Pool, r.HAState, r.CPUCount = nil, "", "", nil // get_guest_status has them
	if v.Look.Config != nil {
		r.OnBoot = show.Ptr(v.Look.Config.Current.OnBoot)
	}
	h := &health{HealthView: v, j: j, r: r, status: st}
	backup, coverage := h.backup()
	rows := []healthRow{
		{"state", h.state(), []string{"GUEST_STOPPED_ONBOOT", "GUEST_NO_ONBOOT", "GUEST_PAUSED", "GUEST_IO_ERROR", "HA_RESOURCE_ERROR", "HA_FENCE", "NODE_OFFLINE", "CLUSTER_NO_QUORUM"}},
		{"lock", h.lock(), []string{"GUEST_LOCKED"}},
		{"memory", h.running(h.memory), []string{"GUEST_MEM_", "GUEST_OOM", "GUEST_BALLOON_"}},
		{"cpu", h.running(h.cpu), []string{"GUEST_CPU_HIGH", "GUEST_CPU_THROTTLED"}},
		{"disk", h.running(h.disk), []string{"GUEST_FS_"}},
		{"pressure", h.running(h.pressure), []string{"PRESSURE_"}},
		{"agent", h.agent(), []string{"GUEST_AGENT_"}},
		{"storage", h.storages(), []string{"STORAGE_", "GUEST_STORAGE_", "LVM_", "THIN_", "ZFS_"}},
		{"snapshots", h.snapshots(), []string{"SNAPSHOT_OLD", "SNAPSHOT_MANY", "SNAPSHOT_STUCK"}},
		{"backup", backup, []string{"BACKUP_"}},
		{"coverage", coverage, []string{"BACKUP_UNCOVERED", "BACKUP_DISK_EXCLUDED"}},
		{"containers", h.containers(), []string{"DOCKER_", "COMPOSE_", "PORT_", "VOLUME_", "CT_DOCKER_"}},
		{"tasks", h.tasks(), []string{"TASK_"}},
	}
	if v.WantTrend {
		rows = append(rows, healthRow{name: "trend", outcome: h.trend()})
	}
	d := v.Diagnosis
	if d == nil {
		r.fill(rows, h.evaluateView())
		r.Verdict = worstResult(r.Checks)
		return r
	}
	for i, row := range rows {
		if row.result == model.HealthOK && slices.ContainsFunc(d.undecided, row.hasCode) {
			rows[i].outcome = checked("its check could not run")
		}
	}
	r.fill(rows, d.findings)
	reason := cmp.Or(v.Trouble, show.If(d.Verdict == model.Unknown, "not all checks could run"))
	r.Checks = append(r.Checks, model.HealthCheck{Check: "diagnosis", Result: d.Verdict, Reason: reason})
	r.Verdict, r.RootCauses, r.trouble = d.Verdict, d.Causes, v.Trouble
	return r
}

// A healthRow displays the findings whose codes start with one of its prefixes.
type healthRow struct {
	name string
	outcome
	prefixes []string
}

func (row healthRow) shows(f *Finding) bool { return row.hasCode(f.Code) }

func (row healthRow) hasCode(code string) bool {
	return slices.ContainsFunc(row.prefixes, func(prefix string) bool { return strings.HasPrefix(code, prefix) })
}

// fill gives each finding to the last row that shows it. The others appear only as root causes.
func (r *GuestHealth) fill(rows []healthRow, findings []Finding) {
	var shown []*Finding
	rest := show.Each(findings, show.Ptr)
	r.Checks = make([]model.HealthCheck, len(rows))
	for i, row := range slices.Backward(rows) {
		own := show.Only(rest, row.shows)
		if row.name == "containers" {
			own = Merged(own)
		}
		if worst := Findings(own...); len(worst) > 0 && (worst[0].Severity != Info || row.result != model.Unknown) {
			row.result = string(worst[0].Severity)
		}
		r.Checks[i] = model.HealthCheck{Check: row.name, Result: row.result, Reason: row.reason}
		shown, rest = append(shown, own...), slices.DeleteFunc(rest, row.shows)
	}
	r.Findings = Findings(shown...)
}

// running makes a check that needs a guest that runs.
func (h *health) running(look func() outcome) outcome {
	switch {
	case h.r.Status == model.Unknown:
		return checked(cmp.Or(h.r.StatusReason, "the state is unknown"))
	case !h.Look.Alive(h.r.Status):
		return skipped("the guest is " + h.r.Status)
	}
	return look()
}

func (h *health) state() outcome {
	return checked(show.If(h.r.Status == model.Unknown, cmp.Or(h.r.StatusReason, "the state is unknown")))
}

func (h *health) lock() outcome {
	unknown := ""
	switch k := h.r.Lock; {
	case h.Look.Config == nil:
		unknown = "the configuration could not be read"
	case k != nil && k.Explained == nil:
		unknown = k.Reason
	}
	return checked(unknown)
}

func (h *health) memory() outcome {
	unknown := show.If(model.Ratio(h.r.MemoryUsedBytes, h.r.MemoryTotalBytes) == nil, "no measurement is available")
	return checked(unknown)
}

func (h *health) cpu() outcome {
	measured := model.LastHour(h.History) != nil || h.r.CPURatio != nil
	if !measured && h.r.Status != model.Running {
		return skipped("the guest is " + h.r.Status)
	}
	return checked(show.If(!measured, "no measurement is available"))
}

func (h *health) disk() outcome {
	switch {
	case h.r.Type == "lxc":
		return checked(h.containerDisks())
	case len(h.status.Unmeasured) > 0:
		return checked("the usage of " + show.Few(h.status.Unmeasured) + " could not be measured")
	case h.Look.Agent != nil && len(h.r.Filesystems) > 0:
		return checked("")
	case h.status.AgentState == model.NotConfigured:
		return checked("the guest agent is not enabled")
	case h.r.Status != model.Running:
		return checked("the guest agent is not queried while the VM is " + h.r.Status)
	case h.r.Lock != nil && h.status.AgentState == model.AgentNotAsked:
		return checked("the guest agent is not queried while the VM is locked")
	}
	return checked("the guest agent reported no filesystems (" + h.status.AgentState + ")")
}

// containerDisks lists the filesystems of a container: by df inside it where it
// has mount points, else pvestatd's figure of its root. It returns why something
// is missing.
func (h *health) containerDisks() string {
	h.r.Filesystems = containerFilesystems(h.Look, h.status, h.Filesystems)
	if len(h.r.Filesystems) == 0 {
		return cmp.Or(h.FSNotRead, "no measurement is available")
	}
	return h.FSNotRead
}

func (h *health) pressure() outcome {
	return checked(show.If(h.r.Pressure == nil, "the node reports no pressure figures for its guests"))
}

func (h *health) agent() outcome {
	switch {
	case h.r.Type != "qemu" || h.r.Template:
		return skipped("only VMs have a guest agent")
	case h.Look.AgentUnresponsive() || h.status.AgentState == model.NotConfigured:
		return checked("")
	}
	return h.running(func() outcome {
		switch t := h.Look.AgentState; {
		case h.r.Status != model.Running:
			return skipped("the guest is " + h.r.Status)
		case t == parse.NoTrouble && h.Look.Agent == nil:
			return checked(show.Either(h.r.Lock != nil, "the agent is not queried while the VM is locked", "the agent was not queried"))
		case t == parse.NoTrouble, t == parse.AgentBlocked, t == parse.AgentUnsupported:
			return checked("")
		default:
			return checked("the agent request failed: " + string(t))
		}
	})
}

func (h *health) storages() outcome {
	if h.Storage == nil || h.Look.Config == nil {
		return checked("the storage configuration could not be read")
	}
	unknown := ""
	for _, r := range h.storageRows() {
		h.r.Storages = append(h.r.Storages, model.HealthStorage{Storage: r.Storage, State: r.State, UsedRatio: r.UsedRatio, Reason: r.Reason})
		if r.State == model.Unknown {
			unknown = r.Storage + ": " + r.Reason
		}
	}
	return checked(unknown)
}

func (h *health) storageRows() []model.Storage {
	names := model.DiskStorages(*h.Look.Config)
	return slices.DeleteFunc(StorageRows(*h.Storage, true, false), func(r model.Storage) bool {
		return r.Node != h.r.Node && r.Node != "" || !slices.Contains(names, r.Storage)
	})
}

func (h *health) snapshots() outcome {
	if h.Look.Config == nil {
		return checked("the configuration could not be read")
	}
	sum := &model.HealthSnapshots{Count: len(h.Snapshots)}
	for _, s := range h.Snapshots {
		sum.WithRAM += model.BoolInt(s.WithRAM)
		if s.CreatedAt != "" && (sum.OldestAt == "" || s.CreatedAt < sum.OldestAt) {
			sum.OldestAt = s.CreatedAt
		}
		sum.NewestAt = max(sum.NewestAt, s.CreatedAt)
	}
	h.r.Snapshots = sum
	return checked("")
}

// backup checks the archives, coverage the jobs and what backups leave out.
func (h *health) backup() (backup, coverage outcome) {
	var row *model.GuestBackup
	if h.Backups != nil {
		row, _ = h.j.Backups(h.Backups).Of(h.r.VMID)
	}
	if h.r.Backup = row; row == nil {
		return checked("the backup storage configuration could not be read"), checked("the backup jobs could not be read")
	}
	return checked(show.If(row.Verdict == model.Unknown, row.Reason)),
		checked(show.If(row.Covered == model.Unknown || row.ExcludedVolumes == nil, "the backup jobs or the configuration could not be read"))
}

func (h *health) containers() outcome {
	answers := h.Containers
	switch {
	case h.ContainersNotAsked != "":
		h.r.Containers = &model.HealthContainers{Status: model.AgentNotAsked, Reason: h.ContainersNotAsked}
		return outcome{result: model.CheckNotAsked, reason: h.ContainersNotAsked}
	case len(answers) == 0:
		return h.running(func() outcome {
			if h.r.Status != model.Running {
				return skipped("the guest is " + h.r.Status)
			}
			return checked("the runtime was not queried")
		})
	}
	sum := model.SumPlaces(answers)
	h.r.Containers = &sum
	why := cmp.Or(sum.Reason, sum.Status)
	switch sum.Status {
	case model.PlaceOK:
		why = ""
	case model.PlaceDaemonStopped:
		return outcome{result: model.CheckNotAsked, reason: sum.Reason}
	case model.PlaceGuestStopped, model.PlaceNoDocker:
		return skipped(why)
	}
	return checked(why)
}

func (h *health) tasks() outcome {
	if h.Look.Tasks == nil {
		return checked("the node's tasks could not be read")
	}
	for _, r := range h.taskRows() {
		if r.Result == parse.TaskFailed {
			h.r.FailedTasks = append(h.r.FailedTasks, model.HealthTask{Type: r.Type, StartedAt: r.StartedAt, User: r.User, Status: r.Message})
		}
	}
	return checked("")
}

func (h *health) taskRows() []model.Task {
	facts := model.TaskFacts{Node: h.r.Node, Cluster: h.Cluster, Boot: h.Look.Boot(), Now: h.Now}
	facts.Tasks = show.Only(h.Look.Tasks, func(t parse.Task) bool {
		return t.VMID != nil && *t.VMID == h.r.VMID && !model.IsConsole(t.Type)
	})
	return model.TaskRows(facts, h.Now.Add(-model.RecentTasks))
}

func (h *health) trend() outcome {
	if h.History == nil {
		return h.running(func() outcome { return checked("the node's history could not be read") })
	}
	h.r.Trend = model.TrendOf(h.History)
	return checked(show.If(h.r.Trend == nil, "nothing was measured in the last day"))
}

func (r *GuestHealth) Tables() []show.Table {
	rows := show.ProblemsFirst(r.Checks, func(c model.HealthCheck) bool { return c.Result == string(Critical) || c.Result == string(Warning) })
	checks := show.TableOf(fmt.Sprintf("%s on %s: %s, verdict %s.", r.Who(), r.Node, r.Status, r.Verdict), rows, "check result reason")
	facts := []string{"uptime", show.Elapsed(r.UptimeS), "cpu", show.Percent(r.CPURatio)}
	if r.MemoryUsedBytes != nil {
		facts = append(facts, "memory", usageText(r.MemoryUsedBytes, r.MemoryTotalBytes, model.MemoryWords[r.MemorySource]))
	}
	facts = append(facts, filesystemFacts("disk ", r.Filesystems)...)
	if s := r.Snapshots; s != nil {
		facts = append(facts, "snapshots", fmt.Sprint(s.Count)+show.If(s.OldestAt != "", " (oldest "+s.OldestAt+")"))
	}
	if b := r.Backup; b != nil {
		facts = append(facts, "newest backup", model.Share(show.Join(" on ", cmp.Or(b.NewestAt, model.BackupVerdictText(b.Verdict)), b.NewestStorage), "", show.Elapsed(b.NewestAgeS)))
		for _, p := range b.Promises {
			facts = append(facts, "backup job", strings.TrimSpace(p.Job+" "+p.Schedule+" to "+p.Storage)+": "+model.BackupVerdictText(p.Verdict))
		}
		for _, p := range b.Passed {
			facts = append(facts, "skipped by job", p.Job+": "+p.Reason)
		}
	}
	if c := r.Containers; c != nil && c.Containers != nil && c.Running != nil {
		facts = append(facts, "containers", fmt.Sprintf("%d, %d running", *c.Containers, *c.Running))
	}
	for _, s := range r.Storages {
		facts = append(facts, "storage "+s.Storage, model.Share(s.State, "", show.Percent(s.UsedRatio)))
	}
	for _, t := range r.FailedTasks {
		facts = append(facts, "failed task", t.StartedAt+" "+t.Type+": "+t.Status)
	}
	if t := r.Trend; t != nil {
		facts = append(facts, "last day", fmt.Sprintf("CPU average %s, peak %s, last hour %s; memory peak %s; %s of data",
			show.Percent(t.CPUMeanRatio), show.Percent(t.CPUMaxRatio), show.Percent(t.CPULastHourRatio), show.Size(t.MemoryMaxBytes), show.Long(t.MeasuredS)))
	}
	return append(r.Below(append([]show.Table{checks}, r.causeTables()...)...), show.Facts("", facts...))
}

// unlistedCauses returns the causes that are not among the findings.
func (r *GuestHealth) unlistedCauses() []RootCause {
	return show.Only(r.RootCauses, func(c RootCause) bool {
		return !slices.ContainsFunc(r.Findings, func(f Finding) bool { return f.Code == c.Code })
	})
}

func (r *GuestHealth) causeTables() []show.Table {
	causes := r.unlistedCauses()
	if len(causes) == 0 {
		return nil
	}
	return []show.Table{show.TableOf("Causes", causes, "who code what").Noted("`pvelens why` shows the evidence and the next step.")}
}

// Sentence names the most urgent cause that the findings do not already state.
func (r *GuestHealth) Sentence() string {
	if causes := r.unlistedCauses(); len(causes) > 0 && r.trouble == "" {
		return causes[0].Brief().Sentence()
	}
	return r.trouble
}
