package harness

import (
	"net/netip"
	"testing"
	"time"

	"pvelens/fixtures"
	"pvelens/tools/session"
	"pvelens/tools/tests/collecttest"
)

// ScenarioEnv replays a scenario for its own questions. As with --at, they are judged as
// of the recording, and this host's clock shows another day.
func ScenarioEnv(t *testing.T, sc fixtures.Scenario) *session.Env {
	env := collecttest.Replay(t, sc, fixtures.Options{})
	env.At = &sc.Clock
	b, err := env.Open("")
	if err != nil {
		t.Fatal(err)
	}
	b.Now = func() time.Time { return sc.Clock.Add(18 * 24 * time.Hour) }
	profile := b.Profile
	profile.PermittedNetworks = append(profile.PermittedNetworks, netip.MustParsePrefix("10.0.0.0/8"), netip.MustParsePrefix("192.168.0.0/16"))
	return env
}

// WithHistoryAt replays a scenario as a live homelab, some time before its clock.
func WithHistoryAt(t *testing.T, sc fixtures.Scenario, history string, ago time.Duration) *session.Env {
	env := collecttest.Replay(t, sc, fixtures.Options{})
	backend, _ := env.Open("") // a replay always opens
	backend.Source, backend.History, backend.Now = "", history, func() time.Time { return sc.Clock.Add(-ago) }
	return env
}
