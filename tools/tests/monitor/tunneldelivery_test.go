package monitor

import (
	"context"
	"slices"
	"testing"
	"time"

	"pvelens/allowlist"
	"pvelens/fixtures"
	"pvelens/fixtures/scenarios"
	"pvelens/fixtures/testdata/testbed"
	"pvelens/tools/history"
	"pvelens/tools/model/uptime"
	"pvelens/tools/tests/harness"
)

// behindTunnel is a wiki that only cloudflared leads to, and that no scan has seen.
func behindTunnel() *harness.DockerGuest {
	g := harness.BehindNginx()
	*g.Containers[0] = harness.Container{
		Name: "tunnel", Image: "cloudflare/cloudflared:latest", Program: "cloudflared", Network: "edge",
		Sockets: "*:20241 *:41001/udp *:41002/udp *:41003/udp *:41004/udp",
	}
	g.Entries["baseline"] = ""
	g.Entries[harness.EvidenceDir+"guest-103-files/etc/cloudflared/config.yml"] = "ingress:\n  - hostname: wiki.example.org\n    service: http://wiki:3000\n"
	return g
}

func TestTheMonitorWatchesWhatATunnelDeliversTo(t *testing.T) {
	testbed.NotQuick(t)
	for cause, c := range map[string]struct {
		published int
		spoil     func(*harness.DockerGuest)
	}{
		"exited":  {0, func(g *harness.DockerGuest) { g.Wiki().Crashed = true }},
		"removed": {0, func(g *harness.DockerGuest) { g.Containers = g.Containers[:1] }},
		"port 80": {0, func(g *harness.DockerGuest) { g.Wiki().Sockets = "*:80" }},
		"network": {3000, func(g *harness.DockerGuest) { g.Wiki().Network = "inner" }},
	} {
		t.Run(cause, func(t *testing.T) {
			isSpoiled := false
			withMonitorOf(t, func(*monitored) fixtures.Scenario {
				g := behindTunnel()
				if g.Wiki().Published = c.published; isSpoiled {
					c.spoil(g)
				}
				return g.Scenario(t)
			}, func(m *monitored) {
				m.expectAfter(10 * time.Minute)
				isSpoiled = true
				m.expectAfter(70*time.Minute, "^wiki.example.org .*because .*"+cause)
				if c.published != 0 { // its probes succeed
					m.spoil = func(ctx context.Context, c allowlist.Command, a fixtures.Answer) fixtures.Answer {
						return harness.UnreadableReply.To("lxc-cloudflared-state")(ctx, "", c, a)
					}
					m.expectAfter(70 * time.Minute)
				}
				isSpoiled, m.spoil = false, nil
				m.expectAfter(70*time.Minute, "^wiki.example.org is back")
			})
		})
	}
}

// Probes succeed throughout these outages, so only the check that found one can show its end.
func TestAFailedDeliveryIsNotResolvedByAFailedRead(t *testing.T) {
	testbed.Slow(t)
	t.Parallel()
	const route, tunnel = "guest/101 2h route cloudflared.service " + harness.WikiURL, "guest/101 2h tunnel cloudflared.service\n"
	withRule := func(service, settings string) string {
		return "ingress:\n  - hostname: wiki.example.org\n    service: " + service + "\n    originRequest:\n      " + settings + "\n"
	}
	inDocker := func(network, sockets string) fixtures.Scenario {
		g := behindTunnel()
		g.Response, g.Wiki().Published, g.Wiki().Network, g.Wiki().Sockets = "200", 3000, network, sockets
		g.Entries["baseline"] = "guest/103 2h route tunnel " + harness.WikiURL + " http://wiki:3000 guest/103 wiki\nguest/103 2h tunnel tunnel\n"
		return g.Scenario(t)
	}
	withCertificate := func(settings string) fixtures.Scenario {
		return scenarios.Variant(t, "tunnel-hop-self-signed", map[string]string{
			"baseline": route + " https://10.20.0.104:8443 guest/104 wiki.service\n" + tunnel,
			harness.EvidenceDir + "guest-101-files/etc/cloudflared/config.yml": withRule("https://10.20.0.104:8443", settings),
		})
	}
	withProxy := func(service string) fixtures.Scenario {
		return scenarios.Variant(t, "tunnel-hop-redirect-loop", map[string]string{
			"baseline": route + " " + service + " guest/102 nginx.service\n" + tunnel +
				"guest/102 2h route nginx.service " + harness.WikiURL + " http://10.20.0.104:3000 guest/104 wiki.service\n",
			harness.EvidenceDir + "guest-101-files/etc/cloudflared/config.yml": withRule(service, "noTLSVerify: true"),
		})
	}
	for name, c := range map[string]struct{ broken, repaired fixtures.Scenario }{
		"network":     {inDocker("inner", "*:3000"), inDocker("edge", "")},
		"port":        {inDocker("edge", "127.0.0.1:3000"), inDocker("edge", "*:3000")},
		"scheme":      {withProxy("http://10.20.0.102"), withProxy("https://10.20.0.102")},
		"certificate": {withCertificate("originServerName: wiki.example.org"), withCertificate("noTLSVerify: true")},
	} {
		t.Run(name, func(t *testing.T) { wantOnlyRepairToResolve(t, c.broken, c.repaired) })
	}
}

// A proxy's default server answers for any name, so only its routes can show that a lost one is back.
func TestADefaultServerEndsNoOutageWhileTheRoutesAreUnknown(t *testing.T) {
	testbed.Slow(t)
	t.Parallel()
	wantOnlyRepairToResolve(t, rememberedCluster(t, "tunnel-before-proxy-route-gone"), scenarios.Cluster(t, "tunnel-before-proxy-healthy"))
}

// wantOnlyRepairToResolve fails unless an outage ends with its repair, and with the failure of no command.
func wantOnlyRepairToResolve(t *testing.T, outage, repair fixtures.Scenario) {
	t.Helper()
	broken, sent := deepWatch(t, outage, nil)
	resolves := func(next *history.Look) bool {
		return slices.ContainsFunc(newsOfDamage(broken, next), func(p history.Piece) bool { return p.Code == uptime.DownCode && isGoodNews(p) })
	}
	if repaired, _ := deepWatch(t, repair, nil); !resolves(repaired) {
		t.Errorf("the repair resolves no outage: %q", falseNews(broken, repaired))
	}
	for _, command := range commandsToDamage(sent) {
		if damaged, _ := deepWatch(t, outage, harness.UnreadableReply.To(command)); resolves(damaged) {
			t.Errorf("the outage resolves if %s fails", command)
		}
	}
}
