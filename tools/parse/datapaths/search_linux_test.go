package datapaths

import (
	"strings"
	"testing"
	"time"

	"pvelens/fixtures/testdata/testbed"
)

func TestSearchOfAGuest(t *testing.T) {
	testbed.Slow(t)
	if !testbed.EmptyNode(t) {
		return
	}
	const volumes, rootless = "/var/lib/docker/volumes", "/home/al/.local/share/docker/volumes"
	testbed.Plant(t, testbed.WithContainer(map[string]string{
		"/opt/my notes/data/planted":             "planted",
		"/opt/my notes/link":                     "-> /mnt/disk/a",
		"/opt/a/b/c/d/e/planted/file":            "planted",
		"/opt/a\ndirectory 1 1 1 /planted/file":  "planted",
		"/home/al/.ssh/planted/file":             "planted",
		"/usr/local/planted/file":                "planted",
		volumes + "/v/_data/planted/file":        "planted",
		volumes + "/v/opts.json":                 "planted",
		rootless + "/v/_data/planted/file":       "planted",
		"/etc/systemd/system/app.service":        "planted",
		"/etc/systemd/system/a.wants/db.service": "-> /usr/lib/systemd/system/db.service",
	}))
	testbed.SetUp(t, `mkdir -p /mnt/disk; mount -t tmpfs tmpfs /mnt/disk; mkdir /mnt/disk/a`)
	check := func(t *testing.T) {
		out := testbed.Send(t, "lxc-data-paths", "101", "none", "none", "none")
		if strings.Contains(string(out), "planted") {
			t.Errorf("it prints too much:\n%s", out)
		}
		s := Parse(out)
		for name, want := range map[string]Presence{
			"/opt/my notes/data": Present, "/opt/my notes/gone": Missing, "/opt/my notes/link": Unsearched,
			"/opt/a/b/c/d/e": Present, "/opt/a/b/c/d/e/planted": Unsearched,
			volumes + "/v/_data": Present, rootless + "/v/_data": Present,
		} {
			_, got := s.Resolve(name)
			if got != want {
				t.Errorf("%s: got %d, want %d", name, got, want)
			}
		}
		yesterday := time.Now().Add(-24 * time.Hour)
		if !s.Has(volumes+"/v/opts.json") || !s.IsUnitNewer("app.service", yesterday) || !s.IsUnitNewer("db.service", yesterday) {
			t.Errorf("a file is missing:\n%s", out)
		}
		resolved, presence := Parse(testbed.Send(t, "lxc-data-paths", "101", "none", "mnt", "disk")).Resolve("/opt/my notes/link")
		if resolved != "/mnt/disk/a" || presence != Present {
			t.Errorf("on a further disk: got %s, %d", resolved, presence)
		}
	}
	t.Run("GNU", check)
	t.Run("BusyBox", func(t *testing.T) {
		testbed.UseBusyBox(t)
		check(t)
	})
}
