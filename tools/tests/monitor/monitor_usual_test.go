package monitor

import (
	"fmt"
	"testing"
	"time"

	"pvelens/fixtures/testdata/testbed"
	"pvelens/tools/model/uptime"
)

// holds checks the answer to a question that the owner asks while the monitor runs.
func (m *monitored) holds(question, condition string) {
	m.t.Helper()
	(&siteWatch{t: m.t}).holds(m.ownerEnv(), question, condition)
}

func TestAPassingStatusDoesNotReplaceTheUsualOne(t *testing.T) {
	const nas = "* nas.example.org "
	for usual, passing := range map[string]string{"401": "302", "404": "401"} {
		withUsual(t, "", nas+usual, func(m *monitored) {
			for _, status := range []string{"200", usual, passing, "200", usual} {
				m.edit = scripted(nas + status)
				m.expectAfter(2 * time.Minute)
			}
			m.edit = scripted(nas + "200")
			m.expectAfter(time.Minute)
			m.edit = scripted(nas + "502")
			m.expectAfter(time.Minute, "^nas.example.org .*502")
			m.edit = nil
			m.expectAfter(2*time.Minute, "^nas.example.org is (back|reachable again)")

			m.edit = scripted(nas + "200")
			m.expectAfter(35 * time.Minute)
			m.edit = nil
			m.expectAfter(2*time.Minute, "^nas.example.org .*"+usual)
		})
	}
}

func TestAThrottledSiteIsUnwatchedWhateverItsUsualStatus(t *testing.T) {
	testbed.NotQuick(t)
	const notes = "* notes.example.org "
	for usual, throttled := range map[string]string{"401": "429 retry=10m", "403": "429", "404": "429 retry=2m"} {
		withUsual(t, "", notes+usual, func(m *monitored) {
			m.edit = scripted(notes + "429 retry=30s")
			m.expectAfter(30 * time.Second)
			m.edit = nil
			m.expectAfter(3 * time.Minute)

			m.edit = scripted(notes + throttled)
			m.expectAfter(8*time.Minute, "^notes.example.org can no longer be checked: it has asked for fewer requests")
			m.holds(`status {}`, fmt.Sprintf(`any(.needs[]; .code == %q)`, uptime.UnwatchedCode))
			m.edit = nil
			m.expectAfter(4*time.Minute, "^notes.example.org is checked again")
		})
	}
}
