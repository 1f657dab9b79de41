package cluster

import (
	"context"
	"testing"

	"pvelens/allowlist"
	"pvelens/fixtures"
	"pvelens/tools/session"
	"pvelens/tools/tests/collecttest"
	"pvelens/tools/tests/harness"
	"pvelens/tools/topics/guests"
	"pvelens/transport"
)

// A server lives for weeks: who corrects ssh_config meanwhile is answered from there on.
func TestACorrectedSSHConfigCounts(t *testing.T) {
	env := collecttest.Replay(t, harness.ScenarioOf(harness.NodeWithState("solo", harness.StateFiles(harness.SoloMembers, harness.SoloGuests, harness.SoloSamples))), fixtures.Options{})
	b, err := env.Open("")
	if err != nil {
		t.Fatal(err)
	}
	right := b.Host
	b.Host = func(ctx context.Context, name string, role allowlist.Role) (*transport.Host, error) {
		h, err := right(ctx, name, role)
		if err != nil {
			return nil, err
		}
		wrong, target := *h, *h.Target
		target.Port, wrong.Target = 9999, &target
		return &wrong, nil
	}
	if _, err := harness.Call(t, env, "list_guests", `{}`); err == nil || session.AsError(err).Code != "HOST_UNREACHABLE" {
		t.Fatalf("with a wrong port: %v", err)
	}
	b.Host = right
	if l := harness.MustCall[*guests.GuestList](t, env, "list_guests", `{}`); len(l.Items) != 1 {
		t.Errorf("%d guests, want one", len(l.Items))
	}
}
