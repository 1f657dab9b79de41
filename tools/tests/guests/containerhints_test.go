package guests

import (
	"fmt"
	"strings"
	"testing"

	"pvelens/fixtures"
	"pvelens/fixtures/scenarios"
	"pvelens/tools/judge"
	"pvelens/tools/session"
	"pvelens/tools/tests/harness"
	"pvelens/tools/topics/containers"
	"pvelens/tools/topics/updates"
)

func TestAnUnseenRootlessStackHintsAtItsDaemon(t *testing.T) {
	env := newRootlessLab(t, "qemu").Env(t)
	for name, want := range map[string]string{"wiki@carol": "that user's docker.service", "shop@bob": "docker compose down"} {
		for tool, args := range map[string]string{"get_settings": `{"topic":"compose","subject":%q}`, "inspect_compose_stack": `{"project":%q}`} {
			if _, err := harness.Call(t, env, tool, fmt.Sprintf(args, name)); err == nil || !strings.Contains(session.AsError(err).Hint, want) {
				t.Errorf("%s %s: %#v", tool, name, err)
			}
		}
	}
}

func TestAnUnseenStackHintsAtADockerThatIsStopped(t *testing.T) {
	env := harness.ScenarioEnv(t, scenarios.Cluster(t, "address-docker-stopped"))
	_, err := harness.Call(t, env, "get_settings", `{"topic":"compose","subject":"immich"}`)
	if err == nil || !strings.Contains(session.AsError(err).Hint, "Docker is not running in ") {
		t.Errorf("%#v", err)
	}
}

func TestTheReportNamesRootlessUsers(t *testing.T) {
	list := harness.MustCall[*containers.ContainerList](t, newRootlessLab(t, "qemu").Env(t), "list_guest_containers", `{"detail":"detailed"}`)
	if tables := fmt.Sprint((&judge.Report{Containers: list.Places}).Tables()); !strings.Contains(tables, "docker bob") {
		t.Error(tables)
	}
}

func TestUpdatesOfAStackNameItsMachine(t *testing.T) {
	_, err := harness.Call(t, demoWithRegistries(t, fixtures.Options{}), "pending_updates", `{"node":"monitoring"}`)
	if err == nil || !strings.Contains(err.Error(), "is a stack or container in CT 109") {
		t.Error(err)
	}
}

func TestUpdatesSayThatNoRegistryWasAsked(t *testing.T) {
	for excluded, want := range map[string]bool{"*": true, "grafana/*": false} {
		env := demoWithRegistries(t, fixtures.Options{})
		backend, _ := env.Open("")
		backend.Profile.RegistriesExclude = []string{excluded}
		tables := fmt.Sprint(harness.MustCall[*updates.UpdatesList](t, env, "pending_updates", `{"guest":"109"}`).Tables())
		if strings.Contains(tables, "No registry was asked") != want {
			t.Errorf("without %s: %s", excluded, tables)
		}
	}
}
