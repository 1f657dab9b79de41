package session

import (
	"cmp"
	"context"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"pvelens/allowlist"
	"pvelens/tools/parse/reply"
	"pvelens/tools/show"
	"pvelens/transport"
)

// A Session is one tool call. It is the only path to a node: every command goes
// through allowlist.Check here, and every answer's problems are kept here.
type Session struct {
	// WantsFresh is set for the monitor, which takes from other calls only what is seconds old.
	WantsFresh bool

	*Fleet
	// Detailed is set when detail=detailed was asked for.
	Detailed bool
	// Whole is set for an audit: a storage's disks are wanted beside its archives, and each
	// node's backup defaults.
	Whole bool
	// Deep is set when checks that are too costly for a routine scan run as well.
	Deep bool
	// Fields are the fields of the rows that were asked for; nil is all.
	Fields []string
	// Tool is the question, as the audit log names it.
	Tool string

	Env           *Env
	Ctx, Caller   context.Context
	Cancel        context.CancelFunc
	Begun, Judged time.Time
	answered      atomic.Bool
	lacks         atomic.Bool // something that the answer needs was not read

	parent    *Session // set in a view, which uses the caches of its parent
	reportsTo *Session // set in the view of a check
	directory atomic.Pointer[Directory]
	sights    sights   // what was seen to run
	once      Memory   // what was worked out in this call, see Once
	memory    Memory   // see CallMemory
	ahead     sync.Map // what was asked before it was needed, see Ahead
	sent      sync.Map // how much each entry has sent, see held
	excluded  sync.Map // what an access level has kept from the call, see Excluded
	reuse     Reuse
	narration atomic.Pointer[narration]
	traced    bool       // see TraceReads
	grades    sync.Map   // the reply.Grade of each question
	reads     *reply.Log // what a check has read; nil outside one, or if reads are not traced

	Mu       sync.Mutex
	Problems []show.Problem
	sources  []show.Source
	recorded map[show.Problem]bool // indexes Problems, see addProblem
}

// IsAnswered reports whether the call has ended.
func (s *Session) IsAnswered() bool { return s.root().answered.Load() }

// Close ends the call. Commands that nobody waits for any more have a context
// of their own.
func (s *Session) Close() {
	s.answered.Store(true)
	s.Cancel()
}

// deepDeadlineFactor allows for the second or two that a deep scan spends in each guest.
const deepDeadlineFactor = 6

// UseDeepDeadline lengthens the deadline for a deep scan. Call it before the first command.
func (s *Session) UseDeepDeadline() {
	s.Cancel()
	limit := deepDeadlineFactor * s.Profile.Deadline
	late := Errorf(show.Timeout, "the scan exceeded its deadline of %s", limit).
		WithHint("raise `deadline` in the profile; this scan may take %d times as long", deepDeadlineFactor)
	s.Ctx, s.Cancel = context.WithTimeoutCause(s.Caller, limit, late)
}

// Finish writes into the report how far it can be trusted.
func (s *Session) Finish(a *show.Answer) {
	s.Mu.Lock()
	defer s.Mu.Unlock()
	a.Profile = s.Profile.Name
	a.CollectedAt = s.Begun.UTC().Format(time.RFC3339)
	if !s.Judged.Equal(s.Begun) {
		a.JudgedAt = s.Judged.UTC().Format(time.RFC3339)
	}
	a.Source, a.Fields = s.Source, s.Fields
	a.Problems = s.mergeLimits(append(a.Problems, s.Problems...))
	a.Complete = s.IsComplete()
	a.ReusedAgeS = cmp.Or(a.ReusedAgeS, s.Reuse().age(s.IsMonitor()))
	if s.Detailed {
		a.Sources = append(a.Sources, s.sources...)
	}
	a.Sort()
}

type clientKey struct{}

// ForClient returns a context whose questions are noted in the audit log as those
// of an MCP client. What it calls itself is foreign text.
func ForClient(ctx context.Context, name string) context.Context {
	const most = 60
	name = cmp.Or(strings.Join(strings.Fields(show.Clean(name)), " "), "unnamed")
	return context.WithValue(ctx, clientKey{}, show.Clip(name, most))
}

// Client is who asks by ForClient, or "".
func Client(ctx context.Context) string {
	name, _ := ctx.Value(clientKey{}).(string)
	return name
}

// asked tells the audit log on whose behalf a command runs.
func (s *Session) asked(ctx context.Context, e *Entry) context.Context {
	return transport.AskedBy(ctx, transport.Asker{
		Tool: s.Tool, Client: Client(s.Caller), Profile: s.Profile.Name, PVENode: e.Node(), Call: uint64(s.Reuse().CallNumber()),
	})
}

func (s *Session) record(e *Entry, c allowlist.Command, r transport.Result) {
	if !s.Detailed {
		return
	}
	s.Mu.Lock()
	defer s.Mu.Unlock()
	s.sources = append(s.sources, show.Source{Node: e.Name(), Form: c.ID(), Exit: r.Exit, Ms: r.Elapsed.Milliseconds()})
}

// Detach returns a context for work that outlives the answer, such as finding
// out what a slow node is. It ends with the caller, until the call is answered.
func (s *Session) Detach(limit time.Duration) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(s.Caller), limit)
	stop := context.AfterFunc(s.Caller, func() {
		if !s.IsAnswered() {
			cancel()
		}
	})
	return ctx, func() { stop(); cancel() }
}

// Counter returns what tells, whenever one of so many parts of a call is done, how far
// that has come.
func (s *Session) Counter(total int) func(format string, args ...any) {
	var mu sync.Mutex
	done := 0
	return func(format string, args ...any) { // one after the other, so that no number goes back
		mu.Lock()
		defer mu.Unlock()
		done++
		s.Progress(done, total, format, args...)
	}
}

func (s *Session) Progress(done, total int, format string, args ...any) {
	if s.Env.Progress != nil && s.parent == nil {
		s.Env.Progress(s.Caller, done, total, fmt.Sprintf(format, args...))
	}
}
