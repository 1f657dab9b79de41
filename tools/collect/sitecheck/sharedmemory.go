package sitecheck

import (
	"maps"
	"os"
	"path/filepath"
	"slices"
	"time"

	"pvelens/tools/collect/overtime"
	"pvelens/tools/history"
	"pvelens/tools/model/uptime"
	"pvelens/tools/session"
)

// A sharedMemory is the memory of a patrol. It is read again only after another call has stored it, and
// stored at once only if others must know of a change. While it cannot be stored, it still counts refusals.
type sharedMemory struct {
	*memory
	stored    os.FileInfo // the file as it was last read or written
	hasGrown  bool
	isOverdue bool // it has such a change that could not be stored
}

// use calls change while no other process probes.
func (c *sharedMemory) use(s *session.Session, change func(*memory)) {
	defer c.lock(s)()
	refusals, others, records := maps.Clone(c.Refusals), len(c.OtherDevices), map[string]standing{}
	for address, times := range refusals {
		refusals[address] = slices.Clone(times)
	}
	for key, record := range c.Endpoints {
		records[key] = standingOf(record)
	}
	failedLogins := maps.Clone(c.FailedLogins)
	change(c.memory)
	c.isOverdue = c.isOverdue || !maps.Equal(failedLogins, c.FailedLogins)
	for address, times := range c.Refusals {
		c.isOverdue = c.isOverdue || !slices.Contains(refusals[address], times[len(times)-1])
	}
	for key, record := range c.Endpoints {
		c.isOverdue = c.isOverdue || standingOf(record) != records[key]
	}
	if c.hasGrown = true; c.isOverdue || len(c.OtherDevices) > others {
		c.store(s)
	}
}

// A standing is the part of a record that other processes need at once.
type standing struct {
	fails, isRefused, isUnconfirmed, isSlowing bool
	throttledAt                                time.Time
	lapses                                     uptime.Lapses
}

func standingOf(r uptime.Record) standing {
	s := standing{
		fails: !r.FailingSince.IsZero(), isRefused: uptime.IsRefusal(r.Status), isUnconfirmed: r.Unconfirmed,
		isSlowing: r.Speed.HasJustSlowed(), // or each scan of another process would restart the count
		lapses:    r.Lapses,
	}
	if r.RetryAfterS > 0 {
		s.throttledAt = r.AskedAt
	}
	return s
}

// flush stores what has not been stored yet.
func (c *sharedMemory) flush(s *session.Session) {
	if !c.hasGrown {
		return
	}
	defer c.lock(s)()
	if c.hasGrown {
		c.store(s)
	}
}

// lock also brings the memory up to date. Scans report a directory or a file that cannot be used.
func (c *sharedMemory) lock(s *session.Session) (unlock func()) {
	if c.memory == nil {
		c.memory = newMemory()
	}
	if s.History == "" {
		return func() {}
	}
	unlock, err := history.Folder(memoryDir(s.History)).Lock(time.Now().Add(overtime.Round(s.Profile)))
	if err != nil {
		return func() {}
	}
	if file := statMemory(s.History); file != nil && !isSameVersion(file, c.stored) {
		switch fresh := newMemory(); {
		case fresh.load(s.History) != nil:
		case fresh.loss != allLost:
			c.memory, c.stored, c.hasGrown, c.isOverdue = fresh, file, false, false
		case len(c.Watchlist) > 0: // this copy replaces the damaged file
			c.stored, c.hasGrown, c.isOverdue = file, true, true
		}
	}
	return unlock
}

// store leaves a file alone that this version could not read.
func (c *sharedMemory) store(s *session.Session) {
	if s.History != "" && isSameVersion(statMemory(s.History), c.stored) && c.save(s.History) == nil {
		c.stored, c.hasGrown, c.isOverdue = statMemory(s.History), false, false
	}
}

func statMemory(historyDir string) os.FileInfo {
	file, _ := os.Stat(filepath.Join(memoryDir(historyDir), memoryFile)) // it is nil after an error
	return file
}

func isSameVersion(a, b os.FileInfo) bool {
	return a != nil && b != nil && os.SameFile(a, b) && a.ModTime().Equal(b.ModTime()) && a.Size() == b.Size()
}
