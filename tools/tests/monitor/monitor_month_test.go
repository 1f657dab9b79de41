package monitor

import (
	"context"
	"path/filepath"
	"runtime"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"pvelens/allowlist"
	"pvelens/fixtures"
	"pvelens/fixtures/scenarios"
	"pvelens/fixtures/testdata/testbed"
	"pvelens/profiles"
	"pvelens/tools/recording/replay"
	"pvelens/transport"
)

// TestAMonthOfWatching has one site fail for an hour each day, and another flap every three minutes for
// two hours each day. With -v, it prints the heap after each week.
func TestAMonthOfWatching(t *testing.T) {
	const days, day, step, mostScansADay = 30, 24 * time.Hour, 90 * time.Second, 45
	testbed.Exhaustive(t)
	withMonitor(t, func(m *monitored) {
		// Unlike the usual replay, this one keeps no record of its commands in memory.
		var glances atomic.Int64
		count := func(_ context.Context, _ string, c allowlist.Command, a fixtures.Answer) fixtures.Answer {
			if c.ID() == "processes" {
				glances.Add(1)
			}
			return a
		}
		audit := transport.FileAudit(filepath.Join(t.TempDir(), "audit.jsonl"))
		m.backend.Connections = replay.Backend(scenarios.Variant(t, "probes-healthy", m.entries(t)), &profiles.Profile{}, audit, count).Connections
		defer m.backend.Connections.Close()
		goroutines := runtime.NumGoroutine()
		for d := range days {
			for at := time.Duration(0); at < day; at += step {
				clear(m.responses)
				if at >= 3*time.Hour && at < 4*time.Hour {
					m.responses[notesSite] = "500"
				} else if at >= 12*time.Hour && at < 14*time.Hour && at/step%2 == 0 {
					m.responses[shopSite] = "502"
				}
				m.with(func() { m.backend.Probes = m.probes() })
				time.Sleep(step)
				synctest.Wait()
			}
			if d%7 == 1 {
				var heap runtime.MemStats
				runtime.GC()
				runtime.ReadMemStats(&heap)
				t.Logf("day %d: heap %d KiB, %d goroutines", d+1, heap.HeapAlloc>>10, runtime.NumGoroutine())
			}
		}
		t.Logf("%d scans, %d glances, %d messages", m.scans, int(glances.Load())-m.scans, len(m.inbox))
		if m.scans > mostScansADay*days || runtime.NumGoroutine() > goroutines+2 {
			t.Errorf("%d scans, and %d goroutines after %d", m.scans, runtime.NumGoroutine(), goroutines)
		}
		end := m.backend.Now()
		for site, want := range map[modelSite]int{notesSite: days, shopSite: 40 * days} {
			if got := m.past(site).Tally(end.Add(-days*day), end).Outages; got != want {
				t.Errorf("%s has %d outages, want %d", site, got, want)
			}
		}
	})
}
