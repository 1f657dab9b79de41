package sitecheck

import (
	"net/netip"
	"slices"
	"time"

	"pvelens/tools/collect/probes"
	"pvelens/tools/model/services"
	"pvelens/tools/model/uptime"
	"pvelens/tools/parse/probe"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// A nameRecord says how a host name used to resolve.
type nameRecord struct {
	ResolvedAt time.Time `json:"resolved_at"`
	// Direct is set if it led to the site's own machine.
	Direct bool `json:"direct,omitempty"`
	// Failed is set if the resolver gave no answer last time.
	Failed bool `json:"failed,omitempty"`
	// Fault stands until the name leads to the site again.
	Fault string `json:"fault,omitempty"`
}

// with returns the record after a lookup, and a predicate if the name has stopped leading to the
// machine with these addresses. A public answer is normal with split DNS or a tunnel.
func (r nameRecord) with(lookup probe.Lookup, own []netip.Addr, now time.Time) (next nameRecord, fault string) {
	switch lead := leadOf(lookup, own); {
	case lead == uptime.LookupOff:
		return nameRecord{}, ""
	case lead == uptime.OtherMachine && r.Direct:
		r.Failed, r.Fault = false, "resolves to "+lookup.Addresses[0].String()+", which is not its server"
		return r, r.Fault
	case lookup.Outcome == probe.Resolved && len(own) == 0: // the machine could not be read
		r.ResolvedAt, r.Failed = now, false
		r.Fault = show.If(r.Direct, r.Fault) // it may still lead elsewhere
		return r, ""
	case lookup.Outcome == probe.Resolved:
		return nameRecord{ResolvedAt: now, Direct: sharesAddress(lookup.Addresses, own)}, ""
	case lookup.Outcome == probe.NotLookedUp, r.ResolvedAt.IsZero():
		return r, ""
	case lookup.Outcome == probe.NoSuchName, r.Failed:
		r.Fault = "no longer resolves on this computer"
	}
	r.Failed = true
	return r, r.Fault
}

// leadOf says where a name leads, for the machine with these addresses.
func leadOf(lookup probe.Lookup, own []netip.Addr) uptime.Lookup {
	switch {
	case lookup.Forbidden:
		return uptime.LookupOff
	case lookup.Outcome != probe.Resolved:
		return uptime.NoAddress
	case len(own) > 0 && !sharesAddress(lookup.Addresses, own) && slices.ContainsFunc(lookup.Addresses, netip.Addr.IsPrivate):
		return uptime.OtherMachine
	}
	return uptime.OwnOrPublic
}

func sharesAddress(a, b []netip.Addr) bool {
	return slices.ContainsFunc(a, func(address netip.Addr) bool { return slices.Contains(b, address) })
}

// resolve looks a name up once for all plans of a call.
func (p *Plan) resolve(name string) []netip.Addr {
	if p.tunnels[name] != nil {
		return nil
	}
	type key struct{ name string }
	found, _ := session.Once(p.s, key{name}, func() ([]netip.Addr, error) { return probes.LookUp(p.s, name).Addresses, nil })
	return found
}

// confirmed looks a name up, and again if the resolver's answer would be a new fault.
func (r nameRecord) confirmed(lookUp func() probe.Lookup, own []netip.Addr, pause time.Duration) probe.Lookup {
	first := lookUp()
	if _, fault := r.with(first, own, r.ResolvedAt); fault == "" || r.Fault != "" || r.Failed {
		return first
	}
	time.Sleep(pause)
	return lookUp()
}

// confirmsFailure reports whether a lookup got no answer while a known DNS server has stopped listening.
// It then needs no second scan.
func (p *Plan) confirmsFailure(lookup probe.Lookup) bool {
	return lookup.Outcome == probe.LookupFailed && slices.ContainsFunc(p.all, func(h services.Host) bool {
		earlier := p.remembered[h.Subject]
		return earlier != nil && earlier.OffersDNS() && !h.OffersDNS() && (h.Has(services.PortsPart) || h.State == services.Stopped)
	})
}
