package transport

import (
	"bytes"
	"context"
	"errors"
	"io"
	"slices"
	"strings"
	"sync"
	"time"

	"golang.org/x/crypto/ssh"

	"pvelens/allowlist"
)

// run runs c on this connection. The first commands of a call run beside the probe of the
// login shell, and wait for its answer, not for a round trip of its own.
func (cn *conn) run(ctx context.Context, h *Host, c allowlist.Command) (Result, error) {
	if !cn.usable() {
		return Result{}, lost(errNotSent)
	}
	sh := cn.probedShell(ctx, h, nil)
	res, err := cn.exec(ctx, h, c)
	res.HostKey, res.Connection = cn.hostKey, cn.number
	if err != nil {
		select {
		case <-sh.known:
			if e := sh.err; e != nil && !errors.Is(e, errLost) && ctx.Err() == nil {
				err = e // the shell is the cause; that the probe was lost says nothing of c
			}
		default:
			if sh.isFirst && cn.began.Load() && errors.Is(ctx.Err(), context.DeadlineExceeded) {
				err = slowShell(h)
			}
		}
		return res, err
	}
	stripped, err := sh.strip(ctx, res)
	if errors.Is(err, errVaryingText) { // or the shell has changed since the probe
		return cn.probedShell(ctx, h, sh).strip(ctx, res)
	}
	return stripped, err
}

// repeatable reports whether a command whose connection was lost may be sent
// again: those that reach from a node into a guest or out to the network are not.
func repeatable(err error, h *Host, c allowlist.Command) bool {
	if !errors.Is(err, errLost) {
		return false
	}
	if h.Role == allowlist.VM {
		return true
	}
	for _, e := range []allowlist.Effect{allowlist.Probe, allowlist.Activates, allowlist.Enters, allowlist.Agent} {
		if c.Form().Effect.Has(e) {
			return errors.Is(err, errNotSent)
		}
	}
	return true
}

var errNotSent = errors.New("nothing was sent")

const (
	maxStderr = 64 << 10
	maxPauses = 6
)

// exec runs c in a session of its own and bounds it by ctx and by the form's
// limit, which the node keeps too.
func (cn *conn) exec(ctx context.Context, h *Host, c allowlist.Command) (Result, error) {
	f := c.Form()
	limit := h.timeLimit(f)
	ctx, cancel := context.WithTimeout(ctx, limit+2*time.Second+cn.pool.time.grace)
	defer cancel()
	out, errs := &limited{most: f.Cap, full: make(chan struct{})}, &limited{most: maxStderr}
	if f.ReadsLogs() {
		errs = &limited{most: f.Cap, full: make(chan struct{})}
	}
	done := make(chan error, 1)
	go func() { done <- cn.session(ctx, h, c, out, errs) }()
	select {
	case err := <-done:
		return cn.result(err, out, errs)
	case <-out.full:
	case <-errs.full:
	case <-ctx.Done():
	}
	// The command may not end with its session: sshd keeps one of root open as long as
	// its process lives, and one that hangs in the kernel lives on. When it should be
	// over and is not, the connection is used no more.
	time.AfterFunc(limit+cn.pool.time.orphan, func() {
		if len(done) == 0 {
			cn.retire()
		}
	})
	if out.truncates() || errs.truncates() {
		return cn.result(nil, out, errs)
	}
	cn.mu.Lock()
	cn.heard = time.Time{} // so the node is asked before the next command is sent
	cn.mu.Unlock()
	return Result{}, ended(ctx, "running "+c.ID())
}

// result reads how a session ended.
func (cn *conn) result(err error, out, errs *limited) (Result, error) {
	res := Result{Stdout: out.bytes(), Stderr: errs.bytes(), Truncated: out.truncates() || errs.truncates()}
	var exit *ssh.ExitError
	var missing *ssh.ExitMissingError
	var own *Error
	switch {
	case res.Truncated:
		res.Exit = -1
	case errors.As(err, &exit):
		res.Exit = exit.ExitStatus()
	case errors.As(err, &own):
		return Result{}, own
	case errors.As(err, &missing) && !cn.ended():
		return Result{}, &Error{
			Code: Unsupported, Message: "the node ended a command without an exit status",
			Hint: "the host may use a forced command or a limited SSH server; check sshd's log on the node", Err: err,
		}
	case err != nil:
		return Result{}, lost(err)
	}
	return res, nil
}

// ended reports whether the connection is over; its end may be a moment behind
// the end of its sessions.
func (cn *conn) ended() bool {
	select {
	case <-cn.closed:
		return true
	case <-time.After(10 * time.Millisecond):
		return false
	}
}

// session runs c in its turn. It keeps that until the server has ended the command,
// however early the caller, and with him ctx, left.
func (cn *conn) session(ctx context.Context, h *Host, c allowlist.Command, out, errs *limited) error {
	if c.Form().Perl() && h.Role != allowlist.VM {
		if err := take(ctx, cn.perl, cn.closed, "waiting for a free session"); err != nil {
			return err
		}
		defer give(cn.perl)
	}
	if err := take(ctx, cn.slots, cn.closed, "waiting for a free session"); err != nil {
		return err
	}
	defer func() { // sshd counts a session for a moment after its end
		time.AfterFunc(cn.pool.time.settle, func() { give(cn.slots) })
	}()
	ss, err := cn.openSession(ctx)
	if err != nil {
		return err
	}
	defer ss.Close()
	if ctx.Err() != nil {
		return ctx.Err() // nobody waits for it
	}
	ss.Stdout, ss.Stderr = out, errs
	return cn.send(ctx, ss, h.wire(c), c.Form().Locale(), h.Become == allowlist.ViaGate)
}

// send runs line and waits for its end.
func (cn *conn) send(ctx context.Context, ss *ssh.Session, line, locale string, holdStdin bool) error {
	// TERM reaches only commands of normal users; the time limit that goes with the
	// command, or the gate, ends those of root.
	stop := context.AfterFunc(ctx, func() {
		ss.Signal(ssh.SIGTERM)
		ss.Close()
	})
	defer stop()
	if holdStdin {
		// Held open for gates that end the command with their stdin; ours
		// notices that its stdout has gone.
		if _, err := ss.StdinPipe(); err != nil {
			return err
		}
	}
	name, value, _ := strings.Cut(locale, "=")
	env := ssh.Marshal(struct{ Name, Value string }{name, value})
	if _, err := ss.SendRequest("env", false, env); err != nil {
		return lost(errNotSent)
	}
	err := ss.Start(line)
	if err == nil {
		cn.began.Store(true)
		return ss.Wait()
	}
	if errors.Is(err, io.EOF) || cn.ended() {
		return lost(err)
	}
	return &Error{
		Code: PermissionDenied, Message: "the server does not let this account run commands",
		Hint: "look for ForceCommand internal-sftp, or a restriction of the key in authorized_keys", Err: err,
	}
}

// openSession opens a channel, and asks again when the server refuses: it has fewer
// sessions than we thought, or frees them late.
func (cn *conn) openSession(ctx context.Context) (*ssh.Session, error) {
	for pauses := 0; ; {
		ss, err := cn.client.NewSession()
		var refused *ssh.OpenChannelError
		switch {
		case err == nil:
			return ss, nil
		case !errors.As(err, &refused):
			return nil, lost(errors.Join(errNotSent, err))
		case refused.Reason == ssh.Prohibited, pauses == maxPauses:
			return nil, &Error{
				Code: PermissionDenied, Message: "server refused a session: " + said(refused.Message),
				Hint: "raise MaxSessions in sshd_config on the node (the default is 10), or check whether the account may run commands", Err: err,
			}
		}
		paused, err := cn.stepBack(ctx, 50*time.Millisecond<<pauses)
		if err != nil {
			return nil, err
		}
		if paused {
			pauses++
		}
	}
}

// stepBack waits for another slot in place of one that the server does not have, which
// rests for a while. When no other one is left, it pauses.
func (cn *conn) stepBack(ctx context.Context, wait time.Duration) (paused bool, err error) {
	var pause <-chan time.Time
	if cn.missing.Add(1) == maxSessions {
		pause = time.After(wait)
	}
	select {
	case cn.slots <- struct{}{}:
		time.AfterFunc(cn.pool.time.shrunk, func() { cn.missing.Add(-1); give(cn.slots) })
		return false, nil
	case <-pause:
		paused = true
	case <-cn.closed:
		err = lost(errNotSent)
	case <-ctx.Done():
		err = ctx.Err()
	}
	cn.missing.Add(-1)
	return paused, err
}

// A limited keeps the first bytes written to it, closes full at the first that
// is too many, and swallows the rest.
type limited struct {
	most int
	full chan struct{} // nil when the rest does not matter

	mu  sync.Mutex
	buf bytes.Buffer // which doubles, where append would copy a large output many times
	cut bool
}

func (w *limited) Write(b []byte) (int, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	keep := min(len(b), w.most-w.buf.Len())
	w.buf.Write(b[:keep])
	if keep < len(b) && !w.cut {
		w.cut = true
		if w.full != nil {
			close(w.full)
		}
	}
	return len(b), nil
}

// ReadFrom replaces the 32 KiB buffer that io.Copy would allocate for each stream of each session.
func (w *limited) ReadFrom(r io.Reader) (int64, error) {
	const bufferSize = 2 << 10
	return io.CopyBuffer(struct{ io.Writer }{w}, r, make([]byte, bufferSize))
}

func (w *limited) over() bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.cut
}

// truncates reports whether something that matters was dropped.
func (w *limited) truncates() bool { return w.full != nil && w.over() }

func (w *limited) bytes() []byte {
	w.mu.Lock()
	defer w.mu.Unlock()
	return slices.Clip(w.buf.Bytes())
}
