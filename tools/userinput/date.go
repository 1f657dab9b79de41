package userinput

import (
	"fmt"
	"regexp"
	"strings"
	"time"
)

var (
	// yearLastDate is written day first in some countries and month first in others.
	yearLastDate = regexp.MustCompile(`^\d\d?[/-]\d\d?[/-]\d{4}$`)
	// dottedDate is day first, with an optional year: 28.11.2026, 28. 11. 26 or 28.11.
	dottedDate = regexp.MustCompile(`(^| )(\d\d?)\. ?(\d\d?)\. ?(\d*)$`)
	ordinalDay = regexp.MustCompile(`(\d)(?:st|nd|rd|th|\.)( |$)`)
)

// parseDate returns the start of the day that lower-case text names.
func parseDate(text string, now time.Time, dir direction) (time.Time, error) {
	location := now.Location()
	today := time.Date(now.Year(), now.Month(), now.Day(), 0, 0, 0, 0, location)
	switch text {
	case "today", "midnight", "this morning":
		return today, nil
	case "yesterday":
		return today.AddDate(0, 0, -1), nil
	case "tomorrow":
		return today.AddDate(0, 0, 1), nil
	case "this week":
		return nearestWeekday(today.AddDate(0, 0, 1), time.Monday, backward), nil
	case "this month":
		return today.AddDate(0, 0, 1-today.Day()), nil
	}
	text = normalise(strings.ReplaceAll(text, ",", " "))
	if dottedDate.MatchString(text) {
		text = dottedDate.ReplaceAllString(text, "$1$2.$3.$4")
	} else {
		text = ordinalDay.ReplaceAllString(text, "$1$2")
	}
	first, rest, _ := strings.Cut(text, " ")
	if weekday, ok := parseWeekday(first); ok {
		if rest == "" {
			return nearestWeekday(today, weekday, dir), nil
		}
		text = rest
	}
	if yearLastDate.MatchString(text) {
		return parseYearLast(text, location)
	}
	if date, ok := parseLayouts(text, location, "2006-1-2", "2006/1/2", "2006.1.2", "20060102", "2.1.2006", "2.1.06",
		"2 Jan 2006", "2 January 2006", "2-Jan-2006", "Jan 2 2006", "January 2 2006"); ok {
		return date, nil
	}
	if date, ok := parseLayouts(text, time.UTC, "2 Jan", "2 January", "Jan 2", "January 2", "2.1."); ok {
		return nearestDate(today, date.Month(), date.Day(), dir), nil
	}
	return time.Time{}, errNoTime
}

// parseYearLast accepts a date such as 31/01/2027 if it has only one valid reading.
func parseYearLast(text string, location *time.Location) (time.Time, error) {
	dayFirst, dayFirstValid := parseLayouts(text, location, "2/1/2006", "2-1-2006")
	monthFirst, monthFirstValid := parseLayouts(text, location, "1/2/2006", "1-2-2006")
	switch {
	case dayFirstValid && monthFirstValid && !dayFirst.Equal(monthFirst):
		const reading = "2006-01-02 for 2 January"
		return time.Time{}, fmt.Errorf("%s is ambiguous; write %s or %s", quote(text), dayFirst.Format(reading), monthFirst.Format(reading))
	case dayFirstValid:
		return dayFirst, nil
	case monthFirstValid:
		return monthFirst, nil
	}
	return time.Time{}, errNoTime
}

func parseWeekday(text string) (time.Weekday, bool) {
	for weekday := time.Sunday; weekday <= time.Saturday; weekday++ {
		if len(text) >= 3 && strings.HasPrefix(strings.ToLower(weekday.String()), text) {
			return weekday, true
		}
	}
	return 0, false
}

// nearestWeekday returns the closest such day in a direction, excluding today.
func nearestWeekday(today time.Time, weekday time.Weekday, dir direction) time.Time {
	date := today.AddDate(0, 0, int(dir))
	for date.Weekday() != weekday {
		date = date.AddDate(0, 0, int(dir))
	}
	return date
}

// nearestDate returns the closest such date in a direction, including today.
func nearestDate(today time.Time, month time.Month, dayOfMonth int, dir direction) time.Time {
	for year := today.Year(); ; year += int(dir) {
		date := time.Date(year, month, dayOfMonth, 0, 0, 0, 0, today.Location())
		exists := date.Month() == month // false for 29 February in a common year
		if exists && date.Compare(today) != -int(dir) {
			return date
		}
	}
}
