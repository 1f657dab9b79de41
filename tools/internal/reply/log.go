package reply

import (
	"slices"
	"sync"
)

// A Log collects the reads of one check. It is safe for concurrent use, and a nil Log discards them.
type Log struct {
	mu    sync.Mutex
	reads []Read
}

// Add appends reads.
func (l *Log) Add(reads ...Read) {
	if l == nil {
		return
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.reads = append(l.reads, reads...)
}

// During calls f and returns the reads that were added meanwhile.
func (l *Log) During(f func()) []Read {
	start := len(l.all())
	f()
	return Merge(slices.Clone(l.all()[start:]))
}

// Reads returns the worst grade of each source.
func (l *Log) Reads() []Read { return slices.Clone(Merge(slices.Clone(l.all()))) }

func (l *Log) all() []Read {
	if l == nil {
		return nil
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.reads
}
