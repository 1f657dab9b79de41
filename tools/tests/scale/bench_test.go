package scale

import (
	"context"
	"fmt"
	"net/netip"
	"testing"
	"time"

	"pvelens/allowlist"
	"pvelens/fixtures"
	"pvelens/fixtures/scenarios"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/model"
	"pvelens/tools/parse"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/tests/collecttest"
	"pvelens/tools/tests/harness"
	"pvelens/tools/toolkit"
	"pvelens/tools/topics/addresses"
	"pvelens/tools/topics/guests"
)

// BenchmarkInventory parses and reports whole clusters: the time must grow with
// the number of guests, not faster.
func BenchmarkInventory(b *testing.B) {
	for _, guestCount := range []int{1000, 5000, 10000} {
		src := harness.Generate(harness.Size{Nodes: 8, Guests: guestCount, Seed: 1})
		source := src.Machines[0].Source
		state, configs, pools := fixtures.Ask(source, "state").Stdout, fixtures.Ask(source, "guest-configs").Stdout, fixtures.Ask(source, "pools").Stdout
		b.Run(fmt.Sprintf("guests=%d", guestCount), func(b *testing.B) {
			for b.Loop() {
				st, _, err := parse.ParseState(state)
				if err != nil {
					b.Fatal(err)
				}
				cfgs, _, err := parse.GuestConfigs(configs)
				if err != nil {
					b.Fatal(err)
				}
				ps, _, err := parse.Pools(pools)
				if err != nil {
					b.Fatal(err)
				}
				inv := &inventory.Inventory{}
				c := &inventory.Cluster{State: st, Parts: inventory.Parts{Configs: cfgs, Pools: ps.Pools}}
				inv.Clusters = append(inv.Clusters, c)
				rows := model.Guests(c.View(inv), true)
				items, page := show.Cut(rows, 0, 500)
				if _, err := toolkit.Encode(&guests.GuestList{Items: items, Page: page}); err != nil || len(rows) != guestCount {
					b.Fatal(err, len(rows))
				}
			}
			b.ReportMetric(float64(b.Elapsed().Milliseconds())/float64(b.N)/float64(guestCount)*1000, "ms/1000guests")
		})
	}
}

// BenchmarkWarmListGuests asks a warm cluster through the transport, at several
// round-trip times.
func BenchmarkWarmListGuests(b *testing.B) {
	for _, rtt := range []time.Duration{0, 20 * time.Millisecond, 100 * time.Millisecond} {
		b.Run("rtt="+rtt.String(), func(b *testing.B) {
			sc := fixtures.Heimlabor()
			sc.Machines = sc.Machines[:1]
			env, _ := overSSH(b, sc, rtt, nil)
			for range 2 {
				if _, err := harness.Call(b, env, "list_guests", `{}`); err != nil {
					b.Fatal(err)
				}
			}
			for b.Loop() {
				if _, err := harness.Call(b, env, "list_guests", `{}`); err != nil {
					b.Fatal(err)
				}
			}
			if rtt > 0 {
				b.ReportMetric(float64(b.Elapsed())/float64(b.N)/float64(rtt), "roundtrips/op")
			}
		})
	}
}

// BenchmarkListGuests64Nodes asks a cluster of 64 nodes of which a tenth is
// silent: the first call, then the next one.
func BenchmarkListGuests64Nodes(b *testing.B) {
	for b.Loop() {
		env, _ := overSSH(b, harness.Generate(harness.Size{Nodes: 64, Guests: 1000, Silent: 6, Seed: 1}), 20*time.Millisecond, nil)
		_, p := collecttest.Behind(b, env)
		p.ConnectTimeout = 3 * time.Second
		start := time.Now()
		if _, err := harness.Call(b, env, "list_guests", `{}`); err != nil {
			b.Fatal(err)
		}
		b.ReportMetric(time.Since(start).Seconds(), "s/first")
		start = time.Now()
		if _, err := harness.Call(b, env, "list_guests", `{}`); err != nil {
			b.Fatal(err)
		}
		b.ReportMetric(time.Since(start).Seconds(), "s/next")
	}
}

func pause(ctx context.Context, d time.Duration) {
	select {
	case <-time.After(d):
	case <-ctx.Done():
	}
}

// BenchmarkAddressQuestion asks for a free address, in a fresh process and again: 100 ms
// away, of a node on which Perl takes 1.5 s, and the kernel asks for 3 s who has the address.
func BenchmarkAddressQuestion(b *testing.B) {
	slow := func(ctx context.Context, _ string, c allowlist.Command, a fixtures.Answer) fixtures.Answer {
		switch {
		case c.Form().Perl():
			pause(ctx, 1500*time.Millisecond)
		case c.ID() == "ping":
			pause(ctx, 3*time.Second)
		}
		return a
	}
	for _, name := range []string{"address-agent", "address-agent-docker", "address-community-scripts"} {
		b.Run(name, func(b *testing.B) {
			for b.Loop() {
				env, _ := overSSH(b, scenarios.Cluster(b, name), 100*time.Millisecond, slow)
				_, p := collecttest.Behind(b, env)
				p.PermittedNetworks = []netip.Prefix{netip.MustParsePrefix("10.0.0.0/24")}
				for _, question := range []string{"first", "next"} {
					start := time.Now()
					if r, err := harness.Call(b, env, "check_ip_availability", `{"address":"10.0.0.50"}`); err != nil || r.(*addresses.AddressReport).Verdict != model.Free {
						b.Fatalf("%+v, %v", r, err)
					}
					b.ReportMetric(time.Since(start).Seconds(), "s/"+question)
				}
			}
		})
	}
}

// BenchmarkScanCost counts what one status or list of services costs a healthy node: commands, Perl starts, and round
// trips in a new process and in one that has scanned before.
func BenchmarkScanCost(b *testing.B) {
	const trip = 300 * time.Millisecond // long enough to dwarf the processing time
	for _, name := range []string{"cost-30-containers", "cost-vm-and-docker"} {
		for _, query := range []struct{ name, tool, args string }{
			{"deep=false", "status", `{}`}, {"deep=true", "status", `{"deep":true}`}, {"services", "list_services", `{}`},
		} {
			b.Run(name+"/"+query.name, func(b *testing.B) {
				scenario := scenarios.Cluster(b, name)
				run := func(env *session.Env) (roundTrips float64) {
					start := time.Now()
					if _, err := harness.Call(b, env, query.tool, query.args); err != nil {
						b.Fatal(err)
					}
					return float64(time.Since(start) / trip)
				}
				direct := collecttest.Replay(b, scenario, fixtures.Options{})
				run(direct)
				for b.Loop() {
					env, _ := overSSH(b, scenario, trip, nil)
					b.ReportMetric(run(env), "cold-roundtrips")
					b.ReportMetric(run(env), "warm-roundtrips")
				}
				cluster, _ := collecttest.Behind(b, direct)
				perlStarts := show.Only(cluster.Seen(), func(c collecttest.Seen) bool { return c.Form().Perl() })
				b.ReportMetric(float64(len(cluster.Seen())), "commands")
				b.ReportMetric(float64(len(perlStarts)), "perl-starts")
			})
		}
	}
}
