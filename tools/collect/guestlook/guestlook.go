package guestlook

import (
	"fmt"
	"net/netip"
	"slices"
	"strings"

	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/vm"
	"pvelens/tools/concurrent"
	"pvelens/tools/model"
	"pvelens/tools/parse"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// ReadSnapshots are a guest's snapshots, as its configuration tells them. The tasks of
// its node are read only where one is unfinished, to see whether one is at it.
func ReadSnapshots(s *session.Session, p *inventory.Place) []model.Snapshot {
	rows := model.SnapshotRows(*p.Config, s.Judged)
	if !slices.ContainsFunc(rows, model.Snapshot.Unfinished) {
		return rows
	}
	e, err := p.In.At(p.Node)
	if err != nil {
		s.Miss(p.Node, session.Wrapf(err, "could not check for running snapshot tasks of %s", p.Who()))
		return rows
	}
	model.Explain(rows, inventory.ReadTasks(s, e).Value.Tasks, p.VMID, p.Filed().Boot())
	return rows
}

// Read reads what its node tells about a guest, all at once; the node's tasks
// only when they are wanted.
func Read(s *session.Session, p *inventory.Place, tasks bool) model.GuestLook {
	l := p.Filed()
	l.Now = s.Judged
	e, err := p.In.At(p.Node)
	if err != nil {
		l.NotAsked = session.AsError(err).Message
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
		jobs = append(jobs, func() { l.Tasks = inventory.ReadTasks(s, e).Value.Tasks })
		if l.ArrivingLock() {
			jobs = append(jobs, func() { l.Elsewhere, l.NotRead = readTasksElsewhere(s, p) })
		}
	}
	if !p.Template {
		jobs = append(jobs, func() {
			h := session.Tell(s, e, p.Type+"-status", parse.StatusCurrent, p.Node, fmt.Sprint(p.VMID))
			l.Status, l.NotAsked = h.Value, h.Why
		})
	}
	if p.Status != model.Stopped && !p.Template {
		jobs = append(jobs, func() { // a node with cgroup v1 has none of the files: pvestatd's figures stand
			l.Cgroup = session.Tell(s, e, p.Type+"-cgroup", parse.CgroupOf(p.Type, p.VMID), fmt.Sprint(p.VMID)).Value
			if l.Cgroup != nil {
				l.Sustained = l.Cgroup.Sustained
			}
		})
	}
	if p.Type == "qemu" && p.Status == model.Running {
		jobs = append(jobs, func() { l.Agent, l.AgentState = readAgentDisks(s, e, p) })
	}
	concurrent.Together(jobs...)
	l.AgentWorked = l.AgentUnresponsive() && p.Routes(s).AgentWorked(e)
	return l
}

// readTasksElsewhere reads the tasks of the nodes that a guest is not on, and names those
// that did not tell.
func readTasksElsewhere(s *session.Session, p *inventory.Place) (tasks []parse.Task, silent []string) {
	nodes := show.Only(p.In.Nodes(), func(n string) bool { return n != p.Node })
	for i, read := range concurrent.Each(nodes, func(node string) []parse.Task {
		e, err := p.In.At(node)
		if err != nil {
			return nil
		}
		return inventory.ReadTasks(s, e).Value.Tasks
	}) {
		if read == nil {
			silent = append(silent, nodes[i])
		}
		tasks = append(tasks, read...)
	}
	return tasks, silent
}

// readAgentDisks asks a VM's agent for its filesystems, unless it must not be asked.
func readAgentDisks(s *session.Session, e *session.Entry, p *inventory.Place) (*parse.AgentFilesystems, parse.Trouble) {
	if _, reason := p.Unreadable(); reason != "" {
		return nil, parse.NoTrouble
	}
	filesystems, trouble, err := vm.ReadFilesystems(s, e, p)
	if err == nil { // the status says that the agent responds only if it has
		return filesystems, vm.CheckAgentBesideSSH(s, e, p, false)
	}
	if trouble == parse.AgentBlocked || trouble == parse.AgentUnsupported {
		s.Note(p.Node, err) // the guest refuses, so there is nothing to read
	} else {
		s.Miss(p.Node, err)
	}
	return filesystems, trouble
}

// ReadNeighbourAddresses returns the IPv4 addresses at which a guest's node has seen its MAC
// addresses. It is empty if the neighbour table cannot be read.
func ReadNeighbourAddresses(s *session.Session, p *inventory.Place) []netip.Addr {
	e, err := p.In.At(p.Node)
	if err != nil || p.Config == nil {
		return nil
	}
	nics := p.Config.Current.AllNICs()
	var out []netip.Addr
	for _, n := range session.Told(s, e, "neighbours", parse.Neighbours, s.Note).Value {
		owns := func(nic parse.GuestNIC) bool { return strings.EqualFold(nic.MAC, n.MAC) }
		if n.MAC != "" && n.Addr.Is4() && slices.ContainsFunc(nics, owns) {
			out = append(out, n.Addr)
		}
	}
	return out
}
