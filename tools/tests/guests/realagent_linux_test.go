package guests

import (
	"context"
	"encoding/json"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"pvelens/allowlist"
	"pvelens/fixtures"
	"pvelens/fixtures/testdata/testbed"
	"pvelens/tools/recording"
)

// bootBusyBox builds a root filesystem in memory from BusyBox, qemu-ga and nginx, and runs $SETUP in it.
const bootBusyBox = `
	cd "$ROOT"
	mkdir -p bin dev etc proc run var/log
	cp "$(command -v busybox)" bin/
	for applet in $(busybox --list); do [ -e "bin/$applet" ] || ln -s busybox "bin/$applet"; done
	for program in "$AGENT/usr/sbin/qemu-ga" "$DAEMONS/usr/sbin/nginx"; do
		cp "$program" bin/
		for library in $(LD_LIBRARY_PATH=$(echo "$AGENT"/usr/lib/*-gnu) ldd "$program" | grep -o '/[^ ]*'); do
			install -D "$library" ".${library#"$AGENT"}"
		done
	done
	ln -s ../run var/run
	ln -s ../proc/mounts etc/mtab
	echo root:x:0:0::/: >etc/passwd
	echo root:x:0: >etc/group
	mknod dev/null c 1 3
	mount -t proc proc proc
	exec chroot . /bin/env -i PATH=/bin sh -ec "$SETUP
		qemu-ga -m unix-listen -p /run/agent -t /run & wait"
`

// A realAgent stands in for qm and pvesh, in front of a real qemu-ga.
type realAgent struct {
	t       *testing.T
	root    string
	routes  []testbed.Route
	mu      sync.Mutex
	conn    net.Conn
	replies *json.Decoder
}

// startBusyBoxVM must run in [testbed.Isolated], with which its processes and mounts end.
func startBusyBoxVM(t *testing.T, setup string) *realAgent {
	agent := &realAgent{t: t, root: "/run/vm", routes: testbed.Routes(t, allowlist.MaxTimeFactor)}
	testbed.StandInForQM(t, `printf "%s\n" "$@"`)
	if out, err := exec.Command("mount", "--mkdir", "-t", "tmpfs", "tmpfs", agent.root).CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	boot := exec.CommandContext(t.Context(), "unshare", "--mount", "--pid", "--cgroup", "--kill-child", "sh", "-ec", bootBusyBox)
	boot.Env = append(os.Environ(), "ROOT="+agent.root, "SETUP="+setup,
		"AGENT="+os.Getenv("PVELENS_TEST_AGENT"), "DAEMONS="+os.Getenv("PVELENS_TEST_DAEMONS"))
	boot.Stderr = os.Stderr
	if err := boot.Start(); err != nil {
		t.Fatal(err)
	}
	testbed.Await(t, "the guest agent", func() bool {
		var err error
		agent.conn, err = net.Dial("unix", filepath.Join(agent.root, "run/agent"))
		return err == nil
	})
	agent.replies = json.NewDecoder(agent.conn)
	return agent
}

type agentArguments struct {
	Path    string   `json:"path,omitempty"`
	Args    []string `json:"arg,omitempty"`
	Capture bool     `json:"capture-output,omitempty"`
	PID     int      `json:"pid,omitempty"`
}

// askRealAgent returns the result of a request, or the agent's error message.
func askRealAgent[T any](a *realAgent, command string, arguments agentArguments) (result T, refusal string) {
	a.mu.Lock()
	defer a.mu.Unlock()
	request := struct {
		Command   string         `json:"execute"`
		Arguments agentArguments `json:"arguments"`
	}{command, arguments}
	var reply struct {
		Return T
		Error  struct{ Desc string }
	}
	err := json.NewEncoder(a.conn).Encode(request)
	if err == nil {
		err = a.replies.Decode(&reply)
	}
	if err != nil {
		a.t.Errorf("%s: %v", command, err)
		return result, err.Error()
	}
	return reply.Return, reply.Error.Desc
}

func (a *realAgent) exec(argv []string) (_ recording.Answer, refusal string) {
	type status struct {
		Exited           bool
		ExitCode, Signal int
		Stdout           []byte `json:"out-data"`
		Stderr           []byte `json:"err-data"`
	}
	started, refusal := askRealAgent[agentArguments](a, "guest-exec", agentArguments{Path: argv[0], Args: argv[1:], Capture: true})
	var end status
	for refusal == "" && !end.Exited {
		time.Sleep(5 * time.Millisecond)
		end, refusal = askRealAgent[status](a, "guest-exec-status", started)
	}
	if end.Signal != 0 {
		end.ExitCode = 128 + end.Signal
	}
	return recording.Answer{Stdout: end.Stdout, Stderr: end.Stderr, Exit: end.ExitCode}, refusal
}

// delivered returns what qm would hand to the agent, which must be the same on each route.
func (a *realAgent) delivered(c allowlist.Command) (argv []string) {
	for _, route := range a.routes {
		out := local{ctx: context.Background()}.run(route.Argv(c))
		got := strings.Split(strings.TrimSuffix(string(out.Stdout), "\n"), "\n")
		if out.Exit != 0 || argv != nil && !slices.Equal(got, argv) {
			a.t.Errorf("%s, %s: qm got %q: %s", c.ID(), route, got, out.Stderr)
		}
		argv = got
	}
	return argv
}

// answer replaces the simulated replies of a scenario's one VM.
func (a *realAgent) answer(_ context.Context, _ string, c allowlist.Command, simulated fixtures.Answer) fixtures.Answer {
	argv := c.Argv()
	if c.ID() == "qemu-filesystems" {
		list, _ := askRealAgent[json.RawMessage](a, "guest-get-fsinfo", agentArguments{}) // a refusal gives invalid JSON
		return fixtures.Answer{Stdout: fmt.Appendf(nil, `{"result":%s}`, list)}
	}
	if !strings.HasPrefix(strings.Join(argv, " "), "/usr/sbin/qm guest exec ") {
		return simulated
	}
	out, refusal := a.exec(a.delivered(c))
	if refusal != "" {
		return fixtures.Answer{Exit: 255, Stderr: []byte("Agent error: " + refusal + "\n")}
	}
	return recording.GuestExec(out)
}
