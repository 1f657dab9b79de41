package logtext

import (
	"bytes"
	"cmp"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"
)

// ParseJournal reads journalctl --output=json --reverse (systemd 252). Without --all, a message
// above 4 KiB is null, and counts as Shortened.
func ParseJournal(out []byte, read Read) Log {
	var log Log
	whole := Source{Host: read.Host, Kind: Journal}
	known := names{}
	bySource := map[Source][]record{}
	var oldest time.Time
	count, unreadable, omitted, cut := 0, 0, 0, read.Cut
	for line := range bytes.Lines(out) {
		fields, ok := readJournalFields(line)
		switch {
		case ok:
		case !bytes.HasSuffix(line, []byte("\n")):
			cut = true
			continue
		default:
			// journalctl's own remarks, such as "-- No entries --", are not lost messages.
			if len(bytes.TrimSpace(line)) > 0 && !bytes.HasPrefix(line, []byte("-- ")) {
				unreadable++
			}
			continue
		}
		count++
		if oldest.IsZero() || fields.at.Before(oldest) {
			oldest = fields.at
		}
		if fields.message == nil {
			omitted++
			continue
		}
		source, r := fields.place(whole, known)
		records := bySource[source]
		if len(records) == cap(records) {
			// append grows a long slice by a quarter, which would allocate five times its final size.
			records = slices.Grow(records, len(records))
		}
		bySource[source] = append(records, r)
	}
	for _, records := range bySource {
		slices.Reverse(records)
	}
	adoptOrphans(bySource)
	for _, source := range slices.SortedFunc(maps.Keys(bySource), Source.compare) {
		log.addRecords(source, bySource[source], period{oldest, read.end()}, read)
	}
	log.lacks(Unreadable, whole, unreadable)
	log.lacks(Shortened, whole, omitted)
	if cut {
		log.lacks(OutputCut, whole, 1)
	}
	if count > 0 && (cut || read.Limit > 0 && count+unreadable >= read.Limit) {
		log.lacksBefore(whole, oldest)
	}
	return log
}

type journalFields struct {
	at time.Time
	// message is nil if journalctl left it out.
	message                                  []byte
	priority, identifier, transport          []byte
	writingUnit, concernedUnit, containerTag []byte
}

func readJournalFields(line []byte) (f journalFields, ok bool) {
	ok = eachField(line, func(name, value []byte) {
		switch string(name) {
		case "__REALTIME_TIMESTAMP":
			if micros, err := strconv.ParseInt(string(unquote(value)), 10, 64); err == nil && micros >= 0 && micros/1e6 < maxUnix {
				f.at = time.UnixMicro(micros).UTC()
			}
		case "MESSAGE":
			f.message = journalValue(value)
		case "PRIORITY":
			f.priority = unquote(value)
		case "SYSLOG_IDENTIFIER":
			f.identifier = journalValue(value)
		case "_TRANSPORT":
			f.transport = unquote(value)
		case "_SYSTEMD_UNIT":
			f.writingUnit = unquote(value)
		case "UNIT":
			f.concernedUnit = unquote(value)
		case "CONTAINER_NAME":
			f.containerTag = unquote(value)
		}
	})
	return f, ok && !f.at.IsZero()
}

// journalValue decodes a string, an array of bytes, or a list of those for a repeated field.
func journalValue(value []byte) []byte { return appendJournalValue(nil, value, 0) }

func appendJournalValue(text, value []byte, depth int) []byte {
	if value[0] != '[' || depth > 1 {
		if text == nil {
			return unquote(value)
		}
		return append(text, unquote(value)...)
	}
	for rest := value; len(rest) > 1; {
		var item []byte
		if item, rest = cutValue(rest[1:]); len(item) == 0 {
			break
		}
		if isDigit(item[0]) {
			b, _ := strconv.ParseUint(string(item), 10, 8)
			text = append(text, byte(b))
			continue
		}
		if len(text) > 0 {
			text = append(text, '\n')
		}
		// The copy keeps later appends out of the command's output.
		text = append(text, appendJournalValue(nil, item, depth+1)...)
	}
	return text
}

// place decides which source a message belongs to.
func (f journalFields) place(source Source, known names) (Source, record) {
	r := record{at: f.at, raw: string(f.message), program: known.of(f.identifier), priority: NoPriority}
	if len(f.priority) == 1 && f.priority[0] >= '0' && f.priority[0] <= '7' {
		r.priority = Priority(f.priority[0] - '0')
	}
	switch unit := known.of(f.writingUnit); {
	case len(f.containerTag) > 0:
		// The journald log driver gives everything on stderr the priority of an error.
		source.Kind, source.Name, r.priority = Container, known.of(f.containerTag), NoPriority
	case string(f.transport) == "kernel":
		source.Name = "kernel"
	case len(f.concernedUnit) > 0:
		source.Name = known.of(f.concernedUnit)
	case unit != "" && !strings.HasSuffix(unit, ".scope"):
		source.Name = unit
	default:
		source.Name = cmp.Or(r.program, unit)
	}
	source.Name = cmp.Or(source.Name, "journal")
	return source, r
}

// adoptOrphans gives a unit the messages that carry only its program's name. journald cannot find
// the unit of a process that has already exited, so those are often a program's last words.
func adoptOrphans(bySource map[Source][]record) {
	owners := map[string][]Source{}
	own := func(program string, unit Source) {
		if !slices.Contains(owners[program], unit) && len(owners[program]) < 2 {
			owners[program] = append(owners[program], unit)
		}
	}
	for source, records := range bySource {
		if name, isService := strings.CutSuffix(source.Name, ".service"); isService && source.Kind == Journal {
			own(name, source)
			for _, r := range records {
				own(r.program, source)
			}
		}
	}
	for source, records := range bySource {
		units := owners[source.Name]
		if source.Kind == Journal && len(units) == 1 && !strings.HasSuffix(source.Name, ".service") && source.Name != "systemd" && source.Name != "kernel" {
			bySource[units[0]] = append(bySource[units[0]], records...)
			delete(bySource, source)
		}
	}
}
