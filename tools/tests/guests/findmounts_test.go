package guests

import (
	"fmt"
	"testing"

	"pvelens/tools/tests/harness"
)

func TestFindNamesTheContainersThatMountAPath(t *testing.T) {
	g := harness.BehindNginx()
	for name, source := range map[string]string{"updater": "/var/run/docker.sock", "short": "/run/docker.sock", "advisor": "/var/run", "player": "/mnt/clips"} {
		mounts := []map[string]string{{"type": "bind", "src": source, "dst": "/in/" + name + ".d"}}
		g.Add(harness.Container{Name: name, Network: "edge", Exposed: 80, Inspected: map[string]any{"mounts": mounts}})
	}
	sc := g.Scenario(t)
	ofSocket := []string{"Found 3 matches", "container updater", "container short", "mounts /var/run, which holds it"}
	for text, want := range map[string][]string{
		"docker.sock": ofSocket, "/run/docker.sock": ofSocket, "/var/run/docker.sock": ofSocket,
		"/mnt/clips/":     {"Found container player"},
		"/mnt/clips/a.ts": {"Found container player", "which holds it"},
		"clips":           {"Found container player"},
		"/in/player.d":    {"mounts /mnt/clips at /in/player.d"},

		"birch.sock":         {"Nothing matches"},
		"player.conf":        {"Nothing matches"},
		"player.example.yml": {"Nothing matches"},
		"player.sh":          {"Nothing matches"},
		"player.lan":         {"Found container player"},
		"player.example.org": {"Found container player"},
		"http://player.sh":   {"Found container player"},
		"birch.example":      {"Found node birch"},
	} {
		wantOnScreen(t, harness.ScenarioEnv(t, sc), "find", fmt.Sprintf(`{"text":%q}`, text), want...)
	}
}
