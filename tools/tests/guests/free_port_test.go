package guests

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"pvelens/allowlist"
	"pvelens/fixtures"
	"pvelens/tools/model/portclaims"
	"pvelens/tools/show"
	"pvelens/tools/tests/collecttest"
	"pvelens/tools/tests/harness"
	"pvelens/tools/topics/endpoints"
)

// guestWithClaims has one claim on each port from 8000 to 8003.
func guestWithClaims() *harness.DockerGuest {
	g := harness.BehindNginx()
	g.Response, g.Upstream = "", "http://10.20.0.103:8003"
	g.Programs = "dnsmasq.service dnsmasq boot 127.0.0.1:8000/udp\n"
	g.Wiki().Published, g.Wiki().Project = 8001, ""
	g.Add(harness.Container{Name: "game", Network: "edge", Exposed: 80, Published: 8002, Crashed: true})
	g.Baseline = "guest/103 2h mosquitto.service *:8004\n"
	return g
}

func freePortIn(t *testing.T, g *harness.DockerGuest, within string) *endpoints.FreePortList {
	return harness.MustCall[*endpoints.FreePortList](t, harness.ScenarioEnv(t, g.Scenario(t)), "free_port", fmt.Sprintf(`{"guest":"103","range":%q}`, within))
}

func TestAFreePortHasNoClaim(t *testing.T) {
	t.Parallel()
	got := freePortIn(t, guestWithClaims(), "")
	kinds := show.Each(got.Skipped, func(c portclaims.Claim) portclaims.Kind { return c.Kind })
	want := []portclaims.Kind{portclaims.Listener, portclaims.Listener, portclaims.StoppedContainer, portclaims.Proxy, portclaims.LastUser}
	if !got.Complete || !slices.Equal(got.Free, []int{8005}) || !slices.Equal(kinds, want) {
		t.Errorf("%+v", got)
	}
	if got := freePortIn(t, guestWithClaims(), "8000-8004"); !got.Complete || len(got.Free) > 0 {
		t.Errorf("in a range that is taken: %+v", got)
	}
}

func TestAPortIsNotFreeWhileASourceIsInDoubt(t *testing.T) {
	t.Parallel()
	for doubt, change := range map[string]func(*harness.DockerGuest){
		"uses the host network": func(g *harness.DockerGuest) {
			g.Add(harness.Container{Name: "plex", Network: "host", Exposed: 32400, Crashed: true})
		},
	} {
		g := guestWithClaims()
		change(g)
		got := freePortIn(t, g, "9000")
		if got.Complete || len(got.Free) > 0 || !slices.Equal(got.NoSignOfUse, []int{9000}) || !strings.Contains(strings.Join(got.Missing, "\n"), doubt) {
			t.Errorf("%s: %+v", doubt, got)
		}
		if taken := freePortIn(t, g, "8001"); !taken.Complete {
			t.Errorf("%s: a port in use needs no further proof: %+v", doubt, taken)
		}
	}
}

func TestAnUnreadRuleOfAProxyIsNoDoubt(t *testing.T) {
	t.Parallel()
	for name, change := range map[string]func(*harness.DockerGuest){
		"a tunnel":   func(g *harness.DockerGuest) { g.Programs += "cloudflared.service cloudflared boot\n" },
		"a variable": func(g *harness.DockerGuest) { g.Upstream = "http://$chosen" },
		"a stream":   func(g *harness.DockerGuest) { g.Containers[0].Exposed, g.Containers[0].Published = 2222, 2222 },
	} {
		g := guestWithClaims()
		change(g)
		if got := freePortIn(t, g, "9000"); !got.Complete || !slices.Equal(got.Free, []int{9000}) {
			t.Errorf("%s: %+v", name, got)
		}
	}
}

func TestNoFailedReadMakesAClaimedPortFree(t *testing.T) {
	t.Parallel()
	g := guestWithClaims()
	g.Baseline = ""
	scenario, question := g.Scenario(t), `{"guest":"103","range":"8000-8003"}`
	env := harness.ScenarioEnv(t, scenario)
	harness.MustCall[*endpoints.FreePortList](t, env, "free_port", question)
	for id := range harness.CommandCounts(t, env) {
		faults := []harness.Fault{harness.TimedOut, harness.JunkOutput}
		if id != "lxc-proxy-files" && id != "lxc-nginx-routes" { // which print nothing for a proxy whose rules are elsewhere
			faults = append(faults, harness.NoOutput)
		}
		for _, fault := range faults {
			r, err := harness.Call(t, collecttest.Replay(t, scenario, harness.WithFault(fault, "birch", id)), "free_port", question)
			if err == nil && len(r.(*endpoints.FreePortList).Free) > 0 {
				t.Errorf("after a fault of %s: %+v", id, r)
			}
		}
	}
}

func TestTheSearchForAPortSendsNoCommandThatCanReadALog(t *testing.T) {
	t.Parallel()
	g := guestWithClaims()
	g.Programs += "cloudflared.service cloudflared boot\n"
	g.Entries["logs"] = ""
	for guest, scenario := range map[string]fixtures.Scenario{"103": g.Scenario(t), "110": fixtures.HomelabOnline()} {
		env := harness.ScenarioEnv(t, scenario)
		harness.MustCall[*endpoints.FreePortList](t, env, "free_port", fmt.Sprintf(`{"guest":%q}`, guest))
		sent := harness.CommandCounts(t, env)
		for _, form := range allowlist.Forms() {
			if argv := strings.Join(form.Argv, " "); sent[form.ID] > 0 && (form.ReadsLogs() || strings.Contains(argv, "journalctl")) {
				t.Errorf("it sends %s for guest %s", form.ID, guest)
			}
		}
	}
}

func TestAPortNamesTheProxyThatClaimsIt(t *testing.T) {
	t.Parallel()
	for _, question := range []string{`{"port":8003}`, `{"port":8003,"guest":"103"}`} {
		got := harness.MustCall[*endpoints.ServiceList](t, harness.ScenarioEnv(t, guestWithClaims().Scenario(t)), "list_services", question)
		if len(got.Claims) != 1 || got.Claims[0].Name != "wiki.example.org" || !strings.Contains(got.InShort, "wiki.example.org (proxy)") {
			t.Errorf("%s: %+v", question, got)
		}
	}
}
