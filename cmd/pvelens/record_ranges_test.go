package main

import (
	"bytes"
	"io"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"pvelens/fixtures"
	"pvelens/fixtures/scenarios"
	"pvelens/profiles"
	"pvelens/tools/recording"
	"pvelens/tools/session"
	"pvelens/tools/tests/collecttest"
)

func TestAnAnonymisedRangeHoldsTheSameAddresses(t *testing.T) {
	for _, c := range []struct{ from, first, last string }{
		{"192.168.37.0", "192.168.37.100", "192.168.37.199"},
		{"192.168.37.0", "192.168.37.5", "192.168.37.5"},
		{"10.20.0.0", "10.20.0.200", "10.20.2.50"},
		{"10.19.254.0", "10.20.0.0", "10.20.255.255"},
		{"fd12:3456::1", "fd12:3456::80", "fd12:3456::210"},
	} {
		r := profiles.AddressRange{First: netip.MustParseAddr(c.first), Last: netip.MustParseAddr(c.last)}
		if got := recordRange(r, strings.Clone); !slices.Equal(got, []recordedRange{recordedRange(r)}) {
			t.Errorf("with real names, %s became %v", r, got)
		}
		change := new(recording.Recording).Anonymiser("key").Text
		ranges, a := recordRange(r, change), netip.MustParseAddr(c.from)
		for range 1024 {
			changed := netip.MustParseAddr(change(a.String()))
			got := slices.ContainsFunc(ranges, func(r recordedRange) bool { return !changed.Less(r.First) && !r.Last.Less(changed) })
			if want := !a.Less(r.First) && !r.Last.Less(a); got != want {
				t.Fatalf("%s became %v, but %s became %s", r, ranges, a, changed)
			}
			a = a.Next()
		}
	}
}

func TestARecordingKeepsReservedAddresses(t *testing.T) {
	backend, err := collecttest.Replay(t, scenarios.Cluster(t, "nic-hang-healthy"), fixtures.Options{}).Open("")
	if err != nil {
		t.Fatal(err)
	}
	backend.Profile.PermittedNetworks = []netip.Prefix{netip.MustParsePrefix("10.20.0.0/24")}
	backend.Profile.ReservedAddresses = []profiles.AddressRange{{First: netip.MustParseAddr("10.20.0.150"), Last: netip.MustParseAddr("10.20.0.199")}}
	home := testHome(t)
	run := func(words ...string) string {
		var out bytes.Buffer
		a := &app{stdio: stdio{out: &out, err: io.Discard}, backends: map[string]*session.Backend{"test": backend}, getenv: func(string) string { return home }}
		defer a.shutdown()
		if err := command(t, a, words...); err != nil {
			out.WriteString(err.Error())
		}
		return out.String()
	}
	text, file := run("record", "--names", "-"), filepath.Join(home, "recording")
	for last, want := range map[string]string{"10.20.0.199": "the profile's reserved_addresses", "10.20.0.1": "are invalid", "::1": "are invalid", "": "are invalid"} {
		if err := os.WriteFile(file, []byte(strings.Replace(text, `"last": "10.20.0.199"`, `"last": "`+last+`"`, 1)), 0o600); err != nil {
			t.Fatal(err)
		}
		if got := run("check-ip-availability", "10.20.0.160", "--json", "--replay", file); !strings.Contains(got, want) {
			t.Errorf("up to %q: want %q in %s", last, want, got)
		}
	}
}
