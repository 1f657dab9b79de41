package backups

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"time"

	"pvelens/tools/judge"
	"pvelens/tools/model"
	"pvelens/tools/model/column"
	"pvelens/tools/show"
	"pvelens/tools/toolkit"
)

const backupTableDays = 14

// dayMarks are the symbols of the backup calendar.
var dayMarks = []struct{ day, mark, meaning string }{
	{model.DayMade, "■", "backed up"},
	{model.DayFailed, "x", "failed"},
	{model.DayMissing, "-", "missed"},
	{model.DayNone, "·", "not due"},
	{model.Unknown, "?", "unknown or pruned"},
}

// Tables shows one short row per guest, and explanations below the table.
func (l *Backups) Tables() []show.Table {
	tables := []show.Table{l.calendarTable()}
	if len(l.matched) == 1 && len(l.matched[0].Locations) > 0 {
		tables = append(tables, column.Table("Copies", l.matched[0].Locations, column.List[model.BackupCopy]{
			{Name: "location", Value: model.BackupCopy.Name}, {Name: "newest_at", Header: "newest"}, {Name: "survives_node_loss"},
			{Name: "notes", Value: copyNotes},
		}))
	}
	for _, t := range []show.Table{l.notesTable(), l.excludedTable()} {
		if len(t.Notes) > 0 {
			tables = append(tables, t)
		}
	}
	jobs := show.Table{}.Noted("For the jobs and their schedules, run `pvelens settings backup_jobs`.")
	return append(judge.Found{Findings: l.JobFindings}.Below(tables...), jobs)
}

func copyNotes(c model.BackupCopy) string {
	switch {
	case c.Outdated:
		return "too old to count"
	case c.SharesDisk != "":
		return "on the same disks as " + c.SharesDisk
	}
	return ""
}

var backupColumns = column.List[GuestBackup]{
	{Name: "guest", Placement: column.Always, Value: GuestBackup.name, Words: func(g GuestBackup) []string { return []string{g.Name, strconv.Itoa(g.VMID)} }},
	{Name: "vmid", Also: "id", Placement: column.Implied},
	{Name: "name", Placement: column.Implied, Partial: true},
	{Name: "node", Placement: column.OnRequest},
	{
		Name: "verdict", Header: "state", Also: "status", Placement: column.OnRequest,
		Value: GuestBackup.VerdictText, Words: func(g GuestBackup) []string { return []string{g.Verdict} },
		Choices: []string{model.BackupFresh, model.BackupLate, model.BackupRecent, model.BackupStale, model.BackupNever, model.Unknown},
	},
	{Name: "last_backup", Also: "age last", Placement: column.Always, Value: GuestBackup.LastText, Age: GuestBackup.age, Colour: GuestBackup.colour},
	{Name: "without", Placement: column.Always, Value: GuestBackup.leftOut},
	{Name: "calendar", Placement: column.Key, Value: GuestBackup.calendar},
	{Name: "copies", Placement: column.Key, Value: GuestBackup.copies},
	{Name: "verified", Partial: true, Value: GuestBackup.verified},
	{Name: "failed", Placement: column.OnRequest, Flag: func(g GuestBackup) *bool { return show.Either(g.Verdict == model.Unknown, nil, new(g.Failed())) }},
	{Name: "covered", Also: "scheduled", Placement: column.OnRequest, Flag: func(g GuestBackup) *bool { return flagOf(g.Covered) }},
	{Name: "jobs", Placement: column.OnRequest, Known: func(g GuestBackup) bool { return flagOf(g.Covered) != nil }},
	{Name: "off_node", Placement: column.OnRequest, Flag: func(g GuestBackup) *bool { return flagOf(g.SurvivesNodeLoss) }},
	{
		Name: "storage", Placement: column.OnRequest, Known: func(g GuestBackup) bool { return g.Copies != nil },
		Words: func(g GuestBackup) []string {
			return show.Each(g.Locations, func(c model.BackupCopy) string { return c.Storage })
		},
	},
}

// flagOf reads yes or no. Any other word is unknown.
func flagOf(word string) *bool {
	if word != model.BackupYes && word != model.BackupNo {
		return nil
	}
	return new(word == model.BackupYes)
}

func (g GuestBackup) age() *int64 {
	switch {
	case g.Verdict == model.Unknown:
		return nil
	case g.NewestAt == "":
		return new(column.Never)
	}
	return g.NewestAgeS
}

// colour is that of the first finding, which is the worst. A new guest without a backup has none, but is marked too.
func (g GuestBackup) colour() show.Colour {
	if len(g.problems) == 0 {
		return show.Either(g.missing(), show.Yellow, "")
	}
	return g.problems[0].Severity.Colour()
}

func (l *Backups) calendarTable() show.Table {
	title := l.Sentence
	if jobless := show.Only(l.matched, func(g GuestBackup) bool { return g.Covered == model.NotCovered }); len(jobless) > 0 && len(l.matched) > 1 {
		title += " In no enabled job: " + show.Few(show.Each(jobless, GuestBackup.name)) + "."
	}
	rows := l.matched
	if !l.view.IsOrdered() {
		rows = show.ProblemsFirst(rows, func(g GuestBackup) bool { return g.colour() != "" })
	}
	rows, _ = show.Cut(rows, l.offset, l.limit)
	t := column.ShowInOrder(backupColumns, l.view, title, rows).Noted(toolkit.PageNote(l.Page, "guests"))
	days := slices.Index(t.Columns, "calendar")
	if days < 0 {
		return t
	}
	if until, err := time.Parse(time.DateOnly, l.matched[0].Until); err == nil {
		t = column.Renamed(t, "calendar", until.AddDate(0, 0, 1-backupTableDays).Format("2 Jan")+until.Format("–2 Jan"))
	}
	var legend []string
	for _, m := range dayMarks {
		if slices.ContainsFunc(t.Rows, func(row []string) bool { return strings.Contains(row[days], m.mark) }) {
			legend = append(legend, m.mark+" "+m.meaning)
		}
	}
	t = t.Noted(strings.Join(legend, "   "))
	if slices.ContainsFunc(l.matched, func(g GuestBackup) bool { return len(g.Locations) > 0 }) {
		t = t.Noted("off-node: a copy would survive the loss of the guest's node; on node: none would")
	}
	return t
}

func (g GuestBackup) name() string { return show.Join(" in ", g.Label(), g.Cluster) }

// leftOut names the disks and mount points that no backup of the guest has.
func (g GuestBackup) leftOut() string {
	return show.If(g.NewestAt != "", show.Few(show.Each(g.ExcludedVolumes, func(v model.ExcludedVolume) string { return v.Key })))
}

func (g GuestBackup) calendar() string {
	var marks strings.Builder
	for _, day := range g.Days[max(0, len(g.Days)-backupTableDays):] {
		for _, m := range dayMarks {
			if m.day == day {
				marks.WriteString(m.mark)
			}
		}
	}
	return marks.String()
}

func (g GuestBackup) copies() string {
	count := show.Count(g.Copies, "")
	switch {
	case len(g.Locations) == 0:
		return cmp.Or(count, "?")
	case g.Weakness == model.BackupOnSameDisk:
		return count + ", same disk"
	case g.SurvivesNodeLoss == model.BackupYes:
		return count + ", off-node"
	case g.SurvivesNodeLoss == model.BackupNo:
		return count + ", on node"
	}
	return count
}

func (g GuestBackup) verified() string {
	at, err := time.Parse(time.RFC3339, g.VerifiedAt)
	if err != nil {
		return ""
	}
	return at.Format(time.DateOnly)
}

// notes explains a row that is not simply fresh.
func (g GuestBackup) notes() []string {
	switch {
	case len(g.problems) > 0:
		notes := show.Each(g.problems, func(f judge.Finding) string { return f.Message })
		if g.Verdict == model.BackupLate && g.NodeOffline && !g.Failed() { // no finding says so
			notes = append(notes, g.Reason)
		}
		return notes
	case g.excuse != "":
		return []string{g.excuse}
	case g.Idle:
		return []string{"has not run since its last backup"}
	case g.OptedOut:
		return []string{"explicitly excluded from its backup job"}
	case g.Verdict != model.BackupFresh:
		return []string{show.Join("; ", g.Reason, g.CoveredReason)}
	}
	return nil
}

// notesTable lists guests with identical notes together, and each of their fixes once.
func (l *Backups) notesTable() show.Table {
	var groups [][]GuestBackup
	index := map[string]int{}
	for _, g := range l.matched {
		notes := g.notes()
		if len(notes) == 0 {
			continue
		}
		key := strings.Join(notes, "\n")
		if _, seen := index[key]; !seen {
			index[key] = len(groups)
			groups = append(groups, nil)
		}
		groups[index[key]] = append(groups[index[key]], g)
	}
	var t show.Table
	for _, group := range groups {
		t = t.Noted(strings.Join(show.Each(group, GuestBackup.name), ", ") + ":")
		for _, note := range group[0].notes() {
			t = t.Noted(show.Beside("-", note)...)
		}
		given := map[string]bool{}
		for _, g := range group {
			remedy := g.Remedy
			if remedy == nil || given[g.Fix] {
				continue
			}
			given[g.Fix] = true
			first := len(t.Notes)
			t = t.Noted(show.Beside("→", show.Join(" ", remedy.Advice, remedy.Precondition))...)
			for _, command := range remedy.Commands {
				if command.OnHost {
					t = t.Noted(show.Beside("", command.Instruction())...)
				}
				t = t.NotedCommand("", command.Line)
			}
			t = t.AdviceFrom(first)
		}
	}
	return t
}

func (l *Backups) excludedTable() show.Table {
	t := show.Table{Title: "Not backed up"}
	for _, g := range l.matched {
		lines := show.Each(g.ExcludedVolumes, func(v model.ExcludedVolume) string {
			return show.Join(" ", v.Key, v.Volume) + ": " + v.Reason
		})
		for _, key := range g.PendingVolumes {
			lines = append(lines, key+": not yet in a backup; the next one will include it")
		}
		t = t.Noted(show.Beside(g.name(), lines...)...)
	}
	if slices.ContainsFunc(l.matched, func(g GuestBackup) bool { return len(g.ExcludedVolumes) > 0 }) {
		t = t.Noted("To check whether Docker containers keep data there, run `pvelens status`.").AdviceFrom(len(t.Notes))
	}
	return t
}
