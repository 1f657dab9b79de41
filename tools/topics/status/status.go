package status

import (
	"slices"
	"time"

	"pvelens/tools/answer/scan"
	"pvelens/tools/judge"
	"pvelens/tools/model/uptime"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/toolkit"
	"pvelens/tools/topics/watch"
)

type statusIn struct {
	toolkit.Common
	Deep bool `json:"deep,omitempty" help:"also run the slow checks inside guests"`
}

// StatusTool summarises a scan on one screen. MCP clients use config_audit instead.
var StatusTool = toolkit.Define("status", "Show what needs attention",
	"Scans the whole profile and lists what needs attention today and this week, each with its cause and the next step. "+
		"It also says what could not be checked. To diagnose one guest or node, use `pvelens why`.",
	toolkit.Policy[statusIn, *judge.Status]{ForPeople: true, Deep: func(in statusIn) bool { return in.Deep }},
	func(s *session.Session, in statusIn) (*judge.Status, error) {
		s.Deep = in.Deep
		result, err := scan.Run(s, toolkit.JudgeOf(s))
		if err != nil {
			return nil, err
		}
		return OfScan(s, result), nil
	})

const aboutProbes = "Probes"

// mentionHandshakes qualifies the line about the sites.
func mentionHandshakes(status *judge.Status, result *scan.Result) {
	if text := result.Plan.Handshakes(); text != "" {
		sites := slices.IndexFunc(status.Fine, func(r judge.Remark) bool { return r.About == judge.AboutSites })
		status.Fine = slices.Insert(status.Fine, sites+1, judge.Remark{About: aboutProbes, Text: text})
	}
}

// dateOutages says since when the sites of each item are down. A running monitor has the date of their alert.
// Without one, an earlier probe has a date, but the site may have worked in between.
func dateOutages(s *session.Session, status *judge.Status, result *scan.Result) {
	hasSites := func(n judge.Need) bool { return len(n.Sites) > 0 }
	if s.Source != "" || result.Plan == nil || !slices.ContainsFunc(status.Needs, hasSites) {
		return
	}
	view := watch.TimelineOf(s.Isolated()) // a date is no reason to call the scan incomplete
	opening := "First seen down at "
	if view.Live() {
		opening = "Down since "
	}
	for i := range status.Needs {
		n := &status.Needs[i]
		var dates []time.Time
		for _, url := range n.Sites {
			switch probed, monitored := result.Plan.Site(url), watch.LastSeen(view, url); {
			case probed == nil || probed.State() != uptime.Down:
			case monitored != nil && !monitored.DownSince.IsZero():
				dates = append(dates, monitored.DownSince)
			case !probed.FailingSince.IsZero() && probed.FailingSince.Before(s.Begun):
				dates = append(dates, probed.FailingSince)
			}
		}
		if len(dates) > 0 {
			since := opening + toolkit.MomentText(slices.MinFunc(dates, time.Time.Compare)) + "."
			n.Detail = show.Join(" ", n.Detail, since)
			n.What = show.Sentence(n.What) + " " + since
		}
	}
}

// OfScan summarises a scan. Without nodes, the overview is about the backup servers.
func OfScan(s *session.Session, result *scan.Result) *judge.Status {
	status := result.Status(s)
	mentionHandshakes(status, result)
	dateOutages(s, status, result)
	if len(s.Nodes) > 0 {
		return status
	}
	var groups, usage []string
	for _, server := range result.BackupServers() {
		groups = append(groups, server.GroupSummary())
		for _, store := range server.Datastores {
			usage = append(usage, show.If(store.UsedRatio != nil, show.ID(store.Datastore)+" on "+show.ID(server.Server)+" at "+show.Percent(store.UsedRatio)))
		}
	}
	for _, remark := range []judge.Remark{{About: judge.AboutBackups, Text: show.Join("; ", groups...)}, {About: judge.AboutStorage, Text: show.Join(", ", usage...)}} {
		if remark.Text != "" {
			status.Fine = append(status.Fine, remark)
		}
	}
	return status
}
