package sitecheck

import (
	"encoding/json"
	"errors"
	"io"
	"io/fs"
	"maps"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"syscall"
	"time"

	"pvelens/tools/collect/probes"
	"pvelens/tools/history/statefile"
	"pvelens/tools/model/uptime"
	"pvelens/tools/session"
)

const (
	memoryFile = "probes.json"
	// spareFile is a copy outside the directory of memoryFile, so that one accident does not lose both.
	spareFile     = "probes-spare.json"
	memoryVersion = 1
	largestMemory = 64 << 20
	forgetAfter   = 30 * 24 * time.Hour
)

// A memory is what all processes of a profile know about its sites.
type memory struct {
	Version   int                        `json:"version"`
	Endpoints map[string]uptime.Record   `json:"endpoints"`
	Names     map[string]nameRecord      `json:"names"`
	Refusals  map[netip.Addr][]time.Time `json:"refusals"`
	// FailedLogins counts, by endpoint, the requests that a server has held towards a lockout.
	FailedLogins map[string]int `json:"failed_logins,omitempty"`
	// OtherDevices says when an address last led to another device than its guest.
	OtherDevices map[netip.Addr]time.Time `json:"other_devices,omitempty"`
	Origin       origin                   `json:"origin,omitzero"`
	// Watchlist and RetiredAt are keyed by URL. RetiredAt tells the next scans to close a site's alerts.
	Watchlist map[string]knownSite `json:"sites,omitempty"`
	RetiredAt map[string]time.Time `json:"retired_at,omitempty"`
	// DisksBusySince says, by place, since when no scan has found a hard disk of a guest at rest.
	DisksBusySince map[string]time.Time `json:"disks_busy_since,omitempty"`
	// HealthyAt says, by place and name, when a scan last saw a container pass its health check.
	HealthyAt map[string]time.Time `json:"healthy_at,omitempty"`
	// WorkedWith says which findings each site has worked with.
	WorkedWith []workingScan `json:"worked_with,omitempty"`

	loss loss
}

// A loss says what had happened to the stored memory.
type loss int

const (
	nothingLost loss = iota
	restoredFromSpare
	allLost
)

var errDamaged = errors.New("it is damaged")

func memoryDir(historyDir string) string { return filepath.Join(historyDir, "probes") }

// storedMemory is not ok if probing is off, or its state cannot be read.
func storedMemory(s *session.Session) (m *memory, ok bool) {
	m = newMemory()
	return m, probes.AreOn(s) && s.History != "" && m.load(s.History) == nil
}

func newMemory() *memory {
	return &memory{
		Version: memoryVersion, Endpoints: map[string]uptime.Record{}, Names: map[string]nameRecord{},
		Refusals: map[netip.Addr][]time.Time{}, OtherDevices: map[netip.Addr]time.Time{}, FailedLogins: map[string]int{},
		Watchlist: map[string]knownSite{}, RetiredAt: map[string]time.Time{}, HealthyAt: map[string]time.Time{},
	}
}

// load uses the spare if the file is missing or damaged, and leaves the memory empty if both are.
func (m *memory) load(historyDir string) error {
	err := m.read(filepath.Join(memoryDir(historyDir), memoryFile))
	if !errors.Is(err, errDamaged) && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	switch spareErr := m.read(filepath.Join(historyDir, spareFile)); {
	case spareErr == nil:
		m.loss = restoredFromSpare
	case errors.Is(err, errDamaged), errors.Is(spareErr, errDamaged):
		m.loss = allLost
	case !errors.Is(spareErr, fs.ErrNotExist):
		return spareErr
	}
	return nil
}

func (m *memory) read(path string) error {
	f, err := os.OpenFile(path, os.O_RDONLY|syscall.O_NONBLOCK, 0)
	if err != nil {
		return err
	}
	defer f.Close()
	var stored memory
	err = json.NewDecoder(io.LimitReader(f, largestMemory)).Decode(&stored)
	switch {
	case stored.Version > memoryVersion:
		return errors.New(path + " was written by a newer version of pvelens")
	case err != nil, stored.Version < 1, stored.Endpoints == nil:
		return errDamaged
	}
	maps.Copy(m.Endpoints, stored.Endpoints)
	maps.Copy(m.Names, stored.Names)
	maps.Copy(m.Refusals, stored.Refusals)
	maps.Copy(m.FailedLogins, stored.FailedLogins)
	maps.Copy(m.OtherDevices, stored.OtherDevices)
	maps.Copy(m.Watchlist, stored.Watchlist)
	maps.Copy(m.RetiredAt, stored.RetiredAt)
	maps.Copy(m.HealthyAt, stored.HealthyAt)
	m.Origin, m.DisksBusySince = stored.Origin, stored.DisksBusySince
	m.WorkedWith = stored.WorkedWith
	return nil
}

// expire never forgets anything about a watched site.
func (m *memory) expire(now time.Time) {
	inUse := map[string]bool{}
	for _, site := range m.Watchlist {
		for _, key := range site.Endpoints {
			inUse[key] = inUse[key] || site.Watched
		}
	}
	maps.DeleteFunc(m.Endpoints, func(key string, r uptime.Record) bool { return !inUse[key] && now.Sub(r.SeenAt) > forgetAfter })
	maps.DeleteFunc(m.FailedLogins, func(key string, _ int) bool { return m.Endpoints[key].SeenAt.IsZero() })
	maps.DeleteFunc(m.Names, func(url string, r nameRecord) bool {
		return !m.Watchlist[url].Watched && now.Sub(r.ResolvedAt) > forgetAfter
	})
	maps.DeleteFunc(m.RetiredAt, func(_ string, at time.Time) bool { return now.Sub(at).Abs() > forgetAfter })
	m.expireRefusals(now)
}

func (m *memory) expireRefusals(now time.Time) {
	maps.DeleteFunc(m.OtherDevices, func(_ netip.Addr, at time.Time) bool { return now.Sub(at).Abs() > time.Hour })
	for address, times := range m.Refusals {
		m.Refusals[address] = slices.DeleteFunc(times, func(at time.Time) bool { return now.Sub(at).Abs() >= refusalWindow })
	}
	maps.DeleteFunc(m.Refusals, func(_ netip.Addr, times []time.Time) bool { return len(times) == 0 })
}

// save needs the lock.
func (m *memory) save(historyDir string) error {
	return m.write(historyDir, filepath.Join(memoryDir(historyDir), memoryFile))
}

// saveWithSpare needs the lock.
func (m *memory) saveWithSpare(historyDir string) error {
	return errors.Join(m.save(historyDir), m.write(historyDir, filepath.Join(historyDir, spareFile)))
}

func (m *memory) write(historyDir, path string) error {
	return statefile.Replace(path, filepath.Join(memoryDir(historyDir), "next"), statefile.JSON(m))
}
