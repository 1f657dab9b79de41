package logtext

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	"pvelens/tools/show"
)

// ParseContainer reads docker or podman logs --timestamps. The name may be empty.
func ParseContainer(stdout, stderr []byte, id, name string, read Read) Log {
	var log Log
	source := containerSource(Container, id, name, read)
	var records []record
	covered := period{to: read.end()}
	unreadable, cut := 0, read.Cut
	for lane, out := range [][]byte{stdout, stderr} {
		var last time.Time
		complete := true
		for line := range strings.Lines(string(out)) {
			line, ended := strings.CutSuffix(line, "\n")
			word, text, _ := strings.Cut(line, " ")
			at, ok := parseRFC3339(word)
			switch {
			case !ended && (read.Cut || !ok):
				// Half a secret may not be recognised, so half a line is dropped.
				complete, cut = false, true
			case ok:
				records = append(records, record{at: at, raw: text, priority: noPriority, lane: uint8(lane)})
				last = at
				if covered.from.IsZero() || at.Before(covered.from) {
					covered.from = at
				}
			case strings.TrimSpace(line) != "":
				unreadable++
			}
		}
		if (!complete || read.Cut && len(out) > 0) && last.Before(covered.to) {
			covered.to = last
		}
	}
	read.isTail = read.Limit > 0 && len(records) >= read.Limit
	log.addRecords(source, records, covered, read)
	log.lacks(Unreadable, source, unreadable)
	log.lacksEnd(source, cut)
	if read.isTail {
		log.lacksBefore(source, covered.from)
	}
	return log
}

func parseRFC3339(text string) (time.Time, bool) {
	at, err := time.Parse(time.RFC3339Nano, text)
	return at.UTC(), err == nil && at.Unix() > 0 && at.Unix() < maxUnix
}

func containerSource(kind Kind, id, name string, read Read) Source {
	if len(id) > 64 || !isHex(id) {
		id = sourceName(id)
	}
	return Source{Host: read.Host, Kind: kind, ID: id, Name: cmp.Or(sourceName(strings.TrimPrefix(name, "/")), id, "container")}
}

// jsonFileID returns the container's ID if the path is that of Docker's json-file driver.
func jsonFileID(path string) (id string, ok bool) {
	dir, _, found := strings.Cut(path, "-json.log")
	id = dir[strings.LastIndexByte(dir, '/')+1:]
	return id, found && len(id) >= 12 && isHex(id) && strings.HasSuffix(dir, "/"+id+"/"+id)
}

// jsonFileRecords reads Docker's json-file format, which splits a line into parts of 16 KiB.
func jsonFileRecords(body []byte, cut bool) (records []record, unreadable int) {
	var parts [2][]byte
	var began [2]time.Time
	flush := func(lane uint8) {
		records = append(records, record{at: began[lane], raw: string(parts[lane]), priority: noPriority, lane: lane})
		parts[lane] = parts[lane][:0]
	}
	for line := range bytes.Lines(body) {
		var text, stamp []byte
		var lane uint8
		complete := eachField(line, func(name, value []byte) {
			switch string(name) {
			case "log":
				text = unquote(value)
			case "time":
				stamp = unquote(value)
			case "stream":
				if string(value) == `"stderr"` {
					lane = 1
				}
			}
		})
		at, ok := parseRFC3339(string(stamp))
		if !complete || !ok {
			unreadable++
			continue
		}
		if len(parts[lane]) == 0 {
			began[lane] = at
		}
		parts[lane] = append(parts[lane], text...)
		if bytes.HasSuffix(text, []byte("\n")) {
			flush(lane)
		}
	}
	for lane := range uint8(len(parts)) {
		if len(parts[lane]) > 0 && !cut {
			flush(lane)
		}
	}
	return records, unreadable
}

// ParseHealth reads one JSON object per container, with its ID, its name and the last results of
// its health check (Docker and Podman). A container without a health check is not a source.
func ParseHealth(out []byte, read Read) Log {
	var log Log
	whole := Source{Host: read.Host, Kind: Health}
	unreadable, cut := 0, read.Cut
	for line := range bytes.Lines(out) {
		var container struct {
			ID, Name string
			Health   healthState
		}
		if err := json.Unmarshal(line, &container); err != nil {
			if !bytes.HasSuffix(line, []byte("\n")) {
				cut = true
			} else if len(bytes.TrimSpace(line)) > 0 {
				unreadable++
			}
			continue
		}
		if len(container.Health.Log) > 0 {
			log.addHealth(containerSource(Health, container.ID, container.Name, read), container.Health, read)
		}
	}
	log.lacks(Unreadable, whole, unreadable)
	log.lacksEnd(whole, cut)
	return log
}

type healthState struct {
	FailingStreak int
	Log           []healthResult
}

type healthResult struct {
	Start, Output string
	ExitCode      int
}

// addHealth makes one entry of each result. Its exit code decides the severity.
func (l *Log) addHealth(source Source, health healthState, read Read) {
	var entries []Entry
	var c classifier
	for _, result := range health.Log {
		e := Entry{Source: source, Time: read.At, Approximate: true, Severity: Info, role: probe}
		// Older versions of Podman separate the parts of the time with spaces.
		if s, ok := findStamp(result.Start); ok && s.zoned {
			e.Time, e.Approximate = time.Unix(s.wall, int64(s.nanos)).UTC(), false
		}
		verdict := "health check passed"
		if result.ExitCode != 0 {
			e.Severity, verdict = Error, fmt.Sprintf("health check failed with exit code %d", result.ExitCode)
		}
		lines := []string{verdict}
		for _, line := range redactLines(splitLines(result.Output), false) {
			if text := strings.TrimSpace(line.redacted); text != "" && !isProgressMeter(text) {
				lines = append(lines, text)
			}
		}
		_, _, e.template = c.classify(lines, noPriority)
		e.Text = Text{strings.Replace(strings.Join(lines, "\n"), "\n", ": ", 1)}
		e.lines = []lineID{idOf(result.Start, show.Either(e.Approximate, 0, e.Time.UnixNano()))}
		entries = append(entries, e)
	}
	failingBy := startOfLostStreak(entries, health.FailingStreak)
	for i := range entries {
		entries[i].failingBy = failingBy
	}
	l.addStream(source, entries, period{entries[0].Time, read.At}, read)
}

// startOfLostStreak estimates by when a health check had begun to fail, if the runtime has dropped its first failures.
// Otherwise it returns the zero time. The streak does not count the failures of a container's start period.
func startOfLostStreak(kept []Entry, streak int) time.Time {
	const mostKept, longestStreak = 5, 100_000
	hasPassed := slices.ContainsFunc(kept, func(e Entry) bool { return e.Severity < Error })
	if hasPassed || streak == len(kept) || streak < len(kept) && len(kept) < mostKept {
		return time.Time{}
	}
	var intervals []time.Duration
	for i := 1; i < len(kept); i++ {
		intervals = append(intervals, min(kept[i].Time.Sub(kept[i-1].Time).Abs(), NewFor))
	}
	if len(intervals) == 0 || streak < len(kept) {
		return kept[0].Time
	}
	dropped := min(streak, longestStreak) - len(kept)
	return kept[0].Time.Add(-time.Duration(dropped) * slices.Min(intervals))
}

// isProgressMeter recognises the table that curl prints without --silent.
func isProgressMeter(line string) bool {
	return strings.HasPrefix(line, "% Total") || strings.HasPrefix(line, "Dload") ||
		strings.Contains(line, "--:--:--") && strings.Trim(line, "0123456789 :-.kMG") == ""
}
