package transport

import (
	"bytes"
	"context"
	"errors"
	"io"
	"net"
	"strings"
	"sync"
	"testing"
	"time"

	"golang.org/x/crypto/ssh"

	"pvelens/fixtures/testdata/testbed"
)

// A fault is one way in which a server misbehaves, and what Run makes of it.
type fault struct {
	name string
	set  func(s *server)
	host func(h *Host)
	code Code   // "" is a result without an error
	text string // part of the message
	exit int
	cut  bool
}

func unlessProbe(f func(*call)) func(*call) {
	return func(c *call) {
		if isProbe(c) {
			answer(c)
			return
		}
		f(c)
	}
}

// says makes a server write text before it would speak SSH, and close.
func says(text string) func(*server) {
	return func(s *server) {
		s.accept = func(c net.Conn) bool {
			io.WriteString(c, text)
			c.(*memoryConn).out.end()
			io.Copy(io.Discard, c)
			return false
		}
	}
}

// hurried is for a login that never ends.
func hurried(h *Host) { h.ConnectTimeout = 200 * time.Millisecond }

var faults = []fault{
	{name: "silent after accept", code: Timeout, text: " sent no SSH banner within 0.2s", set: func(s *server) {
		s.accept = func(c net.Conn) bool { io.Copy(io.Discard, c); return false }
	}, host: hurried},
	{name: "closes at once", code: Unreachable, text: " closed the connection before SSH started", set: func(s *server) {
		s.accept = func(net.Conn) bool { return false }
	}},
	{name: "garbage before the version", code: Unreachable, text: `it printed "HTTP/1.1 400 Bad Request\r\n\r\n<b>\x1b[31mno"`, set: says("HTTP/1.1 400 Bad Request\r\n\r\n<b>\x1b[31mno")},
	{name: "garbage, then silence", code: Timeout, text: `it printed "220 mail ready"`, set: func(s *server) {
		s.accept = func(c net.Conn) bool { io.WriteString(c, "220 mail ready\r\n"); io.Copy(io.Discard, c); return false }
	}, host: hurried},
	{name: "source penalty", code: Unreachable, text: `it printed "Not allowed at this time" (source penalty); pausing 60 s`, set: says("Not allowed at this time\r\n")},
	{name: "too many logins", code: Unreachable, text: "Exceeded MaxStartups", set: says("Exceeded MaxStartups\r\n")},
	{name: "100 kB banner", code: Unreachable, text: `it printed "xxx`, set: says(strings.Repeat("x", 100<<10))},
	{name: "a notice before the version is fine", set: func(s *server) {
		s.accept = func(c net.Conn) bool { io.WriteString(c, "hello\r\n"); return true }
	}},
	{name: "silent in the key exchange", code: Timeout, text: "did not finish within 0.2s", set: func(s *server) {
		s.accept = func(c net.Conn) bool { io.WriteString(c, "SSH-2.0-x\r\n"); io.Copy(io.Discard, c); return false }
	}, host: hurried},
	{name: "closes in the key exchange", code: Unreachable, text: "during the handshake", set: says("SSH-2.0-x\r\n")},
	{name: "slow output", code: Timeout, text: "running clock", set: func(s *server) {
		s.run = unlessProbe(func(c *call) {
			for {
				if _, err := io.WriteString(c, "x"); err != nil {
					return
				}
				<-time.After(10 * time.Millisecond)
			}
		})
	}},
	{name: "no output", code: Timeout, text: "running clock", set: func(s *server) {
		s.run = unlessProbe(func(c *call) { c.conn.Wait() })
	}},
	{name: "login shell hangs", code: Timeout, text: "logged in, but the login shell ran no command in time", set: func(s *server) {
		s.run = func(c *call) { c.conn.Wait() }
	}},
	{name: "probe unanswered", code: Timeout, text: "probing the login shell", set: func(s *server) {
		s.run = func(c *call) {
			if !isProbe(c) {
				answer(c)
				return
			}
			c.conn.Wait()
		}
	}},
	{name: "drop in the middle", code: Unreachable, text: "connection lost", set: func(s *server) {
		s.run = unlessProbe(func(c *call) { io.WriteString(c, strings.Repeat("x", 100)); c.conn.Close() })
	}},
	{name: "drop at exec", code: Unreachable, text: "connection lost", set: func(s *server) {
		s.run = func(c *call) { c.conn.Close() }
	}},
	{name: "drop at open", code: Unreachable, text: "connection", set: func(s *server) {
		s.open = func(nc ssh.NewChannel) bool { s.drop(); return false }
	}},
	{name: "channel open unanswered", code: Timeout, text: "running clock", set: func(s *server) {
		s.open = func(nc ssh.NewChannel) bool { return false }
	}},
	{name: "huge output", cut: true, set: func(s *server) {
		s.run = unlessProbe(func(c *call) { c.Write(bytes.Repeat([]byte("x"), 1<<20)); c.conn.Wait() })
	}},
	{name: "huge error output", set: func(s *server) {
		s.run = unlessProbe(func(c *call) { c.Stderr().Write(bytes.Repeat([]byte("x"), 4<<20)); c.exit(0) })
	}},
	{name: "session prohibited", code: PermissionDenied, text: `server refused a session: "no sessions here"`, set: func(s *server) {
		s.open = func(nc ssh.NewChannel) bool { nc.Reject(ssh.Prohibited, "no sessions here"); return false }
	}},
	{name: "session refused for good", code: Timeout, text: "running clock", set: func(s *server) {
		s.open = func(nc ssh.NewChannel) bool { nc.Reject(ssh.ConnectionFailed, "open failed"); return false }
	}},
	{name: "exit by signal", exit: 137, set: func(s *server) {
		s.run = unlessProbe(func(c *call) {
			c.SendRequest("exit-signal", false, ssh.Marshal(struct {
				Signal    string
				Core      bool
				Msg, Lang string
			}{"KILL", false, "", ""}))
		})
	}},
	{name: "no exit status", code: Unsupported, text: "without an exit status", set: func(s *server) {
		s.run = unlessProbe(func(c *call) { io.WriteString(c, "out") })
	}},
	{name: "malformed exit status", code: Unreachable, text: "connection lost", set: func(s *server) {
		s.run = unlessProbe(func(c *call) { c.SendRequest("exit-status", false, []byte{1}) })
	}},
	{name: "wrong host key", code: HostKey, text: "HOST KEY CHANGED", host: func(h *Host) {
		fields := strings.Fields(string(h.KnownHosts))
		other, _, _, _, _ := ssh.ParseAuthorizedKey([]byte("ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIBvKCbiX8yUNvbMsmkPQwcxNoSFDOGbPUXCrOvIOrLvH"))
		h.KnownHosts = []byte(fields[0] + " " + string(ssh.MarshalAuthorizedKey(other)))
	}},
	{name: "keepalive unanswered while a command hangs", code: Unreachable, text: "connection lost", set: func(s *server) {
		s.request = func(*ssh.Request) bool { return false }
		s.run = unlessProbe(func(c *call) { c.conn.Wait() })
	}, host: func(h *Host) { h.Target.ServerAliveInterval = 5 * time.Millisecond; h.Target.ServerAliveCountMax = 2 }},
	{name: "nobody listens", code: Unreachable, text: "connection refused", set: func(s *server) { s.l.Close() }},
	{name: "no such name", code: Unreachable, text: "no such host name", host: func(h *Host) { h.Target.HostName = "nowhere.invalid" }},
}

// setFault applies f to a server that is not listening yet, and returns the host.
func setFault(s *server, f fault) *Host {
	if f.set != nil && f.name != "nobody listens" {
		f.set(s)
	}
	s.start()
	if f.name == "nobody listens" {
		f.set(s)
	}
	h := s.hostOf("pve1")
	if f.host != nil {
		f.host(h)
	}
	return h
}

func TestFaults(t *testing.T) {
	for _, f := range faults {
		runSimulated(t, f.name, func(t *testing.T) {
			h := setFault(newServer(t), f)
			p := newPool(t)
			limit := 30 * time.Second
			if f.code == Timeout {
				limit = time.Second
			}
			ctx, cancel := context.WithTimeout(t.Context(), limit)
			defer cancel()
			res, err := p.Run(ctx, h, clock(t))
			if codeOf(err) != f.code {
				t.Fatalf("got %v (code %s), want code %q", err, codeOf(err), f.code)
			}
			if err != nil {
				var e *Error
				errors.As(err, &e)
				if !strings.HasPrefix(err.Error(), "pve1: ") || !strings.Contains(e.Message, f.text) {
					t.Errorf("got %q, want a text with %q", err, f.text)
				}
				if e.Hint == "" {
					t.Errorf("%v: has no hint", err)
				}
				return
			}
			if f.exit != 0 && res.Exit != f.exit || res.Truncated != f.cut {
				t.Errorf("got exit %d truncated %v", res.Exit, res.Truncated)
			}
			if max := clock(t).Form().Cap; len(res.Stdout) > max || len(res.Stderr) > maxStderr {
				t.Errorf("%d bytes of stdout, %d of stderr: over the caps", len(res.Stdout), len(res.Stderr))
			}
		})
	}
}

// TestFaultsLeakNothing has many callers meet each fault at once. simulate finds the leaks.
func TestFaultsLeakNothing(t *testing.T) {
	for _, f := range faults {
		runSimulated(t, f.name, func(t *testing.T) {
			h, p := setFault(newServer(t), f), newPool(t)
			p.time.rest, p.time.penalty = 0, 0
			ctx, cancel := context.WithTimeout(t.Context(), time.Second)
			defer cancel()
			var callers sync.WaitGroup
			for range 35 {
				callers.Go(func() {
					if _, err := p.Run(ctx, h, clock(t)); (err == nil) != (f.code == "") {
						t.Errorf("got %v, want code %q", err, f.code)
					}
				})
			}
			callers.Wait()
		})
	}
}

func TestRealPortThatRefuses(t *testing.T) {
	h := newServer(t).start().hostOf("pve1")
	h.Target.Port = testbed.RefusingPort(t)
	if _, err := newPool(t).Run(t.Context(), h, clock(t)); codeOf(err) != Unreachable || !strings.Contains(err.Error(), "refused") {
		t.Errorf("got %v", err)
	}
}
