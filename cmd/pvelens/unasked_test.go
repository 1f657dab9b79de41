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
)

// searchesEveryDisk recognises a search from the root that enters other filesystems, to any depth.
func searchesEveryDisk(c allowlist.Command) bool {
	words := c.Form().Argv
	return strings.Contains(strings.Join(words, " "), "find / ") && !slices.Contains(words, "-xdev") && !slices.Contains(words, "-maxdepth")
}

func TestDisksAreSearchedOnlyOnRequest(t *testing.T) {
	t.Parallel()
	for command, want := range map[string]bool{
		"inspect-machine birch --topic directories": true,
		"doctor":          false,
		"record FILE 102": false,
	} {
		var searched atomic.Bool
		in := newInstallation(t, oneProfile).simulateWith(scenarios.Cluster(t, dockerInAVM), fixtures.Options{
			Spoil: func(_ context.Context, _ string, c allowlist.Command, a fixtures.Answer) fixtures.Answer {
				searched.CompareAndSwap(false, searchesEveryDisk(c))
				return a
			},
		})
		args := strings.Fields(command)
		if i := slices.Index(args, "FILE"); i >= 0 {
			args[i] = filepath.Join(in.dir, "recording.txt")
		}
		in.run(args...)
		if searched.Load() != want {
			t.Errorf("%s: searched every disk: %t", command, !want)
		}
	}
}
