package pbsgroups

import (
	"testing"
	"time"
)

const oneBackup = `2026-11-29T02:00:00Z
starting new backup on datastore 'main'
"ct/101/2026-11-29T02:00:00Z"
TASK OK
`

const itsVerification = "2026-11-29T06:00:00+01:00\nverify main:ct/101/2026-11-29T02:00:00Z"

func TestVerificationCountsOnlyOnceItHasEnded(t *testing.T) {
	for rest, want := range map[string]struct{ verified, damaged bool }{
		"":                       {},
		"\nTASK ERROR":           {},
		"\nTASK OK":              {verified: true},
		"\nfailed":               {true, true},
		" - manifest load error": {true, true},
		"\nfailed\nverify main:ct/101/2026-11-28T02:00:00Z\nTASK ERROR: verification failed": {true, true},
	} {
		logs, _, err := Parse([]byte(oneBackup + itsVerification + rest))
		if err != nil {
			t.Fatal(err)
		}
		if g := HistoryOf(logs, nil, nil, time.Time{}).Groups[0]; g.Verified.IsZero() == want.verified || g.Damaged != want.damaged {
			t.Errorf("%q: verified at %v, damaged %t", rest, g.Verified, g.Damaged)
		}
	}
}

func FuzzParse(f *testing.F) {
	f.Add(oneBackup + itsVerification)
	f.Fuzz(func(t *testing.T, text string) {
		logs, _, _ := Parse([]byte(text))
		for _, g := range HistoryOf(logs, nil, nil, time.Time{}).Groups {
			if rhythm, regular := g.Rhythm(time.UTC); regular && rhythm.Interval < day {
				t.Errorf("%s has an interval of %s", g.Path(), rhythm.Interval)
			}
		}
	})
}
