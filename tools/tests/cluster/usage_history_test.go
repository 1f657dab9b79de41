package cluster

import (
	"bytes"
	"compress/gzip"
	"context"
	"fmt"
	"io"
	"math"
	"os"
	"path"
	"runtime"
	"runtime/debug"
	"runtime/metrics"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"pvelens/allowlist"
	"pvelens/fixtures"
	"pvelens/fixtures/scenarios"
	"pvelens/tools/judge"
	"pvelens/tools/parse"
	"pvelens/tools/show"
	"pvelens/tools/tests/collecttest"
	"pvelens/tools/tests/harness"
	"pvelens/tools/topics/guests"
)

// Each history gives GiB below today's usage. The storage usb has 350 GiB available.
func TestOnlyRealGrowthWarns(t *testing.T) {
	olderThan := func(days, daysAgo, value float64) float64 {
		if daysAgo > days {
			return value
		}
		return 0
	}
	sawtooth := func(period, phase, perDay float64) func(float64) float64 {
		return func(ago float64) float64 { return (math.Mod(ago+phase, period) - phase) * perDay }
	}
	flat := func(float64) float64 { return 0 }
	type history struct {
		used, total func(daysAgo float64) float64
		days        float64 // until full; 0 is no warning
	}
	cases := map[string]history{
		"steady growth":             {func(d float64) float64 { return 35 * d }, flat, 10},
		"slow growth":               {func(d float64) float64 { return 15 * d }, flat, 0},
		"growth for eight days":     {func(d float64) float64 { return 35 * min(d, 8) }, flat, 10},
		"growth that stopped":       {func(d float64) float64 { return 50 * max(d-4, 0) }, flat, 0},
		"nightly backups, unpruned": {func(d float64) float64 { return 35 * math.Floor(d+0.4) }, flat, 10},
		"weekly backups, unpruned":  {func(d float64) float64 { return 189 * math.Floor((d+4)/7) }, flat, 13},
		"growth under a sawtooth":   {func(d float64) float64 { return 35*d + sawtooth(1, 0, 60)(d) }, flat, 10},
		"refilling after a cleanup": {func(d float64) float64 { return 35*min(d, 12) - olderThan(12, d, 750) }, flat, 10},
		"monthly prune":             {sawtooth(30, 10, 27), flat, 0},
		"daily prune":               {sawtooth(1, 0.5, 200), flat, 0},
		"fortnightly prune":         {sawtooth(14, 1, 40), flat, 0},
		"one large copy":            {func(d float64) float64 { return d + olderThan(3, d, 500) }, flat, 0},
		"a copy over three days":    {func(d float64) float64 { return d + 150*min(d, 3) }, flat, 0},
		"shrunk":                    {flat, func(d float64) float64 { return olderThan(3, d, -2000) }, 0},
		"enlarged":                  {func(d float64) float64 { return 10 * d }, func(d float64) float64 { return olderThan(2, d, 390) }, 0},
		"cleaned up this morning":   {func(d float64) float64 { return olderThan(0.3, d, 20*d-340) }, flat, 0},
		"too little data":           {func(d float64) float64 { return 100*d + olderThan(4, d, math.NaN()) }, flat, 0},
	}
	for phase := range 7 {
		cases[fmt.Sprint("weekly prune, phase ", phase)] = history{sawtooth(7, float64(phase), 50), flat, 0}
	}
	sc := scenarios.Cluster(t, "home-disks-spun-down")
	node := sc.Machines[0].Source
	for name, c := range cases {
		t.Run(name, func(t *testing.T) {
			sc.Machines = slices.Clone(sc.Machines)
			sc.Machines[0].Source = fixtures.WithHistory(node, sc.Clock, func(storage, source string, current, daysAgo float64) float64 {
				switch {
				case storage != "usb":
					return current
				case source == "total":
					return current - c.total(daysAgo)*(1<<30)
				}
				return max(current-c.used(daysAgo)*(1<<30), 0)
			})
			env := collecttest.Replay(t, sc, fixtures.Options{})
			audit := harness.MustCall[*judge.Audit](t, env, "config_audit", `{"code":"STORAGE_FILLING"}`)
			days := 0.0
			for _, f := range audit.Judged() {
				days = max(f.Count("days"), 1)
			}
			if !audit.Complete || math.Abs(days-c.days) > 0.5 {
				t.Errorf("complete %v, full in %v days, want %v", audit.Complete, days, c.days)
			}
			if ran := harness.CommandCounts(t, env); ran["storage-history"] != 1 || ran["node-history"]+ran["guest-history"]+ran["guest-history-month"] > 0 {
				t.Errorf("a scan should read storage histories only, once: %v", ran)
			}
		})
	}
}

func TestUsageHistorySubjects(t *testing.T) {
	env := collecttest.Replay(t, fixtures.Homelab(), fixtures.Options{})
	for arg, want := range map[string]string{
		"immich": "guest/104", "CT104": "guest/104", "PVE2": "node/pve2", "node/pve1": "node/pve1", "tank": "storage/pve1/tank",
		"storage/pve2/local-zfs": "storage/pve2/local-zfs", "local-zfs on pve2": "storage/pve2/local-zfs",
	} {
		h := harness.MustCall[*guests.UsageHistory](t, env, "usage_history", fmt.Sprintf(`{"subject":%q}`, arg))
		if !h.Complete || len(h.Items) == 0 || h.Items[0].Subject != want {
			t.Errorf("%s: got %+v, want %s", arg, h, want)
		}
	}
	if started := harness.PerlCommands(t, env); len(started) > 0 {
		t.Errorf("Perl was started for %v", started)
	}
	for args, want := range map[string]string{
		`{"subject":"tnak"}`:          "did you mean tank",
		`{"subject":"pve2/tank"}`:     "restricted to other nodes",
		`{"subject":"pve3"}`:          "offline",
		`{"since":"soon"}`:            "INVALID_ARGUMENT: since",
		`{"since":"1d","until":"2d"}`: "must be before",
	} {
		if _, err := harness.Call(t, env, "usage_history", args); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %s", args, err, want)
		}
	}
}

func TestTopSinceIgnoresAnEarlierGuestWithTheSameVMID(t *testing.T) {
	sc := fixtures.Homelab()
	created := sc.Clock.Add(-6 * time.Hour).Unix() // after last night's load
	for task, want := range map[string]int{"vzstart": 104, "vzcreate": 112} {
		env := collecttest.Replay(t, sc, fixtures.Options{Spoil: func(_ context.Context, node string, c allowlist.Command, a fixtures.Answer) fixtures.Answer {
			if c.ID() == "node-tasks" {
				return harness.Stdout(fmt.Sprintf("/var/log/pve/tasks/index:UPID:%s:00000001:00000001:%08X:%s:104:root@pam: %[2]X OK\n", node, created, task))
			}
			return a
		}})
		if top := harness.MustCall[*guests.Guests](t, env, "top", `{"since":"24h"}`); top.Items[0].VMID != want {
			t.Errorf("after %s: %s", task, top.Sentence)
		}
		h := harness.MustCall[*guests.UsageHistory](t, env, "usage_history", `{"subject":104}`)
		if reused := task == "vzcreate"; (h.Items[0].Peak < 0.5) != reused || (h.CreatedAt != "") != reused {
			t.Errorf("after %s: created %q, %+v", task, h.CreatedAt, h.Items[0])
		}
	}
}

func TestTruncatedHistoryIsReported(t *testing.T) {
	env := collecttest.Replay(t, fixtures.Homelab(), fixtures.Options{Spoil: func(_ context.Context, _ string, c allowlist.Command, a fixtures.Answer) fixtures.Answer {
		if strings.Contains(c.ID(), "-history") && len(a.Stdout) > 0 {
			a.Stdout = append(slices.Clone(a.Stdout[:len(a.Stdout)-5000]), '\n')
		}
		return a
	}})
	if _, err := harness.Call(t, env, "usage_history", `{"subject":"immich"}`); err == nil || !strings.Contains(err.Error(), "truncated") {
		t.Errorf("got %v", err)
	}
	if top := harness.MustCall[*guests.Guests](t, env, "top", `{"since":"1h","text":"immich"}`); top.Complete || len(top.Items) > 0 {
		t.Errorf("got %+v", top)
	}
}

// BenchmarkMonthOfGuestHistory runs top --since 30d on one node whose guests all have the
// recorded PVE 9 file.
func BenchmarkMonthOfGuestHistory(b *testing.B) {
	packed, err := os.ReadFile("../../parse/testdata/rrd/pve9-vm.rrd.gz")
	if err != nil {
		b.Fatal(err)
	}
	r, err := gzip.NewReader(bytes.NewReader(packed))
	if err != nil {
		b.Fatal(err)
	}
	month, err := io.ReadAll(io.LimitReader(r, parse.RRDMonthBytes))
	if err != nil {
		b.Fatal(err)
	}
	defer debug.SetGCPercent(debug.SetGCPercent(35)) // as the program sets it
	for _, guestCount := range []int{50, 500} {
		b.Run(fmt.Sprint(guestCount), func(b *testing.B) {
			var mu sync.Mutex
			var peak uint64
			heap := []metrics.Sample{{Name: "/memory/classes/heap/objects:bytes"}}
			sc := harness.Generate(harness.Size{Nodes: 1, Guests: guestCount, Seed: 1})
			sc.Clock = time.Unix(1798159860, 0) // the end of the file
			env := collecttest.Replay(b, sc, fixtures.Options{Spoil: func(_ context.Context, _ string, c allowlist.Command, a fixtures.Answer) fixtures.Answer {
				if c.ID() != "guest-history-month" {
					return a
				}
				mu.Lock()
				defer mu.Unlock()
				metrics.Read(heap)
				peak = max(peak, heap[0].Value.Uint64())
				return fixtures.Answer{Stdout: append([]byte("==> /var/lib/rrdcached/db/pve-vm-9.0/100 <==\n"), month...)}
			}})
			runtime.GC()
			for b.Loop() {
				top, err := harness.Call(b, env, "top", `{"since":"30d"}`)
				if err != nil || !top.Head().Complete || len(top.(*guests.Guests).Items) < guestCount*9/10 {
					b.Fatalf("%v: %+v", err, top)
				}
			}
			b.ReportMetric(float64(peak)/(1<<20), "heap-MiB")
			starts := 0
			for id, count := range harness.CommandCounts(b, env) {
				if slices.Contains([]string{"pvesh", "pct", "qm"}, path.Base(allowlist.ByID(id).Argv[0])) {
					starts += count
				}
			}
			b.ReportMetric(float64(starts), "perl-starts")
		})
	}
}

func TestHistoryEndsWhereTheVMIDWasFree(t *testing.T) {
	type outage struct{ guest, node, logged, nodeIsOff, resized bool }
	for c, isReused := range map[outage]bool{
		{guest: true}:                  true,
		{}:                             false,
		{guest: true, node: true}:      false,
		{guest: true, logged: true}:    false,
		{guest: true, nodeIsOff: true}: false,
		{guest: true, nodeIsOff: true, resized: true}: true,
	} {
		sc := show.Either(c.nodeIsOff, fixtures.Homelab, fixtures.HomelabOnline)()
		figure := func(name, source string, current, daysAgo float64) float64 {
			switch isGap := daysAgo > 10 && daysAgo < 10.1; {
			case isGap && (c.guest && name == "104" || c.node && name == "pve2"):
				return math.NaN()
			case name == "104" && source == "maxmem" && c.resized && daysAgo > 10:
				return current / 2
			case name == "104" && source == "cpu":
				return show.Either(daysAgo > 10, 1, 0.001)
			}
			return current
		}
		for i, m := range sc.Machines {
			if m.Source != nil {
				sc.Machines[i].Source = fixtures.WithHistory(m.Source, sc.Clock, figure)
			}
		}
		logBegins := sc.Clock.AddDate(0, 0, show.Either(c.logged, -15, -5)).Unix()
		env := collecttest.Replay(t, sc, fixtures.Options{Spoil: func(_ context.Context, node string, c allowlist.Command, a fixtures.Answer) fixtures.Answer {
			if c.ID() == "node-tasks" {
				return harness.Stdout(fmt.Sprintf("/var/log/pve/tasks/index.1:UPID:%s:00000001:00000001:%08X:aptupdate::root@pam: %[2]X OK\n", node, logBegins))
			}
			return a
		}})
		h := harness.MustCall[*guests.UsageHistory](t, env, "usage_history", `{"subject":104,"since":"20d"}`)
		if (h.Items[0].Peak < 0.5) != isReused || (h.CreatedAt != "") != isReused {
			t.Errorf("%+v: created %q, %+v", c, h.CreatedAt, h.Items[0])
		}
		if top := harness.MustCall[*guests.Guests](t, env, "top", `{"since":"20d"}`); (top.Items[0].VMID != 104) != isReused {
			t.Errorf("%+v: %s", c, top.Sentence)
		}
	}
}
