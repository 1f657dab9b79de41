package guests

import (
	"context"
	"crypto/sha256"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"sync"
	"testing"
	"time"

	"pvelens/allowlist"
	"pvelens/fixtures/testdata/samples"
	"pvelens/fixtures/testdata/testbed"
	"pvelens/tools/tests/harness"
	"pvelens/transport"
)

// serveReplies configures an sshd that answers each line from the files named after its hash. Any
// other line, such as the probe of the login shell, runs as it is.
const serveReplies = `
	cd "$1"
	ssh-keygen -q -t ed25519 -N '' -f host
	ssh-keygen -q -t ed25519 -N '' -f id
	echo "root:x:0:0::$1:/bin/sh" >passwd
	grep -v ^root: /etc/passwd >>passwd
	cp passwd /etc/passwd
	echo 'root:*:::::::' >/etc/shadow
	printf '%s\n' "HostKey $1/host" "AuthorizedKeysFile $1/id.pub" "StrictModes no" "UsePAM no" "ForceCommand . ./answer" >sshd_config
	cat >answer <<-'END'
		reply=$(printf %s "$SSH_ORIGINAL_COMMAND" | sha256sum | cut -c-64)
		[ -e "$reply.out" ] || exec sh -c "$SSH_ORIGINAL_COMMAND"
		cat "$reply.out"
		cat "$reply.err" >&2
		exit "$(cat "$reply.exit")"
	END`

// behindSSHD sends the VM's commands through a real sshd.
func (vm *routedVM) behindSSHD() {
	t, dir := vm.t, vm.t.TempDir()
	sshd, err := exec.LookPath("/usr/sbin/sshd")
	if err != nil {
		t.Fatalf("install openssh-server: %v", err)
	}
	testbed.SetUp(t, serveReplies, dir)
	read := func(name string) []byte {
		text, err := os.ReadFile(filepath.Join(dir, name))
		if err != nil {
			t.Fatal(err)
		}
		return text
	}
	target := vm.host.Target
	target.Port, target.IdentityAgent, target.AddressFamily = testbed.SSHD(t, sshd, filepath.Join(dir, "sshd_config")), "none", "any"
	vm.host.Role, vm.host.VMID, vm.host.ConnectTimeout = allowlist.VM, routedVMID, time.Minute
	vm.host.Signers, vm.host.KnownHosts = read("id"), fmt.Appendf(nil, "[127.0.0.1]:%d %s", target.Port, read("host.pub"))
	pool := transport.New(transport.Options{Audit: transport.MemoryAudit(), Getenv: func(string) string { return "" }})
	t.Cleanup(func() { _ = pool.Close() })
	var turn sync.Mutex
	vm.ssh = func(ctx context.Context, c allowlist.Command, r transport.Result) (transport.Result, error) {
		turn.Lock()
		defer turn.Unlock()
		hash := sha256.Sum256([]byte(c.WireToVM(routedVMID, allowlist.AsIs, 1)))
		for suffix, text := range map[string][]byte{"out": r.Stdout, "err": r.Stderr, "exit": fmt.Append(nil, r.Exit)} {
			if err := os.WriteFile(fmt.Sprintf("%s/%x.%s", dir, hash, suffix), text, 0o600); err != nil {
				return r, err
			}
		}
		return pool.Run(ctx, &vm.host, c)
	}
}

// commandList matches the commands that a detailed result lists, with their times.
var commandList = regexp.MustCompile(`"sources":\[(\{"node"[^}]*"ms":\d+\},?)*\]`)

func TestEveryToolGivesTheSameFactsOverBothRoutes(t *testing.T) {
	testbed.Slow(t)
	if !testbed.Isolated(t) {
		return
	}
	vm := newRoutedVM(t)
	vm.behindSSHD()
	questions := []string{"status {}", `status {"deep":true}`, askLog, `diagnose {"subject":"wiki.example.org"}`, `pending_updates {"guest":"102"}`}
	subjects := samples.Subjects{Node: "birch", Guest: "102", Project: "wiki", Address: "10.20.0.102", Network: "10.20.0.0/24"}
	for _, call := range subjects.All() {
		questions = append(questions, call.Detailed().String())
	}
	for _, question := range questions {
		want := commandList.ReplaceAllString(asOverSSH(harness.Ask(t, vm.withoutRoute(), question)), "")
		vm.toAgent = nil
		got := commandList.ReplaceAllString(asOverSSH(harness.Ask(t, vm.start(), question)), "")
		if got != want {
			same := 0
			for same < min(len(got), len(want)) && got[same] == want[same] {
				same++
			}
			from := max(same-100, 0)
			t.Errorf("%s\n  SSH: %.400s\nagent: %.400s", question, got[from:], want[from:])
		}
		if slices.ContainsFunc(vm.toAgent, func(id string) bool { return id != "qemu-filesystems" }) { // which shows that it responds
			t.Errorf("%s sent %v to the agent", question, vm.toAgent)
		}
	}
	for _, id := range []string{"qemu-processes", "qemu-container-sockets", "qemu-checkup", "qemu-docker-inspect", "qemu-kernel-tables", "qemu-journal-tail", "qemu-workloads"} {
		if !slices.Contains(vm.overSSH, id) {
			t.Errorf("no tool sent %s over SSH", id)
		}
	}
}
