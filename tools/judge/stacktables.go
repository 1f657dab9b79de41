package judge

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"pvelens/tools/model"
	"pvelens/tools/parse"
	"pvelens/tools/show"
)

// Tables shows the stack's containers, then its problems and whether its data is backed up.
func (r *Stack) Tables() []show.Table {
	if r.Status != model.PlaceOK {
		return r.Below(show.Table{Title: r.Sentence()}.Noted(r.Note))
	}
	if r.State == model.StackRemoved {
		return r.Below(r.removalTable())
	}
	var facts show.Table
	for _, note := range r.FileNotes() {
		facts = facts.Noted(show.Beside(note.Label, note.Lines...)...)
	}
	if r.Preview != "" {
		facts = facts.NotedCommand("Preview", r.Preview).Noted(r.PreviewNote)
	}
	for _, f := range r.Findings {
		if f.Severity != Info && f.Code != "VOLUME_NOT_IN_BACKUP" { // which the mounts show
			facts = facts.Noted("Problem\t" + cmp.Or(f.Summary, f.Message))
		}
	}
	facts = facts.Noted(r.mountLines()...).Noted(show.Beside("Files", show.Each(r.ConfigFiles, r.fileText)...)...)
	note, unsearched, _ := strings.Cut(r.Note, "Not searched: ") // which is laid out as on the lists
	facts = facts.Noted(show.If(unsearched != "", "Not searched\t"+strings.TrimSuffix(unsearched, ".")), strings.TrimSpace(note))
	backup := ""
	if r.Backup != nil {
		backup = r.Backup.Text()
	}
	details := []show.Table{show.Facts("Details", "guest backup", backup, "node", r.Node, "runtime", r.Runtime,
		"compose", r.ComposeVersion, "directory", strings.Join(show.Each(r.WorkingDirs, r.PathText), ", "), "differs", r.DiffersText())}
	if len(r.Mounts) > 0 {
		details = append(details, r.mountTable())
	}
	if len(r.Networks) > 0 {
		details = append(details, r.networkTable())
	}
	details = r.Below(details...)
	for i := range details {
		details[i].WideOnly = strings.ToLower(details[i].Title)
	}
	return append([]show.Table{r.serviceTable(), facts}, details...)
}

func (r *Stack) fileText(file string) string {
	if model.IsPiped(file) {
		return "one that was piped to Compose, so its path is unknown"
	}
	return r.PathText(file) + show.If(slices.Contains(r.MissingFiles, file), " (missing)")
}

func (r *Stack) mountTable() show.Table {
	t := show.Table{Title: "Mounts"}
	for _, m := range r.Mounts {
		users := show.Each(m.UsedBy, func(u model.MountUse) string { return show.ID(u.Container) + ":" + show.ID(u.Destination) })
		t = t.Noted(m.Short() + ": used by " + strings.Join(users, ", "))
	}
	return t
}

// mountLines groups the mounts by backup state, worst first.
func (r *Stack) mountLines() (notes []string) {
	const notBackedUp, unknown, stale, sameDisk, backedUp, noData = "Not backed up", "Backup unknown", "Backup stale", "On same disk", "Backed up", "No data"
	weaknesses := map[model.BackupWeakness]string{model.BackupOverdue: stale, model.BackupOnSameDisk: sameDisk}
	labels := map[string]string{model.BackupNo: notBackedUp, model.BackupUnknown: unknown, model.BackupYes: backedUp}
	lines := map[string][]string{}
	for _, same := range show.Groups(r.Mounts, func(m model.StackMount) [3]string { return [3]string{m.InBackup, m.Reason, m.Assumes} }) {
		m := same[0]
		label := cmp.Or(weaknesses[m.Weakness], labels[m.InBackup])
		if m.NoFinding && m.GuestVolume == "" {
			label = noData
		}
		lines[label] = append(lines[label], strings.Join(show.Each(same, model.StackMount.Short), ", ")+": "+m.Reason)
		if m.Assumes != "" {
			lines[label] = append(lines[label], "  provided that "+m.Assumes)
		}
	}
	for _, label := range []string{notBackedUp, unknown, stale, sameDisk, backedUp, noData} {
		notes = append(notes, show.Beside(label, lines[label]...)...)
	}
	return notes
}

func (r *Stack) serviceTable() show.Table {
	t := show.Table{Title: r.Sentence(), Columns: []string{"service", "state", ">restarts", "ports", "image", "policy", "notes"}}
	t.KeyColumns = []string{"service", "state", "ports", "image"}
	all := slices.Concat(show.Each(r.Services, func(s model.StackService) []model.Container { return s.Containers })...)
	for _, s := range show.ProblemsFirst(r.Services, isAmiss) {
		if len(s.Containers) == 0 {
			t.Rows, t.Colours = append(t.Rows, []string{s.Service, s.Condition().Text()}), append(t.Colours, nil)
		}
		if s.NetworkMode != "" {
			t = t.Noted(show.ID(s.Service) + " has network_mode: " + show.ID(s.NetworkMode))
		}
		for _, c := range s.Containers {
			name := s.Service
			if c.Swarm { // whose containers have long, random names
				name = c.ServiceText()
			} else if len(s.Containers) > 1 {
				name = c.Name
			}
			state := c.Condition().Text()
			if ended := parse.Ended(c.Status); ended > 0 && s.State != model.StackFinished {
				state += " " + show.Ago(int64(ended.Seconds()))
			}
			t = t.Noted(show.If(c.ImageVersion != "", show.ID(name)+" has version "+show.ID(c.ImageVersion)))
			t.Rows = append(t.Rows, []string{name, state, show.Count(c.Restarts, ""), portsInStack(c, all), c.ShortImage(), c.RestartPolicy, c.Notes()})
			t.Colours = append(t.Colours, map[string]show.Colour{"state": r.stateColour(c)})
		}
	}
	for _, c := range r.OneOff {
		t = t.Noted(fmt.Sprintf("%s: %s %s, %s", show.Either(c.Hook == "", "one-off", c.Hook+" hook"), c.Service, c.Name, c.Condition().Text()))
	}
	return t
}

// portsInStack calls the owner of a shared network by its service, if that is among the members.
func portsInStack(c model.Container, members []model.Container) string {
	if c.Via == nil {
		return c.PortsText()
	}
	via := *c.Via
	if owner := model.Find(members, func(other model.Container) bool { return other.Name == via.Container }); owner != nil {
		via.Container = cmp.Or(owner.Service, owner.Name)
	}
	return via.Text()
}

// stateColour is that of the worst finding about a container's state.
func (r *Stack) stateColour(c model.Container) show.Colour {
	for _, f := range r.Findings {
		if f.IsAboutState() && slices.Contains(f.Containers(), c.Name) {
			return f.Severity.Colour()
		}
	}
	return ""
}

func (r *Stack) networkTable() show.Table {
	t := show.Table{Title: "Networks", Columns: []string{"network", "gateway", "container", "ipv4", "ipv6", "mac"}}
	for _, n := range r.Networks {
		for _, m := range n.Members {
			t.Rows = append(t.Rows, []string{n.Name, model.IPText(n.Gateway), m.Container, model.IPText(m.IPv4), model.IPText(m.IPv6), m.MAC})
		}
	}
	return t
}
