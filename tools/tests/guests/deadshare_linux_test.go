package guests

import (
	"context"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"pvelens/allowlist"
	"pvelens/fixtures"
	"pvelens/fixtures/scenarios"
	"pvelens/fixtures/testdata/testbed"
	"pvelens/tools/collect"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/recent"
	"pvelens/tools/collect/survey"
	"pvelens/tools/model/services"
	"pvelens/tools/recording"
	"pvelens/tools/session"
	"pvelens/tools/tests/collecttest"
	"pvelens/tools/tests/harness"
	"pvelens/tools/topics/containers"
)

// sharedMachine has two shares below /mnt, and two at the top. In its /proc, tests can add processes.
const sharedMachine = `
	mkdir -p /mnt/photos /mnt/media /nas /data /opt/app /busybox
	busybox --install -s /busybox
	touch /opt/app/app.yml
	mount --mkdir -t tmpfs tmpfs /srv
	touch /srv/on-another-disk.yml
	mount --mkdir --bind /proc /run/proc
	mount -t tmpfs tmpfs /proc
	ln -s /run/proc/1 /run/proc/self /run/proc/mounts /proc/`

// mountDeadShare mounts a filesystem that nobody serves.
func mountDeadShare(t *testing.T, directory string) {
	device, err := syscall.Open("/dev/fuse", syscall.O_RDWR|syscall.O_CLOEXEC, 0)
	if err != nil {
		t.Skipf("needs FUSE: %v", err)
	}
	t.Cleanup(func() { _ = syscall.Close(device) })
	if err := syscall.Mount("nas:", directory, "fuse.sshfs", 0, fmt.Sprintf("fd=%d,rootmode=40000,user_id=0,group_id=0", device)); err != nil {
		t.Fatal(err)
	}
}

var fileSearch = regexp.MustCompile(`-(changed-files|busybox-changes|mount-owners|mount-points|trees)$|qemu-system-files`)

// searchingHere runs the searches of every machine of a scenario on the test's own files.
func searchingHere(t *testing.T, sc fixtures.Scenario, route testbed.Route) *session.Env {
	var first sync.Once
	return collecttest.Replay(t, sc, fixtures.Options{Spoil: func(ctx context.Context, _ string, c allowlist.Command, a fixtures.Answer) fixtures.Answer {
		if !fileSearch.MatchString(c.ID()) {
			return a
		}
		if pids := slices.Concat(c.Values()["init"], c.Values()["pid"]); pids != nil {
			first.Do(func() { _ = os.Symlink("1", "/proc/"+pids[0]) }) // the machine's init, which may exist
		}
		a = local{ctx: ctx}.run(route.Argv(c))
		if c.Form().EntersGuest() {
			return recording.GuestExec(a)
		}
		return a
	}})
}

func TestADeadShareHidesOnlyItsDirectory(t *testing.T) {
	testbed.Slow(t)
	if !testbed.Isolated(t) {
		return
	}
	routes := testbed.Routes(t, 1)
	testbed.EmptyMachine(t)
	testbed.StandInForQM(t, `[ $vmid != 102 ] || PATH=/busybox; "$@"`)
	testbed.SetUp(t, sharedMachine)
	guests := []string{"104", "110"} // an LXC container and a VM
	for _, guest := range guests {
		for _, m := range mountOwners(t, collecttest.Replay(t, fixtures.Homelab(), fixtures.Options{}), guest).Mounts {
			testbed.SetUp(t, `install -d -o 101234 "$1"`, m.Source)
		}
	}
	for _, directory := range []string{"/mnt/photos", "/mnt/media", "/nas", "/data"} {
		mountDeadShare(t, directory)
	}
	var waiting sync.WaitGroup // each case mostly waits for time limits
	defer waiting.Wait()
	for _, route := range routes {
		run := func(name string, sc fixtures.Scenario, subject string, check func(*testing.T, *session.Env, string)) {
			waiting.Go(func() {
				t.Run(fmt.Sprint(name, " ", subject, " ", route), func(t *testing.T) { check(t, searchingHere(t, sc, route), subject) })
			})
		}
		for _, guest := range guests {
			run("owners", fixtures.Homelab(), guest, checkOwnersBesideShares)
			run("changes", fixtures.Homelab(), "guest/"+guest, checkChangesBesideShares)
		}
		run("changes", fixtures.Homelab(), "node/pve1", checkChangesBesideShares)
		run("changes", scenarios.Cluster(t, "compose-number-gap"), "host/", checkChangesBesideShares)
		run("changes with BusyBox", scenarios.Cluster(t, "haos-healthy"), "guest/102", checkChangesBesideShares)
	}
}

func mountOwners(t *testing.T, env *session.Env, guest string) *containers.WorkloadList {
	return harness.MustCall[*containers.WorkloadList](t, env, "list_workloads", `{"subject":"`+guest+`","topic":"mount_owners"}`)
}

func checkOwnersBesideShares(t *testing.T, env *session.Env, guest string) {
	list, known := mountOwners(t, env, guest), 0
	for _, m := range list.Mounts {
		isLocal := strings.HasPrefix(m.Source, "/opt/") || strings.HasPrefix(m.Source, "/var/lib/")
		switch {
		case isLocal && m.UID != nil && *m.UID%100000 == 1234:
			known++
		case isLocal, strings.HasPrefix(m.Source, "/mnt/") && m.UID != nil:
			t.Errorf("got %+v", m)
		}
	}
	problems := fmt.Sprint(list.Problems)
	omitted := map[string]string{"104": "left out /mnt, container immich-server ", "110": "left out /mnt "}[guest]
	if known == 0 || list.Complete || !strings.Contains(problems, omitted) || !strings.Contains(problems, "/mnt/photos") {
		t.Errorf("%d owners are known, with the problems %s", known, problems)
	}
}

func checkChangesBesideShares(t *testing.T, env *session.Env, subject string) {
	var history recent.History
	harness.InSession(t, env, func(s *session.Session) error {
		s.Whole = true
		inv, _ := collect.ReadInventory(s, inventory.NeedConfigs) // nil without nodes
		hosts := survey.All(s, inv, nil)
		s.Judged = time.Now()
		history = recent.Read(s, inv, hosts[slices.IndexFunc(hosts, func(h services.Host) bool { return strings.HasPrefix(h.Subject, subject) })])
		return nil
	})
	app := []services.Service{{Name: "app"}}
	leads, gaps := fmt.Sprint(history.Leads(app)), history.Gaps(app)
	want := []string{"some changed files were not read: the search timed out, and left out /mnt"}
	if !strings.Contains(leads, " /opt/app/app.yml") || strings.Contains(leads, "another-disk") || !slices.Equal(gaps, want) || len(history.Errors) != 1 {
		t.Errorf("got %s, with the gaps %q", leads, gaps)
	}
}
