package backups

import (
	"fmt"
	"slices"

	"pvelens/tools/collect"
	"pvelens/tools/collect/backupdata"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/concurrent"
	"pvelens/tools/judge"
	"pvelens/tools/model"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/toolkit"
	"pvelens/tools/topics/lookup"
)

// CoverageList is the answer of backup_coverage: the counts, a row for each
// guest, the jobs, and the storages that were read or not.
type CoverageList struct {
	show.Answer
	Summary model.BackupSummary `json:"summary"`
	show.Page
	Items        []model.GuestBackup `json:"items"`
	Jobs         []model.BackupJob   `json:"jobs"`
	MoreJobs     int                 `json:"more_jobs,omitempty"`
	Storages     []model.ReadStorage `json:"storages"`
	MoreStorages int                 `json:"more_storages,omitempty"`
	judge.Found

	tally      model.BackupTally
	templates  int // among the rows of all pages
	jobsUnread bool
}

// Sentence counts the guests by their backups.
func (l *CoverageList) Sentence() string {
	s := l.Summary
	part := func(n int, what string) string { return show.If(n > 0, fmt.Sprintf("%d %s", n, what)) }
	return "Backups: " + show.Join("; ", l.tally.String(),
		part(s.Uncovered, "not in any backup job"), part(s.LastRunFailed, "whose last run failed")) + "."
}

// postscript names the excluded volumes, whose rows and findings a concise result may lack.
func (l *CoverageList) postscript() string {
	return show.If(l.Summary.VolumesExcluded > 0, "Not backed up: "+l.tally.VolumeNames()+".")
}

// Tables shows the coverage to people: the counts, the guests, the jobs.
func (l *CoverageList) Tables() []show.Table {
	rows := model.BackupTable(l.Items)
	rows.Title = l.Sentence()
	rows.Notes = []string{l.rowCount()}
	return l.Below(rows, model.JobTableOf(l.Jobs, l.MoreJobs, l.jobsUnread), model.StorageTable(l.Storages, l.MoreStorages))
}

// rowCount names templates apart, because the counts in the title leave them out.
func (l *CoverageList) rowCount() string {
	switch {
	case l.templates == 0:
		return l.Page.Note("guests")
	case l.Page.Returned < l.Page.Total:
		return l.Page.Note("guests and templates")
	}
	guests := l.Page.Total - l.templates
	return show.Join(" and ", show.If(guests > 0, show.Many(guests, "guest")), show.Many(l.templates, "template"))
}

type backupCoverageIn struct {
	toolkit.Common
	toolkit.Listed
	Guest     inventory.Text `json:"guest,omitempty" help:"one guest: VMID or exact name" pos:"true"`
	Verdict   string         `json:"verdict,omitempty" help:"only guests with this verdict" enum:"fresh,late,recent,stale,never,unknown"`
	Uncovered bool           `json:"uncovered,omitempty" help:"only guests that are not in any enabled backup job"`
	Archives  bool           `json:"archives,omitempty" help:"list the backups on each storage; false checks only the jobs" default:"true"`
}

// backedUp judges the backups of every cluster, or of that with a guest or node; only is the
// guest's VMID, or 0. With a node, it keeps that node's guests, and the findings about all jobs
// of its cluster, since they can affect it.
func backedUp(s *session.Session, guest inventory.Text, node string, archives bool) (reports []judge.BackupReport, only int, err error) {
	inv, err := collect.ReadInventory(s, inventory.NeedCluster|inventory.NeedConfigs|inventory.NeedPools|inventory.NeedLive)
	if err != nil {
		return nil, 0, err
	}
	at, clusters, err := inv.Narrow(node)
	if err != nil {
		return nil, 0, err
	}
	if guest != "" {
		p, err := inv.Find(guest)
		if err != nil {
			return nil, 0, err
		}
		if err := lookup.RequireOnNode(p, at); err != nil {
			return nil, 0, err
		}
		clusters, only = []*inventory.Cluster{p.In}, p.VMID
	}
	reports = backupsOf(s, inv, clusters, archives)
	if node != "" {
		inventory.MissOldFiles(s, clusters[0]) // without quorum, a guest may have moved
		reports[0].Guests = show.Only(reports[0].Guests, func(g model.GuestBackup) bool { return at.Wants(g.Node) })
		if len(reports[0].Guests) == 0 {
			return nil, only, nil // no job affects an empty node
		}
	}
	return reports, only, nil
}

// tallyOf counts the backups of all guests, or of the one with VMID only, even a template.
func tallyOf(reports []judge.BackupReport, only int) model.BackupTally {
	var rows []model.GuestBackup
	for _, r := range reports {
		for _, g := range r.Guests {
			if only == 0 || g.VMID == only {
				g.Template = g.Template && only == 0
				rows = append(rows, g)
			}
		}
	}
	return model.TallyBackups(rows)
}

// backupsOf reads and judges the backups of clusters, side by side.
func backupsOf(s *session.Session, inv *inventory.Inventory, clusters []*inventory.Cluster, archives bool) []judge.BackupReport {
	return concurrent.Each(clusters, func(c *inventory.Cluster) judge.BackupReport {
		return toolkit.JudgeOf(s).Backups(backupdata.Read(s, inv, c, archives))
	})
}

// BackupCoverageTool is the tool backup_coverage.
var BackupCoverageTool = toolkit.Define("backup_coverage", "Check that every guest has a backup",
	"Reports for each guest whether a backup job includes it and whether its newest backup is fresh, late, recent (no job renews it), stale, missing or unknown, with excluded volumes and faulty jobs. Use it to find what is not backed up. To see individual backups, use list_backups.",
	toolkit.Policy[backupCoverageIn, *CoverageList]{
		MaxBytes:   toolkit.MaxList,
		FirstToGo:  "Storages:1 Findings:3 Jobs:3 Items:1",
		Postscript: (*CoverageList).postscript,
	},
	func(s *session.Session, in backupCoverageIn) (*CoverageList, error) {
		reports, only, err := backedUp(s, in.Guest, "", in.Archives)
		if err != nil {
			return nil, err
		}
		out := &CoverageList{Jobs: []model.BackupJob{}, Storages: []model.ReadStorage{}, tally: tallyOf(reports, only)}
		out.Summary = out.tally.BackupSummary
		var rows []model.GuestBackup
		var findings []*judge.Finding
		for _, r := range reports {
			guests := show.Only(r.Guests, func(g model.GuestBackup) bool { return only == 0 || g.VMID == only })
			guests = slices.DeleteFunc(guests, func(g model.GuestBackup) bool {
				return in.Verdict != "" && g.Verdict != in.Verdict || in.Uncovered && g.Covered != model.NotCovered
			})
			rows = append(rows, guests...)
			switch {
			case only != 0:
				r.Findings, r.JobFindings = r.About(only), nil
			case in.Verdict != "" || in.Uncovered:
				r.Findings = r.About(show.Each(guests, func(g model.GuestBackup) int { return g.VMID })...)
			}
			findings = slices.Concat(findings, r.Findings, r.JobFindings)
			out.Jobs = append(out.Jobs, r.Jobs...)
			out.jobsUnread = out.jobsUnread || !r.Kept.JobsRead
			out.Storages = append(out.Storages, r.Kept.ReadStorages()...)
		}
		show.Sort(rows, model.CompareBackups)
		out.templates = len(show.Only(rows, func(g model.GuestBackup) bool { return g.Template }))
		out.Findings = judge.Findings(findings...)
		out.Items, out.Page = show.Cut(rows, in.Offset, in.Limit)
		if toolkit.InBrief(s) {
			for i := range out.Items {
				out.Items[i].Brief()
			}
		}
		if toolkit.ForModel(s, in.Limit) {
			show.Without(out.Items, "type", "node", "jobs", "archives", "interval_s", "copies", "survives_node_loss", "verified_at", "newest_age_s", "newest_storage")
			show.Sort(out.Storages, func(a, b model.ReadStorage) int { // a shortened list keeps those that could not be read
				return model.BoolInt(a.Read || a.Disabled) - model.BoolInt(b.Read || b.Disabled)
			})
			// The finding about an undecided bind mount is information, which is the first to be cut.
			overlooked := func(v model.ExcludedVolume) bool { return v.Cause == model.ExcludedHostPath }
			for i, g := range out.Items {
				if !slices.ContainsFunc(g.ExcludedVolumes, overlooked) {
					out.Items[i].ExcludedVolumes = nil
				}
			}
		}
		return out, nil
	})
