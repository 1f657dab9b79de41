package scan

import (
	"slices"

	"pvelens/tools/ask"
	"pvelens/tools/estate"
	"pvelens/tools/judge"
	"pvelens/tools/parse"
	"pvelens/tools/show"
)

func judgeBackupServer(s *ask.Session, j judge.Judge, server estate.BackupServer, hostFindings []*judge.Finding) judge.BackupServerHealth {
	health := j.BackupServer(server, hostFindings...)
	for _, gap := range health.Gaps {
		s.Tolerate(server.Name, (*ask.Error)(&gap))
	}
	return health
}

// BackupServer runs the datastore, job and host checks on one backup server. inv may be nil.
func BackupServer(s *ask.Session, j judge.Judge, inv *ask.Inventory, e *ask.Entry) judge.BackupServerHealth {
	health, _ := examineBackupServer(s, j, inv, e)
	return health
}

// DiagnoseBackupServer is [BackupServer] as a diagnosis.
func DiagnoseBackupServer(s *ask.Session, j judge.Judge, inv *ask.Inventory, e *ask.Entry) judge.Diagnosis {
	health, r := examineBackupServer(s, j, inv, e)
	r.findings = health.Findings
	facts := r.finish().facts(s, "host/"+hostName(e), hostName(e))
	facts.NodeOffline = health.State == judge.StateOffline
	facts.Complete = facts.Complete && !facts.NodeOffline && health.State != estate.Unknown
	facts.NotChecked = health.NotChecked
	diagnosis := judge.Diagnose(facts)
	for _, note := range []string{health.Reason, health.GroupSummary()} {
		if note != "" {
			diagnosis.Notes = append(diagnosis.Notes, note)
		}
	}
	return diagnosis
}

// runWithoutNodes scans a profile of backup servers. One of them may be asleep, but not all.
func runWithoutNodes(s *ask.Session, j judge.Judge, checks []registered, inv *ask.Inventory) (*Result, error) {
	errs := ask.Each(s.BackupServers, func(e *ask.Entry) error {
		_, err := ask.Hear(s, e, "pbs-version", parse.PBSVersion)
		return err
	})
	if len(show.Only(errs, isUnreachable)) == len(errs) {
		return nil, errs[0]
	}
	result := newRunner(s, j, checks, inv).checkEverything()
	result.Record.Clusters = []string{""} // every subject of the profile was examined
	return result, nil
}

func examineBackupServer(s *ask.Session, j judge.Judge, inv *ask.Inventory, e *ask.Entry) (judge.BackupServerHealth, *runner) {
	s = s.ForCheck()
	server := s.BackupServer(inv, e)
	r := newRunner(s, j, registry, &ask.Inventory{})
	if server.NotRead == "" {
		t := r.hostTarget(e, server.Name, server.Subject())
		if server.Node != "" {
			t = r.hostTarget(e, server.Node, "node/"+server.Node)
		}
		t.BackupServer = true
		r.runAll(show.Only(r.inScope(judge.ScopeNode), func(c registered) bool { return c.BackupServers }), t)
	}
	groups := judgeGroups(s, j, inv, e, server)
	health := judgeBackupServer(s, j, server, slices.Concat(r.findings, groups.findings))
	health.Groups = groups.rows
	if groups.unread {
		health.NotChecked = append(health.NotChecked, "incoming backups")
	}
	complete := s.IsComplete()
	for _, outcomes := range r.outcomes {
		complete = complete && !slices.ContainsFunc(outcomes, func(o judge.CheckOutcome) bool { return o.State == judge.CheckCouldNotRun })
	}
	if health.State == estate.HealthOK && !complete {
		health.State = estate.Unknown
	}
	return health, r
}
