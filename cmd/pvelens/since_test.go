package main

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/spf13/cobra"

	"pvelens/fixtures/testdata/testbed"
)

func TestEveryTimeRangeTakesSince(t *testing.T) {
	rangeFlags := []string{"since", "until", "before", "hours", "minutes", "days", "from", "period", "window"}
	tested := 0
	for _, c := range listedCommands(new(app).root()) {
		hasRange := slices.ContainsFunc(rangeFlags, func(name string) bool { return c.Flags().Lookup(name) != nil })
		if !hasRange || c.Name() == "accept" { // whose --until is an expiry date
			continue
		}
		tested++
		line := commandPath(c) + requiredSubject(c) + " --since "
		for _, since := range testbed.QuickRows(5, []string{"90m", "1d", "yesterday", "03:12", "2026-11-29T01:00:00Z"}) {
			if code, _, errs := onDemo(t, line+since); code == exitUsage {
				t.Errorf("%s%s: %s", line, since, errs)
			}
		}
		if code, _, errs := onDemo(t, line+"soon"); code != exitUsage || !strings.Contains(errs, `--since: "soon" is not a time`) {
			t.Errorf("%ssoon: exit status %d: %s", line, code, errs)
		}
	}
	if tested < 9 {
		t.Errorf("only %d commands have a time range", tested)
	}
}

// requiredSubject is a guest of the demo, for a command whose usage has a required argument.
func requiredSubject(c *cobra.Command) string {
	if usage := strings.Fields(c.Use); len(usage) > 1 && !strings.HasPrefix(usage[1], "[") {
		return " paperless"
	}
	return ""
}

func TestSinceSelectsTheSameRowsAsReleasedFlags(t *testing.T) {
	_, unfiltered, _ := onDemo(t, "tasks")
	for current, released := range map[string]string{
		"tasks --since 17h":     "tasks --hours 17",
		"changes --until 03:12": "changes --before 03:12",
	} {
		_, got, errs := onDemo(t, current)
		if _, want, _ := onDemo(t, released); got != want || got == "" || got == unfiltered {
			t.Errorf("%s: %s%s\nwant:\n%s", current, errs, got, want)
		}
	}
	for line, want := range map[string]string{"tasks --since 1d --hours 3": "not both", "tasks --since 2099-01-01": "in the future"} {
		if code, _, errs := onDemo(t, line); code != exitUsage || !strings.Contains(errs, want) {
			t.Errorf("%s: exit status %d: %s", line, code, errs)
		}
	}
}

func TestListBackupsShowsOlderArchivesOnlyOnRequest(t *testing.T) {
	older := time.Date(2026, 11, 27, 1, 30, 0, 0, time.UTC).Local().Format("2006-01-02 15:04") // a backup of CT 101
	for line, want := range map[string]bool{
		"list-backups": false, "list-backups pihole": true, "list-backups --limit 9": true,
		"list-backups --since 3d": true, "list-backups pihole --since 2d": false,
	} {
		_, out, _ := onDemo(t, line)
		if lines := strings.Count(out, "\n"); strings.Contains(out, older) != want || lines > 200 {
			t.Errorf("%s: %d lines; want the older archive: %v", line, lines, want)
		}
	}
}
