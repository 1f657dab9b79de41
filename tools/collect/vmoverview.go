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

// ReadVMOverview returns what a scan learns about a VM while it looks for container runtimes, so it
// costs no further Perl start. It is the zero value if the VM could not be searched.
func ReadVMOverview(s *Session, e *Entry, p *Place) parse.VMOverview {
	if _, reason := p.Unreadable(); reason != "" || p.RunsWindows() || !s.Whole {
		return parse.VMOverview{}
	}
	search, _ := searchVM(s, MachineAt(e, p)) // the container checks report the failure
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
func searchVM(s *Session, p Machine) (vmSearch, error) {
	search, _ := Once(s, question{e: p.Entry, form: "overview in parts", values: p.Vmid()}, func() (vmSearch, error) {
		return searchOverSSH(s, p), nil
	})
	if search.isInParts {
		return search, nil
	}
	return surveyVM(s, p)
}

// searchOverSSH returns the zero value if the survey is needed, which also deals with any failure. A recording
// must hold the survey, and an alert is resolved by the commands that raised it, on whichever route.
func searchOverSSH(s *Session, p Machine) vmSearch {
	if s.Via != nil || s.Grades().IsTraced() || s.IsMonitor() || skipsGNUSearch(s, p) || !p.Guest.Routes(s).ReadsOverSSH() {
		return vmSearch{}
	}
	if isRoot, _ := p.Guest.Routes(s).LogIn(); !isRoot { // each part would go to the agent
		return vmSearch{}
	}
	out, err := runInVM(s, p, processesCommand, []string{p.Vmid()})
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

func surveyVM(s *Session, p Machine) (vmSearch, error) {
	return Once(s, question{e: p.Entry, form: "overview", values: p.Vmid()}, func() (vmSearch, error) {
		if !skipsGNUSearch(s, p) {
			if search, err := searchGNUVM(s, p); !errors.Is(err, errRejected) {
				return search, err
			}
		}
		search, err := searchBusyBoxVM(s, p)
		if !IsUnrecorded(err) && CauseOf(err) != show.CauseNotInspectable {
			return search, err
		}
		// Its grep may be GNU's, although its find is not.
		search, grepErr := searchWithGrep(s, p, err)
		if len(search.proc.Processes) == 0 && !IsUnrecorded(err) {
			search.procErr = err
		}
		return search, grepErr
	})
}

var errRejected = errors.New("the VM rejected the options of GNU's tools")

func searchGNUVM(s *Session, p Machine) (vmSearch, error) {
	out, err := runInVM(s, p, surveyCommand, []string{p.Vmid()})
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
func searchWithGrep(s *Session, p Machine, socketsErr error) (vmSearch, error) {
	var procErr error
	out, err := runInVM(s, p, processesCommand, []string{p.Vmid()})
	if IsUnrecorded(err) || err != nil && AsError(err).Code == show.Internal {
		// The VM has too many open files. A replay follows whichever search was recorded.
		procErr = err
		out, err = runInVM(s, p, overviewCommand, []string{p.Vmid()})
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

func parseSearch(s *Session, p Machine, out Output) (vmSearch, error) {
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

// ReadVMProcesses returns the processes and sockets of a running VM, from the same request as
// [ReadVMOverview]. For the sockets of its containers, see [ReadVMNamespaces].
func ReadVMProcesses(s *Session, e *Entry, p *Place) (procfs.Snapshot, error) {
	return readProcessesFrom(s, searchVM, e, p)
}

// ReadVMSurvey is [ReadVMProcesses] with the sockets of every container, whatever runs it.
func ReadVMSurvey(s *Session, e *Entry, p *Place) (procfs.Snapshot, error) {
	return readProcessesFrom(s, surveyVM, e, p)
}

// ReadVMNamespaces returns at least the network namespaces of those of a VM's processes that still exist.
func ReadVMNamespaces(s *Session, e *Entry, p *Place, pids []procfs.PID) (map[procfs.PID]*procfs.Network, error) {
	search, _ := searchVM(s, MachineAt(e, p)) // ReadProcesses reports a failure
	if search.isInParts {
		return readVMContainerSockets(s, MachineAt(e, p), pids)
	}
	return search.proc.Networks, search.proc.ContainersErr
}

func readProcessesFrom(s *Session, searchVM func(*Session, Machine) (vmSearch, error), e *Entry, p *Place) (procfs.Snapshot, error) {
	if _, reason := p.Unreadable(); reason != "" {
		return procfs.Snapshot{}, NotInspectable(p.Subject(), reason)
	}
	if p.RunsWindows() {
		return procfs.Snapshot{}, NotInspectable(p.Subject(), windowsOS)
	}
	search, err := searchVM(s, MachineAt(e, p))
	if err != nil {
		return procfs.Snapshot{}, classifyAgentError(s, e, p, err)
	}
	if search.procErr == nil && len(search.proc.Processes) == 0 {
		return procfs.Snapshot{}, NotInspectable(p.Subject(), unsupportedOS)
	}
	return search.proc, search.procErr
}

// readRuntimesFromOverview is look for a VM in a scan.
func readRuntimesFromOverview(s *Session, p Machine) (parse.Runtimes, error) {
	search, err := searchVM(s, p)
	overview := search.overview
	switch {
	case IsUnrecorded(err) && usesBusyBox(p.Entry, p.Guest):
		return lookAtSockets(s, p)
	case IsUnrecorded(err):
		return lookIntoVM(s, p)
	case err != nil:
		return parse.Runtimes{}, err
	case overview.Runtimes.Docker == parse.CannotTell:
		return lookAtSockets(s, p)
	}
	return overview.Runtimes, nil
}
