package tools

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"testing/fstest"
	"time"

	"pvelens/allowlist"
	"pvelens/fixtures"
	"pvelens/fixtures/scenarios"
)

// The guests of testdata/lab.txtar. The last octet of each one's address is its VMID.
const (
	labProxy = 101 + iota
	labWiki
	labDatabase
	labBroker
	labApps
)

var labGuests = []string{"proxy", "wiki", "db", "mqtt", "apps"}

// A realLab is a node and its containers in namespaces of their own, with no route out.
type realLab struct {
	node   []string // enters the node's namespaces
	booted time.Time
	here   local
}

func labNeeds(t *testing.T, err error) {
	t.Helper()
	if err != nil && os.Getenv("CI") == "true" {
		t.Fatal(err)
	} else if err != nil {
		t.Skip(err)
	}
}

func labPrograms() error {
	if os.Getuid() != 0 {
		return errors.New("namespaces need root")
	}
	for pattern, install := range map[string]string{
		"sbin/nginx": "nginx", "sbin/php-fpm[0-9]*": "php-fpm", "lib/php/*/pgsql.so": "php-pgsql", "sbin/mosquitto": "mosquitto",
		"lib/postgresql/*/bin/postgres": "postgresql", "*bin/dockerd": "docker.io", "bin/busybox": "busybox-static",
		"lib/systemd/systemd": "systemd", "bin/ip": "iproute2", "bin/curl": "curl",
	} {
		installed, _ := filepath.Glob("/usr/" + pattern) // the patterns are valid
		unpacked, _ := filepath.Glob(os.Getenv("PVELENS_TEST_DAEMONS") + "/usr/" + pattern)
		if installed == nil && unpacked == nil {
			return fmt.Errorf("the Debian package %s is missing", install)
		}
	}
	return nil
}

var cgroup2Mount = regexp.MustCompile(`(?m)^\S+ (\S+) cgroup2 rw`)

// labCgroup creates the cgroup that is the root of the lab's own, and removes it with all below.
func labCgroup(t *testing.T) *os.File {
	mounts, err := os.ReadFile("/proc/self/mounts")
	match := cgroup2Mount.FindSubmatch(mounts)
	if match == nil {
		labNeeds(t, errors.Join(errors.New("no writable cgroup2 mount"), err))
	}
	dir, err := os.MkdirTemp(string(match[1]), "pvelens-lab-")
	labNeeds(t, err)
	t.Cleanup(func() {
		var groups []string
		_ = filepath.WalkDir(dir, func(name string, entry fs.DirEntry, err error) error {
			if err == nil && entry.IsDir() {
				groups = append(groups, name)
			}
			return nil
		})
		for _, group := range slices.Backward(groups) {
			if err := os.Remove(group); err != nil {
				t.Error(err)
			}
		}
	})
	group, err := os.Open(dir)
	labNeeds(t, err)
	return group
}

// bootLab starts the containers. When the node's first process ends, the kernel ends all others.
func bootLab(t *testing.T) *realLab {
	labNeeds(t, labPrograms())
	archive, err := os.ReadFile("testdata/lab.txtar")
	dir := t.TempDir()
	if err := errors.Join(err, os.CopyFS(dir, fixtures.Archive(archive))); err != nil {
		t.Fatal(err)
	}
	group := labCgroup(t)
	defer group.Close()

	first := exec.Command("unshare", "--cgroup", "--mount", "--mount-proc", "--net", "--uts", "--ipc", "sh", "node.sh")
	first.SysProcAttr = &syscall.SysProcAttr{Cloneflags: syscall.CLONE_NEWPID, UseCgroupFD: true, CgroupFD: int(group.Fd())}
	var log strings.Builder
	first.Dir, first.Stderr = dir, &log
	input, inErr := first.StdinPipe()
	output, outErr := first.StdoutPipe()
	labNeeds(t, errors.Join(inErr, outErr, first.Start()))
	t.Cleanup(func() {
		_ = input.Close()
		_ = first.Wait()
		if log.Len() > 0 {
			t.Log(log.String())
		}
	})
	if !bufio.NewScanner(output).Scan() {
		labNeeds(t, errors.New("the node's namespaces cannot be set up here"))
	}
	ctx, cancel := context.WithTimeout(t.Context(), 5*time.Minute)
	t.Cleanup(cancel)
	return &realLab{
		node:   []string{"nsenter", "--all", "--target", strconv.Itoa(first.Process.Pid)},
		booted: time.Now(),
		here:   local{ctx: ctx, env: []string{"LC_ALL=C", "PATH=/usr/sbin:/usr/bin"}},
	}
}

// inGuest returns the command line that takes the place of pct exec.
func (l *realLab) inGuest(vmid string, argv ...string) []string {
	const enter = `init=$(head -n 1 "/sys/fs/cgroup/lxc/$0/ns/init.scope/cgroup.procs") && exec nsenter --all --target "$init" "$@"`
	return slices.Concat(l.node, []string{"sh", "-c", enter, vmid}, argv)
}

// do runs a script in a guest.
func (l *realLab) do(t *testing.T, vmid int, script string) {
	t.Helper()
	if out, err := l.here.here(nil, l.inGuest(strconv.Itoa(vmid), "sh", "-ec", script)...); err != nil {
		t.Fatalf("CT %d: %s: %s", vmid, script, out)
	}
}

// A probe is a script in a guest, and what it prints once the lab has settled.
type probe struct {
	vmid         int
	script, want string
}

func (l *realLab) await(t *testing.T, p probe) {
	t.Helper()
	vmid, script, want := p.vmid, p.script, p.want
	tick := time.NewTicker(100 * time.Millisecond)
	defer tick.Stop()
	for deadline := time.Now().Add(time.Minute); ; <-tick.C {
		got, _ := l.here.here(nil, l.inGuest(strconv.Itoa(vmid), "sh", "-c", script)...)
		if got == want {
			return
		}
		if time.Now().After(deadline) {
			journal, _ := l.here.here(nil, l.inGuest(strconv.Itoa(vmid), "journalctl", "--lines=30")...)
			t.Fatalf("CT %d: %s: got %q, want %q\n%s", vmid, script, got, want, journal)
		}
	}
}

// scenario returns the lab as a node whose /etc/pve and hardware are simulated.
func (l *realLab) scenario(t *testing.T, now time.Time) fixtures.Scenario {
	uptime := int(now.Sub(l.booted).Seconds()) + 1
	files := fstest.MapFS{}
	write := func(name, format string, args ...any) {
		if files[name] == nil {
			files[name] = &fstest.MapFile{}
		}
		files[name].Data = fmt.Appendf(files[name].Data, format+"\n", args...)
	}
	write("etc/pve/.members", `{"nodename": "lab", "version": 0}`)
	write("etc/pve/storage.cfg", "dir: local\n\tpath /var/lib/vz\n\tcontent rootdir")
	write("etc/pve/.rrd", "pve-node-9.0/lab:864000::%d:0.3:8:0.05:0.001:34359738368:6442450944:0:0:103079215104:21474836480:0:0:27917287424:0:0:0:0:0:0", now.Unix())
	write("etc/pve/.rrd", "pve-storage-9.0/lab/local:%d:103079215104:21474836480", now.Unix())
	var ids, volumes []string
	for i, name := range labGuests {
		vmid := labProxy + i
		ids = append(ids, fmt.Sprintf(`"%d": {"node": "lab", "type": "lxc", "version": 1}`, vmid))
		volumes = append(volumes, fmt.Sprintf(`{"volid": "local:%d/vm-%[1]d-disk-0.raw", "vmid": %[1]d, "content": "rootdir", "format": "raw", "size": 8589934592}`, vmid))
		write("etc/pve/.rrd", "pve-vm-9.0/%d:%d:%s:running:0:%d:2:0.02:1073741824:268435456:8589934592:1073741824:9:9:9:9:268435456:0:0:0:0:0:0", vmid, uptime, name, now.Unix())
		write(fmt.Sprintf("etc/pve/nodes/lab/lxc/%d.conf", vmid),
			"features: nesting=1\nhostname: %s\nmemory: 1024\nnet0: name=eth0,bridge=vmbr0,gw=10.20.0.1,hwaddr=BC:24:11:00:00:%02X,ip=10.20.0.%d/24\n"+
				"onboot: 1\nostype: debian\nrootfs: local:%[3]d/vm-%[3]d-disk-0.raw,size=8G", name, vmid, vmid)
	}
	write("etc/pve/.vmlist", `{"version": 1, "ids": {%s}}`, strings.Join(ids, ",\n"))
	plain := scenarios.Open("plain.txtar")
	plainRoot, _ := fs.Sub(plain, "root") // the name is valid
	disks := instead{fixtures.Recorded(plain, ".", nil), map[string]fixtures.Answer{"content+lab+local": printed("[" + strings.Join(volumes, ",") + "]")}}
	simulated := scenarios.Tree(t, now, disks, plainRoot, files)
	return fixtures.Scenario{Name: "lab", Clock: now, Machines: []fixtures.Machine{{Name: "lab", Role: allowlist.PVE, Source: labNode{l, simulated}}}}
}

// A labNode runs the commands about containers and their network in the lab.
type labNode struct {
	*realLab
	simulated fixtures.Source
}

var readsContainers = regexp.MustCompile(`^/proc($|/\d)|^/sys/fs/cgroup/lxc|^/bin/ip$`)

func (n labNode) Answer(c allowlist.Command) (fixtures.Answer, bool) {
	argv := c.Argv()
	switch {
	case argv[0] == "/usr/sbin/pct" && argv[1] == "exec":
		return n.here.run(n.inGuest(argv[2], argv[4:]...)), true
	case slices.ContainsFunc(argv, readsContainers.MatchString):
		// The start of the search would reveal that the owner's clock only pretends to run ahead.
		a := n.here.run(slices.Concat(n.node, argv))
		a.Stdout = bytes.ReplaceAll(a.Stdout, []byte(" (grep) "), []byte(" (search) "))
		return a, true
	}
	return n.simulated.Answer(c)
}
