package effects

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"pvelens/allowlist"
	"pvelens/fixtures/testdata/testbed"
)

const (
	lxcVariable = "PVELENS_TEST_LXC"
	lxcAttach   = "/usr/bin/lxc-attach"
	loaderLogs  = "/var/log/loader" // on the node
)

// lxcConfig describes container 101. Its variables make the loader of any program that gets them
// write a log. Its address is the one that a sample probe asks for.
const lxcConfig = `
lxc.rootfs.path = dir:/var/lib/lxc/101/rootfs
lxc.init.cmd = /bin/sleep 1h
lxc.autodev = 0
lxc.console.path = none
lxc.apparmor.profile = unchanged
lxc.mount.auto = proc:mixed
lxc.net.0.type = veth
lxc.net.0.flags = up
lxc.net.0.ipv4.address = 10.0.0.9/24
lxc.environment = LD_DEBUG=libs
lxc.environment = LD_DEBUG_OUTPUT=` + loaderLogs + `/log
`

// startRealContainer makes an isolated test's machine a node with real LXC and a BusyBox container.
func startRealContainer(t *testing.T) []testbed.Route {
	t.Helper()
	routes := testbed.Routes(t, allowlist.MaxTimeFactor)
	testbed.SetUp(t, `cp -a "$1/usr" /run/lxc-programs`, os.Getenv(lxcVariable))
	testbed.EmptyMachine(t)
	testbed.SetUp(t, `
		mount --bind -o ro /proc/sys /proc/sys
		mount --mkdir -t cgroup2 cgroup2 /sys/fs/cgroup
		cp -a /run/lxc-programs/. /usr
		touch /usr/bin/pvesh
		mkdir -p "$2" /var/lib/lxc/101/rootfs
		cd /var/lib/lxc/101
		printf %s "$1" >config
		mkdir rootfs/bin rootfs/dev rootfs/proc
		cp -a /dev/null rootfs/dev
		cp /usr/bin/busybox rootfs/bin
		chroot rootfs /bin/busybox --install -s /bin
		lxc-start -n 101 -o /run/lxc.log || { cat /run/lxc.log; exit 1; }`, lxcConfig, loaderLogs)
	t.Cleanup(func() { testbed.SetUp(t, `lxc-stop -n 101 --kill`) })
	return routes
}

// takeLoaderLogs returns the logs that programs of the node have written, and removes them.
func takeLoaderLogs(t *testing.T) []string {
	t.Helper()
	logs, err := filepath.Glob(loaderLogs + "/*")
	if err != nil {
		t.Fatal(err)
	}
	for _, log := range logs {
		if err := os.Remove(log); err != nil {
			t.Fatal(err)
		}
	}
	return logs
}

// isolatedWithLXC is [testbed.Isolated] for a test that calls [startRealContainer].
func isolatedWithLXC(t *testing.T) bool {
	t.Helper()
	testbed.Slow(t)
	testbed.Needs(t, testbed.GNU, testbed.Unpacked(lxcVariable), testbed.Programs("/usr/bin/busybox", "/usr/bin/setpriv", "ping"))
	return testbed.Isolated(t)
}

// sendSample returns all that a command prints. Its input is a pipe, as under sshd.
func sendSample(t *testing.T, route testbed.Route, form allowlist.Form) (string, error) {
	argv := route.Argv(testbed.SampleCommand(form))
	cmd := exec.CommandContext(t.Context(), argv[0], argv[1:]...)
	cmd.Stdin = strings.NewReader("")
	out, err := cmd.CombinedOutput()
	return string(out), err
}

func TestAGuestsVariablesReachNoProgramOfTheNode(t *testing.T) {
	if !isolatedWithLXC(t) {
		return
	}
	routes := startRealContainer(t)

	testbed.SetUp(t, `lxc-attach -n 101 --clear-env -s NETWORK -- /bin/true`)
	if len(takeLoaderLogs(t)) == 0 {
		t.Fatal("LXC no longer passes on the variables, so this test shows nothing")
	}

	// These outputs show that the commands did run, in the container's network or its root.
	wanted := map[string]string{"lxc-ping": "1 received", "lxc-neighbours": "[]", "lxc-df": "Filesystem"}
	for _, form := range allowlist.Forms() {
		if !slices.Contains(form.Argv, lxcAttach) {
			continue
		}
		for _, route := range routes {
			out, err := sendSample(t, route, form)
			if !strings.Contains(out, wanted[form.ID]) {
				t.Errorf("%s, %s: want %q, got %v: %s", form.ID, route, wanted[form.ID], err, out)
			}
			if logs := takeLoaderLogs(t); len(logs) > 0 {
				t.Errorf("%s, %s: the container's variables made the node write %v", form.ID, route, logs)
			}
		}
	}
}

// Root in a privileged container could change the owner or mode of any file that it inherits.
func TestAGuestsProgramInheritsNoFileOfTheNode(t *testing.T) {
	if !isolatedWithLXC(t) {
		return
	}
	routes := startRealContainer(t)
	testbed.SetUp(t, `
		cd /var/lib/lxc/101/rootfs
		rm bin/timeout
		printf '#!/bin/sh\nexec stat -c %%N $(seq 0 9 | sed s,^,/proc/self/fd/,) /proc/self/cwd 2>&1\n' >bin/timeout
		chmod +x bin/timeout`)
	t.Chdir(loaderLogs) // which the container lacks
	for _, route := range routes {
		out, err := sendSample(t, route, allowlist.ByID("lxc-df"))
		if !regexp.MustCompile(`^(.* -> 'pipe:.*\n){3}(.*No such file.*\n){7}.*cwd' -> '/'\n$`).MatchString(out) {
			t.Errorf("%s: want three pipes and the container's root, got %v: %s", route, err, out)
		}
	}
}
