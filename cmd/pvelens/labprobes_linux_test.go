package main

import (
	"cmp"
	"crypto/x509"
	"errors"
	"net"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"pvelens/profiles"
	"pvelens/tools/concurrent"
	"pvelens/tools/show"
	"pvelens/transport"
)

func (l *realLab) webPorts(t *testing.T) []netip.AddrPort {
	return show.Each(strings.Fields(l.outputOf(t, "ports.sh")), netip.MustParseAddrPort)
}

// probeAll sends the product's probe to each port, with each site's name if it is a proxy's, and looks up every name.
func (l *realLab) probeAll(t *testing.T, ports []netip.AddrPort) []recordedProbe {
	config, err := profiles.Load(l.path("full/profiles.toml"))
	labMust(t, err)
	profile, err := config.Select("")
	labMust(t, err)
	profile.Deadline = 40 * time.Second // a probe waits for a fifth of it
	pool := transport.New(transport.Options{Audit: transport.MemoryAudit()})
	defer pool.Close()

	sites := show.Each(strings.Fields(l.read(t, "sites")), func(site string) string { return site + ".apps.home.arpa" })
	var requests []transport.ProbeRequest
	for _, port := range slices.Compact(slices.SortedFunc(slices.Values(ports), netip.AddrPort.Compare)) {
		isProxy := port.Port() == 443 || port.Port() == 8443
		for _, name := range slices.Concat(show.Either(isProxy, sites, nil), []string{""}) {
			requests = append(requests, transport.ProbeRequest{
				Address: port, Name: name, TLS: isProxy,
				Machine: []string{"lab"}, Verify: func(netip.Addr) error { return nil },
			})
		}
	}
	probes := concurrent.Each(requests, func(r transport.ProbeRequest) recordedProbe {
		target, refusal := pool.CheckProbe(profile, r)
		result, err := pool.Probe(t.Context(), target)
		if err := cmp.Or(refusal, err); err != nil {
			t.Error(err)
		}
		return probeRecord(r, result)
	})

	names := sites
	for line := range strings.Lines(l.outputOf(t, "names.sh")) {
		names = append(names, strings.TrimSpace(line))
	}
	return append(probes, concurrent.Each(names, func(name string) recordedProbe {
		found, err := pool.LookUp(t.Context(), profile, name)
		response := strings.Join(show.Each(found, func(a netip.Addr) string { return a.Unmap().String() }), " ")
		if failure, ok := errors.AsType[*net.DNSError](err); ok {
			response = show.Either(failure.IsNotFound, "no_such_name", "lookup_failed")
		}
		return recordedProbe{Target: "lookup", Name: name, Response: response}
	})...)
}

func probeRecord(r transport.ProbeRequest, result transport.ProbeResult) recordedProbe {
	p := recordedProbe{Target: r.Address.String(), Name: cmp.Or(r.Name, "*")}
	switch {
	case result.Status != 0:
		p.Response = strconv.Itoa(result.Status) + show.If(result.RedirectsWithinSite, " within")
		p.Response += " ms=" + strconv.FormatInt(result.Elapsed.Milliseconds(), 10)
	case result.Refused:
		p.Response = "refused"
	case !result.Connected:
		p.Response = "unreachable"
	case result.TimedOut:
		p.Response = "timed_out"
	case r.TLS && len(result.Chain) == 0:
		p.Response = "tls_failed"
	default:
		p.Response = "no_response"
	}
	if len(result.Chain) > 0 {
		leaf := result.Chain[0]
		_, err := leaf.Verify(x509.VerifyOptions{CurrentTime: leaf.NotAfter})
		p.Response += show.If(err != nil, " untrusted") + show.If(leaf.VerifyHostname(r.Name) != nil, " misnamed")
		p.NotBefore, p.NotAfter = leaf.NotBefore, leaf.NotAfter
	}
	return p
}
