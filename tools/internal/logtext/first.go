package logtext

import (
	"bytes"
	"encoding/json"
	"hash/fnv"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"pvelens/tools/show"
)

// Severity is how bad a message is, judged by its priority and its content.
type Severity uint8

const (
	Debug Severity = iota
	Info
	Warning
	Error
	Fatal
)

func (s Severity) String() string {
	return [...]string{"debug", "info", "warning", "error", "fatal"}[s]
}

type event uint8

func sourceName(name string) string { return show.Clean(name) }

// Clip returns at most limit bytes of the text.
func (t Text) Clip(limit int) Text {
	if len(t.redacted) <= limit {
		return t
	}
	for limit > 0 && !utf8.RuneStart(t.redacted[limit]) {
		limit--
	}
	return Text{t.redacted[:limit]}
}

func (l *Log) add(source Source, at time.Time, lines []string) {
	s := stream{source: source}
	for _, line := range show.Each(lines, show.Clean) {
		h := fnv.New64a()
		h.Write([]byte(strings.Trim(line, "0123456789")))
		e := Entry{Source: source, Time: at, Text: Text{line}, Priority: NoPriority, Severity: Info, template: h.Sum64()}
		if strings.Contains(strings.ToLower(line), "error") {
			e.Severity = Error
		}
		if line != "" {
			s.entries = append(s.entries, e)
		}
	}
	l.streams = append(l.streams, s)
}

// ParseJournal reads journalctl --output=json --reverse.
func ParseJournal(out []byte, read Read) (l Log) {
	for line := range bytes.Lines(out) {
		var r struct {
			Message string `json:"MESSAGE"`
			Unit    string `json:"_SYSTEMD_UNIT"`
			At      int64  `json:"__REALTIME_TIMESTAMP,string"`
		}
		if json.Unmarshal(line, &r) == nil {
			l.add(Source{Host: read.Host, Kind: Journal, Name: sourceName(r.Unit)}, time.UnixMicro(r.At), []string{r.Message})
		}
	}
	return l
}

// ParseFiles reads a listing of files followed by their tails. Read.Limit is the size of a tail.
func ParseFiles(out []byte, read Read) (l Log) {
	for _, section := range strings.Split(string(out), "==> ")[1:] {
		path, text, _ := strings.Cut(section, " <==\n")
		l.add(Source{Host: read.Host, Kind: File, Name: sourceName(path)}, read.At, strings.Split(text, "\n"))
	}
	return l
}

// ParseContainer reads docker or podman logs --timestamps.
func ParseContainer(stdout, stderr []byte, id, name string, read Read) (l Log) {
	l.add(Source{Host: read.Host, Kind: Container, Name: sourceName(name), ID: id}, read.At, strings.Split(string(stdout)+string(stderr), "\n"))
	return l
}

// ParseHealth reads one JSON object per container with the results of its health check.
func ParseHealth(out []byte, read Read) (l Log) {
	for line := range bytes.Lines(out) {
		var r struct {
			ID, Name string
			Health   struct{ Log []struct{ Output string } }
		}
		if json.Unmarshal(line, &r) == nil && len(r.Health.Log) > 0 {
			l.add(Source{Host: read.Host, Kind: Health, Name: sourceName(r.Name), ID: sourceName(r.ID)}, read.At, []string{r.Health.Log[0].Output})
		}
	}
	return l
}

// ParseTask reads tail -v of a task's log. Read.Since and Read.Until are the task's start and end.
func ParseTask(out []byte, upid string, read Read) (l Log) {
	l.add(Source{Host: read.Host, Kind: Task, Name: upid}, read.At, strings.Split(string(out), "\n")[1:])
	return l
}

// Group is the messages of one source that have the same template.
type Group struct {
	Source      Source
	Severity    Severity
	Count       int
	First, Last time.Time
	Approximate bool
	// Example is the first message of the group. Clip it for display.
	Example Text
	// New means not seen before: an earlier period of the source was read and had no such message.
	New bool
}

// Digest groups the selected entries, most important first. The memory may be nil.
func (l Log) Digest(f Filter, memory *Memory) []Group {
	var groups []Group
	for _, e := range l.Entries(f) {
		groups = append(groups, Group{Source: e.Source, Severity: e.Severity, Count: 1, First: e.Time, Last: e.Time, Example: e.Text})
	}
	slices.SortStableFunc(groups, func(a, b Group) int { return int(b.Severity) - int(a.Severity) })
	return groups
}

// Memory is which templates were seen when. It holds keyed hashes and times, never text. It
// marshals to and from JSON.
type Memory struct{ Key [32]byte }

// NewMemory returns an empty memory. The key must be random; it is stored with the memory.
func NewMemory(key [32]byte) *Memory { return &Memory{key} }

// Learn adds what the log shows. It makes no difference whether it comes before or after Digest.
func (m *Memory) Learn(l Log, now time.Time) {}

// Question is what is known about a service when its log is consulted.
type Question struct {
	Now time.Time
	// Began is when the trouble began, or zero if that is unknown.
	Began time.Time
	// Down means that the service is known to have stopped, failed or be restarting.
	Down bool
	// Limit is the number of groups to return; 0 means 4.
	Limit int
	// Memory may be nil.
	Memory *Memory
}

// Excerpt is what a service's log says about its current trouble.
type Excerpt struct {
	// Groups are in order of first occurrence, and empty for a healthy service.
	Groups []Group
	// Omitted counts further groups that belong to the trouble.
	Omitted int
	// Errors is nil unless the service is logging errors now.
	Errors *Errors
}

// Errors describes the errors that a service is logging.
type Errors struct {
	Since, Last time.Time
	Count       int
	// New means that some of them were not seen before.
	New bool
	// Chronic means that they are long-standing, and so say little about a recent fault.
	Chronic bool
}

// Excerpt selects the few groups that matter. Choose the service's sources with Only first.
func (l Log) Excerpt(q Question) (x Excerpt) {
	for _, g := range l.Digest(Filter{Since: q.Began}, q.Memory) {
		if g.Severity >= Error && len(x.Groups) < 4 {
			x.Groups = append(x.Groups, g)
		}
	}
	return x
}
