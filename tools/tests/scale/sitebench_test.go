package scale

import (
	"context"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"pvelens/fixtures/scenarios"
	"pvelens/tools/judge"
	"pvelens/tools/model/uptime"
	"pvelens/tools/session"
	"pvelens/tools/topics/homelab"
	"pvelens/transport"
)

// BenchmarkScanWithHangingSites runs whole scans of a simulated node, whose proxy is a TLS server on
// loopback with 200 sites. The 20 that hang are new, or used to work.
func BenchmarkScanWithHangingSites(b *testing.B) {
	var hangs atomic.Bool
	proxy := httptest.NewUnstartedServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		if hangs.Load() && strings.HasSuffix(r.Host, "0.example.net") {
			<-r.Context().Done()
		}
	}))
	proxy.Config.ErrorLog = log.New(io.Discard, "", 0)
	proxy.StartTLS()
	defer proxy.Close()

	env, nodes := overSSH(b, scenarios.Cluster(b, "probes-healthy"), 0, nil)
	backend, _ := env.Open("") // a replay always opens
	backend.Source, backend.Probes, backend.Reload = "", "", nil
	backend.Connections = session.ConnectionsOf(transport.New(transport.Options{
		Audit: transport.FileAudit(b.TempDir() + "/audit.jsonl"), Getenv: func(string) string { return "" },
		Dial: func(ctx context.Context, network, address string) (net.Conn, error) {
			if address == "10.20.0.101:443" {
				return new(net.Dialer).DialContext(ctx, network, proxy.Listener.Addr().String())
			}
			return nodes.Dial(ctx, network, address)
		},
	}))
	defer backend.Connections.Close()
	profile := backend.Profile
	profile.Deadline, profile.ProbeExclude = 20*time.Second, []string{"*.example.org"}
	profile.PermittedNetworks = []netip.Prefix{netip.MustParsePrefix("10.20.0.101/32")}
	for i := range 200 {
		site := fmt.Sprintf("https://site%d.example.net -> ", i)
		profile.Sites = append(profile.Sites, site+"http://101:3000", site+"https://101")
	}
	scan := func(b *testing.B, probe, hang bool) (*judge.Report, time.Duration) {
		profile.Probe = probe
		hangs.Store(hang)
		begun := time.Now()
		result, err := homelab.ReportTool.Call(b.Context(), env, nil)
		if err != nil {
			b.Fatal(err)
		}
		return result.(*judge.Report), time.Since(begun)
	}
	for _, past := range []string{"new", "working"} {
		b.Run(past, func(b *testing.B) {
			for b.Loop() {
				backend.History = b.TempDir()
				scan(b, past == "working", false)
				_, without := scan(b, false, true)
				report, with := scan(b, true, true)
				b.ReportMetric((with - without).Seconds(), "s-added")
				states := map[uptime.State]float64{}
				for _, site := range report.Sites {
					if strings.HasSuffix(site.URL, ".net") {
						states[site.State]++
						b.ReportMetric(states[site.State], string(site.State))
					}
				}
			}
		})
	}
}
