package tools

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"pvelens/tools/judge"
	"pvelens/tools/show"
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

func TestALoginHidesNoPortThatAContainerHasClosed(t *testing.T) {
	for _, tt := range []struct{ before, after, cause string }{
		{"*:3000", "127.0.0.1:3000", "listens only on 127.0.0.1:3000"},
		{"*:3000", "*:80", "port 3000"},
		{"*:3000", "*:3000/udp", "port 3000"},
		{"*:3000", "", ""},   // the sockets cannot be read
		{"*:80", "*:80", ""}, // a rule inside it may redirect the port
	} {
		g, history := behindTraefik(), t.TempDir()
		g.response, g.wiki().sockets = "302", tt.before
		answer[*judge.Status](t, g.remembering(t, history, 10*time.Minute), "status", "{}")
		g.wiki().sockets = tt.after
		for _, ago := range []time.Duration{5 * time.Minute, 0} {
			needs := answer[*judge.Status](t, g.remembering(t, history, ago), "status", "{}").Needs
			down := show.Only(needs, func(n judge.Need) bool { return len(n.Sites) > 0 && strings.Contains(n.What, tt.cause) })
			if (len(down) == 1) != (tt.cause != "") {
				t.Errorf("%+v: %q", tt, show.Each(needs, judge.Need.Sentence))
			}
		}
	}
}

func TestAHealthCheckSpeaksForASiteBehindALogin(t *testing.T) {
	g := withEvidence(behindTraefik(), "6m /opt/wiki/compose.yaml\n")
	g.response, g.wiki().inspected = "302", map[string]any{"health": map[string]any{"status": "healthy", "streak": 0}}
	r := g.why(t)
	if a := r.Conclusion; !strings.Contains(a.Sentence, "passes its health check; no problem found") || strings.Contains(fmt.Sprint(a.Evidence), "compose.yaml") {
		t.Errorf("%s %v", a.Sentence, a.Evidence)
	}
	if note := r.Sites[0].Note; !strings.Contains(note, "passes its health check") {
		t.Error(note)
	}
}
