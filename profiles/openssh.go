package profiles

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"
)

// noShell is no program, and never can be: ssh runs Match exec by $SHELL, and ends where that cannot be started. So
// ssh -G starts nothing, however a configuration hides its exec.
const noShell = "/dev/null/allow_local_commands"

const (
	sshTimeout   = 20 * time.Second
	maxSSHAtOnce = 4
)

var algorithmLists = []string{"kexalgorithms", "hostkeyalgorithms", "pubkeyacceptedalgorithms", "casignaturealgorithms", "ciphers", "macs"}

// findSSH looks for the ssh program on PATH. On Windows nobody asks it: whether it
// starts Match exec by SHELL, too, was never seen.
func findSSH() string {
	path, err := exec.LookPath("ssh")
	if err != nil || runtime.GOOS == "windows" {
		return ""
	}
	return path
}

// openssh asks ssh -G what applies to one destination.
func (r *resolution) openssh(d destination) (settings, error) {
	var args []string
	if d.user != "" {
		args = append(args, "-l", d.user)
	}
	if d.port != 0 {
		args = append(args, "-p", strconv.Itoa(d.port))
	}
	if r.profile.SSHConfig != "" {
		args = append(args, "-F", r.env.expandHome(r.profile.SSHConfig))
	}
	s, err := r.run(d, append(args, "--", d.host)...)
	if err != nil {
		return nil, err
	}
	// A list counts only where it differs from what ssh does without any configuration: ours are stricter.
	plain := s
	if slices.ContainsFunc(r.files.lines, func(l sshLine) bool {
		return slices.Contains(algorithmLists, l.key) || l.key == "pubkeyacceptedkeytypes" || l.odd != ""
	}) {
		if plain, err = r.run(d, "-F", os.DevNull, "--", "localhost"); err != nil {
			return nil, err
		}
	}
	for _, key := range algorithmLists {
		if slices.Equal(s[key], plain[key]) {
			delete(s, key)
		}
	}
	return s, nil
}

// run starts ssh -GT and reads the lines KEYWORD VALUE that it prints.
func (r *resolution) run(d destination, args ...string) (settings, error) {
	select {
	case r.slots <- struct{}{}:
		defer func() { <-r.slots }()
	case <-r.ctx.Done():
		return nil, r.ctx.Err()
	}
	ctx, cancel := context.WithTimeout(r.ctx, sshTimeout)
	defer cancel()
	cmd := exec.CommandContext(ctx, r.env.SSH, append([]string{"-GT"}, args...)...)
	cmd.Env = r.env.Environ
	if !r.profile.AllowLocalCommands {
		cmd.Env = append(slices.Clone(cmd.Env), "SHELL="+noShell)
	}
	cmd.WaitDelay = 5 * time.Second // an overloaded machine can take over a second to read the output
	out, err := cmd.Output()
	var exit *exec.ExitError
	switch {
	case ctx.Err() != nil:
		return nil, fmt.Errorf("ssh -G: %w", ctx.Err())
	case errors.As(err, &exit):
		said := string(exit.Stderr)
		if strings.Contains(said, noShell) || strings.Contains(said, "match exec") {
			return nil, localCommand(strings.Join(r.files.execs(), " or "), "Match exec")
		}
		said = strings.TrimSpace(strings.Map(func(r rune) rune {
			if unicode.IsPrint(r) {
				return r
			}
			return ' '
		}, said[:min(len(said), 400)]))
		return nil, configError("Correct the file; ssh -G shows the same error for this host.", "%s: invalid ssh_config: %s", d.host, said)
	case err != nil:
		return nil, configError("", "ssh -G: %v", err)
	}
	s := settings{"resolver": {"openssh"}}
	for line := range strings.Lines(string(out)) {
		if key, value, ok := strings.Cut(strings.TrimSuffix(line, "\n"), " "); ok {
			s[strings.ToLower(key)] = append(s[strings.ToLower(key)], value)
		}
	}
	return s, nil
}
