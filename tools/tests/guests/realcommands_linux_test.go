package guests

import (
	"bytes"
	"fmt"
	"os/exec"
	"regexp"
	"strings"
	"testing"

	"pvelens/allowlist"
	"pvelens/fixtures"
	"pvelens/fixtures/testdata/testbed"
)

// hostFiles makes the searches start their programs, and meets the preconditions that a gate checks.
const hostFiles = `
	mkdir -p /etc/pve /run/systemd/system /var/spool/cron/crontabs /var/lib/proxmox-backup /var/log/journal
	echo '@daily /bin/true' >/var/spool/cron/crontabs/root
	echo '{"package_status":[]}' >/var/lib/proxmox-backup/pkg-state.json
	echo started >/var/log/app.log
	touch /usr/sbin/proxmox-backup-manager
	cp /bin/sleep /run/dockerd
	/run/dockerd 3600 >/dev/null 2>&1 &`

var digits = regexp.MustCompile(`\d+`)

// outcomeOf leaves out what differs between runs: the output's text, and processes that have ended.
func outcomeOf(a fixtures.Answer) string {
	outcome := fmt.Sprintf("failed: %t, has output: %t\n", a.Exit < 0 || a.Exit > 2, len(a.Stdout) > 0)
	for line := range strings.Lines(string(a.Stderr)) {
		if !strings.Contains(line, "/proc/") {
			outcome += digits.ReplaceAllString(line, "N")
		}
	}
	return outcome
}

func TestHostCommandsAsTheyAreSent(t *testing.T) {
	testbed.Slow(t)
	if !testbed.Isolated(t) {
		return
	}
	routes := testbed.Routes(t, allowlist.MaxTimeFactor)
	testbed.EmptyMachine(t)
	testbed.SetUp(t, hostFiles)
	testbed.ImitateRootlessDocker(t)
	host := local{ctx: t.Context(), env: []string{allowlist.GuestPath, "LC_ALL=C.UTF-8", "HOME=/"}}

	t.Run("prefixes change no outcome", func(t *testing.T) {
		compared := 0
		for _, f := range allowlist.Forms() {
			_, missing := exec.LookPath(f.Argv[0])
			_, needs := f.After()
			if missing != nil || f.Costly() || f.ID == allowlist.ClientOnly || needs == "podman" || needs == "zfs" || needs == "lvm" {
				continue // TestRealPodman has its runtime running
			}
			compared++
			testbed.SetUp(t, `
				if [ "$1" = docker ]; then rm -f /usr/bin/pvesh; else touch /usr/bin/pvesh; fi
				echo "pve-storage-9.0/pve1/local:$(date +%s):9:1" >/etc/pve/.rrd`, string(f.Role))
			c, host := testbed.SampleCommand(f), host
			host.env = []string{allowlist.GuestPath, f.Locale(), "HOME=/"}
			want := outcomeOf(host.run(c.Argv()))
			for _, route := range routes {
				a := host.run(route.Argv(c))
				isSkippedForKernel := needs == "gpu" && a.Exit == 126
				if got := outcomeOf(a); got != want && !isSkippedForKernel {
					t.Errorf("%s, %s: %.400s\nwithout its prefixes: %.400s", f.ID, route, got, want)
				}
			}
		}
		if compared < 150 {
			t.Errorf("only %d commands ran", compared)
		}
	})

	t.Run("a nested grep is limited", func(t *testing.T) {
		testbed.SetUp(t, `truncate -s 300M /var/lib/proxmox-backup/pkg-state.json`)
		const id = "pbs-updates"
		for _, route := range routes {
			if a := host.run(route.Argv(testbed.SampleCommand(allowlist.ByID(id)))); !bytes.Contains(a.Stderr, []byte("memory exhausted")) {
				t.Errorf("%s, %s: read a line of 300 MiB: %s", id, route, a.Stderr)
			}
		}
	})
}
