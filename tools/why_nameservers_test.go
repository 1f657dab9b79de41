package tools

import (
	"strings"
	"testing"
	"time"

	"pvelens/fixtures"
	"pvelens/fixtures/scenarios"
	"pvelens/tools/ask"
	"pvelens/tools/judge"
	"pvelens/tools/show"
)

// The replies and the devices of a homelab with local names. The DNS server is a guest or another machine.
const (
	namesResolve = "lookup * 10.20.0.101\n"
	namesFail    = "lookup buy.example.org no_such_name\nlookup nas.example.org no_such_name\n" + namesResolve

	guestDNS, silentGuestDNS = "device dns -> dns://10.20.0.104\n", "10.20.0.104:53 * unreachable\n"
	otherDNS, silentOtherDNS = "device pi -> dns://10.20.0.2\n", "10.20.0.2:53 * unreachable\n"
)

func withNameServers(t *testing.T, devices, replies string) fixtures.Scenario {
	return scenarios.Variant(t, "probes-healthy", map[string]string{
		"probes": devices + replies + "* * 200\n", "baseline": "",
		dockerEvidence + "guest-104-services.txt": "address 10.20.0.104\nnginx.service nginx boot *:80\n" +
			show.If(strings.Contains(devices, guestDNS), "dnsmasq.service dnsmasq boot *:53 *:53/udp\n"),
	})
}

func TestASilentDNSServerExplainsTheNamesThatWereLostWithIt(t *testing.T) {
	const unexplained = `resolves on this computer[^,;]*\.$`
	for name, c := range map[string]struct {
		devices, earlier, now, sentence string
		items                           int
	}{
		"a guest":               {guestDNS, "", silentGuestDNS, `because CT 104 \(\w+\) answers no DNS queries`, 1},
		"another machine":       {otherDNS, "", silentOtherDNS, `because pi \(10.20.0.2\) does not answer`, 1},
		"one of two":            {guestDNS + otherDNS, "", silentOtherDNS, `a possible cause: pi `, 2},
		"it answers":            {guestDNS, "", "", unexplained, 1},
		"the names outlived it": {otherDNS, silentOtherDNS, silentOtherDNS, unexplained, 2},
		"only the internet":     {otherDNS, "", "10.20.0.2:53 * unresolved\n", unexplained, 2},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			history := t.TempDir()
			at := func(ago time.Duration, replies string) *ask.Env {
				return withHistoryAt(t, withNameServers(t, c.devices, replies), history, ago)
			}
			answer[*judge.Status](t, at(3*time.Hour, namesResolve), "status", "{}")
			answer[*judge.Status](t, at(10*time.Minute, c.earlier+namesResolve), "status", "{}")
			a := answer[*DiagnosisReport](t, at(0, c.now+namesFail), "why", whyOf("buy.example.org")).Conclusion
			if !matchAll([]string{a.Sentence}, c.sentence) {
				t.Errorf("why says %s", a.Sentence)
			}
			if needs := answer[*judge.Status](t, at(0, c.now+namesFail), "status", "{}").Needs; len(needs) != c.items {
				t.Errorf("status says %q", show.Each(needs, func(n judge.Need) string { return n.What }))
			}
		})
	}
}

func TestTheMonitorSendsASilentDNSServerAndItsNamesAsOneItem(t *testing.T) {
	replies := namesResolve
	withMonitorOf(t, func(m *monitored) fixtures.Scenario { return withNameServers(m.t, guestDNS, replies) }, func(m *monitored) {
		replies = silentGuestDNS + namesFail
		m.expectAfter(65*time.Second, `^dns:53, buy.example.org and nas.example.org are down, because CT 104 \(\w+\) answers no DNS queries[^\n]*\nNext:[^\n]*$`)
		m.expectAfter(12 * time.Minute)
		replies = namesResolve
		m.expectAfter(2*time.Minute, "are back")
	})
}
