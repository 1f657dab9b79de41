// Package baseline keeps what is normal for a profile between scans. Package normal has the rules.
package baseline

import (
	"errors"
	"time"

	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/survey"
	"pvelens/tools/model/normal"
	"pvelens/tools/model/services"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// Kept reports whether the session's scans are learned. Those of the demo, of a replay and of
// another time are not, and a recording must not depend on earlier scans.
func Kept(s *session.Session) bool {
	return s.History != "" && s.Source == "" && s.Via == nil && s.Env.At == nil
}

type snapshotKey struct{}

func read(s *session.Session) snapshot {
	loaded, _ := session.Once(s, snapshotKey{}, func() (loaded snapshot, _ error) {
		switch {
		case s.Baseline != "":
			loaded.baseline, loaded.err = normal.Describe(s.Baseline, s.Judged)
		case Kept(s):
			loaded = storeIn(s.History).read()
		}
		rememberNames(s, loaded.baseline)
		return loaded, nil
	})
	return loaded
}

// Load returns the baseline as it was when the session first asked, or nil if there is none. It
// notes a file that cannot be used, which leaves the result complete.
func Load(s *session.Session) *normal.Baseline {
	loaded := read(s)
	switch {
	case errors.Is(loaded.err, errDamaged):
		s.Note("", session.Errorf(show.Config, "the baseline %s, so a scan learns it again", loaded.err))
	case errors.Is(loaded.err, errNewer):
		s.Note("", session.Errorf(show.Config, "the baseline %s, and is not used", loaded.err).WithHint("update pvelens"))
	case loaded.err != nil:
		s.Note("", session.Errorf(show.Config, "cannot read the baseline: %s", loaded.err).WithCause(show.CauseStateUnsaved))
	}
	type renamedKey struct{ inv *inventory.Inventory }
	inv := inventory.Last(s)
	renamed, _ := session.Once(s, renamedKey{inv}, func() (*normal.Baseline, error) { return loaded.baseline.Renamed(inv.FormerNames()), nil })
	return renamed
}

// RebuiltAt returns when a scan last replaced a damaged file, which may be this one, or zero.
func RebuiltAt(s *session.Session) time.Time {
	switch loaded := read(s); {
	case errors.Is(loaded.err, errDamaged):
		return s.Begun.UTC().Truncate(time.Second)
	case loaded.baseline != nil:
		return loaded.baseline.RebuiltAt
	}
	return time.Time{}
}

// Known returns the hosts of the session's latest inventory that the baseline remembers, with their
// steady services and the connections that were seen. ok is false if there is no baseline.
func Known(s *session.Session) (hosts []services.Host, ok bool) {
	b := Load(s)
	if b == nil {
		return nil, false
	}
	for _, h := range survey.Hosts(s, inventory.Last(s)) {
		if record, known := b.For(h); known {
			hosts = append(hosts, record.Recall(h))
		}
	}
	return hosts, true
}

// Learn adds the hosts of a whole scan to the stored baseline, if one is kept. It notes a failure.
func Learn(s *session.Session, hosts []services.Host) {
	loaded := read(s)
	unusable := loaded.err != nil && !errors.Is(loaded.err, errDamaged)
	if !Kept(s) || unusable || s.Caller.Err() != nil {
		return
	}
	err := storeIn(s.History).update(loaded, s.Begun, func(b *normal.Baseline) (*normal.Baseline, error) {
		learned := b.Renamed(inventory.Last(s).FormerNames()).Learn(hosts, s.Begun)
		rememberNames(s, learned)
		return learned, nil
	})
	if err != nil {
		s.Note("", session.Errorf(show.Config, "cannot save the baseline: %s", err).WithCause(show.CauseStateUnsaved))
	}
}

// Accept makes a loss normal. place is that of its host, and key that of its finding.
func Accept(historyDir, place, key string, now time.Time) error {
	return storeIn(historyDir).update(snapshot{}, now, func(b *normal.Baseline) (*normal.Baseline, error) {
		next, ok := b.Accept(place, key, now)
		if !ok {
			return nil, errors.New("the baseline has no such loss")
		}
		return next, nil
	})
}
