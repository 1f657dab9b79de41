package judge

import (
	"fmt"
	"strings"

	"pvelens/tools/estate"
	"pvelens/tools/show"
)

// Tables shows whether the stack's data is backed up, then its services and networks.
func (r *Stack) Tables() []show.Table {
	if r.Status != estate.PlaceOK {
		return r.Below(show.Table{Title: r.Sentence()}.Noted(r.Note))
	}
	backup := ""
	if r.Backup != nil {
		backup = r.Backup.Text()
	}
	details := show.Facts("Details",
		"guest backup", backup,
		"node", r.Node,
		"runtime", r.Runtime,
		"compose", r.ComposeVersion,
		"directory", strings.Join(r.WorkingDirs, ", "),
		"files", strings.Join(r.ConfigFiles, ", "),
		"note", r.Note)
	tables := []show.Table{r.mountTable(), r.serviceTable()}
	if len(r.Networks) > 0 {
		tables = append(tables, r.networkTable())
	}
	return r.Below(append(tables, details)...)
}

// mountTable groups the mounts by backup state, worst first.
func (r *Stack) mountTable() show.Table {
	const notBackedUp, unknown, backedUp, noData = "Not backed up", "Unknown", "Backed up", "No data"
	labels := map[string]string{estate.BackupNo: notBackedUp, estate.BackupUnknown: unknown, estate.BackupYes: backedUp}
	lines := map[string][]string{}
	for _, m := range r.Mounts {
		label := labels[m.InBackup]
		if m.NoFinding && m.GuestVolume == "" {
			label = noData
		}
		users := show.Each(m.UsedBy, func(u estate.MountUse) string { return show.ID(u.Container) + ":" + show.ID(u.Destination) })
		lines[label] = append(lines[label], m.Short()+": "+m.Reason, "  used by "+strings.Join(users, ", "))
		if m.Assumes != "" {
			lines[label] = append(lines[label], "  provided that "+m.Assumes)
		}
	}
	t := show.Table{Title: r.Sentence()}
	for _, label := range []string{notBackedUp, unknown, backedUp, noData} {
		t = t.Noted(show.Beside(label, lines[label]...)...)
	}
	return t
}

func (r *Stack) serviceTable() show.Table {
	t := show.Table{Title: "Services", Columns: []string{"service", "state", "health", ">restarts", "ports", "image", "policy", "notes"}}
	for _, s := range r.Services {
		if len(s.Containers) == 0 {
			t.Rows = append(t.Rows, []string{s.Service, s.State})
		}
		if s.NetworkMode != "" {
			t = t.Noted(show.ID(s.Service) + " has network_mode: " + show.ID(s.NetworkMode))
		}
		for _, c := range s.Containers {
			name := s.Service
			if len(s.Containers) > 1 {
				name = c.Name
			}
			state := c.StateText()
			if s.State == estate.StackFinished {
				state = s.State
			} else if c.Health == "unhealthy" { // a narrow terminal has no room for the health column
				state += ", " + c.Health
			}
			t.Rows = append(t.Rows, []string{name, state, c.Health, show.Count(c.Restarts, ""), c.PortsText(), c.ShortImage(), c.RestartPolicy, c.Notes()})
		}
	}
	for _, c := range r.OneOff {
		t = t.Noted(fmt.Sprintf("one-off: %s %s (%s)", c.Service, c.Name, c.StateText()))
	}
	return t
}

func (r *Stack) networkTable() show.Table {
	t := show.Table{Title: "Networks", Columns: []string{"network", "gateway", "container", "ipv4", "ipv6", "mac"}}
	for _, n := range r.Networks {
		for _, m := range n.Members {
			t.Rows = append(t.Rows, []string{n.Name, estate.IPText(n.Gateway), m.Container, estate.IPText(m.IPv4), estate.IPText(m.IPv6), m.MAC})
		}
	}
	return t
}
