package collect

import (
	"bytes"
	"fmt"
	"net/netip"
	"slices"
	"strings"

	"pvelens/tools/model"
	"pvelens/tools/parse"
	"pvelens/tools/show"
)

// OfflineNodes says that the answer lacks what only an offline node knows; only
// is "" or the one node that counts.
func (s *Session) OfflineNodes(c *Cluster, only string) {
	if !model.Quorate(c.State) {
		e := Errorf(show.HostUnreachable, "cluster %s has no quorum on %s: the state of the other nodes is unknown", show.ID(c.Name), c.State.Members.Node)
		s.Miss(c.State.Members.Node, e.WithCause(show.CauseNoQuorum).WithHint("bring the other nodes back online; cluster_health shows the votes"))
	}
	for _, n := range c.Nodes() {
		if (only == "" || only == n) && model.Offline(c.State, n) && model.Quorate(c.State) {
			s.Miss(n, NodeOffline(n))
		}
	}
}

// ConfigOf reads one guest's configuration, unless the inventory has it.
func (s *Session) ConfigOf(p *Place) (*parse.GuestConfig, error) {
	if p.Config != nil {
		s.BadLines(p.Config)
		return p.Config, nil
	}
	out, err := s.Ask(s.Ctx, p.In.Server, p.Type+"-config", p.Node, fmt.Sprint(p.VMID))
	if err != nil {
		return nil, err
	}
	cfg, err := parse.GuestConfigFile(p.Type, p.Node, p.VMID, out)
	if err != nil {
		return nil, Errorf(show.Internal, "%s", show.Clean(err.Error()))
	}
	rooted := p.Type != "lxc" || cfg.Current.Lock == "create" || slices.ContainsFunc(cfg.Current.Disks, func(d parse.GuestDisk) bool { return d.Key == "rootfs" })
	if len(bytes.TrimSpace(out)) == 0 || !rooted {
		s.Miss(p.Node, Errorf(show.Internal, "the configuration of %s is incomplete", p.Who()))
	}
	s.BadLines(&cfg)
	p.Config = &cfg
	return &cfg, nil
}

func (s *Session) BadLines(c *parse.GuestConfig) {
	if c.BadLines > 0 {
		s.Miss(c.Node, Errorf(show.Internal, "configuration of %s: %s could not be parsed", show.Guest(c.Kind, c.VMID, c.Current.Name), show.Many(c.BadLines, "line")))
	}
}

// OldFiles says that a member without quorum may have files of yesterday.
func (s *Session) OldFiles(c *Cluster) {
	if node := c.State.Members.Node; !model.Quorate(c.State) {
		const old = "cluster %s has no quorum on %s: its configuration files may be out of date"
		s.Miss(node, Errorf(show.HostUnreachable, old, show.ID(c.Name), node).WithCause(show.CauseNoQuorum))
	}
}

// PlacesOf are a cluster's guests whose configurations were sent, by VMID; the inventory
// says which were not.
func (s *Session) PlacesOf(inv *Inventory, c *Cluster) []*Place {
	s.OldFiles(c)
	out := show.Only(inv.Places(c), func(p *Place) bool { return p.Config != nil })
	for _, p := range out {
		s.BadLines(p.Config)
	}
	return out
}

// Snapshots are a guest's snapshots, as its configuration tells them. The tasks of
// its node are read only where one is unfinished, to see whether one is at it.
func (s *Session) Snapshots(p *Place) []model.Snapshot {
	rows := model.SnapshotRows(*p.Config, s.Judged)
	if !slices.ContainsFunc(rows, model.Snapshot.Unfinished) {
		return rows
	}
	e, err := p.In.At(p.Node)
	if err != nil {
		s.Miss(p.Node, Wrapf(err, "could not check for running snapshot tasks of %s", p.Who()))
		return rows
	}
	model.Explain(rows, s.Tasks(e).Value.Tasks, p.VMID, p.Filed().Boot())
	return rows
}

// GuestNow finds a guest with everything that files say of it, and its state
// from its node where pvestatd reports none.
func (s *Session) GuestNow(guest Text) (*Inventory, *Place, error) {
	inv, err := s.Inventory(NeedConfigs | NeedPools | NeedCluster | NeedHA)
	if err != nil {
		return nil, nil, err
	}
	p, err := inv.Find(guest)
	if err != nil {
		return nil, nil, err
	}
	s.OfflineNodes(p.In, p.Node)
	if s.live(p.In, p.Node); len(p.In.live) > 0 {
		s.Incomplete() // its numbers are pvestatd's
	}
	p.Guest = *model.Find(model.Guests(p.In.View(inv), true), func(g model.Guest) bool { return g.VMID == p.VMID })
	return inv, p, nil
}

// Look reads what its node tells about a guest, all at once; the node's tasks
// only when they are wanted.
func (s *Session) Look(p *Place, tasks bool) model.GuestLook {
	l := p.Filed()
	l.Now = s.Judged
	e, err := p.In.At(p.Node)
	if err != nil {
		l.NotAsked = AsError(err).Message
		if !model.Quorate(p.In.State) && model.Offline(p.In.State, p.Node) {
			l.NotAsked = "the cluster has no quorum, so the state of node " + p.Node + " is unknown"
		}
		if !model.Offline(p.In.State, p.Node) {
			s.Miss(p.Node, err)
		}
		return l
	}
	jobs := []func(){}
	if tasks {
		jobs = append(jobs, func() { l.Tasks = s.Tasks(e).Value.Tasks })
		if l.ArrivingLock() {
			jobs = append(jobs, func() { l.Elsewhere, l.NotRead = s.tasksElsewhere(p) })
		}
	}
	if !p.Template {
		jobs = append(jobs, func() {
			h := Tell(s, e, p.Type+"-status", parse.StatusCurrent, p.Node, fmt.Sprint(p.VMID))
			l.Status, l.NotAsked = h.Value, h.Why
		})
	}
	if p.Status != model.Stopped && !p.Template {
		jobs = append(jobs, func() { // a node with cgroup v1 has none of the files: pvestatd's figures stand
			l.Cgroup = Tell(s, e, p.Type+"-cgroup", parse.CgroupOf(p.Type, p.VMID), fmt.Sprint(p.VMID)).Value
			if l.Cgroup != nil {
				l.Sustained = l.Cgroup.Sustained
			}
		})
	}
	if p.Type == "qemu" && p.Status == model.Running {
		jobs = append(jobs, func() { l.Agent, l.AgentState = s.agentDisks(e, p) })
	}
	Together(jobs...)
	l.AgentWorked = l.AgentUnresponsive() && p.Routes(s).AgentWorked(e)
	return l
}

// Filed is what the cluster's files tell about a guest.
func (p *Place) Filed() model.GuestLook {
	c := p.In
	l := model.GuestLook{Row: p.Guest, Config: p.Config, Live: c.live[p.VMID] != "" && c.live[p.VMID] != model.Unknown}
	if r, ok := c.State.RRD.Guests[p.VMID]; ok && !l.Live { // a list was read because .rrd is old
		l.RRD = &r
	}
	if n, ok := c.State.RRD.Nodes[p.Node]; ok {
		l.Node = &n
	}
	if c.Cluster != nil {
		l.HAWanted = model.Find(c.Cluster.HAResources, func(r parse.HAResource) bool { return r.VMID == p.VMID })
	}
	if c.Ha != nil && c.Ha.Manager != nil {
		l.HA = model.Find(c.Ha.Manager.Services, func(s parse.HAService) bool { return s.SID == model.HAID(p.Type, p.VMID) })
	}
	return l
}

// tasksElsewhere reads the tasks of the nodes that a guest is not on, and names those
// that did not tell.
func (s *Session) tasksElsewhere(p *Place) (tasks []parse.Task, silent []string) {
	nodes := show.Only(p.In.Nodes(), func(n string) bool { return n != p.Node })
	for i, read := range Each(nodes, func(node string) []parse.Task {
		e, err := p.In.At(node)
		if err != nil {
			return nil
		}
		return s.Tasks(e).Value.Tasks
	}) {
		if read == nil {
			silent = append(silent, nodes[i])
		}
		tasks = append(tasks, read...)
	}
	return tasks, silent
}

// agentDisks asks a VM's agent for its filesystems, unless it must not be asked.
func (s *Session) agentDisks(e *Entry, p *Place) (*parse.AgentFilesystems, parse.Trouble) {
	if _, reason := p.Unreadable(); reason != "" {
		return nil, parse.NoTrouble
	}
	filesystems, trouble, err := s.VMFilesystems(e, p)
	if err == nil { // the status says that the agent responds only if it has
		return filesystems, s.agentBesideSSH(e, p, false)
	}
	if trouble == parse.AgentBlocked || trouble == parse.AgentUnsupported {
		s.Note(p.Node, err) // the guest refuses, so there is nothing to read
	} else {
		s.Miss(p.Node, err)
	}
	return filesystems, trouble
}

// NeighbourAddresses returns the IPv4 addresses at which a guest's node has seen its MAC
// addresses. It is empty if the neighbour table cannot be read.
func (s *Session) NeighbourAddresses(p *Place) []netip.Addr {
	e, err := p.In.At(p.Node)
	if err != nil || p.Config == nil {
		return nil
	}
	nics := p.Config.Current.AllNICs()
	var out []netip.Addr
	for _, n := range Told(s, e, "neighbours", parse.Neighbours, s.Note).Value {
		owns := func(nic parse.GuestNIC) bool { return strings.EqualFold(nic.MAC, n.MAC) }
		if n.MAC != "" && n.Addr.Is4() && slices.ContainsFunc(nics, owns) {
			out = append(out, n.Addr)
		}
	}
	return out
}
