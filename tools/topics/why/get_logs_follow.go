package why

import (
	"cmp"
	"context"
	"encoding/json"
	"slices"
	"time"

	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/logread"
	"pvelens/tools/parse/logtext"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/toolkit"
)

// firstFollowedLines is how many earlier messages a follower begins with, unless the arguments say.
const firstFollowedLines = 10

// journalOverlap is read again before the newest message, so that a secret's label in it still hides the secret.
const journalOverlap = 15 * time.Minute

// A LogFollower reads the same logs again and again, and reports what is new. The zero value has read nothing.
type LogFollower struct {
	lines   logtext.Follower
	hasRead bool
	subject string // replaces the one that was given, unless it is ""
	// journalFrom is where the next read of a journal may begin, or zero.
	journalFrom time.Time
	gaps        []LogGap // of the last read, which are not reported again
}

// Next takes the arguments of get_logs. Its first report has the newest lines, and each later one only
// the lines and gaps that are new.
func (f *LogFollower) Next(ctx context.Context, env *session.Env, args json.RawMessage) (*LogReport, error) {
	var (
		query logQuery
		pages *logPages
	)
	isFirst, subject, journalFrom := !f.hasRead, f.subject, f.journalFrom
	// The tool changes nothing in f, because a call that has timed out may still be running.
	tool := toolkit.Define(GetLogsTool.Name, GetLogsTool.Title, "", logPolicy, func(s *session.Session, in getLogsIn) (_ *LogReport, err error) {
		if err := s.Logs().AllowAny(); err != nil {
			return nil, err
		}
		in.Raw = true
		if !isFirst {
			in.Subject, in.Since, in.Lines = cmp.Or(inventory.Text(subject), in.Subject), "", 1
		} else if in.Since == "" && in.Lines == 0 && in.Limit == 0 {
			in.Lines = firstFollowedLines
		}
		query = in.logQuery
		if pages, err = in.read(s, logread.Request{Follows: true, JournalFrom: journalFrom}); err != nil {
			return nil, err
		}
		report := pages.report(s, in)
		report.NotRead, report.MoreNotRead = slices.Clone(pages.gaps), 0
		return report, nil
	})
	result, err := tool.Call(ctx, env, args)
	if err != nil {
		return nil, err
	}
	r := result.(*LogReport)
	if !pages.answered {
		return nil, session.Errorf(show.Unsupported, "%s", pages.unansweredReason())
	}
	f.keepNews(r, query, pages)
	return r, nil
}

// keepNews reduces a report to what the earlier ones lacked.
func (f *LogFollower) keepNews(r *LogReport, q logQuery, pages *logPages) {
	log := pages.logs.Log.WithoutCopies(logtext.Filter{})
	news := f.lines.Advance(log, pages.begunAt, len(pages.failures) == 0)
	if entries := log.Only(func(s logtext.Source) bool { return s.Kind == logtext.Journal }).Entries(logtext.Filter{}); len(entries) > 0 {
		f.journalFrom = entries[len(entries)-1].Time.Add(-journalOverlap)
	}
	gaps := show.Only(r.NotRead, func(g LogGap) bool { return !g.isOfEarlierLines })
	r.NotRead, f.gaps = show.Only(gaps, func(g LogGap) bool { return !slices.Contains(f.gaps, g) }), gaps
	r.NotShown, r.OtherFiles, r.MoreOtherFiles = nil, nil, 0
	if !f.hasRead {
		f.hasRead, f.subject = true, pages.logs.exact
		return
	}
	if q.Grep != "" {
		news.Log = news.Log.Where(logMatcher(string(q.Grep)))
	}
	r.Items = []LogMessage{}
	for _, e := range news.Log.Entries(logtext.Filter{}) {
		r.Items = append(r.Items, rawMessage(e, pages.logs))
	}
	for _, source := range news.Missed {
		r.NotRead = append(r.NotRead, LogGap{Source: source.Name, Reason: "some lines may have been missed, because more was logged than one read returns, or the log was rotated"})
	}
	for _, source := range news.Gone {
		r.NotRead = append(r.NotRead, LogGap{Source: source.Name, Reason: "its last lines may have been missed, because the container was removed or replaced"})
	}
	r.InShort, r.Since, r.Lines = "", "", new(len(r.Items))
	r.Page = show.Page{Total: len(r.Items), Returned: len(r.Items)}
	show.Scrub(r)
}
