package guests

import (
	"testing"

	"pvelens/allowlist"
	"pvelens/fixtures"
	"pvelens/fixtures/scenarios"
	"pvelens/tools/session"
	"pvelens/tools/tests/collecttest"
	"pvelens/tools/tests/harness"
	"pvelens/transport"
)

func TestOnlyARecordingRepeatsWhatBusyBoxRejects(t *testing.T) {
	for isRecording, want := range map[bool]int{false: 0, true: 1} {
		env := collecttest.Replay(t, scenarios.Cluster(t, "alpine-vm-healthy"), fixtures.Options{})
		harness.Ask(t, env, `get_guest_status {"guest":102}`) // its df is rejected
		fleet, err := env.Fleet("")
		if err != nil {
			t.Fatal(err)
		}
		if isRecording {
			fleet.Via = func(_ *transport.Host, _ allowlist.Command, send session.Send) (transport.Result, error) {
				return send()
			}
		}
		harness.Ask(t, env, `list_services {"guest":102}`)
		if got := harness.CommandCounts(t, env)["qemu-survey"]; got != want {
			t.Errorf("recording is %v: qemu-survey was sent %d times, want %d", isRecording, got, want)
		}
	}
}
