package probes

import (
	"bytes"
	"cmp"
	"crypto/x509"
	"errors"
	"net"
	"runtime"
	"slices"
	"time"

	"pvelens/tools/parse/probe"
	"pvelens/tools/show"
	"pvelens/transport"
)

func probeOutcome(r probe.Request, sent transport.ProbeResult) probe.Outcome {
	switch {
	case sent.QueryFailed:
		return probe.QueryFailed
	case sent.Unresolved:
		return probe.Unresolved
	case sent.Loops:
		return probe.Looped
	case !r.HandshakeOnly && needsCertificate(sent):
		return probe.NeedsCertificate
	case sent.Status != 0:
		return probe.Answered
	case sent.Refused:
		return probe.Refused
	case !sent.Connected:
		return probe.Unreachable
	case sent.TimedOut:
		return probe.TimedOut
	case r.TLS && len(sent.Chain) == 0:
		return probe.TLSFailed
	case r.HandshakeOnly:
		return probe.Connected
	}
	return probe.NoResponse
}

// needsCertificate is false for a server to which a client certificate is optional. One that requires
// it ends the connection, or like nginx returns 400.
func needsCertificate(sent transport.ProbeResult) bool {
	const badRequest = 400
	return sent.CertificateRequested && (sent.Status == 0 && !sent.TimedOut || sent.Status == badRequest)
}

func lookupOutcome(err error) probe.LookupOutcome {
	switch failure, wasAsked := errors.AsType[*net.DNSError](err); {
	case err == nil:
		return probe.Resolved
	case !wasAsked:
		return probe.NotLookedUp
	case failure.IsNotFound:
		return probe.NoSuchName
	}
	return probe.LookupFailed
}

// trustedRoots is nil for those of the system. It is empty on macOS and Windows, whose verifiers
// download from URLs in the certificate, which a guest chooses.
func trustedRoots() *x509.CertPool {
	if runtime.GOOS == "darwin" || runtime.GOOS == "windows" {
		return x509.NewCertPool()
	}
	return nil
}

func certificateFacts(r probe.Request, chain []*x509.Certificate, roots *x509.CertPool, now time.Time) *probe.Certificate {
	if len(chain) == 0 {
		return nil
	}
	leaf := chain[0]
	options := x509.VerifyOptions{Roots: roots, Intermediates: x509.NewCertPool(), CurrentTime: now}
	if now.After(leaf.NotAfter) {
		options.CurrentTime = leaf.NotAfter
	} else if now.Before(leaf.NotBefore) {
		options.CurrentTime = leaf.NotBefore
	}
	for _, issuer := range chain[1:] {
		options.Intermediates.AddCert(issuer)
	}
	_, err := leaf.Verify(options)
	const mostNames = 100
	names := slices.Concat(leaf.DNSNames, show.Texts(leaf.IPAddresses))
	return &probe.Certificate{
		NotBefore: leaf.NotBefore,
		NotAfter:  leaf.NotAfter,
		FitsName:  leaf.VerifyHostname(cmp.Or(r.Name, r.Address.Addr().String())) == nil,
		Trusted:   err == nil,

		IssuerUnchecked: roots != nil && roots.Equal(x509.NewCertPool()),
		WithoutChain:    len(chain) == 1 && !bytes.Equal(leaf.RawIssuer, leaf.RawSubject),

		Issuer:    show.Clean(leaf.Issuer.String()),
		Names:     show.Each(names[:min(len(names), mostNames)], show.Clean),
		MoreNames: max(len(names)-mostNames, 0),
	}
}
