package toolkit

import (
	"strings"
	"time"

	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/userinput"
)

// ParseSince reads the start of a period that ends now. Empty text gives the zero time.
func ParseSince(s *session.Session, text string) (time.Time, error) {
	if text == "" {
		return time.Time{}, nil
	}
	name := ArgumentName(s.Env, "since")
	since, err := show.Moment(text, s.Judged)
	if err != nil {
		return time.Time{}, session.Errorf(show.InvalidArgument, "%s: %v", name, err)
	}
	if since.After(s.Judged) {
		return time.Time{}, session.Errorf(show.InvalidArgument, "%s (%s) is in the future", name, show.At(since.Unix()))
	}
	return since, nil
}

// PeriodStart returns the start of a period that ends at end, which until has given. A duration in since is the
// period's length, unless until is a shorter duration: then both count back from now.
func PeriodStart(since, until string, end, now time.Time) (time.Time, error) {
	length, err := userinput.Duration(since)
	if err != nil && since != "" {
		return userinput.PeriodStart(since, end, now)
	}
	if ago, err := userinput.Duration(strings.TrimSuffix(until, " ago")); err == nil && ago < length {
		return show.Moment(since, now)
	}
	return show.Moment(since, end)
}

// MomentText formats a time as results do.
func MomentText(t time.Time) string { return show.At(t.Unix()) }
