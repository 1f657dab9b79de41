package watch

import (
	"encoding/json"
	"sync"

	"pvelens/tools/collect/sitelog"
	"pvelens/tools/model"
	"pvelens/tools/model/timeline"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// Timelines gives a server the stored states and outages of each profile's sites. It asks no node.
type Timelines struct {
	env     *session.Env
	readers sync.Map // a *sitelog.Reader for each *session.Fleet
}

// NewTimelines reads the profiles of env.
func NewTimelines(env *session.Env) *Timelines { return &Timelines{env: env} }

// Of returns the timeline of a profile, which is empty after an error or if the profile cannot be opened.
func (t *Timelines) Of(profile string) (timeline.View, error) {
	f, err := t.env.Fleet(profile)
	if err != nil {
		return timeline.View{}, nil // its scan says why
	}
	reader, _ := t.readers.LoadOrStore(f, new(sitelog.Reader))
	return readTimeline(f, reader.(*sitelog.Reader))
}

func readTimeline(f *session.Fleet, reader *sitelog.Reader) (timeline.View, error) {
	view := timeline.View{Now: f.Now()}
	if f.Timeline != nil {
		err := json.Unmarshal(f.Timeline(), &view.Board)
		return view, err
	}
	board, err := reader.Read(f.History)
	if err == nil {
		view.Board = *board
	}
	return view, err
}

// TimelineOf returns an empty timeline, and records the problem, if the stored one cannot be read.
func TimelineOf(s *session.Session) timeline.View {
	view, err := readTimeline(s.Fleet, new(sitelog.Reader))
	if err != nil {
		s.Miss("", session.Errorf(show.Config, "the outages of sites cannot be read: %v", err))
	}
	return view
}

// LastSeen returns what a running monitor last saw of a site, or nil.
func LastSeen(view timeline.View, url string) *timeline.Site {
	if !view.Live() {
		return nil
	}
	return model.Find(view.Sites, func(site timeline.Site) bool { return site.URL == url })
}
