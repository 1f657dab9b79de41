//go:build linux

package main

import (
	"errors"
	"slices"
	"strings"
	"sync"
	"testing"

	"golang.org/x/crypto/ssh"

	"pvelens/allowlist"
	"pvelens/fixtures/testdata/testbed"
)

// sampleVM is the VMID of testbed.SampleCommand.
const sampleVM = 101

func refusalOf(h host, words []string, line string) allowlist.Class {
	_, err := judge(h, words, line)
	if refusal, ok := errors.AsType[*allowlist.Refusal](err); ok {
		return refusal.Class
	}
	return ""
}

func TestVMModeAddsOnlyTheCommandsOfItsVM(t *testing.T) {
	docker := host{role: allowlist.Docker, logs: logAccess{"all"}}
	vm, other := docker, docker
	vm.vmid, other.vmid = sampleVM, sampleVM+1
	var list strings.Builder
	printList(&list, vm)
	for _, f := range allowlist.Forms() {
		words := fill(f)
		got := []allowlist.Class{refusalOf(docker, words, ""), refusalOf(vm, words, ""), refusalOf(other, words, "")}
		want := []allowlist.Class{got[0], got[0], got[0]}
		if strings.HasPrefix(f.String(), "/usr/sbin/qm guest exec ") {
			want = []allowlist.Class{allowlist.WrongRole, "", allowlist.BadSlot}
		}
		if !slices.Equal(got, want) {
			t.Errorf("%s on a Docker host, its VM and another VM: got %q, want %q", f.ID, got, want)
		}
		if listed := strings.Contains(list.String(), "\n"+f.ID+": "); listed != (got[1] == "") {
			t.Errorf("%s: listed is %v, but the refusal is %q", f.ID, listed, got[1])
		}
	}
}

func TestANodesGateRefusesWhatIsSentToAVM(t *testing.T) {
	node := host{role: allowlist.PVE, pbs: true, name: "pve1", logs: logAccess{"all"}}
	for _, f := range allowlist.Forms() {
		c := testbed.SampleCommand(f)
		if refusalOf(node, c.InVM(sampleVM), "") == "" {
			t.Errorf("the inner command of %s is permitted", f.ID)
		}
		for _, become := range []allowlist.Become{allowlist.AsIs, allowlist.Sudo} {
			if refusalOf(node, nil, c.WireToVM(sampleVM, become, 1)) == "" {
				t.Errorf("%s is permitted as sent with become = %s", f.ID, become)
			}
		}
	}
	if got := refusalOf(node, nil, formLine(t, "host-macs")); got != allowlist.WrongRole {
		t.Errorf("host-macs: the refusal is %q", got)
	}
}

// A vmLogin sends commands as the client does.
type vmLogin struct {
	client *ssh.Client
	become allowlist.Become
}

func (l vmLogin) send(id string) result {
	line := testbed.SampleCommand(allowlist.ByID(id)).WireToVM(sampleVM, l.become, 1)
	return run(l.client, line, "DOCKER_CONTEXT=elsewhere")
}

func mustInstall(t *testing.T, options ...string) string {
	t.Helper()
	out, err := install(t, "dash", append(options, "--gate", gateBinary())...)
	if err != nil {
		t.Fatalf("%s: %v\n%s", options, err, out)
	}
	return out
}

func TestOwnerInstallsTheGateInAVM(t *testing.T) {
	if !inNamespace(t, "sshd", "sudo", "visudo", "dash") {
		return
	}
	isNode(t, false)
	key, before := newKey(t), snapshot(t)
	shell(t, `mount -t tmpfs tmpfs /var/log && echo "cannot bind" >/var/log/app.log && chmod 600 /var/log/app.log`)
	mustInstall(t, "--key", authorized(key))
	vm := vmLogin{dial(t, startSSHD(t, machine), "pvelens", key), allowlist.ViaGate}
	for _, step := range []struct {
		options string
		want    allowlist.Class
	}{
		{"", allowlist.WrongRole},
		{"--vm 102", allowlist.BadSlot},
		{"--vm 101", allowlist.NoLogs},
		{"--logs 102", allowlist.NoLogs},
		{"--logs 101", ""},
		{"--logs host", ""},
		{"--allow node", allowlist.Narrowed},
		{"--allow guests --vm none", allowlist.WrongRole},
		{"--vm 101", ""},
	} {
		mustInstall(t, strings.Fields("--update "+step.options)...)
		r := vm.send("qemu-log-files-tail")
		if got, _ := allowlist.GateRefusal(r.exit, []byte(r.stderr)); got != step.want || strings.Contains(r.stdout, "cannot bind") != (got == "") {
			t.Errorf("after %q: got %v, want the refusal %q", step.options, r, step.want)
		}
	}
	if out := mustInstall(t, "--update"); !strings.Contains(out, "vms.101") {
		t.Errorf("the installer does not name the VM's settings:\n%s", out)
	}
	if r := vm.send("gate-version"); !strings.Contains(r.stdout, `"vm":101`) {
		t.Errorf("the version lacks the VMID: %v", r)
	}
	if r := vm.send("qemu-docker-ps"); r.exit != exitRefused || !strings.Contains(r.stderr, "precondition: docker") {
		t.Errorf("while Docker is stopped: %v", r)
	}
	for _, bad := range []string{"", "99", "0101", "101,102", "101\n102", "1234567890", "apps"} {
		if out, err := install(t, "dash", "--update", "--vm", bad); err == nil || !strings.Contains(out, "--vm needs") {
			t.Errorf("--vm %q: %v\n%s", bad, err, out)
		}
	}

	isNode(t, true)
	standIn(t, "/usr/sbin/qm", `echo qm "$@"`)
	if r := vm.send("qemu-route-rules"); !strings.HasPrefix(r.stdout, "qm guest exec 101 ") {
		t.Errorf("a node must ignore the setting: %v", r)
	}
	if out, err := install(t, "dash", "--update", "--vm", "101"); err == nil || !strings.Contains(out, "is a Proxmox VE node") {
		t.Errorf("--vm on a node: %v\n%s", err, out)
	}
	if out, err := install(t, "dash", "--remove"); err != nil || snapshot(t) != before {
		t.Errorf("after --remove: %v\n%s\n%s", err, out, difference(t, before, snapshot(t)))
	}
}

// vmLogins returns a login for each way to become root. sudo's secure_path lacks /usr/local, as
// on RHEL, and both sshd and sudo pass on a variable that would redirect Docker.
func vmLogins(t *testing.T) []vmLogin {
	t.Helper()
	isNode(t, false)
	key := newKey(t)
	mustInstall(t, "--key", authorized(key), "--vm", "101", "--logs", "all")
	shell(t, `
		useradd -M -d /run/stand-in -s /bin/sh -p '*' vm-user
		useradd -M -d /run/stand-in -s /bin/sh -p '*' -o -u 0 -g 0 vm-root
		echo "$1" >/etc/ssh/vm_keys
		echo 'Defaults secure_path="/usr/sbin:/usr/bin", env_keep+="DOCKER_CONTEXT"' >>/etc/sudoers
		echo 'vm-user ALL=(root) NOPASSWD: /usr/bin/env' >>/etc/sudoers`, authorized(key))
	addr := startSSHD(t, "AcceptEnv *\nAuthorizedKeysFile /etc/ssh/vm_keys\n"+machine)
	return []vmLogin{
		{dial(t, addr, "vm-root", key), allowlist.AsIs},
		{dial(t, addr, "vm-user", key), allowlist.Sudo},
		{dial(t, addr, "pvelens", key), allowlist.ViaGate},
	}
}

func TestVMCommandsAsTheyAreSent(t *testing.T) {
	if !inNamespace(t, "sshd", "sudo", "visudo", "dash", "busybox") {
		return
	}
	logins := vmLogins(t)
	stay(t, "dockerd", "root")
	testbed.ImitateRootlessDocker(t)
	stay(t, "conmon", "root")
	expect := func(id, what string, holds func(result) bool) {
		var all sync.WaitGroup
		for _, l := range logins {
			all.Go(func() {
				if r := l.send(id); !holds(r) {
					t.Errorf("%s with become = %s: got %v, want %s", id, l.become, r, what)
				}
			})
		}
		all.Wait()
	}
	realPrograms := func() {
		for id, text := range map[string]string{
			"host-macs":        "==> /sys/devices/virtual/net/lo/address <==\n00:00:00:00:00:00\n",
			"qemu-route-rules": "lookup main",
			"qemu-sockets":     "/proc/net/unix:Num\n",
		} {
			expect(id, text, func(r result) bool { return strings.Contains(r.stdout, text) })
		}
		expect("qemu-podman-ps", "a missing program", func(r result) bool {
			return r.exit == exitNoStart && (strings.Contains(r.stderr, "timeout: ") || strings.Contains(r.stderr, "not found in $PATH"))
		})
	}
	shell(t, `rm -f /usr/bin/podman`)
	realPrograms()

	standIn(t, "/usr/local/bin/docker", `exec cat /dev/zero`)
	if r := logins[2].send("qemu-docker-ps"); r.exit != exitCap || len(r.stdout) != allowlist.ByID("qemu-docker-ps").Cap+1 {
		t.Errorf("endless output through the gate: exit %d after %d bytes", r.exit, len(r.stdout))
	}
	standIn(t, "/usr/local/bin/docker", `exec sleep 20`) // between qm's --timeout and the limit on a node
	expect("qemu-docker-ps", "a timeout", func(r result) bool { return r.exit == exitLimit })

	// With 124, the status of an inner timeout, the gate must not report a timeout of its own.
	const reporter = `PATH=/usr/bin; id -u; cat /proc/$$/environ; printf '%s\0' "${0##*/}" "$@"; printf warning >&2; exit 124`
	for _, f := range allowlist.Forms() {
		if inner := testbed.SampleCommand(f).InVM(sampleVM); inner != nil {
			standIn(t, "/usr/local/sbin/"+inner[0], reporter)
			want := result{"0\n" + strings.Join(append(f.VMEnvironment(), inner...), "\x00") + "\x00", "warning", 124}
			expect(f.ID, want.String(), func(r result) bool { return r == want })
		}
	}

	shell(t, `
		/bin/rm /usr/local/sbin/* /usr/bin/prlimit
		for program in env timeout find head grep; do ln -sf "$(command -v busybox)" "/usr/bin/$program"; done`)
	realPrograms()
}
