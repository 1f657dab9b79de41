package probes_test

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"

	"pvelens/fixtures/testdata/testbed"
	"pvelens/profiles"
	"pvelens/tools/collect/probes"
	"pvelens/tools/parse/probe"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/transport"
)

func describeProbe(r probe.Result) string {
	text := string(r.Outcome) + show.If(r.Status != 0, fmt.Sprint(" ", r.Status))
	if c := r.Certificate; c != nil {
		text += " tls" + show.If(!c.Trusted, " untrusted") + show.If(!c.FitsName, " misnamed") + show.If(c.NotAfter.Before(time.Now()), " expired")
	}
	return text
}

func TestProbesOfRealNginxAndDnsmasq(t *testing.T) {
	backend := siteLab(t)
	if backend == nil {
		return
	}
	t.Setenv("HTTPS_PROXY", "http://127.0.0.1:81")
	backend.Profile.Deadline = time.Hour
	s := sessionOf(t, backend)
	handshake := labRequest("login.example.com", 443)
	handshake.HandshakeOnly = true
	for r, want := range map[probe.Request]string{
		labRequest("ok.example.com", 443):         "answered 200 tls",
		labRequest("ok-split.example.com", 443):   "answered 200 tls",
		labRequest("ok.example.org", 443):         "answered 200 tls misnamed",
		labRequest("expired.example.com", 443):    "answered 200 tls expired",
		labRequest("selfsigned.example.com", 443): "answered 200 tls untrusted",
		labRequest("moved.example.com", 443):      "answered 302 tls",
		labRequest("dead.example.com", 443):       "answered 502 tls",
		labRequest("closes.example.com", 443):     "no_response tls",
		labRequest("private.example.com", 443):    "needs_certificate 400 tls",
		labRequest("optional.example.com", 443):   "answered 200 tls",
		labRequest("unknown.example.com", 443):    "tls_failed",
		labRequest("ok.example.com", 80):          "tls_failed",
		labRequest("ok.example.com", 81):          "refused",
		handshake:                                 "connected tls",
		requestTo("host/"+labAddress, labAddress): "answered 200",
		requestTo("host/10.20.2.2", "10.20.2.2"):  "unreachable",
	} {
		if got := probes.Send(t.Context(), s, nil, r); describeProbe(got) != want {
			t.Errorf("%+v: got %q (%v), want %q", r, describeProbe(got), got.Err, want)
		}
	}
	for _, own := range []string{"10.20.0.2", "10.20.1.2"} {
		if probes.Check(s, nil, requestTo("host/"+own, own)) == nil {
			t.Errorf("%s is on this computer, but may be probed", own)
		}
	}
	for name, want := range map[string]string{
		"ok.example.com":       "{resolved [10.20.0.60]}",
		"ok-split.example.com": "{resolved [203.0.113.7]}",
		"gone.example.com":     "{no_such_name []}", // the search domain would resolve it
		"ok.lan":               "{lookup_failed []}",
	} {
		found := probes.LookUp(s, name)
		if got := fmt.Sprint("{", found.Outcome, " ", found.Addresses, "}"); got != want || found.Forbidden {
			t.Errorf("%s: got %s, want %s", name, got, want)
		}
	}
	log, err := os.ReadFile("/run/access.log")
	must(t, err)
	client, _, _ := strings.Cut(string(log), " ")
	if !s.Connections.IsLocal(netip.MustParseAddr(client)) || strings.Contains(string(log), " 401 ") || strings.Contains(string(log), "/next") {
		t.Errorf("nginx logged:\n%s", log)
	}
	if from := probes.Send(t.Context(), s, nil, handshake).From; from.String() != client || probes.HasLeft(s, from) || !probes.HasLeft(s, netip.MustParseAddr("10.30.0.2")) {
		t.Errorf("it does not know that it probes from %s", from)
	}
	closedRequestIsAbandoned(t, s)
	listedDevicesAreAsked(t, s)
	otherDeviceGetsNoRequest(t, s)
}

func listedDevicesAreAsked(t *testing.T, s *session.Session) {
	startServer(t, "5353", "dnsmasq", "--no-daemon", "--conf-file=/dev/null", "--no-resolv", "--no-hosts", "--port=5353", "--host-record=localhost,127.0.0.1")
	for entry, want := range map[string]probe.Outcome{
		"dns://" + labAddress + ":5353": probe.Connected,
		"dns://" + labAddress:           probe.QueryFailed, // it serves only its own zone
		"dns://" + labAddress + ":54":   probe.Refused,
		"tcp://" + labAddress + ":443":  probe.Connected,
		"tcp://" + labAddress + ":81":   probe.Refused,
	} {
		var d profiles.Device
		must(t, d.UnmarshalText([]byte(entry)))
		r := probe.Request{Machine: "host/nas", Address: d.Address, HandshakeOnly: true, Listed: true, DNS: d.Protocol == profiles.DeviceDNS}
		if got := probes.Send(t.Context(), s, nil, r); got.Outcome != probe.NotSent {
			t.Errorf("%s is not listed yet: got %+v", entry, got)
		}
		s.Profile.Devices = []profiles.Device{d}
		if got := probes.Send(t.Context(), s, nil, r); got.Outcome != want {
			t.Errorf("%s: got %+v, want %s", entry, got, want)
		}
	}
}

func closedRequestIsAbandoned(t *testing.T, s *session.Session) {
	testbed.Await(t, "status 499 in nginx's log", func() bool {
		ctx, cancel := context.WithTimeout(t.Context(), 100*time.Millisecond)
		defer cancel()
		result := probes.Send(ctx, s, nil, labRequest("hangs.example.com", 443))
		log, _ := os.ReadFile("/run/access.log")
		return result.Outcome == probe.NotSent && strings.Contains(string(log), " 499 ")
	})
}

func otherDeviceGetsNoRequest(t *testing.T, s *session.Session) {
	const seen, other, behindRepeater = "BC:24:11:00:00:01", "BC:24:11:00:00:02", "10.20.0.12"
	for _, address := range []string{labAddress, behindRepeater} {
		must(t, exec.Command("ip", "neighbour", "add", address, "lladdr", seen, "dev", "docker0").Run())
	}
	for _, tt := range []struct {
		mac, node string
		want      error
	}{{seen, "10.20.0.11", nil}, {other, "10.20.0.11", transport.ErrOtherDevice}, {other, behindRepeater, nil}} {
		target, err := s.Prober().Check(transport.ProbeRequest{
			Address: labRequest("", 80).Address, Machine: []string{"guest/101"}, Verify: func(netip.Addr) error { return nil },
			MACs: []string{tt.mac}, Node: netip.MustParseAddr(tt.node),
		})
		must(t, err)
		if result, err := s.Prober().Send(t.Context(), target); !errors.Is(err, tt.want) || (result.Status == 200) != (tt.want == nil) {
			t.Errorf("%+v: got %+v, %v", tt, result, err)
		}
	}
}
