package stackfiles

import (
	"path"
	"slices"
	"strings"
	"testing"

	"pvelens/allowlist"
	"pvelens/fixtures/testdata/testbed"
	"pvelens/tools/show"
)

// onEachRoute runs a check with all six variants of the search, and then with BusyBox's tools.
func onEachRoute(t *testing.T, check func(t *testing.T, id string, values []string, hasFilter bool)) {
	for id, values := range routes {
		check(t, id, values, true)
		check(t, forBusyBox(id), values, true)
	}
	t.Run("BusyBox", func(t *testing.T) {
		testbed.UseBusyBox(t)
		for id, values := range routes {
			check(t, forBusyBox(id), values, false)
		}
	})
}

func plantOnRoot(t *testing.T, files map[string]string) {
	testbed.Plant(t, testbed.WithContainer(files))
	testbed.SetUp(t, `
		mkdir -p /proc/net
		echo '/dev/a / ext4 rw 0 0' >/proc/mounts
		echo '0: /var/run/docker/metrics.sock' >/proc/net/unix`)
}

func pathsIn(s Search) []string { return show.Each(s.Files, func(f File) string { return f.Path }) }

func TestKnownDirectoriesSteerTheSearch(t *testing.T) {
	testbed.Slow(t)
	if !testbed.EmptyNode(t) {
		return
	}
	const deep, managed = "/home/al/lab/stacks/media/notes", allowlist.DockerVolumes + "/p/_data/projects-2/a"
	found := []string{
		"/compose.yaml", "/home/al/.config/a.b/compose.yaml", deep + "/compose.yaml", "/home/al/lab/stacks/media/site.env",
		"/home/al/lab/stacks/tools/down/compose.yaml", "/tank/real/compose.yaml", managed + "/compose.yaml", "/var/www/vendor/compose.yaml",
	}
	files := map[string]string{"/tank/.link": "-> real", "/var/www/vendor/notes.txt": "planted\n"}
	for _, file := range append(found, deep+"/data/compose.yaml", "/home/al/.config/aXb/compose.yaml", "/tank/other/compose.yaml") {
		files[file] = webFile
	}
	plantOnRoot(t, files)
	directories := []string{"/home/al/.config/a.b", deep, "/tank/.link", "/tank/real", "/tank/gone/a", managed, "/var/www/vendor"}
	onEachRoute(t, func(t *testing.T, id string, values []string, hasFilter bool) {
		s := steer(t, id, values, "/", directories, "/home/al/lab/stacks")
		if !s.IsComplete || !slices.Equal(pathsIn(s), found) {
			t.Errorf("%s finds %q, complete: %t", id, pathsIn(s), s.IsComplete)
		}
		for _, name := range []string{deep + "/compose.yaml", "/tank/.link/compose.yaml", managed + "/compose.yaml"} {
			if file, _ := s.File(name); file.Path != name || !file.HasServices || file.Services.IsKnown != hasFilter {
				t.Errorf("%s: %s is %+v", id, name, file)
			}
		}
		for name, isGone := range map[string]bool{
			deep + "/.env": true, "/tank/.link/.env": true, "/tank/gone/a/compose.yaml": true,
			deep + "/data/compose.yaml": false, "/tank/other/compose.yaml": false, "/var/www/vendor/notes.txt": false,
		} {
			if s.Lacks(name) != isGone {
				t.Errorf("%s takes %s for gone: %t", id, name, !isGone)
			}
		}
	})
}

func TestTheSearchStartsOnlyAtADisk(t *testing.T) {
	testbed.Slow(t)
	if !testbed.EmptyNode(t) {
		return
	}
	const disk, stack = "/media/disk.1", "/media/disk.1/a/b/c/d/e"
	plantOnRoot(t, map[string]string{"/media/link": "-> disk.1"})
	testbed.SetUp(t, `mkdir "$1"; mount -t tmpfs tmpfs "$1"; mkdir -p "$2"; printf %s "$3" >"$2"/compose.yaml`, disk, stack, webFile)
	onEachRoute(t, func(t *testing.T, id string, values []string, _ bool) {
		for table, isDisk := range map[string]bool{
			"b " + disk + " xfs rw":                              true,
			"b " + disk + " fuse.sshfs rw":                       false,
			"b " + disk + " nfs4 rw":                             false,
			"b " + disk + " autofs rw\nb " + disk + " ext4 rw":   false,
			"b /media/diskX1 ext4 rw\nb /a" + disk + " ext4 rw":  false,
			`b\040` + disk + `\040ext4\040 ` + disk + " fuse rw": false,
		} {
			testbed.SetUp(t, `printf 'a / ext4 rw\n%s\n' "$1" >/proc/mounts`, table)
			root := steer(t, id, values, "/", []string{stack, "/media/link/a/b/c/d/e"})
			if root.Files != nil || root.StopBefore(stack) != disk || (root.DiskOf(stack) == disk) != isDisk {
				t.Errorf("%s with %q: the root has %+v", id, table, root)
			}
			s := root.With(disk, steer(t, id, values, disk, []string{stack}))
			if _, isFound := s.File(stack + "/compose.yaml"); isFound != isDisk || s.Lacks(stack+"/.env") != isDisk {
				t.Errorf("%s with %q: got %+v", id, table, s)
			}
		}
	})
}

func TestALargeFileCostsOnlyItsOwnStack(t *testing.T) {
	testbed.Slow(t)
	if !testbed.EmptyNode(t) {
		return
	}
	plantOnRoot(t, map[string]string{"/opt/a/compose.yaml": webFile, "/opt/b/compose.yaml": webFile, "/opt/c/compose.yaml": webFile})
	testbed.SetUp(t, `truncate -s 300M /opt/b/dump.yaml`)
	for id, values := range routes {
		s := send(t, id, values...)
		for _, file := range s.Files {
			isSpared := file.Path == "/opt/b/compose.yaml" && !strings.HasPrefix(id, "host") // where grep reads whole directories
			if want := path.Dir(file.Path) != "/opt/b" || isSpared; file.Services.IsKnown != want || file.IsScanned != want {
				t.Errorf("%s: %+v", id, file)
			}
		}
		if len(s.Files) != 4 || s.LacksFilter {
			t.Errorf("%s: %+v", id, s)
		}
	}
}

// The swap comes after find has listed the names, from the program that it starts before each grep.
func TestAHostReadsNoSymlinkThatIsSwappedIn(t *testing.T) {
	testbed.Slow(t)
	if !testbed.EmptyNode(t) {
		return
	}
	plantOnRoot(t, map[string]string{"/var/secret/compose.yaml": "services:\n  foreign:\n    image: planted\n"})
	for name, swap := range map[string]string{
		"the file":      "ln -sf /var/secret/compose.yaml /opt/a/compose.yaml",
		"its directory": "[ -L /opt/a ] || { mv /opt/a /run/a; ln -s /var/secret /opt/a; }",
	} {
		testbed.SetUp(t, `
			rm -rf /opt/a /run/a; mkdir -p /opt/a; printf %s "$1" >/opt/a/compose.yaml
			printf '#!/bin/sh\ncase "$*" in */proc/mounts) ;; *) %s; touch /run/swapped;; esac\nexec /usr/bin/prlimit "$@"' "$2" >/usr/local/bin/prlimit
			chmod +x /usr/local/bin/prlimit`, webFile, swap)
		if s := send(t, "host-compose-files", "9"); len(s.Files) == 0 { // send looks for the secret
			t.Errorf("with a symlink for %s: %+v", name, s)
		}
		testbed.SetUp(t, `rm /run/swapped`)
	}
}

func TestOnlyTheTimesOfSecretsAndLabelsAreRead(t *testing.T) {
	testbed.Slow(t)
	if !testbed.EmptyNode(t) {
		return
	}
	const text = "services:\n  web:\n    image: nginx\n    env_file: [.secrets]\n    label_file: ./web.labels\n"
	plantOnRoot(t, map[string]string{"/opt/a/compose.yaml": text, "/opt/a/.secrets": "KNOCK_PORT=4711\n", "/opt/a/web.labels": "a=planted\n"})
	for id, values := range routes {
		s := steer(t, id, values, "/", []string{"/opt/a"})
		compose, _ := s.File("/opt/a/compose.yaml")
		secrets, _ := s.File("/opt/a/.secrets")
		want := []Reference{{Kind: EnvFile, Path: ".secrets"}, {Kind: LabelFile, Path: "./web.labels"}}
		if !slices.Equal(compose.References, want) || len(s.Files) != 3 || !secrets.IsDated() || secrets.Ports.Values != nil || !s.Lacks("/opt/a/db.secrets") {
			t.Errorf("%s: %+v", id, s)
		}
	}
}
