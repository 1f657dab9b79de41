package rawlogs

import (
	"bytes"
	"errors"
	"regexp"
	"slices"
	"strconv"

	"pvelens/tools/collect/docker"
	"pvelens/tools/collect/guestos"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/machines"
	"pvelens/tools/collect/vm"
	"pvelens/tools/parse"
	"pvelens/tools/parse/bundle"
	"pvelens/tools/parse/runtimes"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// This file reads a VM's logs in portions that its guest agent can deliver in time.

const (
	fileTailsCommand = "qemu-log-files-tail"
	// replyKB is the size of a reply that qm receives in well under a second.
	replyKB = 800
)

// A logOutput is the output of a log command, with the fields of the same names in [LogReply].
type logOutput struct {
	session.Output
	limit  int
	health []byte
}

// errNeedsFixedSize means that a VM cannot run the command with a chosen size, or that there is none.
var errNeedsFixedSize = errors.New("the command is not supported")

// readVMLog falls back on the command with a fixed size, which is id.
func readVMLog(s *session.Session, p machines.Machine, command LogCommand, id string, values []string) (logOutput, error) {
	out, err := readLogTail(s, p, command, values)
	if err == nil && command == LogFiles {
		return readPastAgentRequests(s, p, out), nil
	}
	if !errors.Is(err, errNeedsFixedSize) {
		return out, err
	}
	whole, err := readLogInVM(s, p, id, values)
	return logOutput{Output: whole}, err
}

// readLogTail reads a tenth of the usual amount if that is too much, as with very long lines.
func readLogTail(s *session.Session, p machines.Machine, command LogCommand, values []string) (logOutput, error) {
	id, limits := tailCommand(s, p, command)
	out, err := logOutput{}, errNeedsFixedSize
	for _, out.limit = range limits {
		out.Output, err = readLogInVM(s, p, id, append(slices.Clone(values), strconv.Itoa(out.limit)))
		if !errors.Is(err, vm.ErrReplyTooLarge) {
			break
		}
	}
	switch {
	case command == JournalLog && parse.WithoutJournalSearch(out.Exit, out.Stderr) && !parse.WithoutSystemd(out.Exit, out.Stderr):
		return logOutput{}, errNeedsFixedSize
	case command == DockerLog && err == nil && len(out.Stdout) == 0: // Docker has stopped
		return logOutput{}, errNeedsFixedSize
	case command == DockerLog:
		return splitContainerOutput(out), err
	}
	return out, err
}

// tailCommand returns the command that takes a size, and the sizes to try. There may be none.
func tailCommand(s *session.Session, p machines.Machine, command LogCommand) (id string, limits []int) {
	lines := []int{1000, 100}
	switch command {
	case JournalLog:
		return "qemu-journal-tail", lines
	case UnitJournalLog:
		return "qemu-unit-journal-tail", lines
	case LogFiles:
		const longestKB, usualFiles = 65, 8
		runtimes, _ := guestos.ReadRuntimes(s, p) // prepareLogRead has reported a failure
		kB := min(replyKB/(usualFiles+len(runtimes.Running)+podLogCount(runtimes)), longestKB)
		return fileTailsCommand, []int{1000 * max(kB, 1), 1000 * max(kB/10, 1)}
	case DockerLog:
		if vm.HasDockerUnit(s, p) {
			return "qemu-docker-logs-tail", lines
		}
	}
	return "", nil
}

// listedFile matches a line of the listing that precedes the tails.
var listedFile = regexp.MustCompile(`(?m)^\d+ (\d{1,15}) (/var/log/messages)?`)

// readPastAgentRequests reads longer tails if the agent's notes of requests fill that of BusyBox's
// syslog, and the reply has room. Unlike a journal, that file cannot be filtered in the VM.
func readPastAgentRequests(s *session.Session, p machines.Machine, first logOutput) logOutput {
	const wholeSyslog, manyRequests = 209_000, 50 // BusyBox rotates at 200 KiB
	listing, tails, _ := bytes.Cut(first.Stdout, []byte("\n==> "))
	var sizes []int
	isCut := false
	for _, file := range listedFile.FindAllSubmatch(listing, -1) {
		size, _ := strconv.Atoi(string(file[1])) // only digits match
		sizes, isCut = append(sizes, size), isCut || file[2] != nil && size > first.limit
	}
	if !isCut || bytes.Count(tails, []byte("info: guest-ping called")) < manyRequests {
		return first
	}
	for limit := wholeSyslog; limit >= 2*first.limit; limit -= 10_000 {
		total := 0
		for _, size := range sizes {
			total += min(size, limit)
		}
		if total > 1000*replyKB {
			continue
		}
		out, err := readLogInVM(s, p, fileTailsCommand, []string{p.Vmid(), strconv.Itoa(limit)})
		if err != nil {
			return first // which says where it ends
		}
		return logOutput{Output: out, limit: limit}
	}
	return first
}

// splitContainerOutput turns the output of qemu-docker-logs-tail into that of qemu-docker-logs. A log
// can hold anything, so no heading is looked for in it.
func splitContainerOutput(out logOutput) logOutput {
	head, log, _ := bytes.Cut(out.Stdout, bundle.Heading("qemu-docker-logs"))
	if parts, _, _ := bundle.Split(head); len(parts) == 1 {
		out.health = parts[0].Stdout
	}
	log, succeeded := bytes.CutSuffix(log, bundle.Heading("ok"))
	if !succeeded && out.Exit == 0 {
		out.Exit = 1
	}
	out.Stdout = log
	return out
}

// PreviewFiles is [Read] for the files of a VM, for a diagnosis that does not yet know
// which logs it needs. A later ReadLog reads them again. ok is false after any failure.
func PreviewFiles(s *session.Session, e *session.Entry, guest *inventory.Place) (_ LogReply, ok bool) {
	place := machines.At(e, guest)
	if guest.Type != "qemu" || CheckAccess(s, e, guest) != nil || FindHost(s, guest) != nil || Prepare(s, place, LogFiles) != nil {
		return LogReply{}, false
	}
	out, err := session.Once(s, session.Question{Entry: e, Form: "preview of log files", Values: place.Vmid()}, func() (logOutput, error) {
		return readLogTail(s, place, LogFiles, []string{place.Vmid()})
	})
	return LogReply{Stdout: out.Stdout, Limit: out.limit}, err == nil && !out.Truncated && logFailure(LogFiles, out.Output) == nil
}

// readLogInVM is runInVM for output that is of use even if it is cut.
func readLogInVM(s *session.Session, p machines.Machine, id string, values []string) (session.Output, error) {
	out, trouble, err := p.Guest.Routes(s).Ask(p.Entry, id, values...)
	inner := session.Output{Form: out.Form, Root: true}
	if err == nil {
		err = vm.SlowCommandError(out)
	}
	switch {
	case err != nil:
		return inner, err
	case out.Truncated:
	case trouble == parse.NoProgram:
		return inner, session.NotInspectable(p.Guest.Subject(), machines.UnsupportedOS)
	case trouble != parse.NoTrouble:
		return inner, vm.ClassifyAgentError(s, p.Entry, p.Guest, vm.AgentTrouble(trouble, out))
	}
	inner.Result, err = unwrapLogReply(out.Stdout)
	if err == nil && (inner.Exit == 124 || inner.Exit == 143) { // timeout of GNU and of BusyBox
		return inner, session.Errorf(show.Timeout, "%s exceeded its time limit in the guest", id)
	}
	return inner, err
}

// podLogCount estimates the log files of pods. A sandbox has none, but stands for an earlier run.
func podLogCount(seen parse.Runtimes) int {
	for _, instance := range seen.Further {
		if instance.Kind == runtimes.Kubernetes {
			return len(instance.Cgroups)
		}
	}
	return 0
}

// readRootlessLog takes a UID and a container's ID after any VMID.
func readRootlessLog(s *session.Session, p machines.Machine, values []string) (log logOutput, err error) {
	id := p.Kind() + "-" + string(RootlessDockerLog)
	withLines := func(lines string) []string { return append(slices.Clone(values), lines) }
	if p.Kind() != "qemu" {
		log.Output, err = s.Exec(s.Ctx, p.Entry, id, withLines("1000")...)
	} else if log.Output, err = readLogInVM(s, p, id, withLines("1000")); err == vm.ErrReplyTooLarge {
		log.limit = 100
		log.Output, err = readLogInVM(s, p, id, withLines("100"))
	}
	if err == nil {
		log.Output, err = docker.WithoutUserName(log.Output)
	}
	return splitContainerOutput(log), err
}
