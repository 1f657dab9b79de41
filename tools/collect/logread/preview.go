package logread

import (
	"slices"
	"time"

	"pvelens/tools/collect/docker"
	"pvelens/tools/collect/rawlogs"
	"pvelens/tools/model"
	"pvelens/tools/model/services"
	"pvelens/tools/parse"
	"pvelens/tools/parse/logtext"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// A diagnosis reads a VM's log files while it still reads the routes and checks, because each further
// request takes two seconds. That preview lacks what the diagnosis's own probes cause, and can lack the
// last run of a container that keeps restarting.

// readPreview reports whether it has added the preview to the logs.
func (r *reader) readPreview() bool {
	if !r.PreviewSuffices || r.Machine.Guest == nil {
		return false
	}
	reply, ok := rawlogs.PreviewFiles(r.s, r.Entry, r.Machine.Guest)
	if ok {
		r.keep(filesKey, logtext.ParseFiles(reply.Stdout, r.describe(reply, fileTailBytes)), false)
		r.mu.Lock()
		defer r.mu.Unlock()
		r.answered = true
	}
	return ok
}

// KnownContainerErrors is [docker.ReadLogErrors] from the preview. ok is false if that may not
// cover the failure of each container, and found is then incomplete.
func KnownContainerErrors(s *session.Session, p *docker.DockerPlace, failed []model.Container) (found []parse.LoggedError, ok bool) {
	if p.Guest == nil {
		return nil, false
	}
	reply, ok := rawlogs.PreviewFiles(s.Isolated(), p.Entry, p.Guest)
	if !ok {
		return nil, false
	}
	files := logtext.ParseFiles(reply.Stdout, logtext.Read{At: s.Begun, Limit: reply.Limit})
	for _, c := range failed {
		log := files.Only(func(source logtext.Source) bool { return source.ID == c.ID })
		began, _ := services.FailurePeriod(c, s.Judged)
		if len(log.Sources()) == 0 || slices.ContainsFunc(log.Gaps, logtext.Gap.MayHideNewest) || isCutAfter(log, time.Unix(began, 0)) {
			return nil, false
		}
		for _, entry := range log.Entries(logtext.Filter{}) {
			if class, known := classOf(entry); known {
				found = append(found, parse.LoggedError{Source: c.ID, Time: entry.Time.Unix(), Class: class})
			}
		}
	}
	return found, !slices.ContainsFunc(failed, func(c model.Container) bool { return mayLackLastCrash(c, found, s.Judged) })
}

// mayLackLastCrash reports whether only the earlier runs of a crash loop have known errors. The container
// may have run again between the preview and its inspection, and may have failed for another reason.
func mayLackLastCrash(c model.Container, found []parse.LoggedError, now time.Time) bool {
	began, _ := services.FailurePeriod(c, now)
	own := show.Only(found, func(e parse.LoggedError) bool { return e.Source == c.ID })
	isRecent := func(e parse.LoggedError) bool { return e.Time >= began }
	return c.State == parse.StateRestarting && len(own) > 0 && !slices.ContainsFunc(own, isRecent)
}
