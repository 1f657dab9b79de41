package session

import (
	"maps"
	"slices"
	"strings"
	"sync"
	"time"
)

const (
	// ShortBackoff follows a first failure, since the VM may be rebooting or briefly overloaded.
	ShortBackoff = 20 * time.Second
	LongBackoff  = 5 * time.Minute
	// absentBackoff is for an agent that is enabled in Proxmox VE, but has never been seen to run.
	absentBackoff = time.Minute
	// An agent is not blamed for a request that its caller gave up within agentPatience.
	agentPatience = 10 * time.Second
)

// An agentBackoff decides what is not sent to a guest agent for a while. It tells three failures apart:
//
//   - A slow command may still be running, and is not started again. Other commands are sent.
//   - A silent agent answers no ping. Requests fail at once, instead of waiting for that again.
//   - An agent that times out has hung in the middle of a request, and is sent nothing.
type agentBackoff struct {
	mu           sync.Mutex
	slow         map[string]failedRequest // by commandKey
	silence      *failedRequest           // nil once the agent answers
	hungUntil    time.Time
	answeredLast bool // no request has timed out since the last answer
}

type agentRequest struct {
	command string // see commandKey
	call    Sequence
	// isImpatient is set if the silence that another call has met says nothing about this one.
	isImpatient bool
}

// A failedRequest holds the reply that is repeated during a backoff.
type failedRequest struct {
	out       Output
	call      Sequence
	at, until time.Time
}

func failedNow(request agentRequest, out Output, backoff time.Duration) failedRequest {
	now := time.Now()
	return failedRequest{out: out, call: request.call, at: now, until: now.Add(backoff)}
}

// commandKey identifies a command without its period, which moves with the clock.
func commandKey(id string, values []string) string {
	isTime := func(value string) bool { return strings.HasPrefix(value, "@") }
	return id + " " + strings.Join(slices.DeleteFunc(slices.Clone(values), isTime), " ")
}

// remaining returns how much longer an agent that has timed out is sent nothing.
func (b *agentBackoff) remaining() time.Duration {
	b.mu.Lock()
	defer b.mu.Unlock()
	return time.Until(b.hungUntil)
}

// recentFailure returns the failure that keeps a request from being sent.
func (b *agentBackoff) recentFailure(request agentRequest) (failedRequest, bool) {
	b.mu.Lock()
	defer b.mu.Unlock()
	now := time.Now()
	if f := b.silence; f != nil && now.Before(f.until) && (f.call == request.call || !request.isImpatient) {
		return *f, true
	}
	maps.DeleteFunc(b.slow, func(_ string, f failedRequest) bool { return now.Sub(f.until) > LongBackoff })
	f := b.slow[request.command]
	return f, now.Before(f.until)
}

func (b *agentBackoff) wasSilent() bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.silence != nil
}

func (b *agentBackoff) noteAnswer(request agentRequest) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.silence, b.hungUntil, b.answeredLast = nil, time.Time{}, true
	delete(b.slow, request.command)
}

func (b *agentBackoff) noteSlowCommand(request agentRequest, out Output) {
	b.mu.Lock()
	defer b.mu.Unlock()
	backoff := ShortBackoff
	if earlier, found := b.slow[request.command]; found {
		if time.Now().Before(earlier.until) { // two that were sent together count once
			return
		}
		backoff = LongBackoff
	}
	if b.slow == nil {
		b.slow = map[string]failedRequest{}
	}
	b.slow[request.command] = failedNow(request, out, backoff)
	b.silence, b.answeredLast = nil, true
}

func (b *agentBackoff) noteSilence(request agentRequest, out Output, hasWorked bool) {
	b.mu.Lock()
	defer b.mu.Unlock()
	backoff := absentBackoff
	if hasWorked {
		backoff = ShortBackoff
	}
	b.silence = new(failedNow(request, out, backoff))
}

func (b *agentBackoff) noteTimeout() {
	b.mu.Lock()
	defer b.mu.Unlock()
	switch now := time.Now(); {
	case b.answeredLast:
		b.hungUntil, b.answeredLast = now.Add(ShortBackoff), false
	case !now.Before(b.hungUntil): // two requests that time out together count once
		b.hungUntil = now.Add(LongBackoff)
	}
}
