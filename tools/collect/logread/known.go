package logread

import (
	"cmp"
	"regexp"
	"slices"
	"sync"
	"time"

	"pvelens/allowlist"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/locate"
	"pvelens/tools/parse"
	"pvelens/tools/parse/logtext"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

var phrasePatterns = sync.OnceValue(func() []*regexp.Regexp {
	return show.Each(allowlist.LogPhrases(), func(p allowlist.LogPhrase) *regexp.Regexp { return regexp.MustCompile(p.Pattern) })
})

// KnownErrors is [guestos.ReadJournalErrors] from the one read of a guest's journal that [Read]
// makes too. ok is false if that is not allowed, fails, or does not reach back to since.
func KnownErrors(s *session.Session, e *session.Entry, guest *inventory.Place, since, until time.Time) (found []parse.LoggedError, ok bool) {
	r := &reader{Request: Request{Machine: &locate.Machine{Guest: guest}, Entry: e}, s: s.Isolated(), logs: map[string]logtext.Log{}}
	r.readJournal("")
	log := r.logs[journalKey]
	if !r.answered || len(r.gaps) > 0 || isCutAfter(log, since) {
		return nil, false
	}
	stopped := map[string]int64{}
	for _, entry := range log.Entries(logtext.Filter{Since: since, Until: until}) {
		if entry.IsStopRequest() {
			unit := cmp.Or(entry.Source.Unit, entry.Source.Name)
			stopped[unit] = max(stopped[unit], entry.Time.Unix())
		}
		if class, known := classOf(entry); known {
			found = append(found, parse.LoggedError{Source: cmp.Or(entry.Source.Unit, entry.Source.Name), Time: entry.Time.Unix(), Class: class})
		}
	}
	// A unit that had to be stopped has survived its earlier errors.
	return slices.DeleteFunc(found, func(e parse.LoggedError) bool { return e.Time < stopped[e.Source] }), true
}

func classOf(entry logtext.Entry) (class allowlist.LogError, known bool) {
	row := slices.IndexFunc(phrasePatterns(), func(p *regexp.Regexp) bool { return p.MatchString(entry.Text.String()) })
	if row < 0 {
		return class, false
	}
	return allowlist.LogPhrases()[row].Class, true
}

// isCutAfter reports whether a limit may have kept messages after a time from being read.
func isCutAfter(log logtext.Log, t time.Time) bool {
	return slices.ContainsFunc(log.Gaps, func(g logtext.Gap) bool {
		return (g.Kind == logtext.LimitReached || g.Kind == logtext.OutputCut) && (g.Before.IsZero() || g.Before.After(t))
	})
}
