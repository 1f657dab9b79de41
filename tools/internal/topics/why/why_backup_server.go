package why

import (
	"slices"

	"pvelens/tools/ask"
	"pvelens/tools/estate"
	"pvelens/tools/internal/answer/trace"
	"pvelens/tools/internal/collect/locate"
	"pvelens/tools/internal/diagnosis"
	"pvelens/tools/internal/model/services"
	"pvelens/tools/internal/toolkit"
	"pvelens/tools/internal/topics/changes"
	"pvelens/tools/internal/topics/lookup"
	"pvelens/tools/judge"
	"pvelens/tools/parse"
	"pvelens/tools/scan"
	"pvelens/tools/show"
)

// diagnoseBackupServer runs the checks of a backup server, and adds what its clients report.
func diagnoseBackupServer(s *ask.Session, subject resolvedSubject) (*DiagnosisReport, error) {
	e := subject.backupServer
	report := &DiagnosisReport{Diagnosis: scan.DiagnoseBackupServer(s, toolkit.JudgeOf(s), s.Last(), e), Recent: []estate.Event{}}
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
func backupServerEvents(s *ask.Session, e *ask.Entry) (events []estate.Event, omitted int) {
	since := s.Judged.Add(-recentPeriod)
	failed := show.Only(estate.TaskRows(changes.BackupServerTasks(s, e), since), func(t estate.Task) bool { return t.Result == parse.TaskFailed })
	upgrades := estate.PackageEvents(estate.HostName(e.Dest), ask.Tell(s, e, "package-log", parse.PackageChanges).Value, s.Zone(e))
	events = show.Only(slices.Concat(estate.TaskEvents(failed), upgrades), func(e estate.Event) bool { return e.Unix >= since.Unix() })
	return latestEvents(estate.Timeline(events))
}

func backupServerMachine(e *ask.Entry) *locate.Machine {
	name := estate.HostName(e.Dest)
	host := services.Host{Name: name, Subject: lookup.HostPrefix + name, Place: lookup.HostPrefix + name, Who: show.ID(name), Kind: services.DockerHost, State: services.Running}
	return &locate.Machine{Host: host, Docker: e} // logs are read in the same way on every host outside a cluster
}
