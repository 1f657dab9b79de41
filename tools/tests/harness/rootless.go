package harness

import (
	"cmp"
	"context"
	_ "embed"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"golang.org/x/tools/txtar"

	"pvelens/allowlist"
	"pvelens/fixtures"
	"pvelens/fixtures/scenarios"
	"pvelens/tools/session"
	"pvelens/tools/tests/collecttest"
)

//go:embed testdata/rootless-docker.txtar
var rootlessRecording []byte

// RootlessDocker adds the recorded daemons of alice and bob to VM 102, CT 103 or the Docker host box.
type RootlessDocker struct {
	route     string
	Recorded  map[string]string
	IsOldGate bool
	// Base replaces the scenario, and Entries are added to it.
	Base    string
	Entries map[string]string
	// Spoil may change any answer.
	Spoil func(allowlist.Command, fixtures.Answer) fixtures.Answer
}

// NewRootlessDocker takes the route "qemu", "lxc" or "host".
func NewRootlessDocker(route string) *RootlessDocker {
	d := &RootlessDocker{route: route, Recorded: map[string]string{}}
	for _, f := range txtar.Parse(rootlessRecording).Files {
		d.Recorded[f.Name] = strings.NewReplacer(`\0`, "\x00", "2027-01-02T02", "2026-11-29T14", "2027-01-02T03", "2026-11-29T15").Replace(string(f.Data))
	}
	return d
}

// Env replays the machine with log access.
func (d *RootlessDocker) Env(t *testing.T) *session.Env {
	const initAndMounts = "/proc/1/cgroup:0::/init.scope\n/etc/mtab: / ext4\n"
	base, key, processes := "cost-vm-and-docker", "", d.Recorded["processes"]
	entries := map[string]string{"logs": ""}
	switch d.route {
	case "qemu":
		key, entries["birch/qemu-services+102.inner.out"] = "birch/qemu-rootless-docker-%s+102+%s.inner.out", initAndMounts+processes
		entries["birch/qemu-programs+102.inner.out"] = "1:/usr/bin/dockerd\n1:/etc\n"
	case "lxc":
		key, processes = "birch/lxc-rootless-docker-%s+103+%s.out", strings.ReplaceAll(processes, "0::", "0::/lxc/103/ns")
	case "host":
		base, key = "container-crash-loop", "box/host-rootless-docker-%s+%s.out"
	}
	for name, text := range d.Recorded {
		if command, values, ok := strings.Cut(name, "+"); ok {
			entries[fmt.Sprintf(key, command, values)] = text
		}
	}
	maps.Copy(entries, d.Entries)
	spoil := func(ctx context.Context, machine string, c allowlist.Command, a fixtures.Answer) fixtures.Answer {
		if d.IsOldGate && strings.Contains(c.ID(), "rootless") {
			return fixtures.OldGate(ctx, machine, c, a)
		}
		if d.route != "qemu" && c.ID() == d.route+"-services" {
			a.Stdout = slices.Concat(a.Stdout, []byte(processes))
		}
		if d.Spoil != nil {
			return d.Spoil(c, a)
		}
		return a
	}
	return collecttest.Replay(t, scenarios.Variant(t, cmp.Or(d.Base, base), entries), fixtures.Options{Spoil: spoil})
}
