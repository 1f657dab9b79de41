package probes

import (
	"context"
	"errors"
	"maps"
	"net/netip"
	"time"

	"pvelens/tools/collect/inventory"
	"pvelens/tools/parse/probe"
	"pvelens/tools/session"
	"pvelens/transport"
)

// clearanceLasts is how long an address is taken to belong to a machine without asking its node again.
const clearanceLasts = time.Hour

var errNotCleared = errors.New("no node has verified the address for an hour")

// A Clearance remembers the addresses that machines were verified to have, so that they can be probed
// without SSH. Every other rule is still checked for each probe. The zero value permits nothing.
type Clearance struct {
	verified map[machineAddress]verification
}

type machineAddress struct {
	machine string
	address netip.Addr
}

type verification struct {
	at      time.Time
	request transport.ProbeRequest // without Verify, which would keep its session alive
}

// Renew returns the clearance with the addresses of some requests verified again. One that fails is withdrawn.
func (c Clearance) Renew(s *session.Session, inv *inventory.Inventory, requests []probe.Request) Clearance {
	now := s.Now().UTC() // without the monotonic clock, which stops while this computer sleeps
	next := Clearance{map[machineAddress]verification{}}
	maps.Copy(next.verified, c.verified)
	maps.DeleteFunc(next.verified, func(_ machineAddress, v verification) bool { return v.hasExpired(now) })
	for _, r := range requests {
		delete(next.verified, machineAddress{r.Machine, r.Address.Addr()})
	}
	for _, r := range requests {
		if !r.Listed && Check(s, inv, r) == nil {
			request := newRequest(s, inv, r)
			request.Verify = nil
			next.verified[machineAddress{r.Machine, r.Address.Addr()}] = verification{now, request}
		}
	}
	return next
}

func (v verification) hasExpired(now time.Time) bool { return now.Sub(v.at).Abs() >= clearanceLasts }

// Probe is [Send] for an address that was verified earlier, or that the owner has listed.
func (c Clearance) Probe(ctx context.Context, s *session.Session, r probe.Request) probe.Result {
	if r.Listed {
		return sendProposed(ctx, s, r, listedRequest(r, nil))
	}
	v, ok := c.verified[machineAddress{r.Machine, r.Address.Addr()}]
	if !ok || v.hasExpired(s.Now()) {
		return probe.Result{Err: errNotCleared}
	}
	request := v.request
	request.Address, request.Name, request.TLS, request.HandshakeOnly = r.Address, r.Name, r.TLS, r.HandshakeOnly
	request.Verify = func(netip.Addr) error { return nil }
	return sendProposed(ctx, s, r, request)
}
