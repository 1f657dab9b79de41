package guests

import (
	"pvelens/tools/collect"
	"pvelens/tools/collect/docker"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/model/workloads"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/topics/containers"
)

// topOfDockerHost answers top for a name that no guest has. It returns noGuest if no Docker host has it either.
func topOfDockerHost(s *session.Session, in guestsIn, noGuest error) (*Guests, error) {
	if in.Text == "" {
		return nil, noGuest
	}
	hosts, _, err := collect.FindDockerPlaces(s, "", in.Text)
	if err != nil {
		return nil, noGuest
	}
	report, err := containers.ReadWorkloads(s, hosts[0], containers.ListWorkloadsIn{By: in.By})
	if err != nil {
		return nil, err
	}
	out := &Guests{Items: []GuestInUse{}, busiest: true, by: in.By}
	out.setInside(hosts[0].Name(), report, in.Limit)
	return out, nil
}

// setInside sums up everything that runs in a machine, and lists the busiest.
func (l *Guests) setInside(machine string, report workloads.Report, limit int) {
	l.Sentence = machine + ": " + report.Summary() + "."
	busiest := report.Running[:min(limit, len(report.Running))]
	report.MoreRunning += len(report.Running) - len(busiest)
	report.Running = busiest
	l.Inside = &report
}

// lookInside adds the services and containers of the running guest that top was asked about. The
// guest's own figures stand without them.
func (l *Guests) lookInside(s *session.Session, in guestsIn) {
	inv := inventory.Last(s)
	if _, err := inv.Node(in.Text); err == nil || in.Text == "" || len(l.Items) == 0 {
		return
	}
	guest, err := inv.Find(inventory.Text(in.Text))
	if err != nil && len(l.Items) == 1 { // a part of its name
		guest, err = inv.Find(inventory.Text(show.Guest(l.Items[0].Type, l.Items[0].VMID, "")))
	}
	if err != nil {
		return
	}
	report, err := containers.ReadWorkloads(s, docker.NewDockerPlace(guest), containers.ListWorkloadsIn{By: in.By})
	if err != nil {
		s.Tolerate(guest.Node, err)
		return
	}
	l.setInside(guest.Who(), report, in.Limit)
}
