package logtext

import "time"

// maxWriteDelay is how long after its last timestamp a file is plausibly written.
const maxWriteDelay = 5 * time.Minute

// fileClock completes the timestamps of a file with a year and a zone.
type fileClock struct {
	modified time.Time
	// zone may be nil.
	zone *time.Location
	// cut means that the file's last lines are missing, so modified says nothing about the zone.
	cut bool
}

// resolve returns the time of each stamp, or zero where there is none or it is implausible.
func (c fileClock) resolve(stamps []stamp) []time.Time {
	const day = 24 * 60 * 60
	latest := c.modified.Unix() + day
	var lastLocal stamp
	for i := range stamps {
		s := &stamps[i]
		if !s.found {
			continue
		}
		s.complete(c.modified.UTC().Year(), latest)
		if s.found = s.wall <= latest; s.found && !s.zoned && (!s.loose || lastLocal.loose || !lastLocal.found) {
			lastLocal = *s
		}
	}
	zone := c.zoneOf(lastLocal.wall)
	times := make([]time.Time, len(stamps))
	var previous time.Time
	for i, s := range stamps {
		if !s.found {
			continue
		}
		at := time.Unix(s.wall, int64(s.nanos)).UTC()
		if !s.zoned {
			at = inZone(at, zone)
		}
		if s.loose && (at.Before(previous.Add(-time.Minute)) || at.After(c.modified.Add(maxWriteDelay))) {
			continue
		}
		times[i], previous = at, at
	}
	return times
}

// complete chooses the year, and the order of day and month, that give the latest possible time.
func (s *stamp) complete(year int, latest int64) {
	at := time.Unix(s.wall, 0).UTC()
	if s.noYear {
		for y := year + 1; y >= year-1; y-- {
			if s.wall = at.AddDate(y-2000, 0, 0).Unix(); s.wall <= latest {
				break
			}
		}
	}
	if s.ambiguous && at.Day() <= 12 {
		swapped := time.Date(at.Year(), time.Month(at.Day()), int(at.Month()), at.Hour(), at.Minute(), at.Second(), 0, time.UTC).Unix()
		if swapped <= latest && (swapped > s.wall || s.wall > latest) {
			s.wall = swapped
		}
	}
}

// zoneOf chooses the zone in which the last local timestamp agrees with the modification time.
// Programs often log in UTC, or in a zone of their own, whatever the host's zone is.
func (c fileClock) zoneOf(lastWall int64) *time.Location {
	const step, hour, slack = 15 * 60, 60 * 60, 60
	ahead := lastWall - c.modified.Unix()
	roundUp := func(unit int64) int64 { return (ahead - slack + 24*hour + unit - 1) / unit * unit }
	offset := roundUp(step) - 24*hour
	fits := !c.cut && offset >= -12*hour && offset <= 14*hour && offset-ahead <= int64(maxWriteDelay/time.Second)
	switch {
	case fits && offset == 0:
		return time.UTC
	case c.zone != nil && !inZone(time.Unix(lastWall, 0).UTC(), c.zone).After(c.modified.Add(maxWriteDelay)):
		return c.zone
	case fits:
		return time.FixedZone("", int(offset))
	case ahead > slack:
		return time.FixedZone("", int(roundUp(hour)-24*hour))
	}
	return time.UTC
}

// inZone reads the date and time of wall as local time.
func inZone(wall time.Time, zone *time.Location) time.Time {
	year, month, day := wall.Date()
	hour, minute, second := wall.Clock()
	return time.Date(year, month, day, hour, minute, second, wall.Nanosecond(), zone).UTC()
}
