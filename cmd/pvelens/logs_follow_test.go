package main

import (
	"context"
	"fmt"
	"regexp"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"pvelens/allowlist"
	"pvelens/fixtures"
	"pvelens/profiles"
)

func TestLogsAreFollowed(t *testing.T) {
	t.Parallel()
	var logged atomic.Int64
	var isBroken, isWithdrawn atomic.Bool
	sc := fixtures.Homelab()
	sc.Logs = true
	in := newInstallation(t, oneProfile).simulateWith(sc, fixtures.Options{Spoil: func(_ context.Context, _ string, c allowlist.Command, a fixtures.Answer) fixtures.Answer {
		if !strings.HasSuffix(c.ID(), "docker-logs") && !(isBroken.Load() && c.Form().ReadsLogs()) {
			return a
		}
		if isBroken.Load() {
			return fixtures.Answer{Exit: 2}
		}
		a = fixtures.Answer{}
		for n := max(logged.Load()-1000, 0) + 1; n <= logged.Load(); n++ {
			at := sc.Clock.Add(time.Duration(n)*time.Millisecond - time.Minute)
			a.Stdout = fmt.Appendf(a.Stdout, "%s line %d password=hunter2secret\n", at.UTC().Format(time.RFC3339Nano), n)
		}
		return a
	}})
	backend := in.backends["lab"]
	backend.Reload = func() (*profiles.Profile, error) {
		current := *backend.Profile
		current.Logs.All = !isWithdrawn.Load()
		return &current, nil
	}
	logs := func(more int64) func() { return func() { logged.Add(more) } }
	numbers := func(out string) string {
		return strings.ReplaceAll(strings.Join(regexp.MustCompile(`line \d+`).FindAllString(out, -1), ","), "line ", "")
	}

	logged.Store(12)
	code, out, errs, _ := in.repeated("docker logs -f 104/immich-redis",
		unchanged, logs(2), func() { isBroken.Store(true) }, logs(1), func() { isBroken.Store(false) }, func() { isWithdrawn.Store(true) }, logs(1))
	if numbers(out) != "3,4,5,6,7,8,9,10,11,12,13,14,15" || strings.Contains(out, "hunter2") || code != exitRefused {
		t.Errorf("exit status %d: %s%s", code, errs, out)
	}
	if strings.Count(errs, "cannot be read") != 1 || !strings.Contains(errs, "read again") || strings.Contains(errs, "missed") {
		t.Error(errs)
	}

	isWithdrawn.Store(false)
	code, out, errs, _ = in.repeated("logs -f 104/immich-redis --grep 00\\s --json", logs(1200), unchanged)
	lines := strings.Split(strings.TrimSpace(out), "\n")
	if code != exitOK || len(lines) != 2 || numbers(lines[1]) != "300,400,500,600,700,800,900,1000,1100,1200" || !strings.Contains(lines[1], "may have been missed") {
		t.Errorf("exit status %d: %s%s", code, errs, out)
	}
}

func TestAFollowedStackIsLookedUpOnce(t *testing.T) {
	t.Parallel()
	var listings, logReads atomic.Int64
	sc := fixtures.Homelab()
	sc.Logs = true
	in := newInstallation(t, oneProfile).simulateWith(sc, fixtures.Options{Spoil: func(_ context.Context, _ string, c allowlist.Command, a fixtures.Answer) fixtures.Answer {
		if c.Form().ReadsLogs() {
			logReads.Add(1)
		} else if strings.Contains(c.ID(), "docker-ps") {
			listings.Add(1)
		}
		return a
	}})
	for _, name := range []string{"monitoring", "sonarr", "zigbee2mqtt", "113", "pve1", "photos.example.com"} {
		_, _, errs, pauses := in.repeated("logs -f "+name, func() { listings.Store(0); logReads.Store(0) })
		if len(pauses) != 2 || listings.Load() > 0 || logReads.Load() == 0 || strings.Contains(errs, "cannot be read") || strings.Contains(errs, "missed") {
			t.Errorf("%s: the second read sent %d listings and %d log commands: %s", name, listings.Load(), logReads.Load(), errs)
		}
	}
}
