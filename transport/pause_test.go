package transport

import (
	"context"
	"io"
	"net"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"golang.org/x/crypto/ssh"
)

func TestRejectedLoginsBackOff(t *testing.T) {
	for _, tt := range []struct {
		name  string
		fault string
		first time.Duration
		code  Code
	}{
		{"penalty", "source penalty", time.Minute, Unreachable},
		{"auth", "", 30 * time.Second, AuthFailed},
	} {
		runSimulated(t, tt.name, func(t *testing.T) {
			s := newServer(t)
			for _, f := range faults {
				if f.name == tt.fault {
					f.set(s)
				}
			}
			var back atomic.Bool
			if fault := s.accept; fault != nil {
				s.accept = func(c net.Conn) bool { return back.Load() || fault(c) }
			}
			s.cfg.NoClientAuth = false
			s.cfg.PublicKeyCallback = func(ssh.ConnMetadata, ssh.PublicKey) (*ssh.Permissions, error) {
				if back.Load() {
					return nil, nil
				}
				return nil, io.EOF
			}
			s.start()
			h := s.hostOf("pve1")
			p := newPool(t)
			run := func(dials int64) error {
				t.Helper()
				_, err := p.Run(t.Context(), h, clock(t))
				if codeOf(err) != tt.code {
					t.Fatalf("got %v, want %s", err, tt.code)
				}
				if n := s.conns.total.Load(); n != dials {
					t.Fatalf("%d dials, want %d", n, dials)
				}
				return err
			}
			run(1)
			time.Sleep(tt.first - time.Second)
			if err := run(1); !strings.Contains(err.Error(), "(next attempt in ") {
				t.Errorf("got %v", err)
			}
			time.Sleep(2*time.Second + tt.first/10)
			run(2)
			time.Sleep(tt.first + tt.first/10) // by now the pause has doubled
			run(2)
			time.Sleep(2 * tt.first)
			run(3)
			for i := range 6 {
				time.Sleep(330 * time.Second) // the longest pause
				run(int64(4 + i))
			}
			back.Store(true)
			time.Sleep(330 * time.Second)
			if _, err := p.Run(t.Context(), h, clock(t)); err != nil {
				t.Fatal(err)
			}
		})
	}
}

func TestDeadNodeCostsLittleAndIsSeenToReturn(t *testing.T) {
	for name, code := range map[string]Code{"silent after accept": Timeout, "closes at once": Unreachable} {
		runSimulated(t, name, func(t *testing.T) {
			s := newServer(t)
			for _, f := range faults {
				if f.name == name {
					f.set(s)
				}
			}
			var back atomic.Bool
			fault := s.accept
			s.accept = func(c net.Conn) bool { return back.Load() || fault(c) }
			s.start()
			h, p := s.hostOf("pve1"), newPool(t)
			var lastWait time.Time
			for range 200 {
				began := time.Now()
				if _, err := p.Run(t.Context(), h, clock(t)); codeOf(err) != code {
					t.Fatalf("got %v, want %s", err, code)
				}
				if time.Since(began) > 500*time.Millisecond {
					if began.Sub(lastWait) < 30*time.Second {
						t.Fatalf("a second long wait after %s", began.Sub(lastWait))
					}
					lastWait = time.Now()
				}
				time.Sleep(time.Second)
			}
			if n := s.conns.total.Load(); n > 70 {
				t.Errorf("%d dials for 200 calls", n)
			}
			back.Store(true)
			time.Sleep(3 * time.Second)
			mustRun(t, p, h, clock(t))
		})
	}
}

// TestNoPause: what is mended on this side is seen at once.
func TestNoPause(t *testing.T) {
	s := newServer(t).start()
	p := newPool(t)
	h := s.hostOf("pve1")
	good := h.KnownHosts
	h.KnownHosts = []byte{}
	file := write(t, t.TempDir()+"/known_hosts", "")
	h.KnownHosts, h.Target.UserKnownHosts = nil, []string{file}
	for range 2 {
		if _, err := p.Run(t.Context(), h, clock(t)); codeOf(err) != HostKey {
			t.Fatal(err)
		}
	}
	write(t, file, string(good))
	if _, err := p.Run(t.Context(), h, clock(t)); err != nil {
		t.Error(err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	other := s.hostOf("pve2")
	if _, err := p.Run(ctx, other, clock(t)); codeOf(err) != Cancelled {
		t.Errorf("got %v", err)
	}
	if _, err := p.Run(t.Context(), other, clock(t)); err != nil {
		t.Errorf("after a cancelled call: %v", err)
	}
}

// TestOneDialForMany: callers that come while a dial is under way share what comes of
// it, be it an error that starts no pause, and go on alone when the first gives up.
func TestOneDialForMany(t *testing.T) {
	for name, want := range map[string]Code{"let in": "", "unknown key": HostKey, "the first gives up": ""} {
		runSimulated(t, name, func(t *testing.T) {
			s := newServer(t)
			arrived, goOn := make(chan bool, 2), make(chan bool)
			s.accept = func(net.Conn) bool { arrived <- true; <-goOn; return true }
			s.start()
			p := newPool(t)
			h := s.hostOf("pve1")
			if want == HostKey {
				h.KnownHosts = []byte{}
			}
			ctx, cancel := context.WithCancel(t.Context())
			defer cancel()
			first, others := make(chan error, 1), make(chan error, 9)
			go func() { _, err := p.Run(ctx, h, clock(t)); first <- err }()
			<-arrived
			for range cap(others) {
				go func() { _, err := p.Run(t.Context(), h, clock(t)); others <- err }()
			}
			time.Sleep(time.Second) // the others are waiting
			dials := int64(1)
			if name == "the first gives up" {
				cancel()
				if err := <-first; codeOf(err) != Cancelled {
					t.Errorf("first: %v", err)
				}
				dials++
			}
			close(goOn)
			for range cap(others) {
				if err := <-others; codeOf(err) != want {
					t.Errorf("got %v, want code %q", err, want)
				}
			}
			if n := s.conns.total.Load(); n != dials {
				t.Errorf("%d connections, want %d", n, dials)
			}
		})
	}
}

// TestCancelledDialEnds: when nobody waits, the dial is over.
func TestCancelledDialEnds(t *testing.T) {
	s := newServer(t)
	arrived, gone := make(chan bool), make(chan bool)
	s.accept = func(c net.Conn) bool {
		io.ReadFull(c, make([]byte, len("SSH-2.0-")))
		close(arrived)
		io.Copy(io.Discard, c)
		close(gone)
		return false
	}
	s.start()
	h := s.hostOf("pve1")
	h.ConnectTimeout = time.Hour
	ctx, cancel := context.WithCancel(t.Context())
	done := make(chan error)
	p := newPool(t)
	go func() { _, err := p.Run(ctx, h, clock(t)); done <- err }()
	<-arrived
	cancel()
	if err := <-done; codeOf(err) != Cancelled {
		t.Errorf("got %v", err)
	}
	<-gone
}

func TestRebootedNodeIsFoundInOneCall(t *testing.T) {
	simulate(t, func(t *testing.T) {
		s := newServer(t).start()
		p := newPool(t)
		h := s.hostOf("pve1")
		for range 3 {
			if _, err := p.Run(t.Context(), h, clock(t)); err != nil {
				t.Fatal(err)
			}
			s.drop()
		}
		if n := s.conns.total.Load(); n != 3 {
			t.Errorf("%d connections, want 3", n)
		}
	})
}

// TestProbeAndAgentFormsAreNotRepeated: a command that reaches beyond the node
// is sent once, even when its answer is lost.
func TestCommandsWithAnEffectAreNotRepeated(t *testing.T) {
	simulate(t, func(t *testing.T) {
		s := newServer(t)
		s.run = unlessProbe(func(c *call) { c.conn.Close() })
		s.start()
		p := newPool(t)
		if _, err := p.Run(t.Context(), s.hostOf("pve1"), command(t, "/bin/ping", "-n", "-c", "1", "-W", "3", "10.0.0.9")); codeOf(err) != Unreachable {
			t.Errorf("got %v", err)
		}
		pings := 0
		for _, l := range s.ran() {
			if strings.Contains(l, "ping") {
				pings++
			}
		}
		if pings != 1 {
			t.Errorf("%d pings, want 1", pings)
		}
	})
}

// TestSuspectConnectionIsAskedFirst: after a command without an answer, the next
// one is not sent before the node has shown that it lives.
func TestSuspectConnectionIsAskedFirst(t *testing.T) {
	simulate(t, func(t *testing.T) {
		s := newServer(t)
		var dead atomic.Bool
		s.request = func(*ssh.Request) bool { return s.conns.total.Load() > 1 }
		s.run = func(c *call) {
			if dead.Load() && s.conns.total.Load() == 1 {
				c.conn.Wait()
				return
			}
			answer(c)
		}
		s.start()
		p := newPool(t)
		h := s.hostOf("pve1")
		mustRun(t, p, h, clock(t))
		dead.Store(true)
		ctx, cancel := context.WithTimeout(t.Context(), 100*time.Millisecond)
		defer cancel()
		if _, err := p.Run(ctx, h, clock(t)); codeOf(err) != Timeout {
			t.Fatalf("got %v", err)
		}
		soon, cancel := context.WithTimeout(t.Context(), p.time.check+100*time.Millisecond)
		defer cancel()
		if _, err := p.Run(soon, h, command(t, "/bin/ping", "-n", "-c", "1", "-W", "3", "10.0.0.9")); err != nil {
			t.Errorf("got %v", err)
		}
	})
}
