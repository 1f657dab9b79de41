package judge

import (
	"cmp"
	"slices"
	"strings"

	"pvelens/tools/model"
	"pvelens/tools/model/column"
	"pvelens/tools/model/description"
	"pvelens/tools/model/protection"
	"pvelens/tools/model/stackstate"
	"pvelens/tools/show"
)

// A ReportStack is a stack with what it takes to rebuild it.
type ReportStack struct {
	description.Stack
	model.Where
	Runtime string   `json:"runtime,omitempty"`
	Images  []string `json:"images"`
	// Volumes include the sources of bind mounts. Those below Directory are relative to it.
	Volumes []string `json:"volumes"`
	model.FileVerdict
	LastSeenAt string `json:"last_seen_at,omitempty"`
	// Protection is that of its row among the applications.
	Protection protection.Protection `json:"-"`
	// Services and ServiceNotes are the table of `pvelens stacks NAME`.
	Services     []ServiceRow `json:"-"`
	ServiceNotes []string     `json:"-"`
}

// A ServiceRow is a row of that table. Container is "" if the service has none.
type ServiceRow struct{ Name, State, Ports, Image, Container string }

// serviceRowsOf takes its cells from the screen, so that the two cannot differ.
func serviceRowsOf(whole model.ComposeStack, all []model.Container) (rows []ServiceRow, notes []string) {
	cell := func(t show.Table, row []string, column string) string {
		if i := slices.Index(t.Columns, column); i < len(row) {
			return row[i]
		}
		return ""
	}
	containers := map[string]string{}
	for i, service := range whole.Services {
		alone := (&Stack{ComposeStack: model.ComposeStack{Services: whole.Services[i : i+1]}}).serviceTable()
		for j, c := range service.Containers {
			containers[cell(alone, alone.Rows[j], "service")] = c.Name
		}
		if len(service.Containers) > 0 {
			whole.Services[i].NetworkMode = composeNetworkMode(service.Containers[0], all)
		}
	}
	t := (&Stack{ComposeStack: whole}).serviceTable()
	return show.Each(t.Rows, func(row []string) ServiceRow {
		name := cell(t, row, "service")
		return ServiceRow{name, cell(t, row, "state"), cell(t, row, "ports"), cell(t, row, "image"), containers[name]}
	}), t.Notes
}

// ReportStackOf describes a stack of a place. A removed one has the images that it needs, and the volumes that it left.
func ReportStackOf(a model.RuntimeAnswer, stack stackstate.Stack) ReportStack {
	at := a.Place
	r := ReportStack{Stack: stack.Stack, Where: at.Where, Runtime: at.Runtime, FileVerdict: stack.FileVerdict, Images: []string{}, Volumes: []string{}}
	if removal := stack.Removal; removal != nil {
		r.Images, r.Volumes, r.LastSeenAt = append(r.Images, removal.Images...), append(r.Volumes, removal.VolumeNames()...), removal.LastSeenAt
	}
	r.Services, r.ServiceNotes = serviceRowsOf(model.StackOf(stack.Members, stack.Name), a.Containers)
	anonymous := map[string]bool{}
	for _, c := range stack.Members {
		r.Images = show.AppendOnce(r.Images, c.ShortImage())
		for _, m := range c.Mounts {
			name := cmp.Or(m.Name, m.Source)
			if inside, isInside := strings.CutPrefix(name, r.Directory+"/"); isInside && r.Directory != "" {
				name = "./" + inside
			}
			if m.Anonymous {
				anonymous[name] = true
			} else if name != "" {
				r.Volumes = show.AppendOnce(r.Volumes, name)
			}
		}
	}
	slices.Sort(r.Images)
	slices.Sort(r.Volumes)
	if len(anonymous) > 0 {
		r.Volumes = append(r.Volumes, show.Many(len(anonymous), "anonymous volume"))
	}
	return r
}

// IsRemoved reports whether the stack was taken down.
func (r ReportStack) IsRemoved() bool { return r.State == model.StackRemoved }

// remarks say when a removed stack was last seen, and how another agrees with its files.
func (r ReportStack) remarks() (remarks []string) {
	if r.LastSeenAt != "" {
		return []string{"last seen at " + r.LastSeenAt}
	}
	for _, note := range r.FileNotes() {
		remarks = append(remarks, strings.ToLower(note.Label)+": "+strings.Join(note.Lines, "; "))
	}
	return remarks
}

// UnreadFilesNote says what the table of stacks may lack. It is empty if all files were read.
func (r *Report) UnreadFilesNote() string {
	if len(r.FilesNotSearched) == 0 {
		return ""
	}
	return "Compose files were not read in " + show.Few(r.FilesNotSearched) + ", so removed stacks and unapplied edits may be missing."
}

func (r *Report) stackTable() show.Table {
	list := func(texts []string) string { return strings.Join(texts, ", ") }
	t := column.Table("Stacks", r.Stacks, column.List[ReportStack]{
		{Name: "name", Header: "stack"}, {Name: "where", Value: ReportStack.Text}, {Name: "state", Value: ReportStack.StateText},
		{Name: "differs", Value: ReportStack.DiffersText},
		{Name: "data", Value: func(s ReportStack) string { return s.Protection.DataWarning() }},
		{Name: "ports", Value: func(s ReportStack) string { return list(s.Ports) }},
		{Name: "directory"},
		{Name: "images", Value: func(s ReportStack) string { return list(s.Images) }},
		{Name: "volumes", Value: func(s ReportStack) string { return list(s.Volumes) }},
	})
	for _, s := range r.Stacks {
		if remarks := s.remarks(); len(remarks) > 0 {
			t = t.Noted(show.ID(s.Name) + " in " + s.Text() + ": " + strings.Join(remarks, "; ") + ".")
		}
	}
	return t.Noted(r.UnreadFilesNote())
}
