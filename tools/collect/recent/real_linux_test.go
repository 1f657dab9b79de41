package recent

import (
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"pvelens/allowlist"
	"pvelens/fixtures/testdata/testbed"
	"pvelens/tools/parse"
)

// plant makes a container's root directory. A content that starts with "->" is a link's target.
func plant(t *testing.T, files map[string]string) string {
	t.Helper()
	root := t.TempDir()
	for name, content := range files {
		file := filepath.Join(root, name)
		err := os.MkdirAll(filepath.Dir(file), 0o755)
		if target, isLink := strings.CutPrefix(content, "->"); err == nil && isLink {
			err = os.Symlink(target, file)
		} else if err == nil {
			err = os.WriteFile(file, []byte(content), 0o640)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	return root
}

// runOn runs a command for containers with root in the place of /proc/PID/root.
func runOn(t *testing.T, id, root string) []byte {
	t.Helper()
	var argv []string
	for _, word := range allowlist.ByID(id).Words("1", "100") {
		if !strings.HasPrefix(word, "/sys/") {
			argv = append(argv, strings.NewReplacer("/proc/1/root", ".", "/proc/[0-9]+/root", `\.`).Replace(word))
		}
	}
	cmd := testbed.Command(t, id, argv)
	cmd.Dir = root
	out, err := cmd.Output()
	if err != nil {
		t.Fatalf("%s: %v", id, err)
	}
	return out
}

func TestRealFindListsOnlyConfiguration(t *testing.T) {
	outside := plant(t, map[string]string{"stack/compose.yaml": "", "outside.conf": ""})
	wanted := []string{
		"/etc/nginx/sites-available/my site", "/etc/passwd", "/home/ann/docker/wiki/config/app.ini",
		"/lib/apk/db/installed", "/opt/stack/.env", "/opt/stack/compose.yaml", "/root/docker-compose.yml",
	}
	files := map[string]string{"etc/linked": "->" + outside, "srv": "->" + outside, "etc/localtime": "->/usr/share/zoneinfo/Asia/Tokyo"}
	for _, name := range append([]string{
		"etc/pve/priv/token.cfg", "etc/ssl/certs/a.pem", "etc/x\n1 +0000 1 f 644 0 root forged",
		"home/ann/.ssh/a.conf", "home/ann/letter.odt", "opt/stack/node_modules/a/b.yml",
		"opt/a/b/c/d/e/compose.yaml", "usr/share/a.conf", "var/lib/a.conf",
	}, wanted...) {
		files[name] = "PLANTED"
	}
	out := runOn(t, "lxc-changed-files", plant(t, files))
	l, err := parseListing(out, true)
	if err != nil {
		t.Fatal(err)
	}
	var got []string
	for _, e := range l.entries {
		if e.mode.IsRegular() {
			got = append(got, e.path)
		}
	}
	if slices.Sort(got); !slices.Equal(got, wanted) || l.zone.String() != "Asia/Tokyo" {
		t.Errorf("got %q in zone %s", got, l.zone)
	}
	for _, word := range []string{"PLANTED", "pve", "outside", "forged"} {
		if strings.Contains(string(out), word) {
			t.Errorf("%s was sent:\n%s", word, out)
		}
	}
}

func TestRealGrepReadsOnlyThePackageLog(t *testing.T) {
	const upgrade = "2026-11-29 03:58:01 upgrade nginx:amd64 1.26.3-2 1:1.26.3-3+deb13u1\n"
	const other = "2026-11-29 03:58:01 install other:all <none> 1\n"
	outside := plant(t, map[string]string{"dpkg.log": other})
	root := plant(t, map[string]string{
		"var/log/dpkg.log":   upgrade + "2026-11-29 03:58:02 status installed nginx:amd64 1\n2026-11-29 03:58:01 install a PLANTED b c\n",
		"var/log/dpkg.log.1": "->" + outside + "/dpkg.log", "log": "->" + outside,
		"var/lib/dpkg.log": other, "srv/var/log/dpkg.log": other, "var/log/blog/dpkg.log": other, "var/r/dpkg.log": other,
	})
	if out := runOn(t, "lxc-package-log", root); string(out) != upgrade {
		t.Errorf("got %q", out)
	}
}

func TestRealFindListsSymlinksToMountPoints(t *testing.T) {
	want := parse.Symlinks{"/nas": "/mnt/pve/a b", "/home/ann/mnt/nas": "../../../nas"}
	files := map[string]string{"home/ann/.hidden": "->a", "mnt/forged": "->a\nlink /b\tc", "usr/bin/vi": "->vim"}
	for name, text := range want {
		files[name] = "->" + text
	}
	if got, _, _ := parse.ReadSymlinks(runOn(t, "lxc-changed-files", plant(t, files))); !maps.Equal(got, want) {
		t.Errorf("got %q", got)
	}
}
