package resident

import (
	"maps"
	"slices"
	"time"

	"pvelens/tools/internal/collect/sitecheck"
)

// A site may cause freeScans scans at once, which cover the alerts up to the one that says that it flaps.
// It then waits a minute for the next one, and twice as long each time, until it has been steady.
const (
	freeScans   = 5
	longestWait = 15 * time.Minute
	steadyAfter = time.Hour
)

// changedSites follows the sites that differ from the last scan.
type changedSites struct {
	changes map[string]change
	streaks map[string]streak
}

type change struct {
	kind sitecheck.Change
	// first and last are when the rounds began that have seen it.
	first, last time.Time
}

func (c change) isConfirmed() bool {
	return c.kind == sitecheck.Recovers || c.kind == sitecheck.Retired || c.last.Sub(c.first) >= Grace
}

// A streak counts the recent scans that one site has caused.
type streak struct {
	scans int
	last  time.Time
}

func (s streak) wait() time.Duration {
	const mostDoublings = 8
	if s.scans < freeScans {
		return 0
	}
	return min(time.Minute<<min(s.scans-freeScans, mostDoublings), longestWait)
}

func (c *changedSites) forget() { c.changes = nil }

// note takes the result of a round.
func (c *changedSites) note(kinds map[string]sitecheck.Change, at time.Time) {
	changes := map[string]change{}
	for url, kind := range kinds {
		changes[url] = change{kind, at, at}
		if before := c.changes[url]; before.kind == kind {
			changes[url] = change{kind, before.first, at}
		}
	}
	c.changes = changes
	maps.DeleteFunc(c.streaks, func(_ string, s streak) bool { return at.Sub(s.last) > steadyAfter })
}

// nextConfirmation returns when the first failure that is not confirmed yet can be.
func (c *changedSites) nextConfirmation(now time.Time) (at time.Time, ok bool) {
	at = now.Add(Grace)
	for _, one := range c.changes {
		if !one.isConfirmed() {
			at, ok = earlier(at, one.first.Add(Grace)), true
		}
	}
	return at, ok
}

// takeTurns reports whether any site may cause a scan now, and counts it for those that may.
func (c *changedSites) takeTurns(now time.Time) (isDue bool) {
	for url, one := range c.changes {
		isDue = one.isConfirmed() && c.takeTurn(url, now) || isDue
	}
	return isDue
}

// earlyGlances is the key of their streak, which limits them as a site's does its scans.
const earlyGlances = ""

func (c *changedSites) takeTurn(key string, now time.Time) bool {
	s := c.streaks[key]
	if now.Sub(s.last) < s.wait() {
		return false
	}
	if c.streaks == nil {
		c.streaks = map[string]streak{}
	}
	c.streaks[key] = streak{s.scans + 1, now}
	return true
}

// hasReturned reports whether a round lacks a failure of the one before that was too short for a scan.
func (c *changedSites) hasReturned(kinds map[string]sitecheck.Change) bool {
	for url, one := range c.changes {
		if !one.isConfirmed() && kinds[url] == sitecheck.Unchanged {
			return true
		}
	}
	return false
}

func (c *changedSites) confirmed() (urls []string) {
	for _, url := range slices.Sorted(maps.Keys(c.changes)) {
		if one := c.changes[url]; one.kind == sitecheck.Fails && one.isConfirmed() {
			urls = append(urls, url)
		}
	}
	return urls
}
