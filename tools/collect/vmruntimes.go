package collect

import "pvelens/tools/parse"

// readVMRuntimes makes the survey of a VM only if the call needs it anyway, or if it saves a Perl start.
func readVMRuntimes(s *Session, p Machine) (parse.Runtimes, error) {
	return Once(s, question{e: p.Entry, form: "services", values: p.Vmid()}, func() (parse.Runtimes, error) {
		if needsOnlyRuntimes(s, p.Guest) {
			if runtimes, err := lookIntoVM(s, p); err == nil && runtimes.Docker != parse.CannotTell {
				noteDockerUnit(s, p) // a wrong guess costs one request
				return runtimes, nil
			}
		}
		return readRuntimesFromOverview(s, p)
	})
}

// lookIntoVM is [readVMRuntimes] for what may have changed in this call.
func lookIntoVM(s *Session, p Machine) (parse.Runtimes, error) {
	if skipsGNUSearch(s, p) {
		return readRuntimesFromOverview(s, p)
	}
	out, err := runInVM(s, p, "qemu-services", []string{p.Vmid()})
	if err != nil {
		return parse.Runtimes{}, err
	}
	noteBusyBox(p, out)
	toolsOf(p.Entry, p.Guest).noProcessList.Store(out.Exit != 0 && len(out.Stdout) == 0)
	if usesBusyBox(p.Entry, p.Guest) { // as it has just shown
		return readRuntimesFromOverview(s, p)
	}
	seen, err := parse.HostServices(out.Stdout, true)
	if err == nil && seen.Docker == parse.CannotTell {
		return lookAtSockets(s, p)
	}
	return seen, err
}

// lookAtSockets is the last resort for a VM with BusyBox that cannot run its survey.
func lookAtSockets(s *Session, p Machine) (parse.Runtimes, error) {
	out, err := runInVM(s, p, "qemu-sockets", []string{p.Vmid()})
	if err != nil {
		return parse.Runtimes{}, err
	}
	return parse.Sockets(out.Stdout), nil
}

// hasNoProcessList reports whether a VM has shown that it lacks GNU grep or /proc.
func hasNoProcessList(p Machine) bool { return toolsOf(p.Entry, p.Guest).noProcessList.Load() }
