package why

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"pvelens/tools/answer/conclusion"
	"pvelens/tools/collect/locate"
	"pvelens/tools/model/services"
	"pvelens/tools/model/timeline"
	"pvelens/tools/model/uptime"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/toolkit"
	"pvelens/tools/topics/changes"
	"pvelens/tools/topics/watch"
)

// diagnoseWithPast adds the uptime and the latest outages of the sites that were diagnosed.
func diagnoseWithPast(s *session.Session, in whyIn) (*DiagnosisReport, error) {
	r, err := diagnoseSubject(s, in)
	if err != nil && s.Source == "" {
		r, err = answerFromMonitor(s, string(in.Subject), err)
	}
	if err != nil || len(r.Sites) == 0 || s.Source != "" && s.Timeline == nil { // a recording has no past
		return r, err
	}
	view := watch.TimelineOf(s)
	urls := show.Each(r.Sites, func(site uptime.Row) string { return site.URL })
	measured := show.Many(len(urls), "site")
	if len(urls) == 1 { // the figure must not pass for the machine's own
		measured = show.If(r.isOfMachine, cmp.Or(r.Sites[0].Name, uptime.LabelOf(urls[0])))
	}
	r.Past = append(r.Past, conclusion.Row{Label: "uptime", Text: uptimeText(view, urls, measured) + uncountedOutage(view, r.Sites)})
	r.addMonitoredState(view)
	if text := latestOutagesText(view, urls); text != "" {
		r.Past = append(r.Past, conclusion.Row{Label: "outages", Text: text})
	}
	return r, nil
}

// addStart says when a running machine booted, and while its node still knows, how to see what led to that.
func (r *DiagnosisReport) addStart(s *session.Session, target locate.Target) {
	m, booted := target.Machine, target.Machine.BootedAt
	if m.Kind == services.Node && m.Site.Cluster != nil && m.Site.Cluster.Boot(m.Node) > 0 {
		booted = time.Unix(m.Site.Cluster.Boot(m.Node), 0)
	}
	if m.State != services.Running || booted.IsZero() {
		return
	}
	age := max(s.Judged.Sub(booted), 0)
	text := show.Ago(int64(age.Seconds()))
	if days := int(age/timeline.Day) + 1; days <= changes.MostDays && m.Docker == nil {
		text += "; see " + toolkit.SuggestionWith(s, fmt.Sprintf("--since %dd", days), "changes", target.Selector())
	}
	r.Past = append(r.Past, conclusion.Row{Label: "started", Text: text})
}

// uptimeText names what was measured, unless that is "".
func uptimeText(view timeline.View, urls []string, measured string) string {
	month := view.Recent(timeline.Month, urls...)
	if month.Percent() == "" {
		return "not recorded" + show.Either(view.Live(), " yet", "; `pvelens watch --follow` watches sites")
	}
	start := view.Now.Add(-timeline.Month)
	gaps, window := view.Gaps(urls, start, view.Now), " in 30 days"
	if len(gaps) > 0 && gaps[0].Start.Equal(start) {
		gaps, window = gaps[1:], " since "+toolkit.MomentText(gaps[0].End)
	}
	text := month.Percent() + show.If(measured != "", " for "+measured) + window
	if month.Down == 0 { // or it would pass for a time without interruption
		text += timeOff(view, urls, start)
	}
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

// timeOff names the interruptions that an uptime leaves out, such as a reboot.
func timeOff(view timeline.View, urls []string, start time.Time) string {
	off := timeline.Together(show.Only(view.Incidents(urls, start, view.Now), func(in timeline.Incident) bool { return in.State == uptime.Off }))
	if len(off) == 0 {
		return ""
	}
	last := off[len(off)-1]
	return "; " + last.Text() + " from " + toolkit.MomentText(last.Start) + show.If(len(off) > 1, " and "+show.Many(len(off)-1, "time")+" before") + ", which does not count"
}

// uncountedOutage qualifies an uptime while the monitor still excuses an outage, or has yet to see it.
func uncountedOutage(view timeline.View, rows []uptime.Row) string {
	isUncounted := func(row uptime.Row) bool {
		site := watch.LastSeen(view, row.URL)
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
