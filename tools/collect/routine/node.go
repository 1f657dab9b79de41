package routine

import (
	"cmp"
	"slices"
	"strconv"
	"time"

	"pvelens/allowlist"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/history"
	"pvelens/tools/judge"
	"pvelens/tools/model"
	"pvelens/tools/parse"
	"pvelens/tools/session"
)

// A node is a cluster member, or another SSH destination of the profile.
type node struct {
	subject, name string
	host          string             // its subject while no cluster is known
	cluster       *inventory.Cluster // nil for another destination
	entry         *session.Entry     // set for another destination
	power         *power             // nil until it is needed
}

// A stage is a part of a node's reboot.
type stage int

const (
	steady stage = iota
	shuttingDown
	stuck // in its shutdown
	away
	missing // away for too long
	booting
	recovering
)

// power says where a node is in its reboot.
type power struct {
	stage stage
	name  string
	since time.Time // when it was last seen shutting down; if stuck, when that began
}

func (p power) operation() operation {
	switch p.stage {
	case shuttingDown:
		return operation{p.name + " is shutting down", stopping}
	case away:
		return operation{p.name + " is rebooting or was just shut down", stopping}
	case booting:
		return operation{p.name + " is starting up", starting}
	case recovering:
		return operation{p.name + " has just started", clients}
	}
	return operation{}
}

func (w *Work) listNodes() {
	for _, c := range w.inv.Clusters {
		for _, name := range c.Nodes() {
			subject := model.Subject(w.inv.Label(c), "node", name)
			w.nodes[subject] = &node{subject: subject, name: name, host: model.HostSubject(cmp.Or(c.Destination(name), name)), cluster: c}
		}
	}
	for _, e := range slices.Concat(w.s.Dockers, w.s.BackupServers, w.s.Nodes) {
		n := &node{subject: model.HostSubject(e.Dest), name: e.Name(), host: model.HostSubject(e.Dest), entry: e}
		w.nodes[n.subject], w.nodes[model.HostSubject(e.Name())] = n, n
	}
}

// member is nil for a node that has been removed.
func (w *Work) member(c *inventory.Cluster, name string) *node {
	return w.nodes[model.Subject(w.inv.Label(c), "node", name)]
}

// answering returns the entry through which a node can be asked about itself, or nil.
func (w *Work) answering(n *node) *session.Entry {
	for e, site := range inventory.NodesWithoutClusterFS(w.s) {
		if e == n.entry || n.cluster != nil && site == (inventory.Site{Cluster: n.cluster, Node: n.name}) {
			return e
		}
	}
	if n.cluster != nil {
		e, _ := n.cluster.At(n.name)
		return cmp.Or(e, n.cluster.Isolated(n.name))
	}
	if n.entry.Role == allowlist.PBS {
		return n.entry
	}
	return nil
}

func (w *Work) powerOf(n *node) power {
	if n == nil {
		return power{}
	}
	if n.power == nil {
		e := w.answering(n)
		switch proc := read(w, e, "node-proc", parse.ParseNodeProc); {
		case proc != nil && proc.Uptime != nil:
			n.power = new(w.ownAccount(e, n.name, w.s.Judged.Unix()-int64(*proc.Uptime)))
		case n.cluster != nil && read(w, e, "node-units", parse.NodeUnits) != nil:
			n.power = new(w.ownAccount(e, n.name, n.cluster.Boot(n.name)))
		default:
			n.power = new(w.absence(n))
		}
	}
	return *n.power
}

// tasksOf returns a node's tasks, the latest first.
func (w *Work) tasksOf(e *session.Entry) []parse.Task {
	if e == nil || e.Role != allowlist.PVE {
		return nil
	}
	return read(w, e, "node-tasks", parse.Tasks).Tasks
}

// ownAccount reads the stage of a node that answers. systemd stops pvescheduler first, then
// pve-guests, which runs stopall and cannot be stopped by hand. It starts them in reverse order.
func (w *Work) ownAccount(e *session.Entry, name string, boot int64) power {
	units := read(w, e, "node-units", parse.NodeUnits)
	guests := units.Service("pve-guests")
	var announced time.Time
	events := read(w, e, "journal-events", parse.JournalEvents).Of(allowlist.EventShutdown, allowlist.EventJournalStarted, allowlist.EventBoot)
	if last := len(events) - 1; last >= 0 && events[last].Kind == allowlist.EventShutdown && events[last].Time > boot {
		announced = unix(events[last].Time)
	}
	if announced.IsZero() && guests.Active == "deactivating" {
		if stopall := model.Find(w.tasksOf(e), func(t parse.Task) bool { return t.Type == "stopall" && t.Runs(boot) }); stopall != nil {
			announced = unix(stopall.Start)
		}
	}
	stopsGuests := guests.Active == "deactivating" || !announced.IsZero() && guests.Installed() && !guests.Running()
	switch {
	case w.keepsRebooting(events):
		return power{}
	case w.within(powerLimit, announced), stopsGuests && (announced.IsZero() || w.within(bulkLimit, announced)):
		return power{shuttingDown, name, w.s.Judged.UTC()}
	case stopsGuests:
		return power{stuck, name, announced}
	case !w.within(bulkLimit, unix(boot)):
		return power{}
	}
	started := unix(boot).Add(bootLimit)
	startall := model.Find(w.tasksOf(e), func(t parse.Task) bool { return t.Type == "startall" && t.Start >= boot })
	if startall != nil {
		started = unix(model.ValueOr(startall.End, w.s.Judged.Unix())).Add(handoverLimit)
	}
	switch {
	case guests.Active == "activating", w.s.Judged.Before(started), w.within(bootLimit, unix(boot)):
		return power{stage: booting, name: name}
	case w.within(recoveryLimit, started):
		return power{stage: recovering, name: name}
	}
	return power{}
}

// keepsRebooting takes a node's shutdowns and starts, each of which can be several events.
func (w *Work) keepsRebooting(events []parse.JournalEvent) bool {
	reboots := 0
	for i := 1; i < len(events); i++ {
		if events[i-1].Kind == allowlist.EventShutdown && events[i].Kind != allowlist.EventShutdown && w.within(bulkLimit, unix(events[i].Time)) {
			reboots++
		}
	}
	return reboots >= loopReboots
}

// absence finds out whether a node that does not answer was shut down.
func (w *Work) absence(n *node) power {
	if h := w.hosts[n.subject]; h != nil && !h.BootedAt.IsZero() {
		return power{} // it has listed its processes
	}
	p := power{stage: away, name: n.name}
	if n.cluster != nil {
		p.since = w.departure(n.cluster, n.name)
	}
	// Once a member is offline, its cluster knows better than an earlier scan.
	if p.since.IsZero() && (n.cluster == nil || !model.Offline(n.cluster.State, n.name)) {
		if seen := model.Find(w.remembered(), func(s history.Shutdown) bool { return s.Host == n.host }); seen != nil {
			p.name, p.since = seen.Node, seen.Since
		}
	}
	if p.since.IsZero() && w.closedLogins(n) {
		p.since = w.s.Judged.UTC()
	}
	switch {
	case p.since.IsZero():
		return power{}
	case !w.within(powerLimit, p.since):
		p.stage = missing
	}
	return p
}

func (w *Work) remembered() []history.Shutdown {
	type key struct{}
	shutdowns, _ := session.Once(w.s, key{}, func() ([]history.Shutdown, error) {
		return cmp.Or(history.Folder(w.s.History).Last(), &history.Look{}).Shutdowns, nil
	})
	return shutdowns
}

// departure returns when a member was shut down, as its cluster saw it, or zero. Its HA resource
// manager, which runs even without HA, signs off before sshd stops. Corosync does so later, but
// also when only that service is stopped.
func (w *Work) departure(c *inventory.Cluster, name string) time.Time {
	member := c.State.Members.Find(name)
	if member == nil || member.ID == nil {
		return time.Time{}
	}
	lrm := model.LRMOf(c.Ha, name)
	lastReport := unix(model.ValueOr(lrm.Timestamp, 0))
	signedOff := slices.Contains([]string{"restart", "shutdown", "maintenance"}, lrm.Mode)
	var left time.Time
	if signedOff && w.within(powerLimit, lastReport) && !model.Maintenance(c.Ha, name) {
		left = lastReport
	}
	if !model.Offline(c.State, name) {
		return left
	}
	if clean, known := read(w, c.Server, "departures", parse.Departures)[*member.ID]; known && !clean && !w.justReturned(c, *member.ID) {
		return time.Time{}
	}
	for _, event := range read(w, c.Server, "journal-events", parse.JournalEvents).Of(allowlist.EventPeerShutdown) {
		at := unix(event.Time)
		keptWorking := lastReport.After(at.Add(handoverLimit)) || !signedOff && lastReport.After(at.Add(-handoverLimit))
		if event.Name == strconv.FormatInt(*member.ID, 10) && !keptWorking {
			left = at
		}
	}
	return left
}

// notice returns the one finding that stands for a member's reboot, or nil.
func (w *Work) notice(j judge.Judge, n *node) *judge.Finding {
	if n.cluster == nil {
		return nil
	}
	switch p := w.powerOf(n); {
	case p.stage == stuck:
		return j.Restarting(n.subject, judge.Warning, "has been shutting down since "+p.since.Format(time.RFC3339))
	case model.Maintenance(n.cluster.Ha, n.name):
	case p.stage == shuttingDown:
		return j.Restarting(n.subject, judge.Info, "shutting down")
	case p.stage == away:
		return j.Restarting(n.subject, judge.Info, "rebooting or shut down")
	case p.stage == booting: // this keeps a notice open, but starts none
		return j.Restarting(n.subject, judge.Info, "not ready yet").ExpectedDuring(p.operation().text)
	}
	return nil
}
