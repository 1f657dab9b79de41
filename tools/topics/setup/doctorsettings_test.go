package setup

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"pvelens/profiles"
	"pvelens/tools/history"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/topics/watch"
)

func TestRecurringPausesJoinTheStoredOnes(t *testing.T) {
	dir, now := t.TempDir(), time.Time{}
	path, folder := filepath.Join(dir, "profiles.toml"), history.Folder(dir)
	const text = "[profiles.a]\nnodes = ['a']\npauses = ['films -> 23:00-01:00', 'flims -> 23:00-01:00', 'daily 04:00-05:00']"
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	cfg, err := profiles.Load(path)
	if err != nil {
		t.Fatal(err)
	}
	f := &session.Fleet{Backend: &session.Backend{Profile: cfg.Profiles["a"], History: dir, Now: func() time.Time { return now }}}
	expect := func(hour, minute int, want ...string) []history.Pause {
		t.Helper()
		now = time.Date(2026, 1, 7, hour, minute, 0, 0, time.Local).UTC()
		got := watch.PausesInForce(f)
		if !slices.Equal(show.Each(got, func(p history.Pause) string { return p.Label }), want) {
			t.Errorf("at %d:%02d, got %v, want %q", hour, minute, got, want)
		}
		return got
	}
	scanned := func(name string) {
		if err := folder.Add(&history.Look{Version: 2, Facts: map[string]map[string]string{"lab/guest/104": {"name": name, "type": "lxc"}}}); err != nil {
			t.Fatal(err)
		}
	}
	expect(23, 0) // no name is known yet
	scanned("films")
	early := expect(23, 1, "CT 104 (films)")
	var d Doctor
	if d.checkPauses(f); len(d.Settings) != 1 || !strings.Contains(d.Settings[0].Message, "flims") {
		t.Errorf("doctor says %+v", d.Settings)
	}
	scanned("renamed")
	if late := expect(24, 59, "CT 104 (films)"); !slices.Equal(early, late) {
		t.Errorf("%v became %v", early, late)
	}
	expect(25, 0)
	stored := []history.Pause{{URL: "https://wiki", Label: "wiki", Until: now.Add(4 * time.Hour)}}
	if err := folder.ChangePauses(now, func([]history.Pause) []history.Pause { return stored }); err != nil {
		t.Fatal(err)
	}
	expect(28, 0, "wiki", "everything")
	expect(47, 0)
}
