package main

import (
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"pvelens/allowlist"
	"pvelens/fixtures"
	"pvelens/fixtures/scenarios"
	"pvelens/profiles"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/tests/collecttest"
	"pvelens/transport"
)

// The keys that end a dialogue.
const (
	ctrlC = "\x03"
	ctrlD = "\x04"
)

// The answers that leave the DHCP range unknown, and that go on from the reports to the monitor.
const (
	noRange     = ""
	withMonitor = "y"
)

// connectTo gives init a simulated cluster, which obeys the profile as it is at each step. The result
// lists the probes so far.
func (c *computer) connectTo(sc fixtures.Scenario) (probes func() string) {
	var opened []*session.Env
	replace(c.t, &hostEnv, func() (profiles.Env, error) { // without the developer's ssh_config
		env, err := profiles.HostEnv()
		env.Home, env.SystemConfig, env.SSH = c.dir, c.path("etc/ssh/ssh_config"), ""
		return env, err
	})
	replace(c.t, &openForSetup, func(_ *app, p *profiles.Profile) (*session.Backend, error) {
		env := collecttest.Replay(c.t, sc, fixtures.Options{})
		opened = append(opened, env)
		b, err := env.Open("")
		own, machines, hostOf := *p, slices.Concat(b.Profile.Nodes, b.Profile.BackupServers), b.Host
		own.Deadline, own.ConnectTimeout = b.Profile.Deadline, b.Profile.ConnectTimeout
		b.Host = func(ctx context.Context, destination string, role allowlist.Role) (*transport.Host, error) {
			return hostOf(ctx, machines[max(slices.Index(machines, strings.TrimPrefix(destination, "root@")), 0)], role) // any other name is the first node's
		}
		*b.Profile, b.Reload = own, nil
		return b, err
	})
	return func() (text string) {
		for _, env := range opened {
			for _, line := range show.Only(collecttest.AuditLines(c.t, env), func(l transport.AuditLine) bool { return strings.Contains(l.Values["address"], ":") }) {
				text += fmt.Sprintln(line.Values)
			}
		}
		return text
	}
}

// usualHomelab has one node, a proxy, and two proposed devices that do not answer.
func usualHomelab(t *testing.T) fixtures.Scenario {
	sc := scenarios.Cluster(t, "probes-healthy")
	sc.Probes = "10.20.0.1:80 * refused\n10.20.0.5:2049 * unreachable\n* * 200\n"
	return sc
}

var openPrompt = regexp.MustCompile(`(\? \[[a-zA-Z/]+\]|\(Enter to skip\)|or heartbeat\?) $`)

// converse runs a command in a terminal, and returns its screen. The test fails unless there is exactly
// one prompt for each answer.
func (c *computer) converse(command string, answers ...string) (screen string) {
	c.t.Helper()
	user, program := openTerminal(c.t)
	ctx, interrupt := context.WithCancel(c.t.Context())
	defer interrupt()
	c.env["COLUMNS"] = "80"
	status := make(chan int, 1)
	go func() {
		defer program.Close()
		status <- run(ctx, strings.Fields(command+" --no-color"), stdio{program, program, program}, func(name string) string { return c.env[name] })
		fmt.Fprint(user, ctrlD) // ends the read of an interrupted question
	}()
	prompts, answered := 0, 0
	for buffer := make([]byte, 4096); ; {
		n, err := user.Read(buffer)
		if err != nil { // EIO, once the other end is closed
			break
		}
		if screen += string(buffer[:n]); !openPrompt.MatchString(screen[answered:]) {
			continue
		}
		switch prompts, answered = prompts+1, len(screen); {
		case prompts > len(answers) || answers[prompts-1] == ctrlD:
			fmt.Fprint(user, ctrlD)
		case answers[prompts-1] == ctrlC:
			interrupt()
		default:
			fmt.Fprintln(user, answers[prompts-1])
		}
	}
	screen = strings.ReplaceAll(screen, "\r\n", "\n")
	isStopped := slices.Contains(answers, ctrlC) || slices.Contains(answers, ctrlD)
	if code := <-status; prompts != len(answers) || code != show.Either(isStopped, exitFailed, exitOK) {
		c.t.Errorf("%d prompts for the answers %q, and exit status %d:\n%s", prompts, answers, code, screen)
	}
	return screen
}

// wantAccess checks what the profile lets pvelens probe.
func (c *computer) wantAccess(want string) {
	c.t.Helper()
	p := c.app(nil).selectedProfile()
	if got := strings.TrimSpace(fmt.Sprintln(p.Probe, p.ProbeExclude, p.ProbeDomains, p.Devices, p.ProbeResolve)); got != want {
		c.t.Errorf("the profile allows %s, want %s", got, want)
	}
}
