package transport

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"net"
	"slices"
	"strconv"
	"time"

	"pvelens/allowlist"
	"pvelens/profiles"
)

// A node is one destination, the way there, and its connection, if any.
type node struct {
	pool       *Pool
	target     *profiles.Target
	via        *node // the bastion, or nil
	key        string
	signers    []byte
	knownHosts []byte
	profile    *profiles.Profile // for hints; may be nil
	isVM       bool              // for hints
	timeout    time.Duration

	turn chan struct{} // a token for who looks for a connection; it guards the rest
	conn *conn
	last failure
}

// node finds the host's node by the target's way, first hop first. The key covers
// everything that decides where a connection ends and who it logs in as, so that no two
// identities ever share one.
func (p *Pool) node(h *Host) (*node, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	var n *node
	key := ""
	for _, t := range append(slices.Clone(h.Target.ProxyJump), h.Target) {
		b, err := json.Marshal([]any{t, key, h.Signers, h.KnownHosts})
		if err != nil || t.HostName == "" || t.Port < 1 || t.Port > 65535 {
			return nil, &Error{Code: Internal, Message: t.Name + ": target without a host name or port"}
		}
		sum := sha256.Sum256(b)
		key = string(sum[:])
		if p.nodes[key] == nil {
			p.nodes[key] = &node{
				pool: p, target: t, via: n, key: key, signers: h.Signers, knownHosts: h.KnownHosts,
				timeout: cmp.Or(h.ConnectTimeout, defaultConnectTimeout), turn: make(chan struct{}, 1),
				profile: h.Profile, isVM: h.VMID != 0 && t == h.Target,
			}
			if t.ConnectTimeout > 0 {
				p.nodes[key].timeout = min(p.nodes[key].timeout, t.ConnectTimeout)
			}
		}
		n = p.nodes[key]
	}
	return n, nil
}

// through names the bastion, for the head of a message.
func (n *node) through() string {
	if n.via == nil {
		return ""
	}
	return "via " + n.via.target.Name + ": "
}

func (n *node) address() string {
	return net.JoinHostPort(n.target.HostName, strconv.Itoa(n.target.Port))
}

// run runs c on the node's connection.
func (n *node) run(ctx context.Context, h *Host, c allowlist.Command) (Result, error) {
	cn, err := n.connect(ctx)
	if err != nil {
		return Result{}, err
	}
	defer cn.release()
	res, err := cn.run(ctx, h, c)
	if errors.Is(err, errLost) {
		cn.retire() // the next one dials, even if this end is not seen yet
	}
	return res, err
}

// answer asks who stands in for a host, within the limits that hold over SSH.
func (n *node) answer(ctx context.Context, h *Host, c allowlist.Command) (Result, error) {
	ctx, cancel := context.WithTimeout(ctx, h.timeLimit(c.Form())+2*time.Second+n.pool.time.grace)
	defer cancel()
	defer context.AfterFunc(n.pool.ctx, cancel)()
	res, err := n.pool.opt.Answer(ctx, h, c)
	switch most := c.Form().Cap; {
	case n.pool.ctx.Err() != nil:
		return Result{}, errClosed
	case ctx.Err() != nil:
		return Result{}, ended(ctx, "running "+c.ID())
	case err != nil:
		return Result{}, n.openFailure(ctx, err)
	case len(res.Stdout) > most:
		res.Stdout, res.Exit, res.Truncated = res.Stdout[:most], -1, true
	}
	return res, nil
}

// connect returns a live connection, held for the caller, who releases it. One caller
// dials, while the others wait for what comes of it.
func (n *node) connect(ctx context.Context) (*conn, error) {
	came := n.pool.opt.Now()
	if err := take(ctx, n.turn, nil, "connecting to "+n.address()); err != nil {
		return nil, err
	}
	defer give(n.turn)
	if n.pool.ctx.Err() != nil {
		return nil, errClosed
	}
	if n.conn != nil && n.conn.hold() {
		return n.conn, nil
	}
	if err := n.last.again(came, n.pool.opt.Now()); err != nil {
		return nil, err
	}
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	defer context.AfterFunc(n.pool.ctx, func() { cancel(errClosed) })()
	try := n.nextAttempt()
	c, err := n.dial(ctx, try)
	if err != nil && ctx.Err() != nil { // then the error says nothing of the node
		return nil, ended(ctx, "connecting to "+n.address())
	}
	if err != nil {
		return nil, n.noteFailure(try, asError("", err))
	}
	n.conn, n.last = c, failure{}
	return c, nil
}

// close ends the connection, once nobody dials any more.
func (n *node) close() {
	n.turn <- struct{}{}
	defer give(n.turn)
	if n.conn != nil {
		n.conn.close()
	}
}
