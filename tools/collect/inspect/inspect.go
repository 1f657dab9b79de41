// Package inspect reads the facts of one topic from nodes and guests, and sends only the commands
// that this topic needs.
package inspect

import (
	"cmp"
	"sync"

	"pvelens/tools/collect/docker"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/concurrent"
	"pvelens/tools/model"
	"pvelens/tools/model/facts"
	"pvelens/tools/parse/machine"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// A Target is a node, or a guest on it.
type Target struct {
	inventory.Site
	Guest *inventory.Place
	// Optional is set for a guest that nobody named. A limit there is reported, but leaves the result complete.
	Optional bool
	// fromOutside is set for a guest of which only the cluster's files are read.
	fromOutside bool
}

// Needs returns what the inventory must hold for a topic.
func Needs(topic facts.Topic) inventory.Need {
	switch topic {
	case facts.DatasetsTopic, facts.DevicesTopic:
		return inventory.NeedConfigs | inventory.NeedCluster
	case facts.FirewallTopic:
		return inventory.NeedConfigs | inventory.NeedPools
	}
	return inventory.NeedConfigs
}

// Nodes returns all nodes of an inventory, which may be nil.
func Nodes(inv *inventory.Inventory) (targets []Target) {
	if inv == nil {
		return nil
	}
	for _, c := range inv.Clusters {
		for _, node := range c.Nodes() {
			targets = append(targets, Target{Site: inventory.Site{Cluster: c, Node: node}})
		}
	}
	return targets
}

// RunningGuests returns the guests of an inventory that are not known to be off.
func RunningGuests(inv *inventory.Inventory) (targets []Target) {
	for _, c := range inv.Clusters {
		for _, p := range inv.Places(c) {
			if !p.Template && p.Config != nil && !docker.NewDockerPlace(p).Off() {
				targets = append(targets, Target{Site: inventory.Site{Cluster: c, Node: p.Node}, Guest: p, Optional: true})
			}
		}
	}
	return targets
}

// Read returns a topic of each target, and reports to s what it could not read.
func Read(s *session.Session, inv *inventory.Inventory, targets []Target, topic facts.Topic) *facts.Result {
	read := map[facts.Topic]func(*reader){
		facts.NetworkTopic:  (*reader).network,
		facts.FirewallTopic: (*reader).firewall,
		facts.MountsTopic:   (*reader).mounts,
		facts.DatasetsTopic: (*reader).datasets,
		facts.DevicesTopic:  (*reader).devices,
		facts.PackagesTopic: (*reader).packages,

		facts.DirectoriesTopic: (*reader).directories,
	}[topic]
	return &facts.Result{Topic: topic, Machines: readEach(s, inv, targets, read)}
}

// A reader fills in the facts of one machine.
type reader struct {
	Target
	s   *session.Session
	inv *inventory.Inventory
	// entry is nil if the node cannot be reached. The cluster's files can be read even then.
	entry   *session.Entry
	out     facts.Machine
	lacking sync.Once
}

func readEach(s *session.Session, inv *inventory.Inventory, targets []Target, read func(*reader)) []facts.Machine {
	return concurrent.Each(targets, func(t Target) facts.Machine {
		r := &reader{Target: t, s: s.Isolated(), inv: inv}
		cluster := inv.Label(t.Cluster)
		r.out.Subject, r.out.Name = model.Subject(cluster, "node", t.Node), show.Node(cluster, show.ID(t.Node))
		if t.Guest != nil {
			r.out.Subject, r.out.Name = t.Guest.Subject(), t.Guest.Who()
			r.out.IsGuest = true
		}
		var err error
		r.entry, err = t.Cluster.At(t.Node)
		r.miss(err)
		read(r)
		for _, problem := range r.s.Gaps() {
			if !r.s.IsComplete() {
				r.out.Unread = cmp.Or(r.out.Unread, problem.Message)
			}
			switch {
			case r.s.IsComplete():
				s.Note(t.Node, (*session.Error)(&problem))
			case t.Optional:
				s.Tolerate(t.Node, (*session.Error)(&problem))
			default:
				s.Miss(t.Node, (*session.Error)(&problem))
			}
		}
		return show.Cleaned(r.out)
	})
}

func (r *reader) miss(err error) { r.s.Miss(r.Node, err) }

// lacks marks the machine as partly read because of a gap that the inventory has reported.
func (r *reader) lacks(what string) {
	r.lacking.Do(func() { r.out.Unread = what + " could not be read" })
}

// guests returns the target if it is a guest, or else the guests on it.
func (r *reader) guests() (guests []facts.Guest) {
	places := []*inventory.Place{r.Guest}
	if r.Guest == nil {
		type key struct{ cluster *inventory.Cluster }
		places, _ = session.Once(r.s, key{r.Cluster}, func() ([]*inventory.Place, error) { return r.inv.Places(r.Cluster), nil })
	}
	for _, p := range places {
		switch {
		case p.Node != r.Node:
		case p.Config == nil:
			r.lacks("the configuration of a guest")
		default:
			guests = append(guests, facts.Guest{Who: p.Who(), Stopped: p.Status == model.Stopped, GuestSettings: p.Config.Current})
		}
	}
	return guests
}

// notInspectable is the error for what the guest cannot show by its nature.
func (r *reader) notInspectable(reason string) error {
	return session.NotInspectable(r.Guest.Subject(), reason)
}

func (r *reader) guestIsOff() bool { return r.Guest.Status == model.Stopped || r.Guest.Asleep() }

func (r *reader) runInGuest(command machine.GuestCommand) (session.Output, error) {
	if r.guestIsOff() {
		return session.Output{}, r.notInspectable(r.Guest.Who() + " is " + r.Guest.Status + ", so nothing inside it can be read")
	}
	return docker.RunOn(r.s, docker.NewDockerPlace(r.Guest), string(command))
}

// failure is the error for a command that printed nothing of use.
func (r *reader) failure(out session.Output, program string) error {
	const notInstalled, notEntered = 127, 255
	// Only lxc-attach and qm are quoted. A program in the guest can name a file in its errors.
	if denied := session.Failure(out); out.Exit == notEntered && denied != nil && denied.Code == show.PermissionDenied {
		return denied
	}
	if out.Exit == notInstalled {
		return r.notInspectable(program + " is not installed in it")
	}
	return session.Errorf(show.Unsupported, "%s gave no result in the guest (exit status %d)", program, out.Exit).About(r.Guest.Subject())
}

func (r *reader) kernelTables() (machine.Tables, error) {
	out, err := r.runInGuest(machine.KernelTables)
	if err != nil {
		return machine.Tables{}, err
	}
	if len(out.Stdout) == 0 || out.Exit > 1 {
		return machine.Tables{}, r.failure(out, "find")
	}
	tables, err := machine.ParseTables(out.Stdout, out.Stderr)
	if err != nil {
		return machine.Tables{}, session.Unread(out.Form.ID, err)
	}
	return tables, nil
}

// mayFallBack reports whether older commands could read a part of what a guest has not shown.
func (r *reader) mayFallBack(err error) bool {
	return !r.guestIsOff() && (session.CauseOf(err).IsLimit() || session.AsError(err).Code == show.Unsupported)
}
