package why

import (
	"slices"

	"pvelens/tools/answer/conclusion"
	"pvelens/tools/answer/scan"
	"pvelens/tools/answer/trace"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/locate"
	"pvelens/tools/collect/storages"
	"pvelens/tools/judge"
	"pvelens/tools/model"
	"pvelens/tools/model/phrase"
	"pvelens/tools/show"
	"pvelens/tools/toolkit"
)

// A configured is a storage or a job in a cluster's files. It has no path, so its checks are its diagnosis.
type configured struct {
	subject, who string
	// networkStorage is the ID of a storage that is diagnosed as a [remote] instead.
	networkStorage string
	cluster        *inventory.Cluster
	nodes          []string
	// backupTarget is the storage that a backup job names, or "".
	backupTarget string
	// codes holds the prefixes of the codes that can concern it.
	codes      []string
	isDisabled bool
	unchecked  []string
	neededBy   []trace.Link
	concerns   func(*scan.Cluster, judge.Finding) bool
	// state returns what was read of it, and whether that leaves nothing unknown.
	state func(*scan.Cluster) (rows []conclusion.Row, isKnown bool)
}

func (c configured) choice() show.Choice {
	cluster := model.ThingOf(c.subject).Cluster
	return show.Choice{Argument: c.subject, Label: c.who + show.If(cluster != "", " in "+show.ID(cluster))}
}

func (w *TraceSource) diagnoseConfigured(c configured) *DiagnosisReport {
	s := w.Session
	view := s.Isolated()
	if c.backupTarget != "" {
		view = storages.FocusedOn(s, nil, c.backupTarget)
	}
	result := scan.ExamineNodes(view, toolkit.JudgeOf(s), w.Inv, c.cluster, c.nodes, c.codes...)
	s.Inherit(view)
	scanned := result.Clusters[slices.Index(w.Inv.Clusters, c.cluster)]
	concerns := func(f judge.Finding) bool { return c.concerns(scanned, f) }
	own := show.Only(result.Findings, concerns)
	all := judge.Diagnose(judge.DiagnosisFacts{
		Subject: c.subject, Findings: result.Findings, Guests: result.Guests, Record: result.Record, Leads: result.Leads,
		Storages: show.Each(own, func(f judge.Finding) string { return f.Subject }),
	})
	report := &DiagnosisReport{
		Result:    trace.Result{NeededBy: c.neededBy},
		Diagnosis: judge.Diagnosis{Subject: c.subject, Who: c.who, Causes: []judge.RootCause{}, Skipped: all.Skipped, NotChecked: c.unchecked},
		Recent:    []model.Event{},
	}
	report.addCauses(show.Only(all.Causes, func(cause judge.RootCause) bool { return slices.ContainsFunc(cause.Findings, concerns) }))
	for _, f := range show.Only(own, func(f judge.Finding) bool { return f.Severity == judge.Info }) {
		report.Notes = show.AppendOnce(report.Notes, f.Message)
		report.Accepted += model.BoolInt(f.Accepted != "")
	}
	if others := w.Directory.Unentered(); len(others) > 0 {
		report.DependencyNote = "Not searched for a service of this name: " + show.Few(show.Each(others, func(m *locate.Machine) string { return m.Who })) + "."
	}
	rows, isKnown := c.state(scanned)
	answer := &report.conclude(conclusion.Facts{Now: s.Judged, Proven: s.IsComplete() && isKnown}).Conclusion
	if c.isDisabled && len(report.Causes) == 0 {
		answer.Kind, answer.Sentence = conclusion.Off, phrase.Capitalise(c.who)+" is disabled."
		report.InShort = answer.Sentence
	}
	const mostRows = 6
	if len(rows) > mostRows {
		rows = append(rows[:mostRows], conclusion.Row{Label: rows[mostRows].Label, Text: show.More(len(rows)-mostRows, "")})
	}
	answer.Evidence = append(answer.Evidence, rows...)
	return report
}
