package transport

import (
	"cmp"
	"context"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/crypto/ssh"
)

// A conn is one live connection to a node.
type conn struct {
	pool    *Pool
	client  *ssh.Client
	parent  *conn         // the bastion's connection, held while this one lives
	master  bool          // an OpenSSH master's, which answers no keepalive
	slots   chan struct{} // a token for each session in flight
	missing atomic.Int32  // of these, those that the server does not have
	perl    chan struct{} // and one for each that starts Perl
	closed  chan struct{} // closed when the connection has ended
	hostKey string        // SHA-256, "" for a master
	number  uint64        // see Result.Connection
	began   atomic.Bool   // the server has taken a command
	every   time.Duration // a silence after which the node is asked
	misses  int           // how often that may pass without an answer

	asking sync.Mutex // held while a command waits for the node's answer to a question

	mu    sync.Mutex
	users int // callers and child connections that hold it
	gone  bool
	heard time.Time // its last answer; zero when a command got none
	used  time.Time
	shell *shell // the latest probe
}

// newConn returns a connection that is held for the caller.
func newConn(n *node, client *ssh.Client, parent *conn) *conn {
	t, p, now := n.target, n.pool, time.Now()
	cn := &conn{
		pool: p, number: p.connections.Add(1), client: client, parent: parent, master: t.ControlPath != "",
		slots: make(chan struct{}, maxSessions), perl: make(chan struct{}, maxPerl), closed: make(chan struct{}),
		every: cmp.Or(t.ServerAliveInterval, p.time.alive), misses: cmp.Or(t.ServerAliveCountMax, p.time.misses),
		users: 1, heard: now, used: now,
	}
	go cn.wait()
	go cn.watch()
	return cn
}

// hold keeps the connection open; false says that it has ended.
func (cn *conn) hold() bool {
	cn.mu.Lock()
	defer cn.mu.Unlock()
	if cn.gone {
		return false
	}
	cn.users++
	return true
}

func (cn *conn) release() {
	cn.mu.Lock()
	defer cn.mu.Unlock()
	cn.users--
	cn.used = time.Now()
	if cn.gone && cn.users == 0 {
		go cn.client.Close()
	}
}

// wait marks the connection as ended when it has. It ends the connection with the pool,
// which no longer knows one that was replaced while a command still ran on it.
func (cn *conn) wait() {
	stop := context.AfterFunc(cn.pool.ctx, cn.close)
	cn.client.Wait()
	stop()
	cn.mu.Lock()
	cn.gone = true
	cn.mu.Unlock()
	close(cn.closed)
	if cn.parent != nil {
		cn.parent.release()
	}
}

func (cn *conn) close() {
	cn.retire()
	cn.client.Close()
}

// watch asks a silent node whether it lives, and ends what is dead or unused.
func (cn *conn) watch() {
	pause := min(cn.pool.time.busy, cn.every)
	tick := time.NewTicker(pause)
	defer tick.Stop()
	for {
		select {
		case <-cn.closed:
			return
		case <-tick.C:
		}
		cn.mu.Lock()
		quiet, unused, users := time.Since(cn.heard), time.Since(cn.used), cn.users
		cn.mu.Unlock()
		dead := users == 0 && unused > cn.pool.time.idle
		if !dead && !cn.master && (users > 0 || quiet >= cn.every) {
			dead = !cn.answers(pause * time.Duration(cn.misses))
		}
		if dead {
			cn.close()
			return
		}
	}
}

// usable checks a connection on which a command went unanswered, or that was
// silent for long (the machine slept), before it is used again.
func (cn *conn) usable() bool {
	cn.asking.Lock()
	defer cn.asking.Unlock()
	cn.mu.Lock()
	quiet := time.Since(cn.heard)
	cn.mu.Unlock()
	if cn.master || quiet <= 2*cn.every || cn.answers(cn.pool.time.check) {
		return true
	}
	cn.close()
	return false
}

// answers reports whether the node answers a keepalive within limit.
func (cn *conn) answers(limit time.Duration) bool {
	answered := make(chan error, 1)
	go func() {
		_, _, err := cn.client.SendRequest("keepalive@openssh.com", true, nil)
		answered <- err
	}()
	select {
	case err := <-answered:
		if err != nil {
			return false // the connection has ended
		}
		cn.mu.Lock()
		defer cn.mu.Unlock()
		cn.heard = time.Now()
		return true
	case <-time.After(limit):
		return false
	}
}

// retire gives the connection to no new user, and ends it when its last one has
// left.
func (cn *conn) retire() {
	cn.mu.Lock()
	defer cn.mu.Unlock()
	cn.gone = true
	if cn.users == 0 {
		go cn.client.Close()
	}
}
