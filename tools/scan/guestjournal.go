package scan

import (
	"time"

	"pvelens/tools/internal/logread"
	"pvelens/tools/parse"
)

// guestJournal implements [judge.GuestJournal].
type guestJournal struct{ target *Target }

func (g guestJournal) Failures() []parse.UnitFailure {
	t := g.target
	failures, _ := t.Session.UnitFailures(t.Entry, t.Place)
	return failures
}

func (g guestJournal) Errors(since, until int64) []parse.LoggedError {
	t := g.target
	if t.readsLogs {
		// until is a whole second, which includes its fractions.
		if logged, ok := logread.KnownErrors(t.Session, t.Entry, t.Place, time.Unix(since, 0), time.Unix(until+1, 0)); ok {
			return logged
		}
	}
	logged, _ := t.Session.JournalErrors(t.Entry, t.Place, since, until)
	return logged
}
