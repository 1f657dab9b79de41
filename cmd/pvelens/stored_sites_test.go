package main

import (
	"bytes"
	"slices"
	"strings"
	"testing"
	"time"

	"pvelens/allowlist"
	"pvelens/fixtures"
	"pvelens/fixtures/scenarios"
	"pvelens/tools/history"
)

// healthySites is the scenario in which each release first probed the sites of [sitesProfile].
const healthySites = "probes-healthy"

// What became of the sites under each release.
const (
	workingSite = "buy.example.org"
	downSite    = "charts.example.org"
	neverUpSite = "nas.example.org"
)

// An edited source changes the answers of a machine.
type edited struct {
	fixtures.Source
	edit func(allowlist.Command, fixtures.Answer) fixtures.Answer
}

func (e edited) Answer(c allowlist.Command) (fixtures.Answer, bool) {
	a, ok := e.Source.Answer(c)
	return e.edit(c, a), ok
}

// troubledSites is [healthySites] after CT 104 has moved and lost its route, and PostgreSQL
// has been upgraded.
func troubledSites(t *testing.T) fixtures.Scenario {
	s := scenarios.Cluster(t, "probes-old-address")
	withoutRoute := scenarios.Cluster(t, "sites-route-gone").Machines[0].Source
	s.Machines[0].Source = edited{s.Machines[0].Source, func(c allowlist.Command, a fixtures.Answer) fixtures.Answer {
		if c.ID() == "lxc-nginx-sites" {
			a, _ = withoutRoute.Answer(c)
		}
		a.Stdout = bytes.ReplaceAll(a.Stdout, []byte("postgresql@17"), []byte("postgresql@18"))
		return a
	}}
	return s
}

// installSites installs a release's data a minute after its last scan with [sitesProfile], so that no
// record has expired. The sites answer as a script of probes says.
func (r release) installSites(t *testing.T, s fixtures.Scenario, probes string) *installation {
	s.Clock, s.Probes = history.Folder(r.path(sitesHistory)).Last().At().Add(time.Minute), probes
	return r.installWith(t, sitesProfile, s)
}

func checkStoredProbes(t *testing.T, r release) {
	r.wantFields(t, storedProbes, "worked_at", "usual", "fitted", "trusted", "resolved_at", "direct", "refusals", "other_devices", "origin")

	type site struct{ URL, State string }
	type list struct{ Sites []site }
	for probes, want := range map[string]site{
		"* " + workingSite + " 502\n* * 200": {"https://" + workingSite, "down"},
		"* " + neverUpSite + " 502\n* * 200": {"https://" + neverUpSite, "never_up"},
		"* * 200\nlookup * no_such_name":     {"https://" + workingSite, "down"},
	} {
		out := r.installSites(t, troubledSites(t), probes).run("list-services", "--json", "--detail", "detailed")
		if sites := decodeJSON[list](t, out).Sites; !slices.Contains(sites, want) {
			t.Errorf("with %q, want %v among %v", probes, want, sites)
		}
	}
	if out := r.installSites(t, troubledSites(t), "* * 200 untrusted").run("status", "--json"); !strings.Contains(out, "SITE_CERTIFICATE") {
		t.Errorf("the trusted certificate is forgotten: %s", out)
	}

	// Probes of another cluster cannot learn again what reading has lost. A scan would also retire
	// the site that this profile no longer lists.
	in := r.installSites(t, fixtures.HomelabOnline(), "* * 200")
	in.run("why", "zigbee.example.com")
	r.wantRewrittenWhole(in, storedProbes)
}

func checkStoredSiteAlerts(t *testing.T, r release) {
	r.wantScansWhole(t, sitesHistory, "awaits", "baseline_rebuilt_at")
	r.installSites(t, troubledSites(t), "* "+downSite+" 502\n* * 200").wantAlertKept(sitesProfile, "SITE_DOWN")
}

func checkStoredRoutes(t *testing.T, r release) {
	r.wantFields(t, storedSitesBaseline, "rebuilt_at", "traits", "former_addresses", "routes", "gone_routes", "reachable", "replaced", "unconfirmed_since")
	if out := r.installSites(t, troubledSites(t), "").run("status", "--json"); !strings.Contains(out, "ROUTE_GONE") {
		t.Errorf("the lost route is forgotten: %s", out)
	}

	in := r.installSites(t, heimlaborNode(), "")
	in.run("status")
	r.wantRewrittenWhole(in, storedSitesBaseline)
}

func checkStoredProbeAudit(t *testing.T, r release) {
	listed := strings.Join(strings.Fields(r.install(t).run("audit", "--lines", "100000")), " ")
	for _, want := range []string{"probe-get", "probe-handshake", "probe-lookup", workingSite + " at 10.20.0.101:443", "HTTP 403"} {
		if !strings.Contains(listed, want) {
			t.Errorf("audit lists no %q", want)
		}
	}
}
