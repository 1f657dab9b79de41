package why

import (
	"slices"
	"strings"

	"pvelens/tools/ask"
	"pvelens/tools/internal/answer/conclusion"
	"pvelens/tools/internal/model/timeline"
	"pvelens/tools/internal/model/uptime"
	"pvelens/tools/internal/toolkit"
	"pvelens/tools/internal/topics/monitor"
	"pvelens/tools/show"
)

// diagnoseWithPast adds the uptime and the latest outages of the sites that were diagnosed.
func diagnoseWithPast(s *ask.Session, in whyIn) (*DiagnosisReport, error) {
	r, err := diagnoseSubject(s, in)
	if err != nil && s.Source == "" {
		r, err = answerFromMonitor(s, string(in.Subject), err)
	}
	if err != nil || len(r.Sites) == 0 || s.Source != "" && s.Timeline == nil { // a recording has no past
		return r, err
	}
	view := monitor.TimelineOf(s)
	urls := show.Each(r.Sites, func(site uptime.Row) string { return site.URL })
	r.Past = []conclusion.Row{{Label: "uptime", Text: uptimeText(view, urls) + uncountedOutage(view, r.Sites)}}
	r.addMonitoredState(view)
	if text := latestOutagesText(view, urls); text != "" {
		r.Past = append(r.Past, conclusion.Row{Label: "outages", Text: text})
	}
	return r, nil
}

func uptimeText(view timeline.View, urls []string) string {
	month := view.Recent(timeline.Month, urls...)
	if month.Percent() == "" {
		return "not recorded" + show.Either(view.Live(), " yet", "; `pvelens watch --follow` watches sites")
	}
	start := view.Now.Add(-timeline.Month)
	gaps, window := view.Gaps(urls, start, view.Now), " in 30 days"
	if len(gaps) > 0 && gaps[0].Start.Equal(start) {
		gaps, window = gaps[1:], " since "+toolkit.MomentText(gaps[0].End)
	}
	text := month.Percent() + show.If(len(urls) > 1, " for "+show.Many(len(urls), "site")) + window
	if len(gaps) == 0 {
		return text
	}
	switch last := gaps[len(gaps)-1]; {
	case last.End.Equal(view.Now):
		text += "; not watched since " + toolkit.MomentText(last.Start)
	case view.Now.Sub(last.End) < 7*timeline.Day:
		text += "; not watched for " + uptime.Length(last.End.Sub(last.Start)) + " from " + toolkit.MomentText(last.Start)
	}
	return text
}

// uncountedOutage qualifies an uptime while the monitor still excuses an outage, or has yet to see it.
func uncountedOutage(view timeline.View, rows []uptime.Row) string {
	isUncounted := func(row uptime.Row) bool {
		site := monitor.LastSeen(view, row.URL)
		return row.IsOutage() && site != nil && site.Open.State != uptime.Down && view.Recent(timeline.Month, row.URL).Uptime() != nil
	}
	return show.If(slices.ContainsFunc(rows, isUncounted), ", not counting this outage")
}

// latestOutagesText has the cause of the latest outage. One that continues is the answer's own subject.
func latestOutagesText(view timeline.View, urls []string) string {
	const most, longestCause = 3, 200
	over := show.Only(view.Incidents(urls, view.Now.Add(-timeline.Kept), view.Now), func(in timeline.Incident) bool {
		return in.State == uptime.Down && in.Ending != timeline.Ongoing
	})
	over = timeline.Fold(timeline.Together(over))
	if len(over) == 0 {
		return ""
	}
	slices.Reverse(over)
	texts := show.Each(over[:min(most, len(over))], func(in timeline.Incident) string { return toolkit.MomentText(in.Start) + ", " + in.Text() })
	latest := show.Join(": ", texts[0], show.Begin(over[0].Cause, longestCause))
	if len(over[0].Cause) <= longestCause { // otherwise it ends in an ellipsis
		latest = show.Sentence(latest)
	}
	if len(texts) == 1 {
		return latest
	}
	return latest + " Before that: " + show.Join("; ", strings.Join(texts[1:], "; "), show.More(len(over)-most, "")) + "."
}
