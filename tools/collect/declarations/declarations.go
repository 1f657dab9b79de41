// Package declarations remembers what task logs have shown about the entries of no_other_addresses, because
// a node keeps only its latest tasks.
package declarations

import (
	"maps"
	"path/filepath"
	"slices"
	"time"

	"pvelens/profiles"
	"pvelens/tools/collect/baseline"
	"pvelens/tools/history"
	"pvelens/tools/history/statefile"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// A State is what is known about one entry.
type State struct {
	// IsReplaced is set for good once its guest was seen to get other disks.
	IsReplaced bool `json:"replaced,omitempty"`
	// CheckedUntil is the Unix time, by the node's clock, up to which no task replaced the guest.
	CheckedUntil int64 `json:"checked_until,omitempty"`
}

const (
	fileName    = "declarations-v1.json"
	largestFile = 1 << 20
	lockWait    = 2 * time.Second
)

func path(s *session.Session, name string) string { return filepath.Join(s.History, "addresses", name) }

// Load returns the zero value if nothing is stored. An entry then needs a log that reaches back to its own time.
func Load(s *session.Session, entry profiles.DeclaredGuest) State {
	if !baseline.Kept(s) {
		return State{}
	}
	return loadAll(s)[entry.String()]
}

func loadAll(s *session.Session) (all map[string]State) {
	if statefile.ReadJSON(path(s, fileName), largestFile, &all) != nil || all == nil {
		return map[string]State{}
	}
	return all
}

// Save adds to what is stored about an entry. A failure is noted, and leaves the result complete.
func Save(s *session.Session, entry profiles.DeclaredGuest, state State) {
	if !baseline.Kept(s) {
		return
	}
	if err := write(s, entry.String(), state); err != nil {
		s.Note("", session.Errorf(show.Config, "cannot remember what the task log says about no_other_addresses: %s", err).WithCause(show.CauseStateUnsaved))
	}
}

func write(s *session.Session, entry string, state State) error {
	profile, err := s.CurrentProfile()
	if err != nil {
		return err
	}
	unlock, err := history.Folder(path(s, "")).Lock(time.Now().Add(lockWait))
	if err != nil {
		return err
	}
	defer unlock()
	all, declared := loadAll(s), show.Texts(profile.NoOtherAddresses)
	maps.DeleteFunc(all, func(entry string, old State) bool { return !old.IsReplaced && !slices.Contains(declared, entry) })
	all[entry] = State{IsReplaced: state.IsReplaced || all[entry].IsReplaced, CheckedUntil: max(state.CheckedUntil, all[entry].CheckedUntil)}
	return statefile.Replace(path(s, fileName), path(s, "next"), statefile.JSON(all))
}
