package guests

import (
	"context"
	"fmt"
	"regexp"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"pvelens/allowlist"
	"pvelens/fixtures"
	"pvelens/tools/session"
	"pvelens/tools/tests/collecttest"
	"pvelens/tools/tests/harness"
)

const (
	stackQuestion = `inspect_compose_stack {"guest":102,"project":"wiki","detail":"detailed"}`
	siteQuestion  = `diagnose {"subject":"` + harness.WikiURL + `"}`
	guestQuestion = `diagnose {"subject":"102"}`
	oldDiskUsed   = "500000000000"
	slowNote      = "storage oldhdd is slow to respond"
)

// An oldDiskLab is a [harness.VMHomelab] with a storage that only pvesh can list, behind one lasting
// server in simulated time.
type oldDiskLab struct {
	t   *testing.T
	env *session.Env

	mu                sync.Mutex
	edits             [][2]string // of every command's output
	content           string
	takes             time.Duration
	exit              int
	started, finished int // listings through pvesh, of any storage
}

func oldArchive(vmid int) string {
	return fmt.Sprintf(`[{"content":"backup","ctime":1795919580,"format":"vma.zst","size":3000000,"subtype":"qemu","vmid":%d,`+
		`"volid":"oldhdd:backup/vzdump-qemu-%[1]d-2026_11_29-02_33_00.vma.zst"}]`, vmid)
}

func withOldDisk(t *testing.T, name string, story func(*oldDiskLab)) {
	t.Run(name, func(t *testing.T) {
		synctest.Test(t, func(t *testing.T) {
			h := harness.NewVMHomelab(1)
			h.Wiki().Inspected = map[string]any{"mounts": []map[string]string{{"type": "bind", "src": "/srv/wiki", "dst": "/data"}}}
			sc := harness.WithBundles(h.Scenario(t))
			lab := &oldDiskLab{t: t, content: oldArchive(900)}
			lab.insertBefore("/etc/pve/storage.cfg:lvmthin: local-lvm", "/etc/pve/storage.cfg:dir: oldhdd\n/etc/pve/storage.cfg:\tpath /mnt/oldhdd\n/etc/pve/storage.cfg:\tcontent backup,images\n")
			lab.insertBefore("pve-storage-9.0/birch/tank", "pve-storage-9.0/birch/oldhdd:1795967995:2000000000000:"+oldDiskUsed+"\n")
			lab.insertBefore("tank /tank zfs", "/dev/sdz1 /mnt/oldhdd ext4 rw\n")
			lab.insertBefore("ext4 6291456 ", "ext4 900000 100 2000000000000 "+oldDiskUsed+" 1400000000000 /dev/sdz1 /mnt/oldhdd\n")
			lab.env = collecttest.Replay(t, sc, fixtures.Options{Spoil: lab.reply})
			lab.env.At = &sc.Clock
			defer time.Sleep(time.Hour) // listings outlast their calls
			story(lab)
		})
	})
}

func (l *oldDiskLab) replace(old, text string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.edits = append(l.edits, [2]string{old, text})
}

func (l *oldDiskLab) insertBefore(old, text string) { l.replace(old, text+old) }

func (l *oldDiskLab) respondAfter(takes time.Duration, exit int) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.takes, l.exit = takes, exit
}

func (l *oldDiskLab) backUpToIt() {
	l.content = oldArchive(102)
	l.replace("storage shelf", "storage oldhdd")
}

func (l *oldDiskLab) reply(_ context.Context, _ string, c allowlist.Command, a fixtures.Answer) fixtures.Answer {
	l.mu.Lock()
	defer l.mu.Unlock()
	if c.ID() == "backups" || c.ID() == "content" {
		l.started++
		if takes := l.takes; c.Values()["storage"][0] == "oldhdd" {
			a = fixtures.Answer{Stdout: []byte(l.content), Exit: l.exit}
			l.mu.Unlock()
			time.Sleep(takes)
			l.mu.Lock()
		}
		l.finished++
	}
	for _, edit := range l.edits {
		a.Stdout = []byte(strings.ReplaceAll(string(a.Stdout), edit[0], edit[1]))
	}
	return a
}

// ask checks the listings so far, and that the answer has some texts, or lacks those that begin with "!".
func (l *oldDiskLab) ask(question string, started, finished int, texts ...string) string {
	l.t.Helper()
	answer := harness.Ask(l.t, l.env, question)
	synctest.Wait()
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.started != started || l.finished != finished {
		l.t.Errorf("%s: %d listings have started and %d finished, want %d and %d", question, l.started, l.finished, started, finished)
	}
	for _, text := range texts {
		if bare, isUnwanted := strings.CutPrefix(text, "!"); strings.Contains(answer, bare) == isUnwanted {
			l.t.Errorf("%s: want %s in %s", question, text, answer)
		}
	}
	return answer
}

func TestStorageListingIsReusedWithItsAge(t *testing.T) {
	varying := regexp.MustCompile(`,"(reused_age_s":\d+|sources":\[.*?\]|collected_at":".*?"|judged_at":".*?")`)
	for _, question := range []string{
		stackQuestion, siteQuestion, guestQuestion, `guest_health_summary {"guest":102}`,
		`diagnose {"subject":"nightly"}`, `diagnose {"subject":"shelf"}`, `list_backups {"storage":"shelf"}`,
	} {
		withOldDisk(t, question, func(l *oldDiskLab) {
			first := l.ask(question, 1, 1, "!reused_age_s")
			time.Sleep(30 * time.Second)
			second := l.ask(question, 1, 1, `"reused_age_s":3`)
			if varying.ReplaceAllString(first, "") != varying.ReplaceAllString(second, "") {
				l.t.Errorf("reuse changed the answer:\n%s\n%s", first, second)
			}
			time.Sleep(10 * time.Minute)
			l.ask(question, 2, 2, "!reused_age_s")
		})
	}
}

func TestStorageListingIsRepeatedForQuestionsAboutIt(t *testing.T) {
	withOldDisk(t, "all", func(l *oldDiskLab) {
		l.backUpToIt()
		l.ask(siteQuestion, 1, 1)
		l.content = "[]"
		for i, question := range []string{"list_backups {}", `list_backups {"storage":"oldhdd"}`, `backup_coverage {"guest":102}`, "status {}"} {
			l.ask(question, i+2, i+2, "!reused_age_s")
		}
		l.ask(stackQuestion, 5, 5, `"verdict":"stale"`)
	})
}

func TestStorageListingIsRepeatedAfterASignOfChange(t *testing.T) {
	task := func(line string) func(*oldDiskLab) {
		return func(l *oldDiskLab) {
			l.insertBefore("UPID:birch:000059E2", "UPID:birch:00006000:000F1000:6B0C4B00:"+line+"\n/var/log/pve/tasks/active:")
		}
	}
	for name, change := range map[string]func(*oldDiskLab){
		"deleted in Proxmox": task("imgdel:102@oldhdd:root@pam: 1 6B0C4C00 OK"),
		"a task runs":        task("vzdump:101:root@pam: 0"),
		"deleted by hand":    func(l *oldDiskLab) { l.replace(" "+oldDiskUsed, " 499997000000") },
		"another path":       func(l *oldDiskLab) { l.replace("path /mnt/oldhdd", "path /mnt/oldhdd/new") },
		"a minute":           func(*oldDiskLab) { time.Sleep(time.Minute) },
	} {
		withOldDisk(t, name, func(l *oldDiskLab) {
			l.backUpToIt()
			l.ask(stackQuestion, 1, 1, `"verdict":"fresh"`)
			task("vncproxy:102:root@pam: 0")(l)
			l.ask(stackQuestion, 1, 1, `"verdict":"fresh"`)
			l.content = "[]"
			change(l)
			l.ask(stackQuestion, 2, 2, `!"verdict":"fresh"`, "!reused_age_s")
		})
	}
}

func TestStorageListingNeverHidesAMissingDisk(t *testing.T) {
	withOldDisk(t, "only pvesh lists it", func(l *oldDiskLab) {
		l.replace("scsi0: local-lvm:vm-102", "scsi1: oldhdd:102/vm-102-disk-1.raw\n/etc/pve/nodes/birch/qemu-server/102.conf:scsi0: local-lvm:vm-102")
		l.content = `[{"content":"images","vmid":102,"volid":"oldhdd:102/vm-102-disk-1.raw"}]`
		l.ask(guestQuestion, 1, 1, "!GUEST_DISK_MISSING")
		l.content = `[{"content":"images","vmid":900,"volid":"oldhdd:900/vm-900-disk-1.raw"}]`
		l.respondAfter(15*time.Second, 0)
		l.ask(guestQuestion, 2, 2, "GUEST_DISK_MISSING")
	})
	withOldDisk(t, "beside an orphan", func(l *oldDiskLab) {
		l.replace(": local-lvm:vm-101-disk-0", ": local-lvm:vm-101-disk-7")
		l.ask(guestQuestion, 2, 2)
		l.ask(guestQuestion, 2, 2, "!GUEST_DISK_MISSING")
		l.replace(`vm-102-disk-0"`, `vm-102-disk-8"`)
		l.ask(guestQuestion, 3, 3, "GUEST_DISK_MISSING")
	})
}

func TestStorageListingThatIsSlowIsNotAwaited(t *testing.T) {
	const timedOut = 124
	for _, question := range []string{stackQuestion, siteQuestion} {
		withOldDisk(t, "unrelated "+question, func(l *oldDiskLab) {
			l.respondAfter(30*time.Second, timedOut)
			l.ask(question, 1, 0, `"complete":true`, slowNote)
			l.ask(question, 1, 0, `"complete":true`, slowNote)
			time.Sleep(time.Minute)
			l.respondAfter(3*time.Second, 0)
			l.ask(question, 2, 1, `"complete":true`, slowNote)
			time.Sleep(2 * time.Minute)
			l.ask(question, 2, 2, "reused_age_s", "!"+slowNote)
		})
	}
	withOldDisk(t, "a site needs no backup", func(l *oldDiskLab) {
		l.backUpToIt()
		l.respondAfter(30*time.Second, timedOut)
		l.ask(siteQuestion, 1, 0, `"complete":true`, slowNote, "!BACKUP_")
	})
	withOldDisk(t, "it may have the only backup", func(l *oldDiskLab) {
		l.replace("vzdump-qemu-102", "vzdump-qemu-901")
		l.replace("enabled 1", "enabled 0")
		l.respondAfter(30*time.Second, timedOut)
		l.ask(stackQuestion, 1, 0, `"complete":false`, `"verdict":"unknown"`, slowNote, "!BACKUP_NONE")
	})
	withOldDisk(t, "the job's target, only after a timeout", func(l *oldDiskLab) {
		l.backUpToIt()
		l.respondAfter(15*time.Second, 0)
		l.ask(stackQuestion, 1, 1, `"verdict":"fresh"`)
		time.Sleep(time.Minute)
		l.respondAfter(30*time.Second, timedOut)
		l.ask(guestQuestion, 2, 2, `"complete":false`)
		l.ask(stackQuestion, 3, 2, `"complete":false`, `"verdict":"unknown"`)
	})
}
