package guests

import (
	"strings"
	"testing"

	"pvelens/fixtures/scenarios"
	"pvelens/tools/tests/harness"
)

func TestASiteThatNeverWorkedHasNotPassed(t *testing.T) {
	g := harness.BehindNginx()
	g.Entries["baseline"] = ""
	wantOnScreen(t, harness.ScenarioEnv(t, g.Scenario(t)), "checks", `{"check":"sites"}`, "passed")
	g.Response = "502"
	wantOnScreen(t, harness.ScenarioEnv(t, g.Scenario(t)), "checks", `{"check":"sites"}`, "!passed", "never seen to work: wiki.example.org (502)")
	if got := harness.Ask(t, harness.ScenarioEnv(t, g.Scenario(t)), "status {}"); !strings.Contains(got, "never up: wiki.example.org") {
		t.Errorf("status does not name it: %s", got)
	}
}

func TestTheCheckOfTunnelsNamesEachCloudflared(t *testing.T) {
	for scenario, want := range map[string]string{"tunnel-healthy": "passed", "tunnel-dns-proxy-healthy": "skipped cloudflared runs no named tunnel"} {
		wantOnScreen(t, harness.ScenarioEnv(t, scenarios.Cluster(t, scenario)), "checks", `{"check":"tunnels"}`, want)
	}
}
