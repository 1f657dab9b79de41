package transport

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"

	"pvelens/allowlist"
)

const probeAnswer = "pvelens-probe\n"

// A shell is what the probe learned about the login shell of a connection: the
// text that it prints before a command's output, or why it runs none.
type shell struct {
	once   sync.Once
	began  atomic.Bool   // the server has taken a command
	known  chan struct{} // closed after prefix and err are set
	prefix []byte
	err    error
}

// probe runs the probe form. A connection whose shell runs nothing is used no more, so
// that a mended shell is seen at the next call.
func (cn *conn) probe(ctx context.Context, h *Host) {
	defer close(cn.shell.known)
	c, err := allowlist.Check(h.Role, "/bin/echo", strings.TrimSpace(probeAnswer))
	var res Result
	if err == nil {
		res, err = cn.pool.audited(ctx, auditLine(ctx, "allowed", h, c.ID()), func() (Result, error) {
			return cn.exec(context.WithoutCancel(ctx), h, c)
		})
	}
	prefix, ok := bytes.CutSuffix(res.Stdout, []byte(probeAnswer))
	if err == nil && (!ok || res.Exit != 0) {
		err = mute(h, res)
	}
	if cn.shell.prefix, cn.shell.err = prefix, err; err != nil {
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

// strip removes the text of the login shell from res.
func (s *shell) strip(res Result) (Result, error) {
	if len(s.prefix) == 0 {
		return res, nil
	}
	rest, ok := bytes.CutPrefix(res.Stdout, s.prefix)
	if !ok {
		return Result{}, &Error{
			Code: Unsupported, Message: "login shell prints varying text before command output (.bashrc?)",
			Hint: "make it print only on a terminal: put `[ -t 1 ] || return` at the top of .bashrc (fish: `status is-interactive`, tcsh: `if (! $?prompt) exit`)",
		}
	}
	res.Stdout, res.Noise = rest, true
	return res, nil
}
