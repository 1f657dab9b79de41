package main

import (
	"bytes"
	"context"
	"fmt"
	"io/fs"
	"net"
	"os"
	"os/exec"
	"regexp"
	"runtime"
	"slices"
	"testing"
	"time"

	"golang.org/x/crypto/ssh"
	"golang.org/x/sys/unix"

	"pvelens/allowlist"
	"pvelens/fixtures"
	"pvelens/fixtures/scenarios"
	"pvelens/fixtures/testdata/testbed"
	"pvelens/tools/recording"
)

// labNodes are the members of the cluster. All guests are on the first.
var labNodes = []string{"pve1", "pve2", "pve3"}

// A labCluster is the simulated part of the lab at one time: Proxmox VE and the nodes' hardware.
type labCluster struct {
	clock   labClock
	sampled time.Time
	nodes   map[string]fixtures.Source
}

// updateCluster describes the guests as they are now.
func (l *realLab) updateCluster(t *testing.T) {
	now := l.clock.now()
	l.run(t, "cluster.sh", fmt.Sprint(now.Unix()), fmt.Sprint(l.clock.settled.Unix()), fmt.Sprint(int(labAge.Seconds())))
	plain := scenarios.Open("plain.txtar")
	plainRoot, err := fs.Sub(plain, "root")
	labMust(t, err)
	cluster := &labCluster{clock: l.clock, sampled: now, nodes: map[string]fixtures.Source{}}
	for _, node := range labNodes {
		output := recording.Recorded(os.DirFS(l.path(node)), ".", recording.Recorded(plain, ".", nil))
		files := scenarios.Tree(t, now, output, plainRoot, os.DirFS(l.path("cluster")), os.DirFS(l.path(node+"/root")))
		source := fixtures.WithServices(files, os.DirFS(l.path(node)))
		cluster.nodes[node] = &cachedSource{Source: fixtures.Living(fixtures.Machine{Name: node, Role: allowlist.PVE, Source: source})}
	}
	l.cluster.Store(cluster)
}

var readsGuests = regexp.MustCompile(`^/proc($|/\d)|^/sys/fs/cgroup/lxc`)

// answer returns what a node sends for a command.
func (l *realLab) answer(ctx context.Context, node string, c allowlist.Command) fixtures.Answer {
	if c.Form().Perl() {
		time.Sleep(time.Duration(l.perlTakes.Load()))
	}
	output := l.output
	if r := l.recorder.Load(); r != nil {
		output = r.output
	}
	cluster := l.cluster.Load()
	return asNode(c, cluster.sampled, cluster.clock.now, func() fixtures.Answer { return output(ctx, node, c) })
}

// output runs the commands about guests and the network, and simulates the others.
func (l *realLab) output(ctx context.Context, node string, c allowlist.Command) fixtures.Answer {
	cluster := l.cluster.Load()
	var cmd *exec.Cmd
	switch argv := c.Argv(); {
	case argv[0] == "/usr/bin/lxc-attach":
		cmd = l.shell(ctx, `enter "$@"`, append([]string{argv[2]}, argv[5:]...)...)
	case argv[0] == "/usr/sbin/qm" && argv[1] == "guest":
		inner := argv[slices.Index(argv, "--")+1:]
		cmd = l.shell(ctx, `enter "$@"`, append([]string{argv[3]}, inner...)...)
	case argv[0] == "/bin/ip", argv[0] == "/bin/ping":
		cmd = l.onNode(ctx, append([]string{"nsenter", "--net=/run/netns/" + node}, testbed.Direct.Argv(c)...)...)
	case node == labNodes[0] && slices.ContainsFunc(argv, readsGuests.MatchString):
		cmd = l.onNode(ctx, testbed.Direct.Argv(c)...)
	default:
		a, _ := cluster.nodes[node].Answer(c)
		return a
	}
	return cluster.clock.run(cmd)
}

// run returns the output of a command, with the times that the lab pretends.
func (c labClock) run(cmd *exec.Cmd) fixtures.Answer {
	var stderr bytes.Buffer
	cmd.Stderr = &stderr
	stdout, _ := cmd.Output() // the exit status has the failure
	return fixtures.Answer{Stdout: c.backdate(stdout), Stderr: c.backdate(stderr.Bytes()), Exit: cmd.ProcessState.ExitCode()}
}

// listen opens the SSH port in a node's network namespace.
func (l *realLab) listen(t *testing.T, node string) net.Listener {
	theirs, theirErr := os.Open("/proc/" + l.pid + "/root/run/netns/" + node)
	ours, ourErr := os.Open("/proc/self/ns/net")
	labMust(t, theirErr, ourErr)
	defer theirs.Close()
	defer ours.Close()
	runtime.LockOSThread()
	labMust(t, unix.Setns(int(theirs.Fd()), unix.CLONE_NEWNET))
	listener, err := net.Listen("tcp4", ":22")
	labMust(t, err, unix.Setns(int(ours.Fd()), unix.CLONE_NEWNET))
	runtime.UnlockOSThread()
	t.Cleanup(func() { listener.Close() })
	return listener
}

// serveSSH admits the key in the node's authorized_keys until the test ends.
func (l *realLab) serveSSH(t *testing.T, node string) {
	hostKey, err := ssh.ParsePrivateKey([]byte(l.read(t, "ssh/"+node)))
	labMust(t, err)
	config := &ssh.ServerConfig{PublicKeyCallback: func(_ ssh.ConnMetadata, key ssh.PublicKey) (*ssh.Permissions, error) {
		authorized, err := os.ReadFile(l.path(node + "/authorized_keys"))
		if err != nil || !bytes.HasPrefix(authorized, bytes.TrimSpace(ssh.MarshalAuthorizedKey(key))) {
			return nil, os.ErrPermission
		}
		return nil, nil
	}}
	config.AddHostKey(hostKey)
	serve := func(conn net.Conn) {
		defer conn.Close()
		_, channels, requests, err := ssh.NewServerConn(conn, config)
		if err != nil {
			return
		}
		go ssh.DiscardRequests(requests)
		for channel := range channels {
			go l.serveSession(t.Context(), node, channel)
		}
	}
	listener := l.listen(t, node)
	go func() {
		for {
			conn, err := listener.Accept()
			if err != nil {
				return
			}
			go serve(conn)
		}
	}()
}

// commandLimits is what the client puts before a command.
var commandLimits = regexp.MustCompile(`^.*?/usr/bin/timeout -k 2 [0-9]+ (/usr/bin/prlimit \S+ -- )?`)

func (l *realLab) serveSession(ctx context.Context, node string, channel ssh.NewChannel) {
	session, requests, err := channel.Accept()
	if err != nil {
		return
	}
	defer session.Close()
	for r := range requests {
		var command struct{ Line string }
		isCommand := r.Type == "exec" && ssh.Unmarshal(r.Payload, &command) == nil
		_ = r.Reply(isCommand || r.Type == "env", nil)
		if !isCommand {
			continue
		}
		go ssh.DiscardRequests(requests)
		a := fixtures.Answer{Exit: 127}
		if c, err := allowlist.CheckLine(allowlist.PVE, commandLimits.ReplaceAllString(command.Line, "")); err == nil {
			a = l.answer(ctx, node, c)
		}
		// These fail only if the client has gone.
		_, _ = session.Write(a.Stdout)
		_, _ = session.Stderr().Write(a.Stderr)
		_, _ = session.SendRequest("exit-status", false, ssh.Marshal(struct{ Status uint32 }{uint32(a.Exit)}))
		return
	}
}
