package tools

import (
	"slices"
	"strings"
	"sync"
	"time"

	"pvelens/tools/ask"
	"pvelens/tools/internal/decode/logscope"
)

const (
	pageCacheSize     = 8
	pageCacheLifetime = 10 * time.Minute
)

// A pageOwner is the part of a cache key that says whose read it was. It includes the caller's log
// access, so that no quoted line reaches a token without that scope, or outlasts a change to the profile.
type pageOwner struct {
	fleet            *ask.Fleet
	client           string
	hasLogScope      bool
	allowsAllLogs    bool
	machinesWithLogs string
}

func pageOwnerOf(s *ask.Session) pageOwner {
	logs := s.LogAccess()
	return pageOwner{
		fleet:            s.Fleet,
		client:           ask.Client(s.Caller),
		hasLogScope:      !logscope.Denied(s.Caller),
		allowsAllLogs:    logs.All,
		machinesWithLogs: strings.Join(logs.Only, " "),
	}
}

// A pageCache holds, for some minutes, what the newest few calls have yet to return. Its zero value is empty.
type pageCache[K comparable, V any] struct {
	mu      sync.Mutex
	entries []pageCacheEntry[K, V] // oldest first
}

type pageCacheEntry[K comparable, V any] struct {
	key    K
	value  V
	expiry *time.Timer
}

func (c *pageCache[K, V]) get(key K) (value V, found bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, e := range slices.Backward(c.entries) {
		if e.key == key {
			return e.value, true
		}
	}
	return value, false
}

func (c *pageCache[K, V]) put(key K, value V) {
	c.forget(key)
	c.mu.Lock()
	defer c.mu.Unlock()
	if len(c.entries) == pageCacheSize {
		c.entries[0].expiry.Stop()
		c.entries = slices.Delete(c.entries, 0, 1)
	}
	c.entries = append(c.entries, pageCacheEntry[K, V]{key, value, time.AfterFunc(pageCacheLifetime, func() { c.forget(key) })})
}

func (c *pageCache[K, V]) forget(key K) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if i := slices.IndexFunc(c.entries, func(e pageCacheEntry[K, V]) bool { return e.key == key }); i >= 0 {
		c.entries[i].expiry.Stop()
		c.entries = slices.Delete(c.entries, i, i+1)
	}
}
