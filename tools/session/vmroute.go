package session

import (
	"context"
	"errors"
	"sync/atomic"

	"pvelens/allowlist"
	"pvelens/tools/model"
	"pvelens/tools/parse"
	"pvelens/tools/show"
	"pvelens/transport"
)

// This file decides whether a VM is read over its own SSH or through its guest agent. The reply
// has the agent's format either way, so that no parser, check or recording knows the route.

// VMRoutes are the ways into one VM: its own SSH, and its guest agent.
type VMRoutes struct {
	s  *Session
	vm Guest
}

// RoutesTo returns the ways into a VM. It sends nothing.
func (s *Session) RoutesTo(vm Guest) *VMRoutes { return &VMRoutes{s, vm} }

// Ask sends a command to a VM that may be asked, and says what trouble its agent had. e is its node.
func (v *VMRoutes) Ask(e *Entry, id string, values ...string) (Output, parse.Trouble, error) {
	return v.AskInBundle(e, nil, id, values...)
}

// A Bundle is a command that prints the output of another, and more.
type Bundle struct {
	ID     string
	Values []string
	// Accepts reports whether the reply will do. If not, the other command is sent.
	Accepts func(Output, error) bool
}

// AskInBundle is [VMRoutes.Ask], but tries a bundle first unless that is nil.
func (v *VMRoutes) AskInBundle(e *Entry, b *Bundle, id string, values ...string) (Output, parse.Trouble, error) {
	q, form := QuestionOf(e, id, values), allowlist.ByID(id)
	out, err := v.s.reuseOrSend(q, form, func() (Output, error) {
		if b != nil {
			if out, err := v.s.send(v.s.Ctx, request{e, v, allowlist.ByID(b.ID), b.Values}); b.Accepts(out, err) {
				out.Form = form
				return out, err
			}
		}
		return v.s.send(v.s.Ctx, request{e, v, form, values})
	})
	if out.routeNote != nil {
		v.s.root().Note("", out.routeNote)
	}
	v.s.Grades().RecordOutput(q, out, err)
	trouble := TroubleOfReply(out, err)
	if trouble == parse.NoTrouble {
		v.s.noteLook(e, id, values, out.Stdout)
	}
	return out, trouble, err
}

// TriesSSH is false below the access level guests, so that nothing connects to them.
func (v *VMRoutes) TriesSSH() bool {
	return v.vm.SSH != nil && !v.vm.SSH.IsReplayed && !v.vm.RunsWindows() && v.s.permitsOwnSSH()
}

// ReadsOverSSH reports whether a VM's destination has proved to be that VM, and has not failed since.
// Callers may use it to order their reads, but never to decide a fact.
func (v *VMRoutes) ReadsOverSSH() bool {
	if status, _ := v.vm.Unreadable(); !v.TriesSSH() || status != "" || v.vm.Status != model.Running && v.vm.Status != model.Unknown {
		return false
	}
	_, err := v.logIn()
	return err == nil
}

// send takes a command that is written for the guest agent by the best route.
func (v *VMRoutes) send(e *Entry, c admitted) (Output, error) {
	if !v.TriesSSH() {
		out, err := v.sendToAgent(e, c)
		if hasFailed := err != nil || out.Exit != 0; hasFailed && v.vm.SSH != nil && !v.s.permitsOwnSSH() {
			v.s.excludeOwnSSH()
		}
		return out, err
	}
	v.s.announce(e, c.Command)
	result, err := v.askLogin(e, c)
	switch {
	case err == nil:
		return v.deliver(e, c, result)
	case v.s.Ctx.Err() != nil:
		return Output{Form: c.Form()}, SSHError{context.Cause(v.s.Ctx)} // the agent may have used up the time
	case CauseOf(err) == show.CauseNotAllowed:
		return Output{Form: c.Form()}, err
	case c.NeedsLogAccess() && v.hasGate(): // which decides about the VM's logs, even if it cannot be asked
		return Output{Form: c.Form()}, v.s.Refused(v.sshFailure(err))
	}
	out, err := v.fallBack(e, c, err)
	return out, v.s.Refused(err)
}

func (v *VMRoutes) askLogin(e *Entry, c admitted) (transport.Result, error) {
	login, err := v.logIn()
	if err != nil {
		return transport.Result{}, err
	}
	return login.answer(e, c)
}

// agentFailed is set once the agent has failed in this call, which makes SSH the only route.
func (v *VMRoutes) agentFailed() *atomic.Bool {
	type key struct{ subject string }
	return KeptFor[atomic.Bool](v.s.Cache(), key{v.vm.Subject()})
}

func (v *VMRoutes) hasGate() bool {
	host, err := v.SSHHost()
	return err == nil && host.Become == allowlist.ViaGate
}

// fallBack asks the guest agent for what SSH could not read.
func (v *VMRoutes) fallBack(e *Entry, c admitted, sshErr error) (Output, error) {
	route, needsRoot := v.vm.SSH, errors.Is(sshErr, errNeedsRoot)
	if v.vm.HasAgent() {
		out, err := v.sendToAgent(e, c)
		trouble := TroubleOfReply(out, err)
		hasAnswered := err == nil && (trouble == parse.NoTrouble || trouble == parse.NoProgram)
		if !hasAnswered && !CauseOf(sshErr).IsLimit() && !Unavailable(err) {
			v.agentFailed().Store(true) // SSH may have been skipped in favour of the agent
			if result, err := v.askLogin(e, c); err == nil {
				return v.deliver(e, c, result)
			}
		}
		switch {
		case v.IsUselessAgent(e, trouble):
		case route.DockerHost != nil && CauseOf(sshErr).IsLimit(): // the owner expects no more of it
			return out, err
		case hasAnswered:
			out.routeNote = v.routeNote("was read through its guest agent instead of", sshErr)
			return out, nil
		default:
			out.routeNote = v.routeNote("could not be read over", v.s.Refused(sshErr))
			return out, err
		}
	}
	if needsRoot && (c.Form().Is(allowlist.PartialWithoutRoot) || c.Form().Is(allowlist.MarksDenied)) {
		return v.readPartially(e, c)
	}
	return Output{Form: c.Form()}, v.sshFailure(sshErr)
}

// IsUselessAgent reports whether an agent's trouble is permanent, so that SSH is the only route.
func (v *VMRoutes) IsUselessAgent(e *Entry, trouble parse.Trouble) bool {
	return trouble == parse.AgentOff || trouble == parse.AgentBlocked || trouble == parse.AgentUnsupported ||
		trouble == parse.AgentSilent && !v.AgentWorked(e)
}

// readPartially reads as much of a VM's processes or files as a login without root can see.
func (v *VMRoutes) readPartially(e *Entry, c admitted) (Output, error) {
	login, err := v.logIn()
	var result transport.Result
	if err == nil {
		result, err = login.run(c)
	}
	if err != nil {
		return Output{Form: c.Form()}, v.sshFailure(err)
	}
	out, err := v.deliver(e, c, asGuestExec(c.Command, v.vm.VMID, result))
	if !c.Form().Is(allowlist.MarksDenied) {
		out.routeNote = v.routeNote("does not show which service owns a port over", errNeedsRoot)
	}
	return out, err
}

// deliver treats a result as one that the node has sent.
func (v *VMRoutes) deliver(e *Entry, c admitted, result transport.Result) (Output, error) {
	node, err := v.s.HostOf(v.s.Ctx, e)
	if err != nil {
		return Output{}, err
	}
	return v.s.deliver(v.s.Ctx, e, node, c.Command, func() (transport.Result, error) { return result, nil })
}

func (v *VMRoutes) routeNote(what string, sshErr error) *Error {
	note := Wrapf(sshErr, "%s %s SSH (%s)", v.vm.Who(), what, v.vm.SSH.Destination).About(v.vm.Subject()).WithCause(show.CauseVMSSH)
	note.Node = ""
	return note
}

// An SSHError is the failure of a command that had no route but SSH. It says nothing about the
// VM's agent or node.
type SSHError struct{ error }

func (e SSHError) Unwrap() error { return e.error }

func (v *VMRoutes) sshFailure(sshErr error) error {
	if Unavailable(sshErr) { // its cause stands
		return sshErr
	}
	failure := Wrapf(sshErr, "SSH to %s", v.vm.SSH.Destination).About(v.vm.Subject())
	failure.Node, failure.Cause = "", ""
	if v.vm.isBooting() || CauseOf(sshErr).IsLimit() {
		failure.Cause = show.CauseNotInspectable
	}
	return SSHError{failure}
}

// SurveyCommand is the search of a VM with which most of its reads begin.
const SurveyCommand = "qemu-survey"
