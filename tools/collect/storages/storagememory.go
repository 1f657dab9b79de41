package storages

import (
	"sync"
	"time"

	"pvelens/tools/session"
)

// A storagePace is how the latest listing of a storage went.
type storagePace int

const (
	responsive storagePace = iota
	overdue                // a question has stopped waiting for it
	timedOut
)

// paceLifetime is how long a storage counts as slow without new evidence.
const paceLifetime = 5 * time.Minute

// A storageMemory is what the process knows of one storage on one node from earlier calls.
type storageMemory struct {
	mu      sync.Mutex
	kept    *keptListing
	keptBy  session.Sequence // the latest call that has listed the storage, or failed to
	running int
	pace    storagePace
	pacedAt time.Time
}

func (l listing) memory() *storageMemory {
	return session.KeptFor[storageMemory](&l.entry.Memory, l.storage.ID)
}

func (m *storageMemory) status() (pace storagePace, isBusy bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if time.Since(m.pacedAt) >= paceLifetime {
		m.pace = responsive
	}
	return m.pace, m.running > 0
}

func (m *storageMemory) begin() {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.running++
}

func (m *storageMemory) end(pace storagePace) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.running--
	m.pace, m.pacedAt = pace, time.Now()
}

func (m *storageMemory) markOverdue() {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.running > 0 {
		m.pace, m.pacedAt = max(m.pace, overdue), time.Now()
	}
}

// record replaces what earlier calls have kept. kept is nil if there is nothing to reuse.
func (m *storageMemory) record(call session.Sequence, kept *keptListing, succeeded bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if call > m.keptBy {
		m.keptBy, m.kept = call, kept
	}
	if succeeded {
		m.pace = responsive
	}
}

// keptFor returns the listing that another call has kept, or nil.
func (m *storageMemory) keptFor(call session.Sequence) *keptListing {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.keptBy == call {
		return nil
	}
	return m.kept
}
