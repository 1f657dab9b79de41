package network

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"pvelens/allowlist"
	"pvelens/fixtures"
	"pvelens/fixtures/testdata/testbed"
	"pvelens/tools/recording"
)

// A lab is a node in namespaces of its own; see testdata/lab.sh.
type lab struct {
	t      *testing.T
	pid    string
	guests []*guest
	tasks  string
	// hasPeer is set while a second node answers.
	hasPeer bool
}

type guestKind string

const (
	lxc  guestKind = "lxc"
	qemu guestKind = "qemu"
)

type guest struct {
	id      string
	kind    guestKind
	stopped bool
}

func must(t *testing.T, errs ...error) {
	t.Helper()
	if err := errors.Join(errs...); err != nil {
		t.Fatal(err)
	}
}

var cgroup2Mount = regexp.MustCompile(`(?m)^\S+ (\S+) cgroup2 rw`)

func newLab(t *testing.T) *lab {
	mounts, err := os.ReadFile("/proc/self/mounts")
	must(t, err)
	match := cgroup2Mount.FindSubmatch(mounts)
	if match == nil {
		testbed.Unmet(t, errors.New("needs a writable cgroup2 mount"))
	}
	cgroup, err := os.MkdirTemp(string(match[1]), "pvelens-network-")
	must(t, err)
	t.Cleanup(func() { must(t, exec.Command("find", cgroup, "-depth", "-type", "d", "-delete").Run()) })
	group, err := os.Open(cgroup)
	must(t, err)
	defer group.Close()

	first := exec.Command("unshare", "--cgroup", "--mount", "--mount-proc", "--net", "--uts", "--ipc", "sh", "-ec", `. "$0"; node "$0"`, "testdata/lab.sh")
	first.SysProcAttr = &syscall.SysProcAttr{Cloneflags: syscall.CLONE_NEWPID, UseCgroupFD: true, CgroupFD: int(group.Fd())}
	first.Stderr = os.Stderr
	input, inErr := first.StdinPipe()
	output, outErr := first.StdoutPipe()
	must(t, inErr, outErr, first.Start())
	t.Cleanup(func() { must(t, input.Close(), first.Wait()) })
	if !bufio.NewScanner(output).Scan() {
		t.Fatal("the node did not start")
	}
	return &lab{t: t, pid: strconv.Itoa(first.Process.Pid)}
}

// exec runs a program, or a function of lab.sh, on the node.
func (l *lab) exec(argv ...string) fixtures.Answer {
	cmd := exec.Command("nsenter", append([]string{"--all", "--target", l.pid, "sh", "-ec", `. /run/lab/lab.sh; "$@"`, "sh"}, argv...)...)
	var stderr bytes.Buffer
	cmd.Env, cmd.Stderr = []string{allowlist.GuestPath}, &stderr
	out, _ := cmd.Output() // the exit status tells
	return fixtures.Answer{Stdout: out, Stderr: stderr.Bytes(), Exit: cmd.ProcessState.ExitCode()}
}

// run runs a script that must succeed.
func (l *lab) run(words ...string) string {
	l.t.Helper()
	a := l.exec("eval", strings.Join(words, " "))
	if a.Exit != 0 {
		l.t.Fatalf("%s: %s%s", words, a.Stdout, a.Stderr)
	}
	return strings.TrimSpace(string(a.Stdout))
}

func (l *lab) write(file, text string) {
	file = path.Join("/proc", l.pid, "root", file)
	must(l.t, os.MkdirAll(path.Dir(file), 0o755), os.WriteFile(file, []byte(text), 0o644))
}

// Answer runs a command as it is sent, and stands in for Proxmox's own programs.
func (l *lab) Answer(c allowlist.Command) (fixtures.Answer, bool) {
	if !c.Form().Costly() {
		return l.exec(testbed.Direct.Argv(c)...), true
	}
	enter := append([]string{"enter"}, c.Values()["vmid"]...)
	start := slices.Index(c.Argv(), "--") + 1
	switch {
	case strings.HasSuffix(c.ID(), "-interfaces"):
		return fixtures.Answer{Stdout: asInterfaces(l.exec(append(enter, "ip", "-j", "address")...).Stdout)}, true
	case slices.Contains(c.Argv(), "NETWORK"):
		return l.exec(append([]string{"nsenter", "--net=/run/netns/" + enter[1]}, c.Argv()[start:]...)...), true
	case start == 0:
		return fixtures.Answer{}, false
	}
	a := l.exec(append(enter, c.Argv()[start:]...)...)
	if c.Form().Effect.Has(allowlist.Agent) {
		a = recording.GuestExec(a)
	}
	return a, true
}

// asInterfaces gives the output of ip the keys that pvesh has.
func asInterfaces(out []byte) []byte {
	return []byte(strings.NewReplacer(`"ifname"`, `"name"`, `"address"`, `"hardware-address"`, `"addr_info"`, `"ip-addresses"`,
		`"local"`, `"ip-address"`, `"prefixlen"`, `"prefix"`).Replace(string(out)))
}

// publish writes what pvestatd and the task log say about the guests.
func (l *lab) publish(now time.Time) {
	samples := fmt.Sprintf("pve-node-9.0/pve1:86400::%d:0.5:4:0.1:0.01:4096:1024:0:0:4096:1024:0:0:1024:0:0:0:0:0:0\n", now.Unix())
	var list []string
	for _, g := range l.guests {
		uptime, state := 3600, "running"
		if g.stopped {
			uptime, state = 0, "stopped"
		}
		samples += fmt.Sprintf("pve2.3-vm/%s:%d:host%[1]s:%[3]s:0:%d:1:0.1:1024:512:4096:100:0:0:0:0\n", g.id, uptime, state, now.Unix())
		list = append(list, fmt.Sprintf(`%q:{"node":"pve1","type":%q,"version":1}`, g.id, g.kind))
	}
	l.write("/etc/pve/.members", `{"nodename":"pve1","version":3}`+"\n")
	l.write("/etc/pve/.vmlist", `{"version":1,"ids":{`+strings.Join(list, ",")+"}}\n")
	l.write("/etc/pve/.rrd", samples)
	l.write("/var/log/pve/tasks/active", l.tasks)
}

func (l *lab) logTask(g *guest, action string, at time.Time) {
	task := map[guestKind]string{lxc: "vz", qemu: "qm"}[g.kind] + action
	l.tasks += fmt.Sprintf("UPID:pve1:00000001:00000001:%X:%s:%s:root@pam: 1 %[1]X OK\n", at.Unix(), task, g.id)
}

func (l *lab) stop(g *guest) {
	l.run("halt", g.id)
	l.logTask(g, "stop", time.Now())
	g.stopped = true
}
