package scan

import (
	"slices"

	"pvelens/tools/concurrent"
	"pvelens/tools/judge"
	"pvelens/tools/model"
)

func init() {
	Register(judge.Check{
		ID:    "backup-groups",
		Title: "Incoming backups and copies on backup servers",
		Scope: judge.ScopeProfile,
		Codes: []string{"PBS_BACKUP_FAILED", "PBS_GROUP_STALE", "PBS_SYNC_STALE"},
	}, checkBackupGroups)
}

func checkBackupGroups(t *Target) (findings []*judge.Finding) {
	s, inv := t.Session, t.Result.Inv
	if len(s.BackupServers) == 0 {
		t.NotApplicable("the profile has no backup_servers")
	}
	servers := t.Result.backupServers
	concurrent.Parallel(backupServers.Get(t), func(i int, server model.BackupServer) {
		servers[i].groups = judgeGroups(s, t.Judge, inv, s.BackupServers[i], server)
	})
	for i := range servers {
		server := servers[i].groups
		findings = slices.Concat(findings, server.findings)
		for _, g := range server.rows {
			// An alert resolves only when backups arrive again, and not when its group is given up.
			reported := slices.ContainsFunc(server.findings, func(f *judge.Finding) bool { return f != nil && f.Subject == g.Subject })
			if reported || g.Arriving {
				t.listed = append(t.listed, g.Subject)
			}
		}
	}
	return findings
}
