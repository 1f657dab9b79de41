package scan

import "pvelens/tools/parse"

// guestJournal implements [judge.GuestJournal].
type guestJournal struct{ target *Target }

func (g guestJournal) Failures() []parse.UnitFailure {
	t := g.target
	failures, _ := t.Session.UnitFailures(t.Entry, t.Place)
	return failures
}

func (g guestJournal) Errors(since, until int64) []parse.LoggedError {
	t := g.target
	logged, _ := t.Session.JournalErrors(t.Entry, t.Place, since, until)
	return logged
}
