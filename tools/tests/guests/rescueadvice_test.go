package guests

import (
	"encoding/json"
	"strings"
	"testing"

	"pvelens/tools/show"
	"pvelens/tools/tests/harness"
	"pvelens/tools/topics/updates"
)

func TestTheNextStepOfAnOutageRescuesADatabaseFirst(t *testing.T) {
	t.Parallel()
	const (
		warning = "Do not update, recreate or remove wiki yet: it keeps the database /app/data/db.sqlite3 in the container itself."
		rescue  = "docker export wiki"
	)
	for name, c := range map[string]struct {
		fault func(*harness.DockerGuest)
		step  string
	}{
		"loopback": {func(g *harness.DockerGuest) { g.Wiki().Sockets = "127.0.0.1:3000" }, "Have it listen on 0.0.0.0"},
		"network":  {func(g *harness.DockerGuest) { g.Wiki().Network = "other" }, "Attach both containers"},
		"label": {func(g *harness.DockerGuest) {
			g.Wiki().Sockets = "*:80"
			g.Wiki().Exposed = 80
		}, "Change the port in its labels"},
	} {
		for _, hasDatabase := range []bool{true, false} {
			g := harness.BehindTraefik()
			g.Response = "502"
			c.fault(g)
			g.Entries[harness.EvidenceDir+"guest-103-apps.txt"] = show.If(hasDatabase, "database wiki /app/data/db.sqlite3\n")
			// An alert has the advice of status, which names why for the commands.
			for tool, args := range map[string]string{"diagnose": `{"subject":"` + harness.WikiURL + `","detail":"concise"}`, "status": `{}`} {
				encoded, _ := json.Marshal(harness.MustCall[show.Tabler](t, harness.ScenarioEnv(t, g.Scenario(t)), tool, args))
				text := string(encoded)
				steps := strings.Count(text, c.step)
				guarded := strings.Count(text, "After the rescue: "+c.step)
				if steps == 0 || guarded != show.Either(hasDatabase, steps, 0) || strings.Contains(text, warning) != hasDatabase {
					t.Errorf("%s, %s, with a database: %t: %s", name, tool, hasDatabase, text)
				}
				if tool == "diagnose" && strings.Contains(text, rescue) != hasDatabase {
					t.Errorf("%s, with a database: %t: wrong rescue in %s", name, hasDatabase, text)
				}
			}
		}
	}
}

func TestAScriptIsNotRunOverADatabaseInItsGuest(t *testing.T) {
	t.Parallel()
	for _, hasDatabase := range []bool{true, false} {
		g := harness.BehindNginx()
		g.Entries[harness.EvidenceDir+"guest-103-apps.txt"] = "script komodo\nversion komodo 1.19.5\n" + show.If(hasDatabase, "database wiki /app/data/db.sqlite3\n")
		list := harness.MustCall[*updates.UpdatesList](t, harness.ScenarioEnv(t, g.Scenario(t)), "pending_updates", `{"guest":"103"}`)
		app := list.Applications[0]
		if (app.Commands == nil) != hasDatabase || (app.Rescue != nil) != hasDatabase || strings.Contains(app.Advice, "db.sqlite3") != hasDatabase {
			t.Errorf("with a database: %t; got %+v", hasDatabase, app)
		}
	}
}

func TestAStepThatFollowsFromALogOrAnEditRescuesADatabaseFirst(t *testing.T) {
	t.Parallel()
	for step, fault := range map[string]func(*harness.DockerGuest){
		"Make that mount writable": func(g *harness.DockerGuest) {
			g.Wiki().Inspected = map[string]any{"mounts": []map[string]any{{"type": "bind", "src": "/opt/wiki/uploads", "dst": "/uploads", "rw": false}}}
			g.LogErrors("wiki", "open /uploads/a.png: read-only file system")
		},
		"A change to its Compose file": func(g *harness.DockerGuest) {
			g.Wiki().ComposeFile = "/opt/wiki/compose.yaml"
			g.Wiki().Inspected = map[string]any{"created": "2026-11-29T15:55:30Z", "started": "2026-11-29T15:55:30Z"}
			g.Entries[harness.GuestChanges] += "5m /opt/wiki/compose.yaml\n"
			g.LogErrors("wiki", "the page cannot be rendered")
		},
	} {
		g := harness.WithEvidence(harness.BehindNginx(), "")
		g.Response = "500"
		g.Entries[harness.EvidenceDir+"guest-103-apps.txt"] = "database wiki /app/data/db.sqlite3\n"
		fault(g)
		next := g.Why(t).Conclusion.Next
		if !next.IsRescue() || !strings.Contains(next.Advice, "After the rescue: "+step) || strings.Contains(next.String(), "compose up") {
			t.Errorf("%s: got %s", step, next)
		}
	}
}
