package why

import (
	"cmp"
	"slices"
	"time"

	"pvelens/tools/answer/evidence"
	"pvelens/tools/answer/logquote"
	"pvelens/tools/answer/trace"
	"pvelens/tools/collect/locate"
	"pvelens/tools/collect/logread"
	"pvelens/tools/diagnosis"
	"pvelens/tools/model/impact"
	"pvelens/tools/model/phrase"
	"pvelens/tools/model/services"
	"pvelens/tools/parse/logtext"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/toolkit"
)

// A LogQuote is the few lines of one service's log that bear on a diagnosis.
type LogQuote struct {
	Who string `json:"who"`
	// Subject gives the whole log to get_logs.
	Subject  string             `json:"subject"`
	Relation diagnosis.Relation `json:"relation"`
	// ErrorsSince is set if errors are still being logged, and their start was read. They are LongStanding
	// if they began well before the trouble, or more than a day ago.
	ErrorsSince  string       `json:"errors_since,omitempty"`
	LongStanding bool         `json:"long_standing,omitempty"`
	Lines        []LogMessage `json:"lines"`
	MoreLines    int          `json:"more_lines,omitempty"`
}

// The limits of what a diagnosis quotes.
const (
	mostQuotedLines   = 9
	mostLinesOfOthers = 2
	// conciseQuoteBytes is shared by the lines of a concise result; quotedLineBytes is for each.
	conciseQuoteBytes = 3600
	quotedLineBytes   = 1000
)

// addLogs is [DiagnosisReport.addEvidence] for a machine of which only the logs can be read.
func (r *DiagnosisReport) addLogs(s *session.Session, outcome trace.Outcome) evidence.Evidence {
	return r.selectEvidence(s, evidence.Facts{Outcome: outcome})
}

// selectEvidence quotes the logs along the path, or says how to allow that. Nothing is read after them.
func (r *DiagnosisReport) selectEvidence(s *session.Session, facts evidence.Facts) evidence.Evidence {
	quotes, readings := logquote.Collect(s, facts.Outcome, logquote.ProbesOf(facts.Sites))
	if m := facts.Outcome.Broken.Machine; m != nil && m.Guest != nil && m.State == services.Stopped {
		quotes = append(r.quoteFailedStart(s, m), quotes...)
	}
	for _, reading := range readings {
		r.describeReading(s, reading)
	}
	facts.Now, facts.Quotes = s.Judged, quotes
	found := evidence.Select(facts)
	r.addLogSteps(found, readings, s.Judged)
	r.quote(s, found.Quotes)
	return found
}

// quoteFailedStart returns the errors in the log of a stopped guest's last task, if that failed.
func (r *DiagnosisReport) quoteFailedStart(s *session.Session, m *locate.Machine) []logquote.Quote {
	excerpt := lastFailedTaskLog(s, m).Excerpt(logtext.Question{Now: s.Judged, Down: true})
	if len(excerpt.Groups) == 0 {
		return nil
	}
	excerpt.Errors = nil // the task has ended
	relation := show.Either(m.Subject == r.Subject, diagnosis.Itself, diagnosis.Needed)
	return []logquote.Quote{{Target: locate.Target{Machine: m}, Relation: relation, AtBreak: true, Excerpt: excerpt}}
}

// describeReading says why some logs of a machine are missing. A failure makes the result incomplete.
func (r *DiagnosisReport) describeReading(s *session.Session, reading logquote.Reading) {
	refusal := reading.Refusal
	var reasons []string
	for _, gap := range show.Only(reading.Gaps, func(g logread.Gap) bool { return !g.Harmless() }) {
		if e := session.AsError(gap.Err); e.Code == show.Refused {
			refusal = gap.Err
		} else {
			reasons = show.AppendOnce(reasons, gap.What+": "+e.Message)
			reportFailure(s, reading.Machine, session.Wrapf(gap.Err, "%s in %s", gap.What, reading.Machine.Who))
		}
	}
	if refusal != nil && r.LogsOff == "" {
		e := session.AsError(refusal)
		r.LogsOff = show.Sentence(show.Join("; ", e.Message, e.Hint))
		r.logAdvice = toolkit.LogAccessAdvice(e.Hint)
	}
	if reading.Answered && (!reading.Found || len(reading.Silent) > 0) {
		reasons = append(reasons, "the output of "+cmp.Or(show.Few(show.IDs(reading.Silent)), "its programs")+": "+noLineFound)
	}
	if reading.Damaged {
		reportFailure(s, reading.Machine, session.Errorf(show.Unsupported, "a part of the logs of %s was cut or unreadable", reading.Machine.Who))
	}
	if reading.Partial {
		reasons = append(reasons, "the newest lines of a log: it was cut or unreadable, or may be overwritten from its start")
	}
	for _, reason := range reasons {
		r.CannotSee = append(r.CannotSee, show.Sentence("In "+reading.Machine.Who+", "+reason))
	}
}

// addLogSteps adds the last stage of the path. Errors are a symptom, so they are never the break.
func (r *DiagnosisReport) addLogSteps(found evidence.Evidence, readings []logquote.Reading, now time.Time) {
	const mostSteps = 3
	erring := show.Only(found.Quotes, func(q logquote.Quote) bool { return q.Errors != nil })
	full := len(r.Path) + mostSteps
	for _, q := range erring {
		isOwn := q.Relation == diagnosis.Itself && q.IsFresh() && !found.Untroubled
		step := trace.Step{Stage: impact.Log, State: show.Either(isOwn, trace.Broken, trace.Suspect), Clause: describeErrors(q, now, found.Untroubled)}
		step.Text, step.ErrorsSince = step.Clause.String(), q.Errors.Since
		if len(r.Path) < full && !slices.Contains(r.Path, step) { // logs without a known writer read alike
			r.Path = append(r.Path, step)
		}
	}
	if len(found.Quotes) > 0 || len(readings) == 0 || readings[0].Refusal != nil {
		return
	}
	r.Path = append(r.Path, quietLogStep(readings[0]))
}

// quietLogStep describes logs in which there was nothing to quote.
func quietLogStep(reading logquote.Reading) trace.Step {
	step := trace.Step{Stage: impact.Log, State: trace.Unknown}
	switch {
	case !reading.Answered, reading.Partial, slices.ContainsFunc(reading.Gaps, func(g logread.Gap) bool { return !g.Harmless() }):
		step.Text = "not all logs of " + reading.Who + " could be read"
	case !reading.Found:
		step.Text = "nothing from " + cmp.Or(show.Few(show.IDs(reading.Silent)), "any program") + " was found in the logs of " + reading.Machine.Who
	default:
		step.State, step.Text = trace.OK, "no current errors were found in the logs of "+reading.Who
	}
	return step
}

// describeErrors holds no text from a log, not even the name of a file.
func describeErrors(q logquote.Quote, now time.Time, isOver bool) phrase.Clause {
	who, last := q.Target.Name(), show.At(q.Errors.Last.Unix())
	if q.Target.IsMachine() {
		who.Thing, who.IsHost = "something", false
	}
	since := "has been logging errors since " + show.At(q.Errors.Since.Unix())
	switch silence := now.Sub(q.Errors.Last); {
	case q.Errors.Count == 1:
		return who.Does("logged an error at " + last)
	case silence > time.Hour, !q.Errors.Continue(now), isOver && q.Errors.Last.Sub(q.Errors.Since) < silence:
		return who.Does("logged errors, most recently at " + last)
	case q.Errors.Undated:
		return who.Does("keeps failing its health check")
	case q.Errors.Earlier, q.Errors.Approximate:
		return who.Does(since + " or earlier")
	}
	return who.Does(since)
}

func (r *DiagnosisReport) quote(s *session.Session, quotes []logquote.Quote) {
	room := mostQuotedLines
	for i, q := range quotes {
		n := min(len(q.Groups), room)
		if i > 0 && q.Relation != diagnosis.Itself {
			n = min(n, mostLinesOfOthers)
		}
		if n == 0 {
			r.MoreLogs++
			continue
		}
		room -= n
		quote := LogQuote{Who: q.Target.String(), Subject: q.Target.Selector(), Relation: q.Relation, MoreLines: q.Omitted + len(q.Groups) - n}
		if q.Errors != nil {
			quote.ErrorsSince, quote.LongStanding = show.If(!q.Errors.Earlier, show.At(q.Errors.Since.Unix())), q.Errors.Chronic
		}
		best := slices.SortedStableFunc(slices.Values(q.Groups), logtext.Group.Compare)[:n]
		for _, g := range show.Only(q.Groups, func(g logtext.Group) bool { return slices.Contains(best, g) }) {
			quote.Lines = append(quote.Lines, groupMessage(g))
		}
		r.Logs = append(r.Logs, quote)
	}
	limit := quotedLineBytes
	if toolkit.InBrief(s) {
		limit = min(limit, conciseQuoteBytes/max(mostQuotedLines-room, 1))
	}
	for _, quote := range r.Logs {
		for i, line := range quote.Lines {
			quote.Lines[i].Text = line.whole.Clip(limit).String()
			quote.Lines[i].Shortened = quote.Lines[i].Text != line.Text
		}
	}
}
