package transport

import (
	"bytes"
	"context"
	"io"
	"net"
	"net/netip"
	"os"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"testing/synctest"
	"time"
)

// networks holds the *network of each running simulation, by its *testing.T.
var networks sync.Map

// networkOf is nil for a test that uses real sockets.
func networkOf(t testing.TB) *network {
	if n, ok := networks.Load(t); ok {
		return n.(*network)
	}
	return nil
}

// simulate runs a test on a fake clock, with its servers and pools on a network in memory. The
// test fails if it leaves a goroutine or a connection behind.
func simulate(t *testing.T, test func(t *testing.T)) {
	synctest.Test(t, func(t *testing.T) {
		n := &network{}
		networks.Store(t, n)
		t.Cleanup(func() {
			networks.Delete(t)
			time.Sleep(time.Hour) // for all timers
			if open := n.openEnds.Load(); open != 0 {
				t.Errorf("%d ends of connections were not closed", open)
			}
		})
		test(t)
	})
}

func runSimulated(t *testing.T, name string, test func(t *testing.T)) {
	t.Run(name, func(t *testing.T) { simulate(t, test) })
}

// A network connects by port: each server has every address. It has no DNS.
type network struct {
	mu        sync.Mutex
	listeners []*memoryListener // by port, from 1
	openEnds  atomic.Int64
}

func (n *network) listen() net.Listener {
	n.mu.Lock()
	defer n.mu.Unlock()
	l := &memoryListener{port: len(n.listeners) + 1, incoming: make(chan net.Conn), closed: make(chan struct{})}
	n.listeners = append(n.listeners, l)
	return l
}

func (n *network) dial(_ context.Context, _, address string) (net.Conn, error) {
	to, err := netip.ParseAddrPort(address)
	if err != nil {
		return nil, &net.OpError{Op: "dial", Err: &net.DNSError{Err: "no such host", IsNotFound: true}}
	}
	n.mu.Lock()
	l := n.listeners[to.Port()-1]
	n.mu.Unlock()
	up, down := newStream(), newStream()
	select {
	case l.incoming <- &memoryConn{network: n, address: l.Addr(), in: up, out: down}:
		n.openEnds.Add(2)
		return &memoryConn{network: n, address: l.Addr(), in: down, out: up}, nil
	case <-l.closed:
		return nil, &net.OpError{Op: "dial", Err: os.NewSyscallError("connect", syscall.ECONNREFUSED)}
	}
}

type memoryListener struct {
	port     int
	incoming chan net.Conn
	closed   chan struct{}
	once     sync.Once
}

func (l *memoryListener) Addr() net.Addr {
	return &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1), Port: l.port}
}

func (l *memoryListener) Accept() (net.Conn, error) {
	select {
	case c := <-l.incoming:
		return c, nil
	case <-l.closed:
		return nil, net.ErrClosed
	}
}

func (l *memoryListener) Close() error {
	l.once.Do(func() { close(l.closed) })
	return nil
}

// A memoryConn is buffered, unlike net.Pipe: both ends of SSH write before they read.
type memoryConn struct {
	net.Conn // nil: nothing sets a deadline

	network *network
	address net.Addr
	in, out *stream
	closed  atomic.Bool
}

func (c *memoryConn) LocalAddr() net.Addr        { return c.address }
func (c *memoryConn) RemoteAddr() net.Addr       { return c.address }
func (c *memoryConn) Read(b []byte) (int, error) { return c.in.read(b) }

func (c *memoryConn) Write(b []byte) (int, error) {
	if c.closed.Load() {
		return 0, net.ErrClosed
	}
	c.out.write(b)
	return len(b), nil
}

func (c *memoryConn) Close() error {
	if !c.closed.Swap(true) {
		c.network.openEnds.Add(-1)
	}
	c.in.end()
	c.out.end()
	return nil
}

// A stream is one direction of a connection.
type stream struct {
	changed *sync.Cond
	unread  bytes.Buffer
	ended   bool
}

func newStream() *stream { return &stream{changed: sync.NewCond(new(sync.Mutex))} }

func (s *stream) read(b []byte) (int, error) {
	s.changed.L.Lock()
	defer s.changed.L.Unlock()
	for s.unread.Len() == 0 {
		if s.ended {
			return 0, io.EOF
		}
		s.changed.Wait()
	}
	return s.unread.Read(b)
}

func (s *stream) write(b []byte) {
	s.changed.L.Lock()
	defer s.changed.L.Unlock()
	if !s.ended {
		s.unread.Write(b)
		s.changed.Broadcast()
	}
}

func (s *stream) end() {
	s.changed.L.Lock()
	defer s.changed.L.Unlock()
	s.ended = true
	s.changed.Broadcast()
}
