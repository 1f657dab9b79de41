package collect

import (
	"strings"

	"pvelens/tools/parse"
)

func runOnce(s *Session, p Machine, command string, ids []string) (Output, error) {
	form, values := p.formOf(command, ids)
	// Several checks can need the same output, and each command may start Perl.
	return Once(s, runKey(p, form, values), func() (Output, error) { return runForm(s, p, form, values) })
}

func runKey(p Machine, form string, values []string) question {
	return question{e: p.Entry, form: "run " + form, values: strings.Join(values, " ")}
}

// forgetRun makes the next [runOnce] of a command without IDs send it again.
func forgetRun(s *Session, p Machine, command string) {
	form, values := p.formOf(command, nil)
	takePart(s, p.Entry, form, values)
	s.Forget(questionOf(p.Entry, form, values))
	s.Forget(runKey(p, form, values))
}

func runForm(s *Session, p Machine, form string, values []string) (Output, error) {
	if p.Kind() == "qemu" {
		return runInVM(s, p, form, values)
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

// runInGuest runs the command lxc-NOUN-VERB or qemu-NOUN-VERB, unless the guest cannot run it.
func runInGuest(s *Session, e *Entry, p *Place, noun, verb string, values ...string) (Output, error) {
	place := MachineAt(e, p)
	switch _, reason := p.Unreadable(); {
	case p.Type == "lxc" && IsFrozen(s, e, p.VMID):
		return Output{}, NotInspectable(p.Subject(), containerFrozen)
	case p.Type == "lxc":
		return runOnce(s, place, noun+"-"+verb, values)
	case reason != "":
		return Output{}, NotInspectable(p.Subject(), reason)
	case p.RunsWindows():
		return Output{}, NotInspectable(p.Subject(), windowsOS)
	}
	// The runtime search has already shown whether guest-exec works.
	if _, err := ReadRuntimes(s, place); AgentTroubleOf(err) != parse.NoTrouble {
		return Output{}, classifyAgentError(s, e, p, err)
	}
	out, err := runOnce(s, place, noun+"-"+verb, values)
	if err != nil {
		return out, classifyAgentError(s, e, p, err)
	}
	return out, nil
}
