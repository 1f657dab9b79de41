package why

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"pvelens/tools/collect/logread"
	"pvelens/tools/parse/logtext"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/toolkit"
)

// LogReport is the answer of get_logs. Only fields named untrusted_* hold what a log supplied.
type LogReport struct {
	show.Answer
	About string `json:"about"`
	Since string `json:"since,omitempty"`
	Until string `json:"until"`
	Raw   bool   `json:"raw,omitempty"`
	// Lines counts the messages on all pages. It is absent if no log could be read.
	Lines *int `json:"lines,omitempty"`
	show.Page
	Items []LogMessage `json:"items"`
	// NotShown says what was read but left out, and how to get it.
	NotShown       []string `json:"not_shown,omitempty"`
	NotRead        []LogGap `json:"not_read,omitempty"`
	MoreNotRead    int      `json:"more_not_read,omitempty"`
	OtherFiles     []string `json:"untrusted_other_files,omitempty"`
	MoreOtherFiles int      `json:"more_other_files,omitempty"`
}

// A LogMessage is a group of similar lines in a digest, or else one line.
type LogMessage struct {
	Severity string `json:"severity"`
	At       string `json:"at,omitempty"`
	Count    int    `json:"count,omitempty"`
	FirstAt  string `json:"first_at,omitempty"`
	LastAt   string `json:"last_at,omitempty"`
	// DistinctAddresses is set if the lines differ in too many IP addresses to give each a row.
	DistinctAddresses int `json:"distinct_addresses,omitempty"`
	// Approximate is set if the log has no times, so that those of its last write are given.
	Approximate   bool `json:"approximate_time,omitempty"`
	NotSeenBefore bool `json:"not_seen_before,omitempty"`
	// MayBeOwn marks an error of a kind that pvelens causes.
	MayBeOwn bool `json:"may_be_caused_by_pvelens,omitempty"`
	// Host is set if it is not the subject's own.
	Host      string       `json:"host,omitempty"`
	Kind      logtext.Kind `json:"kind"`
	Source    string       `json:"untrusted_source"`
	Text      string       `json:"untrusted_text" redacted:"true"`
	Shortened bool         `json:"shortened,omitempty"`

	whole logtext.Text
}

// A LogGap is something that was not read, and why.
type LogGap struct {
	Source string `json:"untrusted_source,omitempty"`
	Reason string `json:"reason"`
	Hint   string `json:"hint,omitempty"`

	isOfEarlierLines bool // which does not concern a follower
}

// Tables shows the messages as rows.
func (r *LogReport) Tables() []show.Table {
	t := show.TableOf(r.About, r.Items, "severity at count first_at last_at host untrusted_source untrusted_text")
	return []show.Table{t.Noted(r.NotShown...)}
}

// logPages is all that a query found.
type logPages struct {
	about        string
	since, until time.Time
	readAt       time.Time
	answered     bool
	rows         []LogMessage
	lines        int
	errors       int // the lines that are errors
	// earlier and beyondLines count the lines that the default period and the argument lines exclude.
	earlier, beyondLines int

	gaps       []LogGap
	failures   []error // the gaps that make the result incomplete
	hasOlder   bool    // a limit kept lines of the period from being read
	otherFiles []string
	selector   string

	// These are kept only for a [LogFollower].
	logs    subjectLogs
	begunAt time.Time
}

func (p *logPages) setRows(q logQuery, log logtext.Log, filter logtext.Filter, logs subjectLogs) {
	log = log.WithoutCopies(filter)
	entries := log.Entries(filter)
	if q.Lines > 0 && len(entries) > q.Lines {
		p.beyondLines = len(entries) - q.Lines
		filter.Since = entries[p.beyondLines].Time
		ties := p.beyondLines - slices.IndexFunc(entries, func(e logtext.Entry) bool { return e.Time.Equal(filter.Since) })
		log = log.Where(func(e logtext.Entry) bool {
			if ties > 0 && e.Time.Equal(filter.Since) {
				ties--
				return false
			}
			return true
		})
		entries = entries[p.beyondLines:]
	}
	p.lines = len(entries)
	for _, e := range entries {
		if e.Severity >= logtext.Error {
			p.errors++
		}
		if q.Raw {
			p.rows = append(p.rows, rawMessage(e, logs))
		}
	}
	if q.Raw {
		return
	}
	for _, g := range log.SplitByHost(log.Digest(filter, logs.Memory), filter) {
		m := groupMessage(g)
		m.Host = logs.hosts[g.Source.Host]
		p.rows = append(p.rows, m)
	}
}

func rawMessage(e logtext.Entry, logs subjectLogs) LogMessage {
	return LogMessage{
		Severity: e.Severity.String(), At: show.At(e.Time.Unix()), Approximate: e.Approximate, Host: logs.hosts[e.Source.Host],
		Kind: e.Source.Kind, Source: e.Source.String(), Text: e.Text.String(), whole: e.Text, MayBeOwn: e.MayBeOwn,
	}
}

func groupMessage(g logtext.Group) LogMessage {
	g.Example = g.Example.MessageFirst()
	return LogMessage{
		Severity: g.Severity.String(), Count: g.Count, FirstAt: show.At(g.First.Unix()), LastAt: show.At(g.Last.Unix()), DistinctAddresses: g.Addresses,
		Approximate: g.Approximate, NotSeenBefore: g.New && !g.MayBeOwn, MayBeOwn: g.MayBeOwn,
		Kind: g.Source.Kind, Source: g.Source.String(), Text: g.Example.String(), whole: g.Example,
	}
}

const noLineFound = "no line was found; consoles and files outside /var/log are not read"

func (p *logPages) setGaps(logs subjectLogs) {
	for _, gap := range logs.Gaps {
		e := *session.AsError(gap.Err)
		e.Message = gap.What + ": " + e.Message
		p.gaps = append(p.gaps, LogGap{Source: gap.Container, Reason: e.Message, Hint: show.If(!e.Cause.IsRefusal(), e.Hint)})
		if e.Cause == show.CauseNotAllowed { // which would be summarised as a matter of the allow level
			e.Cause = ""
		}
		if !gap.Harmless() {
			p.failures = append(p.failures, &e)
		}
	}
	for _, gap := range logs.Log.Gaps {
		if gap.Kind == logtext.LimitReached && !gap.Before.IsZero() && gap.Before.Before(p.since) {
			continue
		}
		described := describeLogGap(gap)
		p.gaps = append(p.gaps, described)
		switch gap.Kind {
		case logtext.LimitReached, logtext.EndlessLine, logtext.StaleTail:
			p.hasOlder = true
		case logtext.OutputCut, logtext.NotReceived, logtext.Unreadable:
			p.failures = append(p.failures, session.Errorf(show.Unsupported, "a part of the logs was cut or unreadable"))
		}
	}
	if p.answered && !logs.isTask && logs.hosts == nil && len(p.failures) == 0 && !logread.HasOutput(logs.Log) {
		p.gaps = append(p.gaps, LogGap{Reason: "its own output: " + noLineFound})
	}
	if p.answered && !logs.isTask && !p.since.IsZero() && p.until.Sub(p.since) > logread.Week {
		p.gaps = append(p.gaps, LogGap{Reason: "log files that were last written more than a week ago, and compressed ones"})
	}
	p.otherFiles, p.selector = show.Each(logs.OtherFiles, func(s logtext.Source) string { return s.Name }), logs.selector
}

func describeLogGap(g logtext.Gap) LogGap {
	gap := LogGap{Source: g.Source.Name, isOfEarlierLines: g.Kind == logtext.LimitReached}
	whole := map[logtext.Kind]string{logtext.Journal: "the journal", logtext.File: "the log files", logtext.Health: "the health checks"}[g.Source.Kind]
	switch g.Kind {
	case logtext.LimitReached:
		gap.Reason = "earlier lines: only the end is read"
		if !g.Before.IsZero() {
			gap.Reason = "lines before " + show.At(g.Before.Unix()) + ": only the end is read"
		}
		gap.Hint = show.If(g.Source.Kind == logtext.Journal, "set until to that time, or give one service as the subject")
	case logtext.OutputCut:
		gap.Reason, gap.Hint = "the reply was cut at a size or time limit", "give one service or container as the subject"
	case logtext.Unreadable:
		gap.Reason = show.Many(g.Count, "line") + " in an unexpected format"
	case logtext.Binary:
		gap.Reason = "a binary file"
	case logtext.EndlessLine:
		gap.Reason = "its last line is longer than the part that is read"
	case logtext.StaleTail:
		gap.Reason = "its newest lines, if it is overwritten from its start: its end is older than its last write"
		gap.Hint = "in a systemd unit, send the output to append:PATH instead of file:PATH"
	case logtext.NotReceived:
		gap.Reason = "it was listed, but its text did not arrive"
	case logtext.Shortened:
		gap.Reason = "all or part of " + show.Many(g.Count, "very long message")
	default:
		gap.Reason = strings.ReplaceAll(string(g.Kind), "_", " ")
	}
	if gap.Source == "" && whole != "" {
		gap.Reason = whole + ": " + gap.Reason
	}
	return gap
}

const (
	digestRowsOnScreen = 30
	conciseLogText     = 600
	conciseLogList     = 8
	// logHeadBytes is kept free for the head of the answer and for what is said about the page.
	logHeadBytes = 800
)

// report returns one page.
func (p *logPages) report(s *session.Session, in getLogsIn) *LogReport {
	r := &LogReport{About: p.about, Until: show.At(p.until.Unix()), Raw: in.Raw, NotRead: slices.Clone(p.gaps), OtherFiles: slices.Clone(p.otherFiles)}
	if !p.since.IsZero() {
		r.Since = show.At(p.since.Unix())
	}
	if p.answered {
		r.Lines = new(p.lines)
	}
	for _, err := range p.failures {
		s.Miss("", err)
	}
	rows, limit := p.rows, in.rows()
	if in.Limit == 0 && s.Env.Uncut {
		limit = show.Either(in.Raw || s.Detailed, len(rows), digestRowsOnScreen)
	}
	if in.Raw { // pages go back in time
		rows = slices.Clone(rows)
		slices.Reverse(rows)
	}
	r.Items, r.Page = show.Cut(rows, in.Offset, limit)
	if !s.Detailed {
		r.abridge(!in.Raw || !s.Env.Uncut)
	}
	if in.Limit == 0 && !toolkit.Uncut(s, limit) {
		show.Scrub(r)
		room := toolkit.MaxConcise - logHeadBytes - min(toolkit.SizeOf(s.Gaps()), toolkit.MaxConcise/4)
		for len(r.Items) > 1 && toolkit.SizeOf(r) > room {
			r.Items = r.Items[:len(r.Items)-1]
			r.Less(1)
		}
	}
	if room, isPaged := toolkit.PageBytes(s); isPaged { // it cannot move rows that run backwards to the next page
		show.Scrub(r)
		for !toolkit.FitsPage(s, r, logHeadBytes+min(toolkit.SizeOf(s.Gaps()), room/4)) && show.Less(r, "Items", 1) {
		}
	}
	if in.Raw {
		slices.Reverse(r.Items)
	}
	r.InShort, r.NotShown = p.sentence(in), p.notShown(s, in, r)
	return r
}

// abridge shortens the lists of sources, and long messages if asked to.
func (r *LogReport) abridge(messages bool) {
	r.MoreNotRead, r.MoreOtherFiles = max(len(r.NotRead)-conciseLogList, 0), max(len(r.OtherFiles)-conciseLogList, 0)
	r.NotRead, r.OtherFiles = r.NotRead[:len(r.NotRead)-r.MoreNotRead], r.OtherFiles[:len(r.OtherFiles)-r.MoreOtherFiles]
	for i, m := range r.Items {
		if messages && len(m.Text) > conciseLogText {
			r.Items[i].Text = m.whole.Clip(conciseLogText).String()
			r.Items[i].Shortened = true
		}
	}
}

func (p *logPages) unansweredReason() string {
	reason := cmp.Or(show.Each(p.failures, func(err error) string { return session.AsError(err).Message })...)
	return p.about + ": could not read " + cmp.Or(reason, "any log")
}

// sentence holds counts only.
func (p *logPages) sentence(in getLogsIn) string {
	if !p.answered {
		return p.unansweredReason() + "."
	}
	lines := show.If(in.Grep != "", "matching ") + "log line"
	period := show.If(!p.since.IsZero(), " from "+show.At(p.since.Unix())+" to "+show.At(p.until.Unix()))
	newest := show.If(p.beyondLines > 0, fmt.Sprintf("the newest %d of ", p.lines))
	text := newest + show.Many(p.lines+p.beyondLines, lines) + period + ", with " + show.Many(p.errors, "error")
	if p.lines == 0 {
		text = "no " + lines + "s were found" + period
	}
	if fresh := len(show.Only(p.rows, func(m LogMessage) bool { return m.NotSeenBefore })); fresh > 0 {
		text += " and " + show.Many(fresh, "message") + " not seen before"
	}
	_, err := logExpression(string(in.Grep))
	literal := show.If(err != nil && p.lines == 0, " The pattern is not a valid regular expression, so it was searched as text.")
	text = p.about + ": " + text + "." + literal
	switch {
	case len(p.failures) > 0:
		text += " Not everything was read."
	case p.hasOlder:
		text += " Long logs are read only at their end."
	}
	return text
}

func (p *logPages) notShown(s *session.Session, in getLogsIn, r *LogReport) (notes []string) {
	argument := func(name, value string) string {
		return toolkit.ArgumentName(s.Env, name) + show.Either(s.Env.Uncut, " ", "=") + value
	}
	add := func(applies bool, what, how string) {
		if applies {
			notes = append(notes, what+": "+how)
		}
	}
	if r.Next != nil {
		more := show.Many(r.Total-*r.Next, show.Either(in.Raw, "earlier line", "less important message"))
		add(true, more, argument("offset", strconv.Itoa(*r.Next)))
	}
	pastTheEnd := argument("offset", strconv.Itoa(in.Offset)) + " is past the end"
	add(r.Total > 0 && in.Offset >= r.Total, show.Many(r.Total, show.Either(in.Raw, "line", "message")), pastTheEnd)
	add(p.beyondLines > 0, show.Many(p.beyondLines, "earlier line"), "raise "+toolkit.ArgumentName(s.Env, "lines"))
	add(p.earlier > 0, show.Many(p.earlier, "line")+" before this period", argument("since", "7d"))
	isShortened := slices.ContainsFunc(r.Items, func(m LogMessage) bool { return m.Shortened })
	add(isShortened, "parts of long messages", argument("detail", "detailed"))
	add(r.MoreNotRead+r.MoreOtherFiles > 0, "the rest of the lists of sources", argument("detail", "detailed"))
	how := fmt.Sprintf("use the subject %s, and a file's path as %s", p.selector, toolkit.ArgumentName(s.Env, "grep"))
	add(len(p.otherFiles) > 0, show.Many(len(p.otherFiles), "other log file"), how)
	return notes
}
