package transport

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"strings"
	"syscall"
	"time"

	"golang.org/x/crypto/ssh"
)

var errSlow = errors.New("connect timeout")

// ErrConnectionRefused is the cause of an Error when a host's SSH port is closed.
var ErrConnectionRefused = errors.New("connection refused")

// Windows has numbers of its own for the errors of sockets.
const (
	wsaAddressNotAvailable = syscall.Errno(10049)
	wsaConnectionRefused   = syscall.Errno(10061)
)

func isRefused(err error) bool {
	return errors.Is(err, syscall.ECONNREFUSED) || errors.Is(err, wsaConnectionRefused)
}

// dial connects and logs in. It never holds one of the pool's dial tokens while
// it waits for a bastion, which may need one itself.
func (n *node) dial(ctx context.Context, try *attempt) (*conn, error) {
	if n.via == nil || n.target.ControlPath != "" {
		return n.enter(ctx, try, n.address(), nil)
	}
	bastion, err := n.via.connect(ctx)
	if err != nil {
		e := *asError("", err)
		e.Message, e.pause = n.through()+e.Message, noPause // the bastion has its own pause
		if errors.Is(e.Err, ErrConnectionRefused) {         // by the bastion, not by the node
			e.Err = nil
		}
		return nil, &e
	}
	cn, err := n.enter(ctx, try, n.via.key, bastion)
	if err == nil {
		return cn, nil
	}
	if errors.Is(err, errLost) || bastion.ended() { // then the error says nothing of the node
		bastion.retire()
		e := *asError("", err)
		e.Err, e.pause = errors.Join(errLost, errNotSent, e.Err), noPause
		err = &e
	}
	bastion.release()
	return nil, err
}

// enter dials when its turn comes at a door.
func (n *node) enter(ctx context.Context, try *attempt, door string, bastion *conn) (*conn, error) {
	for _, tokens := range []chan struct{}{n.pool.door(door), n.pool.dials} {
		if err := take(ctx, tokens, nil, "waiting to connect to "+n.address()); err != nil {
			return nil, err
		}
		defer give(tokens)
	}
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	limit := &loginLimit{timer: time.AfterFunc(n.timeout, func() { cancel(errSlow) }), usual: n.timeout, person: n.pool.time.touch}
	limit.deadline, _ = ctx.Deadline()
	defer limit.timer.Stop()
	if n.target.ControlPath != "" {
		return n.dialMaster(ctx)
	}
	silence := time.AfterFunc(try.patience, func() {
		if !try.answered.Load() {
			cancel(errSlow)
		}
	})
	defer silence.Stop()
	nc, err := n.open(ctx, bastion)
	if err != nil {
		return nil, n.openFailure(ctx, err)
	}
	client, hostKey, err := n.login(ctx, try, nc, limit)
	if err != nil {
		return nil, err
	}
	cn := newConn(n, client, bastion)
	cn.hostKey = hostKey
	return cn, nil
}

// A loginLimit ends a dial that takes too long.
type loginLimit struct {
	timer         *time.Timer
	usual, person time.Duration
	deadline      time.Time // the caller's; zero if there is none
}

// extend gives a person time to unlock the agent or to touch a key. That time ends just before the
// caller's deadline, so that the error can name the agent.
func (l *loginLimit) extend() {
	const margin = 500 * time.Millisecond
	wait := l.person
	if !l.deadline.IsZero() {
		wait = min(wait, time.Until(l.deadline)-margin)
	}
	l.set(max(wait, l.usual))
}

// restart gives the server its usual time again.
func (l *loginLimit) restart() { l.set(l.usual) }

func (l *loginLimit) set(wait time.Duration) {
	if l.timer.Stop() {
		l.timer.Reset(wait)
	}
}

// door returns the dial tokens of one address, or of one bastion: several
// destinations may be one sshd, which drops logins when too many come at once.
func (p *Pool) door(key string) chan struct{} {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.doors[key] == nil {
		p.doors[key] = make(chan struct{}, maxDoorDials)
	}
	return p.doors[key]
}

// open returns the byte stream to the node's sshd.
func (n *node) open(ctx context.Context, bastion *conn) (net.Conn, error) {
	t := n.target
	switch {
	case bastion != nil:
		nc, err := bastion.client.DialContext(ctx, "tcp", n.address())
		if refused := (*ssh.OpenChannelError)(nil); err != nil && ctx.Err() == nil && !errors.As(err, &refused) {
			err = fmt.Errorf("%w: %w", errLost, err) // that to the bastion
		}
		return nc, err
	case t.ProxyCommand != "":
		return startProxy(n.pool.opt.Getenv("SHELL"), t.ProxyCommand)
	}
	network := cmp.Or(map[string]string{"inet": "tcp4", "inet6": "tcp6"}[t.AddressFamily], "tcp")
	if n.pool.opt.Dial != nil {
		return n.pool.opt.Dial(ctx, network, n.address())
	}
	if t.BindInterface != "" && t.BindAddress == "" {
		return n.dialFromInterface(ctx, network)
	}
	var d net.Dialer
	if t.BindAddress != "" {
		local, err := net.ResolveTCPAddr(network, net.JoinHostPort(t.BindAddress, "0"))
		if err != nil {
			return nil, &net.AddrError{Err: err.Error(), Addr: t.BindAddress}
		}
		d.LocalAddr = local
	}
	return d.DialContext(ctx, network, n.address())
}

// openFailure says why no byte stream came about.
func (n *node) openFailure(ctx context.Context, err error) error {
	t := n.target
	e := &Error{Code: Unreachable, Hint: "check that the host is up and that sshd listens on this port", Err: err}
	var own *Error
	var slow net.Error
	var family *net.AddrError
	var refused *ssh.OpenChannelError
	var dns *net.DNSError
	reason := reasonOf(err)
	switch {
	case errors.As(err, &own):
		return own
	case ctx.Err() != nil, errors.As(err, &slow) && slow.Timeout():
		e.Code, e.Message = Timeout, fmt.Sprintf("%sno answer from %s within %s", n.through(), n.address(), seconds(n.timeout))
		e.Hint = "check that the host is up and no firewall blocks the port; raise connect_timeout on a slow link"
		return e
	case errors.As(err, &family), t.BindAddress != "" && (errors.Is(err, syscall.EADDRNOTAVAIL) || errors.Is(err, wsaAddressNotAvailable)):
		e.Code, e.Hint = Config, "correct AddressFamily, BindAddress or HostName in ssh_config; `"+addressCommand()+"` lists the local addresses"
		reason = fmt.Sprintf("no route with AddressFamily %s and BindAddress %s", cmp.Or(t.AddressFamily, "any"), cmp.Or(t.BindAddress, "any"))
	case errors.As(err, &refused) && refused.Reason == ssh.Prohibited:
		reason = "the bastion forbids forwarding: " + said(refused.Message)
		e.Hint = "AllowTcpForwarding and PermitOpen on the bastion must allow it"
	case mayLackLocalNetwork(err):
		e.Hint = localNetworkAdvice
	case isRefused(err):
		e.Err = errors.Join(ErrConnectionRefused, err)
		e.Hint = "check that sshd runs and listens on this port, and that no firewall or fail2ban rejects this computer"
	case errors.As(err, &refused):
		if strings.EqualFold(refused.Message, ErrConnectionRefused.Error()) { // OpenSSH sends strerror
			e.Err = errors.Join(ErrConnectionRefused, err)
		}
		reason = "the bastion reported " + said(refused.Message)
		e.Hint = "check that the host and its sshd are up, and that the bastion can resolve its name; " +
			fmt.Sprintf("try it from there: %s nc -vz %s %d", sshCommand(n.via.target, n.via.profile), t.HostName, t.Port)
	case errors.As(err, &dns) && dns.IsNotFound:
		e.Hint = "use the name you pass to ssh, or an address such as root@192.168.1.11"
	case errors.As(err, &dns):
		e.Hint = "check DNS on this machine, or use an address such as root@192.168.1.11"
	}
	e.Message = n.through() + n.address() + ": " + reason
	return e
}

// NoSuchHost is the reason of an error for a name that leads to no address.
const NoSuchHost = "no such host name"

// reasonOf names the reason of a failed dial without the addresses, which the
// message already has.
func reasonOf(err error) string {
	var dns *net.DNSError
	var op *net.OpError
	switch {
	case errors.As(err, &dns) && dns.IsNotFound:
		return NoSuchHost
	case errors.As(err, &dns):
		return "DNS lookup failed: " + dns.Err
	case errors.As(err, &op):
		return op.Err.Error()
	}
	return err.Error()
}

// take waits for a token; closed, if not nil, is a connection's end.
func take(ctx context.Context, tokens, closed chan struct{}, doing string) error {
	select {
	case tokens <- struct{}{}:
		return nil
	case <-closed:
		return lost(errNotSent)
	case <-ctx.Done():
		return ended(ctx, doing)
	}
}

func give(tokens chan struct{}) { <-tokens }

// dialMaster connects through the socket of an OpenSSH master, which has logged
// in and checked the host key. This is the way for a second factor: the person
// answers ssh, and pvelens never asks.
func (n *node) dialMaster(ctx context.Context) (*conn, error) {
	nc, err := new(net.Dialer).DialContext(ctx, "unix", n.target.ControlPath)
	if err == nil {
		var client *ssh.Client
		client, err = handshake(ctx, nc, func() (ssh.Conn, <-chan ssh.NewChannel, <-chan *ssh.Request, error) {
			return ssh.NewControlClientConn(nc)
		})
		if err == nil {
			return newConn(n, client, nil), nil
		}
	}
	path := tilde(n.target.ControlPath, n.pool.opt.Getenv("HOME"))
	return nil, &Error{
		Code: Unreachable, Message: "no OpenSSH ControlMaster is listening at " + path + ": " + reasonOf(err),
		Hint: "start one: " + sshCommand(n.target, n.profile, "-fNM", "-S", path), Err: err, pause: noPause,
	}
}
