package guests

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	"golang.org/x/tools/txtar"

	"pvelens/allowlist"
	"pvelens/fixtures"
	"pvelens/fixtures/scenarios"
	"pvelens/tools"
	"pvelens/tools/ask"
	"pvelens/tools/ask/asktest"
	"pvelens/tools/internal/tests/harness"
	"pvelens/tools/judge"
)

// A rootlessLab adds the recorded daemons to VM 102, CT 103 or the Docker host box.
type rootlessLab struct {
	*testing.T
	route     string
	recorded  map[string]string
	isOldGate bool
}

func newRootlessLab(t *testing.T, route string) *rootlessLab {
	archive, err := txtar.ParseFile("testdata/rootless-docker.txtar")
	if err != nil {
		t.Fatal(err)
	}
	l := &rootlessLab{T: t, route: route, recorded: map[string]string{}}
	for _, f := range archive.Files {
		l.recorded[f.Name] = strings.NewReplacer(`\0`, "\x00", "2027-01-02T02", "2026-11-29T14", "2027-01-02T03", "2026-11-29T15").Replace(string(f.Data))
	}
	return l
}

func (l *rootlessLab) env() *ask.Env {
	const initAndMounts = "/proc/1/cgroup:0::/init.scope\n/etc/mtab: / ext4\n"
	base, key, processes := "cost-vm-and-docker", "", l.recorded["processes"]
	entries := map[string]string{"logs": ""}
	switch l.route {
	case "qemu":
		key, entries["birch/qemu-services+102.inner.out"] = "birch/qemu-rootless-docker-%s+102+%s.inner.out", initAndMounts+processes
		entries["birch/qemu-programs+102.inner.out"] = "1:/usr/bin/dockerd\n1:/etc\n"
	case "lxc":
		key, processes = "birch/lxc-rootless-docker-%s+103+%s.out", strings.ReplaceAll(processes, "0::", "0::/lxc/103/ns")
	case "host":
		base, key = "container-crash-loop", "box/host-rootless-docker-%s+%s.out"
	}
	for name, text := range l.recorded {
		if command, values, ok := strings.Cut(name, "+"); ok {
			entries[fmt.Sprintf(key, command, values)] = text
		}
	}
	spoil := func(ctx context.Context, machine string, c allowlist.Command, a fixtures.Answer) fixtures.Answer {
		if l.isOldGate && strings.Contains(c.ID(), "rootless") {
			return fixtures.OldGate(ctx, machine, c, a)
		}
		if l.route != "qemu" && c.ID() == l.route+"-services" {
			a.Stdout = slices.Concat(a.Stdout, []byte(processes))
		}
		return a
	}
	return asktest.Replay(l, scenarios.Variant(l, base, entries), fixtures.Options{Spoil: spoil})
}

// expect looks for texts in a result or error. One that begins with ! must be absent.
func (l *rootlessLab) expect(tool, args string, texts ...string) {
	l.Helper()
	result, err := harness.Call(l, l.env(), tool, args)
	encoded, _ := json.Marshal(result)
	got := fmt.Sprint(string(encoded), err)
	for _, text := range texts {
		if part, isUnwanted := strings.CutPrefix(text, "!"); strings.Contains(got, part) == isUnwanted {
			l.Errorf("%s %s: want %q in %s", tool, args, text, got)
		}
	}
}

func TestRootlessDockerOnEveryRoute(t *testing.T) {
	for _, route := range []string{"qemu", "lxc", "host"} {
		t.Run(route, func(t *testing.T) {
			l := newRootlessLab(t, route)
			var got []string
			for _, c := range harness.MustCall[*tools.ContainerList](t, l.env(), "list_guest_containers", `{"detail":"detailed"}`).Items {
				if c.User != "" {
					got = append(got, strings.Join([]string{c.User, c.ID[:12], c.Name, c.Image, c.State, c.Project}, "|"))
				}
			}
			want := strings.Fields(l.recorded["native"])
			if slices.Sort(got); !slices.Equal(got, slices.Sorted(slices.Values(want))) {
				t.Errorf("got %q, want %q", got, want)
			}
			if route != "host" {
				l.expect("status", `{}`, "DOCKER_RESTARTING", "photos@alice", `"complete":true`)
			}
			l.expect("list_guest_containers", `{"name":"photos","detail":"detailed"}`,
				`"runuser","-u","alice","--","docker","--host","unix:///run/user/2001/docker.sock","logs","--tail","50","photos"`)
			l.expect("why", `{"subject":"photos"}`, "photos@alice", "DOCKER_RESTARTING")
			l.expect("inspect_compose_stack", `{"project":"wiki@bob"}`, "12002", "!12001")
			l.expect("get_settings", `{"topic":"docker_containers","subject":"wiki@alice"}`, "12001", "!12002")
			l.expect("get_logs", `{"subject":"wiki@bob","since":"30d"}`, "started for bob", "!started for alice")
		})
	}
}

func TestAllIsWellNamesUnreadRuntimes(t *testing.T) {
	l := newRootlessLab(t, "qemu")
	l.isOldGate = true
	l.expect("status", `{}`, "All is well, but this does not cover rootless Docker of user 2001 in VM 102", "the gate is outdated", `"complete":true`)
	l.expect("list_services", `{}`, "!no container runtime is running", "rootless Docker of user 2001")
	l.recorded["processes"] = "/proc/9/cgroup:0::/lxc.payload.web/init.scope\n"
	l.expect("status", `{}`, "All is well, but this does not cover LXC or Incus in VM 102")
	l.recorded["processes"] = ""
	l.expect("status", `{}`, `"All is well."`)
}

func TestAStoppedRootlessDaemonIsNotAsked(t *testing.T) {
	for name, edit := range map[string]*strings.Replacer{
		"only its containers run":      strings.NewReplacer("comm:dockerd", "comm:other"),
		"dockerd runs in another unit": strings.NewReplacer("/docker.service", "/ci.service"),
	} {
		l := newRootlessLab(t, "qemu")
		l.recorded["processes"] = edit.Replace(l.recorded["processes"])
		env := l.env()
		status := harness.MustCall[*judge.Status](t, env, "status", `{}`)
		if n := harness.CommandCounts(t, env)["qemu-rootless-docker-containers"]; n != 0 || !strings.Contains(status.Sentence, "rootless Docker") {
			t.Errorf("%s: %d queries, and %q", name, n, status.Sentence)
		}
	}
}

func TestOneUsersDaemonDoesNotSpeakForAnother(t *testing.T) {
	l := newRootlessLab(t, "qemu")
	l.recorded["containers+2002"] = strings.Replace(l.recorded["containers+2001"], "alice", "bob", 1)
	l.expect("list_guest_containers", `{"project":"wiki"}`, `"total":2`)
	l.recorded["containers+2002"] = "bob\n\x00qemu-docker-ps\n"
	l.expect("status", `{}`, "containers of user bob cannot be listed", "photos@alice")
	l.expect("why", `{"subject":"102/wiki@alice"}`, `!"first_break"`)
}
