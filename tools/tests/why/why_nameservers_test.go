package why

import (
	"testing"
	"time"

	"pvelens/fixtures/testdata/testbed"
	"pvelens/tools/judge"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/tests/harness"
	"pvelens/tools/topics/why"
)

func TestASilentDNSServerExplainsTheNamesThatWereLostWithIt(t *testing.T) {
	const unexplained = `resolves on this computer[^,;]*\.$`
	for name, c := range testbed.QuickEntries(3, map[string]struct {
		devices, earlier, now, sentence string
		items                           int
	}{
		"a guest":               {harness.GuestDNS, "", harness.SilentGuestDNS, `because CT 104 \(\w+\) answers no DNS queries`, 1},
		"another machine":       {harness.OtherDNS, "", harness.SilentOtherDNS, `because pi \(10.20.0.2\) does not answer`, 1},
		"one of two":            {harness.GuestDNS + harness.OtherDNS, "", harness.SilentOtherDNS, `a possible cause: pi `, 2},
		"it answers":            {harness.GuestDNS, "", "", unexplained, 1},
		"the names outlived it": {harness.OtherDNS, harness.SilentOtherDNS, harness.SilentOtherDNS, unexplained, 2},
		"only the internet":     {harness.OtherDNS, "", "10.20.0.2:53 * unresolved\n", unexplained, 2},
	}) {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			history := t.TempDir()
			at := func(ago time.Duration, replies string) *session.Env {
				return harness.WithHistoryAt(t, harness.WithNameServers(t, c.devices, replies), history, ago)
			}
			harness.MustCall[*judge.Status](t, at(3*time.Hour, harness.NamesResolve), "status", "{}")
			harness.MustCall[*judge.Status](t, at(10*time.Minute, c.earlier+harness.NamesResolve), "status", "{}")
			a := harness.MustCall[*why.DiagnosisReport](t, at(0, c.now+harness.NamesFail), "why", harness.SubjectArgs("buy.example.org")).Conclusion
			if !harness.MatchAll([]string{a.Sentence}, c.sentence) {
				t.Errorf("why says %s", a.Sentence)
			}
			if needs := harness.MustCall[*judge.Status](t, at(0, c.now+harness.NamesFail), "status", "{}").Needs; len(needs) != c.items {
				t.Errorf("status says %q", show.Each(needs, func(n judge.Need) string { return n.What }))
			}
		})
	}
}
