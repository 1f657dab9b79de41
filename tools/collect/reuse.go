package collect

import (
	"bytes"
	"context"
	"maps"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"pvelens/allowlist"
	"pvelens/tools/parse"
	"pvelens/tools/show"
)

// This file shares the replies of costly commands among the calls of one process. A call
// uses only what was requested after it began, so that it sees every earlier repair. The exceptions
// are a follow-up, which says how old its data is, and the monitor. storagereuse.go has the rules for storages.

const (
	followUpWithin = time.Minute
	// monitorReuse lets the diagnosis of an outage use what the scan before it has read.
	monitorReuse = 10 * time.Second
)

// A sequence orders the starts of calls and requests, even if the clock does not tell them apart.
type sequence uint64

var lastSequence atomic.Uint64

func nextSequence() sequence { return sequence(lastSequence.Add(1)) }

// A sharedReply is the reply to one request. The fields after done may be read once that is closed.
type sharedReply struct {
	call, request sequence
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

// A reuseState is what one call may take from earlier ones, and what it has taken.
type reuseState struct {
	mu         sync.Mutex
	call       sequence
	isFollowUp bool
	oldest     time.Time       // of the replies to earlier calls that it has used
	fromVMs    map[string]bool // the VMIDs whose agents gave such replies
}

// callNumber marks the moment of the call's first command.
func (s *Session) callNumber() sequence {
	state := &s.root().reuse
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

func (s *Session) isFollowUp() bool {
	state := &s.root().reuse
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
	root.once.Clear()
	root.bundled.Clear()
	root.sights.own.Clear()
	return true
}

func (s *Session) noteAge(at time.Time) {
	state := &s.root().reuse
	state.mu.Lock()
	defer state.mu.Unlock()
	if state.oldest.IsZero() || at.Before(state.oldest) {
		state.oldest = at
	}
}

// reusedAge returns the age in seconds of the oldest reply from an earlier call, or nil.
func (s *Session) reusedAge() *int64 {
	state := &s.root().reuse
	state.mu.Lock()
	defer state.mu.Unlock()
	if state.oldest.IsZero() || s.root().WantsFresh {
		return nil
	}
	return new(int64(time.Since(state.oldest) / time.Second))
}

func isShareable(form allowlist.Form) bool {
	return form.Costly() && !form.ReadsLogs() && !form.Is(allowlist.NeverShared)
}

// reuseOrSend calls send unless another request has brought a reply that this call may use, or is about to.
func (s *Session) reuseOrSend(q question, form allowlist.Form, send func() (Output, error)) (Output, error) {
	call, e := s.callNumber(), q.e
	isMonitor, isAgent := s.root().WantsFresh, form.Effect.Has(allowlist.Agent)
	if !isShareable(form) || isMonitor && !isAgent {
		return send()
	}
	e.mu.Lock()
	maps.DeleteFunc(e.replies, func(_ question, r *sharedReply) bool { return r.isDone() && time.Since(r.arrivedAt) >= followUpWithin })
	r := e.replies[q]
	// Outside VMs, a call repeats a command only if it wants a new reply.
	if r != nil && !isMonitor && r.request > call && (r.call != call || isAgent) {
		e.mu.Unlock()
		return s.awaitReply(r, send)
	}
	if r != nil && r.isDone() && s.takesEarlier(q, r) {
		e.mu.Unlock()
		return r.out, nil
	}
	r = &sharedReply{call: call, request: nextSequence(), done: make(chan struct{})}
	if e.replies == nil {
		e.replies = map[question]*sharedReply{}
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

func (s *Session) awaitReply(r *sharedReply, send func() (Output, error)) (Output, error) {
	select {
	case <-r.done:
	case <-s.Ctx.Done():
		return Output{}, context.Cause(s.Ctx)
	}
	if r.arrivedAt.IsZero() { // its call may have been cancelled
		return send()
	}
	return r.out, nil
}

// takesEarlier reports whether the call uses a reply that was requested before it began, and notes that.
func (s *Session) takesEarlier(q question, r *sharedReply) bool {
	if s.root().WantsFresh {
		return time.Since(r.arrivedAt) < monitorReuse && describesContainers(r.out)
	}
	state := &s.root().reuse
	state.mu.Lock()
	isAgent := r.out.Form.Effect.Has(allowlist.Agent)
	takes := state.isFollowUp && r.call != state.call && !r.arrivedAt.IsZero() && r.out.Exit == 0 && !(isAgent && isStillRunning(r.out))
	if vmid, _, _ := strings.Cut(q.values, " "); takes && isAgent {
		if state.fromVMs == nil {
			state.fromVMs = map[string]bool{}
		}
		state.fromVMs[vmid] = true
	}
	state.mu.Unlock()
	if takes {
		s.noteAge(r.arrivedAt)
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

// confirmRuntime refuses a query of a VM's container runtime that only an earlier call has seen to
// run, unless it still does. The query could start it.
func (s *Session) confirmRuntime(e *Entry, p *Place, form allowlist.Form) error {
	_, runtime := form.After()
	if runtime != "docker" && runtime != "podman" && runtime != rootlessDocker {
		return nil
	}
	place, state := placeAt(e, p), &s.root().reuse
	state.mu.Lock()
	isInDoubt := state.fromVMs[place.Vmid()]
	state.mu.Unlock()
	if !isInDoubt {
		return nil
	}
	now, err := Once(s, question{e: e, form: "confirmed runtimes", values: place.Vmid()}, func() (parse.Runtimes, error) {
		fresh := &Session{Fleet: s.Fleet, Tool: s.Tool, Env: s.Env, Ctx: s.Ctx, Caller: s.Caller, Begun: s.Begun, Judged: s.Judged}
		return fresh.Runtimes(place)
	})
	if err == nil && runtime == rootlessDocker {
		before, _ := s.Runtimes(place) // it has met the precondition
		if !slices.ContainsFunc(rootlessUIDs(before), func(uid string) bool { return !slices.Contains(rootlessUIDs(now), uid) }) {
			return nil
		}
	}
	if err != nil || runtime == "docker" && now.Docker == parse.Present || runtime == "podman" && now.Podman == parse.Present {
		return err
	}
	return Errorf(show.NotFound, "%s has just stopped, and a query could start it", runtime)
}
