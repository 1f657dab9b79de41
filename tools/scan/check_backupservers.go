package scan

import (
	"slices"

	"pvelens/tools/ask"
	"pvelens/tools/judge"
)

func init() {
	Register(judge.Check{
		ID:    "backup-servers",
		Title: "Backup server datastores and jobs",
		Scope: judge.ScopeProfile,
		Codes: []string{
			"PBS_CORRUPT_CHUNKS", "PBS_DATASTORE_FULL", "PBS_DATASTORE_UNAVAILABLE", "PBS_JOB_FAILED",
			"PBS_JOB_MISSING", "PBS_JOB_OVERDUE", "PBS_JOB_WARNINGS", "PBS_MAINTENANCE", "PBS_MISSING_CHUNKS",
			"PBS_OFFLINE", "PBS_VERIFY_FAILED", "PBS_CERT_EXPIRING", "PBS_NOTIFICATION_FAILED",
		},
	}, checkDatastores)
}

func checkDatastores(t *Target) []*judge.Finding {
	if len(t.Session.BackupServers) == 0 {
		t.NotApplicable("the profile has no backup_servers")
	}
	return slices.Concat(ask.Each(t.Session.BackupServers, func(e *ask.Entry) []*judge.Finding {
		return judgeBackupServer(t.Session, t.Judge, t.Session.BackupServer(t.Result.Inv, e), nil).Findings
	})...)
}
