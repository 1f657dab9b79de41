package tools

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"pvelens/fixtures"
	"pvelens/tools/history"
	"pvelens/tools/judge"
)

const (
	tunnelSockets   = " *:41001/udp *:41002/udp *:41003/udp *:41004/udp"
	tunnelRulesFile = dockerEvidence + "guest-103-files/etc/cloudflared/config.yml"
)

func ingressTo(name, origin string) string {
	return "ingress:\n- hostname: " + name + "\n  service: " + origin + "\n- service: http_status:404\n"
}

// inConsecutiveScans runs single watches a minute apart, of which the first knows nothing. expect compares
// the items in the news that are about sites or tunnels.
func inConsecutiveScans(t *testing.T, story func(expect func(sc fixtures.Scenario, want string))) {
	synctest.Test(t, func(t *testing.T) {
		w := &siteWatch{t: t, dir: t.TempDir()}
		story(func(sc fixtures.Scenario, want string) {
			t.Helper()
			w.sc, w.later = sc, w.later+time.Minute
			_, look := lossesIn(t, w.env(sc.Probes))
			next := look.After(w.state)
			var got []string
			for _, kind := range []string{history.New, history.Worse, history.Resolved} {
				for _, item := range history.Needs(history.News(w.state, next, judge.Warning), kind) {
					if strings.HasPrefix(item.Code, "SITE") || item.Code == "TUNNEL_DOWN" {
						got = append(got, kind+" "+item.Code)
					} else if len(item.Sites) > 0 {
						got = append(got, kind+" SITE_DOWN")
					}
				}
			}
			if w.state = next; strings.Join(got, ", ") != want {
				t.Errorf("after %s: got %q, want %q", w.later, got, want)
			}
		})
	})
}

func withTunnelTo(g *dockerGuest, origin string) *dockerGuest {
	g.add(simulatedContainer{name: "tunnel", image: "cloudflare/cloudflared:latest", program: "cloudflared", network: "edge", sockets: "*:20241" + tunnelSockets, exposed: 20241})
	g.containers[0].published, g.entries[tunnelRulesFile] = 0, ingressTo("wiki.example.org", origin)
	return g
}

// unpublishedWikis are the setups in which no probe reaches the wiki.
var unpublishedWikis = map[string]func() *dockerGuest{
	"tunnel": func() *dockerGuest {
		g := behindNginx()
		g.containers[0] = &simulatedContainer{name: "other", image: "registry.example/other:1", network: "edge", sockets: "*:81", exposed: 81}
		return withTunnelTo(g, "http://wiki:3000")
	},
	"tunnel and nginx":   func() *dockerGuest { return withTunnelTo(behindNginx(), "https://proxy:443") },
	"tunnel and Traefik": func() *dockerGuest { return withTunnelTo(behindTraefik(), "https://proxy:443") },
	"login": func() *dockerGuest {
		g := behindNginx()
		g.response = "302"
		return g
	},
}

func crashWiki(g *dockerGuest)  { g.wiki().crashed = true }
func removeWiki(g *dockerGuest) { g.containers = append(g.containers[:1], g.containers[2:]...) }
func moveWiki(g *dockerGuest)   { g.wiki().sockets = "*:80" }
func detachWiki(g *dockerGuest) { g.wiki().network = "other" }

func unpublishedWiki(t *testing.T, setup string, changes ...func(*dockerGuest)) fixtures.Scenario {
	g := unpublishedWikis[setup]()
	g.entries["baseline"] = ""
	for _, change := range changes {
		change(g)
	}
	return g.scenario(t)
}

func TestSingleScansWatchASiteByItsSockets(t *testing.T) {
	for setup := range unpublishedWikis {
		for fault, cause := range map[string]func(*dockerGuest){"crashed": crashWiki, "removed": removeWiki, "moved": moveWiki, "detached": detachWiki} {
			t.Run(setup+" "+fault, func(t *testing.T) {
				t.Parallel()
				healthy, broken := unpublishedWiki(t, setup), unpublishedWiki(t, setup, cause)
				inConsecutiveScans(t, func(expect func(fixtures.Scenario, string)) {
					expect(healthy, "")
					expect(broken, "new SITE_DOWN")
					expect(broken, "")
					expect(healthy, "resolved SITE_DOWN")
				})
			})
		}
	}
}

func TestASiteBehindATunnelMayStopPublishingItsPort(t *testing.T) {
	const setup = "tunnel"
	publish := func(g *dockerGuest) { g.wiki().published = 3000 }
	inConsecutiveScans(t, func(expect func(fixtures.Scenario, string)) {
		expect(unpublishedWiki(t, setup, publish), "")
		expect(unpublishedWiki(t, setup), "")
		expect(unpublishedWiki(t, setup, crashWiki), "new SITE_DOWN")
		expect(unpublishedWiki(t, setup), "resolved SITE_DOWN")
	})
}

func TestTheMonitorWatchesASiteByItsSockets(t *testing.T) {
	for _, setup := range []string{"tunnel", "tunnel and Traefik"} {
		t.Run(setup, func(t *testing.T) {
			t.Parallel()
			var changes []func(*dockerGuest)
			withMonitorOf(t, func(m *monitored) fixtures.Scenario { return unpublishedWiki(m.t, setup, changes...) }, func(m *monitored) {
				if m.expectAfter(11*time.Minute + 10*time.Second); m.scans != 1 { // which ends just after a glance
					t.Errorf("a healthy site has caused %d scans", m.scans)
				}
				changes = append(changes, crashWiki)
				m.expectAfter(10*time.Minute, "^wiki.example.org .*because .*wiki")
				changes = nil
				m.expectAfter(5*time.Minute, "^wiki.example.org is back")
				m.expectPast(wikiURL, "up .*\ndown .*\nup .*")
				m.spoil = withoutSSH
				m.expectAfter(15*time.Minute, "unreachable over SSH", "wiki.example.org can no longer be checked")
			})
		})
	}
}

func TestALoginEndsNoOutageWhileTheSocketsBehindItAreUnknown(t *testing.T) {
	const setup = "login"
	inConsecutiveScans(t, func(expect func(fixtures.Scenario, string)) {
		expect(unpublishedWiki(t, setup), "")
		expect(unpublishedWiki(t, setup, moveWiki), "new SITE_DOWN")
		expect(unpublishedWiki(t, setup, func(g *dockerGuest) { g.wiki().sockets = "" }), "")
		expect(unpublishedWiki(t, setup), "resolved SITE_DOWN")
	})
}
