package vm

import (
	"pvelens/tools/collect/machines"
	"pvelens/tools/parse"
	"pvelens/tools/session"
)

// ReadRuntimes makes the survey of a VM only if the call needs it anyway, or if it saves a Perl start.
func ReadRuntimes(s *session.Session, p machines.Machine) (parse.Runtimes, error) {
	return session.Once(s, session.Question{Entry: p.Entry, Form: "services", Values: p.Vmid()}, func() (parse.Runtimes, error) {
		if needsOnlyRuntimes(s, p.Guest) {
			if runtimes, err := Look(s, p); err == nil && runtimes.Docker != parse.CannotTell {
				noteDockerUnit(s, p) // a wrong guess costs one request
				return runtimes, nil
			}
		}
		return readRuntimesFromOverview(s, p)
	})
}

// Look is [ReadRuntimes] for what may have changed in this call.
func Look(s *session.Session, p machines.Machine) (parse.Runtimes, error) {
	if skipsGNUSearch(s, p) {
		return readRuntimesFromOverview(s, p)
	}
	out, err := Run(s, p, "qemu-services", []string{p.Vmid()})
	if err != nil {
		return parse.Runtimes{}, err
	}
	noteBusyBox(p, out)
	toolsOf(p.Entry, p.Guest).noProcessList.Store(out.Exit != 0 && len(out.Stdout) == 0)
	if UsesBusyBox(p.Entry, p.Guest) { // as it has just shown
		return readRuntimesFromOverview(s, p)
	}
	seen, err := parse.HostServices(out.Stdout, true)
	if err == nil && seen.Docker == parse.CannotTell {
		return lookAtSockets(s, p)
	}
	return seen, err
}

// lookAtSockets is the last resort for a VM with BusyBox that cannot run its survey.
func lookAtSockets(s *session.Session, p machines.Machine) (parse.Runtimes, error) {
	out, err := Run(s, p, "qemu-sockets", []string{p.Vmid()})
	if err != nil {
		return parse.Runtimes{}, err
	}
	return parse.Sockets(out.Stdout), nil
}

// HasNoProcessList reports whether a VM has shown that it lacks GNU grep or /proc.
func HasNoProcessList(p machines.Machine) bool { return toolsOf(p.Entry, p.Guest).noProcessList.Load() }
