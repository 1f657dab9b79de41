package monitor

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"slices"
	"time"

	"pvelens/tools/collect/sitelog"
	"pvelens/tools/diagnosis"
	"pvelens/tools/history"
	"pvelens/tools/history/sitealert"
	"pvelens/tools/judge"
	"pvelens/tools/model"
	"pvelens/tools/model/timeline"
	"pvelens/tools/model/uptime"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// observe returns what the page and the past say about a site. That is the text of its alert, which may be
// nil. An outage during a pause does not count against its uptime.
func observe(site *uptime.Site, row uptime.Row, alert *sitealert.Entry, paused pauses) timeline.Observation {
	o := timeline.Observation{Row: row, Advice: row.WatchAdvice}
	isOnlyCutOff := site.IsCutOff() && site.State() != uptime.Down
	switch {
	case !row.IsOutage():
		o.IsExcused = row.State == uptime.Off && !paused.coverSite(site)
	case paused.coverSite(site), isOnlyCutOff && paused.cover(site.Tunnel.Host.Subject):
		o.State, o.Note = uptime.Off, "alerts are paused; it "+row.Note
	case row.State != uptime.Down && site.DeadEnd != nil && (site.DeadEnd.State() != uptime.Down || paused.coverSite(site.DeadEnd)):
		o.State = uptime.Off // no more of an outage than that of its dead end
	case row.State != uptime.Down:
		o.Sentence = show.Sentence(site.Label() + " " + row.Note)
	case isOnlyCutOff:
		o.Sentence = show.Sentence(site.Label() + " is " + site.Tunnel.Unreachable())
		o.Path = diagnosis.PathFailingAt(site, diagnosis.TunnelHop, "")
	case alert != nil:
		o.Sentence, o.Path = sentenceOf(alert), site.Explanation.Path
		o.Next, o.Retirement = nextStepOf(alert)
	}
	return o
}

func sentenceOf(alert *sitealert.Entry) string {
	return cmp.Or(alert.Diagnosis().Sentence, show.Sentence(alert.Finding.Summary))
}

// nextStepOf also returns the command that retires the site, if the advice offers that.
func nextStepOf(alert *sitealert.Entry) (advice, retirement string) {
	report, remedy := alert.Diagnosis(), model.ValueOr(alert.Finding.Remedy, judge.Remedy{})
	if command := model.Find(remedy.Commands, retires); command != nil {
		return report.RetirementAdvice(1) + ":", command.Line
	}
	return cmp.Or(report.Next, remedy.Advice), ""
}

// withUnseen adds the sites of the timeline that could not be asked.
func withUnseen(seen []timeline.Observation, known []timeline.Site) []timeline.Observation {
	isSeen := model.Index(seen, func(o *timeline.Observation) string { return o.URL })
	for _, site := range show.Only(known, func(site timeline.Site) bool { return isSeen[site.URL] == nil }) {
		row := uptime.Row{URL: site.URL, Name: site.Name, State: uptime.Unknown, Service: site.Service, Subject: site.Subject, Note: "no node could be read"}
		seen = append(slices.Clip(seen), timeline.Observation{Row: row})
	}
	return seen
}

// record stores the latest observations. It waits for the first scan, so that a restart leaves no gap.
func (m *monitor) record() {
	if m.fleet.Source != "" || m.scannedAt.IsZero() {
		return
	}
	var observations []timeline.Observation
	withRedirects := m.linkedSites()
	for _, w := range m.sites {
		if m.inv != nil || w.Site.Front.WasAsked() || w.Off != "" {
			site, row := w.asShown()
			if linked := withRedirects[w.URL]; linked.DeadEnd != nil && !row.Degraded {
				site, row.Degraded, row.Note = linked, true, linked.DeadEndNote()
			}
			o := observe(site, row, m.open[w.URL], m.paused)
			if w.IsFailing() {
				o.DownSince, o.IsUnconfirmed = w.Trouble.Since.UTC().Truncate(time.Second), !w.IsDown()
			}
			observations = append(observations, o)
		}
	}
	if m.isPartial {
		observations = withUnseen(observations, m.timeline.Sites())
	}
	m.unrecorded = unsaved("the past of the sites", m.timeline.Record(m.fleet.Now(), observations))
}

// awaitTimeline returns nil without an error if ctx ends first.
func awaitTimeline(ctx context.Context, f *session.Fleet, interval time.Duration) (*sitelog.Writer, error) {
	for attempt := 0; ; attempt++ {
		past, err := sitelog.Open(f.History, interval)
		if !errors.Is(err, history.ErrLocked) {
			return past, err
		}
		if attempt == 0 {
			slog.Warn("another process is watching this profile; this one takes over when that ends", "profile", f.Profile.Name)
		}
		select {
		case <-time.After(time.Second):
		case <-ctx.Done():
			return nil, nil
		}
	}
}

// restoreUnsaved stores the outages that an earlier monitor announced while the disk was full.
func restoreUnsaved(f *session.Fleet, past *sitelog.Writer) error {
	unlock, err := lockHistory(f)
	if err != nil {
		return err
	}
	defer unlock()
	kept, err := history.Folder(f.History).RestoreUnsaved()
	if kept == nil {
		return unsaved("the scan history", err)
	}
	for url, alert := range openOutages(kept) {
		past.Reopen(timeline.Period{URL: url, State: uptime.Down, Start: alert.Since, End: kept.At(), Cause: sentenceOf(alert)})
	}
	return nil
}
