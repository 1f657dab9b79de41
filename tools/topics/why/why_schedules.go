package why

import (
	"regexp"
	"slices"
	"strings"

	"pvelens/tools/answer/conclusion"
	"pvelens/tools/collect/docker"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/locate"
	"pvelens/tools/collect/workloadread"
	"pvelens/tools/concurrent"
	"pvelens/tools/diagnosis"
	"pvelens/tools/judge"
	"pvelens/tools/model"
	"pvelens/tools/model/services"
	"pvelens/tools/model/workloads"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/toolkit"
)

var (
	// scheduleName matches what only a timer or a cron job is called.
	scheduleName = regexp.MustCompile(`^([^:]*/)?(crontab:|crontabs/|cron\.(d|[a-z]+ly)/|periodic/|spool/cron/|usr/(local/)?s?bin/)|\.timer$`)
	// plainJobName matches a path or a word, but no site, address or port.
	plainJobName = regexp.MustCompile(`^(/.+|[A-Za-z][\w@-]*(\.sh)?)$`)
)

// A scheduledJob is a timer or a cron job in its machine.
type scheduledJob struct {
	workloads.Job
	machine *locate.Machine
	// notes qualify all schedules of the machine.
	notes []string
}

// selector names something in the job's machine as a subject.
func (j scheduledJob) selector(name string) string {
	return locate.Target{Machine: j.machine}.Selector() + "/" + strings.TrimPrefix(name, "/")
}

// isCalled accepts its name, its file and what it runs, with or without their directories.
func (j scheduledJob) isCalled(name string) bool {
	file, _, _ := strings.Cut(j.Name, ":")
	return slices.ContainsFunc([]string{j.Name, j.Name + "." + string(j.Kind), file, j.Runs}, func(own string) bool {
		return own != "" && (own == name || strings.HasSuffix(own, "/"+name))
	})
}

// resolveSchedule finds JOB or MACHINE/JOB. notFound is the error of an earlier search, or nil.
func (w *TraceSource) resolveSchedule(text string, notFound error) (resolvedSubject, error) {
	only, name := w.Directory.CutMachine(text)
	machines := []*locate.Machine{only}
	if only == nil {
		if notFound != nil && !plainJobName.MatchString(name) {
			return resolvedSubject{}, notFound
		}
		machines = show.Each(w.Directory.Hosts(), func(h services.Host) *locate.Machine { return w.Directory.Machine(h.Subject) })
		machines = show.Only(machines, func(m *locate.Machine) bool { return m.State != services.Stopped })
	}
	jobs, unread := make([][]scheduledJob, len(machines)), make([]string, len(machines))
	concurrent.Parallel(machines, func(i int, m *locate.Machine) {
		s := w.Session.Isolated()
		report, err := schedulesOf(s, m)
		jobs[i] = show.Each(report.Schedules, func(job workloads.Job) scheduledJob { return scheduledJob{job, m, report.Notes} })
		unread[i] = show.If(err != nil || !s.IsComplete(), m.Who)
	})
	unsearched := show.Few(show.Only(unread, func(who string) bool { return who != "" }))
	found := show.Only(slices.Concat(jobs...), func(j scheduledJob) bool { return j.isCalled(name) })
	if exact := show.Only(found, func(j scheduledJob) bool { return j.Name == name }); len(exact) > 0 {
		found = exact
	}
	switch {
	case len(found) == 1:
		return resolvedSubject{diagnose: func() *DiagnosisReport { return found[0].diagnose(w.Session, unsearched) }}, nil
	case len(found) > 1:
		return resolvedSubject{}, inventory.Ambiguous(text, show.Each(found, func(j scheduledJob) show.Choice {
			name := j.Name + show.If(j.Kind == workloads.Timer, ".timer")
			return show.Choice{Argument: j.selector(name), Label: show.ID(name) + j.machine.AsPlace()}
		})...)
	case notFound != nil:
		return resolvedSubject{}, notFound
	}
	return resolvedSubject{}, session.Errorf(show.NotFound, "no timer or cron job matches %s", show.Join("; not searched: ", show.Quote(text), unsearched)).
		WithHint("list_workloads shows the schedules of a machine")
}

func schedulesOf(s *session.Session, m *locate.Machine) (workloads.Report, error) {
	query := workloadread.Query{Session: s}
	switch {
	case m.Guest != nil:
		query.Place = docker.WithFallback(s, docker.NewDockerPlace(m.Guest))
	case m.Docker != nil:
		query.Place = docker.NewDockerHost(m.Docker)
	default:
		e, err := m.Site.Cluster.At(m.Node)
		if err != nil {
			return workloads.Report{}, err
		}
		query.Place = docker.NewDockerHost(e)
	}
	report, err := query.Schedules()
	return report.Cleaned(), err
}

// diagnose states what the scheduler records, which never shows that a run did its work.
func (j scheduledJob) diagnose(s *session.Session, unsearched string) *DiagnosisReport {
	m := j.machine
	kind, log := "cron job ", locate.Target{Machine: m}.Selector()
	if j.Kind == workloads.Timer {
		kind = "timer "
	}
	if j.LastResult != "" && m.Guest != nil { // logs knows a service that has ended only if it failed
		log = j.selector(j.Runs)
	}
	r := &DiagnosisReport{About: kind + j.Name + m.AsPlace(), Recent: []model.Event{}}
	r.Diagnosis = judge.Diagnosis{Subject: m.Subject, Who: m.Who, Node: m.Node, Verdict: model.Unknown, Causes: []judge.RootCause{}, Notes: j.notes}
	a := conclusion.Answer{
		Kind:      conclusion.Unknown,
		Next:      diagnosis.Advice("Look for its runs with " + toolkit.Suggestion(s, "logs", log) + "."),
		Unchecked: show.Join("; jobs in ", "its output and logs", unsearched),
	}
	var predicate string
	switch {
	case j.LastResult != "":
		a.Kind, r.Verdict, predicate = conclusion.Failing, string(judge.Warning), "starts a service whose last run failed ("+j.LastResult+")"
	case j.State == string(services.Stopped), j.State == string(services.Failed):
		a.Kind, predicate = conclusion.Off, "is "+j.State+", so it starts nothing"
		a.Next = diagnosis.Advice("If that is not intended, enable and start the timer.")
	case j.Note != "":
		predicate = "may not run: " + j.Note
	case j.Kind == workloads.Timer:
		predicate = "is " + j.State + ", and no failed run was seen"
	default:
		predicate = "exists, but cron does not record whether its runs succeed"
	}
	a.Sentence = "The " + r.About + " " + predicate + "."
	a.Evidence = show.Only([]conclusion.Row{
		{Label: "schedule", Text: j.Schedule}, {Label: "runs", Text: j.Runs}, {Label: "user", Text: j.User},
		{Label: "last run", Text: j.LastAt}, {Label: "next run", Text: j.NextAt},
		{Label: "note", Text: show.If(j.Kind == workloads.Cron, strings.Join(j.notes, " "))},
	}, func(row conclusion.Row) bool { return row.Text != "" })
	r.Conclusion, r.InShort = a, a.Sentence
	return r
}
