package guestupdates

import (
	"testing"
	"time"

	"pvelens/tools/model"
	"pvelens/tools/parse"
)

func TestAFailingMirrorMakesTheListsStale(t *testing.T) {
	now := time.Date(2027, 1, 9, 0, 0, 0, 0, time.UTC)
	old := now.AddDate(0, -3, 0)
	packages := []parse.AptPackage{{Name: "curl", Versions: []parse.AptVersion{{Installed: true, Suites: []string{"stable", "stable-security"}}}}}
	for name, c := range map[string]struct {
		suite string
		date  time.Time
		want  string
	}{
		"refreshed":           {"stable-updates", now, model.ListValid},
		"the mirror fails":    {"stable-updates", old, model.ListStale},
		"of a former release": {"oldstable-updates", old, model.ListValid},
	} {
		state := parse.AptState{Published: map[string]time.Time{"stable": old, "stable-security": now, c.suite: c.date}}
		var row model.NodeUpdates
		setUpdates(&row, state, packages, now, func(age time.Duration) bool { return age > 7*24*time.Hour })
		if row.List != c.want || (row.Updates == nil) != (c.want == model.ListStale) {
			t.Errorf("%s: %+v", name, row)
		}
	}
}
