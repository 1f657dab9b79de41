package show

import (
	"regexp"
	"strings"
	"time"
)

// A Colour is one of the terminal's own sixteen, as SGR codes say it.
type Colour string

// The colours. They never speak alone: a word beside them says the same.
const (
	Bold   Colour = "1"
	Dim    Colour = "2"
	Red    Colour = "31"
	Green  Colour = "32"
	Yellow Colour = "33"
	Cyan   Colour = "36" // can be copied as it stands
)

// Paint colours text where the terminal shows colours.
func (t Terminal) Paint(c Colour, s string) string {
	if !t.Colour || c == "" || s == "" {
		return s
	}
	return "\x1b[" + string(c) + "m" + s + "\x1b[0m"
}

// tone is the colour of a cell that says by one word how bad something is. What is
// well has none.
func tone(cell string) Colour {
	switch exitCode.ReplaceAllString(cell, "") {
	case "critical", "failed", "offline", "down", "unhealthy", "restarting":
		return Red
	case "warning", "stale", "warnings", "unknown", "incomplete":
		return Yellow
	case "-":
		return Dim
	}
	if problemCount.MatchString(cell) {
		return Yellow
	}
	return ""
}

var (
	exitCode     = regexp.MustCompile(` \(\d+\)$`)
	problemCount = regexp.MustCompile(`(^|, )[1-9]\d* problems?$`)
)

// markedTone is the colour of a cell that a table may have marked. A word that is red elsewhere stays red.
func markedTone(cell string, mark Colour) Colour {
	if mark == "" {
		return tone(cell)
	}
	if word, _, _ := strings.Cut(cell, " "); tone(word) == Red {
		return Red
	}
	return mark
}

// utc includes a separator before the time, so that a time inside a name, such as a PBS
// volume ID, does not parse and stays unchanged.
var utc = regexp.MustCompile(`[/@-]?\b\d{4}-\d\d-\d\dT\d\d:\d\d:\d\dZ`)

// Local tells the times within a text as the clock on the reader's wall does.
func (t Terminal) Local(s string) string {
	if t.Zone == nil {
		return s
	}
	return utc.ReplaceAllStringFunc(s, func(at string) string {
		when, err := time.Parse(time.RFC3339, at)
		if err != nil {
			return at
		}
		return when.In(t.Zone).Format("2006-01-02 15:04")
	})
}

var localMoment = regexp.MustCompile(`\b\d{4}-\d\d-\d\d \d\d:\d\d\b`)

// LocalOn is [Terminal.Local] without the date of the times that are on the same day as now.
func (t Terminal) LocalOn(now time.Time, s string) string {
	today, _, _ := strings.Cut(t.Local(At(now.Unix())), " ")
	return localMoment.ReplaceAllStringFunc(t.Local(s), func(moment string) string { return strings.TrimPrefix(moment, today+" ") })
}
