package history

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"maps"
	"math"
	"slices"
	"time"
)

// A difference is one thing that changed from one scan to the next.
type difference struct {
	kind changeKind
	what string
}

type changeKind int

const (
	settingChange changeKind = iota
	stateChange              // of a finding, or of whether something runs
	timeChange               // of when something last happened, such as a container's start
)

// quota is how often in a slot the same thing can change and be worth two scans each time.
// A crash loop changes states and times at every scan.
var quota = [...]int{settingChange: math.MaxInt, stateChange: 6, timeChange: 1}

func hourOf(e Entry) time.Time { return e.At.UTC().Truncate(time.Hour) }

// slotsAt assigns recent scans to their hour, and older ones to their day.
func slotsAt(now time.Time) func(Entry) time.Time {
	return func(e Entry) time.Time {
		if now.Sub(e.At) > Hourly {
			return hourOf(e).Truncate(24 * time.Hour)
		}
		return hourOf(e)
	}
}

// needed marks the first scan, the last one of each slot, and those on both sides of every
// change within its quota. changes[i] leads up to all[i].
func needed(all []Entry, changes [][]difference, slotOf func(Entry) time.Time) []bool {
	type counter struct {
		slot time.Time
		difference
	}
	keep, counts, last := make([]bool, len(all)), map[counter]int{}, map[time.Time]int{}
	for i, e := range all {
		slot := slotOf(e)
		last[slot] = i
		if i == 0 {
			keep[i] = true
			continue
		}
		for _, d := range changes[i] {
			c := counter{slot, d}
			if counts[c]++; counts[c] <= quota[d.kind] {
				keep[i-1], keep[i] = true, true
			}
		}
	}
	for _, i := range last {
		keep[i] = true
	}
	return keep
}

// surplus returns the scans to delete, oldest first: those that are not needed, or are beyond the
// limits of age and size. Of those that it picks by age it returns only a few at a time, so that
// a clock that is wrong once cannot erase the history.
func surplus(all []Entry, now time.Time, changes [][]difference) (out []Entry) {
	const few = 4
	atAnyAge, atItsAge := needed(all, changes, hourOf), needed(all, changes, slotsAt(now))
	drop := make([]bool, len(all))
	var size int64
	for i, e := range slices.Backward(all) {
		newest := i == len(all)-1
		if drop[i] = !newest && (!atItsAge[i] || now.Sub(e.At) > daily || size+e.size > most); !drop[i] {
			size += e.size
		}
	}
	aged := 0
	for i, e := range all {
		switch {
		case drop[i] && !atAnyAge[i]:
			out = append(out, e)
		case drop[i] && aged < few:
			out = append(out, e)
			aged++
		}
	}
	return out
}

// Period returns the scans that tell what changed in a period, the oldest first, beginning with
// the last one before it. It omits those that thinning would delete, which an older release kept.
func (d Folder) Period(since, until time.Time) []Entry {
	all := d.List()
	var within, out []Entry
	for i, e := range all {
		if !e.At.After(until) && (i == len(all)-1 || all[i+1].At.After(since)) {
			within = append(within, e)
		}
	}
	for i, keep := range needed(within, d.differences(within), slotsAt(until)) {
		if keep {
			out = append(out, within[i])
		}
	}
	return out
}

// digest is equal for two scans between which neither Changes nor News finds anything. Add
// stores it in the gzip header.
func (l *Look) digest() string {
	h := sha256.New()
	fmt.Fprintf(h, "%q %v %q\n", l.Rules, l.Clusters, l.Facts)
	findings := l.byKey()
	for _, key := range slices.Sorted(maps.Keys(findings)) {
		f := findings[key]
		fmt.Fprintln(h, key, f.Severity, f.State, f.Errors, f.Accepted)
	}
	return hex.EncodeToString(h.Sum(nil))
}
