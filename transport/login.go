package transport

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"slices"
	"strings"

	"golang.org/x/crypto/ssh"

	"pvelens/profiles"
)

// login runs the SSH handshake on nc, and returns the client with the host key's
// SHA-256. It owns nc and closes it on failure.
func (n *node) login(ctx context.Context, try *attempt, nc net.Conn, limit *loginLimit) (*ssh.Client, string, error) {
	stream := &preamble{Conn: nc, try: try, start: limited{most: 256}}
	who := &credentials{node: n, home: n.pool.opt.Getenv("HOME"), ctx: ctx, limit: limit}
	var cfg *ssh.ClientConfig
	keys, err := n.readKnownHosts(ctx, nc.RemoteAddr())
	if err == nil {
		cfg, err = clientConfig(n.target, keys, who)
	}
	if err != nil {
		nc.Close()
		return nil, "", err
	}
	client, err := handshake(ctx, stream, func() (ssh.Conn, <-chan ssh.NewChannel, <-chan *ssh.Request, error) {
		return ssh.NewClientConn(stream, n.address(), cfg)
	})
	if err == nil {
		return client, keys.shown, nil
	}
	e := *n.loginFailure(ctx, stream, who, err)
	e.Message, e.Err = n.through()+e.Message, err
	if p, ok := nc.(interface{ why() string }); ok {
		e.Message += p.why()
	}
	return nil, "", &e
}

// A greeting makes a stream an SSH connection.
type greeting func() (ssh.Conn, <-chan ssh.NewChannel, <-chan *ssh.Request, error)

// handshake ends when ctx does: closing a stream through a dead bastion does not
// end its reads, so it is left to itself then.
func handshake(ctx context.Context, nc net.Conn, greet greeting) (*ssh.Client, error) {
	var client *ssh.Client
	done := make(chan error, 1)
	go func() {
		conn, chans, reqs, err := greet()
		if err == nil {
			client = ssh.NewClient(conn, chans, reqs)
		} else {
			nc.Close()
		}
		done <- err
	}()
	select {
	case err := <-done:
		return client, err
	case <-ctx.Done():
		nc.Close()
		go func() {
			if <-done == nil {
				client.Close()
			}
		}()
		return nil, context.Cause(ctx)
	}
}

// loginFailure says why a handshake failed, and what to do about it.
func (n *node) loginFailure(ctx context.Context, stream *preamble, who *credentials, err error) *Error {
	slow := ctx.Err() != nil
	before, spoke := stream.before()
	var own *Error
	var algos *ssh.AlgorithmNegotiationError
	var reset *net.OpError
	switch {
	case errors.As(err, &own):
		return own
	case slow && who.asking.Load():
		return &Error{
			Code: Timeout, Message: "timed out waiting for ssh-agent" + who.words(),
			Hint: "it may be locked, or waiting for a touch or a confirmation; run `ssh-add -l` to unlock it, and retry",
		}
	case errors.As(err, &algos):
		return &Error{
			Code: Unsupported, Message: "no common algorithm: " + algos.What + "; the server offers only " + said(strings.Join(algos.RequestedAlgorithms, ",")),
			Hint: "the server is old, or was set to weak algorithms, which pvelens never uses: update it, or correct its sshd_config; " +
				"or KexAlgorithms, HostKeyAlgorithms, Ciphers or MACs in ssh_config leaves out what it offers; " +
				"both must allow one that pvelens has, such as " + usualAlgorithm(algos.What),
		}
	case !spoke:
		return n.noSSH(before, slow)
	case slow && who.browser.Load():
		return &Error{
			Code: Timeout, Message: "Tailscale SSH at " + n.address() + " is waiting for a login in a browser" + who.words(),
			Hint: "open the link and retry; check mode asks again, by default every 12 hours, " +
				`so a monitor needs an "accept" rule in the tailnet's SSH policy, or ordinary SSH`,
		}
	case slow:
		return &Error{
			Code: Timeout, Message: fmt.Sprintf("the login at %s did not finish within %s", n.address(), seconds(n.timeout)) + who.words(),
			Hint: "the node may be overloaded; raise connect_timeout",
		}
	case who.context != nil:
		return who.failure(err)
	case errors.Is(err, io.EOF), errors.As(err, &reset), strings.Contains(err.Error(), "reset by peer"):
		return &Error{Code: Unreachable, Message: "the server dropped the connection during the handshake", Hint: "MaxStartups or a firewall; check sshd's log on the node"}
	}
	return &Error{Code: Unreachable, Message: "handshake failed: " + said(err.Error()), Hint: "check sshd's log on the node"}
}

// noSSH explains a server that closed, or was cut off, before it spoke SSH.
func (n *node) noSSH(before []byte, slow bool) *Error {
	e := &Error{Code: Unreachable, Message: n.address()}
	e.Hint = "check that sshd listens on this port, then check MaxStartups, a firewall or fail2ban on the node"
	if n.target.ProxyCommand != "" {
		e.Message = "ProxyCommand"
		e.Hint = "correct ProxyCommand in ssh_config; for details, run: " + sshCommand(n.target, n.profile, "-v")
	}
	if slow {
		e.Code = Timeout
		e.Message += " sent no SSH banner within " + seconds(n.timeout)
	} else {
		e.Message += " closed the connection before SSH started"
	}
	if len(before) > 0 {
		e.Message += "; it printed " + said(string(before))
	}
	switch {
	case bytes.Contains(before, []byte("Not allowed at this time")):
		e.Message += " (source penalty); pausing 60 s"
		e.Hint = "sshd is blocking this address after failed logins (PerSourcePenalties); fix the login first"
		e.pause = n.pool.time.penalty
	case bytes.Contains(before, []byte("Exceeded MaxStartups")):
		e.Hint = "too many logins at once; retry, or raise MaxStartups on the node"
	}
	return e
}

// A preamble is a net.Conn that remembers what a server wrote first: the reason why
// sshd, or something that is no sshd, closes.
type preamble struct {
	net.Conn
	try   *attempt
	start limited
}

func (c *preamble) Read(b []byte) (int, error) {
	n, err := c.Conn.Read(b)
	c.start.Write(b[:n])
	if n > 0 {
		c.try.answered.Store(true)
	}
	return n, err
}

// before returns what came before the SSH version, and whether that came.
func (c *preamble) before() (text []byte, spoke bool) {
	text, _, spoke = bytes.Cut(append([]byte("\n"), c.start.bytes()...), []byte("\nSSH-"))
	return bytes.TrimSpace(text), spoke
}

// clientConfig returns the strict configuration of one login. Lists in the
// target narrow ours and never add what x/crypto calls insecure.
func clientConfig(t *profiles.Target, keys *hostKeys, who *credentials) (*ssh.ClientConfig, error) {
	cfg := &ssh.ClientConfig{
		User:            t.User,
		HostKeyCallback: keys.check,
		AuthCallback:    who.nextKey,
		BannerCallback:  who.banner,
		ClientVersion:   "SSH-2.0-pvelens",
	}
	can := ssh.SupportedAlgorithms()
	for _, l := range []struct {
		keyword      string
		wanted, ours []string
		to           *[]string
	}{
		{"KexAlgorithms", t.KexAlgorithms, can.KeyExchanges, &cfg.KeyExchanges},
		{"HostKeyAlgorithms", t.HostKeyAlgorithms, can.HostKeys, &cfg.HostKeyAlgorithms},
		{"Ciphers", t.Ciphers, can.Ciphers, &cfg.Ciphers},
		{"MACs", t.MACs, can.MACs, &cfg.MACs},
	} {
		wanted := l.wanted
		if wanted == nil {
			wanted = l.ours
		}
		*l.to = slices.DeleteFunc(slices.Clone(wanted), func(algo string) bool {
			return algo == ssh.HMACSHA1 || !slices.Contains(l.ours, algo) // x/crypto still counts that one as secure
		})
		if len(*l.to) == 0 { // which x/crypto would take for all
			return nil, &Error{
				Code: Config, Message: l.keyword + ": none of the algorithms in ssh_config is both known and secure",
				Hint: "remove " + l.keyword + " from ssh_config for this host, or add a modern algorithm, such as " + usualAlgorithm(l.keyword),
			}
		}
	}
	cfg.HostKeyAlgorithms = keys.askedFor(t, cfg.HostKeyAlgorithms)
	return cfg, nil
}

// usualAlgorithm names an algorithm that every current sshd has, for a keyword of ssh_config or
// for x/crypto's name of the same list.
func usualAlgorithm(list string) string {
	switch list = strings.ToLower(list); {
	case strings.Contains(list, "host"):
		return ssh.KeyAlgoED25519
	case strings.Contains(list, "cipher"):
		return ssh.CipherAES256GCM
	case strings.Contains(list, "mac"):
		return ssh.HMACSHA256ETM
	}
	return ssh.KeyExchangeCurve25519
}
