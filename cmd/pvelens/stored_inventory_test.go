package main

import (
	"bytes"
	"context"
	"net/netip"
	"path"
	"strings"
	"testing"
	"time"

	"pvelens/allowlist"
	"pvelens/fixtures"
	"pvelens/fixtures/scenarios"
)

const (
	addressesProfile = "addresses"
	imagesProfile    = "images"
	publicRegistry   = "ghcr.io" // a local server answers under this name
	newerTag         = "2"

	storedAddresses     = "pvelens/history/" + addressesProfile + "/addresses/guests-v1.json"
	storedRegistryCache = "pvelens/registries/verdicts-v1.json"
)

// publicImages answers as if a machine's images came from a permitted registry.
type publicImages struct{ fixtures.Source }

func (p publicImages) Answer(c allowlist.Command) (fixtures.Answer, bool) {
	a, ok := p.Source.Answer(c)
	a.Stdout = bytes.ReplaceAll(a.Stdout, []byte("registry.example"), []byte(publicRegistry+"/example"))
	return a, ok
}

func hostWithPublicImages(t *testing.T) fixtures.Scenario {
	s := scenarios.Cluster(t, "images-on-a-host")
	host := s.Machines[0]
	host.Source = publicImages{host.Source}
	s.Machines = []fixtures.Machine{host}
	return s
}

// While no guest can be read, only the file knows their addresses.
func checkStoredAddresses(t *testing.T, r release) {
	type reading struct {
		Entries []struct{ Address netip.Addr }
	}
	network := netip.MustParsePrefix("192.168.1.0/24")
	for _, isStored := range []bool{true, false} {
		in := r.installWith(t, addressesProfile, fixtures.HomelabOnline())
		in.simulateWith(fixtures.HomelabOnline(), fixtures.Options{Spoil: func(_ context.Context, _ string, c allowlist.Command, a fixtures.Answer) fixtures.Answer {
			if strings.HasPrefix(c.ID(), "lxc-") || strings.HasPrefix(c.ID(), "qemu-") || c.ID() == "neighbours" {
				return fixtures.Answer{Exit: 124}
			}
			return a
		}})
		if !isStored {
			in.remove(path.Dir(storedAddresses) + "/*.json") // later releases also keep who used each address
		}
		out, err := in.try("list-addresses", "--json", "--limit", "200")
		var lost []netip.Addr
		for _, readings := range decodeJSON[map[string]map[string]reading](t, r.storedText(t, storedAddresses)) {
			for _, read := range readings {
				for _, entry := range read.Entries {
					if network.Contains(entry.Address) && !strings.Contains(out, `"`+entry.Address.String()+`"`) {
						lost = append(lost, entry.Address)
					}
				}
			}
		}
		if (lost == nil) != isStored {
			t.Errorf("with the file: %t; lost %v; got %v, %.600s", isStored, lost, err, out)
		}
	}
}

// The simulation has no registry, so only the file knows the newer tag.
func checkStoredRegistryCache(t *testing.T, r release) {
	type verdict struct {
		Until time.Time
	}
	lab := hostWithPublicImages(t)
	for _, stored := range decodeJSON[map[string]verdict](t, r.storedText(t, storedRegistryCache)) {
		lab.Clock = stored.Until.Add(-time.Minute)
	}
	for _, isStored := range []bool{true, false} {
		in := r.installWith(t, imagesProfile, lab)
		in.backends[imagesProfile].Profile.Registries = true
		if !isStored {
			in.remove(storedRegistryCache)
		}
		if out, err := in.try("pending-updates", "--json"); strings.Contains(out, `"`+newerTag+`"`) != isStored {
			t.Errorf("with the file: %t; got %v, %s", isStored, err, out)
		}
	}
}
