package stackstate

import (
	"testing"
	"time"
)

func TestARestoreExplainsOnlyItsOwnChanges(t *testing.T) {
	restored := created.Add(time.Hour)
	for name, c := range map[string]struct {
		changed, started time.Duration // after the system's files
		want             string
	}{
		"a slow restore":              {3 * time.Hour, 4 * time.Hour, ""},
		"a copy soon after the boot":  {time.Minute, time.Second, "file_touched " + shopFile},
		"a copy long before a reboot": {10 * time.Hour, 20 * time.Hour, "file_touched " + shopFile},
		"a chown while it runs":       {time.Minute, -time.Hour, ""},
		"a copy after that chown":     {time.Hour, -time.Hour, "file_touched " + shopFile},
	} {
		m := newShop()
		m.files.SystemChangedAt, m.file(shopFile).ChangedAt = restored, restored.Add(c.changed)
		for _, container := range m.containers {
			container.Started = new(restored.Add(c.started))
		}
		if got := timeVerdict(m.shop()); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}
