package parse

import (
	"fmt"
	"strings"
	"testing"

	"pvelens/tools/parse/runtimes"
)

var containerID = strings.Repeat("1a2b3c4d", 8)

// procs renders processes as grep prints them; a group that begins with ! is
// dockerd's.
func procs(root string, groups ...string) []byte {
	var b strings.Builder
	for i, g := range groups {
		name, dockerd := strings.CutPrefix(g, "!")
		if dockerd {
			fmt.Fprintf(&b, "/proc/%d/comm:dockerd\n", 100*(1+len(root))+i)
		}
		fmt.Fprintf(&b, "/proc/%d/cgroup:0::%s%s\n", 100*(1+len(root))+i, root, name)
	}
	return []byte(b.String())
}

func TestLXCServices(t *testing.T) {
	none := []string{}
	user := "/user.slice/user-1000.slice/user@1000.service"
	for _, tc := range []struct {
		name   string
		groups []string
		want   Runtimes
	}{
		{"no service manager, no daemon", []string{""}, Runtimes{Absent, Absent, nil, none, nil, "", nil}},
		{"systemd without docker", []string{"/init.scope", "/system.slice/cron.service"}, Runtimes{Absent, Absent, nil, none, nil, "", nil}},
		{"the daemon", []string{"/init.scope", "!/system.slice/docker.service"}, Runtimes{Present, Absent, nil, none, nil, "", nil}},
		{"a snap's", []string{"!/system.slice/snap.docker.dockerd.service"}, Runtimes{Present, Absent, nil, none, nil, "", nil}},
		{"a second daemon with a socket of its own", []string{"!/system.slice/docker-ci.service"}, Runtimes{CannotTell, Absent, nil, none, nil, "", nil}},
		{"the same beside the first", []string{"!/system.slice/docker.service", "!/system.slice/docker-ci.service"}, Runtimes{Present, Absent, nil, none, nil, "", nil}},
		{"OpenRC's", []string{"!/openrc.docker"}, Runtimes{Present, Absent, nil, none, nil, "", nil}},
		{"started by hand", []string{"!"}, Runtimes{Present, Absent, nil, none, nil, "", nil}},
		{"only containerd", []string{"/system.slice/containerd.service"}, Runtimes{Absent, Absent, nil, none, nil, "", nil}},
		{"what the daemon left in its group", []string{"/system.slice/docker.service"}, Runtimes{Absent, Absent, nil, none, nil, "", nil}},
		{"live-restore: containers without their daemon", []string{"/system.slice/docker-" + containerID + ".scope"}, Runtimes{Absent, Absent, []string{containerID}, none, nil, "", nil}},
		{"the same, with the cgroupfs driver", []string{"/docker/" + containerID}, Runtimes{Absent, Absent, []string{containerID}, none, nil, "", nil}},
		{"containers with their daemon", []string{"!/system.slice/docker.service", "/system.slice/docker-" + containerID + ".scope"}, Runtimes{Present, Absent, []string{containerID}, none, nil, "", nil}},
		{"a daemon inside a container of Docker", []string{"!/system.slice/docker-" + containerID + ".scope/init"}, Runtimes{Absent, Absent, []string{containerID}, none, nil, "", nil}},
		{"a daemon inside a pod", []string{"!/kubepods.slice/kubepods-pod1.slice/cri-containerd-" + containerID + ".scope"}, Runtimes{Absent, Absent, nil, none, nil, "", []runtimes.Instance{
			{Kind: runtimes.Kubernetes, Cgroups: []string{"/kubepods.slice/kubepods-pod1.slice/cri-containerd-" + containerID + ".scope"}},
		}}},
		{"podman", []string{"/machine.slice/libpod-" + containerID + ".scope/container"}, Runtimes{Absent, Present, nil, none, nil, "", nil}},
		{"a daemon inside podman is podman's", []string{"!/machine.slice/libpod-" + containerID + ".scope/system.slice/docker.service"}, Runtimes{Absent, Present, nil, none, nil, "", nil}},
		{"a user's", []string{"!" + user + "/app.slice/docker.service", user + "/user.slice/libpod-" + containerID + ".scope"}, Runtimes{Absent, Absent, nil, []string{"docker", "podman"}, nil, "", []runtimes.Instance{
			{Kind: runtimes.Docker, UID: "1000", Cgroups: []string{user + "/app.slice/docker.service"}}, {Kind: runtimes.Podman, UID: "1000", Cgroups: []string{"/user.slice/user-1000.slice/user@1000.service/user.slice/libpod-" + containerID + ".scope"}},
		}}},
		{"root's own session", []string{"/user.slice/user-0.slice/user@0.service/user.slice/libpod-" + containerID + ".scope"}, Runtimes{Absent, Present, nil, none, nil, "", nil}},
	} {
		t.Run(tc.name, func(t *testing.T) {
			out := append(procs("/lxc/105/ns", tc.groups...), procs("", "!/system.slice/docker.service", "/lxc/1050/ns/init.scope")...)
			got, _, err := LXCServices(out)
			wantError(t, err, "")
			diff(t, tc.want, got[105])
			if got[106].Docker != CannotTell || len(got) != 2 {
				t.Errorf("106, which was not seen, is %+v of %d", got[106], len(got))
			}
		})
	}
}

func TestHostServices(t *testing.T) {
	none := []string{}
	const first = "/proc/1/cgroup:0::/init.scope\n"
	me := func(group string) string { return "/proc/self/cgroup:0::" + group + "\n" }
	mine := "/proc/9/cgroup:0::/user.slice/user-1000.slice/user@1000.service/user.slice/libpod-" + containerID + ".scope\n"
	for _, tc := range []struct {
		name, in string
		want     Runtimes
	}{
		{"nothing could be seen", "", Runtimes{CannotTell, CannotTell, nil, none, nil, "", nil}},
		{"others' processes are hidden", me("/user.slice/user-1000.slice/session-3.scope"), Runtimes{CannotTell, CannotTell, nil, none, nil, "", nil}},
		{"neither runs nor is there", first, Runtimes{Absent, Absent, nil, none, nil, "", nil}},
		{"cgroup version 1", "/proc/1/cgroup:1:name=systemd:/init.scope\n/proc/8/comm:dockerd\n/proc/8/cgroup:1:name=systemd:/system.slice/docker.service\n", Runtimes{Present, Absent, nil, none, nil, "", nil}},
		{"nothing is mounted on demand", first + "/etc/mtab: / ext4\n/etc/mtab: /proc/sys/fs/binfmt_misc autofs\n", Runtimes{Absent, Absent, nil, none, none, "", nil}},
		{"a folder is", first + "/etc/mtab: / ext4\n/etc/mtab: /var/lib/docker autofs\n", Runtimes{Absent, Absent, nil, none, []string{"/var/lib/docker"}, "", nil}},
		{"both versions of control groups", "/proc/1/cgroup:1:name=systemd:/init.scope\n/proc/8/comm:dockerd\n/proc/8/cgroup:1:name=systemd:/docker/" + containerID + "\n/proc/8/cgroup:0::/system.slice/docker.service\n", Runtimes{Absent, Absent, []string{containerID}, none, nil, "", nil}},
		{"a NAS's own name for the service", first + string(procs("", "!/system.slice/pkg-ContainerManager-dockerd.service")), Runtimes{Present, Absent, nil, none, nil, "", nil}},
		{"the user's own podman", first + mine + me("/user.slice/user-1000.slice/session-3.scope"), Runtimes{Absent, Present, nil, none, nil, "", nil}},
		{"another user's podman", first + mine + me("/user.slice/user-1001.slice/session-3.scope"), Runtimes{Absent, Absent, nil, []string{"podman"}, nil, "", []runtimes.Instance{
			{Kind: runtimes.Podman, UID: "1000", Cgroups: []string{"/user.slice/user-1000.slice/user@1000.service/user.slice/libpod-" + containerID + ".scope"}},
		}}},
		{"a user's podman, seen by root", first + mine + me("/user.slice/user-0.slice/session-3.scope"), Runtimes{Absent, Absent, nil, []string{"podman"}, nil, "", []runtimes.Instance{
			{Kind: runtimes.Podman, UID: "1000", Cgroups: []string{"/user.slice/user-1000.slice/user@1000.service/user.slice/libpod-" + containerID + ".scope"}},
		}}},
		{"LXC on the host", first + string(procs("/lxc/web", "!/system.slice/docker.service")), Runtimes{Absent, Absent, nil, none, nil, "", []runtimes.Instance{
			{Kind: runtimes.LXC, Cgroups: []string{"/lxc/web/system.slice/docker.service"}},
		}}},
	} {
		t.Run(tc.name, func(t *testing.T) {
			got, err := HostServices([]byte(tc.in), !strings.Contains(tc.in, "/self/cgroup:0::/user.slice/user-100"))
			wantError(t, err, "")
			diff(t, tc.want, got)
		})
	}
}

// Where grep is BusyBox's, open sockets tell it.
func TestSockets(t *testing.T) {
	none := []string{}
	const (
		list   = "/proc/net/unix:Num\n"
		open   = list + "/proc/net/unix:/run/docker.sock\n"
		alpine = "/proc/1/stat:1 (init)\n"
	)
	for _, tc := range []struct {
		name, in string
		want     Runtimes
	}{
		{"nothing could be seen", "", Runtimes{CannotTell, CannotTell, nil, none, nil, "", nil}},
		{"no socket", alpine + list, Runtimes{Absent, Absent, nil, none, nil, "", nil}},
		{"nothing is mounted on demand", alpine + list + "/etc/mtab: / ext4\n", Runtimes{Absent, Absent, nil, none, none, "", nil}},
		{"the daemon", alpine + open, Runtimes{Present, Absent, nil, none, nil, "", nil}},
		{"systemd may hold the socket", "/proc/1/stat:1 (systemd)\n" + open, Runtimes{CannotTell, Absent, nil, none, nil, "", nil}},
		{"the first process is hidden", open, Runtimes{CannotTell, Absent, nil, none, nil, "", nil}},
		{"somebody's podman", alpine + list + "/proc/net/unix:/attach\n", Runtimes{Absent, CannotTell, nil, none, nil, "", nil}},
	} {
		t.Run(tc.name, func(t *testing.T) { diff(t, tc.want, Sockets([]byte(tc.in))) })
	}
}

func TestServicesGarbage(t *testing.T) {
	for _, in := range []string{"grep: x: Permission denied\n", "dockerd", "/etc/passwd/cgroup.procs\n"} {
		_, _, err := LXCServices([]byte(in))
		wantError(t, err, "processes: expected lines of /proc")
		_, err = HostServices([]byte(in), true)
		wantError(t, err, "processes: expected lines of /proc")
	}
}

// A user who logs in without a session of systemd is not taken for root.
func TestPodmanOfAnUnknownUser(t *testing.T) {
	out := procs("", "/machine.slice/libpod-"+containerID+".scope")
	if r, err := HostServices(out, false); err != nil || r.Podman != CannotTell {
		t.Errorf("%+v, %v", r, err)
	}
}

// The first process of a container has its root: of others a chroot may be seen, and of a
// container of Docker inside it that one's.
func TestTheFirstProcessOfAContainer(t *testing.T) {
	got, _, err := LXCServices([]byte("/proc/1/cgroup:0::/init.scope\n/proc/9/cgroup:0::/lxc/105/ns\n/proc/4180/cgroup:0::/lxc/105/ns\n/proc/4180/status:NSpid:\t4180\t1\n/proc/5/cgroup:0::/lxc/106/ns\n"))
	wantError(t, err, "")
	if got[105].First != "4180" || got[106].First != "" {
		t.Errorf("%+v", got)
	}
}

func TestOfSeveralFirstProcessesTheLowestCounts(t *testing.T) {
	var out []byte
	for pid := 980; pid < 1100; pid++ {
		out = fmt.Appendf(out, "/proc/%[1]d/cgroup:0::/lxc/105/ns\n/proc/%[1]d/status:NSpid:\t%[1]d\t1\n", pid)
	}
	got, _, err := LXCServices(out)
	wantError(t, err, "")
	if got[105].First != "980" {
		t.Errorf("got %s", got[105].First)
	}
}

func TestAutomountsOfAContainer(t *testing.T) {
	const table = "/proc/7/mounts:1: / ext4 rw\n/proc/7/mounts:2: /proc/sys/fs/binfmt_misc autofs rw\n/proc/7/mounts:3: /home autofs rw\n"
	got, _, err := ReadGuestSystems([]byte(table))
	wantError(t, err, "")
	diff(t, []string{"/home"}, got.ByInit["7"].Automounts())
	if ended := got.ByInit["8"].Automounts(); ended != nil {
		t.Errorf("a container without a table has the automounts %q, want nil", ended)
	}
}

// A stopped runtime is found by its program, its service or its data, wherever it lies.
func TestRuntimePrograms(t *testing.T) {
	none := []string{}
	docker, podman := []string{"docker"}, []string{"podman"}
	for _, tc := range []struct {
		name, in string
		want     Programs
	}{
		{"none", "", Programs{Installed: none, Left: none}},
		{"packages", "1:/usr/sbin/dockerd\n1:/usr/bin/podman\n14:/var/lib/docker/containers\n9:/var/lib/containers/storage\n", Programs{Installed: []string{"docker", "podman"}, Left: none, DockerHasContainers: true}},
		{"NixOS", "1:/etc/systemd/system/docker.service\n", Programs{Installed: docker, Left: none}},
		{"a snap", "7:/var/snap/docker\n", Programs{Installed: docker, Left: none}},
		{"a NAS", "5:/var/packages/ContainerManager\n", Programs{Installed: docker, Left: none}},
		{"started by hand from anywhere", "12:/var/lib/docker\n3:/var/lib/docker/containers\n", Programs{Installed: none, Left: docker, DockerHasContainers: true}},
		{"the same on btrfs, which counts no links", "1:/var/lib/docker\n1:/var/lib/docker/containers\n", Programs{Installed: none, Left: docker}},
		{"removed, and no container is left", "12:/var/lib/docker\n2:/var/lib/docker/containers\n", Programs{Installed: none, Left: none, DockerIsUnused: true}},
		{"its folder is a link to another place", "1:/var/lib/docker\n", Programs{Installed: none, Left: docker}},
		{"its data lie elsewhere", "1:/etc/docker/daemon.json\n", Programs{Installed: none, Left: docker}},
		{"systemd holds its socket", "1:/run/docker.sock\n", Programs{Installed: none, Left: docker}},
		{"podman's data", "9:/var/lib/containers/storage\n", Programs{Installed: none, Left: podman}},
		{"in a container of Proxmox", "1:/proc/4180/root/usr/local/bin/dockerd\n8:/sys/fs/cgroup/lxc/105\n", Programs{Installed: docker, Left: none}},
	} {
		t.Run(tc.name, func(t *testing.T) {
			got, _, err := RuntimePrograms([]byte(tc.in + "75:/etc\n"))
			wantError(t, err, "")
			diff(t, tc.want, got)
		})
	}
	_, _, err := RuntimePrograms([]byte("8:/sys/fs/cgroup/lxc/105\n"))
	wantError(t, err, "has exited")
}

// Law: more lines never turn a daemon that runs into one that does not.
func FuzzRuntimes(f *testing.F) {
	f.Add("/proc/9/comm:dockerd\n/proc/9/cgroup:0::/lxc/105/ns/system.slice/docker.service\n", "/proc/7/cgroup:0::/lxc/105/ns/init.scope\n")
	f.Add("", "docker")
	f.Fuzz(func(t *testing.T, a, b string) {
		one, _, err := LXCServices([]byte(a))
		b = strings.ReplaceAll(b, "/proc/", "/proc/0") // others
		both, _, err2 := LXCServices([]byte(a + "\n" + b))
		if err == nil && err2 == nil && one[105].Docker == Present && both[105].Docker != Present {
			t.Fatalf("%+v became %+v", one, both)
		}
	})
}
