package why

import (
	"cmp"
	"slices"
	"strings"

	"pvelens/tools/answer/conclusion"
	"pvelens/tools/answer/scan"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/judge"
	"pvelens/tools/model"
	"pvelens/tools/parse"
	"pvelens/tools/show"
)

// jobsNamed returns the backup and replication jobs that ID or job/ID means.
func (w *TraceSource) jobsNamed(c *inventory.Cluster, text string) (found []configured) {
	id := strings.TrimPrefix(text, "job/")
	for _, job := range show.Only(c.Cluster.BackupJobs, func(job parse.BackupJob) bool { return job.ID == id }) {
		found = append(found, configuredBackup(job))
	}
	for _, job := range show.Only(c.Cluster.ReplicationJobs, func(job parse.ReplicationJob) bool { return job.ID == id }) {
		found = append(found, configuredReplication(job))
	}
	for i := range found {
		found[i].subject, found[i].cluster, found[i].nodes = model.Subject(w.Inv.Label(c), "job", show.Clean(id)), c, c.Nodes()
	}
	return found
}

func configuredBackup(job parse.BackupJob) configured {
	guests := func(c *scan.Cluster) []model.GuestBackup {
		return show.Only(c.Backups.Guests, func(g model.GuestBackup) bool { return slices.Contains(g.Jobs, job.ID) })
	}
	return configured{
		who: "Backup job " + show.ID(job.ID), codes: []string{"BACKUP_", "STORAGE_INACTIVE"}, isDisabled: !job.Enabled,
		backupTarget: job.Storage,
		concerns: func(c *scan.Cluster, f judge.Finding) bool {
			thing := model.ThingOf(f.Subject)
			switch thing.Kind {
			case "job":
				return thing.Name == job.ID
			case "storage":
				return cmp.Or(thing.Part, thing.Name) == job.Storage
			case "node":
				return strings.HasPrefix(f.Code, "BACKUP_") && slices.ContainsFunc(guests(c), func(g model.GuestBackup) bool { return g.Node == thing.Name })
			}
			return strings.HasPrefix(f.Code, "BACKUP_") && slices.ContainsFunc(guests(c), func(g model.GuestBackup) bool {
				return g.VMID == thing.VMID() && cmp.Or(g.ReasonJob, job.ID) == job.ID
			})
		},
		state: func(c *scan.Cluster) ([]conclusion.Row, bool) {
			rows := []conclusion.Row{{Label: "schedule", Text: show.Clean(show.Join(", to ", cmp.Or(job.Schedule, "none"), job.Storage))}}
			if own := guests(c); len(own) > 0 {
				rows = append(rows, conclusion.Row{Label: "its guests", Text: model.TallyBackups(own).String()})
			}
			return rows, !slices.ContainsFunc(guests(c), func(g model.GuestBackup) bool { return g.Unresolved() })
		},
	}
}

func configuredReplication(job parse.ReplicationJob) configured {
	return configured{
		who: "Replication job " + show.ID(job.ID), codes: []string{"REPL_"}, isDisabled: job.Disabled,
		concerns: func(_ *scan.Cluster, f judge.Finding) bool { return f.Key == job.ID },
		state: func(*scan.Cluster) ([]conclusion.Row, bool) {
			schedule := cmp.Or(job.Schedule, model.ReplicationSchedule) + ", to " + job.Target
			return []conclusion.Row{{Label: "schedule", Text: show.Clean(schedule)}}, job.RemoveJob == ""
		},
	}
}
