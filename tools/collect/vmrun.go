package collect

import (
	"errors"
	"fmt"
	"slices"

	"pvelens/tools/model"
	"pvelens/tools/parse"
	"pvelens/tools/parse/reply"
	"pvelens/tools/show"
	"pvelens/transport"
)

func runInVM(s *Session, p Machine, form string, values []string) (Output, error) {
	awaitCheckup(s, p, form)
	out, isPart := takePart(s, p.Entry, form, values)
	var err error
	if !isPart {
		out, err = unwrapAgentReply(s, p, form, values)
	}
	if q := questionOf(p.Entry, form, values); err != nil {
		s.Grades().RecordOutput(q, out, err)
	} else { // the command's exit statuses describe qm, and not the program in the guest
		s.Grades().Record(q, reply.Of(out.Form, out.Exit, out.Stdout, out.Stderr))
	}
	return out, err
}

func unwrapAgentReply(s *Session, p Machine, form string, values []string) (Output, error) {
	out, trouble, err := askVM(s, p.Entry, p.Guest, form, values...)
	if err == nil {
		err = slowCommandError(out)
	}
	if err != nil {
		return Output{}, err
	}
	if trouble == parse.NoProgram {
		return Output{Result: transport.Result{Exit: 127}, Form: out.Form}, nil
	}
	if trouble != parse.NoTrouble {
		return Output{}, agentTrouble(trouble, out)
	}
	got, err := parse.QemuGuestExec(out.Stdout)
	if err != nil {
		return Output{}, Unread(form, err)
	}
	return Output{Result: transport.Result{Exit: got.Exit, Stdout: got.Stdout, Stderr: got.Stderr}, Form: out.Form}, nil
}

// errReplyTooLarge has the code after which callers try a command that prints less.
var errReplyTooLarge = verdict{status: model.PlaceUnknown, code: show.Internal, text: "the output was more than the guest agent could deliver in time"}

// slowCommandError returns the error of a command that took too long although the agent works, or nil.
func slowCommandError(out Output) error {
	switch {
	case reply.IsUndelivered(out.Stderr):
		return errReplyTooLarge
	case !isStillRunning(out):
		return nil
	case slices.Contains(out.Form.Argv, "journalctl"):
		return Errorf(show.Timeout, "a search of its journal timed out after 10 s").
			WithHint("if the journal is large, limit it with SystemMaxUse= in the VM's journald.conf")
	}
	return Errorf(show.Timeout, "%s timed out in the guest", out.Form.ID).
		WithHint("it may still be running, so pvelens waits %s before starting it again, or %s if it keeps timing out",
			plainSeconds(shortBackoff), plainSeconds(longBackoff))
}

// agentVerdicts are those on a VM whose agent gave no answer.
var agentVerdicts = map[parse.Trouble]verdict{
	parse.AgentTimedOut: {model.PlaceTimeout, show.Timeout, agentMessages[parse.AgentTimedOut], ""},
	parse.AgentSilent:   {model.PlaceAgentOff, show.Unsupported, agentMessages[parse.AgentSilent], ""},
	parse.AgentOff:      {model.PlaceAgentOff, show.Unsupported, agentMessages[parse.AgentOff], ""},
	parse.GuestStopped:  {model.PlaceGuestStopped, show.NotFound, agentMessages[parse.GuestStopped], ""},
	parse.GuestMissing:  {model.PlaceUnknown, show.NotFound, agentMessages[parse.GuestMissing], ""},
	parse.AgentBlocked: {model.PlaceUnknown, show.Unsupported, "guest-exec is disabled in the guest agent",
		"enable guest-exec in the guest's qemu-ga configuration, or give the VM an SSH destination with `pvelens init`"},
	parse.AgentUnsupported: {model.PlaceUnknown, show.Unsupported, "the guest agent does not support guest-exec", ""},
	parse.AgentFrozen:      {model.PlaceLocked, show.Unsupported, agentMessages[parse.AgentFrozen], ""},
}

func agentTrouble(t parse.Trouble, out Output) error {
	v, known := agentVerdicts[t]
	if !known {
		if bad := Failure(out); bad != nil {
			return bad
		}
		v = verdict{model.PlaceUnknown, show.Internal, "the guest agent returned an unrecognised error", ""}
	}
	return agentFailure{v, t}
}

// classifyAgentError turns a failed agent request into a permanent limit where a retry cannot help.
func classifyAgentError(s *Session, e *Entry, p *Place, err error) error {
	switch AgentTroubleOf(err) {
	case parse.AgentSilent:
		if p.Routes(s).AgentWorked(e) {
			return Errorf(show.HostUnreachable, "%s: the guest agent has stopped responding%s", p.Who(), p.Routes(s).LastAsked(e)).
				WithCause(show.CauseAgentSilent).About(p.Subject())
		}
		return NotInspectable(p.Subject(), "no guest agent is running"+p.Routes(s).LastAsked(e))
	case parse.AgentOff, parse.AgentBlocked, parse.AgentUnsupported, parse.AgentFrozen:
		return NotInspectable(p.Subject(), AsError(err).Message)
	}
	if errors.As(err, new(sshError)) && CauseOf(err).IsLimit() { // which is shown with its subject
		return err
	}
	wrapped := Wrapf(err, "%s", p.Who()).About(p.Subject())
	if errors.As(err, new(automountError)) {
		return automountError{Reason: wrapped}
	}
	return wrapped
}

// ReadVMFilesystems measures a VM's filesystems once per call. The trouble is that of its agent;
// the error says whether that is a limit or a failure.
func ReadVMFilesystems(s *Session, e *Entry, p *Place) (*parse.AgentFilesystems, parse.Trouble, error) {
	if _, reason := p.Unreadable(); reason != "" {
		return nil, parse.NoTrouble, NotInspectable(p.Subject(), reason)
	}
	filesystems, err := Once(s, question{e: e, form: "agent filesystems", values: p.Subject()}, func() (*parse.AgentFilesystems, error) {
		return measureVM(s, e, p)
	})
	if errors.Is(err, transport.ErrNotRecorded) {
		return nil, parse.OtherTrouble, notRecorded(agentFilesystemsCommand)
	}
	if err != nil {
		return nil, AgentTroubleOf(err), classifyAgentError(s, e, p, err)
	}
	trouble := checkAgentBesideSSH(s, e, p, s.Whole)
	if trouble == parse.NoTrouble && p.HasAgent() {
		p.Routes(s).RememberAgent()
	}
	return filesystems, trouble, nil
}

func readAgentFilesystems(s *Session, e *Entry, p *Place) (*parse.AgentFilesystems, error) {
	const command = agentFilesystemsCommand
	out, trouble, err := p.Routes(s).Ask(e, command, p.Node, fmt.Sprint(p.VMID))
	switch {
	case err != nil:
		return nil, agentFailure{err, trouble}
	case trouble == parse.OtherTrouble && Failure(out) != nil:
		return nil, agentFailure{Failure(out), trouble}
	case trouble != parse.NoTrouble:
		return nil, agentError(trouble)
	}
	filesystems, notes, err := parse.FilesystemsOfAgent(out.Stdout)
	if err != nil {
		return nil, agentFailure{Unread(command, err), parse.OtherTrouble}
	}
	s.Notes(p.Node, command, notes)
	return &filesystems, nil
}
