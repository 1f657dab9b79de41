package vm

import (
	"errors"
	"fmt"
	"slices"

	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/machines"
	"pvelens/tools/model"
	"pvelens/tools/parse"
	"pvelens/tools/parse/reply"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/transport"
)

func Run(s *session.Session, p machines.Machine, form string, values []string) (session.Output, error) {
	awaitCheckup(s, p, form)
	out, isPart := TakePart(s, p.Entry, form, values)
	var err error
	if !isPart {
		out, err = unwrapAgentReply(s, p, form, values)
	}
	if q := session.QuestionOf(p.Entry, form, values); err != nil {
		s.Grades().RecordOutput(q, out, err)
	} else { // the command's exit statuses describe qm, and not the program in the guest
		s.Grades().Record(q, reply.Of(out.Form, out.Exit, out.Stdout, out.Stderr))
	}
	return out, err
}

func unwrapAgentReply(s *session.Session, p machines.Machine, form string, values []string) (session.Output, error) {
	out, trouble, err := askVM(s, p.Entry, p.Guest, form, values...)
	if err == nil {
		err = SlowCommandError(out)
	}
	if err != nil {
		return session.Output{}, err
	}
	if trouble == parse.NoProgram {
		return session.Output{Result: transport.Result{Exit: 127}, Form: out.Form}, nil
	}
	if trouble != parse.NoTrouble {
		return session.Output{}, AgentTrouble(trouble, out)
	}
	got, err := parse.QemuGuestExec(out.Stdout)
	if err != nil {
		return session.Output{}, session.Unread(form, err)
	}
	return session.Output{Result: transport.Result{Exit: got.Exit, Stdout: got.Stdout, Stderr: got.Stderr}, Form: out.Form}, nil
}

// ErrReplyTooLarge has the code after which callers try a command that prints less.
var ErrReplyTooLarge = machines.Verdict{Status: model.PlaceUnknown, Code: show.Internal, Text: "the output was more than the guest agent could deliver in time"}

// SlowCommandError returns the error of a command that took too long although the agent works, or nil.
func SlowCommandError(out session.Output) error {
	switch {
	case reply.IsUndelivered(out.Stderr):
		return ErrReplyTooLarge
	case !session.IsStillRunning(out):
		return nil
	case slices.Contains(out.Form.Argv, "journalctl"):
		return session.Errorf(show.Timeout, "a search of its journal timed out after 10 s").
			WithHint("if the journal is large, limit it with SystemMaxUse= in the VM's journald.conf")
	}
	return session.Errorf(show.Timeout, "%s timed out in the guest", out.Form.ID).
		WithHint("it may still be running, so pvelens waits %s before starting it again, or %s if it keeps timing out",
			session.PlainSeconds(session.ShortBackoff), session.PlainSeconds(session.LongBackoff))
}

// agentVerdicts are those on a VM whose agent gave no answer.
var agentVerdicts = map[parse.Trouble]machines.Verdict{
	parse.AgentTimedOut: {Status: model.PlaceTimeout, Code: show.Timeout, Text: agentMessages[parse.AgentTimedOut], Hint: ""},
	parse.AgentSilent:   {Status: model.PlaceAgentOff, Code: show.Unsupported, Text: agentMessages[parse.AgentSilent], Hint: ""},
	parse.AgentOff:      {Status: model.PlaceAgentOff, Code: show.Unsupported, Text: agentMessages[parse.AgentOff], Hint: ""},
	parse.GuestStopped:  {Status: model.PlaceGuestStopped, Code: show.NotFound, Text: agentMessages[parse.GuestStopped], Hint: ""},
	parse.GuestMissing:  {Status: model.PlaceUnknown, Code: show.NotFound, Text: agentMessages[parse.GuestMissing], Hint: ""},
	parse.AgentBlocked: {Status: model.PlaceUnknown, Code: show.Unsupported, Text: "guest-exec is disabled in the guest agent",
		Hint: "enable guest-exec in the guest's qemu-ga configuration, or give the VM an SSH destination with `pvelens init`"},
	parse.AgentUnsupported: {Status: model.PlaceUnknown, Code: show.Unsupported, Text: "the guest agent does not support guest-exec", Hint: ""},
	parse.AgentFrozen:      {Status: model.PlaceLocked, Code: show.Unsupported, Text: agentMessages[parse.AgentFrozen], Hint: ""},
}

func AgentTrouble(t parse.Trouble, out session.Output) error {
	v, known := agentVerdicts[t]
	if !known {
		if bad := session.Failure(out); bad != nil {
			return bad
		}
		v = machines.Verdict{Status: model.PlaceUnknown, Code: show.Internal, Text: "the guest agent returned an unrecognised error", Hint: ""}
	}
	return agentFailure{v, t}
}

// ClassifyAgentError turns a failed agent request into a permanent limit where a retry cannot help.
func ClassifyAgentError(s *session.Session, e *session.Entry, p *inventory.Place, err error) error {
	switch AgentTroubleOf(err) {
	case parse.AgentSilent:
		if p.Routes(s).AgentWorked(e) {
			return session.Errorf(show.HostUnreachable, "%s: the guest agent has stopped responding%s", p.Who(), p.Routes(s).LastAsked(e)).
				WithCause(show.CauseAgentSilent).About(p.Subject())
		}
		return session.NotInspectable(p.Subject(), "no guest agent is running"+p.Routes(s).LastAsked(e))
	case parse.AgentOff, parse.AgentBlocked, parse.AgentUnsupported, parse.AgentFrozen:
		return session.NotInspectable(p.Subject(), session.AsError(err).Message)
	}
	if errors.As(err, new(session.SSHError)) && session.CauseOf(err).IsLimit() { // which is shown with its subject
		return err
	}
	wrapped := session.Wrapf(err, "%s", p.Who()).About(p.Subject())
	if errors.As(err, new(session.AutomountError)) {
		return session.AutomountError{Reason: wrapped}
	}
	return wrapped
}

// ReadFilesystems measures a VM's filesystems once per call. The trouble is that of its agent;
// the error says whether that is a limit or a failure.
func ReadFilesystems(s *session.Session, e *session.Entry, p *inventory.Place) (*parse.AgentFilesystems, parse.Trouble, error) {
	if _, reason := p.Unreadable(); reason != "" {
		return nil, parse.NoTrouble, session.NotInspectable(p.Subject(), reason)
	}
	filesystems, err := session.Once(s, session.Question{Entry: e, Form: "agent filesystems", Values: p.Subject()}, func() (*parse.AgentFilesystems, error) {
		return measureVM(s, e, p)
	})
	if errors.Is(err, transport.ErrNotRecorded) {
		return nil, parse.OtherTrouble, session.NotRecorded(session.AgentFilesystemsCommand)
	}
	if err != nil {
		return nil, AgentTroubleOf(err), ClassifyAgentError(s, e, p, err)
	}
	trouble := CheckAgentBesideSSH(s, e, p, s.Whole)
	if trouble == parse.NoTrouble && p.HasAgent() {
		p.Routes(s).RememberAgent()
	}
	return filesystems, trouble, nil
}

func readAgentFilesystems(s *session.Session, e *session.Entry, p *inventory.Place) (*parse.AgentFilesystems, error) {
	const command = session.AgentFilesystemsCommand
	out, trouble, err := p.Routes(s).Ask(e, command, p.Node, fmt.Sprint(p.VMID))
	switch {
	case err != nil:
		return nil, agentFailure{err, trouble}
	case trouble == parse.OtherTrouble && session.Failure(out) != nil:
		return nil, agentFailure{session.Failure(out), trouble}
	case trouble != parse.NoTrouble:
		return nil, agentError(trouble)
	}
	filesystems, notes, err := parse.FilesystemsOfAgent(out.Stdout)
	if err != nil {
		return nil, agentFailure{session.Unread(command, err), parse.OtherTrouble}
	}
	s.Notes(p.Node, command, notes)
	return &filesystems, nil
}
