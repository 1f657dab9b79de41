package why

import (
	"cmp"

	"pvelens/tools/answer/conclusion"
	"pvelens/tools/answer/trace"
	"pvelens/tools/diagnosis"
	"pvelens/tools/judge"
	"pvelens/tools/model"
	"pvelens/tools/model/uptime"
	"pvelens/tools/show"
)

// A DiagnosisReport is the result of diagnose, node_health_summary and of `pvelens why`.
type DiagnosisReport struct {
	show.Answer
	// Conclusion is what the other fields come to.
	Conclusion conclusion.Answer `json:"answer"`
	// About names the service, project or port that was asked for. Subject is then its machine.
	About string `json:"about,omitempty"`
	trace.Result
	judge.Diagnosis
	// Logs quotes what the services on the path have logged, that with the break first. Without log
	// access, LogsOff says how to allow it.
	Logs     []LogQuote `json:"logs,omitempty"`
	MoreLogs int        `json:"more_logs,omitempty"`
	LogsOff  string     `json:"logs_off,omitempty"`
	// OnMachine summarises the machine's problems that are not known to affect About.
	OnMachine     []string `json:"on_machine,omitempty"`
	MoreOnMachine int      `json:"more_on_machine,omitempty"`
	// OtherMatches lists what else has the name.
	OtherMatches     []string `json:"other_matches,omitempty"`
	MoreOtherMatches int      `json:"more_other_matches,omitempty"`
	// Recent lists the subject's latest tasks and changes, newest first.
	Recent     []model.Event `json:"recent"`
	MoreRecent int           `json:"more_recent,omitempty"`
	// Sites holds the results of probes.
	Sites []uptime.Row `json:"sites,omitempty"`
	// Past gives their uptime and their latest outages, after the start of a machine.
	Past []conclusion.Row `json:"past,omitempty"`

	facts       judge.DiagnosisFacts // of the subject's machine
	logAdvice   string               // says how to allow logs, if they were refused
	offPath     *judge.RootCause     // the first of OnMachine that is about the subject itself
	isOfMachine bool                 // a whole machine was asked for
}

// NeedsYou reports whether a problem was found.
func (r *DiagnosisReport) NeedsYou() bool {
	return len(r.Causes) > 0 || r.Verdict == string(judge.Critical) || r.Verdict == string(judge.Warning)
}

// Headline states the verdict in one sentence.
func (r DiagnosisReport) Headline() string {
	return cmp.Or(r.Conclusion.Sentence, r.Diagnosis.Headline())
}

// Tables renders the diagnosis for formats other than its own screen.
func (r *DiagnosisReport) Tables() []show.Table {
	tables := []show.Table{judge.NeedsTable(r.Headline(), r.needs())}
	if len(r.Path) > 0 {
		tables = append(tables, show.TableOf("Path", r.Path, "step state text"))
	}
	return tables
}

func (r *DiagnosisReport) needs() []judge.Need {
	return show.Each(r.Causes, func(c judge.RootCause) judge.Need { return c.Need })
}

// checksOnly returns the facts of a report whose subject has no path.
func (r *DiagnosisReport) checksOnly() conclusion.Facts {
	return conclusion.Facts{Proven: r.Verdict != model.Unknown}
}

// conclude sets the verdict and the answer, from the report and the facts that it does not keep.
func (r *DiagnosisReport) conclude(f conclusion.Facts) *DiagnosisReport {
	for i, cause := range r.Causes {
		r.Causes[i].Role = cmp.Or(cause.Role, string(diagnosis.RoleOf(cause)))
	}
	f.Diagnosis, f.Path, f.Namesakes = r.Diagnosis, r.Path, r.OtherMatches
	f.LogsOff, f.Unrelated = r.LogsOff != "", len(r.OnMachine)
	f.LogAdvice, f.OffPath = r.logAdvice, r.offPath
	r.Conclusion, r.Verdict = conclusion.Draw(f)
	r.InShort = r.Conclusion.Sentence
	return r
}

// Brief drops what other fields repeat.
func (r *DiagnosisReport) Brief() {
	r.Diagnosis.Brief()
	r.Conclusion.Brief()
}
