// Package logtext turns the output of log commands into entries, a digest and excerpts.
//
// Every parser redacts what it reads before it returns, and only this package can make a Text, so
// no caller can obtain or search a message as it was logged. Redacted text is still untrusted.
package logtext

import (
	"cmp"
	"slices"
	"time"
)

// Kind is the kind of place that messages come from.
type Kind string

const (
	Journal   Kind = "journal"
	File      Kind = "file"
	Container Kind = "container"
	Health    Kind = "health"
	Task      Kind = "task"
)

// Source is one writer of messages. Its names come from the host, so they are untrusted.
type Source struct {
	// Host is Read.Host.
	Host string
	Kind Kind
	// Name is a unit such as "nginx.service", a syslog identifier, "kernel", a path, a container's
	// name (its ID if the name is unknown), or a task's UPID.
	Name string
	// ID is a container's ID, if the output has it.
	ID string
	// Program is set for a syslog file, in which each program is a source of its own.
	Program string
	// Unit is the systemd unit that runs a container, if the journal shows one.
	Unit string
	// UID is set for what a user's own systemd runs, unless that user is root.
	UID string
}

// String is the name, followed by the program if there is one.
func (s Source) String() string {
	if s.Program == "" {
		return s.Name
	}
	return s.Name + " (" + s.Program + ")"
}

func (s Source) compare(other Source) int {
	return cmp.Or(cmp.Compare(s.Host, other.Host), cmp.Compare(s.Kind, other.Kind),
		cmp.Compare(s.Name, other.Name), cmp.Compare(s.ID, other.ID), cmp.Compare(s.Program, other.Program),
		cmp.Compare(s.Unit, other.Unit), cmp.Compare(s.UID, other.UID))
}

// Entry is one message with its continuation lines.
type Entry struct {
	Source Source
	Time   time.Time
	Text   Text
	// Program is the syslog identifier, if there is one.
	Program  string
	Severity Severity
	// Approximate means that the message has no timestamp, and Time is when its file was last written.
	Approximate bool
	// MayBeOwn marks an error of a kind that pvelens causes.
	MayBeOwn bool

	template uint64
	role     role
	// failedProbe marks a request of pvelens that got a server error.
	failedProbe bool
	// ofRefusedProbe marks a request of pvelens that got a client error, and the server's error about it.
	ofRefusedProbe bool
	// understated marks an error of the system whose level field makes it a warning.
	understated bool
	// failingBy is [Group.FailingBy].
	failingBy time.Time
	// lines are those that it was joined from.
	lines []lineID
}

// Read describes the command whose output is parsed.
type Read struct {
	// Host names the node or guest. It is part of the keys in a Memory, so it must be stable.
	Host string
	// At is when the command ran.
	At time.Time
	// Since and Until are the period that the command asked for. Zero means unbounded.
	Since, Until time.Time
	// Limit is what the command asked for at most: lines of a journal or container, bytes of a tail.
	Limit int
	// Cut means that the output ended early, because of a size or time limit.
	Cut bool

	// isTail means that the source has earlier lines than those in the output.
	isTail bool
}

// mayLackLabel reports whether the label of a secret may have been logged just before a writer's
// first message, and not have been read.
func (r Read) mayLackLabel(first time.Time) bool {
	const maxLabelDelay = 10 * time.Minute
	return r.isTail || first.Before(r.Since.Add(maxLabelDelay))
}

// end is the end of the period that the command could show.
func (r Read) end() time.Time {
	if !r.Until.IsZero() && (r.At.IsZero() || r.Until.Before(r.At)) {
		return r.Until
	}
	return r.At
}

// GapKind says why something is missing from a Log.
type GapKind string

const (
	// LimitReached means that messages before Gap.Before exist or may exist, but were not read.
	LimitReached GapKind = "limit_reached"
	// OutputCut means that the output ended early.
	OutputCut GapKind = "output_cut"
	// Unreadable counts lines that were not in the expected format.
	Unreadable GapKind = "unreadable"
	// Binary is a file that is not text.
	Binary GapKind = "binary"
	// EndlessLine is a tail that holds no beginning of a line.
	EndlessLine GapKind = "endless_line"
	// StaleTail is a large file that was written after the latest timestamp in its tail, as when
	// systemd's StandardOutput=file: writes over its start.
	StaleTail GapKind = "stale_tail"
	// NotReceived is a listed file whose tail did not arrive.
	NotReceived GapKind = "not_received"
	// Shortened counts messages that were too long to keep whole, or that journalctl left out.
	Shortened GapKind = "shortened"
)

// Gap is something that a Log lacks. It holds no message text.
type Gap struct {
	Kind GapKind
	// Source has no Name if the gap concerns the whole output.
	Source Source
	Count  int
	Before time.Time
}

// MayHideNewest reports whether the latest messages can be among those that are missing.
func (g Gap) MayHideNewest() bool {
	return slices.Contains([]GapKind{OutputCut, Unreadable, EndlessLine, StaleTail, NotReceived}, g.Kind)
}

// period is a span of time in which every message of a source was read.
type period struct{ from, to time.Time }

// stream is what was read of one source, oldest first.
type stream struct {
	source  Source
	entries []Entry
	read    period
	// at is when the command ran.
	at time.Time
	// lines are all that were read, also those whose entries a filter has removed. A plain file has them in its own order.
	lines       []lineID
	isPlainFile bool
}

// Log is the redacted messages of any number of sources. The zero value is empty.
type Log struct {
	Gaps    []Gap
	streams []stream
}

// lacks records a gap, unless its count is zero.
func (l *Log) lacks(kind GapKind, source Source, count int) {
	if count > 0 {
		l.Gaps = append(l.Gaps, Gap{Kind: kind, Source: source, Count: count})
	}
}

// lacksEnd records that the output ended early, if it did.
func (l *Log) lacksEnd(source Source, cut bool) {
	if cut {
		l.lacks(OutputCut, source, 1)
	}
}

func (l *Log) lacksBefore(source Source, oldest time.Time) {
	l.Gaps = append(l.Gaps, Gap{Kind: LimitReached, Source: source, Count: 1, Before: oldest})
}

// Merge joins logs.
func Merge(logs ...Log) Log {
	var all Log
	for _, l := range logs {
		all.Gaps = append(all.Gaps, l.Gaps...)
		all.streams = append(all.streams, l.streams...)
	}
	return all
}

// Sources lists the sources that were read, in a fixed order.
func (l Log) Sources() []Source {
	sources := make([]Source, len(l.streams))
	for i, s := range l.streams {
		sources[i] = s.source
	}
	slices.SortFunc(sources, Source.compare)
	return slices.Compact(sources)
}

// HasOutput reports whether any message is a program's own, and not from systemd or a health check.
func (l Log) HasOutput() bool {
	return slices.ContainsFunc(l.streams, func(s stream) bool {
		return slices.ContainsFunc(s.entries, func(e Entry) bool { return e.role == statement || e.role == request })
	})
}

// Only returns the chosen sources, with their gaps and those that concern a whole output.
func (l Log) Only(keep func(Source) bool) Log {
	var kept Log
	for _, s := range l.streams {
		if keep(s.source) {
			kept.streams = append(kept.streams, s)
		}
	}
	for _, g := range l.Gaps {
		if g.Source.Name == "" || keep(g.Source) {
			kept.Gaps = append(kept.Gaps, g)
		}
	}
	return kept
}

// NameContainers names the containers that are known only by their ID. The function returns "" for
// an ID that it does not know. A name survives recreating the container, so call this before using
// a Memory.
func (l Log) NameContainers(nameOf func(id string) string) Log {
	rename := func(s Source) Source {
		if s.ID != "" && s.Name == s.ID {
			s.Name = cmp.Or(sourceName(nameOf(s.ID)), s.ID)
		}
		return s
	}
	named := Log{Gaps: slices.Clone(l.Gaps), streams: slices.Clone(l.streams)}
	for i, g := range named.Gaps {
		named.Gaps[i].Source = rename(g.Source)
	}
	for i, s := range named.streams {
		if source := rename(s.source); source != s.source {
			s.source, s.entries = source, slices.Clone(s.entries)
			for j := range s.entries {
				s.entries[j].Source = source
			}
			named.streams[i] = s
		}
	}
	return named
}

// Filter selects entries. The zero value selects all.
type Filter struct {
	Since, Until time.Time
	// NewSince is the earliest that a message of a digest was first seen if it is new. The default
	// is Since, or else [NewFor] before the read.
	NewSince time.Time
	// Whole is the log that a digest judges newness by, if its own is only a part of that.
	Whole *Log
}

func (f Filter) admits(e *Entry) bool {
	return !e.Time.Before(f.Since) && (f.Until.IsZero() || !e.Time.After(f.Until))
}

// Entries returns the selected entries, oldest first.
func (l Log) Entries(f Filter) []Entry {
	selected := l.inOrder(f)
	entries := make([]Entry, len(selected))
	for i, e := range selected {
		entries[i] = *e
	}
	return entries
}

func (l Log) inOrder(f Filter) []*Entry {
	var selected []*Entry
	for _, s := range l.streams {
		for i := range s.entries {
			if f.admits(&s.entries[i]) {
				selected = append(selected, &s.entries[i])
			}
		}
	}
	slices.SortStableFunc(selected, func(a, b *Entry) int { return a.Time.Compare(b.Time) })
	return selected
}
