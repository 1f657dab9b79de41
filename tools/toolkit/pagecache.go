package toolkit

import (
	"slices"
	"strings"
	"sync"
	"time"

	"pvelens/tools/parse/logscope"
	"pvelens/tools/session"
)

const (
	pageCacheSize     = 8
	pageCacheLifetime = 10 * time.Minute
)

// A PageOwner is the part of a cache key that says whose read it was. It includes the caller's log
// access, so that no quoted line reaches a token without that scope, or outlasts a change to the profile.
type PageOwner struct {
	fleet            *session.Fleet
	client           string
	hasLogScope      bool
	allowsAllLogs    bool
	machinesWithLogs string
}

// PageOwnerOf identifies the caller of a session.
func PageOwnerOf(s *session.Session) PageOwner {
	logs := s.Logs().Access()
	return PageOwner{
		fleet:            s.Fleet,
		client:           session.Client(s.Caller),
		hasLogScope:      !logscope.Denied(s.Caller),
		allowsAllLogs:    logs.All,
		machinesWithLogs: strings.Join(logs.Only, " "),
	}
}

// A PageCache holds, for some minutes, what the newest few calls have yet to return. Its zero value is empty.
type PageCache[K comparable, V any] struct {
	mu      sync.Mutex
	entries []pageCacheEntry[K, V] // oldest first
}

type pageCacheEntry[K comparable, V any] struct {
	key    K
	value  V
	expiry *time.Timer
}

// Get returns the value of a key, unless it has expired.
func (c *PageCache[K, V]) Get(key K) (value V, found bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, e := range slices.Backward(c.entries) {
		if e.key == key {
			return e.value, true
		}
	}
	return value, false
}

// Put stores a value, in place of the oldest one if the cache is full.
func (c *PageCache[K, V]) Put(key K, value V) {
	c.Forget(key)
	c.mu.Lock()
	defer c.mu.Unlock()
	if len(c.entries) == pageCacheSize {
		c.entries[0].expiry.Stop()
		c.entries = slices.Delete(c.entries, 0, 1)
	}
	c.entries = append(c.entries, pageCacheEntry[K, V]{key, value, time.AfterFunc(pageCacheLifetime, func() { c.Forget(key) })})
}

// Forget removes the value of a key.
func (c *PageCache[K, V]) Forget(key K) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if i := slices.IndexFunc(c.entries, func(e pageCacheEntry[K, V]) bool { return e.key == key }); i >= 0 {
		c.entries[i].expiry.Stop()
		c.entries = slices.Delete(c.entries, i, i+1)
	}
}
