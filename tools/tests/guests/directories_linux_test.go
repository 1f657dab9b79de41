package guests

import (
	"context"
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"

	"pvelens/allowlist"
	"pvelens/fixtures"
	"pvelens/fixtures/testdata/testbed"
	"pvelens/tools/model/facts"
	"pvelens/tools/recording"
	"pvelens/tools/tests/collecttest"
	"pvelens/tools/tests/harness"
)

// machineWithDisks is like [testbed.EmptyMachine], but on two real disks. Every name that must stay
// on it has the word PLANTED.
const machineWithDisks = `
	for disk in root data; do
		truncate -s 128M /run/$disk.img
		mkfs.ext4 -q /run/$disk.img
	done
	mount --mkdir -o loop /run/root.img /run/root
	mount --mkdir -o loop /run/data.img /run/root/mnt/data
	cd /run/root
	mkdir -p usr etc proc dev run old mnt/nas busybox /run/upper /run/work
	mount --mkdir -t tmpfs tmpfs ".$1"
	mount -t overlay overlay -o lowerdir=/usr,upperdir=/run/upper,workdir=/run/work usr
	mount --bind /run run
	mount -t proc proc proc
	mount -t tmpfs tmpfs mnt/nas
	ln -s usr/bin usr/sbin usr/lib usr/lib64 .
	cp -a /etc/ld.so.cache /etc/pvelens-gate.* etc/
	printf 'root:x:0:0::/:\nalice:x:1000:1000::/home/alice:\n' >etc/passwd
	echo root:x:0: >etc/group
	ln -s /proc/self/mounts etc/mtab
	mknod dev/null c 1 3
	touch usr/bin/pvesh
	printf '#!/bin/sh\nshift 4; exec "$@"\n' >usr/bin/lxc-attach
	printf '#!/bin/sh\n[ $3 != 102 ] || PATH=/busybox; shift 6; exec "$@"\n' >usr/sbin/qm
	chmod +x usr/bin/lxc-attach usr/sbin/qm
	busybox --install -s busybox

	fill() { mkdir -p "$(dirname "$2")"; head -c "$1"K /dev/zero >"$2"; }
	fill 3000 var/lib/app/db/PLANTED-deep/a/b/c/PLANTED-file
	fill 500 var/lib/app/db/PLANTED-file
	fill 200 var/lib/app/PLANTED-file
	fill 100 PLANTED-swap
	fill 900 home/alice/PLANTED-folder/PLANTED-file
	fill 50 "home/alice/PLANTED-$(printf '\351')/x"
	fill 50 "srv/$(printf 'PLANTED\nd\t1')/x"
	fill 400 root/PLANTED-folder/x
	fill 40 srv/.cache/PLANTED-hidden/x
	fill 40 srv/subvol-101-disk-0/PLANTED-guest/x
	fill 700 mnt/data/homes/bob/PLANTED-folder/x
	fill 2000 "mnt/data/my films/PLANTED-film"
	mkdir mnt/data/seeds
	ln "mnt/data/my films/PLANTED-film" mnt/data/seeds/
	fill 900 mnt/nas/PLANTED-share/x
	ln -s /mnt/nas srv/PLANTED-link
	install -d -o 1000 -g 1000 -m 2750 home/alice
	pivot_root . old
	umount --lazy /old`

// measuringHere runs the search of every machine in the demo on the test's own disks.
func measuringHere(t *testing.T, route testbed.Route, subject string, change func(*fixtures.Answer)) facts.Machine {
	t.Helper()
	env := collecttest.Replay(t, fixtures.Homelab(), fixtures.Options{Spoil: func(ctx context.Context, _ string, c allowlist.Command, a fixtures.Answer) fixtures.Answer {
		isSearch := strings.HasSuffix(c.ID(), "-directories")
		if !isSearch && c.ID() != "node-df" && c.ID() != "mounts" {
			return a
		}
		a, _ = secretless{t, local{ctx: ctx, env: []string{allowlist.GuestPath, "LC_ALL=C.UTF-8"}, route: route}}.Answer(c)
		if isSearch {
			change(&a)
		}
		if c.Form().Effect.Has(allowlist.Agent) {
			return recording.GuestExec(a)
		}
		return a
	}})
	return harness.MustCall[*facts.Result](t, env, "inspect_machine", `{"topic":"directories","detail":"detailed","subject":"`+subject+`"}`).Machines[0]
}

func hasLoopDevices() error {
	_, err := os.Stat("/dev/loop-control")
	return err
}

func TestDirectoriesMatchDu(t *testing.T) {
	testbed.Slow(t)
	testbed.Needs(t, testbed.GNU, testbed.Programs("mkfs.ext4", "busybox", "/usr/bin/setpriv"), hasLoopDevices)
	if !testbed.Isolated(t) {
		return
	}
	routes := testbed.Routes(t, allowlist.MaxTimeFactor)
	testbed.SetUp(t, machineWithDisks, os.TempDir())
	t.Chdir("/")
	unchanged := func(*fixtures.Answer) {}
	for _, route := range routes {
		for _, subject := range []string{"pve1", "103", "110"} {
			m := measuringHere(t, route, subject, unchanged)
			compareWithDu(t, m.Directories)
			if m.Unread != "" || !slices.Contains(m.NotMeasured, "/mnt/nas (tmpfs)") || slices.Contains(m.NotMeasured, "/proc (proc)") {
				t.Errorf("%s, %s: unread %q, skipped %s", subject, route, m.Unread, m.NotMeasured)
			}
		}
	}
	if m := measuringHere(t, testbed.Direct, "102", unchanged); !strings.Contains(m.Unread, "needs GNU find") {
		t.Errorf("with BusyBox: %q", m.Unread)
	}

	t.Run("bind mounts and covered files", func(t *testing.T) {
		testbed.SetUp(t, `
			mount --mkdir --bind /var/lib/app /export/nfs/app
			mount --mkdir --bind /mnt/data /export/data
			mkdir /mnt/data/away
			fallocate -l 60M /mnt/data/away/PLANTED-backup
			mount -t tmpfs tmpfs /mnt/data/away
			mount -t tmpfs tmpfs /export/data/away`)
		found := map[string]facts.Directory{}
		for _, d := range measuringHere(t, testbed.Direct, "pve1", unchanged).Directories {
			found[d.Path] = d
		}
		if found["/export/nfs/app"].SameAs != "/var/lib/app" || found["/export/data"].SameAs != "/mnt/data" {
			t.Errorf("%+v, %+v", found["/export/nfs/app"], found["/export/data"])
		}
		if root, used := found["/"], usedByDF(t, "/"); root.DFUsedBytes != nil || root.SizeBytes > used || root.SizeBytes < used-100<<10 {
			t.Errorf("df counts %d: %+v", used, root)
		}
		if data, used := found["/mnt/data"], usedByDF(t, "/mnt/data"); data.DFUsedBytes == nil || *data.DFUsedBytes != used {
			t.Errorf("df counts %d: %+v", used, data)
		}
	})

	t.Run("a directory that root may not read", func(t *testing.T) { // as in an unprivileged container
		testbed.SetUp(t, `
			install -d -o 7 -m 700 /home/alice/PLANTED-closed
			install -d -o 7 -m 744 /root/PLANTED-listed
			touch /root/PLANTED-listed/PLANTED-file
			chmod 755 /home/alice
			printf '#!/bin/sh\nshift 4; exec setpriv --bounding-set=-all "$@"\n' >/usr/bin/lxc-attach`)
		var partial []string
		for _, d := range measuringHere(t, testbed.Direct, "103", unchanged).Directories {
			if d.Partial {
				partial = append(partial, d.Path)
			}
		}
		if slices.Sort(partial); fmt.Sprint(partial) != "[/ /home /home/alice /root]" {
			t.Errorf("partial: %s", partial)
		}
	})

	t.Run("the time limit", func(t *testing.T) {
		cutOff := func(a *fixtures.Answer) {
			const last = "\t/var/lib/app/db\n"
			a.Stdout, a.Exit = a.Stdout[:strings.Index(string(a.Stdout), last)+len(last)+1], 124
		}
		for _, subject := range []string{"pve1", "103", "110"} {
			m := measuringHere(t, testbed.Direct, subject, cutOff)
			if !strings.Contains(m.Unread, "ended the search in /var/lib/app/db, and left out") || strings.Count(m.Unread, "/var") != 1 || !m.Directories[0].Partial {
				t.Errorf("%s: %+v", subject, m)
			}
		}
	})
}

func usedByDF(t *testing.T, mountPoint string) (bytes int64) {
	t.Helper()
	if _, err := fmt.Sscan(string(nativeOutput(t, "df -B1 --output=used "+mountPoint)), new(string), &bytes); err != nil {
		t.Fatal(err)
	}
	return bytes
}

func compareWithDu(t *testing.T, directories []facts.Directory) {
	t.Helper()
	found := map[string]facts.Directory{}
	for _, d := range directories {
		found[d.Path] = d
	}
	for _, path := range []string{"/", "/var", "/var/lib/app", "/var/lib/app/db", "/home/alice", "/root", "/srv", "/mnt/data", "/mnt/data/homes/bob", "/mnt/data/seeds"} {
		size, _, _ := strings.Cut(string(nativeOutput(t, "du -sxk "+path)), "\t")
		if got := strconv.FormatInt(found[path].SizeBytes>>10, 10); got != size {
			t.Errorf("%s has %s KiB, but du says %s", path, got, size)
		}
	}
	films, home := found["/mnt/data/my films"], found["/home/alice"]
	if films.Filesystem != "/mnt/data" || films.SizeBytes>>10 < 2000 || fmt.Sprint(home.Owner, " ", home.Group, " ", home.Mode) != "alice 1000 2750" {
		t.Errorf("%+v, %+v", films, home)
	}
}
