package session

import (
	"bytes"
	"context"
	"errors"
	"strconv"
	"sync/atomic"
	"time"

	"pvelens/allowlist"
	"pvelens/tools/parse"
	"pvelens/tools/parse/reply"
	"pvelens/tools/show"
)

// An agent's socket takes one client at a time, but most requests hold it for milliseconds of the
// second or two that they take. A log can hold it for a second, and qm waits only three for a ping.
const (
	mostAgentRequests = 4
	mostAgentLogReads = 3
)

// An agent is what this process knows of a VM's agent.
type agent struct {
	turns     chan struct{}
	logTurns  chan struct{}
	responded atomic.Bool // it has answered a request
	backoff   agentBackoff
}

func (e *Entry) agent(vmid int) *agent {
	e.mu.Lock()
	defer e.mu.Unlock()
	a := e.agents[vmid]
	if a == nil {
		if e.agents == nil {
			e.agents = map[int]*agent{}
		}
		a = &agent{turns: make(chan struct{}, mostAgentRequests), logTurns: make(chan struct{}, mostAgentLogReads)}
		e.agents[vmid] = a
	}
	return a
}

func TroubleOfReply(out Output, err error) parse.Trouble {
	switch {
	case err == nil:
		return parse.GuestAgentError(out.Exit, out.Stderr)
	case AsError(err).Code == show.Timeout && !errors.As(err, new(SSHError)):
		return parse.AgentTimedOut
	}
	return parse.OtherTrouble
}

func (v *VMRoutes) sendToAgent(e *Entry, c admitted) (Output, error) {
	form := c.Form()
	if silence, isInForce := v.silenceInForce(e); isInForce {
		v.s.Reuse().NoteAge(silence.AskedAt)
		return silence.reply(form), nil
	}
	a := e.agent(v.vm.VMID)
	queues := []chan struct{}{a.turns}
	if form.ReadsLogs() {
		queues = []chan struct{}{a.logTurns, a.turns}
	}
	for _, queue := range queues {
		select {
		case queue <- struct{}{}:
			defer func() { <-queue }()
		case <-v.s.Ctx.Done():
			return Output{}, context.Cause(v.s.Ctx)
		}
	}
	if wait := a.backoff.remaining(); wait > 0 {
		err := Errorf(show.Timeout, "the guest agent of VM %d timed out; pvelens waits up to %s before contacting it again", v.vm.VMID, PlainSeconds(LongBackoff)).
			WithHint("try again in %d s", int(wait/time.Second)+1)
		err.Node = e.Name()
		return Output{}, err
	}
	isBooting := v.vm.isBooting()
	request := agentRequest{command: commandKey(form.ID, c.values), call: v.s.Reuse().CallNumber(), isImpatient: v.s.IsMonitor() || isBooting}
	// A recording must hold the reply to every command.
	if failure, found := a.backoff.recentFailure(request); found && v.s.Via == nil {
		if failure.call != request.call {
			v.s.Reuse().NoteAge(failure.at)
		}
		failure.out.Form = form
		return failure.out, nil
	}

	sentAt := time.Now()
	out, err := v.s.sendToHost(v.s.Ctx, e, c)
	hasWorked := a.responded.Load() || v.AgentSeenBefore()
	isSilent := TroubleOfReply(out, err) == parse.AgentSilent
	// An agent that is busy with another client misses a ping, just as a dead one does.
	if isSilent && hasWorked && !isBooting && !a.backoff.wasSilent() || err == nil && reply.IsInterrupted(out.Stderr) {
		out, err = v.s.sendToHost(v.s.Ctx, e, c)
	}

	switch trouble := TroubleOfReply(out, err); {
	case err == nil && (IsStillRunning(out) || reply.IsUndelivered(out.Stderr)):
		a.responded.Store(true)
		a.backoff.noteSlowCommand(request, out)
	case trouble == parse.NoTrouble:
		a.responded.Store(true)
		a.backoff.noteAnswer(request)
		v.forgetSilence()
	case trouble == parse.AgentSilent:
		a.backoff.noteSilence(request, out, hasWorked)
		v.rememberSilence(out)
	case trouble == parse.AgentTimedOut && (v.s.Ctx.Err() == nil || time.Since(sentAt) >= agentPatience):
		a.backoff.noteTimeout()
	}
	return out, err
}

// IsStillRunning reports whether qm stopped waiting for a program that the agent had started.
func IsStillRunning(out Output) bool {
	if out.Exit != 0 || bytes.Contains(out.Stdout, []byte(`"out-data"`)) { // which may be long
		return false
	}
	_, err := parse.QemuGuestExec(out.Stdout)
	return errors.Is(err, parse.ErrGuestExecTimeout)
}

func PlainSeconds(d time.Duration) string { return show.Seconds(show.Ptr(int64(d.Seconds()))) }

// AgentTrouble asks the guest agent itself whether it works, once in a call.
func (v *VMRoutes) AgentTrouble(e *Entry) parse.Trouble {
	type key struct{ subject string }
	trouble, _ := Cached(v.s, key{v.vm.Subject()}, func() (parse.Trouble, error) {
		r := request{e, v, allowlist.ByID(AgentFilesystemsCommand), []string{v.vm.Node, strconv.Itoa(v.vm.VMID)}}
		c, err := v.s.admit(v.s.asked(v.s.Ctx, e), r)
		if err != nil {
			return TroubleOfReply(Output{}, err), nil
		}
		return TroubleOfReply(v.sendToAgent(e, c)), nil
	})
	return trouble
}
