package main

import (
	"strings"
	"testing"

	"pvelens/fixtures/scenarios"
	"pvelens/fixtures/testdata/testbed"
)

func TestRetiringASiteEndsItsAlertWithoutAMessage(t *testing.T) {
	testbed.Slow(t)
	const broken = "10.20.0.101:443 buy.example.org 502\n10.20.0.101:443 nas.example.org 502\n10.20.0.101:443 notes.example.org 404\n* * 200"
	in := newInstallation(t, oneProfile)
	received := in.receiver()
	become := func(scenario, probes string) {
		s := scenarios.Cluster(t, scenario)
		s.Baseline, s.Probes = "", probes
		in.simulate(s)
	}
	expect := func(want string) {
		t.Helper()
		in.run("watch")
		if got := received.take(); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
	become("probes-healthy", "* * 200")
	expect("ping")
	become("probes-container-removed", broken)
	expect("failure: new SITE_DOWN, new SITE_DOWN, new SITE_DOWN; ping")

	if _, err := in.try("accept", "SITE_DOWN:buy.example.org", "SITE_DOWN:nsa.example.org"); err == nil || !strings.Contains(err.Error(), "nsa.example.org") {
		t.Errorf("a mistyped site gave %v", err)
	}
	if _, err := in.try("accept", "SITE_DOWN:buy.example.org", "SERVICE_GONE:103"); err == nil {
		t.Error("a second argument of another kind was accepted")
	}
	out := in.run("accept", "SITE_DOWN:buy.example.org", "site_down:https://NAS.example.org/")
	if !strings.Contains(out, "Retired https://buy.example.org.") || !strings.Contains(out, "Retired https://nas.example.org.") {
		t.Errorf("accept printed %s", out)
	}
	expect("ping")
	if out := in.run("status"); strings.Contains(out, "buy.example.org") || !strings.Contains(out, "notes.example.org returns 404") {
		t.Errorf("status printed %s", out)
	}

	become("probes-healthy", "* * 200")
	expect("success: resolved SITE_DOWN; ping")
	become("probes-healthy", "* nas.example.org 502\n* * 200")
	expect("failure: new SITE_DOWN; ping")
}

func TestAcceptTakesTheNameByWhichAlertsCallASite(t *testing.T) {
	in := newInstallation(t, oneProfile)
	become := func(probes string) {
		in.simulate(scenarios.Variant(t, "probes-healthy", map[string]string{
			"probes": probes + "* * 200\n", "baseline": "",
			"birch/root/evidence/guest-104-services.txt": "address 10.20.0.104\nnginx.service nginx boot *:80\nsmart.service homeassistant boot *:8123\n",
		}))
		in.run("watch")
	}
	become("")
	become("10.20.0.104:8123 * 500\n10.20.0.101:443 buy.example.org 502\n")

	const selector = "SITE_DOWN:home assistant"
	if out := in.run("accept", selector, "--until", "30d"); !strings.Contains(out, "http://10.20.0.104:8123") || strings.Contains(out, "https://buy") {
		t.Errorf("--until printed %s", out)
	}
	assertContainsAll(t, in.run("accept", selector, "--end"), "No longer accepted", "No accepted findings")
	assertContainsAll(t, in.run("accept", selector), "Retired http://10.20.0.104:8123.")
}
