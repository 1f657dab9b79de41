package probes

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/netip"
	"path"
	"slices"
	"sync"
	"time"

	"pvelens/tools/collect/inventory"
	"pvelens/tools/concurrent"
	"pvelens/tools/parse/probe"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/transport"
)

// The limits of one call.
const (
	mostTargets = 512 // of one machine, for each path
	mostLookups = 1024
)

// AreOn reports whether this call may probe sites.
func AreOn(s *session.Session) bool { return s.Prober().Profile().Probe }

func newRequest(s *session.Session, inv *inventory.Inventory, r probe.Request) transport.ProbeRequest {
	m := findProbedMachine(s, inv, r.Machine)
	if r.Listed {
		return listedRequest(r, m.names)
	}
	macs, node := m.leaseholder(r.Address.Addr())
	return transport.ProbeRequest{
		Address: r.Address, Name: r.Name, TLS: r.TLS, HandshakeOnly: r.HandshakeOnly,
		Machine: m.names, Verify: m.verify, MACs: macs, Node: node, GuestMACs: m.macs(),
	}
}

// listedRequest has no Verify, so only an entry of devices can permit it. names may be empty.
func listedRequest(r probe.Request, names []string) transport.ProbeRequest {
	if len(names) == 0 {
		names = []string{r.Machine, path.Base(r.Machine)}
	}
	return transport.ProbeRequest{Address: r.Address, TLS: r.TLS, HandshakeOnly: r.HandshakeOnly || !r.IsWeb(), DNS: r.DNS, Machine: names}
}

// Check returns why [Send] would refuse a request, or nil.
func Check(s *session.Session, inv *inventory.Inventory, r probe.Request) error {
	_, err := s.Prober().Check(newRequest(s, inv, r))
	return err
}

// HealthPath is [transport.HealthPath].
func HealthPath(isOneOf func(programs ...string) bool) (path string, replacesRoot bool) {
	return transport.HealthPath(isOneOf)
}

// IsExcluded reports whether the owner has excluded a request's name, address or machine.
func IsExcluded(s *session.Session, inv *inventory.Inventory, r probe.Request) bool {
	return s.Prober().Profile().ExcludesProbe(r.Address, r.Name, findProbedMachine(s, inv, r.Machine).names)
}

// FindAddresses returns the addresses at which a machine may be probed, IPv4 first. If the machine
// claims any, the result is limited to those.
func FindAddresses(s *session.Session, inv *inventory.Inventory, subject string, claimed ...netip.Addr) []netip.Addr {
	if !AreOn(s) {
		return nil
	}
	if len(claimed) == 0 {
		claimed = findProbedMachine(s, inv, subject).addresses()
	}
	var permitted []netip.Addr
	for _, a := range claimed {
		const anyPort = 1
		if !slices.Contains(permitted, a) && Check(s, inv, probe.Request{Machine: subject, Address: netip.AddrPortFrom(a, anyPort)}) == nil {
			permitted = append(permitted, a)
		}
	}
	show.Sort(permitted, func(a, b netip.Addr) int { return a.BitLen() - b.BitLen() })
	return permitted
}

// Send sends one request, if the rules permit it. It records no problem in the session. Probes wait
// in goroutines of their own and can outlast their call, so unlike other reads it does not panic then.
func Send(ctx context.Context, s *session.Session, inv *inventory.Inventory, r probe.Request) (result probe.Result) {
	defer func() {
		if s.IsAnswered() && recover() != nil {
			result = probe.Result{Err: concurrent.ErrCallOver}
		}
	}()
	return sendProposed(ctx, s, r, newRequest(s, inv, r))
}

func sendProposed(ctx context.Context, s *session.Session, r probe.Request, proposed transport.ProbeRequest) probe.Result {
	proposed.Path = r.Path
	target, err := s.Prober().Check(proposed)
	if err != nil {
		return probe.Result{Err: err}
	}
	earlier, ok := countUse(s, r.Machine+r.Path, r, mostTargets)
	if !ok {
		return probe.Result{Err: fmt.Errorf("its machine has more than %d targets", mostTargets)}
	}
	switch sent, err := s.Prober().Send(ctx, target); {
	case errors.Is(err, transport.ErrNotRecorded) && s.Probes != "":
		script := probe.Script(s.Probes)
		time.Sleep(script.Takes(r))
		return script.Answer(r, earlier, s.Now())
	case err != nil:
		return probe.Result{Err: err, OtherDevice: errors.Is(err, transport.ErrOtherDevice)}
	default:
		return probe.Result{
			Outcome: probeOutcome(r, sent), Status: sent.Status, Elapsed: sent.Elapsed, From: sent.From, RetryAfter: sent.RetryAfter,
			Certificate: certificateFacts(r, sent.Chain, trustedRoots(), s.Now()), RedirectsWithinSite: sent.RedirectsWithinSite, IsPage: sent.IsPage,
			FailedLogin: sent.FailedLogin, RedirectsTo: probe.DigestOf(sent.RedirectHost),
		}
	}
}

// LookUp resolves a discovered name, if it is under one of the profile's probe_domains.
func LookUp(s *session.Session, name string) probe.Lookup {
	type key struct{ name string }
	if _, ok := countUse(s, "", key{name}, mostLookups); !ok {
		return probe.Lookup{}
	}
	found, err := s.Prober().LookUp(name)
	if errors.Is(err, transport.ErrNotRecorded) {
		return probe.Script(s.Probes).LookUp(name)
	}
	found = show.Each(found, netip.Addr.Unmap)
	show.Sort(found, netip.Addr.Compare)
	refusal, _ := errors.AsType[*transport.Error](err)
	return probe.Lookup{Outcome: lookupOutcome(err), Addresses: slices.Compact(found), Forbidden: refusal != nil && refusal.Code == transport.Refused}
}

// HasLeft reports whether this computer is no longer on the network of an address that it had.
func HasLeft(s *session.Session, former netip.Addr) bool {
	if s.Probes != "" {
		return probe.Script(s.Probes).From() != former
	}
	return s.Connections.HasLeft(former)
}

// NeedsCaution reports whether a server may ban this computer for refused requests. SWAG and CrowdSec exempt
// the private IPv4 networks of RFC 1918, but SWAG exempts neither Tailscale nor IPv6.
func NeedsCaution(s *session.Session, server netip.Addr) bool {
	type key struct{ server netip.Addr }
	source, _ := session.Cached(s, key{server}, func() (netip.Addr, error) {
		if s.Probes != "" { // a simulated computer is in the server's network, unless its script says otherwise
			return cmp.Or(probe.Script(s.Probes).From(), server), nil
		}
		return s.Connections.SourceFor(server), nil
	})
	return s.Prober().Profile().ProbeCautious || !source.Is4() || !source.IsPrivate()
}

type useCounts[T comparable] struct {
	mu   sync.Mutex
	uses map[T]int
}

type useCountsKey[T comparable] struct{ machine string }

// countUse returns how often this call has used an item before. It refuses a new item once the
// machine has the most that it may have of that type.
func countUse[T comparable](s *session.Session, machine string, item T, most int) (earlier int, ok bool) {
	c, _ := session.Cached(s, useCountsKey[T]{machine}, func() (*useCounts[T], error) { return &useCounts[T]{uses: map[T]int{}}, nil })
	c.mu.Lock()
	defer c.mu.Unlock()
	if earlier = c.uses[item]; earlier == 0 && len(c.uses) == most {
		return 0, false
	}
	c.uses[item]++
	return earlier, true
}
