package guests

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/fstest"
	"testing/synctest"
	"time"

	"pvelens/allowlist"
	"pvelens/fixtures"
	"pvelens/fixtures/testdata/testbed"
	"pvelens/profiles"
	"pvelens/tools/history"
	"pvelens/tools/judge"
	"pvelens/tools/recording"
	"pvelens/tools/session"
	"pvelens/tools/tests/harness"
	"pvelens/tools/topics/setup"
	"pvelens/transport"
)

// beforeTheHang is what a bundle has printed when timeout ends it.
const beforeTheHang = "alice\n\x00qemu-docker-ps\n"

// A multiUserLab runs root's Docker beside those of alice and bob.
type multiUserLab struct {
	*rootlessLab
	route, history string
	state          *history.Look
}

func newMultiUserLab(t *testing.T, route string) *multiUserLab {
	m := &multiUserLab{rootlessLab: newRootlessLab(t, route), route: route, history: t.TempDir()}
	m.Base, m.Entries = "cost-vm-and-docker", map[string]string{}
	if route == "host" {
		m.Entries["box/host-services.out"] = "/proc/1/cgroup:0::/init.scope\n/etc/mtab: / ext4\n"
	}
	m.Recorded["processes"] += "/proc/812/comm:dockerd\n/proc/812/cgroup:0::/system.slice/docker.service\n"
	m.rootRunsCopyOf("wiki")
	return m
}

func (m *multiUserLab) entry(command, values, suffix string) string {
	formats := map[string]string{"qemu": "birch/qemu-%s+102%s.inner.%s", "lxc": "birch/lxc-%s+103%s.%s", "host": "box/host-%s%s.%s"}
	return fmt.Sprintf(formats[m.route], command, values, suffix)
}

// rootRunsCopyOf gives root's container web the state of one of alice's: wiki works, and photos restarts.
func (m *multiUserLab) rootRunsCopyOf(name string) {
	for line := range strings.Lines(m.Recorded["containers+2001"]) {
		for command, field := range map[string]string{"docker-ps": `"names":"`, "docker-inspect": `"name":"/`} {
			if _, rest, found := strings.Cut(line, field+name+`"`); found {
				rest = strings.Replace(rest, `"project":""`, `"project":"wiki"`, 1)
				m.Entries[m.entry(command, "", "out")] = fmt.Sprintf(`{"id":%q,%sweb"%s`, harness.ContainerID("web"), field, rest)
			}
		}
	}
}

func (m *multiUserLab) aliceAnswers(stdout string, exit int) {
	m.Recorded["containers+2001"] = stdout
	m.Entries[m.entry("rootless-docker-containers", "+2001", "exit")] = fmt.Sprintln(exit)
}

func (m *multiUserLab) start() *session.Env {
	env := keepingState(m.Env(m.T))
	backend, _ := env.Open("") // a replay always opens
	backend.History = m.history
	return env
}

// expectNews scans twice, as some alerts require. Each scan must earn the heartbeat, and see no container go.
func (m *multiUserLab) expectNews(want ...string) {
	m.Helper()
	var got []string
	for range 2 {
		_, look := harness.ScanForLosses(m.T, m.start())
		if !look.Watches() {
			m.Errorf("no heartbeat: %+v", look.Problems)
		}
		next := look.After(m.state)
		for _, piece := range history.News(m.state, next, judge.Warning) {
			if !strings.HasPrefix(piece.Code, "COMPOSE_") {
				got = append(got, piece.What+" "+piece.Code+" "+piece.Key)
			}
		}
		if m.state != nil && slices.ContainsFunc(history.Changes(m.state, next), func(c history.Change) bool { return c.Went }) {
			m.Errorf("changes: %+v", history.Changes(m.state, next))
		}
		m.state = next
	}
	if slices.Sort(got); !slices.Equal(got, want) {
		m.Errorf("got %q, want %q", got, want)
	}
}

func TestAUsersFaultyDaemonAffectsOnlyTheirContainers(t *testing.T) {
	testbed.Slow(t)
	healthy := harness.NewRootlessDocker("host").Recorded["containers+2001"]
	listed, _, _ := strings.Cut(healthy, "\x00qemu-docker-inspect")
	for _, tt := range []struct {
		route, fault, stdout string
		exit                 int
		message              string
	}{
		{"host", "hangs", beforeTheHang, 124, "did not answer within 7 s"},
		{"lxc", "hangs", beforeTheHang, 124, "did not answer within 7 s"},
		{"qemu", "hangs", beforeTheHang, 124, "did not answer within 7 s"},
		{"lxc", "hangs after the list", listed, 137, "did not answer within 7 s"},
		{"qemu", "fails", beforeTheHang, 0, "no valid answer"},
		{"host", "gives no details", listed + "\x00qemu-docker-inspect\n", 0, "cannot all be checked"},
		{"host", "lists nonsense", beforeTheHang + "nonsense\n\x00ok\n", 0, "containers of user alice cannot"},
	} {
		t.Run(tt.route+" "+tt.fault, func(t *testing.T) {
			t.Parallel()
			m := newMultiUserLab(t, tt.route)
			m.rootRunsCopyOf("photos")
			m.expectNews("new DOCKER_RESTARTING photos@alice", "new DOCKER_RESTARTING web")

			m.rootRunsCopyOf("wiki")
			m.aliceAnswers(tt.stdout, tt.exit)
			m.expectNews("new DOCKER_UNREACHABLE alice", "resolved DOCKER_RESTARTING web")
			m.expect("list_guest_containers", `{}`, tt.message, `"complete":false`)

			m.aliceAnswers(healthy, 0)
			m.expectNews("resolved DOCKER_UNREACHABLE alice")
		})
	}
}

func TestASlowNodeIsNotBlamedOnAUsersDaemon(t *testing.T) {
	m := newMultiUserLab(t, "lxc")
	m.aliceAnswers("", 124)
	m.expect("status", `{}`, "!DOCKER_UNREACHABLE", `"complete":false`)
}

func TestAHungRootlessDaemonOverTheSSHOfItsVM(t *testing.T) {
	vm, node := newRoutedVM(t), fstest.MapFS{
		"qemu-rootless-docker-containers+102+2001.inner.out": {Data: []byte(beforeTheHang)},
		"qemu-rootless-docker-containers+102+2002.inner.out": {},
	}
	vm.scenario.Machines[0].Source = recording.Recorded(node, ".", vm.scenario.Machines[0].Source)
	vm.ssh = func(_ context.Context, c allowlist.Command, result transport.Result) (transport.Result, error) {
		switch c.ID() {
		case "qemu-services", "qemu-overview":
			result.Stdout = append([]byte(harness.NewRootlessDocker("qemu").Recorded["processes"]), result.Stdout...)
		case "qemu-rootless-docker-containers":
			result.Exit = 124
		}
		return result, nil
	}
	vm.expect(vm.start(), askContainers, hasWiki, "containers of user alice cannot be listed: the daemon did not answer within 7 s")
}

func TestSudoRefusesRootlessDockerOnlyOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m := newMultiUserLab(t, "host")
		var refusals atomic.Int64
		m.Spoil = func(c allowlist.Command, a fixtures.Answer) fixtures.Answer {
			if c.Argv()[0] != "/usr/bin/env" {
				return a
			}
			refusals.Add(1)
			return fixtures.Answer{Exit: 1, Stderr: []byte("sudo: a password is required\n")}
		}
		withSudo := func() *session.Env {
			env := m.start()
			backend, _ := env.Open("")
			asRoot := backend.Host
			backend.Host = func(ctx context.Context, name string, role allowlist.Role) (*transport.Host, error) {
				host, err := asRoot(ctx, name, role)
				if role == allowlist.Docker {
					host.Become = allowlist.Sudo
					host.Target = &profiles.Target{Name: name, HostName: host.Target.HostName, Port: host.Target.Port, User: "anna"}
				}
				return host, err
			}
			return env
		}
		for range 3 {
			if status := harness.Ask(t, withSudo(), "status {}"); !strings.Contains(status, "sudo does not run its command") || !strings.Contains(status, isComplete) {
				t.Error(status)
			}
			time.Sleep(25 * time.Hour)
		}
		if n := refusals.Load(); n != 1 {
			t.Errorf("%d refusals for two users in three days, want 1", n)
		}
		m.Spoil = nil
		if _, err := setup.Diagnose(t.Context(), withSudo(), "", false); err != nil {
			t.Fatal(err)
		}
		if status := harness.Ask(t, withSudo(), "status {}"); !strings.Contains(status, "photos@alice") {
			t.Errorf("after the repair and doctor: %s", status)
		}
	})
}
