package guests

import (
	"encoding/json"
	"strings"
	"testing"

	"pvelens/tools/answer/overview"
	"pvelens/tools/tests/harness"
)

func TestOverviewOfPodsAndRootlessPodman(t *testing.T) {
	scenario, _ := podRecording(t)
	got, err := json.Marshal(harness.MustCall[*overview.Report](t, harness.ScenarioEnv(t, scenario), "overview", "{}"))
	if err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{
		`{"name":"mqtt-bfd797fd7-dwh6r@home"},{"name":"systemd-photos@alice"},{"name":"zigbee-7d7bb9b6c4-k678j@home","state":"down"}`,
		`{"name":"systemd-gaveup@alice","state":"down"}`, `{"name":"ended@alice","state":"stopped"}`, `{"name":"wiki-bfb4b5654-9bp57_sidecar@media"}`,
		"at most 209 GiB free", // df was not recorded
	} {
		if !strings.Contains(string(got), want) {
			t.Errorf("no %s in %s", want, got)
		}
	}
}

func TestOverviewKeepsUsersApart(t *testing.T) {
	l := newRootlessLab(t, "qemu")
	l.expect("overview", `{"subject":"stack/wiki@bob"}`, "2 services would stop", "12002", "!alice")
	l.expect("overview", `{"subject":"photos"}`, "Without photos@alice", "(restarting)", `"open_problems":1`)
	l.expect("overview", `{"subject":"stack/wiki"}`, "has 2 matches")
}
