package normal

import (
	"testing"
	"time"
)

func TestAShareIsExpectedUntilItsLossIsSettled(t *testing.T) {
	now := time.Unix(1795000000, 0)
	record := Record{Mounts: []equipment{
		{ID: "/seen", sighting: firstSighting(now)},
		{ID: "/missed", sighting: sighting{MissingSince: now, LostAs: "/missed"}},
		{ID: "/accepted", sighting: sighting{MissingSince: now, LostAs: "/accepted", AcceptedAt: now}},
		equipment{ID: "/mounted-once", sighting: firstSighting(now)}.unplugged(),
	}}
	got := record.ExpectedMounts()
	if len(got) != 2 || got[0].Target != "/seen" || got[1].Target != "/missed" {
		t.Errorf("got %v", got)
	}
}
