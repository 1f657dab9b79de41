package why

import (
	"cmp"
	"slices"
	"strings"

	"pvelens/tools/answer/conclusion"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/diagnosis"
	"pvelens/tools/judge"
	"pvelens/tools/model"
	"pvelens/tools/model/timeline"
	"pvelens/tools/model/uptime"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/toolkit"
	"pvelens/tools/topics/watch"
)

// monitoredStart returns the date that a running monitor gives for an outage, which may be nil. A date from logs
// would move with each restart of a program.
func monitoredStart(s *session.Session, outage *diagnosis.Outage) (diagnosis.Start, bool) {
	if outage == nil || outage.OfCertificate || s.Source != "" {
		return diagnosis.Start{}, false
	}
	view := watch.TimelineOf(s.Isolated()) // diagnoseWithPast reports a failure
	site := watch.LastSeen(view, outage.Site.URL())
	if site == nil || site.DownSince.IsZero() {
		return diagnosis.Start{}, false
	}
	return diagnosis.Start{At: site.DownSince, Precision: diagnosis.Monitored}, true
}

// answerFromMonitor says what a running monitor knows of a site while no node answers. Otherwise it returns failure.
func answerFromMonitor(s *session.Session, name string, failure error) (*DiagnosisReport, error) {
	if !watch.IsOutage(failure) || len(s.Nodes) == 0 || inventory.Last(s) != nil {
		return nil, failure
	}
	named, err := watch.PausesFor(s.Fleet, strings.TrimSpace(name)) // which knows the names of sites without SSH
	if err != nil {
		return nil, failure
	}
	site := watch.LastSeen(watch.TimelineOf(s), named[0].URL)
	if site == nil {
		return nil, failure
	}
	s.Miss("", failure)
	r := &DiagnosisReport{Recent: []model.Event{}, Sites: []uptime.Row{site.Row}}
	r.Diagnosis = judge.Diagnosis{Subject: site.Subject, Who: site.Label(), Verdict: model.Unknown, Causes: []judge.RootCause{}}
	r.Conclusion = conclusion.Answer{
		Kind:      conclusion.Unknown,
		Sentence:  "No node can be read, and the monitor shows " + site.Label() + " as " + site.Shown().Text() + ".",
		Next:      diagnosis.Advice(cmp.Or(site.Next, "Check the SSH connection with pvelens doctor.")),
		Unchecked: "everything that needs SSH",
	}
	seen := show.Join("; ", site.Shown().Text(), site.Note)
	if site.State == uptime.Down {
		r.Verdict, r.Conclusion.Kind = string(judge.Critical), conclusion.Failing
		r.Conclusion.Sentence = cmp.Or(site.Sentence, show.Sentence(site.Label()+" "+site.Note))
		seen = "down since " + toolkit.MomentText(cmp.Or(site.DownSince, site.Open.Start))
	}
	r.Conclusion.Evidence, r.InShort = []conclusion.Row{{Label: "monitor", Text: seen}}, r.Conclusion.Sentence
	return r, nil
}

// addMonitoredState says what a running monitor sees of the sites that this call could not ask, unless
// it has found a break. The monitor verified their addresses earlier, so it does not need SSH.
func (r *DiagnosisReport) addMonitoredState(view timeline.View) {
	if r.FirstBreak != nil {
		return
	}
	var states []string
	for _, row := range r.Sites {
		if site := watch.LastSeen(view, row.URL); row.State == uptime.Unknown && site != nil && site.State != uptime.Unknown {
			states = append(states, site.Label()+" as "+site.Shown().Text())
		}
	}
	if len(states) > 0 {
		r.Conclusion.Sentence = "The monitor shows " + show.Few(states) + ". " + r.Conclusion.Sentence
		r.InShort = r.Conclusion.Sentence
	}
}

// ForAlert diagnoses a site for the monitor, and reports whether it is still down.
func ForAlert(s *session.Session, url string) (conclusion.Answer, bool) {
	answer, err := diagnoseSubject(s, whyIn{Subject: inventory.Text(url)})
	if err != nil {
		return conclusion.Answer{}, false
	}
	return answer.Conclusion, slices.ContainsFunc(answer.Sites, func(row uptime.Row) bool { return row.State == uptime.Down })
}
