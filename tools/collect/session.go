package collect

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"pvelens/allowlist"
	"pvelens/tools/parse/reply"
	"pvelens/tools/show"
	"pvelens/transport"
)

// A Session is one tool call. It is the only path to a node: every command goes
// through allowlist.Check here, and every answer's problems are kept here.
type Session struct {
	// WantsFresh is set for the monitor, which takes from other calls only what is seconds old.
	WantsFresh bool

	*Fleet
	// Detailed is set when detail=detailed was asked for.
	Detailed bool
	// Whole is set for an audit: a storage's disks are wanted beside its archives, and each
	// node's backup defaults.
	Whole bool
	// Deep is set when checks that are too costly for a routine scan run as well.
	Deep bool
	// Fields are the fields of the rows that were asked for; nil is all.
	Fields []string
	// Tool is the question, as the audit log names it.
	Tool string

	Env           *Env
	Ctx, Caller   context.Context
	Cancel        context.CancelFunc
	Begun, Judged time.Time
	answered      atomic.Bool
	lacks         atomic.Bool // something that the answer needs was not read

	parent    *Session // set in a view, which uses the caches of its parent
	reportsTo *Session // set in the view of a check
	directory atomic.Pointer[Directory]
	sights    sights   // what was seen to run
	once      Memory   // what was worked out in this call, see Once
	memory    Memory   // see CallMemory
	ahead     sync.Map // what was asked before it was needed, see Ahead
	sent      sync.Map // how much each entry has sent, see held
	excluded  sync.Map // what an access level has kept from the call, see Excluded
	reuse     Reuse
	narration atomic.Pointer[narration]
	traced    bool       // see TraceReads
	grades    sync.Map   // the reply.Grade of each question
	reads     *reply.Log // what a check has read; nil outside one, or if reads are not traced

	Mu       sync.Mutex
	Problems []show.Problem
	sources  []show.Source
	recorded map[show.Problem]bool // indexes Problems, see addProblem
}

// IsAnswered reports whether the call has ended.
func (s *Session) IsAnswered() bool { return s.root().answered.Load() }

// Close ends the call. Commands that nobody waits for any more have a context
// of their own.
func (s *Session) Close() {
	s.answered.Store(true)
	s.Cancel()
}

// deepDeadlineFactor allows for the second or two that a deep scan spends in each guest.
const deepDeadlineFactor = 6

// UseDeepDeadline lengthens the deadline for a deep scan. Call it before the first command.
func (s *Session) UseDeepDeadline() {
	s.Cancel()
	limit := deepDeadlineFactor * s.Profile.Deadline
	late := Errorf(show.Timeout, "the scan exceeded its deadline of %s", limit).
		WithHint("raise `deadline` in the profile; this scan may take %d times as long", deepDeadlineFactor)
	s.Ctx, s.Cancel = context.WithTimeoutCause(s.Caller, limit, late)
}

// Finish writes into the report how far it can be trusted.
func (s *Session) Finish(a *show.Answer) {
	s.Mu.Lock()
	defer s.Mu.Unlock()
	a.Profile = s.Profile.Name
	a.CollectedAt = s.Begun.UTC().Format(time.RFC3339)
	if !s.Judged.Equal(s.Begun) {
		a.JudgedAt = s.Judged.UTC().Format(time.RFC3339)
	}
	a.Source, a.Fields = s.Source, s.Fields
	a.Problems = s.mergeLimits(append(a.Problems, s.Problems...))
	a.Complete = s.IsComplete()
	a.ReusedAgeS = cmp.Or(a.ReusedAgeS, s.Reuse().age(s.IsMonitor()))
	if s.Detailed {
		a.Sources = append(a.Sources, s.sources...)
	}
	a.Sort()
}

type clientKey struct{}

// ForClient returns a context whose questions are noted in the audit log as those
// of an MCP client. What it calls itself is foreign text.
func ForClient(ctx context.Context, name string) context.Context {
	const most = 60
	name = cmp.Or(strings.Join(strings.Fields(show.Clean(name)), " "), "unnamed")
	return context.WithValue(ctx, clientKey{}, show.Clip(name, most))
}

// Client is who asks by ForClient, or "".
func Client(ctx context.Context) string {
	name, _ := ctx.Value(clientKey{}).(string)
	return name
}

// asked tells the audit log on whose behalf a command runs.
func (s *Session) asked(ctx context.Context, e *Entry) context.Context {
	return transport.AskedBy(ctx, transport.Asker{
		Tool: s.Tool, Client: Client(s.Caller), Profile: s.Profile.Name, PVENode: e.Node(), Call: uint64(s.Reuse().CallNumber()),
	})
}

// SudoTrouble says why sudo did not start a command, or nil. The exit status is
// then sudo's own: taken for the command's, 1 would be an empty answer.
func SudoTrouble(out Output) *Error {
	if out.Exit == 0 || len(out.Stdout) > 0 {
		return nil
	}
	out = withoutLogText(out)
	text := string(bytes.ToLower(out.Stderr))
	if strings.Contains(text, "/usr/bin/sudo") && (strings.Contains(text, "no such file") || strings.Contains(text, "not found")) {
		return Errorf(show.PermissionDenied, "%s needs %s, and sudo is not installed on the node", out.Form.ID, rightsText(out.Form.Rights)).
			WithHint("on the node: apt install sudo; or log in as root")
	}
	for line := range strings.Lines(string(out.Stderr)) {
		low := strings.ToLower(line)
		if !slices.ContainsFunc(sudoSays, func(words string) bool { return strings.Contains(low, words) }) {
			continue
		}
		_, why, ok := strings.Cut(line, "sudo: ")
		if !ok {
			why = line
		}
		command, program := out.Form.ID, out.Form.Argv[0]
		if wrapper := out.Form.MemoryLimit(); wrapper != nil && out.Become != allowlist.ViaGate {
			program = wrapper[0]
			command += " through " + program
		}
		e := Errorf(show.PermissionDenied, "sudo refused to run %s for this user: %s", command, show.ID(strings.TrimSpace(why)))
		switch {
		case out.Become == allowlist.ViaGate:
			return e.WithHint("on the node, run the gate's install script again: it lets the user start the gate as root")
		case out.Form.Rights == allowlist.WWWData:
			return e.WithHint("add the user to the group www-data, allow %s in sudoers with NOPASSWD, or use the gate: `pvelens gate install-script`", program)
		}
		return e.WithHint("allow %s in sudoers with NOPASSWD, or use the gate: `pvelens gate install-script`", program)
	}
	return nil
}

// sudoSaysUnlisted are words of sudo and sudo-rs when no rule lets the user run a program without a password.
var sudoSaysUnlisted = []string{"a password is required", "authentication is required", "not allowed to execute", "i'm sorry"}

// sudoSays are their words whenever they do not start the command.
var sudoSays = append([]string{
	"required to read the password", "authentication required", "authentication failed",
	"is not in the sudoers", "is not allowed to run", "may not run sudo", "must have a tty", "no tty present",
	"no new privileges", "effective uid is not 0", "must be owned by uid 0", "must be setuid", "no valid sudoers sources", "account validation failure", "pam account",
}, sudoSaysUnlisted...)

func (s *Session) record(e *Entry, c allowlist.Command, r transport.Result) {
	if !s.Detailed {
		return
	}
	s.Mu.Lock()
	defer s.Mu.Unlock()
	s.sources = append(s.sources, show.Source{Node: e.Name(), Form: c.ID(), Exit: r.Exit, Ms: r.Elapsed.Milliseconds()})
}

// Ask is exec for commands of which only a good exit is of use. With become =
// sudo it learns once whether files of www-data need sudo too.
func (s *Session) Ask(ctx context.Context, e *Entry, id string, values ...string) (out []byte, err error) {
	q := questionOf(e, id, values)
	if w, ok := s.root().ahead.LoadAndDelete(q); ok {
		defer s.Grades().Consult(q)
		out, err = w.(func() ([]byte, error))()
	} else {
		out, err = s.ask(ctx, e, id, values...)
	}
	if err == nil {
		s.noteLook(e, id, values, out)
	}
	return out, err
}

func (s *Session) ask(ctx context.Context, e *Entry, id string, values ...string) ([]byte, error) {
	out, err := s.exec(ctx, e, id, values)
	if err != nil {
		out, err = s.searchInParts(ctx, e, out, err)
	}
	s.Grades().RecordOutput(questionOf(e, id, values), out, err)
	if err != nil {
		return nil, err
	}
	bad := Failure(out)
	if bad != nil && bad.Code == show.PermissionDenied && out.Become == allowlist.Sudo && out.Form.Rights == allowlist.WWWData {
		e.sudoAll.Store(true)
		if out, err = s.Exec(ctx, e, id, values...); err != nil {
			if AsError(err).Code == show.PermissionDenied {
				e.sudoAll.Store(false) // it does not help; the user may be put into the group meanwhile
			}
			return nil, err
		}
		bad = Failure(out)
	}
	if bad == nil {
		bad = partOf(out)
	}
	if bad != nil {
		s.Grades().Record(questionOf(e, id, values), reply.Failed)
		return nil, bad
	}
	return out.Stdout, nil
}

// partOf says that an output cannot be whole although its exit status is good, or
// nil. grep exits 0 only with a line, and tail -v heads every file that it does
// not call missing; what prints lines ends with one.
func partOf(out Output) *Error {
	argv := out.Form.Argv
	program := argv[0][strings.LastIndexByte(argv[0], '/')+1:]
	lines := slices.Contains([]string{"grep", "df", "dpkg-query", "stat"}, program)
	switch {
	case lines && len(out.Stdout) == 0 && out.Exit == 0:
		return Errorf(show.Internal, "%s: the output is empty although the exit status reports a match", out.Form.ID)
	case lines && len(out.Stdout) > 0 && !bytes.HasSuffix(out.Stdout, []byte("\n")) && !bytes.HasSuffix(out.Stdout, []byte{0}): // grep -z
		return Errorf(show.Internal, "%s: the output is truncated in the middle of a line", out.Form.ID)
	case program == "tail":
		for _, path := range argv[1:] {
			name := path[strings.LastIndexByte(path, '}')+1:] // after the slot
			if path[0] == '/' && !bytes.Contains(out.Stdout, []byte(name+" <==\n")) && !bytes.Contains(out.Stderr, []byte(name)) {
				return Errorf(show.Internal, "%s: the output is truncated before %s", out.Form.ID, path)
			}
		}
	}
	return nil
}

// Failure says why an exit was not good, or nil. What the node printed is
// classified, and quoted only cleaned and clipped.
func Failure(out Output) *Error {
	out = withoutLogText(out)
	f := out.Form
	text := bytes.ToLower(out.Stderr)
	has := func(words ...string) bool {
		return slices.ContainsFunc(words, func(w string) bool { return bytes.Contains(text, []byte(w)) })
	}
	good := f.Good(out.Exit, out.Stderr)
	journal := strings.HasSuffix(f.Argv[0], "/journalctl")
	if has("insufficient permission", "not seeing messages") || // journalctl shows a user nothing, or the user's own, and may exit well
		good && !out.Root && len(out.Stdout) == 0 && (journal || f.Rights == allowlist.Root && !f.ReadsLogs()) { // grep -s keeps quiet about files that it may not read
		e := denied(out)
		if !out.Root && journal && !f.Optional() { // empty output cannot prove group access
			e.Message += ", or the group systemd-journal"
		}
		return e
	}
	// Both programs report their own failures with a status that is otherwise harmless.
	journalFailed := journal && out.Exit == 1 && has("failed to ", "bad pattern", "compiled without")
	grepFailed := out.Exit == 2 && has("memory exhausted", "pcre")
	if good && (journalFailed || grepFailed) {
		return exitError(out).WithHint("`pvelens allowlist` shows the command; run it on the node to see the full error")
	}
	if good {
		return nil
	}
	if bad := SudoTrouble(out); bad != nil {
		return bad
	}
	switch {
	case out.Exit == 126 && has("pvelens-gate"):
		return Errorf(show.Unsupported, "the gate on the node refuses %s: %s", f.ID, FirstLine(out.Stderr)).WithHint("run `pvelens doctor` to check the gate")
	case out.Exit == 127, has("failed to run command") && has("no such file"):
		return Errorf(show.Unsupported, "%s: %s is not installed on the node", f.ID, f.Argv[0]).
			WithCause(show.CauseNotInstalled).WithHint("`pvelens doctor` shows which commands work")
	case has("cannot initialize cmap", "cannot initialize quorum", "cannot initialise cfg") && out.Root:
		return Errorf(show.NotFound, "%s: corosync is not running", f.ID).WithHint("on the node: systemctl status corosync")
	case has("ping: socket: operation not permitted") && !out.Root: // sudo does not run ping
		return Errorf(show.PermissionDenied, "net.ipv4.ping_group_range does not let the SSH user ping").
			WithHint(`set that sysctl to "0 2147483647" on the node`)
	case has("permission denied", "please run as root", "you lack access to", "unable to load access control list", "must be root", "not permitted",
		"cannot initialize cmap", "cannot initialize quorum") && !has("no such file", "connection refused"),
		f.Rights == allowlist.WWWData && has("permission denied"), has("ipcc_send_rec") && has("unknown error"):
		return denied(out)
	case has("ipcc_send_rec") && has("connection refused"), has("/etc/pve") && has("transport endpoint is not connected"): // stopped; killed
		return Errorf(show.NotFound, "%s: the cluster filesystem (pmxcfs) is not running", f.ID).
			WithCause(show.CauseClusterFSDown).WithHint("on the node: systemctl status pve-cluster")
	case out.Exit == 2 && strings.HasSuffix(f.Argv[0], "/grep"):
		return Errorf(show.NotFound, "%s: the file is missing or unreadable", f.ID)
	case out.Exit == 126:
		return Errorf(show.PermissionDenied, "%s: this user may not run the program", f.ID)
	}
	return exitError(out)
}

func exitError(out Output) *Error {
	e := Errorf(show.Internal, "%s failed with exit status %d", out.Form.ID, out.Exit)
	if line := FirstLine(out.Stderr); line != "" {
		e.Message += ": " + line
	}
	return e
}

// denied says that a command lacked rights, and how to get them.
func denied(out Output) *Error {
	f := out.Form
	if out.Root {
		e := Errorf(show.PermissionDenied, "%s was denied on the node although it ran as root", f.ID)
		if line := FirstLine(out.Stderr); line != "" {
			e.Message += ": " + line
		}
		return e.WithHint("check whether AppArmor or an unprivileged container blocks it")
	}
	e := Errorf(show.PermissionDenied, "%s needs %s on the node", f.ID, rightsText(f.Rights))
	if f.Role == allowlist.Docker {
		return e.WithHint("add the user to the group docker (equivalent to root), or log in as root")
	}
	if f.Rights == allowlist.WWWData {
		return e.WithHint("add the user to the group www-data, log in as root, or use the gate: `pvelens gate install-script`")
	}
	return e.WithHint("log in as root, set become = \"sudo\" with passwordless sudo, or use the gate: `pvelens gate install-script`")
}

func rightsText(r allowlist.Rights) string {
	if r == allowlist.WWWData {
		return "root or the group www-data"
	}
	return "root"
}

// FirstLine quotes the first line that is not a perl locale warning.
func FirstLine(b []byte) string {
	for line := range strings.Lines(string(b)) {
		line = strings.TrimSpace(line)
		if line != "" && !strings.HasPrefix(line, "perl: warning") && !strings.HasPrefix(line, "LANG") && !strings.HasPrefix(line, "LC_") && !strings.HasPrefix(line, "are supported") {
			return show.Quote(line)
		}
	}
	return ""
}

// Detach returns a context for work that outlives the answer, such as finding
// out what a slow node is. It ends with the caller, until the call is answered.
func (s *Session) Detach(limit time.Duration) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(s.Caller), limit)
	stop := context.AfterFunc(s.Caller, func() {
		if !s.IsAnswered() {
			cancel()
		}
	})
	return ctx, func() { stop(); cancel() }
}

// Counter returns what tells, whenever one of so many parts of a call is done, how far
// that has come.
func (s *Session) Counter(total int) func(format string, args ...any) {
	var mu sync.Mutex
	done := 0
	return func(format string, args ...any) { // one after the other, so that no number goes back
		mu.Lock()
		defer mu.Unlock()
		done++
		s.Progress(done, total, format, args...)
	}
}

func (s *Session) Progress(done, total int, format string, args ...any) {
	if s.Env.Progress != nil && s.parent == nil {
		s.Env.Progress(s.Caller, done, total, fmt.Sprintf(format, args...))
	}
}
