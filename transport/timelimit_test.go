package transport

import (
	"context"
	"testing"
	"time"

	"pvelens/allowlist"
	"pvelens/profiles"
)

func TestDeadlineLengthensTimeLimits(t *testing.T) {
	s := newServer(t).start()
	p := newPool(t)
	mustRun(t, p, s.hostOf("pve1"), clock(t)) // with the probe
	for deadline, seconds := range map[time.Duration]string{
		time.Second: "5", 20 * time.Second: "5", 30 * time.Second: "8", time.Minute: "15", 200 * time.Second: "50", time.Hour: "50",
	} {
		h := s.hostOf("pve1")
		h.Profile = &profiles.Profile{Deadline: deadline}
		for become, prefix := range map[allowlist.Become]string{allowlist.AsIs: "/usr/bin/timeout -k 2 " + seconds + " ", allowlist.ViaGate: ""} {
			h.Become = become
			mustRun(t, p, h, clock(t))
			if lines := s.ran(); lines[len(lines)-1] != prefix+clock(t).Line() {
				t.Errorf("deadline %s, become %s: sent %q", deadline, become, lines[len(lines)-1])
			}
		}
	}
}

// The client must not abandon a command that the node, or its gate, still permits to run.
func TestClientWaitsForTheLongerLimit(t *testing.T) {
	simulate(t, func(t *testing.T) {
		var patience time.Duration
		p := New(Options{Audit: MemoryAudit(), Answer: func(ctx context.Context, _ *Host, _ allowlist.Command) (Result, error) {
			until, _ := ctx.Deadline()
			patience = time.Until(until)
			return Result{}, nil
		}})
		defer p.Close()
		h := newServer(t).start().hostOf("pve1")
		h.Profile = &profiles.Profile{Deadline: time.Hour}
		if _, err := p.Run(t.Context(), h, clock(t)); err != nil || patience < 50*time.Second {
			t.Errorf("the client waits %s for a command that may take 50 s: %v", patience, err)
		}
	})
}
