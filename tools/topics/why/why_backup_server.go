package why

import (
	"slices"

	"pvelens/tools/answer/scan"
	"pvelens/tools/answer/trace"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/locate"
	"pvelens/tools/diagnosis"
	"pvelens/tools/judge"
	"pvelens/tools/model"
	"pvelens/tools/model/services"
	"pvelens/tools/parse"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/toolkit"
	"pvelens/tools/topics/changes"
	"pvelens/tools/topics/lookup"
)

// diagnoseBackupServer runs the checks of a backup server, and adds what its clients report.
func diagnoseBackupServer(s *session.Session, subject resolvedSubject) (*DiagnosisReport, error) {
	e := subject.backupServer
	report := &DiagnosisReport{Diagnosis: scan.DiagnoseBackupServer(s, toolkit.JudgeOf(s), inventory.Last(s), e), Recent: []model.Event{}}
	if subject.remote != nil {
		clients, err := subject.source.diagnoseRemote(*subject.remote)
		if err != nil {
			return nil, err
		}
		report.NeededBy = clients.NeededBy
		report.addCauses(clients.Causes)
	}
	known := report.checksOnly()
	if report.State != judge.StateOffline {
		report.Recent, report.MoreRecent = backupServerEvents(s.Isolated(), e)
		known.Evidence = report.addLogs(s, trace.Outcome{Stops: []trace.Stop{{Target: subject.target, Relation: diagnosis.Itself}}})
	}
	return report.conclude(known), nil
}

// addCauses adds the problems that are not listed yet.
func (r *DiagnosisReport) addCauses(causes []judge.RootCause) {
	for _, cause := range causes {
		if !slices.ContainsFunc(r.Causes, func(c judge.RootCause) bool { return diagnosis.SameProblem(c, cause) }) {
			r.Causes = append(r.Causes, cause)
		}
	}
}

// backupServerEvents returns the latest upgrades and failed tasks, and the number left out.
func backupServerEvents(s *session.Session, e *session.Entry) (events []model.Event, omitted int) {
	since := s.Judged.Add(-recentPeriod)
	failed := show.Only(model.TaskRows(changes.BackupServerTasks(s, e), since), func(t model.Task) bool { return t.Result == parse.TaskFailed })
	upgrades := model.PackageEvents(model.HostName(e.Dest), session.Tell(s, e, "package-log", parse.PackageChanges).Value, inventory.ReadZone(s, e))
	events = show.Only(slices.Concat(model.TaskEvents(failed), upgrades), func(e model.Event) bool { return e.Unix >= since.Unix() })
	return latestEvents(model.Timeline(events))
}

func backupServerMachine(e *session.Entry) *locate.Machine {
	name := model.HostName(e.Dest)
	host := services.Host{Name: name, Subject: lookup.HostPrefix + name, Place: lookup.HostPrefix + name, Who: show.ID(name), Kind: services.DockerHost, State: services.Running}
	return &locate.Machine{Host: host, Docker: e} // logs are read in the same way on every host outside a cluster
}
