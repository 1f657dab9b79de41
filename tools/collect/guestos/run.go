package guestos

import (
	"strings"

	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/lxc"
	"pvelens/tools/collect/machines"
	"pvelens/tools/collect/vm"
	"pvelens/tools/parse"
	"pvelens/tools/session"
)

func RunOnce(s *session.Session, p machines.Machine, command string, ids []string) (session.Output, error) {
	form, values := p.FormOf(command, ids)
	// Several checks can need the same output, and each command may start Perl.
	return session.Once(s, runKey(p, form, values), func() (session.Output, error) { return RunForm(s, p, form, values) })
}

func runKey(p machines.Machine, form string, values []string) session.Question {
	return session.Question{Entry: p.Entry, Form: "run " + form, Values: strings.Join(values, " ")}
}

// ForgetRun makes the next [RunOnce] of a command without IDs send it again.
func ForgetRun(s *session.Session, p machines.Machine, command string) {
	form, values := p.FormOf(command, nil)
	vm.TakePart(s, p.Entry, form, values)
	s.Forget(session.QuestionOf(p.Entry, form, values))
	s.Forget(runKey(p, form, values))
}

func RunForm(s *session.Session, p machines.Machine, form string, values []string) (session.Output, error) {
	if p.Kind() == "qemu" {
		return vm.Run(s, p, form, values)
	}
	out, err := s.Exec(s.Ctx, p.Entry, form, values...)
	if err != nil {
		return out, err
	}
	// What a gate, sudo or a missing lxc-attach said is no word of the runtime.
	stderr := strings.ToLower(string(session.WithoutLogText(out).Stderr))
	outer := out.Form.Argv[0]
	if strings.HasPrefix(outer, "/") && (strings.Contains(stderr, "failed to run command") && strings.Contains(stderr, outer) || strings.Contains(stderr, "please run as root") || strings.Contains(stderr, "you lack access to")) ||
		strings.Contains(stderr, "pvelens-gate") || strings.Contains(stderr, "sudo: ") && !strings.Contains(stderr, "command not found") {
		if bad := session.Failure(out); bad != nil {
			return out, bad
		}
	}
	return out, nil
}

// RunInGuest runs the command lxc-NOUN-VERB or qemu-NOUN-VERB, unless the guest cannot run it.
func RunInGuest(s *session.Session, e *session.Entry, p *inventory.Place, noun, verb string, values ...string) (session.Output, error) {
	place := machines.At(e, p)
	switch _, reason := p.Unreadable(); {
	case p.Type == "lxc" && lxc.IsFrozen(s, e, p.VMID):
		return session.Output{}, session.NotInspectable(p.Subject(), machines.ContainerFrozen)
	case p.Type == "lxc":
		return RunOnce(s, place, noun+"-"+verb, values)
	case reason != "":
		return session.Output{}, session.NotInspectable(p.Subject(), reason)
	case p.RunsWindows():
		return session.Output{}, session.NotInspectable(p.Subject(), machines.WindowsOS)
	}
	// The runtime search has already shown whether guest-exec works.
	if _, err := ReadRuntimes(s, place); vm.AgentTroubleOf(err) != parse.NoTrouble {
		return session.Output{}, vm.ClassifyAgentError(s, e, p, err)
	}
	out, err := RunOnce(s, place, noun+"-"+verb, values)
	if err != nil {
		return out, vm.ClassifyAgentError(s, e, p, err)
	}
	return out, nil
}
