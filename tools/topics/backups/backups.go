package backups

import (
	"slices"

	"pvelens/tools/collect/backupdata"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/storages"
	"pvelens/tools/judge"
	"pvelens/tools/model"
	"pvelens/tools/model/column"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/toolkit"
)

type backupsIn struct {
	toolkit.Common
	toolkit.PagedForPeople
	Guest inventory.Text `json:"guest,omitempty" help:"one guest: VMID or exact name" pos:"true"`
	Node  string         `json:"node,omitempty" help:"only guests on this node"`
}

// Backups tells who has a fresh backup: Sentence is the answer, and those without
// one come first.
type Backups struct {
	show.Answer
	Sentence string              `json:"sentence"`
	Summary  model.BackupSummary `json:"summary"`
	Items    []GuestBackup       `json:"items"`
	// JobFindings are the warnings and critical findings about jobs and storages.
	JobFindings []judge.Finding `json:"job_findings,omitempty"`
	show.Page

	matched       []GuestBackup // also those beyond the page
	offset, limit int
	view          *column.View
}

// A GuestBackup is a guest's backups with what to do first, where one is missing.
type GuestBackup struct {
	model.BackupCalendar
	Fix    string        `json:"fix,omitempty" verbatim:"true"`
	Remedy *judge.Remedy `json:"remedy,omitempty"`

	// excuse says why a missing backup is no problem yet.
	excuse   string
	problems []judge.Finding // its warnings and critical findings
}

// BackupsTool is the backups day by day for people. Models have backup_coverage.
var BackupsTool = toolkit.Define("backups", "Show when each guest was last backed up",
	"Shows each guest's last backup, the last two weeks day by day, and how many independent copies exist. Exits with status 1 if a backup needs attention. For another period, use list-backups --since; for jobs and storages, backup-coverage.",
	toolkit.Policy[backupsIn, *Backups]{ForPeople: true, Columns: column.Describe(backupColumns, "guest")},
	func(s *session.Session, in backupsIn) (*Backups, error) {
		reports, only, err := backedUp(s, in.Guest, in.Node, true)
		if err != nil {
			return nil, err
		}
		out := &Backups{Items: []GuestBackup{}, offset: in.Offset, limit: in.Limit, view: in.View()}
		for _, r := range reports {
			for _, g := range r.Guests {
				if g.VMID != only && (only != 0 || g.Template) {
					continue
				}
				out.Items = append(out.Items, guestBackupOf(r, g))
			}
			if only == 0 {
				out.JobFindings = append(out.JobFindings, needingAction(r.JobFindings)...)
			}
		}
		show.Sort(out.Items, func(a, b GuestBackup) int { return model.CompareBackups(a.GuestBackup, b.GuestBackup) })
		out.matched = column.Select(backupColumns, out.view, out.Items)
		out.Items, out.Page = show.Cut(out.matched, in.Offset, in.Limit)
		column.Record(backupColumns, out.view, out.Items)
		tally := tallyOf(reports, only)
		if out.view.Filters() {
			tally = model.TallyBackups(show.Each(out.matched, func(g GuestBackup) model.GuestBackup { return g.GuestBackup }))
		}
		out.Summary = tally.BackupSummary
		out.Sentence = out.sumUp(tally)
		return out, nil
	})

func needingAction(findings []*judge.Finding) []judge.Finding {
	return show.Only(judge.Findings(findings...), func(f judge.Finding) bool { return f.Severity != judge.Info })
}

func guestBackupOf(r judge.BackupReport, g model.GuestBackup) GuestBackup {
	row := GuestBackup{BackupCalendar: r.Calendar(g), problems: needingAction(r.About(g.VMID))}
	candidates := row.problems
	if row.missing() { // the missing backup comes first, even for a new guest
		all := judge.Findings(r.About(g.VMID)...)
		candidates = append(show.Only(all, judge.Finding.LacksBackup), candidates...)
		if len(row.problems) == 0 && len(candidates) > 0 {
			row.excuse = candidates[0].Message
		}
	}
	if len(candidates) > 0 {
		row.Fix = candidates[0].Fix
		row.Remedy = candidates[0].Remedy
	}
	return row
}

// missing reports whether the guest should have a fresh backup and is known to have none.
func (g GuestBackup) missing() bool {
	return (g.Verdict == model.BackupNever || g.Verdict == model.BackupStale) && !g.OptedOut && !g.Idle
}

func (g GuestBackup) headline() string {
	text := g.Label() + ": " + show.If(g.LastText() != model.NoBackup, "last backup ") + g.LastText()
	if len(g.ExcludedVolumes) > 0 {
		text += "; " + show.Many(len(g.ExcludedVolumes), "volume") + " not backed up"
	}
	return text + "."
}

func (l *Backups) sumUp(tally model.BackupTally) string {
	switch len(l.matched) {
	case 0:
		return toolkit.NoGuests
	case 1:
		return l.matched[0].headline()
	}
	text := "Backups: " + tally.String() + "."
	if missing := show.Only(l.matched, GuestBackup.missing); len(missing) == 1 {
		text += " " + missing[0].Label() + " needs attention."
	}
	return text
}

// NeedsYou reports whether a guest or job has a warning or critical finding.
func (l *Backups) NeedsYou() bool {
	return len(l.JobFindings) > 0 || slices.ContainsFunc(l.matched, func(g GuestBackup) bool { return len(g.problems) > 0 })
}

// OfGuest reads the backups of a guest's cluster for a question about that guest.
func OfGuest(s *session.Session, inv *inventory.Inventory, guest *inventory.Place) *model.Backups {
	view := storages.FocusedOn(s, guest)
	defer s.Inherit(view)
	return backupdata.Read(view, inv, guest.In, true)
}
