package logread

import (
	"fmt"
	"slices"
	"time"

	"pvelens/allowlist"
	"pvelens/tools/collect/rawlogs"
	"pvelens/tools/model/services"
	"pvelens/tools/parse/logtext"
	"pvelens/tools/show"
)

// readJournal reads the messages of a unit, or all if it is "".
func (r *reader) readJournal(unit string) (ok bool) {
	since, until := r.journalPeriod()
	command, values := rawlogs.JournalLog, []string{journalTime(since), journalTime(until)}
	if unit != "" {
		command, values = rawlogs.UnitJournalLog, append(values, unit)
	}
	reply, ok := r.run(Gap{What: "the journal"}, command, values...)
	if ok {
		read := r.describe(reply, journalLines)
		read.Since, read.Until = since, r.Until
		r.keep(journalKey+unit, logtext.ParseJournal(reply.Stdout, read), unit != "")
	}
	return ok
}

func (r *reader) journalPeriod() (since, until time.Time) {
	// clockSkew admits the latest messages of a machine whose clock is ahead.
	const clockSkew = 24 * time.Hour
	end := show.Either(r.Until.IsZero(), r.s.Judged, r.Until)
	since = end.Add(-Week)
	if !r.Since.IsZero() && r.Since.Before(since) {
		since = r.Since
	}
	if r.JournalFrom.After(since) && r.JournalFrom.Before(end) {
		since = r.JournalFrom
	}
	return since, end.Add(show.Either(r.Until.IsZero(), clockSkew, time.Second))
}

// journalTime keeps to the ten digits that the allowlist admits.
func journalTime(t time.Time) string { return fmt.Sprint("@", min(max(t.Unix(), 1e9), 1e10-1)) }

// readBuriedUnits reads units on their own if the journal was too long for the period.
func (r *reader) readBuriedUnits(programs []services.Service) {
	journal := r.logs[journalKey]
	isShort := func(g logtext.Gap) bool { return g.Kind == logtext.LimitReached && g.Before.After(r.Since) }
	if !slices.ContainsFunc(journal.Gaps, isShort) {
		programs = show.Only(programs, isGuestAgent)
	}
	if len(programs) == 0 {
		return
	}
	reread := 0
	for _, s := range programs {
		if _, done := r.logs[journalKey+s.Unit]; !done && r.commandsLeft() > 0 && isSelectable(s.Unit) && r.readJournal(s.Unit) {
			again := sourceSet(r.logs[journalKey+s.Unit].Sources())
			journal = journal.Only(func(source logtext.Source) bool { return !again[source] })
			reread++
		}
	}
	if reread > 0 && reread == len(r.Services) {
		journal.Gaps = nil
	}
	r.logs[journalKey] = journal
}

// isGuestAgent reports whether the journal of a whole VM leaves out most of a service's messages.
func isGuestAgent(s services.Service) bool { return slices.Contains(s.Programs, "qemu-ga") }

// isSelectable reports whether the allowlist admits the name of a unit.
func isSelectable(unit string) bool {
	anyTime := journalTime(time.Time{})
	_, err := allowlist.Check(allowlist.Both, allowlist.ByID("host-unit-journal").Words(anyTime, anyTime, unit)...)
	return err == nil
}

// withoutJournalCopies removes from syslog files what the journal has passed on to them.
func withoutJournalCopies(log logtext.Log) logtext.Log {
	type message struct {
		second int64
		text   logtext.Text
	}
	inJournal := map[message]bool{}
	for _, e := range log.Only(func(s logtext.Source) bool { return s.Kind == logtext.Journal }).Entries(logtext.Filter{}) {
		inJournal[message{e.Time.Unix(), e.Text}] = true
	}
	return log.Where(func(e logtext.Entry) bool {
		return e.Source.Program == "" || !inJournal[message{e.Time.Unix(), e.Text}]
	})
}
