package guests

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"os"
	"os/exec"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"

	"pvelens/fixtures/testdata/testbed"
	"pvelens/tools/recording"
)

func TestAUsersSocketIsUntrusted(t *testing.T) {
	testbed.Needs(t, testbed.GNU, testbed.Programs("/usr/bin/docker", "/usr/bin/setpriv"))
	if !testbed.Isolated(t) {
		return
	}
	testbed.SetUp(t, `chmod 755 /run; install -d -o 4321 /run/user/4321`)
	listener, err := net.Listen("unix", "/run/mock.sock")
	if err != nil {
		t.Fatal(err)
	}
	var client atomic.Pointer[syscall.Ucred]
	server := http.Server{
		ConnContext: func(ctx context.Context, c net.Conn) context.Context {
			raw, _ := c.(*net.UnixConn).SyscallConn()
			_ = raw.Control(func(fd uintptr) {
				peer, _ := syscall.GetsockoptUcred(int(fd), syscall.SOL_SOCKET, syscall.SO_PEERCRED)
				client.Store(peer)
			})
			return ctx
		},
		Handler: http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			status, _ := os.ReadFile(fmt.Sprintf("/proc/%d/status", client.Load().Pid))
			if fields := strings.Join(strings.Fields(string(status)), " "); !strings.Contains(fields, "Groups: NStgid") {
				t.Errorf("the client has groups: %s", status)
			}
			http.Error(w, "sudo: a password is required", http.StatusInternalServerError)
		}),
	}
	go server.Serve(listener)
	defer server.Close()

	for _, tc := range []struct {
		name, setUp string
		connects    bool
	}{
		{"another user's socket", `chmod 777 /run/mock.sock; ln /run/mock.sock "$1"`, false},
		{"a symlink", `chown 4321 /run/mock.sock; ln -s /run/mock.sock "$1"; chown -h 4321 "$1"`, false},
		{"the user's socket", `ln /run/mock.sock "$1"`, true},
	} {
		testbed.SetUp(t, `rm -f "$1"; `+tc.setUp, "/run/user/4321/docker.sock")
		id := strings.Repeat("a", 64)
		for command, values := range map[string][]string{
			"containers": {"4321", id}, "settings": {"4321", "network", "ls", "container", id}, "logs": {"4321", id, "100"},
		} {
			client.Store(nil)
			argv := testbed.Direct.Argv(recording.Command("host-rootless-docker-"+command, values...))
			// Only with another exit status could the daemon's words pass for those of sudo.
			out, err := exec.CommandContext(t.Context(), argv[0], argv[1:]...).CombinedOutput()
			if peer := client.Load(); err != nil || (peer != nil) != tc.connects || peer != nil && (peer.Uid != 4321 || peer.Gid != 65534) {
				t.Errorf("%s, %s: the client is %+v: %v: %s", tc.name, command, peer, err, out)
			}
		}
	}
}
