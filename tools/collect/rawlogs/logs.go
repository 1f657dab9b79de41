package rawlogs

import (
	"bytes"
	"cmp"
	"regexp"
	"strings"

	"pvelens/allowlist"
	"pvelens/tools/collect/docker"
	"pvelens/tools/collect/guestos"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/lxc"
	"pvelens/tools/collect/machines"
	"pvelens/tools/collect/vm"
	"pvelens/tools/parse"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// A LogCommand is the ID of a log command without its prefix host-, lxc- or qemu-.
type LogCommand string

// The log commands.
const (
	JournalLog     LogCommand = "journal"
	UnitJournalLog LogCommand = "unit-journal"
	LogFiles       LogCommand = "log-files"
	DockerLog      LogCommand = "docker-logs"
	DockerHealth   LogCommand = "docker-health"
	PodmanLog      LogCommand = "podman-logs"
	PodmanHealth   LogCommand = "podman-health"
	TaskLog        LogCommand = "task-log"

	RootlessDockerLog   LogCommand = "rootless-docker-logs" // takes a UID before the ID
	BackupServerTaskLog LogCommand = "pbs-task-log"
	NamedJournalLog     LogCommand = "named-journal"
)

// A LogReply is what a log command printed. It is not redacted yet.
type LogReply struct {
	Stdout, Stderr []byte
	// Cut is set if a size or time limit ended the output early.
	Cut bool
	// Failure is set if the command failed after it had printed something.
	Failure error
	// Limit is the most lines, or bytes of each file, that were asked for. It is 0 for the command's usual limit.
	Limit int
	// Health is the output of [DockerHealth] for the container, if that came with its log.
	Health []byte
}

// Errors of [Read] that describe the machine rather than a fault.
var (
	ErrNoJournal error = session.NotInspectable("", "it has no systemd journal")
	ErrNoLogKept error = session.NotInspectable("", "its log driver keeps nothing that can be read")
)

// Read runs a log command on a host, or in its guest if that is not nil. No error quotes what
// the command printed.
func Read(s *session.Session, e *session.Entry, guest *inventory.Place, command LogCommand, values ...string) (LogReply, error) {
	if host := FindHost(s, guest); host != nil {
		return readLog(s, host, nil, command, values)
	}
	reply, err := readLog(s, e, guest, command, values)
	if host := hostWithLogs(s, guest); host != nil && session.CauseOf(err) == show.CauseNotAllowed { // by the node's gate
		return readLog(s, host, nil, command, values)
	}
	return reply, err
}

func readLog(s *session.Session, e *session.Entry, guest *inventory.Place, command LogCommand, values []string) (LogReply, error) {
	if err := CheckAccess(s, e, guest); err != nil {
		return LogReply{}, err
	}
	place := machines.At(e, guest)
	if guest != nil {
		values = append([]string{place.Vmid()}, values...)
	}
	if err := Prepare(s, place, command); err != nil {
		return LogReply{}, err
	}
	id := show.If(command != TaskLog && command != BackupServerTaskLog, place.Kind()+"-") + string(command)
	read, err := session.Once(s, session.Question{Entry: e, Form: "log " + id, Values: strings.Join(values, " ")}, func() (logOutput, error) {
		if out, isPart := vm.TakePart(s, e, id, values); isPart {
			return logOutput{Output: out}, nil
		}
		if command == RootlessDockerLog {
			return readRootlessLog(s, place, values)
		}
		if place.Kind() == "qemu" {
			return readVMLog(s, place, command, id, values)
		}
		out, err := s.Exec(s.Ctx, e, id, values...)
		return logOutput{Output: out}, err
	})
	out := read.Output
	reply := LogReply{Stdout: out.Stdout, Stderr: out.Stderr, Cut: out.Truncated, Limit: read.limit, Health: read.health}
	switch {
	case err != nil && session.AsError(err).Code == show.Timeout && len(out.Stdout) > 0:
		reply.Cut = true
	case err != nil:
		return LogReply{}, withoutQuote(session.AsError(err), out)
	case !out.Truncated:
		if reply.Failure = logFailure(command, out); reply.Failure != nil && len(out.Stdout) == 0 {
			return LogReply{}, reply.Failure
		}
	}
	return reply, nil
}

// Prepare finds out whether a guest can run commands, which container runtimes run, and
// what is mounted on demand.
func Prepare(s *session.Session, p machines.Machine, command LogCommand) error {
	_, err := ReadRuntimes(s, p.Entry, p.Guest)
	switch {
	case p.Guest == nil && (command == JournalLog || command == UnitJournalLog):
		return nil
	case p.Kind() == "lxc" && lxc.IsFrozen(s, p.Entry, p.Guest.VMID):
		return session.NotInspectable(p.Guest.Subject(), machines.ContainerFrozen)
	case p.Kind() == "lxc" && command == LogFiles:
		return lxc.LookInto(s, p)
	}
	return err
}

// ReadRuntimes returns the container runtimes whose logs can be read on a host or in its guest.
// A node has none.
func ReadRuntimes(s *session.Session, e *session.Entry, guest *inventory.Place) (parse.Runtimes, error) {
	if host := docker.FindFallbackHost(s, guest); host != nil {
		e, guest = host, nil
	}
	switch {
	case guest == nil && e.Role != allowlist.Docker:
		return parse.Runtimes{}, nil
	case guest == nil:
		return guestos.ReadRuntimes(s, machines.At(e, nil))
	case guest.Type == "lxc":
		return guestos.ReadRuntimes(s, machines.At(e, guest))
	case guest.RunsWindows():
		return parse.Runtimes{}, session.NotInspectable(guest.Subject(), machines.WindowsOS)
	}
	if _, reason := guest.Unreadable(); reason != "" {
		return parse.Runtimes{}, session.NotInspectable(guest.Subject(), reason)
	}
	runtimes, err := guestos.ReadRuntimes(s, machines.At(e, guest))
	if vm.AgentTroubleOf(err) != parse.NoTrouble {
		err = vm.ClassifyAgentError(s, e, guest, err)
	}
	return runtimes, err
}

var (
	// MissingPath is expected: most machines lack Docker's directory, and logs are rotated.
	MissingPath = regexp.MustCompile(`(?m)^.*No such file or directory\n?`)
	// findError matches a line of find, stat or tail, and not a warning of Perl or sudo.
	findError = regexp.MustCompile(`(?m)^(?:/usr/bin/)?(?:find|stat|tail):`)
)

// logFailure returns why a log command that ran to its end did not succeed, or nil.
func logFailure(command LogCommand, out session.Output) error {
	own := session.WithoutLogText(out).Stderr
	says := func(words string) bool { return out.Exit != 0 && bytes.Contains(bytes.ToLower(own), []byte(words)) }
	failed := out.Exit != 0
	switch command {
	case JournalLog, UnitJournalLog, NamedJournalLog:
		if parse.WithoutSystemd(out.Exit, own) && !says("/usr/bin/lxc-attach") {
			return ErrNoJournal
		}
		// Like grep, journalctl can exit with 1 if it finds nothing.
		failed = out.Exit > 1 || out.Exit == 1 && parse.JournalctlFailed(own)
	case LogFiles:
		if out.Exit == 1 && says("permission denied") {
			return session.Errorf(show.PermissionDenied, "this user may not read some of them").WithHint("log in as root, or use the gate")
		}
		failed = out.Exit > 1 || out.Exit == 1 && findError.Match(MissingPath.ReplaceAll(own, nil))
	case DockerLog, PodmanLog, RootlessDockerLog:
		if says("does not support reading") || says("'none' log driver") {
			return ErrNoLogKept
		}
		if says("no such container") {
			return session.Errorf(show.NotFound, "it has just been removed")
		}
	case DockerHealth, PodmanHealth:
		failed = failed && !says("no such container")
	}
	bad := session.Failure(out)
	if !failed && (bad == nil || bad.Code != show.PermissionDenied) {
		return nil
	}
	return withoutQuote(cmp.Or(bad, session.ExitError(out)), out)
}

// withoutQuote removes standard error from a message, where it could be a file's name or text.
func withoutQuote(e *session.Error, out session.Output) *session.Error {
	plain := *e
	if line := session.FirstLine(session.WithoutLogText(out).Stderr); line != "" {
		plain.Message = strings.ReplaceAll(plain.Message, ": "+line, "")
	}
	return &plain
}
