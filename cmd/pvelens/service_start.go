package main

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"time"

	"pvelens/tools/session"
	"pvelens/tools/show"
)

// Tests replace these.
var (
	// systemdRuntime exists if systemd has booted this computer.
	systemdRuntime = "/run/systemd/system"
	// startupTime is long enough for a monitor to fail over its profile, its state or its port.
	startupTime = 3 * time.Second
)

func lingerCommand() string { return "sudo loginctl enable-linger " + strconv.Itoa(os.Getuid()) }

// start installs and starts the service. It stops at logout if lingering is off, and cannot be turned on.
func (s *service) start(ctx context.Context) (stopsAtLogout bool, err error) {
	if needsLingering(ctx) { // first, because it also starts the user's service manager
		if _, err := runSystemd(ctx, []string{"loginctl", "--no-ask-password", "enable-linger"}); err != nil {
			stopsAtLogout = true
		}
	}
	previous, _ := os.ReadFile(s.path()) // nil if there is none
	if len(s.replacedLines()) > 0 {
		if err := os.WriteFile(s.path()+copySuffix, previous, 0o600); err != nil {
			return stopsAtLogout, session.Errorf(show.Config, "cannot keep a copy of the service: %s", err)
		}
	}
	if err := cmp.Or(os.MkdirAll(s.dir, 0o755), os.WriteFile(s.path(), []byte(s.unit()), 0o644)); err != nil {
		return stopsAtLogout, session.Errorf(show.Config, "cannot write the service: %s", err)
	}
	if err := s.restart(ctx); err != nil {
		s.restore(context.WithoutCancel(ctx), previous)
		if failure := *session.AsError(err); stopsAtLogout { // without lingering, no service manager runs after su
			err = failure.WithHint("%s", show.Join("; ", failure.Hint, "run `"+lingerCommand()+"`, then try again"))
		}
		return stopsAtLogout, err
	}
	return stopsAtLogout, nil
}

// needsLingering asks first, because without polkit a user may not enable it even if it is on.
func needsLingering(ctx context.Context) bool {
	if isRoot {
		return false
	}
	state, _ := runSystemd(ctx, []string{"loginctl", "show-user", strconv.Itoa(os.Getuid()), "--property=Linger"}) // it fails for a user with neither that nor a session
	return state != "Linger=yes"
}

// restart fails unless the service runs without an error after startupTime. Only then is it enabled.
func (s *service) restart(ctx context.Context) error {
	writeNote(s.notes, errorNote, "")
	for _, command := range [][]string{s.systemctl("daemon-reload"), s.systemctl("restart", s.name())} {
		if _, err := runSystemd(ctx, command); err != nil {
			return err
		}
	}
	select {
	case <-time.After(startupTime):
	case <-ctx.Done():
		return ctx.Err()
	}
	if _, err := runSystemd(ctx, s.systemctl("is-active", s.name())); err != nil {
		log, _ := runSystemd(ctx, s.journalctl("--identifier", "pvelens", "--lines", "1", "--output", "cat", "--quiet")) // the hint leads there too
		return session.Errorf(show.Config, "%s", show.Join(": ", "the monitor exited after its start", log)).WithHint("see %s", shellLine(s.journalctl()))
	}
	if note := readNote(s.notes, errorNote); note != "" {
		return session.Errorf(show.Config, "the monitor failed after its start: %s", note).WithHint("see %s", shellLine(s.journalctl()))
	}
	_, err := runSystemd(ctx, s.systemctl("enable", s.name()))
	return err
}

// restore goes back to the previous unit, or to none. It does what it can after a failed start.
func (s *service) restore(ctx context.Context, previous []byte) {
	_, _ = runSystemd(ctx, s.systemctl("stop", s.name()))
	if previous == nil {
		_ = os.Remove(s.path())
	} else {
		_ = os.WriteFile(s.path(), previous, 0o644)
	}
	_, _ = runSystemd(ctx, s.systemctl("daemon-reload"))
	if previous != nil {
		_, _ = runSystemd(ctx, s.systemctl("start", s.name()))
	}
}

func (s *service) journalctl(args ...string) []string {
	return append([]string{"journalctl", show.Either(isRoot, "--unit", "--user-unit"), s.name()}, args...)
}

// runSystemd runs one of systemd's programs on this computer, and returns its output.
func runSystemd(ctx context.Context, argv []string) (string, error) {
	ctx, cancel := context.WithTimeout(ctx, 2*time.Minute) // a start can wait for network-online.target
	defer cancel()
	command := exec.CommandContext(ctx, argv[0], argv[1:]...)
	if os.Getenv("XDG_RUNTIME_DIR") == "" { // as after su
		command.Env = append(os.Environ(), fmt.Sprint("XDG_RUNTIME_DIR=/run/user/", os.Getuid()))
	}
	out, err := command.CombinedOutput()
	text := show.CleanError(strings.Join(strings.Fields(string(out)), " "))
	if err != nil {
		return "", session.Errorf(show.Config, "%s failed: %s", shellLine(argv), cmp.Or(text, err.Error()))
	}
	return text, nil
}
