package collect

import "pvelens/tools/parse"

// vmRuntimes makes the survey of a VM only if the call needs it anyway, or if it saves a Perl start.
func (s *Session) vmRuntimes(p Machine) (parse.Runtimes, error) {
	return Once(s, question{e: p.Entry, form: "services", values: p.Vmid()}, func() (parse.Runtimes, error) {
		if s.needsOnlyRuntimes(p.Guest) {
			if runtimes, err := s.lookIntoVM(p); err == nil && runtimes.Docker != parse.CannotTell {
				s.noteDockerUnit(p) // a wrong guess costs one request
				return runtimes, nil
			}
		}
		return s.runtimesFromOverview(p)
	})
}

// lookIntoVM is [Session.vmRuntimes] for what may have changed in this call.
func (s *Session) lookIntoVM(p Machine) (parse.Runtimes, error) {
	if s.skipsGNUSearch(p) {
		return s.runtimesFromOverview(p)
	}
	out, err := s.runInVM(p, "qemu-services", []string{p.Vmid()})
	if err != nil {
		return parse.Runtimes{}, err
	}
	noteBusyBox(p, out)
	toolsOf(p.Entry, p.Guest).noProcessList.Store(out.Exit != 0 && len(out.Stdout) == 0)
	if usesBusyBox(p.Entry, p.Guest) { // as it has just shown
		return s.runtimesFromOverview(p)
	}
	seen, err := parse.HostServices(out.Stdout, true)
	if err == nil && seen.Docker == parse.CannotTell {
		return s.lookAtSockets(p)
	}
	return seen, err
}

// lookAtSockets is the last resort for a VM with BusyBox that cannot run its survey.
func (s *Session) lookAtSockets(p Machine) (parse.Runtimes, error) {
	out, err := s.runInVM(p, "qemu-sockets", []string{p.Vmid()})
	if err != nil {
		return parse.Runtimes{}, err
	}
	return parse.Sockets(out.Stdout), nil
}

// hasNoProcessList reports whether a VM has shown that it lacks GNU grep or /proc.
func hasNoProcessList(p Machine) bool { return toolsOf(p.Entry, p.Guest).noProcessList.Load() }
