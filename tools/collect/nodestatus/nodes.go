package nodestatus

import (
	"slices"
	"time"

	"pvelens/tools/collect/inventory"
	"pvelens/tools/concurrent"
	"pvelens/tools/model"
	"pvelens/tools/parse"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// Read reads what a node says of itself. What cannot be read leaves the
// answer incomplete.
func Read(s *session.Session, inv *inventory.Inventory, at inventory.Site) model.NodeView {
	v := model.NodeView{Cluster: at.Cluster.View(inv), Node: at.Node, Destination: at.Cluster.Destination(at.Node)}
	e, _ := inventory.EntryOf(s, at.Cluster, at.Node)
	if e == nil {
		return v
	}
	concurrent.Together(
		func() { v.Proc = session.Tell(s, e, "node-proc", parse.ParseNodeProc).Value },
		func() { v.Filesystems = session.Tell(s, e, "node-df", parse.DF).Value },
		func() {
			sensors, err := session.Hear(s, e, "node-sensors", parse.ParseNodeSensors)
			if !session.IsUnrecorded(err) {
				s.Miss(at.Node, err)
			}
			if sensors.CPUControl {
				die, _ := session.Hear(s, e, "cpu-die", parse.CPUDie) // without it, the control value is the best figure
				sensors = sensors.WithDie(die)
			}
			v.CPUCelsius = sensors.CPUCelsius
		},
	)
	if v.Proc != nil && model.ValueOr(v.Proc.Load5, 0) >= 2 {
		log, _ := session.Hear(s, e, "node-tasks", parse.Tasks) // without it, I/O findings keep their severity
		v.BackingUp = slices.ContainsFunc(log.Tasks, func(t parse.Task) bool {
			return t.Type == "vzdump" && t.Runs(at.Cluster.Boot(at.Node))
		})
	}
	return v
}

// ReadUpdates asks a node for its packages, all at once.
func ReadUpdates(s *session.Session, inv *inventory.Inventory, at inventory.Site) model.UpdateFacts {
	v := model.UpdateFacts{Node: at.Node, Now: s.Judged}
	v.Cluster = inv.Label(at.Cluster)
	e, why := inventory.EntryOf(s, at.Cluster, at.Node)
	if e == nil {
		v.Reason = why
		return v
	}
	concurrent.Together(
		func() {
			u := session.Tell(s, e, "updates", parse.Updates)
			v.Updates, v.Listed = u.Value, u.Ok
		},
		func() { v.Stamps = session.Tell(s, e, "stamps", parse.Stamps).Value },
		func() { v.Packages = session.Tell(s, e, "node-packages", parse.ParsePackages).Value },
		func() { v.Proc = session.Tell(s, e, "node-proc", parse.ParseNodeProc).Value },
		func() { v.Repos = session.Tell(s, e, "apt-repos", parse.AptRepositories).Value },
	)
	if v.ListOutdated() && len(v.Updates) > 0 {
		v.WithoutInstalled(session.Tell(s, e, "package-log", parse.PackageChanges).Value)
	}
	return v
}

// ReadTaskFacts reads a node's tasks, and the logs of its backups where one has failed since
// then.
func ReadTaskFacts(s *session.Session, inv *inventory.Inventory, c *inventory.Cluster, node string, since time.Time) model.TaskFacts {
	v := model.TaskFacts{Node: node, Cluster: inv.Label(c), Boot: c.Boot(node), Now: s.Judged}
	e, err := c.At(node)
	if err != nil {
		s.Miss(node, err)
		v.NotRead = session.AsError(err).Message
		return v
	}
	if c.Cluster != nil {
		v.HAResources = c.Cluster.HAResources
	}
	log := inventory.ReadTasks(s, e)
	v.Tasks, v.Rotated, v.NotRead = log.Value.Tasks, log.Value.Rotated, log.Why
	if slices.ContainsFunc(v.Tasks, func(t parse.Task) bool {
		return t.Type == "vzdump" && t.Class == parse.TaskFailed && t.End != nil && *t.End >= since.Unix()
	}) {
		logs := session.Tell(s, e, "backup-logs", parse.BackupLogs)
		v.Logs, v.LogsWhy, v.Zone = logs.Value, logs.Why, inventory.ReadZone(s, e)
	}
	readFailureContext(s, e, &v, since)
	return v
}

// readFailureContext reads why tasks failed, and what changed before they did.
// Both only add detail to a finding, so errors are ignored.
func readFailureContext(s *session.Session, e *session.Entry, v *model.TaskFacts, since time.Time) {
	failed := show.Only(v.Tasks, func(t parse.Task) bool {
		recent := model.ValueOr(t.End, 0) >= since.Unix()
		return recent && t.Class == parse.TaskFailed && !model.IsConsole(t.Type) && !v.Settled(t)
	})
	if len(failed) == 0 {
		return
	}
	var reads []func()
	if slices.ContainsFunc(failed, func(t parse.Task) bool { return t.Type != "vzdump" }) {
		reads = append(reads, func() { v.ErrorPhrases, _ = session.Hear(s, e, "task-log-errors", parse.TaskErrors) })
	}
	startFailed := slices.ContainsFunc(failed, func(t parse.Task) bool { return model.TaskAction(t.Type) == "start" })
	if startFailed {
		reads = append(reads, func() { v.Requests, _ = session.Hear(s, e, "api-log", parse.Requests) })
	}
	if startFailed || slices.ContainsFunc(failed, v.UsedToSucceed) {
		reads = append(reads,
			func() { v.PackageLog, _ = session.Hear(s, e, "package-log", parse.PackageChanges) },
			func() { v.Zone = inventory.ReadZone(s, e) },
		)
	}
	concurrent.Together(reads...)
}
