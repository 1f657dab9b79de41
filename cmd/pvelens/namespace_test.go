//go:build linux

package main

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"pvelens/allowlist"
	"pvelens/fixtures"
	"pvelens/fixtures/scenarios"
	"pvelens/fixtures/testdata/testbed"
)

// What needs users, sudo and files in /etc/pve runs as root in namespaces of its
// own: /etc is a copy there, /usr/bin and /usr/sbin have a layer above them, /run,
// /var/lib and /var/log are empty, and nothing of it is left on the machine.
const inside = "PVELENS_TEST_NODES"

// inNamespace runs the test again inside namespaces, and reports whether this is
// the run inside. Each prepare function runs outside first, and may add files to dir.
func inNamespace(t *testing.T, programs []string, prepare ...func(t *testing.T, dir string)) bool {
	t.Helper()
	if os.Getenv(inside) != "" {
		return testbed.Isolated(t)
	}
	takesLong(t)
	for _, program := range append([]string{"unshare", "mount", "useradd", "usermod"}, programs...) {
		testbed.Program(t, program)
	}
	dir := t.TempDir()
	buildGates(t, dir)
	for _, step := range prepare {
		step(t, dir)
	}
	return testbed.Isolated(t, inside+"="+dir)
}

// buildGates builds the gate, and one whose table lacks a form, has another limit
// for a second one, and has one that ours lacks.
func buildGates(t *testing.T, dir string) {
	t.Helper()
	goTool := testbed.Program(t, "go")
	build := func(in, out string) {
		cmd := exec.Command(goTool, "build", "-trimpath", "-buildvcs=false", "-ldflags=-s -w", "-o", out, "./cmd/pvelens-gate")
		cmd.Dir, cmd.Env = in, append(os.Environ(), "CGO_ENABLED=0", "GOWORK=off", "GOFLAGS=")
		if text, err := cmd.CombinedOutput(); err != nil {
			t.Fatalf("%v\n%s", err, text)
		}
	}
	build("../..", filepath.Join(dir, "gate"))
	other := filepath.Join(dir, "other")
	shell(t, `
		mkdir -p "$1/cmd"
		cp -r allowlist "$1/allowlist"
		cp -r cmd/pvelens-gate "$1/cmd/pvelens-gate"
		find "$1" \( -name '*_test.go' -o -name testdata \) -prune -exec rm -rf {} +
		printf 'module pvelens\n\n%s\n' "$(grep '^go ' go.mod)" >"$1/go.mod"
		sed -i -e 's/ID: *"quorum"/ID: "votes"/' -e '/ID: *"clock"/,/Limit/s/Limit: 5/Limit: 4/' "$1"/allowlist/commands_*.go
	`, other)
	build(other, filepath.Join(dir, "other-gate"))
}

// shell runs a script, from the module's root, with the words as its arguments,
// and returns what it prints.
func shell(t testing.TB, script string, words ...string) string {
	t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	cmd := exec.CommandContext(ctx, "/bin/sh", append([]string{"-euc", script, "sh"}, words...)...)
	cmd.Dir, cmd.WaitDelay = "../..", time.Second
	out, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	return string(out)
}

// enterNode makes this namespace the node pve1.
func enterNode(t *testing.T) {
	t.Helper()
	shell(t, `
		for dir in /usr/local /var/lib /var/log /sys/fs/cgroup; do
			mount -t tmpfs -o mode=755 tmpfs "$dir"
		done
		for dir in /bin /sbin /usr/bin /usr/sbin; do
			if [ ! -L "$dir" ]; then
				mkdir -p "/run/above$dir" "/run/work$dir"
				mount -t overlay overlay -o "lowerdir=$dir,upperdir=/run/above$dir,workdir=/run/work$dir" "$dir"
			fi
		done
		mkdir -p /run/home
		mount --bind /run/home /root
		printf 'export PBS_PASSWORD=SECRETofbashrc DOCKER_HOST=tcp://127.0.0.1:1\n' >/root/.bashrc
		touch /run/environ
		chmod 0666 /run/environ
		mkdir -p /run/lock /run/client /etc/ssh/keys /usr/local/bin /usr/local/sbin
		mkdir -m 1777 /run/wire
		rm -f /etc/ssh/sshd_config.d/* /etc/sudoers.d/*
		printf 'Include /etc/ssh/sshd_config.d/*.conf\n' >/etc/ssh/sshd_config
		printf 'Defaults env_reset, use_pty, logfile=/run/sudo.log\nroot ALL=(ALL:ALL) ALL\n@includedir /etc/sudoers.d\n' >/etc/sudoers
		printf '127.0.0.1 localhost pve1 pve3\n' >/etc/hosts
		[ -s /etc/ssh/ssh_host_ed25519_key ] || ssh-keygen -q -t ed25519 -N '' -f /etc/ssh/ssh_host_ed25519_key
		getent group www-data >/dev/null || groupadd --system www-data
	`)
	if err := syscall.Sethostname([]byte("pve1")); err != nil {
		t.Fatal(err)
	}
	putTree(t)
	putPrograms(t)
}

// putTree builds /etc/pve with the rights that pmxcfs gives it, and the node's
// other files, from the recorded node with the planted secrets. Its live numbers
// are as of now.
func putTree(t *testing.T) {
	t.Helper()
	root, _ := scenarios.Secrets()
	if err := os.CopyFS("/run/node", root); err != nil {
		t.Fatal(err)
	}
	shell(t, `
		cp -r --remove-destination /run/node/etc/. /etc # mtab is a symlink
		cp -r /run/node/var/. /var
		rm -r /run/node
		mkdir -p /var/lib/dpkg/info /var/lib/dpkg/updates
	`)
	for _, id := range []string{"updates", "replication", "lxc-cgroup 101", "lxc-cgroup 102", "qemu-cgroup 200"} {
		putSections(t, recorded(t, id))
	}
	hold(t, recorded(t, "node-proc"))
	putProcesses(t, recorded(t, "lxc-services"))
	status := ""
	for line := range strings.Lines(recorded(t, "node-packages")) {
		f := strings.Fields(line)
		status += fmt.Sprintf("Package: %s\nStatus: install ok installed\nMaintainer: a <a@example.org>\nArchitecture: amd64\nVersion: %s\nDescription: a\n\n", f[0], f[1])
	}
	putFile(t, "/var/lib/dpkg/status", status)
	makeFresh(t, "/etc/pve/.rrd", "/etc/pve/ha/manager_status", "/etc/pve/nodes/pve1/lrm_status", "/etc/pve/nodes/pve2/lrm_status", "/etc/pve/nodes/pve3/lrm_status")
	shell(t, `
		chown -R root:www-data /etc/pve
		find /etc/pve -type d -exec chmod 0755 {} +
		find /etc/pve -type f -exec chmod 0640 {} +
		find /etc/pve -name '.*' -type f -exec chmod 0440 {} +
		find /etc/pve -name priv -exec chown -R root:root {} + -exec chmod 0700 {} +
		sed 's/"nodename": "pve1"/"nodename": "pve3"/' /etc/pve/.members >/run/members-of-pve3
		chown root:www-data /run/members-of-pve3
		chmod 0440 /run/members-of-pve3
		chmod -R a+rX /var/log /var/lib /sys/fs/cgroup
	`)
}

// recorded is what a form printed on pve1; id is the form, then slot values.
func recorded(t *testing.T, id string) string {
	t.Helper()
	id, value, _ := strings.Cut(id, " ")
	for _, f := range allowlist.Forms() {
		if f.ID != id {
			continue
		}
		words := slices.Clone([]string(f.Argv))
		for i := range words {
			words[i] = strings.ReplaceAll(words[i], "{vmid}", value)
		}
		c, err := allowlist.Check(allowlist.PVE, words...)
		if err != nil {
			t.Fatal(err)
		}
		a, _ := fixtures.HeimlaborPVE1().Answer(c)
		return string(a.Stdout)
	}
	t.Fatalf("no form %s", id)
	return ""
}

// putSections writes the files that tail -v printed.
func putSections(t *testing.T, text string) {
	t.Helper()
	parts := regexp.MustCompile(`(?m)^==> (/[^ ]+) <==\n`).FindAllStringSubmatchIndex(text, -1)
	for i, p := range parts {
		end := len(text)
		if i+1 < len(parts) {
			end = parts[i+1][0] - 1 // tail puts an empty line between
		}
		putFile(t, text[p[2]:p[3]], text[p[1]:end])
	}
}

// hold puts recorded files in the place of those of /proc that change all the time.
func hold(t *testing.T, text string) {
	t.Helper()
	putSections(t, strings.ReplaceAll(text, "==> /proc/", "==> /run/proc/"))
	shell(t, `
		cd /run/proc
		find . -type f | while read -r file; do
			[ ! -e "/proc/$file" ] || mount --bind "$file" "/proc/$file"
		done
	`)
}

// putProcesses starts what was seen to run in containers, with their control
// groups, until the test ends.
func putProcesses(t *testing.T, text string) {
	t.Helper()
	name := "sleep"
	for line := range strings.Lines(text) {
		file, what, _ := strings.Cut(strings.TrimSpace(line), ":")
		switch filepath.Base(file) {
		case "comm":
			name = what
			continue
		case "status": // the kernel writes it
			continue
		}
		program := "/run/processes/" + name
		shell(t, `mkdir -p /run/processes; cp "$(command -v sleep)" "$1"`, program+".new")
		if err := os.Rename(program+".new", program); err != nil {
			t.Fatal(err)
		}
		cmd := exec.Command(program, "1h")
		cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL, Cloneflags: syscall.CLONE_NEWPID} // numbered as in a container
		if err := cmd.Start(); err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = cmd.Process.Kill(); _ = cmd.Wait() })
		group := fmt.Sprintf("/run/processes/cgroup-%d", cmd.Process.Pid)
		putFile(t, group, what+"\n")
		shell(t, `mount --bind "$1" "/proc/$2/cgroup"`, group, strconv.Itoa(cmd.Process.Pid))
		name = "sleep"
	}
}

// replaceFile puts a new file, with the old one's owner and mode, in its place at
// once, as the cluster filesystem does.
func replaceFile(t *testing.T, path, text string) {
	t.Helper()
	next := "/run/client/next"
	putFile(t, next, text)
	shell(t, `chown --reference="$1" "$2" && chmod --reference="$1" "$2" && mv -f "$2" "$1.new" && mv -f "$1.new" "$1"`, path, next)
}

// keepFresh is pvestatd: the live numbers are of the last seconds until the test
// ends.
func keepFresh(t *testing.T) {
	tick := time.NewTicker(10 * time.Second)
	done, ended := make(chan bool), make(chan bool)
	go func() {
		defer close(ended)
		for {
			select {
			case <-tick.C:
				makeFresh(t, "/etc/pve/.rrd")
			case <-done:
				return
			}
		}
	}()
	t.Cleanup(func() { tick.Stop(); close(done); <-ended })
}

// makeFresh moves the times in the files so that the newest one is now.
func makeFresh(t *testing.T, files ...string) {
	t.Helper()
	stamp := regexp.MustCompile(`\b1[0-9]{9}\b`)
	for _, file := range files {
		b, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		newest := 0
		for _, s := range stamp.FindAllString(string(b), -1) {
			n, _ := strconv.Atoi(s)
			if n < 1<<31-1 && n > newest {
				newest = n
			}
		}
		shift := int(time.Now().Unix()) - newest
		replaceFile(t, file, stamp.ReplaceAllStringFunc(string(b), func(s string) string {
			n, _ := strconv.Atoi(s)
			if newest-n > 24*3600 || n > newest {
				return s // bytes, not a time
			}
			return strconv.Itoa(n + shift)
		}))
	}
}

// untouched are the programs of the allowlist that are the machine's own here.
var untouched = []string{"/bin/grep", "/bin/df", "/bin/date", "/bin/echo", "/bin/true", "/usr/bin/tail", "/usr/bin/stat", "/usr/bin/head", "/usr/bin/find", "/usr/bin/prlimit", "/usr/bin/timeout", "/usr/bin/dpkg-query", allowlist.GatePath}

// rememberedAnswer runs a stand-in for each command once as root and once for all other users,
// because starting the test program thousands of times takes minutes. If two run at once, the
// second mv fails.
const rememberedAnswer = `
if [ -O /run/answers ]; then who=root; else who=other; fi
sum=$(printf '%s\0' "$who" "$` + standIn + `" "$@" | md5sum)
answer=/run/answers/${sum%% *}
if [ ! -d "$answer" ]; then
	new=$(mktemp -d /run/answers/new.XXXXXXXX)
	` + shortLived + ` /run/programs/pvelens.test "$@" >"$new/out" 2>"$new/err"
	echo $? >"$new/status"
	chmod -R a+rX "$new"
	mv -T "$new" "$answer" 2>/dev/null
fi
[ ! -s "$answer/out" ] || cat "$answer/out"
[ ! -s "$answer/err" ] || cat "$answer/err" >&2
read -r status <"$answer/status"
exit "$status"
`

// putPrograms puts stand-ins in the place of what only a Proxmox node has. A
// program hangs while the file /run/hang has its name.
func putPrograms(t *testing.T) {
	t.Helper()
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	shell(t, `install -D -m 0755 "$1" /run/programs/pvelens.test; mkdir -m 1777 /run/answers`, self)
	putFile(t, "/run/programs/answer", rememberedAnswer)
	present := slices.Clone(untouched)
	for _, f := range allowlist.Forms() {
		program := f.Argv[0]
		if !f.SentTo(allowlist.PVE) || slices.Contains(present, program) {
			continue
		}
		present = append(present, program)
		shell(t, `
			mkdir -p "${1%/*}"
			rm -f "$1"
			cat >"$1" <<-END
				#!/bin/sh
				case "$1" in */lxc-attach | */qm) tr '\0' '\n' </proc/\$\$/environ >>/run/environ ;; esac
				if [ -e /run/hang ] && [ "\$(cat /run/hang 2>/dev/null)" = "$1" ]; then echo \$\$ >>/run/hung; exec sleep 600; fi
				export $2="$1"
				. /run/programs/answer
			END
			chmod 0755 "$1"
		`, program, standIn)
	}
	// A login shell that keeps what goes over the wire. As bash it reads .bashrc.
	putFile(t, "/run/programs/wire", "#!/bin/bash\nunset SHLVL\n/bin/bash \"$@\" > >(tee -a /run/wire/$UID) 2> >(tee -a /run/wire/$UID >&2)\n")
	// The state of pve3 comes later than that of pve1, so that pve1 serves the
	// cluster and answers can be compared.
	putFile(t, "/run/programs/tail", "#!/bin/bash\ncase \"$*\" in */etc/pve/.members*) sleep 0.5 ;; esac\nexec -a /usr/bin/tail /run/programs/real-tail \"$@\"\n")
	shell(t, `cp /usr/bin/tail /run/programs/real-tail; chmod 0755 /run/programs/wire /run/programs/tail`)
}

// startNode runs an sshd as a node until the test ends. Its log goes to /run/wire.
func startNode(t *testing.T, node string, port int) {
	t.Helper()
	config := "/run/client/sshd-" + node
	putFile(t, config, fmt.Sprintf("Port %d\nListenAddress 127.0.0.1\nHostKey /etc/ssh/ssh_host_ed25519_key\nPidFile none\nMaxStartups 200\nMaxSessions 20\nUsePAM no\nKexAlgorithms curve25519-sha256\nLogLevel VERBOSE\nPasswordAuthentication no\nPermitRootLogin prohibit-password\nInclude /etc/ssh/sshd_config\nAuthorizedKeysFile /etc/ssh/keys/%%u\n", port))
	script := `hostname "$1"; exec /usr/sbin/sshd -D -e -f "$2"`
	args := []string{"--uts"}
	if node != "pve1" {
		args = append(args, "--mount", "--propagation", "private")
		script = `mount --bind "/run/members-of-$1" /etc/pve/.members; mount --bind /run/programs/tail /usr/bin/tail; ` + script
	}
	cmd := exec.Command("unshare", append(args, "/bin/sh", "-euc", script, "sh", node, config)...)
	cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	stderr, err := cmd.StderrPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = cmd.Process.Kill(); _ = cmd.Wait() })
	log, err := os.Create("/run/wire/sshd-" + node)
	if err != nil {
		t.Fatal(err)
	}
	var said bytes.Buffer
	for buf := make([]byte, 4096); !bytes.Contains(said.Bytes(), []byte("Server listening")); {
		n, err := stderr.Read(buf)
		said.Write(buf[:n])
		if err != nil {
			t.Fatalf("sshd of %s: %s", node, said.String())
		}
	}
	go func() { _, _ = io.Copy(log, io.MultiReader(&said, stderr)) }()
}

// TestServeFindsItsNode: a bundle asks for nothing but a node. The first call sets pvelens
// up, and a node that does not answer leaves nothing behind.
func TestServeFindsItsNode(t *testing.T) {
	t.Parallel()
	if !inNamespace(t, []string{"sshd", "ssh-keygen"}) {
		return
	}
	env := realNode(t)
	dir := env("HOME") // ssh reads the account's own
	if out, err := exec.Command("mount", "-t", "tmpfs", "none", dir).CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	config, err := os.ReadFile(filepath.Join(filepath.Dir(env("PVELENS_HOME")), "ssh_config"))
	if err != nil {
		t.Fatal(err)
	}
	putFile(t, dir+"/.ssh/config", string(config)+"Host *\n  HostName 127.0.0.1\n  Port 1\n")
	vars := map[string]string{"PVELENS_HOME": dir + "/conf"}
	asked := func(node string) string {
		var out, errs bytes.Buffer
		in := strings.NewReader(`{"jsonrpc":"2.0","id":1,"method":"initialize","params":{"protocolVersion":"2025-06-18","capabilities":{},"clientInfo":{"name":"t","version":"1"}}}
{"jsonrpc":"2.0","method":"notifications/initialized"}
{"jsonrpc":"2.0","id":2,"method":"tools/call","params":{"name":"list_guests","arguments":{}}}
`)
		if code := run(t.Context(), []string{"serve", "--node", node}, stdio{in: io.NopCloser(in), out: &out, err: &errs}, func(name string) string { return cmp.Or(vars[name], env(name)) }); code != exitOK {
			t.Errorf("exit %d: %s", code, errs.String())
		}
		return out.String()
	}
	profile := dir + "/conf/profiles.toml"
	if said := asked("nowhere"); !strings.Contains(said, "HOST_UNREACHABLE: ") || !strings.Contains(said, `"isError":true`) {
		t.Errorf("a node that is off: %s", said)
	}
	if _, err := os.Stat(profile); err == nil {
		t.Error("a node that is off was written down")
	}
	if said := asked("pve1"); !strings.Contains(said, `"total":17`) {
		t.Errorf("its guests: %s", said)
	}
	if text, err := os.ReadFile(profile); err != nil || !strings.Contains(string(text), `nodes = ["pve1"`) {
		t.Errorf("%v: %s", err, text)
	}
	if said := asked("nowhere"); !strings.Contains(said, `"total":17`) {
		t.Errorf("set up already, and asked for another node: %s", said)
	}
}
