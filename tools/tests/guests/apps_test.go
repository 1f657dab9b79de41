package guests

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"

	"pvelens/fixtures"
	"pvelens/tools/model/apps"
	"pvelens/tools/model/protection"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/tests/harness"
)

type appsResult struct {
	Items    []apps.App
	Findings []struct{ Code string }
	Problems []show.Problem
}

func listApps(t *testing.T, env *session.Env, name string) (result appsResult) {
	t.Helper()
	text, err := json.Marshal(harness.MustCall[show.Tabler](t, env, "list_apps", `{"detail":"detailed","app":"`+name+`"}`))
	if err != nil || json.Unmarshal(text, &result) != nil || len(result.Items) == 0 {
		t.Fatalf("%v: %s", err, text)
	}
	return result
}

func TestTheApplicationsOfTheDemo(t *testing.T) {
	t.Parallel()
	rows := show.Each(listApps(t, harness.ScenarioEnv(t, fixtures.HomelabOnline()), "").Items, func(a apps.App) string {
		return show.Join(" ", a.Name, string(a.Kind), a.State, a.Main, a.Version, a.URL, string(a.Access), string(a.InBackup))
	})
	for _, want := range []string{
		"forgejo service running 13.0.3 https://git.example.com proxy_and_lan yes",
		"syncthing service running 2.0.11 http://192.168.1.37:8384 lan yes",
		"immich stack running v2.2.3 https://photos.example.com proxy_and_lan partly",
		"media stack running qbittorrent 5.1.2-r4-ls425 http://192.168.1.33:8080 lan yes",
		"minecraft guest stopped yes",
	} {
		if !slices.Contains(rows, want) {
			t.Errorf("no row is %q:\n%s", want, strings.Join(rows, "\n"))
		}
	}
}

func TestAStackIsDescribedByItsMainContainer(t *testing.T) {
	g := harness.BehindNginx()
	g.Add(harness.Container{Name: "a-db", Image: "postgres:17.2", Network: "edge", Sockets: "*:5432", Exposed: 5432, Published: 5432, Project: "wiki"})
	g.Add(harness.Container{Name: "a-front", Image: "httpd:2.4.1", Network: "edge", Sockets: "*:80", Exposed: 80, Project: "wiki"})
	got := listApps(t, harness.ScenarioEnv(t, g.Scenario(t)), "wiki").Items[0]
	if got.Version != "2" || got.URL != harness.WikiURL || got.Access != apps.OnlyProxy {
		t.Errorf("got %+v", got)
	}
}

func TestADatabaseInAContainersLayerIsReported(t *testing.T) {
	for file, want := range map[string]protection.Risk{"/app/data/db.sqlite3": protection.InContainer, "/app/data/thumbnail-cache.db": ""} {
		g := harness.BehindNginx()
		g.Entries[harness.EvidenceDir+"guest-103-apps.txt"] = "database wiki " + file + "\n"
		result := listApps(t, harness.ScenarioEnv(t, g.Scenario(t)), "wiki")
		if got := result.Items[0].Risk(); got != want || (len(result.Findings) == 1) != (want != "") {
			t.Errorf("%s: got the risk %q and %v", file, got, result.Findings)
		}
		audit, _ := json.Marshal(harness.MustCall[show.Tabler](t, harness.ScenarioEnv(t, g.Scenario(t)), "config_audit", `{"deep":true,"detail":"detailed"}`))
		if strings.Contains(string(audit), `"code":"DATABASE_IN_CONTAINER"`) != (want != "") {
			t.Errorf("%s: a deep scan gives %s", file, audit)
		}
	}
}

func TestOtherCommandsKnowTheVersionsOfScripts(t *testing.T) {
	t.Parallel()
	env := harness.ScenarioEnv(t, fixtures.HomelabOnline())
	for _, c := range []struct{ tool, args, want string }{
		{"show", `{"name":"114"}`, `"applications":["forgejo 13.0.3"]`},
		{"find", `{"text":"13.0.3"}`, `"has forgejo 13.0.3"`},
		{"pending_updates", `{"guest":"114"}`, `"version":"13.0.3","commands":["ssh -t root@pve2 pct exec 114 -- update"]`},
		{"list_apps", `{"app":"sonarr"}`, `{"name":"sonarr","state":"running","version":"4.0.16.2944-ls298","url":"http://192.168.1.33:8989"}`},
	} {
		if text, _ := json.Marshal(harness.MustCall[show.Tabler](t, env, c.tool, c.args)); !strings.Contains(string(text), c.want) {
			t.Errorf("%s %s lacks %s: %s", c.tool, c.args, c.want, text)
		}
	}
}

func TestAStackIsFoundByAContainerOrItsImage(t *testing.T) {
	g := harness.BehindNginx()
	g.Add(harness.Container{Name: "front", Image: "httpd:2.4.1", Network: "edge", Sockets: "*:80", Exposed: 80, Project: "tools"})
	g.Add(harness.Container{Name: "manager", Image: "portainer/portainer-ce:2.33.1", Network: "edge", Sockets: "*:9000", Exposed: 9000, Project: "tools"})
	for _, name := range []string{"front", "portainer"} {
		if got := listApps(t, harness.ScenarioEnv(t, g.Scenario(t)), name).Items; len(got) != 1 || got[0].Name != "tools" || got[0].Main != "manager" {
			t.Errorf("%s: got %+v", name, got)
		}
	}
}
