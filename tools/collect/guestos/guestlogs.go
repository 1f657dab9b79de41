package guestos

import (
	"errors"
	"fmt"

	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/vm"
	"pvelens/tools/parse"
	"pvelens/tools/session"
)

// This file reads the evidence behind failures inside guests.

// ReadUnitFailures returns the failures of a guest's systemd units in the last seven days.
func ReadUnitFailures(s *session.Session, e *session.Entry, p *inventory.Place) ([]parse.UnitFailure, error) {
	out, err := RunInGuest(s, e, p, "unit", "failures")
	if err != nil {
		return nil, err
	}
	return parseJournalctl(out, parse.UnitFailures)
}

// journalSearches are the last parts of the IDs of the commands that classify errors.
var journalSearches = []string{"a", "b", "c", "d", "e", "f"}

// ReadJournalErrors returns the known errors that a guest's units logged in a period. It enters
// the guest once for each search, and a single failure makes the others useless.
func ReadJournalErrors(s *session.Session, e *session.Entry, p *inventory.Place, since, until int64) ([]parse.LoggedError, error) {
	var searches []parse.JournalSearch
	for _, name := range journalSearches {
		out, err := RunInGuest(s, e, p, "errors", name, fmt.Sprint("@", since), fmt.Sprint("@", until))
		if err != nil {
			return nil, err
		}
		search, err := parseJournalctl(out, parse.ParseJournalSearch)
		if err != nil {
			return nil, err
		}
		searches = append(searches, search)
	}
	return parse.JournalErrors(searches), nil
}

// ReadVMKernelLog returns the known kernel messages of a VM. It is empty without a journal.
func ReadVMKernelLog(s *session.Session, e *session.Entry, p *inventory.Place) (parse.Journal, error) {
	const withoutJournal = "it has no searchable systemd journal"
	if vm.ReadOverview(s, e, p).OpenRC.InUse() {
		return parse.Journal{}, session.NotInspectable(p.Subject(), withoutJournal)
	}
	out, err := RunInGuest(s, e, p, "kernel", "log")
	if err != nil {
		return parse.Journal{}, err
	}
	if parse.WithoutJournalSearch(out.Exit, out.Stderr) {
		return parse.Journal{}, session.NotInspectable(p.Subject(), withoutJournal)
	}
	return parseJournalctl(out, parse.JournalEvents)
}

// parseJournalctl accepts only complete output. journalctl exits 1 both on an error and if
// nothing matches.
func parseJournalctl[T any](out session.Output, parser func([]byte) (T, []parse.Note, error)) (T, error) {
	var none T
	if out.Exit > 1 || out.Exit == 1 && parse.JournalctlFailed(out.Stderr) {
		return none, session.FailureOf(out)
	}
	value, notes, err := parser(out.Stdout)
	if err == nil && notes != nil {
		err = errors.New(string(notes[0]))
	}
	if err != nil {
		return none, session.Unread(out.Form.ID, err)
	}
	return value, nil
}
