package main

import (
	"encoding/json"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"pvelens/fixtures"
	"pvelens/fixtures/scenarios"
)

// healthyServices is the scenario whose baseline each release learned. A wiki in CT 104 uses
// PostgreSQL in VM 102.
const healthyServices = "why-healthy"

// servicesScannedAt is when a release last scanned with [servicesProfile]. Checks set their clock
// by it, so that no stored record expires.
func (r release) servicesScannedAt(t *testing.T) (last time.Time) {
	type baseline struct {
		Hosts map[string]struct {
			ListedAt time.Time `json:"listed_at"`
		}
	}
	for _, host := range decodeJSON[baseline](t, unpackedText(t, r.path(storedBaseline))).Hosts {
		if host.ListedAt.After(last) {
			last = host.ListedAt
		}
	}
	return last
}

// installServices installs a release's data an hour after its last scan with [servicesProfile].
func (r release) installServices(t *testing.T, s fixtures.Scenario) *installation {
	s.Clock = r.servicesScannedAt(t).Add(time.Hour)
	return r.installWith(t, servicesProfile, s)
}

// wantRewrittenWhole fails unless the installation has written a file again, with every value
// that the release stored in it.
func (r release) wantRewrittenWhole(in *installation, name string) {
	in.t.Helper()
	rewritten := unpackedText(in.t, filepath.Join(in.dir, name))
	if rewritten == unpackedText(in.t, r.path(name)) {
		in.t.Fatalf("%s was not updated", name)
	}
	wantEveryValue(in.t, r.path(name), json.RawMessage(rewritten))
}

func checkStoredBaseline(t *testing.T, r release) {
	// PostgreSQL has stopped without failing, and the wiki has no connection to it any more.
	stopped := scenarios.Cluster(t, "why-database-failed")
	noneFailed := fixtures.Ask(fixtures.Living(scenarios.Cluster(t, healthyServices).Machines[0]), "qemu-failed-units", "102")
	in := r.installServices(t, answering(stopped, noneFailed, "qemu-failed-units"))

	type dependent struct{ Who string }
	type diagnosis struct {
		NeededBy []dependent `json:"needed_by"`
	}
	neededBy := decodeJSON[diagnosis](t, in.run("why", "postgresql", "--json")).NeededBy
	if !slices.ContainsFunc(neededBy, func(d dependent) bool { return strings.HasPrefix(d.Who, "wiki in CT 104") }) {
		t.Errorf("PostgreSQL is needed by %v, want the wiki", neededBy)
	}

	type finding struct{ Code, Subject, What string }
	type status struct{ Needs []finding }
	needs := decodeJSON[status](t, in.run("status", "--json")).Needs
	if !slices.ContainsFunc(needs, func(f finding) bool {
		return f.Code == "SERVICE_GONE" && f.Subject == "guest/102" && strings.Contains(f.What, "port 5432")
	}) {
		t.Errorf("want SERVICE_GONE with PostgreSQL's port, got %+v", needs)
	}

	// A scan of another cluster cannot learn again what reading has lost.
	in = r.installServices(t, heimlaborNode())
	in.run("status")
	r.wantRewrittenWhole(in, storedBaseline)
}
