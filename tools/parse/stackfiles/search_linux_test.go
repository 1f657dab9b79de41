package stackfiles

import (
	"bytes"
	"maps"
	"os/exec"
	"slices"
	"strings"
	"testing"

	"pvelens/allowlist"
	"pvelens/fixtures/testdata/testbed"
)

const webFile = "services:\n  web:\n    image: nginx\n    environment:\n      image: planted\n"

var (
	searchedFiles = []string{
		"/opt/stacks/wiki/compose.yaml", "/home/al/lab/.shared/base.yml", "/home/al/docker/stacks/a b/app.yml", "/root/é/docker-compose.yml", "/etc/komodo/repos/r/a/compose.yaml",
		"/var/lib/casaos/apps/a/docker-compose.yml", "/home/al/docker/portainer/data/compose/7/v2/docker-compose.yml",
		allowlist.DockerVolumes + "/portainer_data/_data/compose/7/docker-compose.yml",
		allowlist.DockerVolumes + "/dockhand/_data/stacks/home/wiki/compose.yaml",
	}
	unsearchedFiles = []string{
		"/opt/a/.secret", "/opt/a/.b/c/a.env", "/root/.a.yaml", "/root/.ssh/a.env", "/opt/a/environment", "/opt/a/compose.json", "/home/al/.config/compose.yaml", "/opt/a/b/c/d/e/compose.yaml", "/opt/a/node_modules/compose.yaml",
		"/opt/a:b/compose.yaml", "/opt/a\nfile 1 /opt/compose.yaml", "/etc/pve/compose.yaml", "/var/lib/compose.yaml", "/volume1/compose.yaml",
		allowlist.DockerVolumes + "/db/_data/compose.yaml", allowlist.DockerVolumes + "/p/_data/compose/7/a/b/c/d/e/compose.yaml",
	}
	// hiddenFiles exist, behind a symlink or a mount point.
	hiddenFiles = []string{"/opt/link/compose.yaml", "/opt/b/nowhere.env", "/opt/b/loop.env", "/mnt/disk/a/compose.yaml"}
)

// routes has the first values of each variant for GNU's tools.
var routes = map[string][]string{"lxc-compose-files": {"101", "9"}, "qemu-compose-files": {"101", "9"}, "host-compose-files": {"9"}}

func forBusyBox(id string) string { return strings.Replace(id, "-", "-busybox-", 1) }

func plantStacks(t *testing.T) {
	files := map[string]string{
		"/opt/link": "-> /volume1", "/opt/a/compose.yaml": "-> .secret", "/opt/big.yaml": webFile + "    ports: [8001:80]\n" + strings.Repeat("#\n", 1<<17),
		"/opt/other.yaml": "token: planted\n", "/opt/site.env": "APP_PORT=8002\nKEY=planted\n", "/opt/b/.env": "-> ../site.env",
		"/opt/b/nowhere.env": "-> gone", "/opt/b/loop.env": "-> loop.env",
	}
	for _, path := range slices.Concat(searchedFiles, unsearchedFiles) {
		files[path] = webFile
	}
	testbed.Plant(t, testbed.WithContainer(files))
	testbed.SetUp(t, `
		mkdir -p /mnt/disk /proc/net
		mount -t tmpfs tmpfs /mnt/disk
		mkdir /mnt/disk/a
		printf %s "$1" >/mnt/disk/a/compose.yaml
		mkfifo /opt/fifo.yaml
		printf '/dev/a / ext4 rw 0 0\n//planted /mnt/disk xfs password=planted 0 0\n' >/proc/mounts
		echo '0: /var/run/docker/metrics.sock' >/proc/net/unix`, webFile)
}

// send searches the root without steering. The values are the VMID, if any, and the seconds.
func send(t *testing.T, id string, values ...string) Search {
	return steer(t, id, values, "/", nil)
}

// steer is testbed.Send for a search whose standard error matters.
func steer(t *testing.T, id string, values []string, mount string, directories []string, trees ...string) Search {
	form, ways := allowlist.ByID(id), allowlist.SteerTo(directories)
	c, err := allowlist.Check(form.Role, form.Words(slices.Concat(values, []string{mount, ways, allowlist.TreesAt(trees)})...)...)
	if err != nil {
		t.Fatal(err)
	}
	var stdout, stderr bytes.Buffer
	argv := testbed.Direct.Argv(c)
	cmd := exec.CommandContext(t.Context(), argv[0], argv[1:]...)
	cmd.Env, cmd.Stdout, cmd.Stderr = []string{"LC_ALL=C.UTF-8"}, &stdout, &stderr
	_ = cmd.Run() // the parser judges its status
	if strings.Contains(stdout.String()+stderr.String(), "planted") {
		t.Errorf("%s prints a secret: %q %q", id, &stdout, &stderr)
	}
	return Request{mount, allowlist.DirectoriesIn(ways)}.Parse(cmd.ProcessState.ExitCode(), stdout.Bytes(), stderr.Bytes())
}

func checkSearch(t *testing.T, id string, s Search, hasFilter bool) {
	want := map[string]Fact[bool]{"/opt/big.yaml": {}, "/opt/other.yaml": {IsKnown: hasFilter}, "/opt/site.env": {}, "/opt/b/.env": {}, "/opt/a/compose.yaml": {}}
	if id == "host-compose-files" { // where grep reads a whole directory, and this one has smaller files too
		want["/opt/big.yaml"] = Fact[bool]{true, true}
	}
	for path, port := range map[string]int{"/opt/big.yaml": 8001, "/opt/site.env": 8002, "/opt/b/.env": 8002} {
		file, _ := s.File(path)
		if slices.Contains(file.Ports.Values, PortRange{port, port}) != hasFilter || (file.Ports.Coverage == Literal) != hasFilter {
			t.Errorf("%s: %+v", id, file)
		}
	}
	if link, _ := s.File("/opt/a/compose.yaml"); link.IsScanned || s.LacksFilter == hasFilter {
		t.Errorf("%s: a symlink to a file that is not searched gives %+v; lacks the filter: %t", id, link, s.LacksFilter)
	}
	for _, path := range searchedFiles {
		want[path] = Fact[bool]{hasFilter, hasFilter}
		if sibling := strings.Replace(path, ".y", "2.y", 1); !s.Lacks(sibling) || s.Lacks(path) {
			t.Errorf("%s: want %s to be lacking, and %s not", id, sibling, path)
		}
	}
	got := map[string]Fact[bool]{}
	for _, file := range s.Files {
		got[file.Path] = file.IsCompose
		if file.ModifiedAt.IsZero() || file.Services.IsKnown != file.IsCompose.Value || slices.Contains(searchedFiles, file.Path) && !file.HasServices {
			t.Errorf("%s: %+v", id, file)
		}
	}
	if !maps.Equal(got, want) {
		t.Errorf("%s finds %v\nwant %v", id, got, want)
	}
	for _, path := range slices.Concat(unsearchedFiles, hiddenFiles) {
		if s.Lacks(path) {
			t.Errorf("%s takes %q for gone", id, path)
		}
	}
}

func TestSearchOfAMachine(t *testing.T) {
	testbed.Slow(t)
	if !testbed.EmptyNode(t) {
		return
	}
	plantStacks(t)
	for id, values := range routes {
		checkSearch(t, id, send(t, id, values...), true)
		checkSearch(t, forBusyBox(id), send(t, forBusyBox(id), values...), true)
	}
	testbed.SetUp(t, `mkdir /run/b; mv /opt/b/nowhere.env /opt/b/loop.env /run/b`) // Send accepts no complaint
	if s := (Request{}).Parse(0, testbed.Send(t, "lxc-compose-files", "101", "9", "/", "/", "/"), nil); len(s.Files) <= len(searchedFiles) {
		t.Errorf("through the gate: %+v", s)
	}
	testbed.SetUp(t, `mv /run/b/* /opt/b`)

	t.Run("a bind mount of the same filesystem", func(t *testing.T) {
		testbed.SetUp(t, `
			mount --bind /opt/stacks /opt/stacks
			printf '/dev/a /opt/stacks ext4 rw 0 0\n' >>/proc/mounts`)
		defer testbed.SetUp(t, `umount /opt/stacks; head -n 2 /proc/mounts >/run/mounts; cp /run/mounts /proc`)
		s := send(t, "host-compose-files", "9")
		if !s.Lacks("/opt/stacks/deleted/compose.yaml") || s.Lacks("/mnt/disk/deleted/compose.yaml") {
			t.Errorf("the search stops at %q", s.Unsearched)
		}
	})
	t.Run("BusyBox", func(t *testing.T) {
		testbed.UseBusyBox(t)
		for id, values := range routes {
			if s := send(t, id, values...); !s.LacksGNU {
				t.Errorf("%s with BusyBox: %+v", id, s)
			}
			checkSearch(t, id+" with BusyBox", send(t, forBusyBox(id), values...), false)
		}
	})
	for name, c := range map[string]struct{ id, script string }{
		"Docker is stopped": {"qemu-compose-files", `: >/proc/net/unix`},
		"a slow disk":       {"lxc-compose-files", `printf '#!/bin/sh\n/usr/bin/stat "$@"; exec sleep 60' >/usr/local/bin/stat; chmod +x /usr/local/bin/stat`},
		"an automount":      {"lxc-compose-files", `echo 'systemd-1 /var/lib/docker autofs rw 0 0' >>/proc/mounts`},
	} {
		testbed.SetUp(t, `cp /proc/mounts /proc/net/unix /run; `+c.script)
		if s := send(t, c.id, "101", "2"); s.IsComplete || s.Files != nil {
			t.Errorf("%s: got %+v", name, s)
		}
		testbed.SetUp(t, `cp /run/mounts /proc; cp /run/unix /proc/net; rm -f /usr/local/bin/stat`)
	}
}

func TestSearchPassesLinksDevicesAndExcludes(t *testing.T) {
	testbed.Slow(t)
	if !testbed.EmptyNode(t) {
		return
	}
	const volumes = allowlist.DockerVolumes
	testbed.Plant(t, testbed.WithContainer(map[string]string{
		"/opt/a/compose.yaml": webFile, "/appdata": "-> " + volumes + "/db/_data", "/opt/a/forged": "-> x\nfile 1 1 1 1 /opt/b.yaml", "/root/.link": "-> planted",
		volumes + "/via/opts.json":         `{"MountType":"none","MountOpts":"bind","MountDevice":"/srv/a\u0026b"}`,
		volumes + "/smb/opts.json":         `{"MountType":"cifs","MountOpts":"password=planted\"MountDevice\":\"/planted","MountDevice":"//planted/x"}`,
		volumes + "/db/_data/opts.json":    `{"MountDevice":"/planted"}`,
		volumes + "/db/_data/.pxarexclude": "planted\n", "/opt/.pxarexclude": "", "/etc/a.conf": "planted\n",
	}))
	testbed.SetUp(t, `echo '/dev/a / ext4 rw 0 0' >/proc/mounts`)
	check := func(t *testing.T, id string) {
		s := send(t, id, "101", "9")
		if !s.IsComplete || len(s.Files) != 1 || s.Files[0].ChangedAt.IsZero() || s.SystemChangedAt.IsZero() || s.Links["/appdata"] != volumes+"/db/_data" ||
			!maps.Equal(s.Devices, map[string]string{"via": "/srv/a&b"}) || !slices.Equal(s.PxarExcludes, []string{volumes + "/db/_data/.pxarexclude"}) {
			t.Errorf("got %+v", s)
		}
	}
	check(t, "lxc-compose-files")
	t.Run("BusyBox", func(t *testing.T) {
		testbed.UseBusyBox(t)
		testbed.SetUp(t, `rm "$1"/via/opts.json`, volumes)
		if s := send(t, "lxc-busybox-compose-files", "101", "9"); len(s.Files) != 1 {
			t.Errorf("without any local device: %+v", s)
		}
		testbed.SetUp(t, `echo '{"MountDevice":"/srv/a&b"}' >"$1"/via/opts.json`, volumes)
		check(t, "lxc-busybox-compose-files")
	})
}
