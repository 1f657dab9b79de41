package collect

import (
	"bytes"
	"errors"

	"pvelens/tools/parse"
	"pvelens/tools/parse/bundle"
	"pvelens/tools/parse/procfs"
	"pvelens/tools/show"
)

const (
	overviewCommand  = "qemu-overview"
	processesCommand = "qemu-processes"

	dockerListCommand = "qemu-docker-ps"
)

// VMOverview returns what a scan learns about a VM while it looks for container runtimes, so it
// costs no further Perl start. It is the zero value if the VM could not be searched.
func (s *Session) VMOverview(e *Entry, p *Place) parse.VMOverview {
	if _, reason := p.Unreadable(); reason != "" || p.RunsWindows() || !s.Whole {
		return parse.VMOverview{}
	}
	search, _ := s.searchVM(MachineAt(e, p)) // the container checks report the failure
	return search.overview
}

// A vmSearch is the output of the one command that searches a VM's /proc and /etc.
type vmSearch struct {
	overview parse.VMOverview
	proc     procfs.Snapshot
	procErr  error // why only the overview was read
	// isInParts is set if the sockets of containers are left to a command of their own.
	isInParts bool
}

// searchVM makes the survey only where it saves Perl starts, because it runs a program for each process to find
// the sockets of containers.
func (s *Session) searchVM(p Machine) (vmSearch, error) {
	search, _ := Once(s, question{e: p.Entry, form: "overview in parts", values: p.Vmid()}, func() (vmSearch, error) {
		return s.searchOverSSH(p), nil
	})
	if search.isInParts {
		return search, nil
	}
	return s.surveyVM(p)
}

// searchOverSSH returns the zero value if the survey is needed, which also deals with any failure. A recording
// must hold the survey, and an alert is resolved by the commands that raised it, on whichever route.
func (s *Session) searchOverSSH(p Machine) vmSearch {
	if s.Via != nil || s.Grades().IsTraced() || s.IsMonitor() || s.skipsGNUSearch(p) || !p.Guest.Routes(s).ReadsOverSSH() {
		return vmSearch{}
	}
	if isRoot, _ := p.Guest.Routes(s).LogIn(); !isRoot { // each part would go to the agent
		return vmSearch{}
	}
	out, err := s.runInVM(p, processesCommand, []string{p.Vmid()})
	if err != nil || noteBusyBox(p, out) {
		return vmSearch{}
	}
	search, err := s.parseSearch(p, out)
	if err != nil || search.procErr != nil || len(search.proc.Processes) == 0 {
		return vmSearch{}
	}
	s.noteDockerUnit(p) // a wrong guess costs one request
	search.isInParts = true
	return search
}

func (s *Session) surveyVM(p Machine) (vmSearch, error) {
	return Once(s, question{e: p.Entry, form: "overview", values: p.Vmid()}, func() (vmSearch, error) {
		if !s.skipsGNUSearch(p) {
			if search, err := s.searchGNUVM(p); !errors.Is(err, errRejected) {
				return search, err
			}
		}
		search, err := s.searchBusyBoxVM(p)
		if !IsUnrecorded(err) && CauseOf(err) != show.CauseNotInspectable {
			return search, err
		}
		// Its grep may be GNU's, although its find is not.
		search, grepErr := s.searchWithGrep(p, err)
		if len(search.proc.Processes) == 0 && !IsUnrecorded(err) {
			search.procErr = err
		}
		return search, grepErr
	})
}

var errRejected = errors.New("the VM rejected the options of GNU's tools")

func (s *Session) searchGNUVM(p Machine) (vmSearch, error) {
	out, err := s.runInVM(p, surveyCommand, []string{p.Vmid()})
	parts, own, _ := bundle.Split(out.Stdout)
	out.Stdout = own
	if noteBusyBox(p, out) {
		return vmSearch{}, errRejected
	}
	if failure := surveyFailure(out, err); failure != nil {
		search, err := s.searchWithGrep(p, failure)
		s.keepSurveyParts(p, parts, search.overview.Runtimes.Running)
		return search, err
	}
	if err != nil {
		return vmSearch{}, err
	}
	search, err := s.parseSearch(p, out)
	s.keepSurveyParts(p, parts, search.overview.Runtimes.Running)
	return search, err
}

// searchWithGrep reads all but the sockets of containers, which socketsErr has prevented.
func (s *Session) searchWithGrep(p Machine, socketsErr error) (vmSearch, error) {
	var procErr error
	out, err := s.runInVM(p, processesCommand, []string{p.Vmid()})
	if IsUnrecorded(err) || err != nil && AsError(err).Code == show.Internal {
		// The VM has too many open files. A replay follows whichever search was recorded.
		procErr = err
		out, err = s.runInVM(p, overviewCommand, []string{p.Vmid()})
	}
	if err != nil {
		return vmSearch{}, err
	}
	search, err := s.parseSearch(p, out)
	search.proc.ContainersErr = socketsErr
	if procErr != nil {
		search.proc, search.procErr = procfs.Snapshot{}, procErr
	}
	return search, err
}

func (s *Session) parseSearch(p Machine, out Output) (vmSearch, error) {
	toolsOf(p.Entry, p.Guest).noProcessList.Store(out.Exit != 0 && len(out.Stdout) == 0)
	overview, notes, err := ParseOverview(s, out.Stdout)
	if err != nil {
		return vmSearch{}, Unread(out.Form.ID, err)
	}
	s.Notes(p.Guest.Node, out.Form.ID, notes)
	search := vmSearch{overview: overview}
	search.proc, _, search.procErr = procfs.Parse(out.Stdout)
	return search, nil
}

// surveyFailure returns why the search that includes the sockets of containers failed, if the one
// without them may succeed.
func surveyFailure(out Output, err error) error {
	switch {
	case IsUnrecorded(err), err != nil && AsError(err).Code == show.Internal:
		return err
	case err != nil:
		return nil
	case out.Exit >= exitTimedOut, // higher statuses are those of a missing or killed program
		len(out.Stdout) == 0 && bytes.Contains(out.Stderr, []byte("find: ")):
		return failureOf(out)
	}
	return nil
}

// VMProcesses returns the processes and sockets of a running VM, from the same request as
// [Session.VMOverview]. For the sockets of its containers, see [Session.VMNamespaces].
func (s *Session) VMProcesses(e *Entry, p *Place) (procfs.Snapshot, error) {
	return s.processesFrom(s.searchVM, e, p)
}

// VMSurvey is [Session.VMProcesses] with the sockets of every container, whatever runs it.
func (s *Session) VMSurvey(e *Entry, p *Place) (procfs.Snapshot, error) {
	return s.processesFrom(s.surveyVM, e, p)
}

// VMNamespaces returns at least the network namespaces of those of a VM's processes that still exist.
func (s *Session) VMNamespaces(e *Entry, p *Place, pids []procfs.PID) (map[procfs.PID]*procfs.Network, error) {
	search, _ := s.searchVM(MachineAt(e, p)) // VMProcesses reports a failure
	if search.isInParts {
		return s.vmContainerSockets(MachineAt(e, p), pids)
	}
	return search.proc.Networks, search.proc.ContainersErr
}

func (s *Session) processesFrom(searchVM func(Machine) (vmSearch, error), e *Entry, p *Place) (procfs.Snapshot, error) {
	if _, reason := p.Unreadable(); reason != "" {
		return procfs.Snapshot{}, NotInspectable(p.Subject(), reason)
	}
	if p.RunsWindows() {
		return procfs.Snapshot{}, NotInspectable(p.Subject(), windowsOS)
	}
	search, err := searchVM(MachineAt(e, p))
	if err != nil {
		return procfs.Snapshot{}, s.agentLimit(e, p, err)
	}
	if search.procErr == nil && len(search.proc.Processes) == 0 {
		return procfs.Snapshot{}, NotInspectable(p.Subject(), unsupportedOS)
	}
	return search.proc, search.procErr
}

// runtimesFromOverview is look for a VM in a scan.
func (s *Session) runtimesFromOverview(p Machine) (parse.Runtimes, error) {
	search, err := s.searchVM(p)
	overview := search.overview
	switch {
	case IsUnrecorded(err) && usesBusyBox(p.Entry, p.Guest):
		return s.lookAtSockets(p)
	case IsUnrecorded(err):
		return s.lookIntoVM(p)
	case err != nil:
		return parse.Runtimes{}, err
	case overview.Runtimes.Docker == parse.CannotTell:
		return s.lookAtSockets(p)
	}
	return overview.Runtimes, nil
}
