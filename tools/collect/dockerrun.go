package collect

import (
	"cmp"
	"slices"
	"strings"

	"pvelens/tools/model"
	"pvelens/tools/parse"
	"pvelens/tools/parse/reply"
	"pvelens/tools/show"
	"pvelens/transport"
)

// run runs one form of a program where the place is: lxc-docker-ps,
// qemu-podman-inspect, host-docker-client. An error means that there is no exit
// status of the program itself.
func (s *Session) run(p *DockerPlace, program, verb string, ids ...string) (Output, error) {
	if p.isRootlessDocker() && program == "docker" {
		return s.runRootless(p, program+"-"+verb, ids)
	}
	return s.runOnce(p.readAs(), program+"-"+verb, ids)
}

// readAs returns the machine that commands address, which for a guest can be its entry in docker_hosts.
func (p *DockerPlace) readAs() Machine { return cmp.Or(p.fallback, p).Machine }

func (s *Session) runOnce(p Machine, command string, ids []string) (Output, error) {
	form, values := p.formOf(command, ids)
	// Several checks can need the same output, and each command may start Perl.
	return Once(s, runKey(p, form, values), func() (Output, error) { return s.runForm(p, form, values) })
}

func (p Machine) formOf(command string, ids []string) (form string, values []string) {
	if p.Guest != nil {
		ids = append([]string{p.Vmid()}, ids...)
	}
	return p.Kind() + "-" + command, ids
}

func runKey(p Machine, form string, values []string) question {
	return question{e: p.Entry, form: "run " + form, values: strings.Join(values, " ")}
}

// forgetRun makes the next [Session.runOnce] of a command without IDs send it again.
func (s *Session) forgetRun(p Machine, command string) {
	form, values := p.formOf(command, nil)
	s.takePart(p.Entry, form, values)
	s.Forget(questionOf(p.Entry, form, values))
	s.Forget(runKey(p, form, values))
}

func (s *Session) runForm(p Machine, form string, values []string) (Output, error) {
	if p.Kind() == "qemu" {
		return s.runInVM(p, form, values)
	}
	out, err := s.Exec(s.Ctx, p.Entry, form, values...)
	if err != nil {
		return out, err
	}
	// What a gate, sudo or a missing lxc-attach said is no word of the runtime.
	stderr := strings.ToLower(string(withoutLogText(out).Stderr))
	outer := out.Form.Argv[0]
	if strings.HasPrefix(outer, "/") && (strings.Contains(stderr, "failed to run command") && strings.Contains(stderr, outer) || strings.Contains(stderr, "please run as root") || strings.Contains(stderr, "you lack access to")) ||
		strings.Contains(stderr, "pvelens-gate") || strings.Contains(stderr, "sudo: ") && !strings.Contains(stderr, "command not found") {
		if bad := Failure(out); bad != nil {
			return out, bad
		}
	}
	return out, nil
}

// failureOf is the error of an exit that no rule explains, without what was printed: that
// may quote a container's command.
func failureOf(r Output) error {
	if bad := Failure(r); bad != nil && bad.Code != show.Internal {
		return bad
	}
	return Errorf(show.Internal, "%s exited with status %d", r.Form.ID, r.Exit)
}

func (s *Session) runInVM(p Machine, form string, values []string) (Output, error) {
	s.awaitCheckup(p, form)
	out, isPart := s.takePart(p.Entry, form, values)
	var err error
	if !isPart {
		out, err = s.unwrapAgentReply(p, form, values)
	}
	if q := questionOf(p.Entry, form, values); err != nil {
		s.Grades().RecordOutput(q, out, err)
	} else { // the command's exit statuses describe qm, and not the program in the guest
		s.Grades().Record(q, reply.Of(out.Form, out.Exit, out.Stdout, out.Stderr))
	}
	return out, err
}

func (s *Session) unwrapAgentReply(p Machine, form string, values []string) (Output, error) {
	out, trouble, err := s.askVM(p.Entry, p.Guest, form, values...)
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

// ExpectSettings reads the settings of some containers of a VM's running Docker daemon, and the daemon's own,
// with one command. The calls of [Session.RunOn] that follow use them, and report any error.
func (s *Session) ExpectSettings(p *DockerPlace, ids []string) {
	if p.Place.Type == "qemu" && !p.isRootlessDocker() && len(ids) > 0 && len(ids) <= maxIDs {
		s.bundleSettings(p.Machine, ids)
	}
}
