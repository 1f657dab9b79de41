package network

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"net/netip"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"pvelens/allowlist"
	"pvelens/fixtures"
	"pvelens/fixtures/testdata/testbed"
	"pvelens/profiles"
	"pvelens/tools/concurrent"
	"pvelens/tools/judge"
	"pvelens/tools/model"
	"pvelens/tools/session"
	"pvelens/tools/tests/collecttest"
	"pvelens/tools/tests/harness"
	"pvelens/tools/topics/addresses"
)

const programsVariable = "PVELENS_TEST_DHCP"

func TestMain(m *testing.M) { harness.Main(m) }

func TestNothingTakenIsCalledFree(t *testing.T) {
	testbed.Slow(t)
	testbed.Needs(t, testbed.GNU, testbed.Unpacked(programsVariable), testbed.Programs("busybox", "dockerd", "ping"))
	if !testbed.Isolated(t) {
		return
	}
	seeds := []int{4}
	if os.Getenv("PVELENS_TEST_ALL") == "true" {
		seeds = []int{0, 1, 2, 3, 4, 5, 6, 7}
	}
	for _, seed := range seeds {
		t.Run(fmt.Sprint(seed), func(t *testing.T) { checkHomelab(t, seed) })
	}
}

func checkHomelab(t *testing.T, seed int) {
	l, history := newLab(t), t.TempDir()
	vlans := l.generate(seed)
	routed := vlans[0].addRouted(len(vlans) + 1)
	now := time.Now()
	l.publish(now)
	if _, err := harness.Call(t, l.env(t, history, now), "list_addresses", `{"observe":true}`); err != nil {
		t.Fatal(err)
	}
	for _, v := range append([]*vlan{routed}, vlans...) {
		if got := checkAddress(t, l.env(t, history, now), v.sleeperAddress); got.Verdict != model.InUse {
			t.Errorf("%s is awake, but %s: %s", got.Address, got.Verdict, got.Reason)
		}
		l.run("unplug", v.sleeper)
		if v.dockerHost != "" {
			l.run("enter", v.dockerHost, "docker rm -f gone")
		}
		for _, g := range v.toStop {
			l.stop(g)
		}
	}
	l.run("ip neighbour flush all")
	now = time.Now()
	l.publish(now)

	onEachVLAN := func(name string, check func(*testing.T, *vlan)) {
		concurrent.Parallel(vlans, func(_ int, v *vlan) { t.Run(name+" on "+v.bridge(), func(t *testing.T) { check(t, v) }) })
	}
	onEachVLAN("search", func(t *testing.T, v *vlan) { v.checkSearch(t, func() *session.Env { return l.env(t, history, now) }) })
	onEachVLAN("first use", func(t *testing.T, v *vlan) { v.checkFirstUse(t, l.env(t, t.TempDir(), now)) })
	t.Run("declared", func(t *testing.T) {
		vlans[0].checkDeclared(t, l.env(t, t.TempDir(), now), l.env(t, history, now))
	})
	vlans[(seed+2)%len(vlans)].checkTaken(t, l.env(t, history, now))
	t.Run("routed", func(t *testing.T) { routed.checkRouted(t, func() *session.Env { return l.env(t, history, now) }) })
	t.Run("guests are destroyed", func(t *testing.T) { vlans[0].checkDestroyed(t, history, "") })
	t.Run("a node is off", func(t *testing.T) {
		vlans[1].checkNodeOff(t, vlans[0], func() *session.Env { return l.env(t, history, now) })
	})
}

func checkAddress(t *testing.T, env *session.Env, address string) *addresses.AddressReport {
	return harness.MustCall[*addresses.AddressReport](t, env, "check_ip_availability", fmt.Sprintf(`{"address":%q}`, address))
}

// env is a new process, which knows only what is in the directory of its history.
func (l *lab) env(t *testing.T, history string, now time.Time) *session.Env {
	sc := fixtures.Scenario{Name: "lab", Clock: now, Machines: []fixtures.Machine{{Name: "pve1", Role: allowlist.PVE, Source: harness.Override{}}}}
	if l.hasPeer {
		sc.Machines = append(sc.Machines, fixtures.Machine{Name: peer, Role: allowlist.PVE, Source: harness.Override{}})
	}
	env := collecttest.Replay(t, sc, fixtures.Options{Spoil: func(_ context.Context, machine string, c allowlist.Command, _ fixtures.Answer) fixtures.Answer {
		if machine == peer {
			return l.answerAsPeer(c)
		}
		a, ok := l.Answer(c)
		if !ok {
			t.Errorf("the lab cannot run %s", c.ID())
		}
		if bytes.Contains(a.Stdout, []byte("SECRET")) {
			t.Errorf("%s printed a secret", c.ID())
		}
		return a
	}})
	backend, err := env.Open("")
	must(t, err)
	backend.Source, backend.History = "", history
	backend.Profile.Deadline = 5 * time.Minute
	backend.Profile.PermittedNetworks = []netip.Prefix{netip.MustParsePrefix("10.77.0.0/16")}
	return env
}

// checkSearch requires exactly the free addresses. A second call continues where the probes ran out.
func (v *vlan) checkSearch(t *testing.T, env func() *session.Env) {
	var got []string
	var found *addresses.FreeList
	for after, more := v.address(0), true; more; _, after, more = strings.Cut(found.Reason, "continue with after=") {
		found = harness.MustCall[*addresses.FreeList](t, env(), "find_free_address", fmt.Sprintf(`{"network":%q,"count":16,"detail":"detailed","after":%q}`, v.subnet, after))
		got = append(got, found.Free...)
		for _, item := range found.Items[len(found.Free):] {
			t.Logf("%s is %s: %s", item.Address, item.Verdict, item.Reason)
			if afterPendingProbe(t, env, item).Verdict == model.Free {
				got = append(got, item.Address)
			}
		}
	}
	slices.SortFunc(got, func(a, b string) int { return netip.MustParseAddr(a).Compare(netip.MustParseAddr(b)) })
	if !slices.Equal(got, v.free()) {
		t.Errorf("got %v, want %v\ntaken: %v", got, v.free(), v.taken)
	}
	t.Logf("free was reached for %d of %d unused addresses; %d are taken", len(got), len(v.free()), len(v.taken))
}

// afterPendingProbe asks again if the answer says so. On a busy machine, the kernel can still be
// waiting for an ARP reply when its table is read.
func afterPendingProbe(t *testing.T, env func() *session.Env, check judge.AddressCheck) judge.AddressCheck {
	for attempt := 0; attempt < 5 && strings.Contains(check.Reason, "the probe is still pending"); attempt++ {
		check = harness.MustCall[*addresses.AddressReport](t, env(), "check_ip_availability", fmt.Sprintf(`{"address":%q}`, check.Address)).AddressCheck
	}
	return check
}

var onlyRemembered = []string{"a stopped VM", "a device that has gone to sleep", "a removed macvlan container"}

// checkFirstUse has no history, so nothing tells the addresses of what has left without a trace.
func (v *vlan) checkFirstUse(t *testing.T, env *session.Env) {
	found := harness.MustCall[*addresses.FreeList](t, env, "find_free_address", fmt.Sprintf(`{"network":%q,"count":16,"detail":"detailed"}`, v.subnet))
	if len(found.Free) > 0 || len(found.Items) == 0 || !found.Items[0].NoSignOfUse {
		t.Errorf("want a candidate with a doubt, got %s", found.InShort)
	}
	for _, item := range found.Items {
		if why := v.taken[item.Address]; item.NoSignOfUse && why != "" && !slices.Contains(onlyRemembered, why) {
			t.Errorf("%s is suggested, but is %s", item.Address, why)
		}
	}
}

// checkDeclared follows the advice of a first use, although the stopped VM has an address that only the history has.
func (v *vlan) checkDeclared(t *testing.T, first, withHistory *session.Env) {
	unused := v.free()[0]
	line := checkAddress(t, first, unused)
	for attempt := 0; attempt < 5 && line.Declaration == ""; attempt++ { // the probe may be pending
		line = checkAddress(t, first, unused)
	}
	var entries []string
	must(t, json.Unmarshal([]byte(strings.TrimPrefix(line.Declaration, "no_other_addresses = ")), &entries))
	declared, err := profiles.ParseDeclaredGuests(entries)
	must(t, err)
	for _, env := range []*session.Env{first, withHistory} {
		_, profile := collecttest.Behind(t, env)
		profile.NoOtherAddresses = declared
	}
	if got := afterPendingProbe(t, func() *session.Env { return first }, checkAddress(t, first, unused).AddressCheck); got.Verdict != model.Free {
		t.Errorf("%s is unused, but %s: %s", unused, got.Verdict, got.Reason)
	}
	for address, why := range v.taken {
		if !strings.HasPrefix(why, "a stopped") {
			continue
		}
		if got := checkAddress(t, withHistory, address); got.Verdict == model.Free || got.Verdict == model.Unknown {
			t.Errorf("%s is %s, but %s: %s", address, why, got.Verdict, got.Reason)
		}
	}
}

// checkTaken asks about one address of each kind.
func (v *vlan) checkTaken(t *testing.T, env *session.Env) {
	byKind := map[string]string{}
	for address, why := range v.taken {
		byKind[why] = max(byKind[why], address)
	}
	concurrent.Parallel(slices.Sorted(maps.Keys(byKind)), func(_ int, why string) {
		t.Run(why, func(t *testing.T) {
			got := harness.MustCall[*addresses.AddressReport](t, env, "check_ip_availability", fmt.Sprintf(`{"address":%q}`, byKind[why]))
			if got.Verdict == model.Free || got.Verdict == model.Unknown {
				t.Errorf("%s is %s: %s", got.Address, got.Verdict, got.Reason)
			}
		})
	})
}
