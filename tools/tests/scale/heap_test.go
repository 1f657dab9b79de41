package scale

import (
	"bufio"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/netip"
	"os"
	"os/exec"
	"runtime"
	"runtime/debug"
	"strconv"
	"strings"
	"testing"
	"time"

	"pvelens/allowlist"
	"pvelens/profiles"
	"pvelens/tools/session"
	"pvelens/tools/tests/harness"
	"pvelens/tools/toolkit"
	"pvelens/tools/topics/homelab"
	"pvelens/tools/topics/watch"
	"pvelens/transport"
)

// A served is a cluster that another process asks.
type served struct {
	Address                string // who is wanted stands in the first line
	PrivateKey, KnownHosts []byte
	Clock                  time.Time
	Targets                []*profiles.Target
}

// heapChild is set for a process of BenchmarkHeap: the tool that it calls.
const heapChild = "PVELENS_TEST_HEAP"

// BenchmarkHeap shows the largest heap of a process that looks at 64 nodes with 5,000
// guests. The nodes are in a process of their own.
func BenchmarkHeap(b *testing.B) {
	if os.Getenv(heapChild) != "" {
		largestHeap(b, os.Getenv(heapChild))
		return
	}
	_, d := overSSH(b, harness.Generate(harness.Size{Nodes: 64, Guests: 5000, Seed: 1}), 0, nil)
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		b.Fatal(err)
	}
	defer l.Close()
	go func() {
		for conn, err := l.Accept(); err == nil; conn, err = l.Accept() {
			go pass(b.Context(), d, conn)
		}
	}()
	s := served{Address: l.Addr().String(), PrivateKey: d.key, KnownHosts: d.knownHosts, Clock: d.clock}
	for _, m := range d.machines {
		s.Targets = append(s.Targets, m.host.Target)
	}
	given, err := json.Marshal(s)
	if err != nil {
		b.Fatal(err)
	}
	for _, tool := range []toolkit.Tool{harness.Tool("config_audit"), homelab.ReportTool, watch.WatchTool} {
		b.Run(tool.Name, func(b *testing.B) {
			child := exec.CommandContext(b.Context(), os.Args[0], "-test.run=-", "-test.bench=BenchmarkHeap$", "-test.benchtime=1x")
			child.Env, child.Stdin = append(os.Environ(), heapChild+"="+tool.Name), strings.NewReader(string(given))
			out, err := child.CombinedOutput()
			_, after, found := strings.Cut(string(out), "largest heap: ")
			mib, _, _ := strings.Cut(after, " ")
			most, bad := strconv.ParseFloat(mib, 64)
			if err != nil || !found || bad != nil {
				b.Fatalf("%v: %s", err, out)
			}
			b.ReportMetric(most, "heap-MiB")
		})
	}
}

// pass connects a stream to the machine that its first line names.
func pass(ctx context.Context, d *distant, conn net.Conn) {
	defer conn.Close()
	r := bufio.NewReader(conn)
	address, _ := r.ReadString('\n')
	machine, err := d.Dial(ctx, "tcp", strings.TrimSpace(address))
	if err != nil {
		return
	}
	go func() {
		_, _ = io.Copy(machine, r)
		machine.Close()
	}()
	_, _ = io.Copy(conn, machine)
}

// largestHeap calls a tool as the program does, and prints how much it took at once.
func largestHeap(b *testing.B, name string) {
	debug.SetGCPercent(35)
	var s served
	if err := json.NewDecoder(os.Stdin).Decode(&s); err != nil {
		b.Fatal(err)
	}
	p := &profiles.Profile{Name: "test", ConnectTimeout: time.Minute, Deadline: 5 * time.Minute, PermittedNetworks: []netip.Prefix{netip.MustParsePrefix("10.64.0.0/16")}}
	hosts := map[string]*transport.Host{}
	for _, t := range s.Targets {
		p.Nodes = append(p.Nodes, t.Name)
		hosts[t.Name] = &transport.Host{Target: t, Role: allowlist.PVE, ConnectTimeout: time.Minute, Signers: s.PrivateKey, KnownHosts: s.KnownHosts}
	}
	audit := transport.FileAudit(b.TempDir() + "/audit.jsonl")
	pool := transport.New(transport.Options{Audit: audit, Dial: func(ctx context.Context, network, address string) (net.Conn, error) {
		conn, err := new(net.Dialer).DialContext(ctx, "tcp", s.Address)
		if err == nil {
			_, err = fmt.Fprintln(conn, address)
		}
		return conn, err
	}})
	defer pool.Close()
	env := &session.Env{Uncut: true, Open: func(string) (*session.Backend, error) {
		return &session.Backend{
			Profile: p, Connections: session.ConnectionsOf(pool), Now: func() time.Time { return s.Clock },
			Host: func(_ context.Context, name string, _ allowlist.Role) (*transport.Host, error) {
				return hosts[name], nil
			},
		}, nil
	}}
	most, stop, done := uint64(0), make(chan bool), make(chan bool)
	go func() {
		defer close(done)
		for {
			select {
			case <-stop:
				return
			case <-time.After(5 * time.Millisecond):
			}
			var m runtime.MemStats
			runtime.ReadMemStats(&m)
			most = max(most, m.HeapAlloc)
		}
	}()
	for _, tool := range []toolkit.Tool{harness.Tool("config_audit"), homelab.ReportTool, watch.WatchTool} {
		if tool.Name == name {
			if _, err := tool.Call(b.Context(), env, nil); err != nil {
				b.Fatal(err)
			}
		}
	}
	close(stop)
	<-done
	fmt.Printf("largest heap: %.1f MiB\n", float64(most)/(1<<20))
}
