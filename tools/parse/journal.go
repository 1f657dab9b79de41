package parse

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
	"sync"

	"pvelens/allowlist"
)

// A JournalEvent is a journal message that matches a signature.
type JournalEvent struct {
	Kind allowlist.EventKind
	Time int64  // Unix seconds
	Name string // the device, process, file or server
	Info string // a second value, such as the driver or the error
}

// A Journal holds the known events of the last seven days, oldest first.
type Journal struct {
	Events []JournalEvent
	// Truncated is set when the command reached its limit, so older events are missing.
	Truncated bool
}

// Of returns the events of the given kinds, oldest first.
func (j Journal) Of(kinds ...allowlist.EventKind) []JournalEvent {
	var events []JournalEvent
	for _, e := range j.Events {
		if slices.Contains(kinds, e.Kind) {
			events = append(events, e)
		}
	}
	return events
}

// HasOOMKill reports whether the whole system ran out of memory.
func (j Journal) HasOOMKill() bool { return len(j.Of(allowlist.EventOOMKill)) > 0 }

// MergeJournals combines the output of commands that read different signatures.
func MergeJournals(parts ...Journal) Journal {
	if len(parts) == 1 {
		return parts[0]
	}
	var all Journal
	for _, part := range parts {
		all.Events = append(all.Events, part.Events...)
		all.Truncated = all.Truncated || part.Truncated
	}
	sortRows(all.Events, func(a, b JournalEvent) int { return cmp.Compare(a.Time, b.Time) })
	return all
}

var journalEntry = regexp.MustCompile(`^(\d{1,12})\.\d+ \S+ ([^\s\[:]+)(\[\d+\])?: (.*)$`)

// JournalEvents parses journal-events and its per-topic variants, which print
// the newest message first:
//
//	1795953400.000000 pve1 kernel: e1000e 0000:00:1f.6 eno1: Detected Hardware Unit Hang:
//	                                 TDH                  <3a>
func JournalEvents(out []byte) (Journal, []Note, error) {
	var entries []journalMessage
	notes, err := checkLines("journal", "SECONDS HOST PROGRAM: MESSAGE", out, func(line string) bool {
		if m := journalEntry.FindStringSubmatch(line); m != nil {
			entries = append(entries, journalMessage{*parseInt(m[1]), m[2], m[3] != "", []string{m[4]}})
			return true
		}
		if len(entries) > 0 && line[0] == ' ' {
			last := &entries[len(entries)-1]
			last.lines = append(last.lines, strings.TrimLeft(line, " "))
			return true
		}
		return strings.HasPrefix(line, "-- ")
	})
	journal := Journal{Truncated: len(entries) >= allowlist.JournalLimit}
	for _, entry := range entries {
		if event, ok := entry.event(); ok {
			event.Time = entry.time
			journal.Events = append(journal.Events, event)
		}
	}
	// The order of the journal stays right even if the clock was wrong at boot.
	slices.Reverse(journal.Events)
	return journal, notes, err
}

type journalMessage struct {
	time    int64
	program string
	hasPID  bool
	lines   []string
}

func (m journalMessage) event() (JournalEvent, bool) {
	switch {
	case m.program != "kernel":
		return matchSignature(m.program, m.lines[0])
	case m.hasPID: // any process can log as "kernel", but journald then records its PID
		return JournalEvent{}, false
	}
	// A line feed in a process's or file's name must not hide the rest of the message.
	return matchSignature(m.program, strings.Join(m.lines, "\n"))
}

type compiledSignature struct {
	allowlist.Signature
	pattern *regexp.Regexp
}

var signaturesByProgram = sync.OnceValue(func() map[string][]compiledSignature {
	all := map[string][]compiledSignature{}
	for _, s := range allowlist.Signatures() {
		all[s.Program] = append(all[s.Program], compiledSignature{s, regexp.MustCompile("^" + s.Pattern)})
	}
	return all
})

func matchSignature(program, message string) (JournalEvent, bool) {
	for _, s := range signaturesByProgram()[program] {
		m := s.pattern.FindStringSubmatch(message)
		if m == nil || program == "kernel" && !writtenByKernel(s.Signature, message) {
			continue
		}
		event := JournalEvent{Kind: s.Kind}
		if i := s.pattern.SubexpIndex("name"); i > 0 {
			event.Name = m[i]
		}
		if i := s.pattern.SubexpIndex("info"); i > 0 {
			event.Info = m[i]
		}
		return event, true
	}
	return JournalEvent{}, false
}

var guestCgroupPath = regexp.MustCompile(`^/(?:qemu\.slice/(\d{3,9})\.scope|lxc/(\d{3,9}))(?:/|$)`)

// GuestOfCgroup returns the VMID that a cgroup path belongs to, or 0.
func GuestOfCgroup(path string) int {
	m := guestCgroupPath.FindStringSubmatch(path)
	if m == nil {
		return 0
	}
	return int(*parseInt(m[1] + m[2]))
}
