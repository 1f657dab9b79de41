package session

import (
	"slices"
	"sync"
	"time"
)

// The probes: at most maxProbes a call, probesPerMinute a process.
const (
	MaxProbes       = 16
	ProbesPerMinute = 60
)

// A ProbeBudget counts the probes of the last minute.
type ProbeBudget struct {
	mu   sync.Mutex
	sent []time.Time
}

// Take counts one more, unless there are enough.
func (p *ProbeBudget) Take(now time.Time) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.sent = slices.DeleteFunc(p.sent, func(t time.Time) bool { return now.Sub(t) >= time.Minute })
	if len(p.sent) >= ProbesPerMinute {
		return false
	}
	p.sent = append(p.sent, now)
	return true
}
