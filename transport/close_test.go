package transport

import (
	"context"
	"os"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"

	"pvelens/allowlist"
)

// closeDuring closes the pool while a command of a caller without a deadline is blocked.
func closeDuring(t *testing.T, p *Pool, h *Host, meanwhile func()) (took time.Duration) {
	t.Helper()
	done := make(chan error, 1)
	go func() { _, err := p.Run(context.Background(), h, clock(t)); done <- err }()
	synctest.Wait()
	meanwhile()
	start := time.Now()
	p.Close()
	took = time.Since(start)
	lines := p.opt.Audit.Lines()
	if err := <-done; err == nil {
		t.Error("the command succeeded")
	}
	time.Sleep(time.Hour)
	if late := p.opt.Audit.Lines()[len(lines):]; len(late) > 0 {
		t.Errorf("written after Close: %+v", late)
	}
	return took
}

func TestCloseWaitsForRunningCommands(t *testing.T) {
	simulate(t, func(t *testing.T) {
		p := poolWith(t, Options{Answer: func(ctx context.Context, _ *Host, _ allowlist.Command) (Result, error) {
			<-ctx.Done()
			time.Sleep(time.Second)
			return Result{}, ctx.Err()
		}})
		closeDuring(t, p, newServer(t).start().hostOf("pve1"), func() {})
		if lines := p.opt.Audit.Lines(); len(lines) != 2 || lines[1].Code != Cancelled {
			t.Errorf("the log does not end with the cancelled command: %+v", lines)
		}
	})
}

func TestClosedPoolWritesNothing(t *testing.T) {
	p, h := newPool(t), newServer(t).start().hostOf("pve1")
	p.Close()
	_, allowed := p.Run(t.Context(), h, clock(t))
	_, invalid := p.Run(t.Context(), h, allowlist.Command{})
	for i, err := range []error{allowed, invalid, p.Refused(t.Context(), h, &allowlist.Refusal{}), p.Tells("home", "ntfy")} {
		if codeOf(err) != Cancelled {
			t.Errorf("call %d: got %v", i, err)
		}
	}
	if lines := p.opt.Audit.Lines(); len(lines) > 0 {
		t.Errorf("written after Close: %+v", lines)
	}
}

func TestCloseDoesNotWaitForASilentNode(t *testing.T) {
	for _, f := range faults {
		if f.code != Timeout {
			continue
		}
		runSimulated(t, f.name, func(t *testing.T) {
			if took := closeDuring(t, newPool(t), setFault(newServer(t), f), func() {}); took > 100*time.Millisecond {
				t.Errorf("Close took %s of simulated time", took)
			}
		})
	}
}

func TestCloseEndsAReplacedConnection(t *testing.T) {
	simulate(t, func(t *testing.T) {
		s := newServer(t)
		s.run = unlessProbe(func(c *call) {
			if s.conns.total.Load() == 1 {
				c.conn.Wait()
			}
			answer(c)
		})
		p, h := newPool(t), s.start().hostOf("pve1")
		took := closeDuring(t, p, h, func() {
			for _, n := range p.nodes {
				n.conn.retire()
			}
			mustRun(t, p, h, clock(t))
		})
		if took > 100*time.Millisecond {
			t.Errorf("Close took %s of simulated time", took)
		}
	})
}

func TestCloseStopsWaitingForAHeldLog(t *testing.T) {
	simulate(t, func(t *testing.T) {
		path := filepath.Join(t.TempDir(), "audit.jsonl")
		held, _, err := lockEnd(path, os.O_RDWR|os.O_CREATE)
		if err != nil {
			t.Fatal(err)
		}
		defer held.Close()
		p := poolWith(t, Options{Audit: FileAudit(path)})
		took := closeDuring(t, p, newServer(t).start().hostOf("pve1"), func() {})
		if took.Truncate(time.Second) != leastAuditWait {
			t.Errorf("Close took %s of simulated time, want %s", took, leastAuditWait)
		}
	})
}
