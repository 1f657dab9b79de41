package web

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strconv"
	"sync"
	"time"

	"pvelens/tools/judge"
	"pvelens/tools/show"
)

// A lookout keeps the last look, so that the nodes are asked rarely, however many ask
// here: one look at a time, and after one that succeeded at most every 5 minutes.
type lookout struct {
	profile string
	look    func() (*judge.Report, error)

	mu     sync.Mutex
	last   *judge.Report
	at     time.Time     // of last
	failed error         // why there is no newer one
	next   time.Time     // when the nodes may be asked again
	busy   chan struct{} // closed when the look that is made now ends; nil without one

	expired bool // the state has changed since the latest scan began
}

const (
	between = 5 * time.Minute
	again   = 30 * time.Second // after a failure
)

// now returns the last look, its age, and when to ask for a newer one. An error says why
// there is none, or why it is not newer. Who asks first waits for it, and so does who
// asks first after a night.
func (l *lookout) now(ctx context.Context) (r *judge.Report, age, newer time.Duration, err error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.expired && l.busy != nil {
		l.wait(ctx) // that scan may have missed the change
	}
	if l.expired && l.busy == nil {
		l.expired = false
		l.next = time.Time{}
	}
	if l.busy == nil && !time.Now().Before(l.next) {
		l.busy = make(chan struct{})
		go l.renew(l.busy)
	}
	if l.busy != nil && time.Since(l.next) > between {
		l.wait(ctx)
	}
	if newer = time.Until(l.next); l.busy != nil {
		newer = 10 * time.Second
	}
	return l.last, time.Since(l.at), newer, cmp.Or(l.failed, ctx.Err())
}

// wait releases the lock until the running scan or ctx ends.
func (l *lookout) wait(ctx context.Context) {
	busy := l.busy
	l.mu.Unlock()
	defer l.mu.Lock()
	select {
	case <-busy:
	case <-ctx.Done():
	}
}

// Expire makes the next request for a profile's page, metrics or summary wait for a new scan.
// It may be called once Ready has been.
func (d *Door) Expire(profile string) {
	cache := d.cache(profile)
	cache.mu.Lock()
	defer cache.mu.Unlock()
	cache.expired = true
}

// awaitScans returns when the running scans have ended.
func (d *Door) awaitScans() {
	d.mu.Lock()
	caches := slices.Collect(maps.Values(d.caches))
	d.mu.Unlock()
	for _, l := range caches {
		l.mu.Lock()
		if l.busy != nil {
			l.wait(context.Background())
		}
		l.mu.Unlock()
	}
}

func (l *lookout) renew(done chan struct{}) {
	r, err := l.look()
	l.mu.Lock()
	defer l.mu.Unlock()
	defer close(done)
	now := time.Now()
	l.busy = nil
	l.failed = err
	if err != nil {
		l.next = now.Add(again)
		return
	}
	l.last = r
	l.at = now
	l.next = now.Add(between)
}

// withCache passes a handler the report cache of the requested profile, if the caller may
// use that profile.
func (d *Door) withCache(next func(http.ResponseWriter, *http.Request, *lookout)) func(http.ResponseWriter, *http.Request, *caller) {
	return func(w http.ResponseWriter, r *http.Request, c *caller) {
		var problem *show.Problem
		profile := r.URL.Query().Get("profile")
		switch {
		case len(r.URL.Query()["profile"]) > 1:
			problem = &show.Problem{Code: show.InvalidArgument, Message: "profile is given more than once"}
		case c.Profile != nil:
			profile, problem = c.Profile(profile)
		case profile != "":
			problem = &show.Problem{Code: show.InvalidArgument, Message: "this server has only one profile"}
		}
		if problem != nil {
			http.Error(w, problem.Message, cmp.Or(statuses[problem.Code], http.StatusInternalServerError))
			return
		}
		next(w, r, d.cache(profile))
	}
}

func (d *Door) cache(profile string) *lookout {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.caches[profile] == nil {
		d.caches[profile] = &lookout{profile: profile, look: func() (*judge.Report, error) { return d.scan(profile) }}
	}
	return d.caches[profile]
}

// metrics shows the last look to Prometheus, unless a newer one could not be made: what was
// well then may not be so now.
func (d *Door) metrics(w http.ResponseWriter, r *http.Request, cache *lookout) {
	last, _, _, err := cache.now(r.Context())
	if err != nil {
		last = nil
	}
	w.Header().Set("Content-Type", "text/plain; version=0.0.4; charset=utf-8")
	if d.Profiles != nil {
		_ = d.Profiles.Metrics(w, cache.profile, last)
		return
	}
	_ = d.Metrics(w, last)
}

// page shows the last look to people, and comes again by itself for a newer one.
func (d *Door) page(w http.ResponseWriter, r *http.Request, cache *lookout) {
	last, age, newer, err := cache.now(r.Context())
	w.Header().Set("Refresh", strconv.Itoa(int(newer.Seconds())+1))
	if last == nil {
		http.Error(w, fmt.Sprint("The scan failed: ", err), http.StatusBadGateway)
		return
	}
	ago := show.If(age >= time.Minute, show.Long(int64(age.Seconds())))
	if err != nil {
		old := *last
		old.Careful = append([]string{err.Error(), "Showing the previous scan: " + old.Sentence}, old.Careful...)
		old.Sentence = "The latest scan failed."
		last = &old
	}
	w.Header().Set("Age", strconv.Itoa(int(age.Seconds())))
	w.Header().Set("Content-Type", "text/html; charset=utf-8")
	_ = write(w, last, time.Local, ago)
}
