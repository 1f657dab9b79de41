package main

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"

	"pvelens/tools/desktop"
	"pvelens/tools/show"
)

// These describe the running program. Tests replace them.
var (
	executable = os.Executable
	isRoot     = os.Geteuid() == 0
)

// A service is the systemd unit that runs the monitor of one profile: a system unit for root, and
// otherwise a user unit.
type service struct {
	program string
	profile string // "" only if the profiles file cannot be loaded
	// address is where the page is served, or "".
	address string
	// variables are the NAME=VALUE pairs that the monitor needs.
	variables []string
	// dir is the unit's directory.
	dir string
	// notes is the directory of the monitor's [errorNote].
	notes string
	// installed is the unit as it was found, or "".
	installed string
}

// service describes the selected profile's unit. It keeps the page and the edits of an installed one.
func (a *app) service() (*service, error) {
	program, err := executable()
	if err != nil {
		return nil, err
	}
	s := &service{program: program, profile: a.selectedName(), variables: []string{"HOME=" + home(a.getenv)}}
	for _, name := range []string{"PVELENS_HOME", "XDG_CONFIG_HOME", "XDG_STATE_HOME", "SSL_CERT_FILE", "SSL_CERT_DIR", "TZ"} {
		value := a.getenv(name)
		if name == "PVELENS_HOME" && value != "" {
			if value, err = filepath.Abs(value); err != nil {
				return nil, err
			}
		}
		if filepath.IsAbs(value) || name == "TZ" && value != "" {
			s.variables = append(s.variables, name+"="+value)
		}
	}
	if strings.ContainsAny(strings.Join(s.variables, "")+s.program+s.profile, "\r\n") {
		return nil, usage("a service cannot use a path or profile name that contains a line break")
	}
	s.dir = show.Either(isRoot, filepath.Join(etcDir, "systemd", "system"), filepath.Join(home(a.getenv), ".config", "systemd", "user"))
	s.notes, s.installed = a.deliveryPath(s.profile), readNote(s.dir, s.name())
	if match := servedAddress.FindStringSubmatch(s.installed); match != nil {
		s.address = match[1]
	}
	return s, nil
}

// directories are the variables that move the configuration or the state.
func (s *service) directories() []string {
	return show.Only(s.variables, func(variable string) bool {
		return strings.HasPrefix(variable, "PVELENS_HOME=") || strings.HasPrefix(variable, "XDG_")
	})
}

func (a *app) selectsDefault() bool {
	if cfg, err := a.config(); err == nil {
		if p, err := cfg.Select(""); err == nil {
			return p.Name == a.selectedName()
		}
	}
	return a.profile == ""
}

var servedAddress = regexp.MustCompile(`(?m)^ExecStart=.* --http[ =]"?([^\s"]+)`)

var notInUnitName = regexp.MustCompile(`[^\w-]`)

func (s *service) name() string {
	return "pvelens-monitor" + show.If(s.profile != "", "-"+notInUnitName.ReplaceAllString(s.profile, "_")) + ".service"
}

func (s *service) path() string { return filepath.Join(s.dir, s.name()) }

// withProfile completes the arguments of a command.
func (s *service) withProfile(args ...string) []string {
	if s.profile == "" {
		return args
	}
	return append(args, "--profile", s.profile)
}

// arguments are those of the monitor.
func (s *service) arguments() []string {
	if s.address != "" {
		return s.withProfile("serve", "--http", s.address, "--watch", "1h")
	}
	return s.withProfile("watch", "--follow")
}

// systemctl returns a command for the service manager that runs this unit.
func (s *service) systemctl(args ...string) []string {
	if isRoot {
		return append([]string{"systemctl"}, args...)
	}
	return append([]string{"systemctl", "--user"}, args...)
}

// newUnit has no sandbox that needs namespaces, because those fail in many LXC guests. On a node, root
// can log in only once pve-cluster has mounted its authorized_keys.
func (s *service) newUnit() string {
	lines := []string{"[Unit]", "Description=pvelens monitor"}
	if isRoot {
		lines = append(lines, "Wants=network-online.target", "After=network-online.target ssh.service pve-cluster.service")
	}
	lines = append(lines, "StartLimitIntervalSec=0", "", "[Service]", "Type=exec")
	for _, variable := range s.variables {
		lines = append(lines, "Environment="+unitWord(variable))
	}
	lines = append(lines,
		"ExecStart="+strings.Join(show.Each(append([]string{s.program}, s.arguments()...), unitWord), " "),
		"SyslogIdentifier=pvelens", "Restart=always", "RestartSec=10", "NoNewPrivileges=yes",
		"", "[Install]", "WantedBy="+show.Either(isRoot, "multi-user.target", "default.target"))
	return strings.Join(lines, "\n") + "\n"
}

// shellCommand runs the program with the service's variables.
func (s *service) shellCommand(args []string) string {
	assignments := show.Each(s.variables, func(variable string) string {
		name, value, _ := strings.Cut(variable, "=")
		return name + "=" + shellWord(value)
	})
	return strings.Join(assignments, " ") + " " + shellLine(append([]string{s.program}, args...))
}

const serviceScript = `# Paste this into a shell to keep the monitor running, even when you are logged
# out. "pvelens init --service" does the same, and checks the result.

mkdir -p %[1]s
%[7]scat > %[2]s <<'END'
%[3]sEND
%[4]s

# Without systemd, add this line with crontab -e. It scans every hour, and cron
# mails you any changes.
#
# 17 * * * *  %[5]s
#
# Neither has your SSH agent or your shell's variables, so the key must work
# without an agent and the targets must be in the notify file. To test:
# env -i %[6]s
`

// printService prints a script that installs the service with the current directories and profile.
func (a *app) printService(ctx context.Context) error {
	s, err := a.service()
	if err != nil {
		return err
	}
	if desktop.Current == desktop.MacOS || desktop.Current == desktop.Windows {
		return a.printDesktopService(s)
	}
	var commands [][]string
	if needsLingering(ctx) {
		commands = append(commands, []string{"loginctl", "enable-linger"})
	}
	commands = append(commands, s.systemctl("daemon-reload"), s.systemctl("enable", s.name()), s.systemctl("restart", s.name()))
	once := s.shellCommand(s.withProfile("watch"))
	keepCopy := show.If(len(s.replacedLines()) > 0, shellLine([]string{"cp", s.path(), s.path() + copySuffix})+"\n")
	_, err = fmt.Fprintf(a.out, serviceScript, shellWord(s.dir), shellWord(s.path()), s.unit(),
		strings.Join(show.Each(commands, shellLine), "\n"), strings.ReplaceAll(once, "%", `\%`), once, keepCopy)
	return err
}

var needsNoQuotes = regexp.MustCompile(`^[\w./=:@-]+$`)

// unitWord quotes a word for a systemd unit.
func unitWord(word string) string {
	if needsNoQuotes.MatchString(word) {
		return word
	}
	return `"` + strings.NewReplacer(`\`, `\\`, `"`, `\"`, "%", "%%").Replace(word) + `"`
}

// shellWord quotes a word for this computer's shell.
func shellWord(word string) string { return desktop.Current.Quote(word) }

func shellLine(words []string) string { return desktop.Current.Line(words...) }
