package transport

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/netip"
	"os"
	"reflect"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"pvelens/allowlist"
	"pvelens/profiles"
)

// A probeRig has a dialer and a resolver that count their calls and use no network.
type probeRig struct {
	*Pool
	profile        profiles.Profile
	dials, queries atomic.Int32
}

// newProbeRig answers each request with respond's text, and hangs if that is empty.
func newProbeRig(t *testing.T, respond func(request string) string) *probeRig {
	rig := &probeRig{profile: profiles.Profile{
		Probe: true, ProbeDomains: []string{"example.com"}, ProbeExclude: []string{"private.example.com"},
		PermittedNetworks: []netip.Prefix{netip.MustParsePrefix("0.0.0.0/0"), netip.MustParsePrefix("::/0")},
	}}
	rig.Pool = New(Options{Audit: MemoryAudit(), Dial: func(context.Context, string, string) (net.Conn, error) {
		rig.dials.Add(1)
		client, server := net.Pipe()
		go func() {
			defer server.Close()
			request := make([]byte, 4096)
			n, _ := server.Read(request)
			if response := respond(string(request[:n])); response != "" {
				io.WriteString(server, response)
			} else {
				io.Copy(io.Discard, server)
			}
		}()
		return client, nil
	}})
	rig.resolver = &net.Resolver{PreferGo: true, Dial: func(context.Context, string, string) (net.Conn, error) {
		rig.queries.Add(1)
		return nil, errors.New("only recorded")
	}}
	rig.interfaces.expires, rig.interfaces.local.internal = time.Now().Add(time.Hour), []netip.Prefix{netip.MustParsePrefix("172.17.0.1/16")}
	t.Cleanup(func() { rig.Close() })
	return rig
}

const probedSite, responseOK = "10.0.0.5:80", "HTTP/1.1 200 OK\r\n\r\n"

func respondWith(text string) func(string) string { return func(string) string { return text } }

func siteRequest(address, name string) ProbeRequest {
	return ProbeRequest{Address: netip.MustParseAddrPort(address), Name: name, Machine: []string{"guest/103"}, Verify: func(netip.Addr) error { return nil }}
}

// send ignores a refusal, as a careless caller would.
func (rig *probeRig) send(ctx context.Context, r ProbeRequest) (ProbeResult, error) {
	target, _ := rig.CheckProbe(&rig.profile, r)
	return rig.Probe(ctx, target)
}

func TestRefusedTargetsAreNeverDialled(t *testing.T) {
	rig := newProbeRig(t, respondWith(responseOK))
	want := func(dials int32, r ProbeRequest) {
		t.Helper()
		if _, err := rig.send(t.Context(), r); rig.dials.Swap(0) != dials || (err == nil) != (dials == 1) {
			t.Errorf("%s %q: want %d dials; error: %v", r.Address, r.Name, dials, err)
		}
	}
	for address := range strings.FieldsSeq(`127.0.0.1:80 [::1]:80 [::ffff:127.0.0.1]:80 0.0.0.0:80 [::]:80 169.254.169.254:80
		[fe80::1]:80 [fd00::5%eth0]:80 224.0.0.1:80 [ff02::1]:80 255.255.255.255:80 100.100.100.200:80 [fd00:ec2::254]:80
		172.17.0.1:80 [::ffff:172.17.0.2]:80 10.0.0.5:0 10.0.0.5:22 10.0.0.5:515 10.0.0.5:9100 10.0.0.5:9107`) {
		want(0, siteRequest(address, ""))
	}
	for _, name := range []string{"a\r\nCookie: b", "a\n", "a/b", "a b", "u@a", "a:1", "*.example.com", "a..b", strings.Repeat("a", 254), "private.example.com", "Private.example.com"} {
		want(0, siteRequest(probedSite, name))
	}
	for _, verify := range []func(netip.Addr) error{nil, func(netip.Addr) error { return errors.New("another machine's") }} {
		r := siteRequest(probedSite, "")
		r.Verify = verify
		want(0, r)
	}
	want(1, siteRequest("[fd00::5]:9108", "wiki.example.com"))
	rig.profile.PermittedNetworks = []netip.Prefix{netip.MustParsePrefix("10.0.0.0/24")}
	want(0, siteRequest("10.0.1.5:80", ""))
	want(1, siteRequest(probedSite, ""))
	rig.profile.Probe = false
	want(0, siteRequest(probedSite, ""))
}

func TestProbeTargetCannotBeForged(t *testing.T) {
	for field := range reflect.TypeFor[ProbeTarget]().Fields() {
		if field.IsExported() {
			t.Errorf("%s is exported", field.Name)
		}
	}
	recheck := dialerFor(netip.MustParseAddrPort(probedSite)).ControlContext
	for _, address := range []string{probedSite, "10.0.0.5:81", "10.0.0.6:80"} {
		if err := recheck(t.Context(), "tcp4", address, nil); (err == nil) != (address == probedSite) {
			t.Errorf("%s: %v", address, err)
		}
	}
}

func TestOnlyTheOwnersDomainsAreLookedUp(t *testing.T) {
	rig := newProbeRig(t, nil)
	for name, want := range map[string]bool{
		"example.com": true, "a.b.example.com": true,
		"notexample.com": false, "example.com.other.test": false, "com": false, "private.example.com": false, "-a b.example.com": false,
	} {
		for _, rig.profile.Probe = range []bool{true, false} {
			if _, err := rig.LookUp(t.Context(), &rig.profile, name); (rig.queries.Swap(0) > 0) != (want && rig.profile.Probe) {
				t.Errorf("%s, with probe = %v: %v", name, rig.profile.Probe, err)
			}
		}
	}
}

func TestAProbeIsOneFixedRequest(t *testing.T) {
	for response, status := range map[string]int{
		"HTTP/1.1 302 Found\r\nLocation: http://10.0.0.6/\r\n\r\n":               302,
		"HTTP/1.1 103 Early Hints\r\n\r\n" + responseOK:                          200,
		"HTTP/1.0 502 Bad Gateway\n\n" + strings.Repeat("x", maxBody+maxHeaders): 502,
		"HTTP/1.1 200 OK\r\nX: " + strings.Repeat("x", maxHeaders) + "\r\n\r\n":  0,
		"SSH-2.0-OpenSSH\r\n": 0,
	} {
		rig := newProbeRig(t, func(request string) string {
			if request != "GET / HTTP/1.1\r\nHost: wiki.example.com\r\nUser-Agent: pvelens-probe\r\nAccept: text/html\r\nConnection: close\r\n\r\n" {
				t.Errorf("sent %q", request)
			}
			return response
		})
		got, err := rig.send(t.Context(), siteRequest(probedSite, "wiki.example.com"))
		if err != nil || got.Status != status || rig.dials.Load() != 1 || rig.queries.Load() != 0 {
			t.Errorf("%.30q: %+v, %v, %d dials, %d queries", response, got, err, rig.dials.Load(), rig.queries.Load())
		}
	}
}

func TestOnlyARedirectToTheSameURLIsALoop(t *testing.T) {
	for response, isLoop := range map[string]bool{
		"301 Moved\r\nLocation: http://wiki.example.com/":                true,
		"308 Moved\r\nLocation: HTTP://Wiki.example.com:80":              true,
		"302 Found\r\nLocation: /":                                       true,
		"302 Found\r\nLocation: //wiki.example.com/#top":                 true,
		"302 Found\r\nLocation: /\r\nSet-Cookie: seen=1":                 false,
		"302 Found\r\nLocation: /login":                                  false,
		"302 Found\r\nLocation: /?lang=en":                               false,
		"301 Moved\r\nLocation: https://wiki.example.com/":               false,
		"301 Moved\r\nLocation: http://wiki.example.com:8080/":           false,
		"301 Moved\r\nLocation: http://wiki.example.com@www.example.com": false,
		"301 Moved\r\nLocation: %zz":                                     false,
		"302 Found":                                                      false,
		"200 OK\r\nLocation: /":                                          false,
	} {
		rig := newProbeRig(t, respondWith("HTTP/1.1 "+response+"\r\n\r\n"))
		got, err := rig.send(t.Context(), siteRequest(probedSite, "wiki.example.com"))
		if err != nil || got.Status == 0 || got.Loops != isLoop || rig.dials.Load() != 1 {
			t.Errorf("%q: %+v, %v, %d dials", response, got, err, rig.dials.Load())
		}
	}
}

func TestARedirectIsJudgedByWhereItLeads(t *testing.T) {
	for response, isWithin := range map[string]bool{
		"302 Found\r\nLocation: /login?next=/":                       true,
		"302 Found\r\nLocation: web/":                                true,
		"301 Moved\r\nLocation: http://Wiki.example.com:80/doku.php": true,
		"302 Found\r\nLocation: /?lang=en":                           true,
		"302 Found\r\nLocation: /":                                   false,
		"301 Moved\r\nLocation: https://wiki.example.com/start":      false,
		"302 Found\r\nLocation: http://wiki.example.com:9091/login":  false,
		"302 Found\r\nLocation: //login.example.com/start":           false,
		"302 Found\r\nLocation: /oauth2/start":                       false,
		"302 Found\r\nLocation: /authelia/?rd=http%3A%2F%2Fwiki":     false,
		"302 Found\r\nLocation: %zz":                                 false,
		"302 Found":                                                  false,
		"200 OK\r\nLocation: /login":                                 false,
	} {
		rig := newProbeRig(t, respondWith("HTTP/1.1 "+response+"\r\n\r\n"))
		got, err := rig.send(t.Context(), siteRequest(probedSite, "wiki.example.com"))
		if err != nil || got.Status == 0 || got.RedirectsWithinSite != isWithin || rig.dials.Load() != 1 {
			t.Errorf("%q: %+v, %v, %d dials", response, got, err, rig.dials.Load())
		}
	}
}

func TestOnlyTheHostOfARedirectIsReturned(t *testing.T) {
	for response, want := range map[string]string{
		"302 Found\r\nLocation: https://me:secret@git.example.com/login?state=secret": "git.example.com",
		"303 Other\r\nLocation: //wiki.example.com:9091/":                             "wiki.example.com:9091",
		"302 Found\r\nLocation: /login":                                               "",
		"302 Found\r\nLocation: app://git.example.com":                                "",
		"302 Found\r\nLocation: %zz":                                                  "",
		"200 OK\r\nLocation: https://git.example.com":                                 "",
	} {
		rig := newProbeRig(t, respondWith("HTTP/1.1 "+response+"\r\n\r\n"))
		got, err := rig.send(t.Context(), siteRequest(probedSite, "wiki.example.com"))
		if err != nil || got.Status == 0 || got.RedirectHost != want || rig.dials.Load() != 1 {
			t.Errorf("%q: %+v, %v, %d dials", response, got, err, rig.dials.Load())
		}
	}
}

func TestNoProbeWithoutAuditOrFromARecording(t *testing.T) {
	for name, change := range map[string]func(*Options){
		"unwritable log": func(o *Options) { o.Audit = nil },
		"recording": func(o *Options) {
			o.Answer = func(context.Context, *Host, allowlist.Command) (Result, error) { return Result{}, nil }
		},
	} {
		rig := newProbeRig(t, respondWith(responseOK))
		change(&rig.opt)
		_, probeErr := rig.send(t.Context(), siteRequest(probedSite, ""))
		_, lookupErr := rig.LookUp(t.Context(), &rig.profile, "example.com")
		if probeErr == nil || lookupErr == nil || rig.dials.Load()+rig.queries.Load() > 0 {
			t.Errorf("%s: %v, %v", name, probeErr, lookupErr)
		}
	}
}

func TestCloseEndsAProbeAndWaitsForItsAuditLine(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		rig, start := newProbeRig(t, respondWith("")), time.Now()
		go func() {
			if got, err := rig.send(AskedBy(t.Context(), Asker{Tool: "status"}), siteRequest(probedSite, "a.lan")); err == nil {
				t.Errorf("a cancelled probe has a verdict: %+v", got)
			}
		}()
		synctest.Wait()
		l := rig.opt.Audit.Lines()[0]
		if got := fmt.Sprintln(l.Event, l.Tool, l.Node, l.Form, l.Values); got != "allowed status guest/103 probe-get map[address:10.0.0.5:80 name:a.lan vmid:103]\n" {
			t.Error(got)
		}
		rig.Close()
		if lines := rig.opt.Audit.Lines(); len(lines) != 2 || lines[1].Code != Cancelled || time.Since(start) > 0 {
			t.Errorf("after %s: %+v", time.Since(start), lines)
		}
		synctest.Wait()
	})
}

func TestASlowSiteGetsTenSeconds(t *testing.T) {
	for delay, want := range map[time.Duration]int{9 * time.Second: 200, 11 * time.Second: 0} {
		synctest.Test(t, func(t *testing.T) {
			rig := newProbeRig(t, func(string) string {
				time.Sleep(delay)
				return responseOK
			})
			if got, err := rig.send(t.Context(), siteRequest(probedSite, "a.lan")); err != nil || got.Status != want {
				t.Errorf("after %s: %+v, %v", delay, got, err)
			}
			time.Sleep(delay) // until the server has ended
		})
	}
}

func TestADialThatNoticesItsDeadlineFirstHasTimedOut(t *testing.T) {
	rig := newProbeRig(t, nil)
	rig.opt.Dial = func(context.Context, string, string) (net.Conn, error) {
		return nil, &net.OpError{Op: "dial", Err: os.ErrDeadlineExceeded}
	}
	if got, err := rig.send(t.Context(), siteRequest(probedSite, "a.lan")); err != nil || !got.TimedOut || got.Connected {
		t.Errorf("got %+v, %v; want a connection that timed out", got, err)
	}
}

func TestHangingSitesCostAtMostTwoTimeouts(t *testing.T) {
	for _, c := range []struct{ hanging, answered, timedOut, timeouts int }{{20, 180, 20, 1}, {200, 0, 2 * maxPortProbes, 2}} {
		synctest.Test(t, func(t *testing.T) {
			rig := newProbeRig(t, func(request string) string {
				if strings.Contains(request, "hangs-true") {
					return ""
				}
				return responseOK
			})
			var answered, timedOut atomic.Int32
			var all sync.WaitGroup
			start := time.Now()
			for i := range 200 {
				all.Go(func() {
					if got, _ := rig.send(t.Context(), siteRequest(probedSite, fmt.Sprint("hangs-", i < c.hanging))); got.Status != 0 {
						answered.Add(1)
					} else if got.TimedOut {
						timedOut.Add(1)
					}
				})
			}
			all.Wait()
			if took := time.Since(start); int(answered.Load()) != c.answered || int(timedOut.Load()) != c.timedOut || took != time.Duration(c.timeouts)*probeTimeout(&rig.profile) {
				t.Errorf("%+v: %d answered and %d timed out in %s", c, answered.Load(), timedOut.Load(), took)
			}
		})
	}
}

func TestANamedHostHasAPeerOnlyAfterLogin(t *testing.T) {
	s := newServer(t).start()
	h := s.hostOf("nas")
	address := net.JoinHostPort(h.Target.HostName, fmt.Sprint(h.Target.Port))
	h.KnownHosts = []byte(strings.ReplaceAll(string(h.KnownHosts), h.Target.HostName, "nas"))
	h.Target.HostName = "nas"
	p := poolWith(t, Options{Dial: func(_ context.Context, network, _ string) (net.Conn, error) { return net.Dial(network, address) }})
	before := p.Peer(t.Context(), h)
	_, err := p.Run(t.Context(), h, clock(t))
	if after := p.Peer(t.Context(), h); err != nil || before.IsValid() || !after.IsLoopback() {
		t.Errorf("%s, then %s: %v", before, after, err)
	}
}

func TestRetryAfterIsReadOnlyAsATime(t *testing.T) {
	for response, want := range map[string]time.Duration{
		"429 Slow\r\nRetry-After: 90":                            90 * time.Second,
		"429 Slow\r\nRetry-After: 0":                             time.Second,
		"429 Slow\r\nRetry-After: 4000000000":                    24 * time.Hour,
		"429 Slow\r\nRetry-After: Wed, 21 Oct 2015 07:28:00 GMT": time.Second,
		"429 Slow\r\nRetry-After: Fri, 01 Jan 2100 00:00:00 GMT": 24 * time.Hour,
		"429 Slow\r\nRetry-After: -1":                            0,
		"429 Slow\r\nRetry-After: soon":                          0,
		"429 Slow":                                               0,
		"503 Busy\r\nRetry-After: 90":                            0,
	} {
		rig := newProbeRig(t, respondWith("HTTP/1.1 "+response+"\r\n\r\n"))
		if got, err := rig.send(t.Context(), siteRequest(probedSite, "wiki.example.com")); err != nil || got.RetryAfter != want {
			t.Errorf("%q: got %s and %v, want %s", response, got.RetryAfter, err, want)
		}
	}
}
