package model

import (
	"slices"
	"strconv"

	"pvelens/tools/show"
)

// Steps orders a plan: first what HA and running tasks need time for, then live
// migrations, then those with downtime, and last the guests that stay. render turns a
// command for a node into a step's Command and Line. pvelens never runs them.
func (v *EvacView) Steps(guests []EvacGuest, render func(node string, argv []string) (command, line string)) []EvacStep {
	steps := []EvacStep{}
	if Lone(v.Cluster.State) || len(guests) == 0 || !Quorate(v.Cluster.State) {
		return steps
	}
	for i, p := range v.plannedSteps(guests) {
		step := EvacStep{Step: i + 1, VMID: p.vmid, On: p.node, Note: p.note}
		if p.argv != nil {
			step.Command, step.Line = render(p.node, p.argv)
		}
		steps = append(steps, step)
	}
	return steps
}

type plannedStep struct {
	vmid       int
	node, note string
	argv       []string
}

func (v *EvacView) plannedSteps(guests []EvacGuest) (steps []plannedStep) {
	// These are shut down before maintenance mode, in which HA would try to migrate them.
	pinned := show.Only(guests, v.isPinnedHAGuest)
	guests = slices.DeleteFunc(slices.Clone(guests), v.isPinnedHAGuest)
	steps = slices.Concat(show.Each(pinned, v.moves)...)
	blocked := max(slices.IndexFunc(guests, func(g EvacGuest) bool { return g.Action != EvacBlocked }), 0)
	moves := slices.Concat(show.Each(slices.Concat(guests[blocked:], guests[:blocked]), v.moves)...)
	if v.Offline() {
		if len(moves) > 0 {
			steps = append(steps, plannedStep{note: "make sure that " + v.Node + " is powered off and stays off: a guest that runs on two nodes corrupts its disks"})
		}
		return append(steps, moves...)
	}
	add := func(note string, argv ...string) {
		steps = append(steps, plannedStep{node: v.Node, note: note, argv: argv})
	}
	managed := show.Only(guests, func(g EvacGuest) bool { return g.Action == EvacHA })
	if len(managed) > 0 {
		ids := show.Each(managed, func(g EvacGuest) int { return g.VMID })
		add("HA migrates its running guests away: "+show.SomeIDs(ids), "ha-manager", "crm-command", "node-maintenance", "enable", v.Node)
	}
	steps = append(steps, moves...)
	add("check that no VM is still running", "qm", "list")
	last := "check that no LXC guest is still running"
	if tasks := v.Running(); len(tasks) > 0 {
		last += ", and that these tasks have finished: " + show.Few(tasks)
	}
	add(last, "pct", "list")
	if len(managed) > 0 {
		add("once the node is back", "ha-manager", "crm-command", "node-maintenance", "disable", v.Node)
	}
	for _, g := range pinned {
		add("once the node is back, because the shutdown set its HA state to stopped",
			"ha-manager", "set", HAID(g.Type, g.VMID), "--state", "started")
	}
	return steps
}

// isPinnedHAGuest reports whether the plan shuts down an HA resource that cannot migrate.
func (v *EvacView) isPinnedHAGuest(g EvacGuest) bool {
	shutDown := !v.Offline() && g.Action == EvacBlocked && g.Runs && !g.Held
	return shutDown && v.haOf(Guest{Type: g.Type, VMID: g.VMID}) != nil
}

// moves returns the steps for one guest.
func (v *EvacView) moves(g EvacGuest) (steps []plannedStep) {
	add := func(node, note string, argv ...string) {
		steps = append(steps, plannedStep{vmid: g.VMID, node: node, note: note, argv: argv})
	}
	vmid := strconv.Itoa(g.VMID)
	program := "qm"
	directory := "/qemu-server/"
	if g.Type == "lxc" {
		program = "pct"
		directory = "/lxc/"
	}
	switch {
	case v.Offline() && g.Action != EvacOffline:
		return nil
	case v.Offline():
		const nodes = "/etc/pve/nodes/"
		add(g.Target, "moves its configuration", "mv", nodes+v.Node+directory+vmid+".conf", nodes+g.Target+directory)
	case g.Action == EvacWait:
		add(v.Node, "wait: "+g.Reason)
	case g.Action == EvacHA && !g.Runs && g.OnRequest != "":
		add(v.Node, "only if it must leave the node: "+g.Reason, "ha-manager", "migrate", HAID(g.Type, g.VMID), g.OnRequest)
	case g.Action == EvacLive && g.CopyBytes != nil:
		add(v.Node, "copies "+show.Size(g.CopyBytes)+" of local disks", program, "migrate", vmid, g.Target, "--online", "--with-local-disks")
	case g.Action == EvacLive:
		add(v.Node, "", program, "migrate", vmid, g.Target, "--online")
	case g.Action == EvacRestart:
		add(v.Node, "restarts the guest", program, "migrate", vmid, g.Target, "--restart")
	case g.Action == EvacOffline:
		if g.Runs {
			add(v.Node, "downtime starts here: "+g.Reason, program, "shutdown", vmid)
		}
		add(v.Node, "", program, "migrate", vmid, g.Target)
	case g.Action == EvacBlocked && g.Held && g.Runs:
		add(v.Node, "it cannot be shut down yet: "+g.Why[0])
	case g.Action == EvacBlocked && g.Runs:
		add(v.Node, "it cannot be migrated and stays down with the node", program, "shutdown", vmid)
	}
	if g.Action == EvacOffline && g.Runs {
		add(g.Target, "", program, "start", vmid)
	}
	return steps
}
