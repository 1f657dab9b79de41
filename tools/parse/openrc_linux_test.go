package parse

import (
	"bytes"
	"os"
	"strings"
	"testing"

	"pvelens/fixtures/testdata/testbed"
)

// openRCContainer boots the unpacked OpenRC in $1 with BusyBox, in a chroot with the cgroups of CT 105.
const openRCContainer = `
	root=/run/ct
	cp -a "$1" $root
	cd $root
	rm -rf etc
	mkdir -p bin dev etc/init.d etc/runlevels/sysinit etc/runlevels/boot etc/runlevels/default proc run sys/fs/cgroup
	for library in $(find . -name openrc-run -o -name supervise-daemon | xargs ldd | grep -o '[[:space:]]/[^ ]*'); do
		cp --parents -L $library .
	done
	export PATH=$PATH:/sbin:/bin:/usr/sbin:/usr/bin
	chroot . /$(find . -path "*bin/busybox") --install -s /bin
	rm -f bin/start-stop-daemon
	mkdir -p var
	ln -s /run var/run
	touch dev/null etc/fstab etc/insserv.conf
	echo root:x:0:0::/:/bin/sh >etc/passwd
	echo uucp:x:14: >etc/group
	mount --bind /dev/null dev/null
	mount -t proc proc proc
	mount -t tmpfs tmpfs run
	cgroup=/sys/fs/cgroup/lxc/105/ns
	mkdir -p $cgroup
	mount --bind $cgroup sys/fs/cgroup

	# The defaults of OpenRC 0.53 and later.
	printf 'rc_sys=lxc\nrc_cgroup_mode=unified\n' >etc/rc.conf
	sed -i '/rc_cgroup_path=/s|/${RC_SVCNAME}|/openrc.${RC_SVCNAME}|' $(find . -name rc-cgroup.sh)

	service() {
		printf '#!/%s\n%s\n' "$(find . -xdev -path "*bin/openrc-run")" "$2" >etc/init.d/$1
		chmod +x etc/init.d/$1
		ln -s /etc/init.d/$1 etc/runlevels/default/
	}
	inside() { chroot $root "$@" >&2; }
	await() { until eval "$1"; do sleep 0.1; done; }
	daemon='supervisor=supervise-daemon command=/bin/sleep command_args=600 respawn_max=1'
	service healthy "$daemon"
	service crashes "$daemon"
	service gives-up "$daemon"
	service broken 'start() { test -e /repaired; }'
	inside openrc sysinit
	inside openrc boot
	inside openrc default
	chroot $root sleep 600 &
	init=$!
	sleep 1.1
`

func TestOpenRCStateFromRealOpenRC(t *testing.T) {
	testbed.Slow(t)
	unpacked := os.Getenv("PVELENS_TEST_OPENRC")
	testbed.Needs(t, testbed.Unpacked("PVELENS_TEST_OPENRC"))
	quoted := func(id string) string {
		return "'" + strings.Join(testbed.WithPrefixes(id, allowedArgv(id)), "' '") + "'"
	}
	out := runIsolated(t, openRCContainer+`
		snapshot() {
			`+strings.Replace(quoted("lxc-unit-links"), "{init}", "'$init'", 1)+`
			echo %
			`+quoted("lxc-services")+` || true
			echo %
		}
		kill -KILL $(cat $cgroup/openrc.crashes/cgroup.procs)
		await "test -z \"\$(cat $cgroup/openrc.crashes/cgroup.procs)\""
		await 'kill $(cat run/openrc/options/gives-up/child_pid) 2>/dev/null; test -L run/openrc/failed/gives-up'
		snapshot

		# The suggested commands.
		touch repaired
		inside rc-service crashes restart
		inside rc-service gives-up start
		inside rc-service broken start
		inside rc-service healthy stop
		await 'test -e run/openrc/daemons/crashes/001 -a -e run/openrc/daemons/gives-up/001'
		snapshot
	`, unpacked)
	parts := bytes.Split(out, []byte("%\n"))

	state, got := describeOpenRC(t, parts[0], parts[1])
	diff(t, map[string]string{
		"healthy":  "started daemon cgroup running",
		"crashes":  "started daemon cgroup",
		"gives-up": "failed",
		"broken":   "",
	}, got)
	if state.LastStop > state.Booted {
		t.Errorf("failures count as a stop: %+v", state)
	}

	state, got = describeOpenRC(t, parts[2], parts[3])
	diff(t, map[string]string{
		"healthy":  "",
		"crashes":  "started daemon cgroup running",
		"gives-up": "started daemon cgroup running",
		"broken":   "started",
	}, got)
	if state.LastStop <= state.Booted {
		t.Errorf("the stop left no trace: %+v", state)
	}
}

// describeOpenRC returns the state of the only container, and each enabled service's in words.
func describeOpenRC(t *testing.T, linksOutput, processesOutput []byte) (OpenRC, map[string]string) {
	t.Helper()
	all, notes, err := ContainerUnitLinks(linksOutput)
	if err != nil || notes != nil || len(all) != 1 {
		t.Fatalf("%v %v: %s", err, notes, linksOutput)
	}
	running, _, err := OpenRCProcesses(processesOutput)
	if err != nil {
		t.Fatal(err)
	}
	var state OpenRC
	for _, links := range all {
		state = links.OpenRC
	}
	described := map[string]string{}
	for name, service := range state.Services {
		if !service.Installed || service.Enabled == 0 {
			continue
		}
		var words []string
		add := func(word string, applies bool) {
			if applies {
				words = append(words, word)
			}
		}
		add("started", service.Started != 0)
		add("failed", service.Failed != 0)
		add("waiting", service.Waiting)
		add("daemon", service.HasDaemon)
		add("cgroup", service.HasDaemon && service.HasCgroup)
		add("running", running[105][name])
		described[name] = strings.Join(words, " ")
	}
	return state, described
}
