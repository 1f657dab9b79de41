//go:build linux

package main

import (
	"os"
	"os/exec"
	"os/signal"
	"strings"
	"syscall"
	"time"

	"pvelens/allowlist"
)

// grace is how long a command may take to end after TERM, and a file that it left
// open to close.
const grace = 2 * time.Second

const stderrCap = 64 << 10

// supervise runs a permitted command and returns the exit status. The command
// ends when its limit is reached, when it writes more than its cap, and when the
// client goes away: ending an SSH session alone would leave it running.
func supervise(c allowlist.Command, h host) int {
	form := c.Form()
	stop := make(chan int, 4) // one place for each who can ask
	log(info, "runs %s (uid %d)", describe(c), os.Getuid())
	argv := append(form.MemoryLimit(), c.Argv()...)
	env := environment(form)
	limit := form.Timeout()
	if inner := c.InVM(h.vmid); inner != nil {
		argv = inner
		env = form.VMEnvironment()
		limit = form.TimeoutInVM()
	} else if form.EntersGuest() {
		env = env[:1]
	}
	limit = timeFactor().Of(limit)
	defer os.Setenv("PATH", os.Getenv("PATH"))
	_ = os.Setenv("PATH", strings.TrimPrefix(env[0], "PATH=")) // exec.Command searches the gate's own PATH
	cmd := exec.Command(argv[0], argv[1:]...)
	cmd.Env, cmd.Dir = env, "/"
	if form.EntersGuest() {
		cmd.Stdin = strings.NewReader("") // a pipe, or a privileged container could change the node's /dev/null
	}
	cmd.Stdout = &capped{to: os.Stdout, left: form.Cap + 1, stop: stop} // one more, so that the client sees the cut too
	cmd.Stderr = &capped{to: os.Stderr, left: stderrCap}
	if form.ReadsLogs() {
		cmd.Stderr = &capped{to: os.Stderr, left: form.Cap + 1, stop: stop}
	}
	cmd.WaitDelay = grace
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true, Pdeathsig: syscall.SIGKILL}
	confinePing(form, cmd.SysProcAttr)
	watchSignals(stop)
	if err := cmd.Start(); err != nil {
		return fail(exitNoStart, "command %s: %v", c.ID(), err)
	}
	go watchClient(stop)
	done := make(chan struct{})
	go func() {
		_ = cmd.Wait() // the status is in ProcessState
		close(done)
	}()
	exit := 0
	select {
	case <-done:
		exit = status(cmd.ProcessState, stop)
	case exit = <-stop:
		end(cmd.Process.Pid, done)
	case <-time.After(limit):
		end(cmd.Process.Pid, done)
		return fail(exitLimit, "command %s: timed out after %.0f s", c.ID(), limit.Seconds())
	}
	if exit == exitCap {
		fail(exit, "command %s: output truncated after %d bytes", c.ID(), form.Cap+1)
	}
	return exit
}

// status is how a command ended; there may have been a reason to stop it just then.
func status(s *os.ProcessState, stop <-chan int) int {
	select {
	case exit := <-stop:
		return exit
	default:
	}
	if w, ok := s.Sys().(syscall.WaitStatus); ok && w.Signaled() {
		return 128 + int(w.Signal())
	}
	return s.ExitCode()
}

// end asks the process group to end, then makes it; a process that not even KILL
// ends, because the kernel holds it, is not waited for.
func end(group int, done <-chan struct{}) {
	for _, s := range []syscall.Signal{syscall.SIGTERM, syscall.SIGKILL} {
		_ = syscall.Kill(-group, s)
		select {
		case <-done:
			return
		case <-time.After(grace):
		}
	}
}

// watchSignals also turns the death by a closed stdout into a reason to stop.
func watchSignals(stop chan<- int) {
	signals := make(chan os.Signal, 4)
	signal.Notify(signals, syscall.SIGTERM, syscall.SIGINT, syscall.SIGHUP, syscall.SIGPIPE)
	go func() {
		<-signals
		stop <- exitGone
	}()
}

// watchClient waits until nobody can read stdout any more. End of stdin would not
// tell: clients end it at once. Where stdout is a file there is nothing to watch.
func watchClient(stop chan<- int) {
	poll, err := syscall.EpollCreate1(syscall.EPOLL_CLOEXEC)
	if err != nil {
		return
	}
	err = syscall.EpollCtl(poll, syscall.EPOLL_CTL_ADD, 1, &syscall.EpollEvent{Fd: 1})
	for err == nil || err == syscall.EINTR {
		n := 0
		if n, err = syscall.EpollWait(poll, make([]syscall.EpollEvent, 1), -1); n > 0 { // ERR and HUP are always reported
			stop <- exitGone
			return
		}
	}
}

// capped passes on the first bytes, drops the rest, and asks for the command's end.
type capped struct {
	to   *os.File
	left int
	stop chan<- int // nil where the rest does not matter
}

func (w *capped) Write(p []byte) (int, error) {
	n := min(len(p), w.left)
	w.left -= n
	if _, err := w.to.Write(p[:n]); err != nil {
		return 0, err
	}
	if n < len(p) {
		select {
		case w.stop <- exitCap:
		default:
		}
	}
	return len(p), nil
}
