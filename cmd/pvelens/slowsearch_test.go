package main

import (
	"context"
	"net/netip"
	"strings"
	"sync/atomic"
	"testing"

	"pvelens/allowlist"
	"pvelens/fixtures"
	"pvelens/fixtures/scenarios"
)

// newSlowDiskLab is newRemovedDNSLab in which disk decides whether a search ends in time.
func newSlowDiskLab(t *testing.T, disk func(ctx context.Context, seconds string) (endsInTime bool)) *shopLab {
	lab := newRemovedDNSLab(t)
	spoil := func(ctx context.Context, _ string, c allowlist.Command, answer fixtures.Answer) fixtures.Answer {
		if strings.HasSuffix(c.ID(), "-compose-files") && !disk(ctx, c.Values()["seconds"][0]) {
			return fixtures.Answer{Exit: 124}
		}
		return answer
	}
	lab.simulateWith(scenarios.Variant(t, "probes-healthy", lab.entries), fixtures.Options{Spoil: spoil})
	lab.backends["lab"].Profile.PermittedNetworks = []netip.Prefix{netip.MustParsePrefix("10.20.0.0/24")}
	return lab
}

func TestFreeWaitsForASlowSearch(t *testing.T) {
	t.Parallel()
	lab := newSlowDiskLab(t, func(_ context.Context, seconds string) bool { return seconds == "9" })
	lab.expect("stacks", exitOK, "dns", "!Files not read")
	lab.expect("ip 10.20.0.54", exitOK, "10.20.0.54 is free")
	lab.expect("ip 10.20.0.53", exitOK, "reserved", "stack dns in CT 103")
	lab.expect("ports free 103 8053-8054 -q", exitOK, "8054")
}

func TestAListIsIncompleteOnlyWhileItsSearchIsTooSlow(t *testing.T) {
	t.Parallel()
	var isSlow atomic.Bool
	lab := newSlowDiskLab(t, func(context.Context, string) bool { return !isSlow.Load() })
	isSlow.Store(true)
	lab.expect("stacks", exitIncomplete, "shop", "Files not read CT 103")
	lab.expect("stacks -o csv", exitIncomplete, "shop")
	isSlow.Store(false)
	lab.expect("stacks", exitOK, "dns", "!Files not read")
}

func TestADeniedSearchProvesNoPortFree(t *testing.T) {
	t.Parallel()
	lab := newRemovedDNSLab(t)
	lab.change(func(id string, answer fixtures.Answer) fixtures.Answer {
		if strings.HasSuffix(id, "-compose-files") {
			answer.Exit, answer.Stderr = 1, []byte("find: '/root': Permission denied\n")
		}
		return answer
	})
	lab.expect("ports free 103 8054", exitIncomplete, "may not enter every directory", "!try again")
}
