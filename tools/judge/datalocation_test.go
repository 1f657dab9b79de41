package judge_test

import (
	"fmt"
	"path"
	"slices"
	"strings"
	"testing"
	"time"

	"pvelens/tools/judge"
	"pvelens/tools/model"
	"pvelens/tools/parse"
	"pvelens/tools/parse/blockdevices"
	"pvelens/tools/parse/datapaths"
	"pvelens/tools/parse/procfs"
)

func entry(kind string, born int64, name string) string {
	return fmt.Sprintf("path 755 0 0 7 %d 1 1 root %s %s\n", born, kind, name)
}

func searched(out string, asked ...string) datapaths.Search {
	return datapaths.Request{MountPoint: "/", Paths: asked}.Parse([]byte(out), nil)
}

// directories is the output of a search that finds some old directories and those above them.
func directories(names ...string) string {
	out := entry("directory", 1, "/")
	for _, name := range names {
		for name = path.Clean(name); path.IsAbs(name) && name != "/"; name = path.Dir(name) {
			out += entry("directory", 1, name)
		}
	}
	return out
}

func oldDirectories(names ...string) datapaths.Search {
	return searched(directories(names...))
}

func link(name, target string) string {
	return entry("symbolic link", 1, name) + fmt.Sprintf("lrwxrwxrwx 1 0 0 9 Jan  9 13:31 %q -> %q\n", name, target)
}

// table turns lines of DEVICE ROOT TARGET TYPE into what is read of a process.
func table(pid procfs.PID, lines ...string) (out string) {
	for _, line := range lines {
		f := strings.Fields(line)
		out += fmt.Sprintf("/proc/%d/mountinfo:30 1 %s %s %s\n/proc/%[1]d/mountinfo: - %[5]s \n", pid, f[0], f[1], f[2], f[3])
	}
	return out
}

func containerWith(id, state string, created time.Time, mounts ...parse.ContainerMount) model.Container {
	told := &parse.ContainerDetail{}
	told.State = state
	told.Created = &created
	told.Mounts = mounts
	return model.Container{ID: id, Name: id, Told: told}
}

const mediaCT = `rootfs: local-zfs:subvol-101-disk-0,size=12G
mp0: /tank/media,mp=/media
mp1: local-zfs:subvol-101-disk-1,mp=/srv/docs,backup=1,size=50G
mp2: local-zfs:subvol-101-disk-2,mp=/srv/bulk,size=50G
mp3: local-zfs:subvol-101-disk-3,mp=/opt/wiki/new,backup=1,size=50G
`

// mediaGuest has its root on a subvolume of Btrfs, whose device also holds /media. Its backup is five hours old,
// lacks mp3 and /opt/cache, and skips what it has mounted at /mnt/nas.
func mediaGuest(t *testing.T) judge.GuestFiles {
	g, v := backedUp(t, "lxc", mediaCT, 5)
	v.Runs = map[int]*model.BackupRun{101: {Type: "lxc", Result: "ok", At: new(ago(5)), Disks: map[string]bool{"rootfs": true, "mp1": true, "mp2": false}}}
	v.Sites["a"].Defaults.ExcludePath = []string{"/opt/cache", "/opt/scratch-[0-9]"}
	g.Judge(judge.Judge{}.Backups(v), v.Guests[0])
	g.Mounts = []parse.GuestMount{
		{Device: "0:30", Root: "/images/101.subvol", Target: "/"},
		{Device: "0:30", Root: "/media", Target: "/media"},
		{Device: "0:51", Root: "/", Target: "/srv/docs"},
		{Device: "0:52", Root: "/", Target: "/srv/bulk"},
		{Device: "0:53", Root: "/", Target: "/opt/wiki/new"},
		{Device: "0:98", Root: "/", Target: "/mnt/nas"},
		{Device: "0:99", Root: "/", Target: "/mnt/nas"},
		{Device: "0:30", Root: "/images/101.subvol/var/lib/docker", Target: "/var/lib/docker"},
		{Device: "0:30", Root: "/images/101.subvol/opt/cache/v", Target: "/var/lib/docker/volumes/bound/_data"},
	}
	return g
}

func TestARunningContainersTableSaysWhereItsDataIs(t *testing.T) {
	const root = "0:30 /images/101.subvol"
	for _, tc := range []struct {
		name       string
		seen       []string
		want, says string
	}{
		{"a plain directory", []string{root + "/opt/notes /data btrfs"}, "yes", "rootfs"},
		{"a name with a space", []string{root + `/opt/my\040notes /data btrfs`}, "yes", "rootfs"},
		{"a single file", []string{root + "/opt/notes/app.conf /data btrfs"}, "yes", "rootfs"},
		{"a volume", []string{root + "/var/lib/docker/volumes/v/_data /data btrfs"}, "yes", "rootfs"},
		{"a dataset that is backed up", []string{"0:51 /paper /data zfs"}, "yes", "mp1"},
		{"a directory of the node on the same device", []string{"0:30 /media/notes /data btrfs"}, "no", "mp0 is a bind mount"},
		{"a dataset without backup=1", []string{"0:52 /notes /data zfs"}, "no", "mp2"},
		{"a dataset that was added since", []string{"0:53 / /data zfs"}, "no", "mp3 is not in the newest backup"},
		{"an excluded path", []string{root + "/opt/cache/a /data btrfs"}, "no", "exclude-path /opt/cache"},
		{"an excluded path that a volume is bound to", []string{root + "/opt/cache/v /data btrfs"}, "unknown", "suspend mode"},
		{"an excluded pattern", []string{root + "/opt/scratch-1/a /data btrfs"}, "no", "exclude-path"},
		{"a temporary directory", []string{root + "/var/tmp/notes /data btrfs"}, "no", "/var/tmp"},
		{"a share above an automount", []string{"0:99 /notes /data nfs4"}, "no", "/mnt/nas"},
		{"a share that only Docker has mounted", []string{"0:77 / /data nfs4"}, "no", "network share"},
		{"an unknown filesystem", []string{"0:77 / /data ext4"}, "unknown", "could not be traced"},
		{"a deleted source", []string{root + "/opt/notes//deleted /data btrfs"}, "unknown", "deleted"},
		{"a directory that a share has covered", []string{root + "/mnt/nas/notes /data btrfs"}, "unknown", "hides its data"},
		{"a skipped disk below", []string{root + "/srv /data btrfs", "0:52 / /data/bulk zfs"}, "unknown", "/srv/bulk"},
		{"a new disk below", []string{root + "/opt/wiki /data btrfs", "0:53 / /data/new zfs"}, "unknown", "/opt/wiki/new"},
		{"a share below that the guest has lost", []string{root + "/opt/notes /data btrfs", "0:77 / /data/nas nfs4"}, "unknown", "/data/nas"},
		{"another mount of the container below", []string{root + "/opt/notes /data btrfs", "0:77 / /data/other nfs4"}, "yes", "rootfs"},
	} {
		t.Run(tc.name, func(t *testing.T) {
			g := mediaGuest(t)
			g.Tables = blockdevices.Tables{Layout: blockdevices.Parse([]byte(table(9, tc.seen...))), PIDs: map[string]procfs.PID{"app": 9}}
			other := parse.ContainerMount{Type: "tmpfs", Destination: "/data/other"}
			containers := []model.Container{containerWith("app", parse.StateRunning, *long, bind("/opt/link"), other)}
			got := judge.MountsOf(containers, g)[0]
			if got.InBackup != tc.want || !strings.Contains(got.Reason, tc.says) {
				t.Errorf("got %s: %s", got.InBackup, got.Reason)
			}
			if g.PathsToSearch(containers) != nil {
				t.Error("the guest would be searched")
			}
		})
	}
}

func TestAPxarExcludeAppliesWhereAPathLeads(t *testing.T) {
	for root, want := range map[string]string{"/opt/notes": "yes", "/opt/films/data": "unknown"} {
		g, v := backedUp(t, "lxc", "rootfs: local-zfs:subvol-101-disk-0,size=8G\n", 5)
		v.Storages[0].Type = "pbs"
		g.Judge(judge.Judge{}.Backups(v), v.Guests[0])
		g.Excludes.Files = []string{"/opt/films/.pxarexclude"}
		g.Tables = blockdevices.Tables{Layout: blockdevices.Parse([]byte(table(9, "0:50 "+root+" /data zfs"))), PIDs: map[string]procfs.PID{"app": 9}}
		got := judge.MountsOf([]model.Container{containerWith("app", parse.StateRunning, *long, bind("/opt/link"))}, g)[0]
		if got.InBackup != want {
			t.Errorf("%s: got %s: %s", root, got.InBackup, got.Reason)
		}
	}
}

func TestEachContainerOfAPathMustLeadToTheBackup(t *testing.T) {
	g := mediaGuest(t)
	tables := table(8, "0:30 /images/101.subvol/opt/notes /data btrfs") + table(9, "0:52 /notes /data zfs")
	g.Tables = blockdevices.Tables{Layout: blockdevices.Parse([]byte(tables)), PIDs: map[string]procfs.PID{"old": 8, "new": 9}}
	containers := []model.Container{
		containerWith("old", parse.StateRunning, *long, bind("/opt/link")),
		containerWith("new", parse.StateRunning, *long, bind("/opt/link")),
	}
	got := judge.MountsOf(containers, g)[0]
	if got.InBackup != model.BackupNo {
		t.Errorf("got %s: %s", got.InBackup, got.Reason)
	}
}

func TestASearchSaysWhereAStoppedContainersDataIs(t *testing.T) {
	const volumes = "/var/lib/docker/volumes/"
	search := directories("/opt/notes/data", "/opt/down/data", volumes+"plain/_data", volumes+"nfs/_data", volumes+"linked") +
		link("/opt/notes/films", "/media/films") + link("/opt/notes/cache", "../cache/notes") + link("/opt/notes/same", "data") +
		link("/opt/notes/temporary", "/var/tmp/notes") +
		link(volumes+"linked/_data", "/srv/bulk/v") + entry("regular file", 1, volumes+"nfs/opts.json") +
		entry("regular file", 1, "/opt/notes/Caddyfile") + directories("/moved/volumes/v/_data")
	for _, tc := range []struct {
		mount parse.ContainerMount
		want  string
	}{
		{bind("/opt/notes/data"), "yes"},
		{bind("/opt/notes/same"), "yes"},
		{bind("/opt/notes/Caddyfile"), "yes"},
		{bind("/opt/notes/gone.conf"), "unknown"},
		{bind("/opt/notes/films"), "no"},
		{bind("/opt/notes/cache"), "no"},
		{bind("/opt/notes/temporary"), "no"},
		{bind("/opt/notes/gone"), "unknown"},
		{bind("/opt/down/data"), "unknown"},
		{bind("/usr/local/notes"), "unknown"},
		{volume(volumes + "plain/_data"), "yes"},
		{volume(volumes + "linked/_data"), "no"},
		{volume(volumes + "nfs/_data"), "unknown"},
		{volume("/moved/volumes/v/_data"), "unknown"}, // its options were not asked for
	} {
		g := mediaGuest(t)
		g.Unmounted = []parse.SystemMount{{Target: "/opt/down", Type: "cifs"}}
		containers := []model.Container{containerWith("app", "exited", *long, tc.mount)}
		if judge.MountsOf(containers, g)[0].InBackup != model.BackupUnknown || !slices.Contains(g.PathsToSearch(containers), tc.mount.Source) {
			t.Errorf("%s is decided without a search", tc.mount.Source)
		}
		g.Paths = searched(search, "/opt/notes/gone", "/opt/notes/gone.conf")
		got := judge.MountsOf(containers, g)[0]
		if got.InBackup != tc.want {
			t.Errorf("%s: got %s: %s", tc.mount.Source, got.InBackup, got.Reason)
		}
	}
}

func TestARootlessDaemonSteersNoSearch(t *testing.T) {
	const data = "/home/al/.local/share/docker/volumes/v/_data"
	c := containerWith("app", "exited", *long, bind("/opt/notes"))
	c.Told.Mounts = append(c.Told.Mounts, volume(data))
	c.User = "al"
	got := mediaGuest(t).PathsToSearch([]model.Container{c})
	if !slices.Equal(got, []string{data, path.Dir(data) + "/opts.json"}) {
		t.Errorf("got %q", got)
	}
}

func TestAnUpdateKeepsOldDataBackedUp(t *testing.T) {
	for _, m := range []parse.ContainerMount{bind("/opt/notes/data"), volume("/var/lib/docker/volumes/v/_data")} {
		for want, born := range map[string]time.Time{"yes": ago(100), "unknown": ago(1)} {
			g := mediaGuest(t)
			seen := table(9, "0:30 /images/101.subvol"+m.Source+" /data btrfs")
			g.Tables = blockdevices.Tables{Layout: blockdevices.Parse([]byte(seen)), PIDs: map[string]procfs.PID{"app": 9}}
			containers := []model.Container{containerWith("app", parse.StateRunning, ago(1), m)}
			if g.PathsToSearch(containers) == nil {
				t.Errorf("%s: its age would not be read", m.Source)
			}
			g.Paths = searched(directories(m.Source) + entry("directory", born.Unix(), m.Source))
			got := judge.MountsOf(containers, g)[0]
			if got.InBackup != want {
				t.Errorf("%s, made at %v: got %s: %s", m.Source, born, got.InBackup, got.Reason)
			}
		}
	}
}

func TestAMountedFileHasItsOwnAge(t *testing.T) {
	const file = "/opt/proxy/Caddyfile"
	for want, born := range map[string]time.Time{"yes": ago(100), "unknown": ago(1)} {
		g := mediaGuest(t)
		seen := table(9, "0:30 /images/101.subvol"+file+" /data btrfs")
		g.Tables = blockdevices.Tables{Layout: blockdevices.Parse([]byte(seen)), PIDs: map[string]procfs.PID{"app": 9}}
		g.Paths = searched(directories("/opt/proxy") + entry("regular file", born.Unix(), file))
		got := judge.MountsOf([]model.Container{containerWith("app", parse.StateRunning, ago(1), bind(file))}, g)[0]
		if got.InBackup != want {
			t.Errorf("made at %v: got %s: %s", born, got.InBackup, got.Reason)
		}
	}
}

const twoDisks = "scsi0: local:vm-101-disk-0,size=32G\nscsi1: local:vm-101-disk-1,size=32G\nscsi2: local:vm-101-disk-2,backup=0,size=1T\n"

// vmWith has scsi0 at /, scsi1 at /srv/docs, the skipped scsi2 at /data/bulk, and a share at /mnt/nas.
func vmWith(t *testing.T, container ...string) judge.GuestFiles {
	g, v := backedUp(t, "qemu", twoDisks, 5)
	v.Runs = map[int]*model.BackupRun{101: {Type: "qemu", Result: "ok", At: new(ago(5)), Disks: map[string]bool{"scsi0": true, "scsi1": true, "scsi2": false}}}
	g.Judge(judge.Judge{}.Backups(v), v.Guests[0])
	out := table(1, "8:0 / / ext4", "8:16 / /srv/docs ext4", "8:32 / /data/bulk ext4", "0:99 / /mnt/nas nfs4") + table(9, container...)
	for n, name := range []string{"sda", "sdb", "sdc"} {
		out += fmt.Sprintf("device 8:%d ../../devices/pci0000:00/0000:00:05.0/virtio1/host2/target2:0:0/2:0:0:%d/block/%s\n", 16*n, n, name)
	}
	g.Mounts = nil
	g.Tables = blockdevices.Tables{Layout: blockdevices.Parse([]byte(out)), PIDs: map[string]procfs.PID{"app": 9}}
	return g
}

func TestWhereAContainersDataIsInAVM(t *testing.T) {
	search := directories("/opt/notes", "/opt/down/data") + link("/opt/films", "/mnt/nas/films") + link("/opt/bulk", "/data/bulk/a")
	for _, tc := range []struct {
		name, source string
		seen         []string
		want         string
	}{
		{"a disk below that is backed up", "/srv", []string{"8:0 /srv /data ext4", "8:16 / /data/docs ext4"}, "yes"},
		{"a disk below that is skipped", "/data", []string{"8:0 /data /data ext4", "8:32 / /data/bulk ext4"}, "unknown"},
		{"a deleted source", "/opt/notes", []string{"8:0 /opt/notes//deleted /data ext4"}, "unknown"},
		{"the place of a share that is down", "/opt/link", []string{"8:0 /opt/down/data /data ext4"}, "unknown"},
		{"stopped", "/opt/notes", nil, "yes"},
		{"stopped, with a symlink to a share", "/opt/films", nil, "no"},
		{"stopped, with a symlink to a skipped disk", "/opt/bulk", nil, "no"},
		{"stopped, outside the search", "/usr/local/notes", nil, "unknown"},
	} {
		g := vmWith(t, tc.seen...)
		g.Unmounted = []parse.SystemMount{{Target: "/opt/down", Type: "cifs"}}
		g.Paths = searched(search)
		state := "exited"
		if tc.seen != nil {
			state = parse.StateRunning
		}
		got := judge.MountsOf([]model.Container{containerWith("app", state, *long, bind(tc.source))}, g)[0]
		if got.InBackup != tc.want {
			t.Errorf("%s: got %s: %s", tc.name, got.InBackup, got.Reason)
		}
	}
}
