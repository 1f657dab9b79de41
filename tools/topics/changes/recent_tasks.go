package changes

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"pvelens/allowlist"
	"pvelens/tools/collect"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/logread"
	"pvelens/tools/collect/nodestatus"
	"pvelens/tools/concurrent"
	"pvelens/tools/judge"
	"pvelens/tools/model"
	"pvelens/tools/parse"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/toolkit"
	"pvelens/tools/topics/lookup"
)

// TaskList is the answer of recent_tasks, the latest first. Windows has, in a
// concise answer, only the nodes of which not all was read.
type TaskList struct {
	show.Answer
	Since  string           `json:"since"`
	Counts model.TaskCounts `json:"counts"`
	show.Page
	Items       []model.Task       `json:"items"`
	Windows     []model.TaskWindow `json:"windows"`
	MoreWindows int                `json:"more_windows,omitempty"`
	judge.Found

	labels    map[string]string // of the guests, by subject
	namesLogs bool              // rows show the UPID by which get_logs finds them
	flags     []string          // select the profile in a command
	// sharedJobs counts the backups that a list of one guest's tasks leaves out.
	sharedJobs model.TaskCounts
	unread     bool // no host's list was read, so Counts means nothing
}

const tasksUnread = "No task list could be read."

// sharedJobsNote keeps a guest's empty list from suggesting that no backup ran or failed.
func (l *TaskList) sharedJobsNote() string {
	c := l.sharedJobs
	return show.If(c.Backups > 0, fmt.Sprintf("Not listed: %s of several guests on its node, of which %d failed.", show.Many(c.Backups, "backup job"), c.Failed))
}

// showsUPID reports whether a row's UPID is worth its room.
func (l *TaskList) showsUPID(r model.Task) bool { return l.namesLogs && r.Result != parse.TaskOK }

// Sentence says what failed last.
func (l *TaskList) Sentence() string { return show.Join(" ", l.lastFailure(), l.sharedJobsNote()) }

func (l *TaskList) lastFailure() string {
	if l.unread {
		return tasksUnread
	}
	c := l.Counts
	all := show.Many(c.OK+c.Warnings+c.Failed+c.Unknown+c.Running, "task")
	if c.Failed == 0 {
		return show.Either(len(l.Items) == 0, "No tasks found.", "No failures reported in "+all+".")
	}
	text := fmt.Sprintf("%d of %s failed", c.Failed, all)
	if i := slices.IndexFunc(l.Items, func(r model.Task) bool { return r.Result == parse.TaskFailed }); i >= 0 {
		r := l.Items[i]
		who := show.If(r.About() != "", show.ID(r.About())) + show.If(r.Guest != "", " "+show.ID(r.Guest))
		text += fmt.Sprintf(", most recently %s on %s at %s: %s", show.Join(" ", show.ID(r.Type), who), r.Node, r.StartedAt, show.Because(r.Message, "no error message"))
	}
	return text + "."
}

// Brief takes away what a concise answer does not need.
func (l *TaskList) Brief() {
	for i := range l.Items {
		r := &l.Items[i]
		r.UPID, r.EndedAt = show.If(l.showsUPID(*r), r.UPID), ""
		if n := len(r.Guests); n > 10 {
			r.Guests = r.Guests[:10]
			r.ReasonsUnknown = fmt.Sprintf("and %d more guests", n-10)
		}
	}
	l.Windows = slices.DeleteFunc(l.Windows, func(w model.TaskWindow) bool { return w.Read && w.Whole })
}

// Tables shows the tasks to people.
func (l *TaskList) Tables() []show.Table {
	t := show.Table{Title: l.Sentence(), Columns: []string{"started", ">duration", "node", "task", "about", "user", "result", "message"}}
	// Guest names can crowd out the node column, so the other tasks then name their node there.
	hasGuests := slices.ContainsFunc(l.Items, func(r model.Task) bool { return r.Guest != "" || r.VMID != nil || len(r.Guests) > 0 })
	for _, r := range l.Items {
		about := cmp.Or(r.Guest, show.If(hasGuests, r.Node))
		if r.VMID != nil {
			about = l.guestLabel(r.Cluster, *r.VMID, r.Guest)
		}
		message := show.Join("; ", r.Message, r.Cause, show.If(len(r.Guests) == 0, r.ReasonsUnknown))
		t.Rows = append(t.Rows, []string{r.StartedAt, show.Seconds(r.DurationS), r.Node, r.What(), about, r.User, r.Result, message})
		for _, g := range r.Guests {
			t.Rows = append(t.Rows, []string{"", "", "", "  guest", l.guestLabel(r.Cluster, g.VMID, g.Guest), "", "failed", g.Reason})
		}
		if len(r.Guests) > 0 && r.ReasonsUnknown != "" {
			t.Rows = append(t.Rows, []string{"", "", "", "  other guests", "", "", "", r.ReasonsUnknown})
		}
	}
	c := l.Counts
	sum := fmt.Sprintf("%d ok, %d with warnings, %d failed, %d unknown, %d running", c.OK, c.Warnings, c.Failed, c.Unknown, c.Running)
	t = t.Noted(toolkit.PageNote(l.Page, "tasks"), "Since "+l.Since+": "+sum, show.If(c.Backups == 0 && len(l.Items) > 0, "None of these tasks is a backup."))
	if l.unread {
		t.Notes = nil
	}
	t = l.withLogCommands(t)
	for _, w := range l.Windows {
		switch {
		case !w.Read:
			t.Notes = append(t.Notes, w.Node+": not read: "+w.Reason)
		case !w.Whole && w.OldestAt == "":
			t.Notes = append(t.Notes, w.Node+": earlier tasks may have been archived")
		case !w.Whole:
			t.Notes = append(t.Notes, w.Node+": task history starts at "+w.OldestAt)
		}
	}
	return l.Below(t)
}

// withLogCommands adds the commands that show the logs of the latest tasks that did not succeed.
func (l *TaskList) withLogCommands(t show.Table) show.Table {
	const most = 3
	if !l.namesLogs || len(l.Items) == 0 {
		return t
	}
	t = t.Noted("pvelens logs takes a task's UPID, which `pvelens tasks --fields started_at,upid` lists.")
	wanted := show.Only(l.Items, l.showsUPID)
	for _, r := range wanted[:min(len(wanted), most)] {
		task, err := logread.ParseTask(r.UPID)
		if onServer, ok := logread.ParseServerTask(r.UPID); ok {
			task, err = onServer, nil
		}
		if err == nil && !model.IsConsole(task.Type) {
			t.CommandNotes = append(t.CommandNotes, len(t.Notes))
			t = t.Noted(strings.Join(append([]string{"pvelens", "logs", task.ID}, l.flags...), " "))
		}
	}
	return t
}

type recentTasksIn struct {
	toolkit.Common
	toolkit.Listed
	Guest  inventory.Text `json:"guest,omitempty" help:"only this guest (VMID or name)" pos:"true"`
	Node   string         `json:"node,omitempty" help:"one node or backup server"`
	Type   string         `json:"type,omitempty" help:"only this type, such as vzdump or qmigrate" max:"40"`
	Failed bool           `json:"failed,omitempty" help:"only tasks that failed"`
	Since  string         `json:"since,omitempty" help:"such as 7d or yesterday; default 48h"`
	Hours  int            `json:"hours,omitempty" help:"since, in hours" min:"1" max:"8760"`
}

// start returns the time of the oldest task to list.
func (in recentTasksIn) start(s *session.Session) (time.Time, error) {
	const defaultHours = 48
	switch {
	case in.Since == "":
		return s.Judged.Add(-time.Duration(cmp.Or(in.Hours, defaultHours)) * time.Hour), nil
	case in.Hours != 0:
		return time.Time{}, session.Errorf(show.InvalidArgument, "give either %s or %s, not both", toolkit.ArgumentName(s.Env, "since"), toolkit.ArgumentName(s.Env, "hours"))
	}
	return toolkit.ParseSince(s, in.Since)
}

// RecentTasksTool is the tool recent_tasks.
var RecentTasksTool = toolkit.Define("recent_tasks", "List recent tasks and failures",
	"Lists Proxmox tasks such as backups, starts and migrations, newest first, with user, result and "+
		"the reason for a failure. Use it to see what failed or who did something. For configuration "+
		"changes, use what_changed.",
	toolkit.Policy[recentTasksIn, *TaskList]{MaxBytes: toolkit.MaxList},
	func(s *session.Session, in recentTasksIn) (*TaskList, error) {
		since, err := in.start(s)
		if err != nil {
			return nil, err
		}
		var need inventory.Need
		if in.Guest != "" {
			need = inventory.NeedConfigs // the name may stand nowhere else
		}
		if in.Node == "" && namesOnlyABackupServer(s, in.Guest) {
			in.Guest, in.Node = "", model.HostSubject(lookup.BackupServerNamed(s, string(in.Guest)).Dest)
		}
		hosts, err := lookup.ChooseHosts(s, need, in.Node)
		if err != nil {
			return nil, err
		}
		inv := hosts.Inv
		out := &TaskList{Since: show.At(since.Unix()), namesLogs: s.Logs().AllowAny() == nil, flags: s.ProfileFlags()}
		out.labels = judge.GuestLabels(toolkit.InventoryGuests(inventory.Last(s)))
		if len(inv.Clusters) == 0 { // beside those of nodes, their tasks would show each backup twice
			return out, out.ofBackupServers(s, hosts, in, since)
		}
		only, at, clusters, err := lookup.GuestAndNode(inv, in.Guest, in.Node)
		if err != nil {
			return nil, err
		}
		var rows []model.Task
		for _, c := range clusters {
			more, windows := taskRowsOf(s, inv, c, at, since)
			rows, out.Windows = append(rows, more...), append(out.Windows, windows...)
		}
		if only != 0 {
			all := slices.Clone(rows)
			rows = slices.DeleteFunc(rows, func(r model.Task) bool { return !concerns(&r, only) })
			guest := in.Guest
			if at.Node != "" {
				guest += " on " + inventory.Text(at.Node)
			}
			// A deleted guest, or a node that it has left, is valid only while it has tasks.
			place, err := inv.Find(guest)
			if err != nil && len(rows) == 0 {
				return nil, err
			}
			if err == nil && (in.Type == "" || taskTypeOf(in.Type) == "vzdump") {
				out.sharedJobs = model.CountTasks(show.Only(all, func(r model.Task) bool {
					return r.Type == "vzdump" && r.VMID == nil && r.Node == place.Node && !concerns(&r, only)
				}))
			}
		}
		if in.Type != "" {
			if rows, err = tasksOfType(rows, in.Type); err != nil {
				return nil, err
			}
		}
		model.SortTasks(rows)
		out.Findings = judge.Findings(toolkit.JudgeOf(s).TaskFindings(rows)...)
		out.setRows(s, rows, in)
		return out, nil
	})

func (l *TaskList) setRows(s *session.Session, rows []model.Task, in recentTasksIn) {
	l.Counts = model.CountTasks(rows)
	l.unread = len(rows) == 0 && !slices.ContainsFunc(l.Windows, func(w model.TaskWindow) bool { return w.Read })
	if in.Failed {
		rows = slices.DeleteFunc(rows, func(r model.Task) bool { return r.Result != parse.TaskFailed })
	}
	l.Items, l.Page = show.Cut(rows, in.Offset, in.Limit)
	l.referToTaskLogs(s)
	if toolkit.InBrief(s) {
		l.Brief()
	}
}

// referToTaskLogs says where the reason for a failed backup is, if the logs of its guests lack it.
// No command filters the log of a backup task, so only get_logs reads that.
func (l *TaskList) referToTaskLogs(s *session.Session) {
	where := "in Proxmox"
	if l.namesLogs {
		where = show.Either(s.Env.Uncut, "with pvelens logs", "with get_logs")
	}
	for i, r := range l.Items {
		if r.ReasonsUnknown != "" {
			l.Items[i].ReasonsUnknown = fmt.Sprintf("see the task's own log %s (%s)", where, r.ReasonsUnknown)
		}
	}
}

// namesOnlyABackupServer reports whether a name that was given as a guest is meant as a backup
// server's, as in `pvelens tasks pbs`.
func namesOnlyABackupServer(s *session.Session, name inventory.Text) bool {
	if lookup.BackupServerNamed(s, string(name)) == nil {
		return false
	}
	inv, err := collect.ReadInventory(s.Isolated(), inventory.NeedConfigs)
	if err == nil {
		_, err = inv.Find(name)
	}
	return err != nil
}

// ofBackupServers lists their tasks. A guest is the ID of a backup group there, and a type can be
// its beginning, so that sync includes syncjob.
func (l *TaskList) ofBackupServers(s *session.Session, hosts lookup.HostChoice, in recentTasksIn, since time.Time) error {
	taskType := strings.NewReplacer("vzdump", "backup", "verify", "verif", "gc", "garbage").Replace(strings.ToLower(in.Type))
	matches := func(kind, id string) bool {
		isOfGuest := in.Guest == "" || strings.Contains(strings.ReplaceAll(id, ":", "/")+"/", "/"+string(in.Guest)+"/")
		return isOfGuest && (strings.HasPrefix(kind, taskType) || kind == in.Type)
	}
	var rows []model.Task
	known := in.Guest == "" && in.Type == ""
	for _, v := range lookup.FromBackupServers(s, hosts, BackupServerTasks) {
		l.Windows = append(l.Windows, v.Window(since))
		v.Tasks = show.Only(v.Tasks, func(t parse.Task) bool { return matches(t.Type, t.ID) })
		known = known || len(v.Tasks) > 0 || v.NotRead != ""
		rows = append(rows, model.TaskRows(v, since)...)
	}
	if !known {
		return session.Errorf(show.NotFound, "no backup server task matches %s", show.Quote(show.Join(" ", in.Type, string(in.Guest)))).
			WithHint("give a VMID or a host's backup ID; common types are backup, sync, verify, prune and gc")
	}
	model.SortTasks(rows)
	l.Findings = judge.Findings()
	l.setRows(s, rows, in)
	return nil
}

// taskTypeOf returns Proxmox's name for a task type.
func taskTypeOf(name string) string {
	name = strings.ToLower(name)
	return show.Either(name == "backup", "vzdump", name)
}

// tasksOfType filters by task type, and rejects a type that Proxmox does not have.
func tasksOfType(rows []model.Task, taskType string) ([]model.Task, error) {
	taskType = taskTypeOf(taskType)
	rows = slices.DeleteFunc(rows, func(r model.Task) bool { return !strings.EqualFold(r.Type, taskType) })
	if len(rows) > 0 || slices.Contains(model.TaskTypes(), taskType) {
		return rows, nil
	}
	hint := cmp.Or(show.DidYouMean(taskType, model.TaskTypes()), "common types are vzdump, qmstart, vzstart and qmigrate")
	return nil, session.Errorf(show.NotFound, "no task has the type %s", show.ID(taskType)).WithHint("%s", hint)
}

// concerns reports whether a task is about a guest; of a backup of many, those
// that failed are known by name, and only this one is kept.
func concerns(r *model.Task, vmid int) bool {
	if r.VMID != nil {
		return *r.VMID == vmid
	}
	return slices.ContainsFunc(r.Guests, func(g model.TaskGuest) bool { return g.VMID == vmid })
}

// taskRowsOf reads the tasks of a cluster's nodes, or of one, at once.
func taskRowsOf(s *session.Session, inv *inventory.Inventory, c *inventory.Cluster, at inventory.Site, since time.Time) ([]model.Task, []model.TaskWindow) {
	var rows []model.Task
	var windows []model.TaskWindow
	names := model.GuestNames(c.View(inv))
	read := func(node string) model.TaskFacts { return nodestatus.ReadTaskFacts(s, inv, c, node, since) }
	for _, v := range concurrent.Each(show.Only(c.Nodes(), at.Wants), read) {
		v.Names = names
		rows, windows = append(rows, model.TaskRows(v, since)...), append(windows, v.Window(since))
	}
	return rows, windows
}

// guestLabel gives only the VMID if a task has no name for its guest, because the VMID may have been reused.
func (l *TaskList) guestLabel(cluster string, vmid int, name string) string {
	return cmp.Or(show.If(name != "", l.labels[model.Subject(cluster, "guest", fmt.Sprint(vmid))]), show.Guest("", vmid, name))
}

// BackupServerTasks counts the list as rotated, because its older parts are compressed and not read.
func BackupServerTasks(s *session.Session, e *session.Entry) model.TaskFacts {
	v := model.TaskFacts{Node: model.HostName(e.Dest), Now: s.Judged, Rotated: true}
	concurrent.Together(
		func() {
			list := session.Tell(s, e, "pbs-tasks", parse.PBSTaskList)
			v.Tasks, v.NotRead = list.Value, list.Why
			if slices.ContainsFunc(v.Tasks, func(t parse.Task) bool { return t.End == nil }) {
				v.ProxyCrash = lastProxyCrash(s, e)
			}
		},
		func() {
			if proc, err := session.Hear(s, e, "node-proc", parse.ParseNodeProc); err == nil && proc.Uptime != nil {
				v.Boot = s.Begun.Add(-time.Duration(*proc.Uptime) * time.Second).Unix()
			}
		},
	)
	return v
}

// lastProxyCrash returns when a backup server's proxy last ended abnormally, or 0.
func lastProxyCrash(s *session.Session, e *session.Entry) (at int64) {
	for _, exit := range session.Told(s, e, "journal-units", parse.JournalEvents, s.Note).Value.Of(allowlist.EventUnitExit) {
		if exit.Name == "proxmox-backup-proxy.service" {
			at = exit.Time
		}
	}
	return at
}
