package scan

import (
	"time"

	"pvelens/tools/collect/guestos"
	"pvelens/tools/collect/logread"
	"pvelens/tools/parse"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// guestJournal implements [judge.GuestJournal].
type guestJournal struct{ target *Target }

func (g guestJournal) Failures() []parse.UnitFailure {
	t := g.target
	failures, err := guestos.ReadUnitFailures(t.Session, t.Entry, t.Place)
	if timedOut(err) { // a crash loop would go unnoticed
		t.Miss(err)
	}
	noteSpoiled(t, err, "the search of its journal for failures")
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
	logged, err := guestos.ReadJournalErrors(t.Session, t.Entry, t.Place, since, until)
	if timedOut(err) {
		t.NotInspected("the search of its journal for the reason of a failure timed out")
	}
	noteSpoiled(t, err, "the search of its journal for the reason of a failure")
	return logged
}

// noteSpoiled names a search that only adds detail, if its reply was cut off or unreadable.
func noteSpoiled(t *Target, err error, search string) {
	if err != nil && session.AsError(err).Code == show.Internal {
		t.NotInspected(search + " gave no usable reply")
	}
}

func timedOut(err error) bool { return err != nil && session.AsError(err).Code == show.Timeout }
