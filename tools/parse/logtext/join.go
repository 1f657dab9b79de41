package logtext

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"pvelens/tools/show"
)

const (
	// maxEntry is the most bytes that are kept of one message.
	maxEntry = 16 << 10
	// maxJoined is the most lines that are joined only because they are indented.
	maxJoined = 60
	// maxJoinDelay is the longest pause within one message.
	maxJoinDelay = 2 * time.Second
)

// priority is a syslog priority, from 0 (emergency) to 7 (debug).
type priority int8

// noPriority is the priority of a message that comes from neither the journal nor syslog.
const noPriority priority = -1

// record is a message as it was logged, with the time that its transport gave it.
type record struct {
	at       time.Time
	raw      string
	program  string
	priority priority
	// lane tells stdout from stderr.
	lane uint8
}

// line is a redacted line without its leading timestamp.
type line struct {
	id       lineID
	text     Text
	at       time.Time
	program  string
	priority priority
	stamped  bool
	indented bool
	undated  bool
	// attached means that it was logged in one message with the line before.
	attached bool
}

func newLine(text Text, raw string) (line, stamp) {
	body := strings.TrimRight(text.redacted, " ")
	l := line{priority: noPriority, indented: isIndented(body) || isIndented(raw)}
	s, ok := findStamp(body)
	if l.stamped = ok && !(s.loose && l.indented); ok && !s.loose {
		body = withoutStamp(body, s)
	}
	l.text = Text{body}
	return l, s
}

func isIndented(text string) bool { return text != "" && (text[0] == ' ' || text[0] == '\t') }

// withoutStamp removes a timestamp that opens the line, unless nothing or a level would go with it.
func withoutStamp(text string, s stamp) string {
	rest := text[s.end:]
	switch {
	case s.start == 0 && !isGlog(text):
	case s.start == 1 && text[0] == '[' && strings.HasPrefix(rest, "]"):
		rest = rest[1:]
	case s.start == 1 && text[0] == '[' && strings.HasPrefix(rest, " "):
		return "[" + strings.TrimLeft(rest, " ")
	default:
		return text
	}
	return cmp.Or(strings.TrimPrefix(strings.TrimLeft(rest, " \t:|"), "- "), text)
}

func splitLines(text string) []string {
	if text == "" {
		return nil
	}
	return strings.Split(strings.TrimSuffix(text, "\n"), "\n")
}

// addRecords adds a source. Each program's stdout and stderr are redacted and joined on their own,
// so that another writer's message cannot interrupt a key or a stack trace.
func (l *Log) addRecords(source Source, records []record, covered period, read Read) {
	byWriter := func(a, b *record) int { return cmp.Or(cmp.Compare(a.program, b.program), cmp.Compare(a.lane, b.lane)) }
	order := make([]*record, len(records))
	for i := range records {
		order[i] = &records[i]
	}
	show.Sort(order, func(a, b *record) int { return cmp.Or(byWriter(a, b), a.at.Compare(b.at)) })
	entries := make([]Entry, 0, len(records))
	for len(order) > 0 {
		n := 1
		for n < len(order) && byWriter(order[0], order[n]) == 0 {
			n++
		}
		entries, order = join(entries, source, linesOf(order[:n], read)), order[n:]
	}
	l.addStream(source, entries, covered, read)
}

func linesOf(records []*record, read Read) []line {
	raw := make([]string, 0, len(records))
	owners := make([]*record, 0, len(records))
	for _, r := range records {
		for text := range strings.SplitSeq(strings.TrimSuffix(r.raw, "\n"), "\n") {
			raw, owners = append(raw, text), append(owners, r)
		}
	}
	lines := make([]line, len(raw))
	for i, text := range redactLines(raw, read.mayLackLabel(records[0].at)) {
		l, r := &lines[i], owners[i]
		*l, _ = newLine(text, raw[i])
		l.id = idOf(raw[i], r.at.UnixNano())
		l.at, l.program, l.priority, l.attached = r.at, r.program, r.priority, i > 0 && r == owners[i-1]
	}
	return lines
}

// addStream adds a source's entries in order of time, and shortens those that are too long.
func (l *Log) addStream(source Source, entries []Entry, covered period, read Read) {
	shortened := 0
	lines := make([]lineID, 0, len(entries))
	for i := range entries {
		lines = append(lines, entries[i].lines...)
		if e := &entries[i]; len(e.Text.redacted) > maxEntry {
			e.Text = e.Text.MessageFirst().Clip(maxEntry)
			shortened++
		}
	}
	l.lacks(Shortened, source, shortened)
	l.streams = append(l.streams, stream{source: source, entries: sortedByTime(entries), read: covered, at: read.At, lines: lines})
}

// sortedByTime sorts indices, because entries are large. Ties keep their order.
func sortedByTime(entries []Entry) []Entry {
	order := make([]int, len(entries))
	for i := range order {
		order[i] = i
	}
	show.Sort(order, func(a, b int) int { return cmp.Or(entries[a].Time.Compare(entries[b].Time), a-b) })
	if slices.IsSorted(order) {
		return entries
	}
	return show.Each(order, func(i int) Entry { return entries[i] })
}

// join appends one entry for each message.
func join(entries []Entry, source Source, lines []line) []Entry {
	entries = slices.Grow(entries, len(lines))
	m := message{ids: make([]lineID, 0, len(lines))}
	for _, l := range lines {
		if strings.TrimSpace(l.text.redacted) == "" {
			continue
		}
		if len(m.lines) > 0 && !m.continuesWith(l) {
			entries, m.lines = append(entries, m.entry(source)), m.lines[:0]
		}
		m.add(l)
	}
	if len(m.lines) > 0 {
		entries = append(entries, m.entry(source))
	}
	return entries
}

// message is the lines of the entry that is being assembled.
type message struct {
	first       line
	lines       []string
	ids         []lineID // of this message's lines and all earlier ones
	last        time.Time
	inTraceback bool
	// plain counts the continuation lines that are not stack frames.
	plain      int
	classifier classifier
}

const tracebackHeader = "Traceback (most recent call last)"

func (m *message) add(l line) {
	if n := len(m.lines); n == 0 {
		m.first, m.inTraceback, m.plain, m.classifier.stamped = l, false, 0, l.stamped
	} else if !isFrame(l.text.redacted, m.lines[n-1]) {
		m.plain++
	}
	m.inTraceback = strings.HasSuffix(l.text.redacted, tracebackHeader+":") || m.inTraceback && (l.indented || isFrame(l.text.redacted, ""))
	m.lines, m.ids, m.last = append(m.lines, l.text.redacted), append(m.ids, l.id), l.at
}

func (m *message) entry(source Source) Entry {
	e := Entry{Source: source, Time: m.first.at, Text: Text{strings.Join(m.lines, "\n")}, Program: m.first.program, Approximate: m.first.undated}
	e.Severity, e.role, e.template = m.classifier.classify(m.lines, m.first.priority)
	e.lines = slices.Clip(m.ids[len(m.ids)-len(m.lines):])
	e.understated = m.classifier.understated
	if e.Program == "systemd" {
		e.role, e.Severity = systemdRole(m.lines[0], e.Severity)
	} else if isInspection(e.Program, m.lines[0], m.first.priority) {
		e.Severity = Debug
	} else if recordsCommand(e.Program, m.lines[0]) {
		e.Severity = commandSeverity(m.first.priority)
	} else if isAgentRequest(e.Program, m.lines[0]) {
		e.Severity = Debug
	} else if isUnansweredPing(e.Program, m.lines[0]) {
		e.Severity, e.MayBeOwn = Debug, true
	}
	return e
}

func (m *message) continuesWith(l line) bool {
	text, previous := l.text.redacted, m.lines[len(m.lines)-1]
	switch {
	case l.attached:
		return true
	case l.at.Sub(m.last) > maxJoinDelay:
		return false
	case recordsCommand(l.program, text): // sudo pads the user's name with spaces
		return false
	case isAside(text), isFrame(text, previous):
		return true
	case l.stamped:
		return false
	case m.inTraceback, hasAnyPrefix(text, chainedCauses), strings.Trim(text, "}]); ") == "":
		return true
	case l.indented:
		// Some programs pad their level to a fixed width.
		word, _, _ := strings.Cut(strings.TrimSpace(text), " ")
		return !isLevelWord(word) && m.plain < maxJoined
	case strings.HasPrefix(text, tracebackHeader):
		return hasAnyPrefix(previous, chainedCauses) || len(m.lines) == 1 && m.isError()
	case len(m.lines) > 1:
		return false
	}
	word, _, _ := strings.Cut(text, ":")
	announced := strings.HasSuffix(previous, ":") || isExceptionName(word) && word != "Error" && !strings.HasPrefix(previous, word)
	return announced && m.isError()
}

func (m *message) isError() bool { return m.classifier.read(m.lines[0]).severity >= Warning }

var chainedCauses = []string{"Caused by", "During handling of the above exception", "The above exception was the direct cause"}

// isAside recognises the lines that PostgreSQL logs after a message.
func isAside(text string) bool {
	label, _, found := strings.Cut(text[:min(len(text), 120)], ":  ")
	if !found {
		return false
	}
	switch label[strings.LastIndexByte(label, ' ')+1:] {
	case "DETAIL", "HINT", "STATEMENT", "CONTEXT", "QUERY", "LOCATION":
		return true
	}
	return false
}

var framePrefixes = []string{`File "`, "Stack trace:", "stack backtrace:", "created by ", "[signal SIG", "--- End of "}

// isFrame recognises the lines of a stack trace in Python, Java, .NET, JavaScript, Ruby, PHP and Go.
func isFrame(text, previous string) bool {
	trimmed := strings.TrimLeft(text, " \t")
	if trimmed == "" {
		return false
	}
	indented := len(trimmed) < len(text)
	word, rest, _ := strings.Cut(trimmed, " ")
	switch word {
	case "at":
		return indented || strings.HasSuffix(rest, ")")
	case "from":
		return strings.Contains(rest, ":in ")
	case "...":
		return strings.HasSuffix(rest, " more") || strings.HasSuffix(rest, " omitted")
	case "goroutine":
		return strings.HasSuffix(rest, "]:")
	}
	switch {
	case hasAnyPrefix(trimmed, framePrefixes):
		return true
	case word[0] == '#' && isNumber(word[1:]):
		return strings.HasPrefix(rest, "/") || strings.HasPrefix(rest, "[") || rest == "{main}"
	case indented:
		return strings.HasPrefix(strings.TrimLeft(previous, " \t"), `File "`) || strings.Contains(word, ".go:") || strings.Trim(trimmed, "^~") == ""
	}
	// In Go, a function follows the header of the goroutine or the file of the frame before.
	return strings.HasSuffix(trimmed, ")") && strings.Contains(word, "(") &&
		(strings.HasPrefix(previous, "goroutine ") || isIndented(previous) && strings.Contains(previous, ".go:"))
}

func hasAnyPrefix(text string, prefixes []string) bool {
	return slices.ContainsFunc(prefixes, func(p string) bool { return strings.HasPrefix(text, p) })
}
