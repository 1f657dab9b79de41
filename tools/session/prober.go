package session

import (
	"context"
	"net/netip"

	"pvelens/profiles"
	"pvelens/transport"
)

// A Prober sends the requests of a call that bypass SSH, as far as the profile permits them.
type Prober struct{ s *Session }

// Prober returns that of the call.
func (s *Session) Prober() Prober { return Prober{s} }

// Profile reads the profile once for each call. It returns one that permits nothing if that
// fails, if probing was off when the profile was opened, or if the call is not about the present.
func (p Prober) Profile() *profiles.Profile {
	s := p.s
	isLive := s.Source == "" && s.Env.At == nil
	if !s.Profile.Probe || s.Via != nil || !isLive && s.Probes == "" {
		return &profiles.Profile{}
	}
	profile, err := s.CurrentProfile()
	if err != nil {
		return &profiles.Profile{}
	}
	return profile
}

// Check returns the target of a request, or why it may not be sent.
func (p Prober) Check(r transport.ProbeRequest) (transport.ProbeTarget, error) {
	return p.s.Connections.pool.CheckProbe(p.Profile(), r)
}

// Send sends one request.
func (p Prober) Send(ctx context.Context, target transport.ProbeTarget) (transport.ProbeResult, error) {
	return p.s.Connections.pool.Probe(p.s.asked(ctx, &Entry{}), target)
}

// LookUp resolves a name, if it is under one of the profile's probe_domains.
func (p Prober) LookUp(name string) ([]netip.Addr, error) {
	return p.s.Connections.pool.LookUp(p.s.asked(p.s.Ctx, &Entry{}), p.Profile(), name)
}
