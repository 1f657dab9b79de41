package tools

import (
	"context"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"pvelens/fixtures"
	"pvelens/fixtures/scenarios"
	"pvelens/tools/ask/asktest"
	"pvelens/tools/history"
)

func TestASlowGuestHidesNoOutageFromWatch(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const deadline = 10 * time.Second
		slow := func(_ context.Context, a fixtures.Answer) fixtures.Answer {
			time.Sleep(deadline + time.Second)
			return a
		}
		env := asktest.Replay(t, scenarios.Cluster(t, "probes-backend-down"), withFault(slow, "birch", "lxc-docker-ps"))
		_, profile := asktest.Behind(t, env)
		profile.Deadline = deadline
		_, look := lossesIn(t, env)
		if !slices.ContainsFunc(look.Findings, func(f history.Finding) bool { return f.Code == "SITE_DOWN" }) {
			t.Errorf("got %v, with %v", look.Findings, look.Problems)
		}
	})
}
