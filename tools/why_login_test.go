package tools

import (
	"strings"
	"testing"
)

// withCrashedLogin gives the wiki a middleware, and its guest a login server that has crashed.
func withCrashedLogin(middleware, response string) *dockerGuest {
	g := behindTraefik()
	g.response, g.wiki().labels["traefik.http.routers.wiki.middlewares"] = response, middleware
	g.add(simulatedContainer{name: "authelia", network: "edge", exposed: 9091, crashed: true, project: "login"})
	return g
}

func TestADeadLoginServerIsTheCauseForItsSites(t *testing.T) {
	for middleware, response := range map[string]string{"sso@docker": "404", "compress,authelia@file": "500"} {
		withCrashedLogin(middleware, response).wantCause(t, "authelia")
	}
}

func TestADeadLoginServerIsNoCauseForOtherFailures(t *testing.T) {
	for middleware, response := range map[string]string{"compress@docker": "500", "basic-auth": "500", "sso@docker": "502", "sso@file": "200"} {
		sentence := withCrashedLogin(middleware, response).why(t).Conclusion.Sentence
		if strings.Contains(sentence, "because") || response != "502" && strings.Contains(sentence, "authelia") {
			t.Errorf("%s with status %s: %s", middleware, response, sentence)
		}
	}
}

func TestLabelsAreSuspectedOnlyForA404OfTheProxy(t *testing.T) {
	for _, tt := range []struct {
		probes string
		want   bool
	}{
		{"10.20.0.103:443 * 404\n* * 200\n", true},
		{"10.20.0.103:443 * 500\n* * 200\n", false},
		{"10.20.0.103:443 * 404\n10.20.0.103:3000 * 404\n* * 200\n", false},
	} {
		g := behindTraefik()
		g.wiki().published, g.entries["probes"] = 3000, tt.probes
		if next := g.why(t).Conclusion.Next; next == nil || strings.Contains(next.Advice, "labels") != tt.want {
			t.Errorf("probes %q: %+v", tt.probes, next)
		}
	}
}
