package main

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"pvelens/allowlist"
	"pvelens/profiles"
	"pvelens/tools/concurrent"
	"pvelens/tools/desktop"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/transport"
)

// setUpService prepares the page and starts the monitor.
func (m *monitorSetup) setUpService(ctx context.Context) error {
	if m.assistant {
		return nil
	}
	s, err := m.service()
	if err != nil {
		return err
	}
	hasSystemd := pathExists(systemdRuntime)
	starts, servesPage := m.start, m.address != ""
	if m.asks {
		if starts, servesPage, err = m.askForService(ctx, s, hasSystemd); err != nil {
			return err
		}
		hasMonitor, err := m.hasMonitor()
		if m.wantsOnlyReports = !starts && !servesPage && !hasMonitor; err != nil || m.wantsOnlyReports {
			return err
		}
	}
	if servesPage {
		if m.outcome.access, err = m.setUpPage(s); err != nil {
			return err
		}
	}
	isWanted := m.asks || starts || servesPage
	if !isWanted && !m.isNew {
		return nil
	}
	if starts || isWanted && !hasSystemd {
		if err := m.checkUnattendedLogin(ctx); err != nil {
			return err
		}
	}
	m.warnOfProxy(s)
	m.outcome.hasService, m.outcome.pageAddress = starts || s.installed != "", s.address
	switch o := &m.outcome; {
	case starts && hasSystemd:
		return m.startService(ctx, s)
	case starts:
		text, commands := s.manualStart()
		m.tell(text, commands...)
		return session.Errorf(show.Unsupported, "the service was not started, because this computer does not run systemd")
	case hasSystemd:
		o.headline = show.Either(s.installed == "", "The monitor was not started. To start it:", "The service was left as it is. To restart it with these settings:")
		o.commands = []string{m.again(show.Join(" ", "--service", show.If(servesPage, "--http "+shellWord(s.address))))}
	default:
		o.headline, o.commands = s.manualStart()
	}
	return nil
}

const replyAlertsOnly reply = "alerts"

// askForService asks once about the service and its page. Enter keeps what is installed, and opens no port.
func (m *monitorSetup) askForService(ctx context.Context, s *service, hasSystemd bool) (starts, servesPage bool, err error) {
	const (
		aboutService = "The monitor runs as a service on this computer, now and after each boot."
		aboutPage    = "can serve a page with each site's state, for your phone or browser. The page listens on port " + pagePort + " and needs a token."
	)
	switch {
	case !hasSystemd && s.address != "":
		return false, true, nil
	case !hasSystemd:
		m.introduce("The monitor " + aboutPage)
		answer, err := m.choose(ctx, "Serve the page?", replyNeeded) // no unit tells of an earlier choice
		return false, answer == replyYes, err
	case s.address != "":
		m.introduce(aboutService)
		answer, err := m.choose(ctx, "Restart it, with its page?", replyYes)
		return answer == replyYes, true, err
	}
	if needsLingering(ctx) {
		m.introduce("Your services stop when you log out. To keep the monitor running, init will try to turn on lingering. " +
			"If that needs sudo, it prints the command.")
	}
	m.introduce(aboutService+" It "+aboutPage,
		"  y  Start the monitor, with the page.",
		"  n  Start nothing now.",
		"  a  Start it for alerts only, without the page.")
	answer, err := m.choose(ctx, "Start the monitor and its page?", show.Either(s.installed == "", replyNeeded, replyAlertsOnly), replyAlertsOnly)
	return answer != replyNo, answer == replyYes, err
}

// isTemporary reports whether go run has built the program.
func (s *service) isTemporary() bool {
	return strings.Contains(filepath.ToSlash(s.program), "/go-build")
}

func (m *monitorSetup) startService(ctx context.Context, s *service) error {
	if s.isTemporary() {
		return usage("a service cannot use the temporary program of go run").WithHint("run `go install ./cmd/pvelens`, then `%s`", m.again(""))
	}
	stopsAtLogout, err := s.start(ctx)
	if err != nil {
		return err
	}
	m.outcome.stopsAtLogout = stopsAtLogout
	m.outcome.headline = "The monitor is running. To read its log:"
	m.outcome.commands = []string{shellLine(s.journalctl())}
	if replaced := s.replacedLines(); len(replaced) > 0 {
		m.tell("These lines of the service were replaced. Its earlier text is in "+s.path()+copySuffix+".", show.Each(replaced, strings.TrimSpace)...)
	}
	return nil
}

// imageProgram is where the container image has pvelens.
const imageProgram = "/pvelens"

// manualStart says how to run the monitor without systemd.
func (s *service) manualStart() (text string, commands []string) {
	command := shellLine(append([]string{s.program}, s.arguments()...))
	orService := show.If(s.address == "", " For a service instead, run: "+shellLine(s.withProfile("pvelens", "watch", "--install")))
	switch {
	case desktop.Current == desktop.Windows:
		return "One step is left. Keep this command running in PowerShell." + orService, []string{"& " + command}
	case desktop.Current == desktop.MacOS:
		return "One step is left. Keep this command running." + orService, []string{command}
	case s.program != imageProgram:
		return "One step is left. This computer has no systemd, so keep this command running:", []string{command}
	}
	return "To start the monitor, run this in the directory of compose.yaml. " +
			"If you use -f or --env-file there, it may not give the same stack:", []string{
			fmt.Sprintf("echo PVELENS_USER=%d:%d >> .env", os.Getuid(), os.Getgid()),
			"echo " + shellWord("PVELENS_COMMAND="+strings.Join(s.arguments(), " ")) + " >> .env", "docker compose up -d",
		}
}

func (m *monitorSetup) warnOfProxy(s *service) {
	saved, _ := m.savedTargets() // setUpAlerts has read them
	if slices.ContainsFunc(saved, receivesAlerts) && m.getenv("HTTPS_PROXY")+m.getenv("https_proxy") != "" && !strings.Contains(strings.ToUpper(s.installed), "HTTPS_PROXY") {
		m.warn("A service does not inherit HTTPS_PROXY from this shell. It sends its alerts directly, unless its unit sets that.")
	}
}

// checkUnattendedLogin fails if a host admits this user only through the session's SSH agent.
func (m *monitorSetup) checkUnattendedLogin(ctx context.Context) error {
	if m.current.Transport == "controlmaster" {
		return session.Errorf(show.Config, `a service cannot rely on transport = "controlmaster", which needs your own open connection`).
			WithHint("give the monitor a profile with a key of its own")
	}
	refusing, err := m.hostsThatNeedTheAgent(ctx)
	if err != nil || len(refusing) == 0 {
		return err
	}
	key, create := m.newKeyCommand()
	commands := []string{create}
	for _, host := range refusing {
		commands = show.AppendOnce(commands, authorizeCommand(host, key))
		if host.Role == allowlist.VM && host.Profile.IdentityFile != m.current.IdentityFile {
			m.warn(fmt.Sprintf("VM %d has an identity_file of its own. Change that to %s in the profile.", host.VMID, key))
		}
	}
	m.tell("A service has no SSH agent. Give it a key without a passphrase:", append(commands, m.again(shellLine([]string{"-i", key})))...)
	return session.Errorf(show.AuthFailed, "the monitor was not started, because the login to %s fails without the SSH agent",
		show.Few(show.Each(refusing, func(h *transport.Host) string { return h.Target.Name })))
}

// newKeyCommand returns a file for the monitor's key, and the command that creates it.
func (a *app) newKeyCommand() (key, command string) {
	key = a.forWindows("~/.ssh/pvelens")
	if desktop.Current == desktop.Windows { // its shells cannot all pass an empty argument, so ssh-keygen asks
		return key, shellLine([]string{"ssh-keygen", "-t", "ed25519", "-f", key})
	}
	return key, shellLine([]string{"ssh-keygen", "-t", "ed25519", "-N", "", "-f", key})
}

// authorizeCommand returns the command that makes a host accept a new key.
func authorizeCommand(h *transport.Host, key string) string {
	const installGate = `sh gate-install.sh --key "$(cat pvelens.pub)"`
	switch {
	case h.Become == allowlist.ViaGate && h.Role == allowlist.VM:
		return fmt.Sprintf("%s --vm %d    # as root in that VM", installGate, h.VMID)
	case h.Become == allowlist.ViaGate:
		return installGate + "    # as root on each host"
	}
	t := h.Target
	host := t.Name
	if strings.ContainsAny(host, "@:") {
		host = t.HostName
	}
	login := show.If(t.Port != 22, "-p "+strconv.Itoa(t.Port)+" ") + shellWord(t.User+"@"+host)
	if desktop.Current == desktop.Windows { // which has no ssh-copy-id
		const appendKey = `umask 077; mkdir -p .ssh; (echo; tr -d '\r') >> .ssh/authorized_keys`
		return "type " + shellWord(key+".pub") + " | ssh " + login + " " + shellWord(appendKey)
	}
	return "ssh-copy-id -f -i " + key + " " + login
}

func (m *monitorSetup) hostsThatNeedTheAgent(ctx context.Context) ([]*transport.Host, error) {
	if m.offline || m.getenv(agentVariable) == "" {
		return nil, nil
	}
	alone := &app{stdio: m.stdio, getenv: func(name string) string { return show.If(name != agentVariable, m.getenv(name)) }}
	defer alone.shutdown()
	return alone.refusingHosts(ctx, m.current)
}

// refusingHosts logs in to each host of a profile, and returns those that accept no key.
func (a *app) refusingHosts(ctx context.Context, p *profiles.Profile) ([]*transport.Host, error) {
	backend, err := openForSetup(a, p)
	if err != nil {
		return nil, err
	}
	env := &session.Env{Open: func(string) (*session.Backend, error) { return backend, nil }}
	fleet, err := env.Fleet("")
	if err != nil {
		return nil, err
	}
	s := &session.Session{Fleet: fleet, Env: env, Tool: "init", Caller: ctx}
	s.Ctx, s.Cancel = context.WithTimeout(ctx, p.Deadline)
	defer s.Close()
	entries := slices.Concat(fleet.Nodes, fleet.Dockers, fleet.BackupServers)
	if p.Allow == string(allowlist.Guests) {
		for _, vm := range p.VMs {
			entries = append(entries, &session.Entry{Dest: vm.Destination, Role: allowlist.VM, VM: &vm})
		}
	}
	refusing := concurrent.Each(entries, func(e *session.Entry) *transport.Host {
		host, err := s.HostOf(s.Ctx, e)
		if err != nil {
			return nil // the monitor reports such failures, which no key would change
		}
		if _, err := s.Exec(s.Ctx, e, "probe"); err == nil || session.AsError(err).Code != show.AuthFailed {
			return nil
		}
		return host
	})
	return show.Only(refusing, func(h *transport.Host) bool { return h != nil }), nil
}
