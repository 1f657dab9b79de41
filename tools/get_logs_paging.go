package tools

import (
	"slices"
	"sync"
	"time"

	"pvelens/tools/ask"
)

// recentLogPages lets further pages come from the same read as the first. A log grows between
// calls, so reading it again would shift the rows, and cost the node more Perl starts.
var recentLogPages logPagesCache

const (
	logPagesKept     = 4
	logPagesLifetime = 10 * time.Minute
)

type logPagesKey struct {
	fleet *ask.Fleet
	query logQuery
	// allowed is the profile's list of machines, so that no page outlasts a change to it.
	allowed string
}

type cachedLogPages struct {
	key    logPagesKey
	pages  *logPages
	expiry *time.Timer
}

type logPagesCache struct {
	mu      sync.Mutex
	entries []cachedLogPages // oldest first
}

func (c *logPagesCache) get(key logPagesKey) (*logPages, bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, e := range slices.Backward(c.entries) {
		if e.key == key {
			return e.pages, true
		}
	}
	return nil, false
}

func (c *logPagesCache) put(key logPagesKey, pages *logPages) {
	c.forget(key)
	c.mu.Lock()
	defer c.mu.Unlock()
	if len(c.entries) == logPagesKept {
		c.entries[0].expiry.Stop()
		c.entries = slices.Delete(c.entries, 0, 1)
	}
	c.entries = append(c.entries, cachedLogPages{key, pages, time.AfterFunc(logPagesLifetime, func() { c.forget(key) })})
}

func (c *logPagesCache) forget(key logPagesKey) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if i := slices.IndexFunc(c.entries, func(e cachedLogPages) bool { return e.key == key }); i >= 0 {
		c.entries[i].expiry.Stop()
		c.entries = slices.Delete(c.entries, i, i+1)
	}
}
