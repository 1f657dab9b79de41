package logtext

import (
	"bytes"
	"cmp"
	"regexp"
	"time"
	"unicode/utf8"

	"pvelens/tools/parse/containerfiles"
)

const (
	defaultTail     = 64 << 10
	defaultTaskTail = 256 << 10
)

// ParseFiles reads a listing of files by stat -c '%Y %s %n', followed by their tails from tail -v
// -c (GNU coreutils 9.1, BusyBox 1.35). Read.Limit is the size of a tail.
func ParseFiles(out []byte, read Read) Log {
	var log Log
	f := framer{out: out, limit: cmp.Or(read.Limit, defaultTail), cut: read.Cut}
	f.split()
	zone := commonZone(f.tails)
	for _, t := range f.tails {
		source := Source{Host: read.Host, Kind: File, Name: sourceName(t.path)}
		if id, ok := jsonFileID(t.path); ok {
			source = containerSource(Container, id, "", read)
		} else if name := containerfiles.LogName(t.path); name != "" {
			source.Kind, source.Name = Container, name
		}
		if t.modified.IsZero() {
			t.modified = read.At
		}
		if t.received {
			log.addTail(source, t, f.limit, zone, read)
		} else {
			log.lacks(NotReceived, source, 1)
		}
	}
	whole := Source{Host: read.Host, Kind: File}
	log.lacks(Unreadable, whole, f.unreadable)
	log.lacksEnd(whole, f.cut)
	return log
}

// ParseTask reads tail -v -c of a task's log. Read.Until is the task's end; a line without a time is
// dated to it, or to Read.At while the task runs.
func ParseTask(out []byte, upid string, read Read) Log {
	var log Log
	source := Source{Host: read.Host, Kind: Task, Name: cmp.Or(sourceName(upid), "task")}
	header, body, ended := bytes.Cut(out, []byte("\n"))
	if _, ok := parseHeader(header); !ok || !ended {
		log.lacks(NotReceived, source, 1)
		return log
	}
	log.addTail(source, tail{modified: read.end(), body: body, cut: read.Cut}, cmp.Or(read.Limit, defaultTaskTail), nil, read)
	return log
}

func (l *Log) addTail(source Source, t tail, limit int, zone *time.Duration, read Read) {
	body := t.body
	if isBinary(body) {
		l.lacks(Binary, source, 1)
		return
	}
	partial := len(body) >= limit || t.cut && t.size > int64(limit)
	if t.cut {
		// Half a secret may not be recognised, so half a line is dropped, at either end.
		body = body[:bytes.LastIndexByte(body, '\n')+1]
		l.lacks(OutputCut, source, 1)
	}
	if partial {
		if _, body, _ = bytes.Cut(body, []byte("\n")); len(body) == 0 && !t.cut {
			l.lacks(EndlessLine, source, 1)
			return
		}
	}
	// A crash, or truncation under a writer, leaves a run of NUL bytes.
	if bytes.IndexByte(body, 0) >= 0 {
		body = bytes.Join(bytes.FieldsFunc(body, func(r rune) bool { return r == 0 }), []byte("\n"))
	}

	read.isTail = partial
	isLive := source.Kind == File && !t.cut && !rotatedName.MatchString(t.path)
	first := len(l.streams)
	if source.Kind == Container {
		decode := jsonFileRecords
		if source.ID == "" {
			decode = criRecords
		}
		records, unreadable := decode(body, t.cut)
		l.addRecords(source, records, period{}, read)
		l.lacks(Unreadable, source, unreadable)
	} else {
		clock := fileClock{modified: t.modified, cut: t.cut, hostZone: zone, isWhole: isLive && !partial}
		if lines := splitLines(string(body)); source.Kind == Task || !l.addSyslog(source, lines, clock, read) {
			l.addFile(source, lines, clock, read)
		}
	}

	covered := span(l.streams[first:])
	if last := lastDated(l.streams[first:]); partial && isLive && !last.IsZero() && t.modified.Sub(last) > maxWriteDelay {
		l.lacks(StaleTail, source, 1)
	} else if !t.cut {
		covered.to = later(covered.to, read.At)
	}
	for i := range l.streams[first:] {
		l.streams[first+i].read = covered
	}
	if partial {
		l.lacksBefore(source, covered.from)
	}
}

// rotatedName matches a file that logrotate has set aside. A copy has the time of the rotation.
var rotatedName = regexp.MustCompile(`[.-]\d+$`)

// lastDated is the time of the latest entry that has a timestamp, or zero.
func lastDated(streams []stream) (last time.Time) {
	for _, s := range streams {
		for i := range s.entries {
			if !s.entries[i].Approximate {
				last = later(last, s.entries[i].Time)
			}
		}
	}
	return last
}

// span is the period from the first entry to the last.
func span(streams []stream) (p period) {
	for _, s := range streams {
		if len(s.entries) > 0 {
			p.from, p.to = earlier(p.from, s.entries[0].Time), later(p.to, s.entries[len(s.entries)-1].Time)
		}
	}
	return p
}

// earlier returns the earlier of two times, ignoring one that is zero.
func earlier(a, b time.Time) time.Time {
	if a.IsZero() || !b.IsZero() && b.Before(a) {
		return b
	}
	return a
}

func later(a, b time.Time) time.Time {
	if b.After(a) {
		return b
	}
	return a
}

// isBinary tolerates what text logs contain: escapes, some Latin-1, and a few runs of NUL bytes.
func isBinary(body []byte) bool {
	var lines, nuls, nulRuns, odd int
	for i := 0; i < len(body); i++ {
		switch c := body[i]; {
		case c >= ' ' && c < utf8.RuneSelf, c == '\t', c == '\r', c == '\b', c == 0x1b:
		case c == '\n':
			lines++
		case c == 0:
			nuls++
			if i == 0 || body[i-1] != 0 {
				nulRuns++
			}
		default:
			_, size := utf8.DecodeRune(body[i:])
			if size == 1 {
				odd++
			}
			i += size - 1
		}
	}
	return nulRuns > lines || odd > 4 && odd*10 > len(body)-nuls
}

// addFile adds a file whose lines carry their own times, if any.
func (l *Log) addFile(source Source, raw []string, clock fileClock, read Read) {
	lines := make([]line, len(raw))
	stamps := make([]stamp, len(raw))
	for i, text := range redactLines(raw, read.isTail) {
		lines[i], stamps[i] = newLine(text, raw[i])
		lines[i].id = idOf(raw[i], 0)
	}
	times := clock.resolve(stamps)
	lastStamped := -1
	var current time.Time
	for i, at := range times {
		if !at.IsZero() {
			current, lastStamped = earlier(current, at), i
		}
	}
	for i := range lines {
		if !times[i].IsZero() {
			current = times[i]
		}
		lines[i].at = current
		// Without this, a crash at the end of a quiet log would be dated to its last routine message.
		lines[i].undated = lastStamped < 0 || i > lastStamped && !clock.cut && clock.modified.Sub(current) > maxWriteDelay
	}
	entries := join(nil, source, lines)
	for i := range entries {
		if entries[i].Approximate {
			entries[i].Time = clock.modified
		}
	}
	l.addStream(source, entries, period{}, read)
	l.streams[len(l.streams)-1].isPlainFile = true
}
