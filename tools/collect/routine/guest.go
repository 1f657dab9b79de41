package routine

import (
	"cmp"
	"math"
	"slices"
	"time"

	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/survey"
	"pvelens/tools/concurrent"
	"pvelens/tools/model"
	"pvelens/tools/parse"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// A taskKind says what a kind of task does to its guest.
type taskKind struct {
	doing   string
	effects effect
	// copies is set if its duration depends on the data. TASK_LONG reports such a task.
	copies bool
	// continues is set if the guest is started after the task has ended.
	continues bool
}

var (
	startTask     = taskKind{doing: "starting", effects: starting}
	stopTask      = taskKind{doing: "shutting down", effects: stopping}
	rebootTask    = taskKind{doing: "rebooting", effects: stopping, continues: true}
	migrationTask = taskKind{doing: "being migrated", effects: down, copies: true, continues: true}
	restoreTask   = taskKind{doing: "being restored", effects: stopping, copies: true}

	taskKinds = map[string]taskKind{
		"qmstart": startTask, "vzstart": startTask,
		"hastart": {doing: startTask.doing, effects: down, continues: true},
		"qmstop":  stopTask, "vzstop": stopTask, "qmshutdown": stopTask, "vzshutdown": stopTask,
		"qmreboot": rebootTask, "vzreboot": rebootTask,
		"qmigrate": migrationTask, "hamigrate": migrationTask,
		"vzmigrate": {doing: migrationTask.doing, effects: stopping, copies: true, continues: true},
		"qmrestore": restoreTask, "vzrestore": restoreTask, "qmrollback": restoreTask, "vzrollback": restoreTask,
	}
)

// onGuest returns the operations that touch a guest, the most general first.
func (w *Work) onGuest(p *inventory.Place) []operation {
	e, _ := p.In.At(p.Node)
	tasks := w.tasksAbout(p)
	ops := append([]operation{w.byNode(p, e, tasks)}, w.byTasks(p, tasks)...)
	ops = append(ops, w.byHA(p, tasks), w.byBackup(p, e), w.byUptime(p, e))
	for i, op := range ops {
		if op.effects&down != 0 && p.Status != model.Running {
			ops[i].effects |= starting
		}
	}
	return ops
}

// tasksAbout returns a guest's tasks from all nodes, since a migration runs on the node that it
// leaves. Running tasks come first, then those that ended last.
func (w *Work) tasksAbout(p *inventory.Place) []parse.Task {
	type key struct{ *inventory.Cluster }
	c := p.In
	byGuest, _ := session.Once(w.s, key{c}, func() (map[int][]parse.Task, error) {
		all := slices.Concat(concurrent.Each(c.Nodes(), func(name string) []parse.Task {
			e, _ := c.At(name)
			return show.Only(w.tasksOf(e), func(t parse.Task) bool {
				current := t.Runs(c.Boot(name)) || t.End != nil && w.within(bulkLimit, unix(*t.End))
				return current && t.VMID != nil && taskKinds[t.Type].doing != ""
			})
		})...)
		end := func(t parse.Task) int64 { return model.ValueOr(t.End, math.MaxInt64) }
		show.Sort(all, func(a, b parse.Task) int { return cmp.Or(cmp.Compare(end(b), end(a)), cmp.Compare(a.Start, b.Start)) })
		index := map[int][]parse.Task{}
		for _, t := range all {
			index[*t.VMID] = append(index[*t.VMID], t)
		}
		return index, nil
	})
	return byGuest[p.VMID]
}

// byNode returns what a guest's node is doing to all its guests.
func (w *Work) byNode(p *inventory.Place, e *session.Entry, tasks []parse.Task) operation {
	power := w.powerOf(w.member(p.In, p.Node))
	boot := p.In.Boot(p.Node)
	runs := func(taskType string) bool {
		return slices.ContainsFunc(w.tasksOf(e), func(t parse.Task) bool {
			return t.Type == taskType && t.Runs(boot) && w.within(bulkLimit, unix(t.Start))
		})
	}
	failedToStart := len(tasks) > 0 && tasks[0].Class == parse.TaskFailed && tasks[0].Start >= boot
	switch {
	case power.stage == shuttingDown, power.stage == away:
		return power.operation()
	case failedToStart:
	case power.stage == booting:
		return power.operation()
	case power.stage == recovering && awaitsStart(haService(p)): // HA waits for its lock first
		return operation{power.operation().text, starting}
	case p.Status == model.Running:
	case runs("startall"):
		return operation{p.Node + " is starting its guests", down}
	case runs("stopall"):
		return operation{p.Node + " is stopping its guests", down}
	}
	return operation{}
}

func (w *Work) byTasks(p *inventory.Place, tasks []parse.Task) (ops []operation) {
	for i, t := range tasks {
		kind := taskKinds[t.Type]
		text := p.Who() + " is " + kind.doing
		failedSince := func(other parse.Task) bool { return other.Class == parse.TaskFailed && other.Start >= t.Start }
		switch {
		case t.End == nil && (kind.copies || w.within(powerLimit, unix(t.Start))):
			ops = append(ops, operation{text, kind.effects})
		case i == 0 && kind.continues && w.justSucceeded(t) && !slices.ContainsFunc(tasks, failedSince):
			ops = append(ops, operation{text, down})
		}
	}
	return ops
}

func (w *Work) justSucceeded(t parse.Task) bool {
	return (t.Class == parse.TaskOK || t.Class == parse.TaskWarnings) && w.within(handoverLimit, unix(*t.End))
}

// haService is the zero value for a guest without HA.
func haService(p *inventory.Place) parse.HAService {
	sid := model.HAID(p.Type, p.VMID)
	return model.ValueOr(model.Find(model.ManagerOf(p.In.Ha).Services, func(s parse.HAService) bool { return s.SID == sid }), parse.HAService{})
}

func awaitsStart(s parse.HAService) bool {
	return s.State == "freeze" || s.State == "started" && !s.Running
}

// byHA covers the gaps between the tasks with which HA moves a guest.
func (w *Work) byHA(p *inventory.Place, tasks []parse.Task) operation {
	service := haService(p)
	reports := func(at *int64) bool { return at != nil && w.within(bootLimit, unix(*at)) }
	if !reports(model.ManagerOf(p.In.Ha).Timestamp) || !reports(model.LRMOf(p.In.Ha, p.Node).Timestamp) {
		return operation{}
	}
	if len(tasks) > 0 && (tasks[0].Class == parse.TaskFailed || tasks[0].End == nil) {
		return operation{} // that task decides
	}
	isAway := func(name string) bool { return w.powerOf(w.member(p.In, name)).stage == away }
	// The manager ends request_start by itself. The other states wait for a node, which may be stuck.
	advances := len(tasks) > 0 && w.within(powerLimit, unix(*tasks[0].End))
	inTransit := service.State == "request_start" || advances && slices.Contains([]string{"migrate", "relocate", "request_start_balance"}, service.State)
	if inTransit || awaitsStart(service) && slices.ContainsFunc(offlineMembers(p.In), isAway) {
		return operation{p.Who() + " is being moved or started by HA", down}
	}
	return operation{}
}

// byBackup needs the guest's own log, because a job's task names no guest. vzdump stops and starts
// a container without a task, and releases its lock before the start.
func (w *Work) byBackup(p *inventory.Place, e *session.Entry) operation {
	backups := show.Only(w.tasksOf(e), func(t parse.Task) bool { return t.Type == "vzdump" && model.ValueOr(t.VMID, p.VMID) == p.VMID })
	op := operation{p.Who() + " is being backed up", down}
	locked := p.Lock == "backup"
	task := model.Find(backups, func(t parse.Task) bool { return t.Runs(p.In.Boot(p.Node)) })
	if task == nil {
		return show.Either(locked && slices.ContainsFunc(backups, w.justSucceeded), op, operation{})
	}
	log := model.Find(read(w, e, "backup-logs", parse.BackupLogs), func(l parse.BackupLog) bool { return l.VMID == p.VMID && !l.Finished && !l.Failed })
	var began time.Time
	if log != nil {
		began, _ = time.ParseInLocation(time.DateTime, log.Started, inventory.ReadZone(w.s, e))
	}
	if !locked && began.Before(unix(task.Start)) {
		return operation{}
	}
	look := model.GuestLook{Row: p.Guest, Config: p.Config, Tasks: w.tasksOf(e), Now: w.s.Judged}
	live := p.Type == "qemu" || look.BackupSnapshot() != nil
	if !live && w.within(bootLimit, began) {
		op.effects = stopping
	}
	return op
}

// byUptime finds a guest that has just started, even without a task, as after a reboot from inside.
func (w *Work) byUptime(p *inventory.Place, e *session.Entry) operation {
	op := operation{p.Who() + " is starting", justStarted}
	var booted time.Time
	switch h := w.hosts[p.Subject()]; {
	case h != nil && !h.BootedAt.IsZero():
		booted = h.BootedAt
	case p.UptimeS != nil:
		booted = unix(w.s.Judged.Unix() - *p.UptimeS)
	case p.Type == "lxc" && p.Status == model.Stopped && e != nil: // pvestatd may not have noticed yet
		booted, op.effects = survey.ContainerBoot(w.s, e, p.VMID), starting
	}
	return show.Either(w.within(bootLimit, booted), op, operation{})
}
