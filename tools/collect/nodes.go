package collect

import (
	"slices"
	"strings"
	"sync"
	"time"

	"pvelens/tools/model"
	"pvelens/tools/parse"
	"pvelens/tools/show"
)

// NodeView reads what a node says of itself. What cannot be read leaves the
// answer incomplete.
func (s *Session) NodeView(inv *Inventory, at Site) model.NodeView {
	v := model.NodeView{Cluster: at.Cluster.View(inv), Node: at.Node, Destination: at.Cluster.Destination(at.Node)}
	e, _ := s.EntryOf(at.Cluster, at.Node)
	if e == nil {
		return v
	}
	Together(
		func() { v.Proc = Tell(s, e, "node-proc", parse.ParseNodeProc).Value },
		func() { v.Filesystems = Tell(s, e, "node-df", parse.DF).Value },
		func() {
			sensors, err := Hear(s, e, "node-sensors", parse.ParseNodeSensors)
			if !IsUnrecorded(err) {
				s.Miss(at.Node, err)
			}
			if sensors.CPUControl {
				die, _ := Hear(s, e, "cpu-die", parse.CPUDie) // without it, the control value is the best figure
				sensors = sensors.WithDie(die)
			}
			v.CPUCelsius = sensors.CPUCelsius
		},
	)
	if v.Proc != nil && model.ValueOr(v.Proc.Load5, 0) >= 2 {
		log, _ := Hear(s, e, "node-tasks", parse.Tasks) // without it, I/O findings keep their severity
		v.BackingUp = slices.ContainsFunc(log.Tasks, func(t parse.Task) bool {
			return t.Type == "vzdump" && t.Runs(at.Cluster.Boot(at.Node))
		})
	}
	return v
}

// Notes records lines of an output that could not be read.
func (s *Session) Notes(node, form string, notes []parse.Note) {
	for _, n := range notes {
		s.Miss(node, Errorf(show.Internal, "%s: %s", form, show.Clean(string(n))))
	}
}

// Destination is a node's SSH destination, "" where the profile has none.
func (c *Cluster) Destination(node string) string {
	for _, way := range c.members[node] {
		return way.Dest
	}
	return ""
}

// Unread is the error of an output that could not be parsed.
func Unread(form string, err error) error {
	reason := strings.TrimPrefix(err.Error(), form+": ") // some parsers name the command themselves
	return Errorf(show.Internal, "%s: %s", form, show.Clean(reason))
}

// UpdateFacts asks a node for its packages, all at once.
func (s *Session) UpdateFacts(inv *Inventory, at Site) model.UpdateFacts {
	v := model.UpdateFacts{Node: at.Node, Now: s.Judged}
	v.Cluster = inv.Label(at.Cluster)
	e, why := s.EntryOf(at.Cluster, at.Node)
	if e == nil {
		v.Reason = why
		return v
	}
	Together(
		func() {
			u := Tell(s, e, "updates", parse.Updates)
			v.Updates, v.Listed = u.Value, u.Ok
		},
		func() { v.Stamps = Tell(s, e, "stamps", parse.Stamps).Value },
		func() { v.Packages = Tell(s, e, "node-packages", parse.ParsePackages).Value },
		func() { v.Proc = Tell(s, e, "node-proc", parse.ParseNodeProc).Value },
		func() { v.Repos = Tell(s, e, "apt-repos", parse.AptRepositories).Value },
	)
	if v.ListOutdated() && len(v.Updates) > 0 {
		v.WithoutInstalled(Tell(s, e, "package-log", parse.PackageChanges).Value)
	}
	return v
}

// Boot is when a node started, 0 when its pvestatd does not tell.
func (c *Cluster) Boot(node string) int64 { return c.State.RRD.Nodes[node].Boot() }

// Tasks reads a node's tasks.
func (s *Session) Tasks(e *Entry) Heard[parse.TaskLog] {
	return Tell(s, e, "node-tasks", parse.Tasks)
}

// TaskFacts reads a node's tasks, and the logs of its backups where one has failed since
// then.
func (s *Session) TaskFacts(inv *Inventory, c *Cluster, node string, since time.Time) model.TaskFacts {
	v := model.TaskFacts{Node: node, Cluster: inv.Label(c), Boot: c.Boot(node), Now: s.Judged}
	e, err := c.At(node)
	if err != nil {
		s.Miss(node, err)
		v.NotRead = AsError(err).Message
		return v
	}
	if c.Cluster != nil {
		v.HAResources = c.Cluster.HAResources
	}
	log := s.Tasks(e)
	v.Tasks, v.Rotated, v.NotRead = log.Value.Tasks, log.Value.Rotated, log.Why
	if slices.ContainsFunc(v.Tasks, func(t parse.Task) bool {
		return t.Type == "vzdump" && t.Class == parse.TaskFailed && t.End != nil && *t.End >= since.Unix()
	}) {
		logs := Tell(s, e, "backup-logs", parse.BackupLogs)
		v.Logs, v.LogsWhy, v.Zone = logs.Value, logs.Why, s.Zone(e)
	}
	s.readFailureContext(e, &v, since)
	return v
}

// readFailureContext reads why tasks failed, and what changed before they did.
// Both only add detail to a finding, so errors are ignored.
func (s *Session) readFailureContext(e *Entry, v *model.TaskFacts, since time.Time) {
	failed := show.Only(v.Tasks, func(t parse.Task) bool {
		recent := model.ValueOr(t.End, 0) >= since.Unix()
		return recent && t.Class == parse.TaskFailed && !model.IsConsole(t.Type) && !v.Settled(t)
	})
	if len(failed) == 0 {
		return
	}
	var reads []func()
	if slices.ContainsFunc(failed, func(t parse.Task) bool { return t.Type != "vzdump" }) {
		reads = append(reads, func() { v.ErrorPhrases, _ = Hear(s, e, "task-log-errors", parse.TaskErrors) })
	}
	startFailed := slices.ContainsFunc(failed, func(t parse.Task) bool { return model.TaskAction(t.Type) == "start" })
	if startFailed {
		reads = append(reads, func() { v.Requests, _ = Hear(s, e, "api-log", parse.Requests) })
	}
	if startFailed || slices.ContainsFunc(failed, v.UsedToSucceed) {
		reads = append(reads,
			func() { v.PackageLog, _ = Hear(s, e, "package-log", parse.PackageChanges) },
			func() { v.Zone = s.Zone(e) },
		)
	}
	Together(reads...)
}

// Replication reads how the replication of a node's guests went; nil when that is not
// known, or nothing is replicated.
func (s *Session) Replication(c *Cluster, e *Entry) []parse.ReplicationState {
	if c.Cluster == nil || len(c.Cluster.ReplicationJobs) == 0 {
		return nil
	}
	return Tell(s, e, "replication", parse.ReplicationStates).Value
}

// Mounts reads a node's mounts, once a call; nil when they cannot be read.
func (s *Session) Mounts(c *Cluster, node string) []parse.Mount {
	e, err := c.At(node)
	if err != nil {
		return nil
	}
	return Tell(s, e, "mounts", parse.Mounts).Value
}

// PlaceOf tells where a storage lies, as a node sees it.
func (s *Session) PlaceOf(c *Cluster, st parse.StorageConfig, node string) model.Place {
	return model.PlaceOf(st, c.Spot(node), s.Mounts(c, node))
}

// Spot is a node as places know it.
func (c *Cluster) Spot(node string) model.Spot {
	at := model.Spot{Cluster: c.Name, Node: node}
	if m := c.State.Members.Find(node); m != nil {
		at.IP = m.IP
	}
	return at
}

// LVMOn reports whether storage.cfg has LVM on a node; elsewhere lvs would read the
// labels of disks for nothing. Where pvestatd works, it reads them every ten seconds
// for that, so lvs, which does the same, wakes no disk.
func (s *Session) LVMOn(c *Cluster, node string, e *Entry) bool {
	on := c.Cluster != nil && slices.ContainsFunc(c.Cluster.Storages, func(st parse.StorageConfig) bool {
		return (st.Type == "lvm" || st.Type == "lvmthin") && !st.Disabled && model.OnNode(st, node)
	})
	if on && s.Unreported(c, node) == nil {
		s.NoteAwake(e, LVMDisks, "")
	}
	return on
}

// ZFSPools are the pools that a node's storages lie on, but for those named in without.
func (c *Cluster) ZFSPools(node string, without ...string) (pools []string) {
	if c.Cluster == nil {
		return nil
	}
	for _, st := range c.Cluster.Storages {
		if st.Type == "zfspool" && !st.Disabled && model.OnNode(st, node) && !slices.Contains(without, st.ID) {
			pool, _, _ := strings.Cut(st.Pool, "/")
			pools = show.AppendOnce(pools, pool)
		}
	}
	return pools
}

// AwakePools returns those of a node's pools that ZFS can be asked for without waking
// a disk: pvestatd asks for the same every ten seconds, or else no disk sleeps.
func (s *Session) AwakePools(c *Cluster, node string, e *Entry, states map[string]string, disks func() ([]model.DiskFacts, string)) (awake []string) {
	var polled []string
	if s.Unreported(c, node) == nil {
		polled = c.ZFSPools(node)
	}
	noneSleeps := sync.OnceValue(func() bool {
		list, _ := disks() // nil when they are not known
		return list != nil && !slices.ContainsFunc(list, model.DiskFacts.MaySleep)
	})
	for pool := range states {
		if slices.Contains(polled, pool) || noneSleeps() {
			s.NoteAwake(e, ZFSPool, pool)
			awake = append(awake, pool)
		}
	}
	slices.Sort(awake)
	return awake
}

// HealthView reads what a cluster's health is told from, all at once: the votes
// from one member, and from each node its versions, memory and clock.
func (s *Session) HealthView(inv *Inventory, c *Cluster) model.ClusterFacts {
	v := model.ClusterFacts{Display: c.Name, Cluster: c.View(inv), Now: s.Judged, AsOf: !s.Judged.Equal(s.Begun)}
	if c.Cluster != nil {
		managed := show.Only(c.Cluster.HAResources, func(r parse.HAResource) bool { return model.HAManages(&r) })
		v.Resources = show.Ptr(len(managed))
		v.Requested = map[string]string{}
		for _, r := range c.Cluster.HAResources {
			v.Requested[r.SID] = r.State
		}
	}
	Together(
		func() { v.Facts = By(c.Nodes(), func(node string) model.NodeFacts { return s.nodeFacts(c, node) }) },
		func() { v.Corosync, v.Quorum = s.QuorumOf(c) },
	)
	return v
}

// QuorumOf reads the votes: corosync's own word from the first member that gives
// it, and the configuration. Without root there is only the latter, which is
// enough unless a QDevice votes. A lone node has none.
func (s *Session) QuorumOf(c *Cluster) (conf *parse.Corosync, votes *parse.Quorum) {
	if c.Lone {
		return nil, nil
	}
	failed := error(Errorf(show.HostUnreachable, "quorum: no cluster member is reachable"))
	Together(
		func() { conf = Tell(s, c.Server, "corosync", parse.ParseCorosync).Value },
		func() {
			for _, node := range c.serverFirst() {
				e, err := c.At(node)
				if err != nil {
					continue
				}
				votes, failed = Hear(s, e, "quorum", parse.ParseQuorum)
				if failed == nil || AsError(failed).Code == show.PermissionDenied || s.Ctx.Err() != nil {
					return
				}
			}
		},
	)
	if failed != nil && conf != nil && conf.QDevice == nil {
		note := *AsError(failed)
		s.Note(c.Server.Name(), note.WithHint("votes were calculated from corosync.conf and the member list instead"))
	} else {
		s.Miss(c.Server.Name(), failed)
	}
	return conf, votes
}

// serverFirst are a cluster's nodes after the one that answers already.
func (c *Cluster) serverFirst() []string { return append([]string{c.Server.Node()}, c.Nodes()...) }

// Ceph asks the first member that answers for the health of the cluster's own Ceph.
// There is no answer, and no trouble, where no storage lies on it.
func (s *Session) Ceph(c *Cluster) (node string, h Heard[*parse.CephHealth]) {
	if c.Cluster == nil || !model.OwnCeph(c.Cluster.Storages) {
		return "", h
	}
	h.Why = "no cluster member is reachable"
	for _, node := range c.serverFirst() {
		if e, err := c.At(node); err == nil {
			return node, s.cephHealth(e)
		}
	}
	return "", h
}

// nodeFacts asks a node.
func (s *Session) nodeFacts(c *Cluster, node string) (f model.NodeFacts) {
	e, why := s.EntryOf(c, node)
	if e == nil {
		return model.NodeFacts{Reason: why}
	}
	Together(
		func() { f.Version = Tell(s, e, "node-packages", parse.ParsePackages).Value.PVE },
		func() { f.Proc = Tell(s, e, "node-proc", parse.ParseNodeProc).Value },
		func() {
			// It only softens a finding, so that it is missing takes nothing away.
			stamps := Told(s, e, "stamps", parse.Stamps, func(string, error) {}).Value
			f.Upgraded = model.ModifiedAt(stamps, model.DpkgStatusFile)
		},
		func() {
			if t, err := s.clock(e); err != nil {
				s.Miss(node, err)
			} else {
				f.Clock = &t
			}
		},
	)
	return f
}

// clock reads a node's clock, once a call. The node read it between the question and
// the answer, in the middle if both ways are alike.
func (s *Session) clock(e *Entry) (model.ClockReading, error) {
	q := question{e: e, form: "clock"}
	defer s.Grades().Consult(q)
	return cached(s, q, func() (c model.ClockReading, err error) {
		before := s.Now()
		out, err := s.Ask(s.Ctx, e, "clock")
		if err != nil {
			return c, err
		}
		c.Error = s.Now().Sub(before) / 2
		if c.At, err = parse.Clock(out); err != nil {
			return c, Unread("clock", err)
		}
		c.Ahead = c.At.Sub(before.Add(c.Error)).Round(time.Millisecond)
		return c, nil
	})
}

// Zone is a node's time zone, UTC where its clock cannot be read. Where this host does not
// know it by name, it is the one that the node has now, also before clocks were changed.
func (s *Session) Zone(e *Entry) *time.Location {
	t, err := s.clock(e)
	if err != nil {
		s.Miss(e.Name(), err)
		return t.At.Location()
	}
	name := ""
	if p := Told(s, e, "node-proc", parse.ParseNodeProc, s.Note).Value; p != nil {
		name = p.TimeZone
	}
	zone, err := time.LoadLocation(name)
	if err != nil || name == "" || name == "Local" || t.At.In(zone).Format("-0700") != t.At.Format("-0700") {
		return t.At.Location()
	}
	return zone
}
