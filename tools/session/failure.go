package session

import (
	"bytes"
	"slices"
	"strings"

	"pvelens/allowlist"
	"pvelens/tools/show"
)

// FailureOf is the error of an exit that no rule explains, without what was printed: that
// may quote a container's command.
func FailureOf(r Output) error {
	if bad := Failure(r); bad != nil && bad.Code != show.Internal {
		return bad
	}
	return Errorf(show.Internal, "%s exited with status %d", r.Form.ID, r.Exit)
}

// The statuses of a program that timeout has ended, and of one that the shell did not find.
const (
	ExitTimedOut     = 124
	ExitNotInstalled = 127
)

// SudoTrouble says why sudo did not start a command, or nil. The exit status is
// then sudo's own: taken for the command's, 1 would be an empty answer.
func SudoTrouble(out Output) *Error {
	if out.Exit == 0 || len(out.Stdout) > 0 {
		return nil
	}
	out = WithoutLogText(out)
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
	out = WithoutLogText(out)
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
		return ExitError(out).WithHint("`pvelens allowlist` shows the command; run it on the node to see the full error")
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
	return ExitError(out)
}

func ExitError(out Output) *Error {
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
