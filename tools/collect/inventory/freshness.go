package inventory

import (
	"slices"
	"time"

	"pvelens/tools/concurrent"
	"pvelens/tools/model"
	"pvelens/tools/parse"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// pvestatd samples every 10 s. Unreachable storages can stretch a round to about a minute.
const (
	slowAfter  = 30 * time.Second // results mention the age of the sample
	staleAfter = time.Minute      // the sample no longer counts as current
)

// SampleAge returns the age of pvestatd's last sample by the node's own clock, and whether that
// is too old to count as current. The age is 0 if the sample is recent or missing.
func SampleAge(s *session.Session, c *Cluster, node string) (age time.Duration, stale bool) {
	sampled := c.State.RRD.Nodes[node].Time
	if sampled == nil || !IsOlder(s, c, node, *sampled, slowAfter) {
		return 0, false
	}
	now, err := readClockOf(s, c, node)
	if err != nil {
		return 0, false
	}
	age = show.Age(now, *sampled).Truncate(time.Second)
	return age, age > staleAfter
}

// correctSamples returns the states of guests that were started or stopped after pvestatd's last
// sample, for a node that does not show their processes. It reads the task list only if the sample is old or, when judging, would raise an alarm.
func correctSamples(s *session.Session, c *Cluster, node string, judging bool) map[int]string {
	age, stale := SampleAge(s, c, node)
	lacksStates := slices.ContainsFunc(c.State.Guests, func(g parse.GuestRef) bool { return g.Node == node && !c.observed[g.VMID] })
	if age > 0 {
		what := show.Either(lacksStates, "guest states and usage", "usage figures")
		s.Note(node, staleStatus("%s on %s are %d s old: pvestatd is slow or has stopped", what, node, age/time.Second))
	}
	if stale {
		s.Incomplete()
	}
	if age > 0 && lacksStates || judging && c.hasStoppedAutostartGuest(node) {
		return c.statesAfterTasks(node, readTasksIfQuick(s, c, node))
	}
	return nil
}

func staleStatus(format string, args ...any) *session.Error {
	return session.Errorf(show.Internal, format, args...).WithCause(show.CauseStaleStatus).WithHint("on the node: systemctl status pvestatd")
}

func (c *Cluster) hasStoppedAutostartGuest(node string) bool {
	return slices.ContainsFunc(c.State.Guests, func(g parse.GuestRef) bool {
		if g.Node != node || c.observed[g.VMID] || c.State.RRD.Guests[g.VMID].Status != model.Stopped {
			return false
		}
		config := c.Config(g.VMID)
		managed := c.Cluster != nil && slices.ContainsFunc(c.Cluster.HAResources, func(r parse.HAResource) bool { return r.VMID == g.VMID })
		return managed || config != nil && config.Current.OnBoot
	})
}

// readTasksIfQuick returns nil for a node that is slow to answer, because the rest of the call waits
// for the inventory.
func readTasksIfQuick(s *session.Session, c *Cluster, node string) []parse.Task {
	const patience = 2 * time.Second
	quiet := s.Isolated()
	tasks := make(chan []parse.Task, 1)
	go func() {
		defer close(tasks)
		defer concurrent.LogPanic()
		if e, err := c.At(node); err == nil {
			tasks <- ReadTasks(quiet, e).Value.Tasks
		}
	}()
	select {
	case list := <-tasks:
		return list
	case <-time.After(patience):
		return nil
	}
}

var stateAfterTask = map[string]string{
	"vzstart": model.Running, "qmstart": model.Running,
	"vzreboot": model.Running, "qmreboot": model.Running,
	"vzstop": model.Stopped, "qmstop": model.Stopped,
	"vzshutdown": model.Stopped, "qmshutdown": model.Stopped,
}

// statesAfterTasks returns the states that differ from the samples. tasks are newest first.
func (c *Cluster) statesAfterTasks(node string, tasks []parse.Task) map[int]string {
	states := map[int]string{}
	for _, g := range c.State.Guests {
		sample := c.State.RRD.Guests[g.VMID]
		if g.Node != node || c.observed[g.VMID] || sample.Time == nil {
			continue
		}
		last := model.Find(tasks, func(t parse.Task) bool {
			succeeded := t.End != nil && (t.Class == parse.TaskOK || t.Class == parse.TaskWarnings)
			return succeeded && model.ValueOr(t.VMID, 0) == g.VMID && stateAfterTask[t.Type] != ""
		})
		if last != nil && *last.End >= *sample.Time && stateAfterTask[last.Type] != sample.Status {
			states[g.VMID] = stateAfterTask[last.Type]
		}
	}
	return states
}

// dropStaleUsage removes the usage figures of guests whose sample was too old to give their state.
func (c *Cluster) dropStaleUsage() {
	for vmid := range c.Live {
		if sample, ok := c.State.RRD.Guests[vmid]; ok {
			sample.CPU = nil
			sample.Mem = nil
			sample.Disk = nil
			sample.Uptime = nil
			sample.Pressure = parse.Pressure{}
			c.State.RRD.Guests[vmid] = sample
		}
	}
}
