package storages

import (
	"cmp"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"

	"pvelens/tools/collect/inventory"
	"pvelens/tools/history/statefile"
	"pvelens/tools/parse"
	"pvelens/tools/session"
)

// A hostCache keeps readings of one host's disks between scans, in the profile's history
// directory. Losing it costs only a fresh reading, so its errors are not reported. It lasts
// for one boot, because disks can change names when the host restarts.
type hostCache[T any] struct {
	Version int   `json:"version"`
	Boot    int64 `json:"boot"`
	Value   T     `json:"value"`

	path string // "" disables the cache
}

const hostCacheVersion = 1

// hostCacheOf returns a cache as it was when this call first read it. There is none for
// the demo, or while recording, because a recording must hold every output.
func hostCacheOf[T any](s *session.Session, c *inventory.Cluster, e *session.Entry, name string) hostCache[T] {
	empty := hostCache[T]{Version: hostCacheVersion, Boot: c.Boot(e.Node())}
	if s.History == "" || s.Via != nil || s.Source == "demo" {
		return empty
	}
	if empty.Boot == 0 { // no pvestatd, as on a backup server
		if proc, err := session.Hear(s, e, "node-proc", parse.ParseNodeProc); err == nil && proc.Uptime != nil {
			empty.Boot = s.Begun.Unix() - int64(*proc.Uptime)
		}
	}
	host := sha256.Sum256([]byte(e.Dest))
	empty.path = filepath.Join(s.History, fmt.Sprintf("disks-%x-%s.json", host[:8], name))
	type key struct{ path string }
	cache, _ := session.Once(s, key{empty.path}, func() (hostCache[T], error) {
		stored := hostCache[T]{path: empty.path}
		if statefile.ReadJSON(empty.path, statefile.LargestCache, &stored) != nil || stored.Version != hostCacheVersion {
			return empty, nil
		}
		const drift = 120 // seconds by which the computed boot time can vary
		rebooted := empty.Boot != 0 && stored.Boot != 0 && max(stored.Boot-empty.Boot, empty.Boot-stored.Boot) > drift
		if rebooted {
			return empty, nil
		}
		stored.Boot = cmp.Or(empty.Boot, stored.Boot)
		return stored, nil
	})
	return cache
}

// save replaces the file atomically.
func (c hostCache[T]) save(value T) {
	if c.path == "" || os.MkdirAll(filepath.Dir(c.path), 0o700) != nil {
		return
	}
	c.Value = value
	_ = statefile.Replace(c.path, "", func(file *os.File) error { return json.NewEncoder(file).Encode(c) }) // it is only a cache
}
