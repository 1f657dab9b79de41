package judge_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"pvelens/tools/judge"
	"pvelens/tools/model"
	"pvelens/tools/parse"
	"pvelens/tools/show"
)

// backedUp is a guest 101 with a nightly job to nas and archives of so many hours ago.
func backedUp(t testing.TB, kind, config string, hours ...float64) (judge.GuestFiles, *model.Backups) {
	t.Helper()
	g, err := parse.GuestConfigFile(kind, "", 0, []byte(config))
	if err != nil {
		t.Fatal(err)
	}
	g.VMID = 101
	content := &parse.StorageContent{}
	for _, h := range hours {
		content.Archives = append(content.Archives, parse.Archive{Volume: fmt.Sprintf("nas:backup/%v", h), VMID: show.Ptr(101), Type: kind, Created: show.Ptr(ago(h))})
	}
	v := &model.Backups{
		Nodes: []string{"a"}, Guests: []model.Guest{{VMID: 101, Name: "files", Type: kind, Node: "a"}}, Configs: []parse.GuestConfig{g}, Now: backupsSeenAt, JobsRead: true, PoolsRead: true, Asked: true,
		Jobs: []parse.BackupJob{{ID: "nightly", Enabled: true, All: true, Schedule: "02:30", Storage: "nas"}}, Storages: []parse.StorageConfig{{ID: "nas", Type: "nfs", Shared: true, Content: []string{"backup"}}},
		Sources: []model.BackupSource{{Storage: "nas", Shared: true, Content: content}}, Sites: map[string]model.BackupSite{"a": {Defaults: &parse.VzdumpDefaults{}}},
	}
	f := judge.GuestFiles{Kind: kind, Config: &g, Mounts: filesMounts[:1]}
	f.Judge(judge.Judge{}.Backups(v), v.Guests[0])
	return f, v
}

// long is when the containers of the tests were made, before every archive.
var long = show.Ptr(ago(24 * 1000))

// The container of the tests: one mount of each kind.
const filesCT = `rootfs: local-zfs:subvol-130-disk-0,size=12G
mp0: tank:subvol-130-disk-1,mp=/srv/photos,size=500G
mp1: tank:subvol-130-disk-2,mp=/srv/docs,backup=1,size=50G
mp2: /tank/media,mp=/srv/media
mp3: tank:subvol-130-disk-3,mp=/srv/tmp/,backup=0,size=20G
mp4: tank:subvol-130-disk-4,mp=/var/lib/docker,size=20G
mp5: tank:subvol-130-disk-5,mp=/srv/photos/raw,backup=1,size=20G
mp6: /tank/docs,mp=/srv/docs/shared,backup=1
mp7: tank:subvol-130-disk-7,mp=/data/new,backup=1,size=20G
lxc.mount.entry: /mnt/samba mnt/samba none bind,create=dir 0 0
`

// filesMounts is its mount table: docker's named volume "nfs" is NFS, "bound" a
// bind mount of mp2, "inner" one of the root filesystem.
var filesMounts = []parse.GuestMount{
	{Device: "0:50", Root: "/", Target: "/"},
	{Device: "0:51", Root: "/", Target: "/srv/photos"},
	{Device: "0:52", Root: "/", Target: "/srv/docs"},
	{Device: "0:40", Root: "/media", Target: "/srv/media"},
	{Device: "0:53", Root: "/", Target: "/srv/tmp"},
	{Device: "0:54", Root: "/", Target: "/var/lib/docker"},
	{Device: "0:55", Root: "/", Target: "/srv/photos/raw"},
	{Device: "0:40", Root: "/docs", Target: "/srv/docs/shared"},
	{Device: "8:3", Root: "/samba", Target: "/mnt/samba"},
	{Device: "0:61", Root: "/", Target: "/proc"},
	{Device: "0:70", Root: "/", Target: "/opt/volumes/nfs/_data"},
	{Device: "0:40", Root: "/media/films", Target: "/opt/volumes/bound/_data"},
	{Device: "0:50", Root: "/opt/data", Target: "/opt/volumes/inner/_data"},
	{Device: "0:99", Root: "/", Target: "/mnt/nas"},
	{Device: "0:99", Root: "/", Target: "/mnt/twice"},
	{Device: "0:50", Root: "/y", Target: "/mnt/other"}, // as long
	{Device: "0:50", Root: "/x", Target: "/mnt/twice"},
}

func bind(src string) parse.ContainerMount {
	return parse.ContainerMount{Type: "bind", Source: src, Destination: "/data"}
}

func volume(src string) parse.ContainerMount {
	return parse.ContainerMount{Type: "volume", Name: "v", Source: src, Destination: "/data", Driver: "local"}
}

func TestBackupOfAContainersMount(t *testing.T) {
	for _, tc := range []struct {
		name           string
		m              parse.ContainerMount
		want, on, says string
	}{
		{"a path that may lead to NFS", bind("/etc/app"), "unknown", "rootfs", "symbolic link to /mnt/nas"},
		{"trailing slash and dots", bind("/etc//app/../app/"), "unknown", "rootfs", "symbolic link"},
		{"volume without backup=1", bind("/srv/photos/2026"), "no", "mp0", "without backup=1"},
		{"the mount point itself", bind("/srv/docs"), "unknown", "mp1", "/srv/docs/shared"},
		{"backup=1", volume("/srv/docs/volumes/paper/_data"), "yes", "mp1", "13 hours"},
		{"bind mount of the node", bind("/srv/media/films"), "no", "mp2", "which vzdump skips"},
		{"backup=0", bind("/srv/tmp/x"), "no", "mp3", "backup=0"},
		{"a name that only begins alike", volume("/srv/photos2"), "yes", "rootfs", ""},
		{"nested volume with backup=1", volume("/srv/photos/raw/a"), "yes", "mp5", ""},
		{"nested bind mount with backup=1", bind("/srv/docs/shared/a"), "no", "mp6", "which vzdump skips"},
		{"raw mount entry", bind("/mnt/samba/x"), "no", "lxc.mount.entry", "which vzdump skips"},
		{"to be mounted when the guest starts again", volume("/data/new/a"), "unknown", "", "mp7 is not mounted"},
		{"what such a mount will hide", volume("/data"), "unknown", "rootfs", "/data/new"},
		{"docker's own disk", volume("/var/lib/docker/volumes/v/_data"), "no", "mp4", "without backup=1"},
		{"a parent of what is left out", bind("/srv"), "unknown", "rootfs", "/srv/docs/shared"},
		{"NFS mounted inside", bind("/mnt/nas/films"), "no", "", "/mnt/nas is a filesystem mounted inside"},
		{"two mounts at one place", bind("/mnt/twice/a"), "unknown", "", "several filesystems"},
		{"volume that is NFS", volume("/opt/volumes/nfs/_data"), "no", "", "mounted inside"},
		{"volume that is a bind mount", volume("/opt/volumes/bound/_data"), "no", "mp2", "which vzdump skips"},
		{"volume bound to the root filesystem", volume("/opt/volumes/inner/_data"), "yes", "rootfs", ""},
		{"plain volume", volume("/opt/volumes/plain/_data"), "yes", "rootfs", ""},
		{"snap", volume("/var/snap/docker/common/var-lib-docker/volumes/v/_data"), "unknown", "rootfs", "snap"},
		{"driver", parse.ContainerMount{Type: "volume", Name: "v", Source: "/var/lib/docker/plugins/x", Driver: "rclone"}, "unknown", "", "driver rclone"},
		{"tmpfs", parse.ContainerMount{Type: "tmpfs", Destination: "/t"}, "no", "", "memory"},
		{"cluster volume", parse.ContainerMount{Type: "cluster", Name: "c"}, "unknown", "", "type cluster"},
		{"no path", parse.ContainerMount{Type: "volume", Name: "v", Driver: "local"}, "unknown", "", "no path"},
		{"socket", bind("/var/run/docker.sock"), "no", "", "runtime path"},
		{"temporary", volume("/tmp/cache"), "no", "rootfs", "/tmp"},
		{"temporary by a longer name", volume("/tmpfiles"), "yes", "rootfs", ""},
	} {
		t.Run(tc.name, func(t *testing.T) {
			g, v := backedUp(t, "lxc", filesCT, 13, 38)
			v.Runs = map[int]*model.BackupRun{101: {Type: "lxc", Result: "ok", At: show.Ptr(ago(13)), Disks: map[string]bool{"rootfs": true, "mp1": true, "mp5": true, "mp7": true}}}
			g.Judge(judge.Judge{}.Backups(v), v.Guests[0])
			g.Mounts = filesMounts
			if tc.m.Type == "volume" {
				g.Paths = oldDirectories(tc.m.Source)
			}
			b := judge.BackupOf(tc.m, true, long, g)
			if b.InBackup != tc.want || b.GuestVolume != tc.on || !strings.Contains(b.Reason, tc.says) {
				t.Errorf("%+v", b)
			}
			if (b.ArchiveAgeS != nil) != (tc.want == "yes") {
				t.Errorf("archive of %s: %+v", tc.want, b)
			}
		})
	}
}

// A mount point that is in backups now may have been none when the newest was made.
func TestTheNewestBackupMayBeOlderThanTheSetting(t *testing.T) {
	docs, root := volume("/srv/docs/volumes/paper/_data"), volume("/opt/volumes/plain/_data")
	for _, tc := range []struct {
		name           string
		run            model.BackupRun
		ofDocs, ofRoot string
	}{
		{"it was left out then", model.BackupRun{Type: "lxc", Result: "ok", At: show.Ptr(ago(13)), Disks: map[string]bool{"rootfs": true, "mp1": false}}, "no", "yes"},
		{"it was left out then, and older archives were counted before the log began",
			model.BackupRun{Type: "lxc", Result: "ok", At: show.Ptr(ago(13).Add(5 * time.Second)), Disks: map[string]bool{"rootfs": true, "mp1": false}}, "no", "yes"},
		{"it had another key then, or was not there", model.BackupRun{Type: "lxc", Result: "ok", At: show.Ptr(ago(13)), Disks: map[string]bool{"rootfs": true, "mp9": true}}, "unknown", "yes"},
		{"the log names no disk", model.BackupRun{Type: "lxc", Result: "ok", At: show.Ptr(ago(13))}, "unknown", "yes"},
		{"the log is of a later run, which failed", model.BackupRun{Type: "lxc", Result: "failed", At: show.Ptr(ago(1)), Disks: map[string]bool{"rootfs": true, "mp1": true}}, "unknown", "yes"},
	} {
		t.Run(tc.name, func(t *testing.T) {
			g, v := backedUp(t, "lxc", filesCT, 13, 38)
			g.Mounts, v.Runs = filesMounts, map[int]*model.BackupRun{101: &tc.run}
			g.Paths = oldDirectories(docs.Source, root.Source)
			g.Judge(judge.Judge{}.Backups(v), v.Guests[0])
			if got := judge.BackupOf(docs, true, long, g); got.InBackup != tc.ofDocs {
				t.Errorf("the mount point: %+v", got)
			}
			if got := judge.BackupOf(root, true, long, g); got.InBackup != tc.ofRoot {
				t.Errorf("the root filesystem: %+v", got)
			}
		})
	}
}

// What is known of the guest's backups decides the end of the chain.
func TestBackupOfTheChainsEnd(t *testing.T) {
	const root = "rootfs: local:130/vm-130-disk-0.raw,size=8G\n"
	m := volume("/var/lib/docker/volumes/v/_data")
	for _, tc := range []struct {
		name       string
		hours      []float64
		change     func(v *model.Backups)
		made       *time.Time
		want, says string
	}{
		{"an archive", []float64{5}, nil, long, "yes", "5 hours"},
		{"an old one", []float64{300 * 24}, nil, long, "yes", "300 days old"},
		{"no archive", nil, nil, long, "no", "no backup exists"},
		{"no job, but an archive", []float64{5}, func(v *model.Backups) { v.Jobs = nil }, long, "yes", "5 hours"},
		{"a storage was not read", nil, func(v *model.Backups) { v.Sources[0].Content = nil }, long, "unknown", "nas"},
		{"another guest's archive", []float64{5}, func(v *model.Backups) { v.Sources[0].Content.Archives[0].Notes = "mailserver" }, long, "unknown", "another guest"},
		{"an archive of a VM that had the number", []float64{5}, func(v *model.Backups) { v.Sources[0].Content.Archives[0].Type = "qemu" }, long, "no", "of another guest"},
		{"containers that are younger than the archive", []float64{5}, nil, show.Ptr(ago(4)), "unknown", "created later"},
		{"containers of unknown age", []float64{5}, nil, nil, "unknown", "created later"},
		{"jobs and storages not read", nil, func(v *model.Backups) { v.JobsRead = false }, long, "unknown", "could not be read"},
		{"vzdump.conf not read", []float64{5}, func(v *model.Backups) { v.Sites = nil }, long, "unknown", "vzdump.conf"},
	} {
		t.Run(tc.name, func(t *testing.T) {
			g, v := backedUp(t, "lxc", root, tc.hours...)
			if tc.change != nil {
				tc.change(v)
				g.Judge(judge.Judge{}.Backups(v), v.Guests[0])
			}
			b := judge.BackupOf(m, true, tc.made, g)
			if b.InBackup != tc.want || !strings.Contains(b.Reason, tc.says) || (b.ArchiveAgeS != nil) != (tc.want == "yes") {
				t.Errorf("%+v", b)
			}
		})
	}
	whole, _ := backedUp(t, "lxc", root, 5)
	for _, tc := range []struct {
		name  string
		inUse bool
		g     func(g judge.GuestFiles) judge.GuestFiles
	}{
		{"no mount table", true, func(g judge.GuestFiles) judge.GuestFiles { g.Mounts = nil; return g }},
		{"an empty mount table", true, func(g judge.GuestFiles) judge.GuestFiles { g.Mounts = []parse.GuestMount{}; return g }},
		{"no configuration", true, func(g judge.GuestFiles) judge.GuestFiles { g.Config = nil; return g }},
		{"no backups", true, func(g judge.GuestFiles) judge.GuestFiles { g.Backup = nil; return g }},
		{"a docker host", true, func(judge.GuestFiles) judge.GuestFiles { return judge.GuestFiles{Host: true} }},
		{"nobody uses the volume now", false, func(g judge.GuestFiles) judge.GuestFiles { return g }},
	} {
		if b := judge.BackupOf(m, tc.inUse, long, tc.g(whole)); b.InBackup != model.BackupUnknown || b.Reason == "" {
			t.Errorf("%s: %+v", tc.name, b)
		}
	}
	// A symbolic link may lead to what is mounted inside the guest.
	if b := judge.BackupOf(bind("/opt/app"), true, long, whole); b.InBackup != model.BackupYes {
		t.Errorf("nothing else is mounted: %+v", b)
	}
	whole.Mounts = append(whole.Mounts[:1:1], parse.GuestMount{Device: "0:99", Root: "/", Target: "/mnt/nas"})
	if b := judge.BackupOf(bind("/opt/app"), true, long, whole); b.InBackup != model.BackupUnknown || !strings.Contains(b.Reason, "/mnt/nas") {
		t.Errorf("NFS is mounted: %+v", b)
	}
}

// A raw mount entry hides the mount point at the same place.
func TestBackupBelowARawMountEntry(t *testing.T) {
	g, _ := backedUp(t, "lxc", "rootfs: local:130/vm-130-disk-0.raw,size=8G\nmp0: tank:subvol-130-disk-1,mp=/srv/docs,backup=1\nlxc.mount.entry: /tank/docs srv/docs none bind 0 0\n", 5)
	g.Mounts = []parse.GuestMount{{Device: "0:50", Root: "/", Target: "/"}, {Device: "0:51", Root: "/", Target: "/srv/docs"}, {Device: "0:40", Root: "/docs", Target: "/srv/docs"}}
	if b := judge.BackupOf(volume("/srv"), true, long, g); b.InBackup != model.BackupUnknown {
		t.Errorf("%+v", b)
	}
}

// Where a VM's paths lie cannot be seen from outside, so never yes.
func TestBackupOfAVMsMount(t *testing.T) {
	const all = "scsi0: local:200/vm-200-disk-0.qcow2,size=32G\nscsi1: tank:vm-200-disk-1,size=100G\nide2: local:iso/x.iso,media=cdrom\nefidisk0: local:200/vm-200-disk-2.qcow2\nunused0: tank:vm-200-disk-9\n"
	for _, tc := range []struct {
		name, config string
		hours        []float64
		want, says   string
	}{
		{"every disk", all, []float64{14}, "unknown", "network filesystem"},
		{"every disk, no archive", all, nil, "no", "no backup exists"},
		{"one is left out", all + "scsi2: tank:vm-200-disk-3,backup=0,size=1T\n", []float64{14}, "unknown", "scsi2"},
		{"none is in", "scsi0: local:200/vm-200-disk-0.qcow2,backup=0,size=32G\n", []float64{14}, "no", "backup=0"},
		{"no disk", "memory: 512\n", []float64{14}, "unknown", "no disk"},
		{"older than the VM", all + "meta: creation-qemu=9.0.2,ctime=1795960000\n", []float64{14}, "no", "of another guest"},
	} {
		g, _ := backedUp(t, "qemu", tc.config, tc.hours...)
		for _, m := range []parse.ContainerMount{volume("/var/lib/docker/volumes/v/_data"), bind("/opt/app")} {
			if b := judge.BackupOf(m, true, long, g); b.InBackup != tc.want || !strings.Contains(b.Reason, tc.says) {
				t.Errorf("%s: %+v", tc.name, b)
			}
		}
	}
}

func TestExcludePath(t *testing.T) {
	const src = "/opt/stacks/media/config"
	for _, tc := range []struct {
		defaults, job []string
		want          string
	}{
		{nil, nil, "yes"},
		{[]string{"/var/cache"}, nil, "yes"},
		{[]string{"/opt/stacks"}, nil, "no"},
		{[]string{"/opt/stacks/"}, nil, "unknown"}, // tar keeps it, rsync does not
		{[]string{"/opt/*"}, nil, "no"},
		{[]string{"/opt/stacks/*/config"}, nil, "no"},
		{[]string{"/*"}, nil, "no"},
		{[]string{src + "/cache"}, nil, "unknown"},
		{[]string{"/opt/stacks/media/*/cache"}, nil, "unknown"},
		{[]string{"/opt/stacks/other/*/cache"}, nil, "yes"},
		{[]string{"*.log"}, nil, "unknown"},
		{[]string{"/opt/**/x"}, nil, "unknown"},
		{[]string{"/opt/[z"}, nil, "unknown"},
		{nil, []string{"/opt/stacks"}, "unknown"}, // one of two jobs
	} {
		g, v := backedUp(t, "lxc", "rootfs: local:130/vm-130-disk-0.raw,size=8G\n", 5)
		g.Paths = oldDirectories(src)
		v.Sites["a"].Defaults.ExcludePath = tc.defaults
		v.Jobs = append(v.Jobs, parse.BackupJob{ID: "second", Enabled: true, All: true, Schedule: "03:30", Storage: "nas", ExcludePath: tc.job})
		g.Judge(judge.Judge{}.Backups(v), v.Guests[0])
		if got := judge.BackupOf(bind(src), true, long, g); got.InBackup != tc.want {
			t.Errorf("%v %v: %+v, want %s", tc.defaults, tc.job, got, tc.want)
		}
		if tc.job == nil {
			continue
		}
		v.Jobs[0].ExcludePath = tc.job
		g.Judge(judge.Judge{}.Backups(v), v.Guests[0])
		if got := judge.BackupOf(bind(src), true, long, g); got.InBackup != model.BackupNo {
			t.Errorf("every job leaves it out: %+v", got)
		}
		v.Jobs[0].ExcludePath, v.Jobs[1].Enabled = nil, false // it may have made the archive
		g.Judge(judge.Judge{}.Backups(v), v.Guests[0])
		if got := judge.BackupOf(bind(src), true, long, g); got.InBackup != model.BackupUnknown {
			t.Errorf("a disabled job leaves it out: %+v", got)
		}
	}
}

// Law: whatever the paths are, yes needs an area that backups contain and an
// archive; a path on an excluded area is never yes.
func FuzzBackupOf(f *testing.F) {
	f.Add("/srv/photos/a", true, "bind")
	f.Add("/srv/../srv/media", true, "volume")
	f.Add("//opt", false, "volume")
	whole, _ := backedUp(f, "lxc", filesCT, 5)
	bare, _ := backedUp(f, "lxc", filesCT)
	whole.Mounts, bare.Mounts = filesMounts, filesMounts
	f.Fuzz(func(t *testing.T, src string, inUse bool, kind string) {
		whole.Paths = oldDirectories(src)
		m := parse.ContainerMount{Type: kind, Source: src, Driver: "local"}
		b := judge.BackupOf(m, inUse, long, whole)
		switch b.InBackup {
		case model.BackupYes:
			if b.GuestVolume != "rootfs" && b.GuestVolume != "mp1" && b.GuestVolume != "mp5" || b.ArchiveAt == "" {
				t.Errorf("%q: %+v", src, b)
			}
		case model.BackupNo, model.BackupUnknown:
			if b.Reason == "" {
				t.Errorf("%q: no reason", src)
			}
		default:
			t.Errorf("%q: %q", src, b.InBackup)
		}
		if b := judge.BackupOf(m, inUse, long, bare); b.InBackup == model.BackupYes {
			t.Errorf("%q: yes without an archive", src)
		}
	})
}
