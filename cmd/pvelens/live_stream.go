package main

import (
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"

	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/toolkit"
)

// A liveStream prints each answer that differs from the one before, where nothing can be redrawn.
type liveStream struct {
	*app
	previous string    // the last answer as JSON, or "" after a failure
	trouble  show.Code // of the last read
}

// A failureLine takes the place of an answer in a stream of JSON.
type failureLine struct {
	Error         errorJSON `json:"error"`
	LastAnswerAge *int64    `json:"last_answer_age_s,omitempty"`
}

func (s *liveStream) close() {}

func (s *liveStream) update(state watchState) error {
	if state.failure != nil {
		return s.reportFailure(state)
	}
	results := show.Only(state.last.parts, func(p readingPart) bool { return p.result != nil })
	var notices strings.Builder
	text, err := state.last.print(s.width(), &notices)
	if err != nil {
		return err
	}
	current := text
	if !s.printsJSON() && len(results) > 0 && results[0].records == nil {
		encoded, err := toolkit.Encode(results[0].result)
		if err != nil {
			return err
		}
		current = string(encoded)
	}
	isSame := s.previous != "" && sameAnswer(s.previous, current)
	if s.previous, s.trouble = current, ""; isSame {
		return nil
	}
	fmt.Fprint(s.err, notices.String())
	_, err = io.WriteString(s.out, text)
	return err
}

func (s *liveStream) printsJSON() bool { return s.json && s.format != formatCSV }

// reportFailure prints an error once, however many reads it affects.
func (s *liveStream) reportFailure(state watchState) error {
	e := session.AsError(state.failure)
	isKnown := s.trouble == e.Code
	s.previous, s.trouble = "", e.Code
	switch {
	case isKnown:
		return nil
	case s.printsJSON():
		return s.printJSON(failureLine{errorFields(e), new(int64(time.Since(state.last.at) / time.Second))})
	}
	_, err := fmt.Fprintln(s.err, state.describeFailure())
	return err
}

// sameAnswer reports whether two answers in JSON differ only by the passing of time. Other texts must be equal.
func sameAnswer(earlier, later string) bool {
	var a, b any
	if json.Unmarshal([]byte(earlier), &a) != nil || json.Unmarshal([]byte(later), &b) != nil {
		return earlier == later
	}
	return sameValue("", a, b)
}

// clockFields differ in every answer. So do ages and other durations, whose names end in _s.
var clockFields = []string{"collected_at", "judged_at", "measured_at", "from_at", "to_at", "since", "until", "sources", "ms"}

// spokenAge matches an age within a text, such as Docker's "Up About a minute".
var spokenAge = regexp.MustCompile(`\b(\d+|About an?|Less than a) (second|minute|hour|day|week|month|year)s?\b`)

func sameValue(field string, earlier, later any) bool {
	isDuration := strings.HasSuffix(field, "_ms") || strings.HasSuffix(field, "_s") && !strings.HasSuffix(field, "_per_s")
	if before, isNumber := earlier.(float64); isNumber && field == "uptime_s" {
		now, _ := later.(float64)
		return now >= before // or else it has restarted
	}
	if isDuration || slices.Contains(clockFields, field) {
		return true
	}
	switch before := earlier.(type) {
	case map[string]any:
		now, _ := later.(map[string]any)
		names := slices.AppendSeq(slices.Collect(maps.Keys(before)), maps.Keys(now))
		return !slices.ContainsFunc(names, func(name string) bool { return !sameValue(name, before[name], now[name]) })
	case string:
		now, isText := later.(string)
		return isText && sameText(before, now)
	case []any:
		now, _ := later.([]any)
		return slices.EqualFunc(before, now, func(a, b any) bool { return sameValue(field, a, b) })
	}
	return earlier == later
}

func sameText(earlier, later string) bool {
	before, beforeErr := time.Parse(time.RFC3339, earlier)
	now, nowErr := time.Parse(time.RFC3339, later)
	if beforeErr == nil && nowErr == nil {
		return now.Sub(before).Abs() <= time.Second // a time that is derived from an uptime is rounded either way
	}
	return spokenAge.ReplaceAllString(earlier, "") == spokenAge.ReplaceAllString(later, "")
}
