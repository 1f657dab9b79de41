package transport

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"regexp"
	"strings"
	"unicode"

	"pvelens/allowlist"
)

const probeAnswer = "pvelens-probe\n"

// A shell is what one probe learned about the login shell of a connection: the
// text that it prints before a command's output, or why it runs none.
type shell struct {
	call    uint64 // the latest that the probe counts for
	isFirst bool   // of its connection

	known          chan struct{} // closed after the rest is set
	stdout, stderr []byte
	err            error
}

// probedShell returns the latest probe of the login shell. It starts one for each new call, since no
// command's own output shows that the shell has begun to print, and if the latest is the outdated one.
func (cn *conn) probedShell(ctx context.Context, h *Host, outdated *shell) *shell {
	asker, _ := ctx.Value(askerKey{}).(Asker)
	cn.mu.Lock()
	defer cn.mu.Unlock()
	if earlier := cn.shell; earlier == nil || earlier == outdated || earlier.call < asker.Call {
		cn.shell = &shell{call: asker.Call, isFirst: earlier == nil, known: make(chan struct{})}
		if earlier != nil {
			cn.shell.call = max(asker.Call, earlier.call)
		}
		go cn.probe(ctx, h, cn.shell, earlier)
	}
	return cn.shell
}

// probe runs the probe form. A connection whose shell runs nothing is used no more, so
// that a mended shell is seen at the next call.
func (cn *conn) probe(ctx context.Context, h *Host, s, earlier *shell) {
	defer close(s.known)
	c, err := allowlist.Check(h.Role, "/bin/echo", strings.TrimSpace(probeAnswer))
	var res Result
	if err == nil {
		res, err = cn.pool.audited(ctx, auditLine(ctx, "allowed", h, c.ID()), func() (Result, error) {
			return cn.exec(context.WithoutCancel(ctx), h, c)
		})
	}
	const exitOfTimeout, exitOfKill = 124, 137
	if earlier != nil && (err != nil || res.Exit == exitOfTimeout || res.Exit == exitOfKill) { // which says nothing of the shell
		<-earlier.known
		s.stdout, s.stderr, s.err = earlier.stdout, earlier.stderr, earlier.err
		return
	}
	prefix, ok := bytes.CutSuffix(res.Stdout, []byte(probeAnswer))
	if err == nil && (!ok || res.Exit != 0) {
		err = mute(h, res)
	}
	if s.stdout, s.stderr, s.err = prefix, res.Stderr, err; err != nil {
		cn.retire()
	}
}

// ErrSlowShell is the cause of an Error when a node let us in and its login
// shell had not run the first command when the deadline came.
var ErrSlowShell = errors.New("the login shell does not run commands")

func slowShell(h *Host) *Error {
	return &Error{
		Code: Timeout, Message: "logged in, but the login shell ran no command in time", Err: errors.Join(ErrSlowShell, context.DeadlineExceeded),
		Hint: "a shell startup file may be hanging, or the node is overloaded; try: " + sshCommand(h.Target, h.Profile) + " /bin/echo pvelens-probe",
	}
}

// mute explains a login shell that does not run the probe.
func mute(h *Host, res Result) *Error {
	text := append(bytes.TrimSpace(res.Stdout), ' ')
	text = append(text, bytes.TrimSpace(res.Stderr)...)
	e := &Error{
		Code:    Unsupported,
		Message: fmt.Sprintf("the login shell does not run commands: exit %d, it printed %s", res.Exit, said(string(text))),
		Hint: "try it: " + sshCommand(h.Target, h.Profile) + " /bin/echo pvelens-probe; look for exit or exec in shell startup files, " +
			"for command= before the key in authorized_keys, and for ForceCommand in sshd_config",
	}
	switch has := func(s string) bool { return bytes.Contains(text, []byte(s)) }; {
	case res.Truncated:
		e.Message = "the login shell prints endless output"
		e.Hint = "check .bashrc, .zshenv, config.fish or .cshrc of this user"
	case has("restricted"):
		e.Message = "restricted login shell: it refuses commands with a slash; it printed " + said(string(text))
		e.Hint = "give " + h.Target.User + " a normal shell on the node, such as /bin/sh"
	case has("not available"), has("nologin"), has("sftp connections only"):
		e.Code = PermissionDenied
		e.Message = "this account may not run commands: it printed " + said(string(text))
		e.Hint = "give " + h.Target.User + " a login shell on the node, or set another ssh_user"
	case res.Exit == 127:
		e.Hint = "the node lacks /usr/bin/timeout or /bin/echo (coreutils or busybox)"
	case res.Exit == 126 && h.Become != allowlist.ViaGate && has("pvelens-gate: "):
		e.Code = Config
		e.Message = "this key is restricted by a gate, but the profile does not use it: it printed " + said(string(text))
		e.Hint = "set become = \"gate\" in the profile"
		if h.Role == allowlist.VM {
			e.Hint += fmt.Sprintf(", under vms.%d", h.VMID)
		}
	case res.Exit == 126 && h.Become == allowlist.ViaGate:
		e.Message = "the gate refused the probe: it printed " + said(string(text))
		e.Hint = "the gate does not match this version of pvelens; reinstall it: pvelens gate install-script"
	case bytes.Contains(res.Stdout, []byte(probeAnswer)):
		e.Message = "the login shell prints text after a command's output (" + said(string(text)) + ")"
		e.Hint = "check this user's .bash_logout, and traps in .bashrc"
	}
	return e
}

var errVaryingText = &Error{
	Code: Unsupported, Message: "login shell prints varying text before command output (.bashrc?)",
	Hint: "make it print only on a terminal: put `[ -t 1 ] || return` at the top of .bashrc (fish: `status is-interactive`, tcsh: `if (! $?prompt) exit`)",
}

// strip waits for the probe, and removes the text of the login shell from res.
func (s *shell) strip(ctx context.Context, res Result) (Result, error) {
	select {
	case <-s.known:
	case <-ctx.Done():
		return Result{}, ended(ctx, "probing the login shell")
	}
	if s.err != nil {
		return Result{}, s.err
	}
	rest, ok := cutShellText(res.Stdout, s.stdout)
	if !ok {
		return Result{}, errVaryingText
	}
	res.Stdout, res.Noise = rest, len(s.stdout) > 0
	res.Stderr, _ = cutShellText(res.Stderr, s.stderr)
	return res, nil
}

var numbers = regexp.MustCompile(` *[0-9]+`)

// cutShellText removes the shell's lines from the start of a command's output, and reports whether
// all were there. Among words, their figures may differ, as those of uptime do.
func cutShellText(output, text []byte) (rest []byte, ok bool) {
	shape := func(line []byte) []byte { return numbers.ReplaceAll(line, []byte("0")) }
	ok = true
	for want := range bytes.Lines(text) {
		if rest, found := bytes.CutPrefix(output, want); found {
			output = rest
		} else if line := output[:bytes.IndexByte(output, '\n')+1]; bytes.ContainsFunc(want, unicode.IsLetter) && bytes.Equal(shape(line), shape(want)) {
			output = output[len(line):]
		} else {
			ok = false
		}
	}
	return output, ok
}
