package session

import (
	"bytes"
	"context"
	"maps"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"pvelens/allowlist"
)

// This file shares the replies of costly commands among the calls of one process. A call
// uses only what was requested after it began, so that it sees every earlier repair. The exceptions
// are a follow-up, which says how old its data is, and the monitor.
// collect/storages has the rules for storages.

const (
	FollowUpWithin = time.Minute
	// monitorReuse lets the diagnosis of an outage use what the scan before it has read.
	monitorReuse = 10 * time.Second
)

// A Sequence orders the starts of calls and requests, even if the clock does not tell them apart.
type Sequence uint64

var lastSequence atomic.Uint64

func nextSequence() Sequence { return Sequence(lastSequence.Add(1)) }

// A sharedReply is the reply to one request. The fields after done may be read once that is closed.
type sharedReply struct {
	call, request Sequence
	done          chan struct{}

	out       Output
	arrivedAt time.Time // zero if there is no reply
}

func (r *sharedReply) isDone() bool {
	select {
	case <-r.done:
		return true
	default:
		return false
	}
}

// Reuse is what one call may take from earlier ones, and what it has taken.
type Reuse struct {
	mu         sync.Mutex
	call       Sequence
	isFollowUp bool
	oldest     time.Time       // of the replies to earlier calls that it has used
	fromVMs    map[string]bool // the VMIDs whose agents gave such replies
}

// IsMonitor reports whether the call, of which s may be a view, has [Session.WantsFresh].
func (s *Session) IsMonitor() bool { return s.root().WantsFresh }

// Reuse returns that of the call.
func (s *Session) Reuse() *Reuse { return &s.root().reuse }

// CallNumber marks the moment of the call's first command.
func (state *Reuse) CallNumber() Sequence {
	state.mu.Lock()
	defer state.mu.Unlock()
	if state.call == 0 {
		state.call = nextSequence()
	}
	return state.call
}

// FollowUp lets the call use what guests and Proxmox's programs told other calls in the last minute.
// Logs are always read again.
func (s *Session) FollowUp() {
	state := &s.root().reuse
	state.mu.Lock()
	defer state.mu.Unlock()
	state.isFollowUp = true
}

// IsFollowUp reports whether [Session.FollowUp] applies.
func (state *Reuse) IsFollowUp() bool {
	state.mu.Lock()
	defer state.mu.Unlock()
	return state.isFollowUp
}

// StartOver undoes [Session.FollowUp] and forgets what the call has read. It returns false, and
// forgets nothing, if the call has reused no reply.
func (s *Session) StartOver() bool {
	root := s.root()
	state := &root.reuse
	state.mu.Lock()
	defer state.mu.Unlock()
	if !state.isFollowUp || state.oldest.IsZero() {
		state.isFollowUp = false
		return false
	}
	state.isFollowUp, state.oldest, state.fromVMs = false, time.Time{}, nil
	root.once.values.Clear()
	root.sights.clear()
	return true
}

// NoteAge records that the call uses what was read at an earlier time.
func (state *Reuse) NoteAge(at time.Time) {
	state.mu.Lock()
	defer state.mu.Unlock()
	if state.oldest.IsZero() || at.Before(state.oldest) {
		state.oldest = at
	}
}

// age returns the age in seconds of the oldest reply from an earlier call, or nil.
func (state *Reuse) age(isMonitor bool) *int64 {
	state.mu.Lock()
	defer state.mu.Unlock()
	if state.oldest.IsZero() || isMonitor {
		return nil
	}
	return new(int64(time.Since(state.oldest) / time.Second))
}

func isShareable(form allowlist.Form) bool {
	return form.Costly() && !form.ReadsLogs() && !form.Is(allowlist.NeverShared)
}

// reuseOrSend calls send unless another request has brought a reply that this call may use, or is about to.
func (s *Session) reuseOrSend(q Question, form allowlist.Form, send func() (Output, error)) (Output, error) {
	call, e := s.Reuse().CallNumber(), q.Entry
	isMonitor, isAgent := s.IsMonitor(), form.Effect.Has(allowlist.Agent)
	if !isShareable(form) || isMonitor && !isAgent {
		return send()
	}
	e.mu.Lock()
	maps.DeleteFunc(e.replies, func(_ Question, r *sharedReply) bool { return r.isDone() && time.Since(r.arrivedAt) >= FollowUpWithin })
	r := e.replies[q]
	// Outside VMs, a call repeats a command only if it wants a new reply.
	if r != nil && !isMonitor && r.request > call && (r.call != call || isAgent) {
		e.mu.Unlock()
		return r.await(s.Ctx, send)
	}
	if r != nil && r.isDone() && s.Reuse().takesEarlier(q, r, isMonitor) {
		e.mu.Unlock()
		return r.out, nil
	}
	r = &sharedReply{call: call, request: nextSequence(), done: make(chan struct{})}
	if e.replies == nil {
		e.replies = map[Question]*sharedReply{}
	}
	e.replies[q] = r
	e.mu.Unlock()

	defer close(r.done)
	out, err := send()
	if err == nil {
		r.out, r.arrivedAt = out, time.Now()
	}
	return out, err
}

func (r *sharedReply) await(ctx context.Context, send func() (Output, error)) (Output, error) {
	select {
	case <-r.done:
	case <-ctx.Done():
		return Output{}, context.Cause(ctx)
	}
	if r.arrivedAt.IsZero() { // its call may have been cancelled
		return send()
	}
	return r.out, nil
}

// takesEarlier reports whether the call uses a reply that was requested before it began, and notes that.
func (state *Reuse) takesEarlier(q Question, r *sharedReply, isMonitor bool) bool {
	if isMonitor {
		return time.Since(r.arrivedAt) < monitorReuse && describesContainers(r.out)
	}
	state.mu.Lock()
	isAgent := r.out.Form.Effect.Has(allowlist.Agent)
	takes := state.isFollowUp && r.call != state.call && !r.arrivedAt.IsZero() && r.out.Exit == 0 && !(isAgent && IsStillRunning(r.out))
	if vmid, _, _ := strings.Cut(q.Values, " "); takes && isAgent {
		if state.fromVMs == nil {
			state.fromVMs = map[string]bool{}
		}
		state.fromVMs[vmid] = true
	}
	state.mu.Unlock()
	if takes {
		state.NoteAge(r.arrivedAt)
	}
	return takes
}

// describesContainers reports whether a reply is about the containers or proxies of a VM.
func describesContainers(out Output) bool {
	if out.Form.Is(allowlist.Survey) {
		return bytes.Contains(out.Stdout, []byte("qemu-docker-ps")) || bytes.Contains(out.Stdout, []byte("(rootlesskit)"))
	}
	return out.Form.Is(allowlist.DescribesContainers)
}

// hasEarlierReplyOf reports whether the call has used what a VM told another call.
func (state *Reuse) hasEarlierReplyOf(vmid string) bool {
	state.mu.Lock()
	defer state.mu.Unlock()
	return state.fromVMs[vmid]
}

// Forget drops a reply that other calls share, and what [Once] keeps under the same question.
func (s *Session) Forget(q Question) {
	q.Entry.mu.Lock()
	delete(q.Entry.replies, q)
	q.Entry.mu.Unlock()
	s.root().once.values.Delete(q)
}
