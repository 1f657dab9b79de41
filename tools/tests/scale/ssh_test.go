package scale

import (
	"bytes"
	"context"
	"crypto/ed25519"
	"crypto/rand"
	"encoding/pem"
	"net"
	"os"
	"regexp"
	"strconv"
	"sync"
	"syscall"
	"testing"
	"time"

	"golang.org/x/crypto/ssh"
	"golang.org/x/crypto/ssh/knownhosts"

	"pvelens/allowlist"
	"pvelens/fixtures"
	"pvelens/tools/session"
	"pvelens/tools/tests/collecttest"
	"pvelens/transport"
)

// distant are SSH servers in memory, each before a machine of a scenario, and a round trip
// away: what is measured over them costs what it costs over a network.
type distant struct {
	clock           time.Time
	replay          *transport.Pool
	trip            time.Duration
	key, knownHosts []byte
	machines        map[string]*server // by address
	wg              sync.WaitGroup
	stop            context.Context
}

type server struct {
	*distant
	fixtures.Machine
	host   *transport.Host
	config *ssh.ServerConfig
}

// overSSH is collecttest.Replay through the whole transport.
func overSSH(t testing.TB, sc fixtures.Scenario, trip time.Duration, spoil fixtures.Spoil) (*session.Env, *distant) {
	t.Helper()
	env := collecttest.Replay(t, sc, fixtures.Options{Spoil: spoil})
	cluster, _ := collecttest.Behind(t, env)
	replay, err := env.Open("")
	if err != nil {
		t.Fatal(err)
	}
	client, key := newKey(t)
	block, err := ssh.MarshalPrivateKey(key, "")
	if err != nil {
		t.Fatal(err)
	}
	d := &distant{clock: sc.Clock, replay: cluster.Pool, trip: trip, key: pem.EncodeToMemory(block), machines: map[string]*server{}, stop: t.Context()}
	for _, m := range sc.Machines {
		h, err := replay.Host(t.Context(), m.Name, m.Role)
		if err != nil {
			t.Fatal(err)
		}
		h.Target.IdentityAgent, h.Target.AddressFamily = "none", "any" // for all who ask for it
		own, _ := newKey(t)
		config := &ssh.ServerConfig{PublicKeyCallback: func(_ ssh.ConnMetadata, k ssh.PublicKey) (*ssh.Permissions, error) {
			if !bytes.Equal(k.Marshal(), client.PublicKey().Marshal()) {
				return nil, os.ErrPermission
			}
			return nil, nil
		}}
		config.AddHostKey(own)
		address := net.JoinHostPort(h.Target.HostName, strconv.Itoa(h.Target.Port))
		d.knownHosts = append(d.knownHosts, knownhosts.Line([]string{address}, own.PublicKey())+"\n"...)
		d.machines[address] = &server{d, m, h, config}
	}
	pool := transport.New(transport.Options{Audit: transport.MemoryAudit(), Getenv: func(string) string { return "" }, Dial: d.Dial})
	far := *replay
	far.Connections = session.ConnectionsOf(pool)
	far.Host = func(ctx context.Context, name string, role allowlist.Role) (*transport.Host, error) {
		h, err := replay.Host(ctx, name, role)
		if err == nil {
			h.Signers, h.KnownHosts = d.key, d.knownHosts
		}
		return h, err
	}
	env.Open = func(string) (*session.Backend, error) { return &far, nil }
	t.Cleanup(func() {
		_ = pool.Close()
		d.wg.Wait()
	})
	return env, d
}

func newKey(t testing.TB) (ssh.Signer, ed25519.PrivateKey) {
	t.Helper()
	_, key, err := ed25519.GenerateKey(rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	signer, err := ssh.NewSignerFromKey(key)
	if err != nil {
		t.Fatal(err)
	}
	return signer, key
}

// Dial connects to a machine, which costs a round trip, or the time that ctx leaves.
func (d *distant) Dial(ctx context.Context, network, address string) (net.Conn, error) {
	s := d.machines[address]
	switch {
	case s == nil || s.Behaviour == fixtures.Refuses:
		return nil, &net.OpError{Op: "dial", Net: network, Err: os.NewSyscallError("connect", syscall.ECONNREFUSED)}
	case s.Behaviour == fixtures.Silent:
		<-ctx.Done()
		return nil, ctx.Err()
	}
	time.Sleep(d.trip)
	ours, theirs := net.Pipe()
	conn := &lagged{Conn: theirs, trip: d.trip, queue: make(chan chunk, 1024), closed: make(chan struct{})}
	d.wg.Go(conn.deliver)
	d.wg.Go(func() { s.serve(conn) })
	return ours, nil
}

// serve speaks SSH until the connection ends.
func (s *server) serve(raw net.Conn) {
	defer raw.Close()
	conn, channels, requests, err := ssh.NewServerConn(raw, s.config)
	if err != nil {
		return
	}
	defer conn.Close()
	s.wg.Go(func() { ssh.DiscardRequests(requests) })
	for ch := range channels {
		s.wg.Go(func() {
			if session, requests, err := ch.Accept(); err == nil { // else the connection is gone
				s.session(session, requests)
				session.Close()
			}
		})
	}
}

// prefix stands before the words of a command.
var prefix = regexp.MustCompile(`^(/usr/bin/env (-u [A-Z_]+ |-i PATH=[^ ]+ )+)?/usr/bin/timeout -k 2 [0-9]+ (/usr/bin/prlimit \S+ -- )?`)

// session answers the one command of a channel, unless the client goes away first.
func (s *server) session(ch ssh.Channel, requests <-chan *ssh.Request) {
	for r := range requests {
		var command struct{ Line string }
		run := r.Type == "exec" && ssh.Unmarshal(r.Payload, &command) == nil
		r.Reply(run || r.Type == "env", nil)
		if !run {
			continue
		}
		ctx, cancel := context.WithCancel(s.stop)
		s.wg.Go(func() { ssh.DiscardRequests(requests); cancel() })
		a := transport.Result{Exit: 127}
		if c, err := allowlist.CheckLine(s.Role, prefix.ReplaceAllString(command.Line, "")); err == nil && command.Line == c.Wire(allowlist.AsIs) {
			if a, err = s.replay.Run(ctx, s.host, c); err != nil {
				return
			}
		}
		ch.Write(a.Stdout)
		ch.Stderr().Write(a.Stderr)
		ch.CloseWrite()
		ch.SendRequest("exit-status", false, ssh.Marshal(struct{ Status uint32 }{uint32(a.Exit)}))
		return
	}
}

// lagged delays what the server writes, so that each round trip costs one, and nothing
// waits for anything else: many bytes may be under way at once.
type lagged struct {
	net.Conn
	trip   time.Duration
	queue  chan chunk
	closed chan struct{}
	once   sync.Once
}

type chunk struct {
	due time.Time
	b   []byte
}

func (l *lagged) deliver() {
	for {
		select {
		case c := <-l.queue:
			time.Sleep(time.Until(c.due))
			l.Conn.Write(c.b) // fails once the connection is closed
		case <-l.closed:
			return
		}
	}
}

func (l *lagged) Write(b []byte) (int, error) {
	select {
	case l.queue <- chunk{time.Now().Add(l.trip), bytes.Clone(b)}:
		return len(b), nil
	case <-l.closed:
		return 0, net.ErrClosed
	}
}

func (l *lagged) Close() error {
	l.once.Do(func() { close(l.closed) })
	return l.Conn.Close()
}
