package monitor

import (
	"strings"
	"testing"
	"time"

	"pvelens/fixtures"
	"pvelens/tools/history"
	"pvelens/tools/internal/tests/harness"
	"pvelens/tools/show"
)

func TestAFaultWithTwoFindingsIsResolvedOnce(t *testing.T) {
	t.Run("systemd is asked again", func(t *testing.T) { failAndRepairBroker(t, "mosquitto.service loaded active running\n") })
	t.Run("only the process is seen", func(t *testing.T) { failAndRepairBroker(t, "") })
}

// failAndRepairBroker takes the units that have just started after the repair.
func failAndRepairBroker(t *testing.T, started string) {
	broker, failed := "mosquitto.service mosquitto boot *:1883\n", ""
	withMonitorOf(t, func(m *monitored) fixtures.Scenario {
		entries := m.entries(m.t)
		entries[harness.EvidenceDir+"guest-103-services.txt"] += broker
		entries[harness.EvidenceDir+"guest-103-failed-units.txt"] = failed
		return m.variant("probes-healthy", entries)
	}, func(m *monitored) {
		running := broker
		broker, failed = "", "mosquitto.service loaded failed failed\n"
		m.expectAfter(10*time.Minute, "^[^\n]*mosquitto[^\n]* failed[^\n]*$")
		broker, failed = running, started
		m.expectAfter(75*time.Minute, "^Resolved: [^\n]*mosquitto[^\n]* failed[^\n]*$")
		got := strings.Join(show.Each(m.pieces, func(p history.Piece) string { return p.What + " " + p.Code }), ", ")
		if got != "new GUEST_SERVICE_FAILED, new SERVICE_GONE, resolved GUEST_SERVICE_FAILED, resolved SERVICE_GONE" {
			m.t.Errorf("a program gets %s", got)
		}
	})
}
