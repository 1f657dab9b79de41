package tools

import (
	"strings"
	"testing"
)

// Before and after the wiki last worked.
const longAgo, justNow = "2026-11-20T10:00:00Z", "2026-11-29T15:55:00Z"

// serviceOf is a container under the name that Compose gives it.
func serviceOf(project, service, image, network, created string) simulatedContainer {
	return simulatedContainer{name: project + "-" + service + "-1", project: project, image: image, network: network, inspected: map[string]any{
		"created": created,
		"compose": map[string]string{"project": project, "service": service, "number": "1", "oneoff": "False", "working_dir": "/opt/" + project},
	}}
}

func TestANameThatAnotherStackHasTakenIsTheLead(t *testing.T) {
	const lead = `the name db also leads from wiki to photos-db-1, on the network edge`
	crashWith := func(line string) func(*dockerGuest) {
		return func(g *dockerGuest) {
			g.response, g.wiki().crashed = "502", true
			g.entries[dockerEvidence+"docker-"+containerID("wiki")[:12]+"-log.txt"] = "2026-11-29T15:39:59.000000000Z " + line + "\n"
		}
	}
	for name, tt := range map[string]struct {
		change func(*dockerGuest)
		want   bool
	}{
		"an error":              {func(*dockerGuest) {}, true},
		"a rejected login":      {crashWith("pq: password authentication failed for user wiki"), true},
		"a crash of its own":    {crashWith("exec /app: exec format error"), false},
		"a site that works":     {func(g *dockerGuest) { g.response = "200" }, false},
		"its own db is down":    {func(g *dockerGuest) { g.containers[2].crashed = true }, false},
		"the other db is down":  {func(g *dockerGuest) { g.containers[3].crashed = true }, false},
		"on another network":    {func(g *dockerGuest) { g.containers[3].network = "photos" }, false},
		"it worked beside that": {func(g *dockerGuest) { g.containers[3].inspected["created"] = longAgo }, false},
		"it does not need db":   {func(g *dockerGuest) { g.containers[2].image = "registry.example/worker:1" }, false},
	} {
		g := behindNginx()
		g.response = "500"
		g.add(serviceOf("wiki", "db", "postgres:17", "edge", longAgo))
		g.add(serviceOf("photos", "db", "postgres:17", "edge", justNow))
		tt.change(g)
		a := g.why(t).Conclusion
		advises := a.Next != nil && strings.Contains(a.Next.Advice, "Take photos-db-1 off")
		if strings.Contains(a.Sentence, lead) != tt.want || advises != tt.want {
			t.Errorf("%s: %s %+v", name, a.Sentence, a.Next)
		}
	}
}

func TestAnUpstreamThatTwoStacksAnswerToIsTheLead(t *testing.T) {
	for project, want := range map[string]bool{"photos": true, "wiki": false} { // a replica is meant to share the name
		g := behindNginx()
		g.response = "502"
		g.add(serviceOf(project, "wiki", "", "edge", justNow))
		a := g.why(t).Conclusion
		if strings.Contains(a.Sentence, "asks for wiki, a name that several containers share (") != want {
			t.Errorf("%s: %s %v", project, a.Sentence, a.Evidence)
		}
	}
}
