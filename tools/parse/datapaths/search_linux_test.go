package datapaths

import (
	"bytes"
	"io/fs"
	"maps"
	"os/exec"
	"slices"
	"strings"
	"testing"
	"time"

	"pvelens/allowlist"
	"pvelens/fixtures/testdata/testbed"
)

const volumes, rootless = "/var/lib/docker/volumes", "/home/al/.local/share/docker/volumes"

// search runs the real programs. Nothing that they print may have been planted.
func search(t *testing.T, id, mount string, paths ...string) Search {
	t.Helper()
	directories := allowlist.SteerTo(paths)
	values := []string{mount, directories}
	if id == "lxc-data-paths" {
		values = append([]string{"101"}, values...)
	}
	form := allowlist.ByID(id)
	command, err := allowlist.Check(form.Role, form.Words(values...)...)
	if err != nil {
		t.Fatal(err)
	}
	argv := testbed.Direct.Argv(command)
	var stderr bytes.Buffer
	cmd := exec.CommandContext(t.Context(), argv[0], argv[1:]...)
	cmd.Stderr = &stderr
	out, _ := cmd.Output() // a failure finds nothing
	if strings.Contains(string(out), "planted") {
		t.Errorf("it prints too much:\n%s", out)
	}
	return Request{MountPoint: mount, Paths: allowlist.DirectoriesIn(directories)}.Parse(out, stderr.Bytes())
}

func TestSearchOfAMachine(t *testing.T) {
	testbed.Slow(t)
	if !testbed.EmptyNode(t) {
		return
	}
	const deep = "/mnt/.hidden/a/b/c/d/e/f/app"
	testbed.Plant(t, testbed.WithContainer(map[string]string{
		deep + "/token":                          "secret",
		deep + "/data.d/planted":                 "",
		deep + "/link":                           "-> /mnt/disk/a",
		deep + "/compose.yaml":                   "",
		deep + "/.env":                           "",
		deep + "/planted.txt":                    "",
		deep + "/config/nginx/sites/app.conf":    "",
		deep + "/media/planted.yml":              "",
		deep + "/planted film/a":                 "",
		"/opt/my notes/data/planted":             "",
		"/opt/my notes/link":                     "-> /mnt/disk/a",
		"/opt/planted/file":                      "",
		"/opt/a\npath 755 0 0 1 1 1 1 r/planted": "",
		"/proc/mounts":                           "a / ext4 rw 0 0\nb /mnt/disk xfs rw 0 0\nc /mnt/nas nfs4 rw 0 0\n",
		"/home/al/.ssh/planted":                  "",
		volumes + "/v/_data/planted/file":        "",
		volumes + "/v/opts.json":                 "",
		volumes + "/plain/_data/planted":         "",
		rootless + "/v/_data/planted/file":       "",
		"/etc/systemd/system/app.service":        "",
		"/etc/systemd/system/a.wants/db.service": "-> /usr/lib/systemd/system/db.service",
	}))
	testbed.SetUp(t, `chmod 2750 "$1/data.d"
		for m in /mnt/disk /mnt/nas; do mkdir -p $m; mount -t tmpfs tmpfs $m; mkdir $m/a "$m/planted film"; done`, deep)
	presences := map[string]Presence{
		deep + "/token": Present, deep + "/data.d": Present, deep + "/gone.conf": Missing, deep + "/gone/a": Missing,
		deep + "/link": Unsearched, "/mnt/disk/a": Unsearched, "/mnt/disk": Present, deep + "/no film": Unsearched,
		"/opt/my notes/data": Present, "/opt/my notes/gone": Unsearched, "/opt/my notes/link": Unsearched,
		volumes + "/v/opts.json": Present, volumes + "/plain/opts.json": Missing, rootless + "/v/_data": Present,
	}
	check := func(t *testing.T) {
		for _, id := range []string{"lxc-data-paths", "host-data-paths"} {
			s := search(t, id, "/", append(slices.Collect(maps.Keys(presences)), "/opt")...)
			for name, want := range presences {
				_, got := s.Resolve(name)
				if got != want {
					t.Errorf("%s: %s: got %d, want %d", id, name, got, want)
				}
			}
			if s.Links.Resolve(deep+"/link") != "/mnt/disk/a" || s.Links.Resolve("/opt/my notes/link") != "/mnt/disk/a" || s.Mounts["/mnt/disk"] != "xfs" {
				t.Errorf("%s: got the symlinks %v and mounts %v", id, s.Links, s.Mounts)
			}
			status, _ := s.StatusOf(deep + "/data.d")
			if status.Mode != fs.ModeDir|0o750 || status.Octal != "2750" || status.UID != 0 || time.Since(status.ModifiedAt).Abs() > time.Hour {
				t.Errorf("%s: got %+v", id, status)
			}
			settings := slices.Sorted(maps.Keys(s.SettingsIn(deep)))
			if !slices.Equal(settings, []string{deep + "/.env", deep + "/compose.yaml", deep + "/config/nginx/sites/app.conf"}) {
				t.Errorf("%s: got the settings %q", id, settings)
			}
			yesterday := time.Now().Add(-24 * time.Hour)
			if !s.IsUnitNewer("app.service", yesterday) || !s.IsUnitNewer("db.service", yesterday) {
				t.Errorf("%s: a service is missing", id)
			}
			s = s.With(search(t, id, "/mnt/disk", "/mnt/disk/a", "/mnt/disk/gone"))
			if _, presence := s.Resolve(deep + "/link"); presence != Present || !s.Lacks("/mnt/disk/gone") {
				t.Errorf("%s has not searched a further disk", id)
			}
			if search(t, id, "/mnt/nas", "/mnt/nas/a").Has("/mnt/nas") {
				t.Errorf("%s has started at a share", id)
			}
		}
	}
	t.Run("GNU", check)
	t.Run("BusyBox", func(t *testing.T) {
		testbed.UseBusyBox(t)
		check(t)
	})
}
