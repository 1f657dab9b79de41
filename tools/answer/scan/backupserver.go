package scan

import (
	"cmp"
	"slices"

	"pvelens/tools/collect/backupdata"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/concurrent"
	"pvelens/tools/judge"
	"pvelens/tools/model"
	"pvelens/tools/parse"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// A scannedServer holds the results of a backup server's checks, each of which writes its own fields.
type scannedServer struct {
	node   string // set if it is installed on one
	health judge.BackupServerHealth
	groups serverGroups
}

// with adds the groups and the findings of the host checks to the server's health.
func (s scannedServer) with(hostFindings []*judge.Finding, complete bool) judge.BackupServerHealth {
	health := s.health
	health.Groups, health.Findings = s.groups.rows, slices.Concat(hostFindings, s.groups.findings, health.Findings)
	if s.groups.unread {
		health.NotChecked = append(slices.Clip(health.NotChecked), "incoming backups")
	}
	if worst := judge.Findings(health.Findings...); len(worst) > 0 && worst[0].Severity != judge.Info && health.State != model.HealthCritical {
		health.State = string(worst[0].Severity)
	} else if health.State == model.HealthOK && !complete {
		health.State = model.Unknown
	}
	return health
}

// BackupServers returns the health of each server.
func (r *Result) BackupServers() []judge.BackupServerHealth {
	return show.Each(r.backupServers, func(s scannedServer) judge.BackupServerHealth {
		isOwn := func(subject string) bool { return model.ThingOf(subject).Name == cmp.Or(s.node, s.health.Server) }
		var failed []judge.FindingRef
		for _, check := range r.Record.Checks {
			for _, o := range check.Outcomes {
				if check.BackupServers && isOwn(o.Subject) {
					failed = append(failed, o.Failed...)
				}
			}
		}
		findings := show.Only(r.Findings, func(f judge.Finding) bool {
			return slices.Contains(failed, judge.FindingRef{Code: f.Code, Subject: f.Subject})
		})
		complete := !slices.ContainsFunc(r.Record.Failures(), func(p show.Problem) bool {
			return model.HostName(p.Node) == s.health.Server || p.Node == s.node && s.node != ""
		})
		return s.with(show.Each(findings, show.Ptr), complete)
	})
}

func judgeBackupServer(s *session.Session, j judge.Judge, server model.BackupServer) judge.BackupServerHealth {
	health := j.BackupServer(server)
	for _, gap := range health.Gaps {
		s.Tolerate(server.Name, (*session.Error)(&gap))
	}
	return health
}

// BackupServer runs the datastore, job and host checks on one backup server. inv may be nil.
func BackupServer(s *session.Session, j judge.Judge, inv *inventory.Inventory, e *session.Entry) judge.BackupServerHealth {
	health, _ := examineBackupServer(s, j, inv, e)
	return health
}

// DiagnoseBackupServer is [BackupServer] as a diagnosis.
func DiagnoseBackupServer(s *session.Session, j judge.Judge, inv *inventory.Inventory, e *session.Entry) judge.Diagnosis {
	health, r := examineBackupServer(s, j, inv, e)
	r.findings = health.Findings
	facts := r.finish().facts(s, model.HostSubject(e.Dest), model.HostName(e.Dest))
	facts.NodeOffline = health.State == judge.StateOffline
	facts.Complete = facts.Complete && !facts.NodeOffline && health.State != model.Unknown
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
func runWithoutNodes(s *session.Session, j judge.Judge, checks []registered, inv *inventory.Inventory) (*Result, error) {
	errs := concurrent.Each(s.BackupServers, func(e *session.Entry) error {
		_, err := session.Hear(s, e, "pbs-version", parse.PBSVersion)
		return err
	})
	if len(show.Only(errs, isUnreachable)) == len(errs) {
		return nil, errs[0]
	}
	result := newRunner(s, j, checks, inv).checkEverything()
	result.Record.Clusters = []string{""} // every subject of the profile was examined
	return result, nil
}

func examineBackupServer(s *session.Session, j judge.Judge, inv *inventory.Inventory, e *session.Entry) (judge.BackupServerHealth, *runner) {
	s = s.ForCheck()
	server := backupdata.ReadServer(s, inv, e)
	r := newRunner(s, j, registry, &inventory.Inventory{})
	if server.NotRead == "" {
		t := r.hostTarget(e, server.Name, server.Subject())
		if server.Node != "" {
			t = r.hostTarget(e, server.Node, "node/"+server.Node)
		}
		t.BackupServer = true
		r.runAll(show.Only(r.inScope(judge.ScopeNode), func(c registered) bool { return c.BackupServers }), t)
	}
	scanned := scannedServer{groups: judgeGroups(s, j, inv, e, server), health: judgeBackupServer(s, j, server)}
	r.probeBackupServer(inv, e, scanned.health.Findings)
	complete := s.IsComplete()
	for _, outcomes := range r.outcomes {
		complete = complete && !slices.ContainsFunc(outcomes, func(o judge.CheckOutcome) bool { return o.State == judge.CheckCouldNotRun })
	}
	return scanned.with(r.findings, complete), r
}
