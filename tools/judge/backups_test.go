package judge_test

import (
	"fmt"
	"math/rand"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"pvelens/tools/judge"
	"pvelens/tools/model"
	"pvelens/tools/parse"
	"pvelens/tools/show"
)

// coverStorages has a shared storage, a local one of a single node, a disabled
// one, one without backups and a backup server.
const coverStorages = `/etc/pve/storage.cfg:nfs: nas
/etc/pve/storage.cfg:	export /x
/etc/pve/storage.cfg:	path /mnt/pve/nas
/etc/pve/storage.cfg:	server 10.0.0.5
/etc/pve/storage.cfg:	content backup
/etc/pve/storage.cfg:pbs: pbs
/etc/pve/storage.cfg:	datastore main
/etc/pve/storage.cfg:	server 10.0.0.6
/etc/pve/storage.cfg:dir: local
/etc/pve/storage.cfg:	path /var/lib/vz
/etc/pve/storage.cfg:	content backup,iso
/etc/pve/storage.cfg:dir: usb
/etc/pve/storage.cfg:	path /mnt/usb
/etc/pve/storage.cfg:	content backup
/etc/pve/storage.cfg:	nodes pve-b
/etc/pve/storage.cfg:dir: old
/etc/pve/storage.cfg:	disable
/etc/pve/storage.cfg:	path /mnt/old
/etc/pve/storage.cfg:	content backup
/etc/pve/storage.cfg:dir: isos
/etc/pve/storage.cfg:	path /mnt/isos
/etc/pve/storage.cfg:	content iso
`

var backupsSeenAt = time.Date(2026, 11, 29, 16, 0, 0, 0, time.UTC) // a Sunday

func ago(hours float64) time.Time {
	return backupsSeenAt.Add(-time.Duration(hours * float64(time.Hour)))
}

// covering makes the backups of a running container 101 on pve-a, in pool prod, with
// the jobs given (the lines of jobs.cfg) and archives of so many hours ago on nas.
// Every backup storage was read.
func covering(t *testing.T, jobs string, hours ...float64) *model.Backups {
	t.Helper()
	file := coverStorages
	for line := range strings.Lines(jobs) {
		file += "/etc/pve/jobs.cfg:" + line
	}
	configs, _, err := parse.ParseClusterConfigs([]byte(file))
	if err != nil {
		t.Fatal(err)
	}
	content := &parse.StorageContent{}
	for _, h := range hours {
		at := ago(h)
		content.Archives = append(content.Archives, parse.Archive{Volume: "nas:backup/x" + at.Format("150405"), VMID: show.Ptr(101), Type: "lxc", Created: &at})
	}
	empty := func() *parse.StorageContent { return &parse.StorageContent{} }
	return &model.Backups{
		Nodes: []string{"pve-a", "pve-b"}, Guests: []model.Guest{{VMID: 101, Name: "web", Type: "lxc", Node: "pve-a", Status: model.Running, Pool: "prod"}},
		Jobs: configs.BackupJobs, Storages: configs.Storages, Now: backupsSeenAt, Zone: time.UTC, Runs: map[int]*model.BackupRun{}, Sites: map[string]model.BackupSite{},
		Sources: []model.BackupSource{{Storage: "nas", Node: "pve-a", Shared: true, Content: content}, {Storage: "pbs", Node: "pve-a", Shared: true, Content: empty()},
			{Storage: "local", Node: "pve-a", Content: empty()}, {Storage: "local", Node: "pve-b", Content: empty()}, {Storage: "usb", Node: "pve-b", Content: empty()}},
		JobsRead: true, PoolsRead: true, Asked: true,
	}
}

// codes are the findings of a report, without BACKUP_ and without the one about
// retention that the jobs of the tests have.
func codes(r judge.BackupReport) []string {
	out := []string{}
	for _, f := range judge.Findings(slices.Concat(r.Findings, r.JobFindings)...) {
		if f.Code != "BACKUP_NO_RETENTION" {
			out = append(out, strings.TrimPrefix(f.Code, "BACKUP_"))
		}
	}
	slices.Sort(out)
	return out
}

func job(lines ...string) string {
	return "vzdump: j\n\t" + strings.Join(lines, "\n\t") + "\n"
}

// Two facts of a guest: does a job take it, and what are its archives worth.
func TestGuestBackup(t *testing.T) {
	const daily = "schedule 02:30"
	nightly := job("all 1", daily, "storage nas")
	weekly := "vzdump: offsite\n\tall 1\n\tschedule sat 03:00\n\tstorage pbs\n"
	uncovered := []string{"UNCOVERED"}
	for _, c := range []struct {
		name, jobs       string
		hours            []float64
		change           func(v *model.Backups)
		covered, verdict string
		why              string   // a part of the reasons
		codes            []string // findings, BACKUP_ left out
	}{
		{"all, daily", nightly, []float64{13.5}, nil, "yes", "fresh", "", nil},
		{"all, daily, missed", nightly, []float64{37.5}, nil, "yes", "stale", "job j: the newest backup on nas is 37 hours old, but the job runs every 24 hours", []string{"STALE"}},
		{"all, none yet", nightly, nil, nil, "yes", "never", "no backup was found", []string{"NONE"}},
		{"without enabled is enabled", job("all", daily, "storage nas"), []float64{1}, nil, "yes", "fresh", "", nil},
		{"no job at all", "", []float64{1}, nil, "no", "recent", "no backup job is configured", uncovered},
		{"no job, and an old archive", "", []float64{9 * 24}, nil, "no", "stale", "9 days old", []string{"STALE", "UNCOVERED"}},
		{"no job, no archive", "", nil, nil, "no", "never", "no backup was found", []string{"NONE", "UNCOVERED"}},
		{"disabled", job("enabled 0", "all 1", daily, "storage nas"), []float64{1}, nil, "no", "recent", "is disabled", []string{"JOB_DISABLED", "UNCOVERED"}},
		{"no schedule", job("all 1", "storage nas"), []float64{1}, nil, "no", "recent", "no schedule", []string{"JOB_NO_SCHEDULE", "UNCOVERED"}},
		{"a schedule that nobody can read", job("all 1", "storage nas", "schedule every full moon"), []float64{1}, nil, "yes", "fresh", "", []string{"JOB_NO_SCHEDULE"}},
		{"a schedule that is over", job("all 1", "storage nas", "schedule 2024-12-24 02:00"), []float64{1}, nil, "no", "recent", "no future run", uncovered},
		{"excluded", job("all 1", "exclude 101", daily, "storage nas"), []float64{1}, nil, "no", "recent", "excludes it", uncovered},
		{"exclude without all", job("exclude 102", daily, "storage nas"), []float64{1}, nil, "yes", "fresh", "", nil},
		{"its pool", job("pool prod", daily, "storage nas"), []float64{1}, nil, "yes", "fresh", "", nil},
		{"the pool above its pool", job("pool prod", daily, "storage nas"), []float64{1}, pool("prod/db"), "no", "recent", "but not its nested pool prod/db", uncovered},
		{"another pool", job("pool dev", daily, "storage nas"), []float64{1}, nil, "no", "recent", "no job selects it (1 job checked)", uncovered},
		{"a pool job, pools not read", job("pool dev", daily, "storage nas"), []float64{1}, func(v *model.Backups) { v.PoolsRead = false; pool("")(v) }, "unknown", "unknown", "pools could not be read", nil},
		{"two jobs, one by pool, pools not read", nightly + "vzdump: p\n\tpool prod\n\tschedule 03:00\n\tstorage pbs\n", []float64{13.5}, func(v *model.Backups) { v.PoolsRead = false; pool("")(v) }, "yes", "unknown", "pools could not be read", nil},
		{"a list", job("vmid 100, 101;999", daily, "storage nas"), []float64{1}, nil, "yes", "fresh", "", []string{"JOB_UNKNOWN_VMID", "JOB_UNKNOWN_VMID"}},
		{"its node", job("all 1", "node pve-a", daily, "storage nas"), []float64{1}, nil, "yes", "fresh", "", nil},
		{"another node", job("all 1", "node pve-b", daily, "storage nas"), []float64{1}, nil, "no", "recent", "is restricted to node pve-b", uncovered},
		{"its node left the cluster", nightly, []float64{1}, func(v *model.Backups) { v.Guests[0].Node = "pve-old" }, "no", "recent", "pve-old, which is not a cluster member", uncovered},
		{"a storage that does not exist", job("all 1", daily, "storage gone"), []float64{1}, nil, "no", "recent", "gone, which does not exist", []string{"JOB_BAD_STORAGE", "UNCOVERED"}},
		{"a disabled storage", job("all 1", daily, "storage old"), []float64{1}, nil, "no", "recent", "old, which is disabled", []string{"JOB_BAD_STORAGE", "UNCOVERED"}},
		{"a storage without backups", job("all 1", daily, "storage isos"), []float64{1}, nil, "no", "recent", "isos, which does not allow backup content", []string{"JOB_BAD_STORAGE", "UNCOVERED"}},
		{"a storage of another node", job("all 1", daily, "storage usb"), []float64{1}, nil, "no", "recent", "usb, which is not available on pve-a", []string{"JOB_BAD_STORAGE", "UNCOVERED"}},
		{"the node's default storage", job("all 1", daily), []float64{1}, defaults("nas"), "yes", "fresh", "", nil},
		{"another storage than the node's default", job("all 1", daily), []float64{1}, defaults("pbs"), "yes", "stale", "no backup on pbs", []string{"STALE"}},
		{"a bad default storage", job("all 1", daily), []float64{1}, defaults("isos"), "no", "recent", "isos, which does not allow backup content", []string{"JOB_BAD_STORAGE", "UNCOVERED"}},
		{"no storage, default not read", job("all 1", daily), []float64{1}, nil, "yes", "unknown", "/etc/vzdump.conf could not be read", nil},
		{"into a folder", job("all 1", daily, "dumpdir /srv"), nil, nil, "yes", "unknown", "a dumpdir instead of a storage", nil},

		{"another storage not read, fresh", nightly, []float64{1}, unread(1), "yes", "fresh", "", nil},
		{"another storage not read, old", nightly, []float64{100}, unread(1), "yes", "stale", "", []string{"STALE"}},
		{"another storage not read, none on its own", nightly, nil, unread(1), "yes", "stale", "no backup on nas", []string{"STALE"}},
		{"the job's storage not read", job("all 1", daily, "storage pbs"), []float64{100}, unread(1), "yes", "unknown", "may be on pbs", nil},
		{"the job's storage not read, young elsewhere", job("all 1", daily, "storage pbs"), []float64{1}, unread(1), "yes", "unknown", "may be on pbs", nil},
		{"no job, a storage not read, none seen", "", nil, unread(1), "no", "unknown", "could not be read: old (disabled), pbs", uncovered},
		{"no job, a storage not read, old", "", []float64{100}, unread(1), "no", "unknown", "may be on pbs", uncovered},
		{"an entry of its storage could not be read", nightly, []float64{100}, func(v *model.Backups) { v.Sources[0].Content.Unread = 1 }, "yes", "unknown", "may be on nas", nil},
		{"jobs not read", "", []float64{1}, func(v *model.Backups) { v.JobsRead = false }, "unknown", "unknown", "jobs could not be read", nil},
		{"archives not asked for", nightly, nil, func(v *model.Backups) { v.Asked, v.Sources = false, nil }, "yes", "unknown", "not listed", nil},

		{"weekly, six days", job("all 1", "schedule sat 03:15", "storage nas"), []float64{158}, nil, "yes", "fresh", "", nil},
		{"weekly, eleven days", job("all 1", "schedule sun 01:00", "storage nas"), []float64{264}, nil, "yes", "stale", "", []string{"STALE"}},
		{"working days, seen on Sunday", job("all 1", "schedule mon..fri 02:30", "storage nas"), []float64{61.5}, nil, "yes", "fresh", "", nil},
		{"working days, Friday's is missing", job("all 1", "schedule mon..fri 02:30", "storage nas"), []float64{85.5}, nil, "yes", "stale", "runs every 24 hours", []string{"STALE"}},
		{"working days, the zone is not known", job("all 1", "schedule mon..fri 02:30", "storage nas"), []float64{85.5}, func(v *model.Backups) { v.Zone = nil }, "yes", "fresh", "", nil},
		{"working days, far east", job("all 1", "schedule mon..fri 02:30", "storage nas"), []float64{70.5}, func(v *model.Backups) { v.Zone = time.FixedZone("", 9*3600) }, "yes", "fresh", "", nil},
		{"every two hours, missed", job("all 1", "schedule */2:00", "storage nas"), []float64{3.1}, nil, "yes", "stale", "", []string{"STALE"}},
		{"monthly", job("all 1", "schedule *-*-1 22:00", "storage nas"), []float64{27 * 24}, nil, "yes", "fresh", "", nil},
		{"before 7.1, several days", job("all 1", "dow mon;wed, fri", "starttime 23:30", "storage nas"), []float64{40}, nil, "yes", "fresh", "", nil},
		{"before 7.1, every day", job("all 1", "starttime 01:00", "storage nas"), []float64{40}, nil, "yes", "stale", "", []string{"STALE"}},

		// Each job is held against its own schedule and its own storage.
		{"off-site: dead for 64 days, the other one young", nightly + weekly, []float64{13.5}, also("pbs", 64*24), "yes", "stale", "job offsite: the newest backup on pbs is 64 days old", []string{"STALE"}},
		{"off-site: nothing at all", nightly + weekly, []float64{13.5}, nil, "yes", "stale", "job offsite: no backup on pbs", []string{"STALE"}},
		{"off-site: kept", nightly + weekly, []float64{13.5}, also("pbs", 37), "yes", "fresh", "", nil},
		{"off-site: kept, the nightly one missed", nightly + weekly, []float64{48}, also("pbs", 37), "yes", "stale", "job j: the newest backup on nas", []string{"STALE"}},
		{"off-site: not read", nightly + weekly, []float64{13.5}, unread(1), "yes", "unknown", "job offsite", nil},
		{"off-site: no run was due", nightly + weekly, []float64{13.5}, func(v *model.Backups) { v.Remade = map[int]time.Time{101: ago(30)} }, "yes", "fresh", "", nil},
		{"no run was due, and another guest's archive elsewhere", nightly, nil, func(v *model.Backups) {
			v.Remade = map[int]time.Time{101: ago(10)}
			v.Sources[1].Content.Archives = []parse.Archive{{Volume: "pbs:x", VMID: show.Ptr(101), Type: "lxc", Created: show.Ptr(ago(5)), Notes: "shop"}}
		}, "yes", "unknown", "no run has been due since the guest was created, and the backups", nil},
		{"made by hand on another storage", nightly, []float64{20 * 24}, also("local", 5), "yes", "stale", "on nas is 20 days old", []string{"STALE"}},
		{"made by hand in the afternoon", nightly, []float64{24.8, 20*24 + 13.5, 21*24 + 13.5}, nil, "yes", "stale", "outside its schedule", []string{"STALE"}},
		{"in the afternoon, as every day", nightly, []float64{24.8, 48.8, 72.8}, nil, "yes", "fresh", "", nil},
		{"late in the night, after a long one", nightly, []float64{8, 20*24 + 13.5}, other(102, 11), "yes", "fresh", "", nil},
		{"in the afternoon, after the node was down", job("all 1", daily, "storage nas", "repeat-missed 1"), []float64{24.8, 20 * 24}, nil, "yes", "fresh", "", nil},

		{"the newest could not be verified", nightly, []float64{39, 15}, func(v *model.Backups) {
			v.Sources[0].Content.Archives[1].Verified = parse.VerifyFailed
		}, "yes", "stale", "", []string{"STALE", "VERIFY_FAILED"}},
		{"the only one could not be verified", nightly, []float64{15}, func(v *model.Backups) {
			v.Sources[0].Content.Archives[0].Verified = parse.VerifyFailed
		}, "yes", "never", "it failed verification", []string{"NONE", "VERIFY_FAILED"}},
		{"of the future", nightly, []float64{-5}, nil, "yes", "never", "in the future", []string{"NONE"}},
		{"a template", nightly, []float64{59 * 24}, template, "yes", "fresh", "", nil},
		{"a template without a job", "", nil, template, "no", "never", "", uncovered},

		// What a backup contains.
		{"a VM whose only disk is left out", nightly, []float64{13.5}, vm("scsi0: lvm:vm-101-disk-0,backup=0,size=32G"), "yes", "never", "all disks are excluded with backup=0: scsi0", []string{"DISK_EXCLUDED", "NONE"}},
		{"a VM of which only the firmware's disks are in", nightly, []float64{13.5}, vm("bios: ovmf\nefidisk0: lvm:vm-101-disk-1,size=4M\ntpmstate0: lvm:vm-101-disk-2,size=4M\nscsi0: lvm:vm-101-disk-0,backup=0,size=32G\nide2: local:iso/x.iso,media=cdrom"), "yes", "never", "scsi0", []string{"DISK_EXCLUDED", "NONE"}},
		{"a VM with one disk of two", nightly, []float64{13.5}, vm("scsi0: lvm:vm-101-disk-0,size=32G\nscsi1: lvm:vm-101-disk-1,backup=0,size=32G"), "yes", "fresh", "", []string{"DISK_EXCLUDED"}},
		{"a VM whose archive has no disk in it", nightly, []float64{13.5}, func(v *model.Backups) {
			vm("scsi0: /dev/disk/by-id/ata-X,size=4000G")(v)
			v.Sources[0].Content.Archives[0].Size = show.Ptr(int64(2000))
		}, "yes", "never", "too small to contain a disk", []string{"NONE"}},
		{"a VM without a disk", nightly, []float64{13.5}, func(v *model.Backups) {
			vm("boot: order=net0")(v)
			v.Sources[0].Content.Archives[0].Size = show.Ptr(int64(2000))
		}, "yes", "fresh", "", nil},
	} {
		t.Run(c.name, func(t *testing.T) {
			v := covering(t, c.jobs, c.hours...)
			if c.change != nil {
				c.change(v)
			}
			report := judge.Judge{}.Backups(v)
			r := report.Guests[0]
			if said := r.Reason + " / " + r.CoveredReason; r.Covered != c.covered || r.Verdict != c.verdict || !strings.Contains(said, c.why) {
				t.Errorf("covered %s, %s because %q, want %s, %s because … %s …", r.Covered, r.Verdict, said, c.covered, c.verdict, c.why)
			}
			if (r.Reason == "") != (r.Verdict == model.BackupFresh || r.Verdict == model.BackupRecent) || (r.CoveredReason == "") != (r.Covered == model.Covered) {
				t.Errorf("%s because %q, covered %s because %q", r.Verdict, r.Reason, r.Covered, r.CoveredReason)
			}
			want := c.codes
			if want == nil {
				want = []string{}
			}
			if d := cmp.Diff(want, codes(report)); d != "" {
				t.Error(d)
			}
		})
	}
}

func pool(name string) func(v *model.Backups) {
	return func(v *model.Backups) { v.Guests[0].Pool = name }
}

func unread(i int) func(v *model.Backups) {
	return func(v *model.Backups) { v.Sources[i].Content, v.Sources[i].Reason = nil, "it is not active there" }
}

func defaults(storage string) func(v *model.Backups) {
	return func(v *model.Backups) {
		v.Sites["pve-a"] = model.BackupSite{Defaults: &parse.VzdumpDefaults{Storage: storage}}
	}
}

// also puts one more archive of the guest onto a storage, other one of another guest
// onto nas.
func also(storage string, hours float64) func(v *model.Backups) {
	return func(v *model.Backups) {
		i := slices.IndexFunc(v.Sources, func(s model.BackupSource) bool { return s.Storage == storage })
		v.Sources[i].Content.Archives = append(v.Sources[i].Content.Archives, parse.Archive{Volume: storage + ":backup/y", VMID: show.Ptr(101), Type: "lxc", Created: show.Ptr(ago(hours))})
	}
}

func other(vmid int, hours float64) func(v *model.Backups) {
	return func(v *model.Backups) {
		v.Guests = append(v.Guests, model.Guest{VMID: vmid, Type: "lxc", Node: "pve-a", Template: true})
		v.Sources[0].Content.Archives = append(v.Sources[0].Content.Archives, parse.Archive{Volume: "nas:backup/z", VMID: &vmid, Type: "lxc", Created: show.Ptr(ago(hours))})
	}
}

// vm makes the guest a VM with this configuration.
func vm(config string) func(v *model.Backups) {
	return func(v *model.Backups) {
		g, err := parse.GuestConfigFile("qemu", "", 0, []byte(config+"\n"))
		if err != nil {
			panic(err)
		}
		g.VMID, v.Guests[0].Type = 101, "qemu"
		v.Configs = []parse.GuestConfig{g}
		for i := range v.Sources[0].Content.Archives {
			v.Sources[0].Content.Archives[i].Type = "qemu"
		}
	}
}

func template(v *model.Backups) { v.Guests[0].Template, v.Guests[0].Status = true, model.Stopped }

// Law: whatever storages hold and jobs say, a guest is backed up only if an archive that is
// surely its own can be restored, and is without a backup only if all was read.
func TestNoBackupIsMadeUp(t *testing.T) {
	r := rand.New(rand.NewSource(29))
	pick := func(from ...string) string { return from[r.Intn(len(from))] }
	for range 600 {
		jobs := ""
		for k := range r.Intn(3) {
			jobs += fmt.Sprintf("vzdump: j%d\n\t%s\n\tschedule %s\n\t%s\n", k, pick("all 1", "vmid 101", "vmid 102", "pool prod"),
				pick("02:30", "sat 03:15", "*/2:00", "mon..fri 21:00"), pick("storage nas", "storage pbs", "storage local", "storage usb", "enabled 0"))
		}
		v := covering(t, jobs)
		if r.Intn(4) == 0 {
			v.Remade = map[int]time.Time{101: ago(float64(r.Intn(100)))}
		}
		for i := range v.Sources {
			for range r.Intn(3) {
				a := parse.Archive{Volume: v.Sources[i].Storage + ":x", VMID: show.Ptr(101), Type: pick("lxc", "lxc", "qemu"), Notes: pick("", "web", "shop"), Verified: pick("", "", parse.VerifyFailed)}
				if r.Intn(8) > 0 {
					a.Created = show.Ptr(ago([]float64{1, 13.5, 24.8, 61.5, 300, -3}[r.Intn(6)]))
				}
				v.Sources[i].Content.Archives = append(v.Sources[i].Content.Archives, a)
			}
			if r.Intn(8) == 0 {
				v.Sources[i].Content = nil
			}
		}
		report := judge.Judge{}.Backups(v)
		good, g := model.NewestGood(report.Archives) != nil, report.Guests[0]
		kept := g.Verdict == model.BackupFresh || g.Verdict == model.BackupRecent
		if kept && !good || g.Verdict == model.BackupNever && (good || !v.Whole()) {
			t.Errorf("%s (%s), a good archive: %v, all read: %v\n%s%+v", g.Verdict, g.Reason, good, v.Whole(), jobs, report.Archives)
		}
		for _, day := range report.Calendar(g).Days {
			if day == model.DayMade && !good || (day == model.DayMissing || day == model.DayNone) && !good && !v.Whole() {
				t.Errorf("a day is called %s; a good archive: %v, all read: %v", day, good, v.Whole())
			}
		}
	}
}

// The jobs of a public report: what each takes, who comes close, and who is left.
func TestWhoIsCovered(t *testing.T) {
	v := covering(t, strings.NewReplacer("; ", "\n\t", " | ", "\n").Replace("vzdump: backup-1a2b; enabled 0; node pve-a; schedule thu 07:30; storage nas; vmid 102"+
		" | vzdump: backup-3c4d; enabled 1; pool prod; schedule 21:00; storage pbs"+
		" | vzdump: backup-5e6f; all 1; exclude 101,103; node pve-b; schedule sat 02:00; storage nas"+
		" | vzdump: backup-7788; enabled 1; storage nas; vmid 104, 105;999")+"\n")
	v.Guests = nil
	never, away := "backup-7788 has no schedule, so it only runs manually", "backup-5e6f is restricted to node pve-b"
	want := map[int][]string{}
	for _, g := range []struct {
		vmid       int
		node, pool string
		jobs       []string // that take it, and those that come close, with the reason
	}{
		{101, "pve-a", "prod", []string{"backup-3c4d", "backup-5e6f excludes it"}},
		{102, "pve-a", "", []string{"backup-1a2b is disabled", away}},
		{103, "pve-b", "prod/db", []string{"backup-3c4d selects pool prod, but not its nested pool prod/db", "backup-5e6f excludes it"}},
		{104, "pve-a", "", []string{away, never}},
		{105, "pve-b", "", []string{"backup-5e6f", never}},
		{106, "pve-a", "", []string{away}},
		{107, "pve-a", "production", []string{away}},
	} {
		v.Guests = append(v.Guests, model.Guest{VMID: g.vmid, Node: g.node, Pool: g.pool, Type: "lxc", Status: model.Running})
		want[g.vmid] = g.jobs
	}
	report := judge.Judge{}.Backups(v)
	got := map[int][]string{}
	for _, r := range report.Guests {
		got[r.VMID] = slices.Concat(r.Jobs, show.Each(r.Passed, func(p model.PassedJob) string { return p.Job + " " + p.Reason }))
	}
	if d := cmp.Diff(want, got); d != "" {
		t.Error(d)
	}
	counts := map[string]int{}
	for _, f := range judge.Findings(slices.Concat(report.Findings, report.JobFindings)...) {
		counts[f.Code+" "+string(f.Severity)]++
	}
	if d := cmp.Diff(map[string]int{
		"BACKUP_UNCOVERED warning": 5, "BACKUP_NONE critical": 7, "BACKUP_JOB_DISABLED warning": 1, "BACKUP_JOB_NO_SCHEDULE warning": 1,
		"BACKUP_JOB_UNKNOWN_VMID info": 1,
	}, counts); d != "" {
		t.Error(d)
	}
	takes := map[string]int{}
	for _, j := range report.Jobs {
		takes[j.Job] = j.Guests
	}
	if d := cmp.Diff(map[string]int{"backup-1a2b": 1, "backup-3c4d": 1, "backup-5e6f": 1, "backup-7788": 2}, takes); d != "" {
		t.Error(d)
	}
}

func TestAJobShowsWhatItKeeps(t *testing.T) {
	for _, c := range []struct{ lines, defaults, want string }{
		{"storage nas\n\tprune-backups keep-daily=7,keep-weekly=4", "prune-backups: keep-last=1\n", "keep-daily=7,keep-weekly=4"},
		{"storage nas\n\tmaxfiles 3", "", "keep-last=3"},
		{"storage nas", "prune-backups: keep-last=1\n", "keep-last=1"},
		{"storage nas", "", "keep-all=1"},
		{"storage nas\n\tprune-backups keep-last=3\n\tremove 0", "", "keep-all=1"},
		{"storage pbs\n\tprune-backups keep-last=3", "", "keep-last=3"},
		{"storage pbs", "", ""},
	} {
		v := covering(t, "vzdump: j\n\tall 1\n\tschedule 02:30\n\t"+c.lines+"\n", 1)
		defaults, _, err := parse.ParseVzdumpConf([]byte(c.defaults))
		if err != nil {
			t.Fatal(err)
		}
		for _, node := range v.Nodes {
			v.Sites[node] = model.BackupSite{Defaults: &defaults.VzdumpDefaults}
		}
		if got := (judge.Judge{}).Backups(v).Jobs[0].Retention; got != c.want {
			t.Errorf("%q: got %q, want %q", c.lines, got, c.want)
		}
	}
}

func TestRetention(t *testing.T) {
	for _, c := range []struct {
		name, lines string
		defaults    string
		want        bool
	}{
		{"nothing anywhere", "storage nas", "", true},
		{"the job keeps some", "storage nas\n\tprune-backups keep-last=3", "", false},
		{"the job keeps all", "storage nas\n\tprune-backups keep-all=1", "", true},
		{"keep-all wins over a number", "storage nas\n\tprune-backups keep-all=1,keep-last=2", "", true},
		{"keep-all=0 and a number", "storage nas\n\tprune-backups keep-all=0,keep-last=2", "", false},
		{"the old form", "storage nas\n\tmaxfiles 3", "", false},
		{"the old form without a limit", "storage nas\n\tmaxfiles 0", "", true},
		{"removing is off", "storage nas\n\tprune-backups keep-last=3\n\tremove 0", "", true},
		{"the backup server prunes", "storage pbs", "", false},
		{"the backup server prunes, and the job may not", "storage pbs\n\tremove 0", "", false},
		{"the node's default", "storage nas", "prune-backups: keep-daily=7\n", false},
		{"the node's default keeps all", "storage nas", "prune-backups: keep-all=1\n", true},
	} {
		t.Run(c.name, func(t *testing.T) {
			v := covering(t, "vzdump: j\n\tall 1\n\tschedule 02:30\n\t"+c.lines+"\n", 1)
			d, _, err := parse.ParseVzdumpConf([]byte(c.defaults))
			if err != nil {
				t.Fatal(err)
			}
			v.Sites["pve-a"] = model.BackupSite{Defaults: &d.VzdumpDefaults}
			got := slices.ContainsFunc(judge.Findings(judge.Judge{}.Backups(v).JobFindings...), func(f judge.Finding) bool { return f.Code == "BACKUP_NO_RETENTION" })
			if got != c.want {
				t.Errorf("got %v, want %v", got, c.want)
			}
		})
	}
}

// noted gives the archives, in their order, these notes.
func noted(notes ...string) func(v *model.Backups) {
	return func(v *model.Backups) {
		for i, n := range notes {
			v.Sources[0].Content.Archives[i].Notes = n
		}
	}
}

// A VMID says little: an archive counts only where nothing speaks against it.
func TestWhoseAnArchiveIs(t *testing.T) {
	const mine, theirs = "home, web, pve-a, 101", "host2, webshop, pve-x, 101"
	east := func(name string, sure bool) func(v *model.Backups) {
		return func(v *model.Backups) {
			v.Others = map[string][]model.Tenant{"nas": {{Cluster: "east", Sure: sure, Guests: map[int]model.Guest{101: {VMID: 101, Type: "lxc", Name: name}}}}}
		}
	}
	logged := func(hours float64) func(v *model.Backups) {
		return func(v *model.Backups) {
			v.Runs[101] = &model.BackupRun{Node: "pve-a", Type: "lxc", Result: "ok", At: show.Ptr(ago(hours))}
		}
	}
	for _, c := range []struct {
		name    string
		hours   []float64
		change  []func(v *model.Backups)
		verdict string
		codes   []string
	}{
		{"without notes", []float64{13}, nil, "fresh", nil},
		{"its name", []float64{13}, []func(*model.Backups){noted("web")}, "fresh", nil},
		{"another name: renamed, or another guest", []float64{13}, []func(*model.Backups){noted("mailserver")}, "unknown", nil},
		{"another name, but the node's log tells of it", []float64{13}, []func(*model.Backups){noted("mailserver"), logged(13)}, "fresh", nil},
		{"another name, and the log is of an older one", []float64{13, 61}, []func(*model.Backups){noted("mailserver", ""), logged(61)}, "unknown", nil},
		{"another name, and old in any case", []float64{400 * 24}, []func(*model.Backups){noted("mailserver")}, "stale", []string{"STALE"}},
		{"words of a person", []float64{13}, []func(*model.Backups){noted("before the upgrade")}, "fresh", nil},
		{"a template without a name", []float64{13}, []func(*model.Backups){noted("pve-a: 101")}, "fresh", nil},
		{"a VM without a name", []float64{13}, []func(*model.Backups){noted("VM 101"), func(v *model.Backups) { v.Guests[0].Name = "VM 101" }}, "fresh", nil},
		{"a word that all guests have", []float64{13}, []func(*model.Backups){noted("weekly"), func(v *model.Backups) {
			other(102, 12)(v)
			v.Sources[0].Content.Archives[1].Notes = "weekly"
		}}, "fresh", nil},
		{"the job's name", []float64{13}, []func(*model.Backups){noted("j")}, "fresh", nil},
		{"younger ones of another cluster", []float64{13, 37, 120 * 24}, []func(*model.Backups){noted(theirs, theirs, mine)}, "stale", []string{"STALE", "STORAGE_SHARED"}},
		{"younger ones of its own", []float64{13, 37}, []func(*model.Backups){noted(mine, theirs)}, "fresh", nil},
		{"a cluster that uses the place has the number too", []float64{13}, []func(*model.Backups){east("db", true)}, "unknown", []string{"STORAGE_SHARED"}},
		{"so it may be", []float64{13}, []func(*model.Backups){east("db", false)}, "unknown", []string{"STORAGE_SHARED"}},
		{"but the notes name this one", []float64{13}, []func(*model.Backups){east("db", true), noted("web")}, "fresh", []string{"STORAGE_SHARED"}},
		{"but the log tells of it", []float64{13}, []func(*model.Backups){east("db", true), logged(13)}, "fresh", []string{"STORAGE_SHARED"}},
		{"and the notes name the other one", []float64{13}, []func(*model.Backups){east("db", true), noted("db")}, "never", []string{"NONE", "STORAGE_SHARED"}},
		{"both have one name", []float64{13}, []func(*model.Backups){east("web", true), noted("web")}, "unknown", []string{"STORAGE_SHARED"}},
		{"of a container that was made anew", []float64{13}, []func(*model.Backups){func(v *model.Backups) { v.Remade = map[int]time.Time{101: ago(2)} }}, "never", []string{"NONE"}},
		{"of a VM that had the number", []float64{13}, []func(*model.Backups){func(v *model.Backups) { v.Sources[0].Content.Archives[0].Type = "qemu" }}, "never", []string{"NONE", "OWNER_UNKNOWN"}},
	} {
		t.Run(c.name, func(t *testing.T) {
			v := covering(t, job("all 1", "schedule 02:30", "storage nas"), c.hours...)
			for _, change := range c.change {
				change(v)
			}
			report := judge.Judge{}.Backups(v)
			if r := report.Guests[0]; r.Verdict != c.verdict {
				t.Errorf("%s because %s, want %s", r.Verdict, r.Reason, c.verdict)
			}
			if c.codes == nil {
				c.codes = []string{}
			}
			if d := cmp.Diff(c.codes, codes(report)); d != "" {
				t.Error(d)
			}
		})
	}
}

// A guest without a backup is only new until the first of its jobs should have run.
func TestNewGuestWithoutBackup(t *testing.T) {
	monthly := "vzdump: offsite\n\tall 1\n\tschedule *-*-1 03:00\n\tstorage pbs\n"
	for _, c := range []struct {
		jobs string
		days float64
		want judge.Severity
	}{
		{job("all 1", "schedule 02:30", "storage nas") + monthly, 1, judge.Info},
		{job("all 1", "schedule 02:30", "storage nas") + monthly, 5, judge.Critical},
		{monthly, 5, judge.Info},
		{"", 1, judge.Info},
		{"", 5, judge.Critical},
	} {
		v := covering(t, c.jobs)
		v.Remade = map[int]time.Time{101: ago(c.days * 24)}
		for _, f := range judge.Findings(judge.Judge{}.Backups(v).Findings...) {
			if f.Code == "BACKUP_NONE" && f.Severity != c.want {
				t.Errorf("made %v days ago: %s, want %s; jobs:\n%s", c.days, f.Severity, c.want, c.jobs)
			}
		}
	}
}

// No job reaches a guest on a node that left, so none is to be changed.
func TestAdviceForANodeThatLeft(t *testing.T) {
	v := covering(t, job("all 1", "schedule 02:30", "storage nas"), 1)
	v.Guests[0].Node = "pve-old"
	if f := judge.Findings(judge.Judge{}.Backups(v).Findings...); len(f) != 1 || !strings.Contains(f[0].Fix, "whether pve-old still exists") {
		t.Errorf("%+v", f)
	}
}

// Only where the last run's archive is gone does anything prune it.
func TestTheLastRunsArchive(t *testing.T) {
	for verified, want := range map[string]bool{"": false, parse.VerifyFailed: false, "gone": true} {
		v := covering(t, job("all 1", "schedule 02:30", "storage nas"), 13.5, 61.5)
		v.Runs[101] = &model.BackupRun{Node: "pve-a", Type: "lxc", Result: "ok", At: show.Ptr(ago(13.5))}
		v.Sources[0].Content.Archives[0].Verified = verified
		if verified == "gone" {
			v.Sources[0].Content.Archives = v.Sources[0].Content.Archives[1:]
		}
		if got := slices.ContainsFunc(judge.Findings(judge.Judge{}.Backups(v).Findings...), func(f judge.Finding) bool { return strings.Contains(f.Fix, "its backup is gone") }); got != want {
			t.Errorf("%q: got %v, want %v", verified, got, want)
		}
	}
}

// Whoever removes an archive must know that nobody lives on it.
func TestArchivesOfNoGuest(t *testing.T) {
	of := func(storage string, at float64) func(v *model.Backups) {
		return func(v *model.Backups) {
			i := slices.IndexFunc(v.Sources, func(s model.BackupSource) bool { return s.Storage == storage })
			v.Sources[i].Content.Archives = append(v.Sources[i].Content.Archives, parse.Archive{Volume: storage + ":x", VMID: show.Ptr(140), Type: "qemu", Created: show.Ptr(ago(at))})
		}
	}
	for _, c := range []struct {
		name   string
		change []func(v *model.Backups)
		want   []string
	}{
		{"in a folder of the node", []func(*model.Backups){of("local", 900)}, []string{"ORPHAN"}},
		{"on a disk that is plugged in", []func(*model.Backups){of("usb", 900)}, []string{"OWNER_UNKNOWN"}},
		{"on a NAS", []func(*model.Backups){of("nas", 900)}, []string{"OWNER_UNKNOWN"}},
		{"on a backup server", []func(*model.Backups){of("pbs", 900)}, []string{"OWNER_UNKNOWN"}},
		{"on a backup server, and the log tells of the last one", []func(*model.Backups){of("pbs", 900), of("pbs", 924), func(v *model.Backups) {
			v.Runs[140] = &model.BackupRun{Node: "pve-b", Type: "qemu", Result: "ok", At: show.Ptr(ago(900))}
		}}, []string{"ORPHAN"}},
		{"and somebody has written since", []func(*model.Backups){of("pbs", 900), of("pbs", 12), func(v *model.Backups) {
			v.Runs[140] = &model.BackupRun{Node: "pve-b", Type: "qemu", Result: "ok", At: show.Ptr(ago(900))}
		}}, []string{"ORPHAN", "OWNER_UNKNOWN"}},
		{"and one has no time, so it may be younger", []func(*model.Backups){of("pbs", 900), of("pbs", 12), func(v *model.Backups) {
			v.Runs[140] = &model.BackupRun{Node: "pve-b", Type: "qemu", Result: "ok", At: show.Ptr(ago(900))}
			for _, s := range v.Sources {
				if s.Storage == "pbs" {
					s.Content.Archives[1].Created = nil
				}
			}
		}}, []string{"ORPHAN", "OWNER_UNKNOWN"}},
		{"of a guest of another cluster", []func(*model.Backups){of("pbs", 12), func(v *model.Backups) {
			v.Others = map[string][]model.Tenant{"pbs": {{Cluster: "east", Sure: true, Guests: map[int]model.Guest{140: {VMID: 140, Type: "qemu"}}}}}
		}}, []string{"PBS_SHARED_NO_NAMESPACE"}},
	} {
		t.Run(c.name, func(t *testing.T) {
			v := covering(t, "")
			v.Guests = nil
			for _, change := range c.change {
				change(v)
			}
			if d := cmp.Diff(c.want, codes(judge.Judge{}.Backups(v))); d != "" {
				t.Error(d)
			}
		})
	}
}

// A backup that is late by its job's interval can be accepted as any other finding.
func TestALateBackupIsAccepted(t *testing.T) {
	j := judge.Judge{Accepted: func(*judge.Finding) string { return "a test machine" }}
	r := j.Backups(covering(t, job("all 1", "schedule 02:30", "storage nas"), 120))
	for _, f := range judge.Findings(r.Findings...) {
		if f.Accepted == "" {
			t.Errorf("%s is not accepted", f.Code)
		}
	}
	if len(r.Findings) == 0 {
		t.Error("no finding")
	}
}

// A node keeps the log of a guest's last run for ever.
func TestAFailureThatIsOver(t *testing.T) {
	for _, c := range []struct {
		name   string
		change func(v *model.Backups)
		want   []string
	}{
		{"last night", func(*model.Backups) {}, []string{"JOB_FAILED"}},
		{"an archive since, by the new node", func(v *model.Backups) { also("nas", 5)(v) }, []string{}},
		{"an archive since, on another storage", func(v *model.Backups) { also("pbs", 5)(v) }, []string{"MISSED"}},
		{"the zone is not known", func(v *model.Backups) { also("nas", 5)(v); v.Runs[101].At = nil }, []string{"JOB_FAILED"}},
		{"the zone is not known, and it was long ago", func(v *model.Backups) {
			also("nas", 5)(v)
			v.Runs[101].At, v.Runs[101].StartedLocal = nil, "2026-08-01 02:30:01"
		}, []string{}},
		{"of a VM that had the number", func(v *model.Backups) { v.Runs[101].Type = "qemu" }, []string{"MISSED"}},
	} {
		t.Run(c.name, func(t *testing.T) {
			v := covering(t, job("all 1", "schedule 02:30", "storage nas"), 30)
			v.Runs[101] = &model.BackupRun{Node: "pve-b", Type: "lxc", Result: "failed", Failure: "no space", StartedLocal: ago(13.5).Format(time.DateTime), At: show.Ptr(ago(13.5))}
			c.change(v)
			if d := cmp.Diff(c.want, codes(judge.Judge{}.Backups(v))); d != "" {
				t.Error(d)
			}
		})
	}
}

// One failure takes the guest and its archive, whatever the storages are called.
func TestArchiveOnTheGuestsOwnDisks(t *testing.T) {
	storage := func(id, kind string, change func(s *parse.StorageConfig)) parse.StorageConfig {
		s := parse.StorageConfig{ID: id, Type: kind, Content: []string{"backup", "images"}}
		change(&s)
		return s
	}
	for _, c := range []struct {
		name     string
		to, from parse.StorageConfig
		mounts   []parse.Mount
		want     bool
	}{
		{"a folder on the pool", storage("nas", "dir", func(s *parse.StorageConfig) { s.Path = "/tank/backup" }), storage("vms", "zfspool", func(s *parse.StorageConfig) { s.Pool = "tank/vms" }), []parse.Mount{{Source: "tank/backup", Target: "/tank/backup", Type: "zfs"}}, true},
		{"a folder on another pool", storage("nas", "dir", func(s *parse.StorageConfig) { s.Path = "/big/backup" }), storage("vms", "zfspool", func(s *parse.StorageConfig) { s.Pool = "tank/vms" }), []parse.Mount{{Source: "big/backup", Target: "/big/backup", Type: "zfs"}}, false},
		{"two exports of one NAS", storage("nas", "nfs", func(s *parse.StorageConfig) { s.Server, s.Export, s.Shared = "10.0.0.5", "/backup", true }), storage("vms", "nfs", func(s *parse.StorageConfig) { s.Server, s.Export, s.Shared = "10.0.0.5", "/vms", true }), nil, true},
		{"two NAS", storage("nas", "nfs", func(s *parse.StorageConfig) { s.Server, s.Export, s.Shared = "10.0.0.5", "/backup", true }), storage("vms", "nfs", func(s *parse.StorageConfig) { s.Server, s.Export, s.Shared = "10.0.0.6", "/backup", true }), nil, false},
		{"the system's own group", storage("nas", "dir", func(s *parse.StorageConfig) { s.Path = "/var/lib/vz" }), storage("vms", "lvmthin", func(s *parse.StorageConfig) { s.VGName, s.ThinPool = "pve", "data" }), []parse.Mount{{Source: "/dev/mapper/pve-root", Target: "/", Type: "ext4"}}, true},
	} {
		t.Run(c.name, func(t *testing.T) {
			v := covering(t, job("all 1", "schedule 02:30", "storage nas"), 13)
			vm("scsi0: vms:vm-101-disk-0,size=32G")(v)
			v.Storages = []parse.StorageConfig{c.to, c.from}
			v.Sites["pve-a"] = model.BackupSite{Mounts: c.mounts, Spot: model.Spot{Node: "pve-a"}}
			if got := slices.Contains(codes(judge.Judge{}.Backups(v)), "SAME_POOL"); got != c.want {
				t.Errorf("got %v, want %v", got, c.want)
			}
		})
	}
}
