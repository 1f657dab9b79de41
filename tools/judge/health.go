package judge

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"pvelens/tools/estate"
	"pvelens/tools/parse"
	"pvelens/tools/show"
)

// GuestHealth is the answer of guest_health_summary. Verdict is the worst
// finding's severity; where there is none but a check is unknown it is unknown,
// never ok.
type GuestHealth struct {
	show.Answer
	Verdict string `json:"verdict"`
	// RootCauses joins the guest's problems to their causes, as `pvelens why` does.
	RootCauses     []RootCause `json:"root_causes,omitzero"`
	MoreRootCauses int         `json:"more_root_causes,omitempty"`
	Found
	estate.Guest
	StatusReason    string                   `json:"status_reason,omitempty"`
	OnBoot          *bool                    `json:"onboot,omitempty"`
	MemorySource    string                   `json:"memory_source,omitempty"`
	HA              *estate.GuestHA          `json:"ha,omitempty"`
	Lock            *estate.GuestLock        `json:"lock,omitempty"`
	Checks          []estate.HealthCheck     `json:"checks"`
	Filesystems     []estate.FilesystemUse   `json:"filesystems,omitempty"`
	Snapshots       *estate.HealthSnapshots  `json:"snapshots,omitempty"`
	Backup          *estate.GuestBackup      `json:"backup,omitempty"`
	Storages        []estate.HealthStorage   `json:"storages,omitempty"`
	Containers      *estate.HealthContainers `json:"containers,omitempty"`
	FailedTasks     []estate.HealthTask      `json:"failed_tasks"`
	MoreFailedTasks int                      `json:"more_failed_tasks,omitempty"`
	Trend           *estate.Trend            `json:"trend,omitempty"`
	Pressure        *estate.PressureShare    `json:"pressure,omitempty"`
}

// A HealthView is everything that was read for one guest. A part that was not
// read is nil, with the reason beside it.
type HealthView struct {
	Look    estate.GuestLook
	Cluster string // "" for the only one
	Quorate bool
	Offline bool   // the cluster says so of the guest's node
	Away    string // and whether on purpose
	Now     time.Time

	Filesystems []parse.GuestFilesystem // of a container with mount points
	FSNotRead   string

	Snapshots []estate.Snapshot

	Backups    *estate.Backups // of the whole cluster
	Storage    *StorageView
	Pools      []StorageComponent     // ZFS pools below its disks that are not well
	Containers []estate.RuntimeAnswer // one a runtime
	// ContainersNotAsked is why the runtime was left alone on purpose.
	ContainersNotAsked string

	Diagnosis *Diagnosis // of all checks that concern the guest

	WantTrend bool
	History   []parse.HistoryPoint
}

// health collects checks and findings.
type health struct {
	HealthView
	j       Judge
	r       *GuestHealth
	status  *GuestStatus
	subject string
	all     []*Finding
}

// An outcome is what a check came to: what was found, and why a source is missing, "" when
// none is. A finding that is certain all the same still counts. Without a source to ask,
// result says so.
type outcome struct {
	result, reason string
	found          []*Finding
}

func checked(unknown string, found ...*Finding) outcome {
	return outcome{reason: unknown, found: found}
}

func skipped(reason string) outcome {
	return outcome{result: estate.CheckNotApplicable, reason: reason}
}

func BuildHealth(v HealthView, j Judge) *GuestHealth {
	st := BuildGuestStatus(v.Look)
	r := &GuestHealth{
		Guest: st.Guest, StatusReason: st.StatusReason, MemorySource: st.MemorySource,
		HA: st.HA, Lock: st.Lock, Filesystems: st.Filesystems, Pressure: st.Pressure, FailedTasks: []estate.HealthTask{},
	}
	r.Tags, r.Pool, r.HAState, r.CPUCount = nil, "", "", nil // get_guest_status has them
	if v.Look.Config != nil {
		r.OnBoot = show.Ptr(v.Look.Config.Current.OnBoot)
	}
	h := &health{HealthView: v, j: j, r: r, status: st, subject: estate.Subject(v.Cluster, "guest", fmt.Sprint(r.VMID))}
	h.note("state", h.state())
	h.note("lock", h.lock())
	h.note("memory", h.running(h.memory))
	h.note("cpu", h.running(h.cpu))
	h.note("disk", h.running(h.disk))
	h.note("pressure", h.running(h.pressure))
	h.note("agent", h.agent())
	h.note("storage", h.storages())
	h.note("snapshots", h.snapshots())
	backup, coverage := h.backup()
	h.note("backup", backup)
	h.note("coverage", coverage)
	h.note("containers", h.containers())
	h.note("tasks", h.tasks())
	if v.WantTrend {
		h.note("trend", h.trend())
	}
	if d := v.Diagnosis; d != nil {
		r.RootCauses = d.Causes
		result := outcome{result: d.Verdict}
		if d.Verdict == estate.Unknown {
			result.reason = "not all checks could run"
		}
		h.note("diagnosis", result)
	}
	r.Findings = Findings(h.all...)
	r.Verdict = verdict(r.Checks)
	return r
}

// verdict is the worst result; unknown is worse than info, and better than
// warning.
func verdict(checks []estate.HealthCheck) string {
	for _, worst := range []string{string(Critical), string(Warning), estate.Unknown, string(Info)} {
		if slices.ContainsFunc(checks, func(c estate.HealthCheck) bool { return c.Result == worst }) {
			return worst
		}
	}
	return estate.HealthOK
}

func (h *health) note(check string, o outcome) {
	h.Diagnosis.explain(o.found)
	worst := Findings(o.found...)
	switch {
	case o.result != "":
	case len(worst) > 0 && (worst[0].Severity != Info || o.reason == ""):
		o.result = string(worst[0].Severity)
	default:
		o.result = show.Either(o.reason == "", estate.HealthOK, estate.Unknown)
	}
	h.all = append(h.all, o.found...)
	h.r.Checks = append(h.r.Checks, estate.HealthCheck{Check: check, Result: o.result, Reason: o.reason})
}

// running makes a check that needs a guest that runs.
func (h *health) running(look func() outcome) outcome {
	switch {
	case h.r.Status == estate.Unknown:
		return checked(cmp.Or(h.r.StatusReason, "the state is unknown"))
	case !h.Look.Alive(h.r.Status):
		return skipped("the guest is " + h.r.Status)
	}
	return look()
}

func (h *health) state() outcome {
	found := []*Finding{h.j.guestState(h.subject, h.Look)}
	switch {
	case !h.Quorate:
		found = append(found, h.j.noQuorum(estate.Subject(h.Cluster, "cluster")))
	case h.Offline:
		found = append(found, h.j.offline(estate.Subject(h.Cluster, "node", h.r.Node), h.Away))
	}
	if h.r.HA != nil {
		found = append(found, h.j.service(h.subject, h.r.HA.State, h.r.Node).restoringHAState(h.r.HA.Wanted))
	}
	return checked(show.If(h.r.Status == estate.Unknown, cmp.Or(h.r.StatusReason, "the state is unknown")), found...)
}

func (h *health) lock() outcome {
	unknown := ""
	switch k := h.r.Lock; {
	case h.Look.Config == nil:
		unknown = "the configuration could not be read"
	case k != nil && k.Explained == nil:
		unknown = k.Reason
	}
	return checked(unknown, h.j.guestLock(h.subject, h.Look))
}

func (h *health) memory() outcome {
	unknown := show.If(estate.Ratio(h.r.MemoryUsedBytes, h.r.MemoryTotalBytes) == nil, "no measurement is available")
	return checked(unknown, h.j.guestMemory(h.subject, h.Look, h.status)...)
}

func (h *health) cpu() outcome {
	hour := estate.LastHour(h.History)
	measured := hour != nil || h.r.CPURatio != nil
	if !measured && h.r.Status != estate.Running {
		return skipped("the guest is " + h.r.Status)
	}
	return checked(show.If(!measured, "no measurement is available"), h.j.guestCPU(h.subject, h.Look, h.status, hour), h.j.throttled(h.subject, h.status))
}

func (h *health) disk() outcome {
	switch {
	case h.r.Type == "lxc":
		unknown := h.containerDisks()
		return checked(unknown, h.j.guestFilesystems(h.subject, h.r.Filesystems)...)
	case h.Look.Agent != nil && len(h.r.Filesystems) > 0:
		return checked("", h.j.guestFilesystems(h.subject, h.r.Filesystems)...)
	case h.status.AgentState == estate.NotConfigured:
		return checked("the guest agent is not enabled")
	case h.r.Status != estate.Running:
		return checked("the guest agent is not queried while the VM is " + h.r.Status)
	case h.r.Lock != nil && h.status.AgentState == estate.AgentNotAsked:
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
	if h.r.Pressure == nil {
		return checked("the node reports no pressure figures for its guests")
	}
	return checked("", h.j.guestPressure(h.subject, h.Look, h.status)...)
}

func (h *health) agent() outcome {
	found := h.j.guestAgent(h.subject, h.Look)
	switch {
	case h.r.Type != "qemu" || h.r.Template:
		return skipped("only VMs have a guest agent")
	case found != nil || h.status.AgentState == estate.NotConfigured:
		return checked("", found)
	}
	return h.running(func() outcome {
		switch t := h.Look.AgentState; {
		case h.r.Status != estate.Running:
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
	names := estate.DiskStorages(*h.Look.Config)
	rows := slices.DeleteFunc(StorageRows(*h.Storage, true, false), func(r estate.Storage) bool {
		return r.Node != h.r.Node && r.Node != "" || !slices.Contains(names, r.Storage)
	})
	unknown := ""
	for _, r := range rows {
		h.r.Storages = append(h.r.Storages, estate.HealthStorage{Storage: r.Storage, State: r.State, UsedRatio: r.UsedRatio, Reason: r.Reason})
		if r.State == estate.Unknown {
			unknown = r.Storage + ": " + r.Reason
		}
	}
	found := h.j.storageFindingsAmong(*h.Storage, rows, StorageRows(*h.Storage, false, false))
	found = append(found, h.j.Unusable(*h.Storage, *h.Look.Config)...)
	return checked(unknown, append(found, FindingsOf(h.Pools)...)...)
}

func (h *health) snapshots() outcome {
	if h.Look.Config == nil {
		return checked("the configuration could not be read")
	}
	sum := &estate.HealthSnapshots{Count: len(h.Snapshots)}
	for _, s := range h.Snapshots {
		sum.WithRAM += estate.BoolInt(s.WithRAM)
		if s.CreatedAt != "" && (sum.OldestAt == "" || s.CreatedAt < sum.OldestAt) {
			sum.OldestAt = s.CreatedAt
		}
		sum.NewestAt = max(sum.NewestAt, s.CreatedAt)
	}
	h.r.Snapshots = sum
	_, findings := h.j.GuestSnapshots(h.subject, h.Look.Row, *h.Look.Config, h.Snapshots, nil)
	return checked("", findings...)
}

// backup checks the archives, coverage the jobs and what backups leave out.
func (h *health) backup() (backup, coverage outcome) {
	var row *estate.GuestBackup
	var findings []*Finding
	if h.Backups != nil {
		row, findings = h.j.Backups(h.Backups).Of(h.r.VMID)
	}
	if h.r.Backup = row; row == nil {
		return checked("the backup storage configuration could not be read"), checked("the backup jobs could not be read")
	}
	backup.reason = show.If(row.Verdict == estate.Unknown, row.Reason)
	coverage.reason = show.If(row.Covered == estate.Unknown || row.ExcludedVolumes == nil, "the backup jobs or the configuration could not be read")
	for _, f := range findings {
		of := show.Either(aboutCoverage(f), &coverage, &backup)
		of.found = append(of.found, f)
	}
	return backup, coverage
}

func (h *health) containers() outcome {
	answers := h.Containers
	switch {
	case h.ContainersNotAsked != "":
		h.r.Containers = &estate.HealthContainers{Status: estate.AgentNotAsked, Reason: h.ContainersNotAsked}
		return outcome{result: estate.CheckNotAsked, reason: h.ContainersNotAsked}
	case len(answers) == 0:
		return h.running(func() outcome {
			if h.r.Status != estate.Running {
				return skipped("the guest is " + h.r.Status)
			}
			return checked("the runtime was not queried")
		})
	}
	sum := estate.SumPlaces(answers)
	h.r.Containers = &sum
	found, why := Merged(h.j.ContainerFindings(answers, nil)), cmp.Or(sum.Reason, sum.Status)
	switch sum.Status {
	case estate.PlaceOK:
		why = ""
	case estate.PlaceDaemonStopped:
		if len(found) == 0 {
			return outcome{result: estate.CheckNotAsked, reason: sum.Reason}
		}
		why = ""
	case estate.PlaceGuestStopped, estate.PlaceNoDocker:
		return skipped(why)
	}
	return checked(why, found...)
}

func (h *health) tasks() outcome {
	if h.Look.Tasks == nil {
		return checked("the node's tasks could not be read")
	}
	facts := estate.TaskFacts{Node: h.r.Node, Cluster: h.Cluster, Boot: h.Look.Boot(), Now: h.Now}
	facts.Tasks = show.Only(h.Look.Tasks, func(t parse.Task) bool {
		return t.VMID != nil && *t.VMID == h.r.VMID && !estate.IsConsole(t.Type)
	})
	rows := estate.TaskRows(facts, h.Now.Add(-estate.RecentTasks))
	for _, r := range rows {
		if r.Result == parse.TaskFailed {
			h.r.FailedTasks = append(h.r.FailedTasks, estate.HealthTask{Type: r.Type, StartedAt: r.StartedAt, User: r.User, Status: r.Message})
		}
	}
	rows = slices.DeleteFunc(rows, func(r estate.Task) bool { return r.Type == "vzdump" }) // the backup check says more of these
	return checked("", h.j.TaskFindings(rows)...)
}

func (h *health) trend() outcome {
	if h.History == nil {
		return h.running(func() outcome { return checked("the node's history could not be read") })
	}
	h.r.Trend = estate.TrendOf(h.History)
	return checked(show.If(h.r.Trend == nil, "nothing was measured in the last day"))
}

func (r *GuestHealth) Tables() []show.Table {
	checks := show.TableOf(fmt.Sprintf("%s on %s: %s, verdict %s", r.Who(), r.Node, r.Status, r.Verdict), r.Checks, "check result reason")
	facts := []string{"uptime", show.Seconds(r.UptimeS), "cpu", show.Percent(r.CPURatio)}
	if r.MemoryUsedBytes != nil {
		facts = append(facts, "memory", estate.Share(show.Bytes(r.MemoryUsedBytes), show.Bytes(r.MemoryTotalBytes), estate.MemoryWords[r.MemorySource]))
	}
	for _, f := range r.Filesystems {
		facts = append(facts, "disk "+f.MountPoint, estate.Share(show.Bytes(f.UsedBytes), show.Bytes(f.TotalBytes), show.Percent(f.UsedRatio)))
	}
	if s := r.Snapshots; s != nil {
		facts = append(facts, "snapshots", fmt.Sprint(s.Count)+show.If(s.OldestAt != "", " (oldest "+s.OldestAt+")"))
	}
	if b := r.Backup; b != nil {
		facts = append(facts, "newest backup", estate.Share(cmp.Or(b.NewestAt, b.Verdict), b.NewestStorage, show.Seconds(b.NewestAgeS)))
		for _, p := range b.Promises {
			facts = append(facts, "backup job", strings.TrimSpace(p.Job+" "+p.Schedule+" to "+p.Storage)+": "+p.Verdict)
		}
		for _, p := range b.Passed {
			facts = append(facts, "skipped by job", p.Job+": "+p.Reason)
		}
	}
	if c := r.Containers; c != nil && c.Containers != nil && c.Running != nil {
		facts = append(facts, "containers", fmt.Sprintf("%d, %d running", *c.Containers, *c.Running))
	}
	for _, s := range r.Storages {
		facts = append(facts, "storage "+s.Storage, estate.Share(s.State, "", show.Percent(s.UsedRatio)))
	}
	for _, t := range r.FailedTasks {
		facts = append(facts, "failed task", t.StartedAt+" "+t.Type+": "+t.Status)
	}
	if t := r.Trend; t != nil {
		facts = append(facts, "last day", fmt.Sprintf("CPU average %s, peak %s, last hour %s; memory peak %s; %s of data",
			show.Percent(t.CPUMeanRatio), show.Percent(t.CPUMaxRatio), show.Percent(t.CPULastHourRatio), show.Bytes(t.MemoryMaxBytes), show.Seconds(&t.MeasuredS)))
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
	if causes := r.unlistedCauses(); len(causes) > 0 {
		return causes[0].Brief().Sentence()
	}
	return ""
}
