package probes_test

import (
	"context"
	"crypto/tls"
	"io"
	"log"
	"net"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"testing"
	"time"

	"pvelens/allowlist"
	"pvelens/profiles"
	"pvelens/tools/collect/probes"
	"pvelens/tools/parse/probe"
	"pvelens/tools/session"
	"pvelens/transport"
)

// probeOfServer sends a probe to a real server on loopback, which simulates a Docker host.
func probeOfServer(t *testing.T, server net.Addr, handshakeOnly bool) probe.Result {
	const host = "10.20.0.60"
	pool := transport.New(transport.Options{Audit: transport.MemoryAudit(), Dial: func(ctx context.Context, _, _ string) (net.Conn, error) {
		return new(net.Dialer).DialContext(ctx, "tcp", server.String())
	}})
	t.Cleanup(func() { pool.Close() })
	s := sessionOf(t, &session.Backend{
		Connections: session.ConnectionsOf(pool), Now: time.Now,
		Profile: &profiles.Profile{
			Probe: true, Deadline: time.Hour, DockerHosts: []string{host}, PermittedNetworks: []netip.Prefix{netip.MustParsePrefix(host + "/32")},
		},
		Host: func(_ context.Context, destination string, _ allowlist.Role) (*transport.Host, error) {
			return &transport.Host{Target: &profiles.Target{HostName: destination}}, nil
		},
	})
	return probes.Send(t.Context(), s, nil, probe.Request{
		Machine: "host/" + host, Address: netip.MustParseAddrPort(host + ":443"), Name: "example.com", TLS: true, HandshakeOnly: handshakeOnly,
	})
}

func TestProbesOfServersThatAskForAClientCertificate(t *testing.T) {
	serve := func(http.ResponseWriter, *http.Request) {}
	abort := func(http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) }
	fail := func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusBadGateway) }
	for name, tt := range map[string]struct {
		auth          tls.ClientAuthType
		handler       http.HandlerFunc
		handshakeOnly bool
		want          probe.Outcome
	}{
		"required":            {tls.RequireAndVerifyClientCert, serve, false, probe.NeedsCertificate},
		"required, handshake": {tls.RequireAndVerifyClientCert, serve, true, probe.Connected},
		"optional":            {tls.VerifyClientCertIfGiven, serve, false, probe.Answered},
		"optional, failing":   {tls.VerifyClientCertIfGiven, fail, false, probe.Answered},
		"not asked for":       {tls.NoClientCert, abort, false, probe.NoResponse},
	} {
		for _, version := range []uint16{tls.VersionTLS12, tls.VersionTLS13} {
			t.Run(name+"/"+tls.VersionName(version), func(t *testing.T) {
				server := httptest.NewUnstartedServer(tt.handler)
				server.TLS, server.Config.ErrorLog = &tls.Config{ClientAuth: tt.auth, MaxVersion: version}, log.New(io.Discard, "", 0)
				server.StartTLS()
				defer server.Close()
				if got := probeOfServer(t, server.Listener.Addr(), tt.handshakeOnly); got.Outcome != tt.want || got.Certificate == nil {
					t.Errorf("got %+v, want %s with the server's certificate", got, tt.want)
				}
			})
		}
	}
}
