package scan

import (
	"slices"

	"pvelens/tools/ask"
	"pvelens/tools/estate"
	"pvelens/tools/judge"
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
	health := judgeBackupServer(s, j, server, r.findings)
	complete := s.IsComplete()
	for _, outcomes := range r.outcomes {
		complete = complete && !slices.ContainsFunc(outcomes, func(o judge.CheckOutcome) bool { return o.State == judge.CheckCouldNotRun })
	}
	if health.State == estate.HealthOK && !complete {
		health.State = estate.Unknown
	}
	return health
}
