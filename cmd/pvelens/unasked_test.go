package main

import (
	"context"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"pvelens/allowlist"
	"pvelens/fixtures"
	"pvelens/fixtures/scenarios"
	"pvelens/fixtures/testdata/testbed"
)

// searchesEveryDisk recognises a search from the root that enters other filesystems, to any depth.
func searchesEveryDisk(c allowlist.Command) bool {
	words := c.Form().Argv
	return strings.Contains(strings.Join(words, " "), "find / ") && !slices.Contains(words, "-xdev") && !slices.Contains(words, "-maxdepth")
}

// mountsContainers recognises docker system df, for which the daemon mounts each container.
func mountsContainers(c allowlist.Command) bool {
	return strings.Contains(strings.Join(c.Form().Argv, " "), " system df ")
}

func TestDisksAreSearchedAndContainersMountedOnlyOnRequest(t *testing.T) {
	t.Parallel()
	lab := scenarios.Cluster(t, dockerInAVM)
	lab.Machines = slices.Concat(lab.Machines, scenarios.Cluster(t, "images-on-a-host").Machines)
	type effects struct{ searches, mounts bool }
	for command, want := range testbed.QuickEntries(4, map[string]effects{
		"inspect-machine birch --topic directories": {searches: true},
		"list-workloads 102 docker_disk":            {mounts: true},
		"list-workloads box docker_disk":            {mounts: true},
		"doctor":                                    {},
		"record FILE 102":                           {},
		"status --deep":                             {},
		"watch":                                     {},
		"report --html FILE":                        {},
		"overview":                                  {},
		"why 102":                                   {},
	}) {
		var searched, mounted atomic.Bool
		in := newInstallation(t, oneProfile).simulateWith(lab, fixtures.Options{
			Spoil: func(_ context.Context, _ string, c allowlist.Command, a fixtures.Answer) fixtures.Answer {
				searched.CompareAndSwap(false, searchesEveryDisk(c))
				mounted.CompareAndSwap(false, mountsContainers(c))
				return a
			},
		})
		args := strings.Fields(command)
		if i := slices.Index(args, "FILE"); i >= 0 {
			args[i] = filepath.Join(in.dir, "output.txt")
		}
		in.run(args...)
		if got := (effects{searched.Load(), mounted.Load()}); got != want {
			t.Errorf("%s: got %+v, want %+v", command, got, want)
		}
	}
}
