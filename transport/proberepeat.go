package transport

import (
	"context"
	"maps"
	"sync"
	"time"
)

// repeatFor is how long one entry of the audit log covers the repetitions of a probe.
const repeatFor = 7 * 24 * time.Hour

type repeatedKey struct{}

// Repeated returns a context for probes that are sent again and again. The audit log gets the first of
// each kind, with the time until which it is repeated without further entries. Commands are logged as usual.
func Repeated(ctx context.Context) context.Context {
	return context.WithValue(ctx, repeatedKey{}, true)
}

// A repetition is all that the audit log says of a probe.
type repetition struct {
	Asker
	machine, form, address, name, path string
}

// repetitions holds the time at which each was last logged.
type repetitions struct {
	mu       sync.Mutex
	loggedAt map[repetition]time.Time
}

func (r *repetitions) covers(key repetition, now time.Time) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return now.Sub(r.loggedAt[key]).Abs() < repeatFor
}

func (r *repetitions) add(key repetition, now time.Time) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.loggedAt == nil {
		r.loggedAt = map[repetition]time.Time{}
	}
	maps.DeleteFunc(r.loggedAt, func(_ repetition, at time.Time) bool { return now.Sub(at).Abs() >= repeatFor })
	r.loggedAt[key] = now
}

// auditedProbe is [Pool.audited], unless an earlier entry covers the probe.
func (p *Pool) auditedProbe(ctx context.Context, line AuditLine, send func() (Result, error)) (Result, error) {
	if ctx.Value(repeatedKey{}) == nil {
		return p.audited(ctx, line, send)
	}
	asker := line.Asker
	asker.Call = 0 // it differs in each round, and is not logged
	key, now := repetition{asker, line.Node, line.Form, line.Values["address"], line.Values["name"], line.Values["path"]}, time.Now().UTC()
	if p.repetitions.covers(key, now) {
		return send()
	}
	line.Values["repeated_until"] = now.Add(repeatFor).Format(time.RFC3339)
	return p.audited(ctx, line, func() (Result, error) {
		p.repetitions.add(key, now)
		return send()
	})
}
