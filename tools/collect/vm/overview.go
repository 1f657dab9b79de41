package vm

import (
	"bytes"
	"errors"

	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/machines"
	"pvelens/tools/parse"
	"pvelens/tools/parse/bundle"
	"pvelens/tools/parse/procfs"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

const (
	overviewCommand  = "qemu-overview"
	processesCommand = "qemu-processes"

	dockerListCommand = "qemu-docker-ps"
)

// ReadOverview returns what a scan learns about a VM while it looks for container runtimes, so it
// costs no further Perl start. It is the zero value if the VM could not be searched.
func ReadOverview(s *session.Session, e *session.Entry, p *inventory.Place) parse.VMOverview {
	if _, reason := p.Unreadable(); reason != "" || p.RunsWindows() || !s.Whole {
		return parse.VMOverview{}
	}
	search, _ := searchVM(s, machines.At(e, p)) // the container checks report the failure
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
func searchVM(s *session.Session, p machines.Machine) (vmSearch, error) {
	search, _ := session.Once(s, session.Question{Entry: p.Entry, Form: "overview in parts", Values: p.Vmid()}, func() (vmSearch, error) {
		return searchOverSSH(s, p), nil
	})
	if search.isInParts {
		return search, nil
	}
	return surveyVM(s, p)
}

// searchOverSSH returns the zero value if the survey is needed, which also deals with any failure. A recording
// must hold the survey, and an alert is resolved by the commands that raised it, on whichever route.
func searchOverSSH(s *session.Session, p machines.Machine) vmSearch {
	if s.Via != nil || s.Grades().IsTraced() || s.IsMonitor() || skipsGNUSearch(s, p) || !p.Guest.Routes(s).ReadsOverSSH() {
		return vmSearch{}
	}
	if isRoot, _ := p.Guest.Routes(s).LogIn(); !isRoot { // each part would go to the agent
		return vmSearch{}
	}
	out, err := Run(s, p, processesCommand, []string{p.Vmid()})
	if err != nil || noteBusyBox(p, out) {
		return vmSearch{}
	}
	search, err := parseSearch(s, p, out)
	if err != nil || search.procErr != nil || len(search.proc.Processes) == 0 {
		return vmSearch{}
	}
	noteDockerUnit(s, p) // a wrong guess costs one request
	search.isInParts = true
	return search
}

func surveyVM(s *session.Session, p machines.Machine) (vmSearch, error) {
	return session.Once(s, session.Question{Entry: p.Entry, Form: "overview", Values: p.Vmid()}, func() (vmSearch, error) {
		if !skipsGNUSearch(s, p) {
			if search, err := searchGNUVM(s, p); !errors.Is(err, errRejected) {
				return search, err
			}
		}
		search, err := searchBusyBoxVM(s, p)
		if !session.IsUnrecorded(err) && session.CauseOf(err) != show.CauseNotInspectable {
			return search, err
		}
		// Its grep may be GNU's, although its find is not.
		search, grepErr := searchWithGrep(s, p, err)
		if len(search.proc.Processes) == 0 && !session.IsUnrecorded(err) {
			search.procErr = err
		}
		return search, grepErr
	})
}

var errRejected = errors.New("the VM rejected the options of GNU's tools")

func searchGNUVM(s *session.Session, p machines.Machine) (vmSearch, error) {
	out, err := Run(s, p, session.SurveyCommand, []string{p.Vmid()})
	parts, own, _ := bundle.Split(out.Stdout)
	out.Stdout = own
	if noteBusyBox(p, out) {
		return vmSearch{}, errRejected
	}
	if failure := surveyFailure(out, err); failure != nil {
		search, err := searchWithGrep(s, p, failure)
		keepSurveyParts(s, p, parts, search.overview.Runtimes.Running)
		return search, err
	}
	if err != nil {
		return vmSearch{}, err
	}
	search, err := parseSearch(s, p, out)
	keepSurveyParts(s, p, parts, search.overview.Runtimes.Running)
	return search, err
}

// searchWithGrep reads all but the sockets of containers, which socketsErr has prevented.
func searchWithGrep(s *session.Session, p machines.Machine, socketsErr error) (vmSearch, error) {
	var procErr error
	out, err := Run(s, p, processesCommand, []string{p.Vmid()})
	if session.IsUnrecorded(err) || err != nil && session.AsError(err).Code == show.Internal {
		// The VM has too many open files. A replay follows whichever search was recorded.
		procErr = err
		out, err = Run(s, p, overviewCommand, []string{p.Vmid()})
	}
	if err != nil {
		return vmSearch{}, err
	}
	search, err := parseSearch(s, p, out)
	search.proc.ContainersErr = socketsErr
	if procErr != nil {
		search.proc, search.procErr = procfs.Snapshot{}, procErr
	}
	return search, err
}

func parseSearch(s *session.Session, p machines.Machine, out session.Output) (vmSearch, error) {
	toolsOf(p.Entry, p.Guest).noProcessList.Store(out.Exit != 0 && len(out.Stdout) == 0)
	overview, notes, err := session.ParseOverview(s, out.Stdout)
	if err != nil {
		return vmSearch{}, session.Unread(out.Form.ID, err)
	}
	s.Notes(p.Guest.Node, out.Form.ID, notes)
	search := vmSearch{overview: overview}
	search.proc, _, search.procErr = procfs.Parse(out.Stdout)
	return search, nil
}

// surveyFailure returns why the search that includes the sockets of containers failed, if the one
// without them may succeed.
func surveyFailure(out session.Output, err error) error {
	switch {
	case session.IsUnrecorded(err), err != nil && session.AsError(err).Code == show.Internal:
		return err
	case err != nil:
		return nil
	case out.Exit >= session.ExitTimedOut, // higher statuses are those of a missing or killed program
		len(out.Stdout) == 0 && bytes.Contains(out.Stderr, []byte("find: ")):
		return session.FailureOf(out)
	}
	return nil
}

// ReadProcesses returns the processes and sockets of a running VM, from the same request as
// [ReadOverview]. For the sockets of its containers, see [ReadNamespaces].
func ReadProcesses(s *session.Session, e *session.Entry, p *inventory.Place) (procfs.Snapshot, error) {
	return readProcessesFrom(s, searchVM, e, p)
}

// ReadSurvey is [ReadProcesses] with the sockets of every container, whatever runs it.
func ReadSurvey(s *session.Session, e *session.Entry, p *inventory.Place) (procfs.Snapshot, error) {
	return readProcessesFrom(s, surveyVM, e, p)
}

// ReadNamespaces returns at least the network namespaces of those of a VM's processes that still exist.
func ReadNamespaces(s *session.Session, e *session.Entry, p *inventory.Place, pids []procfs.PID) (map[procfs.PID]*procfs.Network, error) {
	search, _ := searchVM(s, machines.At(e, p)) // ReadProcesses reports a failure
	if search.isInParts {
		return readContainerSockets(s, machines.At(e, p), pids)
	}
	return search.proc.Networks, search.proc.ContainersErr
}

func readProcessesFrom(s *session.Session, searchVM func(*session.Session, machines.Machine) (vmSearch, error), e *session.Entry, p *inventory.Place) (procfs.Snapshot, error) {
	if _, reason := p.Unreadable(); reason != "" {
		return procfs.Snapshot{}, session.NotInspectable(p.Subject(), reason)
	}
	if p.RunsWindows() {
		return procfs.Snapshot{}, session.NotInspectable(p.Subject(), machines.WindowsOS)
	}
	search, err := searchVM(s, machines.At(e, p))
	if err != nil {
		return procfs.Snapshot{}, ClassifyAgentError(s, e, p, err)
	}
	if search.procErr == nil && len(search.proc.Processes) == 0 {
		return procfs.Snapshot{}, session.NotInspectable(p.Subject(), machines.UnsupportedOS)
	}
	return search.proc, search.procErr
}

// readRuntimesFromOverview is look for a VM in a scan.
func readRuntimesFromOverview(s *session.Session, p machines.Machine) (parse.Runtimes, error) {
	search, err := searchVM(s, p)
	overview := search.overview
	switch {
	case session.IsUnrecorded(err) && UsesBusyBox(p.Entry, p.Guest):
		return lookAtSockets(s, p)
	case session.IsUnrecorded(err):
		return Look(s, p)
	case err != nil:
		return parse.Runtimes{}, err
	case overview.Runtimes.Docker == parse.CannotTell:
		return lookAtSockets(s, p)
	}
	return overview.Runtimes, nil
}
